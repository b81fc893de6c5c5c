/* vale_live.c: see query/vale_live.h. */
#include "agent/query/vale_live.h"

#include <string.h>

#include "agent/converge/converge.h"
#include "agent/guests/vale.h"
#include "agent/guests/vale_driver.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/vale.h"
#include "vale/config.h"
#include "vale/control_unix.h"
#include "vale/layout.h"

void vale_traffic_add(struct value *sum, const struct value *from)
{
    static const char *const groups[] = {"stats", "rates"};
    static const char *const names[] = {
        "rx_packets", "rx_bytes", "rx_dropped", "tx_packets", "tx_bytes", "tx_dropped"};
    for (size_t g = 0; g < ARRAY_LEN(groups) && value_get(from, groups[g]); g++) {
        struct value *to = value_get(sum, groups[g]);
        to = to ? to : value_set(sum, groups[g], value_map());
        for (size_t i = 0; i < ARRAY_LEN(names); i++) {
            int64_t had = value_get_int(to, names[i], 0);
            int64_t more = value_get_int(value_get(from, groups[g]), names[i], 0);
            value_set_int(to, names[i], more < 0 || more > INT64_MAX - had ? had : had + more);
        }
    }
}

void vale_describe(
    const struct intent *in, const struct object *vale, const char *node, struct value *to)
{
    const struct object *parent = vale_parent(in, vale, node), *o;
    struct value *ports = value_set(to, "ports", value_list());
    int64_t taps = 0;
    for (size_t i = 0; (o = intent_each_on(in, node, KIND_PORT, &i));) {
        if (vale_of_port(in, o, node) != vale)
            continue;
        value_add(ports, value_text(o->name));
        taps += vale_port_is(o, "tap") || vale_port_is(o, "existing");
    }
    value_set_text(to, "label", vale_label(parent != NULL, ports->n));
    value_set_text(to, "parent", parent ? parent->name : NULL);
    value_set_int(to, "taps", taps);
}

/* A TAP that no guest has opened has no carrier. */
static const char *connection(const struct agent *a, const struct vale_item *x)
{
    const struct netif *l = netstate_link(converge_last_actual(a), x->port.name);
    if (!x->outcome.made)
        return "detached";
    if (x->role == VALE_ROLE_PERSISTENT)
        return "attached"; /* netmap does not tell whether a program has opened it */
    bool idle = x->outcome.state == VALE_CONNECTED && x->port.ifindex && l && !l->carrier;
    return vale_port_state_text(idle ? VALE_WAITING : x->outcome.state);
}

static void describe_port(const struct agent *a, const struct vale_item *x, struct value *to)
{
    value_set_text(to, "vale_name", VALE_NAME_OF(x));
    value_set_text(to, "connection", connection(a, x));
    if (x->port.type != VALE_NETDEV)
        value_set(to, "socket",
            value_printf(x->port.guest_server ? VALE_GUEST_SOCKET_FORMAT : VALE_SOCKET_FORMAT,
                a->opt.vale->dir, x->port.name));
    if (x->outcome.made && x->outcome.pid)
        value_set_int(to, "pid", x->outcome.pid);
    if (x->outcome.made && x->outcome.refused[0])
        value_set_text(to, "refused", x->outcome.refused);
    if (x->outcome.made && x->outcome.dirty_logging)
        value_set_bool(to, "dirty_logging", true);
    if (x->outcome.made && x->outcome.warning[0])
        value_set_text(to, "warning", x->outcome.warning);
    a->opt.vale->traffic(a->opt.vale->ctx, x->port.name, to);
}

static void describe_attached(const struct agent *a, const struct object *vale, struct value *to)
{
    const struct vale_layout *l = &vale_reported(a)->layout;
    struct value *attached = value_set(to, "attached", value_list());
    for (size_t i = 0; i < l->n; i++) {
        const struct vale_item *x = &l->v[i];
        const struct object *o = intent_get(a->intent, &x->object);
        if (!o || !ifname_is_of(x->port.vale, vale->name))
            continue;
        struct value *v = value_add(attached, value_map());
        bool parent = x->role == VALE_ROLE_PARENT;
        value_set_text(v, "name", parent ? x->port.name : o->name);
        value_set_text(v, "type", parent ? "parent" : object_text(o, "type", NULL));
        value_set_text(v, "owner", value_get_text(o->spec, "owner"));
        describe_port(a, x, v);
        vale_traffic_add(to, v);
    }
}

static void set_mtu(struct value *to, const char *member, uint32_t mtu)
{
    value_set(to, member, mtu ? value_int(mtu) : NULL);
}

void vale_live(const struct agent *a, const struct object *o, struct value *live)
{
    const struct vale_item *x = vale_layout_port(&vale_reported(a)->layout, o->name);
    struct value *here = value_get(live, a->node);
    if (o->kind == KIND_VALE && intent_on_node(a->intent, o, a->node)) {
        here = value_set(live, a->node, value_map());
        vale_describe(a->intent, o, a->node, here);
        describe_attached(a, o, here);
        set_mtu(here, "mtu", vale_mtu(a, o));
    } else if (x && ID_EQ(&x->object, &o->id) && vale_named_by(o)) {
        here = here ? here : value_set(live, a->node, value_map());
        describe_port(a, x, here);
        set_mtu(here, "guest_mtu", vale_mtu(a, vale_of_port(a->intent, o, a->node)));
        if (x->role != VALE_ROLE_PERSISTENT)
            value_set_bool(here, "connected",
                strcmp(connection(a, x), vale_port_state_text(VALE_CONNECTED)) == 0);
    }
}
