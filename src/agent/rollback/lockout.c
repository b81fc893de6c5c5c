/* lockout.c: see rollback/lockout.h. */
#include "agent/rollback/lockout.h"

#include "agent/converge/converge.h"
#include "agent/rollback/baseline.h"
#include "agent/rollback/lockout_mtu.h"
#include "agent/rollback/lockout_plan.h"
#include "agent/rollback/lockout_witnesses.h"
#include "agent/rollback/rollback.h"
#include "agent/status/published_state.h"

enum lockout_phase { LOCKOUT_IDLE, LOCKOUT_ASKING, LOCKOUT_APPLYING, LOCKOUT_VERIFYING };

struct lockout {
    enum lockout_phase phase;
    struct lockout_witnesses witnesses;
    struct lockout_mtu mtu;
    time_ms window;  /* how long the witnesses may stay silent */
    time_ms until;   /* the end of APPLYING or VERIFYING */
    time_ms ask_at;  /* the next round of requests */
    time_ms poll_at; /* the next read of replies */
    unsigned rounds;
};

static void lockout_stop(struct agent *a)
{
    lockout_witnesses_done(a, &a->lockout->witnesses);
    lockout_mtu_reset(a, &a->lockout->mtu);
    *a->lockout = (struct lockout){0};
}

bool lockout_is_checking(const struct agent *a)
{
    return a->lockout->phase != LOCKOUT_IDLE;
}

static void enter(struct agent *a, enum lockout_phase phase, time_ms first_round_in, time_ms lasts)
{
    struct lockout *g = a->lockout;
    g->phase = phase;
    g->rounds = 0;
    g->poll_at = agent_now(a);
    g->ask_at = g->poll_at + first_round_in;
    g->until = g->poll_at + lasts;
}

/* Ends the check of a change or of a rollback. lost: the failure; NULL: the check passed. */
static void finish(struct agent *a, const struct err *lost)
{
    if (a->lockout->phase == LOCKOUT_ASKING)
        converge_hold(a, false);
    if (a->baseline->verifying)
        rollback_verified(a, lost == NULL);
    else
        rollback_decide(a, lost);
    if (a->baseline->verifying)
        enter(a, LOCKOUT_APPLYING, 0, LOCKOUT_APPLY_MS);
    else
        lockout_stop(a);
}

/* The trial is committed before the plan's journal, so it is durable before the first operation. */
static void on_change(struct agent *a, const struct delta *d)
{
    struct lockout *g = a->lockout;
    struct lockout_plan p;
    baseline_review(a);
    if (a->removed || !a->baseline->unsettled || !lockout_plan_open(a, d->plan, &p))
        return;
    if (a->baseline->verifying)
        finish(a, NULL);
    lockout_witnesses_collect(a, &g->witnesses, p.risks, p.from_elsewhere);
    if (g->witnesses.n) {
        for (size_t i = 0; i < p.suspects.n; i++)
            baseline_try(a, p.suspects.v[i]);
        baseline_save(a, false);
        status_changed(a, NULL);
        g->window = p.window > g->window ? p.window : g->window;
        lockout_mtu_begin(a, &g->mtu, &g->witnesses);
        converge_hold(a, true);
        enter(a, LOCKOUT_ASKING, 0, 0);
    } else {
        agent_log(a, LOG_INFO,
            "no neighbour is known: applying the risky change without a connectivity check");
    }
    lockout_plan_done(&p);
}

static bool round_is_due(struct agent *a, time_ms each)
{
    struct lockout *g = a->lockout;
    if (g->ask_at > agent_now(a))
        return false;
    g->ask_at = agent_now(a) + each;
    g->rounds++;
    return true;
}

static void ask_before(struct agent *a)
{
    struct lockout *g = a->lockout;
    bool due = round_is_due(a, LOCKOUT_ASK_EACH_MS);
    bool complete = lockout_witnesses_complete(&g->witnesses) && lockout_mtu_complete(&g->mtu);
    if (!complete && g->rounds <= LOCKOUT_ASK_ROUNDS) {
        if (due)
            lockout_witnesses_ask(a, &g->witnesses, false);
        return;
    }
    lockout_witnesses_confirm(a, &g->witnesses);
    lockout_mtu_reset(a, &g->mtu);
    if (g->witnesses.n == 0) {
        agent_log(a, LOG_NOTE,
            "no neighbour answers: applying the risky change without a connectivity check");
        finish(a, NULL);
        return;
    }
    converge_hold(a, false);
    enter(a, LOCKOUT_APPLYING, 0, LOCKOUT_APPLY_MS);
}

/* Large packets are tried once small ones pass. */
static void verify(struct agent *a)
{
    struct lockout *g = a->lockout;
    struct err lost;
    bool silent = lockout_witnesses_silent(&g->witnesses, g->window, &lost);
    if (!silent && !g->mtu.since)
        lockout_mtu_ask(a, &g->mtu);
    if (!silent && lockout_mtu_passes(a, &g->mtu)) {
        agent_log(a, LOG_INFO, "this node is %s",
            a->baseline->verifying ? "reachable again after the rollback"
                                   : "still reachable after the risky change");
        finish(a, NULL);
    } else if (g->until <= agent_now(a) && g->rounds > LOCKOUT_VERIFY_ROUNDS_MIN) {
        finish(a, silent || lockout_mtu_fails(a, &g->mtu, &lost) ? &lost : NULL);
    } else if (round_is_due(a, LOCKOUT_VERIFY_EACH_MS)) {
        if (silent)
            lockout_witnesses_ask(a, &g->witnesses, true);
        else
            lockout_mtu_ask(a, &g->mtu);
    }
}

static bool lockout_work(struct agent *a)
{
    struct lockout *g = a->lockout;
    if (g->phase == LOCKOUT_IDLE || g->poll_at > agent_now(a))
        return false;
    g->poll_at = agent_now(a) + LOCKOUT_POLL_MS;
    if (a->removed) {
        converge_hold(a, false);
        a->baseline->verifying = 0;
        lockout_stop(a);
        return true;
    }
    lockout_witnesses_receive(a, &g->witnesses);
    if (!(a->baseline->verifying ? a->baseline->rolled_back : a->baseline->on_trial)) {
        finish(a, NULL); /* undone, or replaced by a forced change */
    } else if (g->phase == LOCKOUT_ASKING) {
        ask_before(a);
    } else if (g->phase == LOCKOUT_VERIFYING) {
        verify(a);
    } else if (converge_at_rest(a) || g->until <= agent_now(a)) {
        lockout_witnesses_reset(a, &g->witnesses);
        lockout_mtu_reset(a, &g->mtu);
        status_changed(a, NULL); /* the MTU */
        enter(a, LOCKOUT_VERIFYING, LOCKOUT_VERIFY_EACH_MS, g->window);
    }
    return true;
}

static time_ms lockout_deadline(const struct agent *a)
{
    return a->lockout->phase == LOCKOUT_IDLE ? TIME_NEVER : a->lockout->poll_at;
}

const struct component lockout_component = {
    .state_bytes = sizeof(struct lockout),
    .stop = lockout_stop,
    .runs = RUNS_ALWAYS,
    .work = lockout_work,
    .deadline = lockout_deadline,
    .inputs = INPUT_PLAN,
    .changed = on_change,
};
