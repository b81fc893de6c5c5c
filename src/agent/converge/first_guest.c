/* first_guest.c: after a boot, kar borrows no forwarding until a guest needs it.
 *
 * Programs that start after kard can then turn it on themselves, and so own it. Otherwise FRR would
 * find it on and leave it, and a second write of force_forwarding cannot be seen. In both cases the
 * fence would drop their packets (netcfg/host/forwarding.h). Hypervisors start their guests last.
 */
#include "agent/converge/converge_inner.h"
#include "base/mem.h"
#include "intent/kinds/router.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/state/tunnels.h"

struct first_guest {
    bool is_awaited, has_come;
};

bool converge_is_new_boot(const struct netstate *actual)
{
    for (const struct netif *l = actual->links.v; l < VEC_END(&actual->links); l++)
        if (l->ours)
            return false;
    return !netstate_has_ruleset(actual);
}

static bool has_guest(const struct netstate *part, const struct netstate *host)
{
    for (const struct netif *l = part->links.v; l < VEC_END(&part->links); l++) {
        const struct netif *bridge = netstate_link(host, netif_name(l, NA_MASTER));
        if (l->carrier && !netif_is_tunnel(l) && bridge && bridge->kind == LINK_BRIDGE &&
            netstate_faces_guests(host, bridge->name))
            return true;
    }
    return false;
}

static bool routes_for_other_nodes(const struct agent *a)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));) {
        const struct router_exit x = router_exit_of(o);
        if (router_exit_has_node(&x, a->node) || value_get(o->spec, "forwards"))
            return true;
    }
    return false;
}

static void start(struct agent *a, struct startup *s)
{
    a->first_guest->is_awaited = a->founded && converge_is_new_boot(s->actual) &&
                                 !routes_for_other_nodes(a);
}

static void on_change(struct agent *a, const struct delta *d)
{
    struct first_guest *g = a->first_guest;
    if (g->is_awaited && !g->has_come)
        g->has_come = d->input == INPUT_CONFIG
                          ? routes_for_other_nodes(a)
                          : has_guest(d->actual, d->all ? d->actual : converge_last_actual(a));
}

static time_ms deadline(const struct agent *a)
{
    return a->first_guest->has_come ? agent_now(a) : TIME_NEVER;
}

static bool work(struct agent *a)
{
    if (!a->first_guest->has_come)
        return false;
    *a->first_guest = (struct first_guest){0};
    converge_invalidate(a, FULL_HOST);
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->awaits_first_guest = a->first_guest->is_awaited;
}

const struct component first_guest_component = {
    .state_bytes = sizeof(struct first_guest),
    .start = start,
    .runs = RUNS_UNTIL_STOP,
    .work = work,
    .deadline = deadline,
    .inputs = INPUT_CONFIG | INPUT_KERNEL,
    .changed = on_change,
    .render_inputs = add_render_inputs,
};
