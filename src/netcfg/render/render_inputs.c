/* render_inputs.c: what a rendering read of its host, so that the same host need not be rendered
 * for again.
 *
 * Links of our own making are no input: that somebody deleted one changes nothing in what is
 * wanted. Where render looks at one all the same, it says so in its notes (`live`). */
#include <string.h>

#include "netcfg/render/render_parts.h"

#include "base/yield.h"
#include "netcfg/host/guest.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/nftables/part.h"
#include "netcfg/render/host_forwarding.h"

static void add_text(struct buf *b, const char *s)
{
    buf_add(b, s, strlen(s) + 1);
}

/* Whether another program decides which bridge the link is in, as a hypervisor does for a port. */
static bool is_free(const struct netif *l, const struct netstate *desired)
{
    const struct netif *wanted = l->ours ? NULL : netstate_link(desired, l->name);
    return !l->ours &&
           (wanted == NULL || !netif_has(wanted, NA_MASTER) || netif_is_of_port(wanted));
}

/* A foreign link by everything that render asks of one; of a port's veth the peer's name. Which
 * bridge a link is in matters only as long as nobody wanted it there. */
static void add_link(struct buf *b, const struct netif *l, const struct netstate *desired)
{
    const uint64_t facts[] = {l->kind, l->loopback, netif_is_stand_in(l), netif_uint(l, NA_MTU),
        netif_uint(l, NA_BR_VLAN_FILTERING)};
    if (!l->ours || l->kind == LINK_BOND || netif_is_adopted(l))
        buf_add(b, netif_own_mac(l), sizeof(struct mac));
    if (l->kind == LINK_VRF && !l->ours) {
        add_text(b, l->name);
        buf_add(b, &l->attr[NA_VRF_TABLE].u, sizeof(uint64_t));
    }
    if (l->ours && (l->kind != LINK_VETH || l->role[0] != '\0'))
        return;
    add_text(b, l->name);
    add_text(b, netif_name(l, NA_VETH_PEER));
    if (l->ours)
        return;
    if (is_free(l, desired))
        add_text(b, netif_name(l, NA_MASTER));
    buf_add(b, facts, sizeof(facts));
    buf_add(b, l->altnames, sizeof(l->altnames));
    buf_add(b, &l->permanent_mac, sizeof(l->permanent_mac));
    add_text(b, l->pci);
}

/* What an uplink carries for guests of other programs. */
static void add_vlans(struct buf *b, const struct netstate *s, const struct netstate *desired)
{
    const struct netif *l = NULL;
    bool guest = false;
    for (size_t i = 0; i < s->vlans.n; i++) {
        const struct netvlan *v = &s->vlans.v[i];
        if (l == NULL || strcmp(l->name, v->link) != 0) { /* rows of one link stand together */
            l = netstate_link(s, v->link);
            guest = l != NULL && is_free(l, desired);
            if (guest)
                add_text(b, l->name);
        }
        const uint16_t facts[] = {v->vid, v->pvid, v->untagged};
        if (guest)
            buf_add(b, facts, sizeof(facts));
    }
}

static void add_address(struct buf *b, const struct netaddr *a)
{
    const uint8_t facts[] = {a->prefix.ip.family, a->prefix.len, a->dynamic, a->proto, a->claimed};
    add_text(b, a->link);
    buf_add(b, facts, sizeof(facts));
    buf_add(b, a->prefix.ip.b, sizeof(a->prefix.ip.b));
    buf_add(b, a->peer.b, sizeof(a->peer.b));
}

static void add_setting(struct buf *b, const struct netsetting *x)
{
    const uint32_t facts[] = {x->id, x->index, x->max, x->fixed, x->active};
    add_text(b, x->link);
    buf_add(b, facts, sizeof(facts));
    buf_add(b, &x->value, sizeof(x->value));
}

static void add_hostrow(struct buf *b, enum row_kind k, const void *row)
{
    const uint64_t facts[] = {
        hostrow_identity(k, row), k == ROW_ROUTE ? ((const struct netroute *)row)->proto : 0};
    const char *link;
    for (size_t i = 0; (link = hostrow_link(k, row, i)) != NULL; i++)
        add_text(b, link);
    buf_add(b, facts, sizeof(facts));
}

void render_inputs(const struct render_host *host, const struct netstate *desired, struct buf *ret)
{
    const struct netstate *s = host->actual;
    bool has_nat = netstate_parts(desired) & 1U << PART_NAT;
    buf_add(ret, host->features->has, sizeof(host->features->has));
    if (conntrack_is_used(desired)) /* only its use shows that a module is missing */
        buf_add_byte(ret, kernel_feature_require(host->features, KF_NFT_CONNTRACK));
    render_cable_inputs(s, ret);
    for (size_t i = 0; i < s->links.n; i++) {
        yield();
        add_link(ret, &s->links.v[i], desired);
    }
    add_vlans(ret, s, desired);
    for (size_t i = 0; i < s->settings.n; i++)
        add_setting(ret, &s->settings.v[i]);
    if (s->settings.n > 0) /* LRO depends on it */
        buf_add(ret, &s->forwardings.n, sizeof(s->forwardings.n));
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netif *l = netstate_link(s, s->addrs.v[i].link);
        if ((l != NULL && (!l->ours || (has_nat && !netstate_faces_guests(s, l->name)))) ||
            render_address_is_given(host->features, &s->addrs.v[i]))
            add_address(ret, &s->addrs.v[i]);
    }
    for (size_t i = 0; i < s->routes.n; i++)
        if (netroute_is_hosts(&s->routes.v[i]) ||
            (has_nat && route_leads_outside(s, &s->routes.v[i])))
            add_hostrow(ret, ROW_ROUTE, &s->routes.v[i]);
    host_forwarding_inputs(host, desired, ret);
    for (size_t i = 0; i < s->entries.n; i++)
        add_hostrow(ret, ROW_ENTRY, &s->entries.v[i]);
    for (size_t i = 0; host->loans != NULL && i < host->loans->n; i++) {
        const struct loan *l = &host->loans->v[i];
        add_text(ret, l->link);
        buf_add(ret, &l->attr, sizeof(l->attr));
        if (l->attr == NA_MTU)
            buf_add(ret, &l->prior.u, sizeof(l->prior.u));
    }
}

const struct netif *render_live(const struct renderer *r, const char *name)
{
    const struct netif *l = netstate_link(r->host->actual, name);
    r->notes->live |= l == NULL || l->ours;
    return l;
}
