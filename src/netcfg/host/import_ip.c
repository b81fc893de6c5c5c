/* import_ip.c: the addresses, leases, gateways and routes of an import.
 *
 * What a DHCP server or a router advertisement provides is not copied: it is provided again. */
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#include "base/crypto.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/host/import_parts.h"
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

/* The primary address of a subnet is the source of its packets. Rows are in ascending order. */
static bool has_lower_secondary(const struct netstate *s, const struct netaddr *a)
{
    for (const struct netaddr *o = s->addrs.v; !a->secondary && o < a; o++)
        if (o->secondary && strcmp(o->link, a->link) == 0 && o->prefix.len == a->prefix.len &&
            prefix_same_subnet(&o->prefix, &a->prefix))
            return true;
    return false;
}

static void import_address(
    struct importer *im, const struct netlink *l, const struct netaddr *a, struct value *spec)
{
    char text[PREFIX_TEXT];
    struct err_text reason;
    const char *refusal = NULL;
    prefix_format(&a->prefix, text);
    if (netlink_name(l, NA_MASTER)[0] != '\0')
        refusal = err_text_format(
            &reason, "the interface is a port of %s", netlink_name(l, NA_MASTER));
    else if (a->dynamic && a->prefix.len == 128)
        refusal = "kar has no DHCPv6 client";
    else if (!a->dynamic && value_get_bool(spec, "dhcp", false))
        refusal = "an interface has either DHCP or static addresses";
    else if (!a->dynamic && ip_is_link_local(&a->prefix.ip))
        refusal = "it is link-local";
    else if (!a->dynamic)
        add_address(spec, a, text);
    if (refusal != NULL)
        import_omit(im, l->name, what("address %s of %s", text, l->name), refusal);
    else if (has_lower_secondary(im->s, a))
        import_omit(im, l->name, what("the choice of %s as primary address", text),
            "after a reboot the lowest address of a subnet is the primary one");
}

void import_addresses(struct importer *im, const struct netlink *l, struct value *spec)
{
    bool is_port = netlink_name(l, NA_MASTER)[0] != '\0', dhcp = false;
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

/* dhclient's routes have the protocol "boot", and ifupdown2's gateways the protocol "kernel". */
static bool is_provided(const struct importer *im, const struct netroute *r)
{
    if (r->proto == RTPROT_RA || r->proto == RTPROT_DHCP || r->proto == NET_PROTO_INTERIM ||
        r->expires_s != 0 || (r->proto == RTPROT_KERNEL && r->via.family == 0))
        return true;
    return r->dst.len == 0 && r->dst.ip.family == 4 && r->table == TABLE_MAIN &&
           value_get_bool(map_get_str(&im->specs, r->link), "dhcp", false);
}

/* Several default routes become route documents, whose metrics keep their order. */
static bool is_only_default(const struct netstate *s, const struct netroute *r)
{
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *o = &s->routes.v[i];
        if (o != r && netroute_is_hosts(o) && o->proto != RTPROT_RA &&
            o->proto != NET_PROTO_INTERIM && o->dst.len == 0 && o->table == TABLE_MAIN &&
            o->dst.ip.family == r->dst.ip.family)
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
    value_set_text(spec, field, text);
    if (!is_in_subnet(im->s, r))
        value_set_bool(spec, "onlink", true);
    return true;
}

/* A name has 15 characters. This one is the same in every import: "route-" and a hash of the key.
 */
static void route_name(const struct netroute *r, char ret[IFNAME_BYTES])
{
    char dst[PREFIX_TEXT], key[PREFIX_TEXT + 32], hex[9];
    uint8_t hash[16];
    snprintf(key, sizeof(key), "%s %u %u", prefix_format(&r->dst, dst), r->table, r->metric);
    crypto_digest(hash, sizeof(hash), key, strlen(key));
    snprintf(ret, IFNAME_BYTES, "route-%s", hex_encode(hash, 4, hex));
}

static void add_route(struct importer *im, const struct netroute *r)
{
    char dst[PREFIX_TEXT], text[HOP_TEXT], name[IFNAME_BYTES];
    struct value *spec = value_map();
    value_set_text(spec, "to", prefix_format(&r->dst, dst));
    for (size_t i = 0; i <= r->more_n; i++) {
        struct nethop is = netroute_hop(r, i);
        struct hop hop = {.ip = is.via, .weight = is.weight != 0 ? is.weight : 1};
        memcpy(hop.link, is.link, sizeof(hop.link));
        insert(spec, "via", hop_format(&hop, text), false);
    }
    value_set_int(spec, "metric", r->metric != 0 ? r->metric : 1); /* kar's least */
    if (r->table != TABLE_MAIN)
        value_set_int(spec, "table", r->table);
    route_name(r, name);
    import_add(im, "route", name, spec);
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
    char dst[PREFIX_TEXT];
    if (u->discard_routes > 0)
        import_omit(im, NULL,
            what("blackhole or unreachable route to %s%s", prefix_format(&u->discard_dst, dst),
                u->discard_routes > 1 ? what(" and %zu more", u->discard_routes - 1) : ""),
            "kar's routes have a next hop or an interface");
    if (u->daemon_routes > 0)
        import_omit(im, NULL,
            what("%zu route%s of a routing daemon", u->daemon_routes,
                u->daemon_routes == 1 ? "" : "s"),
            why("the daemon maintains them; to list them: ip route show table all proto %u",
                u->daemon_protocol));
}

void import_routes(struct importer *im)
{
    char dst[PREFIX_TEXT], src[IP_TEXT];
    const struct netroute *last = NULL;
    omit_unread(im);
    for (size_t i = 0; i < im->s->entries.n; i++) {
        const struct netentry *entry = &im->s->entries.v[i];
        if (!map_get_str(&im->left, entry->link))
            import_omit(im, entry->link, what("%s on %s", entry->text, entry->link),
                "kar has no objects for policy rules, nexthops and static neighbours");
    }
    for (size_t i = 0; i < im->s->routes.n; i++) {
        const struct netroute *r = &im->s->routes.v[i];
        if (!netroute_is_hosts(r) || is_provided(im, r) || map_get_str(&im->left, r->link))
            continue;
        const char *refusal = route_refusal(r);
        prefix_format(&r->dst, dst);
        if (refusal == NULL && last != NULL && netroute_same_place(last, r))
            refusal = "another route or next hop has the same destination, table and metric";
        if (refusal != NULL) {
            import_omit(im, r->link, what("route to %s over %s", dst, r->link), refusal);
            continue;
        }
        last = r;
        if (r->src.family != 0)
            import_omit(im, r->link,
                what("source address %s of the route to %s", ip_format(&r->src, src), dst),
                "kar has no field for it");
        if (has_attribute(r, RTA_METRICS))
            import_omit(im, r->link, what("MTU and TCP options of the route to %s", dst),
                "kar has no field for them");
        if (!import_gateway(im, r))
            add_route(im, r);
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
        if (is_forwarded_by_object(im->host, family))
            continue;
        if (spec != NULL)
            insert(spec, "forwarding", family, false);
        else
            import_omit(im, NULL, what("IPv%u forwarding", version),
                "it is a field of an interface with an address, and none is imported");
    }
}
