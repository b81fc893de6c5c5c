/* boot.h: waits for the host's other network managers at boot (netcfg/host/bootwait.h). */
#ifndef KAR_AGENT_CONVERGE_BOOT_H
#define KAR_AGENT_CONVERGE_BOOT_H

#include "agent/agent.h"
#include "netcfg/state/netstate.h"

/* Errors: none; without a record nothing is waited for. */
int boot_load(struct agent *a, struct err *e);
/* Before each rendering, with the state that it renders for. */
void boot_observe(struct agent *a, const struct netstate *actual);
/* After it: an interface to be adopted that kar has to create has no manager to wait for. */
void boot_rendered(struct agent *a, const struct netstate *actual);
/* When the kernel is at rest: drops the interfaces that kar no longer uses. */
void boot_rest(struct agent *a);
bool boot_is_waiting(const struct agent *a);
/* Whether a manager has not delivered a DHCP lease that it had before the reboot. */
bool boot_may_need_lease(const struct agent *a);
bool boot_work(struct agent *a);
time_ms boot_deadline(const struct agent *a);
void boot_make(struct agent *a);
void boot_done(struct agent *a);
void boot_forget(struct agent *a);
const struct bootwaits *boot_waits(const struct agent *a);

#endif
