/* protection.h: reports the nodes whose overlays and switches lack kar's packet filter. */
#ifndef KAR_AGENT_CONVERGE_PROTECTION_H
#define KAR_AGENT_CONVERGE_PROTECTION_H

#include "agent/host.h"
#include "agent/state.h"

/* Why this node cannot filter although it has overlays or switches; otherwise NULL. Nodes publish
 * it as `unprotected`. */
const char *protection_lacking(const struct agent *a);
/* {what, why, fix} about all nodes that lack it; NULL when none does. */
struct value *protection_value(const struct agent *a);
void protection_checks(const struct agent *a, struct checks *l);

#endif
