/* The method `schema` tells a form all that the table of fields says. */
#include "test_agent.h"

static void test_every_field_is_described(void **state)
{
    const struct value *kinds = value_get(must(*state, "schema", "{}"), "kinds");
    assert_int_equal(kinds->n, KIND_COUNT);
    for (size_t k = 0; k < KIND_COUNT; k++) {
        const struct value *fields = value_get(kinds->v[k], "fields");
        assert_null(schema_kinds[k].fields[fields->n].name);
        for (size_t i = 0; i < fields->n; i++)
            assert_non_null(value_get_text(fields->v[i], "type"));
    }
}

static void test_limits_defaults_and_flags(void **state)
{
    static const struct {
        const char *params, *has;
    } rows[] = {
        {"{'kind':'vlan'}", "\"min\":1,\"max\":4094,\"required\":true,\"immutable\":true"},
        {"{'kind':'vlan'}", "\"choices\":[\"802.1Q\",\"802.1ad\"],\"default\":\"802.1Q\""},
        {"{'kind':'vlan'}", "\"refers\":[\"nic\",\"bond\",\"vlan\",\"switch\"]"},
        {"{'kind':'vlan'}", "\"per_node\":true,\"list\":true"},
        {"{'kind':'switch'}", "\"unit\":\"s\",\"min\":0,\"max\":1000000,\"default\":300"},
        {"{'kind':'vxlan'}", "\"fields\":[{\"name\":\"node\",\"type\":\"node\""},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        const struct value *kinds = value_get(must(*state, "schema", rows[i].params), "kinds");
        struct buf json = BUF_INIT;
        assert_int_equal(kinds->n, 1);
        value_to_json(kinds, 0, &json);
        if (!strstr(buf_cstr(&json), rows[i].has))
            fail_msg("%s lacks %s", buf_cstr(&json), rows[i].has);
        buf_done(&json);
    }
    assert_string_equal(
        text_at(ask_error(*state, "schema", "{'kind':'vlna'}"), "code"), "kind-unknown");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_field_is_described),
        cmocka_unit_test(test_limits_defaults_and_flags),
    };
    return cmocka_run_group_tests(tests, setup_founded, teardown);
}
