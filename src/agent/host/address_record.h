/* address_record.h: the order and ownership of the addresses of objects, kept in the
 * store under META "addresses".
 *
 * Their order on a link, also among the host's own addresses, has to survive a move and a reboot
 * (netcfg/host/address_order.h). And after a take-over they are kar's to remove, although they lack
 * its protocol number, which Linux before 6.4 cannot change on a live address. */
#ifndef KAR_AGENT_HOST_ADDRESS_RECORD_H
#define KAR_AGENT_HOST_ADDRESS_RECORD_H

#include "agent/state.h"

/* Sets `claimed` in an actual state. */
void address_record_claim(const struct agent *a, struct netstate *actual);

#endif
