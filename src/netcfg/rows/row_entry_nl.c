/* row_entry_nl.c: other programs' nexthop objects, neighbours and rules over rtnetlink.
 *
 * A row keeps the kernel's message without the interface and without state, so that the same entry
 * has the same bytes on any link. */
#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/neighbour.h>
#include <linux/nexthop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum {
    NEXTHOP_HEADER = sizeof(struct nhmsg),
    NEIGHBOUR_HEADER = sizeof(struct ndmsg),
    RULE_HEADER = sizeof(struct fib_rule_hdr),
    NEXTHOP_ATTR_MAX = NHA_RES_BUCKET, /* later ones are statistics */
    CARRIER_WAIT_MS = 10000,
};

struct cached_entry {
    struct entry_row row; /* index 0: a rule, which has names, or a group */
    uint32_t nexthop;
};

/* --- reading ---------------------------------------------------------------------------------- */

/* Without the time for which a resilient group has been unbalanced. */
static bool keep_resilience(const struct nlattr *nest, struct netmessage *ret)
{
    struct netmessage settings = {0};
    struct nlattr *a;
    int left;
    nla_for_each_nested(a, nest, left)
    {
        if (nla_type(a) >= NHA_RES_GROUP_BUCKETS && nla_type(a) <= NHA_RES_GROUP_UNBALANCED_TIMER)
            (void)message_keep(&settings, a->nla_type, nla_data(a), (size_t)nla_len(a));
    }
    return message_keep(ret, NHA_RES_GROUP | NLA_F_NESTED, settings.b, settings.n);
}

/* Routing daemons and router advertisements make theirs again by themselves. */
static bool nexthop_decode(struct nlmsghdr *h, struct cached_entry *ret)
{
    struct netentry *x = &ret->row.entry;
    struct nlattr *tb[NEXTHOP_ATTR_MAX + 1];
    uint64_t id, index = 0;
    if (nlmsg_parse(h, NEXTHOP_HEADER, tb, NEXTHOP_ATTR_MAX, NULL) < 0)
        return false;
    struct nhmsg nh = *(const struct nhmsg *)nlmsg_data(h);
    if ((nh.nh_protocol > RTPROT_STATIC && nh.nh_protocol != RTPROT_DHCP) ||
        !take_uint(tb[NHA_ID], 4, &id) || (!take_uint(tb[NHA_OIF], 4, &index) && !tb[NHA_GROUP]))
        return false;
    uint64_t dropped = ATTRIBUTE_BIT(NHA_OIF) | ~(ATTRIBUTE_BIT(NHA_RES_GROUP) - 1);
    if (!message_save(h, NEXTHOP_HEADER, dropped, &x->message) ||
        (tb[NHA_RES_GROUP] != NULL && !keep_resilience(tb[NHA_RES_GROUP], &x->message)))
        return false;
    nh.nh_scope = 0;
    nh.nh_flags &= RTNH_F_ONLINK;
    memcpy(x->message.b, &nh, sizeof(nh));
    x->type = tb[NHA_GROUP] != NULL ? ENTRY_NEXTHOP_GROUP : ENTRY_NEXTHOP;
    snprintf(x->text, sizeof(x->text), "nexthop %u", (unsigned)id);
    ret->row.index = (uint32_t)index;
    ret->nexthop = (uint32_t)id;
    return true;
}

/* ret has link and text also of a neighbour that is no row. */
static bool neighbour_decode(struct nlmsghdr *h, struct cached_entry *ret)
{
    struct netentry *x = &ret->row.entry;
    struct nlattr *tb[NDA_MAX + 1];
    struct ip ip = {0};
    uint64_t proto = 0;
    char text[IP_TEXT];
    if (nlmsg_parse(h, NEIGHBOUR_HEADER, tb, NDA_MAX, NULL) < 0)
        return false;
    struct ndmsg nd = *(const struct ndmsg *)nlmsg_data(h);
    bool proxy = (nd.ndm_flags & NTF_PROXY) != 0;
    if ((nd.ndm_family != AF_INET && nd.ndm_family != AF_INET6) || !take_ip(tb[NDA_DST], &ip))
        return false;
    x->type = ENTRY_NEIGHBOUR;
    snprintf(
        x->text, sizeof(x->text), "%sneighbour %s", proxy ? "proxy " : "", ip_format(&ip, text));
    ret->row.index = (uint32_t)nd.ndm_ifindex;
    (void)take_uint(tb[NDA_PROTOCOL], 1, &proto);
    if ((!proxy && !(nd.ndm_state & NUD_PERMANENT)) || proto == NET_PROTO || nd.ndm_ifindex == 0 ||
        !message_save(h, NEIGHBOUR_HEADER, ATTRIBUTE_BIT(NDA_CACHEINFO) | ATTRIBUTE_BIT(NDA_PROBES),
            &x->message))
        return false;
    nd = (struct ndmsg){.ndm_family = nd.ndm_family,
        .ndm_state = nd.ndm_state,
        .ndm_flags = nd.ndm_flags & (uint8_t)~NTF_OFFLOADED};
    memcpy(x->message.b, &nd, sizeof(nd));
    return true;
}

/* The attributes for its interfaces are kept empty, in the order of `link` and `other`. */
static bool rule_decode(struct nlmsghdr *h, struct cached_entry *ret)
{
    static const uint16_t names[] = {FRA_IIFNAME, FRA_OIFNAME};
    struct netentry *x = &ret->row.entry;
    struct nlattr *tb[FRA_MAX + 1];
    uint64_t priority = 0, proto;
    if (nlmsg_parse(h, RULE_HEADER, tb, FRA_MAX, NULL) < 0 ||
        (take_uint(tb[FRA_PROTOCOL], 1, &proto) && proto == NET_PROTO))
        return false;
    struct fib_rule_hdr rule = *(const struct fib_rule_hdr *)nlmsg_data(h);
    bool fits = (rule.family == AF_INET || rule.family == AF_INET6) &&
                message_save(h, RULE_HEADER,
                    ATTRIBUTE_BIT(FRA_IIFNAME) | ATTRIBUTE_BIT(FRA_OIFNAME) |
                        ATTRIBUTE_BIT(FRA_PAD),
                    &x->message);
    for (size_t i = 0; fits && i < ARRAY_LEN(names); i++) {
        if (tb[names[i]] == NULL || nla_len(tb[names[i]]) < 2)
            continue;
        nla_strlcpy(x->link[0] ? x->other : x->link, tb[names[i]], IFNAME_BYTES);
        fits = message_keep(&x->message, names[i], NULL, 0);
    }
    rule.flags &= FIB_RULE_INVERT;
    memcpy(x->message.b, &rule, sizeof(rule));
    x->type = ENTRY_RULE;
    (void)take_uint(tb[FRA_PRIORITY], 4, &priority);
    snprintf(x->text, sizeof(x->text), "IPv%d rule %u", rule.family == AF_INET ? 4 : 6,
        (unsigned)priority);
    return fits && x->link[0];
}

static bool entry_decode(struct nlmsghdr *h, void *cached)
{
    if (h->nlmsg_type == RTM_NEWNEXTHOP || h->nlmsg_type == RTM_DELNEXTHOP)
        return nexthop_decode(h, cached);
    if (h->nlmsg_type == RTM_NEWRULE || h->nlmsg_type == RTM_DELRULE)
        return rule_decode(h, cached);
    return (h->nlmsg_type == RTM_NEWNEIGH || h->nlmsg_type == RTM_DELNEIGH) &&
           neighbour_decode(h, cached);
}

static void entry_listed(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret)
{
    struct cached_entry row = {0};
    (void)c;
    if (!entry_decode(h, &row))
        return;
    if (row.row.entry.type == ENTRY_RULE)
        row.row.entry.order = (uint32_t)ret->n;
    row_list_push(ret, &row, sizeof(row));
}

static struct nl_msg *dump_message(uint16_t type, size_t header_bytes, bool proxies)
{
    struct nl_msg *m = message_new(type, 0);
    struct ndmsg header = {.ndm_flags = proxies ? NTF_PROXY : 0}; /* no header is longer */
    nlmsg_append(m, &header, header_bytes, NLMSG_ALIGNTO);
    return m;
}

/* A kernel without nexthop objects or policy routing refuses those lists. */
static int entry_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)of;
    int r = rows_ask(k, ROW_ENTRY, 0, dump_message(RTM_GETNEXTHOP, NEXTHOP_HEADER, false), NULL);
    if (r != -ERR_BUSY)
        r = rows_ask(k, ROW_ENTRY, 0, dump_message(RTM_GETRULE, RULE_HEADER, false), NULL);
    if (r == -ERR_BUSY)
        return err_set(e, ERR_BUSY, what("the network configuration changed during a netlink dump"),
            NULL, NULL);
    r = rows_ask(k, ROW_ENTRY, 0, dump_message(RTM_GETNEIGH, NEIGHBOUR_HEADER, false), e);
    return r != 0
               ? r
               : rows_ask(k, ROW_ENTRY, 0, dump_message(RTM_GETNEIGH, NEIGHBOUR_HEADER, true), e);
}

static void hash_message(void *hash, struct nlmsghdr *h)
{
    *(uint64_t *)hash += map_hash(0, nlmsg_data(h), (size_t)nlmsg_datalen(h));
}

/* Proxy neighbours are never announced. Nor are the nexthops, and their routes, that the kernel
 * deletes when a link loses its carrier. */
static int entry_poll(struct kernel_nl *k, struct err *e)
{
    const struct cached_entry *rows = k->cache.rows[ROW_ENTRY].v;
    uint64_t hash = 0;
    int r = dump_ask(k, dump_message(RTM_GETNEIGH, NEIGHBOUR_HEADER, true), hash_message, &hash, e);
    k->cache.dirty[ROW_ENTRY] |= hash != k->proxies_hash;
    k->proxies_hash = hash;
    for (size_t i = 0; i < k->cache.rows[ROW_ENTRY].n; i++)
        if (rows[i].row.entry.type == ENTRY_NEXTHOP)
            k->cache.dirty[ROW_ENTRY] = k->cache.dirty[ROW_ROUTE] = true;
    return r == -ERR_BUSY ? 0 : r;
}

/* A link that goes down loses its entries. The cache notes such links for the routes. */
static bool entries_in_doubt(const struct kernel_cache *c)
{
    const struct cached_entry *rows = c->rows[ROW_ENTRY].v;
    for (size_t i = 0; c->again[ROW_ROUTE].n > 0 && i < c->rows[ROW_ENTRY].n; i++)
        if (link_set_has(&c->again[ROW_ROUTE], rows[i].row.index))
            return true;
    return false;
}

static void push_on(const struct kernel_cache *c, const struct netentry *x, uint32_t index,
    const struct link_set *of, struct netstate *ret)
{
    char link[IFNAME_BYTES];
    if (link_set_covers(of, index) && kernel_cache_name(c, index, link))
        memcpy(rows_push(ret, ROW_ENTRY, x)->link, link, sizeof(link));
}

static void group_name(const struct kernel_cache *c, const struct netentry *x,
    const struct link_set *of, struct netstate *ret)
{
    const struct cached_entry *rows = c->rows[ROW_ENTRY].v;
    const struct nlattr *group = message_find(&x->message, NEXTHOP_HEADER, NHA_GROUP);
    size_t n = group != NULL ? (size_t)nla_len(group) / sizeof(struct nexthop_grp) : 0;
    struct link_set links = {0};
    for (size_t m = 0; m < n; m++) {
        struct nexthop_grp member;
        memcpy(&member, (const char *)nla_data(group) + m * sizeof(member), sizeof(member));
        for (size_t i = 0; i < c->rows[ROW_ENTRY].n; i++)
            if (rows[i].row.entry.type == ENTRY_NEXTHOP && rows[i].nexthop == member.id)
                link_set_add(&links, rows[i].row.index);
    }
    for (size_t i = 0; i < links.n; i++)
        push_on(c, x, links.v[i], of, ret);
    free(links.v);
}

static void entry_name(const struct kernel_cache *c, const void *cached, const struct link_set *of,
    struct netstate *ret)
{
    const struct entry_row *from = cached;
    char link[IFNAME_BYTES];
    bool covered = of == NULL;
    if (from->entry.type == ENTRY_NEXTHOP_GROUP) {
        group_name(c, &from->entry, of, ret);
    } else if (from->entry.type != ENTRY_RULE) {
        push_on(c, &from->entry, from->index, of, ret);
    } else {
        for (size_t i = 0; !covered && i < of->n; i++)
            covered = kernel_cache_name(c, of->v[i], link) && strcmp(link, from->entry.link) == 0;
        if (covered)
            rows_push(ret, ROW_ENTRY, &from->entry);
    }
}

/* --- notifications ---------------------------------------------------------------------------- */

/* All rules; nexthops that are not a routing daemon's; IP neighbours that are permanent, or that a
 * program deletes: the kernel reports those as failed, with the program's port id. */
static const struct sock_filter wakes[] = {
    BPF_STMT(BPF_LD | BPF_H | BPF_ABS, offsetof(struct nlmsghdr, nlmsg_type)),
    BPF_STMT(BPF_ALU | BPF_AND | BPF_K, WAKE_U16(0xfffe)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, WAKE_U16(RTM_NEWRULE), 11, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, WAKE_U16(RTM_NEWNEIGH), 3, 0),
    WAKE_LOAD(BPF_B, nhmsg, nh_protocol),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, RTPROT_DHCP, 8, 0),
    BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, RTPROT_STATIC, 8, 7),
    WAKE_LOAD(BPF_B, ndmsg, ndm_family),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_BRIDGE, 6, 0),
    WAKE_LOAD(BPF_H, ndmsg, ndm_state),
    BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, WAKE_U16(NUD_PERMANENT), 3, 0),
    BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, WAKE_U16(NUD_FAILED), 0, 3),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct nlmsghdr, nlmsg_pid)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 1, 0),
    WAKE_UP,
};

static bool entry_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    const struct cached_entry *rows = c->rows[ROW_ENTRY].v;
    struct cached_entry row = {0};
    bool news = entry_decode(h, &row);
    for (size_t i = 0; !news && row.row.entry.type == ENTRY_NEIGHBOUR && i < c->rows[ROW_ENTRY].n;
         i++)
        news = rows[i].row.index == row.row.index &&
               strcmp(rows[i].row.entry.text, row.row.entry.text) == 0;
    c->dirty[ROW_ENTRY] |= news;
    c->dirty[ROW_ROUTE] |= news && row.nexthop != 0;
    return news;
}

/* --- changes ---------------------------------------------------------------------------------- */

/* The kernel refuses a nexthop on a link without carrier, and a NIC that joins a bond renegotiates
 * its link. */
static int carrier_wait(struct kernel_nl *k, uint32_t index, struct err *e)
{
    int r = request_flush(k, e);
    for (int ms = 0; r == 0 && ms < CARRIER_WAIT_MS; ms += KERNEL_PAUSE_MS) {
        r = links_read(k, NULL, &index, 1, NULL, e);
        k->unreported |= r > 0 ? 1U << KERNEL_CHANGED : 0;
        r = r > 0 || r == -ERR_BUSY ? 0 : r;
        const struct link_row *l = kernel_cache_link(&k->cache, index);
        if (l == NULL || l->link.carrier || netif_uint(&l->link, NA_UP) == 0)
            break;
        kernel_pause();
    }
    return r;
}

/* Replacing a nexthop moves it, and every route that uses it. */
static struct nl_msg *nexthop_message(const struct netentry *x, uint32_t index)
{
    struct nl_msg *m = message_new(RTM_NEWNEXTHOP, NLM_F_CREATE | NLM_F_REPLACE);
    nlmsg_append(m, (void *)(uintptr_t)x->message.b, NEXTHOP_HEADER, NLMSG_ALIGNTO);
    message_replay(m, &x->message, NEXTHOP_HEADER, 0);
    if (x->type == ENTRY_NEXTHOP)
        nla_put_u32(m, NHA_OIF, index);
    return m;
}

static struct nl_msg *neighbour_message(const struct netentry *x, uint32_t index, bool add)
{
    struct nl_msg *m = add ? message_new(RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE)
                           : message_new(RTM_DELNEIGH, 0);
    struct ndmsg nd;
    memcpy(&nd, x->message.b, sizeof(nd));
    nd.ndm_ifindex = (int)index;
    nlmsg_append(m, &nd, sizeof(nd), NLMSG_ALIGNTO);
    message_replay(m, &x->message, NEIGHBOUR_HEADER, 0);
    return m;
}

static struct nl_msg *rule_message(const struct netentry *x, bool add)
{
    struct nl_msg *m = add ? message_new(RTM_NEWRULE, NLM_F_CREATE | NLM_F_EXCL)
                           : message_new(RTM_DELRULE, 0);
    bool has_iif = message_find(&x->message, RULE_HEADER, FRA_IIFNAME) != NULL;
    nlmsg_append(m, (void *)(uintptr_t)x->message.b, RULE_HEADER, NLMSG_ALIGNTO);
    message_replay(
        m, &x->message, RULE_HEADER, ATTRIBUTE_BIT(FRA_IIFNAME) | ATTRIBUTE_BIT(FRA_OIFNAME));
    nla_put_string(m, has_iif ? FRA_IIFNAME : FRA_OIFNAME, x->link);
    if (x->other[0])
        nla_put_string(m, FRA_OIFNAME, x->other);
    return m;
}

static int entry_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    static const int exists[REQUEST_TOLERATED] = {EEXIST};
    const struct netentry *x = &op->entry;
    bool add = kop_adds(op);
    k->cache.dirty[ROW_ENTRY] = true;
    if (x->type == ENTRY_RULE)
        return request_add(k, rule_message(x, add), i, add ? exists : row_is_gone, results, e);
    uint32_t index = row_link_index(op, &results[i]);
    if (index == 0)
        return 0;
    if (x->type == ENTRY_NEIGHBOUR)
        return request_add(
            k, neighbour_message(x, index, add), i, add ? NULL : row_is_gone, results, e);
    if (!add)
        return 0; /* never planned: see hostrow_moves_in_place */
    int r = x->type == ENTRY_NEXTHOP ? carrier_wait(k, index, e) : 0;
    k->cache.dirty[ROW_ROUTE] = true;
    return r != 0 ? r : request_add(k, nexthop_message(x, index), i, NULL, results, e);
}

const struct row_nl row_entry_nl = {
    .bytes = sizeof(struct cached_entry),
    .list = entry_list,
    .decode = entry_decode,
    .decode_many = entry_listed,
    .in_doubt = entries_in_doubt,
    .name = entry_name,
    .groups = {RTNLGRP_NEIGH, RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE, RTNLGRP_NEXTHOP},
    .groups_optional = true,
    .added = RTM_NEWNEIGH,
    .deleted = RTM_DELNEIGH,
    .more_added = {RTM_NEWRULE, RTM_NEWNEXTHOP},
    .poll = entry_poll,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .event = entry_event,
    .change = entry_change,
    .after = rows_confirm_deleted,
};
