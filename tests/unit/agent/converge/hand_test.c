/* Somebody renames interfaces of ours: they are known by their mark, whatever they are called. */
#include "test_agent.h"

#define ALL                                                                           \
    APPLY(LAN "," TAP7 ",{'kind':'port','name':'pair','spec':{'switch':'lan','type':" \
              "'veth'}},{'kind':'vlan','name':'storage','spec':{'parent':'eth0','tag':110}}")

static const struct {
    const char *kind, *name, *field;
} rows[] = {
    {"switch", "lan", "ageing_s"},
    {"port", "tap7", "mtu"},
    {"port", "pair", "mtu"},
    {"vlan", "storage", "mtu"},
};

static void rename_by_hand(struct test_agent *t, const char *name)
{
    struct kop op = {.type = KOP_LINK_RENAME, .new_name = "moved"};
    op.link = netstate_link(kernel_fake_state(t->kernel), name);
    assert_non_null(op.link);
    struct netif link = *op.link;
    op.link = &link;
    assert_int_equal(netstate_apply(kernel_fake_state(t->kernel), &op, NULL), 0);
}

static void expect_back(struct test_agent *t, size_t i)
{
    char params[96];
    snprintf(params, sizeof(params), "{'kind':'%s','name':'%s'}", rows[i].kind, rows[i].name);
    expect_text(must(t, "object.show", params), "status/n1/state", "active");
    assert_true(kernel_has(t, rows[i].name));
    assert_false(kernel_has(t, "moved"));
    assert_true(kernel_has(t, "pair-gst"));
}

static void test_it_gets_its_name_back(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", ALL);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        rename_by_hand(t, rows[i].name);
        test_agent_wait(t, 1000);
        expect_back(t, i);
    }
}

/* A change is judged while it has the other name: its own far end has not taken its name. */
static void test_it_can_be_changed_meanwhile(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", ALL);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        char params[160];
        snprintf(params, sizeof(params),
            "{'yes':true,'docs':[{'op':'set','kind':'%s','name':'%s','spec':{'%s':1400}}]}",
            rows[i].kind, rows[i].name, rows[i].field);
        rename_by_hand(t, rows[i].name);
        must(t, "change.apply", params);
        test_agent_wait(t, 1000);
        expect_back(t, i);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_it_gets_its_name_back, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(test_it_can_be_changed_meanwhile, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
