/* router_exit.h: what a router's exit lets through, and how it translates addresses. Pure.
 *
 * The kernel's rules are rendered from the same lists (docs/adr/0061). */
#ifndef KAR_INTENT_KINDS_ROUTER_EXIT_H
#define KAR_INTENT_KINDS_ROUTER_EXIT_H

#include "intent/kinds/router_forward.h"

/* The node object's field with all addresses of its host. */
#define HOST_ADDRESSES_FIELD "host_addresses"
/* The same with its connected subnets. */
#define HOST_SUBNETS_FIELD "host_subnets"
/* The IPv6 addresses of the links between routers and their hosts. */
#define EXIT_LINK_PREFIX6 "fd6b:6172:6578::/48"

/* Whether any router of the cluster has an exit. */
bool exits_exist(const struct intent *in);
/* The node's place in `exit_nodes`; -1: it has none. `node` may be NULL. */
int exit_node_index(const struct router_exit *x, const char *node);
/* Whether packets of an IP family (4 or 6) can leave. */
bool exit_has_family(const struct intent *in, const struct object *router, uint8_t family);

struct exit_addresses {
    struct prefix *v;
    size_t n, cap;
};
/* The addresses on the exit switch: the router's own, then those of its forwards as host prefixes.
 * `v` is the caller's to free. */
void exit_addresses_of(const struct object *router, struct exit_addresses *ret);
/* Whether the router has `exit: host`, and this node may become its exit. Routers that use
 * different hosts can forward the same port. */
bool exit_uses_host(const struct intent *in, const struct object *router, const char *node);
/* With `exit: host` and no exit nodes, a forward is open on the nodes of the port that has its
 * target address, or on all nodes if no port has it. Otherwise the active exit node has it. */
bool exit_forward_is_on(const struct intent *in, const struct object *router,
    const struct router_forward *f, const char *node);

/* --- destinations that no guest may reach through an exit --- */

enum blocked_reason { BLOCKED_RESERVED, BLOCKED_NODE, BLOCKED_UNDERLAY, BLOCKED_HOST_NETWORK };

struct blocked_prefix {
    struct prefix prefix;
    enum blocked_reason reason;
    const struct object *object; /* the node, or the overlay; NULL if reserved */
};
struct blocked_prefixes {
    struct blocked_prefix *v;
    size_t n, cap;
};
/* Sorted; none overlaps another. `v` is the caller's to free. */
void exit_blocked_prefixes(const struct intent *in, struct blocked_prefixes *ret);
/* `ret` may be NULL. */
bool exit_blocks(const struct intent *in, const struct ip *ip, struct blocked_prefix *ret);
/* The addresses that the switches with NAT on one node block, as host prefixes in any order. */
void other_node_addresses(const struct intent *in, const char *self, struct blocked_prefixes *ret);

/* --- the connected subnets of all nodes --- */

/* Whether the router's guests may not connect to them, except to the outside addresses of routers.
 */
bool exit_closes_host_networks(const struct object *router);
/* As exit_blocked_prefixes and exit_blocks. */
void exit_host_networks(const struct intent *in, struct blocked_prefixes *ret);
bool exit_is_host_network(const struct intent *in, const struct ip *ip, struct blocked_prefix *ret);

/* --- single packets --- */

/* The source address of a guest's packet outside. Family 0: an address of the host. */
struct ip exit_source_of(
    const struct intent *in, const struct object *router, const struct ip *guest);
/* The forward that takes a packet for `to`, from outside or from a guest of the router. With
 * `exit: host` the caller has checked that `to` is an address of the host. `type` is
 * FORWARD_ADDRESS for a protocol without ports. */
bool exit_forward_of(const struct intent *in, const struct object *router, const struct ip *to,
    enum forward_type type, uint16_t port, struct router_forward *ret);

#endif
