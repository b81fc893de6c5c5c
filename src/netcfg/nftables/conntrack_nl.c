/* conntrack_nl.c: deletes tracked connections.
 *
 * Happy path: one socket lists the table, and a second one deletes each stale entry as it is
 * listed. Kernels before 6.8 cannot filter the listing by zone.
 * Failure modes: an entry that has expired meanwhile is no error. */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <string.h>

#include "netcfg/kernel/connection.h"
#include "netcfg/kernel/driver.h"
#include "netlink/client.h"

struct sweep {
    const struct stale_filter *filter;
    struct nl_client *list, *remove;
    struct err *e;
    int result; /* of the first failure */
};

static void sweep_fail(struct sweep *s, const struct nl_client *c, int error)
{
    if (error != 0 && s->result == 0)
        s->result = err_set(s->e, ERR_KERNEL, what("cannot delete outdated tracked connections"),
            why("%s", nl_client_strerror(c, error)),
            fix("load the kernel module nf_conntrack_netlink"));
}

static bool address_read(const struct nlattr *v4, const struct nlattr *v6, struct ip *ret)
{
    const struct nlattr *a = v4 != NULL ? v4 : v6;
    int bytes = v4 != NULL ? 4 : 16;
    if (a == NULL || nla_len(a) != bytes)
        return false;
    *ret = (struct ip){.family = v4 != NULL ? 4 : 6};
    memcpy(ret->b, nla_data(a), (size_t)bytes);
    return true;
}

static bool tuple_read(struct nlattr *tuple, struct ip *ret_source, struct ip *ret_destination)
{
    struct nlattr *parts[CTA_TUPLE_MAX + 1], *ip[CTA_IP_MAX + 1];
    return tuple != NULL && nla_parse_nested(parts, CTA_TUPLE_MAX, tuple, NULL) == 0 &&
           parts[CTA_TUPLE_IP] != NULL &&
           nla_parse_nested(ip, CTA_IP_MAX, parts[CTA_TUPLE_IP], NULL) == 0 &&
           address_read(ip[CTA_IP_V4_SRC], ip[CTA_IP_V6_SRC], ret_source) &&
           address_read(ip[CTA_IP_V4_DST], ip[CTA_IP_V6_DST], ret_destination);
}

/* false also for the default zone, which has no such attribute. */
static bool connection_read(struct nlattr **tb, struct connection *ret)
{
    struct ip reply_source;
    if (tb[CTA_ZONE] == NULL || nla_len(tb[CTA_ZONE]) != 2 || tb[CTA_STATUS] == NULL ||
        nla_len(tb[CTA_STATUS]) != 4)
        return false;
    uint32_t status = ntohl(nla_get_u32(tb[CTA_STATUS]));
    *ret = (struct connection){.zone = ntohs(nla_get_u16(tb[CTA_ZONE])),
        .snat = (status & IPS_SRC_NAT) != 0,
        .dnat = (status & IPS_DST_NAT) != 0};
    return tuple_read(tb[CTA_TUPLE_ORIG], &ret->source, &ret->destination) &&
           tuple_read(tb[CTA_TUPLE_REPLY], &reply_source, &ret->reply_destination);
}

static struct nl_msg *request(int type, uint8_t family)
{
    struct nfgenmsg head = {family, NFNETLINK_V0, 0};
    return nl_request_new(NFNL_SUBSYS_CTNETLINK << 8 | type, 0, &head, sizeof(head));
}

/* A request without a tuple would flush the whole table, so it is sent only if it is complete. */
static int entry_delete(struct sweep *s, struct nlattr **tb, const struct connection *c)
{
    const struct nlattr *tuple = tb[CTA_TUPLE_ORIG];
    struct nl_msg *m = request(IPCTNL_MSG_CT_DELETE, c->source.family == 4 ? AF_INET : AF_INET6);
    int r = nla_put(m, CTA_TUPLE_ORIG | NLA_F_NESTED, nla_len(tuple), nla_data(tuple));
    if (r == 0)
        r = nla_put_u16(m, CTA_ZONE, htons(c->zone));
    if (r == 0)
        return nl_client_request(s->remove, m, NULL, NULL);
    nlmsg_free(m);
    return EMSGSIZE;
}

static void entry_listed(void *sweep, struct nlmsghdr *h)
{
    struct sweep *s = sweep;
    struct nlattr *tb[CTA_MAX + 1];
    struct connection c;
    if (nlmsg_parse(h, sizeof(struct nfgenmsg), tb, CTA_MAX, NULL) < 0 ||
        !connection_read(tb, &c) || !connection_is_stale(s->filter, &c))
        return;
    int r = entry_delete(s, tb, &c);
    if (r != ENOENT)
        sweep_fail(s, s->remove, r);
}

int conntrack_forget(struct kernel *k, const struct stale_filter *f, struct err *e)
{
    struct sweep s = {.filter = f, .e = e};
    (void)k;
    s.list = nl_client_open(NETLINK_NETFILTER, NL_CLIENT_PARTIAL_DUMPS);
    s.remove = s.list != NULL ? nl_client_open(NETLINK_NETFILTER, 0) : NULL;
    int r = errno;
    if (s.remove != NULL)
        r = nl_client_dump(s.list, request(IPCTNL_MSG_CT_GET, AF_UNSPEC), entry_listed, NULL, &s);
    sweep_fail(&s, s.list, r);
    nl_client_close(s.list);
    nl_client_close(s.remove);
    return s.result;
}
