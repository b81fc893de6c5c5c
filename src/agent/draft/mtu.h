/* mtu.h: warns of guests whose MTU exceeds that of their switch.
 *
 * An overlay's switch usually has an MTU below 1500. The large packets of such a guest are dropped
 * silently, so transfers start and then hang. There is no router on the path to send an ICMP error
 * (a VXLAN device does so only for offloaded segments), so the guest's MTU has to be set. */
#ifndef KAR_AGENT_DRAFT_MTU_H
#define KAR_AGENT_DRAFT_MTU_H

#include "agent/host.h"
#include "netcfg/state/netstate.h"

struct agent;
struct plan;
struct vale_source;
struct value;

/* What the guest behind a port may send, {mtu, fix}; NULL when that is all it can send. */
struct value *mtu_of_guest(
    const struct agent *a, const struct netstate *actual, const struct netif *port);
/* Notes for the ports that a plan makes, each {what, why, fix}. NULL: there are none. `after` is
 * NULL if the change reaches no fast switch. */
struct value *mtu_notes(const struct agent *a, const struct plan *plan,
    const struct netstate *desired, const struct vale_source *after);
void mtu_doctor(const struct agent *a, const struct netstate *actual, struct checks *ret);

#endif
