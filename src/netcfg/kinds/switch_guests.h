/* switch_guests.h: what a switch does for all of its guests: a gateway, NAT, the link of its DHCP
 * server, and isolation (intent/kinds/guest_network.h). */
#ifndef KAR_NETCFG_KINDS_SWITCH_GUESTS_H
#define KAR_NETCFG_KINDS_SWITCH_GUESTS_H

#include "intent/intent.h"
#include "netcfg/state/netstate.h"

struct here;
struct renderer;

/* Whether the kernel has what these settings need; a note otherwise. */
bool render_can_serve_guests(struct renderer *r, const struct object *o);
void switch_guests_needs(struct here *h);
/* Addresses, links and forwarding, after all kinds and before the routers. */
void render_switch_networks(struct renderer *r);

/* switch_filter.c: when the links are sorted. A switch that is left out has its filter all the
 * same: its guests may be running. */
void render_switch_filters(struct renderer *r);
/* Visits the ports of a switch's bridge that lead to no guest, and that the packet filter cannot
 * tell from a guest's by their type. */
typedef void outside_port_fn(struct renderer *r, const struct object *o, const char *port);
void render_each_outside_port(
    struct renderer *r, const struct object *o, const char *bridge, outside_port_fn *fn);

/* The link on which the server of a switch or an overlay has its address; NULL: it is missing. */
const struct netif *netstate_server_link(const struct netstate *s, const struct object *o);
/* Refuses what would cut this host off. */
void switch_guests_validate(struct here *h);
/* The bridge of a switch or an overlay; NULL: it is missing. */
const struct netif *netstate_guest_bridge(const struct netstate *s, const struct object *o);
/* Whether it is a default route of the host, or one of the halves with which VPNs replace it. */
bool route_leads_outside(const struct netstate *s, const struct netroute *route);
/* Whether the state has such a route in this IP family. */
bool netstate_leads_outside(const struct netstate *s, uint8_t family);
/* Whether a sorted state lets the guests of a switch with NAT connect through this interface. */
bool netstate_nat_has_exit(const struct netstate *s, const char *bridge, const char *link);
/* Whether a port of a bridge may lead to a guest. One that is newer than the states does. */
bool netstate_port_may_be_guest(
    const struct netstate *actual, const struct netstate *desired, const char *port);
/* Whether the addresses of the link are there only for guests, and alike on every node. */
bool netstate_faces_guests(const struct netstate *s, const char *link);

#endif
