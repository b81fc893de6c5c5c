/* leftovers.c: see rollback/leftovers.h. Keeps no state. */
#include "agent/rollback/leftovers.h"

#include <string.h>

#include "agent/converge/converge.h"
#include "agent/rollback/kept.h"
#include "base/mem.h"
#include "netcfg/host/adopt.h"
#include "netcfg/state/link_title.h"
#include "netcfg/state/vrf.h"

/* `ours` is false for the links of another cluster (converge/disown.c). */
static bool is_tagged(const struct netif *l)
{
    return l && !ID_IS_ZERO(&l->owner) && (l->ours || netmark_alias(l->alias));
}

bool leftovers_exist(const struct agent *a, const struct netstate *s, bool any_cluster)
{
    bool is = components_report(a, COND_BACK_END_USED);
    for (size_t i = 0; i < s->links.n; i++)
        is |= s->links.v[i].ours || (any_cluster && is_tagged(&s->links.v[i]));
    for (size_t i = 0; i < s->addrs.n; i++)
        is |= s->addrs.v[i].proto == NET_PROTO;
    for (size_t i = 0; i < s->routes.n; i++)
        is |= s->routes.v[i].proto == NET_PROTO;
    for (size_t i = 0; i < s->discards.n; i++)
        is |= s->discards.v[i].proto == NET_PROTO;
    for (size_t i = 0; i < s->rules.n; i++)
        is |= s->rules.v[i].proto == NET_PROTO;
    return is;
}

bool leftover_owner_is_unknown(const struct agent *a, const object_id *owner)
{
    return !intent_entry(a->intent, owner) && !kept_has(a, owner);
}

bool leftover_is_unknown(const struct agent *a, const struct netif *l)
{
    return l && l->ours && l->kind != LINK_WIREGUARD && !ID_IS_ZERO(&l->owner) &&
           leftover_owner_is_unknown(a, &l->owner);
}

/* --- guests ----------------------------------------------------------------------------------- */

static const struct netif *master_of(const struct netstate *s, const struct netif *l)
{
    return netstate_link(s, netif_name(l, NA_MASTER));
}

bool leftover_is_running_guest(const struct netif *l)
{
    return l->carrier && !netif_is_internal(l) &&
           (l->kind == LINK_TAP || (l->kind == LINK_VETH && l->peer_netns));
}

void leftovers_unknown_guests(const struct agent *a, struct words *ret)
{
    const struct netstate *s = converge_last_actual(a);
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        if (leftover_is_running_guest(l) &&
            (leftover_is_unknown(a, l) || leftover_is_unknown(a, master_of(s, l))))
            words_add(ret, NETIF_TITLE(l));
    FOR_COMPONENTS (a, c, leftover_guests)
        c->leftover_guests(a, true, ret);
}

/* An adopted link is only released. A kept one is replaced by its namesake, with its ports. */
static bool is_orphan(const struct agent *a, const struct netif *l)
{
    if (!is_tagged(l) || netif_is_adopted(l) || kept_has(a, &l->owner))
        return false;
    const struct object *o = intent_get(intent_in_effect(a), &l->owner);
    return !o || !intent_on_node(intent_in_effect(a), o, a->node);
}

static bool removes(const struct kop *op)
{
    return op->type == KOP_LINK_DELETE || (kop_is_row(op) && !kop_adds(op));
}

static bool detaches_or_unfilters(const struct kop *op)
{
    return op->type == KOP_FILTER_DELETE || op->type == KOP_ELEMENT_DELETE ||
           op->type == KOP_TRAFFIC_DELETE ||
           (op->type == KOP_LINK_SET && netif_has(op->link, NA_MASTER) &&
               !netif_name(op->link, NA_MASTER)[0]);
}

/* The links of another cluster stay, but their packet filters and routing rules do not. */
static void add_guests(const struct agent *a, const struct plan *p, struct words *ret)
{
    const struct netstate *s = converge_last_actual(a);
    struct map touched = MAP_INIT; /* set of link names */
    bool any = false;
    for (struct kop *op = p->v; op < VEC_END(p); op++) {
        any |= removes(op);
        if (detaches_or_unfilters(op) && kop_link(op)[0])
            map_set_str(&touched, kop_link(op), op);
    }
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        if (leftover_is_running_guest(l) && master_of(s, l) &&
            (map_get_str(&touched, l->name) ||
                (any && (is_orphan(a, l) || is_orphan(a, master_of(s, l))))))
            words_add(ret, what("guest %s", NETIF_TITLE(l)));
    map_done(&touched);
}

/* --- the host's network ----------------------------------------------------------------------- */

static bool is_hosts(const struct netstate *s, const char *link)
{
    const struct netif *l = netstate_link(s, link);
    return l && !netif_is_internal(l) && !netstate_in_vrf(s, link);
}

static void add_addresses(const struct agent *a, const struct plan *p, struct words *ret)
{
    const struct netstate *s = converge_last_actual(a), *desired = converge_desired(a);
    struct map stays = MAP_INIT; /* set of addresses, on any link */
    char text[IP_TEXT];
    for (struct netaddr *x = desired->addrs.v; x < VEC_END(&desired->addrs); x++)
        map_set(&stays, &x->prefix.ip, sizeof(x->prefix.ip), x);
    for (const struct kop *op = p->v; op < VEC_END(p); op++) {
        if ((op->type != KOP_LINK_DELETE && op->type != KOP_ADDR_DELETE) ||
            !is_hosts(s, kop_link(op)))
            continue;
        bool is_ours = netstate_link(s, kop_link(op))->ours;
        ROWS_OF_LINK(s->addrs, i, kop_link(op))
        {
            struct netaddr *x = &s->addrs.v[i];
            const struct ip *ip = &x->prefix.ip;
            if ((op->type == KOP_LINK_DELETE || ip_cmp(ip, &op->addr.prefix.ip) == 0) &&
                (is_ours || netaddr_is_ours(x)) && !ip_is_link_local(ip) &&
                !map_set(&stays, ip, sizeof(*ip), x))
                words_add(ret, what("address %s", ip_format(ip, text)));
        }
    }
    map_done(&stays);
}

static void add_routes(const struct agent *a, const struct plan *p, struct words *ret)
{
    const struct netstate *s = converge_last_actual(a);
    for (const struct kop *op = p->v; op < VEC_END(p); op++)
        if (op->type == KOP_ROUTE_DELETE && op->route.proto == NET_PROTO &&
            is_hosts(s, kop_link(op))) {
            words_add(ret, "routes of the host");
            return;
        }
}

/* A kept network is in effect, so a plan changes it only where the cluster has a namesake. */
void leftovers_harmed(const struct agent *a, struct words *ret)
{
    const struct plan *p = converge_pending(a);
    add_guests(a, p, ret);
    FOR_COMPONENTS (a, c, leftover_guests)
        c->leftover_guests(a, false, ret);
    if (a->former.node)
        return;
    add_addresses(a, p, ret);
    add_routes(a, p, ret);
}
