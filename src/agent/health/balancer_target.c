/* balancer_target.c: where a load balancer's target is, and what the nodes report about it. */
#include <inttypes.h>
#include <stdio.h>

#include "agent/cluster/maintenance.h"
#include "agent/health/balancer_inner.h"
#include "agent/health/tunnel.h"
#include "base/mem.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_forward.h"

static bool is_shared(const struct object *port, const struct ip *ip)
{
    struct ip shared;
    for (size_t i = 0; port_each_shared(port, &i, &shared);)
        if (ip_cmp(&shared, ip) == 0)
            return true;
    return false;
}

/* An entry with both protocols has one check, by default on the port of the check's protocol. */
static uint16_t check_port_of(
    const struct object *router, const struct router_balancer *b, const struct router_forward *to)
{
    const struct value *entry = value_get(router->spec, "forwards")->v[b->index];
    struct router_forward checked = {0};
    if (b->check == CHECK_PING || b->check_port != 0)
        return b->check_port;
    return !to->has_own_port && router_forward_ports(entry,
                                    b->check == CHECK_UDP ? FORWARD_UDP : FORWARD_TCP, &checked)
               ? checked.port
               : to->to_port;
}

static void set_key(struct target_site *s)
{
    struct buf b = BUF_INIT;
    buf_printf(&b, "%d %s %u %s", s->check.type, ip_format(&s->to.to, (char[IP_TEXT]){0}),
        s->check.port, s->check.path);
    snprintf(s->key, sizeof(s->key), "%012" PRIx64, map_hash(0, b.p, b.n) >> 16);
    buf_done(&b);
}

bool target_locate(const struct intent *in, const struct object *router,
    const struct router_balancer *b, const struct router_forward *to, struct target_site *ret)
{
    struct target_site s = {.router = router, .to = *to};
    struct guest_route route;
    struct prefix gateway;
    /* A check of one of the router's own addresses would probe the host. */
    if (!forward_resolve(in, router, &s.to) || forward_target_reserved_by(in, router, &s.to) ||
        router_has_inside_address(router, &s.to.to))
        return false;
    if ((s.overlay = router_overlay_of(in, router, &s.to.to))) {
        s.port = forward_port(in, router, &s.to);
        s.port = s.port && is_shared(s.port, &s.to.to) ? NULL : s.port;
    } else if (guest_route_to(in, router, &s.to.to, &route)) {
        s.overlay = route.overlay;
        s.port = route.port;
    }
    if (!s.overlay || !overlay_gateway(s.overlay, s.to.to.family, &gateway))
        return false;
    s.check = (struct service_check){
        {.from = gateway.ip, .to = s.to.to}, b->check, check_port_of(router, b, to), b->check_path};
    ifname_copy(s.check.route.link, s.overlay->name);
    set_key(&s);
    *ret = s;
    return true;
}

/* A stopped agent leaves its guests running, so only a lost tunnel makes them unusable. */
static struct target_health report_of(
    const struct agent *a, const struct cluster_member *m, const struct target_site *s)
{
    bool is_self = ID_EQ(&m->is.id, &a->identity.self);
    if (!is_self && tunnel_is_lost(a, &s->overlay->id, &m->is.id))
        return (struct target_health){RESULT_NODE_LOST, m->name};
    return (struct target_health){
        check_result_on(a, m, s), m->name, !is_self && !member_is_reached(m)};
}

/* A node that has reached the guest knows best. One without a result may have the guest, but must
 * not keep a silent target in use. */
static unsigned weight_of(const struct target_health *h)
{
    if (h->result == RESULT_UP)
        return h->is_stale ? 4 : 6;
    if (h->result == RESULT_NODE_LOST || h->result == RESULT_NO_GUEST)
        return h->result == RESULT_NODE_LOST;
    if (h->result == RESULT_UNKNOWN)
        return h->is_stale ? 1 : 2;
    return h->is_stale ? 1 : h->result >= RESULT_REFUSED ? 5 : 3;
}

struct target_health target_health_of(const struct agent *a, const struct target_site *s)
{
    const struct intent *in = intent_in_effect(a);
    struct target_health best = {RESULT_UNKNOWN};
    const char *name;
    if (s->check.type == CHECK_NONE)
        return (struct target_health){RESULT_UP};
    for (size_t i = 0; (name = intent_each_node_of(in, s->port ? s->port : s->router, &i));) {
        const struct object *node = intent_node(in, name);
        const struct cluster_member *m = node ? members_of_object(a->members, &node->id) : NULL;
        if ((!m || m->is.removed) && !(m = members_named(a->members, name)))
            continue;
        const struct target_health h = report_of(a, m, s);
        if (!best.node || weight_of(&h) > weight_of(&best))
            best = h;
    }
    return best;
}

/* Without a check, a port on several nodes may have its guest on any of them. */
bool target_node_is_drained(
    const struct agent *a, const struct target_site *s, const struct target_health *h)
{
    const struct intent *in = intent_in_effect(a);
    const char *node = h->node, *name;
    for (size_t i = 0; !h->node && s->port && (name = intent_each_node_of(in, s->port, &i));)
        if (!node_is_drained(intent_node(in, node = name)))
            return false;
    return node && node_is_drained(intent_node(in, node));
}

const char *target_health_text(const struct target_health *h, struct err_text *ret)
{
    static const char *const texts[] = {
        [RESULT_UNKNOWN] = "its check has no result yet",
        [RESULT_NO_GUEST] = "its port has no running guest",
        [RESULT_UNSENT] = "its node cannot send the check",
        [RESULT_NO_ANSWER] = "the check timed out",
        [RESULT_NO_PING] = "it does not answer ping",
        [RESULT_REFUSED] = "the checked port is closed",
        [RESULT_NOT_HTTP] = "its response is not HTTP",
    };
    if (h->is_stale)
        return err_text_format(
            ret, "it is not being checked, because the agent on %s does not respond", h->node);
    if (h->result == RESULT_NODE_LOST)
        return err_text_format(ret, "node %s is unreachable", h->node);
    if (h->result == RESULT_MISSING)
        return "no guest of the router has this name or address";
    if (h->result < ARRAY_LEN(texts))
        return texts[h->result];
    return h->result == RESULT_UP
               ? NULL
               : err_text_format(ret, "it answers with HTTP status %u", h->result);
}
