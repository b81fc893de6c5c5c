/* vale.h: how the objects of one node relate to its fast switches. */
#ifndef KAR_INTENT_KINDS_VALE_H
#define KAR_INTENT_KINDS_VALE_H

#include "intent/intent.h"

enum { VALE_SWITCH_NAME_MAX = 10 }; /* "vale", the name and ":" fit IFNAMSIZ, as VALE(4) asks */
enum { VALE_SWITCH_CPUS_MAX = 16 };
enum { VALE_QUEUES_MAX = 16 }; /* pairs of a port: PORT_QUEUES_MAX of the data plane */

/* Whether an object's name has only letters, digits and _, as netmap requires. */
bool vale_name_is_identifier(const char *name);
bool vale_is_netmap(const struct object *vale);
/* The field that refers to the vale's parent on the node: "overlay" if that is set, else "vlan". */
const char *vale_parent_field(const struct object *vale, const char *node);
/* The VLAN or overlay that is the vale's parent on the node; NULL: none, or it was deleted. */
const struct object *vale_parent(
    const struct intent *in, const struct object *vale, const char *node);
/* The interface that the back end gets as the parent: the VLAN, or the vale's end of the veth pair
 * to the overlay's switch. */
char *vale_parent_ifname(
    const struct object *vale, const struct object *parent, char ret_name[IFNAME_BYTES]);
/* The ends of that pair, "vu-" (the vale's uplink) and "vo-" (in the overlay's switch) with the
 * first eight digits of the vale's id. */
char *vale_uplink_ifname(const object_id *vale, char ret_name[IFNAME_BYTES]);
char *vale_overlay_ifname(const object_id *vale, char ret_name[IFNAME_BYTES]);
/* The vale whose parent the object is on the node; NULL: none. */
const struct object *vale_above(const struct intent *in, const struct object *o, const char *node);

/* The name of the vale that a port belongs to; NULL for other ports and other kinds. */
const char *vale_named_by(const struct object *o);
/* That vale; NULL also when the node does not have it. */
const struct object *vale_of_port(
    const struct intent *in, const struct object *port, const char *node);
bool vale_port_is(const struct object *port, const char *type);
/* Whether the port is a TAP or a veth, rather than something that the back end makes. */
bool vale_port_has_link(const struct object *port);
/* Whether the vale's back end has ports of this type. */
bool vale_port_fits(const struct object *port, const struct object *vale);

#endif
