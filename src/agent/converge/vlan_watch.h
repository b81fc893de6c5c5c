/* vlan_watch.h: probes layer 2 connectivity between the nodes of a VLAN (docs/adr/0038). */
#ifndef KAR_AGENT_CONVERGE_VLAN_WATCH_H
#define KAR_AGENT_CONVERGE_VLAN_WATCH_H

#include <stdbool.h>

#include "base/time.h"

struct agent;

enum {
    BEACON_TICK_MS = 500,
    BEACON_EACH_MS = 2000,    /* some member sends one so often on each VLAN, … */
    BEACON_EACH_VLAN_MS = 20, /* … or this for each VLAN of the node, if that is longer */
    BEACONS_PER_TICK = 64,
    BEACON_ASKS = 8,         /* unanswered requests before a VLAN is reported */
    BEACON_DOUBT_MS = 30000, /* by then gossip has found a member that died */
};

void vlan_watches_make(struct agent *a);
/* Reads the kernel's last state, which must be at rest. true: there is news. */
bool vlan_watches_refresh(struct agent *a);
/* true: there is news. */
bool vlan_watches_look(struct agent *a);
time_ms vlan_watches_deadline(const struct agent *a);
void vlan_watches_judge(struct agent *a);
void vlan_watches_done(struct agent *a);

#endif
