/* Overlays with static entries, a multicast group, or a device per endpoint, on the fake kernel.
 * tests/netns/overlay_{outside,encapsulation}_test.sh send the packets. */
#include "intent/kinds/encapsulation.h"
#include "intent/requirement.h"
#include "netcfg/state/tunnels.h"
#include "render_world.h"

#define HOST "link eth0 nic up=1 mtu=1500 master=\naddr eth0 192.0.2.1/24\n"
#define OVERLAY(settings, others) \
    "{" settings "\"underlay\":\"eth0\",\"vni\":7,\"endpoints\":[{\"node\":\"n1\"}," others "]}"
#define END(n) "{\"address\":\"192.0.2." #n "\"}"
#define GENEVE "\"encapsulation\":\"geneve\","
#define GRETAP "\"encapsulation\":\"gretap\","

static const struct object *overlay_set(struct world *w, const char *spec)
{
    const struct object *was = intent_find(w->in, KIND_OVERLAY, "red", "n1", NULL);
    if (was == NULL) {
        world_add(w, KIND_OVERLAY, "red", "all", spec);
    } else {
        struct change *c = test_edit(
            &w->n1, ++w->wall, w->in, &was->id, test_object(KIND_OVERLAY, "red", "all", spec));
        intent_apply(w->in, c);
        change_free(c);
    }
    world_converge(w);
    return world_find(w, KIND_OVERLAY, "red");
}

static const struct netif *device_to(const struct world *w, const struct object *o, uint8_t host)
{
    struct tunnel_name t = tunnel_name_of(o, &(struct ip){4, {192, 0, 2, host}});
    return netstate_link(&w->actual, t.name);
}

static void a_mesh_keeps_its_devices_while_endpoints_come_and_go(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    const struct object *o = overlay_set(&w, OVERLAY(GENEVE, END(8) "," END(9)));
    const struct netif *l = device_to(&w, o, 9);
    uint32_t index = l->index;
    assert_int_equal(netif_uint(l, NA_VX_PORT), 6081);
    assert_int_equal(netif_uint(l, NA_PORT_ISOLATED), 1);
    assert_int_equal(netif_uint(l, NA_MTU), 1450);
    o = overlay_set(&w, OVERLAY(GENEVE, END(7) "," END(9)));
    assert_null(device_to(&w, o, 8));
    assert_non_null(device_to(&w, o, 7));
    assert_int_equal(device_to(&w, o, 9)->index, index);

    size_t filters = w.actual.filters.n;
    w.features.has[KF_GENEVE] = false; /* left out, it keeps its devices, switch and filter */
    world_converge(&w);
    assert_string_equal(netif_name(device_to(&w, o, 9), NA_MASTER), "red");
    assert_int_equal(w.actual.filters.n, filters);
    world_delete(&w, KIND_OVERLAY, "red");
    world_converge(&w);
    assert_int_equal(w.actual.links.n + w.actual.filters.n, 1);
    world_close(&w);
}

static void two_endpoints_have_one_device_that_can_be_an_uplink(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\":\"red\"}");
    const struct object *o = overlay_set(&w, OVERLAY(GRETAP, END(9)));
    const struct netif *l = netstate_tunnel(&w.actual, o);
    assert_ptr_equal(l, device_to(&w, o, 9));
    assert_string_equal(netif_name(l, NA_MASTER), "lan");
    assert_int_equal(netif_uint(l, NA_MTU), 1458);
    assert_int_equal(netif_uint(l, NA_PORT_ISOLATED), 0);
    assert_null(object_value(o, "port", NULL));
    world_close(&w);
}

/* The rules refuse this too, but concurrent edits can produce it. */
static void a_mesh_is_no_uplink(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\":\"red\"}");
    const struct object *o = overlay_set(&w, OVERLAY(GRETAP, END(8) "," END(9)));
    assert_null(netstate_tunnel(&w.actual, o));
    assert_int_equal(w.notes.v[0].reason.code, ERR_FIELD_CONFLICT);
    world_close(&w);
}

static void a_group_replaces_the_flooding_entries_and_can_be_removed(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    overlay_set(&w, OVERLAY("\"group\":\"239.1.1.1\",", END(8) "," END(9)));
    assert_int_equal(w.actual.fdb.n, 1);
    assert_true(ip_is_multicast(&w.actual.fdb.v[0].dst));
    const struct object *o = overlay_set(&w, OVERLAY("", END(8) "," END(9)));
    assert_false(netif_has(netstate_tunnel(&w.actual, o), NA_VX_REMOTE));
    assert_int_equal(w.actual.fdb.n, 2);
    overlay_set(&w, OVERLAY("\"group\":\"ff05::1\",", END(8) "," END(9)));
    assert_int_equal(w.notes.v[0].reason.code, ERR_FIELD_CONFLICT);
    world_close(&w);
}

static void static_entries_of_this_node_are_skipped(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    overlay_set(&w,
        OVERLAY(
            "\"static\":[{\"mac\":\"52:54:00:00:00:01\",\"endpoint\":\"192.0.2.1\"},"
            "{\"mac\":\"52:54:00:00:00:02\",\"endpoint\":\"192.0.2.8\",\"address\":\"10.0.0.2\"},"
            "{\"mac\":\"52:54:00:00:00:02\",\"endpoint\":\"192.0.2.8\",\"address\":\"fd00::2\"}],",
            END(9)));
    assert_int_equal(w.actual.fdb.n, 4); /* two to flood; one of the device, one of the bridge */
    assert_int_equal(w.actual.neighs.n, 2);
    const struct object *o = overlay_set(
        &w, OVERLAY("", "{\"address\":\"192.0.2.9\",\"port\":8472}"));
    assert_int_equal(w.actual.fdb.n + w.actual.neighs.n, 1);
    assert_int_equal(w.actual.fdb.v[0].port, 8472);
    assert_string_equal(requirement_unmet(w.in, o, "n1", LEVEL_0_2).field, "endpoints");
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_mesh_keeps_its_devices_while_endpoints_come_and_go),
        cmocka_unit_test(two_endpoints_have_one_device_that_can_be_an_uplink),
        cmocka_unit_test(a_mesh_is_no_uplink),
        cmocka_unit_test(a_group_replaces_the_flooding_entries_and_can_be_removed),
        cmocka_unit_test(static_entries_of_this_node_are_skipped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
