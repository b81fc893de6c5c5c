/* plan_summary_test.c: which entries of a plan are summarized, and plans of faulty nodes. */
#include "agent/changes/plan_summary.h"
#include "test_agent.h"

enum { LONG = PLAN_SERIES_MAX + 1 };

static struct value *parse(const char *text)
{
    struct value *v = NULL;
    char *json = mem_strdup(text);
    for (char *p = json; (p = strchr(p, '\''));)
        *p = '"';
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    free(json);
    return v;
}

/* Adds n entries whose texts end in different addresses. */
static void add(struct value *plan, const char *list, int n, const char *members, const char *text)
{
    for (int i = 1; i <= n; i++)
        value_add(
            value_get(plan, list), parse(what("{%s,'text':'%s 10.0.0.%d'}", members, text, i)));
}

#define BLUE "'kind':'overlay','name':'blue'"

static void test_only_long_series_are_shortened(void **state)
{
    struct value *plan = parse("{'operations':[],'steps':[]}");
    (void)state;
    add(plan, "operations", LONG, BLUE, "forward to");
    add(plan, "operations", 1, BLUE ",'disruptive':true", "forward to");
    add(plan, "operations", 1, BLUE, "accept from");
    add(plan, "operations", LONG - 1, "'kind':'overlay','name':'red'", "forward to");
    add(plan, "steps", LONG, BLUE, "Create the tunnel to");
    add(plan, "steps", LONG, "'kind':'firewall','name':'web'", "Allow connections from");
    for (int again = 0; again < 2; again++) {
        plan_summarize(plan);
        expect_text(plan, "operations/0/text", "forward to 10.0.0.1, and 16 similar");
        assert_non_null(at(plan, "operations/1/disruptive"));
        expect_text(plan, "operations/2/text", "accept from 10.0.0.1");
        assert_int_equal(count_at(plan, "operations"), 3 + LONG - 1);
        assert_int_equal(plan_operations(plan), 2 * LONG + 1);
        assert_int_equal(count_at(plan, "steps"), 1 + LONG);
        assert_int_equal(at(plan, "omitted/steps")->i, LONG - 1);
    }
    value_free(plan);
}

static void test_malformed_plans(void **state)
{
    static const struct {
        const char *plan;
        size_t operations;
    } rows[] = {
        {"7", 0},
        {"{'operations':{},'steps':'x','omitted':[1]}", 0},
        {"{'operations':[1],'omitted':{'operations':-5,'steps':'x'}}", 1},
        {"{'operations':[1],'omitted':{'operations':9223372036854775807}}", 1},
        {"{'operations':[1,2,3,4,5,6,7,8,9,null,[],{},{'text':1},'',true,0,0,{'kind':[]}]}", 18},
    };
    (void)state;
    plan_summarize(NULL);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct value *plan = parse(rows[i].plan);
        assert_null(plan_omitted(plan));
        plan_summarize(plan);
        assert_int_equal(plan_operations(plan), rows[i].operations);
        value_free(plan);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_long_series_are_shortened),
        cmocka_unit_test(test_malformed_plans),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
