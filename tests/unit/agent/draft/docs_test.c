/* The frame of a document: each slip in it is told once, with its reason and the way out. */
#include "test_agent.h"

static void test_slips_in_the_frame(void **state)
{
    struct test_agent *t = *state;
    static const struct {
        const char *doc, *at, *what, *fix;
    } rows[] = {
        {"{'Kind':'switch','name':'a'}", "/docs/0/Kind", "member Kind", "did you mean kind?"},
        {"{'kind':'switch','NAME':'a'}", "/docs/0/NAME", "member NAME", "did you mean name?"},
        {"{'kind':'switch','name':'a','stp':true}", "/docs/0/stp", "member stp", "under spec"},
        {"{'kind':'overlay','name':'a','tos':1}", "/docs/0/tos", "member tos", "under spec"},
        {"{'kind':'SWITCH','name':'a'}", "/docs/0/kind", "no kind SWITCH", "did you mean switch?"},
        {"{'kind':'switch','name':12}", "/docs/0/name", "name must be a string", "name: \"…\""},
        {"{'kind':['switch'],'name':'a'}", "/docs/0/kind", "kind must be a string", "kind: \"…\""},
        {"{'kind':'switch','name':'a','spec':'x'}", "/docs/0/spec", "must be a map",
            "FIELD: VALUE"},
        {"{'kind':'switch'}", "/docs/0", "has no name", "karctl explain"},
        {"{'name':'a','kind':null}", "/docs/0", "has no kind", "karctl explain"},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        char *params = mem_printf("{'docs':[%s]}", rows[i].doc);
        const struct value *e = ask_error(t, "change.plan", params);
        const struct value *all = value_get(e, "errors");
        if (strcmp(text_at(e, "at"), rows[i].at) != 0 ||
            !strstr(text_at(e, "what"), rows[i].what) || !strstr(text_at(e, "fix"), rows[i].fix) ||
            !*text_at(e, "why") || (all && all->n > 1)) {
            show_json(e);
            fail_msg("%s", rows[i].doc);
        }
        free(params);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_slips_in_the_frame, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
