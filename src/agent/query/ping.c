/* ping.c: see query/ping.h. Owns the pace of the requests and their statistics. */
#include "agent/query/ping.h"

#include <stdlib.h>

#include "agent/cluster/self.h"
#include "agent/converge/converge.h"
#include "agent/probe/reachability.h"
#include "agent/requests/reply.h"
#include "base/mem.h"

struct request {
    struct ping *ping;
    uint64_t number; /* of the echo in flight; 0: none */
    struct echo_answer answer;
};

struct ping {
    struct agent_task task; /* must be first */
    struct ping *next;
    struct echo_ask ask;
    bool to_gateway;
    unsigned count, sent, over;
    time_ms interval_ms, at; /* of the next request */
    struct request requests[API_PING_COUNT_MAX];
};

void ping_forget(struct agent *a, struct ping *p)
{
    struct ping **at = &a->pings;
    while (*at != p)
        at = &(*at)->next;
    *at = p->next;
    for (unsigned i = 0; i < p->sent; i++)
        echo_forget(a, p->requests[i].number);
    free(p);
}

static void ping_fail(struct agent *a, struct ping *p, const struct err *e)
{
    struct agent_sink sink = p->task.sink;
    ping_forget(a, p);
    sink_fail(&sink, e);
}

static int too_many(struct err *e)
{
    return err_set(e, ERR_BUSY, what("this node cannot send another ping now"),
        why("too many pings are in progress"), fix("try again in a few seconds"));
}

struct agent_task *agent_ping(
    void *ctx, const struct agent_ping_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct echo_ask echo = {.once = true, .size = ask->size};
    const struct netstate *actual;
    struct err e = {0};
    size_t n = 0;
    for (const struct ping *p = a->pings; p; p = p->next)
        n++;
    int r = n < PINGS_MAX ? agent_node_known(a, ask->node, &e) : too_many(&e);
    if (r < 0 || converge_actual(a, &actual, &e) < 0 || ping_path(a, actual, ask, &echo, &e) < 0)
        return sink_fail(sink, &e);
    struct ping *p = MEM_NEW(struct ping);
    *p = (struct ping){
        .task = {.type = TASK_PING, .sink = *sink, .heard = true},
        .next = a->pings,
        .ask = echo,
        .to_gateway = !ask->to,
        .count = ask->count,
        .interval_ms = ask->interval_ms,
        .at = agent_now(a),
    };
    a->pings = p;
    return &p->task;
}

static void statistics_set(struct value *v, const struct ping *p)
{
    struct value *replies = value_list();
    int64_t received = 0, sum = 0, min = INT64_MAX, max = 0;
    for (unsigned i = 0; i < p->sent; i++) {
        const struct echo_answer *x = &p->requests[i].answer;
        struct value *reply = value_add(replies, value_map());
        value_set_int(reply, "seq", i + 1);
        if (!x->heard) {
            value_set_text(reply, "error", x->error ? strerror(x->error) : "no reply");
            continue;
        }
        value_set_int(reply, "rtt_us", x->rtt_us);
        received++;
        sum += x->rtt_us;
        min = x->rtt_us < min ? x->rtt_us : min;
        max = x->rtt_us > max ? x->rtt_us : max;
    }
    value_set_int(v, "sent", p->count);
    value_set_int(v, "received", received);
    value_set_int(v, "lost", p->count - received);
    value_set_int(v, "loss_percent", (100 * (p->count - received) + p->count / 2) / p->count);
    if (received) {
        value_set_int(v, "min_us", min);
        value_set_int(v, "avg_us", sum / received);
        value_set_int(v, "max_us", max);
    }
    value_set(v, "replies", replies);
}

static void ping_answer(struct agent *a, struct ping *p)
{
    struct agent_sink sink = p->task.sink;
    struct value *v = value_map();
    char text[IP_TEXT];
    value_set_text(v, "node", a->node[0] ? a->node : NULL);
    value_set_text(v, "interface", p->ask.link[0] ? p->ask.link : NULL);
    value_set_text(v, "source", p->ask.from.family ? ip_format(&p->ask.from, text) : NULL);
    value_set_text(v, "to", ip_format(&p->ask.to, text));
    if (p->ask.size)
        value_set_int(v, "size", p->ask.size);
    if (p->to_gateway)
        value_set_bool(v, "gateway", true);
    statistics_set(v, p);
    ping_forget(a, p);
    sink.done(sink.ctx, v);
}

static void on_echo(void *ctx, const struct echo_answer *answer)
{
    struct request *r = ctx;
    r->number = 0;
    r->answer = *answer;
    r->ping->over++;
}

static void ping_send(struct agent *a, struct ping *p)
{
    struct request *r = &p->requests[p->sent++];
    struct err e;
    p->at = agent_now(a) + p->interval_ms;
    r->ping = p;
    r->number = echo_begin(a, &p->ask, on_echo, r);
    if (r->number)
        return;
    too_many(&e);
    ping_fail(a, p, &e);
}

static time_ms ping_due(const struct agent *a, const struct ping *p)
{
    if (p->over == p->count)
        return agent_now(a);
    return p->sent < p->count && p->sent - p->over < PING_UNANSWERED_MAX ? p->at : TIME_NEVER;
}

static bool pings_work(struct agent *a)
{
    for (struct ping *p = a->pings; p; p = p->next) {
        if (p->over == p->count)
            ping_answer(a, p);
        else if (ping_due(a, p) <= agent_now(a))
            ping_send(a, p);
        else
            continue;
        return true;
    }
    return false;
}

static time_ms pings_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER;
    for (const struct ping *p = a->pings; p; p = p->next)
        at = ping_due(a, p) < at ? ping_due(a, p) : at;
    return at;
}

static void pings_stop(struct agent *a)
{
    struct err e;
    agent_interrupted(a, &e);
    while (a->pings)
        ping_fail(a, a->pings, &e);
}

const struct component pings_component = {
    .stop = pings_stop,
    .runs = RUNS_ALWAYS,
    .work = pings_work,
    .deadline = pings_deadline,
};
