/* trace_here.c: see trace/trace_here.h.
 *
 * Only the kernel's state makes a step "dropped". An object's state covers more than this packet,
 * for example the tunnel to a third node, so it supplies the reason or makes the step "unknown". */
#include "agent/trace/trace_here.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/health/detached.h"
#include "agent/health/host_rules.h"
#include "agent/health/tunnel.h"
#include "agent/probe/probe.h"
#include "agent/query/guest_search.h"
#include "agent/query/way_step.h"
#include "agent/status/health.h"
#include "agent/status/object_state.h"
#include "agent/tenant/exits.h"
#include "agent/trace/trace_flow.h"
#include "agent/trace/trace_guests.h"
#include "agent/trace/trace_host.h"
#include "agent/trace/trace_path.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/ends.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/plan/kop_describe.h"
#include "netcfg/state/tunnels.h"
#include "schema/action.h"
#include "schema/err_value.h"

enum { CHECK_OBJECTS_MAX = 32 }; /* in a request */

struct step_check {
    struct agent *a;
    struct way *way; /* the kernel's state and tables */
    const struct value *params;
    struct {
        const struct object **v;
        size_t n, cap;
    } objects;
    struct value *finding;
    const struct err *unreadable; /* the rules of the host's firewall; NULL: they are current */
};

/* Returns false, which ends a check. */
static bool report(struct step_check *c, const char *state, const struct err *reason)
{
    value_set_text(c->finding, "state", state);
    value_set(c->finding, "reason", err_to_value(reason));
    return false;
}

static struct value *action_drift(const struct step_check *c)
{
    return action_call(NULL, "drift.list", "node", c->a->node);
}

/* The kernel lacks what `o` needs. The object's state usually knows why. */
static bool report_lack(struct step_check *c, const struct object *o, const char *what_)
{
    struct object_status s;
    object_status(c->a, o, &s);
    if (s.state == OBJ_ACTIVE || s.state == OBJ_DEGRADED || !s.reason.what[0])
        err_set(&s.reason, ERR_BUSY, what_,
            why("the kernel of %s differs from the configuration", c->a->node),
            offer(fix("wait for the repair, or check the drift"), action_drift(c)));
    else
        err_prefix(&s.reason, "%s", what_);
    return report(c, "dropped", &s.reason);
}

/* --- what every check has --------------------------------------------------------------------- */

static bool report_other_version(struct step_check *c)
{
    struct err e;
    err_set(&e, ERR_STALE, what("%s has another version of the configuration", c->a->node),
        why("a change has not reached every node yet"),
        offer(fix("try again in a moment, or check the status"),
            action_call(NULL, "status", NULL, NULL)));
    return report(c, "unknown", &e);
}

static bool objects_are_current(struct step_check *c)
{
    const struct value *list = value_get(c->params, "objects");
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < CHECK_OBJECTS_MAX; i++) {
        const struct object *o = trace_object(c->a->intent, value_get_text(list->v[i], "id"));
        const char *rev = value_get_text(list->v[i], "rev");
        if (!o || !rev || strcmp(rev, ID_TEXT(&intent_entry(c->a->intent, &o->id)->revs[0]->rev)))
            break;
        VEC_PUSH(&c->objects, o);
    }
    return (c->objects.n > 0 && c->objects.n == list->n) || report_other_version(c);
}

static bool op_concerns(const struct step_check *c, const struct kop *op, bool filters)
{
    if (kop_is_row(op) && kop_row_kind(op) == ROW_RULESET)
        return filters;
    if (kop_is_row(op) && kop_row_kind(op) == ROW_ELEMENT && !filters)
        return false;
    for (size_t i = 0; i < c->objects.n; i++)
        if (ID_EQ(&op->object, &c->objects.v[i]->id) ||
            (kop_is_row(op) && ifname_is_of(op->row.link, c->objects.v[i]->name)))
            return true;
    return false;
}

/* Whether reconciliation has nothing left to do for the objects, or for the nftables rules. */
static bool is_applied(struct step_check *c, bool filters)
{
    const struct plan *pending = converge_pending(c->a);
    struct err e;
    for (size_t i = 0; i < pending->n; i++) {
        if (!op_concerns(c, &pending->v[i], filters))
            continue;
        err_set(&e, ERR_BUSY, what("the kernel of %s differs from the configuration", c->a->node),
            why("this operation is still due: %.300s",
                KOP_DESCRIBE(&pending->v[i], converge_desired(c->a))),
            offer(fix("wait for the repair, or resume the node if it is paused"), action_drift(c)));
        return report(c, "unknown", &e);
    }
    return true;
}

/* A lack of connectivity is that of a tunnel, an uplink or an exit, which have steps of their own,
 * unless the host's firewall drops bridged packets. */
static bool is_healthy(struct step_check *c, const struct object *o, bool shows_degraded)
{
    struct object_status s;
    object_status(c->a, o, &s);
    bool is_health = s.state == OBJ_DEGRADED || s.state == OBJ_NO_CONNECTIVITY;
    if (s.state == OBJ_NO_CONNECTIVITY && s.reason.code == ERR_BLOCKED && !s.reason.peer[0] &&
        K_SWITCHES & 1u << o->kind)
        return report(c, "unknown", &s.reason);
    if (s.state == OBJ_DEGRADED && s.reason.code == ERR_LIMIT) /* it drops some packets */
        return report(c, "unknown", &s.reason);
    shows_degraded &= !health_is_upstream_dns(s.reason.detail);
    if (s.state == OBJ_ACTIVE || (is_health && (!shows_degraded || s.state != OBJ_DEGRADED)))
        return true;
    if (!s.reason.what[0])
        err_set(&s.reason, ERR_BUSY,
            what("%s %s is %s", schema_kinds[o->kind].name, o->name, object_state_text(s.state)),
            NULL, offer(fix("try again in a moment"), action_show(o)));
    return report(c, is_health ? "degraded" : "unknown", &s.reason);
}

static const struct netif *link_up(
    struct step_check *c, const struct object *o, const struct netif *l, const char *title)
{
    if (l && netif_uint(l, NA_UP))
        return l;
    report_lack(c, o, what("%s %s", title, l ? "is down" : "does not exist"));
    return NULL;
}

static const struct netif *own_link_up(struct step_check *c, const struct object *o)
{
    return link_up(c, o, way_link_of(c->way, o),
        what("the interface of %s %s", schema_kinds[o->kind].name, o->name));
}

/* --- the host's firewall ---------------------------------------------------------------------- */

static bool report_finding(struct step_check *c, const char *state, const struct err *e)
{
    return !state || report(c, state, e);
}

/* Another program's NAT comes before the rules by which kar drops packets for the host. */
static void check_diversion(struct step_check *c)
{
    const struct value *destination = value_get(c->params, "destination");
    const char *state = value_get_text(c->finding, "state");
    struct err e;
    if (!destination || (state && !value_get(c->finding, "own_address")) ||
        !trace_host_diverts(c->way, c->objects.v[0]->name, destination, &e))
        return;
    value_set_bool(c->finding, "diverted", true);
    report(c, "unknown", &e);
}

static void check_flow(struct step_check *c)
{
    const struct flow_site site = host_rules_site(c->a, c->way->s);
    const struct value *v = value_get(c->params, "flow");
    const char *state = value_get_text(c->finding, "state");
    struct guest_flow flow;
    struct err e;
    if (!v || (state && strcmp(state, "dropped") == 0) || value_get(c->finding, "diverted"))
        return;
    value_set_bool(c->finding, "flow_checked", true);
    if (c->unreadable)
        report(c, "unknown", c->unreadable);
    else if (trace_flow_read(&site, v, &flow))
        report_finding(c, trace_host_flow(c->way, &flow, &e), &e);
    else if (site.rules->hooks.n > 0)
        report_other_version(c);
}

static bool host_admits_tunnel(struct step_check *c, const struct object *overlay,
    const struct netif *tunnel, const char *peer, bool has_keepalives)
{
    struct ends ends;
    struct err e;
    ends_of(c->a->intent, overlay, &ends);
    const struct end *far = ends_on_node(&ends, peer);
    struct ip address = far ? ends_tunnel_address(c->a->intent, overlay, far) : (struct ip){0};
    ends_done(&ends);
    return !address.family ||
           report_finding(c, trace_host_tunnel(c->way, tunnel, &address, has_keepalives, &e), &e);
}

/* --- the types -------------------------------------------------------------------------------- */

static bool guest_has_address(struct step_check *c, const struct object *port)
{
    const char *address = value_get_text(c->params, "guest_address");
    int64_t answer = value_get_int(c->params, "answer", GUEST_UNASKED);
    bool lacks = answer == GUEST_LACKS_ADDRESS;
    struct err e;
    if (address && answer == GUEST_UNASKED)
        value_set_text(c->finding, "unchecked", "whether the guest has its address");
    if (!address || (!lacks && answer != GUEST_SILENT))
        return true;
    if (value_get_bool(c->params, "shared", false)) {
        err_set(&e, ERR_NOT_FOUND,
            what("the guest of port %s does not hold %.46s", port->name, address),
            why("the address is shared, so another guest may hold it, or none"),
            offer(fix("trace to the other ports that share it, as PORT@ADDRESS"),
                action_list(KIND_PORT, NULL)));
        return report(c, "unknown", &e);
    }
    err_set(&e, ERR_NOT_FOUND,
        what("the guest of port %s does not %s %.46s", port->name, lacks ? "have" : "answer for",
            address),
        lacks ? why("it answers a probe for its link-local address, but none for this one")
              : why("it has another address or none, or it is paused or still booting"),
        offer(fix("renew the guest's lease, or configure the address in it; to trace another "
                  "address, write PORT@ADDRESS"),
            action_show(port)));
    return report(c, lacks ? "dropped" : "unknown", &e);
}

static bool check_port(struct step_check *c, const struct object *port)
{
    const struct netif *l = own_link_up(c, port);
    const char *network = object_text(port, "switch", c->a->node);
    struct err e;
    if (!l || !network)
        return false;
    const struct netif *bridge = netstate_link(c->way->s, netif_name(l, NA_MASTER));
    if (!bridge || !ifname_same(bridge->name, network))
        return report_lack(c, port, what("port %s is not attached to %s", port->name, network));
    if (!link_up(c, port, bridge, what("switch %s", bridge->name)))
        return false;
    struct cut_off cut;
    if (guest_is_cut_off(c->a, c->way->s, l, &cut))
        return report(c, "dropped", &cut.reason);
    if (l->carrier)
        return is_applied(c, false) && is_healthy(c, port, false) && guest_has_address(c, port);
    err_set(&e, ERR_NIC_INACTIVE, what("port %s has no link", port->name),
        why("the guest is not running, or its interface is down"),
        offer(fix("start the guest, and bring its interface up"), action_show(port)));
    return report(c, "dropped", &e);
}

static bool check_guest(struct step_check *c, const struct object *network)
{
    const struct netif *bridge = own_link_up(c, network);
    struct err e;
    return bridge && report_finding(
                         c, trace_guest_fault(c->a, c->way->s, network, bridge, c->params, &e), &e);
}

static bool check_gateway(struct step_check *c, const struct object *network)
{
    const struct netif *bridge = own_link_up(c, network);
    struct err e;
    return bridge && is_applied(c, true) &&
           report_finding(
               c, trace_gateway_fault(c->a, c->way->s, network, c->params, c->finding, &e), &e) &&
           is_healthy(c, network, false);
}

static bool check_filter(struct step_check *c, const struct object *port)
{
    (void)port;
    bool ok = is_applied(c, true);
    for (size_t i = 0; ok && i < c->objects.n; i++)
        ok = c->objects.v[i]->kind == KIND_FIREWALL ? is_healthy(c, c->objects.v[i], true) : true;
    return ok && is_healthy(c, c->objects.v[0], false);
}

static bool check_switch(struct step_check *c, const struct object *network)
{
    return own_link_up(c, network) && is_applied(c, false) && is_healthy(c, network, false);
}

/* The first fault from the switch down to the wire. */
static bool check_uplink(struct step_check *c, const struct object *network)
{
    const struct netif *bridge = own_link_up(c, network);
    struct err local;
    if (!bridge ||
        !report_finding(
            c, trace_unlisted_guest(c->a, c->way->s, network, bridge, c->params, &local), &local))
        return false;
    struct value *params = value_map();
    value_set_text(params, "what", network->name);
    value_set_text(params, "segment", ID_TEXT(&network->id));
    struct value *way = way_here(c->a, params);
    const struct value *steps = value_get(way, "steps");
    for (size_t i = 1; i < steps->n; i++) {
        const struct value *reason = value_get(steps->v[i], "reason");
        const char *state = value_get_text(steps->v[i], "state");
        struct err e;
        if (!reason || strcmp(state, object_state_text(OBJ_ACTIVE)) == 0)
            continue;
        err_from_value(reason, &e);
        bool is_partial = strcmp(state, object_state_text(OBJ_DEGRADED)) == 0;
        report(c, is_partial ? "degraded" : e.code == ERR_NIC_INACTIVE ? "dropped" : "unknown", &e);
    }
    value_free(way);
    value_free(params);
    return !value_get(c->finding, "state") && converge_actual(c->a, &c->way->s, NULL) == 0 &&
           is_applied(c, false) && is_healthy(c, network, false);
}

static bool check_router(struct step_check *c, const struct object *router)
{
    const struct object *overlay;
    struct router_ids ids;
    bool has_vrf = netstate_router_ids(c->way->s, router, &ids);
    if (!link_up(c, router, has_vrf ? netstate_link(c->way->s, ids.vrf) : NULL,
            what("the VRF of router %s", router->name)))
        return false;
    for (size_t i = 0; (overlay = router_each_overlay(c->a->intent, router, &i));)
        VEC_PUSH(&c->objects, overlay); /* they have the gateways */
    return is_applied(c, true) && is_healthy(c, router, true);
}

static const char *kernel_exit_node(const struct step_check *c, const struct object *router)
{
    int at = netstate_exit_node(c->way->s, c->a->intent, router, c->a->node);
    return at >= 0 ? router_exit_of(router).nodes[at] : "";
}

static bool check_exit_node(struct step_check *c, const struct object *router)
{
    value_set_text(c->finding, "exit_node", kernel_exit_node(c, router));
    return check_router(c, router);
}

static bool check_exit(struct step_check *c, const struct object *router)
{
    const struct probe_wire *kernel = c->a->opt.gateway_probe;
    const char *address = value_get_text(c->params, "address");
    struct probe_route route;
    struct err e;
    struct ip ip;
    for (enum exit_link end = EXIT_INNER; end <= EXIT_OUTER; end++)
        if (!link_up(c, router, netstate_exit_link(c->way->s, &router->id, end),
                what("the exit interface of router %s", router->name)))
            return false;
    if (router_exit_of(router).nodes_n && strcmp(kernel_exit_node(c, router), c->a->node) != 0) {
        err_set(&e, ERR_BUSY, what("%s is not the active exit node", c->a->node),
            why("the guest's node has not learned of a failover, or no exit node works"),
            offer(fix("try again in a moment, or check the router"), action_show(router)));
        return report(c, "dropped", &e);
    }
    if (address && kernel && ip_parse(address, &ip) == 0 &&
        !trace_node_with(c->a->intent, &ip, NULL) &&
        !kernel->route(kernel->ctx, NULL, &ip, &route)) {
        err_set(&e, ERR_UNREACHABLE, what("%s has no route to %s", c->a->node, address),
            why("with the exit host, guests use the routes of the host"),
            offer(fix("give the host a gateway or a route"), action_nics(c->a->node)));
        return report(c, "dropped", &e);
    }
    return check_router(c, router);
}

static bool tunnel_reaches(struct step_check *c, const struct object *overlay,
    const struct netif *tunnel, const char *peer)
{
    struct value *ends = tunnel_ends_value(c->a, &overlay->id);
    const char *state = "unknown";
    struct object_status s;
    for (size_t i = 0; ends && i < ends->n; i++) {
        const char *node = value_get_text(ends->v[i], "node");
        if (node && strcmp(node, peer) == 0)
            state = value_get_text(ends->v[i], "state");
    }
    bool is_unknown = strcmp(state, "unknown") == 0,
         works = is_unknown || !strcmp(state, "reached");
    if (is_unknown)
        value_set_text(c->finding, "unchecked",
            what("the tunnel to %.64s, from which no keepalive was received", peer));
    object_status(c->a, overlay, &s);
    bool is_explained = s.state != OBJ_ACTIVE &&
                        (!s.reason.peer[0] || !strcmp(s.reason.peer, peer) ||
                            s.reason.code == ERR_BLOCKED);
    if (!works && !is_explained)
        err_set(&s.reason, ERR_UNREACHABLE, what("the tunnel to %.64s is %s", peer, state),
            why("its keepalives do not arrive in both directions"),
            offer(fix("trace the overlay to find the cause"),
                action_call(NULL, "why", "what", overlay->name)));
    value_free(ends);
    if (!host_admits_tunnel(c, overlay, tunnel, peer, !is_unknown))
        return false;
    if (!works)
        return report(c, "dropped", &s.reason);
    if (s.state == OBJ_DEGRADED && strcmp(s.reason.peer, peer) == 0)
        report(c, "degraded", &s.reason);
    return true;
}

/* A routed overlay floods no unknown unicast, and an entry for another node misleads any overlay.
 */
static bool entry_leads_to(struct step_check *c, const struct object *overlay,
    const struct netif *bridge, const char *peer)
{
    const char *mac = value_get_text(c->params, "mac");
    struct err e;
    c->way->t->is_mac = mac && mac_parse(mac, &c->way->t->mac) == 0;
    const struct learned_mac *m = way_learned(c->way, bridge, MAC_FROM_TUNNEL);
    const char *behind = m ? way_end_node(c->way, m) : NULL;
    if (behind ? strcmp(behind, peer) == 0
               : m || !c->way->t->is_mac || !overlay_is_routed(overlay) || !c->way->macs.n)
        return true;
    err_set(&e, ERR_STALE,
        behind ? what("%s forwards %s to %s, not to %.64s", c->a->node, mac, behind, peer)
               : what("%s has no forwarding entry for %s", c->a->node, mac),
        why("the guest has moved or has just started, or two guests have its MAC address"),
        offer(fix("send a frame from the destination, or trace its MAC address"),
            action_call(NULL, "why", "what", mac)));
    return report(c, "unknown", &e);
}

static bool check_tunnel(struct step_check *c, const struct object *overlay)
{
    const struct netstate *s = c->way->s;
    const struct netif *bridge = own_link_up(c, overlay), *tunnel = NULL;
    const char *peer = value_get_text(c->params, "peer");
    if (!bridge || !peer)
        return false;
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links) && !tunnel; l++)
        if (netif_is_tunnel(l) && strcmp(netif_name(l, NA_MASTER), bridge->name) == 0)
            tunnel = l;
    return link_up(c, overlay, tunnel, what("the tunnel device of overlay %s", overlay->name)) &&
           tunnel_reaches(c, overlay, tunnel, peer) && is_applied(c, false) &&
           is_healthy(c, overlay, false) && entry_leads_to(c, overlay, bridge, peer);
}

/* No port lists the destination, but a guest without a guard, or with IPv6, may have chosen it. */
static bool check_neighbour(struct step_check *c, const struct object *overlay)
{
    const char *address = value_get_text(c->params, "address");
    struct way_target *t = c->way->t;
    struct err e;
    if (!address || ip_parse(address, &t->ip) < 0)
        return false;
    for (size_t i = 0; i < c->way->neighbours.n; i++) {
        const struct neighbour *n = &c->way->neighbours.v[i];
        if (ip_cmp(&n->ip, &t->ip) != 0 || !ifname_is_of(n->link, overlay->name))
            continue;
        err_set(&e, ERR_NOT_FOUND, what("a guest uses %s, but no port lists it", address), NULL,
            offer(fix("find the guest's port, and write the destination as PORT@ADDRESS"),
                action_call(NULL, "why", "what", mac_format(&n->mac, (char[MAC_TEXT]){0}))));
        return report(c, "unknown", &e);
    }
    err_set(&e, ERR_NOT_FOUND, what("no guest of overlay %s has %s", overlay->name, address),
        why("no port lists that address, and %s has not learned it", c->a->node),
        offer(fix("check the address"), action_list(KIND_PORT, NULL)));
    return report(c, "dropped", &e);
}

static void check_announcement(struct step_check *c)
{
    const char *text = value_get_text(c->params, "announced_prefix");
    const char *id = value_get_text(c->params, "announced_router");
    const struct object *router = id ? trace_object(c->a->intent, id) : NULL;
    struct prefix p;
    struct err e;
    if (!router || !text || prefix_parse(text, &p) < 0 || value_get(c->finding, "state"))
        return;
    enum announced state = exit_announces(c->a, router, &p, &e);
    if (state == ANNOUNCED)
        value_set_bool(c->finding, "announced", true);
    else if (state != ANNOUNCED_UNKNOWN)
        report(c, state == ANNOUNCED_NOWHERE ? "dropped" : "degraded", &e);
}

static void check_one(struct step_check *c)
{
    static const struct {
        const char *name;
        unsigned kinds;
        bool (*run)(struct step_check *c, const struct object *o);
    } types[] = {
        {"port", K(PORT), check_port},
        {"guest", K(SWITCH) | K(OVERLAY), check_guest},
        {"filter", K(PORT) | K(SWITCH) | K(OVERLAY), check_filter},
        {"gateway", K(SWITCH), check_gateway},
        {"switch", K(SWITCH) | K(OVERLAY), check_switch},
        {"uplink", K(SWITCH), check_uplink},
        {"router", K(ROUTER), check_router},
        {"exit-node", K(ROUTER), check_exit_node},
        {"exit", K(ROUTER), check_exit},
        {"tunnel", K(OVERLAY), check_tunnel},
        {"neighbour", K(OVERLAY), check_neighbour},
    };
    const char *type = value_get_text(c->params, "type");
    if (!objects_are_current(c))
        return;
    for (size_t i = 0; type && i < ARRAY_LEN(types); i++) {
        if (strcmp(type, types[i].name) == 0 && types[i].kinds & 1u << c->objects.v[0]->kind) {
            types[i].run(c, c->objects.v[0]);
            check_diversion(c);
            check_flow(c);
            check_announcement(c);
            return;
        }
    }
    value_set_text(c->finding, "state", "unknown");
    value_set_text(c->finding, "unchecked", "this step, which that node's kard does not support");
}

static struct value *findings_of(struct agent *a, const struct value *checks)
{
    struct value *findings = value_list();
    struct way_target target = {0};
    struct way way = {.a = a, .t = &target};
    struct err e;
    const struct err *unreadable = host_rules_refresh(a, &e) < 0 ? &e : NULL;
    if (converge_actual(a, &way.s, NULL) < 0)
        return findings;
    way_open(&way);
    for (size_t i = 0; i < checks->n && i < TRACE_STEPS_MAX; i++) {
        const char *node = value_get_text(checks->v[i], "node");
        if (!node || strcmp(node, a->node) != 0)
            continue;
        struct step_check c = {a, &way, checks->v[i], .finding = value_add(findings, value_map()),
            .unreadable = unreadable};
        value_set_int(c.finding, "index", (int64_t)i);
        check_one(&c);
        free(c.objects.v);
    }
    way_close(&way);
    return findings;
}

static void add_guest(struct agent *a, const char *text, struct value *guests)
{
    const struct object *port;
    struct err_text name;
    trace_name_in(text, &name);
    struct value *ids = value_set(guests, name.s, value_list());
    for (size_t i = 0; (port = intent_each_on(a->intent, a->node, KIND_PORT, &i));) {
        const char *guest = mac_guest(a, attached_ifname(a, port));
        if (guest && strcmp(guest, name.s) == 0)
            value_add(ids, value_text(ID_TEXT(&port->id)));
    }
}

struct value *trace_own_addresses(const struct agent *a, const struct value *params)
{
    static const char *const members[] = {"from", "to"};
    struct value *list = value_list();
    struct ip ip;
    for (size_t i = 0; i < ARRAY_LEN(members); i++) {
        const char *text = value_get_text(params, members[i]);
        if (text && ip_parse(text, &ip) == 0 && trace_host_has(converge_last_actual(a), &ip))
            value_add(list, value_text(text));
    }
    return list;
}

struct value *trace_here(struct agent *a, const struct value *params)
{
    const struct value *checks = value_get(params, "checks");
    struct value *v = value_map();
    if (checks && checks->n && value_get(checks->v[0], "search")) {
        value_set(v, "located", trace_located_guests(a, converge_last_actual(a), checks));
        return v;
    }
    if (checks) {
        value_set(v, "findings", findings_of(a, checks));
        return v;
    }
    struct value *guests = value_set(v, "guests", value_map());
    add_guest(a, value_get_text(params, "from"), guests);
    add_guest(a, value_get_text(params, "to"), guests);
    value_set(v, "addresses", trace_own_addresses(a, params));
    return v;
}
