/* lacp.h: detects members of 802.3ad bonds that have a link but are not aggregated. */
#ifndef KAR_AGENT_CONVERGE_LACP_H
#define KAR_AGENT_CONVERGE_LACP_H

#include <stdbool.h>

#include "base/time.h"

struct agent;

enum { LACP_EACH_MS = 5000 }; /* both ends agree within three seconds, where both speak */

void lacp_make(struct agent *a);
/* Whether there is something to look at. */
void lacp_refresh(struct agent *a);
/* Forgets idle members that need no partner any more, without a look. Whether there were any. */
bool lacp_forget_released(struct agent *a);
/* true: there is news. */
bool lacp_look(struct agent *a);
/* When it looks again. */
time_ms lacp_deadline(const struct agent *a);
void lacp_judge(struct agent *a);

#endif
