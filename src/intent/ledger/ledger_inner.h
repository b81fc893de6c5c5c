/* ledger_inner.h: the internals of struct ledger, for ledger*.c only. */
#ifndef KAR_INTENT_LEDGER_LEDGER_INNER_H
#define KAR_INTENT_LEDGER_LEDGER_INNER_H

#include "base/cow_map.h"
#include "base/map.h"
#include "intent/ledger/claim_range.h"
#include "intent/ledger/ledger.h"
#include "intent/ledger/vni_set.h"

struct holding { /* a claim that is held; constant, because forks share it */
    struct claim claim;
    uint32_t vni;               /* the number of a CLAIM_VNI; 0 when it is none */
    struct port_claim *reserve; /* the parsed claim, if it is a reserved address */
};

struct holdings { /* oldest first; by_key owns them */
    const struct holding **v;
    size_t n, cap;
};

struct network_claims {      /* those on the addresses of one overlay's ports (port_address.h) */
    uint32_t claims;         /* of all uses */
    uint32_t used;           /* addresses that a port has, or that ports share */
    struct ip last_reserved; /* reserves are filled in a circle */
};

struct subnets { /* shared with forks until one of them changes it */
    size_t refs;
    struct subnet_index index; /* → holding */
};

enum { RECENT_VNIS = 256, RELEASED_ADDRESSES_MAX = 1 << 14 };

struct ledger {
    uint64_t last;
    uint8_t last_hash[HASH_BYTES]; /* zeros before the first */
    node_id last_proposer;
    struct {
        struct term *v;
        size_t n, cap;
    } terms;                 /* ascending */
    struct cow_map by_key;   /* type and key → holding */
    struct cow_map by_owner; /* object id → holdings */
    struct cow_map sharers; /* key of an address in by_key → holdings of the ports that share it */
    struct cow_map networks; /* overlay name → struct network_claims */
    struct subnets *subnets;
    struct map released; /* key of an address in by_key → the key of its last claim */
    bool has_ranges;
    struct vni_set vnis;
    struct vni_set foreign;       /* no claims: other programs have them, as far as is known here */
    struct vni_set used;          /* all that were ever claimed */
    struct vni_set unconfirmed;   /* released, and some member may keep them for long */
    uint32_t recent[RECENT_VNIS]; /* a ring of the last ones that were claimed */
    size_t recent_n;
    struct cow_map decisions; /* change id → decision */
    struct cow_map removed;   /* node id → struct removed */
    struct cow_map removals;  /* size_t position in the order of removal → the same */
    struct cow_map left_out;  /* node id → the slot that removed who let it in, as a pointer */
};

struct removed {
    struct removal is;
    uint64_t slot; /* that removed it */
};

/* The key of by_key: one byte of type, then the text; of an address without its user,
 * unless it is shared. */
struct claim_key {
    char b[1 + CLAIM_KEY_MAX + 1];
    size_t n;
};
struct claim_key claim_key(enum claim_type type, const char *key);
const struct holding *ledger_holding(const struct ledger *l, enum claim_type type, const char *key);
/* The list under a key of by_owner or sharers; never NULL. */
const struct holdings *holdings_get(const struct cow_map *lists, const void *key, size_t n);
void holdings_add(struct cow_map *lists, const void *key, size_t n, const struct holding *h);
void holdings_remove(struct cow_map *lists, const void *key, size_t n, const struct holding *h);
/* The claims that an object holds. */
const struct holdings *ledger_held(const struct ledger *l, const object_id *holder);
/* Whether the object holds all of its subnets and assigned addresses. */
bool ledger_holds_ranges(const struct ledger *l, const struct object *o);

/* ledger_port.c: step 1 for a claim that was taken, -1 for one that is given back. */
void ledger_network_count(struct ledger *l, const struct holding *h, int step);

/* ledger_claims.c */
void ledger_claims_init(struct ledger *l, uint64_t seed);
void ledger_claims_done(struct ledger *l);
/* Gives `f`, which has none, the claims of `l`. */
void ledger_claims_fork(struct ledger *f, const struct ledger *l);
/* A claim that is held stays with its holder. */
void ledger_take(struct ledger *l, const struct claim *c);
/* Only its holder can free a claim. */
void ledger_give(struct ledger *l, const struct claim *c);

/* What a slot does, wherever it stands in the chain. */
void ledger_effects(struct ledger *l, const struct slot *s);

void claims_add(struct claims *l, enum claim_type type, const char *key, const object_id *holder);

#endif
