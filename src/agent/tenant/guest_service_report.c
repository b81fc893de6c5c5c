/* guest_service_report.c: the state of kard-guest, for routers' states, doctor and metrics. */
#include "agent/tenant/guest_service_inner.h"

#include <stdlib.h>

#include "agent/converge/converge.h"
#include "agent/probe/probe.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_exit.h"
#include "intent/words.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"

static void note_refused(struct agent *a, const struct object *o, const struct ip *server)
{
    char text[IP_TEXT];
    struct err e;
    err_set(&e, ERR_DENIED,
        what("DNS queries of router %s are not relayed to %s", o->name, ip_format(server, text)),
        why("that address is local, a node's or on the underlay, which guests must not reach"),
        offer(fix("choose another server, or unset dns to use those of the host"), action_show(o)));
    health_note(a, &o->id, OBJ_DEGRADED, &e);
}

/* An older one would announce itself as the router, and knows no leases. */
static void note_outdated(struct agent *a, const struct served_segment *s)
{
    struct err e;
    if (!a->guest_service->answered || a->guest_service->revision >= GUEST_REVISION_LEASES ||
        !s->is.has_leases)
        return;
    err_set(&e, ERR_UNREACHABLE, what("guests of %s on %s get no leases", s->name, a->node),
        why("the running kard-guest is older than kard"), fix("systemctl restart kard-guest"));
    health_note(a, &s->is.id, OBJ_DEGRADED, &e);
}

/* Whether kar's filter keeps the switch's guests from this address of a node. */
static bool is_closed_to(struct agent *a, const struct object *o, const struct ip *ip)
{
    struct blocked_prefixes nodes = {0};
    bool is_closed = switch_has_subnet(o) && netstate_host_addr(converge_last_actual(a), ip);
    if (switch_has_nat(o) && !object_bool(o, "reach_nodes", NULL))
        other_node_addresses(intent_in_effect(a), a->node, &nodes);
    for (size_t i = 0; i < nodes.n; i++)
        is_closed |= prefix_contains(&nodes.v[i].prefix, ip);
    free(nodes.v);
    return is_closed;
}

/* The host's interface to this address, if the switch's NAT does not lead through it; or "". Where
 * the host is not their router, guests may have another way. */
static const char *closed_way_to(
    struct agent *a, const struct object *o, const struct ip *ip, struct probe_route *ret)
{
    const struct probe_wire *kernel = a->opt.gateway_probe;
    return switch_has_nat(o) && !value_get(o->spec, "dhcp_gateway") && kernel &&
                   kernel->route(kernel->ctx, NULL, ip, ret) && !ifname_is_of(ret->link, o->name) &&
                   !netstate_nat_has_exit(converge_desired(a), IFNAME_OF(o->name), ret->link)
               ? ret->link
               : "";
}

/* false: the guests of the switch have no name server except perhaps kard-guest. */
static bool check_announced(struct agent *a, const struct object *o, const struct guest_servers *l)
{
    bool has_own = l->n == 0;
    struct probe_route route;
    struct prefix own;
    struct err e;
    for (const struct ip *ip = l->v; ip < VEC_END(l); ip++)
        if (guest_server_address(o, ip->family, &own) && ip_cmp(&own.ip, ip) == 0)
            has_own = true;
        else if (!is_closed_to(a, o, ip) && !closed_way_to(a, o, ip, &route)[0])
            return true;
    if (has_own)
        return false;
    const char *server = ip_format(l->v, (char[IP_TEXT]){0});
    err_set(&e, ERR_DENIED,
        what("guests of switch %s on %s cannot reach their name server", o->name, a->node),
        is_closed_to(a, o, l->v)
            ? why("%s is an address of a node. Guests reach their host only at the gateway, and "
                  "other nodes only with reach_nodes",
                  server)
            : why("%s is behind %s. Guests connect only through an interface that has a "
                  "default route or is in nat_interfaces",
                  server, closed_way_to(a, o, l->v, &route)),
        offer(fix("set the switch's dhcp_dns to another server, or unset it"), action_show(o)));
    health_note(a, &o->id, OBJ_DEGRADED, &e);
    return true;
}

static void note_no_upstream(struct agent *a, const struct served_router *r)
{
    const struct object *o = intent_get(intent_in_effect(a), &r->id);
    struct err e;
    if (!o || o->kind != KIND_SWITCH || check_announced(a, o, &r->announced) ||
        !r->upstream_is_hosts || r->upstream.n)
        return;
    err_set(&e, ERR_UNREACHABLE,
        what("guests of switch %s on %s cannot resolve outside names", o->name, a->node),
        why("/etc/resolv.conf names no server, or only one on this host, which kard-guest may not "
            "ask"),
        offer(fix("set the switch's dhcp_dns to a name server outside this host"), action_show(o)));
    health_note(a, &o->id, OBJ_DEGRADED, &e);
}

static void note_dead_upstream(struct agent *a, const struct served_router *r)
{
    const struct object *o = intent_get(intent_in_effect(a), &r->id);
    char text[IP_TEXT];
    struct err e;
    if (!o || !r->upstream.n || (r->upstream_is_hosts && r->announced.n))
        return;
    err_set(&e, ERR_UNREACHABLE,
        what("guests of %s on %s cannot resolve outside names", TITLE_OF(o), a->node),
        r->upstream_is_hosts ? why("none of the host's name servers replies")
                             : why("none of its name servers replies; the first is %s",
                                   ip_format(&r->upstream.v[0], text)),
        offer(fix("check those servers, and this node's route and firewall rules for them; or set "
                  "%s to other servers",
                  o->kind == KIND_SWITCH ? "dhcp_dns" : "dns"),
            action_show(o)));
    err_detail(&e, DETAIL_UPSTREAM_DNS);
    health_note(a, &o->id, OBJ_DEGRADED, &e);
}

void guest_service_judge(struct agent *a)
{
    const struct guest_service *g = a->guest_service;
    const struct served_segment *s;
    const struct served_router *r;
    for (size_t i = 0; map_each(&g->segments, &i, NULL, NULL, (void **)&s);)
        if (g->down.code || s->error)
            health_note(a, &s->is.router, OBJ_DEGRADED, g->down.code ? &g->down : s->error);
        else
            note_outdated(a, s);
    for (size_t i = 0; map_each(&g->routers, &i, NULL, NULL, (void **)&r);)
        if (r->refused.family && intent_get(intent_in_effect(a), &r->id))
            note_refused(a, intent_get(intent_in_effect(a), &r->id), &r->refused);
        else if (r->has_dead_upstream)
            note_dead_upstream(a, r);
        else
            note_no_upstream(a, r);
}

static const char CHECK_NAME[] = "guest-service";

/* Only a warning: a guest can ask for names that no server resolves. */
static void check_upstream(
    const struct served_router *r, const struct object *o, struct checks *ret)
{
    enum { FAILURES_MIN = 3 };
    if (o->kind == KIND_ROUTER && r->upstream_is_hosts && !r->upstream.n && !r->announced.n)
        checks_add(ret, CHECK_NAME, CHECK_WARN,
            what("guests of router %s cannot resolve outside names", o->name),
            why("/etc/resolv.conf names no server except on this host, whose local names "
                "guests must not see"),
            offer(fix("set the router's dns to a server outside the cluster"), action_show(o)));
    else if (r->upstream.n && !r->has_dead_upstream &&
             r->counters[GUEST_DNS_FAILED] >= r->failed_before + FAILURES_MIN)
        checks_add(ret, CHECK_NAME, CHECK_WARN,
            what(
                "the latest DNS queries of %s %s have failed", schema_kinds[o->kind].name, o->name),
            why("no upstream server has answered them; the first is %s",
                ip_format(&r->upstream.v[0], (char[IP_TEXT]){0})),
            offer(fix("check that server, and this node's route and firewall rules for it"),
                action_show(o)));
}

static bool has_dhcp_options(const struct guest_service *g)
{
    const struct served_segment *s;
    const struct served_port *p;
    for (size_t i = 0; map_each(&g->segments, &i, NULL, NULL, (void **)&s);)
        if (s->is.ntp.n || !hex_is_zero((const uint8_t *)&s->is.boot, sizeof(s->is.boot)))
            return true;
    for (size_t i = 0; map_each(&g->ports, &i, NULL, NULL, (void **)&p);)
        if (p->boot)
            return true;
    return false;
}

void guest_service_checks(const struct agent *a, struct checks *ret)
{
    const struct guest_service *g = a->guest_service;
    const struct served_router *r;
    const struct object *o;
    if (g->segments.n == 0)
        return;
    if (g->down.code)
        checks_add_err(ret, CHECK_NAME, CHECK_FAIL, &g->down);
    else
        checks_add(ret, CHECK_NAME, CHECK_OK,
            g->answered ? what("kard-guest is running") : what("kard-guest is starting"), NULL,
            NULL);
    if (g->answered && g->revision == 0 && has_dhcp_options(g))
        checks_add(ret, CHECK_NAME, CHECK_WARN,
            what("guests on %s get no NTP servers or boot files", a->node),
            why("the running kard-guest is older than kard"), fix("systemctl restart kard-guest"));
    if (g->saved.error.code)
        checks_add_err(ret, CHECK_NAME, CHECK_WARN, &g->saved.error);
    for (size_t i = 0; map_each(&g->routers, &i, NULL, NULL, (void **)&r);)
        if ((o = intent_get(intent_in_effect(a), &r->id)))
            check_upstream(r, o, ret);
}

/* false: this node does not need kard-guest. */
static bool guest_service_state(const struct agent *a, bool *ret_answers)
{
    *ret_answers = a->guest_service->down.code == ERR_OK;
    return a->guest_service->segments.n > 0;
}

METRIC(guest_service_up, gauge, "", "Whether kard-guest answers, on a node that needs it.");
METRIC(guest_requests, counter, "router protocol result",
    "DHCP requests, router solicitations and DNS queries of the guests of a router or switch on "
    "this node.");
const struct metric *const guest_service_metrics[] = {M_guest_service_up, M_guest_requests, NULL};

static const struct {
    const char *protocol, *result;
} labels[] = {
#define X(name, protocol, result) {protocol, result},
    GUEST_COUNTERS(X)
#undef X
};

void guest_service_sample(struct agent *a, struct exposition *x)
{
    const struct served_router *r;
    bool answers;
    if (!guest_service_state(a, &answers))
        return;
    exposition_add(x, M_guest_service_up, answers, NULL);
    for (size_t i = 0; map_each(&a->guest_service->routers, &i, NULL, NULL, (void **)&r);) {
        const struct object *o = intent_get(intent_in_effect(a), &r->id);
        if (!o || intent_find(intent_in_effect(a), o->kind, o->name, a->node, NULL) != o)
            continue; /* another object has its name */
        for (size_t k = 0; k < GUEST_COUNTER_COUNT; k++)
            exposition_add(x, M_guest_requests, r->counters[k],
                LABELS(o->name, labels[k].protocol, labels[k].result));
    }
}
