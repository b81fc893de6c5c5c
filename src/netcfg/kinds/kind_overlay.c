/* kind_overlay.c: a tunnel: its device, one forwarding entry for each remote endpoint (head-end
 * replication, RFC 7348 §4.2) or for a multicast group, and the switch with the overlay's name.
 * Geneve and gretap have a device in place of each entry. */
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/learning.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/router.h"
#include "netcfg/host/floating.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/overlay_encapsulation.h"
#include "netcfg/kinds/overlay_rivals.h"
#include "netcfg/kinds/overlay_static.h"
#include "netcfg/kinds/port_firewall.h"
#include "netcfg/kinds/router.h"
#include "netcfg/state/linkkind.h"
#include "netcfg/state/tunnels.h"
#include "schema/action.h"
#include "schema/command_line.h"

/* --- encapsulations -------------------------------------------------------- */

/* The kernel treats 0 as its default of 300 s (vxlan_config_validate); this is 136 years. */
enum { AGEING_NEVER = UINT32_MAX };

static bool learns(const struct renderer *r, const struct object *o)
{
    const char *learning = object_text(o, "learning", r->host->node);
    return learning == NULL || strcmp(learning, "flood") == 0;
}

static void fill_vxlan(
    const struct renderer *r, const struct object *o, const struct ip *local, struct netif *l)
{
    const char *node = r->host->node;
    uint64_t ageing = object_uint(o, "ageing_s", node);
    netif_set_uint(l, NA_VX_ID, ledger_vni_of(r->l, o));
    netif_set_ip(l, NA_VX_LOCAL, local);
    netif_set_uint(l, NA_VX_PORT, object_uint(o, "port", node));
    netif_set_uint(l, NA_VX_TTL, object_uint(o, "ttl", node));
    netif_set_uint(l, NA_VX_TOS, object_uint(o, "tos", node));
    netif_set_uint(l, NA_VX_LEARNING, learns(r, o));
    netif_set_uint(l, NA_VX_AGEING, ageing ? ageing : AGEING_NEVER);
    netif_set_uint(l, NA_VX_LIMIT, object_uint(o, "limit", node));
    fill_group_and_source_ports(o, l);
    fill_udp_checksum(o, local, l);
}

/* A row for each value of the field `encapsulation`. linkkinds[] has the required kernel feature;
 * ends_overhead, which the rules also use, has the bytes added to a frame. */
static const struct encapsulation {
    const char *name;
    enum linkkind link;
    void (*fill)(
        const struct renderer *r, const struct object *o, const struct ip *local, struct netif *l);
} encapsulations[] = {
    {"vxlan", LINK_VXLAN, fill_vxlan},
    {"geneve", LINK_GENEVE, fill_geneve},
    {"gretap", LINK_GRETAP, fill_gretap},
};

static const struct encapsulation *encapsulation_of(const struct object *o)
{
    const char *name = object_text(o, "encapsulation", NULL);
    size_t i = ARRAY_LEN(encapsulations) - 1;
    while (i > 0 && strcmp(encapsulations[i].name, name) != 0)
        i--;
    return &encapsulations[i];
}

/* --- the local endpoint ---------------------------------------------------- */

struct underlay {
    char link[IFNAME_BYTES]; /* the one that the overlay refers to */
    struct ip local;
    uint64_t mtu; /* inside the tunnel */
    bool routed;  /* remote endpoints may be reached over any interface */
};

/* `live`: its underlay, if that is an interface of this host; else NULL. */
static struct value *address_action(
    const struct intent *in, const struct end *e, const struct netif *live)
{
    const struct object *by = end_carrier(in, e);
    return by != NULL ? render_address_action(by, e->node) : nic_add_address(live, e->node);
}

/* Finds the local endpoint's underlay interface and address; false with a note on failure. */
static bool find_underlay(
    struct renderer *r, const struct object *o, const struct end *e, struct underlay *ret)
{
    const char *node = r->host->node;
    const struct object *by = e != NULL ? end_carrier(r->in, e) : NULL;
    if (e == NULL || e->under == NULL)
        return render_note(r, o, RENDER_BLOCKED, ERR_OVERLAY_UNDERLAY,
            what("%s has no underlay interface on %s", TITLE_OF(o), node), NULL,
            offer(fix("set the underlay interface or VLAN of the overlay"), action_show(o)));
    render_ref(r, e->under, ret->link);
    if (!render_exists(r, ret->link))
        return render_note(r, o, RENDER_BLOCKED, ERR_OVERLAY_UNDERLAY,
            what("%s is missing on %s", e->under, node),
            why("%s has this interface as its underlay", TITLE_OF(o)),
            offer(fix("restore the underlay interface, or choose another one"),
                by != NULL ? action_show(by) : action_nics(node)));
    const struct netif *live = netstate_link(r->host->actual, ret->link);
    const struct netif *wanted = render_find(r, ret->link);
    ret->routed = (live != NULL && netif_is_routed(live)) ||
                  (wanted != NULL && netif_is_routed(wanted));
    ret->local = e->address;
    const char *ip_link = render_ip_link(r, ret->link);
    if (end_uses_host_address(r->in, e) && live != NULL)
        ret->local = host_underlay_address(r->host->actual, ret->link, &e->address);
    if (ret->local.family == 0 && render_live(r, ret->link) != NULL) /* `underlay: eth1` */
        ret->local = netstate_address(r->host->actual, ret->link);
    if (ret->local.family == 0 && ip_link != ret->link)
        ret->local = netstate_address(r->host->actual, ip_link);
    bool per_node = by != NULL &&
                    (value_is(value_get(by->spec, "address"), VALUE_MAP) || pools_are_used(by));
    if (ret->local.family == 0) /* per_node: not assigned yet, as after a join */
        return render_note(r, o, per_node ? RENDER_WAITING : RENDER_BLOCKED, ERR_OVERLAY_UNDERLAY,
            what("%s has no static address on %s", e->under, node),
            why("%s requires a static address for its endpoint", TITLE_OF(o)),
            offer(fix("give %s a static address on %s", e->under, node),
                address_action(r->in, e, live)));
    if (ret->routed && ret->local.family == 6 && ip_is_link_local(&ret->local))
        return render_note(r, o, RENDER_BLOCKED, ERR_FIELD_RANGE,
            what("the endpoint of %s on %s has a link-local address", TITLE_OF(o), node),
            why("%s is a loopback, whose address must be routable", e->under),
            fix("give %s a global or unique local address as its first one", e->under));
    return true;
}

/* The smallest MTU of the routes to the remote endpoints, which may change at any time. */
static uint64_t mtu_of_ways(struct renderer *r, const struct ends *ends, const struct ip *local)
{
    enum { MTU_USUAL = 1500 }; /* until there is a route */
    uint64_t least = 0;
    r->notes->live = true;
    for (size_t i = 0; r->host->mtu_to != NULL && i < ends->n; i++) {
        const struct end *e = &ends->v[i];
        if ((e->node != NULL && strcmp(e->node, r->host->node) == 0) ||
            e->address.family != local->family)
            continue;
        uint64_t mtu = r->host->mtu_to(r->host->mtu_ctx, local, &e->address);
        if (mtu != 0 && (least == 0 || mtu < least))
            least = mtu;
    }
    return least != 0 ? least : MTU_USUAL;
}

/* A switch gets its MTU from its ports only after all links are rendered; its uplink is the port
 * that tunnel packets use. */
static uint64_t mtu_of_link(const struct renderer *r, const char *name)
{
    enum { MTU_ISOLATED = 1500 };
    const struct netif *l = render_find(r, name);
    bool has_uplink = map_get_str(&r->leads, name) != NULL;
    if (l == NULL || l->kind != LINK_BRIDGE || l->borrowed || netif_has(l, NA_MTU))
        return render_mtu_of(r, name);
    uint64_t mtu = has_uplink ? render_mtu_of_uplinks(r, name) : render_mtu_of(r, name);
    return mtu != 0 ? mtu : MTU_ISOLATED;
}

static bool find_mtu(
    struct renderer *r, const struct object *o, const struct ends *ends, struct underlay *u)
{
    enum { MTU_LEAST = 68 };
    uint64_t below = u->routed ? mtu_of_ways(r, ends, &u->local) : mtu_of_link(r, u->link);
    uint64_t above = u->routed ? 0 : mtu_of_link(r, render_ip_link(r, u->link));
    below = above != 0 && above < below ? above : below; /* its addresses are on a switch */
    uint64_t overhead = ends_overhead(o, u->local.family);
    const struct value *v = object_value(o, "mtu", r->host->node);
    uint64_t most = below > overhead ? below - overhead : 0;
    u->mtu = value_is(v, VALUE_INT) ? (uint64_t)v->i : most;
    if (u->mtu >= MTU_LEAST && u->mtu <= most)
        return true;
    return render_note(r, o, RENDER_BLOCKED, ERR_FIELD_RANGE,
        what("MTU %u of %s does not fit on %s", (unsigned)u->mtu, TITLE_OF(o), r->host->node),
        why("%s has MTU %u, and the tunnel adds %u bytes",
            u->routed ? "the path to the remote endpoints" : u->link, (unsigned)below,
            (unsigned)overhead),
        offer(fix("lower the MTU of the overlay, or raise that of %s",
                  u->routed ? "the interfaces on that path" : u->link),
            most >= MTU_LEAST ? action_set("auto-overlay-mtu", o, "mtu", value_text("auto"))
                              : NULL));
}

/* --- remote endpoints ------------------------------------------------------ */

/* A point-to-point tunnel is created only once the remote endpoint has agreed: half a tunnel would
 * drop frames (docs/adr/0019). false with a note. */
static bool pair_holds(struct renderer *r, const struct object *o, const struct ends *ends)
{
    const struct render_gate *g = r->host->gate;
    const struct end *other = ends_other(ends, r->host->node);
    struct render_note n = {.object = o->id, .pair = true};
    enum render_pair is = PAIR_HELD;
    if (other != NULL && render_is_replay(r))
        return !render_replay_wait(r, o);
    if (g != NULL && other != NULL)
        is = g->pair(g->ctx, o, other->node, &n.reason);
    if (is == PAIR_HELD)
        return true;
    n.outcome = is == PAIR_ASKED ? RENDER_ASKED : RENDER_WAITING;
    VEC_PUSH(r->notes, n);
    return false;
}

bool render_vni_is_released(const struct renderer *r, const struct object *o)
{
    return entry_is_restored(intent_entry(r->in, &o->id)) &&
           !ledger_permits_vni(r->l, r->in, &o->id, ledger_vni_of(r->l, o));
}

/* No tunnel is created while another overlay may still have one with its VNI (docs/adr/0031). One
 * that exists stays. false with a note. */
bool render_vni_is_free(struct renderer *r, const struct object *o, const struct netif *l)
{
    const struct render_gate *g = r->host->gate;
    uint32_t vni = ledger_vni_of(r->l, o);
    struct render_note n = {.object = o->id};
    if (g == NULL || g->vni == NULL)
        return true;
    n.outcome = g->vni(g->ctx, o, vni, &n.reason);
    if (n.outcome == RENDER_DONE)
        return true;
    r->notes->live = true;
    if (l != NULL && l->ours && netif_uint(l, NA_VX_ID) == vni &&
        ledger_permits_vni(r->l, r->in, &o->id, vni))
        return true;
    VEC_PUSH(r->notes, n);
    return false;
}

static struct value *remote_address_action(const struct intent *in, const struct end *e)
{
    /* Only its own node knows more about the interface. */
    struct netif nic = {.loopback = strcmp(e->under, "lo") == 0};
    ifname_copy(nic.name, e->under);
    return address_action(in, e, e->on_vlan ? NULL : &nic);
}

/* --- the device and its switch --------------------------------------------- */

static void render_device(struct renderer *r, const struct object *o, const char *device,
    const char *role, const struct underlay *u)
{
    const struct encapsulation *as = encapsulation_of(o);
    struct mac mac = render_mac(r, &o->id, "");
    struct netif *l = render_link(r, o, device, as->link, role);
    netif_set_mac(l, &mac);
    /* The link with the address. A tunnel bound to a loopback could not send elsewhere. */
    netif_set_name(l, NA_PARENT, u->routed ? "" : render_ip_link(r, u->link));
    netif_set_uint(l, NA_MTU, u->mtu);
    as->fill(r, o, &u->local, l);
    if (overlay_is_encrypted(o))
        render_encrypted_tunnel(r, l);
    if (r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1);
    const struct uplink *led = render_uplink(r, device);
    if (led == NULL)
        netif_set_name(l, NA_MASTER, o->name);
    if (led != NULL && led->held)
        return;
    netif_set_uint(l, NA_PORT_LEARNING, learns(r, o));
    bool gossips = learning_is_gossip(o);
    netif_set_uint(l, NA_PORT_FLOOD, !gossips || learning_unmapped_endpoint(o).family != 0);
    netif_set_uint(l, NA_PORT_NEIGH_SUPPRESS, gossips);
}

/* The devices of a mesh are isolated from each other: every endpoint sends to all others itself. */
static void render_device_to(
    struct renderer *r, const struct object *o, const struct end *e, const struct underlay *u)
{
    struct tunnel_name t = tunnel_name_of(o, &e->address);
    bool was_removed = e->node != NULL && intent_node(r->in, e->node) == NULL;
    if (was_removed || render_find(r, t.name) != NULL)
        return;
    render_device(r, o, t.name, t.role, u);
    struct netif *l = render_find(r, t.name);
    netif_set_ip(l, NA_VX_REMOTE, &e->address);
    if (netif_is_mesh_device(l))
        netif_set_uint(l, NA_PORT_ISOLATED, 1);
}

static void render_flooding(struct renderer *r, const struct object *o, const char *device,
    const struct ip *to, uint16_t port)
{
    struct netfdb f = {.dst = *to, .port = port, .owner = o->id};
    ifname_copy(f.link, device);
    VEC_PUSH(&r->out->fdb, f);
}

static void render_ends(struct renderer *r, const struct object *o, const struct ends *ends,
    const char *device, const struct underlay *u)
{
    const struct ip *local = &u->local;
    for (size_t i = 0; i < ends->n; i++) {
        const struct end *e = &ends->v[i];
        if (e->node != NULL ? strcmp(e->node, r->host->node) == 0 : ip_cmp(&e->address, local) == 0)
            continue;
        struct ip to = ends_tunnel_address(r->in, o, e);
        if (to.family == 0 && overlay_is_encrypted(o))
            continue; /* its node was removed */
        if (e->address.family == local->family) {
            if (!overlay_is_vxlan(o))
                render_device_to(r, o, e, u);
            else if (object_text(o, "group", NULL) == NULL)
                render_flooding(r, o, device, &to, overlay_remote_port(o, e));
            continue;
        }
        render_note(r, o, RENDER_WAITING, ERR_OVERLAY_ENDS,
            e->address.family == 0
                ? what("the endpoint of %s on %s has no address yet", TITLE_OF(o), e->node)
                : what("an endpoint of %s has an address of another IP family", TITLE_OF(o)),
            why("no frames are sent to this endpoint"),
            e->address.family || !e->under
                ? offer(fix("give all endpoints addresses of one IP family"), action_show(o))
                : offer(fix("give %s a static address on %s", e->under, e->node),
                      remote_address_action(r->in, e)));
    }
}

static void render_tunnels(struct renderer *r, const struct object *o, struct ends *ends,
    const char *device, const struct underlay *u)
{
    struct ip group;
    if (!overlay_is_vxlan(o)) {
        render_ends(r, o, ends, device, u);
        return;
    }
    ends_add_static(o, ends);
    render_device(r, o, device, "", u);
    if (overlay_group(o, &group))
        render_flooding(r, o, device, &group, 0);
    render_ends(r, o, ends, device, u);
    render_static_entries(r, o, ends, device);
}

static bool render_overlay(struct renderer *r, const struct object *o)
{
    char device[IFNAME_BYTES];
    struct ends ends;
    struct underlay u = {{0}};
    ifname_of_overlay(&o->id, device);
    bool own_switch = render_uplink(r, device) == NULL;
    if (!render_needs(r, o, linkkinds[encapsulation_of(o)->link].needs) ||
        !render_needs(r, o, KF_BRIDGE) || !render_can_firewall(r, o) ||
        !render_name_is_free(r, o, device) || (own_switch && !render_name_is_free(r, o, o->name)) ||
        (overlay_is_encrypted(o) && !render_can_encrypt(r, o)) || !render_router_is_ready(r, o))
        return false;
    bool released = render_vni_is_released(r, o); /* then only its own switch is rendered */
    if (released ? !own_switch : ledger_vni_of(r->l, o) == 0)
        return render_note(r, o, RENDER_PENDING, ERR_VNI_TAKEN,
            what("%s has no VNI yet", TITLE_OF(o)), why("the quorum has not granted a VNI yet"),
            NULL);

    ends_of(r->in, o, &ends);
    bool found = find_underlay(r, o, ends_on_node(&ends, r->host->node), &u) &&
                 encapsulation_fits(r, o, &u.local, u.routed, own_switch) &&
                 find_mtu(r, o, &ends, &u) &&
                 (released ||
                     (pair_holds(r, o, &ends) &&
                         render_vni_is_free(r, o, netstate_tunnel(r->host->actual, o)) &&
                         overlay_has_no_rival(r, o, encapsulation_of(o)->link, u.local.family)));
    if (found && !released)
        render_tunnels(r, o, &ends, device, &u);
    if (found && own_switch) {
        render_bridge_common(r, o, render_link(r, o, o->name, LINK_BRIDGE, "sw"));
        if (render_find(r, device) != NULL)
            render_leads(r, o->name, device);
        else /* it may have no device to take its MTU from */
            netif_set_uint(render_find(r, o->name), NA_MTU, u.mtu);
        if (overlay_is_routed(o))
            render_overlay_gateway(r, o);
    }
    if (found)
        render_addresses(r, o, own_switch ? o->name : device);
    ends_done(&ends);
    return found;
}

/* Whether its endpoint is on a switch, or on a VLAN that is rendered after the switches. */
static bool is_on_switch(const struct renderer *r, const struct object *o)
{
    struct ends ends;
    ends_of_node(r->in, o, r->host->node, &ends);
    const struct object *by = ends.n > 0 ? end_carrier(r->in, &ends.v[0]) : NULL;
    ends_done(&ends);
    return by != NULL && (by->kind == KIND_SWITCH ||
                             (by->kind == KIND_VLAN && netcfg_of(KIND_VLAN)->is_late(r, by)));
}

/* --- validation against the live kernel --- */

static const char *under_field(const struct end *e, char ret[64])
{
    if (e->index == ENDS_UNLISTED || !e->on_vlan)
        snprintf(ret, 64, "/spec/%s", e->on_vlan ? "vlan" : "underlay");
    else
        snprintf(ret, 64, "/spec/endpoints/%d/vlan", e->index);
    return ret;
}

/* A VLAN that this change creates or edits is validated separately; any other must be active. */
static void check_vlan(struct here *h, const struct end *e, const char *field)
{
    const struct object *vlan = site_maker(&h->site, e->under);
    if (!vlan || vlan->kind != KIND_VLAN || map_get(&h->changed, vlan->id.b, sizeof(vlan->id.b)))
        return;
    const struct netif *l = here_link(h, vlan->name);
    bool made = l && l->ours && ID_EQ(&l->owner, &vlan->id);
    if (made && netif_is_up(l) && l->carrier)
        return;
    here_refuse(h, field, ERR_OVERLAY_UNDERLAY,
        what("%s is not active on %s", TITLE_OF(vlan), h->node),
        !made            ? why("interface %s does not exist", vlan->name)
        : netif_is_up(l) ? why("the parent of %s has no link", vlan->name)
                         : why("%s is down", vlan->name),
        offer(fix("repair the VLAN first"), action_show(vlan)));
}

static void check_underlay_address(
    struct here *h, const struct end *e, const struct netif *l, const char *field)
{
    if (e->net.ip.family)
        return; /* the address comes from the NIC's settings */
    const struct netif *master = here_master(h, l);
    bool any = false, dynamic = false, found = false;
    for (size_t i = 0; i < h->actual->addrs.n; i++) {
        const struct netaddr *a = &h->actual->addrs.v[i];
        if (strcmp(a->link, l->name) != 0)
            continue;
        dynamic = dynamic || a->dynamic;
        any = any || netaddr_is_static(a);
        found = found ||
                (netaddr_is_static(a) && e->given && ip_cmp(&a->prefix.ip, &e->address) == 0);
    }
    if (!any)
        here_refuse(h, field, ERR_OVERLAY_UNDERLAY,
            what("%s has no static address on %s", l->name, h->node),
            dynamic
                ? why("the addresses of %s come from DHCP or router advertisements, and may change",
                      l->name)
                : why("%s requires a static address for its endpoint", TITLE_OF(h->o)),
            l->loopback
                ? fix("add an address: ip address add ADDRESS/32 dev %s", SHELL_WORD(l->name))
            : master
                ? fix("use %s as the underlay, because %s is its port", master->name, l->name)
                : offer(fix("give %s a static address", l->name), address_action(h->in, e, l)));
    else if (e->given && !found)
        here_refuse(h, field, ERR_OVERLAY_UNDERLAY,
            what("%s is not an address of %s on %s", ip_format(&e->address, (char[IP_TEXT]){0}),
                l->name, h->node),
            why("%s uses this address for its endpoint", TITLE_OF(h->o)),
            offer(fix("omit the address, or choose one that %s has", l->name),
                action_nic(l->name, h->node)));
}

static void check_underlay(struct here *h, const struct end *e, const char *field)
{
    const char *name = intent_ifname(h->in, h->node, e->under);
    const struct netif *l = here_link(h, name);
    if (site_maker(&h->site, e->under)) { /* the rules have validated the rest */
        if (l && end_uses_host_address(h->in, e))
            check_underlay_address(h, e, l, field);
        return;
    }
    if (!l) {
        here_refuse(h, field, ERR_OVERLAY_UNDERLAY,
            what("there is no interface %s on %s", name, h->node),
            why("%s has this interface as its underlay", TITLE_OF(h->o)),
            offer(fix("choose another underlay interface"), action_nics(h->node)));
        return;
    }
    if (!netif_is_up(l) || (!l->carrier && !l->loopback)) {
        here_refuse(h, field, ERR_OVERLAY_UNDERLAY, what("%s is inactive on %s", name, h->node),
            why("%s %s", name, netif_is_up(l) ? "has no link" : "is down"),
            netif_is_up(l)
                ? offer(fix("check the cable of %s, or choose another interface", name),
                      action_nic(name, h->node), action_nics(h->node))
                : offer(fix("bring the interface up (ip link set %s up), or choose another one",
                            SHELL_WORD(name)),
                      action_nics(h->node)));
        return;
    }
    check_underlay_address(h, e, l, field);
}

/* The underlay's live MTU; 0 if the intent sets one (the rules check it) or there is no link. */
static uint64_t live_mtu(const struct here *h, const struct end *e, const char **ret_name)
{
    const char *name = e->under;
    if (e->on_vlan) {
        const struct object *vlan = site_maker(&h->site, e->under);
        if (!vlan || vlan->kind != KIND_VLAN || object_uint(vlan, "mtu", h->node))
            return 0;
        name = object_text(vlan, "parent", h->node);
    }
    const struct object *nic = name ? ifname_carrier(h->in, h->node, name) : NULL;
    const struct netif *l = name ? here_link(h, name) : NULL;
    if (!l || netif_is_routed(l) || (nic && object_uint(nic, "mtu", h->node)) ||
        !netif_has(l, NA_MTU))
        return 0;
    *ret_name = l->name;
    return l->attr[NA_MTU].u;
}

static void check_mtu(struct here *h, const struct end *e)
{
    const struct value *mtu = object_value(h->o, "mtu", h->node);
    const char *name = NULL;
    uint64_t below = value_is(mtu, VALUE_INT) ? live_mtu(h, e, &name) : 0;
    unsigned overhead = ends_overhead(h->o, e->address.family);
    if (!below || (uint64_t)mtu->i + overhead <= below)
        return;
    here_refuse(h, "/spec/mtu", ERR_OVERLAY_UNDERLAY,
        what("MTU %lld of %s does not fit its underlay on %s", (long long)mtu->i, TITLE_OF(h->o),
            h->node),
        why("%s has MTU %u, and the tunnel adds %u bytes", name, (unsigned)below, overhead),
        offer(fix("set the overlay's MTU to auto, or raise that of %s to %lld", name,
                  (long long)mtu->i + overhead),
            nic_raise_mtu(here_link(h, name), h->node, (uint64_t)mtu->i + overhead)));
}

/* --- entry points ----------------------------------------------------------------------------- */

static void validate_overlay(struct here *h)
{
    struct ends ends;
    ends_of_node(h->in, h->o, h->node, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        char field[64];
        if (!e->under)
            continue;
        if (!h->own && e->on_vlan)
            check_vlan(h, e, under_field(e, field));
        else if (!h->own)
            check_underlay(h, e, under_field(e, field));
        check_mtu(h, e);
        overlay_check_rivals(h, encapsulation_of(h->o)->link, e->address.family);
    }
    ends_done(&ends);
}

static void overlay_needs(struct here *h)
{
    here_need(h, KF_BRIDGE, "");
    firewall_needs(h);
    here_need(h, linkkinds[encapsulation_of(h->o)->link].needs, "");
    if (overlay_is_encrypted(h->o)) {
        here_need(h, KF_WIREGUARD, "/spec/encrypt");
        here_need(h, KF_IPV6, "/spec/encrypt");
    }
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(OVERLAY), .refuses = "… is not active on …\n… is inactive on …",
        .why = "a tunnel over this interface would carry no traffic"},
    {K(OVERLAY), .refuses = "… has no static address on …\n… is not an address of … on …",
        .why = "the remote endpoints send to this endpoint's address, so it must be static"},
    {K(OVERLAY), .refuses = "MTU … of … does not fit its underlay on …",
        .why = "the tunnel adds 50 bytes to each frame, 70 over IPv6"},
    {K(OVERLAY), .refuses = "VNI … is taken on …\nUDP port … is taken on …",
        .why = "a tunnel that kar does not manage uses that VNI or port, or the port has another encapsulation"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_overlay = {
    .render = render_overlay,
    .is_late = is_on_switch,
    .below = KIND_SWITCH,
    .ifname = render_overlay_device,
    .validate = validate_overlay,
    .needs = overlay_needs,
    .texts = texts,
};
