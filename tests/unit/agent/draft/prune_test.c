/* What a file asked for once and no longer names is deleted when that is asked for, nothing else.
 */
#include "test_agent.h"

#define FROM(source, name, spec) \
    "{'kind':'switch','name':'" name "','source':'" source "','spec':{" spec "}}"
#define PRUNE(source) "{'op':'prune','source':'" source "'}"

static void test_what_is_no_longer_named_goes(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply",
        APPLY(FROM("a", "a1", "") "," FROM("a", "a2", "") "," FROM("b", "b1", "")));
    must(t, "change.apply", APPLY("{'op':'create','kind':'switch','name':'typed','spec':{}}"));
    /* an edit by hand does not take it from its file */
    must(
        t, "change.apply", APPLY("{'op':'set','kind':'switch','name':'a2','spec':{'ageing_s':9}}"));

    const struct value *v = must(t, "change.plan", APPLY(FROM("a", "a1", "") "," PRUNE("a")));
    assert_int_equal(count_at(v, "docs"), 2);
    expect_text(v, "docs/1/name", "a2");
    expect_text(v, "docs/1/action", "delete");
    assert_true(kernel_has(t, "a2"));
    char *change = mem_printf("{'yes':true,'change':'%.12s'}",
        text_at(must(t, "change.apply", APPLY(FROM("a", "a1", "") "," PRUNE("a"))), "change"));
    assert_false(kernel_has(t, "a2"));
    assert_true(kernel_has(t, "a1") && kernel_has(t, "b1") && kernel_has(t, "typed"));

    /* undone, it is the file's again; and a restart forgets nothing of it */
    must(t, "change.undo", change);
    test_agent_stop(t);
    test_agent_restart(t);
    must(t, "change.apply", APPLY(FROM("a", "a1", "") "," PRUNE("a")));
    assert_false(kernel_has(t, "a2"));
    free(change);
}

/* What the file names is the file's from then on, whoever made it; the last one that asks has it.
 */
static void test_who_names_it_last_has_it(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", APPLY("{'op':'create','kind':'switch','name':'typed','spec':{}}"));
    must(t, "change.apply", APPLY(FROM("a", "typed", "") "," PRUNE("a")));
    must(t, "change.apply", APPLY(FROM("b", "typed", "") "," PRUNE("b")));
    must(t, "change.apply", APPLY(PRUNE("a")));
    assert_true(kernel_has(t, "typed"));
    must(t, "change.apply", APPLY(PRUNE("b")));
    assert_false(kernel_has(t, "typed"));
}

static void test_a_refused_file_prunes_nothing(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", APPLY(FROM("a", "a1", "")));
    ask_error(t, "change.apply", APPLY(FROM("a", "a2", "'uplink':'eth9'") "," PRUNE("a")));
    assert_true(kernel_has(t, "a1"));
    expect_error(ask_error(t, "change.apply", APPLY("{'op':'prune'}")), "field-missing",
        "/docs/0/source", "no longer lists");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_what_is_no_longer_named_goes, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(test_who_names_it_last_has_it, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(
            test_a_refused_file_prunes_nothing, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
