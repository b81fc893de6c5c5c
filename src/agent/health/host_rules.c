/* host_rules.c: see health/host_rules.h. */
#include "agent/health/host_rules.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/health/node_ports.h"
#include "agent/probe/probe.h"
#include "agent/status/blocked_ports.h"
#include "agent/status/health.h"
#include "agent/tenant/guest_service.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/guest_network.h"
#include "intent/project/reply.h"
#include "netcfg/foreign/remedy.h"
#include "netcfg/foreign/router_services.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/state/tunnels.h"
#include "schema/err_value.h"

#define CHECK_NAME "host firewall"

enum {
    POLL_MS = 1000,
    REST_FACTOR = 20, /* large rulesets take at most about this fraction of the time */
    REST_MS_MAX = 30000,
    WARNINGS_MAX = 8,
    VXLAN_PORT = 4789,
};

struct finding {
    object_id router; /* or a switch that serves its guests */
    bool is_certain;
    struct err reason;
};

struct host_rules {
    struct foreign_rules *rules, *previous;
    struct {
        struct finding *v;
        size_t n, cap;
    } routers;
    /* Each has code 0 if it does not apply. */
    struct err unreadable, blocked_cluster, blocked_tunnels, tracked_tunnels;
    time_ms read_at, evaluate_at; /* at the earliest */
    bool is_stale;                /* the findings are */
    bool needs_tracking;          /* of tunnels */
    bool admits_untracked;        /* broadcasts */
    struct host_tracking rendered;
    struct guest_servers name_servers; /* of the host, at the last poll */
};

/* --- for traces, too -------------------------------------------------------------------------- */

time_ms host_rules_next_poll(const struct agent *a)
{
    return (agent_now(a) / POLL_MS + 1) * POLL_MS;
}

int host_rules_refresh(struct agent *a, struct err *e)
{
    struct host_rules *h = a->host_rules;
    struct foreign_rules *rules = NULL;
    int r = a->kernel->ops->foreign_rules
                ? a->kernel->ops->foreign_rules(a->kernel, h->rules->digest, &rules, e)
                : 0;
    if (rules) {
        foreign_rules_free(h->previous);
        h->previous = h->rules;
        h->rules = rules;
        h->is_stale = true;
        if (h->rendered.zones)
            converge_invalidate(a, FULL_HOST);
    }
    return r;
}

const struct foreign_rules *host_rules_previous(const struct agent *a)
{
    return a->host_rules->previous;
}

static bool sees_bridged(const struct foreign_rules *r)
{
    return r->sees_bridged[0] || r->sees_bridged[1];
}

bool host_rules_ignore_bridged(const struct agent *a)
{
    const struct foreign_rules *r = a->host_rules->rules;
    return r->digest && !a->host_rules->unreadable.code && (r->hooks.n == 0 || !sees_bridged(r));
}

static const struct netif *route_to(
    const struct flow_site *s, const struct ip *to, struct ip *ret_source)
{
    const struct probe_wire *kernel = ((const struct agent *)s->ctx)->opt.gateway_probe;
    struct probe_route route;
    bool found = kernel && to->family && kernel->route(kernel->ctx, NULL, to, &route);
    *ret_source = found ? route.source : (struct ip){0};
    return found ? netstate_link(s->actual, route.link) : NULL;
}

static bool upstream(const struct flow_site *s, const struct object *o, size_t i, struct ip *ret)
{
    const struct guest_servers l = guest_service_upstream(s->ctx, o);
    if (i < l.n)
        *ret = l.v[i];
    return i < l.n;
}

struct flow_site host_rules_site(const struct agent *a, const struct netstate *actual)
{
    return (struct flow_site){
        a->host_rules->rules, actual, intent_in_effect(a), a->node, route_to, upstream, a};
}

enum tracked_state host_rules_broadcast_state(const struct agent *a)
{
    const struct host_tracking *t = &a->host_rules->rendered;
    if (!t->bridged || !conntrack_is_used(converge_desired(a)))
        return TRACKED_NEW;
    return t->admits_untracked ? TRACKED_INVALID : TRACKED_NOT;
}

enum tracked_state host_rules_tunnel_state(const struct agent *a, const struct netif *tunnel)
{
    return conntrack_is_used(converge_desired(a)) && !a->host_rules->rendered.tunnels &&
                   tunnel->kind != LINK_GRETAP
               ? TRACKED_NOT
               : TRACKED_NEW;
}

void host_rules_explain(
    const struct agent *a, const struct objections *l, const char *subject, struct err *ret)
{
    const struct objection *o = objections_worst(l);
    struct err_text cause;
    struct fix remedy;
    objections_remedy(l, &remedy);
    err_set(ret, ERR_BLOCKED,
        what("the firewall of %s %s %s", a->node[0] ? a->node : "this host",
            o->is_certain ? "blocks" : "may block", subject),
        objection_cause(o, &cause),
        fix("%s%s",
            o->is_certain || o->hook->is_nat ? "" : "unless that is intended: ", remedy.text));
    err_detail(ret, DETAIL_HOST_FIREWALL);
}

const char *host_rules_tunnel_subject(const struct objections *l, struct err_text *ret)
{
    uint16_t port = objections_worst(l)->crossing.dst.port;
    return err_text_format(ret, "tunnel packets (%s)", port ? what("UDP port %u", port) : "GRE");
}

/* --- tunnels ---------------------------------------------------------------------------------- */

struct tunnel_survey {
    const struct flow_site *site;
    struct map seen; /* by struct tunnel_key */
    struct objections blocked, untracked;
};

struct tunnel_key { /* tunnels that differ only in their VNI are checked once */
    char underlay[IFNAME_BYTES];
    struct ip local, peer;
    uint16_t port;
};

static enum truth drops(const struct tunnel_survey *t, const struct netif *l, const struct ip *peer,
    enum tracked_state state, bool *reads_state)
{
    struct objections found = {0};
    flow_check_tunnel(t->site, l, peer, state, &found);
    enum truth r = objections_drop(&found);
    for (size_t i = 0; reads_state && i < found.n; i++)
        *reads_state |= found.v[i].reads_state;
    free(found.v);
    return r;
}

static void check_tunnel(struct tunnel_survey *t, const struct netif *l, const struct ip *peer)
{
    struct tunnel_key key = {
        "", l->attr[NA_VX_LOCAL].ip, *peer, (uint16_t)netif_uint(l, NA_VX_PORT)};
    bool is_stateful = false;
    strncpy(key.underlay, netif_name(l, NA_PARENT), IFNAME_MAX);
    yield();
    if (map_set(&t->seen, &key, sizeof(key), t))
        return;
    enum truth if_new = drops(t, l, peer, TRACKED_NEW, NULL);
    if (if_new == TRUTH_YES) /* keepalives decide the uncertain cases */
        flow_check_tunnel(t->site, l, peer, TRACKED_NEW, &t->blocked);
    if (l->kind != LINK_GRETAP && drops(t, l, peer, TRACKED_NOT, &is_stateful) != TRUTH_NO &&
        is_stateful && (if_new != TRUTH_YES || drops(t, l, peer, TRACKED_REPLY, NULL) != TRUTH_YES))
        flow_check_tunnel(t->site, l, peer, TRACKED_NOT, &t->untracked);
}

static void check_tunnels(struct tunnel_survey *t, const struct netstate *s)
{
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        if (!l->ours || !netif_is_tunnel(l))
            continue;
        if (netif_has(l, NA_VX_REMOTE) && l->attr[NA_VX_REMOTE].ip.family)
            check_tunnel(t, l, &l->attr[NA_VX_REMOTE].ip);
        ROWS_OF_LINK(s->fdb, i, l->name)
        check_tunnel(t, l, &s->fdb.v[i].dst);
    }
}

/* Before the first tunnel exists, its port and addresses are not known. */
static bool may_need_tracking(const struct flow_site *site)
{
    struct objections l = {0};
    bool is_stateful = false;
    for (uint8_t family = 4; family <= 6; family += 2)
        for (enum crossing_type type = CROSS_TO_HOST; type <= CROSS_FROM_HOST; type++)
            crossing_check(site->rules,
                &(struct crossing){type, site->actual, .family = family, .protocol = IPPROTO_UDP,
                    .dst.port = VXLAN_PORT, .state = TRACKED_NOT, .has_reverse_path = TRUTH_YES},
                &l);
    for (size_t i = 0; i < l.n; i++)
        is_stateful |= l.v[i].reads_state;
    free(l.v);
    return is_stateful;
}

static struct value *ports_of(const struct objections *l)
{
    struct value *ports = value_list();
    struct map seen = MAP_INIT;
    for (const struct objection *o = l->v; o < VEC_END(l); o++)
        if (o->is_certain && !map_set(&seen, &o->crossing.dst.port, sizeof(uint16_t), ports))
            value_add(ports, value_int(o->crossing.dst.port));
    map_done(&seen);
    return ports;
}

/* Blocked tunnels hide that their packets would not cross the overlays' bridges either. */
static void add_bridged(const struct flow_site *site, struct objections *ret)
{
    const struct netstate *s = site->actual;
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        for (uint8_t family = 4;
             l->ours && netif_is_tunnel(l) && netif_name(l, NA_MASTER)[0] && family <= 6;
             family += 2)
            flow_check_bridge(site, netif_name(l, NA_MASTER), family, TRUTH_YES, ret);
}

/* Adds to `blocked`, as status/blocked_ports.h describes it. */
static void evaluate_tunnels(struct agent *a, const struct flow_site *site, struct value *blocked)
{
    struct host_rules *h = a->host_rules;
    struct tunnel_survey t = {site};
    struct err_text text;
    struct fix remedy;
    if (h->rules->hooks.n > 0) {
        wireguard_port_check(site, &t.blocked);
        check_tunnels(&t, site->actual);
    }
    h->needs_tracking = t.seen.n > 0 ? t.untracked.n > 0 : may_need_tracking(site);
    h->blocked_tunnels.code = h->tracked_tunnels.code = ERR_OK;
    if (t.blocked.n > 0) {
        value_set(blocked, "tunnel_ports", ports_of(&t.blocked));
        add_bridged(site, &t.blocked);
        host_rules_explain(
            a, &t.blocked, host_rules_tunnel_subject(&t.blocked, &text), &h->blocked_tunnels);
        value_set(blocked, "tunnels", err_to_short_value(&h->blocked_tunnels));
    } else if (t.untracked.n > 0) {
        objections_remedy(&t.untracked, &remedy);
        err_set(&h->tracked_tunnels, ERR_BLOCKED,
            what("tunnel packets are tracked, so guests can fill the conntrack table with them"),
            why("if they are untracked, %s",
                objection_cause(objections_worst(&t.untracked), &text)),
            &remedy);
    }
    map_done(&t.seen);
    free(t.blocked.v);
    free(t.untracked.v);
}

/* --- evaluation ------------------------------------------------------------------------------- */

static void evaluate_cluster(struct agent *a, const struct flow_site *site)
{
    struct objections l = {0};
    bool has_udp = false, has_tcp = false;
    if (site->rules->hooks.n > 0)
        cluster_port_check(a, site, &l);
    for (size_t i = 0; i < l.n; i++)
        *(l.v[i].crossing.protocol == IPPROTO_UDP ? &has_udp : &has_tcp) = true;
    a->host_rules->blocked_cluster.code = ERR_OK;
    if (l.n > 0)
        host_rules_explain(a, &l,
            what("the cluster's %s port %u",
                has_udp && has_tcp ? "UDP and TCP"
                : has_udp          ? "UDP"
                                   : "TCP",
                l.v->crossing.dst.port),
            &a->host_rules->blocked_cluster);
    free(l.v);
}

static void evaluate_broadcasts(struct host_rules *h, const struct flow_site *site)
{
    h->admits_untracked = sees_bridged(h->rules) && flow_admits_untracked(site);
}

static void evaluate_ports(struct agent *a, const struct flow_site *site)
{
    const struct err *cluster = &a->host_rules->blocked_cluster;
    struct value *blocked = value_map();
    evaluate_tunnels(a, site, blocked);
    evaluate_cluster(a, site);
    value_set(blocked, "cluster", cluster->code ? err_to_short_value(cluster) : NULL);
    blocked_ports_set(a, blocked);
}

const struct err *host_rules_blocked_cluster(struct agent *a)
{
    (void)host_rules_refresh(a, NULL);
    const struct flow_site site = host_rules_site(a, converge_last_actual(a));
    evaluate_cluster(a, &site);
    return a->host_rules->blocked_cluster.code ? &a->host_rules->blocked_cluster : NULL;
}

static void evaluate_router(
    struct agent *a, const struct flow_site *site, const struct object *router)
{
    struct objections l = {0};
    struct err_text names;
    router_services_check(site, router, &l, &names);
    if (l.n == 0)
        return;
    struct finding f = {router->id, objections_worst(&l)->is_certain};
    host_rules_explain(a, &l,
        what("%s %s: %s", schema_kinds[router->kind].name, router->name, names.s), &f.reason);
    VEC_PUSH(&a->host_rules->routers, f);
    free(l.v);
}

static time_ms rested(const struct agent *a, time_ms began)
{
    time_ms rest = (agent_now(a) - began) * REST_FACTOR;
    return began + (rest < REST_MS_MAX ? rest : REST_MS_MAX);
}

static void evaluate(struct agent *a)
{
    struct host_rules *h = a->host_rules;
    const struct netstate *s = converge_last_actual(a);
    struct flow_site site = host_rules_site(a, s);
    time_ms began = agent_now(a);
    if (!h->is_stale || began < h->evaluate_at)
        return;
    health_changed_if(a, h->routers.n > 0);
    h->is_stale = false;
    h->routers.n = 0;
    evaluate_ports(a, &site);
    evaluate_broadcasts(h, &site);
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        site.has_firewall_bridges |= strncmp(l->name, "fwbr", strlen("fwbr")) == 0;
    for (const struct netif *l = s->links.v; h->rules->hooks.n > 0 && l < VEC_END(&s->links); l++) {
        const struct object *o = l->ours && (l->kind == LINK_VRF || l->kind == LINK_BRIDGE)
                                     ? intent_get(site.in, &l->owner)
                                     : NULL;
        if (o && (o->kind == KIND_ROUTER || switch_has_subnet(o) || switch_has_service_link(o)))
            evaluate_router(a, &site, o);
    }
    health_changed_if(a, h->routers.n > 0);
    h->evaluate_at = rested(a, began);
}

static void poll_rules(struct agent *a)
{
    struct host_rules *h = a->host_rules;
    time_ms began = agent_now(a);
    h->unreadable.code = ERR_OK;
    (void)host_rules_refresh(a, &h->unreadable);
    h->is_stale |= memcmp(&h->name_servers, guest_service_host_servers(a),
                       sizeof(h->name_servers)) != 0;
    h->name_servers = *guest_service_host_servers(a);
    time_ms rest = rested(a, began), next = host_rules_next_poll(a);
    h->read_at = rest > next ? rest : next;
}

/* --- the component ---------------------------------------------------------------------------- */

static struct host_tracking expected(const struct host_rules *h)
{
    bool unknown = h->unreadable.code == ERR_KERNEL || (h->unreadable.code && !h->rules->digest);
    return (struct host_tracking){h->needs_tracking || unknown, h->rules->tracks_frames || unknown,
        h->rules->sets_zones, sees_bridged(h->rules), h->rules->has_nat || unknown,
        h->admits_untracked || unknown};
}

static bool is_rendered(const struct host_rules *h)
{
    const struct host_tracking now = expected(h);
    return memcmp(&now, &h->rendered, sizeof(now)) == 0;
}

static time_ms host_rules_deadline(const struct agent *a)
{
    const struct host_rules *h = a->host_rules;
    if (!a->kernel->ops->foreign_rules)
        return TIME_NEVER;
    return !is_rendered(h) ? agent_now(a) : h->read_at;
}

static bool host_rules_work(struct agent *a)
{
    struct host_rules *h = a->host_rules;
    if (host_rules_deadline(a) > agent_now(a))
        return false;
    poll_rules(a);
    evaluate(a);
    if (!is_rendered(h)) {
        h->rendered = expected(h);
        converge_invalidate(a, FULL_HOST);
    }
    return true;
}

/* A change that creates a blocked router or switch is answered with the fault. */
static void on_links(struct agent *a, const struct delta *d)
{
    bool matters = d->all;
    if (d->input == INPUT_NODES) {
        a->host_rules->is_stale = true;
        return;
    }
    for (size_t i = 0; i < d->objects_n; i++)
        matters |= ((K_TUNNELS | K(ROUTER)) & 1U << d->objects[i].kind) != 0 ||
                   switch_has_guest_settings(intent_get(intent_in_effect(a), &d->objects[i].id));
    a->host_rules->is_stale |= d->all || d->objects_n > 0;
    if (matters)
        evaluate(a);
}

static void host_rules_start(struct agent *a, struct startup *s)
{
    poll_rules(a);
    const struct flow_site site = host_rules_site(a, s->actual);
    struct value *blocked = value_map();
    evaluate_tunnels(a, &site, blocked); /* the first poll publishes it */
    value_free(blocked);
    evaluate_broadcasts(a->host_rules, &site);
    a->host_rules->rendered = expected(a->host_rules);
}

static void host_rules_render_inputs(struct agent *a, struct render_host *host)
{
    host->tracking = a->host_rules->rendered;
    host->foreign_rules = a->host_rules->rules;
}

static void host_rules_faults(struct agent *a)
{
    const struct host_rules *h = a->host_rules;
    for (const struct finding *f = h->routers.v; f < VEC_END(&h->routers); f++)
        if (f->is_certain && intent_get(intent_in_effect(a), &f->router))
            health_note(a, &f->router, OBJ_DEGRADED, &f->reason);
}

/* A blocked router is listed with its state, unless it has a worse fault. */
static void host_rules_checks(const struct agent *a, struct checks *ret)
{
    const struct host_rules *h = a->host_rules;
    size_t before = ret->n;
    if (h->blocked_cluster.code && !a->removed)
        checks_add_err(ret, CHECK_NAME, CHECK_WARN, &h->blocked_cluster);
    if (!a->founded || a->removed)
        return;
    if (h->unreadable.code)
        checks_add_err(ret, CHECK_NAME, CHECK_WARN, &h->unreadable);
    if (h->blocked_tunnels.code)
        checks_add_err(ret, CHECK_NAME, CHECK_WARN, &h->blocked_tunnels);
    if (h->tracked_tunnels.code && conntrack_is_used(converge_desired(a)))
        checks_add_err(ret, CHECK_NAME, CHECK_WARN, &h->tracked_tunnels);
    size_t more = 0;
    for (size_t i = 0; i < h->routers.n; i++) {
        const struct finding *f = &h->routers.v[i];
        struct err shown;
        if (health_of(a, &f->router, &(enum object_state){0}, &shown, &(time_ms){0}) &&
            strcmp(shown.what, f->reason.what) == 0)
            continue;
        if (ret->n < before + WARNINGS_MAX)
            checks_add_err(ret, CHECK_NAME, CHECK_WARN, &f->reason);
        else
            more++;
    }
    if (more)
        checks_add(ret, CHECK_NAME, CHECK_WARN,
            what("its rules have %zu more findings for routers and switches", more), NULL,
            fix("repair the findings above, and the next ones are shown"));
    if (ret->n == before && h->routers.n == 0 && h->rules->hooks.n > 0)
        checks_add(ret, CHECK_NAME, CHECK_OK, what("its rules block no router, switch or tunnel"),
            NULL, NULL);
}

static void host_rules_init(struct agent *a)
{
    a->host_rules->rules = MEM_NEW(struct foreign_rules);
}

static void host_rules_done(struct agent *a)
{
    foreign_rules_free(a->host_rules->rules);
    foreign_rules_free(a->host_rules->previous);
    free(a->host_rules->routers.v);
}

const struct component host_rules_component = {
    .state_bytes = sizeof(struct host_rules),
    .init = host_rules_init,
    .start = host_rules_start,
    .done = host_rules_done,
    .survives_leave = true,
    .runs = RUNS_AS_MEMBER | RUNS_WITHOUT_CLUSTER,
    .work = host_rules_work,
    .deadline = host_rules_deadline,
    .inputs = INPUT_LINKS | INPUT_NODES,
    .changed = on_links,
    .render_inputs = host_rules_render_inputs,
    .faults = host_rules_faults,
    .fault_rank = RANK_SWITCHING,
    .doctor = host_rules_checks,
};
