/* project_test.c: the requests that karctl sends in a project, and those that it refuses. */
#include "cli/hint.h"
#include "fake_kard.h"

#define RESULT(json) "{\"id\":@,\"result\":" json "}"
#define NO_CHANGE RESULT("{\"change\":null,\"docs\":[],\"nodes\":[]}")

static const struct fake_answer quiet[] = {{"agent.info", {RESULT("{\"cluster\":{}}")}},
    {"change.apply", {NO_CHANGE}}, {"object.list", {RESULT("{\"objects\":[]}")}}, {NULL}};

/* Takes KAR_PROJECT, which may be NULL. *ret_asked is the caller's. */
static struct run run_with(
    const struct fake_answer *script, const char *variable, const char *line, char **ret_asked)
{
    struct fake_kard k;

    fake_start(&k, script);
    struct run r = run_line(&(struct run_around){.socket = k.path, .project = variable}, line);
    *ret_asked = mem_strdup(fake_asked(&k));
    fake_stop(&k);
    return r;
}

static void the_option_is_a_parameter_or_the_field(void **state)
{
    static const struct {
        const char *variable, *line, *param, *field;
    } cases[] = {
        {NULL, "karctl --project acme port list", "acme"},
        {NULL, "karctl port list --project acme", "acme"},
        {"acme", "karctl port list", "acme"},
        {"globex", "karctl port list --project=acme", "acme"},
        {NULL, "karctl overlay create web --project acme", "acme"},
        {NULL, "karctl router set main --project acme --exit none", "acme"},
        {NULL, "karctl router set main --project acme --unset exit", "acme"},
        {NULL, "karctl port set vm --project acme --nodes n2", "acme"},
        {NULL, "karctl firewall add-rule web --project acme --in tcp=80", "acme"},
        {NULL, "karctl router set legacy --project acme", NULL, "acme"},
        {NULL, "karctl router set --project acme legacy --yes", NULL, "acme"},
        {"globex", "karctl router set legacy --project acme", "globex", "acme"},
        {NULL, "karctl router set legacy --unset project"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct value *params = NULL;
        char *asked;
        struct run r = run_with(quiet, cases[i].variable, cases[i].line, &asked);
        assert_int_equal(r.code, EXIT_DONE);
        const char *json = strchr(asked, ' ');
        assert_int_equal(value_from_json(json, strcspn(json, "\n"), &params, NULL), 0);
        const struct value *docs = value_get(params, "docs");
        const char *param = value_get_text(params, "project");
        const char *field = docs ? value_get_text(value_get(docs->v[0], "spec"), "project") : NULL;
        if (strcmp(param ? param : "", cases[i].param ? cases[i].param : "") != 0 ||
            strcmp(field ? field : "", cases[i].field ? cases[i].field : "") != 0)
            fail_msg("%s: %s", cases[i].line, asked);
        value_free(params);
        free(asked);
        run_done(&r);
    }
}

static void refusals_send_nothing(void **state)
{
    static const struct {
        const char *variable, *line;
        int code;
        const char *error;
    } cases[] = {
        {NULL, "karctl --project acme history", EXIT_DENIED,
            "error: karctl history is not available in project acme"},
        {NULL, "karctl vlan list --project acme", EXIT_DENIED, "without --project"},
        {"acme", "karctl node remove n2 --yes", EXIT_DENIED, "without KAR_PROJECT"},
        {"acme", "karctl backup /nonexistent/file", EXIT_DENIED, "karctl backup is not"},
        {"acme", "karctl project set acme --quota ports=9", EXIT_DENIED, "project set is not"},
        {"acme", "karctl port delete vm --force", EXIT_DENIED, "--force is not"},
        {"acme", "karctl export --at 7f3a12c0", EXIT_DENIED, "--at is not"},
        {"acme", "karctl export vlan", EXIT_DENIED, "cannot export the kind vlan"},
        {"acme", "karctl explain overlay.underlay", EXIT_DENIED, "fix: karctl explain overlay"},
        {NULL, "karctl port move vm --to n2 --project acme", EXIT_DENIED,
            "karctl --project acme port set NAME --nodes"},
        {"acme", "karctl why vm", EXIT_DENIED, "why FROM TO"},
        {NULL, "karctl --project acme router set legacy", EXIT_USAGE, "needs a field to set"},
        {NULL, "karctl port list --project=", EXIT_USAGE, "not the name of a project"},
        {"Acme!", "karctl port list", EXIT_USAGE, "KAR_PROJECT is not the name"},
        {NULL, "karctl --project a port list --project b", EXIT_USAGE, "given twice"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char *asked;
        struct run r = run_with(quiet, cases[i].variable, cases[i].line, &asked);
        if (r.code != cases[i].code || !strstr(r.err, cases[i].error) || *asked)
            fail_msg("%s: %d %s%s", cases[i].line, r.code, r.err, asked);
        free(asked);
        run_done(&r);
    }
}

static void hints_work_as_pasted(void **state)
{
    static const char text[] = "karctl port set a --nodes n1 && karctl history; karctl is";
    static const char *const expected[] = {
        [PROJECT_FROM_TOKEN] = text,
        [PROJECT_FROM_VARIABLE] =
            "karctl port set a --nodes n1 && KAR_PROJECT= karctl history; karctl is",
        [PROJECT_FROM_OPTION] =
            "karctl --project acme port set a --nodes n1 && karctl history; karctl is",
    };
    (void)state;
    for (unsigned i = 0; i < ARRAY_LEN(expected); i++) {
        char *hint = hint_text(&(struct screen){.project = "acme", .project_from = i}, text);
        assert_string_equal(hint, expected[i]);
        free(hint);
    }
}

#define USAGE "\"usage\":{\"ports\":{\"used\":2,\"limit\":2},\"rules\":{\"used\":0,\"limit\":9}}"
#define FAILED "{\"state\":\"failed\",\"reason\":{\"what\":\"no\",\"fix\":\"karctl port list\"}}"
#define PORT(name)                                                                                \
    "{\"kind\":\"port\",\"name\":\"" name "\",\"nodes\":[\"n1\"],\"status\":{\"n1\":" FAILED "}," \
    "\"spec\":{\"switch\":\"web\",\"guard\":true,\"project\":\"acme\"}}"

static const struct fake_answer listed[] = {
    {"agent.info", {RESULT("{\"node\":{\"name\":\"n1\"}}")}},
    {"object.list",
        {RESULT("{\"objects\":[{\"kind\":\"project\",\"name\":\"acme\"," USAGE
                "}," PORT("b") "," PORT("a") ",{\"kind\":\"overlay\",\"name\":\"web\",\"nodes\":"
                                             "\"all\",\"spec\":{\"router\":\"main\"},"
                                             "\"status\":{\"n1\":{\"state\":\"active\"}}}]}")}},
    {NULL}};

static void expect_output(const char *line, int code, const char *expected)
{
    char *asked;
    struct run r = run_with(listed, NULL, line, &asked);

    assert_string_equal(r.out, expected);
    assert_int_equal(r.code, code);
    assert_non_null(strstr(asked, "\"project\":\"acme\""));
    free(asked);
    run_done(&r);
}

static void status_groups_objects_by_their_cause(void **state)
{
    (void)state;
    expect_output("karctl status --project acme", EXIT_DIFFERS,
        "project acme: not converged\n"
        "objects: 1 active, 2 failed\n"
        "\n"
        "  QUOTA  USED  LIMIT  STATE\n"
        "  ports     2      2  full\n"
        "  rules     0      9  -\n"
        "\n"
        "not active:\n"
        "    port a on n1 failed: no\n"
        "      fix: karctl --project acme port list\n"
        "      also affects: port b on n1\n");
}

/* The Ansible module needs it to find the port that a document without nodes means. */
static void status_names_the_answering_node(void **state)
{
    char *asked;
    struct value *v = NULL;
    struct run r = run_with(listed, NULL, "karctl status --project acme -o json", &asked);

    (void)state;
    assert_int_equal(value_from_json(r.out, strlen(r.out), &v, NULL), 0);
    assert_string_equal(value_get_text(value_get(v, "node"), "name"), "n1");
    value_free(v);
    free(asked);
    run_done(&r);
}

static void an_export_has_only_what_the_project_sets(void **state)
{
    (void)state;
    expect_output("karctl export --project acme", EXIT_DONE,
        "kind: overlay\nname: web\nspec:\n  router: main\n---\n"
        "kind: port\nname: a\nnodes: [n1]\nspec:\n  switch: web\n---\n"
        "kind: port\nname: b\nnodes: [n1]\nspec:\n  switch: web\n");
    expect_output("karctl export overlay --project acme -o name", EXIT_DONE, "web\n");
}

static void completion_stays_in_the_project(void **state)
{
    (void)state;
    expect_output("karctl __complete -- --project acme port show w", EXIT_DONE, "web\n");
    struct run r = run_line(
        &(struct run_around){.project = "acme"}, "karctl __complete -- overlay create web --");
    assert_non_null(strstr(r.out, "--router"));
    assert_null(strstr(r.out, "--underlay"));
    run_done(&r);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_option_is_a_parameter_or_the_field),
        cmocka_unit_test(refusals_send_nothing),
        cmocka_unit_test(hints_work_as_pasted),
        cmocka_unit_test(status_groups_objects_by_their_cause),
        cmocka_unit_test(status_names_the_answering_node),
        cmocka_unit_test(an_export_has_only_what_the_project_sets),
        cmocka_unit_test(completion_stays_in_the_project),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
