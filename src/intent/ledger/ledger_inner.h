/* ledger_inner.h: the internals of struct ledger, for ledger*.c only. */
#ifndef KAR_INTENT_LEDGER_LEDGER_INNER_H
#define KAR_INTENT_LEDGER_LEDGER_INNER_H

#include "base/map.h"
#include "intent/ledger/claim_range.h"
#include "intent/ledger/ledger.h"
#include "intent/ledger/vni_set.h"

struct holding { /* a claim that somebody holds, in the list of its holder's */
    struct holding *next;
    struct claim claim;
    uint32_t vni; /* the number of a CLAIM_VNI; 0 when it is none */
};

struct decided { /* what was decided of each change: long, and read only while several have it */
    size_t refs;
    struct map by_change;
};

struct network_claims {      /* those on the addresses of one overlay's ports (port_address.h) */
    uint32_t claims;         /* of all uses */
    uint32_t of_ports;       /* ADDRESS_OF_PORT */
    struct map sharers;      /* struct ip → the number of ports that share it, as a pointer */
    struct ip last_reserved; /* reserves are filled in a circle */
};

enum { RECENT_VNIS = 256, RELEASED_ADDRESSES_MAX = 1 << 14 };

struct ledger {
    uint64_t last;
    uint8_t last_hash[HASH_BYTES]; /* zeros before the first */
    node_id last_proposer;
    struct {
        struct term *v;
        size_t n, cap;
    } terms;                     /* ascending */
    struct map by_key;           /* type and key → holding */
    struct map by_owner;         /* object id → first holding */
    struct subnet_index subnets; /* → holding */
    struct map released;         /* key of an address in by_key → the key of its last claim */
    struct map networks;         /* overlay name → struct network_claims */
    bool has_ranges;
    struct vni_set vnis;
    struct vni_set foreign;       /* no claims: other programs have them, as far as is known here */
    struct vni_set used;          /* all that were ever claimed */
    struct vni_set unconfirmed;   /* released, and some member may keep them for long */
    uint32_t recent[RECENT_VNIS]; /* a ring of the last ones that were claimed */
    size_t recent_n;
    struct decided *decided; /* shared with forks */
    struct map decisions;    /* change id → decision: those since, while it is shared */
    struct map removed;      /* node id → struct removed, in the order of their removal */
    struct map left_out;     /* node id → the slot that removed who let it in, as a pointer */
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
/* The first claim that an object holds; the others follow by next. */
const struct holding *ledger_held(const struct ledger *l, const object_id *holder);
/* Whether the object holds all of its subnets and assigned addresses. */
bool ledger_holds_ranges(const struct ledger *l, const struct object *o);

/* ledger_port.c: step 1 for a claim that was taken, -1 for one that is given back. */
void ledger_network_count(struct ledger *l, const struct claim *claim, int step);
void ledger_networks_done(struct ledger *l);

/* What a slot does, wherever it stands in the chain. */
void ledger_effects(struct ledger *l, const struct slot *s);

void claims_add(struct claims *l, enum claim_type type, const char *key, const object_id *holder);

#endif
