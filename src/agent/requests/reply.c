/* reply.c: exactly one reply to each asynchronous request.
 *
 * If the client disconnects, the operation continues and its reply is discarded. */
#include "agent/requests/reply.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

struct deferred_reply {
    struct agent_task task; /* must be first */
    struct agent *agent;
    char name[NODE_NAME_MAX + 1];
    bool committing; /* the commit's callback completes it */
    struct value *result;
    void (*then)(struct agent *a, void *ctx);
    void *then_ctx;
};

struct deferred_replies {
    struct deferred_reply **v;
    size_t n, cap;
};

struct agent_task *sink_fail(const struct agent_sink *sink, const struct err *e)
{
    struct err one = *e;
    sink->fail(sink->ctx, &(struct errs){.v = &one, .n = 1, .cap = 1}, NULL);
    return NULL;
}

bool sink_skips(void *ctx, struct value *event)
{
    (void)ctx;
    value_free(event);
    return true;
}

static void discard_result(void *ctx, struct value *result)
{
    (void)ctx;
    value_free(result);
}

static void discard_errors(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    (void)ctx, (void)errs, (void)warnings;
}

const struct agent_sink sink_discards = {NULL, sink_skips, discard_result, discard_errors};

void store_failed(int result, const struct err *e, struct err *ret)
{
    if (e)
        *ret = *e;
    else
        err_set(ret, (enum err_code) - result, what("the database write failed"), NULL, NULL);
}

struct deferred_reply *deferred_reply_new(struct agent *a, const struct agent_sink *sink)
{
    struct deferred_reply *e = MEM_NEW(struct deferred_reply);
    e->task = (struct agent_task){.type = TASK_ERRAND, .sink = *sink, .heard = true};
    e->agent = a;
    VEC_PUSH(a->deferred_replies, e);
    return e;
}

struct agent_task *deferred_reply_task(struct deferred_reply *e)
{
    return &e->task;
}

struct agent *deferred_reply_agent(const struct deferred_reply *e)
{
    return e->agent;
}

void deferred_reply_named(struct deferred_reply *e, const char *name)
{
    snprintf(e->name, sizeof(e->name), "%s", name);
}

const char *deferred_reply_name(const struct deferred_reply *e)
{
    return e->name;
}

void deferred_reply_event(struct deferred_reply *e, struct value *event)
{
    if (e->task.heard)
        e->task.sink.event(e->task.sink.ctx, event);
    else
        value_free(event);
}

static void deferred_reply_free(struct deferred_reply *e)
{
    struct deferred_replies *l = e->agent->deferred_replies;
    size_t i = 0;
    while (l->v[i] != e)
        i++;
    memmove(&l->v[i], &l->v[i + 1], (l->n - i - 1) * sizeof(struct deferred_reply *));
    l->n--;
    value_free(e->result);
    free(e);
}

void deferred_reply_done(struct deferred_reply *e, struct value *result)
{
    if (e->task.heard)
        e->task.sink.done(e->task.sink.ctx, result);
    else
        value_free_big(result);
    deferred_reply_free(e);
}

void deferred_reply_fail(struct deferred_reply *e, const struct err *err)
{
    if (e->task.heard)
        sink_fail(&e->task.sink, err);
    deferred_reply_free(e);
}

static void on_durable(void *ctx, int result, const struct err *err)
{
    struct deferred_reply *e = ctx;
    struct value *v = e->result;
    e->result = NULL;
    if (result == 0) {
        if (e->then)
            e->then(e->agent, e->then_ctx);
        deferred_reply_done(e, v);
        return;
    }
    struct err failed = {0};
    store_failed(result, err, &failed);
    value_free(v);
    deferred_reply_fail(e, &failed);
}

void deferred_reply_is_committed(struct deferred_reply *e)
{
    e->committing = true;
}

void deferred_reply_commit(struct deferred_reply *e, struct store_batch *b, struct value *result,
    void (*then)(struct agent *a, void *ctx), void *ctx)
{
    e->committing = true;
    e->result = result;
    e->then = then;
    e->then_ctx = ctx;
    e->agent->store->ops->commit(e->agent->store, b, on_durable, e);
}

void deferred_reply_forget(struct deferred_reply *e)
{
    e->task.heard = false;
}

void agent_interrupted(const struct agent *a, struct err *ret)
{
    if (a->stopping || a->closing)
        err_set(ret, ERR_UNREACHABLE, what("kard is shutting down"), NULL,
            fix("try again when kard is running"));
    else
        err_set(ret, ERR_UNREACHABLE, what("%s has left its cluster", a->node), NULL,
            fix("use another node"));
}

/* Fails all pending replies, except those that a commit's callback will complete. */
static void deferred_replies_done(struct agent *a)
{
    struct err e;
    agent_interrupted(a, &e);
    for (size_t i = 0; i < a->deferred_replies->n;) {
        struct deferred_reply *x = a->deferred_replies->v[i];
        if (x->committing)
            i++;
        else
            deferred_reply_fail(x, &e);
    }
    if (a->deferred_replies->n == 0) {
        free(a->deferred_replies->v);
        *a->deferred_replies = (struct deferred_replies){0};
    }
}

const struct component deferred_replies_component = {
    .state_bytes = sizeof(struct deferred_replies),
    .stop = deferred_replies_done,
    .done = deferred_replies_done,
    .survives_leave = true,
    .reset = deferred_replies_done,
};
