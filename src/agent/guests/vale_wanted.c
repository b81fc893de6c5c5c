/* vale_wanted.c: see guests/vale_wanted.h. */
#include "agent/guests/vale_wanted.h"

#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "intent/history/lineage.h"
#include "intent/kinds/vale.h"

static bool is_left_out(const struct vale_source *from, const struct object *o)
{
    for (size_t i = 0; i < from->notes->n; i++)
        if (ID_EQ(&from->notes->v[i].object, &o->id))
            return true;
    return false;
}

/* Of two objects with one name, the admitted one counts. */
static void put(struct vale_layout *l, const struct vale_item *x)
{
    if (!x->keep || !vale_layout_find(l, x))
        vale_layout_put(l, x);
}

static struct vale_item port_on(const struct vale_item *sw, enum vale_role role, const char *name)
{
    struct vale_item x = *sw;
    x.role = role;
    ifname_copy(x.port.name, name);
    memcpy(x.port.vale, sw->sw.name, VALE_NAME);
    return x;
}

/* false: the object has no interface, or the interface is still in a bridge. */
static bool find_interface(
    const struct vale_source *from, const struct object *o, bool foreign, struct vale_item *x)
{
    const struct netif *l = netstate_link(from->actual, x->port.name);
    bool is_its = l && (foreign || netif_is_stand_in(l) ? !l->ours
                                                        : l->ours && ID_EQ(&l->owner, &o->id));
    x->port.ifindex = is_its ? l->index : 0;
    if (from->planned && netstate_link(from->planned, x->port.name))
        return true;
    return is_its && !netif_name(l, NA_MASTER)[0];
}

_Static_assert((int)VALE_SWITCH_CPUS_MAX == VALE_CPUS_MAX, "the rules allow what kard-vale can do");

static void add_vale(const struct vale_source *from, const struct object *o, struct vale_layout *l)
{
    struct vale_item x = {.role = VALE_ROLE_SWITCH,
        .object = o->id,
        .netmap = vale_is_netmap(o),
        .keep = is_left_out(from, o),
        .sw = vale_switch_defaults(IFNAME_OF(o->name))};
    const struct value *cpus = object_value(o, "cpu", from->node);
    if (value_is(cpus, VALUE_INT))
        x.sw.cpu = (int)cpus->i;
    for (size_t i = 0; value_is(cpus, VALUE_LIST) && i < cpus->n; i++)
        vale_switch_add_cpu(&x.sw, (unsigned)cpus->v[i]->i);
    x.sw.batch = (uint32_t)object_uint(o, "batch", NULL);
    x.sw.ring = (uint32_t)object_uint(o, "ring", NULL);
    x.sw.spin_us = (uint32_t)object_uint(o, "spin_us", NULL);
    x.sw.ageing_s = (uint32_t)object_uint(o, "ageing_s", NULL);
    x.sw.flood_pps = (uint32_t)object_uint(o, "flood_pps", NULL);
    put(l, &x);
    const struct object *parent = vale_parent(from->in, o, from->node);
    if (!parent)
        return;
    struct vale_item uplink = port_on(
        &x, VALE_ROLE_PARENT, vale_parent_ifname(o, parent, (char[IFNAME_BYTES]){0}));
    if (find_interface(from, parent->kind == KIND_VLAN ? parent : o, false, &uplink))
        put(l, &uplink);
}

/* The kernel drops a direct frame for any other interface. */
static bool leads_to_another_namespace(const struct netif *l)
{
    return l && l->kind == LINK_VETH && !netif_has(l, NA_VETH_PEER);
}

static void add_port(const struct agent *a, const struct vale_source *from, const struct object *o,
    struct vale_layout *l)
{
    const struct object *vale = vale_of_port(from->in, o, from->node);
    const struct vale_item *sw = vale ? vale_layout_switch(l, vale->name) : NULL;
    if (!sw || lineage_is_misplaced(from->in, o, intent_get(from->in, &sw->object)))
        return;
    const struct render_host host = {
        .node = from->node, .uid_of = a->opt.host->uid_of, .uid_ctx = a->opt.host->ctx};
    struct vale_item x = port_on(sw, VALE_ROLE_GUEST, o->name);
    x.object = o->id;
    x.keep |= is_left_out(from, o);
    if (vale_port_is(o, "netmap")) {
        x.role = VALE_ROLE_PERSISTENT;
    } else if (!vale_port_has_link(o)) {
        x.port.type = vale_port_is(o, "memif") ? VALE_MEMIF : VALE_VHOST_USER;
        x.keep |= !render_port_uid(&host, o, &x.port.uid);
        x.port.guest_server = object_bool(o, "guest_server", from->node);
    } else if (!find_interface(from, o, vale_port_is(o, "existing"), &x)) {
        return;
    }
    x.port.direct = !x.netmap && object_bool(o, "direct", from->node) &&
                    leads_to_another_namespace(netstate_link(from->actual, o->name));
    put(l, &x);
}

void vale_wanted(const struct agent *a, const struct vale_source *from, struct vale_layout *ret)
{
    const struct object *o;
    *ret = (struct vale_layout){0};
    for (size_t i = 0; (o = intent_each_on(from->in, from->node, KIND_VALE, &i));)
        add_vale(from, o, ret);
    for (size_t i = 0; ret->n && (o = intent_each_on(from->in, from->node, KIND_PORT, &i));)
        add_port(a, from, o, ret);
}
