/* host_links.h: the indexes of the host's own interfaces. A lookup by index costs less than half of
 * one by name, and lets their packets skip the search for a conntrack zone. Pure.
 *
 * Only bridges, the interfaces on them, VRFs and kar's veths and tunnels get zones. They are never
 * listed, and the kernel creates them with unused indexes. So a missing element costs time, and a
 * stale one matches nothing that has a zone. */
#ifndef KAR_NETCFG_NFTABLES_HOST_LINKS_H
#define KAR_NETCFG_NFTABLES_HOST_LINKS_H

#include "netcfg/state/netstate.h"

#define HOST_LINKS "host_links"
/* A set with a size is a faster hash table. Further interfaces are not listed. */
#define HOST_LINKS_MAX 1024
/* Each key has this bit. nft lists a real index as its interface's name, and a saved ruleset would
 * then fail to load at boot, with the host's own firewall. */
#define HOST_LINK_BIT 0x40000000

struct host_links { /* sorted keys; the owner frees v */
    uint32_t *v;
    size_t n, cap;
};

/* Replaces the keys with those of the interfaces that have an address in a state of all links. */
void host_links_find(const struct netstate *s, struct host_links *ret);
void host_links_sort(struct host_links *l);
bool host_links_equal(const struct host_links *a, const struct host_links *b);
/* Whether its frames may have been exempted from tracking in a bridge. */
bool may_run_over_bridge(const struct netstate *s, const struct netif *l);

#endif
