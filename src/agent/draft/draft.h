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
    struct intent *after;  /* with the change applied: the full intent, or the change's scope */
    struct intent *before; /* the scope without the change; NULL: `after` is the full intent */
    enum scope_limit scope_limit; /* why `after` is the full intent */
    bool has_tenants;             /* of struct change_scope */
    struct ledger *ledger;        /* with the slot applied */
    struct verdicts verdicts;     /* of this node, with both */
    struct slot slot;             /* number 0: no claims, or another node decides them */
    hlc hlc;                      /* the change's timestamp */
    size_t *doc_of_op;            /* operation → document it comes from */
    struct value *docs;           /* [{kind, name, node?, action, changes}] of the answer */
    struct value *node;           /* {node, operations, disruptive} of the answer */
    size_t operations_n;
    bool disruptive, provisional;
    object_id project; /* that the request is in; zero: none */
    bool by_operator;  /* from documents or an undo, not agent-generated */
    bool gated;        /* agent-generated, but subject to draft/confirm_gate.h */
    bool forced;       /* --force, once a node checks it against its kernel */
    bool undoes;       /* its documents are those of an undo */
    bool new_line;     /* it removes lost acceptors, and this node decides that alone */
    bool dry;          /* a dry run: a real run would give new objects other IDs */
    bool draws;        /* kar chose an address or a subnet that the ledger has yet to grant */
    bool repeated;     /* `change` is the stored one of an earlier request with the same key */
    struct intent *replaced; /* repeated: its objects as they were before it */
    struct lease_keys keys;  /* draft/draft_keys.h */
    char plan[PLAN_ID_TEXT]; /* equal for the same documents on the same state */
    struct errs errs, warnings;
    size_t rules_from, rules_to; /* the range of the warnings that come from the rules */
    struct guests guests;        /* the guests on other nodes that these concern */
};

struct draft_ask {
    const struct value *docs; /* NULL: undo */
    const char *undo;
    const char *author, *message;
    const char *idempotency_key; /* may be NULL */
    bool force, provisional;
    bool dry;          /* only to be shown */
    int64_t confirm_s; /* 0: no rollback timer */
    object_id project; /* zero: none */
};

/* Documents → operations → rules, ledger, admission. All errors are in ret->errs. ret is the
 * caller's (draft_done), also on failure. Returns 0 or the code of the first error. */
int draft_make(struct agent *a, const struct draft_ask *ask, struct draft *ret);
void draft_done(struct draft *d);
/* Validates the sealed change of another node (d->change, all else zero) against the local intent
 * and ledger; errors at "/docs/<operation>". */
int draft_take(struct agent *a, struct draft *d);
/* Recomputes the rules' warnings, once more is known of the guests that they mention. */
void draft_rules_again(struct agent *a, struct draft *d);
/* Whether two drafts of the same documents configure every node identically. */
bool draft_is_same(const struct draft *a, const struct draft *b);
/* Whether a port of the draft has an address that kar chose. */
bool draft_assigns_address(const struct draft *d);
/* This node's name after the change. */
const char *draft_self(const struct agent *a, const struct draft *d);
/* Validates the draft against this node's kernel, and computes its preview. */
int draft_kernel(struct agent *a, struct draft *d);
/* Maps the paths of the errors, starting at `from`, from operation to document indexes. They differ
 * because some documents need no operation. */
void draft_at_docs(const struct draft *d, struct errs *l, size_t from);
/* Seals d->change as this node's next change, and checks it against the ledger. For agent-generated
 * changes, to which the rules for users do not apply. Errors: ERR_LIMIT, and the ledger's. */
int draft_managed(
    struct agent *a, struct draft *d, const char *author, const char *message, struct err *e);
/* Prepares such a draft for a preview: adds the equivalent documents and the verdicts. */
void draft_managed_show(struct agent *a, struct draft *d);
/* Adds only the documents, for the reply to a committed change. */
void draft_managed_docs(struct agent *a, struct draft *d);
/* Seals d->change, and replaces it with the result of decoding its bytes, so that the validated and
 * applied change is the one that the next start reads. Errors: ERR_LIMIT, ERR_SYNTAX. */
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
    struct scope_render *incremental); /* NULL: the draft has the full intent */
/* In another node's plan, replaces "vx-<NAME>" with the device's name: that of a draft which
 * is going to be committed is known by now. */
void draft_devices_show(const struct draft *d, struct value *plan);
/* One operation as the API shows it. */
struct value *operation_to_value(const struct kop *op, const struct intent *in);

#endif
