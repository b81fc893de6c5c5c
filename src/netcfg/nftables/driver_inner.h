/* driver_inner.h: the state of the nftables driver, shared by its files. */
#ifndef KAR_NETCFG_NFTABLES_DRIVER_INNER_H
#define KAR_NETCFG_NFTABLES_DRIVER_INNER_H

#include "base/time.h"
#include "netcfg/nftables/nft.h"
#include "netcfg/nftables/set_swap.h"

enum slices_phase {
    SLICES_NONE,
    SLICES_EARLY, /* adds the elements that no packet reaches yet */
    SLICES_COPY,  /* fills the copies of the swapped sets */
    SLICES_READY, /* for the transaction that puts the change into effect */
    SLICES_REFILL,
    SLICES_LINGERING, /* deletes elements */
};

struct slices { /* the slow work of one change of elements */
    enum slices_phase phase;
    uint64_t digest;      /* of its operations */
    struct netstate rows; /* the early or the lingering elements */
    struct set_swap swap; /* no sets: there is none */
    size_t done, size;    /* elements of this phase, and of its next slice */
};

struct nft_driver {
    struct kernel base;
    struct nft_socket *socket; /* NULL: this kernel has no nftables */
    struct nft_owner *owner;
    struct kop_result replaced; /* the last change of ownership */
    time_ms replace_at;         /* the next attempt, if that failed */
    struct netstate cache;
    struct host_links host_links; /* of the last read of all links */
    bool stale;                   /* the cache must be listed again */
    bool unreported;              /* a change that events() has not returned yet */
    bool untold;                  /* a change since the last full or partial read */
    struct slices slices;
    uint64_t last_prepared; /* the digest of operations that are not applied yet */
    unsigned preparations;  /* of these */
    struct kernel_features features;
    struct firewall_counters firewall;
};

/* The net effect of a run of operations; deletions precede additions. */
struct table_change {
    const struct kop *ruleset;      /* NULL: the tables stay */
    struct netstate deleted, added; /* sorted, without rows that need no change */
    bool is_prepared;               /* by driver_advance */
};

static inline bool has_zones(uint32_t parts)
{
    return parts & 1U << PART_ZONES;
}

/* --- driver_nl.c --- */

/* Leaves `ret` as it is if `errno_` is 0. */
void nft_driver_fail(
    const struct nft_driver *d, struct kop_result *ret, int errno_, const struct table_change *c);
/* The rows that a script omits. */
void nft_driver_find_omitted(const struct netstate *rows, struct netstate *ret);
void nft_driver_keep_parts(struct netstate *s, uint32_t parts);
/* Frees the script. */
void nft_driver_run_script(
    struct nft_driver *d, struct buf *script, bool own, bool check_only, struct kop_result *ret);
/* `link` NULL: of all links. Returns 0 or an errno. */
int nft_driver_list_counts(
    struct nft_driver *d, const struct nft_set *set, const char *link, struct element_counts *ret);
/* Adds sorted rows that the kernel has accepted. */
void nft_driver_cache_add(struct nft_driver *d, const struct netstate *added);

/* --- in_place_nl.c --- */

/* Changes intact tables. The rules for a use come before its first row and leave after its last,
 * so each step leaves tables that filter correctly. They are also listed as intact, unless the
 * change is of one of USES_WITHOUT_LOOKUP. */
void in_place_change(
    struct nft_driver *d, uint32_t parts, const struct table_change *c, struct kop_result *ret);
/* Before intact tables are deleted: ends connection tracking in bridges. */
void in_place_end_tracking(struct nft_driver *d);

/* --- slices_nl.c --- */

/* Ends any earlier work, and begins to prepare this change. */
void slices_begin(struct nft_driver *d, const struct nft_change *c, uint64_t digest);
/* false: it has no work before or after the transaction left. */
bool slices_step(struct nft_driver *d);
/* Completes the work after a transaction, or abandons that before one. */
void slices_end(struct nft_driver *d);
/* Changes elements. is_prepared: the slices are ready for this change, and the work that it leaves
 * is the caller's to step through. Returns 0 or an errno; ECANCELED: a required swap has failed. */
int slices_change(struct nft_driver *d, const struct nft_change *c, bool is_prepared);

#endif
