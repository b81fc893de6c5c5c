/* fit.h: whether addresses fit the MTUs that a draft leaves on this host.
 *
 * An MTU below 1280 takes IPv6 off an interface, with the addresses that other programs gave to it,
 * and raising it does not bring those back. The MTU of an interface is also that of the VLANs on
 * it, and a bridge has the least of its ports: only the rendered state tells how far one reaches.
 */
#ifndef KAR_AGENT_CHANGES_FIT_H
#define KAR_AGENT_CHANGES_FIT_H

#include "agent/changes/draft.h"
#include "netcfg/render/render.h"

/* Refuses the draft (d->errs, at its documents) where it makes an MTU too small for what is there,
 * or asks for what does not fit. What was so before refuses nothing. */
void fit_check(struct agent *a, struct draft *d, const struct plan *plan,
    const struct render_notes *notes, const struct netstate *actual);

#endif
