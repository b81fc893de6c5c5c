/* host_forwarding.c: see netcfg/render/host_forwarding.h. */
#include "netcfg/render/host_forwarding.h"

#include <linux/netfilter.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/nftables/host_links.h"
#include "netcfg/nftables/part_fence.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/link_title.h"

/* --- the needs of objects --------------------------------------------------------------------- */

void render_forwarding_need(
    struct renderer *r, const struct object *o, enum forwarding_role role, uint8_t family)
{
    struct netforwarding need = forwarding_row(role, family, "");
    need.owner = o->id;
    if ((family == 4 || r->host->features->has[KF_IPV6]) &&
        forwarding_find(r->out, role, family, "") == NULL)
        VEC_PUSH(&r->out->forwardings, need);
}

void render_link_forwarding(
    struct renderer *r, const struct object *o, const char *link, bool is_gateway6)
{
    render_tunable(r, o, link, TUNABLE_FORWARDING4, 1);
    if (r->host->features->has[KF_FORCE_FORWARDING])
        render_tunable(r, o, link, TUNABLE_FORWARDING6, 1);
    if (is_gateway6)
        render_tunable(r, o, link, TUNABLE_ROUTER6, 1);
}

/* --- the host's interfaces -------------------------------------------------------------------- */

/* What one IP family needs of the host. */
struct demand {
    const struct render_host *host;
    uint8_t family;
    bool is_needed;
    struct netforwarding need; /* the widest */
    enum old_forwarding old;
    struct map outside; /* names of the interfaces with a default route */
};

static struct demand demand_of(
    const struct render_host *host, const struct netstate *desired, uint8_t family)
{
    const struct netstate *s = host->actual;
    const struct netforwarding *field = forwarding_find(desired, FORWARDING_HOST, family, "");
    struct demand d = {host, family, .outside = MAP_INIT};
    const char *link;
    if (host->awaits_first_guest)
        return d;
    if (field == NULL || field->borrowed)
        d.old = old_forwarding_of(s, host->loans, family);
    for (const struct netforwarding *f = desired->forwardings.v; f < VEC_END(&desired->forwardings);
         f++)
        if (f->family == family && f->role > d.need.role)
            d.need = *f;
    d.is_needed = d.need.role > FORWARDING_LINK;
    if (d.need.role < FORWARDING_OUTSIDE)
        return d;
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        for (size_t i = 0; route_leads_outside(s, x) && (link = row_link(ROW_ROUTE, x, i)); i++)
            map_set_str(&d.outside, link, &d);
    return d;
}

/* `is_routable`: in IPv6, not link-local. */
static bool has_address(
    const struct netstate *s, const char *link, uint8_t family, bool is_routable)
{
    ROWS_OF_LINK(s->addrs, i, link)
    {
        const struct ip *ip = &s->addrs.v[i].prefix.ip;
        if (ip->family == family && !(is_routable && family == 6 && ip_is_link_local(ip)))
            return true;
    }
    return false;
}

/* Network managers write their own setting before the addresses, so kar waits for those. A routing
 * daemon needs only a link-local one, for both families. */
static bool is_addressed(const struct netstate *s, const struct netif *l, uint8_t family)
{
    return has_address(s, l->name, family, true) ||
           (adopt_may_be_uplink(l) && !netif_name(l, NA_MASTER)[0] &&
               has_address(s, l->name, 6, false));
}

/* A fence on another program's VRF would drop what its members forward by their own settings. */
static bool is_of_host(const struct netstate *s, const struct netif *l)
{
    return !l->loopback && l->kind != LINK_VRF && !netif_is_internal(l) &&
           !netstate_faces_guests(s, l->name);
}

/* Whether guests' packets can arrive on it. */
static bool is_entry(const struct demand *d, const struct netif *l)
{
    const struct netstate *s = d->host->actual;
    if (d->family == 6 && !d->host->features->has[KF_FORCE_FORWARDING])
        return false;
    if (map_get_str(&d->outside, l->name) != NULL)
        return is_of_host(s, l) && (d->family == 4 || has_address(s, l->name, 6, false));
    return d->need.role == FORWARDING_ANYWHERE && is_addressed(s, l, d->family) && is_of_host(s, l);
}

/* Whether it is on without kar. `link` "": for the whole host. */
static bool host_forwards(const struct demand *d, const char *link)
{
    const struct netforwarding *f = forwarding_find(
        d->host->actual, link[0] ? FORWARDING_LINK : FORWARDING_HOST, d->family, link);
    return f != NULL && !f->borrowed && d->old != OLD_FORWARDING_ENDS;
}

enum link_share {
    SHARE_NONE,
    SHARE_BORROWED,
    SHARE_RESTORED, /* its manager wants it on, and has left it since it was on for kar */
    SHARE_FENCED,   /* the old forwarding stays, but not between two such interfaces */
};

static enum link_share share_of(const struct demand *d, const struct netif *l)
{
    const struct netstate *s = d->host->actual;
    if (d->old == OLD_FORWARDING_ENDS && d->family == 4 &&
        borrowed_find(d->host->loans, l->name, LOAN_FORWARDING4) != NULL)
        return SHARE_RESTORED;
    if (is_entry(d, l) && !host_forwards(d, l->name) && (d->family == 4 || !host_forwards(d, "")))
        return SHARE_BORROWED;
    if (d->old != OLD_FORWARDING_KEPT || !has_address(s, l->name, d->family, true) ||
        !is_of_host(s, l) || old_forwarding_exempts(s, l))
        return SHARE_NONE;
    return SHARE_FENCED;
}

static bool borrows_whole_host(const struct demand *d)
{
    return d->is_needed && d->family == 6 && !d->host->features->has[KF_FORCE_FORWARDING] &&
           !host_forwards(d, "");
}

/* --- all -------------------------------------------------------------------------------------- */

static void add_element(struct renderer *r, enum fence_set set, struct datum a, struct datum b)
{
    element_add(r->out, &(struct element){PART_FENCE, set, ELEMENTS_OF_HOST, .key = {a, b}});
}

static void add_setting(
    struct renderer *r, const object_id *owner, uint8_t family, const char *link, bool borrowed)
{
    struct netforwarding row = forwarding_row(
        link[0] ? FORWARDING_LINK : FORWARDING_HOST, family, link);
    row.owner = *owner;
    row.borrowed = borrowed;
    VEC_PUSH(&r->out->forwardings, row);
}

static void render_family(struct renderer *r, const struct demand *d, struct map *bridges)
{
    const struct netstate *s = r->host->actual;
    const struct datum family = datum_number(d->family == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6);
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        enum link_share share = share_of(d, l);
        if (share == SHARE_BORROWED || share == SHARE_RESTORED)
            add_setting(r, &d->need.owner, d->family, l->name, share == SHARE_BORROWED);
        if (share == SHARE_BORROWED)
            add_element(r, FENCE_LINKS, family, datum_number(l->index | HOST_LINK_BIT));
        if (share == SHARE_FENCED)
            add_element(r, FENCE_OLD, family, datum_name(l->name));
        if (share == SHARE_FENCED && l->kind == LINK_BRIDGE &&
            !map_set_str(bridges, l->name, bridges))
            add_element(r, FENCE_OLD_BRIDGES, datum_name(l->name), datum_name(l->name));
    }
    if (!borrows_whole_host(d))
        return;
    add_setting(r, &d->need.owner, d->family, "", !r->host->restores_ipv6_forwarding);
    if (!r->host->restores_ipv6_forwarding)
        add_element(r, FENCE_FAMILIES, family, (struct datum){0});
}

void render_host_forwarding(struct renderer *r)
{
    struct map bridges = MAP_INIT; /* those in FENCE_OLD_BRIDGES, which both families share */
    for (uint8_t family = 4; r->host->scope == NULL && family <= 6; family += 2) {
        struct demand d = demand_of(r->host, r->out, family);
        /* The field `forwarding` is about to turn it on everywhere. */
        bool is_coming = forwarding_find(r->out, FORWARDING_HOST, family, "") != NULL &&
                         !host_forwards(&d, "");
        if (!is_coming && (d.is_needed || d.old != OLD_FORWARDING_NONE))
            render_family(r, &d, &bridges);
        map_done(&d.outside);
    }
    map_done(&bridges);
}

void host_forwarding_inputs(
    const struct render_host *host, const struct netstate *desired, struct buf *ret)
{
    const struct netstate *s = host->actual;
    for (uint8_t family = 4; family <= 6; family += 2) {
        struct demand d = demand_of(host, desired, family);
        bool is_used = d.is_needed || d.old != OLD_FORWARDING_NONE;
        const uint8_t facts[] = {is_used && host_forwards(&d, ""), (uint8_t)d.old};
        buf_add(ret, facts, sizeof(facts));
        for (const struct netif *l = s->links.v; is_used && l < VEC_END(&s->links); l++) {
            const uint8_t share = (uint8_t)share_of(&d, l);
            if (share == SHARE_NONE)
                continue;
            buf_add(ret, l->name, strlen(l->name) + 1);
            buf_add(ret, &l->index, sizeof(l->index));
            buf_add(ret, &share, sizeof(share));
        }
        map_done(&d.outside);
    }
}

bool host_forwarding_follows_addresses(
    const struct netstate *desired, const struct netstate *actual, const struct borrowed *loans)
{
    bool follows = false;
    for (uint8_t family = 4; family <= 6; family += 2)
        follows |= forwarding_find(desired, FORWARDING_ANYWHERE, family, "") != NULL ||
                   old_forwarding_of(actual, loans, family) != OLD_FORWARDING_NONE;
    return follows;
}
