/* link_events.h: follows the kernel's notifications by reading only the links that they name.
 *
 *     notification ──► read these links ──► relevant (link_effect.h)? ──► dump, render, plan
 *                                               │ no
 *                                               └─► update the actual state, INPUT_KERNEL
 *
 * Notifications that arrive during an incremental change wait for its end. Private to converge/. */
#ifndef KAR_AGENT_CONVERGE_LINK_EVENTS_H
#define KAR_AGENT_CONVERGE_LINK_EVENTS_H

#include "agent/converge/used_prefixes.h"
#include "netcfg/reconcile/reconcile.h"

struct link_events {
    bool due;                    /* the reconciler has yet to learn of a notification */
    struct link_changes changes; /* that its actual state lacks */
    struct used_prefixes used;
    struct map port_links; /* of an incremental change: name → ID of the port that borrows it */
    struct buf shared_inputs; /* its render inputs, without those of private links */
};

/* The kernel has announced a change. */
void link_events_note(struct agent *a);
/* Updates the reconciler's actual state, or makes it dump the kernel. false: nothing was due. */
bool link_events_work(struct agent *a);
/* The reconciler is about to get a new dump. */
void link_events_dumped(struct agent *a);

/* An incremental change is about to begin. */
void link_events_scope_begin(struct agent *a, const struct reconcile_incremental *scope);
/* Its links were read. `more`: the kernel reports other changes. */
void link_events_scope_read(struct agent *a, bool more);
/* The render inputs of its links have changed. Returns whether objects outside the scope may depend
 * on that; they do not on the peer of a new veth port, for example. */
bool link_events_scope_leaks(struct agent *a, const struct netstate *part);

void link_events_done(struct link_events *x);

#endif
