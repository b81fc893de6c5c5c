/* cluster_faults.c: see cluster_faults.h. Overlays run over eth2; the other objects use eth1. */
#include "cluster_faults.h"

#include "cluster_underlay.h"
#include "netcfg/model/netmodel.h"

enum { SMALL_PATH_MTU = 1400, LOSS_PERCENT = 30 };

static struct netstate *kernel_edit(struct cnode *n)
{
    underlay_invalidate(n);
    net_wake(&n->c->net, n->i);
    return kernel_fake_state(n->t.kernel);
}

/* --- the underlay ----------------------------------------------------------------------------- */

static void host_set(const struct fault *f)
{
    struct cnode *n = f->node;
    struct net *net = &n->c->net;
    underlay_faults(n)->off = f->active;
    for (unsigned i = 0; i < net->n; i++) /* a host without power does not reset its connections */
        net_cut(net, n->i, i, f->active || underlay_faults(&n->c->node[i])->off);
    if (f->active)
        cnode_crash(n);
    else
        cnode_reboot(n);
}

static void vni_set(const struct fault *f)
{
    const struct agent *a = f->node->t.agent;
    const struct object *o = intent_find(a->intent, KIND_OVERLAY, FAULT_OVERLAY, a->node, NULL);
    underlay_faults(f->node)->blocked.vni = f->active ? ledger_vni(a->ledger, &o->id) : 0;
    underlay_faults(f->node)->blocked.peer = f->peer;
}

static void firewall_set(const struct fault *f)
{
    underlay_faults(f->node)->drops_tunnels = f->active;
}

static void path_mtu_set(const struct fault *f)
{
    underlay_faults(f->node)->path_mtu = f->active ? SMALL_PATH_MTU : 0;
}

static void loss_set(const struct fault *f)
{
    underlay_faults(f->node)->loss_percent = f->active ? LOSS_PERCENT : 0;
}

static void carrier_set(const struct fault *f)
{
    netstate_link(kernel_edit(f->node), "eth2")->carrier = !f->active;
}

/* --- other objects of a host ------------------------------------------------------------------ */

static void bridge_add(struct cnode *n)
{
    struct netif bridge = {.name = "br-host", .kind = LINK_BRIDGE};
    netif_set_uint(&bridge, NA_UP, 1);
    if (netmodel_link_create(kernel_edit(n), &bridge) != 0)
        cluster_fail(n->c, "cannot create a bridge on %s", n->name);
}

static void bridge_configure(struct cnode *n)
{
    bridge_add(n);
    cluster_run_ms(n->c, 1000);
    life_apply(n, "{'kind':'port','name':'vm1','nodes':'%s','spec':{'switch':'br-host'}}", n->name);
}

static void bridge_set(const struct fault *f)
{
    if (!f->active)
        bridge_add(f->node);
    else if (netmodel_link_delete(kernel_edit(f->node), "br-host") != 0)
        cluster_fail(f->node->c, "cannot delete the bridge of %s", f->node->name);
}

static void gateway_configure(struct cnode *n)
{
    life_apply(n,
        "{'kind':'nic','name':'eth1','nodes':'%s',"
        "'spec':{'address':'192.0.2.1/24','gateway':'192.0.2.254'}}",
        n->name);
}

static void gateway_set(const struct fault *f)
{
    underlay_faults(f->node)->gateway_down = f->active;
}

static void duplicate_configure(struct cnode *n)
{
    life_apply(
        n, "{'kind':'nic','name':'eth1','nodes':'%s','spec':{'address':'fd00::2/64'}}", n->name);
}

static void duplicate_set(const struct fault *f)
{
    static const struct duplicate taken = {.link = "eth1", .ip = {6, {0xfd, [15] = 2}}};
    underlay_faults(f->node)->duplicate = f->active ? taken : (struct duplicate){0};
}

static void loop_configure(struct cnode *n)
{
    life_apply(n,
        "{'kind':'switch','name':'lan','nodes':'%s','spec':{'stp':true}},"
        "{'kind':'port','name':'vm2','nodes':'%s','spec':{'switch':'lan'}}",
        n->name, n->name);
}

static void loop_set(const struct fault *f)
{
    netstate_link(kernel_edit(f->node), "vm2")->port_state = f->active ? PORT_BLOCKING
                                                                       : PORT_FORWARDING;
}

static void lacp_partner(struct cnode *n, uint8_t state)
{
    struct netstate *s = kernel_edit(n);
    netstate_link(s, "eth1")->member = (struct bond_member){
        .is = true, .link = true, .aggregator = 1, .partner = state};
    netstate_link(s, "up0")->lacp = (struct bond_lacp){.aggregator = 1, .members = 1};
}

static void lacp_configure(struct cnode *n)
{
    life_apply(n,
        "{'kind':'bond','name':'up0','nodes':'%s','spec':{'members':['eth1'],'mode':'802.3ad'}}",
        n->name);
    cluster_run_ms(n->c, 2000);
    if (netstate_link(kernel_edit(n), "up0"))
        lacp_partner(n, LACP_SYNCHRONIZED);
    else
        cluster_fail(n->c, "%s has no bond", n->name);
}

static void lacp_set(const struct fault *f)
{
    lacp_partner(f->node, f->active ? 0 : LACP_SYNCHRONIZED);
}

/* --- reports ---------------------------------------------------------------------------------- */

const struct fault_type fault_dead_host = {"host", "node", NULL, "unreachable", .set = host_set};

const struct fault_type fault_types[FAULT_TYPES] = {
    {"vni", "overlay", FAULT_OVERLAY, "unreachable", "tunnel packets", true, .set = vni_set},
    {"firewall", "overlay", NULL, "unreachable", "tunnel packets", .set = firewall_set},
    {"mtu", "overlay", NULL, "field-range", "path MTU", .set = path_mtu_set},
    {"loss", "overlay", NULL, "unreachable", "packet loss", .set = loss_set},
    {"carrier", "nic", "eth2", "nic-inactive", .set = carrier_set},
    {"bridge", "port", "vm1", "ref-unknown", .configure = bridge_configure, .set = bridge_set},
    {"gateway", "nic", "eth1", "unreachable", .configure = gateway_configure, .set = gateway_set},
    {"duplicate", "nic", "eth1", "address-taken", .configure = duplicate_configure,
        .set = duplicate_set},
    {"loop", "port", "vm2", "blocked", .configure = loop_configure, .set = loop_set},
    {"lacp", "bond", "up0", "nic-inactive", .configure = lacp_configure, .set = lacp_set},
    {"second", "overlay", FAULT_OVERLAY, "unreachable", "tunnel packets", true, .set = vni_set},
};

static bool names_node(const struct report *r, const struct cnode *n)
{
    for (size_t i = 0; r->nodes && i < r->nodes->n; i++)
        if (strcmp(r->nodes->v[i]->s, n->name) == 0)
            return true;
    return r->peer && strcmp(r->peer, n->name) == 0;
}

bool fault_is_reported_by(const struct fault *f, const struct report *r)
{
    const struct fault_type *t = f->type;
    return strcmp(r->kind, t->kind) == 0 && strcmp(r->code, t->code) == 0 &&
           (!t->object || strcmp(r->name, t->object) == 0) &&
           (!t->phrase || strstr(r->text, t->phrase)) &&
           (names_node(r, f->node) || (f->peer && names_node(r, f->peer)));
}
