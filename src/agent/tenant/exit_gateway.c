/* exit_gateway.c: asks for the IPv4 gateway by ARP, before a standby takes an exit that works.
 *
 * A standby has no address, so nothing else shows that its switch port lacks the VLAN. A silent
 * gateway is a handicap in the election, and is asked again until it answers. */
#include "agent/converge/converge.h"
#include "agent/tenant/exit_inner.h"
#include "intent/kinds/router_announce.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/state/vrf.h"

enum { MISSES_MAX = 4, RETRY_WAIT_MS = 500, SILENT_EACH_MS = 5000 };

static void on_answer(struct arp_query *q)
{
    struct exit_gateway *g = (struct exit_gateway *)q;
    g->is_asking = false;
    g->has_answered = mac_is_unicast(&q->holders[0]);
    g->misses = g->has_answered ? 0 : g->misses + (g->misses < MISSES_MAX);
    g->ask_at = agent_now(g->agent) + (exit_gateway_is_silent(g) ? SILENT_EACH_MS : 0);
    g->agent->exits->stale = true;
}

/* NULL: the gateway cannot be asked from this node. */
static const struct netif *link_to_gateway(
    const struct exit *x, const struct object *router, const struct router_exit *spec)
{
    const struct agent *a = x->agent;
    const struct netstate *s = converge_last_actual(a);
    if (!a->opt.frames || spec->type != EXIT_SWITCH || spec->gateway4.family == 0 ||
        netstate_host_addr(s, &spec->gateway4) ||
        exit_routing_switch(intent_in_effect(a), router, a->node, 4))
        return NULL;
    return netstate_exit_link(s, &x->router, EXIT_INNER);
}

void exit_gateway_step(struct exit *x, const struct object *router, const struct router_exit *spec)
{
    struct exit_gateway *g = &x->gateway;
    struct agent *a = g->agent = x->agent;
    const bool is_silent = exit_gateway_is_silent(g);
    if (g->is_asking)
        return;
    if (!x->handover.transfer && !is_silent) {
        *g = (struct exit_gateway){0};
        return;
    }
    if (!is_silent && (g->has_answered || !exit_election_relieves(&x->election, &x->situation)))
        return;
    const struct netif *l = link_to_gateway(x, router, spec);
    if (!l) {
        *g = (struct exit_gateway){.has_answered = true};
        a->exits->stale = true;
    } else if (g->ask_at > agent_now(a)) {
        exits_wake_at(a, g->ask_at);
    } else {
        g->query = (struct arp_query){
            .probes = {{.link = l->index, .from = l->attr[NA_MAC].mac, .address = spec->gateway4}},
            .n = 1,
            .wait_ms = g->misses ? RETRY_WAIT_MS : 0,
            .done = on_answer};
        g->is_asking = true;
        arp_query_start(a, &g->query);
    }
}

bool exit_gateway_is_silent(const struct exit_gateway *g)
{
    return g->misses == MISSES_MAX;
}

void exit_gateway_done(struct exit_gateway *g)
{
    if (g->is_asking)
        arp_query_forget(g->agent, &g->query);
}
