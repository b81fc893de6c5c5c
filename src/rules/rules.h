/* rules.h: validates a change against the local replica of the configuration. Pure.
 *
 * Each error names the conflicting object and a fix, and all errors are reported together. Checks
 * that need the live kernel are in netcfg/validate. */
#ifndef KAR_RULES_RULES_H
#define KAR_RULES_RULES_H

#include "intent/intent.h"
#include "intent/ledger/ledger.h"

struct rules_options {
    /* What hangs on a port beyond its owner, for warnings: the hypervisor's process or NULL.
     * ctx is the caller's. Returns NULL when unknown. */
    const char *(*vm_of)(void *ctx, const struct object *port);
    /* Called for each port whose guest a warning is about. May be NULL. */
    void (*vm_affected)(void *ctx, const struct object *port);
    void *vm_ctx;
    /* The project that the request is in, or NULL. Errors and warnings then get their origin. */
    const struct object *project;
};

/* `before` is the intent, `after` the same with the change applied (intent_fork + intent_apply),
 * `ops` the operations with their index as "/docs/N". Errors and warnings are added to the lists;
 * a warning lists who is affected and needs --yes.
 * Returns 0 or the code of the first error. */
int rules_check(const struct intent *before, const struct intent *after,
    const struct ledger *ledger, const struct op *ops, size_t ops_n,
    const struct rules_options *opt, struct errs *errs, struct errs *warnings);

/* Finds the objects on a node (NULL: on any) that collide with another one, which only concurrent
 * changes bring about. `found` gets each object once, with the rule's error; of two that have the
 * same value, the one of lower rank. */
void rules_audit(const struct intent *in, const struct ledger *ledger, const char *node,
    void (*found)(void *ctx, const struct object *o, const struct err *e), void *ctx);

#endif
