/* object_state.c: the state of an object on this node, from its verdict, from reconcile, and from
 * what is seen of it at work. */
#include "agent/converge/object_state.h"

#include "agent/converge/baseline.h"
#include "agent/converge/converge.h"
#include "agent/converge/health.h"
#include "agent/converge/rollback.h"
#include "agent/converge/vale.h"
#include "agent/state.h"
#include "intent/port_address.h"
#include "intent/vale.h"
#include "rules/admission.h"

/* Better first: the worst of several is what a reader must see. */
static const enum object_state ranks[] = {
    OBJ_ACTIVE,
    OBJ_APPLYING,
    OBJ_PENDING,
    OBJ_WAITING,
    OBJ_HELD,
    OBJ_DEGRADED,
    OBJ_NO_CONNECTIVITY,
    OBJ_CONTESTED,
    OBJ_BLOCKED,
    OBJ_CONFLICTED,
    OBJ_ROLLED_BACK,
    OBJ_FAILED,
};

static int rank(enum object_state s)
{
    int i = 0;
    while (ranks[i] != s)
        i++;
    return i;
}

int object_state_cmp(enum object_state x, enum object_state y)
{
    return rank(x) - rank(y);
}

bool object_state_is_settled(enum object_state s)
{
    return s != OBJ_PENDING && s != OBJ_APPLYING;
}

static enum object_state verdict_state(enum verdict_type t)
{
    return t == VERDICT_BLOCKED      ? OBJ_BLOCKED
           : t == VERDICT_CONFLICTED ? OBJ_CONFLICTED
                                     : OBJ_PENDING;
}

/* When the object came to be as it is wanted. */
static time_ms changed_at(const struct agent *a, const struct object *o)
{
    const struct entry *entry = intent_entry(a->intent, &o->id);
    return entry ? hlc_wall(entry->revs[0]->hlc) : 0;
}

/* A port on several nodes whose hypervisor has no interface here: its fast switch has no state. */
static bool lacks_interface(const struct agent *a, const struct object *o)
{
    return vale_named_by(o) && vale_port_is(o, "existing") && !nodes_is_local(&o->nodes) &&
           !netstate_link(converge_last_actual(a), o->name);
}

/* Reconcile knows the verdict too, through the notes of rendering, and whether what lost still runs
 * (held). Before it has seen the object, and for what stands on no kernel, the verdict speaks. */
void object_status(struct agent *a, const struct object *o, struct object_status *ret)
{
    *ret = (struct object_status){
        .state = OBJ_PENDING, .since = changed_at(a, o), .since_mono = TIME_NEVER};
    time_ms since = 0;
    if (rollback_status(a, &o->id, &ret->state, &ret->reason, &ret->since))
        return;
    if (!schema_kinds[o->kind].is_managed)
        ret->state = converge_state(a, &o->id, &ret->reason, &since);
    const struct verdict *v = admission_verdict(a->verdicts, &o->id);
    if (!v && (ret->state == OBJ_ACTIVE ? !lacks_interface(a, o) : ret->state == OBJ_PENDING))
        vale_state_of(a, o, &ret->state, &ret->reason, &since);
    bool unplugged = ret->state == OBJ_WAITING && ret->reason.code == ERR_NIC_INACTIVE;
    /* Made as it is wanted; whether it also works is another matter. */
    if (ret->state == OBJ_ACTIVE || unplugged)
        (void)health_of(a, &o->id, &ret->state, &ret->reason, &since);
    if (ret->state == OBJ_ACTIVE && port_lacks_addresses(a->intent, o, &ret->reason))
        ret->state = OBJ_DEGRADED;
    if (ret->state != OBJ_PENDING) {
        ret->since = agent_wall(a) - (agent_now(a) - since);
        ret->since_mono = since;
        /* The same in the words of now: names may have come and gone elsewhere since it rendered.
         */
        if (v && v->type != VERDICT_ADMITTED && verdict_state(v->type) == ret->state)
            ret->reason = v->reason;
        return;
    }
    if (v && v->type != VERDICT_ADMITTED) {
        ret->state = verdict_state(v->type);
        ret->reason = v->reason;
    } else if (schema_kinds[o->kind].is_managed) {
        ret->state = OBJ_ACTIVE; /* nothing of it is in the kernel */
    }
}

bool agent_is_converged(const struct agent *a)
{
    return !a->founded ||
           (converge_is_converged(a) && !a->baseline->on_trial && !a->baseline->rolled_back);
}
