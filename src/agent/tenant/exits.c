/* exits.c: see tenant/exits.h.
 *
 * The published status has `exits`: {router: [holder, term, fit]}, of the routers for which the
 * node is an exit node. Routers and nodes are named by the first digits of their object IDs. */
#include "agent/tenant/exits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/probe/arp_watch.h"
#include "agent/status/health.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "agent/tenant/exit_changes.h"
#include "agent/tenant/exit_election.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/router_announce.h"
#include "intent/words.h"
#include "netcfg/kinds/router_exit.h"
#include "schema/action.h"
#include "schema/hop.h"

enum {
    PROBE_MS = 250,       /* for an answer */
    PROBE_PAUSE_MS = 750, /* after a probe that decides nothing new */
    AWAIT_MS = 10000,     /* for the first view of another exit node */
    FIRST_ELECTION_MS = AWAIT_MS + 2000,
    VACANCY_MS = 3000, /* a shorter one is a handover, not a fault */
    KEY_BYTES = 13,
};

struct exit {
    struct arp_query query; /* first: its callback gets no other context */
    struct agent *agent;
    object_id router;
    struct exit_election election;
    struct exit_situation situation;
    object_id holder;   /* the node in the election's view, whose index an edit may change */
    bool examined, fit; /* this node's links */
    bool probing, asks_gateway;
    bool decided;     /* there has been a holder, or there is no point in waiting for one */
    bool faulty;      /* reported to the health checks */
    struct mac rival; /* another host that has the router's address; zero: none */
    time_ms began, probe_at, vacant_since;
    uint64_t takeovers;
    enum render_election rendered;
};

struct exits {
    struct map routers; /* object ID → struct exit */
    bool is_read;       /* `routers` follows the intent */
    struct exit_changes *changes;
    size_t published;
    bool intent_changed, at_rest, stale;
    time_ms at;
};

static void exits_init(struct agent *a)
{
    a->exits->at = TIME_NEVER;
    a->exits->intent_changed = true;
}

static void exit_free(void *p)
{
    struct exit *x = p;
    if (x->probing)
        arp_query_forget(x->agent, &x->query);
    free(x);
}

static void exits_done(struct agent *a)
{
    map_done_with(&a->exits->routers, exit_free);
    exit_changes_free(a->exits->changes);
}

static struct exit *exit_of(const struct agent *a, const object_id *router)
{
    return map_get(&a->exits->routers, router->b, ID_BYTES);
}

/* NULL: no node has the role. */
static const struct object *holder_node(const struct exit *x)
{
    return ID_IS_ZERO(&x->holder) ? NULL : intent_get(intent_in_effect(x->agent), &x->holder);
}

static const char *holder_name(const struct exit *x)
{
    const struct object *node = holder_node(x);
    return node ? node->name : NULL;
}

/* --- the published status --------------------------------------------------------------------- */

/* "" for NULL. */
static char *key_of(const struct object *o, char ret[KEY_BYTES])
{
    snprintf(ret, KEY_BYTES, "%.12s", o ? ID_TEXT(&o->id) : "");
    return ret;
}

static bool is_published(const struct exit *x)
{
    return x->examined && x->situation.self != EXIT_NOBODY;
}

/* Concurrent changes can give a node more routers than the rules allow. */
static struct value *exits_fact(const struct agent *a)
{
    struct value *v = a->exits->published ? value_map() : NULL;
    size_t most = status_is_legacy(a) ? EXIT_NODE_ROUTERS_MAX : ROUTERS_MAX;
    char key[KEY_BYTES];
    struct exit *x;
    for (size_t i = 0; v && map_each(&a->exits->routers, &i, NULL, NULL, (void **)&x);) {
        const struct object *router = intent_get(intent_in_effect(a), &x->router);
        if (!router || !is_published(x) || v->n == most)
            continue;
        struct value *row = value_set(v, key_of(router, key), value_list());
        value_add(row, value_text(key_of(holder_node(x), key)));
        value_add(row, value_int((int64_t)x->election.view.term));
        value_add(row, value_bool(x->fit));
    }
    return v;
}

/* The row is untrusted. false: it is malformed or missing. */
static bool candidate_read(const struct agent *a, const struct router_exit *spec,
    const struct value *row, struct exit_candidate *ret)
{
    char key[KEY_BYTES];
    if (!value_is(row, VALUE_LIST) || row->n < 3 || !value_is(row->v[0], VALUE_TEXT) ||
        !value_is(row->v[1], VALUE_INT) || !value_is(row->v[2], VALUE_BOOL) || row->v[1]->i < 0 ||
        row->v[1]->i > INT64_MAX / 2)
        return false;
    *ret = (struct exit_candidate){
        CANDIDATE_HEARD, row->v[2]->b, {EXIT_NOBODY, (uint64_t)row->v[1]->i}};
    for (size_t i = 0; row->v[0]->s[0] && i < spec->nodes_n; i++)
        if (strcmp(row->v[0]->s, key_of(intent_node(intent_in_effect(a), spec->nodes[i]), key)) ==
            0)
            ret->view.holder = (int)i;
    return true;
}

/* --- the situation ---------------------------------------------------------------------------- */

/* Every step looks up the exit nodes of all routers, so it must not search the members for each. */
static const struct cluster_member *member_of(const struct agent *a, const char *name)
{
    const struct object *node = intent_node(intent_in_effect(a), name);
    const struct cluster_member *m = node ? members_of_object(a->members, &node->id) : NULL;
    return m && !m->is.removed && strcmp(m->name, name) == 0 ? m : members_named(a->members, name);
}

static struct exit_candidate candidate_of(
    const struct exit *x, const struct object *router, const struct router_exit *spec, size_t i)
{
    const struct agent *a = x->agent;
    const struct cluster_member *m = member_of(a, spec->nodes[i]);
    struct exit_candidate c = {CANDIDATE_SILENT, false, {EXIT_NOBODY}};
    char key[KEY_BYTES];
    if (!m || (m->state != MEMBER_ALIVE && m->state != MEMBER_UNKNOWN))
        return c;
    const struct value *row = value_get(member_published(m, "exits"), key_of(router, key));
    if (!(m->state == MEMBER_ALIVE && candidate_read(a, spec, row, &c)) &&
        agent_now(a) < x->began + AWAIT_MS)
        c.state = CANDIDATE_AWAITED;
    return c;
}

static bool is_isolated(const struct agent *a)
{
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!m->is.removed && m->state == MEMBER_ALIVE && !ID_EQ(&m->is.id, &a->identity.self))
            return false;
    }
    return members_count(a->members) > 1;
}

/* A switch without an uplink connects to a guest, such as a firewall appliance. */
static bool uplink_has_carrier(const struct netstate *s, const char *bridge)
{
    bool has_uplink = false;
    bridge = IFNAME_OF(bridge);
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        if (l->kind == LINK_TAP || (l->kind == LINK_VETH && l->ours) ||
            strcmp(netif_name(l, NA_MASTER), bridge) != 0)
            continue;
        if (l->carrier)
            return true;
        has_uplink = true;
    }
    return !has_uplink;
}

/* A host without a default route may have other routes to the outside. */
static bool default_route_has_carrier(const struct netstate *s, uint8_t family)
{
    bool has_route = false;
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++) {
        if (r->dst.len != 0 || r->dst.ip.family != family || r->table != TABLE_MAIN)
            continue;
        for (size_t i = 0; i <= r->more_n; i++) {
            const struct netif *l = netstate_link(s, i ? r->more[i - 1].link : r->link);
            if (!l || l->carrier)
                return true;
        }
        has_route = true;
    }
    return !has_route;
}

static bool host_is_gateway(const struct exit *x, uint8_t family)
{
    const struct intent *in = intent_in_effect(x->agent);
    return exit_routing_switch(in, intent_get(in, &x->router), x->agent->node, family) != NULL;
}

static bool links_are_fit(const struct agent *a, const struct exit *x)
{
    const struct netstate *s = converge_last_actual(a);
    const struct netif *outer = netstate_exit_link(s, &x->router, EXIT_OUTER);
    const struct netif *transit = netstate_exit_link(s, &x->router, EXIT_TRANSIT);
    const struct netif *underlay = transit ? netstate_link(s, netif_name(transit, NA_PARENT))
                                           : NULL;
    const char *bridge = outer ? netif_name(outer, NA_MASTER) : "";
    bool announces = router_announces(intent_get(intent_in_effect(a), &x->router));
    for (uint8_t family = 4; announces && family <= 6; family += 2)
        if (host_is_gateway(x, family) && !default_route_has_carrier(s, family))
            return false;
    return outer && (!underlay || underlay->carrier) &&
           (!bridge[0] || uplink_has_carrier(s, bridge));
}

/* A paused node cannot change its kernel: it neither takes the role nor gives it up. */
static void examine(struct exit *x)
{
    struct agent *a = x->agent;
    x->fit = a->pause->until ? x->election.holds : links_are_fit(a, x);
    x->examined = true;
}

static void situation_read(
    struct exit *x, const struct object *router, const struct router_exit *spec, bool isolated)
{
    struct agent *a = x->agent;
    struct exit_situation *s = &x->situation, before = *s;
    bool is_here = intent_on_node(intent_in_effect(a), router, a->node);
    *s = (struct exit_situation){.n = spec->nodes_n,
        .self = is_here ? exit_node_index(spec, a->node) : EXIT_NOBODY,
        .isolated = isolated,
        .wall = agent_wall(a)};
    if (s->self != before.self)
        x->examined = false;
    if (s->self != EXIT_NOBODY && converge_at_rest(a) && (a->exits->at_rest || !x->examined))
        examine(x);
    for (size_t i = 0; i < s->n; i++) {
        s->nodes[i] = candidate_of(x, router, spec, i);
        /* It may have had the addresses until now, and have answered for them. */
        if (x->election.holds && (int)i != s->self &&
            (s->nodes[i].state != before.nodes[i].state ||
                s->nodes[i].view.holder != before.nodes[i].view.holder))
            exit_changes_announce(a, a->exits->changes, &x->router);
    }
    if (s->self != EXIT_NOBODY)
        s->nodes[s->self] = (struct exit_candidate){
            CANDIDATE_HEARD, x->examined ? x->fit : x->election.holds};
    x->election.view.holder = exit_node_index(spec, holder_name(x));
}

/* --- probes ----------------------------------------------------------------------------------- */

static void holder_keep(struct exit *x, const struct router_exit *spec)
{
    int at = x->election.view.holder;
    const struct object *node = at != EXIT_NOBODY
                                    ? intent_node(intent_in_effect(x->agent), spec->nodes[at])
                                    : NULL;
    x->holder = node ? node->id : (object_id){0};
}

static int node_with_mac(const struct exit *x, const struct router_exit *spec, const struct mac *m)
{
    for (size_t i = 0; i < 2 * spec->nodes_n; i++) {
        struct mac its = exit_link_mac(intent_in_effect(x->agent), &x->router, spec->nodes[i / 2],
            i % 2 ? EXIT_TRANSIT : EXIT_INNER);
        if (memcmp(&its, m, sizeof(its)) == 0)
            return (int)(i / 2);
    }
    return EXIT_NOBODY;
}

static void probe_ended(struct arp_query *q)
{
    struct exit *x = (struct exit *)q;
    x->probing = false;
    x->probe_at = TIME_NEVER; /* the result waits for the next step */
    x->agent->exits->stale = true;
}

static void result_take(struct exit *x, const struct router_exit *spec)
{
    const struct arp_query *q = &x->query;
    size_t n = q->n - x->asks_gateway;
    struct exit_probe_result r = {
        .by = EXIT_NOBODY, .gateway_answered = !x->asks_gateway || mac_is_unicast(&q->holders[n])};
    bool replaces = !x->election.holds && x->decided;
    x->rival = (struct mac){{0}};
    for (size_t i = 0; i < n && !r.answered; i++) {
        r.answered = mac_is_unicast(&q->holders[i]);
        r.by = r.answered ? node_with_mac(x, spec, &q->holders[i]) : EXIT_NOBODY;
        if (r.answered && r.by == EXIT_NOBODY)
            x->rival = q->holders[i];
    }
    exit_election_probed(&x->election, &x->situation, &r);
    x->takeovers += replaces && x->election.holds;
    bool is_urgent = !r.answered && x->election.unanswered < EXIT_PROBES_FAILED;
    x->probe_at = agent_now(x->agent) + (is_urgent ? 0 : PROBE_PAUSE_MS);
}

static struct arp_probe *probe_add(struct exit *x, const struct netif *l, struct ip address)
{
    struct arp_probe *p = &x->query.probes[x->query.n++];
    *p = (struct arp_probe){.link = l->index, .from = l->attr[NA_MAC].mac, .address = address};
    return p;
}

/* Asks for the router's IPv4 address on the exit switch where that is possible, and else the other
 * exit nodes over the transit device. A switch on which the host is the gateway is local to it. */
static void probe_start(struct exit *x, const struct router_exit *spec)
{
    struct agent *a = x->agent;
    const struct netstate *s = converge_last_actual(a);
    const struct netif *inner = netstate_exit_link(s, &x->router, EXIT_INNER);
    const struct netif *transit = netstate_exit_link(s, &x->router, EXIT_TRANSIT);
    bool on_switch = inner && spec->address4.ip.family != 0 && !host_is_gateway(x, 4);
    x->query = (struct arp_query){.done = probe_ended, .wait_ms = PROBE_MS};
    x->asks_gateway = on_switch && x->situation.isolated && spec->gateway4.family != 0;
    if (on_switch)
        probe_add(x, inner, spec->address4.ip);
    if (x->asks_gateway)
        probe_add(x, inner, spec->gateway4);
    for (size_t i = 0; !on_switch && transit && i < spec->nodes_n; i++)
        if ((int)i != x->situation.self)
            probe_add(x, transit, exit_probe_address())->to = exit_link_mac(
                intent_in_effect(a), &x->router, spec->nodes[i], EXIT_TRANSIT);
    x->probing = a->opt.frames && x->query.n > 0;
    if (x->probing)
        arp_query_start(a, &x->query);
    else
        probe_ended(&x->query);
}

/* --- one router ------------------------------------------------------------------------------- */

static enum render_election election_state(const struct exit *x)
{
    return holder_node(x) ? ELECTION_DECIDED : x->decided ? ELECTION_VACANT : ELECTION_RUNNING;
}

static void not_later(struct agent *a, time_ms at)
{
    if (at > agent_now(a) && at < a->exits->at)
        a->exits->at = at;
}

static void vacancy_watch(struct exit *x)
{
    struct agent *a = x->agent;
    time_ms now = agent_now(a);
    x->decided |= holder_node(x) || mac_is_unicast(&x->rival) ||
                  now >= x->began + FIRST_ELECTION_MS;
    if (!exit_election_is_vacant(&x->election))
        x->vacant_since = TIME_NEVER;
    else if (x->vacant_since == TIME_NEVER)
        x->vacant_since = now;
    bool is_vacant = x->decided && x->vacant_since != TIME_NEVER;
    bool faulty = is_vacant && (now >= x->vacant_since + VACANCY_MS || mac_is_unicast(&x->rival));
    health_changed_if(a, faulty != x->faulty);
    x->faulty = faulty;
    if (is_vacant)
        not_later(a, x->vacant_since + VACANCY_MS);
    not_later(a, x->began + AWAIT_MS);
    not_later(a, x->began + FIRST_ELECTION_MS);
}

static void outcome_tell(struct exit *x, const struct object *router, const struct exit *before)
{
    struct agent *a = x->agent;
    bool moved = !ID_EQ(&x->holder, &before->holder);
    if (moved && holder_node(x))
        agent_log(
            a, LOG_NOTE, "%s is the active exit node of %s", holder_name(x), TITLE_OF(router));
    if ((moved || x->rendered != election_state(x)) &&
        intent_on_node(intent_in_effect(a), router, a->node))
        converge_refresh(a, &router->id, FULL_EXIT);
    x->rendered = election_state(x);
    if (moved || x->election.view.term != before->election.view.term || x->fit != before->fit ||
        is_published(x) != is_published(before))
        status_publish(a);
    health_changed_if(a, memcmp(&x->rival, &before->rival, sizeof(x->rival)) != 0);
}

static void exit_step(struct exit *x, const struct object *router, bool isolated)
{
    struct agent *a = x->agent;
    const struct router_exit spec = router_exit_of(router);
    const struct exit before = *x;
    situation_read(x, router, &spec, isolated);
    exit_election_step(&x->election, &x->situation);
    if (x->probe_at == TIME_NEVER)
        result_take(x, &spec);
    holder_keep(x, &spec);
    bool probes = exit_election_probes(&x->election, &x->situation) &&
                  intent_on_node(intent_in_effect(a), router, a->node);
    if (!probes)
        x->rival = (struct mac){{0}};
    if (probes && !x->probing && x->probe_at <= agent_now(a))
        probe_start(x, &spec);
    not_later(a, x->probe_at);
    vacancy_watch(x);
    outcome_tell(x, router, &before);
}

/* After a restart the kernel shows which node was active. */
static void exit_add(struct agent *a, const struct object *router, const struct router_exit *spec)
{
    struct exit *x = MEM_NEW(struct exit);
    int found = netstate_exit_node(converge_last_actual(a), intent_in_effect(a), router, a->node);
    *x = (struct exit){.agent = a,
        .router = router->id,
        .election = {{found}, .holds = found >= 0 && found == exit_node_index(spec, a->node)},
        .situation.self = EXIT_NOBODY,
        .began = agent_now(a),
        .vacant_since = TIME_NEVER};
    holder_keep(x, spec);
    map_set(&a->exits->routers, router->id.b, ID_BYTES, x);
}

/* --- work ------------------------------------------------------------------------------------- */

/* Until the kernel has been restored, rendering keeps the exit node that it finds there. */
static bool is_running(const struct agent *a)
{
    return agent_is_restored(a);
}

static void router_read(struct agent *a, object_id id)
{
    const struct object *o = intent_get(intent_in_effect(a), &id);
    const struct router_exit spec = o ? router_exit_of(o) : (struct router_exit){0};
    const struct exit *x = exit_of(a, &id);
    if (spec.nodes_n > 0 && !x)
        exit_add(a, o, &spec);
    if (spec.nodes_n > 0 || !x)
        return;
    health_changed_if(a, x->faulty);
    exit_free(map_remove(&a->exits->routers, id.b, ID_BYTES));
    status_publish(a);
}

static void routers_read(struct agent *a)
{
    const struct object *o;
    struct exit *x;
    for (size_t i = 0; map_each(&a->exits->routers, &i, NULL, NULL, (void **)&x);)
        router_read(a, x->router);
    for (size_t i = 0; (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));)
        router_read(a, o->id);
    a->exits->is_read = true;
}

/* A new exit is known before it is rendered, so that the kernel's state is not taken for its past.
 */
static void on_config(struct agent *a, const struct delta *d)
{
    struct exits *all = a->exits;
    if (d->all && all->is_read)
        routers_read(a);
    all->intent_changed |= d->all;
    for (const struct changed_object *x = d->objects; x < ARRAY_END(d->objects, d->objects_n);
         x++) {
        all->intent_changed |= x->kind != KIND_PORT && x->kind != KIND_FIREWALL;
        if (x->kind == KIND_ROUTER && all->is_read)
            router_read(a, x->id);
    }
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_CONFIG)
        on_config(a, d);
    a->exits->at_rest |= d->input == INPUT_IDLE;
    if (d->input == INPUT_MEMBER || (d->member && peer_status_changed(d, "exits")))
        a->exits->stale |= a->exits->routers.n > 0;
}

static time_ms exits_deadline(const struct agent *a)
{
    time_ms changes = a->exits->changes ? exit_changes_deadline(a->exits->changes) : TIME_NEVER;
    return !is_running(a) ? TIME_NEVER : changes < a->exits->at ? changes : a->exits->at;
}

static bool exits_work(struct agent *a)
{
    struct exits *all = a->exits;
    struct exit *x;
    if (!is_running(a) ||
        !(all->intent_changed || all->at_rest || all->stale || exits_deadline(a) <= agent_now(a)))
        return false;
    if (!all->changes)
        all->changes = exit_changes_new();
    if (!all->is_read)
        routers_read(a);
    all->intent_changed = all->stale = false;
    all->at = TIME_NEVER;
    all->published = 0;
    bool isolated = all->routers.n > 0 && is_isolated(a), was_at_rest = converge_at_rest(a);
    for (size_t i = 0; map_each(&all->routers, &i, NULL, NULL, (void **)&x);) {
        exit_step(x, intent_get(intent_in_effect(a), &x->router), isolated);
        all->published += is_published(x);
    }
    bool looks = all->at_rest && was_at_rest;
    all->at_rest = false;
    if (looks)
        exit_changes_look(a, all->changes);
    exit_changes_work(a, all->changes);
    return true;
}

/* --- queries ---------------------------------------------------------------------------------- */

/* `exit_of` of struct render_host. */
static enum render_election exits_election_of(
    void *agent, const struct object *router, const char **ret_node)
{
    const struct agent *a = agent;
    const struct exit *x = exit_of(a, &router->id);
    const struct object *committed = intent_get(intent_in_effect(a), &router->id);
    if (!committed || router_exit_of(committed).nodes_n == 0)
        return ELECTION_DECIDED; /* a draft shows the first exit node as active */
    if (x)
        *ret_node = holder_name(x);
    return x ? election_state(x) : ELECTION_UNKNOWN;
}

const char *exit_active_node(const struct agent *a, const struct object *router)
{
    const struct exit *x = exit_of(a, &router->id);
    return x && !exit_election_is_vacant(&x->election) ? holder_name(x) : NULL;
}

void exits_warn_of_removal(const struct agent *a, const char *node, struct errs *warnings)
{
    struct words routers = {0};
    const struct object *o;
    for (size_t i = 0; (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));) {
        const char *active = exit_active_node(a, o);
        if (active && strcmp(active, node) == 0 && router_exit_of(o).type == EXIT_SWITCH)
            words_add(&routers, TITLE_OF(o));
    }
    if (routers.n == 0)
        return;
    struct err *w = errs_add(warnings);
    err_set(w, ERR_ADDRESS_TAKEN,
        what("%s is the active exit node of %s", node, words_text(&routers)),
        why("it keeps their outside addresses until it reboots, so no other node can take over"),
        fix("remove %s from their exit_nodes first, or reboot it afterwards", node));
    err_detail(w, "active-exit");
}

static struct value *exits_value(const struct agent *a)
{
    struct value *list = NULL;
    const struct object *o;
    for (size_t i = 0;
         a->exits->routers.n && (o = intent_each(intent_in_effect(a), KIND_ROUTER, &i));) {
        if (!exit_of(a, &o->id))
            continue;
        list = list ? list : value_list();
        struct value *v = value_add(list, value_map());
        value_set_text(v, "router", o->name);
        value_set_text(v, "node", exit_active_node(a, o));
    }
    return list;
}

/* How often this node has taken the role from another since kard started. */
static uint64_t exit_takeovers(const struct agent *a, const struct object *router)
{
    const struct exit *x = exit_of(a, &router->id);
    return x ? x->takeovers : 0;
}

static void vacancy_explain(const struct exit *x, const struct object *router, struct err *ret)
{
    const struct router_exit spec = router_exit_of(router);
    const char *problem = what("%s has no working exit node", TITLE_OF(router));
    char ip[IP_TEXT], mac[MAC_TEXT];
    if (mac_is_unicast(&x->rival))
        err_set(ret, ERR_ADDRESS_TAKEN, problem,
            why("another host (%s) has the address %s", mac_format(&x->rival, mac),
                ip_format(&spec.address4.ip, ip)),
            offer(fix("give the router or that host another address"), action_show(router)));
    else
        err_set(ret, ERR_UNREACHABLE, problem,
            holder_node(x)
                ? why("%s does not respond, and no other exit node can take over", holder_name(x))
                : why("each exit node is unreachable, paused, or has lost a link"),
            offer(fix("repair an exit node, or add one to exit_nodes"),
                action_list(KIND_NODE, NULL)));
}

static void exits_judge(struct agent *a)
{
    struct exit *x;
    struct err e;
    for (size_t i = 0; map_each(&a->exits->routers, &i, NULL, NULL, (void **)&x);) {
        const struct object *router = x->faulty ? intent_get(intent_in_effect(a), &x->router)
                                                : NULL;
        if (!router || !intent_on_node(intent_in_effect(a), router, a->node))
            continue;
        vacancy_explain(x, router, &e);
        health_note(a, &x->router, OBJ_NO_CONNECTIVITY, &e);
    }
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->exit_of = exits_election_of;
    host->exit_ctx = a;
}

METRIC(exit_available, gauge, "name", "Whether a router with exit nodes has an active one.");
METRIC(exit_active, gauge, "name", "Whether this node is the router's active exit node.");
METRIC(exit_takeovers, counter, "name",
    "Times that this node became the active exit node after another.");

static void sample(struct agent *a, struct exposition *x)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));) {
        const struct router_exit spec = router_exit_of(o);
        const char *active = exit_active_node(a, o);
        if (spec.nodes_n > 0)
            exposition_add(x, M_exit_available, active != NULL, LABELS(o->name));
        if (exit_node_index(&spec, a->node) < 0)
            continue;
        exposition_add(x, M_exit_active, active && strcmp(active, a->node) == 0, LABELS(o->name));
        exposition_add(x, M_exit_takeovers, exit_takeovers(a, o), LABELS(o->name));
    }
}

const struct component exits_component = {
    .state_bytes = sizeof(struct exits),
    .init = exits_init,
    .done = exits_done,
    .runs = RUNS_AS_MEMBER,
    .work = exits_work,
    .deadline = exits_deadline,
    .inputs = INPUT_CONFIG | INPUT_MEMBER | INPUT_PEER_STATUS | INPUT_IDLE,
    .changed = on_change,
    .render_inputs = add_render_inputs,
    .faults = exits_judge,
    .fault_rank = RANK_PATH,
    .publish = {"exits", exits_fact},
    .publishes_list = true,
    .status = {"exits", exits_value},
    .metrics = METRIC_LIST(M_exit_available, M_exit_active, M_exit_takeovers),
    .sample = sample,
};
