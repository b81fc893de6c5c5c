/* router.h: reads a router, and what follows from it for its overlays. Pure.
 *
 * Objects and texts that are returned point into the intent. None of these functions knows whether
 * an object is admitted. */
#ifndef KAR_INTENT_KINDS_ROUTER_H
#define KAR_INTENT_KINDS_ROUTER_H

#include "base/name.h"
#include "intent/intent.h"

enum {
    ROUTERS_MAX = 4096, /* of a cluster; each needs a /31 of 169.254.64.0/18 on its nodes */
    ROUTER_FORWARDS_MAX = 1024,
    ROUTER_EXIT_NODES_MAX = 8,
    EXIT_NODE_ROUTERS_MAX = 512, /* of one exit node; each takes 37 bytes of its published status */
    ROUTER_DNS_MAX = 4,
};

/* --- overlays --- */

/* Whether it names a router. false for NULL and for other kinds. */
bool overlay_is_routed(const struct object *o);
/* NULL: it names none, or that does not exist. */
const struct object *overlay_router(const struct intent *in, const struct object *overlay);
/* The subnet of an IP family (4 or 6), given or assigned. false: it has none. */
bool overlay_subnet(const struct object *overlay, uint8_t family, struct prefix *ret);
/* `assigned_gateway`, or else the first address of that subnet, with the subnet's length.
 * false: no such subnet, or no router. Both functions also read a switch with a subnet. */
bool overlay_gateway(const struct object *overlay, uint8_t family, struct prefix *ret);

/* --- routers --- */

/* for (size_t i = 0; (overlay = router_each_overlay(in, router, &i));), oldest first. */
const struct object *router_each_overlay(
    const struct intent *in, const struct object *router, size_t *cursor);
/* The router's overlay whose subnet contains the address; NULL: none. */
const struct object *router_overlay_of(
    const struct intent *in, const struct object *router, const struct ip *ip);
/* The MAC address of the gateway in all its overlays, on every node. */
struct mac router_gateway_mac(const struct object *router);
/* The same by the ID of a router, or of a switch that serves its guests. */
struct mac gateway_mac_of(const object_id *id);
/* fe80::1, the gateway's link-local address. */
struct ip router_link_local(void);

enum exit_type { EXIT_NONE, EXIT_HOST, EXIT_SWITCH };

struct router_exit {
    enum exit_type type;
    const char *switch_name;                  /* EXIT_SWITCH */
    const char *nodes[ROUTER_EXIT_NODES_MAX]; /* in order of preference */
    size_t nodes_n;                           /* 0: each node is the exit of its own guests */
    struct prefix address4, address6;         /* on the switch; ip.family 0: none */
    struct ip gateway4, gateway6;             /* family 0: none */
    bool nat;
};

/* A router on a single node that exits by a switch has that node as its exit node by default.
 * A switch with a subnet is read as its own router, here and by the functions for forwards. */
struct router_exit router_exit_of(const struct object *router);
bool router_exit_has_node(const struct router_exit *x, const char *node);

enum forward_type { FORWARD_ADDRESS, FORWARD_TCP, FORWARD_UDP };

struct router_forward {
    enum forward_type type;
    struct ip address; /* outside; by default the router's own. Family 0: the host's addresses */
    uint16_t port, port_last; /* outside; equal unless it is a range; 0 with FORWARD_ADDRESS */
    struct ip to; /* with `to_name` only its family, until forward_resolve (router_forward.h) */
    char to_name[LONG_NAME_BYTES]; /* of the target port; "": the target is an address */
    uint16_t to_port;              /* that of `port`; by default, and with a range, the same */
    size_t index;                  /* in the field `forwards` */
    bool is_balanced; /* it stands for a load balancer, or one of its targets (router_balancer.h) */
    bool has_own_port; /* such a target is written with `to_port` */
};

/* Reads the outside ports of one entry into `port` and `port_last`. false: it has none of this
 * protocol, or they are malformed. */
bool router_forward_ports(
    const struct value *entry, enum forward_type type, struct router_forward *f);
/* Reads the target of one entry into `to`, `to_name` and `to_port`. false: it is malformed. */
bool router_forward_target(const struct value *entry, struct router_forward *f);
/* for (size_t i = 0; router_each_forward(router, &i, &f);). An entry with both `tcp` and `udp`
 * yields two. Malformed entries and load balancers are skipped. */
bool router_each_forward(const struct object *router, size_t *cursor, struct router_forward *ret);
/* for (size_t i = 0; router_each_outside_address(router, &i, &ip);): its own addresses on the exit
 * switch, and those of its forwards and outside load balancers. An address may come several times.
 */
bool router_each_outside_address(const struct object *router, size_t *cursor, struct ip *ret);
/* The servers of the field `dns`. Returns their number. */
size_t router_dns(const struct object *router, struct ip ret[ROUTER_DNS_MAX]);

#endif
