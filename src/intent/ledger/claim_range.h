/* claim_range.h: claims on subnets and on single addresses. Pure.
 *
 *   CLAIM_SUBNET    "SCOPE PREFIX"         conflicts with every subnet of its scope that it
 * overlaps CLAIM_ADDRESS   "SCOPE ADDRESS USER"   conflicts with the same address in its scope
 *
 * A scope is an address space: "cluster", or "router.NAME" for the subnets of a router. The user
 * tells apart the nodes to which one object assigns addresses. */
#ifndef KAR_INTENT_LEDGER_CLAIM_RANGE_H
#define KAR_INTENT_LEDGER_CLAIM_RANGE_H

#include "intent/ledger/ledger.h"

#define CLAIM_SCOPE_CLUSTER "cluster"
#define CLAIM_USER_ROUTER "router" /* of a router's outside addresses */
enum { CLAIM_SCOPE_MAX = ID_HEX };

struct claim_range {
    char scope[CLAIM_SCOPE_MAX + 1];
    struct prefix prefix; /* of an address: a /32 or /128 */
    const char *user;     /* of an address; points into the key */
};

static inline bool claim_is_range(enum claim_type type)
{
    return type == CLAIM_SUBNET || type == CLAIM_ADDRESS;
}

/* false: the key is not the one canonical form of such a claim. */
bool claim_range_parse(enum claim_type type, const char *key, struct claim_range *ret);
/* Keys in the cluster's scope. */
char *claim_subnet_key(const struct prefix *subnet, char ret[CLAIM_KEY_MAX + 1]);
char *claim_address_key(const struct ip *ip, const char *user, char ret[CLAIM_KEY_MAX + 1]);

/* Calls `fn` for the object's subnets and assigned addresses, until it returns false. Returns
 * whether it never did. */
typedef bool (*claim_range_fn)(void *ctx, enum claim_type type, const char *key);
bool object_ranges_each(const struct object *o, claim_range_fn fn, void *ctx);
/* The same for an overlay's subnets alone. With a router they are claimed in its scope, and only
 * those that are announced or from the cluster's pool in the cluster's, too. */
bool object_subnets_each(const struct object *o, claim_range_fn fn, void *ctx);
/* Whether this claim is one of them. */
bool object_has_range(const struct object *o, const struct claim *c);
/* Whether the change puts an object that has any. */
bool change_has_ranges(const struct change *c);

/* Subnets that do not overlap, in order, each with a value of the caller's. Starts as {0}. */
struct subnet_index {
    struct subnet_entry {
        struct claim_range range;
        void *value;
    } * v;
    size_t n, cap;
};
/* for (size_t i = 0; (value = subnet_index_overlap(x, range, &i));) */
void *subnet_index_overlap(
    const struct subnet_index *x, const struct claim_range *r, size_t *cursor);
/* false: it overlaps one that is there, and was not added. */
bool subnet_index_add(struct subnet_index *x, const struct claim_range *r, void *value);
/* `r` must have been added. */
void subnet_index_remove(struct subnet_index *x, const struct claim_range *r);

#endif
