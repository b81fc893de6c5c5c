/* A plan as sentences: the net effect, without the details that follow from it. */
#include "netcfg/plan/plan_steps.h"
#include "state_text.h"

#define ETH1 "link eth1 nic up=1 mtu=1500 master=\n"
#define LAN "link lan bridge ours=A up=1 "
#define STORAGE "link storage vlan ours=B parent=eth1 up=1 "
#define TUNNEL "link vx vxlan ours=X vxlan.id=5 up=1\n"
#define TRUNK LAN "bridge.vlan_default_pvid=0\nlink t1 tap ours=T master=lan\n"

static const struct {
    const char *have, *want, *steps;
} rows[] = {
    {ETH1, LAN "addrgenmode=1 bridge.ageing=30000\n" STORAGE "vlan.id=110 master=lan mtu=1400\n",
        "Create switch lan\n"
        "Create VLAN 110 on eth1 as storage with MTU 1400\n"
        "Attach storage to lan\n"},
    {ETH1 LAN "\n" STORAGE "vlan.id=110 master=lan\n", LAN "\n" STORAGE "vlan.id=110 master=\n",
        "Detach storage from lan\n"},
    {LAN "bridge.ageing=30000 bridge.stp=0 addrgenmode=0\n",
        LAN "bridge.ageing=6000 bridge.stp=1 addrgenmode=1\n",
        "Enable STP on lan\nChange the MAC ageing time of lan from 300 s to 60 s\n"},
    {LAN "addrgenmode=0\n", LAN "addrgenmode=1\n", "Update the settings of lan\n"},
    {ETH1 STORAGE "vlan.id=110\naddr storage 10.0.0.1/24 proto=86\n",
        STORAGE "vlan.id=120\naddr storage 10.0.0.1/24 proto=86 owner=B\n",
        "!Recreate VLAN interface storage with VLAN ID 120\n"},
    {ETH1 LAN "\n" STORAGE "vlan.id=110\naddr storage 10.0.0.1/24 proto=86\n",
        LAN "\naddr lan 10.0.0.1/24 proto=86 owner=A\n",
        "Delete VLAN interface storage\nMove address 10.0.0.1/24 from storage to lan\n"},
    {"",
        TUNNEL "fdb vx 10.0.0.2 owner=X\n"
               "fdb vx 10.0.0.3 owner=X\n",
        "Create the tunnel of vxlan X with VNI 5\n"
        "Connect the tunnel of vxlan X to 10.0.0.2, 10.0.0.3\n"},
    {TRUNK,
        TRUNK "vid t1 5 pvid untagged owner=T\nvid t1 10 owner=T\nvid t1 11 owner=T\n"
              "vid t1 20 owner=T\n",
        "Set the untagged VLAN of t1 to 5\nAllow VLAN 10-11, 20 on t1, tagged\n"},
    {LAN "\n", "link office bridge ours=A up=1\n", "!Rename lan to office\n"},
    {LAN "\n", LAN "\n", ""},
};

static void steps_describe_the_net_effect(void **state)
{
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct netstate have = state_of(rows[i].have), want = state_of(rows[i].want);
        struct buf text = BUF_INIT;
        struct plan_steps steps;
        struct plan plan;
        plan_make(&want, &have, NULL, &plan);
        plan_steps(&plan, &have, &steps);
        for (size_t k = 0; k < steps.n; k++)
            buf_printf(&text, "%s%s\n", steps.v[k].disruptive ? "!" : "", steps.v[k].text);
        assert_string_equal(buf_cstr(&text), rows[i].steps);
        buf_done(&text);
        plan_steps_done(&steps);
        plan_done(&plan);
        netstate_done(&have);
        netstate_done(&want);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(steps_describe_the_net_effect),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
