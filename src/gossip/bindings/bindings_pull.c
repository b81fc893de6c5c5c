/* bindings_pull.c: keeps the copies of other nodes' tables current: applies deltas, and pulls
 * after a gap. A table whose node does not answer is pulled from the overlay's other nodes. */
#include "gossip/bindings/bindings_inner.h"

enum {
    PULLS_PER_S = 1000, /* to one node */
    PULLS_BURST = 256,
    PULL_WAIT_MS = 10,      /* for that budget */
    PULL_DIRECT_TRIES = 2,  /* before another node is asked in turn */
    RECOVER_MISSES_MAX = 3, /* then assume that no node has the previous table */
    PULL_AFTER_FACT_MS = 20 /* the push may still be in flight */
};

/* --- when to pull ----------------------------------------------------------------------------- */

static bool is_behind(const struct table *t, uint64_t run, uint64_t version)
{
    return run != 0 && (run != t->run || version > t->version);
}

/* Whether there is proof that the origin has more. */
static bool has_gap(const struct table *t)
{
    return t->partial || is_behind(t, t->pushed_run, t->pushed_head);
}

static bool needs_pull(const struct overlay *o, const struct table *t)
{
    const struct origin *x = t->origin;
    return t->run == 0 || t->request != 0 || t->unverified || has_gap(t) || table_is_dead(o, t) ||
           is_behind(t, x->run, x->versions[o->id.b[0] % BINDINGS_VERSION_BUCKETS]);
}

static void pull_at(struct overlay *o, struct table *t, time_ms at)
{
    t->due = at < t->due ? at : t->due;
    overlay_wake(o, t->due);
}

/* Ends the back-off after an update about the origin, but still waits for a recent pull. */
static void pull_soon(struct overlay *o, struct table *t, time_ms at)
{
    time_ms answered = t->request ? t->asked_at + BINDINGS_RETRY_MS : at;
    t->tries = 0;
    pull_at(o, t, answered > at ? answered : at);
}

static void pull_if_needed(struct bindings *b, const node_id *id, time_ms at)
{
    void *o;
    for (size_t i = 0; map_each(&b->overlays, &i, NULL, NULL, &o);) {
        struct table *t = overlay_table(o, id);
        if (t && needs_pull(o, t))
            pull_soon(o, t, at);
    }
}

void bindings_member(struct bindings *b, const node_id *id, time_ms now)
{
    if (map_get(&b->origins, id->b, ID_BYTES))
        pull_if_needed(b, id, now);
}

void bindings_version(const struct bindings *b, struct buf *ret)
{
    if (b->counter == 0)
        return;
    bytes_add_u64(ret, b->self.run);
    for (unsigned i = 0; i < BINDINGS_VERSION_BUCKETS; i++) {
        if (b->self.versions[i] == 0)
            continue;
        bytes_add_u8(ret, (uint8_t)i);
        bytes_add_u64(ret, b->self.versions[i]);
    }
}

void bindings_version_heard(
    struct bindings *b, const node_id *node, const uint8_t *p, size_t n, time_ms now)
{
    struct origin *x = map_get(&b->origins, node->b, ID_BYTES);
    struct bytes in = {.p = p, .n = n};
    uint64_t versions[BINDINGS_VERSION_BUCKETS] = {0}, run = n ? bytes_u64(&in) : 0;
    while (in.n > 0 && !in.bad) {
        unsigned i = bytes_u8(&in);
        versions[i % BINDINGS_VERSION_BUCKETS] = bytes_u64(&in);
        in.bad |= i >= BINDINGS_VERSION_BUCKETS;
    }
    if (!x || in.bad || (run == x->run && memcmp(versions, x->versions, sizeof(versions)) == 0))
        return;
    x->run = run;
    memcpy(x->versions, versions, sizeof(versions));
    pull_if_needed(b, node, now + PULL_AFTER_FACT_MS);
}

/* --- pulling ---------------------------------------------------------------------------------- */

/* The next live node of the overlay other than the table's own; NULL: there is none. */
static struct origin *relay_next(const struct overlay *o, struct table *t)
{
    void *v;
    for (int round = 0; round < 2; round++, t->relay = 0)
        while (map_each(&o->tables, &t->relay, NULL, NULL, &v))
            if (v != t && !table_is_dead(o, v))
                return ((struct table *)v)->origin;
    return NULL;
}

static struct origin *server_for(const struct overlay *o, struct table *t)
{
    const struct table *server = overlay_table(o, &t->server);
    if (t->partial && t->request == 0 && server)
        return server->origin;
    if (t == &o->previous || table_is_dead(o, t))
        return relay_next(o, t);
    struct origin *relay = t->tries >= PULL_DIRECT_TRIES && t->tries % 2 == 0 ? relay_next(o, t)
                                                                              : NULL;
    return relay ? relay : t->origin;
}

static void pull(struct overlay *o, struct table *t, time_ms now, struct outbox *out)
{
    struct bindings *b = o->all;
    struct origin *to = server_for(o, t);
    struct delta_pull x = {.overlay = o->id, .origin = t->origin->id};
    struct buf body = BUF_INIT;
    if (to && !budget_take(&to->pulled, 1, PULLS_PER_S, PULLS_BURST, now)) {
        t->due = now + PULL_WAIT_MS;
        return;
    }
    time_ms wait = (time_ms)BINDINGS_RETRY_MS << (t->tries < 8 ? t->tries : 8);
    t->due = now + (wait < BINDINGS_RETRY_MAX_MS ? wait : BINDINGS_RETRY_MAX_MS);
    t->tries += !t->partial || t->request != 0; /* the next page is no retry */
    if (!to)
        return;
    /* Pages continue only with their sender. */
    if (t->partial ? ID_EQ(&to->id, &t->server) : !t->unverified || to != t->origin) {
        x.run = t->run;
        x.after = t->version;
        x.since = t->since;
    }
    b->requests = b->requests % UINT32_MAX + 1;
    x.request = t->request = b->requests;
    t->asked = to->id;
    t->asked_at = now;
    t->pushed_run = 0;
    b->stats.pulls++;
    delta_pull_encode(&body, &x);
    outbox_add(out, &to->id, MESSAGE_BINDINGS_PULL, false, body.p, body.n);
    buf_done(&body);
}

/* Restored addresses have lost their move counters, and would lose to the outdated adverts of a
 * dead node. The other nodes still have the counters, until this node advertises again. */
static void recover(struct overlay *o, time_ms now, struct outbox *out)
{
    struct table *t = &o->previous;
    if (o->recover_until == TIME_NEVER)
        o->recover_until = now + BINDINGS_RECOVER_MS;
    bool may_exist = o->misses < o->tables.n && o->misses < RECOVER_MISSES_MAX;
    if (o->restored && may_exist && now < o->recover_until && (t->run == 0 || t->partial)) {
        t->tries = 0; /* no back-off */
        if (t->due <= now)
            pull(o, t, now, out);
        overlay_wake(o, t->due < o->recover_until ? t->due : o->recover_until);
        return;
    }
    o->phase = PHASE_RUNNING;
    o->pushed = o->own.version;
    t->request = 0;
    overlay_announce(o);
}

void overlay_pull(struct overlay *o, time_ms now, struct outbox *out)
{
    void *v;
    if (o->phase == PHASE_RECOVERING)
        recover(o, now, out);
    for (size_t i = 0; o->phase == PHASE_RUNNING && map_each(&o->tables, &i, NULL, NULL, &v);) {
        struct table *t = v;
        if (t->due <= now && needs_pull(o, t)) {
            pull(o, t, now, out);
        } else if (t->due <= now) {
            t->due = TIME_NEVER;
            t->tries = 0;
        }
        overlay_wake(o, t->due);
    }
}

/* --- applying --------------------------------------------------------------------------------- */

static void counter_recover(struct overlay *o, const struct delta_entry *old, time_ms now)
{
    const struct advert *own = address_advert(address_find(o, &old->mac, &old->ip), &o->own);
    if (!own || old->state == ADVERT_FROZEN || old->moves <= own->moves ||
        memcmp(&own->mac, &old->mac, sizeof(old->mac)) != 0)
        return;
    struct delta_entry x = advert_entry(own);
    x.moves = old->moves;
    advert_put(o, &o->own, &x, own->port, now);
}

static void entry_apply(
    struct overlay *o, struct table *t, const struct delta_entry *x, time_ms now)
{
    struct bindings *b = o->all;
    struct advert *v = address_advert(address_find(o, &x->mac, &x->ip), t);
    if (x->state == ADVERT_WITHDRAWN) {
        t->floor = x->version;
        if (v)
            advert_remove(v, now);
    } else if (v || (t->origin->adverts < BINDINGS_COPY_MAX && b->copies_n < BINDINGS_MAX)) {
        advert_put(o, t, x, 0, now);
    } else {
        b->stats.over_limit++;
        t->unverified = true;
    }
}

static void delta_apply(struct overlay *o, struct table *t, const node_id *from,
    const struct bindings_delta *d, time_ms now)
{
    struct bytes in = d->entries;
    struct delta_entry x;
    if (d->base == 0) {
        t->run = d->run;
        t->version = 0;
        t->since = d->head;
        t->generation++;
        t->unverified = false;
    }
    if (d->run != t->run || d->base > t->version || d->to < t->version)
        return;
    t->unverified |= !ID_EQ(from, &d->origin);
    while (delta_entry_next(&in, &x)) {
        if (t == &o->previous)
            counter_recover(o, &x, now);
        else if (x.version > t->version)
            entry_apply(o, t, &x, now);
    }
    t->version = d->to;
    t->partial = d->to < d->head;
    t->server = *from;
    if (t->since != 0 && !t->partial) {
        table_sweep(t, now);
        t->since = 0;
        t->floor = t->version;
        o->all->stats.snapshots++;
    }
}

static void push_take(
    struct overlay *o, struct table *t, const struct bindings_delta *d, time_ms now)
{
    if (d->run != t->pushed_run || d->head > t->pushed_head) {
        t->pushed_run = d->run;
        t->pushed_head = d->head;
    }
    if (!t->partial)
        delta_apply(o, t, &d->origin, d, now);
    if (has_gap(t))
        pull_soon(o, t, now);
}

void overlay_delta(
    struct overlay *o, const node_id *from, const struct bindings_delta *d, time_ms now)
{
    struct table *t = ID_EQ(&d->origin, &o->all->self.id) ? &o->previous
                                                          : overlay_table(o, &d->origin);
    if (t && d->request == 0 && ID_EQ(from, &d->origin) && t != &o->previous)
        push_take(o, t, d, now);
    if (!t || d->request == 0 || d->request != t->request || !ID_EQ(from, &t->asked))
        return;
    t->request = 0;
    if (t == &o->previous && d->run == DELTA_RUN_NONE)
        o->misses++;
    else
        delta_apply(o, t, from, d, now);
    /* Any other reason to pull again waits for the retry that is scheduled. */
    if (has_gap(t) || t == &o->previous || !needs_pull(o, t))
        pull_at(o, t, now);
}
