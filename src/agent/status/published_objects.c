/* published_objects.c: see status/published_objects.h.
 *
 * An object that is active stays so until reconcile or health says otherwise, and both name it.
 * What is in trouble has its reason in words that may change with other objects: it is looked at
 * each time. */
#include "agent/status/published_objects.h"

#include <stdlib.h>
#include <string.h>

#include "api/method.h"
#include "base/mem.h"
#include "rules/site.h"

enum { CLOCK_SET_MS = 1000 }; /* times are told in seconds */

void published_forget(struct published *p)
{
    p->known = false;
}

static bool has_moved(const struct published *p, const object_id *id)
{
    for (size_t i = 0; i < p->moved_n; i++)
        if (ID_EQ(&p->moved[i], id))
            return true;
    return false;
}

void published_moved(struct published *p, const object_id *id)
{
    if (!p->known || has_moved(p, id))
        return;
    if (p->moved_n == PUBLISHED_MOVED_MAX)
        p->known = false;
    else
        p->moved[p->moved_n++] = *id;
}

void published_done(struct published *p)
{
    free(p->ill.v);
    free(p->active.v);
    buf_done(&p->bytes);
    *p = (struct published){0};
}

/* --- which are in trouble --------------------------------------------------------------------- */

static bool is_ill(struct agent *a, const struct object *o)
{
    struct object_status s;
    object_status(a, o, &s);
    return s.state != OBJ_ACTIVE;
}

static void look_at_all(struct agent *a, struct published *p)
{
    const struct object *o;
    p->ill.n = p->active.n = 0;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));)
        if (!schema_kinds[o->kind].is_managed && is_ill(a, o))
            VEC_PUSH(&p->ill, o->id);
}

static const struct object *object_here(const struct agent *a, const object_id *id)
{
    const struct object *o = intent_get(a->intent, id);
    return o && intent_on_node(a->intent, o, a->node) ? o : NULL;
}

/* In the order of the intent. */
static void ill_insert(struct agent *a, struct published *p, const struct object *o)
{
    size_t at = p->ill.n;
    VEC_PUSH(&p->ill, o->id);
    for (; at > 0; at--) {
        const struct object *before = intent_get(a->intent, &p->ill.v[at - 1]);
        if (before->kind < o->kind ||
            (before->kind == o->kind && site_rank(a->intent, before, o) < 0))
            break;
        p->ill.v[at] = p->ill.v[at - 1];
    }
    p->ill.v[at] = o->id;
}

/* Those that were in trouble and still are, and those that moved and are now. */
static void look_at_some(struct agent *a, struct published *p)
{
    size_t kept = 0;
    for (size_t i = 0; i < p->ill.n; i++) {
        const struct object *o = object_here(a, &p->ill.v[i]);
        if (o && !has_moved(p, &o->id) && is_ill(a, o))
            p->ill.v[kept++] = p->ill.v[i];
    }
    p->ill.n = kept;
    for (size_t i = 0; i < p->moved_n; i++) {
        const struct object *o = object_here(a, &p->moved[i]);
        if (o && is_ill(a, o))
            ill_insert(a, p, o);
    }
}

/* --- writing ---------------------------------------------------------------------------------- */

/* false: it has no room. */
static bool write_entry(
    struct published *p, const struct object *o, const struct object_status *s, size_t room)
{
    struct value *v = value_list();
    size_t before = p->bytes.n;
    time_ms since = s->since_mono == TIME_NEVER ? s->since : s->since_mono + p->ahead;
    value_add(v, value_text(ID_TEXT(&o->id)));
    value_add(v, value_text(object_state_text(s->state)));
    value_add(v, value_int(since / 1000));
    if (s->reason.what[0])
        value_add(v, err_to_short_value(&s->reason));
    value_to_msgpack(v, &p->bytes);
    value_free(v);
    if (p->bytes.n <= room)
        return true;
    p->bytes.n = before;
    return false;
}

static void write_ill(struct agent *a, struct published *p, size_t room)
{
    struct object_status s;
    for (size_t i = 0; i < p->ill.n; i++) {
        const struct object *o = intent_get(a->intent, &p->ill.v[i]);
        object_status(a, o, &s);
        p->counts[s.state]++;
        if (p->more == 0 && write_entry(p, o, &s, room))
            p->n++;
        else
            p->more++;
    }
}

/* What was written of it before; NULL: nothing, or it has moved. Both are in the same order, but
 * for the few that came and went. */
static const struct published_one *written(
    const struct published *was, size_t *cursor, const object_id *id)
{
    enum { GONE_MAX = 8 };
    for (size_t i = *cursor; i < was->active.n && i <= *cursor + GONE_MAX; i++) {
        if (!ID_EQ(&was->active.v[i].id, id))
            continue;
        *cursor = i + 1;
        return has_moved(was, id) ? NULL : &was->active.v[i];
    }
    return NULL;
}

static bool write_active(struct agent *a, struct published *p, const struct published *was,
    size_t *cursor, const struct object *o, size_t room)
{
    const struct published_one *old = written(was, cursor, &o->id);
    struct published_one one = {.id = o->id, .at = p->bytes.n};
    struct object_status s;
    if (old && p->bytes.n + old->n > room)
        return false;
    if (old) {
        buf_add(&p->bytes, was->bytes.p + old->at, old->n);
    } else {
        object_status(a, o, &s);
        if (!write_entry(p, o, &s, room))
            return false;
    }
    one.n = p->bytes.n - one.at;
    VEC_PUSH(&p->active, one);
    p->n++;
    return true;
}

static void write_actives(
    struct agent *a, struct published *p, const struct published *was, size_t room)
{
    const struct object *o;
    size_t all = intent_count_on(a->intent, a->node, -1) - p->ill.n, ill = 0, cursor = 0;
    bool full = p->more > 0;
    p->counts[OBJ_ACTIVE] = (int64_t)all;
    for (size_t i = 0;
         !full && p->active.n < all && (o = intent_each_on(a->intent, a->node, -1, &i));) {
        if (schema_kinds[o->kind].is_managed)
            continue;
        if (ill < p->ill.n && ID_EQ(&p->ill.v[ill], &o->id))
            ill++;
        else
            full = !write_active(a, p, was, &cursor, o, room);
    }
    p->more += (int64_t)(all - p->active.n);
}

void published_compose(struct agent *a, struct published *p, size_t room)
{
    time_ms ahead = agent_wall(a) - agent_now(a);
    if (ahead - p->ahead > CLOCK_SET_MS || p->ahead - ahead > CLOCK_SET_MS) {
        p->ahead = ahead;
        p->known = false;
    }
    if (p->known)
        look_at_some(a, p);
    else
        look_at_all(a, p);
    struct published was = *p;
    p->bytes = BUF_INIT;
    memset(&p->active, 0, sizeof(p->active));
    memset(p->counts, 0, sizeof(p->counts));
    p->n = 0;
    p->more = 0;
    write_ill(a, p, room);
    write_actives(a, p, &was, room);
    p->known = true;
    p->moved_n = 0;
    free(was.active.v);
    buf_done(&was.bytes);
}
