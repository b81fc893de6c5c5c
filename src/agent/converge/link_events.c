/* link_events.c: see converge/link_events.h. */
#include "agent/converge/link_events.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge_inner.h"
#include "agent/converge/incremental.h"
#include "agent/converge/link_effect.h"
#include "base/mem.h"

/* A read may find changes of further links, such as their routes. */
enum { READS_MAX = 4 };

static void collect(struct agent *a)
{
    a->kernel->ops->changes(a->kernel, &a->converge->link_events.changes);
}

static void forget(struct link_events *x)
{
    link_changes_done(&x->changes);
    x->due = false;
}

void link_events_note(struct agent *a)
{
    a->converge->link_events.due = true;
    a->converge->fresh_actual = false;
}

void link_events_dumped(struct agent *a)
{
    collect(a);
    forget(&a->converge->link_events);
}

static bool is_same_text(const struct buf *x, const struct buf *y)
{
    return x->n == y->n && memcmp(x->p, y->p, x->n) == 0;
}

/* --- while no change is in progress ----------------------------------------------------------- */

/* Reads the changed links until no other has changed meanwhile, or READS_MAX times. */
static bool read_changed(struct agent *a, struct link_names *names, struct netstate *ret)
{
    struct link_changes *changes = &a->converge->link_events.changes;
    collect(a);
    for (int i = 0; i < READS_MAX && (i == 0 || link_changes_any(changes)); i++) {
        link_changes_list(changes, names);
        netstate_done(ret);
        if (changes->unknown || converge_look(a, names, ret, &(bool){0}) < 0)
            return false;
        collect(a);
        link_changes_remove(changes, names);
    }
    return !changes->unknown;
}

/* The inputs of the last render describe links that are now different. They must not match a later
 * dump, because incremental changes may build on the new state until then. */
static void outdate_inputs(
    struct agent *a, const struct netstate *before, const struct netstate *after)
{
    struct buf was = BUF_INIT, is = BUF_INIT;
    if (a->converge->inputs.n == 0)
        return;
    converge_inputs(a, before, &was);
    converge_inputs(a, after, &is);
    if (!is_same_text(&was, &is))
        buf_clear(&a->converge->inputs);
    buf_done(&was);
    buf_done(&is);
}

/* For tests: the plan and the render that were skipped must have no effect. */
static void cross_check(struct agent *a)
{
    struct plan plan;
    char text[KOP_TEXT];
    plan_make(converge_desired(a), converge_last_actual(a), converge_loans(a), &plan);
    if (plan.n > 0) {
        fprintf(stderr, "%s: the incremental and the full path differ in their plans: %s (%s)\n",
            a->node, kop_format(&plan.v[0], text), plan.v[0].reason);
        abort();
    }
    plan_done(&plan);
}

static bool update(struct agent *a, const struct link_names *names, const struct netstate *after)
{
    struct converge *g = a->converge;
    struct netstate before;
    link_scope_cut(converge_last_actual(a), names, &before);
    enum link_effect effect = link_effect_of(a, &before, after);
    bool updated = effect != EFFECT_RELEVANT &&
                   reconcile_update_actual(g->reconcile, &before, after);
    if (updated) {
        outdate_inputs(a, &before, after);
        foreign_links_renew(&g->foreign_links, names, after);
        g->link_events.due = link_changes_any(&g->link_events.changes);
        g->fresh_actual = !g->link_events.due;
        incremental_note_shortcut(a);
        if (a->opt.compares)
            cross_check(a);
        if (effect == EFFECT_GUEST)
            converge_wake(a);
        components_notify(a, (struct delta){INPUT_KERNEL, .before = &before, .actual = after});
    }
    netstate_done(&before);
    return updated;
}

bool link_events_work(struct agent *a)
{
    struct converge *g = a->converge;
    struct link_names names = {0};
    struct netstate after = {0};
    if (!g->link_events.due || reconcile_names(g->reconcile))
        return false;
    if (!reconcile_is_still(g->reconcile) || !link_effects_are_known(a) ||
        !read_changed(a, &names, &after) || !update(a, &names, &after)) {
        forget(&g->link_events);
        converge_kernel_changed(a);
    }
    link_names_done(&names);
    netstate_done(&after);
    return true;
}

/* --- during an incremental change ------------------------------------------------------------- */

static bool is_shared(struct agent *a, const struct netstate *part, const struct netif *l)
{
    if (l->ours) /* its peer is an input only of its own object */
        return l->kind != LINK_VETH;
    return !link_is_private(a, part, l, map_get_str(&a->converge->link_events.port_links, l->name));
}

static void read_shared_inputs(struct agent *a, const struct netstate *part, struct buf *ret)
{
    const struct borrowed *all = converge_loans(a);
    struct link_names names = {0};
    struct borrowed loans = {0};
    struct netstate shared;
    for (const struct netif *l = part->links.v; l < VEC_END(&part->links); l++)
        if (is_shared(a, part, l))
            link_names_add(&names, l->name);
    link_names_sort(&names);
    link_scope_cut(part, &names, &shared);
    for (const struct loan *l = all->v; l < VEC_END(all); l++)
        if (link_names_have(&names, l->link))
            VEC_PUSH(&loans, *l);
    struct render_host host = converge_host(a, &shared);
    host.loans = &loans;
    buf_clear(ret);
    render_inputs(&host, converge_desired(a), ret);
    borrowed_done(&loans);
    netstate_done(&shared);
    link_names_done(&names);
}

static void note_borrowed(struct map *links, const struct netstate *desired)
{
    for (const struct netif *l = desired->links.v; l < VEC_END(&desired->links); l++)
        if (l->borrowed && !ID_IS_ZERO(&l->owner))
            free(map_set_str(links, l->name, mem_dup(&l->owner, sizeof(l->owner))));
}

void link_events_scope_begin(struct agent *a, const struct reconcile_incremental *scope)
{
    struct link_events *x = &a->converge->link_events;
    map_done_with(&x->port_links, free);
    x->port_links = MAP_INIT;
    note_borrowed(&x->port_links, &scope->was);
    note_borrowed(&x->port_links, &scope->is);
    read_shared_inputs(a, &scope->actual, &x->shared_inputs);
}

void link_events_scope_read(struct agent *a, bool more)
{
    struct link_events *x = &a->converge->link_events;
    collect(a);
    link_changes_remove(&x->changes, reconcile_names(a->converge->reconcile));
    x->due = more || link_changes_any(&x->changes);
}

bool link_events_scope_leaks(struct agent *a, const struct netstate *part)
{
    struct buf now = BUF_INIT;
    buf_clear(&a->converge->inputs); /* see outdate_inputs */
    if (!link_effects_are_known(a))
        return true;
    read_shared_inputs(a, part, &now);
    bool same = is_same_text(&now, &a->converge->link_events.shared_inputs);
    buf_done(&now);
    return !same;
}

void link_events_done(struct link_events *x)
{
    link_changes_done(&x->changes);
    used_prefixes_done(&x->used);
    map_done_with(&x->port_links, free);
    buf_done(&x->shared_inputs);
}
