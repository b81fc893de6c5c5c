/* published_state.c: composes this node's published status.
 *
 * {version, level, converged, counts: {active: 3, …}, objects: [[id, state, since, reason?]…],
 * more, …}, and the member `publish` of each component. It has no counters or rates, so that it
 * changes only when something has happened. Unhealthy objects come first; those that do not fit are
 * counted in `more`, and requested from the node itself. */
#include "agent/status/published_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/cluster/quorum.h"
#include "agent/converge/management.h"
#include "agent/peers/protocol.h"
#include "agent/state.h"
#include "agent/status/published_objects.h"
#include "api/method.h"
#include "base/mem.h"
#include "gossip/bindings/bindings.h"
#include "intent/ledger/vni_report.h"
#include "schema/pack.h"

struct publisher {
    time_ms at;      /* when it is composed again; TIME_NEVER: it is current */
    struct buf said; /* the last published status */
    struct published objects;
    bool keeps_up;       /* as published */
    uint64_t bindings;   /* bindings_counter, as published */
    time_ms bindings_at; /* when a new counter may be published next */
};

static void agent_fact_init(struct agent *a)
{
    a->publisher->at = TIME_NEVER;
}

enum { BINDINGS_FACT_MS = 1000 }; /* their version only repairs lost pushes */

enum {
    OBJECTS_BYTES_MAX = 25024, /* leaves room for the usual other members */
    COUNTS_BYTES = 256,        /* of `counts`, `more` and the headers */
};

/* Versions before 0.4 read this, `confirms` and `pauses` instead of `level`. */
static struct value *kinds_known(void)
{
    struct value *list = value_list();
    for (int k = 0; k < KIND_COUNT; k++)
        if (schema_kinds[k].since.level > LEVEL_0_1)
            value_add(list, value_text(schema_kinds[k].name));
    return list;
}

static struct value *counts_value(const int64_t counts[OBJ_STATES])
{
    struct value *v = value_map();
    for (int s = 0; s < OBJ_STATES; s++)
        if (counts[s])
            value_set_int(v, object_state_text((enum object_state)s), counts[s]);
    return v;
}

/* NULL: this node has had no overlay with bindings. */
static struct value *bindings_value(const struct agent *a)
{
    char text[2 * BINDINGS_VERSION_BYTES_MAX + 1];
    struct buf b = BUF_INIT;
    bindings_version(gossip_bindings(a->gossip), &b);
    struct value *v = b.n ? value_text(hex_encode(b.p, b.n, text)) : NULL;
    buf_done(&b);
    return v;
}

/* When the version of the bindings is to be published; TIME_NEVER: it is, or will be. */
static time_ms bindings_due(const struct agent *a)
{
    bool news = a->gossip && bindings_counter(gossip_bindings(a->gossip)) != a->publisher->bindings;
    return news ? a->publisher->bindings_at : TIME_NEVER;
}

/* Appends the members whose keys sort before "objects", or after it, without the header of their
 * map. That is one byte, or three from 16 members on. */
static void members_write(const struct value *all, bool before, struct buf *ret)
{
    struct value *part = value_map();
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < all->n; i++)
        if ((strcmp(all->keys[i], "objects") < 0) == before)
            value_append(part, all->keys[i], value_clone(all->v[i]));
    value_to_msgpack(part, &b);
    size_t head = part->n < 16 ? 1 : 3;
    buf_add(ret, b.p + head, b.n - head);
    buf_done(&b);
    value_free(part);
}

static struct value *members_value(struct agent *a)
{
    struct value *v = value_map();
    value_set(v, "bindings", bindings_value(a));
    value_set_bool(v, "confirms", true); /* it rolls unconfirmed changes back */
    value_set_bool(v, "converged", agent_is_converged(a));
    value_set_bool(v, "keeps_up", a->publisher->keeps_up);
    value_set(v, "kinds", kinds_known());
    value_set(v, "ledger", quorum_fact(a));
    value_set_int(v, "level", LEVEL_CURRENT);
    value_set_text(v, "management", management_moved(a));
    value_set(v, "mtu", management_mtu_fact(a));
    value_set_bool(v, "pauses", true); /* it supports paused_until */
    value_set_text(v, "version", a->opt.version);
    FOR_COMPONENTS (a, c, publish.key)
        value_set(v, c->publish.key, c->publish.value(a));
    return v;
}

static size_t room_beside(const struct value *members)
{
    struct buf b = BUF_INIT;
    value_to_msgpack(members, &b);
    size_t used = b.n + COUNTS_BYTES, room = used < GOSSIP_FACT_MAX ? GOSSIP_FACT_MAX - used : 0;
    buf_done(&b);
    return room < OBJECTS_BYTES_MAX ? room : OBJECTS_BYTES_MAX;
}

/* One map with sorted keys. The objects are cached in their encoded form. */
static void status_write(struct agent *a, struct buf *ret)
{
    struct published *p = &a->publisher->objects;
    struct value *v = members_value(a);
    published_compose(a, p, room_beside(v));
    value_set(v, "counts", counts_value(p->counts));
    if (p->more)
        value_set_int(v, "more", p->more);
    pack_map(ret, v->n + 1);
    members_write(v, true, ret);
    pack_text(ret, "objects");
    pack_array(ret, p->n);
    buf_add(ret, p->bytes.p, p->bytes.n);
    members_write(v, false, ret);
    value_free(v);
}

void status_changed(struct agent *a, const object_id *id)
{
    if (id)
        published_moved(&a->publisher->objects, id);
    else
        published_forget(&a->publisher->objects);
    status_publish(a);
}

/* A single node publishes nothing; the first join changes the intent, which calls this again. A
 * status that was published earlier is kept current, since a joining node receives it at once. */
void status_publish(struct agent *a)
{
    if (a->gossip && a->publisher->at == TIME_NEVER &&
        (a->publisher->said.n || members_count(a->members) > 1))
        a->publisher->at = agent_now(a) + FACT_COALESCE_MS;
}

static bool agent_fact_work(struct agent *a)
{
    bool keeps_up = a->gossip && gossip_keeps_up(a->gossip, agent_now(a));
    if (keeps_up != a->publisher->keeps_up)
        status_publish(a);
    if (bindings_due(a) <= agent_now(a)) {
        a->publisher->bindings = bindings_counter(gossip_bindings(a->gossip));
        a->publisher->bindings_at = agent_now(a) + BINDINGS_FACT_MS;
        status_publish(a);
    }
    if (a->publisher->at > agent_now(a))
        return false;
    a->publisher->keeps_up = keeps_up;
    a->publisher->at = TIME_NEVER;
    if (!a->gossip)
        return true;
    struct buf b = BUF_INIT;
    status_write(a, &b);
    bool same = b.n == a->publisher->said.n && memcmp(b.p, a->publisher->said.p, b.n) == 0;
    buf_done(&a->publisher->said);
    a->publisher->said = b;
    if (!same)
        agent_gossip_event(
            a, &(struct gossip_event){.type = GE_FACT, .bytes = b.p, .bytes_n = b.n});
    return true;
}

static time_ms agent_fact_deadline(const struct agent *a)
{
    return bindings_due(a) < a->publisher->at ? bindings_due(a) : a->publisher->at;
}

static void agent_fact_done(struct agent *a)
{
    published_done(&a->publisher->objects);
    buf_done(&a->publisher->said);
}

/* A node's name and labels decide which objects are on it. */
static void on_change(struct agent *a, const struct delta *d)
{
    for (size_t i = 0; i < d->objects_n; i++) {
        const struct changed_object *x = &d->objects[i];
        if (x->here)
            status_changed(a, schema_kinds[x->kind].is_managed ? NULL : &x->id);
    }
    if (d->all)
        status_changed(a, NULL);
    else if (d->input == INPUT_IDLE)
        status_publish(a);
}

const struct component publisher_component = {
    .state_bytes = sizeof(struct publisher),
    .init = agent_fact_init,
    .done = agent_fact_done,
    .runs = RUNS_ALWAYS,
    .work = agent_fact_work,
    .deadline = agent_fact_deadline,
    .inputs = INPUT_CONFIG | INPUT_GOSSIP | INPUT_OBJECT_STATE | INPUT_IDLE,
    .changed = on_change,
};
