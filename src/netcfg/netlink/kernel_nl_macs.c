/* kernel_nl_macs.c: see kernel_nl_macs.h.
 *
 * The adapter's cache has no learned entries: there may be a million, and they come and go by
 * themselves. Who asks for them gets them from the kernel each time. */
#include "netcfg/netlink/kernel_nl_macs.h"

#include <linux/neighbour.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl.h"

enum { DUMPS_MAX = 3 }; /* of a table that changes while it is read */

struct named { /* the last that was asked for: rows of a port come together */
    uint32_t index;
    char name[IF_NAMESIZE];
};

struct reading {
    uint32_t bridge; /* 0: every one */
    struct learned_macs *ret;
    struct { /* what tunnels know of addresses: the end that each is behind */
        struct fdb_row *v;
        size_t n, cap;
    } ends;
    struct named port, master;
};

/* false: the interface went meanwhile, and its addresses with it. */
static bool name_of(struct named *last, uint32_t index, char ret_name[IFNAME_BYTES])
{
    if (last->index != index) {
        last->index = 0;
        if (if_indextoname(index, last->name) == NULL)
            return false;
        last->index = index;
    }
    memcpy(ret_name, last->name, IFNAME_BYTES);
    return true;
}

static uint32_t uint_of(const struct nlattr *a, size_t n)
{
    uint32_t u = 0;
    uint16_t half;
    if (a == NULL || nla_len(a) < (int)n)
        return 0;
    if (n == sizeof(u)) {
        memcpy(&u, nla_data(a), sizeof(u));
        return u;
    }
    memcpy(&half, nla_data(a), sizeof(half));
    return half;
}

/* In clock ticks of user space (nda_cacheinfo.ndm_used). */
static uint32_t idle_of(const struct nlattr *a)
{
    struct nda_cacheinfo info;
    long ticks = sysconf(_SC_CLK_TCK);
    if (a == NULL || nla_len(a) < (int)sizeof(info) || ticks <= 0)
        return 0;
    memcpy(&info, nla_data(a), sizeof(info));
    return info.ndm_used / (uint32_t)ticks;
}

static void take_end(struct reading *r, struct nlmsghdr *h)
{
    struct fdb_row row;
    if (r->ends.n < LEARNED_MACS_MAX && (fdb_decode(h, true, &row) || fdb_decode(h, false, &row)) &&
        mac_is_unicast(&row.fdb.mac))
        VEC_PUSH(&r->ends, row);
}

static void take_mac(void *ctx, struct nlmsghdr *h)
{
    struct reading *r = ctx;
    struct nlattr *tb[NDA_MAX + 1];
    struct learned_mac m = {0};
    if (h->nlmsg_type != RTM_NEWNEIGH ||
        nlmsg_parse(h, sizeof(struct ndmsg), tb, NDA_MAX, NULL) < 0)
        return;
    const struct ndmsg *nd = nlmsg_data(h);
    uint32_t bridge = uint_of(tb[NDA_MASTER], 4);
    if (bridge == 0 && tb[NDA_DST] != NULL) {
        take_end(r, h);
        return;
    }
    bool is_own = (nd->ndm_state & (NUD_PERMANENT | NUD_NOARP)) && !(nd->ndm_flags & NTF_STICKY);
    if (nd->ndm_family != AF_BRIDGE || is_own || bridge == 0 ||
        (r->bridge != 0 && bridge != r->bridge) || tb[NDA_LLADDR] == NULL ||
        nla_len(tb[NDA_LLADDR]) != (int)sizeof(m.mac.b) || r->ret->n >= LEARNED_MACS_MAX)
        return;
    memcpy(m.mac.b, nla_data(tb[NDA_LLADDR]), sizeof(m.mac.b));
    m.vlan = (uint16_t)uint_of(tb[NDA_VLAN], 2);
    m.idle_s = idle_of(tb[NDA_CACHEINFO]);
    m.port_index = (uint32_t)nd->ndm_ifindex;
    if (name_of(&r->port, m.port_index, m.port) && name_of(&r->master, bridge, m.bridge))
        VEC_PUSH(r->ret, m);
}

/* --- which end of a tunnel an address is behind ----------------------------------------------- */

static int end_cmp(const void *a, const void *b)
{
    const struct fdb_row *x = a, *y = b;
    int c = memcmp(&x->fdb.mac, &y->fdb.mac, sizeof(x->fdb.mac));
    return c != 0 ? c : (x->index > y->index) - (x->index < y->index);
}

static void ends_join(struct reading *r)
{
    if (r->ends.n > 1)
        qsort(r->ends.v, r->ends.n, sizeof(*r->ends.v), end_cmp);
    for (size_t i = 0; r->ends.n > 0 && i < r->ret->n; i++) {
        struct learned_mac *m = &r->ret->v[i];
        struct fdb_row key = {.index = m->port_index, .fdb.mac = m->mac};
        const struct fdb_row *end = bsearch(
            &key, r->ends.v, r->ends.n, sizeof(*r->ends.v), end_cmp);
        if (end != NULL)
            m->end = end->fdb.dst;
    }
}

/* A Geneve or gretap port has one remote endpoint. */
static void remotes_join(const struct kernel_cache *c, struct learned_macs *macs)
{
    for (size_t i = 0; i < macs->n; i++) {
        const struct link_row *port = kernel_cache_link(c, macs->v[i].port_index);
        if (port != NULL && port->link.ours && port->link.kind != LINK_VXLAN &&
            netif_has(&port->link, NA_VX_REMOTE))
            macs->v[i].end = port->link.attr[NA_VX_REMOTE].ip;
    }
}

static int mac_cmp(const void *a, const void *b)
{
    const struct learned_mac *x = a, *y = b;
    int c = strverscmp(x->bridge, y->bridge);
    c = c != 0 ? c : strverscmp(x->port, y->port);
    return c != 0 ? c : memcmp(&x->mac, &y->mac, sizeof(x->mac));
}

int kernel_nl_macs(
    struct kernel *k, const struct netif *bridge, struct learned_macs *ret, struct err *e)
{
    struct reading reading = {.bridge = bridge ? bridge->index : 0, .ret = ret};
    int r = -ERR_BUSY;
    *ret = (struct learned_macs){0};
    for (int i = 0; i < DUMPS_MAX && r == -ERR_BUSY; i++) {
        ret->n = reading.ends.n = 0;
        r = dump_ask((struct kernel_nl *)k, fdb_dump_message(0), take_mac, &reading, e);
    }
    if (r == 0 || r == -ERR_BUSY)
        ends_join(&reading);
    free(reading.ends.v);
    if (r < 0 && r != -ERR_BUSY) {
        free(ret->v);
        return r;
    }
    remotes_join(&((struct kernel_nl *)k)->cache, ret);
    if (ret->n > 1)
        qsort(ret->v, ret->n, sizeof(*ret->v), mac_cmp);
    return 0;
}

/* --- neighbours ------------------------------------------------------------------------------- */

static void take_neighbour(void *ctx, struct nlmsghdr *h)
{
    struct neighbours *ret = ctx;
    struct nlattr *tb[NDA_MAX + 1];
    struct neighbour n = {0};
    if (h->nlmsg_type != RTM_NEWNEIGH ||
        nlmsg_parse(h, sizeof(struct ndmsg), tb, NDA_MAX, NULL) < 0)
        return;
    const struct ndmsg *nd = nlmsg_data(h);
    int bytes = nd->ndm_family == AF_INET ? 4 : 16;
    bool valid = nd->ndm_flags & NTF_EXT_LEARNED ||
                 nd->ndm_state &
                     (NUD_REACHABLE | NUD_STALE | NUD_DELAY | NUD_PROBE | NUD_PERMANENT);
    if ((nd->ndm_family != AF_INET && nd->ndm_family != AF_INET6) || !valid ||
        tb[NDA_DST] == NULL || nla_len(tb[NDA_DST]) != bytes || tb[NDA_LLADDR] == NULL ||
        nla_len(tb[NDA_LLADDR]) != (int)sizeof(n.mac.b) || ret->n >= NEIGHBOURS_MAX)
        return;
    n.ip.family = nd->ndm_family == AF_INET ? 4 : 6;
    memcpy(n.ip.b, nla_data(tb[NDA_DST]), (size_t)bytes);
    memcpy(n.mac.b, nla_data(tb[NDA_LLADDR]), sizeof(n.mac.b));
    if (mac_is_unicast(&n.mac) && if_indextoname((unsigned)nd->ndm_ifindex, n.link) != NULL)
        VEC_PUSH(ret, n);
}

int kernel_nl_neighbours(struct kernel *k, struct neighbours *ret, struct err *e)
{
    struct ndmsg nd = {.ndm_family = AF_UNSPEC};
    int r = -ERR_BUSY;
    *ret = (struct neighbours){0};
    for (int i = 0; i < DUMPS_MAX && r == -ERR_BUSY; i++) {
        struct nl_msg *m = message_new(RTM_GETNEIGH, 0);
        nlmsg_append(m, &nd, sizeof(nd), NLMSG_ALIGNTO);
        ret->n = 0;
        r = dump_ask((struct kernel_nl *)k, m, take_neighbour, ret, e);
    }
    if (r == 0 || r == -ERR_BUSY) /* what changed meanwhile is looked for again by who asks again */
        return 0;
    free(ret->v);
    return r;
}
