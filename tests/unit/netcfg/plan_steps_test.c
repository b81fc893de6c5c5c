/* A plan as sentences: the net effect, without the details that follow from it. */
#include "netcfg/nftables/part.h"
#include "netcfg/plan/kop_describe.h"
#include "netcfg/plan/plan_steps.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/link_title.h"
#include "state_text.h"

#define ETH1 "link eth1 nic up=1 mtu=1500 master=\n"
#define LAN "link lan bridge ours=A up=1 "
#define STORAGE "link storage vlan ours=B parent=eth1 up=1 "
#define TUNNEL "link vx vxlan ours=X vxlan.id=5 up=1\n"
#define TRUNK LAN "bridge.vlan_default_pvid=0\nlink t1 tap ours=T master=lan\n"
#define LONG "a-name-of-63-characters-which-no-interface-can-have-in-a-kernel"
#define DERIVED "k-0123456789"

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
    {LAN "\n", "link " DERIVED " bridge ours=A up=1 alias=kar:c:switch/" LONG "\n",
        "!Rename lan to " LONG "\n"},
    {ETH1,
        "link " DERIVED " bridge ours=A alias=kar:c:switch/" LONG "\n"
        "link t1 tap ours=T alias=kar:c:port/t1 master=" DERIVED "\n",
        "Create switch " LONG "\nCreate TAP port t1 on " LONG "\n"},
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

/* --- every operation has words for users ------------------------------------------------------ */

#define EXIT "link " DERIVED " veth ours=R role=exit alias=kar:c:router/" LONG "\n"

static void expect_plain(const char *text, const struct kop *op)
{
    bool is_element = kop_is_row(op) && kop_row_kind(op) == ROW_ELEMENT;
    if (strstr(text, DERIVED) || strstr(text, "(null)") || strstr(text, "  ") ||
        (is_element && (strchr(text, '_') || strstr(text, " . ") || strstr(text, "()"))))
        fail_msg("%s: %s", kop_type_text(op->type), text);
}

/* Returns the first step, which stays valid until the next call. */
static const char *expect_described(struct kop op, const struct netstate *have)
{
    static struct err_text first;
    struct plan_steps steps;
    op.object = state_object('R');
    plan_steps(&(struct plan){.v = &op, .n = 1}, have, &steps);
    assert_true(steps.n > 0);
    for (size_t i = 0; i < steps.n; i++)
        expect_plain(steps.v[i].text, &op);
    err_text_format(&first, "%s", steps.v[0].text);
    plan_steps_done(&steps);
    expect_plain(KOP_DESCRIBE(&op, have), &op);
    return first.s;
}

static struct kop row_operation(enum row_kind k, bool adds)
{
    struct kop op;
    memset(&op, 0, sizeof(op));
    op.type = kop_row_type(k, adds);
    if (row_type(k)->scope != ROW_HOST_WIDE)
        memcpy(op.row.link, DERIVED, sizeof(DERIVED));
    return op;
}

/* The values without which a row of this type cannot exist. */
static void fill_row(struct kop *op)
{
    static const struct prefix prefix = {{4, {10, 0, 0, 1}}, 24};
    enum row_kind k = kop_row_kind(op);
    if (k == ROW_ADDR)
        op->addr.prefix = prefix;
    else if (k == ROW_NEIGH)
        op->neigh.ip = prefix.ip;
    else if (k == ROW_FDB)
        op->fdb.dst = prefix.ip;
    else if (k == ROW_FILTER)
        op->filter.peer = prefix.ip;
    else if (k == ROW_ENTRY)
        snprintf(op->entry.text, ENTRY_TEXT, "nexthop 7");
    else if (k == ROW_SYSCTL)
        snprintf(op->sysctl.from, IFNAME_BYTES, "eth0");
    else if (k == ROW_DISCARD)
        op->discard = (struct netdiscard){.dst = prefix, .table = 254, .type = 6};
    else if (k == ROW_RULE)
        op->rule = (struct netrule){.family = 4, .from = prefix, .action = 1, .table = 7};
}

static void every_row_type_is_described(void **state)
{
    struct netstate have = state_of(EXIT);
    (void)state;
    for (enum row_kind k = 0; k < ROW_KINDS; k++) {
        assert_non_null(row_type(k)->purpose);
        for (int adds = 0; k != ROW_ELEMENT && adds < 2; adds++) {
            struct kop op = row_operation(k, adds);
            fill_row(&op);
            expect_described(op, &have);
        }
    }
    netstate_done(&have);
}

static void every_part_and_set_is_described(void **state)
{
    static const char *const links[] = {DERIVED, "_0123456789abcd", ELEMENTS_OF_EXITS};
    struct netstate have = state_of(EXIT);
    (void)state;
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        assert_non_null(nft_part(p)->purpose);
        for (size_t i = 0; i < nft_part(p)->sets_n * 2 * ARRAY_LEN(links); i++) {
            struct kop op = row_operation(ROW_ELEMENT, i % 2);
            op.element.part = (uint8_t)p;
            op.element.set = (uint8_t)(i / 2 / ARRAY_LEN(links));
            snprintf(op.row.link, IFNAME_BYTES, "%s", links[i / 2 % ARRAY_LEN(links)]);
            assert_non_null(nft_set_of(&op.element)->purpose);
            assert_non_null(strstr(expect_described(op, &have), nft_part(p)->purpose));
        }
    }
    netstate_done(&have);
}

static void every_operation_on_every_link_type_is_described(void **state)
{
    (void)state;
    for (enum linkkind kind = LINK_OTHER + 1; kind < LINK_KINDS; kind++) {
        bool is_port = kind == LINK_TAP || kind == LINK_VETH;
        struct netstate have = {0};
        struct netif *l = netstate_add_link(&have, DERIVED, kind);
        const object_id owner = state_object('R');
        netif_mark(l, &owner, "", is_port ? "kar:c:port/" LONG : "kar:c:switch/" LONG);
        netif_set_name(l, NA_PARENT, "eth1");
        netstate_sort(&have);
        for (enum kop_type type = 0; !kop_is_row(&(struct kop){.type = type}); type++) {
            const char *step = expect_described(
                (struct kop){.type = type, .link = l, .new_name = "other"}, &have);
            assert_true(kind == LINK_WIREGUARD || strstr(step, LONG));
            assert_null(strstr(step, "Delete interface")); /* the type has no noun */
        }
        netstate_done(&have);
    }
}

static void internal_links_are_named_after_their_objects(void **state)
{
    static const char *const titles[][2] = {
        {"veth role=exit alias=kar:c:router/red", "the exit of router red"},
        {"veth role=peer alias=kar:c:router/red", "the outer end of the exit of router red"},
        {"vxlan role=transit alias=kar:c:router/red", "the transit tunnel of router red"},
        {"vxlan alias=kar:c:overlay/" LONG, "the tunnel of overlay " LONG},
        {"geneve role=x alias=kar:c:overlay/blue vxlan.remote=10.0.0.2",
            "the tunnel of overlay blue to 10.0.0.2"},
        {"wireguard role=wg alias=kar:c:overlay/blue", "the WireGuard interface"},
        {"ifb role=rate alias=kar:c:port/vm1", "the rate limiter of port vm1"},
        {"veth alias=kar:c:vale/fast", "the uplink of fast switch fast"},
        {"bridge role=sw alias=kar:c:overlay/" LONG, LONG},
        {"vxlan alias=edited", "x1"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(titles); i++) {
        struct netstate s = state_of(what("link x1 %s ours=A\n", titles[i][0]));
        assert_string_equal(
            LINK_TITLES_IN(&s, "x10 (x1): down"), what("x10 (%s): down", titles[i][1]));
        netstate_done(&s);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(steps_describe_the_net_effect),
        cmocka_unit_test(every_row_type_is_described),
        cmocka_unit_test(every_part_and_set_is_described),
        cmocka_unit_test(every_operation_on_every_link_type_is_described),
        cmocka_unit_test(internal_links_are_named_after_their_objects),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
