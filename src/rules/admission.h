/* admission.h: decides which objects may be configured, with the same result on all nodes.
 *
 * A pure function of the changes and the ledger, evaluated in the order of enum kind. An object is
 * stored but not rendered if its parent is missing, or if one of better rank (older creating HLC,
 * origin) has its name, tag, parent, uplink or claim. The rules reject such changes when they are
 * submitted, so these cases arise only from concurrent changes or deleted parents. */
#ifndef KAR_RULES_ADMISSION_H
#define KAR_RULES_ADMISSION_H

#include "base/map.h"
#include "intent/ledger/ledger.h"

enum verdict_type { VERDICT_ADMITTED, VERDICT_BLOCKED, VERDICT_CONFLICTED, VERDICT_PENDING };

struct verdict {
    object_id object;
    enum verdict_type type;
    bool lost_provisional; /* it may run, and must not any more: its claims went to somebody else */
    bool is_local;         /* it follows from the objects of its node alone */
    struct err reason;     /* what, why (the winner), fix */
};

struct verdicts { /* of those that are not admitted; read by admission_verdict only */
    struct map by_id;
};

/* The verdicts on one node's objects (node NULL: those of the whole cluster).
 * ret is the caller's (admission_done). */
void admission_judge(
    const struct intent *in, const struct ledger *l, const char *node, struct verdicts *ret);
/* Of these objects (their ids) `part` was judged anew: its verdicts take the place of theirs. */
void admission_renew(struct verdicts *all, const struct map *objects, const struct verdicts *part);
/* NULL: it is admitted, or was not judged. */
const struct verdict *admission_verdict(const struct verdicts *v, const object_id *id);
void admission_done(struct verdicts *v);

#endif
