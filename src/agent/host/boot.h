/* boot.h: waits for the host's other network managers at boot (netcfg/host/bootwait.h). */
#ifndef KAR_AGENT_HOST_BOOT_H
#define KAR_AGENT_HOST_BOOT_H

#include "agent/agent.h"
#include "netcfg/state/netstate.h"

bool boot_is_waiting(const struct agent *a);
/* Whether a manager has not delivered a DHCP lease that it had before the reboot. */
bool boot_may_need_lease(const struct agent *a);
const struct bootwaits *boot_waits(const struct agent *a);

#endif
