/* Which switches the host is isolated from, what a tunnel accepts, and where the packet filter
 * stands in a plan. tests/netns/isolation_*_test.sh send the packets. */
#include "netcfg/rows/row.h"
#include "render_world.h"

#define HOST                                                                               \
    "link eth0 nic up=1 mtu=1500 master=\nlink eth1 nic up=1 mtu=1500 master=\naddr eth0 " \
    "192.0.2.1/24\n"
#define ENDS \
    "\"underlay\":\"eth0\",\"vni\":7,\"endpoints\":[{\"node\":\"n1\",\"address\":\"192.0.2.1\"},"

static size_t entries(const struct netstate *s, enum filter_role role)
{
    size_t n = 0;
    for (size_t i = 0; i < s->filters.n; i++)
        n += s->filters.v[i].role == role;
    return n;
}

static void the_host_is_present_only_where_it_was_put(void **state)
{
    (void)state;
    static const struct {
        const char *spec, *address;
        uint8_t proto;
        bool isolated;
    } cases[] = {
        {"{}", NULL, 0, true},
        {"{\"uplink\":\"eth1\"}", NULL, 0, true},
        {"{\"uplink\":\"eth0\"}", NULL, 0, false},
        {"{\"dhcp\":true}", NULL, 0, false},
        {"{\"address\":[\"10.0.0.1/24\"]}", NULL, 0, false},
        {"{}", "10.0.0.1/24", 0, false},
        {"{}", "10.0.0.1/24", NET_PROTO, true}, /* kar's own, about to be removed */
        {"{}", "fe80::1/64", 0, false},
        {"{}", "fe80::1/64", ADDR_PROTO_LINK_LOCAL, true},
        {"{}", "2001:db8::1/64", ADDR_PROTO_ADVERTISED, true},
        {"{\"adopt\":true}", "2001:db8::1/64", ADDR_PROTO_ADVERTISED, false},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct world w;
        print_message("case %zu\n", i);
        world_open(&w,
            strstr(cases[i].spec, "adopt") ? HOST "link lan bridge up=1 mtu=1500 master=\n" : HOST);
        world_add(&w, KIND_SWITCH, "lan", "n1", cases[i].spec);
        world_converge(&w);
        struct kop op = {.type = KOP_ADDR_ADD, .addr = {.link = "lan", .proto = cases[i].proto}};
        if (cases[i].address != NULL) {
            assert_int_equal(prefix_parse(cases[i].address, &op.addr.prefix), 0);
            assert_int_equal(netstate_apply(&w.actual, &op, NULL), 0);
        }
        world_render(&w);
        assert_int_equal(entries(&w.desired, FILTER_ISOLATE), cases[i].isolated);
        assert_int_equal(w.desired.rulesets.n, cases[i].isolated);
        world_close(&w);
    }
}

static void the_management_interface_is_never_isolated(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    struct change *c = test_edit(&w.n1, ++w.wall, w.in, &intent_node(w.in, "n1")->id,
        test_object(KIND_NODE, "n1", "all", "{\"management\":\"eth1\"}"));
    intent_apply(w.in, c);
    change_free(c);
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\":\"eth1\"}");
    world_render(&w);
    assert_int_equal(w.desired.filters.n, 0);
    world_close(&w);
}

/* The kinds of a plan's operations, each run of equal ones once. */
static void expect_order(struct world *w, const char *order)
{
    struct buf b = BUF_INIT;
    struct plan p;
    world_render(w);
    plan_make(&w->desired, &w->actual, NULL, &p);
    for (size_t i = 0; i < p.n; i++)
        if (p.v[i].type != KOP_LINK_SET && (i == 0 || p.v[i].type != p.v[i - 1].type))
            buf_printf(&b, "%s ", kop_type_text(p.v[i].type));
    assert_string_equal(buf_cstr(&b), order);
    buf_done(&b);
    plan_done(&p);
    world_converge(w);
}

static void the_filter_covers_the_whole_life_of_a_tunnel(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_OVERLAY, "red", "all", "{" ENDS "{\"address\":\"192.0.2.9\"}]}");
    expect_order(&w, "ruleset-add filter-add link-create fdb-add ");

    w.features.has[KF_VXLAN] = false; /* the overlay is left out, and keeps its device */
    expect_order(&w, "");
    assert_int_equal(entries(&w.actual, FILTER_VNI), 1);
    assert_int_equal(entries(&w.actual, FILTER_ENDPOINT), 1);

    world_delete(&w, KIND_OVERLAY, "red");
    expect_order(&w, "link-delete filter-delete ruleset-delete ");
    world_close(&w);
}

/* Whether the overlay is still rendered, or left out with its device as it was. */
static void a_removed_node_is_refused_although_an_overlay_lists_it(void **state)
{
    (void)state;
    for (int left_out = 0; left_out <= 1; left_out++) {
        struct world w;
        world_open(&w, HOST);
        world_add(&w, KIND_NODE, "n2", "all", "{}");
        world_add(&w, KIND_OVERLAY, "red", "all",
            "{" ENDS "{\"node\":\"n2\",\"address\":\"192.0.2.2\"},{\"address\":\"192.0.2.9\"}]}");
        world_converge(&w);
        assert_int_equal(entries(&w.actual, FILTER_ENDPOINT), 2);
        struct change *c = test_delete(&w.n1, ++w.wall, w.in, &intent_node(w.in, "n2")->id);
        intent_apply(w.in, c);
        change_free(c);
        w.features.has[KF_VXLAN] = !left_out;
        world_converge(&w);
        assert_int_equal(entries(&w.actual, FILTER_ENDPOINT), 1);
        world_close(&w);
    }
}

static void a_guard_stays_when_nft_is_lost(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_SWITCH, "lan", "n1", "{}");
    world_add(&w, KIND_PORT, "vm", "n1",
        "{\"switch\":\"lan\",\"guest_mac\":\"02:00:00:00:00:11\",\"address\":[\"10.0.0.11\"]}");
    world_converge(&w);
    size_t elements = w.actual.elements.n;
    assert_true(elements > 0);
    w.features.has[KF_NFTABLES] = false;
    world_converge(&w);
    assert_int_equal(w.actual.elements.n, elements);
    assert_true(netstate_has_ruleset(&w.actual));
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_guard_stays_when_nft_is_lost),
        cmocka_unit_test(the_host_is_present_only_where_it_was_put),
        cmocka_unit_test(the_management_interface_is_never_isolated),
        cmocka_unit_test(the_filter_covers_the_whole_life_of_a_tunnel),
        cmocka_unit_test(a_removed_node_is_refused_although_an_overlay_lists_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
