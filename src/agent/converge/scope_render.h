/* scope_render.h: renders a small change from its affected set alone.
 *
 * The set is rendered before and after the change, and the difference is applied to the desired
 * state. If the first rendering does not match the current desired state, the set is too small, and
 * everything is rendered. */
#ifndef KAR_AGENT_CONVERGE_SCOPE_RENDER_H
#define KAR_AGENT_CONVERGE_SCOPE_RENDER_H

#include "agent/converge/render_reason.h"
#include "agent/state.h"
#include "netcfg/render/render.h"
#include "netcfg/state/link_scope.h"
#include "rules/admission.h"

/* The objects of a scope before and after its change, with their claims and verdicts. */
struct scope_sides {
    const struct intent *before, *after;
    const struct ledger *claims_before, *claims_after;
    const struct verdicts *verdicts_before, *verdicts_after;
    bool has_tenants; /* of struct change_scope */
};

struct scope_render {
    struct link_names names;         /* of the links in the scope */
    struct netstate actual, desired; /* of these links; `desired` includes the change */
    struct netstate before, after;   /* the scope's renders before and after the change */
    struct render_notes notes_before, notes_after;
    struct borrowed loans; /* the saved values of these links */
    struct map objects;    /* the IDs of the scope's objects on this node */
};

/* Whether the scope is large enough for its verdicts. `whole`: those of the full intent before the
 * change. */
bool scope_verdicts_hold(
    const struct agent *a, const struct scope_sides *s, const struct verdicts *whole);
/* Adds the IDs of the scope's objects on this node. */
void scope_objects(const struct agent *a, const struct intent *part, struct map *ret);
/* accepted: the change is in effect, so objects from other nodes are validated first
 * (preflight_incoming.h). Returns why a full render is needed instead. ret is the caller's
 * (scope_render_done) either way. */
enum render_reason scope_render_open(
    struct agent *a, const struct scope_sides *s, bool accepted, struct scope_render *ret);
/* The same while a plan is being applied, so the result cannot become the desired state. false: the
 * scope does not match that state. */
bool scope_render_during_plan(
    struct agent *a, const struct scope_sides *s, struct scope_render *ret);
void scope_render_done(struct scope_render *v);

#endif
