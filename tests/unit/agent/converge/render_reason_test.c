/* render_reason_test.c: each change takes the expected render path, for the expected reason. */
#include "agent/converge/converge.h"
#include "test_agent.h"

#define PORT(name, fields) "{'kind':'port','name':'" name "','spec':{'switch':'lan'" fields "}}"

static uint64_t full_renders(const uint64_t counts[FULL_REASONS])
{
    uint64_t n = 0;
    for (size_t i = FULL_NONE + 1; i < FULL_REASONS; i++)
        n += counts[i];
    return n;
}

static void test_changes_are_counted_by_reason(void **state)
{
    static const struct {
        const char *params;
        enum render_reason reason;
    } changes[] = {
        {APPLY(LAN), FULL_HOST_UPLINK},
        {APPLY(PORT("tap1", "")), FULL_NONE},
        {APPLY(PORT("tap2", ",'rate_mbit':10")), FULL_NONE},
        {APPLY("{'kind':'switch','name':'leased','spec':{'dhcp':true}}"), FULL_FIELD},
        {APPLY("{'kind':'loopback','name':'ends'}"), FULL_KIND},
        {APPLY("{'kind':'firewall','name':'web'}"), FULL_NONE},
        {APPLY("{'kind':'switch','name':'dmz'}"), FULL_TENANTS},
    };
    struct test_agent *t = *state;
    const struct render_counts *now = &converge_stats(t->agent)->renders;
    for (size_t i = 0; i < ARRAY_LEN(changes); i++) {
        const struct render_counts before = *now;
        enum render_reason reason = changes[i].reason;
        must(t, "change.apply", changes[i].params);
        assert_int_equal(now->applied[reason], before.applied[reason] + 1);
        assert_int_equal(now->previewed[reason], before.previewed[reason] + 1);
        if (reason == FULL_NONE)
            assert_int_equal(full_renders(now->applied), full_renders(before.applied));
    }
}

static void test_the_metric_names_path_and_reason(void **state)
{
    struct buf text = BUF_INIT;
    must(*state, "change.apply", APPLY(LAN));
    must(*state, "change.apply", APPLY(TAP7));
    const struct value *parts = at(must(*state, "metrics", "{}"), "parts");
    for (size_t i = 0; i < parts->n; i++)
        buf_add_str(&text, parts->v[i]->s);
    assert_non_null(
        strstr(buf_cstr(&text), "kar_renders_total{stage=\"apply\",path=\"incremental\"} 1\n"));
    assert_non_null(strstr(buf_cstr(&text),
        "kar_renders_total{stage=\"apply\",path=\"full\",reason=\"host_uplink\"} 1\n"));
    buf_done(&text);
}

/* The change's own read of the uplink consumes the kernel's notification. */
static void test_a_carrier_lost_during_a_small_change_is_reported(void **state)
{
    struct test_agent *t = *state;
    struct test_call call = {0};
    must(t, "change.apply", APPLY(LAN));
    uint64_t before = converge_stats(t->agent)->operations;
    test_begin(t, &call, "change.apply", APPLY(TAP7));
    while (converge_stats(t->agent)->operations == before)
        assert_true(agent_work(t->agent));
    ((struct netif *)netstate_link(kernel_fake_state(t->kernel), "eth1"))->carrier = false;
    test_agent_wait(t, 1000);
    test_end(&call);
    expect_text(must(t, "status", "{}"), "not_active/0/state", "no-connectivity");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_changes_are_counted_by_reason, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(
            test_the_metric_names_path_and_reason, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(
            test_a_carrier_lost_during_a_small_change_is_reported, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
