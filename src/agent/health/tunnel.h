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
    HELLO_EACH_MS = 2000,   /* per tunnel; the tunnels are staggered over this time */
    HELLO_ASK_MS = 2400,    /* silence after which a hello is requested */
    HELLO_ASKS_MS = 500,    /* between such requests */
    HELLO_SILENT_MS = 3000, /* silence after which the remote host is pinged */
    HELLO_LOOK_MS = 250,    /* poll interval: reads all hellos, and sends some */
};

/* `ends` of an overlay's `live` (docs/api.md), the caller's; NULL: its tunnel is not here. */
struct value *tunnel_ends_value(const struct agent *a, const object_id *overlay);

#endif
