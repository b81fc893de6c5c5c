/* project_test.c: the requests that karctl sends in a project, and those that it refuses. */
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

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_option_is_a_parameter_or_the_field),
        cmocka_unit_test(refusals_send_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
