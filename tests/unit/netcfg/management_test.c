/* management_test.c: where the address of the management interface stands, and on what. */
#include "netcfg/host/management.h"
#include "state_text.h"

/*   vmbr0.20   br0 (foreign, with a guest)
 *      │        │     │
 *    vmbr0     eth1  vnet0       eth3 in a VRF     eth4, eth5 in bond0
 *    │    │
 *  eth0  tap0 */
static const char host[] =
    "link bond0 bond up=1\nlink br0 bridge up=1\nlink eth0 nic master=vmbr0\n"
    "link eth1 nic master=br0\nlink eth2 nic up=1\nlink eth3 nic master=red\n"
    "link eth4 nic master=bond0\nlink eth5 nic master=bond0\nlink red nic\n"
    "link tap0 tap master=vmbr0\nlink vmbr0 bridge ours=A up=1\n"
    "link vmbr0.20 vlan ours=B parent=vmbr0 vlan.id=20\nlink vnet0 tap master=br0";

static struct netstate host_make(void)
{
    struct netstate s = state_of(host);
    memcpy(netstate_link(&s, "red")->kind_text, "vrf", 4);
    return s;
}

static void the_address_is_above_its_port(void **state)
{
    static const char *const cases[][2] = {{"eth0", "vmbr0"}, {"vmbr0", "vmbr0"}, {"eth1", "br0"},
        {"eth2", "eth2"}, {"eth3", "eth3"}, {"eth4", "bond0"}, {"vmbr0.20", "vmbr0.20"}};
    struct netstate s = host_make();
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        assert_string_equal(management_link(&s, cases[i][0])->name, cases[i][1]);
    assert_null(management_link(&s, "eth9"));
    netstate_done(&s);
}

static void what_carries_it_counts_and_guests_do_not(void **state)
{
    static const struct {
        const char *named, *uses; /* "" around each */
    } cases[] = {
        {"eth0", " eth0 vmbr0 "},
        {"vmbr0", " eth0 vmbr0 "},
        {"vmbr0.20", " eth0 vmbr0 vmbr0.20 "},
        {"br0", " br0 eth1 "},
        {"eth2", " eth2 "},
        {"eth3", " eth3 "},
        {"bond0", " bond0 eth4 eth5 "},
        {"eth9", " "},
    };
    struct netstate s = host_make();
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct buf b = BUF_INIT;
        buf_add_byte(&b, ' ');
        for (size_t k = 0; k < s.links.n; k++)
            if (management_uses(&s, cases[i].named, s.links.v[k].name))
                buf_printf(&b, "%s ", s.links.v[k].name);
        assert_string_equal(buf_cstr(&b), cases[i].uses);
        buf_done(&b);
    }
    netstate_done(&s);
}

/* kar's switch may go, its uplink stays; somebody else's bridge is theirs. */
static void the_name_that_remains_is_remembered(void **state)
{
    struct netstate s = host_make();
    (void)state;
    assert_string_equal(management_name(&s, "vmbr0"), "eth0");
    assert_string_equal(management_name(&s, "br0"), "br0");
    assert_string_equal(management_name(&s, "eth2"), "eth2");
    netstate_done(&s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_address_is_above_its_port),
        cmocka_unit_test(what_carries_it_counts_and_guests_do_not),
        cmocka_unit_test(the_name_that_remains_is_remembered),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
