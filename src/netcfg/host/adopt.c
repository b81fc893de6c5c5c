/* adopt.c: from a live bridge, bond or VLAN interface to the spec of an object.
 *
 * Every field that the kernel tells is said, defaults too: what is said is kept so. Of the
 * addresses only the static ones are; a lease stays with the client that holds it. */
#include "netcfg/host/adopt.h"

#include <string.h>

#include "base/mem.h"
#include "netcfg/host/floating.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/state/netattr.h"
#include "netcfg/state/netvalue.h"
#include "rules/kinds/bond.h"

enum { CENTISECONDS = 100, TPID_8021AD = 0x88a8, PORTS_MTU_NONE = 0 };

bool adopt_may_be_uplink(const struct netif *l)
{
    bool hardware = l->kind == LINK_OTHER && l->kind_text[0] == '\0';
    bool of_container = l->kind == LINK_VETH && strncmp(l->name, "eth", strlen("eth")) == 0;
    return hardware || of_container || l->kind == LINK_VLAN || l->kind == LINK_BOND;
}

struct value *adopt_uplinks(const struct netstate *s, const struct netif *bridge)
{
    struct value *list = value_list();
    for (int pass = 0; pass < 2; pass++)
        for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
            if (adopt_may_be_uplink(l) && strcmp(netif_name(l, NA_MASTER), bridge->name) == 0 &&
                netattr_equal(NA_MAC, &l->attr[NA_MAC], &bridge->attr[NA_MAC]) == (pass == 0))
                value_add(list, value_text(l->name));
    return list;
}

/* What the kernel gives a bridge by itself: the smallest mtu of its ports. */
static uint64_t mtu_of_ports(const struct netstate *s, const struct netif *bridge)
{
    uint64_t mtu = PORTS_MTU_NONE;
    for (size_t i = 0; i < s->links.n; i++) {
        uint64_t of = netif_uint(&s->links.v[i], NA_MTU);
        if (strcmp(netif_name(&s->links.v[i], NA_MASTER), bridge->name) == 0 &&
            (mtu == PORTS_MTU_NONE || of < mtu))
            mtu = of;
    }
    return mtu;
}

static void add_uint(struct value *spec, const char *field, const struct netif *l, enum netattr a)
{
    if (netif_has(l, a))
        value_set_int(spec, field, (int64_t)l->attr[a].u);
}

void adopt_native_vlan(const struct netstate *s, const struct netif *bridge,
    const struct value *uplinks, struct value *spec)
{
    int vid = uplinks_common_native_vlan(s, uplinks);
    bool is_set = netif_uint(bridge, NA_BR_VLAN_FILTERING) != 0 && vid != NATIVE_VLAN_OTHER &&
                  vid != NATIVE_VLAN_DEFAULT;
    value_set(spec, "native_vlan", is_set ? value_int(vid) : NULL);
}

static void switch_spec(const struct netstate *s, const struct netif *l, struct value *spec)
{
    struct value *uplinks = adopt_uplinks(s, l);
    if (uplinks->n > 0)
        value_set(spec, "uplink", value_clone(uplinks->n == 1 ? uplinks->v[0] : uplinks));
    adopt_native_vlan(s, l, uplinks, spec);
    value_free(uplinks);
    value_set_bool(spec, "stp", netif_uint(l, NA_BR_STP) != 0);
    add_uint(spec, "stp_priority", l, NA_BR_PRIORITY);
    value_set_bool(spec, "vlan_filtering", netif_uint(l, NA_BR_VLAN_FILTERING) != 0);
    if (netif_has(l, NA_BR_AGEING))
        value_set_int(spec, "ageing_s", (int64_t)(l->attr[NA_BR_AGEING].u / CENTISECONDS));
    add_uint(spec, "mac_table_max", l, NA_BR_FDB_MAX_LEARNED);
    if (netif_has(l, NA_BR_MCAST_SNOOPING))
        value_set_bool(spec, "multicast_snooping", l->attr[NA_BR_MCAST_SNOOPING].u != 0);
    if (netif_uint(l, NA_BR_MCAST_QUERIER) != 0) /* older nodes cannot edit an object with it */
        value_set_bool(spec, "multicast_querier", true);
    if (netif_uint(l, NA_MTU) != mtu_of_ports(s, l))
        add_uint(spec, "mtu", l, NA_MTU);
}

static void vlan_spec(const struct netstate *s, const struct netif *l, struct value *spec)
{
    const struct netif *parent = netstate_link(s, netif_name(l, NA_PARENT));
    value_set_text(spec, "parent", netif_name(l, NA_PARENT));
    add_uint(spec, "tag", l, NA_VLAN_ID);
    value_set_text(
        spec, "protocol", netif_uint(l, NA_VLAN_PROTOCOL) == TPID_8021AD ? "802.1ad" : "802.1Q");
    if (!parent || netif_uint(l, NA_MTU) != netif_uint(parent, NA_MTU))
        add_uint(spec, "mtu", l, NA_MTU);
}

static void monitor_spec(const struct netif *l, struct value *spec)
{
    const union netval *targets = &l->attr[NA_BOND_ARP_TARGETS];
    if (netif_uint(l, NA_BOND_MIIMON) != 0)
        add_uint(spec, "miimon", l, NA_BOND_MIIMON);
    if (netif_uint(l, NA_BOND_UPDELAY) != 0)
        add_uint(spec, "updelay", l, NA_BOND_UPDELAY);
    if (netif_uint(l, NA_BOND_DOWNDELAY) != 0)
        add_uint(spec, "downdelay", l, NA_BOND_DOWNDELAY);
    if (netif_uint(l, NA_BOND_ARP_INTERVAL) == 0)
        return;
    add_uint(spec, "arp_interval", l, NA_BOND_ARP_INTERVAL);
    if (netif_has(l, NA_BOND_ARP_TARGETS) && netval_targets(targets) > 0)
        value_set(spec, "arp_ip_target", netval_to_value(NA_BOND_ARP_TARGETS, targets));
    value_set_text(spec, "arp_validate",
        netattr_word(NA_BOND_ARP_VALIDATE, netif_uint(l, NA_BOND_ARP_VALIDATE)));
}

/* What the mode has no use for, an object of that mode cannot say. */
static void bond_spec(const struct netstate *s, const struct netif *l, struct value *spec)
{
    static const struct {
        const char *field;
        enum netattr attr;
    } words[] = {
        {"hash_policy", NA_BOND_HASH_POLICY},
        {"lacp", NA_BOND_LACP_ACTIVE},
        {"lacp_rate", NA_BOND_LACP_RATE},
    };
    const char *mode = netattr_word(NA_BOND_MODE, netif_uint(l, NA_BOND_MODE));
    struct value *members = value_set(spec, "members", value_list());
    for (size_t i = 0; i < s->links.n; i++)
        if (strcmp(netif_name(&s->links.v[i], NA_MASTER), l->name) == 0)
            value_add(members, value_text(s->links.v[i].name));
    value_set_text(spec, "mode", mode);
    for (size_t i = 0; i < ARRAY_LEN(words); i++)
        if (bond_mode_has(mode, words[i].field) && netif_has(l, words[i].attr))
            value_set_text(
                spec, words[i].field, netattr_word(words[i].attr, l->attr[words[i].attr].u));
    if (bond_mode_has(mode, "min_links"))
        add_uint(spec, "min_links", l, NA_BOND_MIN_LINKS);
    monitor_spec(l, spec);
    if (bond_mode_has(mode, "primary") && netif_name(l, NA_BOND_PRIMARY)[0])
        value_set_text(spec, "primary", netif_name(l, NA_BOND_PRIMARY));
    add_uint(spec, "mtu", l, NA_MTU);
}

static void add_addresses(
    const struct netstate *s, const struct netif *l, const struct map *declared, struct value *spec)
{
    struct value *list = value_list();
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < s->addrs.n; i++)
        if (strcmp(s->addrs.v[i].link, l->name) == 0 && netaddr_is_static(&s->addrs.v[i]) &&
            address_origin(declared, s, &s->addrs.v[i]) <= ADDRESS_PROBABLY_STATIC)
            value_add(list, value_text(prefix_format(&s->addrs.v[i].prefix, text)));
    value_set(spec, "address", list->n ? list : NULL);
    if (!list->n)
        value_free(list);
}

struct value *adopt_document(
    const struct netstate *s, const struct netif *l, const struct map *declared)
{
    static const struct {
        enum linkkind of;
        const char *kind;
        void (*spec)(const struct netstate *s, const struct netif *l, struct value *spec);
    } rows[] = {
        {LINK_BRIDGE, "switch", switch_spec},
        {LINK_VLAN, "vlan", vlan_spec},
        {LINK_BOND, "bond", bond_spec},
    };
    size_t i = 0;
    while (i < ARRAY_LEN(rows) && rows[i].of != l->kind)
        i++;
    if (l->ours || netmark_alias(l->alias) || i == ARRAY_LEN(rows) || !ifname_valid(l->name))
        return NULL;
    struct value *doc = value_map(), *spec = value_map();
    value_set_text(doc, "kind", rows[i].kind);
    value_set_bool(spec, "adopt", true);
    rows[i].spec(s, l, spec);
    add_addresses(s, l, declared, spec);
    value_set(doc, "spec", spec);
    return doc;
}
