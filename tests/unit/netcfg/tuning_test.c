/* The tuning of NICs where no test has the device: many CPUs, NUMA, and drivers that round. */
#include "netcfg/device/tuning.h"

#include "netcfg/device/report.h"
#include "netcfg/state/altname.h"
#include "render_world.h"

#define DEVICE                                                                                  \
    "link eth1 nic up=1 mtu=1500\nsetting eth1 online_cpus=ff\nsetting eth1 local_cpus=f0\n"    \
    "setting eth1 channels=2 max=6\nsetting eth1 rx_ring=100 max=4096\n"                        \
    "setting eth1 rps=0\nsetting eth1 xps=0\nsetting eth1 xps=0 index=1\n"                      \
    "setting eth1 irq_affinity=1\nsetting eth1 irq_affinity=2 index=1\nsetting eth1 rx-gro=0\n" \
    "setting eth1 tx-udp_tnl-segmentation=0\n"

/* Carries the plan out as reconcile does, with the original values saved first. */
static void expect_plan(struct world *w, const char *expected)
{
    struct borrowed more, over;
    struct buf text = BUF_INIT;
    struct plan p;
    char line[KOP_TEXT];
    world_render(w);
    plan_make(&w->desired, &w->actual, &w->loans, &p);
    borrowed_missing(&w->loans, &w->desired, &w->actual, &more);
    for (size_t i = 0; i < more.n; i++) {
        struct value *stored = loan_to_value(&more.v[i]);
        struct loan read;
        assert_int_equal(loan_from_value(stored, &read, NULL), 0);
        borrowed_add(&w->loans, &read);
        value_free(stored);
    }
    for (size_t i = 0; i < p.n; i++) {
        buf_printf(&text, "%s\n", kop_format(&p.v[i], line));
        assert_int_equal(netstate_apply(&w->actual, &p.v[i], &(struct err){0}), 0);
    }
    assert_string_equal(buf_cstr(&text), expected);
    borrowed_settled(&w->loans, &w->desired, &w->actual, &over);
    for (size_t i = 0; i < over.n; i++)
        borrowed_remove(&w->loans, over.v[i].link, over.v[i].attr);
    borrowed_done(&more);
    borrowed_done(&over);
    buf_done(&text);
    plan_done(&p);
}

static void cpus_are_distributed_and_restored(void **state)
{
    struct world w;
    (void)state;
    world_open(&w, DEVICE);
    world_add(&w, KIND_NIC, "eth1", "n1",
        "{\"channels\": \"auto\", \"rps\": [\"0\", \"2-3\"], \"xps\": [\"all\"], "
        "\"irq_affinity\": [\"local\"]}");
    expect_plan(&w, "set channels of eth1 to 6\nset rps of queue 0 of eth1 to 0,2-3\n"
                    "set xps of queue 0 of eth1 to 0,2,4,6\nset xps of queue 1 of eth1 to 1,3,5,7\n"
                    "set irq_affinity of interrupt 0 of eth1 to 4\n"
                    "set irq_affinity of interrupt 1 of eth1 to 5\n");
    expect_plan(&w, "");
    world_delete(&w, KIND_NIC, "eth1");
    expect_plan(&w, "restore channels of eth1 to 2\nrestore rps of queue 0 of eth1 to off\n"
                    "restore xps of queue 0 of eth1 to off\nrestore xps of queue 1 of eth1 to off\n"
                    "restore irq_affinity of interrupt 0 of eth1 to 0\n"
                    "restore irq_affinity of interrupt 1 of eth1 to 1\n");
    assert_int_equal(w.loans.n, 0);
    world_close(&w);
}

static void a_rounded_value_is_not_set_again(void **state)
{
    struct world w;
    (void)state;
    world_open(&w, "link eth1 nic up=1\nsetting eth1 rx_ring=400 max=4096\n");
    world_add(&w, KIND_NIC, "eth1", "n1", "{\"rx_ring\": 1000}");
    w.actual.settings.v[0].rounded = true;
    w.actual.settings.v[0].asked.w[0] = 1000;
    expect_plan(&w, "");
    world_close(&w);
}

static void a_missing_setting_leaves_the_others(void **state)
{
    struct world w;
    (void)state;
    world_open(&w, DEVICE);
    world_add(&w, KIND_NIC, "eth1", "n1", "{\"lro\": \"on\", \"gro\": \"on\", \"mtu\": 1400}");
    expect_plan(&w, "set eth1 mtu 1400\nset rx-gro of eth1 to on\n");
    assert_int_equal(w.notes.n, 1);
    assert_string_equal(w.notes.v[0].reason.what, "lro cannot be set on eth1 of n1");
    world_close(&w);
}

static void expect_advice(const struct device_report *d, struct device_use use, const char *fields)
{
    struct errs advice = {0};
    struct buf text = BUF_INIT;
    device_advise(d, &d->state.links.v[0], &use, &advice);
    for (size_t i = 0; i < advice.n; i++)
        buf_printf(&text, "%s ", advice.v[i].detail);
    assert_string_equal(buf_cstr(&text), fields);
    buf_done(&text);
    errs_done(&advice);
}

static void advice_names_what_a_field_can_change(void **state)
{
    struct device_report d = {.state = state_of(DEVICE), .rx_packets = 100000, .rx_missed = 11};
    struct object *o = test_object(KIND_NIC, "eth1", "n1", "{\"gro\": \"off\", \"channels\": 2}");
    (void)state;
    expect_advice(&d, (struct device_use){.physical = true, .overlay = "overlay blue"},
        "gro tunnel_offload rx_ring channels irq_affinity ");
    expect_advice(&d, (struct device_use){.physical = false}, "");
    d.rx_missed = 10;
    expect_advice(&d, (struct device_use){.settings = o, .physical = true}, "irq_affinity ");
    netstate_done(&d.state);
    d.state = state_of("link eth1 nic\nsetting eth1 online_cpus=3\nsetting eth1 rps=0\n");
    expect_advice(&d, (struct device_use){.physical = true, .speed_mbps = 1000}, "");
    expect_advice(&d, (struct device_use){.physical = true, .speed_mbps = 10000}, "rps ");
    netstate_done(&d.state);
    d.state = state_of("link eth1 nic\nsetting eth1 rx-gro=1\n");
    d.state.settings.v[0].active = false;
    expect_advice(&d, (struct device_use){.settings = o}, "gro ");
    netstate_done(&d.state);
    object_free(o);
}

#define HASHING "link eth1 nic up=1\nsetting eth1 udp4_port_hash=0\nsetting eth1 udp6_port_hash=1\n"

static void the_port_hash_is_set_and_restored(void **state)
{
    struct world w;
    (void)state;
    world_open(&w, HASHING);
    world_add(&w, KIND_NIC, "eth1", "n1", "{\"udp_port_hash\": \"on\"}");
    expect_plan(&w, "set udp4_port_hash of eth1 to on\n");
    world_delete(&w, KIND_NIC, "eth1");
    expect_plan(&w, "restore udp4_port_hash of eth1 to off\n");
    world_close(&w);
}

static void the_port_hash_matters_for_the_family_of_a_tunnel(void **state)
{
    struct device_report d = {.state = state_of(HASHING)};
    struct object *o = test_object(KIND_NIC, "eth1", "n1", "{\"udp_port_hash\": \"off\"}");
    struct device_use use = {.physical = true, .udp6_overlay = "overlay six"};
    (void)state;
    expect_advice(&d, use, "");
    use.udp4_overlay = "overlay four";
    expect_advice(&d, use, "udp_port_hash ");
    use.settings = o;
    expect_advice(&d, use, "");
    netstate_done(&d.state);
    object_free(o);
}

static void masks_are_read_as_the_kernel_writes_them(void **state)
{
    struct setting_value v;
    char text[SETTING_TEXT];
    (void)state;
    assert_true(setting_from_hex("00000000,00000003,80000001", &v));
    assert_string_equal(setting_format(SET_RPS, &v, text), "0,31-33");
    assert_string_equal(setting_to_hex(&v, text), "3,80000001");
    assert_false(setting_from_hex("", &v));
    assert_false(setting_from_hex("1,", &v));
    assert_false(setting_from_hex("123456789", &v));
    memset(&v, 0xff, sizeof(v));
    assert_true(setting_from_hex(setting_to_hex(&v, text), &v));
    assert_false(setting_from_hex(what("1,%s", text), &v));
}

static void an_address_means_one_device(void **state)
{
    struct netstate s = state_of("link br0 bridge\nlink eth1 nic\nlink eth2 nic\n");
    (void)state;
    assert_true(pci_parse("pci-0000:3B:00.1", s.links.v[1].pci));
    assert_int_equal(mac_parse("52:54:00:00:00:02", &s.links.v[2].permanent_mac), 0);
    s.links.v[0].permanent_mac = s.links.v[2].permanent_mac;
    assert_string_equal(netstate_named(&s, "0000:3b:00.1")->name, "eth1");
    assert_string_equal(netstate_named(&s, "52:54:00:00:00:02")->name, "eth2");
    assert_true(pci_parse("3b:00.1", s.links.v[2].pci));
    assert_null(netstate_named(&s, "0000:3b:00.1"));
    assert_false(pci_parse("3b:00.8", s.links.v[2].pci));
    netstate_done(&s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cpus_are_distributed_and_restored),
        cmocka_unit_test(a_rounded_value_is_not_set_again),
        cmocka_unit_test(a_missing_setting_leaves_the_others),
        cmocka_unit_test(advice_names_what_a_field_can_change),
        cmocka_unit_test(the_port_hash_is_set_and_restored),
        cmocka_unit_test(the_port_hash_matters_for_the_family_of_a_tunnel),
        cmocka_unit_test(masks_are_read_as_the_kernel_writes_them),
        cmocka_unit_test(an_address_means_one_device),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
