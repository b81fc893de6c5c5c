/* operator_test.c: what an operator types on the first day, against a kard that is told what to
 * say.
 */
#include <signal.h>
#include <sys/wait.h>

#include "fake_kard.h"

static const struct fake_answer ports_script[] = {
    {"object.list",
        {"{\"id\":@,\"result\":{\"objects\":[{\"kind\":\"port\",\"name\":\"web1\",\"nodes\":[\"n1\""
         "]},{\"kind\":\"port\",\"name\":\"Web2\",\"nodes\":[\"n2\"]},{\"kind\":\"port\",\"name\":"
         "\"db1\",\"nodes\":[\"n1\"]}]}}"}},
    {"change.plan",
        {"{\"id\":@,\"result\":{\"docs\":[{\"kind\":\"port\",\"name\":\"web1\",\"node\":\"n1\","
         "\"action\":\"delete\"}],\"nodes\":[]}}"}},
    {"change.apply", {"{\"id\":@,\"result\":{\"change\":\"7f3a12c0\",\"plan\":\"7f3a\",\"docs\":[],"
                      "\"nodes\":[]}}"}},
    {NULL},
};

/* What each command line makes karctl ask for; `typed` on a terminal. */
static void expect_run(const struct fake_answer *script, const char *line, const char *typed,
    int code, const char *asked, const char *out, const char *err)
{
    struct fake_kard k;

    fake_start(&k, script);
    struct run r = run_line(
        &(struct run_around){.socket = k.path, .typed = typed, .terminal = typed, .dumb = true},
        line);
    if (r.code != code || !strstr(fake_asked(&k), asked) || !strstr(r.out, out) ||
        !strstr(r.err, err))
        fail_msg("%s: %d\n%s%s%s", line, r.code, fake_asked(&k), r.out, r.err);
    run_done(&r);
    fake_stop(&k);
}

#define DELETE(name, node) \
    "{\"op\":\"delete\",\"kind\":\"port\",\"name\":\"" name "\",\"node\":\"" node "\"}"

static void patterns_become_the_names_that_they_fit(void **state)
{
    (void)state;
    expect_run(ports_script, "karctl port delete 'web*' 'w??1'", NULL, EXIT_DONE,
        "change.apply {\"docs\":[" DELETE("web1", "n1") "," DELETE("Web2", "n2") "]", "port web1",
        "");
    expect_run(ports_script, "karctl port delete 'web*' --node n2", NULL, EXIT_DONE,
        "change.apply {\"docs\":[" DELETE("Web2", "n2") "]", "", "");
    expect_run(ports_script, "karctl port delete 'x*'", NULL, EXIT_NOT_FOUND, "object.list", "",
        "error: no port matches x*\n  fix: karctl port list shows them\n");
}

/* On a terminal what a pattern fits is shown, and goes when that was meant. */
static void what_a_pattern_fits_is_confirmed(void **state)
{
    (void)state;
    expect_run(ports_script, "karctl port delete 'web*'", "n\n", EXIT_REJECTED, "change.plan",
        "  - port web1 on n1\n", "continue? [y/N] nothing was changed\n");
    expect_run(ports_script, "karctl port delete 'web*'", "y\n", EXIT_DONE, "change.apply",
        "  - port web1 on n1\n", "continue? [y/N] ");
    expect_run(ports_script, "karctl port delete web1", "n\n", EXIT_REJECTED, "change.plan",
        "  - port web1 on n1\n", "continue? [y/N] nothing was changed\n");
    expect_run(ports_script, "karctl port delete web1 --yes", "n\n", EXIT_DONE,
        "change.apply {\"docs\":[{\"op\":\"delete\",\"kind\":\"port\",\"name\":\"web1\"}]", "", "");
}

static void a_rename_is_one_document(void **state)
{
    (void)state;
    expect_run(ports_script, "karctl switch rename n1/lan office", NULL, EXIT_DONE,
        "{\"op\":\"set\",\"kind\":\"switch\",\"node\":\"n1\",\"name\":\"lan\",\"to\":\"office\"}",
        "", "");
    static const struct fake_answer cluster[] = {
        {"agent.info", {"{\"id\":@,\"result\":{\"cluster\":{\"name\":\"lab\"}}}"}},
        {"change.apply", {"{\"id\":@,\"result\":{\"docs\":[],\"nodes\":[]}}"}},
        {NULL},
    };
    expect_run(cluster, "karctl cluster rename production", NULL, EXIT_DONE,
        "{\"op\":\"set\",\"kind\":\"cluster\",\"to\":\"production\",\"name\":\"lab\"}", "", "");
}

/* karctl join "$(karctl token create)" */
static void a_token_stands_alone(void **state)
{
    static const struct fake_answer script[] = {
        {"token.create", {"{\"id\":@,\"result\":{\"token\":\"KARD1-ab\",\"expires\":\"2026-02-"
                          "01T12:00:00Z\"}}"}},
        {NULL},
    };
    struct fake_kard k;

    (void)state;
    fake_start(&k, script);
    struct run r = run_line(&(struct run_around){.socket = k.path}, "karctl token create");
    assert_string_equal(r.out, "KARD1-ab\n");
    assert_string_equal(r.err,
        "single-use, valid until 2026-02-01T12:00:00Z\non the new node: karctl join TOKEN\n");
    run_done(&r);
    fake_stop(&k);
}

static void the_author_is_who_typed_it(void **state)
{
    struct fake_kard k;

    (void)state;
    fake_start(&k, ports_script);
    struct run r = run_line(
        &(struct run_around){.socket = k.path, .typed_by = "alice"}, "karctl port delete web1");
    run_done(&r);
    r = run_line(&(struct run_around){.socket = k.path, .typed_by = "alice"}, "karctl port list");
    run_done(&r);
    assert_non_null(strstr(fake_asked(&k), "\"author\":\"alice\""));
    assert_non_null(
        strstr(fake_asked(&k), "object.list {\"kind\":\"port\",\"everywhere\":true}\n"));
    fake_stop(&k);
}

static void a_list_outside_a_cluster_says_so(void **state)
{
    static const struct fake_answer script[] = {
        {"object.list", {"{\"id\":@,\"result\":{\"objects\":[]}}"}},
        {"agent.info", {"{\"id\":@,\"result\":{\"cluster\":null}}"}},
        {NULL},
    };
    static const struct fake_answer empty[] = {
        {"object.list", {"{\"id\":@,\"result\":{\"objects\":[]}}"}},
        {"agent.info", {"{\"id\":@,\"result\":{\"cluster\":{\"name\":\"lab\"}}}"}},
        {NULL},
    };
    struct fake_kard k;

    (void)state;
    expect_run(script, "karctl node list", NULL, EXIT_DONE, "agent.info", "",
        "this node is not in a cluster; create one with karctl init");
    fake_start(&k, empty);
    struct run r = run_line(&(struct run_around){.socket = k.path}, "karctl vlan list");
    assert_string_equal(r.err, "");
    run_done(&r);
    fake_stop(&k);
}

static void a_list_of_one_node_has_its_rows_only(void **state)
{
    static const struct fake_answer script[] = {
        {"object.list",
            {"{\"id\":@,\"result\":{\"objects\":[{\"kind\":\"switch\",\"name\":\"lan\",\"status\":{"
             "\"n1\":{\"state\":\"active\"},\"n2\":{\"state\":\"blocked\"}}}]}}"}},
        {NULL},
    };
    struct fake_kard k;

    (void)state;
    fake_start(&k, script);
    struct run r = run_line(&(struct run_around){.socket = k.path}, "karctl switch list --node n1");
    assert_non_null(strstr(r.out, "active"));
    assert_null(strstr(r.out, "blocked"));
    run_done(&r);
    fake_stop(&k);
}

static const struct fake_answer edit_script[] = {
    {"object.show", {"{\"id\":@,\"result\":{\"kind\":\"switch\",\"name\":\"lan\",\"id\":\"00\","
                     "\"rev\":\"aa11\","
                     "\"nodes\":[\"n1\"],\"spec\":{\"ageing_s\":300},\"status\":{}}}"}},
    {"change.plan", {"{\"id\":@,\"result\":{\"docs\":[],\"nodes\":[]}}"}},
    {"change.apply", {"{\"id\":@,\"result\":{\"docs\":[],\"nodes\":[]}}"}},
    {NULL},
};

static void expect_edited(
    const char *editor, int code, const char *asked, const char *out, const char *err)
{
    struct fake_kard k;

    fake_start(&k, edit_script);
    struct run r = run_line(
        &(struct run_around){.socket = k.path, .editor = editor}, "karctl switch edit lan");
    if (r.code != code || !strstr(fake_asked(&k), asked) || !strstr(r.out, out) ||
        !strstr(r.err, err))
        fail_msg(
            "%s: %d\n%s%s%s", editor ? editor : "no editor", r.code, fake_asked(&k), r.out, r.err);
    char *kept = strstr(r.err, "your edits are saved in ");
    if (kept) {
        kept += strlen("your edits are saved in ");
        kept[strcspn(kept, "\n")] = '\0';
        assert_int_equal(unlink(kept), 0); /* it is there */
    }
    run_done(&r);
    fake_stop(&k);
}

static void an_edited_text_means_the_object_that_was_shown(void **state)
{
    (void)state;
    expect_edited("true", EXIT_DONE, "object.show", "nothing to change", "");
    expect_edited("sed -i s/300/60/", EXIT_DONE,
        "change.apply "
        "{\"docs\":[{\"op\":\"put\",\"kind\":\"switch\",\"name\":\"lan\",\"nodes\":[\"n1\"]"
        ",\"spec\":{\"ageing_s\":60},\"rev\":\"aa11\",\"node\":\"n1\"}]",
        "", "");
    expect_edited("sed -i s/lan/office/", EXIT_DONE, "\"name\":\"lan\"", "", "");
    expect_edited("sed -i s/lan/office/", EXIT_DONE, "\"to\":\"office\"", "", "");
    expect_edited(
        "sed -i s/ageing_s.*/[/", EXIT_REJECTED, "object.show", "", "your edits are saved in ");
    expect_edited("false", EXIT_REJECTED, "object.show", "", "error: false exited with an error\n");
    expect_edited(NULL, EXIT_USAGE, "object.show", "", "there is no terminal to edit in");
    expect_edited("/nonexistent/editor", EXIT_NOT_FOUND, "object.show", "", "was not found");
}

/* The change is durable when its plan comes: whoever stops looking is told that it goes on. */
static void an_interrupted_change_says_that_it_goes_on(void **state)
{
    static const struct fake_answer script[] = {
        {"change.undo",
            {"{\"id\":@,\"event\":{\"type\":\"plan\",\"change\":\"7f3a12c05566\",\"plan\":\"7f3a\","
             "\"docs\":[],\"nodes\":[]}}"}},
        {NULL},
    };
    struct fake_kard k;
    int said[2], status;
    char text[512] = "";

    (void)state;
    fake_start(&k, script);
    assert_int_equal(pipe(said), 0);
    pid_t pid = fork();
    if (pid == 0) { /* the handler writes to the real standard error */
        dup2(said[1], STDERR_FILENO);
        struct run_around around = {.socket = k.path};
        run_line(&around, "karctl undo 7f3a");
        _exit(99);
    }
    close(said[1]);
    for (int i = 0; i < 200 && !fake_was_asked(&k, "change.undo"); i++)
        usleep(10000);
    usleep(300000); /* until the event has come */
    kill(pid, SIGINT);
    for (ssize_t n = 0, got; (got = read(said[0], text + n, sizeof(text) - 1 - (size_t)n)) > 0;)
        n += got;
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGINT);
    assert_string_equal(text,
        "\nthe change continues in the background; to follow it: karctl status\n"
        "to undo: karctl undo 7f3a12c0\n");
    close(said[0]);
    fake_stop(&k);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(patterns_become_the_names_that_they_fit),
        cmocka_unit_test(what_a_pattern_fits_is_confirmed),
        cmocka_unit_test(a_rename_is_one_document),
        cmocka_unit_test(a_token_stands_alone),
        cmocka_unit_test(the_author_is_who_typed_it),
        cmocka_unit_test(a_list_outside_a_cluster_says_so),
        cmocka_unit_test(a_list_of_one_node_has_its_rows_only),
        cmocka_unit_test(an_edited_text_means_the_object_that_was_shown),
        cmocka_unit_test(an_interrupted_change_says_that_it_goes_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
