/* render_bridge.c: the VLANs of bridges and their ports, after all links are rendered. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/hypervisor.h"
#include "netcfg/host/guest.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/kinds/port_existing.h"
#include "netcfg/render/render_parts.h"
#include "netcfg/shared/shared.h"

enum { VLAN_NATIVE = 1, VLANS = 4095 };

/* Whether no object decides which bridge the link is in. */
static bool is_free(const struct renderer *r, const struct netif *l)
{
    const struct netif *w = l->ours ? NULL : render_find(r, l->name);
    return !l->ours && (w == NULL || !netif_has(w, NA_MASTER));
}

struct vlans_used { /* of one bridge: what its uplink has to carry */
    bool used[VLANS];
};

static void add_vid(struct renderer *r, const struct netif *l, const object_id *owner, uint16_t vid,
    bool untagged, bool self)
{
    struct netvlan v = {
        .vid = vid, .pvid = untagged, .untagged = untagged, .self = self, .owner = *owner};
    memcpy(v.link, l->name, sizeof(v.link));
    VEC_PUSH(&r->out->vlans, v);
}

/* Returns whether the hypervisor decides the VLANs. They are desired as they are, so that a
 * recreated switch gets them back. */
static bool keep_port_vlans(
    struct renderer *r, const struct object *o, const struct netif *l, struct vlans_used *of_bridge)
{
    const struct netstate *s = r->host->actual;
    const struct netif *is = port_is_existing(o) ? netstate_link(s, l->name) : NULL;
    bool has_own = value_get(o->spec, "vlan") != NULL || value_get(o->spec, "trunk") != NULL;
    const struct netif *bridge = render_find(r, netif_name(l, NA_MASTER));
    bool has_manager = bridge != NULL && shared_find(r->shared, &bridge->owner) != NULL;
    size_t before = r->out->vlans.n;
    if (is == NULL || (has_own && !render_guest_keeps_vlans(r, o, is)))
        return false;
    ROWS_OF_LINK(s->vlans, i, l->name)
    {
        struct netvlan v = s->vlans.v[i];
        v.owner = o->id;
        VEC_PUSH(&r->out->vlans, v);
        of_bridge->used[v.vid % VLANS] |= !has_manager;
    }
    return r->out->vlans.n > before || guest_gets_vlans(is, s);
}

static void add_port_vlans(
    struct renderer *r, const struct object *o, const struct netif *l, struct vlans_used *of_bridge)
{
    uint16_t access = (uint16_t)object_uint(o, "vlan", r->host->node);
    const struct value *trunk = object_value(o, "trunk", r->host->node);
    struct uint_range range;
    bool tagged = false;
    if (keep_port_vlans(r, o, l, of_bridge))
        return;
    if (access == 0 && port_is_existing(o) && guest_pvid(r->host->actual, l->name) > VLAN_NATIVE)
        access = guest_pvid(r->host->actual, l->name);
    for (size_t i = 0; schema_vlans_each(trunk, &i, &range);) {
        for (uint64_t vid = range.first; vid <= range.last && vid < VLANS; vid++) {
            tagged = true;
            of_bridge->used[vid] = true;
            if (vid != access)
                add_vid(r, l, &o->id, (uint16_t)vid, false, false);
        }
    }
    if (access == 0 && tagged)
        return; /* a trunk alone carries nothing untagged */
    access = access != 0 ? access : VLAN_NATIVE;
    of_bridge->used[access] = true;
    add_vid(r, l, &o->id, access, true, false);
}

/* A bridge with filtering whose VLANs are decided here. */
static const struct netif *filtering_bridge(const struct renderer *r, const struct netif *port)
{
    const char *name = netif_name(port, NA_MASTER);
    const struct netif *b = name[0] ? render_find(r, name) : NULL;
    return b != NULL && netif_uint(b, NA_BR_VLAN_FILTERING) != 0 ? b : NULL;
}

/* On a bridge that is not kar's only the VLANs of a port that asks for some are decided. */
static bool asks_foreign_vlans(
    const struct renderer *r, const struct object *o, const struct netif *port)
{
    const char *node = r->host->node, *name = netif_name(port, NA_MASTER);
    const struct netif *b = name[0] && render_find(r, name) == NULL
                                ? netstate_link(r->host->actual, name)
                                : NULL;
    return b != NULL && netif_uint(b, NA_BR_VLAN_FILTERING) != 0 &&
           (object_value(o, "vlan", node) != NULL || object_value(o, "trunk", node) != NULL);
}

static struct vlans_used *used_of(struct map *by_bridge, const struct netif *bridge)
{
    struct vlans_used *u = map_get_str(by_bridge, bridge->name);
    if (u == NULL) {
        u = MEM_NEW(struct vlans_used);
        map_set_str(by_bridge, bridge->name, u);
    }
    return u;
}

/* What other programs gave their guests has to get out, too, unless their own manager decides
 * the VLANs of the uplink. */
static void add_guest_vlans(struct renderer *r, struct map *by_bridge)
{
    const struct netstate *s = r->host->actual;
    const struct netif *l = NULL, *b = NULL;
    for (size_t i = 0; i < s->vlans.n; i++) {
        const struct netvlan *v = &s->vlans.v[i];
        if (l == NULL || strcmp(l->name, v->link) != 0) { /* rows of one link stand together */
            l = netstate_link(s, v->link);
            b = l != NULL && is_free(r, l) ? filtering_bridge(r, l) : NULL;
        }
        if (b != NULL && v->vid < VLANS && shared_find(r->shared, &b->owner) == NULL)
            used_of(by_bridge, b)->used[v->vid] = true;
    }
}

static void check_membership(
    struct renderer *r, const struct netif *vlan, const struct netif *bridge)
{
    const struct object *o = intent_get(r->in, &vlan->owner);
    struct netvlan key = {.vid = (uint16_t)netif_uint(vlan, NA_VLAN_ID), .self = true};
    memcpy(key.link, bridge->name, sizeof(key.link));
    if (o == NULL || netstate_vlan(r->host->actual, &key) != NULL)
        return;
    render_note(r, o, RENDER_BLOCKED, ERR_MANAGED,
        what("%s is not a member of VLAN %u on %s", bridge->name, key.vid, r->host->node),
        why("the bridge drops all traffic of %s, and the network manager configures both",
            vlan->name),
        fix("correct that with the network manager, or run: bridge vlan add dev %s vid %u self",
            bridge->name, key.vid));
}

/* The host in a VLAN of the switch: the bridge itself is a member, and the uplink carries it. */
static void add_host_vlans(struct renderer *r, struct map *by_bridge)
{
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        const char *parent = l->kind == LINK_VLAN ? netif_name(l, NA_PARENT) : "";
        const struct netif *b = parent[0] ? render_find(r, parent) : NULL;
        uint64_t vid = netif_uint(l, NA_VLAN_ID);
        if (b == NULL || b->kind != LINK_BRIDGE || netif_uint(b, NA_BR_VLAN_FILTERING) == 0)
            continue;
        if (shared_find(r->shared, &l->owner) != NULL && (b->kept >> NA_BR_VLAN_FILTERING & 1)) {
            check_membership(r, l, b); /* the manager configures both */
            continue;
        }
        used_of(by_bridge, b)->used[vid % VLANS] = true;
        if (vid != VLAN_NATIVE)
            add_vid(r, b, &l->owner, (uint16_t)vid, false, true);
    }
}

/* The VLANs of one uplink. */
struct uplink_vlans {
    const struct netif *link, *bridge;
    const struct object *by;
    struct vlans_used tagged;
    bool sets_tagged, sets_native; /* otherwise the kernel's are kept */
    uint16_t native;
};

static bool keeps_former_native(
    const struct renderer *r, const struct uplink_vlans *u, uint16_t vid)
{
    const struct value *listed = object_value(u->by, "uplink_vlans", r->host->node);
    struct uint_range range;
    for (size_t i = 0; schema_vlans_each(listed, &i, &range);)
        if (vid >= range.first && vid <= range.last)
            return true;
    return listed == NULL;
}

/* The uplink of an adopted bridge keeps its VLANs, or inherits those of the one that it replaces.
 * A former native VLAN stays as a tagged one, unless `uplink_vlans` excludes it. */
static void keep_vlans(struct renderer *r, const char *from, struct uplink_vlans *u)
{
    ROWS_OF_LINK(r->host->actual->vlans, i, from)
    {
        struct netvlan v = r->host->actual->vlans.v[i];
        bool is_tagged = !v.untagged && !v.pvid;
        if (u->sets_native && (!is_tagged || v.vid == u->native)) {
            u->tagged.used[v.vid % VLANS] |= !u->sets_tagged && keeps_former_native(r, u, v.vid);
            continue;
        }
        if (is_tagged && u->sets_tagged)
            continue;
        memcpy(v.link, u->link->name, sizeof(v.link));
        v.owner = u->by->id;
        VEC_PUSH(&r->out->vlans, v);
        u->tagged.used[v.vid % VLANS] = false;
    }
    r->notes->live = true;
}

/* The uplink that the kernel has in the bridge, preferably `l`; NULL: none. */
static const char *present_uplink(
    const struct renderer *r, const struct netif *l, const struct netif *bridge)
{
    const struct netstate *s = r->host->actual;
    const struct netif *is = netstate_link(s, l->name);
    if (is != NULL && strcmp(netif_name(is, NA_MASTER), bridge->name) == 0)
        return is->name;
    for (is = s->links.v; is < VEC_END(&s->links); is++)
        if (strcmp(netif_name(is, NA_MASTER), bridge->name) == 0 && render_leads_outside(r, is))
            return is->name;
    return NULL;
}

/* `uplink_vlans`, or else the VLANs in use on the switch. `keeps`: the kernel has an uplink whose
 * VLANs can be kept. */
static void choose_tagged(const struct renderer *r, struct uplink_vlans *u, bool keeps)
{
    const struct value *admitted = object_value(u->by, "uplink_vlans", r->host->node);
    const struct shared_state *x = shared_state_of(shared_find(r->shared, &u->by->id), FORM_VLANS);
    struct uint_range range;
    u->sets_tagged = x != NULL && keeps ? x->verdict == SHARED_APPLY : admitted != NULL;
    if (admitted != NULL)
        u->tagged = (struct vlans_used){{0}};
    else if (u->sets_tagged && x->base->n > 0)
        admitted = x->base->v[0];
    else if (!keeps) /* the host and the routers' exits are in it */
        u->tagged.used[VLAN_NATIVE] = true;
    for (size_t i = 0; u->sets_tagged && schema_vlans_each(admitted, &i, &range);)
        for (uint64_t vid = range.first; vid <= range.last && vid < VLANS; vid++)
            u->tagged.used[vid] = true;
}

static void choose_native(const struct renderer *r, struct uplink_vlans *u, bool keeps)
{
    const struct shared_state *x = shared_state_of(
        shared_find(r->shared, &u->by->id), FORM_NATIVE_VLAN);
    bool is_set = object_value(u->by, "native_vlan", r->host->node) != NULL;
    u->native = uplinks_native_vlan(u->by);
    if (keeps)
        u->sets_native = x != NULL ? x->verdict == SHARED_APPLY : is_set;
    else
        u->sets_native = is_set || u->sets_tagged || !netif_is_adopted(u->bridge);
    if (keeps && u->sets_native && !is_set && x->base->n > 0)
        u->native = (uint16_t)(x->base->v[0]->i % VLANS);
}

static void add_uplink_vlans(struct renderer *r, const struct object *o, struct netif *l,
    const struct netif *bridge, const struct vlans_used *used)
{
    const char *from = netif_is_adopted(bridge) ? present_uplink(r, l, bridge) : NULL;
    struct uplink_vlans u = {l, bridge, o, *used};
    choose_tagged(r, &u, from != NULL);
    choose_native(r, &u, from != NULL);
    l->exact_vlans = u.sets_tagged || from != NULL || (u.sets_native && netif_is_adopted(bridge));
    if (from != NULL)
        keep_vlans(r, from, &u);
    if (from == NULL || u.sets_native)
        u.tagged.used[u.native] = false;
    if (u.sets_native && u.native != NATIVE_VLAN_NONE)
        add_vid(r, l, &o->id, u.native, true, false);
    for (unsigned vid = VLAN_NATIVE; vid < VLANS; vid++)
        if (u.tagged.used[vid])
            add_vid(r, l, &o->id, (uint16_t)vid, false, false);
}

void render_bridges(struct renderer *r)
{
    struct map by_bridge = MAP_INIT;
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_PORT, &i)) != NULL;) {
        const struct netif *l = render_find(r, render_port_ifname(r, o));
        const struct netif *b = l != NULL ? filtering_bridge(r, l) : NULL;
        if (b != NULL && ID_EQ(&l->owner, &o->id))
            add_port_vlans(r, o, l, used_of(&by_bridge, b));
        else if (l != NULL && ID_EQ(&l->owner, &o->id) && asks_foreign_vlans(r, o, l))
            add_port_vlans(r, o, l, &(struct vlans_used){{0}});
    }
    add_guest_vlans(r, &by_bridge);
    add_host_vlans(r, &by_bridge);
    for (size_t i = 0; i < r->out->links.n; i++) {
        struct netif *l = &r->out->links.v[i];
        if (l->kind == LINK_BRIDGE && netif_uint(l, NA_BR_VLAN_FILTERING) != 0 &&
            !netif_is_adopted(l))
            add_vid(r, l, &l->owner, VLAN_NATIVE, true, true);
        const struct netif *b = filtering_bridge(r, l);
        const struct uplink *u = render_uplink(r, l->name);
        if (b != NULL && u != NULL && strcmp(u->link, b->name) == 0)
            add_uplink_vlans(r, u->by, l, b, used_of(&by_bridge, b));
    }
    map_done_with(&by_bridge, free);
}
