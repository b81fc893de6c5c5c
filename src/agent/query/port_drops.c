/* port_drops.c: see port_drops.h. */
#include "agent/query/port_drops.h"

#include <stdlib.h>
#include <string.h>

#include "netcfg/device/report.h"
#include "netcfg/kernel/kernel.h"
#include "netcfg/nftables/part_guard.h"

void port_drops_each(const struct agent *a, const char *port, port_drops_fn visit, void *ctx)
{
    for (unsigned set = 0; set < GUARD_DROPS && a->kernel->ops->elements != NULL; set++) {
        struct element_counts counts;
        if (a->kernel->ops->elements(a->kernel, PART_GUARD, set, port, &counts, NULL) < 0)
            continue;
        for (size_t i = 0; i < counts.n; i++)
            visit(ctx, counts.v[i].element.link, guard_drop_reasons[set], counts.v[i].packets);
        free(counts.v);
    }
}

static void add_count(void *map, const char *port, const char *reason, uint64_t packets)
{
    (void)port;
    value_set_int(map, reason, value_get_int(map, reason, 0) + (int64_t)packets);
}

static void add_queue(const struct agent *a, const struct netif *l, struct value *ret)
{
    struct device_report d;
    if (l == NULL || a->kernel->ops->device == NULL ||
        a->kernel->ops->device(a->kernel, l, &d, NULL) < 0)
        return;
    add_count(ret, l->name, "rate", d.queue_drops);
    netstate_done(&d.state);
}

struct value *port_drops_value(const struct agent *a, const struct netstate *s, const char *port)
{
    struct value *v = value_map();
    port_drops_each(a, port, add_count, v);
    ROWS_OF_LINK(s->traffics, i, port)
    {
        const struct nettraffic *t = &s->traffics.v[i];
        if (t->role == TRAFFIC_LIMIT || t->role == TRAFFIC_REDIRECT)
            add_queue(a, netstate_link(s, t->role == TRAFFIC_LIMIT ? port : t->target), v);
    }
    if (v->n > 0)
        return v;
    value_free(v);
    return NULL;
}
