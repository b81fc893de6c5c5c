/* way.h: this host's part of the path to an address: from its owner through port, switch, tunnel
 * and VLAN to the NIC. */
#ifndef KAR_AGENT_QUERY_WAY_H
#define KAR_AGENT_QUERY_WAY_H

#include "agent/state.h"

enum { WAY_STEPS_MAX = 32, WAY_NOTE_MAX = 255 };

/* The target of the path: `what` as it was typed, and its addresses as far as they are known. */
struct way_target {
    const char *what;
    bool is_mac, is_ip;
    struct mac mac;
    struct ip ip;
    const char *segment; /* id of its switch or overlay on another node; or NULL */
};

/* {role, found?, object?, presence?, mac?, segment?, behind?, tells_unchecked, steps: [{kind, name,
 * state, note?, reason?, unchecked?}]}. `unchecked` names the part that no probe has verified.
 * `role`: "home" (the target is here), "way" (this host can reach it, or floods), "none".
 * `steps` run from the address's owner, or the switch that learned it, to the NIC. `found`
 * describes the local owner, and `object` is its id; `mac` is the target's MAC address; `segment`
 * the network that connects it to other hosts; `behind` the node to which a tunnel forwards its
 * frames; `presence` whether the guest of a port is here (guests/presence.h). */
struct value *way_here(struct agent *a, const struct value *params);

#endif
