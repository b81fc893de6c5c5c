/* status.c: the cluster's overall status: counts, objects that are not active, and drift. */
#include <stdlib.h>
#include <string.h>

#include "agent/changes/host_differences.h"
#include "agent/cluster/catch_up.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/confirmation.h"
#include "agent/cluster/maintenance.h"
#include "agent/cluster/members.h"
#include "agent/cluster/node_health.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/cluster/share.h"
#include "agent/converge/converge.h"
#include "agent/converge/pause.h"
#include "agent/converge/repair_log.h"
#include "agent/converge/withhold.h"
#include "agent/draft/draft.h"
#include "agent/edit_lease/holder.h"
#include "agent/guests/vale.h"
#include "agent/query/causes.h"
#include "agent/query/objects.h"
#include "agent/requests/node_names.h"
#include "agent/rollback/rollback.h"
#include "agent/status/node_report.h"
#include "agent/status/object_state.h"
#include "agent/status/peer_objects.h"
#include "agent/status/peer_status.h"
#include "agent/tenant/exits.h"
#include "api/method.h"
#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/state/link_title.h"
#include "schema/err_value.h"

struct tally { /* of objects on this node, per state */
    int64_t n[OBJ_STATES];
    struct value *not_active;
};

static void tally_object(struct agent *a, const struct object *o, struct tally *t)
{
    struct object_status s;
    object_status(a, o, &s);
    t->n[s.state]++;
    if (s.state == OBJ_ACTIVE)
        return;
    struct value *v = value_add(t->not_active, value_map());
    value_set_text(v, "kind", schema_kinds[o->kind].name);
    value_set_text(v, "name", o->name);
    value_set_text(v, "id", ID_TEXT(&o->id)); /* the name is ambiguous after a collision */
    value_set_text(v, "node", a->node);
    value_set_text(v, "state", object_state_text(s.state));
    if (s.reason.what[0])
        value_set(v, "reason", err_to_value(&s.reason));
    value_set(v, "since", time_value(s.since));
}

static void tally_all(struct agent *a, struct tally *t)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));)
        if (!schema_kinds[o->kind].is_managed)
            tally_object(a, o, t);
    struct value *removed = rollback_removed(a);
    t->n[OBJ_ROLLED_BACK] += rollback_removed_add(removed, a->node, t->not_active);
    value_free(removed);
}

static struct value *tally_counts(const struct tally *t)
{
    struct value *v = value_map();
    for (int s = 0; s < OBJ_STATES; s++)
        if (t->n[s])
            value_set_int(v, object_state_text((enum object_state)s), t->n[s]);
    return v;
}

static enum object_state tally_worst(const struct tally *t)
{
    enum object_state worst = OBJ_ACTIVE;
    for (int s = 0; s < OBJ_STATES; s++)
        if (t->n[s] && object_state_cmp((enum object_state)s, worst) > 0)
            worst = (enum object_state)s;
    return worst;
}

/* The last changes of a removed node may have reached only some members, and are not in effect. */
static struct value *last_change(struct agent *a)
{
    struct change *c;
    const struct history_row *rows[32];
    size_t n = history_latest(a->history, NULL, rows, ARRAY_LEN(rows)), i = 0;
    while (i + 1 < n &&
           rows[i]->seq > ledger_stream_limit(a->ledger, &rows[i]->origin, rows[i]->stream))
        i++;
    if (n == 0 || history_peek(a, rows[i], NULL, &c) < 0)
        return value_null();
    struct value *v = change_head(a, c);
    change_free(c);
    return v;
}

/* --- members ---------------------------------------------------------------------------------- */

struct others { /* accumulates the status of the other members */
    bool converged;
    struct value *counts, *not_active, *nodes;
    struct value *faults; /* unreachable and unhealthy nodes, and open conflicts */
    struct {
        const struct cluster_member **v;
        size_t n, cap;
    } reporting;         /* the reachable ones: the last status of the others may be stale */
    struct map abridged; /* for causes_derive */
};

static void add_counts(struct value *sum, const struct value *counts)
{
    for (size_t i = 0; value_is(counts, VALUE_MAP) && i < counts->n; i++)
        if (value_is(counts->v[i], VALUE_INT) && counts->v[i]->i >= 0 &&
            counts->v[i]->i < INT32_MAX)
            value_set_int(
                sum, counts->keys[i], value_get_int(sum, counts->keys[i], 0) + counts->v[i]->i);
}

/* How many rows there are if no cause on a node has more than `most`. */
static size_t rows_count(const struct others *o, size_t most)
{
    const struct heard_cause *c;
    size_t n = 0;
    for (size_t i = 0; i < o->reporting.n; i++)
        for (size_t k = 0; (c = heard_objects_cause(o->reporting.v[i]->objects, k)); k++)
            n += heard_cause_is_active(c) ? 0 : c->n < most ? c->n : most;
    return n;
}

/* The longest causes are shortened first, and each keeps a row. */
static size_t rows_per_cause(const struct others *o)
{
    size_t most = STATUS_ROWS_MAX;
    while (most > 1 && rows_count(o, most) + o->not_active->n > STATUS_ROWS_MAX)
        most /= 2;
    return most;
}

/* The last row counts the objects that get none. */
static void add_cause_rows(struct agent *a, const struct cluster_member *m,
    const struct heard_cause *c, size_t most, struct others *o)
{
    struct value *reason = NULL, *row = NULL;
    bool has_name = heard_cause_has_name(c);
    size_t i = 0;
    for (size_t rows = 0; i < c->n && rows < most; i++) {
        struct heard_object x = heard_cause_object(c, i);
        const struct object *object = intent_get(a->intent, &x.id);
        if (!object)
            continue;
        if (rows++ == 0 || has_name) {
            value_free(reason);
            reason = heard_cause_reason(c, object->name);
        }
        row = value_add(o->not_active, value_map());
        value_set_text(row, "state", c->state);
        value_set(row, "reason", reason ? value_clone(reason) : NULL);
        value_set(row, "since", time_value(x.since));
        value_set_text(row, "kind", schema_kinds[object->kind].name);
        value_set_text(row, "name", object->name);
        value_set_text(row, "id", ID_TEXT(&object->id));
        value_set_text(row, "node", m->name);
    }
    if (i < c->n) {
        value_set_int(row, "more", (int64_t)(c->n - i));
        map_set_str(&o->abridged, m->name, m->objects);
    }
    value_free(reason);
}

static void add_not_active(struct agent *a, struct others *o)
{
    const struct heard_cause *c;
    size_t most = rows_per_cause(o);
    for (size_t i = 0; i < o->reporting.n; i++) {
        const struct cluster_member *m = o->reporting.v[i];
        yield();
        for (size_t k = 0; (c = heard_objects_cause(m->objects, k)); k++)
            if (!heard_cause_is_active(c))
                add_cause_rows(a, m, c, most, o);
    }
}

/* The worst state in the counts of a published status. */
static const char *fact_worst(const struct value *counts)
{
    enum object_state worst = OBJ_ACTIVE;
    for (int s = 0; s < OBJ_STATES; s++)
        if (value_get_int(counts, object_state_text((enum object_state)s), 0) > 0 &&
            object_state_cmp((enum object_state)s, worst) > 0)
            worst = (enum object_state)s;
    return object_state_text(worst);
}

struct value *member_value(const struct agent *a, const struct cluster_member *m)
{
    struct value *v = value_map();
    struct member_life life;
    char at[IP_PORT_TEXT];
    bool self = ID_EQ(&m->is.id, &a->identity.self);
    value_set_text(v, "name", m->name);
    value_set_text(v, "id", ID_TEXT(&m->is.id));
    value_set_bool(v, "self", self);
    value_set_text(v, "member", member_state_text(self ? MEMBER_ALIVE : m->state));
    value_set_text(v, "version", self ? a->opt.version : value_get_text(m->fact, "version"));
    value_set_text(v, "feature_level", level_text(self ? LEVEL_CURRENT : m->level));
    value_set(v, "paused", pause_value(a, ID_TEXT(&m->is.id)));
    struct value *maintenance = value_set(v, "maintenance", maintenance_value(a, &m->is.id));
    if (maintenance)
        value_set(maintenance, "exits", exits_of_drained(a, m->name));
    if (!a->removed && node_error(a, &m->is.id) != FAULT_ERRORS)
        value_set_text(v, "fault", node_fault_text(node_error(a, &m->is.id)));
    if (m->cloned)
        value_set_bool(v, "cloned", true);
    if (ledger_is_acceptor(a->ledger, &a->identity.cluster, &m->is.id))
        value_set_bool(v, "decides", true);
    value_set(v, "share_used", agent_share_value(a, m));
    if (self || !a->gossip || !gossip_member(a->gossip, &m->is.id, &life))
        return v;
    if (life.heard != TIME_NEVER)
        value_set_int(v, "heard_ms", agent_now(a) - life.heard);
    if (life.rtt >= 0)
        value_set_int(v, "rtt_ms", life.rtt);
    if (life.at.ip.family)
        value_set_text(v, "at", ip_port_format(&life.at.ip, life.at.port, GOSSIP_PORT, at));
    /* A difference from an unhealthy node is no fault of the member. */
    if (member_in_sync(a, m) || node_is_healthy(a, &a->identity.self) || !member_is_reached(m))
        value_set_bool(v, "in_sync", member_in_sync(a, m));
    return v;
}

static void add_other(struct agent *a, const struct cluster_member *m, struct others *o)
{
    struct value *v = value_add(o->nodes, member_value(a, m));
    const struct value *counts = value_get(m->fact, "counts");
    if (value_get(v, "maintenance")) { /* shown in its row, and counted nowhere else */
        value_set_text(v, "state", "maintenance");
        if (member_is_reached(m) && value_is(counts, VALUE_MAP))
            value_set(v, "objects", value_clone(counts));
        return;
    }
    if (a->removed) { /* the others are right not to answer it */
        value_set_text(v, "member", member_state_text(MEMBER_UNKNOWN));
        value_set_text(v, "state", "waiting");
        return;
    }
    if (!member_is_reached(m) || !m->fact) {
        struct value *fault = value_add(o->faults, member_absence(a, m, true));
        value_set_text(fault, "kind", schema_kinds[KIND_NODE].name);
        value_set_text(fault, "name", m->name);
        value_set_text(fault, "node", m->name);
        value_set_text(v, "state", "waiting");
        o->converged = false;
        return;
    }
    bool converged = value_get_bool(m->fact, "converged", false);
    struct value *all = value_is(counts, VALUE_MAP) ? value_clone(counts) : value_map();
    const char *rolled_back = object_state_text(OBJ_ROLLED_BACK);
    int64_t removed = rollback_removed_add(
        value_get(m->fact, "rolled_back"), m->name, o->not_active);
    if (removed)
        value_set_int(all, rolled_back, removed + (int32_t)value_get_int(all, rolled_back, 0));
    value_set_text(v, "state", fact_worst(all));
    value_set_bool(v, "converged", converged);
    value_set(v, "objects", all);
    add_counts(o->counts, all);
    if (peer_objects_unlisted(m))
        value_set_int(v, "unlisted", (int64_t)peer_objects_unlisted(m));
    VEC_PUSH(&o->reporting, m);
    o->converged = o->converged && converged && value_get_bool(v, "in_sync", true);
}

static bool all_active(const struct value *counts)
{
    for (size_t i = 0; i < counts->n; i++)
        if (strcmp(counts->keys[i], object_state_text(OBJ_ACTIVE)) != 0)
            return false;
    return true;
}

static bool any_cloned_or_paused(const struct value *nodes)
{
    for (size_t i = 0; i < nodes->n; i++)
        if (value_get_bool(nodes->v[i], "cloned", false) ||
            (value_get(nodes->v[i], "paused") && !value_get(nodes->v[i], "maintenance")))
            return true;
    return false;
}

static int name_cmp(const void *x, const void *y)
{
    return strverscmp(value_get_text(*(struct value *const *)x, "name"),
        value_get_text(*(struct value *const *)y, "name"));
}

struct value *denied_by(const struct agent *a)
{
    struct node_names names = {0};
    for (size_t i = 0; !a->removed && i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->denies && agent_now(a) - m->denied <= DENIAL_SHOWN_MS)
            node_names_add(&names, m->name);
    }
    struct value *list = node_names_value(&names);
    node_names_done(&names);
    return list;
}

/* Returns whether this node counts as converged. */
static bool add_self(struct agent *a, bool quiet, struct tally *t, struct value *nodes)
{
    const struct cluster_member *us = members_find(a->members, &a->identity.self);
    bool converged = agent_is_converged(a);
    tally_all(a, t);
    struct value *n = value_add(nodes, us ? member_value(a, us) : value_map());
    value_set_text(n, "state", object_state_text(tally_worst(t)));
    value_set_bool(n, "converged", converged);
    value_set(n, "objects", tally_counts(t));
    if (!quiet)
        return converged;
    value_set_text(n, "state", "maintenance");
    value_free(t->not_active);
    *t = (struct tally){.not_active = value_list()};
    return true;
}

struct value *status_of(struct agent *a, bool with_own_faults)
{
    struct tally t = {.not_active = value_list()};
    struct value *v = agent_identity_value(a), *nodes = value_list();
    bool converged = a->founded && add_self(a, !with_own_faults, &t, nodes);
    struct others others = {
        converged, tally_counts(&t), t.not_active, nodes, .faults = value_list()};
    conflicts_add_open(a, others.faults);
    if (others.faults->n)
        value_set_int(v, "conflicts", (int64_t)others.faults->n);
    node_faults_add_errors(a, others.faults);
    others.converged &= others.faults->n == 0;
    for (size_t i = 0; a->founded && i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!m->is.removed && !ID_EQ(&m->is.id, &a->identity.self))
            add_other(a, m, &others);
    }
    add_not_active(a, &others);
    if (nodes->n > 2) /* this node stays first */
        qsort(nodes->v + 1, nodes->n - 1, sizeof(*nodes->v), name_cmp);
    if (a->removed)
        value_set_bool(v, "removed", true);
    value_set(v, "catching_up", catch_up_value(a));
    value_set(v, "removed_says", denied_by(a));
    value_set(v, "ledger", a->founded ? quorum_value(a) : NULL);
    const struct cluster_member *grantor = edit_lease_grantor(a);
    value_set_text(v, "lease_grantor", grantor ? grantor->name : NULL);
    FOR_COMPONENTS (a, c, status.key)
        value_set(v, c->status.key, c->status.value(a));
    if (a->join.first_boot.code)
        value_set(v, "first_boot", err_to_value(&a->join.first_boot));
    if (a->removed || value_get(v, "restored") || value_get(value_get(v, "ledger"), "reason"))
        others.converged = false;
    bool pending = value_get(value_get(v, "ledger"), "pending") != NULL;
    value_set_bool(v, "converged",
        others.converged && all_active(others.counts) && !any_cloned_or_paused(nodes) && !pending);
    value_set(v, "nodes", nodes);
    value_set(v, "objects", others.counts);
    value_set(v, "not_active", t.not_active);
    causes_derive(a->intent, &others.abridged, others.faults, v);
    map_done(&others.abridged);
    free(others.reporting.v);
    value_free(others.faults);
    value_set(v, "confirm", confirmation_value(a, confirmation_waiting(a)));
    value_set(v, "confirms", confirmations_value(a));
    value_set(v, "last_change", last_change(a));
    return v;
}

/* After the causes are derived from all rows. This node's come first. */
static void rows_cut(struct value *status)
{
    struct value *rows = value_get(status, "not_active");
    const struct value *counts = value_get(status, "objects");
    int64_t more = 0;
    while (rows->n > STATUS_ROWS_MAX)
        value_free(rows->v[--rows->n]);
    for (size_t i = 0; i < counts->n; i++)
        more += strcmp(counts->keys[i], object_state_text(OBJ_ACTIVE)) != 0 ? counts->v[i]->i : 0;
    more -= (int64_t)rows->n;
    if (more > 0)
        value_set_int(status, "not_active_more", more);
}

int agent_status(void *ctx, struct value **ret, struct err *e)
{
    (void)e;
    *ret = status_of(ctx, !agent_is_drained(ctx));
    rows_cut(*ret);
    return 0;
}

/* --- drift ------------------------------------------------------------------------------------ */

/* The reason of a rename gives the interface's present name, which has to stay. */
static const char *drift_text(const struct agent *a, const struct kop *op, struct err_text *ret)
{
    bool is_wanted = op->type == KOP_LINK_RENAME ||
                     netstate_link(converge_desired(a), kop_link(op));
    return link_titles_in(
        is_wanted ? converge_desired(a) : converge_last_actual(a), op->reason, ret);
}

/* Unresolved drift: one row per operation of the next plan. */
static struct value *add_standing(struct agent *a, const struct plan *pending, struct value *list)
{
    for (size_t i = 0; pending && i < pending->n; i++) {
        struct err_text text;
        struct value *op = operation_to_value(&pending->v[i], a->intent);
        struct value *v = value_add(list, value_map());
        value_set_text(v, "node", a->node);
        value_set_text(v, "kind", value_get_text(op, "kind"));
        value_set_text(v, "name", value_get_text(op, "name"));
        value_set_text(v, "text", drift_text(a, &pending->v[i], &text));
        value_free(op);
    }
    return list;
}

int agent_drift(void *ctx, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    (void)e;
    *ret = value_map();
    /* The list is incomplete after a start, and while a plan is applied or undone. */
    if (!a->removed && (!converge_at_rest(a) || vale_is_busy(a)))
        value_set_bool(*ret, "comparing", true);
    value_set(*ret, "paused", a->founded ? pause_value(a, a->node) : NULL);
    vale_drift(a, value_set(*ret, "standing",
                      add_standing(a, converge_withheld(a),
                          add_standing(a, converge_pending(a), value_list()))));
    host_differences_list(a, NULL, value_get(*ret, "standing"));
    value_set(*ret, "repaired", repair_log_value(a));
    return 0;
}
