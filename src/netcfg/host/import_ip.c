/* import_ip.c: the addresses, leases, gateways and routes of an import.
 *
 * What a DHCP server or a router advertisement provides is not copied: it is provided again. */
#include <linux/rtnetlink.h>
#include <string.h>

#include "intent/kinds/addresses.h"
#include "netcfg/host/floating.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/host/import_parts.h"
#include "netcfg/host/multipath.h"
#include "schema/hop.h"

static bool is_listed(const struct value *list, const char *text)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT) && strcmp(list->v[i]->s, text) == 0)
            return true;
    return false;
}

static void insert(struct value *spec, const char *field, const char *text, bool first)
{
    struct value *list = value_get(spec, field);
    if (!value_is(list, VALUE_LIST))
        list = value_set(spec, field, value_list());
    struct value *added = value_add(list, value_text(text));
    if (first) {
        memmove(&list->v[1], &list->v[0], (list->n - 1) * sizeof(struct value *));
        list->v[0] = added;
    }
}

/* The nth peer belongs to the nth address, so those with a peer come first. */
static void add_address(struct value *spec, const struct netaddr *a, const char *text)
{
    char peer[IP_TEXT];
    if (is_listed(value_get(spec, "address"), text))
        return;
    insert(spec, "address", text, a->peer.family != 0);
    if (a->peer.family != 0)
        insert(spec, "peer", ip_format(&a->peer, peer), true);
}

static bool is_lease(const struct netaddr *a)
{
    return netaddr_is_hosts(a) && a->dynamic && a->prefix.ip.family == 4;
}

static void import_static(
    struct importer *im, const struct netaddr *a, const char *text, struct value *spec)
{
    const char *subject = what("address %s of %s", text, a->link);
    enum address_origin origin = is_listed(value_get(spec, "address"), text)
                                     ? ADDRESS_STATIC
                                     : address_origin(&im->declared, im->s, a);
    bool dhcp = value_get_bool(spec, "dhcp", false);
    if (origin == ADDRESS_FLOATING ||
        (origin != ADDRESS_STATIC && im->host->static_addresses && dhcp))
        import_skip(im, a->link, subject,
            "the network manager does not configure it, so it may be a floating address; if it is "
            "static, add it to the object");
    else if (dhcp)
        import_omit(im, a->link, subject, "an interface has either DHCP or static addresses");
    else if (origin == ADDRESS_PROBABLY_FLOATING)
        (im->host->static_addresses ? import_skip : import_omit)(im, a->link, subject,
            "it looks like a floating address, such as keepalived's; if it is static, add it to "
            "the object");
    else
        add_address(spec, a, text);
    if (origin == ADDRESS_PROBABLY_STATIC && !dhcp)
        value_add(im->notes, value_printf("%s is imported as static; remove it from the document "
                                          "if it fails over to other hosts",
                                 subject));
}

static void import_address(
    struct importer *im, const struct netif *l, const struct netaddr *a, struct value *spec)
{
    char text[PREFIX_TEXT];
    struct err_text reason;
    const char *refusal = NULL;
    prefix_format(&a->prefix, text);
    if (netif_name(l, NA_MASTER)[0] != '\0')
        refusal = err_text_format(
            &reason, "the interface is a port of %s", netif_name(l, NA_MASTER));
    else if (a->dynamic && a->prefix.len == 128)
        refusal = "kar has no DHCPv6 client";
    else if (!a->dynamic && ip_is_link_local(&a->prefix.ip))
        refusal = "it is link-local";
    else if (!a->dynamic)
        import_static(im, a, text, spec);
    if (refusal != NULL)
        import_omit(im, l->name, what("address %s of %s", text, l->name), refusal);
}

void import_addresses(struct importer *im, const struct netif *l, struct value *spec)
{
    bool is_port = netif_name(l, NA_MASTER)[0] != '\0', dhcp = false;
    ROWS_OF_LINK(im->s->addrs, i, l->name)
    {
        dhcp |= !is_port && is_lease(&im->s->addrs.v[i]);
    }
    if (dhcp)
        value_set_bool(spec, "dhcp", true);
    ROWS_OF_LINK(im->s->addrs, i, l->name)
    {
        if (netaddr_is_hosts(&im->s->addrs.v[i]))
            import_address(im, l, &im->s->addrs.v[i], spec);
    }
}

/* --- routes --- */

static bool is_leased_default(const struct importer *im, const struct netroute *r)
{
    return r->dst.len == 0 && r->dst.ip.family == 4 && r->table == TABLE_MAIN &&
           value_get_bool(map_get_str(&im->specs, r->link), "dhcp", false);
}

/* dhclient's routes have the protocol "boot", and ifupdown2's gateways the protocol "kernel". */
static bool is_provided(const struct importer *im, const struct netroute *r)
{
    return r->proto == RTPROT_RA || r->proto == RTPROT_DHCP || r->proto == NET_PROTO_INTERIM ||
           r->expires_s != 0 || (r->proto == RTPROT_KERNEL && r->via.family == 0) ||
           is_leased_default(im, r);
}

/* Several default routes become route documents, whose metrics keep their order. */
static bool is_only_default(const struct netstate *s, const struct netroute *r)
{
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *o = &s->routes.v[i];
        if (o != r && (netroute_is_hosts(o) || strcmp(o->link, r->link) != 0) &&
            o->proto != RTPROT_RA && o->proto != NET_PROTO_INTERIM && o->dst.len == 0 &&
            o->table == TABLE_MAIN && o->dst.ip.family == r->dst.ip.family)
            return false;
    }
    return r->dst.len == 0 && r->table == TABLE_MAIN;
}

static bool is_in_subnet(const struct netstate *s, const struct netroute *r)
{
    ROWS_OF_LINK(s->addrs, i, r->link)
    {
        struct prefix subnet = netaddr_subnet(&s->addrs.v[i]);
        if (prefix_contains(&subnet, &r->via))
            return true;
    }
    return ip_is_link_local(&r->via);
}

/* Whether the spec's gateways have the route's metric, or can be given it. Metric 0 is none that
 * anybody chose, and kar's own serves for it. */
static bool fit_metric(struct value *spec, uint32_t metric)
{
    int64_t is = value_get_int(
        spec, "gateway_metric", GATEWAY_METRIC + value_get_int(spec, "tag", 0));
    if (metric == 0 || metric == is)
        return true;
    if (metric > INT32_MAX || value_get(spec, "gateway_metric") || value_get(spec, "gateway") ||
        value_get(spec, "gateway6"))
        return false;
    value_set_int(spec, "gateway_metric", metric);
    return true;
}

static bool import_gateway(struct importer *im, const struct netroute *r)
{
    struct value *spec = map_get_str(&im->specs, r->link);
    char text[IP_TEXT];
    if (r->via.family == 0 || r->more_n > 0 || !is_only_default(im->s, r) ||
        !value_get(spec, "address"))
        return false;
    const char *first = value_get_text(spec, "gateway");
    const char *field = r->via.family == 6 && !(first && strchr(first, ':')) ? "gateway6"
                                                                             : "gateway";
    const char *is = value_get_text(spec, field);
    ip_format(&r->via, text);
    if (is != NULL)
        return strcmp(is, text) == 0;
    /* 1024 is the kernel's default for IPv6. */
    if (!(r->via.family == 6 && r->metric == GATEWAY_METRIC) && !fit_metric(spec, r->metric))
        return false;
    value_set_text(spec, field, text);
    if (!is_in_subnet(im->s, r))
        value_set_bool(spec, "onlink", true);
    return true;
}

void import_add_route(struct importer *im, const struct netroute *place, struct value *spec)
{
    char dst[PREFIX_TEXT];
    value_set_text(spec, "to", prefix_format(&place->dst, dst));
    value_set_int(spec, "metric", place->metric != 0 ? place->metric : 1); /* kar's least */
    if (place->table != TABLE_MAIN)
        value_set_int(spec, "table", place->table);
    import_add_hashed(im, "route", what("%s %u %u", dst, place->table, place->metric),
        what("route to %s", dst), spec);
}

static void add_route(struct importer *im, const struct netroute *r)
{
    char dst[PREFIX_TEXT], text[HOP_TEXT];
    struct value *spec = value_map();
    value_set_text(spec, "to", prefix_format(&r->dst, dst));
    for (size_t i = 0; i <= r->more_n; i++) {
        struct nethop is = netroute_hop(r, i);
        struct hop hop = {.ip = is.via, .weight = is.weight != 0 ? is.weight : 1};
        memcpy(hop.link, is.link, sizeof(is.link));
        insert(spec, "via", hop_format(&hop, text), false);
    }
    import_add_route(im, r, spec);
}

static bool has_attribute(const struct netroute *r, unsigned type)
{
    struct rtattr a;
    for (size_t at = NLMSG_ALIGN(sizeof(struct rtmsg)); at + sizeof(a) <= r->message.n;) {
        memcpy(&a, &r->message.b[at], sizeof(a));
        if ((a.rta_type & NLA_TYPE_MASK) == type || a.rta_len < sizeof(a))
            return a.rta_len >= sizeof(a);
        at += RTA_ALIGN(a.rta_len);
    }
    return false;
}

/* Why no route document can stand for it; NULL: one can. */
static const char *route_refusal(const struct netroute *r)
{
    if (r->type != 0)
        return "it is not a unicast route";
    if (r->from.len != 0 || r->tos != 0)
        return "it selects packets by source or type of service";
    if (r->nexthop != 0)
        return "it uses a nexthop object";
    if (has_attribute(r, RTA_ENCAP))
        return "it encapsulates packets";
    if (r->immovable)
        return "it has too many next hops, or one of them is down";
    for (size_t i = 0; i <= r->more_n; i++) {
        struct nethop hop = netroute_hop(r, i);
        if (hop.via.family != 0 ? hop.via.family != r->dst.ip.family : r->more_n > 0)
            return "a next hop has no address of the destination's IP family";
        if (!ifname_valid(hop.link))
            return "kar does not accept the name of its interface";
    }
    return NULL;
}

static void omit_unread(struct importer *im)
{
    const struct link_dependents *u = &im->host->unread;
    if (u->daemon_routes > 0)
        import_skip(im, NULL,
            what("%zu route%s of a routing daemon", u->daemon_routes,
                u->daemon_routes == 1 ? "" : "s"),
            why("the daemon maintains them; to list them: ip route show table all proto %u",
                u->daemon_protocol));
}

/* Whether the kernel would choose the route's source address anyway. */
static bool is_only_source(const struct netstate *s, const struct netroute *r)
{
    size_t same = 0, others = r->more_n;
    ROWS_OF_LINK(s->addrs, i, r->link)
    {
        const struct netaddr *a = &s->addrs.v[i];
        if (a->prefix.ip.family == r->src.family && !a->secondary &&
            !ip_is_link_local(&a->prefix.ip))
            ++*(ip_cmp(&a->prefix.ip, &r->src) == 0 ? &same : &others);
    }
    return same > 0 && others == 0;
}

/* The routes of a lease keep their rank among the host's default routes. */
static void import_provided(struct importer *im, const struct netroute *r)
{
    char dst[PREFIX_TEXT];
    if (is_leased_default(im, r))
        (void)fit_metric(map_get_str(&im->specs, r->link),
            r->metric != 0 || is_only_default(im->s, r) ? r->metric : 1);
    else if ((r->proto == RTPROT_DHCP || r->proto == RTPROT_RA) && r->table != TABLE_MAIN)
        import_omit(im, r->link,
            what("route to %s in table %u", prefix_format(&r->dst, dst), r->table),
            "routes from DHCP and router advertisements go into the main table");
}

void import_routes(struct importer *im)
{
    char dst[PREFIX_TEXT], src[IP_TEXT];
    const struct netroute *last = NULL;
    omit_unread(im);
    for (size_t i = 0; i < im->s->entries.n; i++) {
        const struct netentry *entry = &im->s->entries.v[i];
        if (entry->type != ENTRY_RULE && !map_get_str(&im->left, entry->link))
            import_omit(im, entry->link, what("%s on %s", entry->text, entry->link),
                "kar has no objects for nexthops and static neighbours");
    }
    for (size_t i = 0; i < im->s->routes.n; i++) {
        const struct netroute *r = &im->s->routes.v[i];
        if (netroute_is_hosts(r))
            import_provided(im, r);
        if (!netroute_is_hosts(r) || is_provided(im, r) || map_get_str(&im->left, r->link))
            continue;
        const struct netroute whole = multipath_join(im->s, r);
        if (whole.more_n > r->more_n && last != NULL && netroute_same_place(last, r))
            continue; /* a further next hop */
        const char *refusal = route_refusal(&whole);
        prefix_format(&r->dst, dst);
        if (refusal == NULL && last != NULL && netroute_same_place(last, r))
            refusal = "another route has the same destination, table and metric";
        if (refusal != NULL) {
            import_omit(im, r->link, what("route to %s over %s", dst, r->link), refusal);
            continue;
        }
        last = r;
        if (r->src.family != 0 && !is_only_source(im->s, r))
            import_omit(im, r->link,
                what("source address %s of the route to %s", ip_format(&r->src, src), dst),
                "kar has no field for it");
        if (has_attribute(r, RTA_METRICS))
            import_omit(im, r->link, what("MTU and TCP options of the route to %s", dst),
                "kar has no field for them");
        if (!import_gateway(im, r))
            add_route(im, &whole);
    }
}

/* --- forwarding --- */

static bool is_forwarded_by_object(const struct import_host *host, const char *family)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(host->intent, host->node, -1, &i));)
        if (K_WITH_GATEWAY & 1u << o->kind &&
            is_listed(object_value(o, "forwarding", host->node), family))
            return true;
    return false;
}

/* The setting is host-wide, and goes into the first document that has an address. */
void import_forwarding(struct importer *im)
{
    struct value *spec = NULL;
    for (size_t i = 0; spec == NULL && i < im->docs->n; i++) {
        struct value *s = value_get(im->docs->v[i], "spec");
        spec = value_get(s, "address") || value_get_bool(s, "dhcp", false) ? s : NULL;
    }
    for (size_t i = 0; i < im->s->forwardings.n; i++) {
        unsigned version = im->s->forwardings.v[i].family;
        const char *family = version == 6 ? "ipv6" : "ipv4";
        if (im->s->forwardings.v[i].role != FORWARDING_HOST || im->s->forwardings.v[i].borrowed ||
            is_forwarded_by_object(im->host, family))
            continue;
        if (spec != NULL)
            insert(spec, "forwarding", family, false);
        else
            import_skip(im, NULL, what("IPv%u forwarding", version),
                "it is a field of an interface with an address, and none is imported");
    }
}
