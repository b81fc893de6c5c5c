/* mtu.h: guests that send larger packets than their switch carries.
 *
 * A switch on a tunnel carries less than Ethernet's 1500 bytes. Small packets of such a guest
 * arrive, large ones are lost without a word: a transfer begins and hangs. Nothing on the way is a
 * router that could answer (only a VXLAN device answers, to segments that the guest left to its
 * host to cut), so the guest has to know. */
#ifndef KAR_AGENT_CHANGES_MTU_H
#define KAR_AGENT_CHANGES_MTU_H

#include "agent/host.h"
#include "netcfg/state/netstate.h"

struct agent;
struct plan;
struct value;

/* What the guest behind a port may send, {mtu, fix}; NULL when that is all it can send. */
struct value *mtu_of_guest(
    const struct agent *a, const struct netstate *actual, const struct netlink *port);
/* Notes for the ports that a plan makes, each {what, why, fix}. NULL: there are none. */
struct value *mtu_notes(const struct plan *plan, const struct netstate *desired);
void mtu_doctor(const struct agent *a, const struct netstate *actual, struct checks *ret);

#endif
