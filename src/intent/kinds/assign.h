/* assign.h: chooses automatic subnets and pool addresses for the objects of a change. Pure.
 *
 * The choice is written into the object. The ledger then grants it like any value that the
 * operator named, so two nodes that choose the same cannot both succeed. */
#ifndef KAR_INTENT_KINDS_ASSIGN_H
#define KAR_INTENT_KINDS_ASSIGN_H

#include "intent/kinds/pools.h"
#include "intent/ledger/ledger.h"

struct assigner;

/* Indexes the configuration as the unsealed change leaves it. The parameters must outlive it. */
struct assigner *assigner_new(const struct intent *in, const struct ledger *l, struct change *c);
void assigner_free(struct assigner *x);
/* Automatic subnets outside routers avoid, if they can, those of a pool that a host routes. */
typedef bool subnet_is_routed_fn(void *ctx, const struct prefix *pool, const struct prefix *subnet);
void assigner_avoid(struct assigner *x, subnet_is_routed_fn *is_routed, void *ctx);
/* Rewrites the assigned values of the object that this operation puts. It keeps those of `previous`
 * (may be NULL) that still fit, then takes those in the object itself if they are free, and then,
 * if `draws`, chooses the rest. For a pool that `previous` lacks, the object's own come first. What
 * cannot be had is left out. Returns whether the object changed. */
bool assigner_fill(struct assigner *x, size_t op, const struct object *previous, bool draws);

/* Whether every address of the pool is used somewhere in the configuration. */
bool assigner_is_exhausted(struct assigner *x, const struct address_pool *p);
/* The same for a single question: it indexes the whole configuration. */
bool pool_is_exhausted(const struct intent *in, const struct address_pool *p);
/* Fills *e with the reason why `o` has no address from this exhausted pool on the node. */
void pool_explain_exhausted(
    const struct object *o, const char *node, const struct address_pool *p, struct err *e);

#endif
