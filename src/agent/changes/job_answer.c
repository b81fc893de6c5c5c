/* job_answer.c: what a job is answered with: a plan, a result, how far a change is here.
 *
 * Reads jobs and states only; who is told, and when, is changes/job.c's. */
#include "agent/changes/job_answer.h"

#include <stdio.h>

#include "agent/cluster/confirmation.h"
#include "agent/cluster/quorum.h"
#include "agent/converge/converge.h"
#include "agent/draft/affected_nodes.h"
#include "agent/draft/draft_docs.h"
#include "agent/draft/unplugged.h"
#include "agent/requests/guest_addresses.h"
#include "agent/rollback/risks.h"
#include "agent/rollback/rollback.h"
#include "agent/status/object_state.h"
#include "api/method.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/firewall_members.h"
#include "intent/ledger/port_address.h"
#include "intent/words.h"
#include "schema/action.h"

static void notices_gather(struct value *nodes, struct value *answer)
{
    value_set(answer, "risks", risks_gather(nodes));
    value_set(answer, "unplugged", unplugged_gather(nodes));
}

/* For a result: the same as its plan had, without copying the nodes' operations. */
static void notices_set(const struct job *j, struct value *answer)
{
    static const char *const keys[] = {"node", "risks", "unplugged"};
    struct value *nodes = value_list();
    for (size_t i = 0; i <= j->asked.n; i++) {
        const struct value *plan = i ? asked_plan(j, i - 1) : j->draft.node;
        struct value *node = value_add(nodes, value_map());
        for (size_t k = 0; k < ARRAY_LEN(keys); k++)
            if (value_get(plan, keys[k]))
                value_set(node, keys[k], value_clone(value_get(plan, keys[k])));
    }
    notices_gather(nodes, answer);
    value_free(nodes);
}

struct value *job_plan_value(struct agent *a, const struct job *j)
{
    const struct draft *d = &j->draft;
    struct value *v = value_map(), *nodes = value_list();
    bool here = j->asked.n == 0 || d->operations_n || touched_here(a, d);
    value_set_text(v, "plan", d->plan);
    value_set(v, "docs", value_clone(d->docs));
    if (d->node && here)
        value_add(nodes, value_clone(d->node));
    asked_values(j, nodes);
    if (d->dry)
        guests_list(a, d, nodes);
    notices_gather(nodes, v);
    value_set(v, "nodes", nodes);
    value_set(v, "warnings", errs_to_value(&d->warnings));
    if (d->repeated)
        value_set_bool(v, "repeated", true);
    return v;
}

/* What a change asks for that waits, whatever the object is until then. */
static void op_waits(struct agent *a, struct object_status *ret)
{
    ret->state = OBJ_PENDING;
    quorum_explain(a, &ret->reason);
}

static void status_set(struct value *v, const struct object_status *s)
{
    value_set_text(v, "state", object_state_text(s->state));
    if (s->reason.what[0])
        value_set(v, "reason", err_to_value(&s->reason));
}

/* Deleted, and still in the kernel: its node is paused. */
static bool is_left(const struct agent *a, const object_id *id)
{
    const struct plan *pending = converge_pending(a);
    for (size_t i = 0; agent_paused(a) && i < pending->n; i++)
        if (ID_EQ(&pending->v[i].object, id))
            return true;
    return false;
}

static struct value *op_state(
    struct agent *a, const struct op *op, enum change_status standing, struct object_status *ret)
{
    struct value *v = value_map();
    const struct object *o = intent_get(a->intent, &op->object->id);
    value_set_text(v, "kind", schema_kinds[op->object->kind].name);
    value_set_text(v, "name", op->object->name);
    if (rollback_status(a, &op->object->id, &ret->state, &ret->reason, &ret->since)) {
        status_set(v, ret);
        return v;
    }
    if (!o && is_left(a, &op->object->id)) {
        ret->state = OBJ_WAITING;
        ret->reason = *agent_paused(a);
        status_set(v, ret);
        return v;
    }
    if (!o) {
        ret->state = OBJ_ACTIVE; /* as wanted: it is not there */
        value_set_text(v, "state", "deleted");
        return v;
    }
    if (standing == CHANGE_PENDING)
        op_waits(a, ret);
    else
        object_status(a, o, ret);
    if (standing == CHANGE_PENDING && port_each_claim(o, &(size_t){0}, &(struct port_claim){0}))
        snprintf(ret->reason.what, sizeof(ret->reason.what),
            "waiting for the quorum to grant its name or address");
    status_set(v, ret);
    return v;
}

/* Nothing of the change is here; its tunnels' far ends are elsewhere and perhaps moved. */
static enum object_state riders_add(
    struct agent *a, const struct change *c, enum change_status standing, struct value *objects)
{
    enum object_state worst = OBJ_ACTIVE;
    const struct object *o;
    for (size_t i = 0; (o = intent_each(a->intent, KIND_OVERLAY, &i));) {
        if (!intent_on_node(a->intent, o, a->node) || !touched_rides(a, c, o))
            continue;
        struct value *v = value_map();
        struct object_status s = {0};
        if (standing == CHANGE_PENDING)
            op_waits(a, &s);
        else
            object_status(a, o, &s);
        value_set_text(v, "kind", schema_kinds[o->kind].name);
        value_set_text(v, "name", o->name);
        status_set(v, &s);
        value_add(objects, v);
        if (object_state_cmp(s.state, worst) > 0)
            worst = s.state;
    }
    return worst;
}

/* This node took the place of another one: all that stands here from now on. */
static enum object_state taken_add(struct agent *a, struct value *objects)
{
    enum object_state worst = OBJ_ACTIVE;
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));) {
        struct object_status s;
        if (schema_kinds[o->kind].is_managed)
            continue;
        object_status(a, o, &s);
        struct value *v = value_add(objects, value_map());
        value_set_text(v, "kind", schema_kinds[o->kind].name);
        value_set_text(v, "name", o->name);
        status_set(v, &s);
        worst = object_state_cmp(s.state, worst) > 0 ? s.state : worst;
    }
    return worst;
}

/* Ports and overlays of other nodes can be peers in this node's rules. */
static bool peer_change_is_paused(const struct agent *a, const struct change *c)
{
    for (size_t i = 0; agent_paused(a) && converge_pending(a)->n && i < c->ops_n; i++)
        if (firewall_can_have_member(c->ops[i].object))
            return true;
    return false;
}

/* This node's part of the answer. */
static struct value *node_value(struct agent *a, const struct job *j)
{
    struct value *v = value_map(), *objects = value_list();
    enum object_state worst = OBJ_ACTIVE;
    enum change_status standing = ledger_change_status(a->ledger, j->draft.change);
    bool takes = standing != CHANGE_PENDING && touched_wholly(a, j->draft.change);
    if (takes)
        worst = taken_add(a, objects);
    for (size_t i = 0; !takes && i < j->draft.change->ops_n; i++) {
        yield();
        const struct op *op = &j->draft.change->ops[i];
        if (op_is_placeholder(op) ||
            (op->type == OP_PUT && !intent_on_node(a->intent, op->object, a->node)))
            continue;
        struct object_status s = {0};
        value_add(objects, op_state(a, op, standing, &s));
        if (object_state_cmp(s.state, worst) > 0)
            worst = s.state;
    }
    if (objects->n == 0)
        worst = riders_add(a, j->draft.change, standing, objects);
    if (objects->n == 0 && peer_change_is_paused(a, j->draft.change)) {
        worst = OBJ_WAITING;
        value_set(v, "reason", err_to_value(agent_paused(a)));
    }
    value_set_text(v, "node", a->node);
    value_set_text(v, "state", object_state_text(worst));
    value_set_int(v, "elapsed_ms", agent_now(a) - j->started);
    value_set_int(v, "operations", (int64_t)j->draft.operations_n);
    value_set(v, "objects", objects);
    return v;
}

/* Whether it is about this node, as a change is that touches no other. */
static bool job_is_here(const struct agent *a, const struct job *j)
{
    const struct change *c = j->draft.change;
    if (j->others.n == 0 || j->draft.operations_n > 0 || j->here)
        return true;
    for (size_t i = 0; i < c->ops_n; i++)
        if (c->ops[i].type != OP_DELETE && intent_on_node(a->intent, c->ops[i].object, a->node))
            return true;
    return false;
}

/* A new object overwrites nothing, and the operations on nodes report absent ones themselves. */
static bool depends_on_unasked(const struct job *j)
{
    const struct draft *d = &j->draft;
    bool depends = j->ask.idempotency_key || d->change->ops_n == 0;
    if (d->errs.n)
        return d->errs.v[0].code == ERR_NOT_FOUND || d->errs.v[0].code == ERR_STALE ||
               d->errs.v[0].code == ERR_EXISTS || d->errs.v[0].code == ERR_REF_UNKNOWN;
    for (size_t i = 0; i < d->change->ops_n; i++)
        depends |= d->change->ops[i].bases_n > 0;
    return depends && !j->make;
}

void job_warn_of_unasked(const struct agent *a, const struct job *j, struct errs *warnings)
{
    struct words names = {0};
    bool all_older = true;
    if (j->unasked.n == 0 || !depends_on_unasked(j))
        return;
    for (size_t i = 0; i < j->unasked.n; i++) {
        words_add(&names, j->unasked.v[i]);
        all_older &= member_lacks_level(members_named(a->members, j->unasked.v[i]), LEVEL_0_4);
    }
    struct err *w = errs_add(warnings);
    err_set(w, ERR_NODE_OFFLINE,
        what("%s could not be asked for concurrent edits", words_text(&names)),
        all_older ? why("versions before 0.4 do not take turns with other nodes")
                  : why("an edit of the same object there may be unknown here, and would become a "
                        "conflict"),
        all_older ? offer(fix("send changes only to upgraded nodes"), action_list(KIND_NODE, NULL))
                  : offer(fix("check for conflicts when all nodes are in sync again"),
                        action_call(NULL, "conflicts.list", NULL, NULL)));
    err_detail(w, "unasked");
}

static struct value *result_warnings(const struct agent *a, const struct job *j)
{
    struct value *list = errs_to_value(&j->draft.warnings);
    struct errs unasked = {0};
    job_warn_of_unasked(a, j, &unasked);
    if (unasked.n)
        value_add(list, err_to_value(&unasked.v[0]));
    errs_done(&unasked);
    return list;
}

struct value *job_result_value(struct agent *a, const struct job *j, bool timed_out)
{
    const struct draft *d = &j->draft;
    bool changed = d->change->ops_n > 0;
    struct value *v = value_map(), *nodes = value_list();
    value_set(v, "change", changed ? value_text(ID_TEXT(&d->change->id)) : value_null());
    if (changed)
        value_set_int(v, "seq", (int64_t)d->change->seq);
    value_set_text(v, "plan", d->plan);
    struct value *warnings = result_warnings(a, j);
    value_set(v, "docs", docs_result(a, d, warnings));
    if (changed && job_is_here(a, j))
        value_add(nodes, node_value(a, j));
    others_values(j, nodes);
    value_set(v, "nodes", nodes);
    value_set(v, "warnings", warnings);
    value_set(v, "unasked", node_names_value(&j->unasked));
    if (d->repeated)
        value_set_bool(v, "repeated", true);
    if (changed)
        notices_set(j, v);
    value_set(v, "guests", guest_addresses_of_change(a, d->change));
    change_id of;
    if (confirm_action_of(d->change, &of) != CONFIRM_NONE)
        value_set(v, "confirm", confirmation_value(a, confirmation_find(a, &of)));
    value_set_bool(v, "timed_out", timed_out);
    return v;
}

/* Of a change that another node made. */
struct value *job_state_value(struct agent *a, const struct job *j, bool timed_out)
{
    struct value *v = j->draft.change ? node_value(a, j) : value_map();
    if (!j->draft.change) {
        value_set_text(v, "node", a->node);
        value_set_text(v, "state", object_state_text(OBJ_WAITING));
        value_set(v, "objects", value_list());
    }
    value_set_bool(v, "settled", !timed_out);
    return v;
}
