/* validate_plan_ports.c: see validate/validate_plan.h. */
#include "netcfg/validate/validate_plan.h"

#include <string.h>

#include "base/map.h"

static bool sets_master(const struct kop *op)
{
    return (op->type == KOP_LINK_CREATE || op->type == KOP_LINK_SET) &&
           netif_has(op->link, NA_MASTER);
}

static size_t count_port(struct map *ports, const char *bridge)
{
    uintptr_t n = bridge[0] ? (uintptr_t)map_get_str(ports, bridge) + 1 : 0;
    if (n)
        map_set_str(ports, bridge, (void *)n);
    return n;
}

void validate_plan_ports(const struct plan_check *c)
{
    struct map moved = MAP_INIT, ports = MAP_INIT; /* name → its last operation; → count */
    const char *only = NULL; /* the one bridge that gets ports; "": several do */
    struct err e;
    for (size_t i = 0; i < c->plan->n; i++) {
        struct kop *op = &c->plan->v[i];
        const char *bridge = sets_master(op) ? netif_name(op->link, NA_MASTER) : "";
        if (sets_master(op) || op->type == KOP_LINK_DELETE)
            map_set_str(&moved, op->link->name, op);
        if (bridge[0])
            only = only == NULL || strcmp(only, bridge) == 0 ? bridge : "";
    }
    bool may_fill = only != NULL && c->host->links.n + moved.n > BRIDGE_PORTS_MAX;
    for (size_t i = 0; may_fill && i < c->host->links.n; i++) {
        const struct netif *l = &c->host->links.v[i];
        const char *bridge = netif_name(l, NA_MASTER);
        if ((!only[0] || strcmp(only, bridge) == 0) && !map_get_str(&moved, l->name))
            count_port(&ports, bridge);
    }
    for (size_t i = 0; may_fill && i < c->plan->n; i++) {
        const struct kop *op = &c->plan->v[i];
        if (!sets_master(op) || map_get_str(&moved, op->link->name) != op)
            continue;
        const char *bridge = netif_name(op->link, NA_MASTER);
        if (count_port(&ports, bridge) <= BRIDGE_PORTS_MAX)
            continue;
        err_set(&e, ERR_LIMIT, what("%s on %s has no room for %s", bridge, c->node, op->link->name),
            why("a Linux bridge has at most %d ports, including its uplink and those of other "
                "programs",
                BRIDGE_PORTS_MAX),
            fix("use another switch, or delete unused ports"));
        c->refuse(c->ctx, &op->object, &e);
    }
    map_done(&moved);
    map_done(&ports);
}
