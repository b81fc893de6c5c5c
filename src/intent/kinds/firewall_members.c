/* firewall_members.c: see intent/kinds/firewall_members.h. */
#include "intent/kinds/firewall_members.h"

#include "intent/kinds/firewall.h"

bool firewall_can_have_member(const struct object *o)
{
    return o->kind == KIND_PORT || K_SWITCHES & 1U << o->kind;
}

static struct port_firewalls firewalls_of(const struct intent *in, const struct object *o)
{
    return o->kind == KIND_PORT ? port_firewalls_of(in, o) : firewalls_listed_by(in, o);
}

static void add_difference(
    struct map *ids, const struct port_firewalls *all, const struct port_firewalls *except)
{
    for (size_t i = 0; i < all->n; i++)
        if (!firewalls_include(except, all->v[i]))
            map_set(ids, all->v[i]->id.b, ID_BYTES, ids);
}

void firewall_members_compare(
    struct map *ids, const struct intent *in, const struct object *was, const struct object *is)
{
    if (!was || !is || !firewall_can_have_member(is))
        return;
    const struct port_firewalls before = firewalls_of(in, was), after = firewalls_of(in, is);
    add_difference(ids, &before, &after);
    add_difference(ids, &after, &before);
}

static bool rules_name_any(
    const struct intent *in, const struct object *firewall, const struct map *ids)
{
    struct firewall_rule rule;
    struct firewall_peer peer;
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++)
        for (size_t i = 0; firewall_each_rule(firewall, d, &i, &rule);)
            for (size_t k = 0; firewall_each_peer(in, &rule, &k, &peer);)
                if (peer.type == PEER_FIREWALL && map_get(ids, peer.object->id.b, ID_BYTES))
                    return true;
    return false;
}

static bool lists_any(const struct intent *in, const struct object *o, const struct map *ids)
{
    const struct port_firewalls l = firewalls_listed_by(in, o);
    for (size_t i = 0; i < l.n; i++)
        if (map_get(ids, l.v[i]->id.b, ID_BYTES))
            return true;
    return false;
}

void firewall_each_dependent(
    const struct intent *in, const struct map *ids, firewall_dependent_fn fn, void *ctx)
{
    struct map naming = MAP_INIT;
    const struct object *o;
    for (size_t i = 0; ids->n && (o = intent_each(in, KIND_FIREWALL, &i));)
        if (rules_name_any(in, o, ids))
            map_set(&naming, o->id.b, ID_BYTES, &naming);
    for (size_t i = 0; naming.n && (o = intent_each(in, -1, &i));)
        if (firewall_can_have_member(o) && lists_any(in, o, &naming))
            fn(ctx, o);
    map_done(&naming);
}
