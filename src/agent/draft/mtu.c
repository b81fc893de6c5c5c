/* mtu.c: see draft/mtu.h. */
#include "agent/draft/mtu.h"

#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/guests/vale.h"
#include "agent/guests/vale_wanted.h"
#include "agent/health/switch_mtu.h"
#include "agent/state.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "intent/words.h"
#include "netcfg/state/link_title.h"
#include "netcfg/state/tunnels.h"
#include "netcfg/state/vrf.h"

enum { ETHERNET_MTU = 1500 }; /* with which a guest begins that nobody tells better */

static const char *how_to_tell(uint64_t mtu, struct err_text *text)
{
    return err_text_format(text,
        "set the guest's MTU: host_mtu=%u (QEMU), <mtu size='%u'/> (libvirt, except for "
        "vhost-user), DHCP option 26, or "
        "inside the guest: ip link set eth0 mtu %u",
        (unsigned)mtu, (unsigned)mtu, (unsigned)mtu);
}

/* --- ports that are there --------------------------------------------------------------------- */

/* What the switch of a port carries; 0: it is in none of ours, or is no guest's. */
static uint64_t carried(
    const struct agent *a, const struct netstate *actual, const struct netif *port)
{
    const struct vale_item *x = vale_layout_port(vale_ordered(a), port->name);
    const struct object *o = x ? intent_get(a->intent, &x->object) : NULL;
    if (o && o->kind == KIND_PORT)
        return vale_mtu(a, vale_of_port(a->intent, o, a->node));
    const struct netif *b = netstate_link(actual, netif_name(port, NA_MASTER));
    bool guest = (port->kind == LINK_TAP || port->kind == LINK_VETH) && !netif_serves_dhcp(port);
    if (!guest || !b || !b->ours || b->kind != LINK_BRIDGE)
        return 0;
    /* A bridge that another guest has lowered still forwards what its ports allow. */
    return switch_mtu_is_lowered(a, &b->owner) ? 0 : netif_uint(b, NA_MTU);
}

/* Whether its guest sends more than that, as far as the host knows. */
static bool sends_more(const struct agent *a, const struct netif *port, uint64_t mtu)
{
    const struct host *h = a->opt.host;
    uint64_t has = h->mtu_of ? h->mtu_of(h->ctx, port->name) : 0;
    if (!has && port->kind == LINK_VETH)
        return false; /* its far end began with the port's own */
    return (has ? has : ETHERNET_MTU) > mtu;
}

struct value *mtu_of_guest(
    const struct agent *a, const struct netstate *actual, const struct netif *port)
{
    uint64_t mtu = carried(a, actual, port);
    struct err_text text;
    if (!mtu || mtu >= ETHERNET_MTU || !sends_more(a, port, mtu))
        return NULL;
    struct value *v = value_map();
    value_set_int(v, "mtu", (int64_t)mtu);
    value_set_text(v, "fix", how_to_tell(mtu, &text));
    return v;
}

void mtu_doctor(const struct agent *a, const struct netstate *actual, struct checks *ret)
{
    struct words names = {0};
    struct err_text text;
    uint64_t least = 0;
    size_t guests = 0;
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *port = &actual->links.v[i];
        uint64_t mtu = carried(a, actual, port);
        guests += mtu != 0;
        if (!mtu || !sends_more(a, port, mtu))
            continue;
        const char *vm = a->opt.host->vm_of(a->opt.host->ctx, port->name);
        words_add(&names, vm ? vm : port->name);
        least = least && least < mtu ? least : mtu;
    }
    if (least)
        checks_add(ret, "guests: MTU", CHECK_WARN,
            what("large packets of %s may be lost", words_text(&names)),
            why("the switch has MTU %u, and these guests use a larger one", (unsigned)least),
            fix("%s", how_to_tell(least, &text)));
    else if (guests)
        checks_add(ret, "guests: MTU", CHECK_OK, what("no guest's MTU exceeds that of its switch"),
            NULL, NULL);
}

/* --- ports to come ---------------------------------------------------------------------------- */

/* An operation that puts an interface into a switch for a guest who does not see the interface's
 * own MTU. */
static const struct netif *joining(const struct kop *op, const struct netstate *desired)
{
    bool joins = (op->type == KOP_LINK_CREATE || op->type == KOP_LINK_SET) &&
                 netif_name(op->link, NA_MASTER)[0];
    const struct netif *l = joins ? netstate_link(desired, op->link->name) : NULL;
    if (l && netstate_in_vrf(desired, netif_name(l, NA_MASTER)))
        return NULL; /* its router announces the MTU */
    return l && (l->kind == LINK_TAP || (l->borrowed && strstr(l->alias, ":port/"))) ? l : NULL;
}

/* The MTU that a guest on a fast switch has to be told after the change; 0: nothing new. A new veth
 * gives its own to its peer. */
static uint64_t mtu_on_vale(
    const struct agent *a, const struct vale_source *after, const struct object *port)
{
    char name[IFNAME_BYTES];
    const struct object *vale = vale_of_port(after->in, port, after->node);
    const struct object *parent = vale ? vale_parent(after->in, vale, after->node) : NULL;
    const struct netif *l = parent ? netstate_link(
                                         after->planned, vale_parent_ifname(vale, parent, name))
                                   : NULL;
    const struct object *was = intent_get(a->intent, &port->id);
    bool is_here = was && intent_on_node(a->intent, was, a->node);
    uint64_t mtu = l ? netif_uint(l, NA_MTU) : 0;
    if (!is_here)
        return vale_port_is(port, "veth") ? 0 : mtu;
    return mtu != vale_mtu(a, vale_of_port(a->intent, was, a->node)) ? mtu : 0;
}

static void add_guest(struct words *names, uint64_t *least, const char *port, uint64_t mtu)
{
    if (!mtu || mtu >= ETHERNET_MTU)
        return;
    words_add(names, port);
    *least = mtu < *least ? mtu : *least;
}

struct value *mtu_notes(const struct agent *a, const struct plan *plan,
    const struct netstate *desired, const struct vale_source *after)
{
    const struct object *o;
    bool has_vales = after && intent_count_on(after->in, after->node, KIND_VALE) > 0;
    struct words names = {0};
    struct err_text text;
    uint64_t least = ETHERNET_MTU;
    for (size_t i = 0; i < plan->n; i++) {
        const struct netif *l = joining(&plan->v[i], desired);
        if (l)
            add_guest(&names, &least, l->name, netif_uint(l, NA_MTU));
    }
    for (size_t i = 0; has_vales && (o = intent_each_on(after->in, after->node, KIND_PORT, &i));)
        add_guest(&names, &least, o->name, mtu_on_vale(a, after, o));
    if (least == ETHERNET_MTU)
        return NULL;
    struct value *list = value_list(), *note = value_add(list, value_map());
    value_set_text(note, "what",
        what("the guest of %s needs an MTU of at most %u", words_text(&names), (unsigned)least));
    value_set_text(note, "why",
        why("that is the MTU of its switch; with the default of %d, the guest's large packets are "
            "lost",
            ETHERNET_MTU));
    value_set_text(note, "fix", how_to_tell(least, &text));
    return list;
}

/* --- running guests --------------------------------------------------------------------------- */

/* 0: no limit. */
static unsigned lower(uint64_t a, uint64_t b)
{
    return (unsigned)(a && (!b || a < b) ? a : b);
}

static unsigned noted(const struct map *m, const char *link)
{
    return (unsigned)(uintptr_t)map_get_str(m, IFNAME_OF(link));
}

static void note_mtu(struct map *m, const char *link, uint64_t mtu)
{
    if (link[0] && mtu)
        map_set_str(m, link, (void *)(uintptr_t)lower(noted(m, link), mtu));
}

struct mtu_plan mtu_plan_of(
    const struct plan *plan, const struct netstate *host, const struct vale_source *vales)
{
    struct mtu_plan m = {host, vales, MAP_INIT, MAP_INIT};
    for (const struct kop *op = plan->v; op < VEC_END(plan); op++) {
        if (op->type != KOP_LINK_SET && op->type != KOP_LINK_CREATE)
            continue;
        const struct netif *was = netstate_link(host, op->link->name), *l = was ? was : op->link;
        const char *master = netif_name(netif_has(op->link, NA_MASTER) ? op->link : l, NA_MASTER);
        uint64_t mtu = netif_uint(op->link, NA_MTU);
        if (!mtu || (was && mtu >= netif_uint(was, NA_MTU)))
            continue;
        note_mtu(&m.links, l->name, mtu);
        if (l->kind == LINK_BRIDGE && was)
            note_mtu(&m.limits, l->name, mtu);
        else if (linkkind_is_tunnel(l->kind) && netstate_link(host, master))
            note_mtu(&m.limits, master, mtu);
    }
    return m;
}

void mtu_plan_done(struct mtu_plan *m)
{
    map_done(&m->links);
    map_done(&m->limits);
}

struct mtu_drop mtu_drop_of(
    const struct agent *a, const struct mtu_plan *m, const char *ifname, const struct object *port)
{
    const struct host *h = a->opt.host;
    const struct netif *l = netstate_link(m->host, ifname);
    unsigned own = noted(&m->links, port ? attached_ifname(a, port) : ifname);
    unsigned shared = l ? noted(&m->limits, netif_name(l, NA_MASTER)) : 0;
    struct mtu_drop x = {.from = l ? (unsigned)netif_uint(l, NA_MTU) : 0};
    if (!l && port && m->vales && (shared = (unsigned)mtu_on_vale(a, m->vales, port)))
        x.from = (unsigned)vale_mtu(
            a, vale_of_port(a->intent, intent_get(a->intent, &port->id), a->node));
    x.to = lower(own, shared);
    x.is_of_port = port && object_uint(port, "mtu", a->node) == x.to;
    if (x.to && x.to < x.from && h->mtu_of)
        x.from = lower(x.from, h->mtu_of(h->ctx, ifname));
    return x.to < x.from ? x : (struct mtu_drop){0};
}

/* A routed overlay has the MTU of its smallest port, which may be on this node only. */
struct mtu_drop mtu_drop_at_arrival(const struct agent *a, const struct mtu_plan *m,
    const struct object *overlay, const struct object *port)
{
    char device[IFNAME_BYTES];
    ifname_of_overlay(&overlay->id, device);
    const struct netif *tunnel = netstate_link(m->host, device);
    const struct netif *bridge = netstate_link(m->host, overlay->name);
    if (!tunnel || !bridge)
        return (struct mtu_drop){0};
    const struct mtu_drop x = {lower(netif_uint(tunnel, NA_MTU), object_uint(port, "mtu", a->node)),
        (unsigned)netif_uint(bridge, NA_MTU)};
    return x.to < x.from ? x : (struct mtu_drop){0};
}
