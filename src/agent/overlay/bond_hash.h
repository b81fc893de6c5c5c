/* bond_hash.h: advice for a bond whose hash policy sends all of a tunnel's packets over one member.
 *
 * Between two nodes these packets differ only in their UDP source ports, or with GRE in their inner
 * headers. WireGuard has one pair of ports, so no policy helps an encrypted overlay. */
#ifndef KAR_AGENT_OVERLAY_BOND_HASH_H
#define KAR_AGENT_OVERLAY_BOND_HASH_H

#include "agent/state.h"
#include "intent/history/change.h"
#include "netcfg/state/netstate.h"

/* For doctor: fills `ret` if this link of the host is such a bond for the overlay, which runs over
 * it.
 */
bool bond_hash_advise(const struct agent *a, const struct netstate *host, const struct netif *link,
    const struct object *overlay, struct err *ret);

/* For a valid change, whose `after` may be a scope: warns of the first such bond on which it puts a
 * tunnel, on any node. There is one warning in all, because a change with more than ERRS_MAX needs
 * consent. Of bonds without an object, only this host's are known. */
void bond_hash_warn(const struct agent *a, const struct intent *after, const struct change *c,
    const size_t *doc_of_op, struct errs *warnings);

#endif
