/* kernel_nl_list.c: lists of one class of rows, of the whole host or of a few links.
 *
 * The kernel filters addresses, forwarding entries and VLANs by their link
 * (NETLINK_GET_STRICT_CHK). Of routes it does, too, but it goes through all of them for each link
 * and each protocol: they are listed as a whole, and only when one was announced or may have
 * changed unannounced. */
#include <errno.h>
#include <linux/if_bridge.h>
#include <linux/if_link.h>
#include <linux/neighbour.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl.h"

enum { DUMP_TRIES = 10, FDB_DEVICES_MAX = 16 };

struct dump_target {
    struct kernel_cache *cache;
    enum netclass class;
    uint32_t of; /* 0: all links */
};

/* A kernel that does not filter says more than it was asked. */
static void dump_message(void *ctx, struct nlmsghdr *h)
{
    struct dump_target *t = ctx;
    if (t->of == 0 || message_link_index(h) == t->of)
        kernel_cache_dumped(t->cache, t->class, h);
}

static int dump_class_once(
    struct kernel_nl *k, enum netclass class, uint32_t of, struct nl_msg *m, struct err *e)
{
    struct dump_target t = {&k->cache, class, of};
    return dump_ask(k, m, dump_message, &t, e);
}

struct nl_msg *link_dump_message(bool with_stats)
{
    struct nl_msg *m = message_link(RTM_GETLINK, 0, 0);
    if (!with_stats)
        nla_put_u32(m, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
    return m;
}

/* --- classes ---------------------------------------------------------------------------------- */

/* A bridge may have learned 100,000 addresses: with few tunnels each is asked by itself, and with
 * none nothing is asked. */
static int fdb_dump(struct kernel_nl *k, struct err *e)
{
    uint32_t devices[FDB_DEVICES_MAX];
    size_t n = 0;
    for (size_t i = 0; i < k->cache.links.n; i++)
        if (k->cache.links.v[i].link.kind == LINK_VXLAN) {
            if (n == FDB_DEVICES_MAX)
                return dump_class_once(k, CLASS_FDB, 0, fdb_dump_message(0), e);
            devices[n++] = k->cache.links.v[i].link.index;
        }
    int r = 0;
    for (size_t i = 0; i < n && r == 0; i++)
        r = dump_class_once(k, CLASS_FDB, devices[i], fdb_dump_message(devices[i]), e);
    return r;
}

static int addrs_dump(struct kernel_nl *k, uint32_t of, struct err *e)
{
    int r = 0;
    for (int six = 0; six <= (k->features.has[KF_IPV6] ? 1 : 0) && r == 0; six++) {
        struct ifaddrmsg ifa = {.ifa_family = six ? AF_INET6 : AF_INET, .ifa_index = of};
        struct nl_msg *m = message_new(RTM_GETADDR, 0);
        nlmsg_append(m, &ifa, sizeof(ifa), NLMSG_ALIGNTO);
        r = dump_class_once(k, CLASS_ADDR, of, m, e);
    }
    return r;
}

static int vlans_dump(struct kernel_nl *k, struct err *e)
{
    struct nl_msg *m = message_new(RTM_GETLINK, 0);
    struct ifinfomsg ifi = {.ifi_family = AF_BRIDGE};
    nlmsg_append(m, &ifi, sizeof(ifi), NLMSG_ALIGNTO);
    nla_put_u32(m, IFLA_EXT_MASK, RTEXT_FILTER_BRVLAN_COMPRESSED);
    return dump_class_once(k, CLASS_VLAN, 0, m, e);
}

/* That list of ports cannot be had of one port. */
static int vlans_dump_of(struct kernel_nl *k, uint32_t of, struct err *e)
{
    struct nl_msg *m = message_new(RTM_GETVLAN, 0);
    struct br_vlan_msg bvm = {.family = AF_BRIDGE, .ifindex = of};
    nlmsg_append(m, &bvm, sizeof(bvm), NLMSG_ALIGNTO);
    return dump_class_once(k, CLASS_VLAN, of, m, e);
}

/* The kernel filters by one protocol at a time. */
static int routes_dump(struct kernel_nl *k, uint8_t family, struct err *e)
{
    int r = 0;
    for (size_t i = 0; i < ROUTE_PROTOCOLS && r == 0; i++) {
        if (family == AF_INET && route_protocols[i] == RTPROT_RA)
            continue;
        struct rtmsg rt = {.rtm_family = family, .rtm_protocol = route_protocols[i]};
        struct nl_msg *m = message_new(RTM_GETROUTE, 0);
        nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
        r = dump_class_once(k, CLASS_ROUTE, 0, m, e);
    }
    return r;
}

static int class_dump(struct kernel_nl *k, enum netclass class, struct err *e)
{
    int r;
    switch (class) {
    case CLASS_ADDR:
        return addrs_dump(k, 0, e);
    case CLASS_FDB:
        return fdb_dump(k, e);
    case CLASS_VLAN:
        return k->features.has[KF_BR_VLAN_FILTERING] ? vlans_dump(k, e) : 0;
    default:
        r = routes_dump(k, AF_INET, e);
        return r == 0 && k->features.has[KF_IPV6] ? routes_dump(k, AF_INET6, e) : r;
    }
}

static int class_dump_of(struct kernel_nl *k, enum netclass class, uint32_t of, struct err *e)
{
    const struct link_row *row = kernel_cache_link(&k->cache, of);
    if (row == NULL)
        return 0;
    switch (class) {
    case CLASS_ADDR:
        return addrs_dump(k, of, e);
    case CLASS_FDB:
        return row->link.kind == LINK_VXLAN ? dump_class_once(k, class, of, fdb_dump_message(of), e)
                                            : 0;
    default:
        return k->features.has[KF_BR_VLAN_FILTERING] &&
                       (row->link.kind == LINK_BRIDGE || row->master_index != 0)
                   ? vlans_dump_of(k, of, e)
                   : 0;
    }
}

/* --- until they are whole --------------------------------------------------------------------- */

static int class_list(
    struct kernel_nl *k, enum netclass class, const struct link_set *of, struct err *e)
{
    kernel_cache_dump_begin(&k->cache, class);
    if (of == NULL)
        return class_dump(k, class, e);
    int r = 0;
    for (size_t i = 0; i < of->n && r == 0; i++)
        r = class_dump_of(k, class, of->v[i], e);
    return r;
}

int links_list(struct kernel_nl *k, bool with_stats, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    struct link_rows before = c->links;
    int r = -ERR_BUSY;
    c->links = (struct link_rows){0};
    c->again[CLASS_LINK].n = 0;
    for (int i = 0; i < DUMP_TRIES && r == -ERR_BUSY; i++) {
        kernel_cache_dump_begin(c, CLASS_LINK);
        r = dump_class_once(k, CLASS_LINK, 0, link_dump_message(with_stats), e);
    }
    c->dirty[CLASS_LINK] = r != 0;
    bool differ = kernel_cache_relisted(c, &before);
    free(before.v);
    return r == 0 ? differ : r;
}

static int class_refresh(struct kernel_nl *k, enum netclass class, struct err *e)
{
    int r = -ERR_BUSY;
    k->cache.again[class].n = 0;
    k->cache.moved.any = true; /* which rows differ is not looked at */
    for (int i = 0; i < DUMP_TRIES && r == -ERR_BUSY; i++)
        r = class_list_whole(k, class, NULL, class_list, e);
    k->cache.dirty[class] = r != 0;
    return r < 0 ? r : 0;
}

/* `of` may be the marks themselves. */
int class_refresh_of(
    struct kernel_nl *k, enum netclass class, const struct link_set *of, struct err *e)
{
    struct link_set *again = &k->cache.again[class], left = {0};
    int r = -ERR_BUSY;
    for (int i = 0; i < DUMP_TRIES && r == -ERR_BUSY; i++)
        r = class_list_whole(k, class, of, class_list, e);
    if (r < 0) {
        k->cache.dirty[class] = true;
        return r;
    }
    for (size_t i = 0; i < again->n; i++)
        if (r != 0 || !link_set_has(of, again->v[i]))
            link_set_add(&left, again->v[i]);
    free(again->v);
    *again = left;
    return 0;
}

int class_current(struct kernel_nl *k, enum netclass class, struct err *e)
{
    if (class == CLASS_ROUTE && !k->cache.dirty[class]) {
        k->cache.dirty[class] = kernel_cache_routes_in_doubt(&k->cache);
        k->cache.again[class].n = 0;
    }
    if (!k->cache.dirty[class] && k->cache.again[class].n > 0)
        (void)class_refresh_of(k, class, &k->cache.again[class], e);
    return k->cache.dirty[class] ? class_refresh(k, class, e) : 0;
}
