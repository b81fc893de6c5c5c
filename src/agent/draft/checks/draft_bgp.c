/* draft_bgp.c: warns of a change after which FRR needs another configuration, because its text
 * lists the prefixes of a router on a shared segment (cli/views/frr.c). */
#include <stdlib.h>

#include "agent/draft/checks/checks.h"
#include "base/mem.h"
#include "intent/kinds/router_announce.h"
#include "intent/kinds/router_exit.h"
#include "intent/words.h"

/* Of the listed prefixes with their next hops, in any order; 0: there is none. */
static uint64_t listed_digest(const struct intent *in, const struct object *router)
{
    struct announcements l;
    uint64_t digest = 0;
    announcements_of(in, router, NULL, &l);
    for (const struct announcement *x = l.v; x < VEC_END(&l); x++)
        if (!x->is_routed)
            digest += map_hash(
                map_hash(0, &x->prefix, sizeof(x->prefix)), &x->next_hop, sizeof(x->next_hop));
    free(l.v);
    return digest;
}

static bool has_new_exit_node(const struct object *before, const struct object *after)
{
    const struct router_exit was = router_exit_of(before), is = router_exit_of(after);
    for (size_t i = 0; i < is.nodes_n; i++)
        if (exit_node_index(&was, is.nodes[i]) < 0)
            return true;
    return false;
}

static void warn(struct draft *d, struct words *routers, const char *why_, const char *fix_)
{
    if (routers->n == 0 || d->warnings.n >= ERRS_MAX)
        return;
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_FIELD_CONFLICT,
        what("FRR needs another configuration for %s", words_text(routers)), why_, fix("%s", fix_));
    err_detail(w, DETAIL_ADVISORY);
}

void draft_bgp_warn(struct agent *a, struct draft *d)
{
    const struct intent *before = d->before ? d->before : a->intent;
    struct words relisted = {0}, extended = {0};
    const struct object *o;
    if (d->before && !d->has_tenants)
        return;
    for (size_t i = 0; (o = intent_each(d->after, KIND_ROUTER, &i));) {
        const struct object *was = intent_get(before, &o->id);
        if (listed_digest(d->after, o) != listed_digest(before, was))
            words_add(&relisted, TITLE_OF(o));
        else if (router_announces(o) && router_announces(was) && has_new_exit_node(was, o))
            words_add(&extended, TITLE_OF(o));
    }
    for (size_t i = 0; (o = intent_each(before, KIND_ROUTER, &i));)
        if (!intent_get(d->after, &o->id) && listed_digest(before, o) != 0)
            words_add(&relisted, TITLE_OF(o));
    warn(d, &relisted,
        "on a shared segment, that configuration lists the announced prefixes and their next hop",
        "afterwards, export the text for FRR again, and replace the former one on the exit nodes");
    warn(d, &extended, "each exit node announces the prefixes with its own FRR",
        "export the text for FRR, and load it on the new exit node unless it has it");
}
