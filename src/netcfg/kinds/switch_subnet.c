/* switch_subnet.c: see kinds/switch_subnet.h. */
#include "netcfg/kinds/switch_subnet.h"

#include <string.h>

#include "base/mem.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router.h"
#include "intent/words.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/state/vrf.h"

/* An address of the host whose network overlaps that of the gateway. The rules know kar's own. */
static const struct netaddr *overlapping_address(
    const struct netstate *s, const struct object *o, const struct prefix *gateway)
{
    for (const struct netaddr *a = s->addrs.v; a < VEC_END(&s->addrs); a++) {
        const struct prefix other = netaddr_subnet(a);
        if (netaddr_is_ours(a) ||
            !(prefix_contains(gateway, &other.ip) || prefix_contains(&other, &gateway->ip)))
            continue;
        const struct netif *l = netstate_link(s, a->link);
        if (l != NULL && l != netstate_guest_bridge(s, o) && netif_uint(l, NA_UP) &&
            !netstate_in_vrf(s, a->link))
            return a;
    }
    return NULL;
}

static bool has_gateway(const struct netstate *s, const struct object *o, const struct prefix *p)
{
    const struct netif *l = netstate_link_of(s, &o->id, o->name);
    ROWS_OF_LINK(s->addrs, i, l != NULL ? l->name : "")
    if (prefix_cmp(&s->addrs.v[i].prefix, p) == 0)
        return true;
    return false;
}

bool switch_subnet_overlaps(const struct netstate *s, const struct object *o, const char *node,
    bool only_new, struct err *e)
{
    char own[PREFIX_TEXT], other[PREFIX_TEXT];
    struct prefix gateway;
    for (uint8_t family = 4; switch_has_subnet(o) && family <= 6; family += 2) {
        const struct netaddr *a = overlay_gateway(o, family, &gateway)
                                      ? overlapping_address(s, o, &gateway)
                                      : NULL;
        if (a == NULL || (only_new && has_gateway(s, o, &gateway)))
            continue;
        const struct prefix subnet = prefix_network(&gateway);
        err_set(e, ERR_ADDRESS_TAKEN,
            what("subnet %s of %s overlaps a network of %s", prefix_format(&subnet, own),
                TITLE_OF(o), node),
            why("%s has %s, and the host reaches an address through only one of the two", a->link,
                prefix_format(&a->prefix, other)),
            fix("give the switch another subnet, or remove that address"));
        return true;
    }
    return false;
}
