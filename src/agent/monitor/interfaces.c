/* interfaces.c: see monitor/interfaces.h. */
#include "agent/monitor/interfaces.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/guests/vale.h"
#include "agent/guests/vale_driver.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/kinds/vale.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/guest.h"
#include "netcfg/host/nic.h"
#include "netcfg/state/link_title.h"
#include "netcfg/state/tunnels.h"
#include "vale/config.h"
#include "vale/layout.h"

static const struct netstate *links_of(const struct agent *a)
{
    return converge_last_actual(a);
}

static const struct object *object_of(const struct agent *a, const struct netif *l)
{
    return l->ours ? intent_get(a->intent, &l->owner) : attached_port(a, l->name);
}

static bool is_hardware(const struct netif *l)
{
    return l->kind == LINK_OTHER && !l->kind_text[0] && !l->loopback;
}

static bool is_foreign_port(const struct agent *a, const struct netif *l)
{
    return !is_hardware(l) && guest_bridge(l, links_of(a), converge_desired(a));
}

bool interface_is_of_guest(const struct agent *a, const struct netif *l)
{
    const struct netif *peer = netstate_link(links_of(a), netif_name(l, NA_VETH_PEER));
    return (peer && peer->ours) || is_foreign_port(a, l);
}

static void describe_port(const struct agent *a, const struct object *port, struct interface *x)
{
    const struct netif *bridge = netstate_link(links_of(a), netif_name(x->link, NA_MASTER));
    const struct object *on = bridge && bridge->ours ? object_of(a, bridge) : NULL;
    x->kind = schema_kinds[KIND_PORT].name;
    x->owner = port ? value_get_text(port->spec, "owner") : NULL;
    x->on = on ? on->name : bridge ? bridge->name : NULL;
    x->on_kind = on ? schema_kinds[on->kind].name : NULL;
}

/* false: the link is of no interest, or is counted by its fast switch. */
static bool describe_link(
    const struct agent *a, const struct netif *l, bool has_hardware, struct interface *ret)
{
    const struct object *o = object_of(a, l);
    *ret = (struct interface){.name = o ? o->name : l->name,
        .link = l,
        .instance = l->index,
        .foreign = !o,
        .connected = l->carrier};
    if (o && (o->kind == KIND_VALE || vale_named_by(o)))
        return false;
    if (l->kind == LINK_WIREGUARD || l->kind == LINK_IFB) /* its tunnels or its port are counted */
        return false;
    if (netif_serves_dhcp(l)) /* it would repeat the series of its switch */
        return false;
    if (o ? o->kind == KIND_PORT : is_foreign_port(a, l)) {
        describe_port(a, o, ret);
    } else if (o) {
        ret->kind = netif_is_tunnel(l) ? "tunnel" : schema_kinds[o->kind].name;
    } else if (nic_is_listed(l) && !interface_is_of_guest(a, l)) {
        ret->kind = schema_kinds[KIND_NIC].name;
        /* Beside hardware, veths lead to containers, whose traffic would be counted twice. */
        ret->is_wire = has_hardware ? is_hardware(l) : l->kind == LINK_VETH;
    }
    return ret->kind != NULL;
}

static void count_vale_port(const struct agent *a, struct interface *x)
{
    struct value *traffic = value_map();
    a->opt.vale->traffic(a->opt.vale->ctx, IFNAME_OF(x->name), traffic);
    const struct value *stats = value_get(traffic, "stats");
    x->counted = stats != NULL;
    x->stats = (struct netif_stats){
        .rx_packets = (uint64_t)value_get_int(stats, "rx_packets", 0),
        .rx_bytes = (uint64_t)value_get_int(stats, "rx_bytes", 0),
        .rx_dropped = (uint64_t)value_get_int(stats, "rx_dropped", 0),
        .tx_packets = (uint64_t)value_get_int(stats, "tx_packets", 0),
        .tx_bytes = (uint64_t)value_get_int(stats, "tx_bytes", 0),
        .tx_dropped = (uint64_t)value_get_int(stats, "tx_dropped", 0),
    };
    value_free(traffic);
}

static bool describe_vale_port(
    const struct agent *a, const struct vale_item *item, struct interface *ret)
{
    const struct object *o = intent_get(a->intent, &item->object);
    if (!o || o->kind != KIND_PORT)
        return false;
    const struct netif *l = netstate_link(links_of(a), item->port.name);
    const struct object *vale = vale_of_port(a->intent, o, a->node);
    *ret = (struct interface){
        .kind = schema_kinds[KIND_PORT].name,
        .name = ifname_is_of(item->port.name, o->name) ? o->name : item->port.name,
        .on = vale && ifname_is_of(item->port.vale, vale->name) ? vale->name : item->port.vale,
        .on_kind = schema_kinds[KIND_VALE].name,
        .owner = value_get_text(o->spec, "owner"),
        .link = l,
        .instance = (uint64_t)(item->outcome.slot + 1) << 32 | item->outcome.repairs,
        .connected = item->outcome.made && item->outcome.state == VALE_CONNECTED &&
                     (!l || l->carrier),
    };
    return true;
}

void interfaces_count(struct agent *a, struct link_counters *ret)
{
    struct err e;
    *ret = (struct link_counters){0};
    if (a->kernel->ops->counters && a->kernel->ops->counters(a->kernel, 0, ret, &e) < 0)
        agent_log(a, LOG_WARN, "cannot read the counters of interfaces: %s (%s)", e.what, e.why);
}

void interfaces_each(struct agent *a, const struct link_counters *counters,
    void (*visit)(void *ctx, const struct interface *x), void *ctx)
{
    struct interface x;
    const struct netstate *s = links_of(a);
    bool has_hardware = false;
    for (size_t i = 0; i < s->links.n && !has_hardware; i++)
        has_hardware = is_hardware(&s->links.v[i]);
    for (size_t i = 0; i < s->links.n; i++) {
        yield();
        if (!describe_link(a, &s->links.v[i], has_hardware, &x))
            continue;
        const struct link_counter key = {.index = x.link->index}, *found = NULL;
        if (counters && counters->n)
            found = bsearch(&key, counters->v, counters->n, sizeof(key), link_counter_cmp);
        x.counted = found != NULL;
        if (found)
            x.stats = found->stats;
        /* The host has no address on an overlay's bridge: what it drops there are our hellos. */
        if (x.kind == schema_kinds[KIND_OVERLAY].name)
            x.stats.rx_dropped = 0;
        visit(ctx, &x);
    }
    const struct vale_layout *vales = &vale_reported(a)->layout;
    for (size_t i = 0; i < vales->n; i++) {
        if (!describe_vale_port(a, &vales->v[i], &x))
            continue;
        if (counters)
            count_vale_port(a, &x);
        visit(ctx, &x);
    }
}

/* A veth that is a container's own uplink does not, nor does a VPN's TAP with an address. */
static bool leads_to_guest(const struct agent *a, const struct netif *l)
{
    if (l->kind == LINK_VETH)
        return l->peer_netns != 0 && !adopt_may_be_uplink(l);
    if (l->kind == LINK_TAP)
        return !netstate_address(links_of(a), l->name).family ||
               a->opt.host->vm_of(a->opt.host->ctx, l->name);
    return strcmp(l->kind_text, "macvtap") == 0 || strcmp(l->kind_text, "ipvtap") == 0;
}

/* Proxmox VE: a guest in fwbr100i0 is listed as fwpr100p0, if that is in a switch of kar's. */
static bool is_listed_by_firewall(const struct agent *a, const struct netif *l)
{
    char port[IFNAME_BYTES];
    snprintf(port, sizeof(port), "%s", netif_name(l, NA_MASTER));
    char *separator = strncmp(port, "fwbr", strlen("fwbr")) == 0 ? strchr(port, 'i') : NULL;
    if (!separator)
        return false;
    port[2] = *separator = 'p';
    const struct netif *outer = netstate_link(links_of(a), port);
    return outer && is_foreign_port(a, outer);
}

void interfaces_each_other_guest(
    const struct agent *a, void (*visit)(void *ctx, const struct interface *x), void *ctx)
{
    const struct netstate *s = links_of(a);
    const char *management = management_current(a, s);
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        if (l->ours || !leads_to_guest(a, l) || interface_is_of_guest(a, l) || object_of(a, l) ||
            netstate_link(converge_desired(a), l->name) || is_listed_by_firewall(a, l) ||
            (management && strcmp(management, l->name) == 0))
            continue;
        struct interface x = {.name = l->name, .link = l, .foreign = true, .connected = l->carrier};
        describe_port(a, NULL, &x);
        if (!x.on && netif_name(l, NA_PARENT)[0])
            x.on = netif_name(l, NA_PARENT);
        visit(ctx, &x);
    }
}
