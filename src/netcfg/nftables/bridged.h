/* bridged.h: the table that counts bridged packets (kernel/bridge_firewall.h), and the listings
 * that belong to it. Has no socket; every message is treated as hostile. */
#ifndef KAR_NETCFG_NFTABLES_BRIDGED_H
#define KAR_NETCFG_NFTABLES_BRIDGED_H

#include <linux/netlink.h>

#include "netcfg/kernel/bridge_firewall.h"

#define BRIDGED_TABLE "kar_bridged"

/* For nft: replaces the table. */
extern const char bridged_script[];
/* Two for each gauge, in its order. A chain of the same name updates each. */
enum { BRIDGED_SETS = 2 * BRIDGED_GAUGES };
extern const char *const bridged_sets[BRIDGED_SETS];

struct forward_listing { /* zero at first */
    size_t ours;         /* chains of BRIDGED_TABLE */
};

/* Counts a listed chain in a struct forward_listing. */
void bridged_take_chain(void *listing, struct nlmsghdr *h);
/* Takes the listed elements of one of the sets into a struct bridged_counts. */
void bridged_take_counts(void *counts, struct nlmsghdr *h);

#endif
