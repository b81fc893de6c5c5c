/* port_address.c: the addresses of a port's guest fit its overlay, and no other port has them. The
 * ledger decides between changes that do not know of each other. */
#include "rules/kinds/port_address.h"

#include <string.h>

#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/ledger/port_address.h"

struct guest_address {
    struct ip ip;
    bool is_shared;
};

/* Those that the port's spec has: its own of each IP family, then the shared ones. */
static bool each_address(const struct object *port, size_t *cursor, struct guest_address *ret)
{
    const struct value *given = value_get(port->spec, "address");
    *ret = (struct guest_address){0};
    if (*cursor == 0 && (++*cursor, port_ipv4(port, &ret->ip)))
        return true;
    for (size_t i = 0; *cursor == 1 && value_is(given, VALUE_LIST) && i < given->n; i++)
        if (value_is(given->v[i], VALUE_TEXT) && ip_parse(given->v[i]->s, &ret->ip) == 0 &&
            ret->ip.family == 6)
            return ++*cursor;
    size_t shared = *cursor < 2 ? 0 : *cursor - 2;
    ret->is_shared = port_each_shared(port, &shared, &ret->ip);
    *cursor = shared + 2;
    return ret->is_shared;
}

static const char *field_of(const struct guest_address *a)
{
    return a->is_shared ? "/spec/shared" : "/spec/address";
}

/* Why a guest of the pool's overlay cannot have the address; NULL: it can. */
static const char *misfit(const struct guest_pool *pool, const struct ip *ip, struct err_text *ret)
{
    const struct object *overlay = pool->overlay;
    const struct ip link_local = router_link_local();
    char text[PREFIX_TEXT];
    struct prefix subnet, gateway;
    struct address_pool range;
    if (overlay_is_routed(overlay) &&
        (ip_cmp(ip, &link_local) == 0 ||
            (overlay_gateway(overlay, ip->family, &gateway) && ip_cmp(ip, &gateway.ip) == 0)))
        return err_text_format(ret, "it is the address of the gateway in %s", TITLE_OF(overlay));
    if (ip->family == 6 && ip_is_link_local(ip)) /* as of a VRRP router */
        return NULL;
    if (!overlay_subnet(overlay, ip->family, &subnet))
        return overlay_is_routed(overlay) ? err_text_format(ret, "%s has no IPv%u subnet",
                                                TITLE_OF(overlay), (unsigned)ip->family)
                                          : NULL;
    if (!prefix_contains(&subnet, ip) || prefix_is_edge(&subnet, ip))
        return err_text_format(ret, "it is not a host address of %s, the subnet of %s",
            prefix_format(&subnet, text), TITLE_OF(overlay));
    if (lease_range_of(overlay, &range) && address_pool_has(&range, ip))
        return err_text_format(ret,
            "it is in the dhcp_range of %s, which is for guests without a port", TITLE_OF(overlay));
    if (ip->family == 4 && !guest_pool_has(pool, ip))
        return err_text_format(ret,
            "an endpoint, a static entry or a static lease of %s has the address",
            TITLE_OF(overlay));
    return NULL;
}

/* The first address of the port that does not fit. */
static const char *port_misfit(const struct guest_pool *pool, const struct object *port,
    struct guest_address *ret_address, struct err_text *ret)
{
    for (size_t i = 0; pool->overlay && each_address(port, &i, ret_address);)
        if (misfit(pool, &ret_address->ip, ret))
            return ret->s;
    return NULL;
}

void rule_port_address(struct rules *r)
{
    struct guest_pool pool;
    struct guest_address a;
    struct err_text reason;
    char ip[IP_TEXT];
    if (!each_address(r->o, &(size_t){0}, &a))
        return;
    guest_pool_init(&pool, port_overlay(r->in, r->o));
    if (port_misfit(&pool, r->o, &a, &reason))
        rule_refuse(r, field_of(&a), ERR_FIELD_RANGE,
            what("%s cannot have address %s", TITLE_OF(r->o), ip_format(&a.ip, ip)), reason.s,
            fix("choose a free address in the overlay's subnet"));
    guest_pool_done(&pool);
}

void rule_overlay_port_addresses(struct rules *r)
{
    const struct object *port;
    struct guest_pool pool;
    struct guest_address a;
    struct err_text reason;
    char ip[IP_TEXT];
    if (r->intents[BEFORE] == r->intents[AFTER])
        return; /* an audit checks each port by itself */
    if (!overlay_subnet(r->o, 4, &(struct prefix){0}) &&
        !overlay_subnet(r->o, 6, &(struct prefix){0}))
        return;
    guest_pool_init(&pool, r->o);
    for (size_t i = 0; (port = overlay_each_port(r->in, r->o, &i));)
        if (!rules_subject(r, &port->id) && port_misfit(&pool, port, &a, &reason))
            rule_refuse(r, "/spec/subnet", ERR_FIELD_CONFLICT,
                what("%s cannot keep address %s", TITLE_OF(port), ip_format(&a.ip, ip)), reason.s,
                offer(fix("change the port's address in the same change, or remove it first"),
                    action_show(OTHER(r, port))));
    guest_pool_done(&pool);
}

/* --- other ports --- */

struct rivalry {
    const struct rules *r;
    const struct object *overlay;
    const struct guest_address *address; /* NULL: the MAC address */
};

static bool has_as_own(const struct object *port, const struct ip *ip)
{
    struct guest_address a;
    for (size_t i = 0; each_address(port, &i, &a) && !a.is_shared;)
        if (ip_cmp(&a.ip, ip) == 0)
            return true;
    return false;
}

/* Of two in one change, the later one is refused. */
static bool is_rival(const struct object *port, const void *ctx)
{
    const struct rivalry *x = ctx;
    const struct subject *other = rules_subject(x->r, &port->id);
    if (ID_EQ(&port->id, &x->r->o->id) || port_overlay(x->r->in, port) != x->overlay ||
        (other && x->r->state == AFTER && other->op > x->r->s->op))
        return false;
    return !x->address || !x->address->is_shared || has_as_own(port, &x->address->ip);
}

void rule_port_address_taken(struct rules *r)
{
    struct guest_address a;
    struct rivalry x = {r, port_overlay(r->in, r->o), NULL};
    const struct object *rival;
    char text[IP_TEXT];
    struct mac mac;
    if (x.overlay && port_guest_mac(r->o, &mac) &&
        (rival = port_naming(r->in, x.overlay->name, mac_format(&mac, text), is_rival, &x)))
        rule_refuse(r, "/spec/guest_mac", ERR_ADDRESS_TAKEN,
            what("MAC address %s is taken in %s", text, TITLE_OF(x.overlay)),
            why("the guest of %s has this MAC address", TITLE_OF(rival)),
            offer(fix("choose another MAC address; for a guest that migrates, move its port"),
                action_show(OTHER(r, rival))));
    x.address = &a;
    for (size_t i = 0; x.overlay && each_address(r->o, &i, &a);) {
        rival = port_naming(r->in, x.overlay->name, ip_format(&a.ip, text), is_rival, &x);
        if (!rival && a.is_shared && has_as_own(r->o, &a.ip))
            rival = r->o;
        if (rival)
            rule_refuse(r, field_of(&a), ERR_ADDRESS_TAKEN,
                what("address %s is taken in %s", text, TITLE_OF(x.overlay)),
                has_as_own(rival, &a.ip) ? why("it is the address of %s", TITLE_OF(rival))
                                         : why("it is a shared address of %s", TITLE_OF(rival)),
                offer(fix("choose another address; an address that several guests use is listed "
                          "only under shared"),
                    action_show(OTHER(r, rival))));
    }
}

/* --- admission --- */

bool port_address_is_stale(const struct judge *j, const struct object *o, struct verdict *v)
{
    struct guest_address a;
    struct prefix subnet;
    char ip[IP_TEXT], text[PREFIX_TEXT];
    const struct object *overlay = port_ipv4(o, &a.ip) ? port_overlay(j->in, o) : NULL;
    if (!overlay || !overlay_subnet(overlay, 4, &subnet) || prefix_contains(&subnet, &a.ip))
        return false;
    return judge_keeps_out(v, VERDICT_BLOCKED, ERR_FIELD_RANGE,
        what("address %s of %s is outside its subnet", ip_format(&a.ip, ip), TITLE_OF(o)),
        why("a concurrent change gave %s the subnet %s", TITLE_OF(overlay),
            prefix_format(&subnet, text)),
        offer(fix("apply the port again, without an address or with one in that subnet"),
            action_show(TARGET_OF(j->in, o))));
}
