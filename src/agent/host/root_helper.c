/* root_helper.c: the queue of requests to the root helper. */
#include "agent/host/root_helper.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/state.h"
#include "api/method.h"
#include "base/mem.h"

struct helper_request {
    char *line;
    helper_done_fn *done;
    void *ctx;
};

struct root_helper {
    bool attached, knows_taken;
    struct helper_request queue[HELPER_QUEUE_MAX];
    size_t n;
    struct value *taken;
};

static void helper_stop(struct agent *a)
{
    a->helper->attached = false;
    value_free(a->helper->taken);
    a->helper->taken = NULL;
    while (a->helper->n)
        free(a->helper->queue[--a->helper->n].line);
}

void helper_attach(struct agent *a)
{
    a->helper->attached = true;
}

bool helper_is_attached(const struct agent *a)
{
    return a->helper->attached;
}

int helper_ask(struct agent *a, const char *request, helper_done_fn *done, void *ctx, struct err *e)
{
    struct root_helper *h = a->helper;
    if (!h->attached)
        return err_set(e, ERR_UNREACHABLE, what("this agent has no root helper"), NULL, NULL);
    if (h->n == HELPER_QUEUE_MAX)
        return err_set(e, ERR_BUSY, what("the root helper is busy"),
            why("%d requests are waiting", HELPER_QUEUE_MAX), fix("try again in a minute"));
    h->queue[h->n++] = (struct helper_request){mem_strdup(request), done, ctx};
    return 0;
}

void helper_forget(struct agent *a, helper_done_fn *done)
{
    for (size_t i = 0; i < a->helper->n; i++)
        if (a->helper->queue[i].done == done)
            a->helper->queue[i].done = NULL;
}

const struct value *helper_taken(const struct agent *a)
{
    return a->helper->taken;
}

bool helper_knows_taken(const struct agent *a)
{
    return a->helper->knows_taken;
}

bool helper_has_taken(const struct agent *a, const char *link)
{
    const struct value *l = a->helper->taken;
    for (size_t i = 0; l && i < l->n; i++)
        if (value_is(l->v[i], VALUE_TEXT) && strcmp(l->v[i]->s, link) == 0)
            return true;
    return false;
}

const char *helper_next(const struct agent *a)
{
    return a->helper->n ? a->helper->queue[0].line : NULL;
}

static void finish(struct agent *a, const struct value *result, const struct err *e)
{
    struct root_helper *h = a->helper;
    if (h->n == 0)
        return;
    struct helper_request first = h->queue[0];
    memmove(h->queue, h->queue + 1, --h->n * sizeof(first));
    free(first.line);
    const struct value *taken = value_get(result, "taken");
    if (value_is(taken, VALUE_LIST)) {
        bool same = h->taken ? value_equal(h->taken, taken) : taken->n == 0;
        value_free(h->taken);
        h->taken = taken->n ? value_clone(taken) : NULL;
        h->knows_taken = true;
        if (!same)
            converge_look_again(a, FULL_HOST_ADDRESSES);
    }
    if (first.done)
        first.done(a, first.ctx, result, e);
}

void helper_failed(struct agent *a, const struct err *e)
{
    finish(a, NULL, e);
}

void helper_answered(struct agent *a, const char *json, size_t n)
{
    struct value *answer = NULL;
    struct err e = {0};
    (void)value_from_json(json, n, &answer, NULL);
    const struct value *result = value_get(answer, "result");
    if (value_is(result, VALUE_MAP)) {
        finish(a, result, NULL);
    } else {
        if (value_get(answer, "error"))
            err_from_value(value_get(answer, "error"), &e);
        else
            err_set(&e, ERR_IO, what("the root helper did not respond"),
                why("kard-helper exited or timed out"),
                fix("look for the cause in the log: journalctl -u 'kard-helper@*'"));
        finish(a, NULL, &e);
    }
    value_free(answer);
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->taken = helper_taken(a);
}

const struct component helper_component = {
    .state_bytes = sizeof(struct root_helper),
    .stop = helper_stop,
    .survives_leave = true,
    .render_inputs = add_render_inputs,
};
