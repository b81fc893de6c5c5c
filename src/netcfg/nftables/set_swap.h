/* set_swap.h: changes interval sets by replacing them: for slow changes, or NFT_GAPLESS. Pure.
 *
 * Linux searches and rewrites an interval set for each element that it deletes, which can take a
 * hundred times as long as an addition. It cannot rename a set, and a new one misses packets during
 * its first transaction. So a swap has three scripts, and the rules use a copy between them. They
 * switch to it when SWAP_GATE is flushed, which the transaction with the rest of the change does.
 * An interrupted swap filters correctly, and is listed as damaged. */
#ifndef KAR_NETCFG_NFTABLES_SET_SWAP_H
#define KAR_NETCFG_NFTABLES_SET_SWAP_H

#include "netcfg/kernel/kernel.h"
#include "netcfg/nftables/part.h"

#define SWAP_GATE "swap_pending"
#define SWAP_COPY_SUFFIX "_copy"

struct set_swap {
    const struct nft_part *part;
    enum ruleset_table table;
    uint64_t sets;                  /* 1 << their index in the part */
    struct element_counts elements; /* of these sets after the change; the caller frees v */
    bool prevents_gap;              /* otherwise it only saves time */
};

/* false: the change needs no swap. All states are sorted. */
bool set_swap_plan(const struct netstate *installed, const struct netstate *deleted,
    const struct netstate *added, struct set_swap *ret);
/* Gives the elements that stay their present counts. */
void set_swap_keep_counts(struct set_swap *s, const struct element_counts *counts);
/* Removes the elements of the swapped sets from `rows`. */
void set_swap_omit(const struct set_swap *s, struct netstate *rows);

enum swap_step {
    SWAP_PREPARE, /* creates the gate, and the copies, which the caller fills */
    SWAP_REFILL,  /* after the flush: recreates the sets, which the caller fills */
    SWAP_FINISH,  /* restores the rules; without the flush, this abandons the change */
};

void set_swap_script(const struct set_swap *s, enum swap_step step, bool own, struct buf *ret);

#endif
