/* When LLDP frames are sent, and on which interfaces. Other programs check their content in
 * tests/netns/lldp_announce_test.sh. */
#include "agent/host/cabled_nics.h"
#include "agent/probe/lldp.h"
#include "test_agent.h"

static struct {
    enum lldp_sender sender;
    unsigned frames, shutdowns; /* on eth1 */
    unsigned to_guest;
    uint32_t eth1;
    struct lldp last;
} seen;

static void listen_on(void *ctx, const struct lldp_link *v, size_t n)
{
    (void)ctx, (void)v, (void)n;
}

static void receive(void *ctx)
{
    (void)ctx;
}

static void send_frame(void *ctx, uint32_t link, const uint8_t *frame, size_t n)
{
    struct lldp x;
    (void)ctx;
    assert_true(lldp_parse(frame, n, &x));
    seen.to_guest += strncmp(x.port, "eth", 3) != 0;
    if (strcmp(x.port, "eth1") != 0)
        return;
    seen.eth1 = link;
    seen.last = x;
    seen.frames += x.ttl_s != 0;
    seen.shutdowns += x.ttl_s == 0;
}

static enum lldp_sender sender(void *ctx)
{
    (void)ctx;
    return seen.sender;
}

static struct netif *link_add(struct test_agent *t, const char *name, enum linkkind kind)
{
    static uint32_t index = 9000;
    struct netif *l = netstate_add_link(kernel_fake_state(t->agent->kernel), name, kind);
    l->index = ++index;
    l->carrier = true;
    netif_set_uint(l, NA_UP, 1);
    netif_set_mac(l, &(struct mac){{2, 0, 0, 0, 9, (uint8_t)index}});
    return l;
}

static void begin(struct test_agent *t)
{
    static const struct lldp_wire wire = {
        .listen = listen_on, .receive = receive, .send = send_frame, .sender = sender};
    memset(&seen, 0, sizeof(seen));
    seen.sender = LLDP_BY_KAR;
    t->agent->opt.lldp = &wire;
    link_add(t, "cali7", LINK_VETH)->peer_netns = 1; /* a routed container */
    link_add(t, "vnet0", LINK_TAP);
    snprintf(link_add(t, "mv0", LINK_OTHER)->kind_text, 16, "macvlan");
    netif_set_mac(
        link_add(t, "vif1.0", LINK_OTHER), &(struct mac){{0xfe, 0xff, 0xff, 0xff, 0xff, 0xff}});
    netstate_sort(kernel_fake_state(t->agent->kernel));
    test_agent_wait(t, 10000);
}

static void neighbor_sends(struct test_agent *t, unsigned number)
{
    const struct lldp_announcement x = {
        .chassis = {{2, 0, 0, 0, 7, (uint8_t)number}}, .port = "p", .system = "s", .ttl_s = 120};
    uint8_t frame[LLDP_FRAME_BYTES];
    agent_lldp_frame(t->agent, seen.eth1, frame, lldp_write(&x, frame));
    test_agent_work(t);
}

static void test_fast_start_then_interval(void **state)
{
    struct test_agent *t = *state;
    begin(t);
    assert_int_equal(seen.frames, LLDP_FAST_FRAMES);
    assert_string_equal(seen.last.system, "n1");
    test_agent_wait(t, 3 * (time_ms)LLDP_INTERVAL_MS);
    assert_int_equal(seen.frames, LLDP_FAST_FRAMES + 3);
    assert_int_equal(seen.to_guest, 0);
    test_agent_stop(t);
    assert_int_equal(seen.shutdowns, 1);
    test_agent_restart(t); /* for the teardown */
}

static void test_only_a_new_neighbor_is_answered(void **state)
{
    struct test_agent *t = *state;
    begin(t);
    neighbor_sends(t, 0);
    assert_int_equal(seen.frames, LLDP_FAST_FRAMES + 1);
    for (unsigned i = 0; i < 1000; i++) { /* a flood of senders, for ten seconds */
        neighbor_sends(t, i % 200);
        test_agent_wait(t, 10);
    }
    assert_int_equal(seen.frames, 2 * LLDP_FAST_FRAMES);
}

static void test_lldpd_takes_over(void **state)
{
    struct test_agent *t = *state;
    begin(t);
    seen.sender = LLDP_BY_LLDPD;
    test_agent_wait(t, 3 * (time_ms)LLDP_INTERVAL_MS);
    assert_int_equal(seen.frames, LLDP_FAST_FRAMES);
    assert_int_equal(seen.shutdowns, 1);
    seen.sender = LLDP_BY_KAR;
    test_agent_wait(t, LLDP_INTERVAL_MS);
    assert_int_equal(seen.frames, LLDP_FAST_FRAMES + 1);
}

static void test_old_name_is_withdrawn(void **state)
{
    struct test_agent *t = *state;
    begin(t);
    struct netstate *s = kernel_fake_state(t->agent->kernel);
    for (size_t i = 0; i < s->links.n; i++)
        if (s->links.v[i].index == seen.eth1)
            snprintf(s->links.v[i].name, IFNAME_BYTES, "eth9");
    netstate_sort(s);
    test_agent_wait(t, 3 * (time_ms)LLDP_INTERVAL_MS);
    assert_int_equal(seen.shutdowns, 1);
    assert_int_equal(seen.last.ttl_s, 0);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup_founded, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_fast_start_then_interval),
        TEST(test_only_a_new_neighbor_is_answered),
        TEST(test_lldpd_takes_over),
        TEST(test_old_name_is_withdrawn),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
