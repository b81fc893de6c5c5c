/* router_exit.h: a router's exit in the kernel (docs/adr/0061).
 *
 *     overlays ── VRF ── xr-ID ══ veth ══ xh-ID ── the host's routing, or the exit switch
 *                  └──── xt-ID ── VXLAN ── the active exit node
 *
 * Every exit node has the veth, but only the active one has addresses on it. */
#ifndef KAR_NETCFG_ROUTER_EXIT_H
#define KAR_NETCFG_ROUTER_EXIT_H

#include "intent/ifname.h"
#include "intent/kinds/router_exit.h"
#include "netcfg/state/link_scope.h"

struct renderer;

/* NULL: the state has no such link of this router. */
const struct netif *netstate_exit_link(
    const struct netstate *s, const object_id *router, enum exit_link link);
static inline bool netif_is_transit(const struct netif *l)
{
    return l->kind == LINK_VXLAN && l->role[0] != '\0';
}
/* The same on every node, so that no node has to learn another's. */
struct mac exit_link_mac(
    const struct intent *in, const object_id *router, const char *node, enum exit_link link);
/* The active exit node has this address on its transit device, and so answers ARP probes for it. */
struct ip exit_probe_address(void);
/* Whether a router with `exit: host` may have this address towards its host. */
bool exit_is_address_on_host(const struct ip *ip);
struct prefix exit_addresses_on_host(uint8_t family); /* all of them */
/* Whether this node's kernel has the addresses of the router's exit. */
bool netstate_exit_is_active(const struct netstate *s, const object_id *router);
/* Which of the exit nodes is active according to this node's kernel; -1: none. */
int netstate_exit_node(const struct netstate *s, const struct intent *in,
    const struct object *router, const char *node);

/* After all kinds, because an exit depends on overlays and switches. */
void render_exits(struct renderer *r);
/* Adds the elements that all exits share to both renders of a tenant scope, as far as the change
 * alters them, and leaves these unsorted. false: the change needs a full render. */
bool exits_complete_scope(const struct scope_states *s);

#endif
