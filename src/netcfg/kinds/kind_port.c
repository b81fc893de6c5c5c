/* kind_port.c: where a guest attaches: a TAP or veth of ours, or an interface that a hypervisor
 * makes and of which only the membership is ours. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/hypervisor.h"
#include "intent/kinds/mtu.h"
#include "intent/kinds/vale.h"
#include "netcfg/host/guest.h"
#include "netcfg/kinds/guest_limits.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/port_existing.h"
#include "netcfg/kinds/port_firewall.h"
#include "netcfg/kinds/port_guard.h"
#include "netcfg/kinds/port_queue.h"
#include "schema/action.h"
#include "schema/command_line.h"

enum { MTU_OTHERWISE = 1500 };

/* --- the switch ------------------------------------------------------------ */

/* A bridge that another program made; its ports may be ours, it is left alone. */
static bool find_foreign_bridge(
    const struct renderer *r, const char *ref, char ret_name[IFNAME_BYTES])
{
    const struct netif *b = netstate_link(
        r->host->actual, intent_ifname(r->in, r->host->node, ref));
    if (b == NULL || b->kind != LINK_BRIDGE || b->ours)
        return false;
    memcpy(ret_name, b->name, IFNAME_BYTES);
    return true;
}

/* Whether the bridge is held for an object that lost its name. `leads_to`: the switch of which the
 * port's overlay is the uplink, or NULL. */
static bool is_of_rival(
    const struct renderer *r, const struct netif *b, const struct object *leads_to)
{
    if (leads_to != NULL)
        return !ID_EQ(&b->owner, &leads_to->id);
    return r->v != NULL && admission_verdict(r->v, &b->owner) != NULL;
}

/* NULL: an object on several nodes has the name. */
static struct value *create_switch(const struct intent *in, const char *name, const char *node)
{
    for (enum kind k = 0; name != NULL && k < KIND_COUNT; k++) {
        const struct object *x = schema_kinds[k].is_interface ? intent_find(in, k, name, NULL, NULL)
                                                              : NULL;
        if (x != NULL && (!nodes_is_local(&x->nodes) || intent_on_node(in, x, node)))
            return NULL;
    }
    return name ? action_document("create-port-switch", "create", KIND_SWITCH, name, node) : NULL;
}

/* A port of kar's is created in no bridge, and then kept as it is. A guest that its hypervisor has
 * attached already stays there. */
static bool find_awaited_bridge(const struct renderer *r, const struct object *o,
    const struct object *s, char ret_name[IFNAME_BYTES])
{
    const struct netif *l = netstate_link(r->host->actual, render_port_ifname(r, o));
    if (!port_is_existing(o))
        return l == NULL;
    ifname_copy(ret_name, s->name);
    return l != NULL && strcmp(netif_name(l, NA_MASTER), ret_name) == 0;
}

/* The bridge that a port's `switch` means here: a switch, an overlay's own one, the switch to which
 * an overlay leads, or a bridge that is not kar's. false, with a note, when it is not there. */
static bool find_bridge(struct renderer *r, const struct object *o, char ret_name[IFNAME_BYTES])
{
    const char *node = r->host->node, *ref = object_text(o, "switch", node);
    char device[IFNAME_BYTES];
    const struct object *s = ref ? intent_find(r->in, KIND_SWITCH, ref, node, NULL) : NULL;
    const struct object *overlay = ref && !s ? intent_find(r->in, KIND_OVERLAY, ref, node, NULL)
                                             : NULL;
    const char *name = s != NULL ? s->name : ref;
    const struct uplink *u = NULL;
    if (overlay != NULL) {
        u = render_uplink(r, ifname_of_overlay(&overlay->id, device));
        name = u != NULL ? u->by->name : overlay->name;
    }
    const struct netif *b = name != NULL ? render_find(r, name) : NULL;
    if (b != NULL && is_of_rival(r, b, u != NULL ? u->by : NULL))
        b = NULL;
    memset(ret_name, 0, IFNAME_BYTES);
    if (ref != NULL && s == NULL && overlay == NULL && find_foreign_bridge(r, ref, ret_name))
        return true;
    if (s != NULL && render_boot_waits(r, o, s))
        return find_awaited_bridge(r, o, s, ret_name);
    if (b != NULL && b->kind == LINK_BRIDGE && !b->borrowed) {
        memcpy(ret_name, b->name, IFNAME_BYTES);
        return true;
    }
    if (s == NULL && overlay == NULL)
        return render_note(r, o, RENDER_BLOCKED, ERR_REF_UNKNOWN,
            what("%s does not exist on %s", name ? name : "its switch", node),
            why("%s is attached to this switch", TITLE_OF(o)),
            offer(fix("create the switch, or delete the port"), create_switch(r->in, name, node),
                action_delete("delete-waiting-port", o)));
    return render_note(r, o, overlay ? render_outcome_above(r, &overlay->id) : RENDER_BLOCKED,
        ERR_REF_UNKNOWN, what("switch %s is not active on %s", name ? name : "", node),
        why("%s is attached to this switch", TITLE_OF(o)),
        offer(fix("repair the switch first"), action_show(s != NULL ? s : overlay)));
}

/* false, with a note, when the name was given to something that cannot take the port. */
static bool find_vale(struct renderer *r, const struct object *o)
{
    const struct object *vale = vale_of_port(r->in, o, r->host->node);
    if (vale != NULL && vale_port_fits(o, vale))
        return true;
    return render_note(r, o, RENDER_BLOCKED, ERR_REF_KIND,
        what("%s cannot carry %s", vale_named_by(o), TITLE_OF(o)),
        vale ? why("the back end of the fast switch does not support this port type")
             : why("%s is not a fast switch", vale_named_by(o)),
        offer(fix("attach the port to another fast switch"), action_show(o)));
}

/* The MTU that fits through the switch. A port of a vale follows the vale's parent. */
static uint64_t mtu_through(const struct renderer *r, const struct object *o, const char *bridge)
{
    if (bridge[0] != '\0')
        return render_mtu_of_bridge(r, bridge);
    const struct object *vale = vale_of_port(r->in, o, r->host->node);
    const struct object *parent = vale ? vale_parent(r->in, vale, r->host->node) : NULL;
    char name[IFNAME_BYTES];
    return parent != NULL ? render_mtu_of(r, vale_parent_ifname(vale, parent, name)) : 0;
}

/* most 0: no limit. */
static uint64_t at_most(uint64_t mtu, uint64_t most)
{
    return most != 0 && mtu > most ? most : mtu;
}

/* --- the user of a TAP ----------------------------------------------------- */

/* 0, root, unless the object names somebody: a TAP without an owner is open to everyone. */
bool render_port_uid(const struct render_host *host, const struct object *port, uint32_t *ret_uid)
{
    const char *user = object_text(port, "user", host->node);
    *ret_uid = 0;
    if (user == NULL)
        return true;
    char *end;
    unsigned long uid = strtoul(user, &end, 10);
    if (user[0] >= '0' && user[0] <= '9' && *end == '\0' && uid < UINT32_MAX) {
        *ret_uid = (uint32_t)uid;
        return true;
    }
    return host->uid_of != NULL && host->uid_of(host->uid_ctx, user, ret_uid) == 0;
}

static bool find_user(struct renderer *r, const struct object *o, uint32_t *ret_uid)
{
    const char *user = object_text(o, "user", r->host->node);
    if (render_port_uid(r->host, o, ret_uid))
        return true;
    return render_note(r, o, RENDER_BLOCKED, ERR_REF_UNKNOWN,
        what("there is no user %s on %s", user, r->host->node),
        why("%s is configured for this user", TITLE_OF(o)),
        offer(fix("create the user on %s, or choose another user", r->host->node),
            action_set("change-port-user", o, "user", action_input("USER"))));
}

/* --- the kinds of port ----------------------------------------------------- */

/* A vale takes all frames of its ports, so none of them may be an interface that the host uses. */
static bool suits_vale(
    const struct netstate *s, const struct netif *l, const struct object *port, struct err *e)
{
    bool suits = l->kind == LINK_TAP || l->kind == LINK_VETH;
    for (size_t i = 0; suits && i < s->addrs.n; i++)
        suits = strcmp(s->addrs.v[i].link, l->name) != 0 ||
                ip_is_link_local(&s->addrs.v[i].prefix.ip);
    if (!suits)
        err_set(e, ERR_REF_KIND,
            what("%s cannot be attached to fast switch %s", l->name, vale_named_by(port)),
            why("a fast switch accepts only a guest's TAP or veth without an address; a NIC would "
                "lose its address"),
            fix("to connect fast switch %s to the network, give it a parent VLAN or overlay",
                vale_named_by(port)));
    return suits;
}

/* Whether kar attaches the interface, or has done so. */
static bool attaches(const struct renderer *r, const struct netif *l, const char *bridge)
{
    const struct loan *before = r->host->loans ? borrowed_find(r->host->loans, l->name, NA_MASTER)
                                               : NULL;
    return bridge[0] == '\0' || netif_is_stand_in(l) ||
           strcmp(netif_name(l, NA_MASTER), bridge) != 0 ||
           (before != NULL && strcmp(before->prior.s, bridge) != 0);
}

static bool render_existing(struct renderer *r, const struct object *o, const char *bridge)
{
    uint64_t mtu = object_uint(o, "mtu", r->host->node);
    const struct netif *actual = render_guest_link(r, o);
    if (actual == NULL)
        return false;
    struct err e;
    if (vale_named_by(o) && !suits_vale(r->host->actual, actual, o, &e))
        return render_note(r, o, RENDER_BLOCKED, e.code, e.what, e.why, &e.fix);
    struct netif *l = render_borrow(r, o, actual->name);
    netif_set_name(l, NA_MASTER, bridge);
    if (mtu != 0)
        netif_set_uint(l, NA_MTU, mtu);
    if (!netif_keeps_loans(l) && strcmp(netif_name(actual, NA_MASTER), bridge) == 0)
        return true;
    if (!attaches(r, actual, bridge)) { /* only a field overrides the hypervisor's settings */
        render_keep_loan(r, o, actual->name, NA_UP);
        r->notes->live |= netif_has(l, NA_UP);
        if (netif_uint(actual, NA_MTU) == mtu_through(r, o, bridge))
            render_keep_loan(r, o, actual->name, NA_MTU);
        return true;
    }
    netif_set_uint(l, NA_UP, 1);
    /* A hypervisor makes it with 1500, and a bridge has the least of its ports. */
    if (mtu == 0)
        mtu = at_most(mtu_through(r, o, bridge), actual->mtu_max);
    if (mtu != 0)
        netif_set_uint(l, NA_MTU, mtu);
    return true;
}

/* A far end that is to be made must find its name free. */
static bool peer_is_free(struct renderer *r, const struct object *o, const char *peer)
{
    const struct netif *l = netstate_link_of(r->host->actual, &o->id, o->name);
    if (l == NULL)
        l = netstate_link(r->host->actual, o->name);
    if (l != NULL && l->kind != LINK_VETH) /* a pair of ours is among the inputs */
        l = render_live(r, o->name);
    bool made = l != NULL && l->ours &&
                (!netif_has(l, NA_VETH_PEER) || strcmp(l->attr[NA_VETH_PEER].s, peer) == 0);
    return made || render_name_is_free(r, o, peer);
}

static bool render_made(struct renderer *r, const struct object *o, const char *bridge, bool veth)
{
    const char *node = r->host->node, *text = object_text(o, "mac", node);
    char peer[IFNAME_BYTES];
    uint64_t mtu = object_uint(o, "mtu", node);
    uint64_t fits = at_most(mtu_through(r, o, bridge), veth ? 0 : TAP_MTU_MAX);
    uint32_t uid = 0;
    struct mac mac;
    ifname_of_peer(o, peer);
    if (!render_needs(r, o, veth ? KF_VETH : KF_TAP) || !render_name_is_free(r, o, o->name) ||
        (veth ? !peer_is_free(r, o, peer) : !find_user(r, o, &uid)))
        return false;
    struct netif *l = render_link(r, o, o->name, veth ? LINK_VETH : LINK_TAP, "");
    netif_set_name(l, NA_MASTER, bridge);
    netif_set_uint(l, NA_MTU, mtu != 0 ? mtu : fits != 0 ? fits : MTU_OTHERWISE);
    if (text != NULL && mac_parse(text, &mac) == 0)
        netif_set_mac(l, &mac);
    if (r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1);
    if (veth) {
        netif_set_name(l, NA_VETH_PEER, peer);
        if (port_guest_mac(o, &mac)) {
            l->attr[NA_VETH_PEER_MAC].mac = mac;
            l->set |= 1ULL << NA_VETH_PEER_MAC;
        }
    } else {
        netif_set_uint(l, NA_TUN_OWNER, uid);
        netif_set_uint(l, NA_TUN_MULTI_QUEUE, object_bool(o, "multi_queue", node));
    }
    return true;
}

static bool accepts(const struct object *o, const struct netif *l)
{
    return vale_port_is(o, "tap") && netif_is_stand_in(l);
}

static bool render_port(struct renderer *r, const struct object *o)
{
    const char *type = object_text(o, "type", r->host->node);
    char bridge[IFNAME_BYTES] = "";
    if (vale_named_by(o) ? !find_vale(r, o) : !find_bridge(r, o, bridge))
        return false;
    if (!render_can_firewall(r, o))
        return false;
    if (vale_named_by(o) && !vale_port_has_link(o))
        return find_user(r, o, &(uint32_t){0});
    if (!port_guard_is_possible(r, o) || !port_queue_is_possible(r, o))
        return false;
    bool exists = (type != NULL && strcmp(type, "existing") == 0) ||
                  accepts(o, netstate_link(r->host->actual, o->name));
    if (exists ? !render_existing(r, o, bridge)
               : !render_made(r, o, bridge, type != NULL && strcmp(type, "veth") == 0))
        return false;
    render_port_rate(r, o);
    render_port_queue(r, o);
    return true;
}

/* --- against the live kernel --- */

/* No object is called so: then it is to be a bridge that another program made. */
static void check_foreign_bridge(struct here *h, const char *on)
{
    const struct netif *l = here_link(h, on);
    char title[OBJECT_TITLE];
    object_title(h->o, title);
    if (!l || l->ours)
        here_refuse(h, "/spec/switch", ERR_REF_UNKNOWN,
            what("there is no switch %s on %s", on, h->node),
            why("%s refers to this switch", title),
            offer(fix("create the switch, or choose another one"),
                l ? NULL : create_switch(h->in, on, h->node), action_list(KIND_SWITCH, h->node)));
    else if (l->kind != LINK_BRIDGE)
        here_refuse(h, "/spec/switch", ERR_REF_KIND, what("%s cannot be attached to %s", title, on),
            why("%s is not a bridge", on),
            offer(fix("choose a switch"), action_list(KIND_SWITCH, h->node)));
    else if ((object_value(h->o, "vlan", h->node) || object_value(h->o, "trunk", h->node)) &&
             !netif_uint(l, NA_BR_VLAN_FILTERING))
        here_refuse(h, object_value(h->o, "vlan", h->node) ? "/spec/vlan" : "/spec/trunk",
            ERR_FIELD_CONFLICT, what("%s has VLANs, but its bridge has VLAN filtering off", title),
            why("%s on %s does not filter VLANs, and kar does not manage it", l->name, h->node),
            fix("remove the port's VLANs, or enable filtering: ip link set %s type bridge "
                "vlan_filtering 1",
                SHELL_WORD(l->name)));
}

/* An adopted switch without an MTU of its own has that of its smallest port. */
static void check_switch_mtu(struct here *h, const char *name)
{
    const struct object *sw = intent_find(h->in, KIND_SWITCH, name, h->node, NULL);
    const struct netif *l = sw ? here_link(h, name) : NULL;
    uint64_t mtu = object_uint(h->o, "mtu", h->node), now = l ? netif_uint(l, NA_MTU) : 0;
    if (mtu == 0 || mtu >= now || !object_adopts(sw) || object_uint(sw, "mtu", h->node) != 0 ||
        !netstate_address(h->actual, l->name).family)
        return;
    here_warn(h, "/spec/mtu", ERR_FIELD_RANGE,
        what("%s lowers the MTU of %s from %u to %u", TITLE_OF(h->o), TITLE_OF(sw), (unsigned)now,
            (unsigned)mtu),
        why("the host's own traffic uses this switch, as do the overlays on it, whose guests then "
            "lose their large packets"),
        offer(fix("set the MTU of the switch, so that it no longer follows its smallest port"),
            action_set("keep-switch-mtu", sw, "mtu", value_int((int64_t)now))));
}

static void check_guest(struct here *h)
{
    const struct value *spec = h->o->spec;
    if (ifname_is_libvirts(h->o->name) && value_get(spec, "firewall") &&
        !value_get(spec, "guest_mac"))
        here_advise(h, "/spec/guest_mac", ERR_FIELD_MISSING,
            what("%s cannot follow its guest", TITLE_OF(h->o)),
            why("libvirt gives a restarted guest another interface, which then has no firewall"),
            fix("set the port's guest MAC address"));
    if (proxmox_nic_parse(h->o->name, NULL) &&
        (value_get(spec, "vlan") || value_get(spec, "trunk")))
        here_advise(h, value_get(spec, "vlan") ? "/spec/vlan" : "/spec/trunk", ERR_FIELD_CONFLICT,
            what("%s replaces the VLANs that Proxmox VE sets", TITLE_OF(h->o)),
            why("that includes its trunks, and applies to a later untagged guest with the same ID"),
            fix("set the VLANs in Proxmox VE instead, or delete the port with its guest"));
}

/* An interface that is there already when a port wants it; one to come is waited for. */
static void validate_port(struct here *h)
{
    const char *bridge_name = object_text(h->o, "switch", h->node);
    if (bridge_name && !site_maker(&h->site, bridge_name))
        check_foreign_bridge(h, bridge_name);
    else if (bridge_name)
        check_switch_mtu(h, bridge_name);
    if (port_is_existing(h->o))
        check_guest(h);
    const char *type = object_text(h->o, "type", h->node);
    const char *on = vale_named_by(h->o) ? vale_named_by(h->o) : bridge_name;
    const struct netif *l = here_link(h, h->o->name);
    if (!type || strcmp(type, "existing") != 0 || !on || !l || l->ours)
        return;
    struct err e;
    if (vale_named_by(h->o) && !suits_vale(h->actual, l, h->o, &e)) {
        here_refuse(h, "/name", e.code, e.what, e.why, &e.fix);
        return;
    }
    here_check_driver_mtu(h, l, l->name);
    const struct netif *master = here_master(h, l), *bridge = here_link(h, on);
    if (bridge_name && (guest_is_in_firewall_bridge(l) || guest_is_another(l, h->o)))
        return; /* the port applies to another interface */
    if (master && master == bridge)
        return; /* it hangs there already */
    here_check_management(h, "/name", l->name,
        what("as a port of switch %s, the interface no longer delivers packets to the host", on));
    if (l->kind == LINK_BRIDGE || !netif_is_ethernet(l))
        here_refuse(h, "/name", ERR_REF_KIND,
            what("%s cannot be attached to switch %s", l->name, on),
            l->kind == LINK_BRIDGE ? why("%s is itself a bridge", l->name)
            : l->loopback          ? why("%s is the loopback interface of %s", l->name, h->node)
                                   : why("%s is not an Ethernet interface", l->name),
            offer(fix("choose the interface of a VM or container"), action_nics(h->node)));
    else if (master && !master->ours)
        here_refuse(h, "/name", ERR_UPLINK_TAKEN,
            what("%s is attached elsewhere on %s", l->name, h->node),
            why("%s is a port of %s, which kar does not manage", l->name, master->name),
            fix("remove %s from %s first: ip link set %s nomaster", l->name, master->name,
                SHELL_WORD(l->name)));
}

static bool is_of_type(const struct object *o, const char *node, const char *type)
{
    const char *is = object_text(o, "type", node);
    return is && strcmp(is, type) == 0;
}

static void port_needs(struct here *h)
{
    if (is_of_type(h->o, h->node, "tap"))
        here_need(h, KF_TAP, "/spec/type");
    if (is_of_type(h->o, h->node, "veth"))
        here_need(h, KF_VETH, "/spec/type");
    firewall_needs(h);
    port_guard_needs(h);
    port_queue_needs(h);
    guest_limits_needs(h);
}

static bool borrows(const struct object *o, const char *node)
{
    return is_of_type(o, node, "existing") || is_of_type(o, node, "netmap");
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(PORT), .refuses = "there is no switch … on …",
        .why = "a port must be attached to a switch or an existing bridge"},
    {K(PORT), .refuses = "… cannot be attached to …",
        .why = "the switch is not a bridge, or the port is not a guest interface"},
    {K(PORT), .refuses = "… has VLANs, but its bridge has VLAN filtering off",
        .why = "kar does not manage the bridge, and it does not filter VLANs"},
    {K(PORT), .refuses = "… is attached elsewhere on …",
        .why = "the interface is a port of a bridge that kar does not manage"},
    {K(PORT), .warns = "… lowers the MTU of …",
        .why = "an adopted switch without `mtu` follows its smallest port, and this one has an address of the host"},
    {K(PORT), .warns = "… cannot follow its guest",
        .why = "it has a firewall and one of libvirt's interface names, but no `guest_mac`"},
    {K(PORT), .warns = "… replaces the VLANs that Proxmox VE sets",
        .why = "it has `vlan` or `trunk`, and one of Proxmox VE's interface names"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_port = {
    .render = render_port,
    .validate = validate_port,
    .needs = port_needs,
    .texts = texts,
    .borrows = borrows,
    .accepts = accepts,
};
