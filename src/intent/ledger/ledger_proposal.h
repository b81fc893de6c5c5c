/* ledger_proposal.h: a slot in the making, for ledger_propose.c and the files that it calls. */
#ifndef KAR_INTENT_LEDGER_LEDGER_PROPOSAL_H
#define KAR_INTENT_LEDGER_LEDGER_PROPOSAL_H

#include "intent/ledger/ledger_inner.h"
#include "intent/ledger/port_address.h"

struct proposal {
    const struct ledger *l;
    const struct intent *before;
    const struct change *c;
    struct slot slot;
    struct map freed, claimed;        /* claim_key → what it is of in the slot (index + 1) */
    struct map picked;                /* objects that got a number */
    struct subnet_index subnets;      /* claimed in the slot → index + 1 */
    struct vni_set vnis;              /* taken, the slot applied so far */
    struct vni_set not_free, not_new; /* `vnis`, and those that are picked last, and second */
    bool picking;                     /* these two are filled */
    struct refusal refusal;           /* the first thing that was not to be had */
    size_t refused_op;
    bool removes;         /* change_removes */
    bool assumes_release; /* of the reserved addresses that the change names */
};

/* --- ledger_propose.c; errors are refusals, in p->refusal --- */

void proposal_free(struct proposal *p, const struct holding *h);
bool proposal_frees(const struct proposal *p, const struct holding *h);
void proposal_claim(
    struct proposal *p, enum claim_type type, const char *key, const object_id *holder);
/* The same if nobody else has it; nothing if the object has it already. */
int claim_named(struct proposal *p, enum claim_type type, const char *key, const object_id *holder);
int claim_refuse(
    struct proposal *p, enum claim_type type, const char *key, const object_id *holder);

/* --- ledger_port.c --- */

/* Whether the object still needs this claim of a port or of a reserve. */
bool object_keeps_port_claim(const struct object *o, const struct claim *c);
/* Whether the addresses of this object are claimed: it is a port of an overlay. */
bool port_is_claimant(const struct proposal *p, const struct object *o);
/* NULL: no address of the overlay is claimed. */
const struct network_claims *ledger_network(const struct ledger *l, const char *overlay);
/* The claim of a port or a reserve on this address. */
const struct holding *ledger_address_holding(const struct ledger *l, const struct port_claim *c);
int proposal_claim_address(struct proposal *p, const struct port_claim *c, const object_id *port);
int proposal_claim_addresses(struct proposal *p, const struct op *op);
/* Whether the port names an address that it has neither got before nor from the reserve. */
bool port_claims_anew(const struct proposal *p, const struct op *op);

/* --- ledger_reserve.c --- */

/* Before the claims: frees what the change releases, and the reserves of nodes that it removes. */
void proposal_release_reserves(struct proposal *p);
/* After them. */
void proposal_fill_reserves(struct proposal *p);

#endif
