/* router_exit_parts.h: what the files that render an exit share. */
#ifndef KAR_NETCFG_ROUTER_EXIT_PARTS_H
#define KAR_NETCFG_ROUTER_EXIT_PARTS_H

#include "intent/kinds/router_peering.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"

struct exit_site { /* one router's exit on this node */
    struct renderer *r;
    const struct object *router;
    const struct router_ids *ids;
    struct router_exit x;
    char inner[IFNAME_BYTES], outer[IFNAME_BYTES], transit[IFNAME_BYTES];
    bool has_veth, has_transit;
    bool is_active;                  /* packets leave on this node */
    const char *active;              /* or on that one; NULL: on none */
    struct exit_addresses addresses; /* of the inner end, while it is active */
};

/* router_exit.c */
void exit_add_address(const struct exit_site *s, const char *link, struct prefix p);
/* A route of the VRF over a link, to a permanent neighbour with this MAC address. `mac` NULL: an
 * earlier route has added the neighbour. */
void exit_add_route_over(
    const struct exit_site *s, const char *link, const struct prefix *dst, const struct mac *mac);
/* Such a default route. */
void exit_add_next_hop(
    const struct exit_site *s, const char *link, uint8_t family, const struct mac *mac);
/* Puts a link into the VRF, and lets it forward. */
void exit_join_vrf(const struct exit_site *s, struct netif *l);

/* router_exit_transit.c. false: the node has no tunnel to copy, or a note says why not. */
bool exit_render_transit(const struct exit_site *s);

/* router_exit_filter.c: address translation and filter. */
void exit_render_filter(const struct exit_site *s);
/* NULL: the exit has no address of this family here. */
const struct ip *exit_own_address(const struct exit_site *s, uint8_t family);
/* Leads a port of the host to this address of the exit. false: another forward has the port. */
bool exit_publish_port(
    const struct exit_site *s, const struct router_forward *w, const struct ip *own);
/* router_hairpin.c: for the clients in the switch of this resolved target. */
void exit_add_hairpin(const struct exit_site *s, const struct router_forward *w);
/* router_balancer.c: for every router, also one without an exit. */
void exit_render_balancers(const struct exit_site *s);
/* The same for the inside load balancers of a peer, as far as these routes lead to them. */
void exit_render_peer_balancers(
    const struct exit_site *s, const struct object *peer, const struct peer_routes *routes);
/* router_announce.c: after the links of the exit. */
void exit_render_announcements(const struct exit_site *s);
/* router_peering.c: the links of all routers, and then each router's routes and filter. */
void render_peering_links(struct renderer *r);
void exit_render_peers(const struct exit_site *s);
/* router_exit_shared.c: the destinations that all exits of the node block. */
void exit_render_blocked(struct renderer *r, const object_id *owner);

/* router_hairpin.c: after all targets. */
void exit_render_hairpins(struct renderer *r);
/* router_exit_reject.c: for every router, also one without an exit. */
void exit_render_reject(struct renderer *r, const struct object *router);

#endif
