/* baseline_store.c: the entries of rollback/baseline.h in the store, under META
 * "baseline/<object id>". META "baseline" holds the node name that they use. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/record.h"
#include "agent/converge/converge.h"
#include "agent/rollback/baseline.h"
#include "base/mem.h"

static const char HEAD[] = "baseline", PREFIX[] = "baseline/";

enum { PREFIX_N = sizeof(PREFIX) - 1, KEY_BYTES = PREFIX_N + 2 * ID_BYTES + 1 };

/* --- reading ---------------------------------------------------------------------------------- */

static void id_read(const struct value *v, const char *key, uint8_t ret[ID_BYTES])
{
    const char *text = value_get_text(v, key);
    if (!text || hex_decode(text, ret, ID_BYTES) < 0)
        memset(ret, 0, ID_BYTES);
}

static void entry_from_value(const struct value *v, struct baseline_entry *x)
{
    const char *reason = value_get_text(v, "what"), *detail = value_get_text(v, "why");
    id_read(v, "rejected", x->rejected.b);
    id_read(v, "rev", x->rev.b);
    id_read(v, "wanted", x->wanted.b);
    if (reason && detail) {
        x->state = BASELINE_ROLLED_BACK;
        x->since = value_get_int(v, "since", 0);
        x->deferred = value_get_bool(v, "deferred", false);
        x->what = mem_strdup(reason);
        x->why = mem_strdup(detail);
    } else if (value_get_bool(v, "on_trial", false)) {
        x->state = BASELINE_ON_TRIAL;
    } else if (value_get_bool(v, "changed", false)) {
        x->state = BASELINE_CHANGED;
        x->fresh = true;
    }
}

static bool entry_read(void *ctx, const void *key, size_t key_n, const void *bytes, size_t n)
{
    struct agent *a = ctx;
    struct baseline_entry x = {0};
    struct value *v = NULL;
    struct err e = {0};
    char id[KEY_BYTES];
    snprintf(id, sizeof(id), "%.*s", (int)(key_n - PREFIX_N), (const char *)key + PREFIX_N);
    int r = hex_decode(id, x.id.b, sizeof(x.id.b));
    if (r == 0)
        r = value_from_msgpack(bytes, n, &v, &e);
    if (r == 0 && value_get(v, "good"))
        r = object_from_value(value_get(v, "good"), &x.good, &e);
    if (r == 0) {
        entry_from_value(v, &x);
        map_set(&a->baseline->entries, x.id.b, sizeof(x.id.b), mem_dup(&x, sizeof(x)));
    } else {
        agent_log(a, LOG_WARN, "cannot read the rollback record of object %s: %s", id, e.what);
    }
    value_free(v);
    return true;
}

int baseline_load(struct agent *a, struct err *e)
{
    struct buf name = BUF_INIT;
    if (!a->opt.probe)
        return 0;
    int r = a->store->ops->get(a->store, STORE_META, HEAD, strlen(HEAD), &name, e);
    if (r == 0) {
        snprintf(a->baseline->node, sizeof(a->baseline->node), "%s", buf_cstr(&name));
        r = a->store->ops->each(a->store, STORE_META, PREFIX, PREFIX_N, entry_read, a, e);
    }
    buf_done(&name);
    return r == -ERR_NOT_FOUND ? 0 : r;
}

/* --- writing ---------------------------------------------------------------------------------- */

static struct value *entry_to_value(const struct baseline_entry *x)
{
    struct value *v = value_map();
    value_set(v, "good", x->good ? object_to_value(x->good) : NULL);
    value_set_text(v, "rev", ID_TEXT(&x->rev));
    value_set_text(v, "wanted", ID_TEXT(&x->wanted));
    if (!ID_IS_ZERO(&x->rejected))
        value_set_text(v, "rejected", ID_TEXT(&x->rejected));
    if (x->state == BASELINE_CHANGED)
        value_set_bool(v, "changed", true);
    if (x->state == BASELINE_ON_TRIAL)
        value_set_bool(v, "on_trial", true);
    if (x->state == BASELINE_ROLLED_BACK) {
        value_set_int(v, "since", x->since);
        value_set_text(v, "what", x->what);
        value_set_text(v, "why", x->why);
    }
    if (x->deferred)
        value_set_bool(v, "deferred", true);
    return v;
}

/* The entry of an object that is gone is freed. */
static void entry_write(struct agent *a, struct baseline_entry *x, struct store_batch *b)
{
    char key[KEY_BYTES];
    struct buf bytes = BUF_INIT;
    snprintf(key, sizeof(key), "%s%s", PREFIX, ID_TEXT(&x->id));
    x->dirty = false;
    if (x->state == BASELINE_SETTLED && !x->good) {
        store_delete(b, STORE_META, key, strlen(key));
        map_remove(&a->baseline->entries, x->id.b, sizeof(x->id.b));
        free(x->what);
        free(x->why);
        free(x);
        return;
    }
    struct value *v = entry_to_value(x);
    value_to_msgpack(v, &bytes);
    meta_put(b, key, bytes.p, bytes.n);
    buf_done(&bytes);
    value_free(v);
}

static bool record_delete(void *ctx, const void *key, size_t key_n, const void *bytes, size_t n)
{
    (void)bytes, (void)n;
    store_delete(ctx, STORE_META, key, key_n);
    return true;
}

static void on_saved(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    if (result == 0 || a->closing)
        return;
    agent_log(a, LOG_WARN, "cannot store the rollback baseline, will retry: %s", e ? e->what : "?");
    a->baseline->rewrite = true;
    a->baseline->retry_at = agent_now(a) + RECONCILE_RETRY_MS_MAX;
}

static void on_saved_awaited(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    converge_commit_ended(a);
    on_saved(ctx, result, e);
}

void baseline_save(struct agent *a, bool awaited)
{
    struct baseline *all = a->baseline;
    struct store_batch b = {0};
    void *p;
    if (a->join.wiping || a->closing)
        return;
    if (all->rewrite) {
        a->store->ops->each(a->store, STORE_META, PREFIX, PREFIX_N, record_delete, &b, NULL);
        meta_put(&b, HEAD, all->node, strlen(all->node));
    }
    all->unsettled = all->on_trial = all->rolled_back = all->deferred = 0;
    for (size_t i = 0; map_each(&all->entries, &i, NULL, NULL, &p);) {
        struct baseline_entry *x = p;
        all->unsettled += x->state == BASELINE_CHANGED || x->state == BASELINE_ON_TRIAL;
        all->on_trial += x->state == BASELINE_ON_TRIAL;
        all->rolled_back += x->state == BASELINE_ROLLED_BACK;
        all->deferred += x->deferred;
        if (x->dirty || all->rewrite)
            entry_write(a, x, &b);
    }
    all->rewrite = false;
    if (b.n == 0)
        return;
    if (awaited)
        converge_commit_began(a);
    a->store->ops->commit(a->store, &b, awaited ? on_saved_awaited : on_saved, a);
}
