/* row_fdb_nl.c: forwarding entries of VXLAN devices over rtnetlink. */
#include <arpa/inet.h>
#include <linux/neighbour.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { FDB_DEVICES_MAX = 16, VIA_ANY = INT32_MAX };

/* --- reading ---------------------------------------------------------------------------------- */

/* The reconciler's entries are static; the others were learned, by the kernel or by gossip. Both
 * are of the device itself and lead to a VTEP. */
bool fdb_decode(struct nlmsghdr *h, bool learned, struct fdb_row *ret)
{
    struct nlattr *tb[NDA_MAX + 1];
    uint64_t u;
    memset(ret, 0, sizeof(*ret));
    if (nlmsg_parse(h, sizeof(struct ndmsg), tb, NDA_MAX, NULL) < 0)
        return false;
    const struct ndmsg *nd = nlmsg_data(h);
    bool fixed = (nd->ndm_state & (NUD_PERMANENT | NUD_NOARP)) != 0;
    if (nd->ndm_family != AF_BRIDGE || !(nd->ndm_flags & NTF_SELF) || fixed == learned ||
        tb[NDA_LLADDR] == NULL || nla_len(tb[NDA_LLADDR]) != 6 ||
        !take_ip(tb[NDA_DST], &ret->fdb.dst))
        return false;
    ret->index = (uint32_t)nd->ndm_ifindex;
    memcpy(ret->fdb.mac.b, nla_data(tb[NDA_LLADDR]), 6);
    if (take_uint(tb[NDA_PORT], 2, &u))
        ret->fdb.port = ntohs((uint16_t)u);
    if (take_uint(tb[NDA_VNI], 4, &u))
        ret->fdb.vni = (uint32_t)u;
    if (ip_is_wireguard_address(&ret->fdb.dst))
        ret->fdb.via = take_uint(tb[NDA_IFINDEX], 4, &u) ? (uint32_t)u : VIA_ANY;
    return true;
}

/* Ours are sticky, so that no guest can take the address over. The bridge repeats each one for the
 * VLANs of the port; those copies are no rows. */
static bool bridge_entry_decode(struct nlmsghdr *h, struct fdb_row *ret)
{
    struct nlattr *tb[NDA_MAX + 1];
    memset(ret, 0, sizeof(*ret));
    if (nlmsg_parse(h, sizeof(struct ndmsg), tb, NDA_MAX, NULL) < 0)
        return false;
    const struct ndmsg *nd = nlmsg_data(h);
    if (nd->ndm_family != AF_BRIDGE || nd->ndm_state != NUD_NOARP ||
        (nd->ndm_flags & (NTF_STICKY | NTF_EXT_LEARNED)) != NTF_STICKY || tb[NDA_MASTER] == NULL ||
        tb[NDA_VLAN] != NULL || tb[NDA_LLADDR] == NULL || nla_len(tb[NDA_LLADDR]) != 6)
        return false;
    ret->index = (uint32_t)nd->ndm_ifindex;
    memcpy(ret->fdb.mac.b, nla_data(tb[NDA_LLADDR]), 6);
    return true;
}

static bool static_decode(struct nlmsghdr *h, void *cached)
{
    return fdb_decode(h, false, cached) || bridge_entry_decode(h, cached);
}

/* A bridge may have learned 100,000 addresses: with few tunnels each is asked by itself, and with
 * none nothing is asked. */
static int fdb_dump(struct kernel_nl *k, struct err *e)
{
    uint32_t devices[FDB_DEVICES_MAX];
    size_t n = 0;
    for (size_t i = 0; i < k->cache.links.n; i++)
        if (k->cache.links.v[i].link.kind == LINK_VXLAN) {
            if (n == FDB_DEVICES_MAX)
                return rows_ask(k, ROW_FDB, 0, fdb_dump_message(0), e);
            devices[n++] = k->cache.links.v[i].link.index;
        }
    int r = 0;
    for (size_t i = 0; i < n && r == 0; i++)
        r = rows_ask(k, ROW_FDB, devices[i], fdb_dump_message(devices[i]), e);
    return r;
}

static int fdb_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    if (of == 0)
        return fdb_dump(k, e);
    return kernel_cache_link(&k->cache, of)->link.kind == LINK_VXLAN
               ? rows_ask(k, ROW_FDB, of, fdb_dump_message(of), e)
               : 0;
}

/* Static entries of a device itself, and sticky ones of a bridge. */
static const struct sock_filter wakes[] = {
    WAKE_LOAD(BPF_B, ndmsg, ndm_family),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_BRIDGE, 0, 5),
    WAKE_LOAD(BPF_B, ndmsg, ndm_flags),
    BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, NTF_SELF | NTF_STICKY, 0, 3),
    WAKE_LOAD(BPF_H, ndmsg, ndm_state),
    BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, WAKE_U16(NUD_PERMANENT | NUD_NOARP), 0, 1),
    WAKE_UP,
};

/* A unicast address has one destination: a new one takes the former's place. */
static bool fdb_replaces(const void *announced, const void *cached)
{
    const struct netfdb *a = announced, *b = cached;
    if (!mac_is_unicast(&a->mac))
        return netfdb_cmp(a, b) == 0;
    return memcmp(&a->mac, &b->mac, sizeof(a->mac)) == 0 && !a->dst.family == !b->dst.family;
}

/* An entry of an encrypted tunnel that is not bound to the tunnel's parent could send in the clear.
 * It keeps its `via`, so it differs from the wanted one and is deleted. */
static void fdb_name(const struct kernel_cache *c, const void *cached, const struct link_set *of,
    struct netstate *ret)
{
    const struct fdb_row *from = cached;
    const struct link_row *device = kernel_cache_link(c, from->index);
    struct netfdb f = from->fdb;
    if (device == NULL || !link_set_covers(of, from->index))
        return;
    memcpy(f.link, device->link.name, sizeof(f.link));
    if (f.via == device->link.parent_index)
        f.via = 0;
    VEC_PUSH(&ret->fdb, f);
}

/* --- changes ---------------------------------------------------------------------------------- */

struct nl_msg *fdb_dump_message(uint32_t index)
{
    struct nl_msg *m = message_new(RTM_GETNEIGH, 0);
    struct ndmsg nd = {.ndm_family = AF_BRIDGE, .ndm_ifindex = (int)index};
    nlmsg_append(m, &nd, sizeof(nd), NLMSG_ALIGNTO);
    return m;
}

static struct nl_msg *fdb_message(
    uint32_t index, const struct netfdb *f, uint16_t type, uint16_t flags)
{
    struct nl_msg *m = message_new(type, flags);
    struct ndmsg nd = {.ndm_family = AF_BRIDGE,
        .ndm_ifindex = (int)index,
        .ndm_flags = NTF_SELF,
        .ndm_state = NUD_NOARP | NUD_PERMANENT};
    if (f->dst.family == 0) {
        nd.ndm_flags = type == RTM_NEWNEIGH ? NTF_MASTER | NTF_STICKY : NTF_MASTER;
        nd.ndm_state = NUD_NOARP;
    }
    nlmsg_append(m, &nd, sizeof(nd), NLMSG_ALIGNTO);
    nla_put(m, NDA_LLADDR, sizeof(f->mac), f->mac.b);
    if (f->dst.family != 0)
        put_ip(m, NDA_DST, NDA_DST, &f->dst);
    /* IFLA_VXLAN_LINK does not apply to forwarding entries. */
    if (ip_is_wireguard_address(&f->dst) && (type == RTM_NEWNEIGH || f->via == 0))
        nla_put_u32(m, NDA_IFINDEX, link_index(WIREGUARD_LINK));
    else if (f->via != 0 && f->via != VIA_ANY)
        nla_put_u32(m, NDA_IFINDEX, f->via);
    if (f->port != 0)
        nla_put_u16(m, NDA_PORT, htons(f->port));
    if (f->vni != 0)
        nla_put_u32(m, NDA_VNI, f->vni);
    return m;
}

/* The kernel's own entry for a group names the underlay; without that, ours would be a second one
 * and every broadcast would be sent twice. */
static int group_link_put(struct kernel_nl *k, struct nl_msg *m, uint32_t index, struct err *e)
{
    int r = request_flush(k, e);
    if (r == 0)
        r = links_refresh(k, e);
    const struct link_row *device = r == 0 ? kernel_cache_link(&k->cache, index) : NULL;
    if (device != NULL && device->link.parent_index != 0)
        nla_put_u32(m, NDA_IFINDEX, device->link.parent_index);
    return r;
}

static int fdb_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netfdb *f = &op->fdb;
    bool add = op->type == KOP_FDB_ADD;
    /* Several ends of one (all-zero or group) address stand beside each other; RFC 7348 §4.2. */
    uint16_t flags = NLM_F_CREATE | (mac_is_unicast(&f->mac) ? NLM_F_REPLACE : NLM_F_APPEND);
    uint32_t index = row_link_index(op, &results[i]);
    if (index == 0)
        return 0;
    struct nl_msg *m = fdb_message(index, f, add ? RTM_NEWNEIGH : RTM_DELNEIGH, add ? flags : 0);
    int r = ip_is_multicast(&f->dst) ? group_link_put(k, m, index, e) : 0;
    if (r != 0) {
        nlmsg_free(m);
        return r;
    }
    return request_add(k, m, i, add ? NULL : row_is_gone, results, e);
}

/* What a tunnel learned of ends that a run of deletions took from it. */
struct forgetting {
    const struct kop *ops;
    const struct kop_result *results;
    size_t n, first; /* the tunnel is the one of this operation */
    uint32_t index;
    struct {
        struct fdb_row *v;
        size_t n, cap;
    } rows;
};

static bool takes_an_end(const struct forgetting *g, size_t i)
{
    return g->results[i].code == 0 && !mac_is_unicast(&g->ops[i].fdb.mac) &&
           strcmp(g->ops[i].fdb.link, g->ops[g->first].fdb.link) == 0;
}

static void forget_message(void *ctx, struct nlmsghdr *h)
{
    struct forgetting *g = ctx;
    struct fdb_row row;
    if (h->nlmsg_type != RTM_NEWNEIGH || !fdb_decode(h, true, &row) || row.index != g->index ||
        ((const struct ndmsg *)nlmsg_data(h))->ndm_flags & NTF_EXT_LEARNED)
        return;
    for (size_t i = g->first; i < g->n; i++)
        if (ip_cmp(&g->ops[i].fdb.dst, &row.fdb.dst) == 0 && takes_an_end(g, i)) {
            VEC_PUSH(&g->rows, row);
            return;
        }
}

/* The list need not be whole: what is learned meanwhile is learned from ends that are there. */
static int forget_of_one(
    struct kernel_nl *k, struct forgetting *g, struct kop_result *results, struct err *e)
{
    int r = dump_ask(k, fdb_dump_message(g->index), forget_message, g, e);
    if (r == -ERR_BUSY)
        r = 0;
    for (size_t i = 0; i < g->rows.n && r == 0; i++)
        r = request_add(k, fdb_message(g->index, &g->rows.v[i].fdb, RTM_DELNEIGH, 0), g->first,
            row_is_gone, results, e);
    free(g->rows.v);
    return r == 0 ? request_flush(k, e) : r;
}

/* What was learned of ends that these operations deleted is deleted, too. */
static int fdb_forget(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    int r = 0;
    for (size_t i = 0; i < n && r == 0 && !kop_adds(ops); i++) {
        struct forgetting g = {.ops = ops, .results = results, .n = n, .first = i};
        bool todo = takes_an_end(&g, i);
        for (size_t j = 0; j < i && todo; j++)
            todo = !takes_an_end(&g, j); /* its tunnel was listed for that one */
        g.index = todo ? link_index(ops[i].fdb.link) : 0;
        if (g.index != 0)
            r = forget_of_one(k, &g, results, e);
    }
    return r;
}

const struct row_nl row_fdb_nl = {
    .bytes = sizeof(struct fdb_row),
    .list = fdb_list,
    .decode = static_decode,
    .name = fdb_name,
    .groups = {RTNLGRP_NEIGH},
    .added = RTM_NEWNEIGH,
    .deleted = RTM_DELNEIGH,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .replaces = fdb_replaces,
    .change = fdb_change,
    .after = fdb_forget,
};
