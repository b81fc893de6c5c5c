/* store_spill.c: see store/store_spill.h.
 *
 * A batch that may be spilled is merged into `owed`, and a flush sends the owed records to the disk
 * as one batch. Any other batch goes straight to the disk; it is an *overwrite* if it has the key
 * of an owed record, which must then not be written after it. Flushes and overwrites are numbered,
 * and complete in order.
 *
 * The file is msgpack: boot id, then an array of [table, key, present, value]. */
#include "store/store_spill.h"

#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "schema/codec/pack.h"

enum { BOOT_ID_MAX = 256 };

struct owed {
    struct store_write write;
    uint64_t flush;     /* that is writing it; 0: none */
    uint64_t after;     /* the last overwrite that is older */
    uint64_t overwrite; /* the last one that has its key */
};

struct overwrite {
    struct store_batch keys;
    store_done_fn fn;
    void *ctx;
};

struct waiter {
    struct waiter *next;
    store_done_fn fn;
    void *ctx;
    uint64_t flush; /* that has its records; 0: the next one */
};

struct store_spill {
    struct store base;
    struct store *disk;
    struct store_spill_options opt;
    struct map owed;               /* table ‖ key → struct owed */
    struct waiter *waiters, **end; /* in the order of their commits */
    uint64_t started, finished;    /* flushes */
    uint64_t void_until;           /* these flushes began before a failure was known */
    struct {
        struct overwrite *v;
        size_t n, cap;
        uint64_t finished;
    } overwrites;
    bool spilled;
    bool lingers; /* the next flush does */
    time_ms spill_at, retry_at;
};

static const struct store_ops spill_ops;

static struct store_spill *spill_of(struct store *s)
{
    return (struct store_spill *)s;
}

/* --- owed records --- */

struct owed_key {
    uint8_t b[1 + STORE_KEY_MAX];
    size_t n;
};

static struct owed_key key_of(enum store_table t, const void *key, size_t key_n)
{
    struct owed_key k = {.b = {(uint8_t)t}, .n = 1 + key_n};
    memcpy(k.b + 1, key, key_n);
    return k;
}

static struct owed *owed_find(
    const struct store_spill *s, enum store_table t, const void *key, size_t key_n)
{
    if (s->owed.n == 0 || key_n > STORE_KEY_MAX)
        return NULL;
    struct owed_key k = key_of(t, key, key_n);
    return map_get(&s->owed, k.b, k.n);
}

static void owed_free(void *p)
{
    struct owed *x = p;
    if (!x)
        return;
    free(x->write.key);
    free(x->write.value);
    free(x);
}

/* Empties the batch. */
static void owed_merge(struct store_spill *s, struct store_batch *b)
{
    for (const struct store_write *w = b->v; w < VEC_END(b); w++) {
        struct owed_key k = key_of(w->table, w->key, w->key_n);
        struct owed *x = MEM_NEW(struct owed);
        x->write = *w;
        x->after = s->overwrites.finished + s->overwrites.n;
        owed_free(map_set(&s->owed, k.b, k.n, x));
    }
    b->n = 0;
    store_batch_done(b);
}

static void write_copy(struct store_batch *b, const struct store_write *w)
{
    if (w->value)
        store_put(b, w->table, w->key, w->key_n, w->value, w->value_n);
    else
        store_delete(b, w->table, w->key, w->key_n);
}

/* --- the file --- */

static int file_save(struct store_spill *s)
{
    struct buf bytes = BUF_INIT;
    struct owed *x;
    if (s->owed.n) {
        pack_text(&bytes, s->opt.boot);
        pack_array(&bytes, s->owed.n);
    }
    for (size_t i = 0; map_each(&s->owed, &i, NULL, NULL, (void **)&x);) {
        const struct store_write *w = &x->write;
        pack_array(&bytes, 4);
        pack_uint(&bytes, w->table);
        pack_bin(&bytes, w->key, w->key_n);
        pack_bool(&bytes, w->value != NULL);
        pack_bin(&bytes, w->value ? w->value : w->key, w->value_n);
    }
    int r = bytes.n > SPILL_BYTES_MAX ? -ERR_LIMIT : s->opt.save(s->opt.ctx, &bytes);
    buf_done(&bytes);
    return r;
}

static void record_read(const struct store_spill *s, struct unpack *u, struct store_batch *b)
{
    size_t key_n = 0, value_n = 0;
    unpack_array_of(u, 4);
    uint64_t table = unpack_uint(u);
    const uint8_t *key = unpack_bin(u, STORE_KEY_MAX, &key_n);
    bool present = unpack_bool(u);
    const uint8_t *value = unpack_bin(u, STORE_VALUE_MAX, &value_n);
    enum store_table t = (enum store_table)(table % STORE_TABLES);
    if (u->bad || t != table || key_n == 0 || !s->opt.may_spill(t, key, key_n))
        u->bad = true;
    else if (present)
        store_put(b, t, key, key_n, value, value_n);
    else
        store_delete(b, t, key, key_n);
}

static void file_load(struct store_spill *s, const struct buf *saved)
{
    struct unpack u = {.p = saved->p, .n = saved->n};
    struct store_batch b = {0};
    char *boot = unpack_text(&u, BOOT_ID_MAX);
    for (size_t n = unpack_array(&u, saved->n); n > 0 && !u.bad; n--)
        record_read(s, &u, &b);
    if (unpack_end(&u) && strcmp(boot, s->opt.boot) == 0)
        owed_merge(s, &b);
    store_batch_done(&b);
    free(boot);
}

/* --- writing --- */

/* Completes the waiters of the flushes up to `last`; UINT64_MAX: all. They may commit again. */
static void complete(struct store_spill *s, uint64_t last, int result, const struct err *e)
{
    struct waiter *first = s->waiters, **cut = &first;
    while (*cut && ((*cut)->flush ? (*cut)->flush : UINT64_MAX) <= last)
        cut = &(*cut)->next;
    s->waiters = *cut;
    *cut = NULL;
    if (!s->waiters) {
        s->end = &s->waiters;
        s->spill_at = TIME_NEVER;
    }
    for (struct waiter *w; (w = first); free(w)) {
        first = w->next;
        if (w->fn)
            w->fn(w->ctx, result, e);
    }
}

/* false: the file could not be saved, and the waiters still wait. */
static bool spill(struct store_spill *s, const struct err *cause)
{
    s->spill_at = TIME_NEVER;
    if (!s->spilled)
        s->opt.report(s->opt.ctx, cause);
    s->spilled = true;
    if (file_save(s) < 0)
        return false;
    complete(s, UINT64_MAX, 0, NULL);
    return true;
}

static void on_flushed(void *ctx, int result, const struct err *e);

static void flush(struct store_spill *s)
{
    struct store_batch b = {.lingers = s->lingers};
    struct owed *x;
    s->lingers = false;
    for (size_t i = 0; map_each(&s->owed, &i, NULL, NULL, (void **)&x);) {
        if (x->flush || x->overwrite > s->overwrites.finished)
            continue;
        x->flush = s->started + 1;
        write_copy(&b, &x->write);
    }
    s->retry_at = TIME_NEVER;
    if (b.n == 0)
        return;
    s->started++;
    for (struct waiter *w = s->waiters; w; w = w->next)
        w->flush = w->flush ? w->flush : s->started;
    s->disk->ops->commit(s->disk, &b, on_flushed, s);
}

static void flush_failed(struct store_spill *s, int result, const struct err *e)
{
    struct owed *x;
    for (size_t i = 0; map_each(&s->owed, &i, NULL, NULL, (void **)&x);)
        x->flush = 0;
    s->void_until = s->started;
    s->retry_at = s->opt.now(s->opt.ctx) + SPILL_RETRY_MS;
    if (s->waiters && !spill(s, e))
        complete(s, UINT64_MAX, result, e);
}

/* An outdated record in the file could hide a later one on the disk. */
static void owed_shrank(struct store_spill *s)
{
    if (s->owed.n == 0)
        map_done(&s->owed);
    if (!s->spilled)
        return;
    file_save(s);
    flush(s);
    s->spilled = s->owed.n > 0;
    if (!s->spilled)
        s->opt.report(s->opt.ctx, NULL);
}

static void flush_succeeded(struct store_spill *s, uint64_t number)
{
    const void *key;
    size_t n;
    struct owed *x;
    for (size_t i = 0; map_each(&s->owed, &i, &key, &n, (void **)&x);)
        if (x->flush == number)
            owed_free(map_remove(&s->owed, key, n));
    owed_shrank(s);
    complete(s, number, 0, NULL);
}

static void on_flushed(void *ctx, int result, const struct err *e)
{
    struct store_spill *s = ctx;
    uint64_t number = ++s->finished;
    if (number <= s->void_until)
        return;
    if (result < 0)
        flush_failed(s, result, e);
    else
        flush_succeeded(s, number);
}

static void commit_spillable(
    struct store_spill *s, struct store_batch *b, store_done_fn fn, void *ctx)
{
    time_ms at = s->opt.now(s->opt.ctx) + (s->spilled ? 0 : SPILL_WAIT_MS);
    *s->end = mem_dup(&(struct waiter){.fn = fn, .ctx = ctx}, sizeof(struct waiter));
    s->end = &(*s->end)->next;
    s->spill_at = at < s->spill_at ? at : s->spill_at;
    s->lingers = b->lingers;
    owed_merge(s, b);
    /* The queue of a hung disk must not grow. */
    if (!s->spilled || s->started == s->finished || s->started == s->void_until)
        flush(s);
}

static void on_overwritten(void *ctx, int result, const struct err *e)
{
    struct store_spill *s = ctx;
    struct overwrite o = s->overwrites.v[0];
    uint64_t number = ++s->overwrites.finished;
    memmove(s->overwrites.v, s->overwrites.v + 1, --s->overwrites.n * sizeof(o));
    for (const struct store_write *w = o.keys.v; result == 0 && w < VEC_END(&o.keys); w++) {
        struct owed_key k = key_of(w->table, w->key, w->key_n);
        const struct owed *x = map_get(&s->owed, k.b, k.n);
        if (x && x->after < number)
            owed_free(map_remove(&s->owed, k.b, k.n));
    }
    store_batch_done(&o.keys);
    if (result == 0)
        owed_shrank(s);
    else if (s->retry_at == TIME_NEVER)
        s->retry_at = s->opt.now(s->opt.ctx) + SPILL_RETRY_MS;
    if (o.fn)
        o.fn(o.ctx, result, e);
}

static void commit_other(struct store_spill *s, struct store_batch *b, store_done_fn fn, void *ctx)
{
    struct overwrite o = {.fn = fn, .ctx = ctx};
    for (const struct store_write *w = b->v; w < VEC_END(b); w++) {
        struct owed *x = owed_find(s, w->table, w->key, w->key_n);
        if (!x)
            continue;
        if (o.keys.n == 0) /* for the waiters of these records */
            flush(s);
        x->overwrite = s->overwrites.finished + s->overwrites.n + 1;
        store_delete(&o.keys, w->table, w->key, w->key_n);
    }
    if (o.keys.n)
        VEC_PUSH(&s->overwrites, o);
    s->disk->ops->commit(s->disk, b, o.keys.n ? on_overwritten : fn, o.keys.n ? s : ctx);
}

static void spill_commit(struct store *base, struct store_batch *b, store_done_fn fn, void *ctx)
{
    struct store_spill *s = spill_of(base);
    bool spillable = b->n > 0 && !b->shrinks;
    for (const struct store_write *w = b->v; spillable && w < VEC_END(b); w++)
        spillable = s->opt.may_spill(w->table, w->key, w->key_n);
    (spillable ? commit_spillable : commit_other)(s, b, fn, ctx);
}

static void spill_dispatch(struct store *base)
{
    struct store_spill *s = spill_of(base);
    struct err e;
    s->disk->ops->dispatch(s->disk);
    if (s->owed.n == 0)
        return;
    time_ms now = s->opt.now(s->opt.ctx);
    if (s->retry_at <= now)
        flush(s);
    if (s->spill_at > now)
        return;
    err_set(&e, ERR_STORE_IO, what("the database is slow or does not respond"),
        why("a write has not finished within %d ms", SPILL_WAIT_MS), fix("check the disk"));
    spill(s, &e);
}

/* --- reading --- */

static int spill_get(struct store *base, enum store_table t, const void *key, size_t key_n,
    struct buf *ret, struct err *e)
{
    struct store_spill *s = spill_of(base);
    const struct owed *x = owed_find(s, t, key, key_n);
    if (!x)
        return s->disk->ops->get(s->disk, t, key, key_n, ret, e);
    if (!x->write.value)
        return err_set(e, ERR_NOT_FOUND, what("the database has no such record"), NULL, NULL);
    buf_add(ret, x->write.value, x->write.value_n);
    return 0;
}

struct merge {
    struct store_batch owed; /* sorted; a copy, because the callback may commit */
    size_t next;
    store_each_fn fn;
    void *ctx;
    bool more;
};

static int key_cmp(const struct store_write *w, const void *key, size_t key_n)
{
    int order = memcmp(w->key, key, w->key_n < key_n ? w->key_n : key_n);
    return order ? order : (w->key_n > key_n) - (w->key_n < key_n);
}

static int write_cmp(const void *x, const void *y)
{
    const struct store_write *w = y;
    return key_cmp(x, w->key, w->key_n);
}

static void merge_next(struct merge *m)
{
    const struct store_write *w = &m->owed.v[m->next++];
    if (w->value)
        m->more = m->fn(m->ctx, w->key, w->key_n, w->value, w->value_n);
}

static bool merge_record(void *ctx, const void *key, size_t key_n, const void *value, size_t n)
{
    struct merge *m = ctx;
    int order = -1;
    while (m->more && order < 0 && m->next < m->owed.n &&
           (order = key_cmp(&m->owed.v[m->next], key, key_n)) <= 0)
        merge_next(m);
    if (m->more && order != 0)
        m->more = m->fn(m->ctx, key, key_n, value, n);
    return m->more;
}

static int spill_each(struct store *base, enum store_table t, const void *prefix, size_t prefix_n,
    store_each_fn fn, void *ctx, struct err *e)
{
    struct store_spill *s = spill_of(base);
    struct merge m = {.fn = fn, .ctx = ctx, .more = true};
    struct owed *x;
    for (size_t i = 0; map_each(&s->owed, &i, NULL, NULL, (void **)&x);)
        if (x->write.table == t && x->write.key_n >= prefix_n &&
            (prefix_n == 0 || memcmp(x->write.key, prefix, prefix_n) == 0))
            write_copy(&m.owed, &x->write);
    if (m.owed.n > 1)
        qsort(m.owed.v, m.owed.n, sizeof(*m.owed.v), write_cmp);
    int r = s->disk->ops->each(s->disk, t, prefix, prefix_n, merge_record, &m, e);
    while (r == 0 && m.more && m.next < m.owed.n)
        merge_next(&m);
    store_batch_done(&m.owed);
    return r;
}

/* --- life cycle --- */

static int spill_fd(struct store *base)
{
    struct store *disk = spill_of(base)->disk;
    return disk->ops->fd(disk);
}

static void spill_stats(struct store *base, struct store_stats *ret)
{
    struct store *disk = spill_of(base)->disk;
    disk->ops->stats(disk, ret);
}

static void spill_close(struct store *base)
{
    struct store_spill *s = spill_of(base);
    flush(s);
    s->disk->ops->close(s->disk);
    for (struct waiter *w; (w = s->waiters); free(w)) /* after a simulated crash */
        s->waiters = w->next;
    while (s->overwrites.n)
        store_batch_done(&s->overwrites.v[--s->overwrites.n].keys);
    free(s->overwrites.v);
    map_done_with(&s->owed, owed_free);
    free(s);
}

static const struct store_ops spill_ops = {
    .get = spill_get,
    .each = spill_each,
    .commit = spill_commit,
    .fd = spill_fd,
    .dispatch = spill_dispatch,
    .stats = spill_stats,
    .close = spill_close,
};

struct store *store_spill_open(
    struct store *disk, const struct store_spill_options *opt, const struct buf *saved)
{
    struct store_spill *s = MEM_NEW(struct store_spill);
    s->base.ops = &spill_ops;
    s->disk = disk;
    s->opt = *opt;
    s->end = &s->waiters;
    s->spill_at = TIME_NEVER;
    if (saved->n)
        file_load(s, saved);
    s->spilled = s->owed.n > 0;
    s->retry_at = s->spilled ? opt->now(opt->ctx) : TIME_NEVER;
    return &s->base;
}

enum spill_state store_spill_state(const struct store *base)
{
    const struct store_spill *s = (const struct store_spill *)base;
    if (base->ops != &spill_ops || s->owed.n == 0)
        return SPILL_ON_DISK;
    return s->spilled ? SPILL_SPILLED : SPILL_WRITING;
}

time_ms store_spill_deadline(const struct store *base)
{
    const struct store_spill *s = (const struct store_spill *)base;
    if (store_spill_state(base) == SPILL_ON_DISK)
        return TIME_NEVER;
    return s->spill_at < s->retry_at ? s->spill_at : s->retry_at;
}
