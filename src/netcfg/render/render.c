/* render.c: the intent of one node as the state that its kernel is to have.
 *
 * Kinds come in the order of admission, so that a link is there before what stands on it. What
 * follows from several objects (the uplink of a switch is another object's link, a bridge's mtu its
 * ports') is collected before and after. Each kind has its file: kind_<kind>.c. */
#include "netcfg/render/render.h"
#include "netcfg/host/address_order.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/assign.h"
#include "netcfg/kinds/guest_steering.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/port_existing.h"
#include "netcfg/kinds/port_guard.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/render/host_forwarding.h"
#include "netcfg/render/router_failover.h"
#include "netcfg/rows/row.h"
#include "netcfg/shared/shared.h"

bool render_notes_equal(const struct render_notes *a, const struct render_notes *b)
{
    if (a->n != b->n)
        return false;
    for (size_t i = 0; i < a->n; i++) {
        if (!ID_EQ(&a->v[i].object, &b->v[i].object) || a->v[i].outcome != b->v[i].outcome ||
            strcmp(a->v[i].reason.what, b->v[i].reason.what) != 0 ||
            strcmp(a->v[i].reason.why, b->v[i].reason.why) != 0)
            return false;
    }
    return true;
}

void render_notes_done(struct render_notes *n)
{
    free(n->v);
    *n = (struct render_notes){0};
}

bool render_is_replay(const struct renderer *r)
{
    return r->host->scope != NULL && r->host->scope->as_rendered != NULL;
}

bool render_replay_wait(struct renderer *r, const struct object *o)
{
    const struct render_notes *all = r->host->scope->as_rendered;
    for (const struct render_note *n = all->v; n < VEC_END(all); n++)
        if (ID_EQ(&n->object, &o->id) && (n->pair || n->awaits_exit)) {
            VEC_PUSH(r->notes, *n);
            return true;
        }
    return false;
}

bool render_has_networks(const struct renderer *r)
{
    return r->host->scope == NULL || r->host->scope->has_tenants;
}

void render_overlay_device(const object_id *overlay, char ret_name[IFNAME_BYTES])
{
    ifname_of_overlay(overlay, ret_name);
}

/* Whether the object may stand; a note with the verdict's reason otherwise. */
static bool admitted(struct renderer *r, const struct object *o)
{
    static const enum render_outcome outcomes[] = {
        [VERDICT_BLOCKED] = RENDER_BLOCKED,
        [VERDICT_CONFLICTED] = RENDER_CONFLICTED,
        [VERDICT_PENDING] = RENDER_PENDING,
    };
    const struct verdict *v = r->v != NULL ? admission_verdict(r->v, &o->id) : NULL;
    if (v == NULL || v->type == VERDICT_ADMITTED)
        return true;
    struct render_note n = {.object = o->id, .outcome = outcomes[v->type], .reason = v->reason};
    VEC_PUSH(r->notes, n);
    return false;
}

/* Whether the live host lets it be; a note otherwise. */
static bool welcome(struct renderer *r, const struct object *o)
{
    const struct err *refusal = render_refusal(r, o);
    if (refusal == NULL)
        return true;
    struct render_note n = {.object = o->id, .outcome = RENDER_BLOCKED, .reason = *refusal};
    VEC_PUSH(r->notes, n);
    return false;
}

/* What ran before it was granted, and lost: it is taken down, unless a VM hangs on it. */
static bool goes(const struct renderer *r, const struct object *o)
{
    const struct verdict *v = r->v != NULL ? admission_verdict(r->v, &o->id) : NULL;
    if (o->kind == KIND_PORT && object_value(o, "switch", r->host->node) != NULL)
        return false; /* also when it had to leave its bridge, a VM may have it open */
    return v != NULL && v->lost_provisional && !render_carries_port(r, &o->id);
}

static void render_kind(struct renderer *r, enum kind k, bool late)
{
    const struct kind_netcfg *kind = netcfg_of(k);
    const struct object *o;
    for (unsigned depth = 0, deepest = 0; depth <= deepest; depth++) {
        for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, (int)k, &i)) != NULL;) {
            unsigned its = kind->depth != NULL ? kind->depth(r, o) : 0;
            deepest = its > deepest ? its : deepest;
            if (its != depth || (kind->is_late != NULL && kind->is_late(r, o) != late))
                continue;
            bool allowed = admitted(r, o) && welcome(r, o) && !render_boot_waits(r, o, o);
            if ((!allowed || !render_object(r, o)) && !goes(r, o))
                render_preserve(r, o);
        }
    }
}

/* A link is there before what stands on it. */
static void render_kinds(struct renderer *r)
{
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        if (netcfg_of(k) != NULL)
            render_kind(r, k, false);
        for (enum kind before = 0; before < k; before++) {
            const struct kind_netcfg *late = netcfg_of(before);
            if (late != NULL && late->is_late != NULL && late->below == k)
                render_kind(r, before, true);
        }
    }
}

static void leads_free(void *list)
{
    value_free(list);
}

void render_on(const struct intent *in, const struct ledger *l, const struct verdicts *v,
    const struct render_host *host, struct netstate *ret_desired, struct render_notes *ret_notes)
{
    struct netstate out = {0};
    struct render_notes notes = {0};
    struct renderer r = {.in = in, .l = l, .v = v, .host = host, .out = &out, .notes = &notes};
    struct shared shared = {0};
    if (host->scope == NULL) /* no change of a shared object has a scope */
        shared_compare(in, host, &shared);
    r.shared = host->scope == NULL ? &shared : host->shared;
    render_uplinks(&r);
    render_memberships(&r);
    render_boot_preserve(&r);
    render_check_attachments(&r);
    render_lease_mtus(&r);
    render_locate_guests(&r);
    render_kinds(&r);
    render_switch_networks(&r);
    render_routers(&r);
    render_late_uplinks(&r);
    render_boot(&r);
    render_attachments(&r);
    render_other_guest_links(&r);
    render_port_guards(&r);
    render_exits(&r);
    render_wireguard(&r);
    render_hostrows(&r);
    render_replaced_rows(&r);
    render_leases(&r);
    render_router_failover(&r);
    render_mtus(&r);
    render_bridges(&r);
    render_adopted(&r);
    render_macs(&r);
    render_shared_attributes(&r);
    render_multicast(&r);
    netstate_sort(&out);
    render_taken(&r);
    /* Two objects may ask for the same: a VLAN, and the switch with the addresses of its uplink. */
    rows_drop_duplicates(&out, ROW_ADDR);
    rows_drop_duplicates(&out, ROW_ENTRY);
    rows_drop_duplicates(&out, ROW_ROUTE);
    rows_drop_duplicates(&out, ROW_RULE);
    rows_drop_duplicates(&out, ROW_FORWARDING);
    rows_drop_duplicates(&out, ROW_WIREGUARD);
    rows_drop_duplicates(&out, ROW_FDB); /* nodes at two sites may have the same address */
    address_order_apply(&out, host->ranked);
    render_host_forwarding(&r);
    render_router_filter(&r);
    render_switch_filters(&r);
    render_guest_steering(&r);
    render_filter(&r);
    netstate_sort(&out);
    rows_drop_duplicates(&out, ROW_FILTER);
    rows_drop_duplicates(&out, ROW_ELEMENT);
    shared_done(&shared);
    netstate_done(&r.replaced);
    free(r.leased.v);
    assigner_free(r.assigner);
    map_done(&r.links);
    map_done_with(&r.guests, free);
    map_done_with(&r.uplinks, free);
    map_done_with(&r.leads, leads_free);
    *ret_desired = out;
    *ret_notes = notes;
}

void render(const struct intent *in, const struct ledger *l, const struct verdicts *v,
    const char *node, const cluster_id *cluster, const struct kernel_features *features,
    const struct netstate *actual, struct netstate *ret_desired, struct render_notes *ret_notes)
{
    const struct render_host host = {
        .node = node, .cluster = cluster, .features = features, .actual = actual};
    render_on(in, l, v, &host, ret_desired, ret_notes);
}
