/* An object takes another name through the API: one change, the same interface, and back. */
#include "test_agent.h"

/* A link is down for a moment while it is renamed: that is confirmed. */
#define RENAME(docs) "{'yes':true,'docs':[" docs "]}"
#define OFFICE "{'op':'set','kind':'switch','name':'lan','to':'office'}"

static char *id_of(struct test_agent *t, const char *params)
{
    return mem_strdup(text_at(must(t, "object.show", params), "id"));
}

static void test_ports_follow_and_undo_brings_all_back(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply",
        APPLY(LAN "," TAP7 ",{'kind':'port','name':'db1','spec':{'switch':'lan',"
                  "'type':'veth'}}"));
    char *before = id_of(t, "{'kind':'switch','name':'lan'}");
    const struct value *v = must(t, "change.apply", RENAME(OFFICE));
    assert_int_equal(count_at(v, "docs"), 3);
    char *after = id_of(t, "{'kind':'switch','name':'office'}");
    assert_string_equal(before, after);
    assert_true(kernel_has(t, "office"));
    assert_false(kernel_has(t, "lan"));
    expect_text(must(t, "object.show", "{'kind':'port','name':'tap7'}"), "spec/switch", "office");

    must(t, "change.apply", RENAME("{'op':'set','kind':'port','name':'db1','to':'db2'}"));
    assert_true(kernel_has(t, "db2"));
    assert_true(kernel_has(t, "db1-gst")); /* it may be a guest's already */

    v = must(t, "change.apply", RENAME("{'op':'set','kind':'switch','name':'office','to':'x'}"));
    char *second = mem_printf("{'yes':true,'change':'%.12s'}", text_at(v, "change"));
    must(t, "change.undo", second);
    assert_true(kernel_has(t, "office"));
    expect_text(must(t, "object.show", "{'kind':'port','name':'tap7'}"), "spec/switch", "office");
    free(before);
    free(after);
    free(second);
}

static void expect_renamed(struct test_agent *t, const char *kind, const char *from, const char *to)
{
    char *doc = mem_printf(
        "{'yes':true,'docs':[{'op':'set','kind':'%s','name':'%s','to':'%s'}]}", kind, from, to);
    must(t, "change.apply", doc);
    assert_true(kernel_has(t, to));
    assert_false(kernel_has(t, from));
    assert_int_equal(count_at(must(t, "drift.list", NULL), "standing"), 0);
    free(doc);
}

/* What cannot be changed still follows: it means the same under another name. */
static void test_what_is_fixed_follows_too(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply",
        APPLY(LAN ",{'kind':'vlan','name':'v9','spec':{'parent':'lan','tag':9,"
                  "'address':'10.9.0.1/24'}},"
                  "{'kind':'vlan','name':'st','spec':{'parent':'eth1','tag':8,"
                  "'address':'10.8.0.1/24'}}"));
    must(t, "change.apply",
        "{'yes':true,'force':true,'docs':["
        "{'kind':'overlay','name':'mesh','nodes':'n1','spec':{'vlan':'st'}},"
        "{'kind':'overlay','name':'pair','spec':{'endpoints':[{'node':'n1','vlan':'st'},"
        "{'address':'10.8.0.2'}]}}]}");
    expect_renamed(t, "switch", "lan", "office");
    expect_text(must(t, "object.show", "{'kind':'vlan','name':'v9'}"), "spec/parent", "office");
    expect_renamed(t, "vlan", "st", "storage");
    expect_text(must(t, "object.show", "{'kind':'overlay','name':'mesh'}"), "spec/vlan", "storage");
    expect_text(must(t, "object.show", "{'kind':'overlay','name':'pair'}"), "spec/endpoints/0/vlan",
        "storage");
    expect_error(ask_error(t, "change.apply",
                     APPLY("{'op':'set','kind':'overlay','name':'mesh','spec':{'vlan':'v9'}}")),
        "field-immutable", "/docs/0/spec/vlan", "");
}

/* A link is down while it is renamed: that is asked about where somebody would notice. */
static void test_only_a_used_one_asks(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", APPLY(LAN));
    must(t, "change.apply", APPLY(OFFICE));
    must(t, "change.apply", APPLY("{'kind':'port','name':'tap7','spec':{'switch':'office'}}"));
    expect_error(ask_error(t, "change.apply",
                     APPLY("{'op':'set','kind':'switch','name':'office','to':'lan'}")),
        "confirm-needed", "", "is interrupted");
    must(t, "change.apply", APPLY("{'op':'delete','kind':'port','name':'tap7'}"));
    must(t, "change.apply",
        APPLY("{'op':'set','kind':'switch','name':'office','spec':{'address':'10.9.0.1/24'}}"));
    expect_error(ask_error(t, "change.apply",
                     APPLY("{'op':'set','kind':'switch','name':'office','to':'lan'}")),
        "confirm-needed", "", "is interrupted");
}

static void test_what_cannot_be_renamed(void **state)
{
    struct test_agent *t = *state;
    must(
        t, "change.apply", APPLY(LAN "," TAP7 ",{'kind':'nic','name':'eth2','spec':{'mtu':1400}}"));
    char *before = snapshot(t);
    expect_error(ask_error(t, "change.apply",
                     APPLY("{'op':'set','kind':'switch','name':'lan','to':'tap7'}")),
        "name-taken", "/docs/0/name", "the name tap7 is taken");
    expect_error(ask_error(t, "change.apply",
                     APPLY("{'op':'set','kind':'switch','name':'lan','to':'a name'}")),
        "name-invalid", "/docs/0/name", "");
    expect_error(
        ask_error(t, "change.apply", APPLY("{'op':'set','kind':'nic','name':'eth2','to':'eth9'}")),
        "name-invalid", "/docs/0/to", "cannot be renamed");
    expect_error(
        ask_error(t, "change.apply", APPLY("{'op':'set','kind':'node','name':'n1','to':'n9'}")),
        "managed", "/docs/0/to", "karctl node rename n1 n9");
    expect_error(ask_error(t, "change.apply",
                     APPLY("{'op':'delete','kind':'switch','name':'lan','to':'x'}")),
        "field-conflict", "/docs/0/to", "");
    char *after = snapshot(t);
    assert_string_equal(before, after);
    free(before);
    free(after);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_ports_follow_and_undo_brings_all_back, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(test_what_is_fixed_follows_too, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(test_only_a_used_one_asks, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(test_what_cannot_be_renamed, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
