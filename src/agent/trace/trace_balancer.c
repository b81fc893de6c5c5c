/* trace_balancer.c: the step of a trace at a load balancer.
 *
 * The client's source port selects the target, so the trace follows the first one in use. */
#include <string.h>

#include "agent/cluster/maintenance.h"
#include "agent/trace/trace_walk.h"
#include "intent/kinds/router_exit.h"
#include "schema/action.h"

static bool has_service(const struct walk *w, const struct router_balancer *b)
{
    return b->family == w->q->family &&
           w->q->protocol == (b->type == FORWARD_TCP ? TRACE_TCP : TRACE_UDP);
}

bool walk_finds_balancer(const struct walk *w, const struct object *router, bool from_outside,
    struct router_balancer *ret)
{
    for (size_t i = 0; router_each_balancer(router, &i, ret);)
        if (has_service(w, ret) && ret->port == w->port && (ret->is_outside || !from_outside) &&
            (ret->address.family ? ip_cmp(&ret->address, &w->dst) == 0 : from_outside))
            return true;
    return false;
}

bool walk_finds_balancer_to(
    const struct walk *w, const struct object *router, struct router_balancer *ret)
{
    struct router_forward to;
    for (size_t i = 0; router_each_balancer(router, &i, ret);)
        for (size_t k = 0;
             ret->is_outside && has_service(w, ret) && balancer_each_target(ret, &k, &to);)
            if (forward_resolve(w->in, router, &to) && ip_cmp(&to.to, &w->dst) == 0 &&
                to.to_port == w->port)
                return true;
    return false;
}

struct choice {
    struct router_forward to;
    struct trace_end end;
    struct err_text fault; /* "": it is up */
    size_t up, all;
    unsigned rank, best_rank; /* target_rank of this target, and of those in use */
};

static unsigned flags_of(const struct walk *w, const struct router_balancer *b,
    const struct router_forward *to, const struct trace_end *end, bool is_up)
{
    const bool is_drained = end->node && node_is_drained(intent_node(w->in, end->node));
    return (is_up ? TARGET_UP : 0U) | (is_drained ? TARGET_NODE_DRAINED : 0U) |
           (balancer_drains(b, to) ? TARGET_DRAINING : 0U);
}

/* A trace to a guest follows that guest, whatever its state. */
static struct choice choose(const struct walk *w, const struct object *router,
    const struct router_balancer *b, const char *node)
{
    const bool is_local_only = balancer_is_per_node(router, b);
    const bool is_from_peer = !w->is_outside && w->q->from.router != router;
    struct choice c = {0};
    struct router_forward to;
    unsigned best = 0;
    for (size_t i = 0; balancer_each_target(b, &i, &to);) {
        if (!forward_resolve(w->in, router, &to) ||
            (is_local_only && !exit_forward_is_on(w->in, router, &to, node)))
            continue;
        struct trace_end end = trace_end_in(w->in, router, &to.to);
        if (!end.network && (is_from_peer || !trace_end_behind(w->in, router, to.to, &end)))
            continue;
        const char *fault = w->cluster->target_fault(
            w->cluster->ctx, router, b, &to, &(struct err_text){0});
        bool is_asked = ip_cmp(&to.to, &w->dst) == 0 && to.to_port == w->port;
        const unsigned use = target_rank(flags_of(w, b, &to, &end, !fault));
        unsigned rank = 1U + (end.port != w->q->from.port) + 2U * use + 8U * is_asked;
        c.best_rank = use > c.best_rank ? use : c.best_rank;
        c.all++;
        c.up += !fault && use > 0;
        if (rank <= best)
            continue;
        best = rank;
        c.rank = use;
        c.to = to;
        c.end = end;
        err_text_format(&c.fault, "%s", fault ? fault : "");
    }
    return c;
}

bool walk_balancer_is_on(const struct walk *w, const struct object *router,
    const struct router_balancer *b, const char *node)
{
    return choose(w, router, b, node).all > 0;
}

void walk_balancer(
    struct walk *w, const struct object *router, const struct router_balancer *b, const char *node)
{
    const struct choice c = choose(w, router, b, node);
    struct value *step = walk_step(w, node, "balancer", router->name, NULL);
    walk_check(w, step, "router", router);
    value_set_int(step, "forward", (int64_t)b->index);
    if (c.all == 0) {
        step_drop(step, what("the load balancer has no target on %s", node),
            why("its targets are missing, on other nodes, or behind guests of a peer"),
            offer(fix("create the ports, or correct the targets"), action_show(router)));
        return;
    }
    value_set_text(step, "note",
        what("%zu of %zu targets are up%s; the trace follows %s", c.up, c.all,
            c.up || !c.best_rank ? "" : ", so all are used", TARGET_TEXT(&c.to)));
    if (c.rank == 0)
        step_drop(step, what("target %s is draining", TARGET_TEXT(&c.to)),
            why("a draining target gets no new connections"),
            offer(fix("undrain the target"), action_show(router)));
    else if (!c.fault.s[0] && c.rank < c.best_rank)
        step_drop(step, what("target %s gets no new connections", TARGET_TEXT(&c.to)),
            why("its node %s is drained, and another target is up", c.end.node),
            offer(fix("undrain the node, or move the guest"), action_show(router)));
    else if (c.fault.s[0] && c.up > 0)
        step_drop(step, what("target %s is down", TARGET_TEXT(&c.to)), why("%s", c.fault.s),
            offer(fix("repair the guest's service, or correct the health check"),
                action_show(router)));
    else if (c.fault.s[0])
        step_doubt(step, what("whether the target works: %s", c.fault.s));
    w->balancer = w->dst;
    w->dst = c.to.to;
    w->port = c.to.to_port;
    w->q->to = c.end;
    walk_inside(w, node, w->is_outside ? NULL : w->q->from.network);
}

bool walk_inside_balancer(struct walk *w, const struct object *router)
{
    const struct trace_end *from = &w->q->from, *to = &w->q->to;
    struct router_balancer b;
    if (to->router && to->router != router)
        return false;
    if (walk_finds_balancer(w, router, false, &b)) {
        walk_balancer(w, router, &b, from->node);
        return true;
    }
    if (!router_has_inside_address(router, &w->dst))
        return false;
    struct value *step = walk_router(w, router, from->node,
        what("%s is the address of a load balancer, at which the router answers ping",
            IP_OF(&w->dst)));
    if (!trace_is_ping(w->q))
        step_drop(step,
            what("no load balancer at %s has %s", IP_OF(&w->dst),
                walk_service(w, &(struct err_text){0})),
            why("the address accepts only the ports of its load balancers"),
            offer(fix("use one of those ports, or add a load balancer"), action_show(router)));
    return true;
}
