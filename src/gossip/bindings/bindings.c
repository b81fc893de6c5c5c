/* bindings.c: the overlays and their nodes, the queries, and the entry points of the step. */
#include <stdlib.h>

#include "base/err.h"
#include "base/mem.h"
#include "gossip/bindings/bindings_inner.h"

static const struct ip no_ip;

/* --- overlays --------------------------------------------------------------------------------- */

struct overlay *bindings_overlay(const struct bindings *b, const object_id *id)
{
    return map_get(&b->overlays, id->b, ID_BYTES);
}

struct table *overlay_table(const struct overlay *o, const node_id *node)
{
    return map_get(&o->tables, node->b, ID_BYTES);
}

void overlay_wake(struct overlay *o, time_ms at)
{
    o->due = at < o->due ? at : o->due;
    o->all->due = at < o->all->due ? at : o->all->due;
}

uint64_t overlay_stamp(struct overlay *o)
{
    struct bindings *b = o->all;
    o->own.version = b->self.versions[o->id.b[0] % BINDINGS_VERSION_BUCKETS] = ++b->counter;
    overlay_wake(o, 0);
    return b->counter;
}

bool table_is_dead(const struct overlay *o, const struct table *t)
{
    const struct peers *peers = &o->all->opt.peers;
    enum member_state state = peers->state(peers->ctx, &t->origin->id);
    return state == MEMBER_DEAD || state == MEMBER_LEFT;
}

static struct table *table_new(struct overlay *o, const node_id *node)
{
    struct table *t = MEM_NEW(struct table);
    t->origin = map_get(&o->all->origins, node->b, ID_BYTES);
    if (!t->origin) {
        t->origin = MEM_NEW(struct origin);
        t->origin->id = *node;
        map_set(&o->all->origins, node->b, ID_BYTES, t->origin);
    }
    t->origin->tables++;
    map_set(&o->tables, node->b, ID_BYTES, t);
    overlay_announce(o);
    return t;
}

/* The table must have no adverts. */
static void table_free(struct overlay *o, struct table *t)
{
    map_remove(&o->tables, t->origin->id.b, ID_BYTES);
    if (--t->origin->tables == 0)
        free(map_remove(&o->all->origins, t->origin->id.b, ID_BYTES));
    free(t);
}

static void table_drop(struct overlay *o, struct table *t, time_ms now)
{
    t->generation++;
    table_sweep(t, now);
    table_free(o, t);
}

static struct overlay *overlay_new(struct bindings *b, const object_id *id)
{
    struct overlay *o = MEM_NEW(struct overlay);
    *o = (struct overlay){.id = *id,
        .all = b,
        .own = {.origin = &b->self, .run = b->self.run},
        .previous = {.origin = &b->self},
        .tables = MAP_INIT_SEEDED(b->opt.seed),
        .recover_until = TIME_NEVER,
        .thaw_at = TIME_NEVER};
    o->own.floor = overlay_stamp(o); /* copies from an earlier time in the overlay are replaced */
    map_set(&b->overlays, id->b, ID_BYTES, o);
    return o;
}

static void overlay_free(void *v)
{
    struct overlay *o = v;
    void *t;
    overlay_clear(o);
    for (size_t i = 0; map_each(&o->tables, &i, NULL, NULL, &t);)
        table_free(o, t);
    map_done(&o->tables);
    free(o);
}

static bool is_removed(const struct bindings *b, const node_id *id)
{
    struct member_record m;
    return b->opt.view->member_get(b->opt.view->ctx, id, &m) && m.removed;
}

void bindings_overlay_set(
    struct bindings *b, const object_id *overlay, const node_id *nodes, size_t n, time_ms now)
{
    struct overlay *o = bindings_overlay(b, overlay);
    void *v;
    o = o ? o : overlay_new(b, overlay);
    for (size_t i = 0; i < n; i++) {
        if (ID_EQ(&nodes[i], &b->self.id) || is_removed(b, &nodes[i]))
            continue;
        struct table *t = overlay_table(o, &nodes[i]);
        (t ? t : table_new(o, &nodes[i]))->listed = true;
    }
    for (size_t i = 0; map_each(&o->tables, &i, NULL, NULL, &v);) {
        struct table *t = v;
        if (t->listed)
            t->listed = false;
        else
            table_drop(o, t, now);
    }
}

void bindings_overlay_ready(struct bindings *b, const object_id *overlay)
{
    struct overlay *o = bindings_overlay(b, overlay);
    if (!o || o->phase != PHASE_RESTORING)
        return;
    o->phase = PHASE_RECOVERING;
    overlay_wake(o, 0);
}

void bindings_overlay_drop(struct bindings *b, const object_id *overlay)
{
    struct overlay *o = map_remove(&b->overlays, overlay->b, ID_BYTES);
    if (o)
        overlay_free(o);
}

/* --- the step --------------------------------------------------------------------------------- */

struct bindings *bindings_new(const struct bindings_options *opt)
{
    struct bindings *b = MEM_NEW(struct bindings);
    /* Two starts from one backup may have the same epoch, and still differ in their runs. */
    uint32_t random = (uint32_t)map_hash(opt->seed, "run", 3) | 1;
    *b = (struct bindings){.opt = *opt,
        .self = {.id = opt->self, .run = (uint64_t)opt->epoch << 32 | random},
        .overlays = MAP_INIT_SEEDED(opt->seed),
        .origins = MAP_INIT_SEEDED(opt->seed),
        .requests = random,
        .due = TIME_NEVER};
    return b;
}

void bindings_free(struct bindings *b)
{
    map_done_with(&b->overlays, overlay_free);
    map_done(&b->origins);
    free(b);
}

void bindings_members(struct bindings *b, time_ms now)
{
    void *o, *v;
    for (size_t i = 0; map_each(&b->origins, &i, NULL, NULL, &v);) {
        node_id id = ((const struct origin *)v)->id;
        for (size_t k = 0; is_removed(b, &id) && map_each(&b->overlays, &k, NULL, NULL, &o);)
            if (overlay_table(o, &id))
                table_drop(o, overlay_table(o, &id), now);
    }
}

int bindings_message(struct bindings *b, const node_id *from, const struct message *msg,
    time_ms now, struct outbox *out)
{
    struct bindings_delta delta;
    struct delta_pull pull;
    object_id id;
    int r = msg->type == MESSAGE_BINDINGS        ? delta_decode(msg->body, msg->n, &delta)
            : msg->type == MESSAGE_BINDINGS_PULL ? delta_pull_decode(msg->body, msg->n, &pull)
            : msg->n == ID_BYTES                 ? 0
                                                 : -ERR_SYNTAX;
    if (r < 0)
        return r;
    memcpy(id.b, msg->body, ID_BYTES); /* each of them starts with its overlay */
    struct overlay *o = bindings_overlay(b, &id);
    const struct table *sender = o ? overlay_table(o, from) : NULL;
    if (!sender) /* one of the two has not seen the overlay's last change yet */
        return 0;
    if (msg->type == MESSAGE_BINDINGS_PULL)
        return overlay_serve(o, sender->origin, &pull, now, out);
    if (msg->type == MESSAGE_BINDINGS)
        overlay_delta(o, from, &delta, now);
    else
        overlay_thaw(o, true, now);
    return 0;
}

void bindings_tick(struct bindings *b, time_ms now, struct outbox *out)
{
    time_ms due = TIME_NEVER;
    void *v;
    if (b->due > now)
        return;
    for (size_t i = 0; map_each(&b->overlays, &i, NULL, NULL, &v);) {
        struct overlay *o = v;
        while (o->due <= now) { /* a thaw or the end of the recovery makes a push due */
            o->due = TIME_NEVER;
            if (o->thaw_at <= now)
                overlay_thaw(o, false, now);
            overlay_wake(o, o->thaw_at);
            overlay_pull(o, now, out);
            if (o->phase == PHASE_RUNNING)
                overlay_push(o, now, out);
        }
        due = o->due < due ? o->due : due;
    }
    b->due = due;
}

time_ms bindings_deadline(const struct bindings *b)
{
    return b->due;
}

/* --- queries ---------------------------------------------------------------------------------- */

bool bindings_changed(const struct bindings *b)
{
    return b->changed != NULL;
}

bool bindings_next_change(struct bindings *b, struct binding *ret)
{
    if (!b->changed)
        return false;
    address_describe(b->changed, ret);
    address_unqueue(b->changed);
    return true;
}

bool bindings_find(const struct bindings *b, const object_id *overlay, const struct mac *mac,
    const struct ip *ip, struct binding *ret)
{
    const struct overlay *o = bindings_overlay(b, overlay);
    const struct address *a = o ? address_find(o, mac, ip ? ip : &no_ip) : NULL;
    if (!a || !a->winner)
        return false;
    address_describe(a, ret);
    return true;
}

static void address_visit(const struct address *a, binding_visit *visit, void *ctx)
{
    struct binding x;
    address_describe(a, &x);
    visit(ctx, &x);
}

void bindings_each(
    const struct bindings *b, const object_id *overlay, binding_visit *visit, void *ctx)
{
    const struct overlay *o = bindings_overlay(b, overlay);
    for (size_t i = 0; o && i < o->buckets_n; i++)
        for (const struct address *a = o->buckets[i]; a; a = a->chain)
            if (a->winner)
                address_visit(a, visit, ctx);
}

void bindings_each_ip(const struct bindings *b, const object_id *overlay, const struct mac *mac,
    binding_visit *visit, void *ctx)
{
    const struct overlay *o = bindings_overlay(b, overlay);
    const struct address *a = o ? address_find(o, mac, &no_ip) : NULL;
    for (const struct advert *v = a ? a->ips : NULL; v; v = v->ip_next)
        if (v->table == v->address->winner)
            address_visit(v->address, visit, ctx);
}

bool bindings_status(
    const struct bindings *b, const object_id *overlay, struct bindings_status *ret)
{
    const struct overlay *o = bindings_overlay(b, overlay);
    void *t;
    if (!o)
        return false;
    *ret = o->status;
    for (size_t i = 0; map_each(&o->tables, &i, NULL, NULL, &t);)
        ret->unheard += ((const struct table *)t)->run == 0;
    return true;
}

struct bindings_stats bindings_stats(const struct bindings *b)
{
    return b->stats;
}

uint64_t bindings_counter(const struct bindings *b)
{
    return b->counter;
}
