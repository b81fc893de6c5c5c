/* guest_network.c: see rules/kinds/guest_network.h. */
#include "rules/kinds/guest_network.h"

#include <ctype.h>
#include <string.h>

#include "base/domain.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_forward.h"

#define FIELD_AT(name) what("/spec/%s", name)

/* A default that is written out counts as unset. */
static bool sets(const struct object *o, const char *name)
{
    const struct field *f = schema_field(schema_kinds[o->kind].fields, name);
    const struct value *v = value_get(o->spec, name);
    return v && !(f && value_equal(v, f->otherwise_value));
}

/* --- combinations of fields ------------------------------------------------------------------- */

static void refuse_beside_subnet(struct rules *r)
{
    static const char ON_A_VLAN[] = "for guests on a network that has a router, set dhcp_range and "
                                    "dhcp_gateway instead of subnet and nat";
    static const struct {
        const char *field, *why, *fix;
    } excluded[] = {
        {"uplink", "every node would be the gateway of the uplink's network", ON_A_VLAN},
        {"adopt", "another program decides the addresses and ports of that bridge", ON_A_VLAN},
        {"vlan_filtering", "the subnet is one untagged network", ON_A_VLAN},
        {"dhcp_gateway", "the host is the gateway of the subnet", ON_A_VLAN},
        {"address"},
        {"address_pool"},
        {"dhcp"},
        {"gateway"},
        {"gateway6"},
        {"mac", "the gateway has the same MAC address on every node"},
    };
    for (size_t i = 0; i < ARRAY_LEN(excluded); i++)
        if (sets(r->o, excluded[i].field))
            rule_refuse(r, FIELD_AT(excluded[i].field), ERR_FIELD_CONFLICT,
                what("%s has both a subnet and %s", TITLE_OF(r->o), excluded[i].field),
                excluded[i].why ? excluded[i].why : "the host has the first address of the subnet",
                excluded[i].fix ? fix("%s", excluded[i].fix)
                                : fix("remove the field %s", excluded[i].field));
}

static void require(struct rules *r, const char *field, bool is_met, const char *other)
{
    if (!is_met && sets(r->o, field))
        rule_refuse(r, FIELD_AT(field), ERR_FIELD_CONFLICT,
            what("%s has %s without %s", TITLE_OF(r->o), field, other),
            why("the field %s would have no effect", field),
            fix("set %s too, or remove %s", other, field));
}

void rule_guest_network(struct rules *r)
{
    const struct object *o = r->o;
    bool has_range = value_get(o->spec, "dhcp_range") != NULL;
    bool leases = has_range || (switch_has_subnet(o) && overlay_subnet(o, 4, &(struct prefix){0}));
    const char *source = o->kind == KIND_SWITCH ? "an IPv4 subnet or dhcp_range" : "dhcp_range";
    require(r, "lease_s", leases, source);
    require(r, "leases_per_port", leases, source);
    require(r, "static_leases", leases, source);
    if (o->kind != KIND_SWITCH) {
        require(r, "dhcp_range", overlay_is_routed(o), "a router");
        return;
    }
    if (switch_has_subnet(o))
        refuse_beside_subnet(r);
    require(r, "nat_interfaces", switch_has_nat(o), "nat");
    require(r, "reach_nodes", switch_has_nat(o), "nat");
    require(r, "forwards", switch_has_nat(o), "nat");
    require(r, "dhcp_dns", has_range || switch_has_subnet(o), "a subnet or dhcp_range");
    require(r, "dhcp_gateway", has_range || switch_has_subnet(o), "dhcp_range");
    require(r, "dhcp_vlan", has_range, "dhcp_range");
    require(r, "dhcp_vlan", !has_range || object_bool(o, "vlan_filtering", NULL), "vlan_filtering");
}

/* --- the range -------------------------------------------------------------------------------- */

static void refuse_range(struct rules *r, const char *field, const char *why_, const char *fix_)
{
    rule_refuse(r, FIELD_AT(field), ERR_FIELD_RANGE,
        what("the DHCP settings of %s are invalid", TITLE_OF(r->o)), why_,
        offer(fix("%s", fix_), action_explain(r->o->kind, field)));
}

static bool is_host_of(const struct prefix *subnet, const struct ip *ip)
{
    return prefix_contains(subnet, ip) && !prefix_is_edge(subnet, ip);
}

static void check_site(struct rules *r, const struct address_pool *range)
{
    static const char BEGIN[] = "write the range as FIRST-LAST/LENGTH, with addresses that no "
                                "other machine and no other DHCP server uses";
    const char *gateway = value_get_text(r->o->spec, "dhcp_gateway");
    struct ip ip, servers[GUEST_DNS_SERVERS_MAX];
    if (address_pool_size(range) < 2)
        refuse_range(r, "dhcp_range", "the server takes the first address, so none is left", BEGIN);
    if (gateway && !(guest_router_address(r->o, &ip) && is_host_of(&range->subnet, &ip)))
        refuse_range(r, "dhcp_gateway",
            why("the gateway %s is not a host of the range's subnet", gateway),
            "correct the gateway, or the prefix length of the range");
    else if (gateway && address_pool_has(range, &ip))
        refuse_range(r, "dhcp_range", why("the range contains the gateway %s", gateway), BEGIN);
    for (size_t i = 0, n = guest_dns_servers(r->o, servers); i < n; i++)
        if (servers[i].family != 4)
            refuse_range(r, "dhcp_dns", "DHCP can announce only IPv4 name servers",
                "remove the IPv6 address");
}

void rule_dhcp_range(struct rules *r)
{
    const struct value *servers = value_get(r->o->spec, "dhcp_dns");
    struct address_pool range;
    struct prefix subnet = {{0}};
    if (servers && servers->n > GUEST_DNS_SERVERS_MAX)
        refuse_range(r, "dhcp_dns",
            why("guests get at most %d name servers", GUEST_DNS_SERVERS_MAX),
            "remove some of them");
    if (r->o->kind == KIND_SWITCH && lease_range_of(r->o, &range) &&
        object_uint(r->o, "ageing_s", NULL) == 0)
        refuse_range(r, "ageing_s", "a switch that learns no MAC addresses can grant no leases",
            "set ageing_s above 0");
    if (!dhcp_range_field(r->o, &range))
        return;
    if (range.first.family != 4)
        refuse_range(r, "dhcp_range", "DHCP is for IPv4 only; IPv6 guests use SLAAC",
            "give a range of IPv4 addresses");
    else if (address_pool_size(&range) > LEASE_RANGE_MAX)
        refuse_range(r, "dhcp_range",
            why("the range has %u addresses, and the limit is %d", address_pool_size(&range),
                LEASE_RANGE_MAX),
            "write a smaller range as FIRST-LAST/LENGTH");
    else if (switch_has_service_link(r->o))
        check_site(r, &range);
    else if (!overlay_subnet(r->o, 4, &subnet) || !is_host_of(&subnet, &range.first) ||
             !is_host_of(&subnet, &range.last))
        refuse_range(r, "dhcp_range", "the range is not a part of the IPv4 subnet",
            "give a subnet, and a range within it");
}

void rule_dhcp_range_overlap(struct rules *r)
{
    const struct object *o;
    struct address_pool own, other;
    if (!switch_has_service_link(r->o) || !lease_range_of(r->o, &own))
        return;
    for (size_t i = 0; (o = intent_each(r->in, KIND_SWITCH, &i));) {
        const struct subject *s = rules_subject(r, &o->id);
        if (ID_EQ(&o->id, &r->o->id) || (s && s > r->s) || !lease_range_of(o, &other) ||
            !(address_pool_has(&own, &other.first) || address_pool_has(&other, &own.first)))
            continue;
        rule_refuse(r, "/spec/dhcp_range", ERR_ADDRESS_TAKEN,
            what("the DHCP ranges of %s and %s overlap", TITLE_OF(r->o), TITLE_OF(o)),
            why("each switch has its own leases, so two guests could get the same address"),
            offer(fix("put one switch on all nodes of the network, or choose another range"),
                action_show(OTHER(r, o))));
    }
}

/* --- static leases ---------------------------------------------------------------------------- */

static bool is_repeated(struct map *seen, char type, const void *p, size_t n)
{
    uint8_t key[1 + DOMAIN_LABEL_MAX] = {(uint8_t)type};
    for (size_t i = 0; i < n && i < DOMAIN_LABEL_MAX; i++)
        key[1 + i] = type == 'n' ? (uint8_t)tolower(((const uint8_t *)p)[i])
                                 : ((const uint8_t *)p)[i];
    return map_set(seen, key, sizeof(key), seen) != NULL;
}

/* Why it cannot work; NULL: it can. */
static const char *lease_fault(
    const struct object *o, const struct static_lease *l, struct map *seen)
{
    struct prefix server;
    struct ip router;
    if (!guest_server_address(o, 4, &server))
        return NULL; /* rule_guest_network */
    if (!is_host_of(&server, &l->address))
        return "the address is not that of a host in the IPv4 subnet";
    if (ip_cmp(&l->address, &server.ip) == 0 ||
        (guest_router_address(o, &router) && ip_cmp(&l->address, &router) == 0))
        return "the address is that of the gateway or the DHCP server";
    if (l->name[0] && !host_name_valid(l->name))
        return "a host name has only letters, digits and inner hyphens";
    if (is_repeated(seen, 'm', &l->mac, sizeof(l->mac)))
        return "an earlier entry has the same MAC address";
    if (is_repeated(seen, 'a', &l->address, sizeof(l->address)))
        return "an earlier entry has the same IP address";
    if (l->name[0] && is_repeated(seen, 'n', l->name, strlen(l->name)))
        return "an earlier entry has the same name";
    return NULL;
}

static void refuse_lease(struct rules *r, size_t index, const char *why_)
{
    rule_refuse(r, what("/spec/static_leases/%zu", index), ERR_FIELD_CONFLICT,
        what("static lease %zu of %s is invalid", index + 1, TITLE_OF(r->o)), why_,
        offer(fix("correct or remove the entry"), action_explain(r->o->kind, "static_leases")));
}

void rule_static_leases(struct rules *r)
{
    const struct value *list = value_get(r->o->spec, "static_leases");
    struct map seen = MAP_INIT;
    struct static_lease l;
    const char *fault;
    if (list && list->n > STATIC_LEASES_MAX)
        refuse_lease(r, STATIC_LEASES_MAX, why("the limit is %d entries", STATIC_LEASES_MAX));
    for (size_t i = 0; static_leases_each(r->o, &i, &l);)
        if ((fault = lease_fault(r->o, &l, &seen)))
            refuse_lease(r, l.index, fault);
    map_done(&seen);
}

/* --- forwards and isolation ------------------------------------------------------------------- */

void rule_switch_forwards(struct rules *r)
{
    struct router_forward f;
    size_t refused = SIZE_MAX;
    for (size_t i = 0; switch_has_nat(r->o) && router_each_forward(r->o, &i, &f);) {
        if (f.index == refused || switch_forward_resolve(r->o, &f))
            continue;
        refused = f.index;
        rule_refuse(r, what("/spec/forwards/%zu", f.index), ERR_REF_UNKNOWN,
            what("forward %zu of %s leads to no guest", f.index + 1, TITLE_OF(r->o)),
            f.to_name[0] ? why("no static lease has the name %s; any guest could claim the name of "
                               "another lease",
                               f.to_name)
                         : why("%s is not a guest's address in a subnet of the switch",
                               ip_format(&f.to, (char[IP_TEXT]){0})),
            offer(f.to_name[0] ? fix("keep the lease of %s first, which makes it static; to end "
                                     "that lease, remove the forward first",
                                     f.to_name)
                               : fix("use the address of a guest"),
                action_call(NULL, "dhcp.leases", "network", r->o->name)));
    }
}

void rule_isolate_nodes(struct rules *r)
{
    const struct object *o = r->o;
    if (object_bool(o, "isolate", NULL) && !nodes_is_local(&o->nodes) &&
        (value_get(o->spec, "uplink") || object_bool(o, "adopt", NULL)) &&
        !value_get(o->spec, "firewall"))
        rule_warn(r, "/spec/isolate", ERR_FIELD_CONFLICT,
            what("%s isolates only the guests of each node from each other", TITLE_OF(o)),
            why("guests of different nodes still reach each other through the uplink"),
            fix("also give the switch a firewall that admits only other sources"));
}
