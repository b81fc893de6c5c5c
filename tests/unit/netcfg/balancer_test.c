/* Load balancers on the fake kernel: buckets, health, and the connections that a change ends.
 * tests/netns/balancer_test.sh sends the packets. */
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <netinet/in.h>

#include "netcfg/conntrack/sweep.h"
#include "netcfg/kinds/balancer_buckets.h"
#include "netcfg/kinds/router.h"
#include "netcfg/nftables/part_balancer.h"
#include "netcfg/nftables/part_exit.h"
#include "render_world.h"

/* --- buckets ---------------------------------------------------------------------------------- */

static size_t assign(size_t n, size_t unused, uint8_t ret[BALANCER_BUCKETS_MAX])
{
    struct bucket_target list[BALANCER_TARGETS_MAX];
    for (size_t i = 0; i < n; i++)
        list[i] = (struct bucket_target){i * 7919, i != unused};
    return balancer_assign_buckets(list, n, ret);
}

static void expect_even(const uint8_t *target_of, size_t buckets, size_t n, size_t unused)
{
    size_t load[BALANCER_TARGETS_MAX] = {0}, share = buckets / (n - (unused < n));
    for (size_t i = 0; i < buckets; i++)
        load[target_of[i]]++;
    for (size_t i = 0; i < n; i++)
        assert_in_range(load[i], i == unused ? 0 : share, i == unused ? 0 : share + 1);
}

static void shares_are_even_and_a_failure_moves_only_its_own(void **state)
{
    uint8_t all[BALANCER_BUCKETS_MAX], fewer[BALANCER_BUCKETS_MAX];
    (void)state;
    assert_int_equal(assign(1, 0, all), 0);
    for (size_t n = 2; n <= BALANCER_TARGETS_MAX; n++) {
        size_t buckets = assign(n, n, all);
        assert_int_equal(buckets, n <= 8 ? 64 : n <= 32 ? 256 : 1024);
        assert_int_equal(assign(n, n / 2, fewer), buckets);
        expect_even(all, buckets, n, n);
        expect_even(fewer, buckets, n, n / 2);
        for (size_t i = 0; i < buckets; i++)
            assert_true(fewer[i] == all[i] || all[i] == n / 2);
    }
}

/* Also when the number of buckets grows. */
static void a_new_target_moves_few_clients(void **state)
{
    uint8_t was[BALANCER_BUCKETS_MAX], is[BALANCER_BUCKETS_MAX];
    (void)state;
    for (size_t n = 4; n < BALANCER_TARGETS_MAX; n++) {
        size_t before = assign(n, n, was), after = assign(n + 1, n + 1, is), moved = 0;
        for (size_t i = 0; i < after; i++)
            moved += is[i] != was[i * before / after];
        assert_in_range(moved * 100 / after, 1, 33);
    }
}

/* --- rendering -------------------------------------------------------------------------------- */

#define INSIDE(targets) \
    "{\"address\":\"10.1.0.50\",\"tcp\":80,\"udp\":80,\"targets\":[" targets "]}"
#define A_B "\"a\",\"10.1.0.12\""

static unsigned health[2]; /* enum target_flag of 10.1.0.11 and 10.1.0.12 */

static unsigned target_health(void *ctx, const struct object *router,
    const struct router_balancer *b, const struct router_forward *target)
{
    (void)ctx, (void)router, (void)b;
    return health[target->to.b[3] == 12];
}

static struct ip ip_of(const char *text)
{
    struct ip ip;
    assert_int_equal(ip_parse(text, &ip), 0);
    return ip;
}

static void open_with(struct world *w, const char *exit, const char *entries)
{
    struct buf spec = BUF_INIT;
    buf_printf(&spec, "{\"exit\":\"%s\",\"forwards\":[%s]}", exit, entries);
    world_open(w, "link eth0 nic up=1 mtu=1500 master=\naddr eth0 192.0.2.1/24\n");
    world_add(w, KIND_ROUTER, "red", "all", buf_cstr(&spec));
    world_add(w, KIND_OVERLAY, "web", "all",
        "{\"router\":\"red\",\"underlay\":\"eth0\",\"endpoints\":[{\"node\":\"n1\"}],\"subnet\":["
        "\"10.1.0.0/24\"]}");
    world_add(w, KIND_PORT, "a", "n1", "{\"switch\":\"web\",\"address\":[\"10.1.0.11\"]}");
    world_add(w, KIND_PORT, "b", "n2", "{\"switch\":\"web\",\"address\":[\"10.1.0.12\"]}");
    buf_done(&spec);
    health[0] = health[1] = true;
    w->target_health = target_health;
    world_converge(w);
}

/* `data` NULL: all elements of the set. */
static size_t count(const struct world *w, enum nft_part_id part, unsigned set, const char *data)
{
    const struct ip ip = ip_of(data != NULL ? data : "::");
    size_t n = 0;
    for (const struct netelement *e = w->actual.elements.v; e < VEC_END(&w->actual.elements); e++)
        if (e->part == part && e->set == set)
            n += data == NULL || memcmp(e->data, ip.b, 4) == 0;
    return n;
}

static void expect_buckets(struct world *w, size_t of_a, size_t of_b)
{
    world_converge(w);
    assert_int_equal(count(w, PART_BALANCER, BALANCER_BUCKETS, "10.1.0.11"), of_a);
    assert_int_equal(count(w, PART_BALANCER, BALANCER_BUCKETS, "10.1.0.12"), of_b);
    assert_int_equal(count(w, PART_BALANCER, BALANCER_BUCKETS, NULL), of_a + of_b);
}

static void buckets_follow_the_health(void **state)
{
    struct world w;
    (void)state;
    open_with(&w, "none", INSIDE(A_B));
    expect_buckets(&w, 64, 64);
    health[0] = false;
    expect_buckets(&w, 0, 128);
    health[1] = false;
    expect_buckets(&w, 64, 64);
    world_close(&w);
}

static void unusable_targets_and_duplicates_are_left_out(void **state)
{
    struct world w;
    (void)state;
    open_with(
        &w, "host", INSIDE("\"a\",\"10.1.0.11\",\"gone\",\"198.18.0.9\"") "," INSIDE("\"b\""));
    expect_buckets(&w, 128, 0);
    world_close(&w);
}

/* The router keeps its elements, and one of them names the switch. */
static void a_router_that_is_left_out_can_lose_its_overlay(void **state)
{
    struct world w;
    (void)state;
    open_with(&w, "none", INSIDE(A_B));
    assert_int_equal(count(&w, PART_BALANCER, BALANCER_CLIENTS, NULL), 1);
    w.features.has[KF_VRF] = false;
    world_delete(&w, KIND_PORT, "a");
    world_delete(&w, KIND_OVERLAY, "web");
    world_converge(&w);
    assert_null(netstate_link(&w.actual, "web"));
    assert_non_null(netstate_link(&w.actual, "red"));
    world_close(&w);
}

static void inside_addresses_are_local(void **state)
{
    struct world w;
    (void)state;
    open_with(
        &w, "none", INSIDE(A_B) ",{\"address\":\"198.18.0.1\",\"tcp\":80,\"targets\":[\"gone\"]}");
    char *text = world_text(&w);
    assert_non_null(strstr(text, "addr web 10.1.0.50/32\n"));
    assert_non_null(strstr(text, "addr red 198.18.0.1/32\n"));
    assert_int_equal(count(&w, PART_BALANCER, BALANCER_INSIDE, NULL), 3);
    assert_int_equal(count(&w, PART_BALANCER, BALANCER_OUTSIDE, NULL), 0);
    free(text);
    world_close(&w);
}

static void a_port_of_the_host_leads_to_its_own_targets(void **state)
{
    struct world w;
    (void)state;
    open_with(
        &w, "host", "{\"tcp\":8080,\"targets\":[" A_B "]},{\"tcp\":8081,\"targets\":[\"b\"]}");
    expect_buckets(&w, 64, 0);
    assert_int_equal(count(&w, PART_EXIT, EXIT_PUBLISHED, NULL), 1);
    assert_int_equal(count(&w, PART_BALANCER, BALANCER_INSIDE, NULL), 0);
    world_close(&w);
}

static void a_kernel_that_cannot_balance_still_routes(void **state)
{
    struct world w;
    (void)state;
    open_with(&w, "host", INSIDE(A_B));
    w.features.has[KF_NFT_BALANCER] = false;
    expect_buckets(&w, 0, 0);
    assert_int_equal(w.notes.n, 1);
    assert_false(netstate_parts(&w.actual) & 1U << PART_BALANCER);
    assert_true(netstate_parts(&w.actual) & 1U << PART_EXIT);
    world_close(&w);
}

/* --- connections ------------------------------------------------------------------------------ */

static struct connection connection_to(const struct world *w, uint8_t protocol, const char *server)
{
    const struct connection_end client = {ip_of("10.1.0.20"), 40000};
    struct router_ids ids;
    assert_true(netstate_router_ids(&w->actual, world_find(w, KIND_ROUTER, "red"), &ids));
    return (struct connection){ids.zone, protocol, client, {ip_of(server), 80},
        {ip_of("10.1.0.50"), 80}, client, BALANCED_BIT, .answered = true,
        .tcp_state = protocol == IPPROTO_TCP ? TCP_CONNTRACK_ESTABLISHED : 0};
}

static struct connection_edit edit_of(const struct world *w, struct sweep *s, struct connection c)
{
    const struct connection_visitor v = sweep_prepare(s, &w->actual);
    struct connection_edit edit = {.labels = c.labels};
    assert_true(sweep_is_due(s));
    v.visit(v.ctx, &c, &edit);
    return edit;
}

static struct sweep *sweep_after_change(struct world *w)
{
    struct sweep *s = sweep_new();
    struct plan p;
    world_render(w);
    plan_make(&w->desired, &w->actual, NULL, &p);
    sweep_note_plan(s, &p, &w->actual, &w->desired);
    plan_done(&p);
    world_converge(w);
    return s;
}

static void only_the_connections_of_a_failed_or_removed_target_end(void **state)
{
    static const struct {
        const char *server;
        uint8_t protocol;
        bool answered, ends;
    } rows[] = {
        {"10.1.0.11", IPPROTO_TCP, true, false}, /* it is down */
        {"10.1.0.11", IPPROTO_TCP, false, true}, {"10.1.0.11", IPPROTO_UDP, true, true},
        {"10.1.0.12", IPPROTO_TCP, false, false}, /* it is up */
        {"10.1.0.12", IPPROTO_UDP, true, false},
        {"10.1.0.13", IPPROTO_UDP, true, true}, /* it is not listed */
        {"10.1.0.50", IPPROTO_UDP, true, true}, /* the flow is older than the balancer */
    };
    struct world w;
    (void)state;
    open_with(&w, "host", INSIDE(A_B));
    health[0] = false;
    struct sweep *s = sweep_after_change(&w);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct connection c = connection_to(&w, rows[i].protocol, rows[i].server);
        c.answered = rows[i].answered;
        assert_int_equal(
            edit_of(&w, s, c).action, rows[i].ends ? CONNECTION_DELETE : CONNECTION_KEEP);
    }
    const struct connection_edit reset = edit_of(
        &w, s, connection_to(&w, IPPROTO_TCP, "10.1.0.13"));
    assert_int_equal(reset.action, CONNECTION_REPLACE);
    assert_int_equal(reset.server.ip.b[3], 12);
    assert_string_equal(reset.resets_in, "red");
    sweep_free(s);
    health[1] = false;
    s = sweep_after_change(&w);
    assert_int_equal(
        edit_of(&w, s, connection_to(&w, IPPROTO_UDP, "10.1.0.11")).action, CONNECTION_KEEP);
    sweep_free(s);
    world_close(&w);
}

static void a_flow_from_outside_is_handed_to_another_target(void **state)
{
    struct world w;
    struct sweep *s = sweep_new();
    (void)state;
    open_with(&w, "host", "{\"udp\":80,\"targets\":[\"a\"]}");
    struct connection c = connection_to(&w, IPPROTO_UDP, "10.1.0.12");
    c.client.ip = c.source.ip = ip_of("198.18.0.9");
    for (const struct netelement *e = w.actual.elements.v; e < VEC_END(&w.actual.elements); e++)
        if (e->part == PART_EXIT && e->set == EXIT_PUBLISHED)
            c.destination.ip = element_data(e, 0).ip;
    sweep_note_start(s, &w.actual);
    const struct connection_edit edit = edit_of(&w, s, c);
    assert_int_equal(edit.action, CONNECTION_REPLACE);
    assert_true(
        connection_end_equal(&edit.server, &(struct connection_end){ip_of("10.1.0.11"), 80}));
    sweep_free(s);
    world_close(&w);
}

static void a_migration_clears_the_entries_that_would_clash(void **state)
{
    struct world w;
    struct sweep *left = sweep_new(), *arrived = sweep_new();
    (void)state;
    open_with(&w, "none", INSIDE(A_B));
    struct connection c = connection_to(&w, IPPROTO_TCP, "10.1.0.11");
    sweep_note_departure(left, c.zone, &c.client.ip);
    sweep_note_arrival(arrived, c.zone, &c.client.ip);
    assert_int_equal(edit_of(&w, left, c).action, CONNECTION_DELETE);
    assert_int_equal(edit_of(&w, arrived, c).action, CONNECTION_KEEP);
    c.destination = c.server;
    assert_int_equal(edit_of(&w, left, c).action, CONNECTION_KEEP);
    assert_int_equal(edit_of(&w, arrived, c).action, CONNECTION_DELETE);
    c.destination.port = c.server.port = 22;
    assert_int_equal(edit_of(&w, arrived, c).action, CONNECTION_KEEP);
    sweep_free(left);
    sweep_free(arrived);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(shares_are_even_and_a_failure_moves_only_its_own),
        cmocka_unit_test(a_new_target_moves_few_clients),
        cmocka_unit_test(buckets_follow_the_health),
        cmocka_unit_test(unusable_targets_and_duplicates_are_left_out),
        cmocka_unit_test(a_router_that_is_left_out_can_lose_its_overlay),
        cmocka_unit_test(inside_addresses_are_local),
        cmocka_unit_test(a_port_of_the_host_leads_to_its_own_targets),
        cmocka_unit_test(a_kernel_that_cannot_balance_still_routes),
        cmocka_unit_test(only_the_connections_of_a_failed_or_removed_target_end),
        cmocka_unit_test(a_flow_from_outside_is_handed_to_another_target),
        cmocka_unit_test(a_migration_clears_the_entries_that_would_clash),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
