/* row_neigh_nl.c: permanent neighbour entries over rtnetlink. */
#include <linux/neighbour.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

/* Only entries with kar's protocol are rows; the kernel keeps it when another program edits one. An
 * entry that is no longer permanent reads as one without a MAC address, and so is repaired. */
static bool neigh_decode(struct nlmsghdr *h, void *cached)
{
    struct neigh_row *ret = cached;
    struct nlattr *tb[NDA_MAX + 1];
    uint64_t proto = 0;
    if (nlmsg_parse(h, sizeof(struct ndmsg), tb, NDA_MAX, NULL) < 0)
        return false;
    const struct ndmsg *nd = nlmsg_data(h);
    if ((nd->ndm_family != AF_INET && nd->ndm_family != AF_INET6) ||
        !take_uint(tb[NDA_PROTOCOL], 1, &proto) || proto != NET_PROTO)
        return false;
    if ((nd->ndm_state & NUD_PERMANENT) && tb[NDA_LLADDR] != NULL &&
        nla_len(tb[NDA_LLADDR]) == (int)sizeof(ret->neigh.mac))
        memcpy(&ret->neigh.mac, nla_data(tb[NDA_LLADDR]), sizeof(ret->neigh.mac));
    ret->index = (uint32_t)nd->ndm_ifindex;
    return take_ip(tb[NDA_DST], &ret->neigh.ip);
}

static int neigh_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    struct nl_msg *m = message_new(RTM_GETNEIGH, 0);
    struct ndmsg nd = {.ndm_family = AF_UNSPEC};
    nlmsg_append(m, &nd, sizeof(nd), NLMSG_ALIGNTO);
    if (of != 0)
        nla_put_u32(m, NDA_IFINDEX, of);
    return rows_ask(k, ROW_NEIGH, of, m, e);
}

/* Entries that have a protocol, which none that the kernel learns has. */
static const struct sock_filter wakes[] = {
    BPF_STMT(BPF_LD | BPF_IMM, NLMSG_HDRLEN + sizeof(struct ndmsg)),
    BPF_STMT(BPF_LDX | BPF_IMM, NDA_PROTOCOL),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_NLATTR)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 1, 0),
    WAKE_UP,
};

static int neigh_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netneigh *n = &op->neigh;
    uint32_t index = row_link_index(op, &results[i]);
    if (index == 0)
        return 0;
    struct nl_msg *m = kop_adds(op) ? message_new(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE)
                                    : message_new(RTM_DELNEIGH, 0);
    struct ndmsg nd = {.ndm_family = n->ip.family == 4 ? AF_INET : AF_INET6,
        .ndm_ifindex = (int)index,
        .ndm_state = NUD_PERMANENT};
    nlmsg_append(m, &nd, sizeof(nd), NLMSG_ALIGNTO);
    put_ip(m, NDA_DST, NDA_DST, &n->ip);
    nla_put(m, NDA_LLADDR, sizeof(n->mac), n->mac.b);
    nla_put_u8(m, NDA_PROTOCOL, NET_PROTO);
    return request_add(k, m, i, kop_adds(op) ? NULL : row_is_gone, results, e);
}

const struct row_nl row_neigh_nl = {
    .bytes = sizeof(struct neigh_row),
    .list = neigh_list,
    .decode = neigh_decode,
    .groups = {RTNLGRP_NEIGH},
    .added = RTM_NEWNEIGH,
    .deleted = RTM_DELNEIGH,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .change = neigh_change,
};
