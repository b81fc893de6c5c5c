/* tunnel_pair.c: the handshake state of this node's point-to-point tunnels.
 *
 * Owns the table, its records in the store (META "held/<object id>") and the render gate. Fails
 * closed: a tunnel is created only if the table has it as `held`. A record is valid for one peer: a
 * node that rejoins with another key needs a new handshake. */
#include "agent/overlay/tunnel_pair.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/confirmation.h"
#include "agent/cluster/members.h"
#include "agent/cluster/record.h"
#include "agent/converge/converge.h"
#include "agent/requests/reply.h"
#include "agent/rollback/baseline.h"
#include "base/mem.h"
#include "base/point.h"
#include "intent/kinds/ends.h"
#include "schema/action.h"

static const char PREFIX[] = "held/";
enum { KEY_TEXT = sizeof(PREFIX) + 2 * ID_BYTES };

struct tunnel_pair_commit {
    struct agent *agent;
    struct tunnel_pair_commit *next, **link;
    node_id peer;
    object_id *v;
    size_t n;
};

/* --- the table -------------------------------------------------------------------------------- */

static void tunnel_pair_init(struct agent *a)
{
    a->tunnel_pairs->at = TIME_NEVER;
}

struct tunnel_pair *tunnel_pair_find(const struct agent *a, const object_id *id)
{
    return map_get(&a->tunnel_pairs->by_object, id->b, sizeof(id->b));
}

static struct tunnel_pair *tunnel_pair_add(
    struct agent *a, const object_id *id, const node_id *peer)
{
    struct tunnel_pair *h = MEM_NEW(struct tunnel_pair);
    *h = (struct tunnel_pair){
        .object = *id, .peer = *peer, .at = TIME_NEVER, .pause = TUNNEL_PAIR_AGAIN_MS_MIN};
    map_set(&a->tunnel_pairs->by_object, id->b, sizeof(id->b), h);
    return h;
}

static void tunnel_pair_free(void *p)
{
    struct tunnel_pair *h = p;
    free(h->reason);
    free(h);
}

static void tunnel_pair_say(struct tunnel_pair *h, const struct err *reason)
{
    struct err *kept = reason ? mem_dup(reason, sizeof(*reason)) : NULL;
    free(h->reason);
    h->reason = kept;
}

static void wake(struct agent *a, time_ms at)
{
    if (at < a->tunnel_pairs->at)
        a->tunnel_pairs->at = at;
}

bool tunnel_pair_peer_of(const struct agent *a, const struct object *overlay, node_id *ret_peer)
{
    struct ends ends;
    bool found = false;
    if (overlay->kind != KIND_OVERLAY)
        return false;
    ends_of(a->intent, overlay, &ends);
    const struct end *other = ends_other(&ends, a->node);
    const struct object *node = other ? intent_node(a->intent, other->node) : NULL;
    if (node)
        found = object_node_id(node, ret_peer, NULL);
    ends_done(&ends);
    return found;
}

/* --- the store -------------------------------------------------------------------------------- */

static size_t tunnel_pair_key(const object_id *id, char ret_key[KEY_TEXT])
{
    memcpy(ret_key, PREFIX, sizeof(PREFIX));
    hex_encode(id->b, sizeof(id->b), ret_key + sizeof(PREFIX) - 1);
    return KEY_TEXT - 1;
}

static void on_forgotten(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    if (result < 0 && !a->closing)
        agent_log(a, LOG_WARN, "cannot delete the record of a removed tunnel's remote endpoint: %s",
            e ? e->what : "?");
}

static void forget_record(struct store_batch *b, const object_id *id)
{
    char key[KEY_TEXT];
    size_t n = tunnel_pair_key(id, key);
    store_delete(b, STORE_META, key, n);
}

static bool tunnel_pair_read(void *ctx, const void *key, size_t key_n, const void *bytes, size_t n)
{
    struct agent *a = ctx;
    char text[2 * ID_BYTES + 1] = {0};
    object_id id;
    node_id peer;
    if (key_n != KEY_TEXT - 1 || n != sizeof(peer.b))
        return true;
    memcpy(text, (const char *)key + sizeof(PREFIX) - 1, sizeof(text) - 1);
    memcpy(peer.b, bytes, sizeof(peer.b));
    if (hex_decode(text, id.b, sizeof(id.b)) == 0 && !tunnel_pair_find(a, &id))
        tunnel_pair_add(a, &id, &peer)->held = true;
    return true;
}

static int tunnel_pair_load(struct agent *a, struct err *e)
{
    return a->store->ops->each(
        a->store, STORE_META, PREFIX, sizeof(PREFIX) - 1, tunnel_pair_read, a, e);
}

static void commit_free(struct tunnel_pair_commit *c)
{
    *c->link = c->next;
    if (c->next)
        c->next->link = c->link;
    free(c->v);
    free(c);
}

/* The journal commit failed with the records, so nothing was created: repeat the handshake. */
static void not_recorded(
    struct agent *a, const struct tunnel_pair_commit *c, const struct err *failed)
{
    agent_log(a, LOG_ERROR, "cannot record that the tunnel endpoint on %s is ready: %s",
        members_name(a->members, &c->peer), failed->what);
    for (size_t i = 0; i < c->n; i++) {
        struct tunnel_pair *h = tunnel_pair_find(a, &c->v[i]);
        if (!h || !h->held)
            continue;
        h->held = false;
        h->ready = true;
        tunnel_pair_again(a, h, failed, false);
    }
}

static void on_recorded(void *ctx, int result, const struct err *e)
{
    struct tunnel_pair_commit *c = ctx;
    struct err failed = {0};
    if (result < 0) {
        store_failed(result, e, &failed);
        not_recorded(c->agent, c, &failed);
    } else {
        POINT("hold-recorded");
    }
    commit_free(c);
}

void tunnel_pair_record(struct agent *a, const node_id *peer, const object_id *v, size_t n)
{
    struct tunnel_pair_commit *c = MEM_NEW(struct tunnel_pair_commit);
    struct store_batch b = {.lingers = true};
    *c = (struct tunnel_pair_commit){.agent = a, .peer = *peer, .n = n};
    c->v = mem_dup(v, n * sizeof(*v));
    c->next = a->tunnel_pairs->commits;
    c->link = &a->tunnel_pairs->commits;
    if (c->next)
        c->next->link = &c->next;
    a->tunnel_pairs->commits = c;
    for (size_t i = 0; i < n; i++) {
        char key[KEY_TEXT];
        struct tunnel_pair *h = tunnel_pair_find(a, &v[i]);
        h->held = true;
        h->waits = false;
        h->at = TIME_NEVER;
        tunnel_pair_say(h, NULL);
        tunnel_pair_key(&v[i], key);
        meta_put(&b, key, peer->b, sizeof(peer->b));
        converge_refresh(a, &v[i], FULL_TUNNEL_PEER);
    }
    POINT("hold-recording");
    a->store->ops->commit(a->store, &b, on_recorded, c);
}

/* The store is closed or idle. Unfinished commits are lost, as after a power cut. */
static void tunnel_pair_done(struct agent *a)
{
    while (a->tunnel_pairs->commits)
        commit_free(a->tunnel_pairs->commits);
    tunnel_pair_asks_done(a);
    map_done_with(&a->tunnel_pairs->by_object, tunnel_pair_free);
}

/* --- inputs and work -------------------------------------------------------------------------- */

static void now_ready(struct agent *a, struct tunnel_pair *h, const node_id *peer)
{
    h->peer = *peer;
    h->ready = true;
    h->held = h->waits = false;
    h->since = h->at = agent_now(a);
    h->pause = TUNNEL_PAIR_AGAIN_MS_MIN;
    tunnel_pair_say(h, NULL);
    wake(a, h->at);
}

/* Updates `ready` after a render. */
static void tunnel_pair_rendered(struct agent *a, const struct render_notes *notes)
{
    struct map ready = MAP_INIT; /* set of object ids */
    void *p;
    for (size_t i = 0; i < notes->n; i++)
        if (notes->v[i].pair)
            map_set(&ready, notes->v[i].object.b, ID_BYTES, a);
    for (size_t i = 0; map_each(&a->tunnel_pairs->by_object, &i, NULL, NULL, &p);) {
        struct tunnel_pair *h = p;
        h->ready &= map_get(&ready, h->object.b, ID_BYTES) != NULL;
    }
    map_done(&ready);
    for (size_t i = 0; i < notes->n; i++) {
        const object_id *id = &notes->v[i].object;
        const struct object *o = notes->v[i].pair ? intent_get(intent_in_effect(a), id) : NULL;
        struct tunnel_pair *h = tunnel_pair_find(a, id);
        node_id peer;
        if (!o || !tunnel_pair_peer_of(a, o, &peer) || (h && h->ready && ID_EQ(&h->peer, &peer)))
            continue;
        now_ready(a, h ? h : tunnel_pair_add(a, id, &peer), &peer);
    }
}

/* Drops the state and the records of deleted tunnels. */
static void tunnel_pair_changed(struct agent *a)
{
    struct store_batch gone = {0};
    void *p;
    for (size_t i = 0; map_each(&a->tunnel_pairs->by_object, &i, NULL, NULL, &p);) {
        struct tunnel_pair *h = p;
        if (baseline_object(a, a->intent, &h->object) ||
            baseline_object(a, intent_in_effect(a), &h->object))
            continue;
        if (h->held && (confirmation_waiting(a) || confirmations_defer_rendering(a)))
            continue; /* the deletion may be rolled back while the peer is unreachable */
        if (h->held)
            forget_record(&gone, &h->object);
        object_id id = h->object;
        map_remove(&a->tunnel_pairs->by_object, id.b, sizeof(id.b));
        tunnel_pair_free(h);
    }
    if (gone.n)
        a->store->ops->commit(a->store, &gone, on_forgotten, a);
}

/* A member became reachable or unreachable. */
static void tunnel_pair_member(struct agent *a, const node_id *id)
{
    bool reached = member_is_reached(members_find(a->members, id));
    void *p;
    for (size_t i = 0; map_each(&a->tunnel_pairs->by_object, &i, NULL, NULL, &p);) {
        struct tunnel_pair *h = p;
        if (h->held || !h->ready || !ID_EQ(&h->peer, id))
            continue;
        if (reached)
            now_ready(a, h, id);
        converge_refresh(a, &h->object, FULL_TUNNEL_PEER);
    }
}

void tunnel_pair_again(struct agent *a, struct tunnel_pair *h, const struct err *why_not, bool said)
{
    bool same = why_not && h->waits && h->reason && strcmp(h->reason->what, why_not->what) == 0;
    h->at = agent_now(a) + h->pause;
    h->pause = 2 * h->pause < TUNNEL_PAIR_AGAIN_MS_MAX ? 2 * h->pause : TUNNEL_PAIR_AGAIN_MS_MAX;
    wake(a, h->at);
    if (!why_not || same)
        return; /* no new reason to report */
    h->waits = true;
    h->said = said;
    tunnel_pair_say(h, why_not);
    converge_refresh(a, &h->object, FULL_TUNNEL_PEER);
}

/* The time of the next request, or the end of the grace period in `applying`. */
static time_ms tunnel_pair_due(struct agent *a, struct tunnel_pair *h)
{
    time_ms patience = h->since + TUNNEL_PAIR_GRACE_MS;
    if (h->held || !h->ready || !member_is_reached(members_find(a->members, &h->peer)))
        return TIME_NEVER;
    time_ms at = tunnel_pair_is_asked(a, &h->peer) ? TIME_NEVER : h->at; /* see ask_over */
    if (!h->waits && patience > agent_now(a))
        return patience < at ? patience : at;
    if (!h->waits)
        converge_refresh(a, &h->object, FULL_TUNNEL_PEER);
    h->waits = true;
    return at;
}

static bool tunnel_pair_work(struct agent *a)
{
    void *p;
    if (a->tunnel_pairs->at > agent_now(a))
        return false;
    a->tunnel_pairs->at = TIME_NEVER;
    if (a->join.leaving || !a->gossip) {
        a->tunnel_pairs->at = agent_now(a) + TUNNEL_PAIR_AGAIN_MS_MAX;
        return false;
    }
    tunnel_pair_ask(a);
    for (size_t i = 0; map_each(&a->tunnel_pairs->by_object, &i, NULL, NULL, &p);)
        wake(a, tunnel_pair_due(a, p));
    return true;
}

static time_ms tunnel_pair_deadline(const struct agent *a)
{
    return a->tunnel_pairs->at;
}

static enum render_pair gate_pair(
    void *ctx, const struct object *o, const char *node, struct err *ret_reason)
{
    return tunnel_pair_of(ctx, o, node, ret_reason);
}

/* A draft renders a new tunnel as confirmed: it is validated separately, and the handshake follows
 * later. */
static enum render_pair draft_pair(
    void *ctx, const struct object *o, const char *node, struct err *ret_reason)
{
    struct agent *a = ctx;
    return intent_get(a->intent, &o->id) ? tunnel_pair_of(a, o, node, ret_reason) : PAIR_HELD;
}

static void add_gate(struct render_gate *gate, bool draft)
{
    gate->pair = draft ? draft_pair : gate_pair;
}

static bool concerns_tunnels(const struct delta *d)
{
    bool concerns = d->all;
    for (size_t i = 0; i < d->objects_n; i++)
        concerns |= d->objects[i].here && d->objects[i].kind == KIND_OVERLAY;
    return concerns;
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_RENDERED)
        tunnel_pair_rendered(a, d->notes);
    else if (d->input == INPUT_CONFIG && concerns_tunnels(d))
        tunnel_pair_changed(a);
    else if (d->input == INPUT_MEMBER && (d->member->state != MEMBER_SUSPECT || !d->was_reached))
        tunnel_pair_member(a, &d->member->is.id);
}

static bool reports(const struct agent *a, enum condition c)
{
    return c == COND_COMMITTING && a->tunnel_pairs->commits;
}

const struct component tunnel_pairs_component = {
    .state_bytes = sizeof(struct tunnel_pairs),
    .init = tunnel_pair_init,
    .load = tunnel_pair_load,
    .done = tunnel_pair_done,
    .work = tunnel_pair_work,
    .deadline = tunnel_pair_deadline,
    .inputs = INPUT_CONFIG | INPUT_MEMBER | INPUT_RENDERED,
    .changed = on_change,
    .reports = reports,
    .render_gate = add_gate,
};
