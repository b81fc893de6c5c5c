/* scope_render.h: what a small change is to this node's kernel, from what is around it alone.
 *
 *     part of the intent before ──► rendered ──┐ what differs between the two is put into what was
 * wanted the same after            ──► rendered ──┘ of the links around
 *
 * So that nothing is lost by looking at a part: where what is wanted now is not what the part
 * before gives, the part is too small, and everything is looked at. */
#ifndef KAR_AGENT_CONVERGE_SCOPE_RENDER_H
#define KAR_AGENT_CONVERGE_SCOPE_RENDER_H

#include "agent/state.h"
#include "netcfg/render/render.h"
#include "netcfg/state/link_scope.h"
#include "rules/admission.h"

struct scope_render {
    struct link_names names;         /* of the links around */
    struct netstate actual, desired; /* theirs: as they are, and as the change wants them */
    struct netstate before, after;   /* what was rendered of the parts before and after */
    struct render_notes notes_before, notes_after;
    struct borrowed loans;    /* that stand on these links */
    struct map objects;       /* of the parts, on this node: their ids */
    struct verdicts verdicts; /* of the part after */
};

/* Each with a ledger that knows what it claims. accepted: the change is in force, and what came
 * from elsewhere is tried first (preflight_incoming.h). false: everything has to be looked at. ret
 * is the caller's (scope_render_done) either way. */
bool scope_render_open(struct agent *a, const struct intent *before, const struct ledger *held,
    const struct intent *after, const struct ledger *holds, bool accepted,
    struct scope_render *ret);
void scope_render_done(struct scope_render *v);

#endif
