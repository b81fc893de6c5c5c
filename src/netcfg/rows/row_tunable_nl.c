/* row_tunable_nl.c: the sysctls of kar's interfaces for guests, through /proc/sys. rtnetlink
 * announces changes of forwarding and rp_filter; the others are found by the next dump. */
#include <errno.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "intent/kinds/router.h"
#include "netcfg/netlink/conf_linux.h"
#include "netcfg/netlink/kernel_nl_forwarding.h"
#include "netcfg/rows/tunables.h"
#include "netcfg/state/veth.h"

static void read_link(const struct netif *l, const int initial[TUNABLES], struct row_list *ret)
{
    for (size_t id = 0; id < TUNABLES; id++) {
        int value = conf_read(tunable_infos[id].family, l->name, tunable_infos[id].name);
        struct tunable_row row = {.index = l->index,
            .tunable = {
                .id = (uint8_t)id, .value = (uint8_t)value, .initial = (uint8_t)initial[id]}};
        if (value >= 0)
            row_list_push(ret, &row, sizeof(row));
    }
}

/* Whether the links of its owner have such sysctls. */
static bool serves_guests(const struct netif *l)
{
    const struct mac gateway = gateway_mac_of(&l->owner);
    return l->kind == LINK_VRF || netif_is_service_link(l) ||
           (l->ours && memcmp(&l->attr[NA_MAC].mac, &gateway, sizeof(gateway)) == 0);
}

static int tunable_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    struct map routers = MAP_INIT;
    int initial[TUNABLES];
    (void)of, (void)e;
    for (size_t i = 0; i < c->links.n; i++)
        if (serves_guests(&c->links.v[i].link))
            map_set(&routers, c->links.v[i].link.owner.b, ID_BYTES, c);
    for (size_t id = 0; id < TUNABLES && routers.n > 0; id++)
        initial[id] = conf_read(tunable_infos[id].family, "default", tunable_infos[id].name);
    for (size_t i = 0; i < c->links.n && routers.n > 0; i++) {
        const struct netif *l = &c->links.v[i].link;
        const struct link_row *master = kernel_cache_link(c, c->links.v[i].master_index);
        if (l->ours && ((master != NULL && master->link.kind == LINK_VRF) ||
                           map_get(&routers, l->owner.b, ID_BYTES) != NULL))
            read_link(l, initial, &c->rows[ROW_TUNABLE]);
    }
    map_done(&routers);
    return 0;
}

static int tunable_poll(struct kernel_nl *k, struct err *e)
{
    k->cache.rows[ROW_TUNABLE].n = 0;
    return tunable_list(k, 0, e);
}

static bool tunable_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    uint32_t index = netconf_changed_link(h);
    for (size_t i = 0; i < c->rows[ROW_TUNABLE].n; i++)
        if (cached_at(&c->rows[ROW_TUNABLE], ROW_TUNABLE, i)->index == index)
            return c->dirty[ROW_TUNABLE] = true;
    return false;
}

/* A link without IPv6 has nothing to set. */
static void tunable_write(const struct kop *op, struct kop_result *ret)
{
    const struct tunable_info *info = &tunable_infos[op->tunable.id];
    int value = kop_adds(op) ? op->tunable.value : conf_read(info->family, "default", info->name);
    /* An inherited rp_filter follows `default`, without a notification, until it is written. */
    bool pins = kop_adds(op) && op->tunable.id == TUNABLE_RP_FILTER;
    if (row_link_index(op, ret) == 0 || value < 0 ||
        (!pins && conf_read(info->family, op->row.link, info->name) == value))
        return;
    int failed = conf_write(info->family, op->row.link, info->name, (unsigned)value);
    if (failed != 0 && failed != ENOENT)
        kop_result_set(ret, failed, "cannot write to /proc/sys/net");
}

static int tunable_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    (void)e;
    k->cache.dirty[ROW_TUNABLE] = true;
    if (op->tunable.id != TUNABLE_ROUTER6)
        tunable_write(op, &results[i]);
    return 0;
}

/* One hold of the advertisements serves all gateways. */
static int tunable_after(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    struct link_set held = {0};
    bool holds = false;
    (void)e;
    for (size_t i = 0; i < n; i++) {
        if (ops[i].tunable.id != TUNABLE_ROUTER6)
            continue;
        if (!holds)
            advertisements_hold(&k->cache, &held);
        holds = true;
        tunable_write(&ops[i], &results[i]);
    }
    advertisements_release(&k->cache, &held, false);
    return 0;
}

const struct row_nl row_tunable_nl = {
    .bytes = sizeof(struct tunable_row),
    .list = tunable_list,
    .decode_many = rows_none_listed,
    .in_doubt = rows_never_in_doubt,
    .groups = {RTNLGRP_IPV4_NETCONF, RTNLGRP_IPV6_NETCONF},
    .added = RTM_NEWNETCONF,
    .deleted = RTM_DELNETCONF,
    .poll = tunable_poll,
    .wakes = netconf_wakes,
    .wakes_n = NETCONF_WAKES,
    .event = tunable_event,
    .change = tunable_change,
    .after = tunable_after,
};
