/* carrier.c: objects that pass no packets because of the state of a link: everything above a NIC or
 * bond without carrier, and bridge ports that STP blocks.
 *
 * Follows each object's interface down to the link that cuts it off, its root.
 *
 * The carrier of an upper interface proves nothing: a bridge has one while any guest runs, and a
 * VXLAN device always has one. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/overlay/lower_link.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "intent/words.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/state/link_title.h"
#include "netcfg/state/tunnels.h"
#include "schema/action.h"
#include "schema/command_line.h"

struct finding {
    object_id object;
    enum object_state state;
    struct err reason;
};

struct carriers {
    struct finding *v;
    size_t n, cap;
    bool bridge_down; /* a new port may be attached to it */
};

struct vertex { /* one per link */
    const struct netif *root;
    struct vertex *first, *next; /* its bond members or bridge ports; its next sibling */
    bool visited;
    bool is_cause; /* the root of another object */
};

struct scan {
    struct agent *agent;
    const struct netstate *actual, *desired;
    struct vertex *v;
};

static struct vertex *vertex_of(const struct scan *s, const struct netif *l)
{
    return &s->v[l - s->actual->links.v];
}

static const struct netif *link_of(const struct scan *s, const struct vertex *v)
{
    return &s->actual->links.v[v - s->v];
}

static const struct netif *named(const struct scan *s, const char *name)
{
    return name && name[0] ? netstate_link(s->actual, name) : NULL;
}

/* --- roots ------------------------------------------------------------------------------------ */

static const struct netif *root_of(struct scan *s, const struct netif *l);

static bool is_hardware(const struct netif *l)
{
    return l->kind == LINK_OTHER && !l->kind_text[0];
}

static bool is_uplink(const struct scan *s, const struct netif *port, const struct netif *bridge)
{
    const struct agent *a = s->agent;
    if (port->kind == LINK_VLAN || port->kind == LINK_BOND || netif_is_tunnel(port))
        return true;
    if (port->kind != LINK_VETH && port->kind != LINK_OTHER && !linkkind_is_tunnel(port->kind))
        return false;
    const struct object *o = bridge->ours ? intent_get(intent_in_effect(a), &bridge->owner) : NULL;
    return is_hardware(port) || uplinks_include(intent_in_effect(a), o, a->node, port);
}

/* A bridge without an uplink is isolated on purpose. */
static const struct netif *root_of_bridge(struct scan *s, const struct netif *bridge)
{
    const struct netif *root = NULL;
    for (const struct vertex *p = vertex_of(s, bridge)->first; p; p = p->next)
        if (is_uplink(s, link_of(s, p), bridge) && !(root = root_of(s, link_of(s, p))))
            break;
    return root;
}

static size_t members_up(struct scan *s, const struct netif *bond)
{
    size_t n = 0;
    for (const struct vertex *m = vertex_of(s, bond)->first; m; m = m->next)
        n += root_of(s, link_of(s, m)) == NULL;
    return n;
}

/* A new bond lacks its carrier for a moment, so that alone does not count. */
static bool bond_is_down(struct scan *s, const struct netif *bond)
{
    size_t up = members_up(s, bond);
    return up == 0 || (!bond->carrier && (up < netif_uint(bond, NA_BOND_MIN_LINKS) ||
                                             netif_uint(bond, NA_BOND_ARP_INTERVAL) != 0));
}

static const struct netif *root_find(struct scan *s, const struct netif *l)
{
    const struct netif *parent = lower_link(s->agent, s->actual, l);
    const struct netif *below = root_of(s, parent);
    if (below || netif_is_routed(l))
        return below;
    if (!netif_uint(l, NA_UP))
        return l;
    if (l->kind == LINK_BRIDGE)
        return root_of_bridge(s, l);
    if (l->kind == LINK_BOND)
        return bond_is_down(s, l) ? l : NULL;
    return parent || netif_is_tunnel(l) || l->carrier ? NULL : l;
}

/* NULL: the link works, as far as this host can tell. */
static const struct netif *root_of(struct scan *s, const struct netif *l)
{
    struct vertex *v = l ? vertex_of(s, l) : NULL;
    if (v && !v->visited) {
        v->visited = true;
        v->root = root_find(s, l);
    }
    return v ? v->root : NULL;
}

/* --- reasons ---------------------------------------------------------------------------------- */

static void explain_bond(struct scan *s, const struct netif *bond, const char *why_, struct err *e)
{
    const char *node = s->agent->node;
    struct words down = {{0}};
    for (const struct vertex *m = vertex_of(s, bond)->first; m; m = m->next)
        if (m->root)
            words_add(&down, link_of(s, m)->name);
    size_t up = members_up(s, bond), least = netif_uint(bond, NA_BOND_MIN_LINKS);
    const char *names = words_text(&down);
    const char *cause = up + down.n == 0 ? what("it has no members")
                        : up == 0        ? what("all its members are down (%s)", names)
                        : up < least
                            ? what("min_links is %zu, and %zu of its members are up", least, up)
                            : what("no ARP target answers");
    err_set(e, ERR_NIC_INACTIVE, what("%s has no link on %s: %s", bond->name, node, cause), why_,
        down.n ? offer(fix("check the cables of %s", names), action_nics(node))
               : offer(fix("check the members and the link monitor of %s", NETIF_TITLE(bond)),
                     action_nics(node)));
}

static struct err *finding_add(const struct scan *s, const struct object *o)
{
    struct carriers *c = s->agent->carriers;
    VEC_PUSH(c, ((struct finding){.object = o->id, .state = OBJ_NO_CONNECTIVITY}));
    return &c->v[c->n - 1].reason;
}

static void cut_off(struct scan *s, const struct object *o, const struct netif *root)
{
    const char *node = s->agent->node, *name = root->name;
    bool itself = o->kind == KIND_NIC || ifname_is_of(name, o->name);
    const char *why_ = itself ? why("no packets pass through %s", name)
                              : why("%s depends on %s", TITLE_OF(o), name);
    struct err *e = finding_add(s, o);
    vertex_of(s, root)->is_cause = true;
    if (!netif_uint(root, NA_UP))
        err_set(e, ERR_NIC_INACTIVE, what("%s is down on %s", name, node), why_,
            fix("bring the interface up on %s: ip link set %s up", node, SHELL_WORD(name)));
    else if (root->kind == LINK_BOND)
        explain_bond(s, root, why_, e);
    else
        err_set(e, ERR_NIC_INACTIVE, what("%s has no link on %s", name, node), why_,
            offer(fix("check the cable and switch port of %s", name), action_nic(name, node)));
}

/* --- objects ---------------------------------------------------------------------------------- */

static const struct netif *parent_of_vale(const struct scan *s, const struct object *vale)
{
    const struct object *o = vale ? vale_parent(intent_in_effect(s->agent), vale, s->agent->node)
                                  : NULL;
    return o ? named(s, o->name) : NULL; /* a VLAN, or the switch of an overlay */
}

static const struct netif *master_of(const struct scan *s, const struct netif *l)
{
    return l ? named(s, netif_name(l, NA_MASTER)) : NULL;
}

/* The link through which the object's packets leave. A port's own carrier depends on its guest. */
static const struct netif *exit_of(const struct scan *s, const struct object *o)
{
    if (o->kind == KIND_VALE)
        return parent_of_vale(s, o);
    if (vale_named_by(o))
        return parent_of_vale(s, vale_of_port(intent_in_effect(s->agent), o, s->agent->node));
    if (o->kind == KIND_PORT)
        return master_of(s, named(s, o->name));
    const struct netif *l = o->kind == KIND_OVERLAY ? netstate_tunnel(s->actual, o)
                                                    : named(s, o->name);
    return l && l->ours && ID_EQ(&l->owner, &o->id) ? l : NULL;
}

/* The switch still has another uplink, but has lost its redundancy or one of its networks. */
static void scan_uplinks(struct scan *s, const struct object *o)
{
    struct agent *a = s->agent;
    const struct netif *bridge = uplinks_count(o, a->node) > 1 ? exit_of(s, o) : NULL;
    for (const struct vertex *p = bridge ? vertex_of(s, bridge)->first : NULL; p; p = p->next) {
        const struct netif *l = link_of(s, p), *root = root_of(s, l);
        if (!root || !uplinks_include(intent_in_effect(a), o, a->node, l))
            continue;
        cut_off(s, o, root);
        struct finding *f = &a->carriers->v[a->carriers->n - 1];
        f->state = OBJ_DEGRADED;
        snprintf(f->reason.why, sizeof(f->reason.why),
            "%s has lost its uplink %s, and uses only the others", TITLE_OF(o), l->name);
        return;
    }
}

static void scan_objects(struct scan *s)
{
    const struct agent *a = s->agent;
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, -1, &i));) {
        const struct netif *root = schema_kinds[o->kind].is_managed ? NULL
                                                                    : root_of(s, exit_of(s, o));
        if (root)
            cut_off(s, o, root);
        else
            scan_uplinks(s, o);
    }
}

/* A route with another working next hop is degraded, which rendering reports. */
static void scan_routes(struct scan *s)
{
    for (size_t i = 0; i < s->desired->routes.n; i++) {
        const struct netroute *r = &s->desired->routes.v[i];
        const struct netif *root = root_of(s, named(s, r->link));
        for (size_t k = 1; root && k <= r->more_n; k++) {
            struct nethop hop = netroute_hop(r, k);
            root = root_of(s, named(s, hop.link)) ? root : NULL;
        }
        const struct object *o = root ? intent_get(intent_in_effect(s->agent), &r->owner) : NULL;
        if (o && o->kind == KIND_ROUTE)
            cut_off(s, o, root);
    }
}

/* A spare NIC with settings, but without an address or a user, needs no cable. */
static void scan_nics(struct scan *s)
{
    const struct agent *a = s->agent;
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_NIC, &i));) {
        const struct netif *l = named(s, intent_ifname(intent_in_effect(a), a->node, o->name));
        const struct netif *root = root_of(s, l);
        const struct value *addresses = object_value(o, "address", a->node);
        if (root && netif_uint(l, NA_UP) &&
            (vertex_of(s, l)->is_cause || (addresses && addresses->n)))
            cut_off(s, o, root);
    }
}

/* A second NIC that STP blocks is a standby path, and no fault. */
static void scan_blocked(struct scan *s, const struct netif *l, const struct netif *bridge)
{
    const struct agent *a = s->agent;
    const struct object *o = attached_port(a, l->name);
    if (is_uplink(s, l, bridge)) {
        o = bridge->ours ? intent_get(intent_in_effect(a), &bridge->owner) : NULL;
        for (const struct vertex *p = vertex_of(s, bridge)->first; p; p = p->next)
            if (link_of(s, p)->port_state != PORT_BLOCKING && is_uplink(s, link_of(s, p), bridge) &&
                !root_of(s, link_of(s, p)))
                return;
    }
    if (o)
        err_set(finding_add(s, o), ERR_BLOCKED,
            what("STP blocks %s in switch %s on %s", l->name, bridge->name, a->node),
            uplinks_count(o, a->node) > 1
                ? why("no other uplink works; STP takes up to 50 s to fail over, and longer only "
                      "if another port is connected to the same network")
                : why("%s forms a loop: another port of the switch is connected to the same "
                      "network",
                      l->name),
            offer(fix("remove the second path, such as a guest that bridges two of its NICs"),
                action_list(KIND_PORT, a->node)));
}

static void scan_links(struct scan *s)
{
    const struct netif *links = s->actual->links.v;
    for (size_t i = s->actual->links.n; i-- > 0;) {
        const struct netif *master = master_of(s, &links[i]);
        if (!master)
            continue;
        s->v[i].next = vertex_of(s, master)->first;
        vertex_of(s, master)->first = &s->v[i];
    }
    for (size_t i = 0; i < s->actual->links.n; i++) {
        const struct netif *l = &links[i];
        if (l->kind == LINK_BRIDGE && netif_uint(l, NA_UP) && root_of(s, l))
            s->agent->carriers->bridge_down = true;
        if (l->port_state == PORT_BLOCKING && master_of(s, l))
            scan_blocked(s, l, master_of(s, l));
    }
}

static void on_change(struct agent *a, const struct delta *d)
{
    /* Ports and overlays can alter the result only while a link is down. */
    bool is_any_down = a->carriers->n > 0 || a->carriers->bridge_down;
    if (!d->all && !(d->objects_n > 0 && is_any_down))
        return;
    struct carriers *c = a->carriers, was = *c;
    struct scan s = {a, converge_last_actual(a), converge_desired(a), NULL};
    *c = (struct carriers){0};
    s.v = mem_alloc((s.actual->links.n + 1) * sizeof(*s.v));
    scan_links(&s);
    scan_objects(&s);
    scan_routes(&s);
    scan_nics(&s);
    free(s.v);
    bool news = c->n != was.n || (c->n && memcmp(c->v, was.v, c->n * sizeof(*c->v)) != 0);
    free(was.v);
    health_changed_if(a, news);
}

static void carriers_judge(struct agent *a)
{
    const struct carriers *c = a->carriers;
    for (size_t i = 0; i < c->n; i++)
        health_note(a, &c->v[i].object, c->v[i].state, &c->v[i].reason);
}

static void carriers_done(struct agent *a)
{
    free(a->carriers->v);
}

const struct component carriers_component = {
    .state_bytes = sizeof(struct carriers),
    .done = carriers_done,
    .inputs = INPUT_LINKS,
    .changed = on_change,
    .faults = carriers_judge,
    .fault_rank = RANK_LINK,
};
