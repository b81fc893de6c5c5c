/* What `trace` finds in the kernel of a node. */
#include "agent/state.h"
#include "intent/kinds/router.h"
#include "test_agent.h"

static const struct value *exit_step(struct test_agent *t)
{
    const struct value *v = must(t, "trace", "{'from':'vm','to':'198.51.100.80'}");
    const struct value *steps = value_get(v, "steps");
    for (size_t i = 0; steps && i < steps->n; i++)
        if (strcmp(text_at(steps->v[i], "kind"), "exit") == 0)
            return steps->v[i];
    show_json(v);
    fail_msg("the trace has no exit step");
    return NULL;
}

static void test_drift_on_the_last_overlay_of_a_router(void **state)
{
    enum { OVERLAYS = 40 };
    struct test_agent *t = *state;
    struct buf b = BUF_INIT;
    buf_add_str(&b, "{'yes':true,'docs':[{'kind':'router','name':'acme','spec':{'exit':'host'}},"
                    "{'kind':'nic','name':'eth1','spec':{'address':'192.0.2.1/24'}}");
    for (int i = 0; i < OVERLAYS; i++)
        buf_printf(&b,
            ",{'kind':'overlay','name':'net%d','spec':{'underlay':'eth1','router':'acme',"
            "'subnet':'10.1.%d.0/24'}}",
            i, i);
    buf_add_str(&b, "]}");
    must(t, "change.apply", buf_cstr(&b));
    buf_done(&b);
    must(t, "change.apply", APPLY("{'kind':'port','name':'vm','spec':{'switch':'net0'}}"));
    netstate_link(kernel_fake_state(t->kernel), "vm")->carrier = true;
    must(t, "node.pause", "{}");
    test_agent_wait(t, 1000);
    expect_text(exit_step(t), "state", "passes");

    const struct intent *in = t->agent->intent;
    const struct object *router = intent_find(in, KIND_ROUTER, "acme", NULL, NULL), *o,
                        *last = NULL;
    for (size_t i = 0; (o = router_each_overlay(in, router, &i));)
        last = o;
    assert_non_null(last);
    netif_set_uint(netstate_link(kernel_fake_state(t->kernel), last->name), NA_UP, 0);
    test_agent_wait(t, 1000);
    const struct value *step = exit_step(t);
    expect_text(step, "state", "unknown");
    assert_non_null(strstr(text_at(step, "reason/why"), last->name));
}

static void test_other_protocols(void **state)
{
    static const char *const rows[][4] = {
        {"b", "esp", "esp", "passes"}, {"b", "protocol=50", "esp", "passes"},
        {"b", "protocol6/ESP", "esp", "passes"}, {"b", "udplite", "udplite", "dropped"},
        {"b", "protocol/99", "99", "dropped"}, {"b", "ping", "icmp", "dropped"},
        {"b", "ah6", "ah", "passes"}, {"10.1.0.1", "esp", "esp", "dropped"},
        {"203.0.113.100", "esp", "esp", "dropped"}, /* a router answers only pings */
    };
    struct test_agent *t = *state;
    must(t, "change.apply",
        "{'yes':true,'docs':[{'kind':'switch','name':'pub','spec':{'uplink':'eth2'}},"
        "{'kind':'router','name':'acme','spec':{'exit':'pub','exit_nodes':'n1','address':'203.0."
        "113.100/24'}},"
        "{'kind':'nic','name':'eth1','spec':{'address':'192.0.2.1/24'}},"
        "{'kind':'overlay','name':'net','spec':{'underlay':'eth1','router':'acme',"
        "'subnet':['10.1.0.0/24','fd00:1::/64']}},"
        "{'kind':'firewall','name':'vpn','spec':{'in':{'protocol':['esp','ah']}}},"
        "{'kind':'port','name':'a','spec':{'switch':'net'}},"
        "{'kind':'port','name':'b','spec':{'switch':'net','firewall':'vpn'}}]}");
    netstate_link(kernel_fake_state(t->kernel), "a")->carrier = true;
    netstate_link(kernel_fake_state(t->kernel), "b")->carrier = true;
    test_agent_wait(t, 1000);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        const struct value *v = must(
            t, "trace", what("{'from':'a','to':'%s','port':'%s'}", rows[i][0], rows[i][1]));
        expect_text(v, "protocol", rows[i][2]);
        expect_text(v, "verdict", rows[i][3]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_drift_on_the_last_overlay_of_a_router, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(test_other_protocols, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
