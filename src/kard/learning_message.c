/* learning_message.c: see learning_message.h.
 *
 * The entries that are written are neither static nor tagged with kar's protocol, so they are not
 * rows of the reconciler and do not wake it. */
#include "kard/learning_message.h"

#include <linux/neighbour.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "netcfg/rows/table.h"

static bool read_neighbour(
    const struct ndmsg *nd, struct nlattr *const *tb, struct table_entry *ret)
{
    uint8_t protocol = 0;
    (void)nl_attr_read(tb[NDA_PROTOCOL], &protocol, sizeof(protocol));
    ret->table = TABLE_OF_NEIGHBOURS;
    if (protocol == NET_PROTO)
        ret->origin = ORIGIN_STATIC;
    else if (nd->ndm_flags & NTF_EXT_LEARNED && nd->ndm_state == NUD_NOARP)
        ret->origin = ORIGIN_EXTERNAL;
    return ret->ip.family != 0 && !(nd->ndm_flags & NTF_PROXY);
}

static bool read_forwarding(
    const struct ndmsg *nd, struct nlattr *const *tb, struct table_entry *ret)
{
    bool of_bridge = nl_attr_read(tb[NDA_MASTER], &ret->master, sizeof(ret->master));
    ret->table = of_bridge ? TABLE_OF_BRIDGE : TABLE_OF_TUNNEL;
    if (of_bridge && nd->ndm_state & NUD_PERMANENT)
        ret->origin = ORIGIN_HOST;
    else if (nd->ndm_state & (NUD_PERMANENT | NUD_NOARP))
        ret->origin = of_bridge && nd->ndm_flags & NTF_EXT_LEARNED ? ORIGIN_MIXED : ORIGIN_STATIC;
    else if (nd->ndm_flags & NTF_EXT_LEARNED && !tb[NDA_PORT] && !tb[NDA_VNI])
        ret->origin = ORIGIN_EXTERNAL;
    return mac_is_unicast(&ret->mac) && !tb[NDA_VLAN] && (of_bridge || ret->ip.family != 0);
}

bool learning_message_read(struct nlmsghdr *h, struct table_entry *ret)
{
    const struct ndmsg *nd = nlmsg_data(h);
    struct nlattr *tb[NDA_MAX + 1];
    if ((h->nlmsg_type != RTM_NEWNEIGH && h->nlmsg_type != RTM_DELNEIGH) ||
        nlmsg_parse(h, sizeof(*nd), tb, NDA_MAX, NULL) < 0)
        return false;
    *ret = (struct table_entry){
        .link = (uint32_t)nd->ndm_ifindex, .deleted = h->nlmsg_type == RTM_DELNEIGH};
    (void)nl_attr_read(tb[NDA_LLADDR], ret->mac.b, sizeof(ret->mac.b));
    if (nl_attr_read(tb[NDA_DST], ret->ip.b, 4))
        ret->ip.family = 4;
    else if (nl_attr_read(tb[NDA_DST], ret->ip.b, sizeof(ret->ip.b)))
        ret->ip.family = 6;
    if (nd->ndm_family == AF_BRIDGE)
        return read_forwarding(nd, tb, ret);
    return (nd->ndm_family == AF_INET || nd->ndm_family == AF_INET6) && read_neighbour(nd, tb, ret);
}

struct nl_msg *learning_message_write(const struct table_entry *x)
{
    bool neighbour = x->table == TABLE_OF_NEIGHBOURS;
    struct ndmsg nd = {
        .ndm_family = AF_BRIDGE, .ndm_ifindex = (int)x->link, .ndm_state = NUD_REACHABLE};
    if (neighbour) {
        nd.ndm_family = x->ip.family == 4 ? AF_INET : AF_INET6;
        nd.ndm_state = NUD_NOARP;
    } else {
        nd.ndm_flags = x->table == TABLE_OF_BRIDGE ? NTF_MASTER : NTF_SELF;
    }
    nd.ndm_flags |= x->deleted ? 0 : NTF_EXT_LEARNED;
    struct nl_msg *m = nl_request_new(x->deleted ? RTM_DELNEIGH : RTM_NEWNEIGH,
        x->deleted ? 0 : NLM_F_CREATE | NLM_F_REPLACE, &nd, sizeof(nd));
    if (!neighbour || !x->deleted)
        nla_put(m, NDA_LLADDR, sizeof(x->mac.b), x->mac.b);
    if (x->ip.family != 0)
        nla_put(m, NDA_DST, (int)ip_bits(&x->ip) / 8, x->ip.b);
    if (x->underlay != 0)
        nla_put_u32(m, NDA_IFINDEX, x->underlay);
    return m;
}

struct nl_msg *learning_message_dump(uint32_t bridge, bool neighbours)
{
    const struct ndmsg nd = {.ndm_family = neighbours ? AF_UNSPEC : AF_BRIDGE};
    struct nl_msg *m = nl_request_new(RTM_GETNEIGH, 0, &nd, sizeof(nd));
    nla_put_u32(m, neighbours ? NDA_IFINDEX : NDA_MASTER, bridge);
    return m;
}
