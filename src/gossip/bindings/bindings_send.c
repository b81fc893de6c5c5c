/* bindings_send.c: pushes this node's changes, and answers pulls from any table. */
#include <stdlib.h>

#include "base/err.h"
#include "base/mem.h"
#include "gossip/bindings/bindings_inner.h"

enum { /* A pull costs one token, and one more for so many adverts that it may have to visit. */
    SERVE_ADVERTS_PER_TOKEN = 128,
    SERVE_TOKENS_PER_S = 4096,
    SERVE_TOKENS_BURST = 16384,
};

/* The delays after a push: the version is announced twice, so that a lost push is noticed before
 * the next published status. After the last delay the tombstones are dropped. */
static const time_ms repeat_ms[] = {20, 200, 60000};

static const struct advert *first_after(const struct table *t, uint64_t version)
{
    const struct advert *first = NULL;
    if (version == 0)
        return t->first;
    for (const struct advert *v = t->last; v && v->version > version; v = v->prev)
        first = v;
    return first;
}

/* Encodes one page of the changes after d.base, without the withdrawals up to `since`. */
static void page_encode(const struct overlay *o, const struct table *t, struct bindings_delta d,
    uint64_t since, struct buf *ret)
{
    const struct advert *v = first_after(t, d.base);
    size_t n = t == &o->own ? o->tombstones.n : 0, i = n;
    struct buf entries = BUF_INIT;
    while (i > 0 && o->tombstones.v[i - 1].version > (since > d.base ? since : d.base))
        i--;
    while (
        (v || i < n) && DELTA_HEAD_BYTES + entries.n + DELTA_ENTRY_BYTES_MAX <= DELTA_BYTES_MAX) {
        bool withdrawal = i < n && (!v || o->tombstones.v[i].version < v->version);
        struct delta_entry x = withdrawal ? o->tombstones.v[i++] : advert_entry(v);
        v = withdrawal ? v : v->next;
        delta_entry_encode(&entries, &x);
        d.to = x.version;
    }
    if (!v && i == n)
        d.to = d.head;
    d.overlay = o->id;
    d.origin = t->origin->id;
    d.run = t->run;
    d.entries = (struct bytes){.p = entries.p, .n = entries.n};
    delta_encode(ret, &d);
    buf_done(&entries);
}

static void send_to_all(const struct overlay *o, enum message_type type, bool stream,
    const void *body, size_t n, struct outbox *out)
{
    void *v;
    for (size_t i = 0; map_each(&o->tables, &i, NULL, NULL, &v);) {
        const struct table *t = v;
        if (!table_is_dead(o, t))
            outbox_add(out, &t->origin->id, type, stream, body, n);
    }
}

static void push_after(struct overlay *o, uint64_t base, struct outbox *out)
{
    struct buf body = BUF_INIT;
    page_encode(
        o, &o->own, (struct bindings_delta){.base = base, .head = o->own.version}, 0, &body);
    send_to_all(o, MESSAGE_BINDINGS, false, body.p, body.n, out);
    buf_done(&body);
}

void overlay_announce(struct overlay *o)
{
    o->repeats = 0;
    o->repeat_at = 0;
    overlay_wake(o, 0);
}

void overlay_push(struct overlay *o, time_ms now, struct outbox *out)
{
    if (o->thaw_others)
        send_to_all(o, MESSAGE_BINDINGS_THAW, true, o->id.b, ID_BYTES, out);
    o->thaw_others = false;
    if (o->pushed != o->own.version) {
        /* Without the withdrawals it is an announcement, and the others pull a snapshot. */
        push_after(o, o->pushed < o->own.floor ? o->own.version : o->pushed, out);
        o->all->stats.pushes++;
        o->pushed = o->own.version;
        o->repeats = 0;
        o->repeat_at = now + repeat_ms[0];
    } else if (o->repeat_at <= now && o->repeats + 1 < ARRAY_LEN(repeat_ms)) {
        push_after(o, o->own.version, out);
        o->repeat_at = now + repeat_ms[++o->repeats];
    } else if (o->repeat_at <= now) {
        if (o->tombstones.n > 0)
            o->own.floor = o->tombstones.v[o->tombstones.n - 1].version;
        free(o->tombstones.v);
        memset(&o->tombstones, 0, sizeof(o->tombstones));
        o->repeat_at = TIME_NEVER;
    }
    overlay_wake(o, o->repeat_at);
}

/* The table that answers a pull: this node's own, or a complete copy that is newer. */
static const struct table *table_asked(const struct overlay *o, const struct delta_pull *pull)
{
    if (ID_EQ(&pull->origin, &o->all->self.id))
        return o->phase == PHASE_RUNNING ? &o->own : NULL;
    const struct table *t = overlay_table(o, &pull->origin);
    if (!t || t->run == 0 || t->partial)
        return NULL;
    return t->run > pull->run || (t->run == pull->run && t->version > pull->after) ? t : NULL;
}

static void answer_none(const struct overlay *o, const struct delta_pull *pull, struct outbox *out)
{
    struct bindings_delta d = {
        o->id, pull->origin, DELTA_RUN_NONE, .to = 1, .head = 1, .request = pull->request};
    struct buf body = BUF_INIT;
    delta_encode(&body, &d);
    outbox_add(out, &pull->origin, MESSAGE_BINDINGS, false, body.p, body.n);
    buf_done(&body);
}

int overlay_serve(struct overlay *o, struct origin *to, const struct delta_pull *pull, time_ms now,
    struct outbox *out)
{
    const struct table *t = table_asked(o, pull);
    struct buf body = BUF_INIT;
    if (!t && ID_EQ(&pull->origin, &to->id)) /* it advertises nothing until it has an answer */
        answer_none(o, pull, out);
    if (!t)
        return 0;
    /* The node's counter, which covers the published version that several overlays share. */
    struct bindings_delta d = {
        .request = pull->request, .head = t == &o->own ? o->all->counter : t->version};
    if (pull->run == t->run && pull->after <= d.head &&
        (pull->after >= t->floor || pull->since >= t->floor))
        d.base = pull->after;
    uint64_t visits = t->n + o->tombstones.n;
    visits = d.head - d.base < visits ? d.head - d.base : visits;
    if (!budget_take(&to->served, 1 + visits / SERVE_ADVERTS_PER_TOKEN, SERVE_TOKENS_PER_S,
            SERVE_TOKENS_BURST, now))
        return -ERR_LIMIT;
    page_encode(o, t, d, d.base ? pull->since : d.head, &body);
    outbox_add(out, &to->id, MESSAGE_BINDINGS, false, body.p, body.n);
    buf_done(&body);
    return 0;
}
