/* gateway.c: pings the gateways of this node's routes, at staggered times.
 *
 * A gateway may just filter pings, so after a lost ping ARP or neighbour discovery decides. On a
 * link without them, only a gateway that answered before is reported. If the route covers any of
 * the cluster's external probe targets, those decide instead.
 *
 * The routers of the host's own routes are checked only for render/router_failover.h. They have no
 * object, and so no fault, unless that cannot help. */
#include "agent/health/gateway.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/probe/probe.h"
#include "agent/probe/reachability.h"
#include "agent/requests/remedies.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "agent/status/published_state.h"
#include "base/mem.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_announce.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/render/router_failover.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/link_title.h"
#include "schema/action.h"
#include "schema/hop.h"

enum { SOLICITS = 3, SOLICIT_EACH_MS = 300, REPLIES_MAX = 4096 };
enum { FIRST_CHECKS_MS = 4 * GATEWAY_EACH_MS, SUBNET_LEN = 64 };

struct gateways {
    struct gateway **v;
    size_t n, cap;
    time_ms at; /* of the next ping */
    /* The end of the first checks. 0: not known until the first render. TIME_NEVER: it is past. */
    time_ms checked_at;
};

struct target {
    struct gateway *gateway;
    struct ip ip;
    uint64_t ping; /* in flight; 0: none */
    bool known;    /* `last` is valid */
    struct echo_answer last;
};

struct gateway {
    struct agent *agent;
    object_id object;
    struct echo_ask ask;
    uint64_t ping; /* in flight; 0: none */
    time_ms at;    /* of the next one */
    bool ever_answered, silent;
    bool is_unchecked;         /* its last result was lost with the start */
    bool resolving;            /* ARP or neighbour discovery is in progress */
    unsigned solicits;         /* sent so far in this check */
    time_ms solicit_at;        /* of the next one, or of the verdict */
    const char *neighbor;      /* the last verdict: "answers" or "silent"; NULL: not asked */
    bool may_fail_over;        /* kar leaves this router while it `is_gone` */
    bool is_gone;              /* it answers neither pings nor ARP or neighbour discovery */
    bool shares;               /* an ECMP next hop: the route survives its failure */
    struct prefix dst, subnet; /* of its route; of our source address */
    struct echo_answer last;
    time_ms since;      /* wall time at which it began or ceased to answer */
    int64_t sent, lost; /* checks */
    struct target targets[GATEWAY_TARGETS_MAX];
    size_t targets_n;
};

static void targets_forget(struct gateway *g)
{
    for (size_t i = 0; i < g->targets_n; i++)
        echo_forget(g->agent, g->targets[i].ping);
    g->targets_n = 0;
}

static void gateway_free(struct gateway *g)
{
    targets_forget(g);
    echo_forget(g->agent, g->ping);
    free(g);
}

/* --- discovery -------------------------------------------------------------------------------- */

/* Our address in the gateway's subnet; for an on-link gateway outside it, any of its family. */
static struct prefix address_beside(const struct netstate *s, const struct nethop *h)
{
    struct prefix other = {0};
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct prefix *p = &s->addrs.v[i].prefix;
        if (strcmp(s->addrs.v[i].link, h->link) != 0)
            continue;
        if (prefix_contains(p, &h->via))
            return *p;
        if (h->onlink && p->ip.family == h->via.family && !ip_is_link_local(&p->ip))
            other = *p;
    }
    return other;
}

static struct gateway *gateway_known(struct gateways *was, const struct gateway *g)
{
    for (size_t i = 0; i < was->n; i++) {
        struct gateway *x = was->v[i];
        if (!x || !ID_EQ(&x->object, &g->object) || strcmp(x->ask.link, g->ask.link) != 0 ||
            ip_cmp(&x->ask.to, &g->ask.to) != 0 || ip_cmp(&x->ask.from, &g->ask.from) != 0)
            continue;
        was->v[i] = NULL;
        return x;
    }
    return NULL;
}

/* The next hop of a router's exit is only the key of a permanent neighbour entry. */
static bool is_virtual(const struct agent *a, const struct nethop *h)
{
    struct netneigh key = {.ip = h->via};
    memcpy(key.link, h->link, sizeof(key.link));
    return rows_find(converge_desired(a), ROW_NEIGH, &key) != NULL;
}

static void gateway_add(
    struct agent *a, const struct netroute *r, const struct nethop *h, struct gateways *was)
{
    struct gateways *l = a->gateways;
    const struct netstate *actual = converge_last_actual(a), *desired = converge_desired(a);
    struct gateway g = {
        .agent = a, .object = r->owner, .ask = {.to = h->via}, .shares = r->more_n > 0};
    /* A guest answers the gateway of its own node, and its stop is no fault of the overlay. */
    if (overlay_is_routed(intent_get(intent_in_effect(a), &r->owner)))
        return;
    memcpy(g.ask.link, h->link, sizeof(g.ask.link));
    g.subnet = address_beside(actual, h);
    g.ask.from = g.subnet.ip;
    g.may_fail_over = host_may_fail_over(desired) && route_may_fail_over(r);
    const bool is_checked = ID_IS_ZERO(&r->owner)
                                ? g.may_fail_over
                                : converge_state(a, &r->owner, NULL, NULL) == OBJ_ACTIVE;
    if (ID_IS_ZERO(&r->owner) && g.may_fail_over && r->metric <= 1) /* no route can precede it */
        g.object = forwarding_find(desired, FORWARDING_HOST, 6, "")->owner;
    if (!is_checked || h->via.family == 0 || is_virtual(a, h) || g.ask.from.family == 0)
        return;
    struct gateway *x = gateway_known(was, &g);
    if (!x) {
        x = mem_dup(&g, sizeof(g));
        x->at = agent_now(a) + (time_ms)(l->n % 16) * GATEWAY_EACH_MS / 16;
        x->is_unchecked = health_is_forgotten(a, &r->owner);
    }
    x->may_fail_over = g.may_fail_over;
    x->shares = g.shares;
    x->subnet = g.subnet;
    x->dst = r->table == TABLE_MAIN ? r->dst : (struct prefix){0}; /* pings use only this table */
    VEC_PUSH(l, x);
}

/* With a single route beyond the host's subnets there is nothing to fail over to. */
static bool has_alternatives(const struct netstate *s)
{
    size_t n = 0;
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++)
        if (r->dst.ip.family == 6 && (r->via.family != 0 || r->dst.len < SUBNET_LEN))
            n += 1U + r->more_n;
    return n > 1;
}

static void add_routers_of_host(struct agent *a, struct gateways *was)
{
    const struct netstate *s = converge_last_actual(a);
    struct map seen = MAP_INIT;
    char via[IP_TEXT];
    if (!host_may_fail_over(converge_desired(a)) || !has_alternatives(s))
        return;
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++)
        for (size_t k = 0; netroute_is_hosts(r) && route_may_fail_over(r) && k <= r->more_n; k++) {
            const struct nethop h = netroute_hop(r, k);
            if (!map_set_str(
                    &seen, what("%s %s %d", h.link, ip_format(&h.via, via), r->metric <= 1), a))
                gateway_add(a, r, &h, was);
        }
    map_done(&seen);
}

static void on_change(struct agent *a, const struct delta *d)
{
    bool matters = d->all;
    for (size_t i = 0; i < d->objects_n; i++)
        matters |= d->objects[i].kind == KIND_ROUTER;
    if (!matters)
        return;
    struct gateways *l = a->gateways, was = *l;
    const struct netstate *desired = converge_desired(a);
    *l = (struct gateways){.at = TIME_NEVER, .checked_at = was.checked_at};
    for (size_t i = 0; a->opt.echo && i < desired->routes.n; i++) {
        const struct netroute *r = &desired->routes.v[i];
        if (r->metric == ANNOUNCE_METRIC &&
            router_announces(intent_get(intent_in_effect(a), &r->owner)))
            continue; /* its next hop is the router itself */
        for (size_t k = 0; !r->fails_over && k <= r->more_n; k++) {
            struct nethop h = netroute_hop(r, k);
            gateway_add(a, r, &h, &was);
        }
    }
    if (a->opt.echo)
        add_routers_of_host(a, &was);
    for (size_t i = 0; i < was.n; i++)
        if (was.v[i])
            gateway_free(was.v[i]);
    free(was.v);
    l->at = agent_now(a);
    if (l->n == 0 && a->opt.gateway_probe)
        a->opt.gateway_probe->close(a->opt.gateway_probe->ctx);
}

/* --- pings ------------------------------------------------------------------------------------ */

static void set_silent(struct gateway *g, bool silent)
{
    health_changed_if(g->agent, silent != g->silent);
    g->silent = silent;
    if (g->is_unchecked)
        status_publish(g->agent);
    g->is_unchecked = false;
}

static void set_gone(struct gateway *g, bool is_gone)
{
    if (g->may_fail_over && is_gone != g->is_gone)
        converge_invalidate(g->agent, FULL_HOST);
    g->is_gone = is_gone;
}

static void target_answered(void *ctx, const struct echo_answer *answer)
{
    struct target *t = ctx;
    struct gateway *g = t->gateway;
    bool silent = true;
    t->ping = 0;
    t->known = true;
    t->last = *answer;
    for (size_t i = 0; i < g->targets_n; i++) {
        if (g->targets[i].ping)
            return;
        silent &= !g->targets[i].last.heard;
    }
    set_silent(g, silent);
}

/* A reply from our own subnet, or through another ECMP next hop, would prove nothing. */
static bool leads_to(const struct gateway *g, const struct ip *ip)
{
    return !g->shares && prefix_contains(&g->dst, ip) && !prefix_contains(&g->subnet, ip);
}

static void targets_ping(struct gateway *g)
{
    size_t cursor = 0, before = g->targets_n;
    const struct object *cluster = intent_each(intent_in_effect(g->agent), KIND_CLUSTER, &cursor);
    const struct value *all = cluster ? object_value(cluster, "probe_targets", NULL) : NULL;
    struct echo_ask ask = g->ask;
    targets_forget(g);
    for (size_t i = 0; all && i < all->n && g->targets_n < GATEWAY_TARGETS_MAX; i++) {
        struct target *t = &g->targets[g->targets_n];
        if (ip_parse(all->v[i]->s, &ask.to) < 0 || !leads_to(g, &ask.to))
            continue;
        if (g->targets_n++ >= before || ip_cmp(&t->ip, &ask.to) != 0)
            *t = (struct target){.gateway = g, .ip = ask.to};
        t->ping = echo_begin(g->agent, &ask, target_answered, t);
    }
}

/* --- ARP and neighbour discovery -------------------------------------------------------------- */

static bool solicit(struct gateway *g)
{
    const struct probe_wire *w = g->agent->opt.gateway_probe;
    g->solicits++;
    g->solicit_at = agent_now(g->agent) + SOLICIT_EACH_MS;
    return w && w->solicit(w->ctx, g->ask.link, &g->ask.from, &g->ask.to);
}

static void resolved(struct gateway *g, bool answers)
{
    g->resolving = false;
    g->neighbor = answers ? "answers" : "silent";
    set_gone(g, !answers);
    if (g->targets_n == 0)
        set_silent(g, !answers);
}

static void replies_read(struct agent *a)
{
    const struct probe_wire *w = a->opt.gateway_probe;
    char link[IFNAME_BYTES];
    struct ip ip;
    for (int n = 0; w && n < REPLIES_MAX && w->receive(w->ctx, link, &ip); n++) {
        for (size_t i = 0; i < a->gateways->n; i++) {
            struct gateway *g = a->gateways->v[i];
            if (g->resolving && ip_cmp(&g->ask.to, &ip) == 0 && strcmp(g->ask.link, link) == 0)
                resolved(g, true);
        }
    }
}

static void resolve_begin(struct gateway *g)
{
    struct gateways *l = g->agent->gateways;
    replies_read(g->agent); /* discards replies to earlier requests */
    g->solicits = 0;
    g->resolving = solicit(g);
    if (g->resolving && g->solicit_at < l->at)
        l->at = g->solicit_at;
}

static void resolve_continue(struct gateway *g)
{
    if (g->solicits < SOLICITS)
        (void)solicit(g);
    else
        resolved(g, false);
}

/* --- checks ----------------------------------------------------------------------------------- */

static void ping_answered(void *ctx, const struct echo_answer *answer)
{
    struct gateway *g = ctx;
    bool gone = g->ever_answered || answer->error == EHOSTUNREACH;
    bool lost = !answer->heard && (answer->error == 0 || answer->error == EHOSTUNREACH);
    g->ping = 0;
    g->ever_answered |= answer->heard;
    if (answer->heard || lost) { /* else nothing could be sent */
        if (g->sent++ == 0 || g->last.heard != answer->heard)
            g->since = agent_wall(g->agent);
        g->lost += lost;
        g->last = *answer;
    }
    g->resolving = false;
    if (lost) {
        targets_ping(g);
        resolve_begin(g);
    } else {
        targets_forget(g);
    }
    if (answer->heard)
        set_gone(g, false);
    if (!g->resolving)
        g->neighbor = NULL;
    if (g->targets_n == 0 && !g->resolving)
        set_silent(g, lost && gone);
}

static time_ms gateways_deadline(const struct agent *a)
{
    const struct gateways *l = a->gateways;
    const time_ms at = l->n ? l->at : TIME_NEVER;
    return l->checked_at && l->checked_at < at ? l->checked_at : at;
}

static void checks_run(struct agent *a)
{
    struct gateways *l = a->gateways;
    const struct probe_wire *w = a->opt.gateway_probe;
    time_ms now = agent_now(a);
    bool soliciting = false;
    replies_read(a);
    l->at = TIME_NEVER;
    for (size_t i = 0; i < l->n; i++) {
        struct gateway *g = l->v[i];
        if (g->resolving && g->solicit_at <= now)
            resolve_continue(g);
        if (g->at <= now) {
            g->at = now + GATEWAY_EACH_MS;
            if (!g->ping)
                g->ping = echo_begin(a, &g->ask, ping_answered, g);
        }
        time_ms next = g->resolving && g->solicit_at < g->at ? g->solicit_at : g->at;
        l->at = next < l->at ? next : l->at;
        soliciting |= g->resolving || g->neighbor != NULL;
    }
    if (w && !soliciting)
        w->close(w->ctx);
}

static bool gateways_look(struct agent *a)
{
    struct gateways *l = a->gateways;
    if (l->n > 0 && l->at <= agent_now(a))
        checks_run(a);
    if (l->checked_at && l->checked_at <= agent_now(a)) {
        l->checked_at = TIME_NEVER;
        converge_invalidate(a, FULL_HOST);
    }
    return false;
}

/* A router's exit and a switch have no cable of their own. */
static const char *path_to_check(const struct gateway *g, struct err_text *ret)
{
    const struct object *o = intent_get(intent_in_effect(g->agent), &g->object);
    const struct netstate *s = converge_desired(g->agent);
    const struct netif *l = netstate_link(s, g->ask.link);
    const char *bridge = o && o->kind == KIND_ROUTER ? router_exit_of(o).switch_name : NULL;
    if (bridge || (l && l->kind == LINK_BRIDGE))
        return err_text_format(ret, "that the uplink of switch %s is in the gateway's network",
            bridge ? bridge : NETIF_TITLE(l));
    return err_text_format(ret, "the cable and VLAN tag of %s", LINK_TITLE(s, g->ask.link));
}

static void gateways_judge(struct agent *a)
{
    char via[IP_TEXT];
    struct err_text path;
    struct err e;
    for (size_t i = 0; i < a->gateways->n; i++) {
        const struct gateway *g = a->gateways->v[i];
        if (!g->silent || ID_IS_ZERO(&g->object))
            continue;
        err_set(&e, ERR_UNREACHABLE,
            what("gateway %s does not answer through %s", ip_format(&g->ask.to, via), g->ask.link),
            g->shares ? why("the ECMP flows that use this next hop are lost")
                      : why("destinations behind this gateway are unreachable"),
            offer(fix("check that the gateway is up and has this address, and check %s",
                      path_to_check(g, &path)),
                remedy_gateway(a, &g->object, &g->ask.to),
                remedy_ping(a->node, ip_format(&g->ask.to, via))));
        health_note(a, &g->object, g->shares ? OBJ_DEGRADED : OBJ_NO_CONNECTIVITY, &e);
    }
}

static struct value *result_value(const struct ip *ip, bool known, const struct echo_answer *last)
{
    char text[IP_TEXT];
    struct value *v = value_map();
    value_set_text(v, "address", ip_format(ip, text));
    value_set_text(v, "state", !known ? "unknown" : last->heard ? "answers" : "silent");
    if (last->heard)
        value_set_int(v, "rtt_us", last->rtt_us);
    return v;
}

struct value *gateways_value(const struct agent *a, const object_id *object)
{
    struct value *list = NULL;
    for (size_t i = 0; i < a->gateways->n; i++) {
        const struct gateway *g = a->gateways->v[i];
        if (!ID_EQ(&g->object, object))
            continue;
        list = list ? list : value_list();
        struct value *v = value_add(list, result_value(&g->ask.to, g->sent > 0, &g->last));
        value_set_text(v, "interface", g->ask.link);
        value_set_text(v, "neighbor", g->neighbor);
        value_set(v, "since", g->sent ? time_value(g->since) : NULL);
        value_set_int(v, "sent", g->sent);
        value_set_int(v, "lost", g->lost);
        value_set_text(v, "class", object_state_text(g->silent ? OBJ_NO_CONNECTIVITY : OBJ_ACTIVE));
        struct value *targets = g->targets_n ? value_set(v, "targets", value_list()) : NULL;
        for (const struct target *t = g->targets; t < ARRAY_END(g->targets, g->targets_n); t++)
            value_add(targets, result_value(&t->ip, t->known, &t->last));
    }
    return list;
}

bool gateways_each(const struct agent *a, size_t *cursor, struct gateway_check *ret)
{
    while (*cursor < a->gateways->n) {
        const struct gateway *g = a->gateways->v[(*cursor)++];
        *ret = (struct gateway_check){g->ask.link, g->ask.to, !g->silent, g->last.rtt_us};
        if (g->sent > 0)
            return true;
    }
    return false;
}

static bool router_is_gone(void *ctx, const char *link, const struct ip *via)
{
    const struct gateways *l = ctx;
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i]->is_gone && ip_cmp(&l->v[i]->ask.to, via) == 0 &&
            strcmp(l->v[i]->ask.link, link) == 0)
            return true;
    return false;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    struct gateways *l = a->gateways;
    if (!l->checked_at)
        l->checked_at = host_may_fail_over(host->actual) ? agent_now(a) + FIRST_CHECKS_MS
                                                         : TIME_NEVER;
    host->router_is_gone = router_is_gone;
    host->router_ctx = l;
    host->routers_are_unchecked = l->checked_at != TIME_NEVER;
}

static void gateways_done(struct agent *a)
{
    struct gateways *l = a->gateways;
    for (size_t i = 0; i < l->n; i++)
        gateway_free(l->v[i]);
    free(l->v);
}

static void gateways_stop(struct agent *a)
{
    if (a->gateways->n > 0 && a->opt.gateway_probe)
        a->opt.gateway_probe->close(a->opt.gateway_probe->ctx);
}

METRIC(gateway_reached, gauge, "device address",
    "Whether a gateway or next hop passed its last check.");
METRIC(gateway_round_trip_seconds, gauge, "device address",
    "Last round-trip time to a gateway or next hop that answers pings.");

/* Many routes may share a next hop, which gets one sample. */
static void sample(struct agent *a, struct exposition *x)
{
    struct map seen = MAP_INIT;
    char address[IP_TEXT], key[IFNAME_BYTES + IP_TEXT];
    for (size_t i = 0; i < a->gateways->n; i++) {
        const struct gateway *g = a->gateways->v[i];
        snprintf(key, sizeof(key), "%s %s", g->ask.link, ip_format(&g->ask.to, address));
        if (g->sent == 0 || map_set_str(&seen, key, a))
            continue;
        exposition_add(x, M_gateway_reached, !g->silent, LABELS(g->ask.link, address));
        if (g->last.rtt_us)
            exposition_add(x, M_gateway_round_trip_seconds, ms_rounded_up(g->last.rtt_us),
                LABELS(g->ask.link, address));
    }
    map_done(&seen);
}

static bool reports(const struct agent *a, enum condition c)
{
    for (size_t i = 0; c == COND_UNCONVERGED && i < a->gateways->n; i++)
        if (a->gateways->v[i]->is_unchecked)
            return true;
    return false;
}

const struct component gateways_component = {
    .state_bytes = sizeof(struct gateways),
    .stop = gateways_stop,
    .done = gateways_done,
    .runs = RUNS_AS_MEMBER,
    .work = gateways_look,
    .deadline = gateways_deadline,
    .inputs = INPUT_TARGETS,
    .changed = on_change,
    .render_inputs = add_render_inputs,
    .reports = reports,
    .faults = gateways_judge,
    .fault_rank = RANK_PATH,
    .metrics = METRIC_LIST(M_gateway_reached, M_gateway_round_trip_seconds),
    .sample = sample,
};
