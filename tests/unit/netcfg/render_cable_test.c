/* What stands on an interface that has no link, or that the host no longer has under its name. */
#include "render_world.h"

#define HOST "link eth0 nic up=1 mtu=1500\nlink eth1 nic up=1 mtu=1500\naddr eth0 192.0.2.1/24\n"

static void add_both(struct world *w, const char *parent)
{
    char spec[128];
    snprintf(spec, sizeof(spec), "{\"parent\": \"%s\", \"tag\": 7}", parent);
    world_add(w, KIND_VLAN, "v7", "n1", spec);
    world_add(w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"v7\"}");
}

static void expect_note(const struct world *w, size_t i, enum render_outcome outcome,
    const char *what_, const char *fix_)
{
    assert_true(i < w->notes.n);
    assert_int_equal(w->notes.v[i].outcome, outcome);
    assert_string_equal(w->notes.v[i].reason.what, what_);
    assert_string_equal(w->notes.v[i].reason.fix.text, fix_);
}

/* All is made, and waits: the VLAN, and the switch that has it as uplink. */
static void without_a_cable_it_is_made(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    add_both(&w, "eth1");
    netstate_link(&w.actual, "eth1")->carrier = false;
    world_render(&w);
    assert_int_equal(w.desired.links.n, 3);
    assert_int_equal(w.notes.n, 2);
    for (size_t i = 0; i < 2; i++)
        expect_note(&w, i, RENDER_UNPLUGGED, "eth1 has no link on n1",
            "check the cable and switch port of eth1; see: karctl nic show eth1 --node n1");
    netstate_link(&w.actual, "eth1")->carrier = true;
    world_render(&w);
    assert_int_equal(w.notes.n, 0);
    world_close(&w);
}

/* A new kernel calls the card otherwise: the only one that nobody uses is offered. */
static void an_interface_with_another_name(void **state)
{
    (void)state;
    static const char one[] =
        "install the interface, or if it is now called ens19, make eth2 a role for it; run: karctl "
        "node set n1 --role eth2=ens19 --yes; see: karctl nic list --node n1";
    struct world w;
    world_open(&w, HOST "link ens19 nic up=1 mtu=1500\n");
    add_both(&w, "eth2");
    world_add(&w, KIND_SWITCH, "wan", "n1", "{\"uplink\": \"eth3\"}");
    world_render(&w);
    expect_note(&w, 0, RENDER_BLOCKED, "there is no interface eth2 on n1",
        "install the interface, or if it was renamed, make eth2 a role for its new name; run: "
        "karctl node set n1 --role eth2=INTERFACE --yes; see: karctl nic list --node n1");
    world_add(&w, KIND_NIC, "eth1", "n1", "{\"mtu\": 1500}"); /* eth1 is in use */
    world_render(&w);
    expect_note(&w, 0, RENDER_BLOCKED, "there is no interface eth2 on n1", one);
    expect_note(&w, w.notes.n - 1, RENDER_BLOCKED,
        "the uplink eth3 of switch n1/wan is missing on n1",
        "install the interface, or if it is now called ens19, make eth3 a role for it; run: karctl "
        "node set n1 --role eth3=ens19 --yes; see: karctl nic list --node n1");
    world_close(&w);
}

/* Whatever it is called in the intent: the kernel has one name for it. */
static void an_interface_by_its_alternative_name(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST "link eth2 nic up=1 mtu=1500 altname=enp3s0 altname=lan2\n");
    add_both(&w, "enp3s0");
    world_add(&w, KIND_NIC, "enp3s0", "n1", "{\"mtu\": 1500}");
    world_add(&w, KIND_SWITCH, "lan2", "n1", "{}"); /* which is taken */
    world_converge(&w);
    assert_string_equal(netif_name(netstate_link(&w.desired, "v7"), NA_PARENT), "eth2");
    assert_true(netstate_link(&w.desired, "eth2")->borrowed);
    assert_null(netstate_link(&w.desired, "enp3s0"));
    assert_null(netstate_link(&w.desired, "lan2"));
    assert_int_equal(w.notes.n, 1);
    assert_string_equal(w.notes.v[0].reason.why, "lan2 is an alternative name of eth2");
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(without_a_cable_it_is_made),
        cmocka_unit_test(an_interface_with_another_name),
        cmocka_unit_test(an_interface_by_its_alternative_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
