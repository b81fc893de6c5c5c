/* row_tunable_nl.c: the sysctls of routers' interfaces, through /proc/sys. rtnetlink announces
 * changes of forwarding and rp_filter; the others are found by the next dump. */
#include <errno.h>
#include <linux/netconf.h>

#include "base/map.h"
#include "base/mem.h"
#include "netcfg/netlink/conf_linux.h"
#include "netcfg/netlink/kernel_nl_row.h"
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

static int tunable_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    struct map routers = MAP_INIT;
    int initial[TUNABLES];
    (void)of, (void)e;
    for (size_t i = 0; i < c->links.n; i++)
        if (c->links.v[i].link.kind == LINK_VRF || netif_is_service_link(&c->links.v[i].link))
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

/* A change has the index and one setting; the messages of a new link have all. */
enum {
    ONE_SETTING = sizeof(struct nlmsghdr) + sizeof(uint32_t) /* the padded family */ +
                  2 * (sizeof(struct nlattr) + sizeof(uint32_t))
};

static const struct sock_filter wakes[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_LEN, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ONE_SETTING, 0, 1),
    WAKE_UP,
};

static bool tunable_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    uint64_t index;
    if (!nlmsg_valid_hdr(h, sizeof(struct netconfmsg)) ||
        !take_uint(nlmsg_find_attr(h, sizeof(struct netconfmsg), NETCONFA_IFINDEX), 4, &index))
        return false;
    for (size_t i = 0; i < c->rows[ROW_TUNABLE].n; i++)
        if (cached_at(&c->rows[ROW_TUNABLE], ROW_TUNABLE, i)->index == index)
            return c->dirty[ROW_TUNABLE] = true;
    return false;
}

/* A link without IPv6 has nothing to set. */
static int tunable_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct tunable_info *info = &tunable_infos[op->tunable.id];
    int value = kop_adds(op) ? op->tunable.value : conf_read(info->family, "default", info->name);
    (void)e;
    k->cache.dirty[ROW_TUNABLE] = true;
    /* An inherited rp_filter follows `default`, without a notification, until it is written. */
    bool pins = kop_adds(op) && op->tunable.id == TUNABLE_RP_FILTER;
    if (row_link_index(op, &results[i]) == 0 || value < 0 ||
        (!pins && conf_read(info->family, op->row.link, info->name) == value))
        return 0;
    int failed = conf_write(info->family, op->row.link, info->name, (unsigned)value);
    if (failed != 0 && failed != ENOENT)
        kop_result_set(&results[i], failed, "cannot write to /proc/sys/net");
    return 0;
}

const struct row_nl row_tunable_nl = {
    .bytes = sizeof(struct tunable_row),
    .list = tunable_list,
    .decode_many = rows_none_listed,
    .in_doubt = rows_never_in_doubt,
    .groups = {RTNLGRP_IPV4_NETCONF},
    .added = RTM_NEWNETCONF,
    .deleted = RTM_DELNETCONF,
    .poll = tunable_poll,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .event = tunable_event,
    .change = tunable_change,
};
