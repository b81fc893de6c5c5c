/* kind_route.c: a static route. It has no interface of its own: its routers are reached through
 * those that have an address beside them.
 *
 * As long as one of several routers is behind an interface that works, the others are left out:
 * the kernel would go on sending packets into a cable that was pulled. */
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "netcfg/host/multipath.h"
#include "netcfg/host/nic.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/rows/policy.h"
#include "netcfg/rows/row.h"
#include "netcfg/shared/shared.h"
#include "rules/kinds/bond.h"
#include "schema/action.h"
#include "schema/command_line.h"
#include "schema/hop.h"

enum hop_state { HOP_WORKS, HOP_NO_LINK, HOP_DOWN, HOP_UNREACHED };

struct found_hop {
    struct hop hop;
    struct nethop to;
    enum hop_state state;
};

/* The place of the route among others: destination, table and metric. */
static bool place_of(const struct object *o, const char *node, struct netroute *ret)
{
    const char *to = object_text(o, "to", node);
    *ret = (struct netroute){.table = table_number(object_value(o, "table", node)),
        .metric = (uint32_t)object_uint(o, "metric", node),
        .proto = NET_PROTO,
        .owner = o->id};
    return to != NULL && prefix_parse(to, &ret->dst) == 0;
}

static uint8_t discard_type(const struct object *o)
{
    return discard_type_of(object_text(o, "type", NULL));
}

static struct netdiscard discard_at(const struct netroute *place, uint8_t type)
{
    return (struct netdiscard){.owner = place->owner,
        .dst = place->dst,
        .table = place->table,
        .metric = place->metric,
        .type = type,
        .proto = NET_PROTO};
}

static const struct netdiscard *find_discard(const struct netstate *s, const struct netroute *place)
{
    const struct netdiscard key = discard_at(place, 0);
    return rows_find(s, ROW_DISCARD, &key);
}

/* --- which interface leads to a router --- */

struct beside { /* the interface with the longest prefix around an address */
    const struct ip *ip;
    const char *link;
    unsigned len;
    bool is_peer; /* the router is the other end of a point-to-point address */
};

static void look_beside(struct beside *b, const struct netaddr *a, const char *link)
{
    const struct prefix subnet = netaddr_subnet(a);
    bool itself = ip_cmp(&a->prefix.ip, b->ip) == 0; /* the host is no router to itself */
    if (!itself && prefix_contains(&subnet, b->ip) && (b->link == NULL || subnet.len > b->len)) {
        b->link = link;
        b->len = subnet.len;
        b->is_peer = a->peer.family != 0;
    }
}

static bool is_in_vrf(const struct renderer *r, const char *link)
{
    const struct netif *l = render_find(r, link);
    const struct netif *master = l != NULL ? render_find(r, netif_name(l, NA_MASTER)) : NULL;
    return master != NULL && master->kind == LINK_VRF;
}

/* Among the addresses that will be there: those that objects give, and the host's own. `only`: on
 * this link; NULL: on any. */
static struct beside link_beside(const struct renderer *r, const struct ip *ip, const char *only)
{
    const struct netstate *s = r->host->actual;
    struct beside b = {.ip = ip};
    for (size_t i = 0; i < r->out->addrs.n; i++) {
        const struct netaddr *a = &r->out->addrs.v[i];
        if (only == NULL ? !is_in_vrf(r, a->link) : strcmp(a->link, only) == 0)
            look_beside(&b, a, a->link);
    }
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netaddr *a = &s->addrs.v[i];
        const char *link = render_ip_link(r, a->link);
        if (!netaddr_is_ours(a) && (only == NULL || strcmp(link, only) == 0) &&
            render_exists(r, link))
            look_beside(&b, a, link);
    }
    return b;
}

static enum hop_state state_of(const struct renderer *r, const char *link)
{
    const struct netif *w = render_find(r, link), *l = netstate_link(r->host->actual, link);
    bool up = w != NULL && netif_has(w, NA_UP) ? netif_uint(w, NA_UP) != 0
                                               : l != NULL && netif_uint(l, NA_UP) != 0;
    if (!up)
        return HOP_DOWN;
    /* One that is down is taken up first. */
    return l != NULL && netif_uint(l, NA_UP) != 0 && !l->carrier ? HOP_NO_LINK : HOP_WORKS;
}

/* Nothing else brings up a NIC without an address after a boot. One that was set down on purpose
 * stays down, and so does that of a route which the host's manager configures too. */
static void bring_up(struct renderer *r, const struct object *o, const char *link)
{
    const struct netif *l = netstate_link(r->host->actual, link), *w = render_find(r, link);
    if (l == NULL || !nic_is(l) || (w != NULL && netif_has(w, NA_UP)))
        return;
    if (netif_uint(l, NA_UP) != 0)
        render_keep_loan(r, o, link, NA_UP);
    else if (netstate_address(r->host->actual, link).family == 0 &&
             shared_find(r->shared, &o->id) == NULL &&
             (r->host->set_down == NULL || map_get_str(r->host->set_down, link) == NULL))
        netif_set_uint(render_borrow(r, o, link), NA_UP, 1);
}

static void find_hop(struct renderer *r, const struct object *o, struct found_hop *h)
{
    char name[IFNAME_BYTES] = "";
    const char *link = NULL;
    struct beside b;
    h->to = (struct nethop){.via = h->hop.ip, .weight = h->hop.weight};
    h->state = HOP_UNREACHED;
    if (h->hop.link[0] != '\0') {
        render_ref(r, h->hop.link, name);
        link = render_ip_link(r, name);
        if (!render_exists(r, link))
            return;
        bring_up(r, o, link);
        b = link_beside(r, &h->hop.ip, link);
    } else {
        b = link_beside(r, &h->hop.ip, NULL);
        link = b.link;
        if (link == NULL)
            return;
    }
    /* The kernel has a route to an IPv6 peer only after duplicate address detection. */
    h->to.onlink = h->hop.ip.family != 0 && !ip_is_link_local(&h->hop.ip) &&
                   (b.link == NULL || (b.is_peer && h->hop.ip.family == 6));
    ifname_copy(h->to.link, link);
    h->state = state_of(r, link);
}

/* --- the route --- */

static const char *hop_reason(
    const struct object *o, const struct found_hop *h, struct err_text *ret)
{
    char ip[IP_TEXT];
    return h->hop.ip.family == 0
               ? err_text_format(ret, "%s uses that interface", TITLE_OF(o))
               : err_text_format(ret, "%s reaches its next hop %s through this interface",
                     TITLE_OF(o), ip_format(&h->hop.ip, ip));
}

/* Without another router the route is made all the same on an interface that is up, and waits. */
static void say_link(
    struct renderer *r, const struct object *o, const struct found_hop *h, bool works)
{
    const char *node = r->host->node, *link = h->to.link;
    const struct netif *l = render_find(r, link);
    bool bridge = l != NULL && l->kind == LINK_BRIDGE && !l->borrowed, down = h->state == HOP_DOWN;
    render_note(r, o, works || down ? RENDER_WAITING : RENDER_UNPLUGGED, ERR_NIC_INACTIVE,
        what("%s %s on %s", link, down ? "is down" : "has no link", node),
        hop_reason(o, h, &(struct err_text){{0}}),
        down ? fix("bring the interface up: ip link set %s up", SHELL_WORD(link))
        : bridge
            ? fix("attach a port or an uplink to switch %s", link)
            : offer(fix("check the cable and switch port of %s", link), action_nic(link, node)));
    if (bridge && !down)
        err_detail(&r->notes->v[r->notes->n - 1].reason, "empty-switch");
}

static void say_off_link(struct renderer *r, const struct object *o, const struct ip *hop)
{
    const char *node = r->host->node;
    const struct object *x;
    char ip[IP_TEXT];
    for (size_t i = 0; (x = intent_each_on(r->in, node, -1, &i)) != NULL;)
        if (K_WITH_GATEWAY & 1u << x->kind && render_lacks_address(r, x, hop))
            break;
    ip_format(hop, ip);
    if (x != NULL)
        render_await_address(r, o, x, RENDER_WAITING, hop);
    else
        render_note(r, o, RENDER_BLOCKED, ERR_UNREACHABLE,
            what("no interface of %s reaches %s", node, ip),
            why("%s has this next hop, but no interface has an address in its subnet", TITLE_OF(o)),
            offer(fix("give an interface an address in that subnet, or write the next hop as "
                      "%s%%INTERFACE",
                      ip),
                action_nics(node)));
    r->notes->v[r->notes->n - 1].off_link = *hop;
}

static void say_hop(
    struct renderer *r, const struct object *o, const struct found_hop *h, bool works)
{
    const char *node = r->host->node;
    if (h->state == HOP_UNREACHED && h->hop.link[0] != '\0')
        render_note(r, o, RENDER_BLOCKED, ERR_NOT_FOUND,
            what("there is no interface %s on %s", h->hop.link, node),
            hop_reason(o, h, &(struct err_text){{0}}),
            offer(fix("choose another interface for the next hop"), action_nics(node)));
    else if (h->state == HOP_UNREACHED)
        say_off_link(r, o, &h->hop.ip);
    else
        say_link(r, o, h, works);
}

/* Whether `link` is the named interface, or a bond or switch that its routes have moved to. */
static bool is_at_or_above(const struct netstate *s, const char *link, const char *name)
{
    for (unsigned i = 0; i <= BONDS_NESTED_MAX && strcmp(link, name) != 0; i++) {
        const struct netif *l = netstate_link(s, name);
        if (l == NULL)
            return false;
        name = netif_name(l, NA_MASTER);
    }
    return strcmp(link, name) == 0;
}

/* Another program's route that the object describes, as after an import: it serves for as long as
 * it is there. */
static bool is_described(
    const struct netstate *s, const struct object *o, const char *node, const struct netroute *is)
{
    struct hop hops[HOPS_MAX];
    size_t n = hops_of(object_value(o, "via", node), hops);
    const struct netroute whole = multipath_join(s, is);
    bool same = n == whole.more_n + 1u;
    for (size_t i = 0; same && i < n; i++) {
        same = false; /* only an IPv4 route is read in the order of its next hops */
        for (size_t k = 0; !same && k < n; k++) {
            const struct nethop hop = netroute_hop(&whole, k);
            same = (k == i || is->dst.ip.family == 6) && ip_cmp(&hops[i].ip, &hop.via) == 0 &&
                   is_at_or_above(s, hop.link, hops[i].link);
        }
    }
    return same;
}

/* The next metric with which no route has this destination and table. */
static uint32_t free_metric(const struct netstate *s, const struct netroute *place)
{
    struct netroute next = *place;
    next.metric = next.metric % UINT32_MAX + 1;
    for (size_t i = 0; i < s->routes.n;) {
        bool taken = netroute_same_place(&s->routes.v[i], &next);
        next.metric = taken ? next.metric % UINT32_MAX + 1 : next.metric;
        i = taken ? 0 : i + 1;
    }
    return next.metric;
}

/* Describes another program's route in the same place; NULL: there is none. */
static const char *rival_route(const struct netstate *s, const struct object *o, const char *node,
    const struct netroute *place, struct err_text *ret)
{
    const struct netdiscard *discard = find_discard(s, place);
    if (discard != NULL && discard->proto != NET_PROTO && discard->type != discard_type(o))
        return err_text_format(ret,
            "the existing route has the type %s, and kar does not manage it",
            discard_type_text(discard->type));
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *is = &s->routes.v[i];
        if (is->proto != NET_PROTO && netroute_same_place(is, place) &&
            !is_described(s, o, node, is))
            return err_text_format(
                ret, "the existing route uses %s, and kar does not manage it", is->link);
    }
    return NULL;
}

static bool place_is_free(struct renderer *r, const struct object *o, const struct netroute *place)
{
    const struct netstate *s = r->host->actual;
    const char *rival = rival_route(s, o, r->host->node, place, &(struct err_text){{0}});
    if (rival == NULL)
        return true;
    return render_note(r, o, RENDER_BLOCKED, ERR_IN_USE,
        what("%s already has a route to %s with metric %u", r->host->node,
            object_text(o, "to", r->host->node), place->metric),
        rival,
        offer(fix("choose another metric, or delete the other route"),
            action_set("change-route-metric", o, "metric", value_int(free_metric(s, place)))));
}

static void borrow_link(struct renderer *r, const struct object *o, const char *link)
{
    const struct netif *l = netstate_link(r->host->actual, link);
    if (render_find(r, link) == NULL && l != NULL && !l->ours)
        render_borrow(r, o, link);
}

/* Those that work; where none does, those that will as soon as a cable is plugged in. */
static size_t take_hops(
    struct renderer *r, const struct object *o, struct found_hop *v, size_t n, struct netroute *ret)
{
    size_t taken = 0;
    for (enum hop_state s = HOP_WORKS; s <= HOP_NO_LINK && taken == 0; s++) {
        for (size_t i = 0; i < n; i++) {
            if (v[i].state != s)
                continue;
            borrow_link(r, o, v[i].to.link);
            if (taken++ > 0) {
                (void)netroute_add_hop(ret, &v[i].to);
                continue;
            }
            ret->via = v[i].to.via;
            ret->weight = v[i].to.weight;
            ret->onlink = v[i].to.onlink;
            memcpy(ret->link, v[i].to.link, sizeof(ret->link));
        }
    }
    return taken;
}

static bool render_discard(struct renderer *r, const struct object *o, const struct netroute *place)
{
    if (place->dst.ip.family == 6 && !render_needs(r, o, KF_IPV6))
        return false;
    VEC_PUSH(&r->out->discards, discard_at(place, discard_type(o)));
    VEC_PUSH(r->notes, ((struct render_note){.object = o->id, .outcome = RENDER_DONE}));
    return true;
}

static bool render_route(struct renderer *r, const struct object *o)
{
    const char *node = r->host->node;
    struct hop hops[HOPS_MAX];
    struct found_hop found[HOPS_MAX];
    struct netroute route;
    size_t n = hops_of(object_value(o, "via", node), hops);
    r->notes->live = true; /* the state of every link matters, also of ours */
    if (!place_of(o, node, &route) || !place_is_free(r, o, &route))
        return false;
    if (discard_type(o) != 0)
        return render_discard(r, o, &route);
    if (n == 0)
        return render_note(r, o, RENDER_BLOCKED, ERR_FIELD_MISSING,
            what("%s has no next hop on %s", TITLE_OF(o), node), why("next hops are set per node"),
            offer(fix("set via for %s", node), action_show(o)));
    bool works = false; /* one of them */
    for (size_t i = 0; i < n; i++) {
        found[i].hop = hops[i];
        find_hop(r, o, &found[i]);
        works |= found[i].state == HOP_WORKS;
    }
    for (size_t i = 0; i < n; i++)
        if (found[i].state != HOP_WORKS)
            say_hop(r, o, &found[i], works);
    if (take_hops(r, o, found, n, &route) == 0)
        return false;
    bool described = false; /* another program's route keeps the order of its hops */
    for (size_t i = 0; i < r->host->actual->routes.n; i++) {
        const struct netroute *is = &r->host->actual->routes.v[i];
        described |= is->proto != NET_PROTO && netroute_same_place(is, &route);
    }
    if (route.more_n > 0 && !described)
        netroute_sort_hops(&route);
    if (described) /* active also where the host's row replaces this one (render_hostrows.c) */
        VEC_PUSH(r->notes, ((struct render_note){.object = o->id, .outcome = RENDER_DONE}));
    if (!described || n == 1 || route.dst.ip.family == 4) /* else no single row equals it */
        VEC_PUSH(&r->out->routes, route);
    return true;
}

/* Without an address beside a next hop, the kernel would not take the route again. */
static bool is_reached(const struct renderer *r, const struct netroute *route)
{
    for (size_t i = 0; i <= route->more_n; i++) {
        const struct nethop h = netroute_hop(route, i);
        if (h.via.family != 0 && !h.onlink && !ip_is_link_local(&h.via) &&
            link_beside(r, &h.via, h.link).link == NULL)
            return false;
    }
    return true;
}

/* Its route as it is, unless another object wants to have it. */
static void preserve_route(struct renderer *r, const struct object *o)
{
    struct netroute place, other;
    const struct object *x;
    if (!place_of(o, r->host->node, &place))
        return;
    for (size_t i = 0; (x = intent_each_on(r->in, r->host->node, KIND_ROUTE, &i)) != NULL;)
        if (x != o && place_of(x, r->host->node, &other) && netroute_same_place(&other, &place))
            return;
    const struct netdiscard *discard = find_discard(r->host->actual, &place);
    if (discard != NULL && discard->proto == NET_PROTO)
        VEC_PUSH(&r->out->discards, discard_at(&place, discard->type));
    const struct netroute *is = netstate_route_at(r->host->actual, &place);
    if (is == NULL || !render_exists(r, is->link) || !is_reached(r, is))
        return;
    borrow_link(r, o, is->link);
    VEC_PUSH(&r->out->routes, *is);
    r->out->routes.v[r->out->routes.n - 1].owner = o->id;
}

/* --- against the live kernel --- */

/* Whether one of the routers is behind this interface. */
static bool leads_through(const struct here *h, const char *link)
{
    struct hop hops[HOPS_MAX];
    size_t n = hops_of(object_value(h->o, "via", h->node), hops);
    for (size_t i = 0; i < n; i++) {
        const struct netif *l = hops[i].link[0] ? here_link(h, hops[i].link) : NULL;
        if (l && strcmp(l->name, link) == 0)
            return true;
        for (size_t k = 0; k < h->actual->addrs.n; k++) {
            const struct netaddr *a = &h->actual->addrs.v[k];
            if (strcmp(a->link, link) == 0 && prefix_contains(&a->prefix, &hops[i].ip))
                return true;
        }
    }
    return false;
}

/* The answers to whoever administers the node may take another way from now on, and get nowhere. */
static void check_way_back(struct here *h, const struct netroute *place)
{
    for (size_t i = 0; i < h->actual->routes.n; i++) {
        const struct netroute *is = &h->actual->routes.v[i];
        if (prefix_cmp(&is->dst, &place->dst) == 0 && is->table == place->table &&
            is->metric > place->metric && is->proto != NET_PROTO && !leads_through(h, is->link))
            here_check_management(h, "/spec/metric", is->link,
                "the new route takes precedence over the route through this interface");
    }
    for (size_t i = 0; i < h->actual->addrs.n && place->table == TABLE_MAIN; i++) {
        const struct netaddr *a = &h->actual->addrs.v[i];
        if (place->dst.len > a->prefix.len && prefix_contains(&a->prefix, &place->dst.ip) &&
            !leads_through(h, a->link))
            here_check_management(
                h, "/spec/to", a->link, "the new route redirects part of this interface's subnet");
    }
}

static void check_self(struct here *h)
{
    struct hop hops[HOPS_MAX];
    char ip[IP_TEXT];
    size_t n = hops_of(object_value(h->o, "via", h->node), hops);
    for (size_t i = 0; i < n; i++) {
        const struct netaddr *a = map_get_str(&h->addresses, ip_format(&hops[i].ip, ip));
        if (a != NULL)
            here_refuse(h, "/spec/via", ERR_FIELD_CONFLICT,
                what("next hop %s of %s is %s itself", ip, TITLE_OF(h->o), h->node),
                why("%s has that address", a->link), fix("use the address of the router"));
    }
}

static void validate_route(struct here *h)
{
    struct netroute place;
    const char *to = object_text(h->o, "to", h->node);
    if (!place_of(h->o, h->node, &place))
        return;
    check_self(h);
    check_way_back(h, &place);
    const char *rival = rival_route(h->actual, h->o, h->node, &place, &(struct err_text){{0}});
    if (rival != NULL)
        here_refuse(h, "/spec/metric", ERR_IN_USE,
            what("%s already has a route to %s with metric %u", h->node, to, place.metric), rival,
            fix("choose another metric, or delete the existing route: ip route delete %s metric %u",
                to, place.metric));
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(ROUTE), .refuses = "… already has a route to … with metric …",
        .why = "the kernel allows one route per destination, table and metric, and kar does not replace routes of other programs"},
    {K(ROUTE), .refuses = "next hop … of … is … itself",
        .why = "a next hop must be another host"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_route = {
    .render = render_route,
    .preserve = preserve_route,
    .validate = validate_route,
    .texts = texts,
};
