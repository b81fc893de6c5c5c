/* announced.c: see tenant/announced.h. */
#include "agent/tenant/announced.h"

#include <stdlib.h>

#include "agent/converge/converge.h"
#include "base/mem.h"
#include "intent/kinds/router_announce.h"

/* The ledger may give the prefix of any other object to another tenant. */
static bool is_committed(const struct intent *in, const struct object *o)
{
    return entry_status(intent_entry(in, &o->id)) == CHANGE_COMMITTED;
}

struct value *announced_value(const struct agent *a, const struct object *o)
{
    const struct intent *in = intent_in_effect(a);
    struct announcements l;
    char text[PREFIX_TEXT];
    if (!router_announces(o) || !intent_get(in, &o->id))
        return NULL;
    struct value *list = value_list();
    announcements_of(in, o, NULL, &l);
    for (const struct announcement *x = l.v; x < VEC_END(&l); x++) {
        if (!is_committed(in, x->origin))
            continue;
        struct value *v = value_add(list, value_map());
        value_set_text(v, "prefix", prefix_format(&x->prefix, text));
        value_set_text(v, "next_hop", ip_format(&x->next_hop, text));
        value_set_text(v, "by", x->is_routed ? "kernel" : "configuration");
    }
    free(l.v);
    return list;
}

METRIC(announced_routes, gauge, "name", "Kernel routes that this node has for FRR to announce.");

static void sample(struct agent *a, struct exposition *x)
{
    const struct netstate *s = converge_last_actual(a);
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));) {
        if (!router_announces(o))
            continue;
        const struct router_exit exit = router_exit_of(o);
        uint64_t n = 0;
        if (!router_exit_has_node(&exit, a->node))
            continue;
        for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++)
            n += r->metric == ANNOUNCE_METRIC &&
                 ip_cmp(&r->via, r->dst.ip.family == 4 ? &exit.address4.ip : &exit.address6.ip) ==
                     0;
        exposition_add(x, M_announced_routes, n, LABELS(o->name));
    }
}

const struct component announced_component = {
    .metrics = METRIC_LIST(M_announced_routes),
    .sample = sample,
};
