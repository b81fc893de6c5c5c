/* learning_message.c: see learning_message.h.
 *
 * The entries that are written are neither static nor tagged with kar's protocol, so they are no
 * rows of the reconciler and do not wake it. */
#include "kard/learning_message.h"

#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#include "netcfg/rows/table.h"

struct head {
    struct nlmsghdr netlink;
    struct ndmsg nd;
};

struct attribute {
    const uint8_t *p; /* NULL: absent */
    size_t n;
};

static void attributes_read(const uint8_t *p, size_t n, struct attribute ret[NDA_MAX + 1])
{
    struct nlattr a;
    for (size_t at = 0; at + sizeof(a) <= n; at += NLMSG_ALIGN(a.nla_len)) {
        memcpy(&a, p + at, sizeof(a));
        if (a.nla_len < sizeof(a) || a.nla_len > n - at)
            return;
        if (a.nla_type <= NDA_MAX)
            ret[a.nla_type] = (struct attribute){p + at + sizeof(a), a.nla_len - sizeof(a)};
    }
}

static bool take(const struct attribute *a, void *ret, size_t n)
{
    if (a->p == NULL || a->n != n)
        return false;
    memcpy(ret, a->p, n);
    return true;
}

static bool read_neighbour(
    const struct ndmsg *nd, const struct attribute *tb, struct table_entry *ret)
{
    uint8_t protocol = 0;
    (void)take(&tb[NDA_PROTOCOL], &protocol, sizeof(protocol));
    ret->table = TABLE_OF_NEIGHBOURS;
    if (protocol == NET_PROTO)
        ret->origin = ORIGIN_STATIC;
    else if (nd->ndm_flags & NTF_EXT_LEARNED && nd->ndm_state == NUD_NOARP)
        ret->origin = ORIGIN_EXTERNAL;
    return ret->ip.family != 0 && !(nd->ndm_flags & NTF_PROXY);
}

static bool read_forwarding(
    const struct ndmsg *nd, const struct attribute *tb, struct table_entry *ret)
{
    bool of_bridge = take(&tb[NDA_MASTER], &ret->master, sizeof(ret->master));
    ret->table = of_bridge ? TABLE_OF_BRIDGE : TABLE_OF_TUNNEL;
    if (of_bridge && nd->ndm_state & NUD_PERMANENT)
        ret->origin = ORIGIN_HOST;
    else if (nd->ndm_state & (NUD_PERMANENT | NUD_NOARP))
        ret->origin = of_bridge && nd->ndm_flags & NTF_EXT_LEARNED ? ORIGIN_MIXED : ORIGIN_STATIC;
    else if (nd->ndm_flags & NTF_EXT_LEARNED && !tb[NDA_PORT].p && !tb[NDA_VNI].p)
        ret->origin = ORIGIN_EXTERNAL;
    return mac_is_unicast(&ret->mac) && !tb[NDA_VLAN].p && (of_bridge || ret->ip.family != 0);
}

bool learning_message_read(const uint8_t *p, size_t n, struct table_entry *ret)
{
    struct head h;
    struct attribute tb[NDA_MAX + 1] = {{0}};
    if (n < sizeof(h))
        return false;
    memcpy(&h, p, sizeof(h));
    if (h.netlink.nlmsg_type != RTM_NEWNEIGH && h.netlink.nlmsg_type != RTM_DELNEIGH)
        return false;
    attributes_read(p + sizeof(h), n - sizeof(h), tb);
    *ret = (struct table_entry){
        .link = (uint32_t)h.nd.ndm_ifindex, .deleted = h.netlink.nlmsg_type == RTM_DELNEIGH};
    (void)take(&tb[NDA_LLADDR], ret->mac.b, sizeof(ret->mac.b));
    if (take(&tb[NDA_DST], ret->ip.b, 4))
        ret->ip.family = 4;
    else if (take(&tb[NDA_DST], ret->ip.b, sizeof(ret->ip.b)))
        ret->ip.family = 6;
    if (h.nd.ndm_family == AF_BRIDGE)
        return read_forwarding(&h.nd, tb, ret);
    return (h.nd.ndm_family == AF_INET || h.nd.ndm_family == AF_INET6) &&
           read_neighbour(&h.nd, tb, ret);
}

static void put(struct buf *b, uint16_t type, const void *p, size_t n)
{
    static const uint8_t padding[NLA_ALIGNTO];
    const struct nlattr a = {.nla_len = (uint16_t)(sizeof(a) + n), .nla_type = type};
    buf_add(b, &a, sizeof(a));
    buf_add(b, p, n);
    buf_add(b, padding, NLMSG_ALIGN(n) - n);
}

/* Sets the length of the message that begins at `start`. */
static void finish(struct buf *b, size_t start)
{
    uint32_t n = (uint32_t)(b->n - start);
    memcpy(b->p + start, &n, sizeof(n));
}

void learning_message_write(const struct table_entry *x, uint32_t sequence, struct buf *ret)
{
    bool neighbour = x->table == TABLE_OF_NEIGHBOURS;
    struct head h = {
        .netlink = {.nlmsg_type = x->deleted ? RTM_DELNEIGH : RTM_NEWNEIGH,
            .nlmsg_flags = NLM_F_REQUEST | (x->deleted ? 0 : NLM_F_CREATE | NLM_F_REPLACE),
            .nlmsg_seq = sequence},
        .nd = {.ndm_family = AF_BRIDGE, .ndm_ifindex = (int)x->link, .ndm_state = NUD_REACHABLE},
    };
    size_t start = ret->n;
    if (neighbour) {
        h.nd.ndm_family = x->ip.family == 4 ? AF_INET : AF_INET6;
        h.nd.ndm_state = NUD_NOARP;
    } else {
        h.nd.ndm_flags = x->table == TABLE_OF_BRIDGE ? NTF_MASTER : NTF_SELF;
    }
    h.nd.ndm_flags |= x->deleted ? 0 : NTF_EXT_LEARNED;
    buf_add(ret, &h, sizeof(h));
    if (!neighbour || !x->deleted)
        put(ret, NDA_LLADDR, x->mac.b, sizeof(x->mac.b));
    if (x->ip.family != 0)
        put(ret, NDA_DST, x->ip.b, ip_bits(&x->ip) / 8);
    if (x->underlay != 0)
        put(ret, NDA_IFINDEX, &x->underlay, sizeof(x->underlay));
    finish(ret, start);
}

void learning_message_dump(uint32_t bridge, bool neighbours, uint32_t sequence, struct buf *ret)
{
    const struct head h = {
        .netlink = {.nlmsg_type = RTM_GETNEIGH,
            .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP,
            .nlmsg_seq = sequence},
        .nd = {.ndm_family = neighbours ? AF_UNSPEC : AF_BRIDGE},
    };
    size_t start = ret->n;
    buf_add(ret, &h, sizeof(h));
    put(ret, neighbours ? NDA_IFINDEX : NDA_MASTER, &bridge, sizeof(bridge));
    finish(ret, start);
}
