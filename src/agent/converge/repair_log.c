/* repair_log.c: see converge/repair_log.h. */
#include "agent/converge/repair_log.h"

#include <stdio.h>
#include <string.h>

#include "agent/cluster/record.h"
#include "agent/converge/converge.h"
#include "agent/requests/watch.h"

static const char PREFIX[] = "repair/";

struct repair_log {
    struct drift drifts[AGENT_DRIFT_MAX];
    size_t drifts_n;   /* all so far; the ring has the latest */
    size_t drifts_put; /* how many of them were given to the store */
};

static void copy_text(char *ret, size_t bytes, const struct value *v, const char *key)
{
    const char *text = value_get_text(v, key);
    snprintf(ret, bytes, "%s", text ? text : "");
}

static bool repair_read(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    struct repair_log *g = ctx;
    struct value *v = NULL;
    struct err ignored;
    (void)key, (void)key_n;
    if (value_from_msgpack(value, value_n, &v, &ignored) < 0)
        return true;
    int64_t number = value_get_int(v, "number", -1);
    if (number >= 0) {
        struct drift *d = &g->drifts[number % AGENT_DRIFT_MAX];
        d->wall = value_get_int(v, "at", 0);
        copy_text(d->kind, sizeof(d->kind), v, "kind");
        copy_text(d->name, sizeof(d->name), v, "name");
        copy_text(d->said.what, sizeof(d->said.what), v, "text");
        g->drifts_n = (size_t)number >= g->drifts_n ? (size_t)number + 1 : g->drifts_n;
    }
    value_free(v);
    return true;
}

static int repair_log_load(struct agent *a, struct err *e)
{
    struct repair_log *g = a->repair_log;
    int r = a->store->ops->each(a->store, STORE_META, PREFIX, strlen(PREFIX), repair_read, g, e);
    g->drifts_put = g->drifts_n;
    return r;
}

void repair_log_add(struct agent *a, const object_id *id, const struct err *reason)
{
    struct repair_log *g = a->repair_log;
    struct drift *d = &g->drifts[g->drifts_n++ % AGENT_DRIFT_MAX];
    const struct object *o = intent_get(a->intent, id);
    *d = (struct drift){.object = *id, .wall = agent_wall(a), .said = *reason};
    if (o) {
        snprintf(d->kind, sizeof(d->kind), "%s", schema_kinds[o->kind].name);
        snprintf(d->name, sizeof(d->name), "%s", o->name);
    }
    agent_log(a, LOG_NOTE, "drift repaired: %s", reason->what);
    watch_drift(a, d, false);
}

bool repair_log_has(const struct agent *a, const object_id *id, time_ms since)
{
    const struct drift *all = a->repair_log->drifts;
    for (const struct drift *d = all; d < all + AGENT_DRIFT_MAX; d++)
        if (d->wall >= since && ID_EQ(&d->object, id))
            return true;
    return false;
}

void repair_log_put(struct agent *a, struct store_batch *b)
{
    struct repair_log *g = a->repair_log;
    if (g->drifts_n - g->drifts_put > AGENT_DRIFT_MAX)
        g->drifts_put = g->drifts_n - AGENT_DRIFT_MAX;
    for (; g->drifts_put < g->drifts_n; g->drifts_put++) {
        unsigned place = (unsigned)(g->drifts_put % AGENT_DRIFT_MAX);
        const struct drift *d = &g->drifts[place];
        struct value *v = value_map();
        struct buf bytes = BUF_INIT;
        char key[sizeof(PREFIX) + 10];
        snprintf(key, sizeof(key), "%s%03u", PREFIX, place);
        value_set_int(v, "number", (int64_t)g->drifts_put);
        value_set_int(v, "at", d->wall);
        value_set_text(v, "kind", d->kind);
        value_set_text(v, "name", d->name);
        value_set_text(v, "text", d->said.what);
        value_to_msgpack(v, &bytes);
        meta_put(b, key, bytes.p, bytes.n);
        buf_done(&bytes);
        value_free(v);
    }
}

struct value *repair_log_value(const struct agent *a)
{
    const struct repair_log *g = a->repair_log;
    struct value *list = value_list();
    size_t kept = g->drifts_n < AGENT_DRIFT_MAX ? g->drifts_n : AGENT_DRIFT_MAX;
    for (size_t i = 0; i < kept; i++) { /* the newest first */
        const struct drift *d = &g->drifts[(g->drifts_n - 1 - i) % AGENT_DRIFT_MAX];
        if (!d->said.what[0]) /* the disk was full when it was to be stored */
            continue;
        struct value *v = value_add(list, value_map());
        value_set_text(v, "node", a->node);
        if (d->kind[0]) {
            value_set_text(v, "kind", d->kind);
            value_set_text(v, "name", d->name);
        }
        value_set_text(v, "text", d->said.what);
        value_set(v, "at", time_value(d->wall));
    }
    return list;
}

void repair_log_store(struct agent *a, const object_id *id, const struct err *reason)
{
    struct store_batch b = {0};
    repair_log_add(a, id, reason);
    repair_log_put(a, &b);
    converge_store_note(a, &b);
}

METRIC(drift_repairs, counter, "", "Changes made outside kar that were repaired.");

static void sample(struct agent *a, struct exposition *x)
{
    exposition_add(x, M_drift_repairs, a->repair_log->drifts_n, NULL);
}

const struct component repair_log_component = {
    .state_bytes = sizeof(struct repair_log),
    .load = repair_log_load,
    .metrics = METRIC_LIST(M_drift_repairs),
    .sample = sample,
};
