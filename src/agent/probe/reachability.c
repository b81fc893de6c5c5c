/* reachability.c: replies are matched by number, so a reply to a cancelled ping is ignored. Remote
 * endpoints are pinged concurrently; the last result completes the check. */
#include "agent/probe/reachability.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/self.h"
#include "agent/probe/nat.h"
#include "agent/probe/service_check.h"
#include "agent/requests/reply.h"
#include "agent/state.h"
#include "base/mem.h"
#include "base/name.h"
#include "netcfg/validate/validate_far.h"

struct asker {
    echo_heard_fn heard;
    void *ctx;
};

struct agent_echoes {
    uint64_t last;
    struct map asked;  /* number → struct asker */
    struct map checks; /* the same */
};

static uint64_t asker_add(struct agent *a, struct map *askers, echo_heard_fn heard, void *ctx)
{
    uint64_t number = ++a->echoes->last;
    struct asker *x = MEM_NEW(struct asker);
    *x = (struct asker){heard, ctx};
    map_set(askers, &number, sizeof(number), x);
    return number;
}

static struct asker *asker_remove(struct agent *a, uint64_t number)
{
    struct asker *x = map_remove(&a->echoes->asked, &number, sizeof(number));
    return x ? x : map_remove(&a->echoes->checks, &number, sizeof(number));
}

uint64_t echo_begin(struct agent *a, const struct echo_ask *ask, echo_heard_fn heard, void *ctx)
{
    if (!a->opt.echo || a->echoes->asked.n >= ECHO_ASKED_MAX)
        return 0;
    uint64_t number = asker_add(a, &a->echoes->asked, heard, ctx);
    a->opt.echo->start(a->opt.echo->ctx, number, ask);
    return number;
}

size_t service_checks_available(const struct agent *a)
{
    return SERVICE_CHECKS_MAX - a->echoes->checks.n;
}

uint64_t service_check_begin(
    struct agent *a, const struct service_check *c, echo_heard_fn heard, void *ctx)
{
    if (!a->opt.echo || !a->opt.echo->check || a->echoes->checks.n >= SERVICE_CHECKS_MAX)
        return 0;
    uint64_t number = asker_add(a, &a->echoes->checks, heard, ctx);
    a->opt.echo->check(a->opt.echo->ctx, number, c);
    return number;
}

void echo_through(const struct netstate *s, const char *link, struct echo_ask *ret)
{
    const struct netif *l = netstate_link(s, link);
    memset(ret->link, 0, sizeof(ret->link));
    if (!l || !netif_is_routed(l))
        ifname_copy(ret->link, link);
}

void echo_forget(struct agent *a, uint64_t number)
{
    free(asker_remove(a, number));
}

void agent_echoed(struct agent *a, uint64_t number, const struct echo_answer *answer)
{
    struct asker *x = asker_remove(a, number);
    if (!x)
        return;
    struct asker was = *x;
    free(x);
    was.heard(was.ctx, answer);
}

static void agent_echoes_done(struct agent *a)
{
    map_done_with(&a->echoes->asked, free);
    map_done_with(&a->echoes->checks, free);
}

/* --- remote endpoints ------------------------------------------------------------------------- */

struct far_question {
    struct far_check *check;
    struct far_end end; /* owns copies of its strings */
    uint64_t number;
    struct nat_overlay overlay;
    struct agent_task *nat; /* the request that follows an unanswered ping */
    bool is_reported;
    bool is_routed; /* its gateway answers, so the silence may be that of a firewall */
};

struct far_check {
    struct agent *agent;
    struct far_question *v;
    size_t n, open;
    bool force;
    struct errs *errs, *warnings;
    void (*done)(void *ctx);
    void *ctx;
};

static bool is_reached(void *ctx, const char *node)
{
    return agent_reaches(ctx, node);
}

static void far_check_free(struct far_check *c)
{
    for (size_t i = 0; i < c->n; i++) {
        free((char *)c->v[i].end.overlay);
        free((char *)c->v[i].end.node);
        free((char *)c->v[i].end.under);
    }
    free(c->v);
    free(c);
}

/* Copies the strings: the intent owns them, and may change during the wait. */
static void question_init(struct far_check *c, struct far_question *q, const struct far_end *end)
{
    *q = (struct far_question){.check = c, .end = *end};
    q->end.overlay = mem_strdup(end->overlay);
    q->end.node = mem_strdup(end->node);
    q->end.under = mem_strdup(end->under);
}

static void question_done(struct far_check *c)
{
    if (--c->open > 0)
        return;
    void (*done)(void *) = c->done;
    void *done_ctx = c->ctx;
    far_check_free(c);
    done(done_ctx);
}

static void report_silence(struct far_question *q, const struct nat_evidence *seen)
{
    struct far_check *c = q->check;
    const struct far_end *f = &q->end;
    struct errs *errs = c->force ? c->warnings : c->errs;
    char to[IP_TEXT];
    struct err e;
    q->nat = NULL;
    q->is_reported = true;
    if (nat_explain(c->agent, &q->overlay, f->node, seen,
            what("%s (%s) does not answer %s", f->node, ip_format(&f->to, to), c->agent->node),
            ERR_OVERLAY_ENDS, &e)) {
        err_at(&e, "/docs/%zu", f->op);
        err_node(&e, c->agent->node);
        err_peer(&e, f->node);
        *errs_add(errs) = e;
    } else if (!q->is_routed) {
        far_end_silent(f, c->agent->node, errs_add(errs));
    }
    question_done(c);
}

static void on_nat_result(void *ctx, struct value *result)
{
    struct far_question *q = ctx;
    struct nat_evidence seen = nat_read(q->check->agent, result);
    value_free(result);
    report_silence(q, &seen);
}

static void on_nat_failure(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    (void)errs, (void)warnings;
    report_silence(ctx, &(struct nat_evidence){0});
}

static void explain_silence(struct far_question *q)
{
    struct far_check *c = q->check;
    c->open++; /* the request may fail at once */
    struct agent_task *task = nat_ask(c->agent, q->end.node,
        &(struct agent_sink){
            .ctx = q, .event = sink_skips, .done = on_nat_result, .fail = on_nat_failure});
    if (!q->is_reported && task)
        q->nat = task;
    else if (!q->is_reported)
        report_silence(q, &(struct nat_evidence){0});
    question_done(c);
}

static void far_heard(void *ctx, const struct echo_answer *answer)
{
    struct far_question *q = ctx;
    struct far_check *c = q->check;
    struct agent *a = c->agent;
    bool is_denied = !answer->heard && (answer->error == EPERM || answer->error == EACCES);
    if (is_denied)
        agent_log(a, LOG_WARN, "cannot ping %s: %s", q->end.node,
            strerror(answer->error)); /* a local lack of permission does not reject the change */
    q->is_routed = answer->hop == HOP_GATEWAY;
    if (answer->heard || is_denied || answer->hop == HOP_TARGET)
        question_done(c);
    else
        explain_silence(q);
}

struct far_check *far_check_start(struct agent *a, const struct intent *after, const struct op *ops,
    size_t ops_n, const struct netstate *actual, bool force, struct errs *errs,
    struct errs *warnings, void (*done)(void *ctx), void *ctx)
{
    struct far_ends ends = {.n = 0};
    if (a->opt.echo)
        validate_far_ends(after, a->node, ops, ops_n, actual, is_reached, a, &ends);
    if (ends.n > ECHO_ASKED_MAX - a->echoes->asked.n)
        ends.n = ECHO_ASKED_MAX - a->echoes->asked.n;
    if (ends.n == 0)
        return NULL;
    struct far_check *c = MEM_NEW(struct far_check);
    *c = (struct far_check){.agent = a,
        .v = mem_alloc(ends.n * sizeof(struct far_question)),
        .n = ends.n,
        .open = ends.n,
        .force = force,
        .errs = errs,
        .warnings = warnings,
        .done = done,
        .ctx = ctx};
    for (size_t i = 0; i < ends.n; i++) {
        struct far_question *q = &c->v[i];
        question_init(c, q, &ends.v[i]);
        q->overlay = nat_overlay_of(intent_get(after, &q->end.overlay_id));
        struct echo_ask ask = {.from = q->end.from, .to = q->end.to, .asks_hop = true};
        if (!q->end.in_mesh)
            echo_through(actual, q->end.link, &ask);
        q->number = echo_begin(a, &ask, far_heard, q);
    }
    return c;
}

void far_check_forget(struct far_check *c)
{
    if (!c)
        return;
    for (size_t i = 0; i < c->n; i++) {
        echo_forget(c->agent, c->v[i].number);
        if (c->v[i].nat)
            deferred_reply_forget((struct deferred_reply *)c->v[i].nat);
    }
    far_check_free(c);
}

const struct component echoes_component = {
    .state_bytes = sizeof(struct agent_echoes),
    .done = agent_echoes_done,
    .survives_leave = true,
};
