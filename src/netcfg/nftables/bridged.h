/* bridged.h: the table that counts bridged packets (kernel/bridge_firewall.h), and the listings
 * that belong to it. Has no socket; every message is treated as hostile. */
#ifndef KAR_NETCFG_NFTABLES_BRIDGED_H
#define KAR_NETCFG_NFTABLES_BRIDGED_H

#include <linux/netlink.h>

#include "netcfg/kernel/bridge_firewall.h"

#define BRIDGED_TABLE "kar_bridged"
#define BRIDGED_ENTERED "entered"
#define BRIDGED_PASSED "passed"
#define BRIDGED_CONTROL "control"

/* For nft: replaces the table. */
extern const char bridged_script[];

struct forward_listing { /* zero at first */
    size_t ours;         /* chains of BRIDGED_TABLE */
};
enum { BRIDGED_CHAINS = 3 };

/* Counts a listed chain in a struct forward_listing. */
void bridged_take_chain(void *listing, struct nlmsghdr *h);
/* Takes the listed elements of one of the sets into a struct bridged_counts. */
void bridged_take_counts(void *counts, struct nlmsghdr *h);

#endif
