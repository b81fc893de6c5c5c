/* exit_forwards.c: logs when a forward loses its port or gets another, and counts those without
 * one.
 *
 * Nobody reads the warnings of a change that a hypervisor makes, and merged changes have none. */
#include <stdlib.h>

#include "agent/state.h"
#include "base/mem.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/router_forward.h"

METRIC(forwards_without_port, gauge, "name", "Forwards of a router whose target is no port.");

struct exit_forwards {
    struct map routers; /* object ID → struct map: a forward, as text → its port's ID, or zero */
};

static const struct object *receiver_of(
    const struct intent *in, const struct object *router, struct router_forward *f)
{
    return forward_resolve(in, router, f) ? forward_port(in, router, f) : NULL;
}

/* `before` may be NULL. */
static void compare(
    struct agent *a, const struct object *router, const struct map *before, struct map *ret)
{
    struct router_forward f;
    for (size_t i = 0; router_each_target(router, &i, &f);) {
        char *key = mem_printf(
            "%s %s %s", FORWARD_TEXT(&f), f.to_name, ip_format(&f.to, (char[IP_TEXT]){0}));
        const struct object *port = receiver_of(intent_in_effect(a), router, &f);
        const object_id *was = before ? map_get_str(before, key) : NULL;
        object_id *is = MEM_NEW(object_id);
        if (port)
            *is = port->id;
        /* The health checks report a target without a port. */
        if (was && !ID_EQ(was, is) && f.is_balanced && port)
            agent_log(a, LOG_INFO, "port %s is now a target of %s of router %s", port->name,
                FORWARD_TEXT(&f), router->name);
        else if (was && !ID_EQ(was, is) && !f.is_balanced)
            agent_log(a, LOG_INFO, "%s of router %s now leads to %s%s", FORWARD_TEXT(&f),
                router->name, port ? "port " : "no port", port ? port->name : "");
        free(map_set_str(ret, key, is));
        free(key);
    }
}

static void ports_free(void *ports)
{
    if (ports)
        map_done_with(ports, free);
    free(ports);
}

static void forget(struct agent *a)
{
    map_done_with(&a->exit_forwards->routers, ports_free);
}

static void update(struct agent *a, object_id id)
{
    const struct object *router = intent_get(intent_in_effect(a), &id);
    struct map *before = map_remove(&a->exit_forwards->routers, id.b, ID_BYTES);
    if (router && value_get(router->spec, "forwards") &&
        intent_on_node(intent_in_effect(a), router, a->node)) {
        struct map *now = MEM_NEW(struct map);
        compare(a, router, before, now);
        map_set(&a->exit_forwards->routers, id.b, ID_BYTES, now);
    }
    ports_free(before);
}

static void on_render(struct agent *a, const struct delta *d)
{
    struct map *routers = &a->exit_forwards->routers;
    const struct object *router;
    const void *id;
    for (size_t i = 0; d->all && map_each(routers, &i, &id, NULL, NULL);)
        if (!(router = intent_get(intent_in_effect(a), id)) ||
            !intent_on_node(intent_in_effect(a), router, a->node))
            ports_free(map_remove(routers, id, ID_BYTES));
    for (size_t i = 0;
         d->all && (router = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));)
        update(a, router->id);
    for (size_t i = 0; i < d->objects_n; i++)
        if (d->objects[i].kind == KIND_ROUTER)
            update(a, d->objects[i].id);
}

static void sample(struct agent *a, struct exposition *x)
{
    const struct intent *in = intent_in_effect(a);
    const struct object *router;
    struct router_forward f;
    for (size_t i = 0; (router = intent_each_on(in, a->node, KIND_ROUTER, &i));) {
        uint64_t n = 0;
        for (size_t k = 0; router_each_forward(router, &k, &f);)
            n += !receiver_of(in, router, &f);
        if (value_get(router->spec, "forwards"))
            exposition_add(x, M_forwards_without_port, n, LABELS(router->name));
    }
}

const struct component exit_forwards_component = {
    .state_bytes = sizeof(struct exit_forwards),
    .done = forget,
    .inputs = INPUT_RENDERED,
    .changed = on_render,
    .metrics = METRIC_LIST(M_forwards_without_port),
    .sample = sample,
};
