/* lease_list.c: the methods dhcp.leases and dhcp.release. Every node knows the leases of all. */
#include "agent/tenant/leases_inner.h"

#include <stdlib.h>
#include <strings.h>

#include "agent/cluster/self.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_settings.h"
#include "intent/words.h"
#include "schema/action.h"

struct entry_of_list {
    const struct object *network;
    struct guest_lease *lease; /* NULL: it is static */
    struct mac mac;
    struct ip address;
    const char *name;
};

struct lease_list {
    struct entry_of_list *v;
    size_t n, cap;
};

static void collect(const struct lease_network *n, const struct object *o, struct lease_list *ret)
{
    struct static_lease fixed;
    struct guest_lease *l;
    for (size_t i = 0; static_leases_each(o, &i, &fixed);)
        VEC_PUSH(ret, ((struct entry_of_list){o, NULL, fixed.mac, fixed.address, fixed.name}));
    for (size_t i = 0; (l = lease_table_each(&n->table, &i));)
        if (!l->has_ended)
            VEC_PUSH(ret, ((struct entry_of_list){o, l, l->mac, l->address, l->name}));
}

static int by_place(const void *x, const void *y)
{
    const struct entry_of_list *a = x, *b = y;
    int c = strcmp(a->network->name, b->network->name);
    return c ? c : ip_cmp(&a->address, &b->address);
}

static struct lease_list list_all(struct agent *a)
{
    struct lease_list l = {0};
    const struct lease_network *n;
    leases_refresh(a);
    for (size_t i = 0; (n = lease_network_each(a, &i));)
        collect(n, lease_network_object(a, n), &l);
    if (l.n > 1)
        qsort(l.v, l.n, sizeof(*l.v), by_place);
    return l;
}

/* --- names, by the rule of guest/core/table.h --------------------------------------------------
 */

static const char *name_key(
    const struct agent *a, const struct object *network, const char *name, struct err_text *ret)
{
    const struct object *router = overlay_router(intent_in_effect(a), network);
    err_text_format(ret, "%s %s", ID_TEXT(&(router ? router : network)->id), name);
    for (char *c = ret->s; *c; c++)
        *c = *c >= 'A' && *c <= 'Z' ? (char)(*c - 'A' + 'a') : *c;
    return ret->s;
}

static bool precedes(const struct entry_of_list *a, const struct entry_of_list *b)
{
    if (!a->lease || !b->lease)
        return !a->lease;
    return a->lease->named_at != b->lease->named_at ? a->lease->named_at < b->lease->named_at
                                                    : memcmp(&a->mac, &b->mac, sizeof(a->mac)) < 0;
}

/* Domain and name → the entry that has it. One that a port has leads to the list itself. */
static struct map name_holders(const struct agent *a, struct lease_list *l)
{
    const struct intent *in = intent_in_effect(a);
    struct map holders = MAP_INIT_SEEDED(a->guest_leases->seed);
    const struct object *port, *network;
    struct err_text key;
    for (struct entry_of_list *x = l->v; x < VEC_END(l); x++) {
        const struct entry_of_list *other = map_get_str(
            &holders, name_key(a, x->network, x->name, &key));
        if (x->name[0] && (!other || precedes(x, other)))
            map_set_str(&holders, key.s, x);
    }
    for (size_t i = 0; holders.n > 0 && (port = intent_each(in, KIND_PORT, &i));)
        if ((network = port_served_network(in, port)) &&
            map_get_str(&holders, name_key(a, network, guest_name_of(port), &key)))
            map_set_str(&holders, key.s, l);
    return holders;
}

/* --- dhcp.leases ------------------------------------------------------------------------------ */

static bool is_selected(
    const struct agent *a, const struct entry_of_list *x, const struct value *params)
{
    const char *network = value_get_text(params, "network"), *node = value_get_text(params, "node");
    const char *guest = value_get_text(params, "guest");
    struct mac mac;
    struct ip ip;
    if ((network && strcmp(network, x->network->name) != 0) ||
        (node && (x->lease ? strcmp(members_name(a->members, &x->lease->node), node) != 0
                           : !intent_on_node(intent_in_effect(a), x->network, node))))
        return false;
    return !guest || strcasecmp(guest, x->name) == 0 ||
           (mac_parse(guest, &mac) == 0 && memcmp(&mac, &x->mac, sizeof(mac)) == 0) ||
           (ip_parse(guest, &ip) == 0 && ip_cmp(&ip, &x->address) == 0);
}

static const char *state_of(const struct agent *a, const struct guest_lease *l)
{
    return !l                            ? "static"
           : l->expires <= agent_wall(a) ? "held"
           : l->updated == l->granted    ? "offered"
                                         : "leased";
}

static struct value *entry_value(
    const struct agent *a, const struct entry_of_list *x, const struct map *holders)
{
    const struct guest_lease *l = x->lease;
    struct value *v = value_map();
    struct err_text key;
    char text[IP_TEXT];
    value_set_text(v, "network", x->network->name);
    value_set_text(v, "kind", schema_kinds[x->network->kind].name);
    if (nodes_is_local(&x->network->nodes))
        value_set_text(v, "network_node", x->network->nodes.names[0]);
    value_set_text(v, "address", ip_format(&x->address, text));
    value_set_text(v, "mac", mac_format(&x->mac, text));
    value_set_text(v, "state", state_of(a, l));
    if (x->name[0]) {
        bool has_it = !l || map_get_str(holders, name_key(a, x->network, x->name, &key)) == x;
        value_set_text(v, has_it ? "name" : "refused_name", x->name);
    }
    if (!l)
        return v;
    value_set_text(v, "node", members_name(a->members, &l->node));
    if (l->port[0] && utf8_printable(l->port, strlen(l->port)))
        value_set_text(v, "interface", l->port);
    value_set(v, "expires", time_value(l->expires));
    return v;
}

static int check_selection(const struct agent *a, const struct value *params, struct err *e)
{
    const char *name = value_get_text(params, "network");
    const struct lease_network *n;
    int r = agent_is_member(a, e);
    if (r == 0)
        r = agent_node_known(a, value_get_text(params, "node"), e);
    for (size_t i = 0; r == 0 && name && (n = lease_network_each(a, &i));)
        if (strcmp(lease_network_object(a, n)->name, name) == 0)
            return 0;
    if (r < 0 || !name)
        return r;
    return err_set(e, ERR_NOT_FOUND, what("no switch or overlay %s has DHCP leases", name),
        why("only a switch with a subnet or a dhcp_range has them, and an overlay with a "
            "dhcp_range"),
        offer(fix("check the name"), action_list(KIND_SWITCH, NULL)));
}

int agent_dhcp_leases(void *ctx, const struct value *params, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct lease_list l = list_all(a);
    int r = check_selection(a, params, e);
    if (r == 0) {
        struct map holders = name_holders(a, &l);
        struct value *list = value_set(*ret = value_map(), "leases", value_list());
        for (const struct entry_of_list *x = l.v; x < VEC_END(&l); x++)
            if (is_selected(a, x, params))
                value_add(list, entry_value(a, x, &holders));
        map_done(&holders);
    }
    free(l.v);
    return r;
}

/* --- dhcp.release ----------------------------------------------------------------------------- */

int agent_dhcp_release(void *ctx, const struct value *params, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct lease_list l = list_all(a);
    const struct entry_of_list *found = NULL;
    const char *guest = value_get_text(params, "guest");
    size_t matches = 0;
    int r = check_selection(a, params, e);
    for (const struct entry_of_list *x = l.v; x < VEC_END(&l); x++)
        if (x->lease && is_selected(a, x, params)) {
            found = x;
            matches++;
        }
    if (r == 0 && !found)
        r = err_set(e, ERR_NOT_FOUND, what("%s has no dynamic lease", guest), NULL,
            offer(fix("give the name, MAC address or IP address of a lease"),
                action_call(NULL, "dhcp.leases", NULL, NULL)));
    else if (r == 0 && matches > 1)
        r = err_set(e, ERR_FIELD_CONFLICT, what("%zu leases match %s", matches, guest), NULL,
            fix("give the IP address and the network"));
    if (r == 0) {
        struct map holders = name_holders(a, &l);
        struct lease_network *n = map_get(
            &a->guest_leases->networks, &found->network->id, ID_BYTES);
        *ret = entry_value(a, found, &holders);
        map_done(&holders);
        lease_end_now(a, n, found->lease);
        leases_flush(a, n);
    }
    free(l.v);
    return r;
}
