/* survey.c: see peers/survey.h. Owns the node list, the concurrency limit and the failed nodes. */
#include "agent/peers/survey.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/cluster/self.h"
#include "agent/peers/call.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/mem.h"

struct surveyed { /* one node in one round */
    struct survey *survey;
    char name[NODE_NAME_MAX + 1];
    struct agent_task *task; /* the request in flight */
};

struct silent_node {
    char name[NODE_NAME_MAX + 1];
    struct err reason;
};

struct survey {
    struct agent_task task; /* must be first */
    struct agent *agent;
    struct survey *next, **link;
    struct survey_form form;
    void *ctx;
    struct value *params;
    struct surveyed **v; /* of this round, in the order in which they are asked */
    size_t n, cap, asked, under_way;
    struct {
        struct silent_node *v;
        size_t n, cap;
    } silent; /* of all rounds */
    bool stepping, again, suspended;
};

struct agent *survey_agent(const struct survey *s)
{
    return s->agent;
}

static void round_done(struct survey *s)
{
    for (size_t i = 0; i < s->n; i++) {
        if (s->v[i]->task)
            deferred_reply_forget((struct deferred_reply *)s->v[i]->task);
        free(s->v[i]);
    }
    value_free(s->params);
    s->params = NULL;
    s->n = s->asked = s->under_way = 0;
}

static void survey_free(struct survey *s)
{
    round_done(s);
    *s->link = s->next;
    if (s->next)
        s->next->link = s->link;
    s->form.free(s->ctx);
    free(s->v);
    free(s->silent.v);
    free(s);
}

/* --- nodes without a response ----------------------------------------------------------------- */

static void silent_add(struct survey *s, const char *node, const struct err *reason)
{
    struct silent_node x = {.reason = *reason};
    snprintf(x.name, sizeof(x.name), "%s", node);
    VEC_PUSH(&s->silent, x);
}

bool survey_is_silent(const struct survey *s, const char *node)
{
    for (size_t i = 0; i < s->silent.n; i++)
        if (strcmp(s->silent.v[i].name, node) == 0)
            return true;
    return false;
}

static int silent_cmp(const void *x, const void *y)
{
    return strverscmp(((const struct silent_node *)x)->name, ((const struct silent_node *)y)->name);
}

struct value *survey_silent(const struct survey *s)
{
    struct value *list = s->silent.n ? value_list() : NULL;
    if (s->silent.n > 1)
        qsort(s->silent.v, s->silent.n, sizeof(*s->silent.v), silent_cmp);
    for (size_t i = 0; i < s->silent.n; i++) {
        struct value *v = value_add(list, value_map());
        value_set_text(v, "node", s->silent.v[i].name);
        value_set(v, "reason", err_to_value(&s->silent.v[i].reason));
    }
    return list;
}

/* --- requests --------------------------------------------------------------------------------- */

static bool survey_step(struct survey *s);

static void on_said(void *ctx, struct value *result)
{
    struct surveyed *x = ctx;
    x->task = NULL;
    x->survey->under_way--;
    x->survey->form.take(x->survey->ctx, x->name, result);
    value_free_big(result);
    survey_step(x->survey);
}

static void on_unsaid(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct surveyed *x = ctx;
    (void)warnings;
    x->task = NULL;
    x->survey->under_way--;
    silent_add(x->survey, x->name, &errs->v[0]);
    survey_step(x->survey);
}

static void ask_here(struct survey *s)
{
    struct value *said = s->form.here(s->agent, s->params);
    s->form.take(s->ctx, s->agent->node, said);
    value_free(said);
}

static void ask_one(struct survey *s, struct surveyed *x)
{
    struct err e;
    if (strcmp(x->name, s->agent->node) == 0) {
        ask_here(s);
        return;
    }
    if (!agent_reaches(s->agent, x->name)) {
        agent_call_unanswered(s->agent, x->name, -ERR_UNREACHABLE, &e);
        silent_add(s, x->name, &e);
        return;
    }
    s->under_way++;
    size_t before = s->under_way;
    struct agent_task *task = agent_ask_for_user(s->agent, x->name, s->form.method, s->params,
        &(struct agent_sink){.ctx = x, .event = sink_skips, .done = on_said, .fail = on_unsaid});
    if (s->under_way == before)
        x->task = task;
}

/* Sends requests up to the limit; after the last response, finishes or starts another round. true:
 * the survey has finished, and is freed. */
static bool survey_step(struct survey *s)
{
    struct err e = {0};
    struct value *result;
    if (s->stepping) /* re-entered by a synchronous response */
        return false;
    s->stepping = true;
    do {
        s->again = false;
        while (s->under_way < SURVEY_ASKING_MAX && s->asked < s->n)
            ask_one(s, s->v[s->asked++]);
        if (s->under_way) {
            s->stepping = false;
            return false;
        }
        result = s->form.end(s->ctx, s, &e);
    } while (s->again);
    if (s->suspended) {
        s->stepping = false;
        return false;
    }
    if (result)
        s->task.sink.done(s->task.sink.ctx, result);
    else
        sink_fail(&s->task.sink, &e);
    survey_free(s);
    return true;
}

void survey_again(struct survey *s, const struct value *params, const struct node_names *nodes)
{
    struct value *copy = value_clone(params);
    round_done(s);
    s->params = copy;
    s->again = true;
    for (size_t i = 0; i < nodes->n; i++) {
        if (survey_is_silent(s, nodes->v[i]))
            continue;
        struct surveyed *x = MEM_NEW(struct surveyed);
        x->survey = s;
        snprintf(x->name, sizeof(x->name), "%s", nodes->v[i]);
        VEC_PUSH(s, x);
    }
}

void survey_suspend(struct survey *s)
{
    s->suspended = true;
}

void survey_resume(struct survey *s)
{
    s->suspended = false;
    survey_step(s);
}

struct agent_task *survey_start(struct agent *a, const struct survey_form *form, void *ctx,
    const struct value *params, const struct node_names *nodes, const struct agent_sink *sink)
{
    struct survey *s = MEM_NEW(struct survey);
    s->task = (struct agent_task){.type = TASK_SURVEY, .sink = *sink, .heard = true};
    s->agent = a;
    s->form = *form;
    s->ctx = ctx;
    s->next = a->surveys;
    s->link = &a->surveys;
    if (s->next)
        s->next->link = &s->next;
    a->surveys = s;
    survey_again(s, params, nodes);
    return survey_step(s) ? NULL : &s->task;
}

void survey_everyone(const struct agent *a, struct node_names *ret)
{
    node_names_add(ret, a->node);
    for (size_t i = 0; i < a->members->n; i++)
        if (!a->members->v[i]->is.removed && strcmp(a->members->v[i]->name, a->node) != 0)
            node_names_add(ret, a->members->v[i]->name);
}

/* --- cancellation ----------------------------------------------------------------------------- */

void survey_forget(struct survey *s)
{
    survey_free(s);
}

static void surveys_done(struct agent *a)
{
    struct err e;
    agent_interrupted(a, &e);
    while (a->surveys) {
        sink_fail(&a->surveys->task.sink, &e);
        survey_free(a->surveys);
    }
}

const struct component surveys_component = {
    .stop = surveys_done,
};
