/* preflight_incoming.h: what other nodes asked for is tried against this kernel before it is
 * programmed.
 *
 * A change that is made here was validated against this kernel as a draft. One that comes from
 * elsewhere, or that waited for its slot, was judged at another time or not on this host at all:
 * each of its objects is validated here just before it is first programmed as it is asked for now.
 * What is refused is left as it is in the kernel, `blocked` with the reason, and tried again with
 * every new look at the kernel. Nothing of it is stored: a start takes what is in the store as it
 * is. */
#ifndef KAR_AGENT_CONVERGE_PREFLIGHT_INCOMING_H
#define KAR_AGENT_CONVERGE_PREFLIGHT_INCOMING_H

#include <stddef.h>

#include "base/err.h"
#include "base/id.h"

struct agent;
struct change;
struct netstate;
struct object;

void incoming_preflight_make(struct agent *a);
/* At a start: what is there has been tried. */
void incoming_preflight_start(struct agent *a);
void incoming_preflight_done(struct agent *a);
/* A change that was validated here as a draft counts now. */
void incoming_preflight_passed(struct agent *a, const struct change *c);
/* The intent moved. */
void incoming_preflight_changed(struct agent *a);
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
