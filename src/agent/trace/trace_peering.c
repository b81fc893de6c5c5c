/* trace_peering.c: the step of a trace from a router to its peer. */
#include "agent/trace/trace_walk.h"
#include "intent/kinds/router_peering.h"
#include "schema/action.h"

/* true: the packet is dropped. */
static bool lacks_router(
    const struct walk *w, struct value *step, const struct object *router, const char *node)
{
    if (intent_on_node(w->in, router, node))
        return false;
    step_drop(step, what("router %s is not on %s", router->name, node),
        why("the nodes of both guests need both routers"),
        offer(fix("put both routers on the same nodes"), action_show(router)));
    return true;
}

bool walk_peering(struct walk *w)
{
    const struct trace_end *from = &w->q->from;
    struct trace_end *to = &w->q->to;
    struct peer_route route, back;
    if (!peer_route_to(w->in, from->router, &w->dst, &route) ||
        ((to->port || to->router) && to->router != route.peer))
        return false;
    struct value *step = walk_router(
        w, from->router, from->node, what("routes to its peer %s", route.peer->name));
    if (lacks_router(w, step, route.peer, from->node))
        return true;
    if (!peer_route_to(w->in, route.peer, &w->src, &back) || back.peer != from->router) {
        step_drop(step,
            what("peer %s accepts no packets from %s", route.peer->name, IP_OF(&w->src)),
            why("peering connects only subnets that do not overlap, and no networks behind guests"),
            offer(fix("send from an address in such a subnet"), action_show(from->router)));
    } else if (!trace_sees(w->q->project, route.peer)) {
        step_doubt(step, "the destination and its firewall, which are in another project");
    } else if (!walk_inside_balancer(w, route.peer)) {
        if (!to->router)
            *to = trace_end_in(w->in, route.peer, &w->dst);
        if (!to->port ||
            !lacks_router(w, step, from->router, w->cluster->guest_node(w->cluster->ctx, to->port)))
            walk_inside(w, from->node, from->network);
    }
    return true;
}

bool walk_from_peer(struct walk *w)
{
    const struct trace_end *to = &w->q->to;
    struct peer_route route;
    if (!to->port || !peer_route_to(w->in, to->router, &w->src, &route))
        return false;
    struct value *step = walk_router(
        w, to->router, to->node, what("routes from its peer %s", route.peer->name));
    if (lacks_router(w, step, route.peer, to->node))
        return true;
    step_doubt(step, "the source and its firewall, which are in another project");
    walk_inside(w, to->node, to->network);
    return true;
}
