/* row_forwarding_nl.c: IP forwarding. rtnetlink reports it, but only /proc/sys can set it. */
#include <linux/netconf.h>

#include "base/mem.h"
#include "netcfg/netlink/conf_linux.h"
#include "netcfg/netlink/kernel_nl_row.h"

/* false: the message is not about the host-wide setting. */
static bool setting_decode(struct nlmsghdr *h, uint8_t *ret_family, bool *ret_on)
{
    struct nlattr *tb[NETCONFA_MAX + 1];
    uint64_t index, on;
    if (h->nlmsg_type != RTM_NEWNETCONF ||
        nlmsg_parse(h, sizeof(struct netconfmsg), tb, NETCONFA_MAX, NULL) < 0)
        return false;
    const struct netconfmsg *m = nlmsg_data(h);
    if ((m->ncm_family != AF_INET && m->ncm_family != AF_INET6) ||
        !take_uint(tb[NETCONFA_IFINDEX], 4, &index) || index != (uint32_t)NETCONFA_IFINDEX_ALL ||
        !take_uint(tb[NETCONFA_FORWARDING], 4, &on))
        return false;
    *ret_family = m->ncm_family == AF_INET ? 4 : 6;
    *ret_on = on != 0;
    return true;
}

static bool forwarding_decode(struct nlmsghdr *h, void *cached)
{
    bool on = false;
    return setting_decode(h, &((struct forwarding_row *)cached)->forwarding.family, &on) && on;
}

static int forwarding_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    int r = 0;
    (void)of;
    for (int six = 0; six <= k->features.has[KF_IPV6] && r == 0; six++) {
        struct nl_msg *m = message_new(RTM_GETNETCONF, 0);
        struct netconfmsg head = {.ncm_family = six ? AF_INET6 : AF_INET};
        nlmsg_append(m, &head, sizeof(head), NLMSG_ALIGNTO);
        r = rows_ask(k, ROW_FORWARDING, 0, m, e);
    }
    return r;
}

static void forwarding_name(const struct kernel_cache *c, const void *cached,
    const struct link_set *of, struct netstate *ret)
{
    (void)c;
    if (of == NULL)
        VEC_PUSH(&ret->forwardings, ((const struct forwarding_row *)cached)->forwarding);
}

/* Each new link announces its settings. The first attribute is the index, which is -1 for all. */
static const struct sock_filter wakes[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS,
        NLMSG_HDRLEN + NLMSG_ALIGN(sizeof(struct netconfmsg)) + sizeof(struct nlattr)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, UINT32_MAX, 0, 1),
    WAKE_UP,
};

static bool forwarding_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    uint8_t family;
    bool on, matters = setting_decode(h, &family, &on);
    c->dirty[ROW_FORWARDING] |= matters;
    return matters;
}

/* With forwarding on, accept_ra=1 means no, and the kernel drops the advertised default routes. The
 * host's own interfaces, and those of kar's that have such a route, go on accepting them. */
static void keep_advertisements(const struct kernel_cache *c)
{
    for (size_t i = 0; i < c->links.n; i++) {
        const struct netif *l = &c->links.v[i].link;
        bool keeps = !l->ours && l->kind != LINK_BRIDGE && !l->loopback;
        for (size_t j = 0; j < c->rows[ROW_ROUTE].n && !keeps; j++) {
            const struct route_row *r = (const void *)cached_at(&c->rows[ROW_ROUTE], ROW_ROUTE, j);
            keeps = r->index == l->index && r->route.proto == RTPROT_RA;
        }
        if (keeps && conf_read(6, l->name, "accept_ra") == 1)
            (void)conf_write(6, l->name, "accept_ra", 2);
    }
}

static int forwarding_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    unsigned family = op->forwarding.family;
    (void)e;
    if (family == 6 && kop_adds(op))
        keep_advertisements(&k->cache);
    /* Linux sets this to the opposite of `forwarding`, which could not be undone later. */
    int redirects = family == 4 && op->forwarding.temporary
                        ? conf_read(4, "all", "accept_redirects")
                        : -1;
    int failed = conf_write(family, "all", "forwarding", kop_adds(op));
    if (redirects >= 0)
        (void)conf_write(4, "all", "accept_redirects", (unsigned)redirects);
    if (failed != 0)
        kop_result_set(&results[i], failed, "cannot set forwarding in /proc/sys/net");
    k->cache.dirty[ROW_FORWARDING] = k->cache.dirty[ROW_TUNABLE] = true;
    return 0;
}

const struct row_nl row_forwarding_nl = {
    .bytes = sizeof(struct forwarding_row),
    .list = forwarding_list,
    .decode = forwarding_decode,
    .in_doubt = rows_never_in_doubt,
    .name = forwarding_name,
    .groups = {RTNLGRP_IPV4_NETCONF, RTNLGRP_IPV6_NETCONF},
    .added = RTM_NEWNETCONF,
    .deleted = RTM_DELNETCONF,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .event = forwarding_event,
    .change = forwarding_change,
};
