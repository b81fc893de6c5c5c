/* leased_guests.c: see query/leased_guests.h. */
#include "agent/query/leased_guests.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/cluster/members.h"
#include "agent/tenant/leases.h"
#include "base/mem.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_settings.h"

static void collect(const struct agent *a, const struct object *o, struct leased_guests *ret)
{
    const struct lease_table *table = leases_of(a, &o->id);
    const struct guest_lease *l;
    struct static_lease fixed;
    for (size_t i = 0; static_leases_each(o, &i, &fixed);)
        VEC_PUSH(ret,
            ((struct leased_guest){o, fixed.mac, fixed.address, fixed.name, .is_static = true}));
    for (size_t i = 0; table && (l = lease_table_each(table, &i));) {
        const struct object *node = intent_node(a->intent, members_name(a->members, &l->node));
        if (!l->has_ended)
            VEC_PUSH(ret,
                ((struct leased_guest){o, l->mac, l->address, l->name, node ? node->name : NULL,
                    l->port[0] ? l->port : NULL, .named_at = l->named_at}));
    }
}

struct leased_guests leased_guests_of(const struct agent *a, const struct object *network)
{
    static const enum kind kinds[] = {KIND_SWITCH, KIND_OVERLAY};
    struct leased_guests l = {0};
    const struct object *o;
    if (network)
        collect(a, network, &l);
    for (size_t k = 0; !network && k < ARRAY_LEN(kinds); k++)
        for (size_t i = 0; (o = intent_each(a->intent, (int)kinds[k], &i));)
            collect(a, o, &l);
    return l;
}

/* The rule of guest/core/table.h. */
static bool takes_name_of(const struct leased_guest *x, const struct leased_guest *g)
{
    if (x->network != g->network || g->is_static || strcasecmp(x->name, g->name) != 0)
        return false;
    return x->is_static || x->named_at < g->named_at ||
           (x->named_at == g->named_at && memcmp(&x->mac, &g->mac, sizeof(g->mac)) < 0);
}

static bool has_name(const struct intent *in, const struct leased_guest *g, const char *text)
{
    size_t n = strlen(g->name);
    if (n == 0 || strncasecmp(text, g->name, n) != 0 || (text[n] && text[n] != '.'))
        return false;
    const struct object *router = overlay_router(in, g->network);
    return !text[n] || strcasecmp(text + n + 1, guest_dns_name(NULL, router ? router : g->network,
                                                    (char[GUEST_SETTING_TEXT]){0})) == 0;
}

bool leased_guest_is(const struct intent *in, const struct leased_guests *all,
    const struct leased_guest *g, const char *text)
{
    struct mac mac;
    struct ip ip;
    if (mac_parse(text, &mac) == 0)
        return memcmp(&mac, &g->mac, sizeof(mac)) == 0;
    if (ip_parse(text, &ip) == 0)
        return ip_cmp(&ip, &g->address) == 0;
    bool has_it = has_name(in, g, text);
    for (const struct leased_guest *x = all->v; has_it && x < VEC_END(all); x++)
        has_it = !takes_name_of(x, g);
    return has_it;
}

bool leased_guest_find(
    const struct agent *a, const char *text, bool anywhere, struct leased_guest *ret)
{
    struct leased_guests all = leased_guests_of(a, NULL);
    bool found = false;
    for (const struct leased_guest *g = all.v; !found && g < VEC_END(&all); g++) {
        bool may_be_here = intent_on_node(a->intent, g->network, a->node);
        found = (anywhere || may_be_here) && leased_guest_is(a->intent, &all, g, text);
        if (found)
            *ret = *g;
    }
    free(all.v);
    return found;
}

struct map leased_guest_names(const struct agent *a, const struct object *network)
{
    struct leased_guests l = network ? leased_guests_of(a, network) : (struct leased_guests){0};
    struct map names = MAP_INIT;
    for (const struct leased_guest *g = l.v; g < VEC_END(&l); g++)
        if (g->name[0] && !map_get(&names, &g->mac, sizeof(g->mac)))
            map_set(&names, &g->mac, sizeof(g->mac), (void *)(uintptr_t)g->name);
    free(l.v);
    return names;
}

struct value *leased_guests_usage(const struct agent *a, const struct object *o)
{
    struct address_pool range;
    struct prefix server;
    if (!(K_SWITCHES & 1u << o->kind) || !lease_range_of(o, &range) ||
        !guest_server_address(o, 4, &server))
        return NULL;
    struct leased_guests l = leased_guests_of(a, o);
    struct value *v = value_map();
    int64_t fixed = 0;
    for (size_t i = 0; i < l.n; i++)
        fixed += l.v[i].is_static;
    value_set_int(v, "range", address_pool_size(&range) - address_pool_has(&range, &server.ip));
    value_set_int(v, "dynamic", (int64_t)l.n - fixed);
    value_set_int(v, "static", fixed);
    free(l.v);
    return v;
}
