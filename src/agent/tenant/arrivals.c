/* arrivals.c: see tenant/arrivals.h. */
#include "agent/tenant/arrivals.h"

#include <stdlib.h>

#include "agent/converge/converge.h"
#include "base/name.h"
#include "intent/kinds/firewall.h"
#include "netcfg/nftables/part_firewall.h"

struct arrival {
    uint32_t until_s; /* by the wall clock, as the kernel keeps it for the next kard */
    time_ms ends;
};

struct arrivals {
    struct map ports; /* name → struct arrival */
    time_ms due;
    bool restored;
};

static void arrivals_init(struct agent *a)
{
    a->arrivals->due = TIME_NEVER;
}

static void arrivals_done(struct agent *a)
{
    map_done_with(&a->arrivals->ports, free);
}

static void add(struct agent *a, const char *port, uint32_t until_s)
{
    struct arrivals *all = a->arrivals;
    time_ms left = (time_ms)until_s * 1000 - agent_wall(a), most = (time_ms)FW_ARRIVAL_S * 1000;
    if (left <= 0)
        return;
    struct arrival *x = MEM_NEW(struct arrival);
    *x = (struct arrival){until_s, agent_now(a) + (left < most ? left : most)};
    all->due = x->ends < all->due ? x->ends : all->due;
    free(map_set_str(&all->ports, port, x));
}

void arrivals_note(struct agent *a, const struct object *port)
{
    if (!port_firewalls_of(intent_in_effect(a), port).filters_in)
        return;
    add(a, IFNAME_OF(port->name), (uint32_t)(agent_wall(a) / 1000 + FW_ARRIVAL_S));
    converge_refresh(a, &port->id, FULL_GUEST_ARRIVAL);
}

/* The first call takes over the arrivals that an earlier kard has left in the kernel. */
static void arrivals_restore(struct agent *a, const struct netstate *actual)
{
    for (size_t i = 0; !a->arrivals->restored && i < actual->elements.n; i++) {
        const struct netelement *e = &actual->elements.v[i];
        if (e->part == PART_FIREWALL && e->set == FW_ARRIVED)
            add(a, e->link, element_data(e, 0).number);
    }
    a->arrivals->restored = true;
}

/* `arrived_until` of struct render_host; ctx is the agent. */
static uint32_t arrivals_until(void *ctx, const struct object *port)
{
    const struct agent *a = ctx;
    const struct arrival *x = map_get_str(&a->arrivals->ports, IFNAME_OF(port->name));
    return x ? x->until_s : 0;
}

static time_ms arrivals_deadline(const struct agent *a)
{
    return a->arrivals->due;
}

static bool arrivals_work(struct agent *a)
{
    struct arrivals *all = a->arrivals;
    struct arrival *x;
    const void *name;
    size_t n;
    if (arrivals_deadline(a) > agent_now(a))
        return false;
    all->due = TIME_NEVER;
    for (size_t i = 0; map_each(&all->ports, &i, &name, &n, (void **)&x);) {
        if (x->ends > agent_now(a)) {
            all->due = x->ends < all->due ? x->ends : all->due;
            continue;
        }
        const struct object *port = intent_find(intent_in_effect(a), KIND_PORT,
            what("%.*s", (int)n, (const char *)name), a->node, NULL);
        if (port)
            converge_refresh(a, &port->id, FULL_GUEST_ARRIVAL);
        free(map_remove(&all->ports, name, n));
    }
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    arrivals_restore(a, host->actual);
    host->arrived_until = arrivals_until;
    host->arrived_ctx = a;
}

const struct component arrivals_component = {
    .state_bytes = sizeof(struct arrivals),
    .init = arrivals_init,
    .done = arrivals_done,
    .runs = RUNS_UNTIL_STOP,
    .work = arrivals_work,
    .deadline = arrivals_deadline,
    .render_inputs = add_render_inputs,
};
