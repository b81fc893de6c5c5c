/* vale.c: see guests/vale.h.
 *
 *     converge idle ──► vale_wanted ──► order ──► driver ──► report ──► states, drift, jobs */
#include "agent/guests/vale.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/repair_log.h"
#include "agent/guests/vale_driver.h"
#include "agent/guests/vale_wanted.h"
#include "agent/rollback/leftovers.h"
#include "agent/status/object_state.h"
#include "base/err_cause.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "intent/words.h"
#include "netcfg/state/link_title.h"
#include "schema/action.h"

struct agent_vale {
    struct vale_order order;
    struct vale_report report;
    struct map states; /* object id → struct judged */
    bool was_used;     /* an order since kard started had a port; also in a former cluster */
};

struct judged {
    enum object_state state;
    struct err reason;
    time_ms since;
    bool is_new;
};

static void agent_vale_done(struct agent *a)
{
    vale_layout_done(&a->vale->order.layout);
    vale_layout_done(&a->vale->report.layout);
    vale_layout_done(&a->vale->report.leftover);
    map_done_with(&a->vale->states, free);
}

/* --- states --- */

static enum object_state item_state(const struct agent *a, const struct vale_item *x, struct err *e)
{
    const struct vale_item *is = vale_layout_find(&a->vale->report.layout, x);
    if (!a->opt.vale) {
        err_set(e, ERR_KERNEL_LACKS, what("this agent does not support fast switches"), NULL, NULL);
        return OBJ_BLOCKED;
    }
    if (!is || !vale_item_equal(x, is) || (!is->outcome.made && vale_is_busy(a)))
        return OBJ_APPLYING;
    *e = is->outcome.error;
    if (is->outcome.made)
        return e->code ? OBJ_DEGRADED : OBJ_ACTIVE;
    if (agent_paused(a)) {
        *e = *agent_paused(a);
        return OBJ_WAITING;
    }
    if (x->keep)
        err_set(e, ERR_BLOCKED, what("%s cannot be created", VALE_NAME_OF(x)),
            why("its fast switch is blocked, or its user does not exist"),
            offer(fix("check the state of the fast switch, and the user of the port"),
                action_list(KIND_VALE, a->node)));
    bool lacks = e->code == ERR_UNREACHABLE || e->code == ERR_KERNEL_LACKS;
    return lacks || x->keep ? OBJ_BLOCKED : OBJ_FAILED;
}

static enum object_state parent_is_missing(
    const struct agent *a, const struct object *o, const struct object *parent, struct err *e)
{
    const char *field = vale_parent_field(o, a->node);
    const char *noun = strcmp(field, "vlan") == 0 ? "VLAN" : field;
    err_set(e, ERR_REF_UNKNOWN,
        what("parent %s %s of %s does not exist on %s", noun, object_text(o, field, a->node),
            TITLE_OF(o), a->node),
        why("the fast switch runs without an uplink"),
        parent ? offer(fix("check the state of %s", TITLE_OF(parent)), action_show(parent))
               : offer(fix("create the %s again, or remove it from the fast switch", noun),
                     action_set("unset-vale-vlan", o, field, NULL)));
    return OBJ_DEGRADED;
}

/* An overlay's switch may exist without its tunnel. */
static enum object_state overlay_state(
    const struct agent *a, const struct object *overlay, struct err *e)
{
    struct err reason = {0};
    enum object_state state = converge_state(a, &overlay->id, &reason, NULL);
    if (state == OBJ_ACTIVE || state == OBJ_APPLYING)
        return state;
    *e = reason;
    if (!e->code)
        err_set(e, ERR_BLOCKED, what("%s is not active on %s", TITLE_OF(overlay), a->node),
            why("the fast switch runs without an uplink"),
            offer(fix("check the state of %s", TITLE_OF(overlay)), action_show(overlay)));
    return state == OBJ_PENDING || state == OBJ_WAITING ? OBJ_WAITING : OBJ_DEGRADED;
}

static const struct vale_item *parent_item(const struct agent *a, const struct object *o)
{
    char name[IFNAME_BYTES];
    const struct object *parent = vale_parent(intent_in_effect(a), o, a->node);
    return parent ? vale_layout_port(&a->vale->order.layout, vale_parent_ifname(o, parent, name))
                  : NULL;
}

/* The state of a vale that forwards, as far as its parent decides it. */
static enum object_state parent_state(const struct agent *a, const struct object *o, struct err *e)
{
    if (!object_text(o, vale_parent_field(o, a->node), a->node))
        return OBJ_ACTIVE;
    const struct object *parent = vale_parent(intent_in_effect(a), o, a->node);
    const struct vale_item *x = parent_item(a, o);
    enum object_state state = parent && parent->kind == KIND_OVERLAY ? overlay_state(a, parent, e)
                                                                     : OBJ_ACTIVE;
    if (state != OBJ_ACTIVE)
        return state;
    if (!parent || !x)
        return parent_is_missing(a, o, parent, e);
    state = item_state(a, x, e);
    if (state == OBJ_ACTIVE && converge_state(a, &parent->id, NULL, NULL) == OBJ_WAITING)
        return converge_state(a, &parent->id, e, NULL); /* no cable */
    return object_state_cmp(state, OBJ_DEGRADED) > 0 ? OBJ_DEGRADED : state;
}

uint32_t vale_mtu(const struct agent *a, const struct object *vale)
{
    const struct vale_item *x = vale ? parent_item(a, vale) : NULL;
    const struct netif *l = x ? netstate_link(converge_last_actual(a), x->port.name) : NULL;
    return l ? (uint32_t)netif_uint(l, NA_MTU) : 0;
}

static void judge(struct agent *a)
{
    struct map states = MAP_INIT;
    const void *id;
    void *p;
    for (size_t i = 0; i < a->vale->order.layout.n; i++) {
        const struct vale_item *x = &a->vale->order.layout.v[i];
        const struct object *o = intent_get(intent_in_effect(a), &x->object);
        if (!o || x->role == VALE_ROLE_PARENT)
            continue;
        struct judged *j = MEM_NEW(struct judged);
        const struct judged *was = map_get(&a->vale->states, o->id.b, ID_BYTES);
        j->state = item_state(a, x, &j->reason);
        if (j->state == OBJ_ACTIVE && x->role == VALE_ROLE_SWITCH)
            j->state = parent_state(a, o, &j->reason);
        bool lasts = was && was->state == j->state && err_same_cause(&was->reason, &j->reason);
        j->since = lasts ? was->since : agent_now(a);
        j->is_new = !was || was->state != j->state || strcmp(was->reason.why, j->reason.why) != 0;
        map_set(&states, o->id.b, ID_BYTES, j);
    }
    map_done_with(&a->vale->states, free);
    a->vale->states = states;
    for (size_t i = 0; map_each(&states, &i, &id, NULL, &p);)
        if (((const struct judged *)p)->is_new)
            object_status_announce(a, intent_get(intent_in_effect(a), id));
}

/* A port on several nodes whose hypervisor has no interface here: its fast switch has no state. */
static bool lacks_interface(const struct agent *a, const struct object *o)
{
    return vale_named_by(o) && vale_port_is(o, "existing") && !nodes_is_local(&o->nodes) &&
           !netstate_link(converge_last_actual(a), o->name);
}

static bool vale_state_of(const struct agent *a, const struct object *o,
    enum object_state *ret_state, struct err *ret_reason, time_ms *ret_since)
{
    if (o->kind != KIND_VALE && !vale_named_by(o))
        return false;
    if (*ret_state == OBJ_ACTIVE && lacks_interface(a, o))
        return true;
    const struct judged *j = map_get(&a->vale->states, o->id.b, ID_BYTES);
    if (!j && *ret_state == OBJ_ACTIVE) {
        *ret_state = OBJ_APPLYING;
    } else if (j) {
        *ret_state = j->state;
        *ret_reason = j->reason;
        *ret_since = j->since;
    }
    return true;
}

/* --- orders and reports --- */

/* Sends the desired layout to the back ends if it has changed, and updates the object states. */
static void agent_vale_rest(struct agent *a)
{
    struct vale_order *before = &a->vale->order,
                      after = {.number = before->number + 1, .look_only = true};
    if (a->founded && !a->removed) {
        const struct vale_source from = {
            intent_in_effect(a), a->node, converge_notes(a), converge_last_actual(a)};
        after.cluster = a->identity.cluster;
        after.look_only = agent_paused(a) != NULL;
        vale_wanted(a, &from, &after.layout);
    }
    if (after.look_only == before->look_only && ID_EQ(&after.cluster, &before->cluster) &&
        vale_layout_equal(&after.layout, &before->layout)) {
        vale_layout_done(&after.layout);
    } else {
        vale_layout_done(&before->layout);
        *before = after;
        a->vale->was_used |= after.layout.ports.n > 0;
        if (a->opt.vale)
            a->opt.vale->order(a->opt.vale->ctx, before);
    }
    judge(a);
}

static void tell_repairs(struct agent *a, const struct vale_layout *before)
{
    for (size_t i = 0; i < a->vale->report.layout.n; i++) {
        const struct vale_item *x = &a->vale->report.layout.v[i],
                               *was = vale_layout_find(before, x);
        struct err e;
        if (!was || x->outcome.repairs <= was->outcome.repairs)
            continue;
        err_set(&e, ERR_KERNEL, what("%s was missing or changed in its back end", VALE_NAME_OF(x)),
            NULL, NULL);
        repair_log_store(a, &x->object, &e);
    }
}

static bool agent_vale_work(struct agent *a)
{
    struct vale_report was = a->vale->report;
    if (!a->opt.vale || !a->opt.vale->report(a->opt.vale->ctx, &a->vale->report))
        return false;
    tell_repairs(a, &was.layout);
    vale_layout_done(&was.layout);
    vale_layout_done(&was.leftover);
    judge(a);
    components_notify(a, (struct delta){INPUT_BACK_END});
    return true;
}

bool vale_is_busy(const struct agent *a)
{
    const struct agent_vale *v = a->vale;
    return a->opt.vale && v->report.number != v->order.number &&
           (v->order.layout.n || v->report.layout.n || v->report.leftover.n);
}

const struct vale_layout *vale_ordered(const struct agent *a)
{
    return &a->vale->order.layout;
}

const struct vale_report *vale_reported(const struct agent *a)
{
    return &a->vale->report;
}

/* --- drift and doctor --- */

static void add_drift(
    const struct agent *a, const struct vale_item *x, const char *how, struct value *to)
{
    struct value *v = value_add(to, value_map());
    bool of_port = x->role == VALE_ROLE_GUEST || x->role == VALE_ROLE_PERSISTENT;
    const char *vale = x->role == VALE_ROLE_SWITCH ? x->sw.name : x->port.vale;
    value_set_text(v, "node", a->node);
    value_set_text(v, "kind", schema_kinds[of_port ? KIND_PORT : KIND_VALE].name);
    value_set_text(v, "name", of_port ? x->port.name : vale);
    value_set(v, "text", value_printf("%s is %s its back end", VALE_NAME_OF(x), how));
}

void vale_drift(const struct agent *a, struct value *standing)
{
    const struct vale_report *r = &a->vale->report;
    for (size_t i = 0; i < r->leftover.n; i++)
        add_drift(a, &r->leftover.v[i], "not yet removed from", standing);
    for (size_t i = 0; i < r->layout.n; i++)
        if (!r->layout.v[i].outcome.made && !r->layout.v[i].keep)
            add_drift(a, &r->layout.v[i], "missing or changed in", standing);
}

static void vale_checks(const struct agent *a, struct checks *ret)
{
    const struct vale_report *r = &a->vale->report;
    const struct vale_item *slow = NULL;
    struct map said = MAP_INIT;
    bool well = r->layout.n > 0;
    for (size_t i = 0; i < r->layout.n + r->leftover.n; i++) {
        const struct vale_item *x = i < r->layout.n ? &r->layout.v[i]
                                                    : &r->leftover.v[i - r->layout.n];
        const struct err *e = &x->outcome.error;
        if (e->code && !map_set_str(&said, e->what, ret))
            checks_add(
                ret, "vale", x->outcome.made ? CHECK_WARN : CHECK_FAIL, e->what, e->why, &e->fix);
        well = well && x->outcome.made && !e->code;
        slow = x->outcome.slow[0] ? x : slow;
    }
    map_done(&said);
    if (slow)
        checks_add(ret, "vale", CHECK_WARN,
            what("%s has no fast path in the kernel", VALE_NAME_OF(slow)), slow->outcome.slow,
            fix("forwarding works, but is slower; give kard CAP_BPF, then: systemctl restart kard "
                "kard-vale"));
    else if (well)
        checks_add(ret, "vale", CHECK_OK, what("all fast switches and their ports are running"),
            NULL, NULL);
}

/* The interfaces of ports are known only when converge is idle. */
static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_IDLE || a->removed)
        agent_vale_rest(a);
}

static bool differs(const struct agent *a)
{
    struct value *differences = value_list();
    vale_drift(a, differences);
    size_t n = differences->n;
    value_free(differences);
    return n > 0;
}

/* A member leaves the items of another cluster alone. Any other node may yet join that cluster. */
static const struct vale_layout *inherited(const struct agent *a)
{
    static const struct vale_layout none;
    const struct vale_order *o = a->opt.vale ? a->opt.vale->inherited : NULL;
    return o && (!a->founded || ID_EQ(&o->cluster, &a->identity.cluster)) ? &o->layout : &none;
}

/* Records from before 0.5 have no object ids. */
static bool has_unknown_port(const struct agent *a, const struct vale_layout *l)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].role != VALE_ROLE_SWITCH && !ID_IS_ZERO(&l->v[i].object) &&
            leftover_owner_is_unknown(a, &l->v[i].object))
            return true;
    return false;
}

static bool reports(const struct agent *a, enum condition c)
{
    const struct agent_vale *v = a->vale;
    if (c == COND_BACK_END_USED)
        return v->was_used || inherited(a)->ports.n > 0;
    if (c == COND_BACK_END_NEWER)
        return has_unknown_port(a, inherited(a));
    if (c == COND_BACK_END_UNSEEN)
        return a->opt.vale && (v->report.number != v->order.number ||
                                  !ID_EQ(&v->order.cluster, &a->identity.cluster));
    return c == COND_BACK_END_DIFFERS && (vale_is_busy(a) || differs(a));
}

/* The back end reports a port with an interface as connected even without a guest, so its carrier
 * decides. netmap does not report whether a persistent port is in use, so each one counts. */
static void leftover_guests(const struct agent *a, bool only_unknown, struct words *ret)
{
    const struct vale_layout *l = &a->vale->report.leftover;
    const char *prefix = only_unknown ? "" : "guest ";
    for (const struct vale_item *x = l->v; x < VEC_END(l); x++) {
        if (x->role == VALE_ROLE_SWITCH || x->role == VALE_ROLE_PARENT ||
            (only_unknown && !leftover_owner_is_unknown(a, &x->object)))
            continue;
        if (x->role == VALE_ROLE_PERSISTENT || x->port.type != VALE_NETDEV) {
            if (x->outcome.state == VALE_CONNECTED)
                words_add(ret, what("%s%s", prefix, x->port.name));
            continue;
        }
        const struct netif *link = netstate_link(converge_last_actual(a), x->port.name);
        bool is_listed = only_unknown && leftover_is_unknown(a, link); /* by the caller */
        if (link && link->index == x->port.ifindex && leftover_is_running_guest(link) && !is_listed)
            words_add(ret, what("%s%s", prefix, NETIF_TITLE(link)));
    }
}

METRIC(vale_port_dirty_logging, gauge, "name switch",
    "Whether a vhost-user port logs dirty pages, because its guest is being migrated or saved.");
METRIC(
    vale_port_queue_stuck, gauge, "name switch", "Whether a queue of a vhost-user port is stuck.");

static void sample(struct agent *a, struct exposition *x)
{
    const struct vale_layout *l = &vale_reported(a)->layout;
    for (size_t i = 0; i < l->n; i++) {
        const struct vale_item *p = &l->v[i];
        if (p->port.type != VALE_VHOST_USER || !p->outcome.made)
            continue;
        const char *const *labels = LABELS(
            ifname_long_name(intent_in_effect(a), a->node, p->port.name),
            ifname_long_name(intent_in_effect(a), a->node, p->port.vale));
        exposition_add(x, M_vale_port_dirty_logging, p->outcome.dirty_logging, labels);
        exposition_add(x, M_vale_port_queue_stuck, p->outcome.stuck, labels);
    }
}

const struct component vale_component = {
    .state_bytes = sizeof(struct agent_vale),
    .done = agent_vale_done,
    .survives_leave = true,
    .runs = RUNS_ALWAYS,
    .work = agent_vale_work,
    .inputs = INPUT_CONFIG | INPUT_IDLE,
    .changed = on_change,
    .reports = reports,
    .leftover_guests = leftover_guests,
    .back_end_state = vale_state_of,
    .doctor = vale_checks,
    .metrics = METRIC_LIST(M_vale_port_dirty_logging, M_vale_port_queue_stuck),
    .sample = sample,
};
