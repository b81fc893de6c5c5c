/* kind_vale.c: a fast switch. It has no interface of its own: its back end makes it
 * (agent/converge/vale.h). The kernel only has to spare its parent VLAN. */
#include "intent/vale.h"
#include "netcfg/kinds/kind.h"
#include "schema/action.h"

static bool render_vale(struct renderer *r, const struct object *o)
{
    (void)r;
    (void)o;
    return true;
}

/* Whether the host has addresses on this interface and on no other. */
static bool has_last_address(const struct here *h, const struct netlink *l)
{
    bool has = false;
    for (size_t i = 0; i < h->actual->addrs.n; i++) {
        const struct netaddr *a = &h->actual->addrs.v[i];
        const struct netlink *on = netstate_link(h->actual, a->link);
        if (!on || on->loopback || ip_is_link_local(&a->prefix.ip))
            continue;
        if (on != l)
            return false;
        has = true;
    }
    return has;
}

/* A macvtap of a VM, for example. */
static const struct netlink *foreign_upper(const struct here *h, const struct netlink *l)
{
    for (size_t i = 0; i < h->actual->links.n; i++) {
        const struct netlink *upper = &h->actual->links.v[i];
        if (!upper->ours && upper->parent_index != 0 && upper->parent_index == l->index)
            return upper;
    }
    return NULL;
}

static void validate_vale(struct here *h)
{
    const struct object *vlan = vale_parent(h->in, h->o, h->node);
    const struct netlink *l = vlan ? here_link(h, vlan->name) : NULL;
    if (!l)
        return;
    const struct netlink *upper = foreign_upper(h, l);
    const char *cannot = what(
        "%s cannot be the parent of %s on %s", l->name, TITLE_OF(h->o), h->node);
    if (upper)
        here_refuse(h, "/spec/vlan", ERR_UPLINK_TAKEN, cannot,
            why("interface %s, which kar does not manage, has this VLAN as its parent",
                upper->name),
            fix("choose another VLAN, or delete that interface: ip link delete %s", upper->name));
    else if (has_last_address(h, l))
        here_refuse(h, "/spec/vlan", ERR_MANAGEMENT, cannot,
            why("%s has the node's only address, which is required for management", l->name),
            offer(fix("choose another VLAN, or first give another interface an address"),
                action_nics(h->node)));
    else
        here_check_management(h, "/spec/vlan", l->name,
            "as the parent of a fast switch, the interface loses its address");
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
    .texts = texts,
};
