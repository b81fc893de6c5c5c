/* kernel_nl_dependents.c: what depends on a link and is not cached: the routes of routing daemons,
 * and interfaces on it that were moved into containers. */
#include <linux/net_namespace.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/host/routing.h"
#include "netcfg/netlink/kernel_nl_row.h"

struct search {
    uint32_t index; /* 0: the whole host */
    struct link_dependents *found;
    struct {
        uint32_t *v;
        size_t n, cap;
    } namespaces;
};

static void note_route(void *ctx, struct nlmsghdr *h)
{
    struct search *s = ctx;
    uint64_t link = s->index; /* the kernel has filtered multipath routes */
    if (h->nlmsg_type != RTM_NEWROUTE || !nlmsg_valid_hdr(h, sizeof(struct rtmsg)))
        return;
    const struct rtmsg *rt = nlmsg_data(h);
    (void)take_uint(nlmsg_find_attr(h, sizeof(*rt), RTA_OIF), 4, &link);
    if ((s->index != 0 && link != s->index) || (rt->rtm_flags & RTM_F_CLONED))
        return;
    if (!route_protocol_is_read(rt->rtm_protocol) && s->found->daemon_routes++ == 0)
        s->found->daemon_protocol = rt->rtm_protocol;
}

static int routes_count(struct kernel_nl *k, struct search *s, uint8_t family, struct err *e)
{
    struct nl_msg *m = message_new(RTM_GETROUTE, 0);
    struct rtmsg rt = {.rtm_family = family};
    nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
    if (s->index != 0)
        nla_put_u32(m, RTA_OIF, s->index);
    int r = dump_ask(k, m, note_route, s, e);
    return r == -ERR_BUSY ? 0 : r; /* an approximate number will do */
}

static void note_namespace(void *ctx, struct nlmsghdr *h)
{
    struct search *s = ctx;
    uint64_t id;
    if (h->nlmsg_type == RTM_NEWNSID && nlmsg_valid_hdr(h, sizeof(struct rtgenmsg)) &&
        take_uint(nlmsg_find_attr(h, sizeof(struct rtgenmsg), NETNSA_NSID), 4, &id))
        VEC_PUSH(&s->namespaces, (uint32_t)id);
}

static void note_link(void *ctx, struct nlmsghdr *h)
{
    struct search *s = ctx;
    struct link_row row;
    if (h->nlmsg_type != RTM_NEWLINK || !link_decode(h, &row) ||
        row.link.parent_index != s->index ||
        nlmsg_find_attr(h, sizeof(struct ifinfomsg), IFLA_LINK_NETNSID) == NULL)
        return;
    memcpy(s->found->upper, row.link.name, sizeof(s->found->upper));
    if (!link_kind_claims_parent(row.link.kind_text))
        return;
    memcpy(s->found->stacked, row.link.name, sizeof(s->found->stacked));
    memcpy(s->found->stacked_kind, row.link.kind_text, sizeof(s->found->stacked_kind));
}

/* A namespace that kard may not look into is passed over. */
static void namespaces_search(struct kernel_nl *k, struct search *s)
{
    struct nl_msg *m = message_new(RTM_GETNSID, 0);
    struct rtgenmsg any = {.rtgen_family = AF_UNSPEC};
    nlmsg_append(m, &any, sizeof(any), NLMSG_ALIGNTO);
    (void)dump_ask(k, m, note_namespace, s, NULL);
    for (size_t i = 0; i < s->namespaces.n && !s->found->stacked[0]; i++) {
        m = link_dump_message(false);
        nla_put_u32(m, IFLA_TARGET_NETNSID, s->namespaces.v[i]);
        (void)dump_ask(k, m, note_link, s, NULL);
    }
    free(s->namespaces.v);
}

struct filter_search {
    const struct kernel_cache *cache;
    uint32_t index;
    bool found;
};

static void note_filter_entry(void *ctx, struct nlmsghdr *h)
{
    struct filter_search *s = ctx;
    const struct ndmsg *nd = nlmsg_data(h);
    if (h->nlmsg_type != RTM_NEWNEIGH || !nlmsg_valid_hdr(h, sizeof(*nd)) ||
        (uint32_t)nd->ndm_ifindex != s->index || !(nd->ndm_flags & NTF_SELF))
        return;
    const struct nlattr *mac = nlmsg_find_attr(h, sizeof(*nd), NDA_LLADDR);
    if (mac == NULL || nla_len(mac) != sizeof(struct mac) || (*(const uint8_t *)nla_data(mac) & 1))
        return;
    for (size_t i = 0; i < s->cache->links.n; i++)
        if (memcmp(&s->cache->links.v[i].link.attr[NA_MAC].mac, nla_data(mac),
                sizeof(struct mac)) == 0)
            return;
    s->found = true;
}

/* Only a namespace with an ID can be searched, and creating a macvlan in one assigns none. But a
 * macvlan that is up has its MAC address in its parent's unicast filter. The entries of bridge
 * ports and tunnels have other origins. */
static bool receives_for_unknown_mac(struct kernel_nl *k, const struct netif *l)
{
    struct filter_search s = {&k->cache, l->index};
    if (netif_name(l, NA_MASTER)[0] == '\0' && l->kind != LINK_VXLAN)
        (void)dump_ask(k, fdb_dump_message(l->index), note_filter_entry, &s, NULL);
    return s.found;
}

int kernel_nl_dependents(
    struct kernel *base, const struct netif *l, struct link_dependents *ret, struct err *e)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    struct search s = {.index = l != NULL ? l->index : 0, .found = ret};
    *ret = (struct link_dependents){0};
    int r = routes_count(k, &s, AF_INET, e);
    if (r == 0 && k->features.has[KF_IPV6])
        r = routes_count(k, &s, AF_INET6, e);
    if (r == 0 && l != NULL)
        namespaces_search(k, &s);
    if (r == 0 && l != NULL && !ret->stacked[0] && receives_for_unknown_mac(k, l))
        snprintf(ret->stacked_kind, sizeof(ret->stacked_kind), "macvlan");
    return r;
}

struct route_visit {
    const struct kernel_cache *cache;
    route_visitor *visit;
    void *ctx;
};

static void visit_route(void *ctx, struct nlmsghdr *h)
{
    const struct route_visit *v = ctx;
    const struct rtmsg *rt = nlmsg_data(h);
    struct nlattr *tb[RTA_MAX + 1];
    uint64_t u;
    if (h->nlmsg_type != RTM_NEWROUTE || nlmsg_parse(h, sizeof(*rt), tb, RTA_MAX, NULL) < 0 ||
        rt->rtm_flags & RTM_F_CLONED)
        return;
    struct listed_route r = {
        .dst = {{.family = rt->rtm_family == AF_INET ? 4 : 6}, rt->rtm_dst_len},
        .table = take_uint(tb[RTA_TABLE], 4, &u) ? (uint32_t)u : rt->rtm_table,
        .proto = rt->rtm_protocol,
        .type = rt->rtm_type,
        .is_selective = rt->rtm_tos != 0 || rt->rtm_src_len != 0,
        .is_unread = !route_protocol_is_read(rt->rtm_protocol)};
    (void)take_ip(tb[RTA_DST], &r.dst.ip);
    (void)take_ip(tb[RTA_GATEWAY], &r.via);
    r.metric = take_uint(tb[RTA_PRIORITY], 4, &u) ? (uint32_t)u : 0;
    if (take_uint(tb[RTA_OIF], 4, &u))
        (void)kernel_cache_name(v->cache, (uint32_t)u, r.link);
    v->visit(v->ctx, &r);
}

int kernel_nl_routes(struct kernel *base, route_visitor *visit, void *ctx, struct err *e)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    const uint8_t families[] = {AF_INET, AF_INET6};
    int r = 0;
    for (size_t i = 0; i < (k->features.has[KF_IPV6] ? 2 : 1) && (r == 0 || r == -ERR_BUSY); i++) {
        struct nl_msg *m = message_new(RTM_GETROUTE, 0);
        struct rtmsg rt = {.rtm_family = families[i]};
        nlmsg_append(m, &rt, sizeof(rt), NLMSG_ALIGNTO);
        int its = dump_ask(k, m, visit_route, &(struct route_visit){&k->cache, visit, ctx}, e);
        r = its < 0 ? its : r;
    }
    return r;
}
