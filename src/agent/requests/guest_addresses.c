/* guest_addresses.c: see agent/requests/guest_addresses.h. */
#include "agent/requests/guest_addresses.h"

#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/ledger/reserve.h"

static bool add_addresses(const struct agent *a, const struct object *o, struct value *to)
{
    const size_t before = to->n;
    char text[IP_TEXT];
    struct mac mac;
    struct ip ip;
    if (port_guest_mac(o, &mac))
        value_set_text(to, "mac", mac_format(&mac, text));
    if (port_ipv4(o, &ip))
        value_set_text(to, "ipv4", ip_format(&ip, text));
    if (port_ipv6(a->intent, o, &ip))
        value_set_text(to, "ipv6", ip_format(&ip, text));
    return to->n > before;
}

/* Those inside the tenant, which guests ask instead of the gateway. */
static void add_name_servers(const struct intent *in, const struct object *port, struct value *to)
{
    const struct object *router = port_router(in, port);
    struct ip servers[ROUTER_DNS_MAX];
    struct value *list = NULL;
    char text[IP_TEXT];
    for (size_t i = 0, n = router ? router_dns(router, servers) : 0; i < n; i++) {
        if (!router_overlay_of(in, router, &servers[i]))
            continue;
        list = list ? list : value_set(to, "dns", value_list());
        value_add(list, value_text(ip_format(&servers[i], text)));
    }
}

struct value *guest_addresses_value(const struct agent *a, const struct object *o)
{
    struct value *v = o->kind == KIND_PORT ? value_map() : NULL;
    if (v && add_addresses(a, o, v)) {
        add_name_servers(a->intent, o, v);
        return v;
    }
    value_free(v);
    return NULL;
}

struct value *guest_addresses_of_change(const struct agent *a, const struct change *c)
{
    struct value *list = NULL;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        const struct object *o = op->object;
        if (op->type != OP_PUT || o->kind != KIND_PORT)
            continue;
        yield();
        struct value *v = value_map();
        value_set_text(v, "name", o->name);
        value_set_text(v, "node", nodes_is_local(&o->nodes) ? o->nodes.names[0] : NULL);
        if (add_addresses(a, o, v))
            value_add(list = list ? list : value_list(), v);
        else
            value_free(v);
    }
    return list;
}

struct value *guest_address_usage_value(const struct agent *a, const struct object *o)
{
    struct address_usage u;
    if (!ledger_address_usage(a->ledger, a->intent, o, &u))
        return NULL;
    struct value *v = value_map();
    value_set_int(v, "total", u.total);
    value_set_int(v, "used", u.used);
    value_set_int(v, "reserved", u.reserved);
    value_set_int(v, "free", u.total - u.used - u.reserved);
    return v;
}
