/* router_balancer.h: reads a router's load balancers: the forwards that have `targets`. Pure.
 *
 * router_each_forward skips them. */
#ifndef KAR_INTENT_KINDS_ROUTER_BALANCER_H
#define KAR_INTENT_KINDS_ROUTER_BALANCER_H

#include "intent/kinds/router.h"

enum {
    BALANCER_TARGETS_MAX = 64,
    ROUTER_BALANCERS_MAX = 128, /* entries; one with `tcp` and `udp` counts once */
};

enum check_type { CHECK_NONE, CHECK_TCP, CHECK_UDP, CHECK_HTTP, CHECK_PING };

enum target_flag { /* stored in the kernel, where 0.4 takes any flag for TARGET_UP */
    TARGET_UP = 1 << 0,
    TARGET_DRAINING = 1 << 1,
    TARGET_NODE_DRAINED = 1 << 2, /* only with TARGET_UP */
};

/* A balancer gives new connections to its targets of the highest rank, and to none of rank 0. */
static inline unsigned target_rank(unsigned flags)
{
    return flags & TARGET_DRAINING       ? 0
           : !(flags & TARGET_UP)        ? 1
           : flags & TARGET_NODE_DRAINED ? 2
                                         : 3;
}

/* One protocol of one entry. Its pointers lead into the router. */
struct router_balancer {
    enum forward_type type; /* TCP or UDP */
    struct ip address;      /* by default the router's own. Family 0: the host's addresses */
    uint16_t port;
    uint8_t family;  /* of its address and its targets */
    bool is_outside; /* the exit has its address; otherwise only guests reach it */
    bool is_sticky;  /* all connections of a client go to one target */
    enum check_type check;
    uint16_t check_port;    /* 0: that of each target */
    const char *check_path; /* never NULL */
    const struct value *targets;
    const struct value *draining; /* may be NULL */
    size_t index;                 /* in the field `forwards` */
};

bool forward_entry_is_balancer(const struct value *entry);
/* Without `scope`, that is so unless the entry's address lies outside the router's exit subnet. */
bool balancer_entry_is_outside(const struct object *router, const struct value *entry);
bool router_has_balancers(const struct object *router);

/* for (size_t i = 0; router_each_balancer(router, &i, &b);). An entry with both `tcp` and `udp`
 * yields two. Malformed entries are skipped. */
bool router_each_balancer(const struct object *router, size_t *cursor, struct router_balancer *ret);
/* Its address and port as a forward, whose `to` has only its family. */
struct router_forward balancer_listener(const struct router_balancer *b);
/* for (size_t i = 0; balancer_each_target(&b, &i, &f);). Each target is yielded as a forward that
 * leads to it alone, for forward_resolve and forward_port (router_forward.h). Malformed targets and
 * those of another IP family are skipped. */
bool balancer_each_target(
    const struct router_balancer *b, size_t *cursor, struct router_forward *ret);
/* Whether the entry lists such a target, resolved or not, as draining. */
bool balancer_drains(const struct router_balancer *b, const struct router_forward *target);
/* Whether each node has its port, and uses only its own targets for it: `exit: host` without exit
 * nodes. The replies of another node's target would leave by that node. */
bool balancer_is_per_node(const struct object *router, const struct router_balancer *b);

/* for (size_t i = 0; router_each_inside_address(router, &i, &ip);): the addresses of its inside
 * balancers. An address may come several times; i - 1 is the index of its entry. `router` may be
 * NULL. */
bool router_each_inside_address(const struct object *router, size_t *cursor, struct ip *ret);
bool router_has_inside_address(const struct object *router, const struct ip *ip);

/* Like router_each_forward, followed by each target of each balancer. */
bool router_each_target(const struct object *router, size_t *cursor, struct router_forward *ret);
/* Like router_each_forward, followed by each outside balancer, whose `to` has only its family. */
bool router_each_listener(const struct object *router, size_t *cursor, struct router_forward *ret);

#endif
