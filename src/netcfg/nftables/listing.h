/* listing.h: converts the kernel's listing of kar's nftables tables into rows. Has no socket;
 * every message is treated as hostile. */
#ifndef KAR_NETCFG_NFTABLES_LISTING_H
#define KAR_NETCFG_NFTABLES_LISTING_H

#include <linux/netlink.h>

#include "netcfg/nftables/host_links.h"
#include "netcfg/nftables/ruleset.h"

struct listing {                             /* zero at first */
    unsigned tables;                         /* that exist: 1 << enum ruleset_table */
    struct netstate entries[RULESET_TABLES]; /* the elements of all are with those of inet */
    uint32_t parts;                          /* of which a set exists */
    uint32_t port;                           /* of the socket that lists; set by the caller */
    unsigned owned, foreign;                 /* as in struct kernel_tables */
    uint64_t uses;                           /* that the rules name */
    struct map guest_links;                  /* the names in that set */
    struct host_links host_links;            /* unsorted */
    uint64_t digest;
    uint32_t chain;  /* checksum of the last rule's chain */
    size_t position; /* of that rule */
    bool damaged;
};

/* Whether a notification or a listed object is about one of kar's tables. */
bool listing_is_ours(struct nlmsghdr *h);
/* Takes a listed table, set, chain, rule or list of elements; other tables are ignored. */
void listing_take(struct listing *l, struct nlmsghdr *h);
/* Frees the listing and gives its rows, sorted. Tables that differ from ruleset.h, or lack a use or
 * guest link of their rows, are one ruleset that is not intact, without entries. ret is the
 * caller's. */
void listing_finish(struct listing *l, struct netstate *ret);

/* Takes a list of elements of a part's set, with their counters. */
struct element_counts;
void listing_take_counts(struct element_counts *l, struct nlmsghdr *h);

#endif
