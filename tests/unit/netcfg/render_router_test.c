/* Routers on the fake kernel: numbers, host-wide settings, and the way back from any point of a
 * plan. tests/netns/router_test.sh sends the packets. */
#include "netcfg/host/forwarding.h"
#include "netcfg/kinds/router.h"
#include "netcfg/nftables/part_guard.h"
#include "netcfg/reconcile/reconcile_parts.h"
#include "netcfg/rows/row.h"
#include "render_world.h"

#define HOST "link eth0 nic up=1 mtu=1500 master=\naddr eth0 192.0.2.1/24\n"
#define OVERLAY(settings)                                                   \
    "{" settings "\"underlay\":\"eth0\",\"endpoints\":[{\"node\":\"n1\"}]," \
    "\"subnet\":[\"10.1.0.0/24\",\"fd00:1::/64\"]}"
#define RED "\"router\":\"red\","

static void apply_all(struct netstate *s, const struct plan *p, size_t n)
{
    struct err e;
    for (size_t i = 0; i < n; i++)
        if (netstate_apply(s, &p->v[i], &e) != 0)
            fail_msg("%s", e.what);
}

/* What the journal restores after a crash behind each operation. */
static void expect_undone(const struct world *w, const struct plan *p)
{
    struct plan undo, stored;
    struct err e;
    plan_invert(p, &w->actual, &undo);
    struct value *journal = plan_to_value(&undo);
    assert_int_equal(plan_from_value(journal, &stored, &e), 0);
    for (size_t n = 0; n <= p->n; n++) {
        struct netstate s;
        netstate_copy(&s, &w->actual);
        apply_all(&s, p, n);
        for (size_t i = 0; i < stored.n; i++)
            (void)netstate_apply(&s, &stored.v[i], &e);
        assert_int_equal(s.links.n, w->actual.links.n);
        assert_true(rows_equal(&s, &w->actual, ROW_FORWARDING));
        assert_true(rows_equal(&s, &w->actual, ROW_VRF_RULE));
        assert_true(rows_equal(&s, &w->actual, ROW_UNREACHABLE));
        assert_true(rows_equal(&s, &w->actual, ROW_ADDR));
        netstate_done(&s);
    }
    value_free(journal);
    plan_done(&stored);
    plan_done(&undo);
}

/* One round of the reconciler, with its saved values. A second plan must be empty. */
static void converge(struct world *w)
{
    struct borrowed added, over;
    struct plan p;
    world_render(w);
    plan_make(&w->desired, &w->actual, &w->loans, &p);
    expect_undone(w, &p);
    borrowed_missing(&w->loans, &w->desired, &w->actual, &added);
    for (size_t i = 0; i < added.n; i++) {
        struct value *stored = loan_to_value(&added.v[i]);
        struct loan l;
        assert_int_equal(loan_from_value(stored, &l, NULL), 0);
        borrowed_add(&w->loans, &l);
        value_free(stored);
    }
    apply_all(&w->actual, &p, p.n);
    plan_done(&p);
    world_render(w);
    plan_make(&w->desired, &w->actual, &w->loans, &p);
    char *text = plan_text(&p);
    assert_string_equal(text, "");
    borrowed_settled(&w->loans, &w->desired, &w->actual, &over);
    for (size_t i = 0; i < over.n; i++)
        borrowed_remove(&w->loans, over.v[i].link, over.v[i].attr);
    free(text);
    plan_done(&p);
    borrowed_done(&added);
    borrowed_done(&over);
}

static void tenant_open(struct world *w, bool forwards)
{
    world_open(w, HOST);
    w->features.has[KF_FORCE_FORWARDING] = false;
    if (forwards)
        VEC_PUSH(&w->actual.forwardings, ((struct netforwarding){.family = 6}));
    world_add(w, KIND_ROUTER, "red", "all", "{}");
    world_add(w, KIND_OVERLAY, "web", "all", OVERLAY(RED));
    converge(w);
    assert_string_equal(netif_name(netstate_link(&w->actual, "web"), NA_MASTER), "red");
    assert_int_equal(w->actual.forwardings.n, 1);
}

static void tenant_delete(struct world *w)
{
    world_delete(w, KIND_OVERLAY, "web");
    world_delete(w, KIND_ROUTER, "red");
    converge(w);
    assert_int_equal(w->actual.vrf_rules.n + w->actual.unreachables.n + w->actual.elements.n, 0);
}

static void forwarding_goes_with_the_last_router(void **state)
{
    (void)state;
    struct world w;
    tenant_open(&w, false);
    assert_true(w.actual.forwardings.v[0].borrowed);
    tenant_delete(&w);
    assert_int_equal(w.actual.forwardings.n, 0);
    world_close(&w);
}

static uint64_t table_of_red(struct world *w)
{
    world_render(w);
    return netif_uint(netstate_link(&w->desired, "red"), NA_VRF_TABLE);
}

static void a_table_of_another_program_is_not_taken(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_ROUTER, "red", "all", "{}");
    const uint32_t first = (uint32_t)table_of_red(&w);
    VEC_PUSH(&w.actual.rules, ((struct netrule){.family = 4, .priority = 9, .table = first}));
    VEC_PUSH(&w.actual.routes,
        ((struct netroute){.link = "eth0", .dst.ip.family = 4, .table = first + 1, .proto = 3}));
    VEC_PUSH(&w.actual.discards,
        ((struct netdiscard){.dst.ip.family = 4, .table = first + 2, .proto = 3}));
    assert_int_equal(table_of_red(&w), first + 3);
    world_close(&w);
}

static void deleting_the_last_router_is_no_drift(void **state)
{
    (void)state;
    struct world w;
    struct netstate verified;
    struct plan p;
    char text[DRIFT_TEXT];
    tenant_open(&w, false);
    netstate_copy(&verified, &w.desired);
    world_delete(&w, KIND_OVERLAY, "web");
    world_delete(&w, KIND_ROUTER, "red");
    world_render(&w);
    plan_make(&w.desired, &w.actual, &w.loans, &p);
    assert_true(p.n > 0);
    for (size_t i = 0; i < p.n; i++)
        if (drift_of(&p.v[i], &verified, &w.actual, &(uint64_t){0}, text))
            fail_msg("%s", text);
    plan_done(&p);
    netstate_done(&verified);
    world_close(&w);
}

static void forwarding_that_was_on_is_left_alone(void **state)
{
    (void)state;
    struct world w;
    tenant_open(&w, true);
    tenant_delete(&w);
    assert_int_equal(w.actual.forwardings.n, 1);
    world_close(&w);
}

static void forwarding_that_another_program_turns_on_stays(void **state)
{
    (void)state;
    struct world w;
    tenant_open(&w, false);
    assert_true(netstate_parts(&w.actual) & 1U << PART_FENCE);
    w.actual.forwardings.v[0].borrowed = false;
    converge(&w);
    assert_false(netstate_parts(&w.actual) & 1U << PART_FENCE);
    tenant_delete(&w);
    assert_int_equal(w.actual.forwardings.n, 1);
    world_close(&w);
}

static bool first_is_gone(void *ctx, const char *link, const struct ip *via)
{
    (void)ctx, (void)link;
    return via->b[15] == 1;
}

static void a_failover_keeps_the_hosts_routes_on_a_link_that_is_taken_over(void **state)
{
    (void)state;
    struct world w;
    struct value *taken = value_list();
    value_add(taken, value_text("eth0"));
    tenant_open(&w, false);
    for (uint8_t i = 1; i <= 2; i++)
        VEC_PUSH(&w.actual.routes, ((struct netroute){.link = "eth0",
                                       .dst.ip.family = 6,
                                       .via = {6, {0xfe, 0x80, [15] = i}},
                                       .table = 254,
                                       .metric = 100U * i,
                                       .proto = 3}));
    netstate_sort(&w.actual);
    const size_t before = w.actual.routes.n;
    w.taken = taken;
    w.router_is_gone = first_is_gone;
    converge(&w);
    assert_int_equal(w.actual.routes.n, before + 1);
    value_free(taken);
    world_close(&w);
}

static void a_router_without_an_exit_needs_no_setting_of_the_host(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_ROUTER, "red", "all", "{}");
    world_add(&w, KIND_OVERLAY, "web", "all", OVERLAY(RED));
    converge(&w);
    assert_int_equal(w.actual.forwardings.n, 0);
    assert_false(netstate_parts(&w.actual) & 1U << PART_FENCE);
    world_close(&w);
}

static void the_vrf_of_another_program_is_not_fenced(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST "link theirs vrf up=1\naddr theirs 10.9.9.9/32\n");
    world_add(&w, KIND_ROUTER, "red", "all", "{\"exit\":\"host\"}");
    world_render(&w);
    assert_non_null(forwarding_find(&w.desired, FORWARDING_LINK, 4, "eth0"));
    assert_null(forwarding_find(&w.desired, FORWARDING_LINK, 4, "theirs"));
    world_close(&w);
}

static struct router_ids ids_of(const struct world *w, const char *name)
{
    struct router_ids ids;
    assert_true(netstate_router_ids(&w->actual, world_find(w, KIND_ROUTER, name), &ids));
    return ids;
}

/* red has the table that blue would choose first. */
static void a_router_keeps_its_number_and_shares_none(void **state)
{
    (void)state;
    struct world w;
    tenant_open(&w, false);
    world_add(&w, KIND_ROUTER, "blue", "all", "{}");
    world_render(&w);
    uint64_t table = netif_uint(netstate_link(&w.desired, "blue"), NA_VRF_TABLE);
    netif_set_uint(netstate_link(&w.actual, "red"), NA_VRF_TABLE, table);
    converge(&w);
    assert_int_equal(ids_of(&w, "red").table, table);
    assert_int_not_equal(ids_of(&w, "blue").table, table);
    assert_int_not_equal(ids_of(&w, "blue").zone, ids_of(&w, "red").zone);
    assert_int_equal(w.actual.unreachables.n, 4);
    world_close(&w);
}

/* Joining a VRF flushes the IPv6 addresses of a link. */
static void an_overlay_moves_to_another_router_in_one_plan(void **state)
{
    (void)state;
    struct world w;
    tenant_open(&w, false);
    world_add(&w, KIND_ROUTER, "blue", "all", "{}");
    converge(&w);
    struct change *c = test_edit(&w.n1, ++w.wall, w.in, &world_find(&w, KIND_OVERLAY, "web")->id,
        test_object(KIND_OVERLAY, "web", "all", OVERLAY("\"router\":\"blue\",")));
    intent_apply(w.in, c);
    change_free(c);
    converge(&w);
    assert_string_equal(netif_name(netstate_link(&w.actual, "web"), NA_MASTER), "blue");
    world_close(&w);
}

static void a_blocked_router_keeps_what_isolates_it(void **state)
{
    (void)state;
    struct world w;
    struct netstate before;
    tenant_open(&w, false);
    netstate_copy(&before, &w.actual);
    w.features.has[KF_VRF] = false;
    converge(&w);
    assert_true(w.notes.n > 0);
    assert_true(netstate_equal(&before, &w.actual));
    netstate_done(&before);
    world_close(&w);
}

/* Another node deleted the router while this one added the overlay. */
static void a_switch_that_loses_its_router_loses_its_gateway(void **state)
{
    (void)state;
    struct world w;
    tenant_open(&w, false);
    world_delete(&w, KIND_ROUTER, "red");
    converge(&w);
    assert_non_null(netstate_link(&w.actual, "web"));
    assert_null(rows_each_on(&w.actual, ROW_ADDR, "web", &(size_t){0}));
    world_close(&w);
}

static void routes_via_a_guest_are_in_the_vrf_and_in_its_guard(void **state)
{
    struct router_ids ids;
    struct world w;
    size_t routes = 0, ranges = 0;
    (void)state;
    world_open(&w, HOST);
    world_add(&w, KIND_ROUTER, "red", "n1", "{\"exit\":\"host\"}");
    world_add(&w, KIND_OVERLAY, "web", "n1", OVERLAY(RED));
    world_add(&w, KIND_PORT, "vpn", "n1",
        "{\"switch\":\"web\",\"address\":[\"10.1.0.5\"],\"guest_mac\":\"02:00:00:00:00:05\","
        "\"routes\":[\"172.16.0.0/24\",\"fd00:9::/64\"]}");
    converge(&w);
    assert_true(netstate_router_ids(&w.actual, world_find(&w, KIND_ROUTER, "red"), &ids));
    for (const struct netroute *r = w.actual.routes.v; r < VEC_END(&w.actual.routes); r++)
        routes += r->table == ids.table && r->dst.len > 0 && strcmp(r->link, "web") == 0;
    for (const struct netelement *e = w.actual.elements.v; e < VEC_END(&w.actual.elements); e++)
        ranges += e->part == PART_GUARD && (e->set == GUARD_ROUTES4 || e->set == GUARD_ROUTES6);
    assert_int_equal(routes, 2);
    assert_int_equal(ranges, 2);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(forwarding_goes_with_the_last_router),
        cmocka_unit_test(a_table_of_another_program_is_not_taken),
        cmocka_unit_test(deleting_the_last_router_is_no_drift),
        cmocka_unit_test(forwarding_that_was_on_is_left_alone),
        cmocka_unit_test(forwarding_that_another_program_turns_on_stays),
        cmocka_unit_test(a_failover_keeps_the_hosts_routes_on_a_link_that_is_taken_over),
        cmocka_unit_test(a_router_without_an_exit_needs_no_setting_of_the_host),
        cmocka_unit_test(the_vrf_of_another_program_is_not_fenced),
        cmocka_unit_test(a_router_keeps_its_number_and_shares_none),
        cmocka_unit_test(an_overlay_moves_to_another_router_in_one_plan),
        cmocka_unit_test(a_blocked_router_keeps_what_isolates_it),
        cmocka_unit_test(routes_via_a_guest_are_in_the_vrf_and_in_its_guard),
        cmocka_unit_test(a_switch_that_loses_its_router_loses_its_gateway),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
