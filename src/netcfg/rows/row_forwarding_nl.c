/* row_forwarding_nl.c: IP forwarding. rtnetlink reports it, but only /proc/sys can set it. */
#include <errno.h>
#include <fcntl.h>
#include <linux/netconf.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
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

static bool never_in_doubt(const struct kernel_cache *c)
{
    (void)c;
    return false;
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

/* Sets a one-digit sysctl, if `only_from` is 0 or its value. Returns 0 or an errno. */
static int digit_set(unsigned family, const char *link, const char *name, char only_from, char to)
{
    char path[96], now = 0;
    snprintf(path, sizeof(path), "/proc/sys/net/ipv%u/conf/%s/%s", family, link, name);
    int fd = open(path, O_RDWR | O_CLOEXEC);
    bool done = fd >= 0 && read(fd, &now, 1) == 1 &&
                ((only_from != 0 && now != only_from) || pwrite(fd, &to, 1, 0) == 1);
    int failed = done ? 0 : errno;
    if (fd >= 0)
        close(fd);
    return failed;
}

/* With forwarding on, accept_ra=1 means no, and the kernel drops the advertised default routes. The
 * host's own interfaces, and those of kar's that have such a route, go on accepting them. */
static void keep_advertisements(const struct kernel_cache *c)
{
    for (size_t i = 0; i < c->links.n; i++) {
        const struct netlink *l = &c->links.v[i].link;
        bool keeps = !l->ours && l->kind != LINK_BRIDGE && !l->loopback;
        for (size_t j = 0; j < c->rows[ROW_ROUTE].n && !keeps; j++) {
            const struct route_row *r = (const void *)cached_at(&c->rows[ROW_ROUTE], ROW_ROUTE, j);
            keeps = r->index == l->index && r->route.proto == RTPROT_RA;
        }
        if (keeps)
            (void)digit_set(6, l->name, "accept_ra", '1', '2');
    }
}

static int forwarding_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    unsigned family = op->forwarding.family;
    (void)e;
    if (family == 6 && kop_adds(op))
        keep_advertisements(&k->cache);
    int failed = digit_set(family, "all", "forwarding", 0, kop_adds(op) ? '1' : '0');
    if (failed != 0)
        kop_result_set(&results[i], failed, "cannot set forwarding in /proc/sys/net");
    k->cache.dirty[ROW_FORWARDING] = true;
    return 0;
}

const struct row_nl row_forwarding_nl = {
    .bytes = sizeof(struct forwarding_row),
    .list = forwarding_list,
    .decode = forwarding_decode,
    .in_doubt = never_in_doubt,
    .name = forwarding_name,
    .groups = {RTNLGRP_IPV4_NETCONF, RTNLGRP_IPV6_NETCONF},
    .added = RTM_NEWNETCONF,
    .deleted = RTM_DELNETCONF,
    .wakes = wakes,
    .wakes_n = ARRAY_LEN(wakes),
    .event = forwarding_event,
    .change = forwarding_change,
};
