/* way.h: this host's part of the path to an address: from its owner through port, switch, tunnel
 * and VLAN to the NIC. */
#ifndef KAR_AGENT_QUERY_WAY_H
#define KAR_AGENT_QUERY_WAY_H

#include "agent/state.h"

enum { WAY_STEPS_MAX = 32, WAY_NOTE_MAX = 255 };

/* Whose way it is: `what` as it was typed, and what is known of it by now. */
struct way_target {
    const char *what;
    bool is_mac, is_ip;
    struct mac mac;
    struct ip ip;
    const char *segment; /* id of the switch or overlay at which it hangs elsewhere; or NULL */
};

/* {role, found?, object?, presence?, mac?, segment?, behind?, tells_unchecked, steps: [{kind, name,
 * state, note?, reason?, unchecked?}]}. `unchecked` names what no probe has shown to work. `role`:
 * "home" (it is here), "way" (this host can reach it, or sends to everybody), "none". `steps` begin
 * at what has the address, or at the switch that knows it, and end at the wire. `found` says in
 * words what it is here, `object` the id of what has it; `mac` is what it is reached by; `segment`
 * the network that connects it to other hosts; `behind` the node to which a tunnel sends for it;
 * `presence` whether the guest of a port is here (guests/presence.h). */
struct value *way_here(struct agent *a, const struct value *params);

#endif
