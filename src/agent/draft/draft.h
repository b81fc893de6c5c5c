/* draft.h: a change that is not committed yet: the validated result of a set of documents.
 *
 * plan and apply build the same draft and run the same checks; apply then commits it. A draft works
 * on forks, and only reads the agent's intent and ledger. */
#ifndef KAR_AGENT_DRAFT_DRAFT_H
#define KAR_AGENT_DRAFT_DRAFT_H

#include "agent/draft/vm_names.h"
#include "agent/edit_lease/keys.h"
#include "agent/state.h"
#include "intent/scope_limit.h"

enum { PLAN_ID_TEXT = 5 };

struct draft {
    struct change *change; /* sealed by draft_seal; without operations nothing is to be done */
    struct buf bytes;      /* the change as it will be stored */
    struct intent *after;  /* with the change applied: all of it, or what is around the change */
    struct intent *before; /* the same part without the change; NULL: `after` is the whole */
    enum scope_limit scope_limit; /* why it is */
    struct ledger *ledger;        /* with the slot applied */
    struct verdicts verdicts;     /* of this node, with both */
    struct slot slot;             /* number 0: no claims, or another node decides them */
    hlc hlc;                      /* the stamp given to the change */
    size_t *doc_of_op;            /* operation → document it comes from */
    struct value *docs;           /* [{kind, name, node?, action, changes}] of the answer */
    struct value *node;           /* {node, operations, disruptive} of the answer */
    size_t operations_n;
    bool disruptive, provisional;
    bool by_operator; /* of documents or an undo, not of the agents */
    bool gated;       /* of an agent's own change: it passes draft/confirm_gate.h */
    bool forced;      /* --force, once a node checks it against its kernel */
    bool undoes;      /* its documents are those of an undo */
    bool new_line;    /* it removes lost acceptors, and this node decides that alone */
    bool dry;         /* is not going to be committed: what it makes would have other ids */
    bool draws;       /* kar chose an address or a subnet that the ledger has yet to grant */
    bool repeated;    /* `change` is the stored one of an earlier request with the same key */
    struct intent *replaced; /* repeated: its objects as they were before it */
    struct lease_keys keys;  /* draft/draft_keys.h */
    char plan[PLAN_ID_TEXT]; /* the same documents on the same state have the same */
    struct errs errs, warnings;
    size_t rules_from, rules_to; /* which of the warnings are the rules' */
    struct guests guests;        /* that these are about, elsewhere */
};

struct draft_ask {
    const struct value *docs; /* NULL: undo */
    const char *undo;
    const char *author, *message;
    const char *idempotency_key; /* may be NULL */
    bool force, provisional;
    bool dry;          /* only to be shown */
    int64_t confirm_s; /* 0: no confirmation time */
};

/* Documents → operations → rules, ledger, admission. Whatever is wrong stands in ret->errs, all of
 * it. ret is the caller's (draft_done), also on failure. Returns 0 or the code of the first error.
 */
int draft_make(struct agent *a, const struct draft_ask *ask, struct draft *ret);
void draft_done(struct draft *d);
/* The same for the sealed change of another node (d->change, all else zero), against the intent and
 * the ledger as they are here; errors at "/docs/<operation>". */
int draft_take(struct agent *a, struct draft *d);
/* The rules' warnings anew, once more is known of the guests that they name. */
void draft_rules_again(struct agent *a, struct draft *d);
/* Whether two drafts of the same documents ask the same of every node. */
bool draft_is_same(const struct draft *a, const struct draft *b);
/* Whether a port of the draft has an address that kar chose. */
bool draft_assigns_address(const struct draft *d);
/* Our name as the change leaves it. */
const char *draft_self(const struct agent *a, const struct draft *d);
/* The draft against the live kernel here, and its preview. */
int draft_kernel(struct agent *a, struct draft *d);
/* Gates speak of operations; the request has documents, some of which need no operation: puts the
 * errors from the given one on where the request has them. */
void draft_at_docs(const struct draft *d, struct errs *l, size_t from);
/* Seals what d->change has as the next change of this node and asks the ledger: for changes of the
 * agents' own, which the rules for users do not judge. Errors: ERR_LIMIT, and the ledger's. */
int draft_managed(
    struct agent *a, struct draft *d, const char *author, const char *message, struct err *e);
/* What a draft needs beside, when it is only to be shown: the documents that would ask for the
 * same, and who gets what. */
void draft_managed_show(struct agent *a, struct draft *d);
/* The documents alone, for the answer of a change that is made. */
void draft_managed_docs(struct agent *a, struct draft *d);
/* Seals d->change with what is set in it, and puts what a reader of its bytes gets in its place:
 * what is judged, previewed and applied is what the next start will read. Errors: ERR_LIMIT,
 * ERR_SYNTAX. */
int draft_seal(struct draft *d, const struct key_secret *key, struct err *e);

/* --- the steps, each in its file -------------------------------------------------------------- */

/* draft/draft_documents.c: documents to operations of d->change. */
void draft_documents(struct agent *a, const struct value *docs, struct draft *d);
/* Adds an edit of `live` that no document asks for, but that document `index` causes. */
void draft_add_edit(const struct agent *a, struct draft *d, const struct object *live,
    struct object *taken, size_t index);
/* draft/draft_preview.c: the plan of the change against the live kernel. */
struct scope_render;
void draft_preview(struct agent *a, struct draft *d, const struct netstate *host,
    struct scope_render *incremental); /* NULL: of a draft that has all of the intent */
/* In another node's plan, replaces "vx-<NAME>" with the device's name: that of a draft which
 * is going to be committed is known by now. */
void draft_devices_show(const struct draft *d, struct value *plan);
/* One operation as the API shows it. */
struct value *operation_to_value(const struct kop *op, const struct intent *in);

#endif
