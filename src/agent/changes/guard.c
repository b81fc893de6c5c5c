/* guard.c: see changes/guard.h. */
#include "agent/changes/guard.h"

#include "agent/changes/guard_mtu.h"
#include "agent/changes/guard_plan.h"
#include "agent/changes/guard_witnesses.h"
#include "agent/converge/baseline.h"
#include "agent/converge/converge.h"
#include "agent/converge/published_state.h"
#include "agent/converge/rollback.h"

enum guard_phase { GUARD_IDLE, GUARD_ASKING, GUARD_APPLYING, GUARD_VERIFYING };

struct guard {
    enum guard_phase phase;
    struct guard_witnesses witnesses;
    struct guard_mtu mtu;
    time_ms window;  /* how long the witnesses may stay silent */
    time_ms until;   /* the end of APPLYING or VERIFYING */
    time_ms ask_at;  /* the next round of requests */
    time_ms poll_at; /* the next read of replies */
    unsigned rounds;
};

static void guard_stop(struct agent *a)
{
    guard_witnesses_done(a, &a->guard->witnesses);
    guard_mtu_reset(a, &a->guard->mtu);
    *a->guard = (struct guard){0};
}

bool guard_is_checking(const struct agent *a)
{
    return a->guard->phase != GUARD_IDLE;
}

static void enter(struct agent *a, enum guard_phase phase, time_ms first_round_in, time_ms lasts)
{
    struct guard *g = a->guard;
    g->phase = phase;
    g->rounds = 0;
    g->poll_at = agent_now(a);
    g->ask_at = g->poll_at + first_round_in;
    g->until = g->poll_at + lasts;
}

/* Ends the check of a change or of a rollback. lost: what is cut off; NULL: nothing is. */
static void finish(struct agent *a, const struct err *lost)
{
    if (a->guard->phase == GUARD_ASKING)
        converge_hold(a, false);
    if (a->baseline->verifying)
        rollback_verified(a, lost == NULL);
    else
        rollback_decide(a, lost);
    if (a->baseline->verifying)
        enter(a, GUARD_APPLYING, 0, GUARD_APPLY_MS);
    else
        guard_stop(a);
}

/* The trial is committed before the plan's journal, so it is durable before the first operation. */
static void on_change(struct agent *a, const struct delta *d)
{
    struct guard *g = a->guard;
    struct guard_plan p;
    baseline_review(a);
    if (a->removed || !a->baseline->unsettled || !guard_plan_open(a, d->plan, &p))
        return;
    if (a->baseline->verifying)
        finish(a, NULL);
    guard_witnesses_collect(a, &g->witnesses, p.risks, p.from_elsewhere);
    if (g->witnesses.n) {
        for (size_t i = 0; i < p.suspects.n; i++)
            baseline_try(a, p.suspects.v[i]);
        baseline_save(a, false);
        status_changed(a, NULL);
        g->window = p.window > g->window ? p.window : g->window;
        guard_mtu_begin(a, &g->mtu, &g->witnesses);
        converge_hold(a, true);
        enter(a, GUARD_ASKING, 0, 0);
    } else {
        agent_log(a, LOG_INFO,
            "no neighbour is known: applying the risky change without a connectivity check");
    }
    guard_plan_done(&p);
}

static bool round_is_due(struct agent *a, time_ms each)
{
    struct guard *g = a->guard;
    if (g->ask_at > agent_now(a))
        return false;
    g->ask_at = agent_now(a) + each;
    g->rounds++;
    return true;
}

static void ask_before(struct agent *a)
{
    struct guard *g = a->guard;
    bool due = round_is_due(a, GUARD_ASK_EACH_MS);
    bool complete = guard_witnesses_complete(&g->witnesses) && guard_mtu_complete(&g->mtu);
    if (!complete && g->rounds <= GUARD_ASK_ROUNDS) {
        if (due)
            guard_witnesses_ask(a, &g->witnesses, false);
        return;
    }
    guard_witnesses_confirm(a, &g->witnesses);
    guard_mtu_reset(a, &g->mtu);
    if (g->witnesses.n == 0) {
        agent_log(a, LOG_NOTE,
            "no neighbour answers: applying the risky change without a connectivity check");
        finish(a, NULL);
        return;
    }
    converge_hold(a, false);
    enter(a, GUARD_APPLYING, 0, GUARD_APPLY_MS);
}

/* Large packets are tried once small ones pass. */
static void verify(struct agent *a)
{
    struct guard *g = a->guard;
    struct err lost;
    bool silent = guard_witnesses_silent(&g->witnesses, g->window, &lost);
    if (!silent && !g->mtu.since)
        guard_mtu_ask(a, &g->mtu);
    if (!silent && guard_mtu_passes(a, &g->mtu)) {
        agent_log(a, LOG_INFO, "this node is %s",
            a->baseline->verifying ? "reachable again after the rollback"
                                   : "still reachable after the risky change");
        finish(a, NULL);
    } else if (g->until <= agent_now(a) && g->rounds > GUARD_VERIFY_ROUNDS_MIN) {
        finish(a, silent || guard_mtu_fails(a, &g->mtu, &lost) ? &lost : NULL);
    } else if (round_is_due(a, GUARD_VERIFY_EACH_MS)) {
        if (silent)
            guard_witnesses_ask(a, &g->witnesses, true);
        else
            guard_mtu_ask(a, &g->mtu);
    }
}

static bool guard_work(struct agent *a)
{
    struct guard *g = a->guard;
    if (g->phase == GUARD_IDLE || g->poll_at > agent_now(a))
        return false;
    g->poll_at = agent_now(a) + GUARD_POLL_MS;
    if (!a->founded || a->removed) {
        converge_hold(a, false);
        a->baseline->verifying = 0;
        guard_stop(a);
        return true;
    }
    guard_witnesses_receive(a, &g->witnesses);
    if (!(a->baseline->verifying ? a->baseline->rolled_back : a->baseline->on_trial)) {
        finish(a, NULL); /* undone, or replaced by a forced change */
    } else if (g->phase == GUARD_ASKING) {
        ask_before(a);
    } else if (g->phase == GUARD_VERIFYING) {
        verify(a);
    } else if (converge_at_rest(a) || g->until <= agent_now(a)) {
        guard_witnesses_reset(a, &g->witnesses);
        guard_mtu_reset(a, &g->mtu);
        status_changed(a, NULL); /* the MTU */
        enter(a, GUARD_VERIFYING, GUARD_VERIFY_EACH_MS, g->window);
    }
    return true;
}

time_ms guard_deadline(const struct agent *a)
{
    return a->guard->phase == GUARD_IDLE ? TIME_NEVER : a->guard->poll_at;
}

const struct component guard_component = {
    .state_bytes = sizeof(struct guard),
    .stop = guard_stop,
    .runs = RUNS_ALWAYS,
    .work = guard_work,
    .deadline = guard_deadline,
    .inputs = INPUT_PLAN,
    .changed = on_change,
};
