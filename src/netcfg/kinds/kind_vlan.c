/* kind_vlan.c: an 802.1Q or 802.1ad sub-interface with its addresses and gateway. */
#include <stdio.h>
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "netcfg/kinds/kind.h"
#include "rules/kinds/vlan.h"
#include "schema/action.h"
#include "schema/command_line.h"

enum { MTU_OTHERWISE = 1500, TPID_8021Q = 0x8100, TPID_8021AD = 0x88a8 };

/* The parent as it is named here; false, with a note, when nothing can stand on it. */
static bool find_parent(struct renderer *r, const struct object *o, char ret_name[IFNAME_BYTES])
{
    const char *parent = object_text(o, "parent", r->host->node);
    if (parent == NULL)
        return render_note(r, o, RENDER_BLOCKED, ERR_VLAN_PARENT,
            what("%s has no parent on %s", TITLE_OF(o), r->host->node), NULL,
            offer(fix("delete the VLAN, and create it with a parent for every node"),
                action_show(o)));
    render_ref(r, parent, ret_name);
    if (render_exists(r, ret_name))
        return true;
    return render_gone(r, o, RENDER_BLOCKED, ERR_VLAN_PARENT, parent,
        what("there is no interface %s on %s", ret_name, r->host->node),
        why("%s has this interface as its parent", TITLE_OF(o)));
}

/* The parent's, or what is asked for if the parent can carry it. 0, with a note, when not. */
static uint64_t find_mtu(struct renderer *r, const struct object *o, const char *parent)
{
    uint64_t wanted = object_uint(o, "mtu", r->host->node), most = render_mtu_of(r, parent);
    if (most == 0)
        most = MTU_OTHERWISE;
    if (wanted == 0)
        return render_lease_mtu(r, o->name, most);
    if (wanted <= most)
        return wanted;
    render_note(r, o, RENDER_BLOCKED, ERR_FIELD_RANGE,
        what("MTU %u of %s is above that of its parent on %s", (unsigned)wanted, TITLE_OF(o),
            r->host->node),
        why("%s has MTU %u", parent, (unsigned)most),
        offer(fix("lower the MTU of the VLAN, or raise that of %s", parent),
            action_set("lower-vlan-mtu", o, "mtu", value_int((int64_t)most)),
            nic_raise_mtu(netstate_link(r->host->actual, parent), r->host->node, wanted)));
    return 0;
}

/* The host receives nothing there: addresses and routes would only attract packets. */
static bool is_under_vale(const struct renderer *r, const struct object *o)
{
    const struct object *vale = vale_above(r->in, o, r->host->node);
    return vale != NULL && (r->v == NULL || admission_verdict(r->v, &vale->id) == NULL) &&
           render_refusal(r, vale) == NULL;
}

static bool render_vlan(struct renderer *r, const struct object *o)
{
    char parent[IFNAME_BYTES];
    const char *node = r->host->node, *protocol = object_text(o, "protocol", node);
    uint64_t tag = object_uint(o, "tag", node);
    if (!render_needs(r, o, KF_VLAN) || !render_name_is_free(r, o, o->name) ||
        !find_parent(r, o, parent))
        return false;
    uint64_t mtu = find_mtu(r, o, parent);
    if (mtu == 0)
        return false;

    const struct netif *below = netstate_link(r->host->actual, parent);
    if (below != NULL && !below->ours && !below->loopback)
        netif_set_uint(render_borrow(r, o, parent), NA_UP, 1); /* a VLAN is up only above one */
    struct netif *l = render_link(r, o, o->name, LINK_VLAN, "");
    netif_set_name(l, NA_PARENT, parent);
    netif_set_uint(l, NA_VLAN_ID, tag);
    netif_set_uint(l, NA_VLAN_PROTOCOL,
        protocol != NULL && strcmp(protocol, "802.1ad") == 0 ? TPID_8021AD : TPID_8021Q);
    netif_set_uint(l, NA_MTU, mtu);
    struct err_text where;
    err_text_format(&where, "tag %u of %s", (unsigned)tag, object_text(o, "parent", node));
    if (!is_under_vale(r, o)) {
        render_addresses(r, o, o->name);
        render_lease_note(r, o, o->name, where.s);
        render_gateway(r, o, o->name);
    }
    render_cable(r, o, o->name);
    return true;
}

/* --- against the live kernel --- */

static bool tags_are_per_parent(const struct here *h)
{
    size_t i = 0;
    const struct object *cluster = intent_each(h->in, KIND_CLUSTER, &i);
    const char *scope = cluster ? object_text(cluster, "vlan_tags_unique", NULL) : NULL;
    return scope && strcmp(scope, "parent") == 0;
}

/* A tag is used once, the operator's own VLAN interfaces included. */
static void check_foreign_tag(struct here *h, const char *parent)
{
    uint64_t tag = object_uint(h->o, "tag", h->node);
    for (size_t i = 0; i < h->foreign_vlans.n; i++) {
        const struct netif *l = h->foreign_vlans.v[i];
        if (l->attr[NA_VLAN_ID].u != tag || l == here_adopts(h))
            continue;
        const char *on = netif_has(l, NA_PARENT) ? l->attr[NA_PARENT].s : "";
        bool same = strcmp(on, parent) == 0;
        if (!same && tags_are_per_parent(h))
            continue;
        here_refuse(h, "/spec/tag", ERR_VLAN_TAG_TAKEN,
            what("VLAN tag %u is taken on %s", (unsigned)tag, h->node),
            why("interface %s on %s, which kar does not manage, uses this tag", l->name, on),
            offer(
                fix("choose another tag, or adopt that interface"), action_nic(l->name, h->node)));
        return;
    }
}

static void validate_vlan(struct here *h)
{
    const char *parent = object_text(h->o, "parent", h->node);
    const struct object *maker = parent ? site_maker(&h->site, parent) : NULL;
    if (maker && !h->own && !here_adopts(h))
        check_foreign_tag(h, maker->name);
    if (!parent || maker)
        return;
    const struct netif *l = here_link(h, parent);
    char title[OBJECT_TITLE], use[OBJECT_TITLE + 16];
    snprintf(use, sizeof(use), "carry %s", object_title(h->o, title));
    const struct wanted w = {.field = "/spec/parent",
        .name = intent_ifname(h->in, h->node, parent),
        .missing = ERR_VLAN_PARENT,
        .unable = ERR_VLAN_PARENT,
        .taken = ERR_VLAN_PARENT,
        .inactive = ERR_VLAN_PARENT,
        .use = use};
    if (!h->own && !here_adopts(h) && here_check_bare(h, &w, l))
        check_foreign_tag(h, l->name);

    uint64_t mtu = object_uint(h->o, "mtu", h->node);
    const struct object *nic = ifname_carrier(h->in, h->node, parent);
    bool nic_says = nic && object_uint(nic, "mtu", h->node);
    if (!mtu || !l || nic_says || !netif_has(l, NA_MTU) || mtu <= l->attr[NA_MTU].u)
        return;
    here_refuse(h, "/spec/mtu", ERR_FIELD_RANGE,
        what("MTU %u of %s is above that of its parent on %s", (unsigned)mtu, title, h->node),
        why("%s has MTU %u", l->name, (unsigned)l->attr[NA_MTU].u),
        offer(fix("choose an MTU of at most %u, or raise that of %s", (unsigned)l->attr[NA_MTU].u,
                  l->name),
            nic_raise_mtu(l, h->node, mtu)));
}

static void vlan_needs(struct here *h)
{
    here_need(h, KF_VLAN, "");
}

/* The host's place in a VLAN of a switch comes after the switch. */
static bool is_on_switch(const struct renderer *r, const struct object *o)
{
    return vlan_stack_of(r->in, o, r->host->node).on_switch != NULL;
}

static unsigned vlans_beneath(const struct renderer *r, const struct object *o)
{
    return vlan_stack_of(r->in, o, r->host->node).beneath;
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(VLAN), .refuses = "… cannot carry …",
        .why = "the parent is the loopback, is not an Ethernet interface, or is a port of a bridge that kar does not manage"},
    {K(VLAN), .refuses = "VLAN tag … is taken on …",
        .why = "a VLAN interface that kar does not manage uses that tag"},
    {K(VLAN), .refuses = "MTU … of … is above that of its parent on …",
        .why = "the parent cannot send frames larger than its own MTU"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_vlan = {
    .render = render_vlan,
    .is_late = is_on_switch, /* the host's place in a VLAN of a switch */
    .below = KIND_SWITCH,
    .depth = vlans_beneath,
    .validate = validate_vlan,
    .needs = vlan_needs,
    .texts = texts,
    .adopts = LINK_VLAN,
};
