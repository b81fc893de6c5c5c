/* duplicate.h: reports configured IPv6 addresses that failed duplicate address detection. IPv4:
 * arp_watch.h. */
#ifndef KAR_AGENT_CONVERGE_DUPLICATE_H
#define KAR_AGENT_CONVERGE_DUPLICATE_H

#include <stdbool.h>

#include "base/time.h"

struct agent;

enum { DUPLICATES_EACH_MS = 3000 }; /* detection ends a second or two after an address was given */

void duplicates_make(struct agent *a);
/* Whether there is something to look at. */
void duplicates_refresh(struct agent *a);
/* true: there is news. */
bool duplicates_look(struct agent *a);
/* When it looks again. */
time_ms duplicates_deadline(const struct agent *a);
void duplicates_judge(struct agent *a);

#endif
