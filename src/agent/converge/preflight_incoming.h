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

/* At a start: what is there has been tried. */
void incoming_preflight_start(struct agent *a);
/* A change that was validated here as a draft counts now. */
void incoming_preflight_passed(struct agent *a, const struct change *c);
/* Before a rendering: tries what is new, and what was refused. */
void incoming_preflight_run(struct agent *a, const struct netstate *actual);
/* The same of a part of the intent, with its verdicts, that a small change reached. */
struct intent;
struct verdicts;
void incoming_preflight_scope(struct agent *a, const struct intent *part,
    const struct verdicts *judged, const struct netstate *actual);
/* Why the object is not programmed as it is asked for now; NULL: nothing speaks against it. */
const struct err *incoming_preflight_refusal(const struct agent *a, const struct object *o);
/* How many are refused now. */
size_t incoming_preflights_refused(const struct agent *a);
/* A digest of what the object configures on this node, independent of the names of nodes. */
void agent_object_digest(const struct agent *a, const struct object *o, uint8_t ret[ID_BYTES]);

#endif
