/* lacp.h: detects members of 802.3ad bonds that have a link but are not aggregated. */
#ifndef KAR_AGENT_HEALTH_LACP_H
#define KAR_AGENT_HEALTH_LACP_H

#include <stdbool.h>

#include "base/time.h"

enum { LACP_EACH_MS = 5000 }; /* LACP negotiation takes at most three seconds */

#endif
