/* migration.c: see guests/migration.h.
 *
 * A guest resets a connection when it gets a segment with the target's own address. So the next
 * node copies the translations while its hypervisor waits for the guest, and the former one keeps
 * them until the next has them. */
#include "agent/guests/migration.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/tenant/connections.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_balancer.h"
#include "intent/words.h"

enum {
    STANDBY_MS = 600000, /* the copies are refreshed for so long */
    REFRESH_MS = 1000,
    ARRIVAL_MS = 10000, /* the wait for the former node */
    POLL_MS = 50,
    DEPARTURE_MS = 5000, /* the wait for the next one */
};

void migration_done(struct migration *m)
{
    transfer_free(m->transfer);
    transfer_source_done(&m->source);
}

static bool may_use_balancers(const struct agent *a, const struct object *port)
{
    const struct object *router = port_router(intent_in_effect(a), port);
    return router && (router_has_balancers(router) || value_get(router->spec, "peers"));
}

static bool is_partner(
    const struct agent *a, const struct cluster_member *m, const struct object *port)
{
    return m && !m->is.removed && m->state == MEMBER_ALIVE && !member_lacks_level(m, LEVEL_0_5) &&
           !ID_EQ(&m->is.id, &a->identity.self) &&
           intent_on_node(intent_in_effect(a), port, m->name);
}

static bool has_partner(const struct agent *a, const struct object *port)
{
    for (size_t i = 0; i < a->members->n; i++)
        if (is_partner(a, a->members->v[i], port))
            return true;
    return false;
}

/* --- the former node -------------------------------------------------------------------------- */

static void release(struct agent *a, struct migration *m, const struct object *port)
{
    m->releases_at = 0;
    transfer_source_finish(a, &m->source, port);
    connections_note_departure(a, &port->id);
}

int migration_answer(struct agent *a, struct migration *m, const struct object *port,
    const node_id *to, const struct value *params, struct value **ret, struct err *e)
{
    if (!m || !port || !intent_on_node(intent_in_effect(a), port, members_name(a->members, to)))
        return err_set(e, ERR_STALE, what("that port is not on both nodes"),
            why("only a node of a port gets the connections of its guest"), NULL);
    if (m->releases_at && value_get_bool(params, "last", false))
        release(a, m, port);
    return transfer_source_answer(
        a, &m->source, port, to, params, m->releases_at || m->presence == PRESENCE_RUNNING, ret, e);
}

/* --- the next node ---------------------------------------------------------------------------- */

static void stop(struct migration *m)
{
    transfer_free(m->transfer);
    m->transfer = NULL;
    m->until = 0;
}

/* Until the guest arrives, a target here gets its packets translated, and a copy would drop them.
 */
static void begin(struct agent *a, struct migration *m, const struct object *port, const char *from)
{
    const struct intent *in = intent_in_effect(a);
    const struct object *router = port_router(in, port), *o;
    struct ip ip;
    m->transfer = transfer_new(a, port, from);
    transfer_limit(m->transfer, NULL, 0);
    for (size_t i = 0; m->presence != PRESENCE_RUNNING && (o = intent_each(in, KIND_PORT, &i));) {
        if (port_router(in, o) != router ||
            (intent_on_node(in, o, a->node) &&
                (!port_spans_nodes(o) || presence_on(a, o, a->node) != PRESENCE_NONE)))
            continue;
        if (port_ipv4(o, &ip))
            transfer_limit(m->transfer, &ip, 1);
        if (port_ipv6(in, o, &ip))
            transfer_limit(m->transfer, &ip, 1);
    }
}

void migration_note_other_arrival(struct agent *a, struct migration *m, const struct object *port)
{
    if (!m->transfer || m->presence == PRESENCE_RUNNING)
        return;
    if (transfer_progress(m->transfer)->received > 0)
        transfer_discard(a, port);
    transfer_free(m->transfer);
    m->transfer = NULL;
}

/* A round after the guest's arrival comes before the last, which ends the former translations. */
static void receive(struct agent *a, struct migration *m, const struct object *port)
{
    const struct transfer_progress *p = transfer_work(m->transfer);
    bool has_arrived = m->presence == PRESENCE_RUNNING, is_last = m->has_replaced;
    if (has_arrived)
        transfer_replace(m->transfer);
    if (p->state == TRANSFER_ASKING)
        return;
    bool is_over = p->state != TRANSFER_COPIED && p->state != TRANSFER_REFUSED;
    if (is_over && has_arrived) {
        if (p->failure.code != 0)
            agent_log(a, LOG_WARN, "not all connections of %s were transferred: %s (%s)",
                TITLE_OF(port), p->failure.what, p->failure.why);
        stop(m);
    } else if (m->ask_at <= agent_now(a)) {
        m->has_replaced = has_arrived;
        m->ask_at = agent_now(a) + (!has_arrived ? REFRESH_MS : is_last ? POLL_MS : 0);
        transfer_again(m->transfer, is_last, 0);
    }
}

/* --- both ------------------------------------------------------------------------------------- */

void migration_note(
    struct agent *a, struct migration *m, const struct object *port, enum presence p)
{
    const enum presence before = m->presence;
    m->presence = p;
    if (p > before) {
        connections_note_arrival(a, port);
        m->until = agent_now(a) + (p == PRESENCE_RUNNING ? ARRIVAL_MS : STANDBY_MS);
        m->ask_at = 0;
        m->has_replaced = false;
        if (m->releases_at)
            m->releases_at = p == PRESENCE_RUNNING ? 0 : agent_now(a);
        return;
    }
    stop(m);
    if (before == PRESENCE_RUNNING && may_use_balancers(a, port) && has_partner(a, port))
        m->releases_at = agent_now(a) + DEPARTURE_MS;
    else if (!m->releases_at)
        connections_note_departure(a, &port->id);
}

time_ms migration_work(struct agent *a, struct migration *m, const struct object *port)
{
    const time_ms now = agent_now(a);
    size_t cursor = 0;
    for (const char *node; (node = intent_each_node_of(intent_in_effect(a), port, &cursor));)
        if (strcmp(node, a->node) != 0 && presence_on(a, port, node) == PRESENCE_RUNNING)
            m->from = members_named(a->members, node)->is.id;
    if (m->releases_at && m->releases_at <= now)
        release(a, m, port);
    if (m->until <= now)
        stop(m);
    const struct cluster_member *from = m->until ? members_find(a->members, &m->from) : NULL;
    /* The sweep after a departure would delete the copies. */
    bool waits = m->presence != PRESENCE_RUNNING && connections_are_outdated(a);
    if (m->transfer)
        receive(a, m, port);
    else if (!waits && is_partner(a, from, port) && may_use_balancers(a, port))
        begin(a, m, port, from->name);
    time_ms next = transfer_source_expire(a, &m->source);
    if (m->releases_at && m->releases_at < next)
        next = m->releases_at;
    if (!m->transfer)
        return next;
    time_ms own = transfer_progress(m->transfer)->state == TRANSFER_ASKING ? m->until : m->ask_at;
    return own < next ? own : next;
}
