/* failover.c: applies a router's new targets or exit node between the slices of a long plan.
 *
 * The reconciler runs one plan at a time, and another tenant's may take seconds. So the router's
 * scope is rendered beside it, and the rows of the router's own links go to the kernel at once.
 * They need no undo journal, because they follow from no change of the configuration. A full render
 * comes after the plan: it adds what was left out here, and repairs what has failed. */
#include <stdlib.h>

#include "agent/cluster/confirmation.h"
#include "agent/converge/converge_inner.h"
#include "agent/converge/scope_render.h"
#include "base/mem.h"
#include "intent/scope.h"

static bool is_router(const struct agent *a, const object_id *id)
{
    const struct object *o = intent_get(a->intent, id);
    return o && o->kind == KIND_ROUTER;
}

void failover_note(struct agent *a, const object_id *object, enum render_reason reason)
{
    if (is_router(a, object))
        free(map_set(
            &a->converge->failovers, object->b, ID_BYTES, mem_dup(&reason, sizeof(reason))));
}

void failover_note_edit(struct agent *a, const struct object *o)
{
    if (o->kind == KIND_ROUTER)
        map_set(&a->converge->edited, o->id.b, ID_BYTES, a);
}

void failover_forget(struct agent *a)
{
    map_done_with(&a->converge->failovers, free);
    map_done(&a->converge->edited);
    a->converge->failovers = a->converge->edited = MAP_INIT;
}

/* An edit must not take effect before the rest of its plan, such as a forward before its firewall.
 */
static bool has_edits(const struct agent *a, const struct change_scope *scope)
{
    const void *id;
    for (size_t i = 0; map_each(&a->converge->edited, &i, &id, NULL, NULL);)
        if (map_get(&scope->ids, id, ID_BYTES))
            return true;
    return false;
}

static bool is_failover_row(enum row_kind k)
{
    return k == ROW_ADDR || k == ROW_ROUTE || k == ROW_NEIGH || k == ROW_ELEMENT;
}

/* Takes the operations on routers' links from `all`. ret is empty if such a link is not complete.
 */
static void select_operations(
    const struct agent *a, const struct netstate *desired, const struct plan *all, struct plan *ret)
{
    for (const struct kop *op = all->v; op < VEC_END(all); op++) {
        const struct netif *l = netstate_link(desired, kop_link(op));
        if (!l || !is_router(a, &l->owner))
            continue;
        if (!kop_is_row(op)) {
            plan_done(ret);
            *ret = (struct plan){0};
            return;
        }
        if (is_failover_row(kop_row_kind(op)))
            plan_add_copy(ret, op);
    }
}

static void apply(struct agent *a, const struct plan *p, const struct netstate *actual)
{
    struct kop_result *results = mem_alloc(p->n * sizeof(*results));
    bool is_known = converge_apply(a, p, results) == 0;
    for (size_t i = 0; is_known && a->kernel->ops->announce && i < p->n; i++) {
        const struct netif *l = netstate_link(actual, kop_link(&p->v[i]));
        if (p->v[i].type == KOP_ADDR_ADD && results[i].code == 0 && l)
            a->kernel->ops->announce(a->kernel, l, &p->v[i].addr.prefix.ip);
    }
    free(results);
}

static void apply_scope(struct agent *a, const struct scope_render *v, enum render_reason reason)
{
    struct netstate actual = {0};
    struct plan all = {0}, own = {0};
    bool has_more = false;
    if (converge_look(a, &v->names, &actual, &has_more) == 0) {
        plan_make(&v->desired, &actual, &v->loans, &all);
        select_operations(a, &v->desired, &all, &own);
    }
    if (own.n > 0)
        apply(a, &own, &actual);
    if (own.n > 0 || has_more)
        converge_look_again(a, reason);
    plan_done(&own);
    plan_done(&all);
    netstate_done(&actual);
}

/* false: the scope does not match the desired state. */
static bool fail_over_in_scope(
    struct agent *a, const struct change_scope *scope, enum render_reason reason)
{
    struct intent *part = intent_of_scope(a->intent, scope);
    struct verdicts verdicts;
    struct scope_render v;
    admission_judge(part, a->ledger, a->node, &verdicts);
    const struct scope_sides sides = {
        part, part, a->ledger, a->ledger, &verdicts, &verdicts, scope->has_tenants};
    const bool matches = scope_render_during_plan(a, &sides, &v);
    if (matches)
        apply_scope(a, &v, reason);
    scope_render_done(&v);
    admission_done(&verdicts);
    intent_free(part);
    return matches;
}

/* For a router without a scope: takes its links from a render of all objects. */
static void fail_over_in_whole(struct agent *a, const object_id *router, enum render_reason reason)
{
    const struct netstate *actual = converge_last_actual(a);
    struct netstate desired = {0};
    struct render_notes notes = {0};
    struct scope_render v = {0};
    converge_render(a, a->intent, a->ledger, a->verdicts, actual, &desired, &notes);
    for (const struct netif *l = desired.links.v; l < VEC_END(&desired.links); l++)
        if (ID_EQ(&l->owner, router))
            link_names_add(&v.names, l->name);
    link_scope_close(&v.names, actual, &a->converge->foreign_links, false);
    link_scope_cut(&desired, &v.names, &v.desired);
    apply_scope(a, &v, reason);
    scope_render_done(&v);
    render_notes_done(&notes);
    netstate_done(&desired);
}

bool failover_work(struct agent *a)
{
    const struct scope_request q = {a->intent, a->ledger, a->node, SCOPE_FOR_RENDER};
    struct change_scope scope = {0};
    const void *key;
    if (!map_each(&a->converge->failovers, &(size_t){0}, &key, NULL, NULL) ||
        confirmations_defer_rendering(a) || agent_paused(a))
        return false;
    const object_id id = *(const object_id *)key;
    enum render_reason *reason = map_remove(&a->converge->failovers, id.b, ID_BYTES);
    bool is_done = object_scope_find(&q, NULL, &id, &scope) == SCOPE_FOUND &&
                   (has_edits(a, &scope) || fail_over_in_scope(a, &scope, *reason));
    if (!is_done && a->converge->edited.n == 0)
        fail_over_in_whole(a, &id, *reason);
    change_scope_done(&scope);
    free(reason);
    return true;
}
