/* pool_scenarios.c: subnets and address pools through splits, crashes, joins and removals.
 * cluster_slots.c checks at every slot that no overlapping claims are held. */
#include "intent/kinds/pools.h"
#include "ledger.h"

#define OVERLAY \
    "{'kind':'overlay','name':'%s','nodes':'all','spec':{'underlay':'eth2','subnet':'%s'}}"
#define LAN "{'kind':'switch','name':'%s','nodes':'%s','spec':{'address_pool':'%s'}}"

static const struct object *object_at(const struct cnode *n, enum kind kind, const char *name)
{
    const struct object *o = intent_find(n->t.agent->intent, kind, name, NULL, NULL);
    return o && entry_status(intent_entry(n->t.agent->intent, &o->id)) == CHANGE_COMMITTED ? o
                                                                                           : NULL;
}

/* "": none. */
static const char *address_at(const struct cnode *n, const char *name, const char *node)
{
    const struct object *o = object_at(n, KIND_SWITCH, name);
    const struct value *list = o ? object_value(o, "address", node) : NULL;
    return list ? list->v[0]->s : "";
}

/* Every node of every object in effect has an address, and no two have the same. */
static bool addresses_are_complete(const struct cnode *n)
{
    const struct intent *in = n->t.agent->intent;
    const struct object *o, *node;
    struct map seen = MAP_INIT;
    bool complete = true;
    for (size_t i = 0; (o = intent_each(in, -1, &i));) {
        const struct address_pools l = pools_of(o);
        bool runs = entry_status(intent_entry(in, &o->id)) == CHANGE_COMMITTED;
        for (size_t k = 0; runs && (node = intent_each(in, KIND_NODE, &k));) {
            for (const struct address_pool *p = l.v; p < l.v + l.n; p++) {
                struct ip ip;
                bool has = pool_address(o, node->name, p, &ip);
                complete &= has == intent_on_node(in, o, node->name);
                if (has && map_set(&seen, &ip, sizeof(ip), &seen))
                    cluster_fail(n->c, "%s has the address of another node", node->name);
            }
        }
    }
    map_done(&seen);
    return complete;
}

void subnets_in_a_split(struct cluster *c, struct cnode *n)
{
    world_split(c, 4);
    world_run(c, 8000);
    life_apply(&n[2], OVERLAY, "loses", "10.8.1.0/24");
    life_apply(&n[2], OVERLAY, "waits", "auto");
    life_apply_provisional(&n[2], OVERLAY, "hasty", "10.8.2.0/24");
    life_apply(&n[0], OVERLAY, "wins", "10.8.0.0/16");
    life_apply(&n[1], OVERLAY, "drawn", "auto");
    world_run(c, 8000);
    EXPECT(c, object_at(&n[0], KIND_OVERLAY, "wins") && !object_at(&n[2], KIND_OVERLAY, "loses"));
    EXPECT(c, object_at(&n[2], KIND_OVERLAY, "hasty"));
    net_heal(&c->net);
    world_rest(c);
    EXPECT(c, object_at(&n[0], KIND_OVERLAY, "waits") && object_at(&n[2], KIND_OVERLAY, "drawn"));
    AWAIT(
        c, 100, !object_at(&n[2], KIND_OVERLAY, "hasty")); /* world_rest ignores provisional ones */
    EXPECT(c,
        answers(&n[2], "object.show", "{'kind':'overlay','name':'loses'}", "that of overlay wins"));
    life_apply(&n[1], "{'op':'delete','kind':'overlay','name':'wins'}");
    world_run(c, 1000);
    world_rest(c);
    life_apply(&n[2], OVERLAY, "loses", "10.8.1.0/24");
    AWAIT(c, 20000, object_at(&n[0], KIND_OVERLAY, "loses") && addresses_are_complete(&n[0]));
}

/* An operator edits one object and deletes another, while the other side assigns addresses. */
void pool_edited_in_a_split(struct cluster *c, struct cnode *n)
{
    life_apply(&n[0], LAN, "lan", "all", "10.61.0.0/24");
    life_apply(&n[0], LAN, "gone", "all", "10.62.0.0/24");
    world_run(c, 1000);
    world_rest(c);
    world_split(c, 4);
    world_run(c, 8000);
    n[2].wall_off = c->seed % 2 ? 30000 : 0; /* either edit is the later one */
    life_apply(&n[2], "{'op':'set','kind':'switch','name':'lan','spec':{'ageing_s':77}}");
    life_apply(&n[2], "{'op':'delete','kind':'switch','name':'gone'}");
    world_run(c, 3000);
    struct cnode *x = world_join(c, &n[0]);
    world_split(c, 4);
    AWAIT(c, 20000, strcmp(address_at(x, "lan", "n4"), "10.61.0.4/24") == 0);
    net_heal(&c->net);
    AWAIT(c, 60000, !object_at(x, KIND_SWITCH, "gone"));
    world_rest(c);
    const struct object *lan = object_at(x, KIND_SWITCH, "lan");
    EXPECT(c, lan && value_get_int(lan->spec, "ageing_s", 0) == 77);
    EXPECT(c, strcmp(address_at(&n[2], "lan", "n4"), "10.61.0.4/24") == 0);
    EXPECT(c, !intent_each_conflict(x->t.agent->intent, &(size_t){0}));
}

/* Three objects share one pool, while labels change and nodes restart or are cut off. */
void pools_at_random(struct cluster *c, struct cnode *n)
{
    life_apply(&n[0], LAN, "fixed", "all", "10.61.0.0/27");
    world_run(c, 1000);
    world_rest(c);
    for (unsigned step = 0; step < 25; step++) {
        struct cnode *at = &n[rng_below(&c->dice, c->net.n)];
        unsigned rack = (unsigned)rng_below(&c->dice, 2), way = (unsigned)rng_below(&c->dice, 8);
        if (way < 3)
            life_apply(at,
                "{'op':'set','kind':'node','name':'%s','spec':{'labels':{'rack':'r%u'}}}", at->name,
                rack);
        else if (way < 5)
            life_apply(at, LAN, what("lan%u", rack), what("rack=r%u", rack), "10.61.0.0/27");
        else if (way == 5)
            life_apply(
                at, OVERLAY, what("o%u", step), what("10.8.%u.0/%u", 2 * (step % 3), 23 + rack));
        else if (way == 6)
            world_split(c, rack ? 1U << at->i : 0);
        else
            cnode_restart(at);
        world_run(c, (time_ms)rng_below(&c->dice, 3000));
    }
    net_heal(&c->net);
    AWAIT(c, 90000, addresses_are_complete(n));
    world_rest(c);
    AWAIT(c, 30000, addresses_are_complete(n));
    for (unsigned i = 0; i < c->net.n; i++)
        EXPECT(c, strcmp(address_at(n, "fixed", n[i].name), what("10.61.0.%u/27", i + 1)) == 0);
}
