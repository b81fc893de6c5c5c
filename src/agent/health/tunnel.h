/* tunnel.h: monitors connectivity between tunnel endpoints (docs/adr/0074).
 *
 * Endpoints send keepalives through their tunnels (hello.h). The kernel copies each to all
 * endpoints of the overlay, so a node sends on one overlay at a time, at a rate that keeps the
 * copies within HELLO_RATE. Every keepalive proves the path to its sender, and a gap in the
 * rotation reveals an overlay that is broken on a working path.
 *
 * When a path falls silent, the remote host is pinged over the underlay and its agent is queried.
 * That distinguishes a broken link and a firewall from a stopped agent whose host still forwards:
 *
 *   ping fails                          SILENT
 *   ping succeeds, agent responds       UNCARRIED
 *   ping succeeds, agent is down        WELL
 *   a keepalive arrives, in any state   WELL
 *
 * An answer to ARP or neighbour discovery counts as one to the ping, since many hosts drop pings.
 * A host across NAT is pinged through WireGuard, because its underlay address is not reachable.
 */
#ifndef KAR_AGENT_HEALTH_TUNNEL_H
#define KAR_AGENT_HEALTH_TUNNEL_H

#include "base/id.h"
#include "schema/value.h"

struct agent;

enum {
    HELLO_RATE = 250,       /* packets a second, after the kernel's replication */
    HELLO_EACH_MS = 2000,   /* the shortest interval on a tunnel */
    HELLO_SILENT_MS = 3000, /* the shortest silence after which the remote host is pinged */
    HELLO_ASKS_MS = 500,    /* the shortest interval between requests for a keepalive */
    HELLO_LOOK_MS = 250,    /* poll interval */
    MESH_SMALL_MAX = 64,    /* remote nodes; in a larger mesh one lost keepalive is ignored */
};

/* `ends` of an overlay's `live` (docs/reference/api.md), the caller's; NULL: its tunnel is not
 * here. */
struct value *tunnel_ends_value(const struct agent *a, const object_id *overlay);
/* Whether a member's host does not answer over the overlay's underlay. Missing keepalives alone do
 * not count: its agent may be busy. */
bool tunnel_is_lost(const struct agent *a, const object_id *overlay, const node_id *node);

#endif
