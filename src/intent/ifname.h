/* ifname.h: the interface names that objects create or refer to on a node. Pure.
 *
 * Derived names (an overlay's tunnel interface, a veth peer, a role) are computed only here, so
 * that rules, admission and rendering agree. */
#ifndef KAR_INTENT_IFNAME_H
#define KAR_INTENT_IFNAME_H

#include "intent/intent.h"

/* The form in which names compare: the interface name in lower case. Other text is cut to fit. */
enum { IFNAME_KEY = 64 };
char *ifname_key(const char *name, char ret_key[IFNAME_KEY]);

/* "vx-" and the first eight digits of the overlay's id: its device beside the switch of its name.
 */
char *ifname_of_overlay(const object_id *overlay, char ret_name[IFNAME_BYTES]);
/* Whether a name has that form: nobody else may take one. */
bool ifname_is_reserved(const char *name);

/* The veth pair and the transit device of a router's exit. */
enum exit_link { EXIT_INNER, EXIT_OUTER, EXIT_TRANSIT };
char *exit_link_name(const object_id *router, enum exit_link link, char ret_name[IFNAME_BYTES]);
/* The veth pair by which the DHCP server of a switch is attached to it. The packet filter relies
 * on the prefixes. */
#define SERVICE_LINK_PREFIX "gs-"
#define SERVICE_PORT_PREFIX "gp-"
char *ifname_of_service_link(const object_id *of_switch, char ret_name[IFNAME_BYTES]);
char *ifname_of_service_port(const object_id *of_switch, char ret_name[IFNAME_BYTES]);
/* The IFB device that queues the frames from a port with a rate limit. */
char *ifname_of_queue(const object_id *port, char ret_name[IFNAME_BYTES]);

/* The peer of a veth port: its `peer`; else its name cut to 11 characters and "-gst"; or for a long
 * name the unique one. */
char *ifname_of_peer(const struct object *port, char ret_name[IFNAME_BYTES]);
/* A name for the peer that depends on the whole name of the port. A renamed port keeps its peer,
 * so a later port of that name needs another attempt. */
char *ifname_of_unique_peer(const char *port, unsigned attempt, char ret_name[IFNAME_BYTES]);

/* The object on the node that creates an interface of this name; NULL: none. */
const struct object *ifname_owner(const struct intent *in, const char *node, const char *ifname);

/* For display: the long name from which the interface name is derived, or else `ifname`. */
const char *ifname_long_name(const struct intent *in, const char *node, const char *ifname);

/* The nic object that holds the settings of an interface of the node, be it named by the
 * interface's name or by a role of the node. NULL: it has none. */
const struct object *ifname_nic(const struct intent *in, const char *node, const char *ifname);
/* The object that says what an interface below others has: a bond, or the settings of a NIC. */
const struct object *ifname_carrier(const struct intent *in, const char *node, const char *ifname);

#endif
