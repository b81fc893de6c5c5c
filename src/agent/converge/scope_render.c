/* scope_render.c: see converge/scope_render.h. */
#include "agent/converge/scope_render.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/converge_inner.h"
#include "agent/converge/management.h"
#include "agent/converge/preflight_incoming.h"
#include "base/mem.h"
#include "intent/kinds/router.h"
#include "intent/scope.h"
#include "netcfg/kinds/port_firewall.h"
#include "rules/admission.h"

static void add_name(void *ctx, const char *name)
{
    link_names_add(ctx, name);
}

/* Every scope includes the management interface, which must not be cut off. */
static void add_management(
    const struct agent *a, const struct netstate *actual, struct link_names *names)
{
    const char *named = management_named(a), *now = management_current(a, actual);
    if (named)
        link_names_add(names, named);
    if (now)
        link_names_add(names, now);
}

/* Adds the saved values of these links, and the bridges to which the links may be restored. */
static void add_loans(const struct agent *a, const struct netstate *actual, struct scope_render *v)
{
    const struct borrowed *from = &a->converge->loans;
    for (size_t i = 0; i < from->n; i++)
        if (link_names_have(&v->names, from->v[i].link))
            borrowed_add(&v->loans, &from->v[i]);
    for (size_t i = 0; i < v->loans.n; i++)
        if (v->loans.v[i].attr == NA_MASTER)
            link_names_add(&v->names, v->loans.v[i].prior.s);
    link_scope_close(&v->names, actual, &a->converge->foreign_links, false);
}

static bool same_verdict(const struct verdict *x, const struct verdict *y)
{
    return x && y ? x->type == y->type && strcmp(x->reason.what, y->reason.what) == 0 : x == y;
}

/* Whether the scope's verdicts match those of the full intent. */
static bool verdicts_hold(
    const struct agent *a, const struct intent *part, const struct verdicts *judged)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(part, a->node, -1, &i));)
        if (!same_verdict(
                admission_verdict(judged, &o->id), admission_verdict(a->verdicts, &o->id)))
            return false;
    return true;
}

/* Whether a provisional object has lost its claim. Its switch may have to stay for its guests,
 * which need not be in the scope. */
static bool any_lost_provisional(const struct verdicts *judged)
{
    void *v;
    for (size_t i = 0; map_each(&judged->by_id, &i, NULL, NULL, &v);)
        if (((const struct verdict *)v)->lost_provisional)
            return true;
    return false;
}

/* Checks that the partial render has the same notes as the full one. A skipped object may own a
 * link of any name, so it forces a full render. */
static bool notes_hold(const struct agent *a, const struct scope_render *v)
{
    const struct render_notes *all = converge_notes(a), *was = &v->notes_before;
    size_t at = 0;
    for (size_t i = 0; i < all->n; i++) {
        const struct render_note *n = &all->v[i];
        if (!map_get(&v->objects, n->object.b, ID_BYTES))
            continue;
        if (n->outcome != RENDER_UNPLUGGED && n->outcome != RENDER_WAITING &&
            n->outcome != RENDER_PENDING && n->outcome != RENDER_DONE)
            return false;
        if (at == was->n || !ID_EQ(&was->v[at].object, &n->object) ||
            was->v[at].outcome != n->outcome || strcmp(was->v[at].reason.what, n->reason.what) != 0)
            return false;
        at++;
    }
    return at == was->n;
}

static bool has_notes_outside(const struct agent *a, const struct scope_render *v)
{
    const struct render_notes *all = converge_notes(a);
    for (size_t i = 0; i < all->n; i++)
        if (!map_get(&v->objects, all->v[i].object.b, ID_BYTES))
            return true;
    return false;
}

/* A skipped object keeps its links unchanged, so the intent no longer describes them. Returns
 * whether such a link outside the scope is attached to one inside. */
static bool has_leftovers(const struct agent *a, const struct scope_render *v)
{
    static const enum netattr below[] = {NA_MASTER, NA_PARENT};
    const struct netstate *actual = converge_last_actual(a);
    const struct netstate *desired = converge_desired(a);
    if (!has_notes_outside(a, v))
        return false;
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *l = &actual->links.v[i];
        for (size_t k = 0; l->ours && k < ARRAY_LEN(below); k++) {
            if (!link_names_have(&v->names, netif_name(l, below[k])) ||
                link_names_have(&v->names, l->name))
                continue;
            const struct netif *wanted = netstate_link(desired, l->name);
            if (!wanted || !netif_has(wanted, below[k]))
                return true;
        }
    }
    return false;
}

/* A scope is patched into the last render, so that must be applied, and the kernel unchanged. */
static enum render_reason node_limit(struct agent *a)
{
    const struct converge *g = a->converge;
    if (!a->founded)
        return FULL_MEMBERSHIP;
    if (agent_paused(a))
        return FULL_PAUSED;
    if (a->amended)
        return FULL_ROLLBACK;
    if (components_report(a, COND_AWAITS_MANAGER))
        return FULL_BOOT;
    if (incoming_preflights_refused(a))
        return FULL_NOT_ADMITTED;
    return g->fresh_actual && converge_is_quiet(a) && reconcile_is_still(g->reconcile) ? FULL_NONE
                                                                                       : FULL_BUSY;
}

static void add_objects(const struct agent *a, const struct intent *part, struct map *ret)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(part, a->node, -1, &i));)
        if (!schema_kinds[o->kind].is_managed)
            map_set(ret, o->id.b, sizeof(o->id.b), ret);
}

/* Whether the scope has a VNI, VLAN tag or address, which a foreign link may already use. */
static bool takes(const struct agent *a, const struct intent *part)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(part, a->node, -1, &i));)
        if (K_TUNNELS & 1u << o->kind || value_get(o->spec, "tag") ||
            value_get(o->spec, "address") || value_get(o->spec, "assigned"))
            return true;
    return false;
}

static void cut(struct agent *a, const struct intent *before, const struct intent *after,
    struct scope_render *v)
{
    const struct converge *g = a->converge;
    const struct netstate *actual = reconcile_actual(g->reconcile);
    add_management(a, actual, &v->names);
    intent_ifnames(before, a->node, add_name, &v->names);
    intent_ifnames(after, a->node, add_name, &v->names);
    link_scope_close(&v->names, actual, &g->foreign_links, takes(a, before) || takes(a, after));
    add_loans(a, actual, v);
    link_scope_cut(actual, &v->names, &v->actual);
    link_scope_cut(reconcile_desired(g->reconcile), &v->names, &v->desired);
    add_objects(a, before, &v->objects);
    add_objects(a, after, &v->objects);
}

static bool same_link(const struct netstate *a, const struct netstate *b, const char *name)
{
    const struct netif *x = netstate_link(a, name), *y = netstate_link(b, name);
    return x && y ? netif_same(x, y) : x == y;
}

/* The scope has the bridge of a routed or firewalled overlay without its other ports, so the change
 * must leave the bridge and its MTU unchanged. */
static bool tenant_bridges_stay(const struct intent *part, const struct scope_render *v)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(part, KIND_OVERLAY, &i));)
        if ((overlay_is_routed(o) || value_get(o->spec, "firewall")) &&
            !(same_link(&v->before, &v->desired, o->name) &&
                same_link(&v->before, &v->after, o->name)))
            return false;
    return true;
}

/* Extends the scope to all changed rows: a firewall's members have names that belong to no
 * object. */
static bool cut_changed_rows(const struct agent *a, struct scope_render *v)
{
    const struct reconcile *r = a->converge->reconcile;
    size_t n = v->names.n;
    if (!link_scope_extend(&v->names, &v->before, &v->after))
        return false;
    if (v->names.n == n)
        return true;
    netstate_done(&v->actual);
    netstate_done(&v->desired);
    link_scope_cut(reconcile_actual(r), &v->names, &v->actual);
    link_scope_cut(reconcile_desired(r), &v->names, &v->desired);
    return true;
}

/* Patches the difference between the two renders into the scope's desired state. */
static enum render_reason patch(
    const struct agent *a, const struct intent *after, struct scope_render *v)
{
    const struct netstate *whole = converge_desired(a);
    if (!link_scope_leaves_host_rows(whole, &v->before, &v->after) ||
        !firewalls_fit_scope(whole, &v->before, &v->after) || !tenant_bridges_stay(after, v))
        return FULL_SHARED_STATE;
    link_scope_drop_host_rows(&v->before);
    link_scope_drop_host_rows(&v->after);
    bool fits = notes_hold(a, v) && cut_changed_rows(a, v) &&
                link_scope_replace(&v->desired, &v->before, &v->after);
    return fits ? FULL_NONE : FULL_SCOPE_MISMATCH;
}

enum render_reason scope_render_open(struct agent *a, const struct intent *before,
    const struct ledger *held, const struct intent *after, const struct ledger *holds,
    bool accepted, struct scope_render *ret)
{
    struct verdicts was;
    *ret = (struct scope_render){0};
    enum render_reason reason = node_limit(a);
    if (reason)
        return reason;
    admission_judge(before, held, a->node, &was);
    admission_judge(after, holds, a->node, &ret->verdicts);
    bool incremental = verdicts_hold(a, before, &was) && !any_lost_provisional(&ret->verdicts);
    if (incremental)
        cut(a, before, after, ret);
    incremental = incremental && !has_leftovers(a, ret);
    if (incremental && accepted)
        incoming_preflight_scope(a, after, &ret->verdicts, &ret->actual);
    incremental = incremental && !incoming_preflights_refused(a);
    if (incremental) {
        converge_render_scope(
            a, before, held, &was, &ret->actual, &ret->before, &ret->notes_before);
        converge_render_scope(
            a, after, holds, &ret->verdicts, &ret->actual, &ret->after, &ret->notes_after);
    }
    admission_done(&was);
    return incremental ? patch(a, after, ret) : FULL_NOT_ADMITTED;
}

void scope_render_done(struct scope_render *v)
{
    link_names_done(&v->names);
    netstate_done(&v->actual);
    netstate_done(&v->desired);
    netstate_done(&v->before);
    netstate_done(&v->after);
    render_notes_done(&v->notes_before);
    render_notes_done(&v->notes_after);
    borrowed_done(&v->loans);
    map_done(&v->objects);
    admission_done(&v->verdicts);
}
