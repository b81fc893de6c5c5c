/* guest_addresses.c: see agent/requests/guest_addresses.h. */
#include "agent/requests/guest_addresses.h"

#include "base/yield.h"
#include "intent/kinds/guest_port.h"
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

struct value *guest_addresses_value(const struct agent *a, const struct object *o)
{
    struct value *v = o->kind == KIND_PORT ? value_map() : NULL;
    if (v && add_addresses(a, o, v))
        return v;
    value_free(v);
    return NULL;
}

struct value *guest_addresses_of_change(const struct agent *a, const struct change *c)
{
    struct value *list = NULL;
    for (const struct op *op = c->ops; op < c->ops + c->ops_n; op++) {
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
