/* kind_switch.c: bridges: their settings and their uplinks. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/switch_guests.h"
#include "schema/action.h"

enum { CENTISECONDS = 100 };

/* --- uplinks --------------------------------------------------------------- */

const struct uplink *render_uplink(const struct renderer *r, const char *ifname)
{
    return map_get_str(&r->uplinks, IFNAME_OF(ifname));
}

/* Whether the switch is rendered at all, without saying why not. */
static bool stands(const struct renderer *r, const struct object *o)
{
    const char *node = r->host->node;
    const struct kernel_features *f = r->host->features;
    const struct verdict *v = r->v != NULL ? admission_verdict(r->v, &o->id) : NULL;
    const struct netif *l = netstate_link(r->host->actual, o->name);
    return (v == NULL || v->type == VERDICT_ADMITTED) && render_refusal(r, o) == NULL &&
           f->has[KF_BRIDGE] && (l == NULL || l->ours || object_adopts(o)) &&
           (f->has[KF_BR_VLAN_FILTERING] || !object_bool(o, "vlan_filtering", node)) &&
           (f->has[KF_BR_FDB_MAX] || object_uint(o, "mac_table_max", node) == 0);
}

void render_leads(struct renderer *r, const char *bridge, const char *ifname)
{
    struct value *list = map_get_str(&r->leads, IFNAME_OF(bridge));
    if (list == NULL)
        map_set_str(&r->leads, IFNAME_OF(bridge), list = value_list());
    value_add(list, value_text(ifname));
}

/* The rules refuse an overlay among several uplinks, but concurrent changes can put one there. */
static bool is_misplaced_overlay(const struct renderer *r, const struct object *o, const char *ref)
{
    return uplinks_count(o, r->host->node) > 1 &&
           intent_find(r->in, KIND_OVERLAY, ref, r->host->node, NULL) != NULL;
}

static void add_uplink(struct renderer *r, const struct object *o, const char *ref)
{
    char name[IFNAME_BYTES];
    render_ref(r, ref, name);
    const struct uplink *there = render_uplink(r, name);
    bool held = !stands(r, o);
    if (there != NULL && (!there->held || held))
        return; /* rules and admission know better than to let two have it */
    struct uplink *u = MEM_NEW(struct uplink);
    *u = (struct uplink){.by = o, .held = held};
    ifname_copy(u->link, o->name);
    free(map_set_str(&r->uplinks, name, u));
    render_leads(r, o->name, name);
}

void render_uplinks(struct renderer *r)
{
    const struct object *o;
    const char *ref;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_SWITCH, &i)) != NULL;)
        for (size_t k = 0; (ref = uplinks_each(o, r->host->node, &k)) != NULL;)
            if (!is_misplaced_overlay(r, o, ref))
                add_uplink(r, o, ref);
}

static void attach_uplink(struct renderer *r, const struct object *o, const char *ref)
{
    char name[IFNAME_BYTES];
    render_ref(r, ref, name);
    const struct netif *rendered = render_find(r, name);
    const struct netif *actual = netstate_link(r->host->actual, name);
    if ((rendered == NULL || rendered->borrowed) && actual != NULL && !actual->ours) {
        struct netif *l = render_borrow(r, o, name);
        netif_set_name(l, NA_MASTER, o->name);
        netif_set_uint(l, NA_UP, 1);
        render_cable(r, o, name);
        return;
    }
    if (rendered != NULL) { /* its own object put it into the switch */
        render_cable(r, o, name);
        return;
    }
    const struct object *overlay = intent_find(r->in, KIND_OVERLAY, ref, r->host->node, NULL);
    const struct object *vlan = intent_find(r->in, KIND_VLAN, ref, r->host->node, NULL);
    const char *said = what(
        "the uplink %s of %s is missing on %s", ref, TITLE_OF(o), r->host->node);
    const char *effect = uplinks_count(o, r->host->node) > 1 ? "the switch runs without that uplink"
                                                             : "the switch runs without an uplink";
    if (!overlay && !vlan)
        render_gone(r, o, RENDER_BLOCKED, ERR_REF_UNKNOWN, ref, said, effect);
    else
        render_note(r, o, overlay ? render_outcome_above(r, &overlay->id) : RENDER_BLOCKED,
            ERR_REF_UNKNOWN, said, effect,
            offer(fix("repair the uplink first"), action_show(overlay ? overlay : vlan)));
}

static void render_uplink_of(struct renderer *r, const struct object *o)
{
    const char *ref;
    for (size_t i = 0; (ref = uplinks_each(o, r->host->node, &i)) != NULL;) {
        if (!is_misplaced_overlay(r, o, ref))
            attach_uplink(r, o, ref);
        else
            render_note(r, o, RENDER_BLOCKED, ERR_REF_KIND,
                what("%s cannot be the uplink of %s on %s", ref, TITLE_OF(o), r->host->node),
                why("an overlay must be the only uplink of its switch"),
                fix("remove %s or the other uplinks", ref));
    }
}

static bool has_late_uplink(const struct renderer *r, const struct object *o)
{
    const char *node = r->host->node, *ref = object_text(o, "uplink", node);
    const struct object *overlay = ref ? intent_find(r->in, KIND_OVERLAY, ref, node, NULL) : NULL;
    return overlay != NULL && netcfg_of(KIND_OVERLAY)->is_late(r, overlay);
}

void render_late_uplinks(struct renderer *r)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_SWITCH, &i)) != NULL;)
        if (has_late_uplink(r, o) && stands(r, o))
            render_uplink_of(r, o);
}

/* --- the bridge ------------------------------------------------------------ */

/* Whether the bridge of this name belongs to an object that lost the name and still exists. Its
 * guests must not get into the winner's network. */
static bool replaces_rival(const struct renderer *r, const struct netif *l)
{
    const struct netif *is = netstate_link(r->host->actual, l->name);
    bool other = is != NULL && is->ours && !ID_EQ(&is->owner, &l->owner);
    const struct object *rival = other ? intent_get(r->in, &is->owner) : NULL;
    return rival != NULL && ifname_is_of(l->name, rival->name) &&
           intent_on_node(r->in, rival, r->host->node);
}

void render_bridge_common(struct renderer *r, const struct object *o, struct netif *l)
{
    const struct kernel_features *f = r->host->features;
    struct mac mac = render_mac(r, &o->id, "sw");
    l->evicts = replaces_rival(r, l);
    r->notes->live |= l->evicts;
    netif_set_mac(l, &mac); /* otherwise it is the lowest of its ports' and changes with them */
    netif_set_uint(l, NA_BR_STP, 0);
    netif_set_uint(l, NA_BR_AGEING, 300 * CENTISECONDS);
    netif_set_uint(l, NA_BR_PRIORITY, 32768);
    if (f->has[KF_BR_VLAN_FILTERING]) {
        netif_set_uint(l, NA_BR_VLAN_FILTERING, 0);
        netif_set_uint(l, NA_BR_VLAN_DEFAULT_PVID, 0); /* every VLAN of a port is said */
    }
    netif_set_uint(l, NA_BR_MCAST_SNOOPING, object_bool(o, "multicast_snooping", r->host->node));
    netif_set_uint(l, NA_BR_MCAST_QUERIER, object_bool(o, "multicast_querier", r->host->node));
    if (f->has[KF_BR_FDB_MAX])
        netif_set_uint(l, NA_BR_FDB_MAX_LEARNED, 0);
    if (f->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1); /* guests do not see a host that has no address */
}

static bool render_switch(struct renderer *r, const struct object *o)
{
    const char *node = r->host->node;
    const struct kernel_features *f = r->host->features;
    bool filtering = object_bool(o, "vlan_filtering", node);
    uint64_t table = object_uint(o, "mac_table_max", node);
    if (!render_needs(r, o, KF_BRIDGE) || !render_can_serve_guests(r, o) ||
        (filtering && !render_needs(r, o, KF_BR_VLAN_FILTERING)) ||
        (table != 0 && !render_needs(r, o, KF_BR_FDB_MAX)) || !render_name_is_free(r, o, o->name))
        return false;
    render_addresses(r, o, o->name);
    render_gateway(r, o, o->name);
    render_lease_note(r, o, o->name, o->name);
    struct netif *l = render_link(r, o, o->name, LINK_BRIDGE, "");
    render_bridge_common(r, o, l);
    l->has_uplink = uplinks_count(o, node) > 0;
    netif_set_uint(l, NA_BR_STP, object_bool(o, "stp", node));
    netif_set_uint(l, NA_BR_PRIORITY, object_uint(o, "stp_priority", node));
    netif_set_uint(l, NA_BR_AGEING, object_uint(o, "ageing_s", node) * CENTISECONDS);
    if (f->has[KF_BR_VLAN_FILTERING])
        netif_set_uint(l, NA_BR_VLAN_FILTERING, filtering);
    if (f->has[KF_BR_FDB_MAX])
        netif_set_uint(l, NA_BR_FDB_MAX_LEARNED, table);
    if (object_uint(o, "mtu", node) != 0)
        netif_set_uint(l, NA_MTU, object_uint(o, "mtu", node));
    if (!has_late_uplink(r, o))
        render_uplink_of(r, o);
    return true;
}

/* --- against the live kernel --- */

static bool is_port_of(const struct here *h, const struct netif *l, const struct netif *bridge)
{
    return l && bridge && here_master(h, l) == bridge;
}

/* Of one interface each object may name another name: rules see two, the kernel has one. */
static const struct object *leads_by_other_name(const struct here *h, const struct netif *l)
{
    const struct object *by = site_switch_on(&h->site, l->name);
    for (size_t i = 0; i < ALTNAMES_KEPT && l->altnames[i][0] && (!by || by == h->o); i++)
        by = site_switch_on(&h->site, l->altnames[i]);
    return by == h->o ? NULL : by;
}

static void check_other_names(struct here *h, const struct netif *l)
{
    const struct object *by = leads_by_other_name(h, l);
    bool may_edit = by && nodes_is_local(&by->nodes) && uplinks_count(by, h->node) == 1 &&
                    !map_get(&h->changed, by->id.b, sizeof(by->id.b));
    if (by)
        here_refuse(h, "/spec/uplink", ERR_UPLINK_TAKEN,
            what("%s is attached to another switch on %s", l->name, h->node),
            why("%s has this interface as its uplink, under an alternative name", TITLE_OF(by)),
            offer(fix("choose another uplink, or remove it from %s", TITLE_OF(by)),
                may_edit ? action_set("free-uplink-altname", by, "uplink", NULL) : NULL));
}

static void check_uplink(struct here *h, const char *uplink)
{
    const struct netif *l = here_link(h, uplink);
    if (is_port_of(h, l, h->own ? h->own : here_adopts(h)))
        return; /* it hangs there already */
    const char *name = intent_ifname(h->in, h->node, uplink);
    char title[OBJECT_TITLE], text[OBJECT_TITLE + 64];
    object_title(h->o, title);
    if (site_maker(&h->site, uplink))
        return;
    snprintf(text, sizeof(text), "be the uplink of %s", title);
    if (l && l->kind == LINK_BRIDGE) {
        here_refuse(h, "/spec/uplink", ERR_REF_KIND, what("%s cannot %s", l->name, text),
            why("%s is itself a bridge", l->name),
            offer(fix("choose a NIC, bond, VLAN or overlay"), action_nics(h->node)));
        return;
    }
    const struct wanted w = {.field = "/spec/uplink",
        .name = name,
        .missing = ERR_REF_UNKNOWN,
        .unable = ERR_REF_KIND,
        .taken = ERR_UPLINK_TAKEN,
        .inactive = ERR_NIC_INACTIVE,
        .use = text};
    if (here_check_bare(h, &w, l))
        check_other_names(h, l);
}

/* The rules warn of a loop, except for a new object that adopts a bridge. That needs a warning only
 * if it adds an uplink or disables STP. */
static void check_adopted_loop(struct here *h)
{
    if (!uplinks_may_loop(h->o, h->node) || !object_adopts(h->o) || h->own)
        return;
    const struct netif *bridge = here_adopts(h);
    bool is_new = !bridge || (value_get(h->o->spec, "stp") && netif_uint(bridge, NA_BR_STP) != 0);
    const char *uplink;
    for (size_t i = 0; (uplink = uplinks_each(h->o, h->node, &i));)
        is_new |= !is_port_of(h, here_link(h, uplink), bridge);
    if (is_new)
        here_warn(h, "/spec/uplink", ERR_CONFIRM_NEEDED,
            what("%s can form a loop on %s", TITLE_OF(h->o), h->node),
            why("STP is off; if the uplinks reach the same network, broadcasts circulate and "
                "overload it"),
            offer(fix("enable stp, use a bond for redundant links, or accept this if the networks "
                      "are separate"),
                action_repeat("yes")));
}

static bool has_global_address(const struct here *h, const struct netif *l)
{
    ROWS_OF_LINK(h->actual->addrs, i, l->name)
    {
        if (!ip_is_link_local(&h->actual->addrs.v[i].prefix.ip))
            return true;
    }
    return false;
}

/* The link whose addresses are now untagged on the uplink's wire, and then in VLAN 1 of the switch;
 * NULL: there is none. */
static const struct netif *untagged_host_link(const struct here *h, const char *uplink)
{
    const struct netif *l = here_link(h, uplink), *bridge = h->own ? h->own : here_adopts(h);
    if (!is_port_of(h, l, bridge))
        return l && has_global_address(h, l) ? l : NULL;
    bool is_untagged = netif_uint(bridge, NA_BR_VLAN_FILTERING) == 0 ||
                       uplink_native_vlan(h->actual, l->name) == NATIVE_VLAN_DEFAULT;
    return is_untagged && has_global_address(h, bridge) ? bridge : NULL;
}

static void check_native_vlan(struct here *h)
{
    const struct netif *l = NULL;
    const char *uplink;
    unsigned native = uplinks_native_vlan(h->o);
    for (size_t i = 0;
         native != NATIVE_VLAN_DEFAULT && !l && (uplink = uplinks_each(h->o, h->node, &i));)
        l = untagged_host_link(h, uplink);
    if (l)
        here_warn(h, "/spec/native_vlan", ERR_CONFIRM_NEEDED,
            what("the addresses of %s leave the untagged network on %s", l->name, h->node),
            why("the host's addresses on a switch are in VLAN 1, which is no longer the native "
                "VLAN"),
            offer(
                native != NATIVE_VLAN_NONE
                    ? fix("in the same change, move them to a VLAN with the parent %s and the tag "
                          "%u",
                          h->o->name, native)
                    : fix("in the same change, move them to a VLAN with the parent %s", h->o->name),
                action_repeat("yes")));
}

static void validate_switch(struct here *h)
{
    const char *uplink;
    for (size_t i = 0; (uplink = uplinks_each(h->o, h->node, &i));)
        check_uplink(h, uplink);
    check_adopted_loop(h);
    check_native_vlan(h);
    switch_guests_validate(h);
}

static void switch_needs(struct here *h)
{
    here_need(h, KF_BRIDGE, "");
    if (object_bool(h->o, "vlan_filtering", h->node))
        here_need(h, KF_BR_VLAN_FILTERING, "/spec/vlan_filtering");
    if (object_uint(h->o, "mac_table_max", h->node))
        here_need(h, KF_BR_FDB_MAX, "/spec/mac_table_max");
    switch_guests_needs(h);
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(SWITCH), .refuses = "… cannot be the uplink of …",
        .why = "the interface is a bridge or the loopback, is not an Ethernet interface, or is a port of a bridge that kar does not manage"},
    {K(SWITCH), .refuses = "… is attached to another switch on …",
        .why = "another switch has the interface as its uplink, under an alternative name"},
    {K(SWITCH), .refuses = "subnet … of … overlaps a network of …\nstatic lease … is an address of …",
        .why = "guests would take addresses that the host has, or reaches through another interface"},
    {K(SWITCH), .warns = "… has no outside interface …",
        .why = "an entry of `nat_interfaces` names no interface of the node"},
    {K(SWITCH), .warns = "… can form a loop on …",
        .why = "a new object adopts a bridge, and leaves it with several uplinks and no STP, which it did not have before"},
    {K(SWITCH), .warns = "the addresses of … leave the untagged network on …",
        .why = "the host has addresses on the switch or its uplink, and `native_vlan` changes from 1 to another value"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_switch = {
    .render = render_switch,
    .validate = validate_switch,
    .needs = switch_needs,
    .texts = texts,
    .adopts = LINK_BRIDGE,
};
