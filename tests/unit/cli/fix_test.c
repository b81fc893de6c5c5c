/* fix_test.c: each command of a fix is on a line of its own, wherever the fix is printed. */
#include "fake_kard.h"
#include "schema/action.h"
#include "schema/err_value.h"

/* `format` is the answer, with %s for the error. */
static struct run run_with(
    const char *line, const char *method, const char *format, const struct err *e)
{
    struct value *error = err_to_value(e);
    struct buf answer = BUF_INIT;
    struct fake_kard k;
    const char *hole = strstr(format, "%s");

    buf_add(&answer, format, (size_t)(hole - format));
    value_to_json(error, 0, &answer);
    buf_add_str(&answer, hole + 2);
    fake_start(&k, (struct fake_answer[]){{method, {buf_cstr(&answer)}}, {NULL}});
    struct run r = run_line(&(struct run_around){.socket = k.path}, line);
    fake_stop(&k);
    buf_done(&answer);
    value_free(error);
    return r;
}

static void in_an_error(void **state)
{
    struct err e;

    (void)state;
    err_set(&e, ERR_IN_USE, "it failed", "a reason",
        offer(fix("some advice"), action_nics("n1"),
            action_call("a", "node.resume", "name", "a; b"),
            action_call("b", "node.retry", "node", "n1"), action_repeat("force")));
    struct run r = run_with("karctl status", "status", "{\"id\":@,\"error\":%s}", &e);
    assert_string_equal(r.err, "error: it failed\n"
                               "  why: a reason\n"
                               "  fix: some advice\n"
                               "  see: karctl nic list --node n1\n"
                               "  run: karctl node resume 'a; b'\n"
                               "   or: karctl node retry n1\n"
                               "   or: repeat with --force\n");
    run_done(&r);
    r = run_with("karctl status -o json", "status", "{\"id\":@,\"error\":%s}", &e);
    assert_non_null(strstr(r.err, "\"fix\": \"some advice; see: karctl nic list --node n1; run:"));
    run_done(&r);
}

static void in_a_finding_with_its_hints(void **state)
{
    struct err e;

    (void)state;
    err_set(&e, ERR_IN_USE, "objects are kept", NULL, offer(fix("decide"), action_repeat("yes")));
    err_detail(&e, "kept-network");
    struct run r = run_with(
        "karctl status", "status", "{\"id\":@,\"result\":{\"kept\":{\"reason\":%s}}}", &e);
    assert_non_null(strstr(r.out, "objects are kept\n"
                                  "    fix: decide\n"
                                  "         repeat with --yes\n"
                                  "    run: karctl import --kept\n"
                                  "     or: karctl release --kept\n"));
    run_done(&r);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(in_an_error),
        cmocka_unit_test(in_a_finding_with_its_hints),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
