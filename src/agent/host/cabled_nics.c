/* cabled_nics.c: see host/cabled_nics.h.
 *
 * A NIC sends a frame every LLDP_INTERVAL_MS, and a few at short intervals when it gets a link or a
 * new neighbor, or when it or the node gets a new name. */
#include "agent/host/cabled_nics.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/host/cabling.h"
#include "agent/probe/neighbors.h"
#include "agent/status/published_state.h"
#include "base/mem.h"
#include "netcfg/host/management.h"
#include "netcfg/host/nic.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/state/altname.h"

enum { PUBLISH_GAP_MS = 3000 }; /* limits the status updates that a flapping neighbor causes */

struct port {
    struct cabled_nic nic;
    unsigned fast; /* frames that are left to send at short intervals */
    time_ms due;   /* TIME_NEVER: it has no link */
    time_ms not_before;
    char announced[IFNAME_BYTES]; /* the name under which neighbors know it; "": none */
};

struct ports {
    struct port *v;
    size_t n, cap;
};

struct cabled_nics {
    struct ports ports;
    struct map kinds; /* interface index -> &wired or &unwired, to ask each driver only once */
    struct mac chassis;
    enum lldp_sender sender;
    char node[NODE_NAME_MAX + 1]; /* as last announced */
    uint64_t neighbors_seen;
    struct value *published;
    time_ms send_at, publish_at, published_at;
    bool stopped;
};

static char wired, unwired;

static void cabled_nics_init(struct agent *a)
{
    a->cabled_nics->send_at = a->cabled_nics->publish_at = TIME_NEVER;
    a->cabled_nics->published_at = -PUBLISH_GAP_MS;
}

static void cabled_nics_done(struct agent *a)
{
    free(a->cabled_nics->ports.v);
    map_done(&a->cabled_nics->kinds);
    value_free(a->cabled_nics->published);
}

const struct cabled_nic *cabled_nics_at(const struct agent *a, size_t i)
{
    return i < a->cabled_nics->ports.n ? &a->cabled_nics->ports.v[i].nic : NULL;
}

const struct mac *cabled_nics_chassis(const struct agent *a)
{
    return &a->cabled_nics->chassis;
}

enum lldp_sender cabled_nics_sender(const struct agent *a)
{
    return a->cabled_nics->sender;
}

const char *cabled_nics_role(const struct agent *a, const struct netif *l)
{
    const struct object *node = a->founded ? intent_node(intent_in_effect(a), a->node) : NULL;
    const struct value *roles = node ? value_get(node->spec, "roles") : NULL;
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++)
        if (netif_is_named(l, intent_ifname(intent_in_effect(a), a->node, roles->keys[i])))
            return roles->keys[i];
    return "";
}

/* --- which interfaces have a cable ------------------------------------------------------------ */

static bool is_device(const struct netif *l)
{
    return nic_is(l) && l->kind == LINK_OTHER && !l->kind_text[0] && netif_has(l, NA_MAC) &&
           mac_is_unicast(netif_own_mac(l));
}

/* Xen's back ends and representors of virtual functions look like hardware, but lead to guests. */
static bool is_wired(struct agent *a, const struct netstate *s, const struct netif *l)
{
    static const struct mac xen_back_end = {{0xfe, 0xff, 0xff, 0xff, 0xff, 0xff}};
    struct nic nic;
    nic_read(a->kernel, s, l, &nic);
    size_t n = strlen(nic.driver);
    return !nic.wireless && memcmp(&nic.mac, &xen_back_end, sizeof(nic.mac)) != 0 &&
           !(n > 4 && strcmp(nic.driver + n - 4, "_rep") == 0);
}

/* For a host that is itself a container: a veth to the outside, unless it is a guest's port. */
static bool is_outer_veth(const struct agent *a, const struct netstate *s, const struct netif *l)
{
    if (!nic_is(l) || l->kind != LINK_VETH || !l->peer_netns)
        return false;
    const struct netif *master = netstate_link(s, netif_name(l, NA_MASTER));
    if (!master || master->kind == LINK_BOND)
        return true;
    const struct object *o = master->ours ? intent_get(intent_in_effect(a), &master->owner) : NULL;
    return uplinks_include(intent_in_effect(a), o, a->node, l);
}

static void hurry(struct port *p, time_ms now)
{
    if (!p->nic.link)
        return;
    p->fast = p->fast ? p->fast : LLDP_FAST_FRAMES;
    p->due = now > p->not_before ? now : p->not_before;
}

static bool is_renamed(const struct port *p)
{
    return p->announced[0] && strcmp(p->announced, p->nic.name) != 0;
}

static void port_add(
    const struct agent *a, const struct netstate *s, const struct netif *l, struct ports *ret)
{
    const struct ports *before = &a->cabled_nics->ports;
    const struct netif *master = netstate_link(s, netif_name(l, NA_MASTER));
    struct port p = {0};
    for (size_t i = 0; i < before->n; i++)
        if (before->v[i].nic.index == l->index)
            p = before->v[i];
    bool had_link = p.nic.link;
    p.nic = (struct cabled_nic){.index = l->index, .mac = *netif_own_mac(l), .link = l->carrier};
    memcpy(p.nic.name, l->name, IFNAME_BYTES);
    if (master && master->kind == LINK_BOND)
        memcpy(p.nic.bond, master->name, IFNAME_BYTES);
    if (!p.nic.link)
        p.due = TIME_NEVER;
    else if (!had_link || is_renamed(&p))
        hurry(&p, agent_now(a));
    if (ret->n < LLDP_LINKS_MAX)
        VEC_PUSH(ret, p);
}

static void ports_find(struct agent *a, const struct netstate *s, struct ports *ret)
{
    struct map kinds = MAP_INIT;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        if (!is_device(l))
            continue;
        char *kind = map_get(&a->cabled_nics->kinds, &l->index, sizeof(l->index));
        kind = kind ? kind : is_wired(a, s, l) ? &wired : &unwired;
        map_set(&kinds, &l->index, sizeof(l->index), kind);
        if (kind == &wired)
            port_add(a, s, l, ret);
    }
    for (size_t i = 0; kinds.n == 0 && i < s->links.n; i++)
        if (is_outer_veth(a, s, &s->links.v[i]))
            port_add(a, s, &s->links.v[i], ret);
    map_done(&a->cabled_nics->kinds);
    a->cabled_nics->kinds = kinds;
}

/* --- scheduling ------------------------------------------------------------------------------- */

static void schedule(struct cabled_nics *c)
{
    c->send_at = TIME_NEVER;
    for (size_t i = 0; i < c->ports.n; i++)
        c->send_at = c->ports.v[i].due < c->send_at ? c->ports.v[i].due : c->send_at;
    c->publish_at = c->published_at + PUBLISH_GAP_MS;
}

/* Also updates the links on which probe/neighbors.h receives LLDP. */
static void cabled_nics_kernel(struct agent *a, const struct netstate *actual)
{
    struct cabled_nics *c = a->cabled_nics;
    struct ports now = {0};
    const struct cabled_nic *first = NULL;
    neighbors_kernel(a, actual);
    ports_find(a, actual, &now);
    free(c->ports.v);
    c->ports = now;
    for (size_t i = 0; i < now.n; i++)
        if (!first || now.v[i].nic.index < first->index)
            first = &now.v[i].nic;
    if (first && !mac_is_unicast(&c->chassis)) /* it must not change while neighbors know it */
        c->chassis = first->mac;
    schedule(c);
}

/* --- announcing ------------------------------------------------------------------------------- */

static void announce(struct agent *a, const struct port *p, uint16_t ttl_s)
{
    const struct cabled_nic *nic = &p->nic;
    char host[HOST_NAME_BYTES];
    uint8_t frame[LLDP_FRAME_BYTES];
    struct lldp_announcement x = {.source = nic->mac,
        .chassis = a->cabled_nics->chassis,
        .port = p->announced,
        .system = a->node[0] ? a->node : a->opt.node_name,
        .ttl_s = ttl_s};
    if (!x.system) {
        a->opt.host->hostname(a->opt.host->ctx, host);
        x.system = host[0] ? host : "localhost";
    }
    /* A bond has the address of one of its members. If that member is a backup, a frame from its
     * address would draw the bond's traffic to it. So members use a derived, local address. */
    if (nic->bond[0])
        x.source.b[0] = (x.source.b[0] | 0x02) ^ 0x04;
    a->opt.lldp->send(a->opt.lldp->ctx, nic->index, frame, lldp_write(&x, frame));
}

static void withdraw(struct agent *a)
{
    const struct cabled_nics *c = a->cabled_nics;
    for (size_t i = 0; c->sender == LLDP_BY_KAR && i < c->ports.n; i++)
        if (c->ports.v[i].nic.link && c->ports.v[i].announced[0])
            announce(a, &c->ports.v[i], 0);
}

static void send_due(struct agent *a, time_ms now)
{
    struct cabled_nics *c = a->cabled_nics;
    enum lldp_sender sender = a->opt.lldp->sender(a->opt.lldp->ctx);
    if (sender != LLDP_BY_KAR)
        withdraw(a);
    c->sender = sender;
    for (size_t i = 0; i < c->ports.n; i++) {
        struct port *p = &c->ports.v[i];
        if (p->due > now)
            continue;
        if (sender == LLDP_BY_KAR && is_renamed(p))
            announce(a, p, 0); /* or neighbors would list both names */
        memcpy(p->announced, p->nic.name, IFNAME_BYTES);
        if (sender == LLDP_BY_KAR)
            announce(a, p, LLDP_TTL_S);
        p->fast -= p->fast > 0;
        p->not_before = now + LLDP_FAST_MS;
        p->due = now + (p->fast ? LLDP_FAST_MS : LLDP_INTERVAL_MS);
    }
    schedule(c); /* neighbors may have expired */
}

static void cabled_nics_stop(struct agent *a)
{
    withdraw(a);
    a->cabled_nics->sender = LLDP_BY_NONE;
    a->cabled_nics->stopped = true;
}

/* --- publishing ------------------------------------------------------------------------------- */

static void text_add(struct value *list, const char *text)
{
    char cut[CABLING_TEXT];
    cabling_text(text, cut, sizeof(cut));
    value_add(list, value_text(cut));
}

/* Uses the last kernel dump, so that it does not yield. */
static struct value *cables_value(const struct agent *a)
{
    const struct netstate *s = converge_last_actual(a);
    const struct lldp *neighbors[NEIGHBORS_MAX];
    const struct cabled_nic *nic;
    struct value *list = NULL;
    for (size_t i = 0; (nic = cabled_nics_at(a, i)) && (!list || list->n < CABLES_MAX); i++) {
        const struct netif *l = netstate_link(s, nic->name);
        if (!l || neighbors_of(a, nic->index, neighbors) != 1)
            continue;
        const char *management = management_current(a, s);
        list = list ? list : value_list();
        struct value *v = value_add(list, value_list());
        text_add(v, nic->name);
        text_add(v, cabled_nics_role(a, l));
        text_add(v, nic->bond);
        text_add(v, neighbors[0]->chassis);
        text_add(v, neighbors[0]->system);
        value_add(v, value_bool(management && management_uses(s, management, nic->name)));
    }
    return list;
}

static void publish(struct agent *a, time_ms now)
{
    struct cabled_nics *c = a->cabled_nics;
    struct value *v = cables_value(a);
    bool same = v && c->published ? value_equal(v, c->published) : v == c->published;
    value_free(c->published);
    c->published = v;
    c->publish_at = TIME_NEVER;
    if (same)
        return;
    c->published_at = now;
    status_publish(a);
}

struct value *cabled_nics_fact(const struct agent *a)
{
    return a->cabled_nics->published ? value_clone(a->cabled_nics->published) : NULL;
}

static bool cabled_nics_work(struct agent *a)
{
    struct cabled_nics *c = a->cabled_nics;
    if (!a->opt.lldp || c->stopped)
        return false;
    time_ms now = agent_now(a);
    bool renamed = strcmp(c->node, a->node) != 0;
    if (renamed || c->neighbors_seen != neighbors_changes(a)) {
        snprintf(c->node, sizeof(c->node), "%s", a->node);
        c->neighbors_seen = neighbors_changes(a);
        for (size_t i = 0; i < c->ports.n; i++)
            if (neighbors_take_new(a, c->ports.v[i].nic.index) || renamed)
                hurry(&c->ports.v[i], now);
        schedule(c);
    }
    if (now >= c->send_at)
        send_due(a, now);
    else if (now >= c->publish_at)
        publish(a, now);
    else
        return false;
    return true;
}

static time_ms cabled_nics_deadline(const struct agent *a)
{
    const struct cabled_nics *c = a->cabled_nics;
    if (!a->opt.lldp || c->stopped)
        return TIME_NEVER;
    return c->send_at < c->publish_at ? c->send_at : c->publish_at;
}

/* Veths count only on a host without hardware, and then not those of guests. */
static bool may_have_cable(const struct agent *a, const struct netif *l)
{
    const struct netif *peer = netstate_link(converge_desired(a), netif_name(l, NA_VETH_PEER));
    if (!netif_uint(l, NA_UP) || netif_name(l, NA_MASTER)[0])
        return false;
    return l->kind != LINK_VETH || (a->cabled_nics->kinds.n == 0 && !(peer && peer->ours));
}

/* Whether `s` has a virtual NIC that is different in `other`. A change of any other NIC causes a
 * full read. */
static bool has_changed_nic(
    const struct agent *a, const struct netstate *s, const struct netstate *other)
{
    const struct lldp *neighbors[NEIGHBORS_MAX];
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        const struct netif *same = netstate_link(other, l->name);
        if (nic_is(l) && !(same && netif_same(l, same)) &&
            (may_have_cable(a, l) || neighbors_of(a, l->index, neighbors) > 0))
            return true;
    }
    return false;
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->all)
        cabled_nics_kernel(a, d->actual);
    else if (has_changed_nic(a, d->before, d->actual) || has_changed_nic(a, d->actual, d->before))
        cabled_nics_kernel(a, converge_last_actual(a));
}

const struct component cabled_nics_component = {
    .state_bytes = sizeof(struct cabled_nics),
    .init = cabled_nics_init,
    .stop = cabled_nics_stop,
    .done = cabled_nics_done,
    .survives_leave = true,
    .runs = RUNS_ALWAYS,
    .work = cabled_nics_work,
    .deadline = cabled_nics_deadline,
    .inputs = INPUT_KERNEL,
    .changed = on_change,
    .publish = {"cables", cabled_nics_fact},
};
