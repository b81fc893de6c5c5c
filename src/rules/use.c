/* use.c: who loses something by a change: isolated by a deletion, touched by an edit,
 * moved to another address.
 *
 * Warnings, one per operation over all its nodes: they list who is affected and need --yes. What
 * the same change deletes or connects elsewhere is not listed. */
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router.h"
#include "intent/kinds/uplinks.h"
#include "rules/kind.h"
#include "schema/annotation.h"

/* Deepest: VLAN, overlay, switch on the overlay, port. */
enum { USE_DEPTH_MAX = 4 };

static void gather_users(struct rules *r, const char *name, unsigned depth)
{
    for (const struct user *u = NULL; (u = site_user(rules_site(r, AFTER), name, u));) {
        rules_gather(r, u->by);
        if (schema_kinds[u->by->kind].is_interface && u->by->kind != KIND_PORT &&
            depth < USE_DEPTH_MAX)
            gather_users(r, u->by->name, depth + 1);
    }
}

static bool on_node(const struct rules *r, enum state state, const struct object *o)
{
    return o && intent_on_node(r->intents[state], o, r->node);
}

void rule_isolates(struct rules *r)
{
    const struct object *before = r->s->before, *after = r->s->after;
    if (!on_node(r, BEFORE, before))
        return;
    if (on_node(r, AFTER, after) && ifname_same(before->name, after->name))
        return;
    /* An adopted bridge or bond stays, with what hangs on it. */
    if ((before->kind == KIND_SWITCH || before->kind == KIND_BOND) &&
        object_bool(before, "adopt", r->node))
        return;
    /* Another object of this change takes the place, and who refers to the name is served. */
    if (site_maker(rules_site(r, AFTER), before->name))
        return;
    gather_users(r, before->name, 1);
}

/* "switch br0, overlay blue, VM web1, VM db1" */
static const char *affected(const struct rules *r, const struct gather *g, struct words *l)
{
    struct map listed = MAP_INIT; /* a VM may have several ports */
    for (size_t i = 0; i < g->objects.n; i++) {
        const struct object *o = g->objects.v[i];
        char vm[OBJECT_TITLE];
        if (o->kind != KIND_PORT) {
            words_add(l, TITLE_OF(o));
            continue;
        }
        snprintf(vm, sizeof(vm), "VM %s", rules_vm(r, o));
        if (r->opt && r->opt->vm_affected)
            r->opt->vm_affected(r->opt->vm_ctx, o);
        if (!map_get(&listed, vm, strlen(vm)))
            words_add(l, vm);
        map_set(&listed, vm, strlen(vm), l);
    }
    map_done(&listed);
    return words_text(l);
}

static const char *nodes_text(const struct gather *g, struct words *l)
{
    for (size_t i = 0; i < g->nodes.n; i++)
        words_add(l, g->nodes.v[i]);
    return words_text(l);
}

/* Only for a single object: with several, the warning would remain. */
static struct value *reconnect(const struct rules *r, const struct gather *g)
{
    const struct object *o = g->objects.v[0];
    const char *field = rules_connected_by(o, g->nodes.v[0]);
    if (!field || g->objects.n > 1 || uplinks_count(o, g->nodes.v[0]) > 1)
        return NULL;
    return action_set("reconnect", OTHER(r, o), field, action_input("NAME"));
}

/* A plan lists the VMs too, so a client that shows them may leave such a warning out. */
static void mark_if_only_vms(const struct gather *g, struct err *warning)
{
    for (size_t i = 0; i < g->objects.n; i++)
        if (g->objects.v[i]->kind != KIND_PORT)
            return;
    err_detail(warning, "affects-vms");
}

void tell_isolates(struct rules *r, const struct gather *g)
{
    struct words who = {0}, where = {0};
    const char *verb = !g->s->after ? "deleting" : "moving";
    struct err *warning = rule_warn(r, "", ERR_IN_USE,
        what("%s %s isolates %s", verb, TITLE_OF(g->s->before), affected(r, g, &who)),
        why("they are connected through %s on %s", g->s->before->name, nodes_text(g, &where)),
        offer(fix("connect them elsewhere first, or accept the loss of connectivity"),
            reconnect(r, g), action_repeat("yes")));
    mark_if_only_vms(g, warning);
}

/* --- edits under running VMs --- */

/* What the guests of a switch do not notice: how the host keeps its tables, and its own addresses.
 */
static bool is_unnoticed(const struct field *f)
{
    static const char *const names[] = {"ageing_s", "mac_table_max", "limit", "ttl", "tos",
        "address", "address_pool", "subnet", "assigned", "assigned_subnet", "assigned_gateway",
        "assigned_public", "peer", "gateway", "gateway6", "onlink", "forwarding", "dhcp", "cpu",
        "batch", "ring", "spin_us", "flood_pps", "forwards", "static_leases", "lease_s",
        "leases_per_port", "nat_interfaces", "reach_nodes"};
    for (size_t i = 0; i < ARRAY_LEN(names); i++)
        if (strcmp(f->name, names[i]) == 0)
            return true;
    return false;
}

/* The fields that guests notice and whose value on some node differs; node NULL: on any. */
static bool fields_changed(const struct rules *r, const char *node, struct words *ret_fields)
{
    const struct object *before = r->s->before, *after = r->s->after;
    const struct kind_info *kind = &schema_kinds[after->kind];
    bool any = false;
    for (const struct field *f = kind->fields; f->name; f++) {
        bool is_guests = strstr(f->name, "subnet") &&
                         (overlay_is_routed(after) || switch_has_subnet(before));
        if (field_is_annotation(f) || (is_unnoticed(f) && !is_guests))
            continue;
        if (node ? value_equal(schema_value(kind, before->spec, f->name, node),
                       schema_value(kind, after->spec, f->name, node))
                 : value_equal(value_get(before->spec, f->name), value_get(after->spec, f->name)))
            continue;
        any = true;
        if (ret_fields)
            words_add(ret_fields, f->name);
    }
    return any;
}

static void gather_attached(struct rules *r, const char *name)
{
    for (const struct user *u = NULL; (u = site_user(rules_site(r, AFTER), name, u));) {
        if (u->by->kind == KIND_PORT && intent_get(r->intents[BEFORE], &u->by->id))
            rules_gather(r, u->by);
    }
}

static void gather_attached_to_vales(struct rules *r, const char *overlay)
{
    for (const struct user *u = NULL; (u = site_user(rules_site(r, AFTER), overlay, u));)
        if (u->by->kind == KIND_VALE)
            gather_attached(r, u->by->name);
}

void rule_touches_vms(struct rules *r)
{
    const struct object *before = r->s->before, *after = r->s->after;
    if (!on_node(r, BEFORE, before) || !on_node(r, AFTER, after) ||
        !fields_changed(r, r->node, NULL))
        return;
    gather_attached(r, after->name);
    gather_attached_to_vales(r, after->name);
    /* What is attached to the overlay that leads out of a switch hangs on the switch. */
    const char *uplink = after->kind == KIND_SWITCH ? object_text(after, "uplink", r->node) : NULL;
    const struct object *maker = uplink ? site_maker(rules_site(r, AFTER), uplink) : NULL;
    if (maker && rules_carries(maker->kind, KIND_PORT))
        gather_attached(r, maker->name);
}

void tell_touches_vms(struct rules *r, const struct gather *g)
{
    struct words who = {0}, where = {0}, fields = {0};
    fields_changed(r, NULL, &fields);
    struct err *warning = rule_warn(r, "", ERR_IN_USE,
        what("changing %s affects %s", TITLE_OF(r->o), affected(r, g, &who)),
        why("guests are attached on %s; changed fields: %s", nodes_text(g, &where),
            words_text(&fields)),
        offer(fix("review the plan before you accept the change"), action_repeat("yes")));
    mark_if_only_vms(g, warning);
}

/* --- tunnels over a VLAN or NIC whose address changes --- */

/* A given address counts as known while it is one of what carries the end. */
static bool end_is_known(const struct rules *r, const struct object *overlay)
{
    struct ends ends;
    bool known = true;
    ends_of_node(r->intents[AFTER], overlay, r->node, &ends);
    for (size_t i = 0; i < ends.n; i++)
        known = known && ends.v[i].net.ip.family != 0;
    ends_done(&ends);
    return known;
}

/* Overlays with an end here that moves, and that has an address after it or none. */
static void gather_ends(struct rules *r, bool known)
{
    const struct user *u = NULL;
    while ((u = site_user(rules_site(r, AFTER), r->s->before->name, u))) {
        if (u->by->kind == KIND_OVERLAY && !rules_subject(r, &u->by->id) &&
            ends_move(r->intents[BEFORE], r->intents[AFTER], &u->by->id, r->node) &&
            end_is_known(r, u->by) == known)
            rules_gather(r, u->by);
    }
}

void rule_moves_ends(struct rules *r)
{
    if (on_node(r, BEFORE, r->s->before) && on_node(r, AFTER, r->s->after))
        gather_ends(r, true);
}

void tell_moves_ends(struct rules *r, const struct gather *g)
{
    struct words who = {0}, where = {0};
    rule_warn(r, "/spec/address", ERR_IN_USE,
        what("changing %s moves the endpoints of %s", TITLE_OF(r->o), affected(r, g, &who)),
        why("the VTEP address on %s changes, so external VTEPs must be reconfigured",
            nodes_text(g, &where)),
        offer(fix("keep the old address as the first one, or accept the new VTEP address"),
            action_repeat("yes")));
}

/* A VLAN that goes isolates what stands on it; a NIC stays, and only its settings go. */
void rule_loses_ends(struct rules *r)
{
    const struct object *was = r->s->before;
    if (on_node(r, BEFORE, was) && (was->kind == KIND_NIC || on_node(r, AFTER, r->s->after)))
        gather_ends(r, false);
}

void tell_loses_ends(struct rules *r, const struct gather *g)
{
    struct words who = {0}, where = {0};
    const struct object *was = g->s->before;
    rule_warn(r, g->s->after ? "/spec/address" : "", ERR_IN_USE,
        what("the endpoints of %s lose their address on %s", affected(r, g, &who), TITLE_OF(was)),
        why("the VTEP address is removed from %s, so tunnel packets no longer arrive there",
            nodes_text(g, &where)),
        offer(
            fix("keep a static address on %s for the overlay, or accept the outage", TITLE_OF(was)),
            action_repeat("yes")));
}
