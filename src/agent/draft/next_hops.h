/* next_hops.h: refuses a route whose next hop is on no subnet of this node.
 *
 * Only the change that sets the next hop is refused. A stored route whose subnet has gone stays,
 * and works again when the subnet returns. */
#ifndef KAR_AGENT_DRAFT_NEXT_HOPS_H
#define KAR_AGENT_DRAFT_NEXT_HOPS_H

#include "agent/draft/draft.h"
#include "netcfg/render/render.h"

/* Adds an error to the draft for each such route, unless it is forced. */
void next_hops_check(const struct agent *a, struct draft *d, const struct render_notes *notes);

#endif
