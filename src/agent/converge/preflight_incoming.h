/* preflight_incoming.h: validates changes from other nodes against this kernel before they are
 * applied.
 *
 * A local change was validated as a draft. One from another node, or one that waited for the
 * ledger, was validated earlier or not on this host at all, so each of its objects is validated
 * just before its new revision is first applied. A rejected object is left unchanged in the kernel,
 * is `blocked` with the reason, and is validated again at every read of the kernel. The results are
 * not stored: after a restart the stored intent is applied as it is. */
#ifndef KAR_AGENT_CONVERGE_PREFLIGHT_INCOMING_H
#define KAR_AGENT_CONVERGE_PREFLIGHT_INCOMING_H

#include <stddef.h>

#include "base/err.h"
#include "base/id.h"

struct agent;
struct change;
struct netstate;
struct object;

/* At start-up: marks all stored objects as validated. */
void incoming_preflight_start(struct agent *a);
/* Marks the objects of a committed change that was validated here as a draft. */
void incoming_preflight_passed(struct agent *a, const struct change *c);
/* Before a full render: validates the new revisions, and those rejected earlier. */
void incoming_preflight_run(struct agent *a, const struct netstate *actual);
struct intent;
struct verdicts;
/* The same for the scope of a small change, with its verdicts. */
void incoming_preflight_scope(struct agent *a, const struct intent *part,
    const struct verdicts *judged, const struct netstate *actual);
/* Why the object's current revision is not applied; NULL: it was not rejected. */
const struct err *incoming_preflight_refusal(const struct agent *a, const struct object *o);
/* The number of currently rejected objects. */
size_t incoming_preflights_refused(const struct agent *a);
/* A digest of what the object configures on this node, independent of the names of nodes. */
void agent_object_digest(const struct agent *a, const struct object *o, uint8_t ret[ID_BYTES]);

#endif
