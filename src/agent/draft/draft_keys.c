/* draft_keys.c: see draft/draft_keys.h. Spaces that are no node begin with a colon. */
#include "agent/draft/draft_keys.h"

#include "base/yield.h"
#include "intent/kinds/router_host_ports.h"

void draft_keys_object(struct draft *d, const struct object *o)
{
    bool is_local = !schema_kinds[o->kind].is_managed && nodes_is_local(&o->nodes);
    lease_keys_add(&d->keys, is_local ? o->nodes.names[0] : ":cluster", o->name);
}

void draft_keys_absent(struct draft *d, const char *name, const char *node)
{
    lease_keys_add(&d->keys, ":cluster", name);
    lease_keys_add(&d->keys, node, name);
}

void draft_keys_draw(struct draft *d, const char *overlay)
{
    d->draws = true;
    lease_keys_add(&d->keys, ":pool", overlay);
}

void draft_keys_finish(const struct agent *a, struct draft *d)
{
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = d->change->ops[i].object, *live = intent_get(a->intent, &o->id);
        yield();
        if (live)
            draft_keys_object(d, live);
        if (d->change->ops[i].type != OP_PUT)
            continue;
        draft_keys_object(d, o);
        /* Tenants that know nothing of each other compete for these. */
        if (router_forwards_host_ports(o))
            lease_keys_add(&d->keys, ":host", "ports");
    }
    lease_keys_sort(&d->keys);
}
