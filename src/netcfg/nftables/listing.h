/* listing.h: converts the kernel's listing of kar's nftables tables into rows. Has no socket;
 * every message is treated as hostile. */
#ifndef KAR_NETCFG_NFTABLES_LISTING_H
#define KAR_NETCFG_NFTABLES_LISTING_H

#include <linux/netlink.h>

#include "netcfg/nftables/ruleset.h"

struct listing { /* zero at first */
    struct {
        bool exists;
        size_t chains, rules;
        struct netstate entries;
    } tables[RULESET_TABLES];
    bool damaged;
};

/* Whether a notification or a listed object is about one of kar's tables. */
bool listing_is_ours(struct nlmsghdr *h);
/* Takes a listed table, chain, rule or list of elements; those of other tables are ignored. */
void listing_take(struct listing *l, struct nlmsghdr *h);
/* Frees the listing and gives its rows, sorted. Tables that differ from ruleset.h in any way are
 * one ruleset that is not intact, without entries. ret is the caller's. */
void listing_finish(struct listing *l, struct netstate *ret);

#endif
