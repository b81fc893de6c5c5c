/* router.h: a router's VRF and numbers on this node, for what is rendered on top of them. */
#ifndef KAR_NETCFG_KINDS_ROUTER_H
#define KAR_NETCFG_KINDS_ROUTER_H

#include "intent/intent.h"
#include "netcfg/rows/tunables.h"
#include "netcfg/state/netstate.h"

struct renderer;

/* A number is unique on its node, and is kept as long as the VRF exists. */
enum {
    ROUTER_NUMBER_MAX = 8191,
    ROUTER_TABLE_BASE = 86000000, /* plus the number; far from the tables that people choose */
    ROUTER_ZONE_BASE = 0x6000,    /* the same for conntrack zones */
};

struct router_ids {
    char vrf[IFNAME_BYTES];
    uint16_t number, zone;
    uint32_t table;
};

/* false: the state has no VRF of this router. */
bool netstate_router_ids(
    const struct netstate *s, const struct object *router, struct router_ids *ret);
/* false: its VRF is neither rendered nor preserved. `router` may be NULL. */
bool render_router_ids(
    const struct renderer *r, const struct object *router, struct router_ids *ret);

/* For a link that is in a router's VRF, or belongs to a router. */
void render_tunable(struct renderer *r, const struct object *o, const char *link,
    enum tunable_id id, unsigned value);
/* Makes a link of the VRF forward both IP families, whatever the host's defaults are. */
void render_routed_link(struct renderer *r, const struct object *o, const char *link);

/* Whether the overlay's router, if it has one, is there; a note otherwise. */
bool render_router_is_ready(struct renderer *r, const struct object *overlay);
/* Puts the rendered switch of a routed overlay into the VRF, and gives it the gateway. */
void render_overlay_gateway(struct renderer *r, const struct object *overlay);
/* What the routers need of the whole host, after all kinds. */
void render_routers(struct renderer *r);
/* router_routes.c: after the gateways. */
void render_guest_routes(
    struct renderer *r, const struct object *router, const struct router_ids *ids);
/* router_filter.c: when the desired state is complete and sorted. */
void render_router_filter(struct renderer *r);

#endif
