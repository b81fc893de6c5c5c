/* A local change and a change of this node's clone compete for one sequence number. Neither may
 * overwrite the other in the store. */
#include "agent/changes/commit.h"
#include "agent/changes/job.h"
#include "agent/cluster/change_log.h"
#include "base/yield.h"
#include "test_agent.h"

#define SWITCH(name) "{'docs':[{'kind':'switch','name':'" name "','spec':{}}],'wait':false}"

static void restart(struct test_agent *t)
{
    struct err e = {0};
    assert_int_equal(test_agent_start(t, &e), 0);
    test_agent_wait(t, 5000);
}

/* Makes a change, then restores the store to the state before it. */
static struct change *change_of_clone(struct test_agent *t)
{
    struct change *c;
    test_agent_wait(t, 5000);
    struct store *backup = store_copy(t->store);
    must(t, "change.apply", SWITCH("theirs"));
    assert_int_equal(history_load(t->agent, VEC_END(t->agent->history) - 1, &c, NULL), 0);
    test_agent_stop(t);
    t->store_real->close(t->store);
    t->store = backup;
    backup->ops = &t->store_ops;
    restart(t);
    assert_int_equal(c->stream, t->agent->identity.stream);
    assert_int_equal(c->seq, t->agent->seq + 1);
    return c;
}

static void receive(struct test_agent *t, struct change *c)
{
    struct intake *batch = NULL;
    intake_add(&batch, t->agent, c, NULL);
    intake_commit(batch);
}

static void race(struct test_agent *t, bool clone_is_first)
{
    struct test_call call = {0};
    struct change *theirs = change_of_clone(t);
    t->store_ops.dispatch = store_keep; /* no commit completes */
    if (clone_is_first)
        receive(t, theirs);
    test_begin(t, &call, "change.apply", SWITCH("ours"));
    test_agent_wait(t, 100);
    if (!clone_is_first) {
        assert_true(jobs_committing(t->agent));
        receive(t, theirs);
    }
    t->store_ops.dispatch = t->store_real->dispatch;
    test_agent_wait(t, 5000);
    assert_non_null(value_get(call.answer, "result"));
    test_end(&call);

    size_t applied = t->agent->history->n;
    test_agent_stop(t);
    restart(t);
    assert_int_equal(t->agent->history->n, applied);
    must(t, "object.show", "{'kind':'switch','name':'ours'}");
}

static void a_local_change_waits_for_the_change_of_a_clone(void **state)
{
    race(*state, true);
}

static void the_change_of_a_clone_is_refused_during_a_local_commit(void **state)
{
    race(*state, false);
}

static void commit_batch(void *batch, int fd)
{
    (void)fd;
    intake_commit(batch);
}

/* The interrupted work may have sealed a local change that it has not committed yet. */
static void the_change_of_a_clone_is_refused_during_a_yield(void **state)
{
    struct test_agent *t = *state;
    struct change *theirs = change_of_clone(t);
    struct intake *batch = NULL;
    size_t before = t->agent->history->n;
    intake_add(&batch, t->agent, theirs, NULL);
    yield_serve_by(&(struct yield_server){batch, commit_batch});
    yield();
    yield_serve_by(NULL);
    test_agent_wait(t, 5000);
    assert_int_equal(t->agent->history->n, before);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            a_local_change_waits_for_the_change_of_a_clone, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(
            the_change_of_a_clone_is_refused_during_a_local_commit, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(
            the_change_of_a_clone_is_refused_during_a_yield, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
