/* kernel_nl_forwarding.c: see netcfg/netlink/kernel_nl_forwarding.h. */
#include "netcfg/netlink/kernel_nl_forwarding.h"

#include <linux/netconf.h>
#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/host/adopt.h"
#include "netcfg/netlink/conf_linux.h"

/* --- notifications ---------------------------------------------------------------------------- */

/* A change has the index and at most one setting. */
enum {
    CHANGE_BYTES_MAX = sizeof(struct nlmsghdr) + sizeof(uint32_t) /* the padded family */ +
                       2 * (sizeof(struct nlattr) + sizeof(uint32_t))
};

const struct sock_filter netconf_wakes[NETCONF_WAKES] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_LEN, 0),
    BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, CHANGE_BYTES_MAX, 1, 0),
    WAKE_UP,
};

uint32_t netconf_changed_link(struct nlmsghdr *h)
{
    uint64_t index = 0;
    if (h->nlmsg_type == RTM_NEWNETCONF && h->nlmsg_len <= CHANGE_BYTES_MAX &&
        nlmsg_valid_hdr(h, sizeof(struct netconfmsg)))
        (void)take_uint(nlmsg_find_attr(h, sizeof(struct netconfmsg), NETCONFA_IFINDEX), 4, &index);
    return (uint32_t)index;
}

/* --- the host's links ------------------------------------------------------------------------- */

static bool is_in_vrf(const struct kernel_cache *c, const struct link_row *l)
{
    const struct link_row *master = kernel_cache_link(c, l->master_index);
    return master != NULL && master->link.kind == LINK_VRF;
}

static void add_link(const struct kernel_cache *c, uint32_t index, struct link_set *ret)
{
    const struct link_row *l = kernel_cache_link(c, index);
    if (l != NULL && !l->link.loopback && !is_in_vrf(c, l))
        link_set_add(ret, index);
}

static void add_links_with_ip(const struct kernel_cache *c, struct link_set *ret)
{
    struct netstate routes = {0};
    const char *name;
    for (size_t i = 0; i < c->rows[ROW_ADDR].n; i++) {
        const struct addr_row *a = (const void *)cached_at(&c->rows[ROW_ADDR], ROW_ADDR, i);
        if (a->addr.prefix.ip.family == 4 || !ip_is_link_local(&a->addr.prefix.ip))
            add_link(c, a->index, ret);
    }
    for (size_t i = 0; i < c->rows[ROW_ROUTE].n; i++) {
        const struct route_row *r = (const void *)cached_at(&c->rows[ROW_ROUTE], ROW_ROUTE, i);
        if (r->route.dst.len <= 1 && r->route.more_n > 0)
            row_nls[ROW_ROUTE]->name(c, r, NULL, &routes);
        else if (r->route.dst.len <= 1)
            add_link(c, r->index, ret);
    }
    for (const struct netroute *r = routes.routes.v; r < VEC_END(&routes.routes); r++)
        for (size_t i = 0; (name = row_link(ROW_ROUTE, r, i)) != NULL; i++)
            add_link(c, link_index(name), ret);
    for (const struct link_row *l = c->links.v; l < VEC_END(&c->links); l++)
        if (l->master_index == 0 && adopt_may_be_uplink(&l->link))
            add_link(c, l->link.index, ret);
    netstate_done(&routes);
}

int links_with_ip_find(struct kernel_nl *k, struct link_set *ret, struct err *e)
{
    int r = class_current(k, ROW_ADDR, e);
    if (r == 0)
        r = class_current(k, ROW_ROUTE, e);
    add_links_with_ip(&k->cache, ret);
    return r;
}

/* --- router advertisements -------------------------------------------------------------------- */

/* A link of another program may be waiting for its first advertisement. */
void advertisements_hold(const struct kernel_cache *c, struct link_set *ret)
{
    struct link_set of_host = {0};
    add_links_with_ip(c, &of_host);
    for (const struct link_row *l = c->links.v; l < VEC_END(&c->links); l++) {
        bool may_listen = l->link.ours ? link_set_has(&of_host, l->link.index)
                                       : l->master_index == 0 || is_in_vrf(c, l);
        if (may_listen && !l->link.loopback && conf_read(6, l->link.name, "accept_ra") == 1 &&
            conf_write(6, l->link.name, "accept_ra", 2) == 0)
            link_set_add(ret, l->link.index);
    }
    free(of_host.v);
}

static bool has_advertised_route(const struct kernel_cache *c, uint32_t index)
{
    for (size_t i = 0; i < c->rows[ROW_ROUTE].n; i++) {
        const struct route_row *r = (const void *)cached_at(&c->rows[ROW_ROUTE], ROW_ROUTE, i);
        if (r->index == index && r->route.proto == RTPROT_RA)
            return true;
    }
    return false;
}

void advertisements_release(const struct kernel_cache *c, struct link_set *held, bool forwards)
{
    for (size_t i = 0; i < held->n; i++) {
        const struct netif *l = &kernel_cache_link(c, held->v[i])->link;
        bool keeps = forwards &&
                     ((!l->ours && l->kind != LINK_BRIDGE) || has_advertised_route(c, l->index));
        if (!keeps)
            (void)conf_write(6, l->name, "accept_ra", 1);
    }
    free(held->v);
    *held = (struct link_set){0};
}
