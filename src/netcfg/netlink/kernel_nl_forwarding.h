/* kernel_nl_forwarding.h: what the row types that write `forwarding` in /proc/sys have in common.
 */
#ifndef KAR_NETCFG_KERNEL_NL_FORWARDING_H
#define KAR_NETCFG_KERNEL_NL_FORWARDING_H

#include "netcfg/netlink/kernel_nl_row.h"

/* For `wakes`: the change of a setting, but not the settings of a new link. */
enum { NETCONF_WAKES = 3 };
extern const struct sock_filter netconf_wakes[NETCONF_WAKES];
/* The link of such a change, or a negative NETCONFA_IFINDEX_…; 0: it is none. */
uint32_t netconf_changed_link(struct nlmsghdr *h);

/* Adds the links on which the host itself may take part in IP: all that render/host_forwarding.c
 * can choose. Errors: those of class_current. */
int links_with_ip_find(struct kernel_nl *k, struct link_set *ret, struct err *e);

/* Turning IPv6 forwarding on for any link deletes the advertised routes of all links, except those
 * with accept_ra=2. So the links that have 1 get 2, and are added to `ret`. */
void advertisements_hold(const struct kernel_cache *c, struct link_set *ret);
/* Gives them 1 again, and frees the set. With `forwards`, all links have become routers, on which 1
 * means no; only the bridges without such a route get it then. */
void advertisements_release(const struct kernel_cache *c, struct link_set *held, bool forwards);

#endif
