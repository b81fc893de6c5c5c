/* import_bridge.c: the uplinks of an imported bridge, and their VLANs. */
#include <string.h>

#include "netcfg/host/adopt.h"
#include "netcfg/host/import_parts.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/shared/shared.h"

/* A NIC that a port object attaches stays a port. */
static struct value *uplinks_of(const struct importer *im, const struct netif *bridge)
{
    struct value *all = adopt_uplinks(im->s, bridge), *list = value_list();
    for (size_t i = 0; i < all->n; i++)
        if (!intent_find(im->host->intent, KIND_PORT, all->v[i]->s, im->host->node, NULL))
            value_add(list, value_clone(all->v[i]));
    value_free(all);
    return list;
}

static void set_uplinks(struct value *spec, const struct value *list)
{
    value_set(spec, "uplink", list->n == 0 ? NULL : value_clone(list->n == 1 ? list->v[0] : list));
}

static bool is_tagged(const struct netvlan *v)
{
    return !v->untagged && !v->pvid;
}

/* NULL: it has none. */
static struct value *tagged_vlans(const struct netstate *s, const char *uplink)
{
    struct value *list = NULL;
    unsigned first = 0;
    ROWS_OF_LINK(s->vlans, i, uplink)
    {
        const struct netvlan *v = &s->vlans.v[i];
        if (!is_tagged(v))
            continue;
        first = first != 0 ? first : v->vid;
        if (i + 1 < s->vlans.n && strcmp(v[1].link, v->link) == 0 && is_tagged(&v[1]) &&
            v[1].vid == v->vid + 1)
            continue;
        list = list != NULL ? list : value_list();
        value_add(list, first == v->vid ? value_int(first) : value_printf("%u-%u", first, v->vid));
        first = 0;
    }
    return list;
}

static void import_tagged_vlans(struct importer *im, const struct netif *bridge,
    const struct value *uplinks, struct value *spec)
{
    struct value *first = tagged_vlans(im->s, uplinks->v[0]->s);
    bool same = true;
    for (size_t i = 1; i < uplinks->n; i++) {
        struct value *other = tagged_vlans(im->s, uplinks->v[i]->s);
        same &= value_equal(first, other);
        value_free(other);
    }
    if (same) {
        value_set(spec, "uplink_vlans", first);
        return;
    }
    value_free(first);
    import_omit(im, bridge->name, what("the tagged VLANs of the uplinks of %s", bridge->name),
        "they differ, and a switch has the same VLANs on all its uplinks");
}

/* Reports what differs from a single native VLAN, which is that of the spec. */
static void omit_untagged_vlans(struct importer *im, const char *uplink, const struct value *spec)
{
    const char *reason =
        "a switch has one native VLAN, which is untagged in both directions on all uplinks";
    int64_t native = value_get_int(spec, "native_vlan", NATIVE_VLAN_DEFAULT);
    ROWS_OF_LINK(im->s->vlans, i, uplink)
    {
        const struct netvlan *v = &im->s->vlans.v[i];
        if (!is_tagged(v) && (v->vid != native || !v->pvid || !v->untagged))
            import_omit(im, uplink, what("untagged VLAN %u of %s", v->vid, uplink), reason);
    }
    if (native != NATIVE_VLAN_NONE && uplink_native_vlan(im->s, uplink) == NATIVE_VLAN_NONE)
        import_omit(im, uplink, what("the lack of a native VLAN on %s", uplink), reason);
}

const struct netif *import_uplinks(
    struct importer *im, const struct netif *bridge, struct value *spec)
{
    struct value *uplinks = uplinks_of(im, bridge);
    const struct netif *first = uplinks->n > 0 ? netstate_link(im->s, uplinks->v[0]->s) : NULL;
    set_uplinks(spec, uplinks);
    adopt_native_vlan(im->s, bridge, uplinks, spec);
    if (first != NULL && netif_uint(bridge, NA_BR_VLAN_FILTERING) != 0) {
        import_tagged_vlans(im, bridge, uplinks, spec);
        for (size_t i = 0; i < uplinks->n; i++)
            omit_untagged_vlans(im, uplinks->v[i]->s, spec);
    }
    value_free(uplinks);
    return first;
}

/* Such uplinks were in the bridge when the object was created, and are no difference. */
static void add_unlisted_uplinks(
    struct importer *im, const struct netif *bridge, const struct object *o, struct value *spec)
{
    const struct shared_state *x = shared_state_of(
        shared_find(im->host->shared, &o->id), FORM_PORTS);
    const struct value *own = schema_value(&schema_kinds[o->kind], spec, "uplink", im->host->node);
    if (x == NULL || x->ignored == NULL || own == NULL ||
        (own->type == VALUE_TEXT &&
            intent_find(im->host->intent, KIND_OVERLAY, own->s, im->host->node, NULL)))
        return;
    struct value *present = uplinks_of(im, bridge);
    struct value *list = own->type == VALUE_LIST ? value_clone(own) : value_list();
    if (own->type == VALUE_TEXT)
        value_add(list, value_clone(own));
    size_t listed = list->n;
    for (size_t i = 0; i < present->n; i++)
        for (size_t k = 0; k < x->ignored->n; k++)
            if (value_equal(present->v[i], x->ignored->v[k]))
                value_add(list, value_clone(present->v[i]));
    if (list->n > listed)
        set_uplinks(spec, list);
    value_free(list);
    value_free(present);
}

void import_extend_switch(
    struct importer *im, const struct netif *bridge, const struct object *o, struct value *spec)
{
    add_unlisted_uplinks(im, bridge, o, spec);
    if (!value_get(spec, "multicast_querier") && netif_uint(bridge, NA_BR_MCAST_QUERIER) != 0)
        value_set_bool(spec, "multicast_querier", true);
    struct value *uplinks = uplinks_of(im, bridge);
    if (!value_get(spec, "native_vlan") && value_get(spec, "uplink") &&
        value_get_bool(spec, "vlan_filtering", false))
        adopt_native_vlan(im->s, bridge, uplinks, spec);
    value_free(uplinks);
}
