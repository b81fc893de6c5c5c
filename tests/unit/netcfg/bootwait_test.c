/* When the wait for another manager ends, and what is rendered meanwhile. */
#include "render_world.h"

#define NICS "link eth0 nic up=1 mtu=1500 master=\nlink eth1 nic up=1 mtu=1500 master=\n"
#define ADDRESS "addr eth0 192.0.2.3/24\n"
#define LEASE "addr eth0 192.0.2.3/24 dynamic\n"
#define GATEWAY "route eth0 192.0.2.1 proto=3\n"

enum { LIMIT = 60000 };

static bool observe(struct bootwait *w, const char *kernel, time_ms now)
{
    struct netstate s = state_of(kernel);
    bool lost = bootwait_observe(w, &s, &(struct hostrows){0}, now);
    netstate_done(&s);
    return lost;
}

/* eth0 after a reboot at time 0, read back from the stored form. */
static struct bootwait rebooted(const char *before)
{
    struct bootwait w = {.name = "eth0", .manager = "ifupdown"};
    struct bootwaits read;
    observe(&w, before, 0);
    observe(&w, NICS, 0); /* the manager stops at shutdown */
    struct value *v = bootwaits_to_value(&(struct bootwaits){.v = &w, .n = 1});
    bootwaits_from_value(v, &read);
    value_free(v);
    assert_int_equal(read.n, 1);
    w = read.v[0];
    bootwaits_done(&read);
    bootwait_begin(&w, 0, LIMIT);
    return w;
}

static void ends_when_all_is_back(void **state)
{
    (void)state;
    struct bootwait w = rebooted(NICS ADDRESS "addr eth0 192.0.2.4/24\n" GATEWAY);
    observe(&w, "", 100);
    assert_string_equal(bootwait_missing(&w), "the interface");
    observe(&w, NICS, 200);
    assert_string_equal(bootwait_missing(&w), "an IPv4 address");
    observe(&w, NICS ADDRESS, 300);
    assert_string_equal(bootwait_missing(&w), "an IPv4 default route");
    assert_int_equal(bootwait_deadline(&w), LIMIT);
    observe(&w, NICS ADDRESS GATEWAY, 400);
    observe(&w, NICS ADDRESS GATEWAY, 450);
    assert_int_equal(bootwait_deadline(&w), 400 + BOOTWAIT_LINGER_MS);
    observe(&w, NICS ADDRESS "addr eth0 192.0.2.9/24\n" GATEWAY, 500);
    assert_int_equal(bootwait_deadline(&w), 500 + BOOTWAIT_SETTLE_MS);
    observe(&w, NICS ADDRESS GATEWAY, LIMIT - 1);
    assert_int_equal(bootwait_deadline(&w), LIMIT);
}

static void a_busy_manager_gets_a_bounded_delay(void **state)
{
    (void)state;
    struct bootwait w = rebooted(NICS LEASE GATEWAY);
    observe(&w, NICS LEASE GATEWAY, 100);
    time_ms now = bootwait_deadline(&w);
    assert_true(bootwait_postpone(&w, now));
    assert_int_equal(bootwait_deadline(&w), now + BOOTWAIT_RECHECK_MS);
    assert_false(bootwait_postpone(&w, 100 + BOOTWAIT_LINGER_MS));
    observe(&w, NICS, LIMIT - 1);
    assert_false(bootwait_postpone(&w, LIMIT));
}

static void falls_back_only_for_a_managed_lease(void **state)
{
    (void)state;
    struct bootwait w = rebooted(NICS LEASE GATEWAY);
    observe(&w, NICS, 100);
    struct bootwait unmanaged = w;
    bootwait_end(&w, "ifupdown");
    assert_true(w.fallback[0] && !w.fallback[1]);
    observe(&w, NICS LEASE, LIMIT + 1);
    assert_false(w.fallback[0]);
    assert_int_equal(bootwait_deadline(&w), LIMIT + 1 + BOOTWAIT_LINGER_MS);

    bootwait_end(&unmanaged, "");
    assert_false(unmanaged.fallback[0]);

    w = rebooted(NICS ADDRESS GATEWAY);
    observe(&w, NICS, 100);
    bootwait_end(&w, "ifupdown");
    assert_false(w.fallback[0]);
    observe(&w, NICS ADDRESS, LIMIT + 1);
    assert_int_equal(bootwait_deadline(&w), LIMIT + 1 + BOOTWAIT_LINGER_MS);
}

static void a_late_manager_gets_time_for_its_routes(void **state)
{
#define ATTACHED "link lan bridge ours=A up=1\nlink eth0 nic up=1 mtu=1500 master=lan\n"
    (void)state;
    struct bootwait w = rebooted(NICS LEASE GATEWAY);
    observe(&w, NICS, 100);
    bootwait_end(&w, "ifupdown");
    observe(&w, ATTACHED, LIMIT);
    assert_int_equal(bootwait_deadline(&w), TIME_NEVER);

    observe(&w, ATTACHED LEASE, LIMIT + 100);
    assert_true(w.late && w.fallback[0]);
    assert_int_equal(bootwait_deadline(&w), LIMIT + 100 + BOOTWAIT_LINGER_MS);
    observe(&w, ATTACHED LEASE GATEWAY, LIMIT + 200);
    assert_int_equal(bootwait_deadline(&w), LIMIT + 200 + BOOTWAIT_SETTLE_MS);

    w.late = false;
    observe(&w, ATTACHED LEASE GATEWAY, LIMIT + 200 + BOOTWAIT_SETTLE_MS);
    assert_false(w.late || w.fallback[0]);
}

static const char *master_of(const struct world *w, const char *name)
{
    return netif_name(netstate_link(&w->actual, name), NA_MASTER);
}

static void the_members_of_a_bond_wait_together(void **state)
{
    (void)state;
    struct world w;
    struct bootwait wait = rebooted(NICS LEASE GATEWAY);
    world_open(&w, NICS);
    w.bootwaits = &(struct bootwaits){.v = &wait, .n = 1};
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\", \"eth0\"]}");
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"up0\"}");
    observe(&wait, NICS, 100);
    world_converge(&w);
    assert_string_equal(master_of(&w, "up0"), "lan");
    assert_string_equal(master_of(&w, "eth0"), "");
    assert_string_equal(master_of(&w, "eth1"), "");
    assert_string_equal(w.notes.v[0].reason.what, "waiting for ifupdown to configure eth0 on n1");

    bootwait_end(&wait, "ifupdown");
    world_converge(&w);
    assert_string_equal(master_of(&w, "eth0"), "up0");
    assert_string_equal(master_of(&w, "eth1"), "up0");
    bootwait_observe(&wait, &w.actual, &w.hostrows, LIMIT);
    assert_true(bootwaits_need_lease(w.bootwaits, "lan"));
    assert_false(bootwaits_need_lease(w.bootwaits, "up0"));
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ends_when_all_is_back),
        cmocka_unit_test(a_busy_manager_gets_a_bounded_delay),
        cmocka_unit_test(falls_back_only_for_a_managed_lease),
        cmocka_unit_test(a_late_manager_gets_time_for_its_routes),
        cmocka_unit_test(the_members_of_a_bond_wait_together),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
