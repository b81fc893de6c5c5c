/* vale_sync.c: see kard/vale/vale_sync.h.
 *
 *     look ──► remove what is recorded and not wanted ──► record ──► make what is missing ──► look
 *
 * Neither back end can mark a switch as kard's. So kard records each item in a file before it makes
 * it, and removes only what that file lists: also after a crash, and never what others made. */
#include "kard/vale/vale_sync.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"
#include "kard/vale/vale_backend.h"

enum {
    RECONNECT_MS = 200,
    LOOK_MS = 1000,     /* rates are measured that often */
    THOROUGH_MS = 5000, /* failures are retried, and the kernel is checked */
    RECORD_BYTES_MAX = 4 << 20,
};
enum { EMBEDDED, NETMAP, BACKENDS }; /* indexed by an item's `netmap` */

struct vale_sync {
    struct vale_sync_options opt;
    struct vale_meter *meter;
    struct vale_backend backends[BACKENDS];
    struct vale_order order;
    struct vale_layout leftover; /* recorded, and no longer wanted */
    struct vale_layout recorded;
    bool unsaved; /* the file is behind `recorded` */
    bool news;
    time_ms thorough_at;
};

static void record_load(struct vale_sync *s);

struct vale_sync *vale_sync_new(const struct vale_sync_options *opt, struct vale_meter *meter)
{
    struct vale_sync *s = MEM_NEW(struct vale_sync);
    s->opt = *opt;
    s->meter = meter;
    s->backends[EMBEDDED] = (struct vale_backend){&vale_embedded, opt->dir, meter, .fd = -1};
    s->backends[NETMAP] = (struct vale_backend){&vale_netmap, .fd = -1};
    record_load(s);
    return s;
}

static void backend_close(struct vale_backend *b)
{
    if (b->fd >= 0)
        close(b->fd);
    b->fd = -1;
    vale_layout_done(&b->present);
}

void vale_sync_free(struct vale_sync *s)
{
    for (size_t i = 0; i < BACKENDS; i++)
        backend_close(&s->backends[i]);
    vale_layout_done(&s->order.layout);
    vale_layout_done(&s->leftover);
    vale_layout_done(&s->recorded);
    free(s);
}

/* --- the record --- */

static struct value *record_owner(const struct vale_sync *s)
{
    return value_printf("%s %s", ID_TEXT(&s->order.cluster), s->opt.boot);
}

/* NULL: the file is missing or unreadable. */
static struct value *record_read(const struct vale_sync *s)
{
    struct buf text = BUF_INIT;
    struct value *v = NULL;
    bool valid = file_read(s->opt.record, RECORD_BYTES_MAX, &text, NULL) == 0 &&
                 value_from_json(buf_cstr(&text), text.n, &v, NULL) == 0;
    buf_done(&text);
    return valid ? v : NULL;
}

/* Before the first order the cluster is not known. */
static void record_load(struct vale_sync *s)
{
    struct value *v = record_read(s), *owner = record_owner(s);
    vale_layout_done(&s->recorded);
    if (v && (s->order.number == 0 || value_equal(value_get(v, "owner"), owner)))
        vale_layout_from_value(value_get(v, "items"), &s->recorded);
    value_free(owner);
    value_free(v);
}

void vale_sync_inherited(const struct vale_sync *s, struct vale_order *ret)
{
    struct value *v = record_read(s);
    const char *owner = value_get_text(v, "owner"), *space = owner ? strchr(owner, ' ') : NULL;
    *ret = (struct vale_order){0};
    if (space && strcmp(space + 1, s->opt.boot) == 0 &&
        hex_decode(what("%.*s", (int)(space - owner), owner), ret->cluster.b, ID_BYTES) >= 0)
        vale_layout_from_value(value_get(v, "items"), &ret->layout);
    value_free(v);
}

/* A full disk does not keep guests from their network: the write is retried. Nor does a hung one:
 * the record is valid for one boot, so it is not synced. */
static void record_save(struct vale_sync *s)
{
    s->unsaved = false;
    if (s->recorded.n == 0) {
        unlink(s->opt.record);
        return;
    }
    struct buf text = BUF_INIT;
    struct value *v = value_map();
    value_set(v, "owner", record_owner(s));
    value_set(v, "items", vale_layout_to_value(&s->recorded));
    value_to_json(v, 0, &text);
    s->unsaved = file_write_unsynced(s->opt.record, text.p, text.n, 0600, NULL) < 0;
    value_free(v);
    buf_done(&text);
}

static void record_renew(struct vale_sync *s)
{
    struct vale_layout all = {0};
    for (size_t i = 0; i < s->order.layout.n; i++) {
        const struct vale_item *x = &s->order.layout.v[i];
        x = x->keep ? vale_layout_find(&s->recorded, x) : x;
        if (x)
            vale_layout_put(&all, x);
    }
    for (size_t i = 0; i < s->leftover.n; i++)
        vale_layout_put(&all, &s->leftover.v[i]);
    s->unsaved |= !vale_layout_equal(&all, &s->recorded);
    vale_layout_done(&s->recorded);
    s->recorded = all;
    if (s->unsaved)
        record_save(s);
}

/* --- a pass --- */

void vale_sync_order(struct vale_sync *s, struct vale_order *order)
{
    bool same_cluster = s->order.number != 0 && ID_EQ(&order->cluster, &s->order.cluster);
    for (size_t i = 0; i < order->layout.n; i++) {
        struct vale_item *x = &order->layout.v[i], *was = vale_layout_find(&s->order.layout, x);
        if (was && vale_item_equal(x, was))
            x->outcome = was->outcome;
    }
    vale_layout_done(&s->order.layout);
    s->order = *order;
    order->layout = (struct vale_layout){0};
    if (!same_cluster)
        record_load(s);
    s->thorough_at = 0;
    s->news = true;
}

static bool uses(const struct vale_sync *s, size_t backend)
{
    const struct vale_layout *both[] = {&s->order.layout, &s->recorded};
    for (size_t k = 0; k < ARRAY_LEN(both); k++)
        for (size_t i = 0; i < both[k]->n; i++)
            if (both[k]->v[i].netmap == backend)
                return true;
    return false;
}

static void look(struct vale_sync *s)
{
    for (size_t i = 0; i < BACKENDS; i++) {
        struct vale_backend *b = &s->backends[i];
        bool was_absent = b->fd < 0;
        if (uses(s, i))
            b->ops->look(b);
        else
            backend_close(b);
        if (was_absent && b->fd >= 0)
            s->thorough_at = 0;
    }
}

static void remove_unwanted(struct vale_sync *s)
{
    size_t were_left = s->leftover.n;
    bool removed = false;
    vale_layout_done(&s->leftover);
    for (size_t i = s->recorded.n; i-- > 0;) {
        struct vale_item *x = &s->recorded.v[i];
        struct vale_backend *b = &s->backends[x->netmap];
        if (vale_item_stays(x, &s->order.layout))
            continue;
        const struct vale_item *is = vale_layout_find(&b->present, x);
        enum vale_port_state state = is ? is->outcome.state : VALE_WAITING;
        s->news |= x->outcome.state != state;
        x->outcome.state = state;
        if (s->order.look_only || b->ops->remove(b, x, &s->order.layout, &x->outcome.error) < 0)
            vale_layout_put(&s->leftover, x);
        else
            removed = true;
    }
    s->news |= were_left != s->leftover.n;
    if (!s->order.look_only)
        record_renew(s);
    if (removed)
        look(s);
}

static void set_outcome(struct vale_sync *s, struct vale_item *x, bool made, const struct err *e)
{
    struct vale_outcome *o = &x->outcome;
    s->news |= o->made != made || strcmp(o->error.what, e->what) != 0 ||
               strcmp(o->error.why, e->why) != 0;
    o->made = made;
    o->was_made |= made;
    o->error = *e;
}

static void take_present(struct vale_sync *s, struct vale_item *x)
{
    static const struct vale_outcome plain;
    const struct vale_item *is = vale_layout_find(&s->backends[x->netmap].present, x);
    const struct vale_outcome *seen = is ? &is->outcome : &plain;
    s->news |= x->outcome.state != seen->state || x->outcome.pid != seen->pid ||
               strcmp(x->outcome.refused, seen->refused) != 0 ||
               x->outcome.dirty_logging != seen->dirty_logging ||
               strcmp(x->outcome.warning, seen->warning) != 0;
    memcpy(x->outcome.warning, seen->warning, VALE_REASON);
    x->outcome.stuck = seen->stuck;
    x->outcome.dirty_logging = seen->dirty_logging;
    memcpy(x->outcome.refused, seen->refused, VALE_REASON);
    x->outcome.state = seen->state;
    x->outcome.slot = seen->slot;
    x->outcome.pid = seen->pid;
    set_outcome(s, x, true, &seen->error);
}

/* Returns whether the back end was changed. */
static bool sync_item(struct vale_sync *s, struct vale_item *x, bool thorough)
{
    struct vale_backend *b = &s->backends[x->netmap];
    const struct vale_item *in_the_way = vale_layout_find(&s->leftover, x);
    struct err e = {0};
    if (!thorough && !x->outcome.made)
        return false;
    if (b->ops->has(b, x, thorough)) {
        take_present(s, x);
        return false;
    }
    bool may = !x->keep && !s->order.look_only && !in_the_way;
    bool made = may && b->ops->make(b, x, &e) == 0;
    x->outcome.repairs += made && x->outcome.was_made;
    set_outcome(s, x, made, in_the_way ? &in_the_way->outcome.error : &e);
    s->news |= made;
    return made;
}

bool vale_sync_pass(struct vale_sync *s, time_ms now, struct vale_report *ret)
{
    struct vale_layout *wanted = &s->order.layout;
    vale_netmap_release(&s->recorded);
    if (s->order.number == 0) /* kard is still restoring the kernel, which may delete interfaces */
        return false;
    look(s);
    bool thorough = now >= s->thorough_at, changed = false;
    if (thorough) {
        s->thorough_at = now + THOROUGH_MS;
        remove_unwanted(s);
    }
    for (size_t i = 0; i < wanted->n; i++)
        changed |= sync_item(s, &wanted->v[i], thorough);
    if (changed)
        look(s);
    for (size_t i = 0; changed && i < wanted->n; i++)
        sync_item(s, &wanted->v[i], false);
    vale_meter_sample(s->meter, wanted, clock_monotonic());
    if (!s->news)
        return false;
    s->news = false;
    *ret = (struct vale_report){.number = s->order.number};
    vale_layout_copy(&ret->layout, wanted);
    vale_layout_copy(&ret->leftover, &s->leftover);
    return true;
}

int vale_sync_wait(const struct vale_sync *s, int *ret_fd)
{
    *ret_fd = s->backends[EMBEDDED].fd;
    if (s->order.layout.n == 0 && s->recorded.n == 0)
        return -1;
    return s->thorough_at == 0 || (*ret_fd < 0 && uses(s, EMBEDDED)) ? RECONNECT_MS : LOOK_MS;
}
