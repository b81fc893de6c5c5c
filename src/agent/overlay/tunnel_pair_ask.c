/* tunnel_pair_ask.c: client and server of the handshake between tunnel endpoints.
 *
 *   overlay.hold {objects: [id]}  ──►  {objects: [{object, holds, reason?}]}, in the same order
 *
 * At most one request per peer is in flight, for all of its due tunnels. A refusal with the code
 * `busy` means "not yet": that peer sends its own request as soon as it is ready. */
#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/overlay/tunnel_pair.h"
#include "agent/peers/call.h"

#include <stdlib.h>
#include <string.h>

#include "agent/requests/reply.h"
#include "agent/status/object_state.h"
#include "api/method.h"
#include "base/mem.h"
#include "base/point.h"
#include "rules/admission.h"

struct tunnel_pair_ask {
    struct agent *agent;
    node_id peer;
    struct agent_task *task; /* NULL: no request is in flight */
    object_id *v;            /* the tunnels in the request */
    size_t n, cap;
};

/* --- client ----------------------------------------------------------------------------------- */

static struct tunnel_pair_ask *ask_of(const struct agent *a, const node_id *peer)
{
    return map_get(&a->tunnel_pairs->peers, peer->b, sizeof(peer->b));
}

bool tunnel_pair_is_asked(const struct agent *a, const node_id *peer)
{
    const struct tunnel_pair_ask *q = ask_of(a, peer);
    return q && q->task;
}

static void ask_over(struct tunnel_pair_ask *q)
{
    q->task = NULL;
    q->n = 0;
    if (q->agent->tunnel_pairs->at > agent_now(q->agent))
        q->agent->tunnel_pairs->at = agent_now(q->agent); /* more requests may be due */
}

/* NULL: the tunnel's state has changed since the request. */
static struct tunnel_pair *still_ready(const struct tunnel_pair_ask *q, const object_id *id)
{
    struct tunnel_pair *h = tunnel_pair_find(q->agent, id);
    return h && h->ready && !h->held && ID_EQ(&h->peer, &q->peer) ? h : NULL;
}

/* Whether row i confirms the tunnel. A missing or mismatched row means "not yet". */
static bool row_matches(const struct value *rows, size_t i, const object_id *id, struct err *ret)
{
    const struct value *row = value_is(rows, VALUE_LIST) && i < rows->n ? rows->v[i] : NULL;
    const char *object = value_get_text(row, "object");
    bool about = object && strcmp(object, ID_TEXT(id)) == 0;
    const struct value *reason = about ? value_get(row, "reason") : NULL;
    if (reason)
        err_from_value(reason, ret);
    else
        err_set(ret, ERR_BUSY, what("the remote endpoint is not ready yet"), NULL, NULL);
    return about && value_get_bool(row, "holds", false);
}

static void ask_done(void *ctx, struct value *result)
{
    struct tunnel_pair_ask *q = ctx;
    const struct value *rows = value_get(result, "objects");
    size_t held = 0;
    for (size_t i = 0; i < q->n; i++) {
        struct tunnel_pair *h = still_ready(q, &q->v[i]);
        struct err no;
        if (!h)
            continue;
        if (row_matches(rows, i, &q->v[i], &no))
            q->v[held++] = q->v[i];
        else
            tunnel_pair_again(q->agent, h, no.code == ERR_BUSY ? NULL : &no, true);
    }
    if (held)
        tunnel_pair_record(q->agent, &q->peer, q->v, held);
    value_free(result);
    ask_over(q);
}

static void ask_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct tunnel_pair_ask *q = ctx;
    (void)warnings;
    q->task = NULL;
    if (q->agent->closing)
        return;
    for (size_t i = 0; i < q->n; i++) {
        struct tunnel_pair *h = still_ready(q, &q->v[i]);
        if (h)
            tunnel_pair_again(q->agent, h, errs->v[0].code == ERR_BUSY ? NULL : &errs->v[0], false);
    }
    ask_over(q);
}

static void ask_send(struct tunnel_pair_ask *q)
{
    struct value *params = value_map(), *objects = value_list();
    for (size_t i = 0; i < q->n; i++)
        value_add(objects, value_text(ID_TEXT(&q->v[i])));
    value_set(params, "objects", objects);
    q->task = agent_ask(q->agent, members_name(q->agent->members, &q->peer), "overlay.hold", params,
        &(struct agent_sink){.ctx = q, .event = sink_skips, .done = ask_done, .fail = ask_fail});
    value_free(params);
    POINT("hold-asked");
}

/* Adds the tunnel to the next request to its peer, if one can be sent now. */
static void ask_about(struct agent *a, const struct tunnel_pair *h)
{
    const struct cluster_member *m = members_find(a->members, &h->peer);
    struct tunnel_pair_ask *q = ask_of(a, &h->peer);
    if (!member_is_reached(m))
        return;
    if (!q) {
        q = MEM_NEW(struct tunnel_pair_ask);
        q->agent = a;
        q->peer = h->peer;
        map_set(&a->tunnel_pairs->peers, q->peer.b, sizeof(q->peer.b), q);
    }
    if (!q->task && q->n < TUNNEL_PAIR_ASK_MAX)
        VEC_PUSH(q, h->object);
}

void tunnel_pair_ask(struct agent *a)
{
    void *p;
    for (size_t i = 0; map_each(&a->tunnel_pairs->by_object, &i, NULL, NULL, &p);) {
        const struct tunnel_pair *h = p;
        if (h->ready && !h->held && h->at <= agent_now(a))
            ask_about(a, h);
    }
    for (size_t i = 0; map_each(&a->tunnel_pairs->peers, &i, NULL, NULL, &p);) {
        struct tunnel_pair_ask *q = p;
        if (!q->task && q->n > 0)
            ask_send(q);
    }
}

static void ask_free(void *p)
{
    struct tunnel_pair_ask *q = p;
    if (q->task)
        deferred_reply_forget((struct deferred_reply *)q->task);
    free(q->v);
    free(q);
}

void tunnel_pair_asks_done(struct agent *a)
{
    map_done_with(&a->tunnel_pairs->peers, ask_free);
}

/* --- server ----------------------------------------------------------------------------------- */

enum answer { ANSWER_NO, ANSWER_YES, ANSWER_RECORDED };

static enum answer say_not_yet(const struct agent *a, struct err *ret)
{
    err_set(ret, ERR_BUSY, what("the endpoint on %s is not ready yet", a->node), NULL, NULL);
    return ANSWER_NO;
}

/* Whether the local endpoint needs nothing but the caller's; otherwise sets ret_reason. */
static enum answer judge(
    struct agent *a, const node_id *from, const object_id *id, struct err *ret_reason)
{
    /* An overlay whose creation was rolled back is answered with that reason. */
    const struct intent *in = intent_get(a->intent, id) ? a->intent : intent_in_effect(a);
    const struct object *o = intent_get(in, id);
    const struct entry *entry = o ? intent_entry(in, id) : NULL;
    const struct tunnel_pair *h = tunnel_pair_find(a, id);
    const struct verdict *v = admission_verdict(a->verdicts, id);
    struct object_status s = {0};
    char title[OBJECT_TITLE];
    node_id peer;
    if (!entry || entry_status(entry) != CHANGE_COMMITTED || a->removed || a->join.leaving)
        return say_not_yet(a, ret_reason);
    if (!tunnel_pair_peer_of(a, o, &peer) || !ID_EQ(&peer, from)) {
        err_set(ret_reason, ERR_OVERLAY_ENDS,
            what("%s does not connect %s and %s", object_title(o, title),
                members_name(a->members, from), a->node),
            why("%s has other endpoints for this overlay", a->node), NULL);
        return ANSWER_NO;
    }
    bool admitted = !v || v->type == VERDICT_ADMITTED, ours = h && ID_EQ(&h->peer, from);
    if (admitted && ours && h->held)
        return ANSWER_RECORDED;
    if (agent_paused(a)) { /* a paused node would not create its endpoint */
        *ret_reason = *agent_paused(a);
        return ANSWER_NO;
    }
    if (admitted && ours && h->ready)
        return ANSWER_YES;
    object_status(a, o, &s);
    if (converge_render_is_due(a) || !s.reason.what[0] || !object_state_is_settled(s.state))
        return say_not_yet(a, ret_reason);
    *ret_reason = s.reason;
    return ANSWER_NO;
}

static void add_row(struct value *rows, const object_id *id, enum answer is, const struct err *no)
{
    struct value *row = value_map();
    value_set_text(row, "object", ID_TEXT(id));
    value_set_bool(row, "holds", is != ANSWER_NO);
    if (is == ANSWER_NO)
        value_set(row, "reason", err_to_value(no));
    value_add(rows, row);
}

static int ids_read(const struct value *objects, object_id *ret, struct err *e)
{
    for (size_t i = 0; i < objects->n; i++) {
        const struct value *x = objects->v[i];
        if (value_is(x, VALUE_TEXT) && hex_decode(x->s, ret[i].b, sizeof(ret[i].b)) == 0)
            continue;
        int r = err_set(e, ERR_SYNTAX, what("invalid object ID"),
            why("an object ID has %d hexadecimal digits", 2 * ID_BYTES), NULL);
        err_at(e, "/objects/%zu", i);
        return r;
    }
    return 0;
}

static void answer(struct agent *a, const node_id *from, const object_id *ids, size_t n,
    const struct agent_sink *sink)
{
    struct value *v = value_map(), *rows = value_list();
    object_id *record = mem_alloc(n * sizeof(*record));
    size_t record_n = 0;
    for (size_t i = 0; i < n; i++) {
        struct err no = {0};
        enum answer is = judge(a, from, &ids[i], &no);
        if (is == ANSWER_YES)
            record[record_n++] = ids[i];
        add_row(rows, &ids[i], is, &no);
    }
    value_set(v, "objects", rows);
    if (record_n)
        tunnel_pair_record(a, from, record, record_n);
    sink->done(sink->ctx, v);
    free(record);
}

struct agent_task *agent_overlay_hold(
    void *ctx, const node_id *from, const struct value *objects, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct err e = {0};
    object_id *ids = mem_alloc(objects->n * sizeof(*ids));
    POINT("hold-heard");
    if (ids_read(objects, ids, &e) < 0)
        sink_fail(sink, &e);
    else
        answer(a, from, ids, objects->n, sink);
    free(ids);
    return NULL;
}
