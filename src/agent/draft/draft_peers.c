/* draft_peers.c: see draft/draft_peers.h. */
#include "agent/draft/draft_peers.h"

#include <stdio.h>

#include "agent/draft/draft_pools.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/ifname.h"
#include "intent/kinds/vale.h"

enum { KEY_BYTES = NODE_NAME_MAX + 1 + IFNAME_KEY, ATTEMPTS_MAX = 1000 };

struct peers {
    const struct intent *in;
    struct map edited; /* IDs of the existing objects that the change edits or deletes */
    struct map taken;  /* "node/peer" of the change's ports */
};

static bool is_veth(const struct object *o)
{
    return o->kind == KIND_PORT && vale_port_is(o, "veth");
}

static const char *key_of(const char *node, const struct object *port, char ret[KEY_BYTES])
{
    char peer[IFNAME_BYTES], key[IFNAME_KEY];
    snprintf(ret, KEY_BYTES, "%.63s/%s", node, ifname_key(ifname_of_peer(port, peer), key));
    return ret;
}

static void take(struct peers *x, const struct object *port)
{
    const char *node;
    for (size_t i = 0; (node = intent_each_node_of(x->in, port, &i));)
        map_set_str(&x->taken, key_of(node, port, (char[KEY_BYTES]){0}), x);
}

static bool is_taken(const struct peers *x, const struct object *port)
{
    char peer[IFNAME_BYTES];
    const char *node;
    ifname_of_peer(port, peer);
    for (size_t i = 0; (node = intent_each_node_of(x->in, port, &i));) {
        const struct object *owner = ifname_owner(x->in, node, peer);
        if ((owner && !map_get(&x->edited, &owner->id, sizeof(owner->id))) ||
            map_get_str(&x->taken, key_of(node, port, (char[KEY_BYTES]){0})))
            return true;
    }
    return false;
}

static bool may_choose(const struct peers *x, const struct object *port)
{
    return !value_get(port->spec, "peer") && !intent_get(x->in, &port->id);
}

void draft_peers_carry(const struct object *live, struct object *o)
{
    const char *was = live && is_veth(o) ? value_get_text(live->spec, "peer") : NULL;
    if (was && !value_get(o->spec, "peer") && ifname_may_be_derived(was))
        value_set_text(o->spec, "peer", was);
}

void draft_peers_assign(const struct agent *a, struct draft *d)
{
    struct peers x = {.in = a->intent};
    const struct op *end = ARRAY_END(d->change->ops, d->change->ops_n);
    size_t cursor = 0;
    for (const struct op *op = d->change->ops; op < end; op++) {
        if (op->object->kind == KIND_PORT && !ID_IS_ZERO(&op->object->id))
            map_set(&x.edited, &op->object->id, sizeof(op->object->id), &x);
        if (op->type == OP_PUT && is_veth(op->object) && !may_choose(&x, op->object))
            take(&x, op->object);
    }
    for (const struct op *op = d->change->ops; op < end; op++) {
        struct object *o = op->object;
        yield();
        if (op->type != OP_PUT || !is_veth(o) || !may_choose(&x, o))
            continue;
        unsigned attempt = 0;
        for (char peer[IFNAME_BYTES]; attempt < ATTEMPTS_MAX && is_taken(&x, o); attempt++)
            value_set_text(o->spec, "peer", ifname_of_unique_peer(o->name, attempt, peer));
        if (attempt > 0)
            draft_answer_again(d, NULL, o, &cursor);
        take(&x, o);
    }
    map_done(&x.edited);
    map_done(&x.taken);
}
