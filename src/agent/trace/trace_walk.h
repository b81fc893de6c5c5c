/* trace_walk.h: a packet on its path. Private to the files that are named below. */
#ifndef KAR_AGENT_QUERY_TRACE_WALK_H
#define KAR_AGENT_QUERY_TRACE_WALK_H

#include "agent/trace/trace_path.h"

struct walk {
    const struct intent *in;
    const struct trace_cluster *cluster;
    struct trace_question *q;
    struct value *steps;
    struct ip src, dst; /* as translated so far; family 0: not known */
    uint16_t port;
    struct ip balancer;      /* the address by which it has reached a target; family 0: none */
    const char *exit_node;   /* by which it leaves its router; NULL: none */
    bool is_outside;         /* it has left its network, or began outside */
    size_t outside_at;       /* the first step after that */
    bool has_arrived;        /* at a port or a gateway */
    bool is_from_host;       /* the node of the destination's switch sends it */
    struct ip published;     /* the destination before the forward of a switch; family 0: any */
    uint16_t published_port; /* 0: it has used no such forward */
};

#define IP_OF(ip) ip_format(ip, (char[IP_TEXT]){0})

/* --- trace_path.c --- */

/* A step that passes. `node` and `note` may be NULL. */
struct value *walk_step(
    struct walk *w, const char *node, const char *kind, const char *name, const char *note);
/* Has the step's node verify `o`; further calls add objects. Returns the check. */
struct value *walk_check(
    const struct walk *w, struct value *step, const char *type, const struct object *o);
void step_drop(struct value *step, const char *what_, const char *why_, const struct fix *fix_);
/* The configuration does not tell whether the packet passes. */
void step_doubt(struct value *step, const char *unchecked);
/* "TCP port 443", "ping". */
const char *walk_service(const struct walk *w, struct err_text *ret);

/* Of a guest without a port: the name in its lease, or else its address. */
const char *walk_guest_name(const struct trace_end *end, struct err_text *ret);
/* The last steps: the filters of w->q->to, and its guest. */
void walk_arrive(struct walk *w);
/* 0: the guest may tag its own frames. */
uint64_t walk_access_vlan(const struct trace_end *end);

struct value *walk_router(
    struct walk *w, const struct object *router, const char *node, const char *note);
/* Both ends of a tunnel. `guest` is the port for which the sender needs an entry, or NULL. */
void walk_tunnel(struct walk *w, const struct object *overlay, const char *from, const char *to,
    const struct object *guest);
/* The uplink of a switch, in the direction out or in. false: it has none. */
bool walk_uplink(struct walk *w, const struct object *network, const char *node, bool out);
/* From a router on a node to w->q->to. `source` is the sender's overlay; NULL: the exit. */
void walk_inside(struct walk *w, const char *node, const struct object *source);
/* From the networks outside the cluster to w->q->to. */
void walk_outside(struct walk *w);

/* --- trace_filter.c --- */

void walk_guard(struct walk *w, const struct trace_end *end);
void walk_firewall(struct walk *w, bool out);

/* --- trace_flow.c --- */

/* After the last step: adds the flows to the checks. `asked` is the destination before a forward.
 */
void walk_flows(struct walk *w, const struct trace_end *asked);

/* --- trace_balancer.c --- */

/* The load balancer that takes the packet. For a port of the host, the caller checks the address.
 */
bool walk_finds_balancer(const struct walk *w, const struct object *router, bool from_outside,
    struct router_balancer *ret);
/* An outside load balancer that has the packet's destination as a target. */
bool walk_finds_balancer_to(
    const struct walk *w, const struct object *router, struct router_balancer *ret);
/* Whether it has a target that this node can use. */
bool walk_balancer_is_on(const struct walk *w, const struct object *router,
    const struct router_balancer *b, const char *node);
/* Translates the destination on this node, and continues to a target. */
void walk_balancer(
    struct walk *w, const struct object *router, const struct router_balancer *b, const char *node);
/* From a guest. false: the destination is no load balancer of this router. */
bool walk_inside_balancer(struct walk *w, const struct object *router);

/* --- trace_peering.c --- */

/* From a guest. false: the destination is not in a peer of its router. */
bool walk_peering(struct walk *w);
/* From an address of a peer that the project cannot see. false: it is no such address. */
bool walk_from_peer(struct walk *w);

/* --- trace_switch.c --- */

/* From a guest. false: the packet is only bridged. */
bool walk_from_switch(struct walk *w);
/* From outside. false: the destination is neither in a switch's subnet nor a forward's port. */
bool walk_into_switch(struct walk *w);
/* Drops the packet at the step of a switch that has both guests on one node, if it isolates them.
 */
void walk_isolation(struct walk *w, struct value *step);

/* --- trace_exit.c --- */

/* Whether a router takes the packet's port of this node. */
bool walk_router_publishes(const struct walk *w, const char *node);
/* From the sender's router to a destination outside its subnets. */
void walk_exit_out(struct walk *w);
/* From outside into a router. false: the destination is neither a router's nor a node's. */
bool walk_exit_in(struct walk *w);

#endif
