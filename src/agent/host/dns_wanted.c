/* dns_wanted.c: name servers come from an object's fields, else from the ports of a switch or bond
 * and from its DHCP lease. They belong to the interface that has the addresses: the outermost
 * switch or bond. */
#include "agent/host/dns_wanted.h"

#include <stdlib.h>
#include <string.h>

#include "base/domain.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/uplinks.h"
#include "netcfg/host/adopt.h"
#include "netcfg/state/altname.h"

enum { MASTERS_MAX = 4 }; /* a NIC in a bond in a bond in a switch */

void dns_links_done(struct dns_links *l)
{
    for (size_t i = 0; i < l->n; i++) {
        buf_done(&l->v[i].settings);
        buf_done(&l->v[i].inherited);
    }
    free(l->v);
    *l = (struct dns_links){0};
}

const struct value *dns_field(const struct object *o, const char *field, const char *node)
{
    return o && K_WITH_GATEWAY & 1u << o->kind && value_get(o->spec, field) &&
                   schema_field(schema_kinds[o->kind].fields, field)
               ? object_value(o, field, node)
               : NULL;
}

const char *dns_port_of(const struct intent *in, const struct object *o, const char *node, size_t i)
{
    const struct value *members = dns_field(o, "members", node);
    const char *name = value_is(members, VALUE_LIST) && i < members->n ? members->v[i]->s
                                                                       : uplinks_each(o, node, &i);
    return name ? intent_ifname(in, node, name) : NULL;
}

bool dns_link_has_address(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->addrs, i, link)
    if (!ip_is_link_local(&s->addrs.v[i].prefix.ip))
        return true;
    return false;
}

static const struct netif *outermost(const struct netstate *s, const struct netif *l)
{
    for (int i = 0; l && i < MASTERS_MAX; i++) {
        const struct netif *master = netstate_link(s, netif_name(l, NA_MASTER));
        if (!master || !master->ours)
            break;
        l = master;
    }
    return l;
}

/* NULL: the link is not there. */
static struct dns_link *entry_of(
    struct dns_links *all, const struct netif *l, const object_id *object)
{
    if (!l || l->loopback || !ifname_valid(l->name))
        return NULL;
    for (size_t i = 0; i < all->n; i++)
        if (all->v[i].index == l->index)
            return &all->v[i];
    struct dns_link x = {.index = l->index, .object = *object};
    memcpy(x.link, l->name, sizeof(x.link));
    VEC_PUSH(all, x);
    return &all->v[all->n - 1];
}

/* A faulty member may have stored anything in a field, so each value is checked again. */
static void add_server(struct dns_link *x, const char *text)
{
    struct ip ip;
    char plain[IP_TEXT];
    if (ip_parse(text, &ip) == 0)
        buf_printf(&x->settings, " server=%s", ip_format(&ip, plain));
}

static void add_domain(struct dns_link *x, const char *text)
{
    if (domain_valid(text))
        buf_printf(&x->settings, " search=%s", text);
}

static void add_list(
    struct dns_link *x, const struct value *list, void (*add)(struct dns_link *x, const char *text))
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < DNS_VALUES_MAX; i++)
        if (value_is(list->v[i], VALUE_TEXT))
            add(x, list->v[i]->s);
    if (value_is(list, VALUE_LIST) && list->n > DNS_VALUES_MAX)
        x->values_ignored += list->n - DNS_VALUES_MAX;
}

struct source {
    const struct intent *in;
    const char *node;
    const struct netstate *actual;
};

static void add_fields(const struct source *s, const struct object *o, struct dns_links *ret)
{
    const struct value *servers = dns_field(o, "dns", s->node);
    const struct value *search = dns_field(o, "dns_search", s->node);
    if (!servers && !search)
        return;
    bool is_nic = !schema_kinds[o->kind].is_interface;
    const struct netif *l = is_nic
                                ? netstate_named(s->actual, intent_ifname(s->in, s->node, o->name))
                                : netstate_link(s->actual, o->name);
    if (!l || !(is_nic || (l->ours && ID_EQ(&l->owner, &o->id))))
        return;
    struct dns_link *x = entry_of(ret, outermost(s->actual, l), &o->id);
    if (!x)
        return;
    x->has_field = true;
    x->has_server_field |= servers != NULL;
    add_list(x, servers, add_server);
    add_list(x, search, add_domain);
}

static void add_ports(const struct source *s, const struct object *o, struct dns_links *ret)
{
    const char *name;
    for (size_t i = 0; (name = dns_port_of(s->in, o, s->node, i)); i++) {
        const struct netif *port = netstate_named(s->actual, name);
        if (!port || (port->ours && !netif_is_adopted(port)) || !ifname_valid(port->name))
            continue;
        const struct netif *top = outermost(s->actual, port);
        if (top == port || !dns_link_has_address(s->actual, top->name))
            continue;
        struct dns_link *x = entry_of(ret, top, &top->owner);
        if (x)
            buf_printf(&x->inherited, " %s=%s", x->has_server_field ? "port" : "from", port->name);
    }
}

static void each_object(const struct source *s, struct dns_links *ret,
    void (*add)(const struct source *s, const struct object *o, struct dns_links *ret))
{
    const struct object *o;
    for (int k = 0; k < KIND_COUNT; k++)
        for (size_t i = 0;
             (K_WITH_GATEWAY & 1u << k) && (o = intent_each_on(s->in, s->node, k, &i));)
            add(s, o, ret);
}

static void add_lease(const struct source *s, const struct lease *lease, struct dns_links *ret)
{
    const struct lease_options *o = &lease->options;
    const struct netif *l = netstate_link(s->actual, lease->link);
    char text[IP_TEXT];
    if (!l || o->name_servers_n + o->domains_n == 0)
        return;
    const struct object *nic = l->ours ? NULL : ifname_nic(s->in, s->node, l->name);
    struct dns_link *x = entry_of(ret, l, nic ? &nic->id : &l->owner);
    if (!x || x->has_server_field)
        return;
    for (size_t i = 0; i < o->name_servers_n; i++)
        add_server(x, ip_format(&o->name_servers[i], text));
    for (size_t i = 0; i < o->domains_n; i++)
        if (o->domains[i][0] != '~')
            add_domain(x, o->domains[i]);
}

void dns_wanted(const struct intent *in, const char *node, const struct netstate *actual,
    const struct leases *leases, struct dns_links *ret)
{
    const struct source s = {in, node, actual};
    *ret = (struct dns_links){0};
    each_object(&s, ret, add_fields);
    each_object(&s, ret, add_ports);
    for (size_t i = 0; i < leases->n; i++)
        add_lease(&s, &leases->v[i], ret);
}
