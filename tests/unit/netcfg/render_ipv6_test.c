/* IPv6 routes and addresses on links whose MTU is too small for IPv6. */
#include "render_world.h"

#define HOST "link lo nic up=1 mtu=65536 master=\n"

static void ipv6_routes_avoid_links_with_a_small_mtu(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"{\"mtu\": 1200}", "{\"mtu\": 1280}"}, {"{\"mtu\": 1280}", "{\"mtu\": 1200}"}};
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct world w;
        world_open(&w, HOST);
        world_add(&w, KIND_SWITCH, "a", "n1", cases[i][0]);
        world_add(&w, KIND_SWITCH, "b", "n1", cases[i][1]);
        world_add(&w, KIND_ROUTE, "out", "n1",
            "{\"to\": \"::/0\", \"via\": [\"fe80::1%a\", \"fe80::1%b\"]}");
        world_render(&w);
        assert_int_equal(w.desired.routes.n, 1);
        assert_int_equal(w.desired.routes.v[0].more_n, 0);
        assert_string_equal(w.desired.routes.v[0].link, i == 0 ? "b" : "a");
        assert_int_equal(w.notes.n, 1);
        assert_string_equal(
            w.notes.v[0].reason.why, "the interface has MTU 1200, and IPv6 requires 1280");
        world_close(&w);
    }
}

static void an_adopted_bridge_with_a_small_mtu_has_no_ipv6(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST "link lan bridge up=1 mtu=1200 master=\n");
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"adopt\": true, \"address\": [\"2001:db8::1/64\"]}");
    world_add(&w, KIND_ROUTE, "out", "n1", "{\"to\": \"2001:db8:1::/64\", \"via\": [\"lan\"]}");
    world_render(&w);
    assert_int_equal(w.desired.addrs.n, 0);
    assert_int_equal(w.desired.routes.n, 0);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ipv6_routes_avoid_links_with_a_small_mtu),
        cmocka_unit_test(an_adopted_bridge_with_a_small_mtu_has_no_ipv6),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
