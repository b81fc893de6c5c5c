/* Tunnels between loopback addresses: routes lead to the other ends, so no interface is named and
 * the MTU is that of the way. */
#include "intent/ifname.h"
#include "render_world.h"

#define HOST                                                                    \
    "link lo nic up=1 mtu=65536 master=\nlink eth0 nic up=1 mtu=1500 master=\n" \
    "addr lo 203.0.113.1/32\n"

static uint32_t mtu_to(void *ctx, const struct ip *from, const struct ip *to)
{
    const uint32_t *mtus = ctx; /* by the last byte of the other end */
    assert_int_equal(from->b[3], 1);
    return mtus[to->b[3]];
}

static void render_with(struct world *w, uint32_t *mtus)
{
    static const cluster_id cluster = {{1}};
    const struct render_host host = {.node = "n1",
        .cluster = &cluster,
        .features = &w->features,
        .actual = &w->actual,
        .mtu_to = mtus ? mtu_to : NULL,
        .mtu_ctx = mtus};
    netstate_done(&w->desired);
    render_notes_done(&w->notes);
    render_on(w->in, w->l, NULL, &host, &w->desired, &w->notes);
}

static void test_mtu_of_the_way(void **state)
{
    (void)state;
    uint32_t wide[4] = {0, 0, 9000, 9000}, mixed[4] = {0, 0, 9000, 1400}, none[4] = {0};
    const struct {
        const char *what, *spec;
        uint32_t *mtus;
        uint64_t want; /* 0: blocked */
    } cases[] = {
        {"all ways are wide", "", wide, 8950},
        {"the smallest counts", "", mixed, 1350},
        {"no way yet", "", none, 1450},
        {"nobody knows", "", NULL, 1450},
        {"one of the operator's that fits", ",\"mtu\":1300", mixed, 1300},
        {"one that does not", ",\"mtu\":8000", mixed, 0},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct world w;
        char device[IFNAME_BYTES], spec[512];
        print_message("%s\n", cases[i].what);
        world_open(&w, HOST);
        netstate_link(&w.actual, "lo")->loopback = true;
        snprintf(spec, sizeof(spec),
            "{\"underlay\":\"lo\",\"endpoints\":[{\"node\":\"n1\",\"address\":\"203.0.113.1\"},"
            "{\"address\":\"203.0.113.2\"},{\"address\":\"203.0.113.3\"}]%s}",
            cases[i].spec);
        world_add(&w, KIND_OVERLAY, "routed", "all", spec);
        render_with(&w, cases[i].mtus);
        const struct netif *l = netstate_link(
            &w.desired, ifname_of_overlay(&world_find(&w, KIND_OVERLAY, "routed")->id, device));
        assert_int_equal(l ? netif_uint(l, NA_MTU) : 0, cases[i].want);
        if (l) { /* bound to none: a device on lo would send nowhere else */
            assert_true(netif_has(l, NA_PARENT));
            assert_string_equal(netif_name(l, NA_PARENT), "");
        }
        assert_true(w.notes.live); /* routes may lead elsewhere the next time */
        world_close(&w);
    }
}

/* Both come with one change: nothing of the loopback is in the kernel yet. */
static void test_loopback_carries_a_tunnel(void **state)
{
    (void)state;
    struct world w;
    char device[IFNAME_BYTES], ip[IP_TEXT];
    world_open(&w, "link eth0 nic up=1 mtu=1500 master=\n");
    world_add(&w, KIND_LOOPBACK, "ends", "all", "{\"address\":[\"203.0.113.1/32\"]}");
    world_add(&w, KIND_OVERLAY, "routed", "all",
        "{\"underlay\":\"ends\",\"endpoints\":[{\"node\":\"n1\"},{\"address\":\"203.0.113.2\"}]}");
    render_with(&w, NULL);
    const struct netif *l = netstate_link(&w.desired, "ends");
    assert_non_null(l);
    assert_int_equal(l->kind, LINK_DUMMY);
    assert_int_equal(netif_uint(l, NA_UP), 1);
    assert_int_equal(w.desired.addrs.n, 1);
    assert_string_equal(w.desired.addrs.v[0].link, "ends");
    l = netstate_link(
        &w.desired, ifname_of_overlay(&world_find(&w, KIND_OVERLAY, "routed")->id, device));
    assert_non_null(l);
    assert_true(netif_has(l, NA_PARENT));
    assert_string_equal(netif_name(l, NA_PARENT), "");
    assert_string_equal(ip_format(&l->attr[NA_VX_LOCAL].ip, ip), "203.0.113.1");
    assert_int_equal(netif_uint(l, NA_MTU), 1450);

    w.features.has[KF_DUMMY] = false;
    render_with(&w, NULL);
    assert_null(netstate_link(&w.desired, "ends"));
    assert_int_equal(w.notes.n, 2); /* and the overlay that stands on it */
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_mtu_of_the_way), cmocka_unit_test(test_loopback_carries_a_tunnel)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
