/* kind_vale.c: a fast switch. Its back end creates it (agent/guests/vale.h). The kernel has to
 * spare a parent VLAN, or to connect a parent overlay:
 *
 *     fast switch ── vu-ID ══ veth ══ vo-ID ── the overlay's switch ── tunnel
 *
 * To the overlay the fast switch is one more port, so its keepalives, filter, learning and
 * encryption need to know nothing of it (docs/adr/0055). */
#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/state/veth.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"
#include "schema/command_line.h"

/* The overlay's own switch; NULL: it has none here, and the fast switch runs without an uplink. */
static const struct netif *switch_of(const struct renderer *r, const struct object *overlay)
{
    const struct netif *b = overlay != NULL ? render_find(r, overlay->name) : NULL;
    bool is_its = b != NULL && b->kind == LINK_BRIDGE && ID_EQ(&b->owner, &overlay->id);
    return is_its ? b : NULL;
}

/* A switch with one tunnel gets its MTU from its ports, after they are rendered. */
static uint64_t mtu_of_overlay(const struct renderer *r, const struct netif *bridge)
{
    bool has_tunnel = map_get_str(&r->leads, bridge->name) != NULL;
    return has_tunnel ? render_mtu_of_uplinks(r, bridge->name) : render_mtu_of(r, bridge->name);
}

static bool end_is_free(struct renderer *r, const struct object *o, const char *name)
{
    return veth_awaits_tag_in(r->host->actual, name, &o->id) || render_name_is_free(r, o, name);
}

static struct netif *render_end(struct renderer *r, const struct object *o, const char *name,
    const char *peer, const char *role, uint64_t mtu)
{
    struct netif *l = render_link(r, o, name, LINK_VETH, role);
    netif_set_name(l, NA_VETH_PEER, peer);
    netif_set_uint(l, NA_MTU, mtu);
    if (r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1);
    return l;
}

static bool render_vale(struct renderer *r, const struct object *o)
{
    char uplink[IFNAME_BYTES], port[IFNAME_BYTES];
    const struct object *parent = vale_parent(r->in, o, r->host->node);
    const struct netif *bridge = switch_of(r, parent);
    if (bridge == NULL)
        return true;
    uint64_t mtu = mtu_of_overlay(r, bridge);
    if (!render_needs(r, o, KF_VETH) || !end_is_free(r, o, vale_uplink_ifname(&o->id, uplink)) ||
        !end_is_free(r, o, vale_overlay_ifname(&o->id, port)))
        return false;
    render_end(r, o, uplink, port, "", mtu);
    netif_set_name(render_end(r, o, port, uplink, "peer", mtu), NA_MASTER, parent->name);
    return true;
}

/* Whether the host has addresses on this interface and on no other. */
static bool has_last_address(const struct here *h, const struct netif *l)
{
    bool has = false;
    for (size_t i = 0; i < h->actual->addrs.n; i++) {
        const struct netaddr *a = &h->actual->addrs.v[i];
        const struct netif *on = netstate_link(h->actual, a->link);
        if (!on || on->loopback || ip_is_link_local(&a->prefix.ip) ||
            netstate_in_vrf(h->actual, a->link))
            continue;
        if (on != l)
            return false;
        has = true;
    }
    return has;
}

/* A macvtap of a VM, for example. */
static const struct netif *foreign_upper(const struct here *h, const struct netif *l)
{
    for (size_t i = 0; i < h->actual->links.n; i++) {
        const struct netif *upper = &h->actual->links.v[i];
        if (!upper->ours && upper->parent_index != 0 && upper->parent_index == l->index)
            return upper;
    }
    return NULL;
}

static void validate_vale(struct here *h)
{
    const struct object *vlan = vale_parent(h->in, h->o, h->node);
    const struct netif *l = vlan && vlan->kind == KIND_VLAN ? here_link(h, vlan->name) : NULL;
    if (!l)
        return;
    const struct netif *upper = foreign_upper(h, l);
    const char *cannot = what(
        "%s cannot be the parent of %s on %s", l->name, TITLE_OF(h->o), h->node);
    if (upper)
        here_refuse(h, "/spec/vlan", ERR_UPLINK_TAKEN, cannot,
            why("interface %s, which kar does not manage, has this VLAN as its parent",
                upper->name),
            fix("choose another VLAN, or delete that interface: ip link delete %s",
                SHELL_WORD(upper->name)));
    else if (has_last_address(h, l))
        here_refuse(h, "/spec/vlan", ERR_MANAGEMENT, cannot,
            why("%s has the node's only address, which is required for management", l->name),
            offer(fix("choose another VLAN, or first give another interface an address"),
                action_nics(h->node)));
    else
        here_check_management(h, "/spec/vlan", l->name,
            "as the parent of a fast switch, the interface loses its address");
}

static void vale_needs(struct here *h)
{
    if (object_text(h->o, "overlay", h->node))
        here_need(h, KF_VETH, "/spec/overlay");
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(VALE), .refuses = "… cannot be the parent of … on …",
        .why = "another program's interface has the VLAN as its parent, or the VLAN has the node's only address"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_vale = {
    .render = render_vale,
    .validate = validate_vale,
    .needs = vale_needs,
    .texts = texts,
};
