/* tunnel.h: monitors connectivity between tunnel endpoints.
 *
 * Every endpoint sends a hello through the tunnel (hello.h) every HELLO_EACH_MS. If none arrives
 * for 3 s, the remote host is pinged over the underlay and its agent is queried. That distinguishes
 * a broken link and a firewall from a stopped agent whose host still forwards:
 *
 *   ping fails                          SILENT
 *   ping succeeds, agent responds       UNCARRIED
 *   ping succeeds, agent is down        WELL
 *   a hello arrives, in any state       WELL
 */
#ifndef KAR_AGENT_HEALTH_TUNNEL_H
#define KAR_AGENT_HEALTH_TUNNEL_H

#include <stdbool.h>

#include "base/id.h"
#include "base/map.h"
#include "base/time.h"
#include "schema/value.h"

struct agent;

enum {
    HELLO_EACH_MS = 2000,   /* of one tunnel; all of them are spread over this time */
    HELLO_ASK_MS = 2400,    /* since the last one: the end is asked for another, … */
    HELLO_ASKS_MS = 500,    /* … and again */
    HELLO_SILENT_MS = 3000, /* then it is doubted */
    HELLO_LOOK_MS = 250,    /* what arrived is read so often, and a part of the tunnels served */
};

/* `ends` of an overlay's `live` (docs/api.md), the caller's; NULL: its tunnel is not here. */
struct value *tunnel_ends_value(const struct agent *a, const object_id *overlay);

#endif
