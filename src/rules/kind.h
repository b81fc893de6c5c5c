/* kind.h: the rules of one kind of object. Each kind's file defines rules_of_KIND, and table.c
 * lists them in the order of schema/kinds.h. Private to src/rules. */
#ifndef KAR_RULES_KIND_H
#define KAR_RULES_KIND_H

#include "rules/admission.h"
#include "rules/table.h"

struct judge;

struct kind_rules {
    /* What an object takes on a node (site_add_…); NULL: it stands on none. */
    void (*takes)(struct site *s, const struct object *o);
    /* What it claims once in the cluster beside its name; NULL: nothing. */
    void (*claims)(struct site *s, const struct object *o);
    /* Whether somebody else got such a claim, or nobody yet (judge_claim); NULL: it has none. */
    bool (*lost_claims)(const struct judge *j, const struct object *o, struct verdict *v);
    /* Whether on this node it has nothing to stand on (judge_foundation); NULL: it needs nothing.
     */
    bool (*isolated)(const struct judge *j, const struct object *o, struct verdict *v);
    /* The field by which it is connected elsewhere when what it hangs on goes; NULL: none. */
    const char *connected_by;
    /* What stays as it was made, where a flag of the field cannot say it; and all other rules. */
    struct rule_rows fixed, rows;
};

const struct kind_rules *rules_of(enum kind kind);
/* The field by which the object is connected on the node; NULL: none. */
const char *rules_connected_by(const struct object *o, const char *node);
/* Whether an object of the one kind may stand on one of the other: a field of it can name that. */
bool rules_carries(enum kind below, enum kind above);

/* --- site.c: what an object takes --- */

void site_add_take(struct site *s, const struct object *by, enum take_type type,
    enum take_what what_, const char *field, const char *key);
void site_add_name(struct site *s, const struct object *by, enum take_what what_, const char *field,
    const char *name);
void site_add_addresses(struct site *s, const struct object *o);
/* It names another object, or a bare interface; name NULL: it does not. */
void site_add_user(struct site *s, const struct object *by, const char *field, const char *name);

/* --- admission.c: whether it may stand --- */

struct judge {
    const struct intent *in;
    const struct ledger *ledger;
    const struct site *site; /* NULL: claims only */
    struct verdicts *out;
};

/* The action that deletes an object which is not admitted. */
struct value *judge_delete(const struct judge *j, const struct object *o);

/* Each returns whether the object is kept out, with the reason in the verdict. */
bool judge_keeps_out(struct verdict *v, enum verdict_type type, enum err_code code,
    const char *what_, const char *why_, const struct fix *fix_);
bool judge_undecided(const struct judge *j, const struct object *o, struct verdict *v);
/* A claim that is held by another object, or by nobody yet. */
bool judge_claim(const struct judge *j, const struct object *o, enum claim_type type,
    const char *key, enum err_code code, const char *what_, struct verdict *v);
/* `name` must be made here by an object that carries this kind and is admitted itself. */
bool judge_foundation(
    const struct judge *j, const struct object *o, const char *name, struct verdict *v);

/* --- claim.c: the overlay's --- */

void overlay_claims(struct site *s, const struct object *o);
bool vni_lost(const struct judge *j, const struct object *o, struct verdict *v);
bool overlay_lost_claims(const struct judge *j, const struct object *o, struct verdict *v);

/* --- encrypted_overlay.c --- */

void rule_overlay_encrypt(struct rules *r);
void rule_overlay_decrypt(struct rules *r);

/* --- pool.c --- */

bool overlay_lost_subnet(const struct judge *j, const struct object *o, struct verdict *v);

#endif
