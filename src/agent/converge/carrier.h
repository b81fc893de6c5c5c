/* carrier.h: objects that pass no packets because of the state of a link: everything above a NIC or
 * bond without carrier, and bridge ports that STP blocks. */
#ifndef KAR_AGENT_CONVERGE_CARRIER_H
#define KAR_AGENT_CONVERGE_CARRIER_H

#include <stdbool.h>

struct agent;

void carriers_make(struct agent *a);
/* Reads the kernel's last state, which must be at rest. true: there is news. */
bool carriers_scan(struct agent *a);
/* Whether a change of ports or overlays alone can alter the result. */
bool carriers_any_down(const struct agent *a);
void carriers_judge(struct agent *a);
void carriers_done(struct agent *a);

#endif
