/* host_forwarding.h: the forwarding that NAT switches and routers need on the host's own interfaces
 * (host/forwarding.h). */
#ifndef KAR_NETCFG_RENDER_HOST_FORWARDING_H
#define KAR_NETCFG_RENDER_HOST_FORWARDING_H

#include "base/buf.h"
#include "intent/intent.h"
#include "netcfg/state/netstate.h"

struct borrowed;
struct render_host;
struct renderer;

/* Notes a need, unless an earlier object has the same. `role` is above FORWARDING_LINK. */
void render_forwarding_need(
    struct renderer *r, const struct object *o, enum forwarding_role role, uint8_t family);
/* Makes one of kar's links forward. `is_gateway6`: guests use it as their IPv6 router. */
void render_link_forwarding(
    struct renderer *r, const struct object *o, const char *link, bool is_gateway6);
/* The settings and the fence for all needs. A scope has only the needs. */
void render_host_forwarding(struct renderer *r);
/* Its part of render_inputs. */
void host_forwarding_inputs(
    const struct render_host *host, const struct netstate *desired, struct buf *ret);
/* Whether any address that the host gains or loses can change the result. */
bool host_forwarding_follows_addresses(
    const struct netstate *desired, const struct netstate *actual, const struct borrowed *loans);

#endif
