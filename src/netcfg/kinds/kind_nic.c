/* kind_nic.c: the settings of a physical interface: everything is borrowed, nothing is made. */
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/nic.h"
#include "netcfg/device/tuning.h"
#include "netcfg/host/nic.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/state/altname.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"

/* A setting that the device lacks does not keep the others from it: it may have replaced another.
 */
static void render_tuning(struct renderer *r, const struct object *o, const char *name)
{
    struct errs lacks = {0};
    tuning_render(o, r->host->node, r->host->actual, render_live(r, name), r->out, &lacks);
    if (lacks.n > 0)
        render_note(r, o, RENDER_BLOCKED, lacks.v[0].code, lacks.v[0].what, lacks.v[0].why,
            &lacks.v[0].fix);
    errs_done(&lacks);
}

static bool render_nic(struct renderer *r, const struct object *o)
{
    const char *node = r->host->node, *name = render_ifname(r, o->name);
    uint64_t mtu = object_uint(o, "mtu", node);
    if (render_live(r, name) == NULL)
        return render_gone(r, o, RENDER_WAITING, ERR_NOT_FOUND, o->name,
            what("there is no interface %s on %s", name, node),
            why("%s configures this interface", TITLE_OF(o)));

    size_t addrs = r->out->addrs.n, routes = r->out->routes.n;
    render_addresses(r, o, name);
    render_gateway(r, o, name);
    bool dhcp = object_bool(o, "dhcp", node);
    bool reached = dhcp || r->out->addrs.n > addrs || r->out->routes.n > routes;
    /* Without the protocol on an address nobody could tell ours from the operator's. */
    if ((dhcp || r->out->addrs.n > addrs) && !render_needs(r, o, KF_ADDR_PROTO)) {
        r->out->addrs.n = addrs;
        r->out->routes.n = routes;
        return false;
    }
    struct netif *l = render_borrow(r, o, name);
    if (mtu != 0)
        netif_set_uint(l, NA_MTU, mtu);
    if (reached)
        netif_set_uint(l, NA_UP, 1);
    render_lease_note(r, o, name, name);
    render_tuning(r, o, name);
    return true;
}

/* Two people set up one NIC at the same moment: the settings that stand decide alone. */
static bool nic_is_anothers(const struct renderer *r, const struct object *o, const char *name)
{
    const struct object *x;
    for (size_t i = 0; (x = intent_each_on(r->in, r->host->node, KIND_NIC, &i)) != NULL;) {
        const struct verdict *v = r->v != NULL ? admission_verdict(r->v, &x->id) : NULL;
        if (x != o && (v == NULL || v->type == VERDICT_ADMITTED) &&
            strcmp(render_ifname(r, x->name), name) == 0)
            return true;
    }
    return false;
}

/* What the settings of a nic put there: nothing of it carries a mark but its rows. */
static void preserve_nic(struct renderer *r, const struct object *o)
{
    const struct netstate *s = r->host->actual;
    const char *name = render_ifname(r, o->name);
    if (nic_is_anothers(r, o, name))
        return;
    render_keep_loan(r, o, name, NA_MTU);
    render_keep_loan(r, o, name, NA_UP);
    ROWS_OF_LINK(s->settings, i, name)
    {
        if (r->host->loans &&
            borrowed_find(r->host->loans, name, loan_attr_of(&s->settings.v[i]))) {
            VEC_PUSH(&r->out->settings, s->settings.v[i]);
            r->out->settings.v[r->out->settings.n - 1].owner = o->id;
        }
    }
    for (size_t i = 0; i < s->addrs.n; i++) {
        if (strcmp(s->addrs.v[i].link, name) == 0 && netaddr_is_ours(&s->addrs.v[i])) {
            VEC_PUSH(&r->out->addrs, s->addrs.v[i]);
            r->out->addrs.v[r->out->addrs.n - 1].owner = o->id;
        }
    }
    for (size_t i = 0; i < s->routes.n; i++) {
        if (strcmp(s->routes.v[i].link, name) == 0 && netroute_is_gateway(&s->routes.v[i])) {
            VEC_PUSH(&r->out->routes, s->routes.v[i]);
            r->out->routes.v[r->out->routes.n - 1].owner = o->id;
        }
    }
}

/* --- actions --- */

static bool is_plain_nic(const struct netif *l)
{
    return l != NULL && nic_is(l) && netif_name(l, NA_MASTER)[0] == '\0';
}

struct value *nic_raise_mtu(const struct netif *l, const char *node, uint64_t mtu)
{
    if (!is_plain_nic(l) || (l->mtu_max != 0 && mtu > l->mtu_max))
        return NULL;
    return action_field(action_document("raise-nic-mtu", "set", KIND_NIC, l->name, node), "mtu",
        value_int((int64_t)mtu));
}

struct value *nic_add_address(const struct netif *l, const char *node)
{
    if (!is_plain_nic(l))
        return NULL;
    struct value *list = value_list();
    value_add(list, action_input("ADDRESS/LENGTH"));
    return action_field(
        action_document("add-nic-address", "set", KIND_NIC, l->name, node), "address", list);
}

/* --- against the live kernel --- */

/* An interface may have its addresses from others; rules judge those of the object. */
static void check_nic_gateway(struct here *h, const struct netif *l, const struct static_gateway *g)
{
    const char *text = object_text(h->o, g->field, h->node), *why_ = NULL;
    struct ip gateway = g->ip;
    struct err_text t, at;
    bool reached = object_bool(h->o, "onlink", h->node) ||
                   (gateway.family == 4 && object_bool(h->o, "dhcp", h->node));
    if (object_value(h->o, "address", h->node) || ip_is_link_local(&gateway))
        return;
    for (size_t i = 0; i < h->actual->addrs.n; i++) {
        const struct netaddr *a = &h->actual->addrs.v[i];
        bool on = strcmp(a->link, l->name) == 0;
        if (ip_cmp(&a->prefix.ip, &gateway) == 0 && !netstate_in_vrf(h->actual, a->link))
            why_ = err_text_format(&t, "%s on %s has the gateway's address", a->link, h->node);
        else if (on && prefix_is_edge(&a->prefix, &gateway))
            why_ = "the gateway is the network or broadcast address of the subnet";
        const struct prefix subnet = netaddr_subnet(a);
        reached |= on && !netaddr_is_ours(a) && prefix_contains(&subnet, &gateway);
    }
    if (reached && !why_)
        return;
    here_refuse(h, err_text_format(&at, "/spec/%s", g->field), ERR_FIELD_CONFLICT,
        what("gateway %s of %s cannot be reached", text, TITLE_OF(h->o)),
        why_ ? why("%s", why_) : why("%s has no address in the gateway's subnet", l->name),
        why_ ? fix("use the address of the router")
             : fix("give %s an address in the gateway's subnet, or set onlink if the gateway is on "
                   "the same link",
                   l->name));
}

static void check_tuning(struct here *h, const struct netif *l)
{
    const struct netsetting *vfs = setting_find(h->actual, l->name, SET_VF_COUNT, 0);
    const struct value *asked = object_value(h->o, "sriov_vfs", h->node);
    struct netstate rows = {0};
    struct errs lacks = {0};
    tuning_render(h->o, h->node, h->actual, l, &rows, &lacks);
    for (const struct err *e = lacks.v; e < VEC_END(&lacks); e++)
        here_refuse(h, e->at, e->code, e->what, e->why, &e->fix);
    if (lacks.n == 0 && asked && vfs && vfs->value.w[0] != 0 && vfs->value.w[0] != asked->i)
        here_warn(h, "/spec/sriov_vfs", ERR_IN_USE,
            what("this removes the %u virtual functions of %s on %s", vfs->value.w[0], l->name,
                h->node),
            why("the kernel changes their number only from 0, so guests lose their VFs"),
            offer(fix("stop the guests that use them, then continue"), action_repeat("yes")));
    errs_done(&lacks);
    netstate_done(&rows);
}

static void validate_nic(struct here *h)
{
    const char *name = intent_ifname(h->in, h->node, h->o->name);
    const struct netif *l = here_link(h, name);
    if (!l || !netif_is_named(l, name)) {
        here_refuse(h, "/name", ERR_REF_UNKNOWN,
            what("there is no interface %s on %s", name, h->node),
            why("a nic object configures an existing interface of the host"),
            offer(fix("choose a NIC of the host"), action_nics(h->node)));
        return;
    }
    struct nic nic;
    nic_describe(h->actual, l, NULL, &nic);
    const struct netif *master = here_master(h, l);
    bool is_adopted_now = master && master->kind == LINK_BRIDGE && !master->ours &&
                          site_maker(&h->site, master->name);
    bool only_tunes = nic_is(l) && nic_is_tuned(h->o) && !nic_sets_link(h->o);
    if (!nic.editable && !is_adopted_now && !only_tunes) {
        here_refuse(h, "/name", ERR_REF_KIND,
            what("%s on %s cannot be configured as a NIC", name, h->node), why("%s", nic.why),
            offer(fix("choose a NIC of the host"), action_nics(h->node)));
        return;
    }
    here_check_management(h, "", name, "this change modifies the interface's settings");
    here_check_driver_mtu(h, l, name);
    check_tuning(h, l);
    struct static_gateway g;
    for (size_t i = 0; addresses_each_gateway(h->o, h->node, &i, &g);)
        check_nic_gateway(h, l, &g);
}

static void nic_needs(struct here *h)
{
    /* Without it nobody could tell ours from the operator's own on a foreign interface. */
    if (object_value(h->o, "address", h->node))
        here_need(h, KF_ADDR_PROTO, "/spec/address");
    if (object_bool(h->o, "dhcp", h->node))
        here_need(h, KF_ADDR_PROTO, "/spec/dhcp");
}

static bool borrows(const struct object *o, const char *node)
{
    (void)o, (void)node;
    return true;
}

/* clang-format off */
static const struct validate_text texts[] = {
    {K(NIC), .refuses = "… on … cannot be configured as a NIC",
        .why = "a nic object configures a physical interface, not one that kar or another program created"},
    {K(NIC), .refuses = "gateway … of … cannot be reached",
        .why = "a gateway must be another host in one of the interface's subnets"},
    {K(NIC), .refuses = "… cannot be set on … of …",
        .why = "the device or its driver lacks the setting, or does not support the value"},
    {K(NIC), .warns = "this removes the … virtual functions of … on …",
        .why = "a change of their number removes all of them first, also those that guests use"},
    {0},
};
/* clang-format on */

const struct kind_netcfg netcfg_of_nic = {
    .render = render_nic,
    .preserve = preserve_nic,
    .validate = validate_nic,
    .needs = nic_needs,
    .texts = texts,
    .borrows = borrows,
};
