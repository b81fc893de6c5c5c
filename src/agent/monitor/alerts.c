/* alerts.c: on the sending node, compares the root causes of `status` with the delivered alerts,
 * and queues the differences that last for the hook's delay (agent/monitor/alert_hook.h).
 *
 * Level-triggered, so a new sender needs nothing but the table. The object that heads a cause may
 * change, so a cause is new on a node only if no open alert names any of its objects there. An
 * alert is resolved when its own object has recovered (alert_evidence.h). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/maintenance.h"
#include "agent/cluster/members.h"
#include "agent/cluster/node_health.h"
#include "agent/monitor/alert_evidence.h"
#include "agent/monitor/alert_hook.h"
#include "agent/query/causes.h"
#include "agent/query/objects.h"
#include "agent/state.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "base/mem.h"
#include "intent/words.h"
#include "schema/err_value.h"

enum {
    LOOK_MS = 5000,
    START_MS = 30000, /* the longest wait for the other nodes' status after a start */
    AFFECTED_MAX = 20,
    LISTED_NODES_MAX = 100,
    CLUSTER_ALERTS = 4, /* places of the table that only the cluster's own alerts get */
};

struct look {
    struct agent *agent;
    const struct value *status;
    struct alert_table open; /* delivered or queued */
    bool faulty[ALERTS_MAX]; /* by index in `open`: the fault persists */
    struct map covered;      /* a cause on a node → has an open alert */
    struct map due;          /* replaces that of the hook */
    struct map evidence;     /* the same */
    size_t delayed;          /* causes without room */
    size_t firing;           /* alerts queued by this evaluation */
    bool minority;           /* this node reaches fewer than half of the nodes */
};

struct event {
    struct alert_key key;
    char open;
};

static const char *text_of(const struct value *v, const char *member)
{
    const char *text = value_get_text(v, member);
    return text ? text : "";
}

static const char *code_of(const struct value *row)
{
    const char *code = value_get_text(value_get(row, "reason"), "code");
    return code ? code : text_of(row, "state");
}

static bool is_kind(const char *text, enum kind kind)
{
    return strcmp(text, schema_kinds[kind].name) == 0;
}

static bool is_fault(const struct value *row)
{
    return alert_is_fault(text_of(row, "kind"), text_of(row, "state"), code_of(row));
}

/* With `is_new`, this node is about to raise the alert. */
static struct alert_evidence *evidence_of(struct look *l, const struct alert_key *key, bool is_new)
{
    struct alert_evidence *x = map_get(&l->evidence, key, sizeof(*key));
    if (x)
        return x;
    x = map_remove(&l->agent->alert_hook->evidence, key, sizeof(*key));
    if (!x) {
        x = MEM_NEW(struct alert_evidence);
        if (!is_new)
            evidence_inherit(l->agent, key, x);
    }
    map_set(&l->evidence, key, sizeof(*key), x);
    return x;
}

/* --- events ----------------------------------------------------------------------------------- */

/* Whether the event has lasted for the delay, and can be queued. */
static bool is_due(struct look *l, const struct alert_key *key, bool open)
{
    struct alert_hook *h = l->agent->alert_hook;
    struct event event = {*key, (char)open};
    if (map_get(&l->due, &event, sizeof(event)) || alert_hook_queued(h, key))
        return false;
    time_ms *since = map_remove(&h->due, &event, sizeof(event));
    if (!since)
        since = mem_dup(&(time_ms){agent_now(l->agent)}, sizeof(*since));
    map_set(&l->due, &event, sizeof(event), since);
    if (agent_now(l->agent) - *since < h->delay_ms)
        return false;
    size_t room = is_kind(key->kind, KIND_CLUSTER) ? ALERTS_MAX : ALERTS_MAX - CLUSTER_ALERTS;
    bool is_full = open && l->open.n + l->firing >= room;
    l->delayed += is_full;
    if (is_full || h->queue_n == ALERT_QUEUE_MAX)
        return false;
    l->firing += open;
    return true;
}

static struct value *affected_value(const struct value *victims)
{
    struct value *list = value_list();
    for (size_t i = 0; victims && i < victims->n && list->n < AFFECTED_MAX; i++)
        value_add(list,
            value_printf("%s %s", text_of(victims->v[i], "kind"), text_of(victims->v[i], "name")));
    return list;
}

/* `cause` has `state` and `reason`; `group` (may be NULL) has the victims. Consumes `nodes`. */
static void fire(struct look *l, const struct alert_key *key, const struct value *cause,
    const struct value *group, struct value *nodes)
{
    const struct value *reason = value_get(cause, "reason");
    const struct alert *known = alert_find(&l->open, key);
    if (known)
        l->faulty[known - l->open.v] = true;
    if (known || !is_due(l, key, true)) {
        value_free(nodes);
        return;
    }
    struct value *v = value_map();
    struct words names = {0};
    struct alert_evidence *evidence = evidence_of(l, key, true);
    const struct value *victims = value_get(group, "victims");
    int64_t affected = (victims ? (int64_t)victims->n : 0) +
                       value_get_int(group, "victims_more", 0);
    for (size_t i = 0; !is_kind(key->kind, KIND_NODE) && i < nodes->n; i++) {
        words_add(&names, nodes->v[i]->s);
        evidence_note_fault(
            evidence, nodes->v[i]->s, text_of(cause, "state"), value_get_text(reason, "peer"));
    }
    if (nodes->n > 0)
        snprintf(evidence->first_node, sizeof(evidence->first_node), "%s", nodes->v[0]->s);
    if (nodes->n > LISTED_NODES_MAX)
        value_set_int(v, "nodes_more", (int64_t)nodes->n - LISTED_NODES_MAX);
    if (affected > AFFECTED_MAX)
        value_set_int(v, "affected_more", affected - AFFECTED_MAX);
    while (nodes->n > LISTED_NODES_MAX)
        value_free(nodes->v[--nodes->n]);
    value_set(v, "text",
        value_printf("%s %s%s%s: %s", key->kind, key->name, names.n ? " on " : "",
            words_text(&names), reason ? text_of(reason, "what") : text_of(cause, "state")));
    value_set(v, "nodes", nodes);
    value_set_text(v, "state", value_get_text(cause, "state"));
    value_set_text(v, "why", value_get_text(reason, "why"));
    value_set_text(v, "fix", value_get_text(reason, "fix"));
    value_set(v, "affected", affected_value(victims));
    alert_hook_queue(l->agent, key, true, v);
}

static void resolve(struct look *l, const struct alert_key *key)
{
    const char *node = is_kind(key->kind, KIND_NODE) ? key->name : key->node;
    if (!is_due(l, key, false))
        return;
    struct value *v = value_map(), *nodes = value_list();
    bool drained = node[0] && node_is_drained(intent_node(l->agent->intent, node));
    value_set(v, "text",
        value_printf("%s %s%s%s: resolved%s", key->kind, key->name, key->node[0] ? " on " : "",
            key->node, drained ? " (the node is in maintenance)" : ""));
    if (node[0])
        value_add(nodes, value_text(node));
    value_set(v, "nodes", nodes);
    alert_hook_queue(l->agent, key, false, v);
}

/* --- objects ---------------------------------------------------------------------------------- */

/* Whether the alert at this place has the kind and name of `object`. */
static bool is_namesake(const struct look *l, size_t place, const struct alert_key *object)
{
    return place < l->open.n &&
           memcmp(&l->open.v[place].key, object, offsetof(struct alert_key, code)) == 0;
}

/* An alert without a node names its object on all nodes, also where that is a victim of another
 * cause. If its object is the root of any causes, the alert covers only those; among several, only
 * the one that raised it. */
static bool covers_cause(const struct look *l, const struct alert_key *key,
    const struct alert_evidence *x, int64_t cause)
{
    const struct value *causes = value_get(l->status, "causes");
    bool heads_it = false, heads_another = false;
    for (size_t i = 0; !key->node[0] && i < causes->n; i++) {
        const struct value *c = causes->v[i];
        if (strcmp(text_of(c, "name"), key->name) != 0 ||
            strcmp(text_of(c, "kind"), key->kind) != 0 || strcmp(code_of(c), key->code) != 0)
            continue;
        if (cause_lists_node(c, x->first_node))
            return (int64_t)i == cause;
        heads_it |= (int64_t)i == cause;
        heads_another |= (int64_t)i != cause;
    }
    return heads_it || !heads_another;
}

static void match_rows(struct look *l)
{
    const struct value *rows = value_get(l->status, "not_active");
    for (size_t i = 0; i < rows->n; i++) {
        const struct value *row = rows->v[i];
        const char *node = text_of(row, "node");
        struct alert_key object = alert_key(text_of(row, "kind"), text_of(row, "name"), "", "");
        for (size_t k = alerts_place(&l->open, &object); is_namesake(l, k, &object); k++) {
            const struct alert_key *key = &l->open.v[k].key;
            if (!is_fault(row) || (key->node[0] && strcmp(key->node, node) != 0))
                continue;
            l->faulty[k] = true;
            struct alert_evidence *evidence = evidence_of(l, key, false);
            evidence_note_fault(evidence, node, text_of(row, "state"),
                value_get_text(value_get(row, "reason"), "peer"));
            int64_t cause = value_get_int(row, "cause", -1);
            if (strcmp(key->code, code_of(row)) == 0 && covers_cause(l, key, evidence, cause))
                map_set_str(&l->covered, what("%lld %s", (long long)cause, node), l);
        }
    }
}

/* A cause that begins on several nodes is one alert. If another cause has that key, it gets the key
 * of its first node. */
static void check_object(struct look *l, const struct value *cause, size_t place)
{
    const struct value *all = value_get(cause, "nodes");
    struct value *nodes = value_list();
    for (size_t i = 0; i < all->n; i++)
        if (!map_get_str(&l->covered, what("%zu %s", place, all->v[i]->s)))
            value_add(nodes, value_clone(all->v[i]));
    struct alert_key key = alert_key(text_of(cause, "kind"), text_of(cause, "name"), code_of(cause),
        nodes->n == 1 ? nodes->v[0]->s : "");
    if (nodes->n > 1 && nodes->n == all->n && alert_find(&l->open, &key))
        key = alert_key(key.kind, key.name, key.code, nodes->v[0]->s);
    if (nodes->n || all->n == 0)
        fire(l, &key, cause, cause, nodes);
    else
        value_free(nodes);
}

/* --- nodes and the cluster -------------------------------------------------------------------- */

/* `status` lists all absent nodes as one cause; each is an alert of its own. */
static void check_nodes(struct look *l, const struct value *cause)
{
    const struct value *names = value_get(cause, "nodes");
    for (size_t i = 0; !l->minority && i < names->n; i++) {
        const struct cluster_member *m = members_named(l->agent->members, names->v[i]->s);
        if (!m)
            continue;
        struct value *absence = member_absence(l->agent, m, false), *nodes = value_list();
        struct alert_key key = alert_key(text_of(cause, "kind"), m->name, code_of(absence), "");
        value_add(nodes, value_text(m->name));
        fire(l, &key, absence, cause, nodes);
        value_free(absence);
    }
}

/* The alert `partition` stands for this node's isolation. */
static void check_unhealthy(struct look *l, const struct value *cause)
{
    struct alert_key key = alert_key(
        text_of(cause, "kind"), text_of(cause, "name"), text_of(cause, "fault"), "");
    if (strcmp(key.code, node_fault_text(FAULT_ISOLATED)) != 0)
        fire(l, &key, cause, cause, value_clone(value_get(cause, "nodes")));
}

static struct alert_key cluster_key(const struct look *l, const char *code)
{
    return alert_key(schema_kinds[KIND_CLUSTER].name,
        text_of(value_get(l->status, "cluster"), "name"), code, "");
}

static void check_cluster(struct look *l, const char *code, const struct value *reason)
{
    struct alert_key key = cluster_key(l, code);
    if (!reason)
        return;
    struct value *cause = value_map();
    value_set(cause, "reason", value_clone(reason));
    fire(l, &key, cause, NULL, value_list());
    value_free(cause);
}

/* A node that is cut off sends one alert, instead of one for each of the others. */
static void check_partition(struct look *l)
{
    const struct agent *a = l->agent;
    size_t absent = 0, all = 0;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        all += !m->is.removed && !member_is_drained(a, &m->is.id);
        absent += alert_node_is_absent(a, m);
    }
    l->minority = 2 * absent > all;
    if (!l->minority) {
        check_cluster(l, "quorum", value_get(value_get(l->status, "ledger"), "reason"));
        return;
    }
    struct value *reason = value_map();
    value_set(
        reason, "what", value_printf("%s cannot reach %zu of %zu nodes", a->node, absent, all));
    value_set_text(reason, "why", "these nodes are down, or the network is partitioned");
    value_set(reason, "fix", value_printf("check the management network of %s", a->node));
    check_cluster(l, "partition", reason);
    value_free(reason);
}

static void check_protection(struct look *l)
{
    const struct members *members = l->agent->members;
    struct alert_key key = cluster_key(l, "unprotected");
    check_cluster(l, key.code, value_get(l->status, "unprotected"));
    for (size_t i = 0; i < members->n; i++)
        if (value_get(members->v[i]->fact, "unprotected"))
            evidence_note_fault(
                evidence_of(l, &key, !alert_find(&l->open, &key)), members->v[i]->name, "", NULL);
}

/* A node that is cut off takes the targets of the other nodes for lost. */
static void check_balancers(struct look *l)
{
    const struct value *routers = value_get(l->status, "balancers_down");
    for (size_t i = 0; routers && i < routers->n; i++) {
        struct alert_key key = alert_key(
            schema_kinds[KIND_ROUTER].name, text_of(routers->v[i], "router"), "no-target", "");
        if (!l->minority || alert_find(&l->open, &key))
            fire(l, &key, routers->v[i], NULL, value_list());
    }
}

static void check_limit(struct look *l)
{
    struct err e;
    l->delayed += (size_t)value_get_int(l->status, "causes_more", 0);
    alert_hook_explain_delay(l->delayed, &e);
    struct value *reason = l->delayed ? err_to_value(&e) : NULL;
    check_cluster(l, err_code_text(e.code), reason);
    value_free(reason);
}

/* --- evaluation ------------------------------------------------------------------------------- */

/* A node that is cut off cannot judge the cluster. */
static void check_recovery(struct look *l, const struct alert_key *key, bool persists)
{
    persists |= l->minority && is_kind(key->kind, KIND_CLUSTER);
    if (evidence_is_complete(l->agent, key, evidence_of(l, key, false), persists) && !persists)
        resolve(l, key);
}

static void check_causes(struct look *l)
{
    const struct value *causes = value_get(l->status, "causes");
    match_rows(l);
    check_partition(l);
    check_protection(l);
    for (size_t i = 0; i < causes->n; i++) {
        if (value_get(causes->v[i], "fault"))
            check_unhealthy(l, causes->v[i]);
        else if (!value_get(causes->v[i], "id"))
            check_nodes(l, causes->v[i]);
        else if (is_fault(causes->v[i]))
            check_object(l, causes->v[i], i);
    }
    check_balancers(l);
    check_limit(l);
    for (size_t i = 0; i < l->open.n; i++)
        check_recovery(l, &l->open.v[i].key, l->faulty[i]);
}

static void look(struct agent *a)
{
    struct alert_hook *h = a->alert_hook;
    struct value *status = status_of(a, !agent_is_drained(a));
    struct look l = {.agent = a, .status = status};
    for (size_t i = 0; i < h->table.n; i++)
        if (h->table.v[i].open)
            VEC_PUSH(&l.open, h->table.v[i]);
    for (size_t i = 0; i < h->queue_n; i++)
        if (h->queue[i]->open && !alert_find(&l.open, &h->queue[i]->key))
            alerts_put(&l.open, &(struct alert){.key = h->queue[i]->key, .open = true});
    check_causes(&l);
    alert_hook_forget(a);
    h->due = l.due;
    h->evidence = l.evidence;
    h->delayed = l.delayed;
    map_done(&l.covered);
    alerts_done(&l.open);
    value_free(status);
}

/* Until the other nodes have reported, this one knows neither the sender nor the causes. */
static bool is_starting(const struct agent *a)
{
    if (a->join.told || a->join.waiter || a->join.leaving)
        return true;
    for (size_t i = 0; agent_now(a) - a->started < START_MS && i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (alert_node_is_absent(a, m) && m->state != MEMBER_DEAD && m->state != MEMBER_LEFT)
            return true;
    }
    return false;
}

/* A node whose hook fails keeps its queue: the hooks of the others may fail too. */
static void follow_sender(struct agent *a)
{
    struct alert_hook *h = a->alert_hook;
    const struct cluster_member *sender = is_starting(a) ? NULL : alert_hook_sender(a);
    h->is_sender = sender && ID_EQ(&sender->is.id, &a->identity.self);
    if (h->is_sender)
        return;
    if (!h->failures)
        alert_hook_drop_queue(a);
    alert_hook_forget(a);
}

/* The status is published again only if this node's part of it differs. */
static void publish(struct agent *a)
{
    struct alert_hook *h = a->alert_hook;
    struct value *fact = alert_hook_fact(a);
    if (fact && h->published && value_equal(fact, h->published)) {
        value_free(fact);
        return;
    }
    value_free(h->published);
    h->published = fact;
    status_publish(a);
}

static bool is_active(const struct agent *a)
{
    return a->alert_hook->type && a->founded && !a->join.wiping;
}

static bool alerts_work(struct agent *a)
{
    struct alert_hook *h = a->alert_hook;
    bool due = !a->stopping && h->look_at <= agent_now(a);
    if (!is_active(a) || !(due || h->unsaved || h->unpublished))
        return false;
    if (h->unsaved)
        alert_hook_save(a);
    h->unpublished = false;
    follow_sender(a);
    publish(a);
    if (due)
        h->look_at = agent_now(a) + (h->delay_ms < LOOK_MS ? h->delay_ms : LOOK_MS);
    if (due && h->is_sender)
        look(a);
    return true;
}

static time_ms alerts_deadline(const struct agent *a)
{
    const struct alert_hook *h = a->alert_hook;
    if (!is_active(a) || a->stopping)
        return TIME_NEVER;
    bool retries = h->queue_n && h->retry_at > agent_now(a) && h->retry_at < h->look_at;
    return retries ? h->retry_at : h->look_at;
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (peer_status_changed(d, "alerts"))
        alert_hook_heard(a, d->member);
}

static void alerts_reset(struct agent *a)
{
    alert_hook_stop(a);
    alert_hook_clear(a);
}

METRIC(alert_hook_sender, gauge, "", "Whether this node sends the cluster's alerts.");
METRIC(alert_hook_failing, gauge, "", "Whether the last run of this node's alert hook failed.");
METRIC(alert_hook_queued, gauge, "", "Alerts that this node has yet to deliver.");
METRIC(alert_hook_deliveries, counter, "result", "Runs of this node's alert hook, ok or failed.");

static void sample(struct agent *a, struct exposition *x)
{
    const struct alert_hook *h = a->alert_hook;
    if (!h->type)
        return;
    exposition_add(x, M_alert_hook_sender, h->is_sender, NULL);
    exposition_add(x, M_alert_hook_failing, h->failures > 0, NULL);
    exposition_add(x, M_alert_hook_queued, h->queue_n, NULL);
    exposition_add(x, M_alert_hook_deliveries, h->delivered_total, LABELS("ok"));
    exposition_add(x, M_alert_hook_deliveries, h->failed_total, LABELS("failed"));
}

const struct component alert_hook_component = {
    .state_bytes = sizeof(struct alert_hook),
    .load = alert_hook_load,
    .stop = alert_hook_stop,
    .done = alert_hook_clear,
    .survives_leave = true,
    .reset = alerts_reset,
    .runs = RUNS_ALWAYS,
    .work = alerts_work,
    .deadline = alerts_deadline,
    .inputs = INPUT_PEER_STATUS,
    .changed = on_change,
    .publish = {"alerts", alert_hook_fact},
    .publishes_list = true,
    .status = {"alert_hook", alert_hook_value},
    .doctor = alert_hook_checks,
    .metrics = METRIC_LIST(
        M_alert_hook_sender, M_alert_hook_failing, M_alert_hook_queued, M_alert_hook_deliveries),
    .sample = sample,
};
