/* reconcile_incremental.c: a small change is carried out among the links around it.
 *
 * Owns the rest meanwhile. The states that the machine works on are those of a few links, so that
 * all its steps are as they are and cost little; at the end they are put back into the whole. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/reconcile/reconcile_cycle.h"

struct aside {
    struct netstate desired, actual; /* of all links; `desired` with the change */
    struct render_notes notes;       /* of all objects, with the change */
    struct borrowed loans;           /* of the other links */
    struct guest_ports guests;
    struct link_names names;
    struct map objects;
};

void aside_free(struct aside *a)
{
    if (a == NULL)
        return;
    netstate_done(&a->desired);
    netstate_done(&a->actual);
    render_notes_done(&a->notes);
    borrowed_done(&a->loans);
    guest_ports_done(&a->guests);
    link_names_done(&a->names);
    map_done(&a->objects);
    free(a);
}

/* --- putting aside ---------------------------------------------------------------------------- */

static void notes_replace(
    struct render_notes *all, const struct map *objects, const struct render_notes *now)
{
    size_t kept = 0;
    for (size_t i = 0; i < all->n; i++)
        if (map_get(objects, all->v[i].object.b, ID_BYTES) == NULL)
            all->v[kept++] = all->v[i];
    all->n = kept;
    for (size_t i = 0; i < now->n; i++)
        VEC_PUSH(all, now->v[i]);
}

/* A scope also has links of other objects, such as the management interface. Without their notes
 * these objects would become active. */
static void notes_add_others(struct reconcile *r, const struct aside *a)
{
    struct map others = MAP_INIT;
    for (const struct netif *l = r->desired.links.v; l < VEC_END(&r->desired.links); l++)
        map_set(&others, l->owner.b, ID_BYTES, r);
    for (const struct netroute *x = r->desired.routes.v; x < VEC_END(&r->desired.routes); x++)
        map_set(&others, x->owner.b, ID_BYTES, r);
    for (const struct render_note *n = a->notes.v; n < VEC_END(&a->notes); n++)
        if (map_get(&others, n->object.b, ID_BYTES) && !map_get(&a->objects, n->object.b, ID_BYTES))
            VEC_PUSH(&r->notes, *n);
    map_done(&others);
}

/* The loans of the links that are looked at stay, the others go aside. So do those that
 * depend on host-wide rows, which a scope lacks. */
static void loans_part(struct reconcile *r, struct aside *a)
{
    struct borrowed incremental = {0};
    for (size_t i = 0; i < r->loans.n; i++) {
        const struct loan *l = &r->loans.v[i];
        bool stays = l->attr < LOAN_FORWARDING4 && link_names_have(&a->names, l->link);
        borrowed_add(stays ? &incremental : &a->loans, l);
    }
    borrowed_done(&r->loans);
    r->loans = incremental;
}

void reconcile_incremental_begin(struct reconcile *r, struct reconcile_incremental *n, time_ms now,
    struct reconcile_actions *out)
{
    struct aside *a = MEM_NEW(struct aside);
    assert(reconcile_is_still(r));
    *a = (struct aside){.desired = r->desired,
        .actual = r->actual,
        .notes = r->notes,
        .guests = r->guests,
        .names = n->names,
        .objects = n->objects};
    bool fits = link_scope_replace(&a->desired, &n->was, &n->is);
    assert(fits);
    (void)fits;
    notes_replace(&a->notes, &a->objects, &n->notes);
    loans_part(r, a);
    netstate_done(&r->verified);
    r->guests = (struct guest_ports){0};
    r->verified = n->was;
    r->desired = n->is;
    r->actual = n->actual;
    r->notes = n->notes;
    notes_add_others(r, a);
    r->aside = a;
    r->desired_is_verified = false;
    r->settle_due = true;
    r->round = 0;
    *n = (struct reconcile_incremental){0};
    reconcile_go(r, RS_DUMP); /* what a dump would tell came with it */
    reconcile_compare(r, now, out);
}

/* --- putting back ----------------------------------------------------------------------------- */

/* What was verified last, of all links: as they are wanted now, but for those of the change. */
static void verified_whole(struct reconcile *r)
{
    struct netstate whole = {0};
    if (!r->desired_is_verified && r->verified.links.sorted) {
        netstate_copy(&whole, &r->aside->desired);
        link_scope_replace(&whole, &r->desired, &r->verified);
    }
    netstate_done(&r->verified);
    r->verified = whole;
}

void reconcile_widen(struct reconcile *r)
{
    struct aside *a = r->aside;
    struct netstate was;
    if (a == NULL)
        return;
    verified_whole(r);
    link_scope_cut(&a->actual, &a->names, &was);
    bool fits = link_scope_replace(&a->actual, &was, &r->actual);
    assert(fits);
    (void)fits;
    netstate_done(&was);
    netstate_done(&r->desired);
    netstate_done(&r->actual);
    netstate_done(&r->filtered);
    render_notes_done(&r->notes);
    guest_ports_done(&r->guests);
    for (size_t i = 0; i < a->loans.n; i++)
        borrowed_add(&r->loans, &a->loans.v[i]);
    r->desired = a->desired;
    r->actual = a->actual;
    r->notes = a->notes;
    r->guests = a->guests;
    a->desired = a->actual = (struct netstate){0};
    a->notes = (struct render_notes){0};
    a->guests = (struct guest_ports){0};
    r->aside = NULL;
    aside_free(a);
}

bool reconcile_update_actual(
    struct reconcile *r, const struct netstate *before, const struct netstate *after)
{
    assert(reconcile_is_still(r));
    if (!link_scope_replace(&r->actual, before, after))
        return false;
    for (const struct netif *l = after->links.v; l < VEC_END(&after->links); l++)
        *netstate_link(&r->actual, l->name) = *l; /* also the members that netif_same ignores */
    return true;
}

/* --- what is known ---------------------------------------------------------------------------- */

/* What is blocked may have a link under another name than its own. */
bool reconcile_is_still(const struct reconcile *r)
{
    return r->state == RS_IDLE && r->aside == NULL && reconcile_converged(r) &&
           r->plan.blocked.n == 0 && r->pause == NULL && !r->left && !r->settle_due &&
           !r->journal_stands && r->wake_at == TIME_NEVER;
}

const struct map *reconcile_incremental_objects(const struct reconcile *r)
{
    return r->aside != NULL ? &r->aside->objects : NULL;
}

const struct link_names *reconcile_names(const struct reconcile *r)
{
    return r->aside != NULL ? &r->aside->names : NULL;
}

const struct netstate *reconcile_desired(const struct reconcile *r)
{
    return r->aside != NULL ? &r->aside->desired : &r->desired;
}

const struct netstate *reconcile_actual(const struct reconcile *r)
{
    return r->aside != NULL ? &r->aside->actual : &r->actual;
}

const struct netstate *reconcile_actual_in_scope(const struct reconcile *r)
{
    return &r->actual;
}

const struct render_notes *reconcile_notes(const struct reconcile *r)
{
    return r->aside != NULL ? &r->aside->notes : &r->notes;
}
