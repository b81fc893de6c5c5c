/* link_bond_options.c: the settings of a bond that are not plain numbers: its primary member, its
 * ARP targets, and the options that kar only carries. */
#include <linux/if_link.h>

#include "netcfg/netlink/kernel_nl.h"
#include "netcfg/state/bond_options.h"

/* false: there are more than the attribute holds. */
static bool targets_decode(struct nlattr *nest, union netval *ret)
{
    struct nlattr *a;
    struct ip ip;
    int left;
    if (nest == NULL)
        return true;
    nla_for_each_nested(a, nest, left)
    {
        if (take_ip(a, &ip) && !netval_add_target(ret, &ip))
            return false;
    }
    return true;
}

void bond_decode(struct link_row *row, struct nlattr *const *data, unsigned max)
{
    struct netif *l = &row->link;
    uint64_t primary = 0;
    (void)take_uint(data[IFLA_BOND_PRIMARY], 4, &primary);
    row->primary_index = (uint32_t)primary;
    l->set |= 1ULL << NA_BOND_PRIMARY;
    if (targets_decode(data[IFLA_BOND_ARP_IP_TARGET], &l->attr[NA_BOND_ARP_TARGETS]))
        l->set |= 1ULL << NA_BOND_ARP_TARGETS;
    for (unsigned number = 0; number <= max; number++) {
        bool decoded = number == IFLA_BOND_ARP_IP_TARGET && netif_has(l, NA_BOND_ARP_TARGETS);
        if (data[number] != NULL && !decoded)
            bond_options_add(
                &l->bond_options, number, nla_data(data[number]), (size_t)nla_len(data[number]));
    }
}

static void targets_fill(struct nl_msg *m, const union netval *v)
{
    struct nlattr *nest = nla_nest_start(m, IFLA_BOND_ARP_IP_TARGET);
    for (size_t i = 0; i < netval_targets(v); i++)
        (void)nla_put(m, (int)i, sizeof(v->targets[i]), v->targets[i]);
    /* An empty nest clears the targets; nla_nest_end would drop it. */
    nest->nla_len = (uint16_t)((char *)nlmsg_tail(nlmsg_hdr(m)) - (char *)nest);
}

void bond_fill_info(struct nl_msg *m, const struct netif *l, bool create)
{
    struct netif accepted = *l;
    struct bond_option option;
    accepted.set = bond_accepted_attrs(l);
    (void)fill_attributes(m, &accepted, AT_INFO);
    if (netif_has(&accepted, NA_BOND_ARP_TARGETS))
        targets_fill(m, &l->attr[NA_BOND_ARP_TARGETS]);
    if (netif_has(&accepted, NA_BOND_PRIMARY))
        (void)nla_put_u32(m, IFLA_BOND_PRIMARY, link_index(netif_name(l, NA_BOND_PRIMARY)));
    for (size_t at = 0; create && bond_options_each(&l->bond_options, &at, &option);)
        if (bond_accepts_option(l, &option))
            (void)nla_put(m, option.number, (int)option.bytes, option.payload);
}
