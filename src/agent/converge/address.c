/* address.c: where other nodes reach this one: of the addresses that the network has, those
 * that lead to this host and to no other, the likeliest first. */
#include "agent/converge/address.h"

#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/state.h"
#include "base/mem.h"
#include "netcfg/host/management.h"
#include "netcfg/host/nic.h"
#include "netcfg/state/vrf.h"

enum { UNFIT = 1000 };

struct ranked {
    struct network_address a;
    int rank; /* less is better */
};

static bool is_dynamic(const struct netstate *s, const struct network_address *at)
{
    for (size_t i = 0; i < s->addrs.n; i++)
        if (strcmp(s->addrs.v[i].link, at->ifname) == 0 &&
            ip_cmp(&s->addrs.v[i].prefix.ip, &at->at.ip) == 0)
            return s->addrs.v[i].dynamic;
    return false;
}

/* Configured ones as they come; then the interface of the default route or of the management
 * address, NICs, VLANs, and there static addresses before those with a lifetime, IPv4 before IPv6
 * (SLAAC's change most often). */
static int rank_of(const struct netstate *s, const char *route, const struct netif *management,
    const struct network_address *at)
{
    const struct netif *l = at->ifname[0] ? netstate_link(s, at->ifname) : NULL;
    bool is_route = strcmp(at->ifname, route) == 0 || (l && l == management);
    bool is_added = management && l && l != management && l->ours; /* a second network */
    int rank = is_route && !is_added ? 10 : 20;
    if (!at->ifname[0])
        return 0;
    if (!l || (!is_route && !(nic_is(l) && !l->ours) && l->kind != LINK_VLAN))
        return UNFIT;
    return rank + (l->kind == LINK_VLAN ? 8 : 0) + (at->at.ip.family == 6) + 2 * is_dynamic(s, at);
}

/* One IPv6 address with a lifetime is enough of an interface: its privacy addresses come and go. An
 * address that is on two interfaces counts once. */
static bool is_spare(
    const struct ranked *v, size_t n, const struct netstate *s, const struct network_address *at)
{
    bool is_temporary = at->at.ip.family == 6 && is_dynamic(s, at);
    for (size_t i = 0; i < n; i++)
        if ((ip_cmp(&v[i].a.at.ip, &at->at.ip) == 0 && v[i].a.at.port == at->at.port) ||
            (is_temporary && v[i].a.at.ip.family == 6 && strcmp(v[i].a.ifname, at->ifname) == 0))
            return true;
    return false;
}

void agent_addresses(struct agent *a, struct address_list *ret)
{
    const struct network *net = a->opt.network;
    struct network_address all[NETWORK_ADDRESSES_MAX];
    struct ranked v[NETWORK_ADDRESSES_MAX];
    const struct netstate *actual;
    char route[IFNAME_BYTES] = "";
    size_t n, kept = 0;
    *ret = (struct address_list){0};
    if (!net || converge_actual(a, &actual, NULL) < 0)
        return;
    n = net->addresses(net->ctx, actual, all);
    const char *named = management_named(a);
    const struct netif *management = named ? management_link(actual, named) : NULL;
    if (!a->opt.host->default_route(a->opt.host->ctx, route))
        route[0] = '\0';
    for (size_t i = 0; i < n; i++) {
        struct ranked r = {all[i], rank_of(actual, route, management, &all[i])};
        if (r.rank == UNFIT || is_spare(v, kept, actual, &all[i]))
            continue;
        size_t k = kept++;
        for (; k > 0 && v[k - 1].rank > r.rank; k--)
            v[k] = v[k - 1];
        v[k] = r;
    }
    for (size_t i = 0; i < kept && ret->n < MEMBER_ENDPOINTS_MAX; i++)
        ret->v[ret->n++] = v[i].a.at;
}

static bool can_receive_at(const struct netstate *s, const struct ip *ip)
{
    return hex_is_zero(ip->b, sizeof(ip->b)) || ip_is_loopback(ip) || netstate_host_addr(s, ip);
}

int agent_listen_check(const struct agent *a, struct err *e)
{
    const struct network *net = a->opt.network;
    char text[IP_TEXT];
    if (!net || net->listen_n == 0)
        return 0;
    for (size_t i = 0; i < net->listen_n; i++)
        if (can_receive_at(converge_last_actual(a), &net->listen[i].ip))
            return 0;
    return err_set(e, ERR_UNREACHABLE,
        what("%s listens on %s, which its host does not have", a->node,
            ip_format(&net->listen[0].ip, text)),
        why("kard exchanges packets with other nodes only at the addresses under listen in "
            "kard.yaml"),
        fix("restore that address, or correct listen in kard.yaml on %s and restart kard",
            a->node));
}

static bool plan_removes(const struct agent *a, const struct plan *plan, const struct ip *ip)
{
    const struct netaddr *own = netstate_host_addr(converge_last_actual(a), ip);
    bool removes = false;
    for (const struct kop *op = plan->v; own && op < VEC_END(plan); op++) {
        if (op->type == KOP_ADDR_ADD && ip_cmp(&op->addr.prefix.ip, ip) == 0)
            return false;
        removes |= op->type == KOP_ADDR_DELETE && ip_cmp(&op->addr.prefix.ip, ip) == 0 &&
                   strcmp(op->addr.link, own->link) == 0;
    }
    return removes;
}

void agent_listen_warn(const struct agent *a, const struct plan *plan, struct errs *warnings)
{
    const struct network *net = a->opt.network;
    char text[IP_TEXT];
    for (size_t i = 0; net && i < net->listen_n; i++)
        if (plan_removes(a, plan, &net->listen[i].ip))
            err_set(errs_add(warnings), ERR_UNREACHABLE,
                what("%s listens on %s, which this change removes", a->node,
                    ip_format(&net->listen[i].ip, text)),
                why("other nodes reach kard only at the addresses under listen in kard.yaml"),
                fix("correct listen in kard.yaml on %s and restart kard", a->node));
}
