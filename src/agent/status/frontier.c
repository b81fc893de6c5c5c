/* frontier.c: see status/frontier.h. */
#include "agent/status/frontier.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"

enum { ORIGIN_BYTES = 6, ORIGIN_CHARS = 2 * ORIGIN_BYTES, HLC_CHARS = 16 };
enum { ROW_CHARS = ORIGIN_CHARS + HLC_CHARS };

struct origin {
    uint8_t id[ORIGIN_BYTES];
    hlc at;
};

struct frontier {
    bool known;         /* the rest is current */
    struct map origins; /* their ID's prefix → struct origin */
    struct map shared;  /* the set of IDs of objects that are on all nodes */
    uint64_t shared_sum;
    struct value *value; /* as published; NULL: it has to be composed */
};

/* The settings of a NIC are not on a node that overrides them. */
static bool is_shared(const struct object *o)
{
    return o->nodes.type == NODES_ALL && o->kind != KIND_NIC && !schema_kinds[o->kind].is_managed;
}

static const struct revision *revision_of(const struct agent *a, const struct object *o)
{
    return intent_entry(a->intent, &o->id)->revs[0];
}

/* --- this node's ------------------------------------------------------------------------------ */

static void value_forget(struct frontier *f)
{
    value_free(f->value);
    f->value = NULL;
}

static void revision_note(struct frontier *f, const struct revision *r)
{
    struct origin *x = map_get(&f->origins, r->origin.b, ORIGIN_BYTES);
    if (!x) {
        x = MEM_NEW(struct origin);
        memcpy(x->id, r->origin.b, ORIGIN_BYTES);
        map_set(&f->origins, x->id, ORIGIN_BYTES, x);
    }
    x->at = r->hlc > x->at ? r->hlc : x->at;
}

static void shared_set(struct frontier *f, const object_id *id, bool is)
{
    if ((is ? map_set(&f->shared, id->b, ID_BYTES, f) == NULL
            : map_remove(&f->shared, id->b, ID_BYTES) != NULL))
        for (size_t i = 0; i < sizeof(f->shared_sum); i++)
            f->shared_sum ^= (uint64_t)id->b[i] << 8 * i;
}

/* `o` is on this node. */
static void object_note(const struct agent *a, const struct object *o)
{
    const struct revision *r = revision_of(a, o);
    revision_note(a->frontier, r);
    if (is_shared(o))
        shared_set(a->frontier, &o->id, true);
    else if (!frontier_has_change(a->frontier->value, &r->origin, r->hlc))
        value_forget(a->frontier);
}

static struct frontier *frontier_now(const struct agent *a)
{
    struct frontier *f = a->frontier;
    const struct object *o;
    if (f->known)
        return f;
    map_done(&f->shared);
    f->shared = MAP_INIT;
    f->shared_sum = 0;
    yield_forbid(); /* `status` is answered during a yield */
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));)
        if (!schema_kinds[o->kind].is_managed)
            object_note(a, o);
    yield_allow();
    f->known = true;
    return f;
}

static int newest_first(const void *x, const void *y)
{
    const struct origin *a = x, *b = y;
    return (a->at < b->at) - (a->at > b->at);
}

static int by_id(const void *x, const void *y)
{
    return memcmp(((const struct origin *)x)->id, ((const struct origin *)y)->id, ORIGIN_BYTES);
}

static struct value *compose(const struct frontier *f)
{
    struct origin *all = mem_alloc(f->origins.n * sizeof(*all)), *x;
    struct value *v = value_map();
    struct buf rows = BUF_INIT;
    char id[ORIGIN_CHARS + 1];
    size_t n = 0;
    for (size_t i = 0; map_each(&f->origins, &i, NULL, NULL, (void **)&x);)
        all[n++] = *x;
    if (n > FRONTIER_ORIGINS_MAX) {
        qsort(all, n, sizeof(*all), newest_first);
        n = FRONTIER_ORIGINS_MAX;
        value_set_int(v, "floor", (int64_t)all[n].at);
    }
    qsort(all, n, sizeof(*all), by_id);
    for (size_t i = 0; i < n; i++)
        buf_printf(&rows, "%s%016" PRIx64, hex_encode(all[i].id, ORIGIN_BYTES, id), all[i].at);
    value_set_text(v, "origins", buf_cstr(&rows));
    value_set_int(v, "shared", (int64_t)f->shared_sum);
    buf_done(&rows);
    free(all);
    return v;
}

struct value *frontier_value(struct agent *a)
{
    struct frontier *f = frontier_now(a);
    const struct object *node = intent_node(a->intent, a->node);
    if (node)
        object_note(a, node);
    if (value_get_int(f->value, "shared", 0) != (int64_t)f->shared_sum)
        value_forget(f);
    if (!f->value)
        f->value = compose(f);
    return value_clone(f->value);
}

/* --- another node's --------------------------------------------------------------------------- */

static int row_cmp(const void *x, const void *y)
{
    return memcmp(x, y, ORIGIN_CHARS);
}

/* Numbers with equally many digits compare as texts. */
bool frontier_has_change(const struct value *frontier, const node_id *origin, hlc at)
{
    const struct value *rows = value_get(frontier, "origins");
    char wanted[ROW_CHARS + 1];
    if (!value_is(rows, VALUE_TEXT))
        return false;
    hex_encode(origin->b, ORIGIN_BYTES, wanted);
    const char *row = bsearch(wanted, rows->s, rows->s_n / ROW_CHARS, ROW_CHARS, row_cmp);
    if (!row)
        return at <= (hlc)value_get_int(frontier, "floor", 0);
    snprintf(wanted + ORIGIN_CHARS, HLC_CHARS + 1, "%016" PRIx64, at);
    return memcmp(wanted, row, ROW_CHARS) <= 0;
}

static bool has_revision(
    const struct agent *a, const struct value *frontier, const struct object *o)
{
    const struct revision *r = o ? revision_of(a, o) : NULL;
    return r && frontier_has_change(frontier, &r->origin, r->hlc);
}

/* A selector matches by the labels in the node's object. */
bool frontier_has_object(
    const struct agent *a, const struct cluster_member *m, const struct object *o)
{
    const struct value *frontier = value_get(m->fact, "frontier");
    if (frontier && is_shared(o) &&
        value_get_int(frontier, "shared", 0) == (int64_t)frontier_now(a)->shared_sum)
        return true;
    return has_revision(a, frontier, o) &&
           (o->nodes.type != NODES_SELECTOR ||
               has_revision(a, frontier, intent_node(a->intent, m->name)));
}

/* --- the component ---------------------------------------------------------------------------- */

static void on_change(struct agent *a, const struct delta *d)
{
    struct frontier *f = a->frontier;
    f->known &= !d->all;
    for (size_t i = 0; f->known && i < d->objects_n; i++) {
        const struct object *o = intent_get(a->intent, &d->objects[i].id);
        if (schema_kinds[d->objects[i].kind].is_managed)
            f->known = false;
        else if (o && intent_on_node(a->intent, o, a->node))
            object_note(a, o);
        if (!o || !is_shared(o))
            shared_set(f, &d->objects[i].id, false);
    }
}

static void frontier_done(struct agent *a)
{
    map_done_with(&a->frontier->origins, free);
    map_done(&a->frontier->shared);
    value_forget(a->frontier);
}

const struct component frontier_component = {
    .state_bytes = sizeof(struct frontier),
    .done = frontier_done,
    .inputs = INPUT_CONFIG | INPUT_GOSSIP,
    .changed = on_change,
};
