/* nics.c: the network interfaces that were here before kar, and what stands on them. */
#include <string.h>

#include "agent/cluster/self.h"
#include "agent/converge/management.h"
#include "agent/probe/neighbors.h"
#include "agent/query/kernel_view.h"
#include "agent/query/makers.h"
#include "agent/query/objects.h"
#include "agent/query/tuning.h"
#include "agent/rollback/kept.h"
#include "api/method.h"
#include "base/mem.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/floating.h"
#include "netcfg/host/management.h"
#include "netcfg/host/nic.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/state/altname.h"
#include "schema/action.h"
#include "schema/command_line.h"

/* The node's roles that mean this interface: "uplink". NULL: none. */
static const char *role_of(const struct agent *a, const char *ifname)
{
    const struct object *node = a->founded ? intent_node(a->intent, a->node) : NULL;
    const struct value *roles = node ? value_get(node->spec, "roles") : NULL;
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++)
        if (strcmp(intent_ifname(a->intent, a->node, roles->keys[i]), ifname) == 0)
            return roles->keys[i];
    return NULL;
}

/* Also of a NIC whose address has moved to the switch above it. */
static bool is_management(const struct agent *a, const struct netstate *s, const char *ifname)
{
    const char *named = management_current(a, s);
    return named && management_uses(s, named, ifname);
}

/* Fields that name what an object stands on. */
static const char *const stands_on[] = {"parent", "underlay", "vlan"};

static bool uses(const struct agent *a, const struct object *o, const struct netif *l)
{
    if (uplinks_include(a->intent, o, a->node, l))
        return true;
    for (size_t i = 0; i < ARRAY_LEN(stands_on); i++) {
        const struct field *f = schema_field(schema_kinds[o->kind].fields, stands_on[i]);
        if (!f || f->type != F_REF)
            continue;
        const char *name = object_text(o, stands_on[i], a->node);
        if (name && netif_is_named(l, intent_ifname(a->intent, a->node, name)))
            return true;
    }
    const struct value *ends = value_get(o->spec, "endpoints");
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *node = value_get_text(ends->v[i], "node");
        const char *vlan = value_get_text(ends->v[i], "vlan");
        if (node && vlan && strcmp(node, a->node) == 0 && netif_is_named(l, vlan))
            return true;
    }
    const struct value *members = schema_field(schema_kinds[o->kind].fields, "members")
                                      ? object_value(o, "members", a->node)
                                      : NULL;
    for (size_t i = 0; value_is(members, VALUE_LIST) && i < members->n; i++)
        if (value_is(members->v[i], VALUE_TEXT) &&
            netif_is_named(l, intent_ifname(a->intent, a->node, members->v[i]->s)))
            return true;
    return false;
}

struct value *link_used_by(const struct agent *a, const struct netif *l)
{
    struct value *list = value_list();
    const struct object *o = l->ours ? intent_get(a->intent, &l->owner) : NULL;
    if (o && !l->altnames[0][0] && !role_of(a, l->name) &&
        !intent_names_link(a->intent, a->node, l->name, o))
        return list;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));) {
        if (!uses(a, o, l))
            continue;
        struct value *v = value_add(list, value_map());
        value_set_text(v, "kind", schema_kinds[o->kind].name);
        value_set_text(v, "name", o->name);
    }
    return list;
}

/* The nic object that holds settings, by the interface's name or by a role of it. */
static const struct object *settings_of(const struct agent *a, const struct netif *l)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, KIND_NIC, &i));)
        if (netif_is_named(l, intent_ifname(a->intent, a->node, o->name)))
            return o;
    return NULL;
}

static void set_mtu(struct value *v, const struct nic *nic)
{
    value_set_int(v, "mtu", nic->mtu);
    if (nic->mtu_min)
        value_set_int(v, "mtu_min", nic->mtu_min);
    if (nic->mtu_max)
        value_set_int(v, "mtu_max", nic->mtu_max);
}

/* Who made it and where that is said; what it is made of. */
static void set_made(
    struct value *v, const struct netstate *s, const struct netif *l, const struct made *made)
{
    bool is_made = l->kind == LINK_BRIDGE || l->kind == LINK_VLAN || l->kind_text[0];
    struct value *ports = NULL;
    if (is_made && !made->only_sets && made->by != MAKER_UNKNOWN) {
        value_set_text(v, "made_by", maker_text(made->by));
        value_set_text(v, "made_in", made->where[0] ? made->where : NULL);
    }
    if (l->kind == LINK_VLAN) {
        value_set_text(v, "parent", netif_name(l, NA_PARENT));
        value_set_int(v, "tag", (int64_t)netif_uint(l, NA_VLAN_ID));
    }
    for (size_t i = 0; i < s->links.n; i++)
        if (strcmp(netif_name(&s->links.v[i], NA_MASTER), l->name) == 0) {
            ports = ports ? ports : value_set(v, "ports", value_list());
            value_add(ports, value_text(s->links.v[i].name));
        }
}

static struct value *nic_value(struct agent *a, const struct live *live,
    const struct host_files *files, const struct netif *l, bool stats)
{
    struct nic nic;
    char text[MAC_TEXT];
    struct value *v = value_map();
    nic_read(a->kernel, &live->state, l, &nic);
    nic_add_maker(files, l, &nic);
    value_set_text(v, "name", nic.name);
    for (size_t i = 0; i < ALTNAMES_KEPT && l->altnames[i][0]; i++)
        value_add(i ? value_get(v, "altnames") : value_set(v, "altnames", value_list()),
            value_text(l->altnames[i]));
    value_set_text(v, "type", nic_type(l));
    value_set_text(v, "role", role_of(a, nic.name));
    value_set_text(v, "node", a->node[0] ? a->node : NULL);
    value_set_text(v, "mac", mac_format(&nic.mac, text));
    value_set_text(v, "driver", nic.driver);
    value_set_bool(v, "physical", nic.physical);
    value_set_text(v, "state", nic.active ? "active" : "inactive");
    value_set_bool(v, "link", nic.link);
    value_set_bool(v, "editable", nic.editable);
    if (!nic.editable)
        value_set_text(v, "editable_why", nic.why);
    else if (nic.note[0])
        value_set_text(v, "note", nic.note);
    if (nic.speed_mbps)
        value_set_int(v, "speed_mbps", nic.speed_mbps);
    if (nic.duplex != NIC_DUPLEX_UNKNOWN)
        value_set_text(v, "duplex", nic_duplex_text(nic.duplex));
    set_made(v, &live->state, l, &nic.made);
    value_set(v, "addresses", live_addresses(live, nic.name));
    value_set(v, "neighbors", neighbors_value(a, l->index));
    set_mtu(v, &nic);
    value_set_bool(v, "management", is_management(a, &live->state, nic.name));
    if (netif_name(l, NA_MASTER)[0])
        value_set_text(v, "master", netif_name(l, NA_MASTER));
    value_set(v, "used_by", link_used_by(a, l));
    const struct object *settings = settings_of(a, l);
    if (settings)
        value_set(v, "settings", object_to_value(settings));
    if (stats)
        value_set(v, "stats", live_stats(l));
    return v;
}

/* Other clusters' are marked; doctor tells of them. */
static bool is_listed(const struct netif *l)
{
    return !l->ours && nic_is_listed(l) && !(netmark_alias(l->alias) && !nic_is(l));
}

/* Asks the index of names: a host may have thousands of links that no object refers to. */
static bool may_be_named(const struct agent *a, const struct netstate *s, const struct netif *l)
{
    const struct netif *peer = netstate_link(s, netif_name(l, NA_VETH_PEER));
    const struct object *port = peer && peer->ours ? intent_get(a->intent, &peer->owner) : NULL;
    port = port && port->kind == KIND_PORT ? port : NULL; /* it names its peer, and uses no NIC */
    const struct object *node = a->founded ? intent_node(a->intent, a->node) : NULL;
    const struct value *roles = node ? value_get(node->spec, "roles") : NULL;
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++)
        if (netif_is_named(l, intent_ifname(a->intent, a->node, roles->keys[i])))
            return true;
    return l->altnames[0][0] || intent_names_link(a->intent, a->node, l->name, port);
}

bool agent_nic_is_used(const struct agent *a, const struct netstate *s, const struct netif *l)
{
    const struct object *o;
    if (!is_listed(l))
        return false;
    bool is_named = may_be_named(a, s, l);
    for (size_t i = 0; is_named && (o = intent_each_on(a->intent, a->node, -1, &i));)
        if (uses(a, o, l))
            return true;
    bool configured = settings_of(a, l) && netif_uint(l, NA_UP);
    return configured || is_management(a, s, l->name);
}

/* Another node's interfaces are its own to tell. */
static int nics_here(struct agent *a, const char *node, struct err *e)
{
    if (!node || strcmp(node, a->node) == 0)
        return 0;
    int r = agent_node_known(a, node, e);
    if (r == 0)
        r = err_set(e, ERR_NODE_OFFLINE, what("%s cannot be queried from this node", node), NULL,
            fix("make the request on %s", node));
    return r;
}

int agent_nic_list(void *ctx, const char *node, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct live s = {0};
    int r = nics_here(a, node, e);
    if (r == 0)
        r = live_open(a, &s, e);
    if (r < 0)
        return r;
    struct value *list = value_list();
    struct host_files files;
    agent_host_files(a, &files);
    for (size_t i = 0; i < s.state.links.n; i++)
        if (is_listed(&s.state.links.v[i]))
            value_add(list, nic_value(a, &s, &files, &s.state.links.v[i], true));
    host_files_done(&files);
    live_done(&s);
    *ret = value_map();
    value_set(*ret, "nics", list);
    return 0;
}

static int refuse_kept(const struct agent *a, const struct netif *l, struct err *e)
{
    int r = err_set(e, ERR_NOT_FOUND,
        what("%s belongs to the network of a former cluster", l->name),
        why("this host has kept that network, and kar still manages it"),
        a->founded ? fix("import the kept objects into this cluster")
                   : fix("create or join a cluster, and import the kept objects"));
    err_detail(e, a->founded ? "kept-network" : "kept-alone");
    return r;
}

static int nic_find(const struct agent *a, const struct netstate *s, const char *name,
    const struct netif **ret, struct err *e)
{
    const struct netif *l = netstate_named(s, intent_ifname(a->intent, a->node, name));
    if (l && is_listed(l)) {
        *ret = l;
        return 0;
    }
    if (l && l->ours && kept_has(a, &l->owner))
        return refuse_kept(a, l, e);
    int r = l ? err_set(e, ERR_NOT_FOUND, what("%s is not a physical interface", l->name),
                    l->ours
                        ? why("kar manages it as %s", netmark_title(l, (char[NETMARK_TITLE]){0}))
                    : netmark_alias(l->alias)
                        ? why("it has another cluster's ownership tag until the next reboot")
                        : why("the interface is virtual"),
                    offer(fix("check the name of the interface"),
                        action_nics(a->founded ? a->node : NULL)))
              : err_set(e, ERR_NOT_FOUND, what("there is no interface %.64s", name), NULL,
                    offer(fix("check the name of the interface"),
                        action_nics(a->founded ? a->node : NULL)));
    err_at(e, "/name");
    return r;
}

static struct value *nic_described(
    struct agent *a, const struct live *live, const struct netif *l, bool stats)
{
    struct host_files files;
    agent_host_files(a, &files);
    struct value *v = nic_value(a, live, &files, l, stats);
    value_set(v, "device", tuning_describe(a, l));
    struct map declared = declared_addresses(&files, NULL);
    value_set(v, "adopt", adopt_document(&live->state, l, &declared));
    map_done(&declared);
    host_files_done(&files);
    return v;
}

int agent_nic_show(
    void *ctx, const char *name, const char *node, bool stats, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct live s = {0};
    const struct netif *l = NULL;
    int r = nics_here(a, node, e);
    if (r == 0)
        r = live_open(a, &s, e);
    if (r == 0)
        r = nic_find(a, &s.state, name, &l, e);
    if (r == 0) {
        struct nic nic;
        nic_read(a->kernel, &s.state, l, &nic);
        if (stats && !nic.active)
            r = err_set(e, ERR_NIC_INACTIVE,
                what("%s is not active, so it has no statistics", l->name),
                nic.up ? why("the interface has no link")
                       : why("the interface is administratively down"),
                nic.up ? fix("check the cable and the switch port, or omit the statistics")
                       : fix("omit the statistics, or bring the interface up: ip link set %s up",
                             SHELL_WORD(l->name)));
        else
            *ret = nic_described(a, &s, l, nic.active);
    }
    live_done(&s);
    return r;
}
