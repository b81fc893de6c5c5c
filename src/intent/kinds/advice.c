/* advice.c: see advice.h. */
#include "intent/kinds/advice.h"

#include "intent/ifname.h"
#include "intent/words.h"

/* One document for the object `by`: it may be the underlay of several endpoints. */
static struct value *addresses_of(
    const struct intent *in, const struct object *by, const struct end *const *ends, size_t n)
{
    struct value *addresses = value_map();
    for (size_t i = 0; i < n; i++)
        if (end_carrier(in, ends[i]) == by)
            value_set(addresses, ends[i]->node, action_input("ADDRESS/LENGTH"));
    return action_set("address-endpoint", TARGET_OF(in, by), "address", addresses);
}

struct value *advice_endpoint_addresses(
    const struct intent *in, const struct end *const *ends, size_t n)
{
    struct value *all = NULL;
    for (size_t i = 0; i < n; i++) {
        const struct end *e = ends[i];
        const struct object *by = end_carrier(in, e);
        bool seen = false, dhcp = by && object_is(by, "dhcp", e->node);
        if ((!by && e->on_vlan) || (dhcp && !nodes_is_local(&by->nodes))) {
            value_free(all);
            return NULL;
        }
        for (size_t k = 0; by && k < i; k++)
            seen |= end_carrier(in, ends[k]) == by;
        if (seen)
            continue;
        struct value *one;
        if (by && schema_kinds[by->kind].is_interface)
            one = addresses_of(in, by, ends, n);
        else
            one = action_field(action_document("address-endpoint", "set", KIND_NIC,
                                   by ? by->name : e->under, e->node),
                "address", action_input("ADDRESS/LENGTH"));
        /* An interface cannot have both a static address and DHCP. */
        all = action_then(all, dhcp ? action_field(one, "dhcp", NULL) : one);
    }
    return all;
}

enum { LOWER_LINKS_MAX = 4 }; /* a switch on stacked VLANs on a NIC; also ends a loop */

static struct value *raise_link_mtu(const struct intent *in, struct end e, unsigned mtu)
{
    for (int depth = 0; e.under && strcmp(e.under, "lo") != 0 && depth < LOWER_LINKS_MAX; depth++) {
        const struct object *by = intent_find(in, KIND_VLAN, e.under, e.node, NULL);
        e.on_vlan = by != NULL;
        by = end_carrier(in, &e);
        if (!by || by->kind == KIND_NIC)
            return action_field(action_document("raise-endpoint-mtu", "set", KIND_NIC,
                                    by ? by->name : e.under, e.node),
                "mtu", value_int(mtu));
        uint64_t own = object_uint(by, "mtu", e.node);
        if (by->kind == KIND_BOND && own < mtu)
            return action_set("raise-endpoint-mtu", TARGET_OF(in, by), "mtu", value_int(mtu));
        if ((by->kind != KIND_VLAN && by->kind != KIND_SWITCH) || (own && own < mtu))
            return NULL;
        e.under = object_text(by, by->kind == KIND_VLAN ? "parent" : "uplink", e.node);
    }
    return NULL;
}

struct value *advice_underlay_mtu(
    const struct intent *in, const struct object *overlay, const char *node, unsigned mtu)
{
    struct ends ends;
    ends_of_node(in, overlay, node, &ends);
    struct value *action = ends.n && mtu <= UINT16_MAX ? raise_link_mtu(in, ends.v[0], mtu) : NULL;
    ends_done(&ends);
    return action;
}

/* A mesh has one VLAN or underlay for all its ends, each at the first static address there. */
static bool make_mesh(struct object *o)
{
    const struct value *ends = value_get(o->spec, "endpoints");
    const char *vlan = NULL;
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *own = value_get_text(ends->v[i], "vlan");
        own = own ? own : value_get_text(o->spec, "vlan");
        if (value_get(ends->v[i], "address") || (i > 0 && (!own != !vlan)) ||
            (own && vlan && !ifname_same(own, vlan)))
            return false;
        vlan = own;
    }
    if (vlan)
        value_set(o->spec, "vlan", value_text(vlan));
    value_set(o->spec, "endpoints", NULL);
    return true;
}

struct value *advice_mesh(const struct object *overlay, bool keep_vni)
{
    struct object *mesh = object_clone(overlay);
    if (!keep_vni)
        value_set(mesh->spec, "vni", NULL);
    struct value *action = make_mesh(mesh) ? action_create("create-mesh", mesh) : NULL;
    object_free(mesh);
    return action;
}

struct value *advice_vni_range(const struct intent *in, const char *pool)
{
    size_t i = 0;
    const struct object *cluster = intent_each(in, KIND_CLUSTER, &i);
    if (!pool)
        return action_set("set-vni-range", cluster, "vni_range", action_input("FIRST-LAST"));
    return action_set_on("set-vni-pool", cluster, "vni_pools", pool, action_input("FIRST-LAST"));
}
