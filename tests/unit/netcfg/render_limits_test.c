/* Which limits a port gets. tests/vm/limits_test.sh sends the packets. */
#include "netcfg/kinds/guest_limits.h"
#include "netcfg/nftables/part.h"
#include "render_world.h"

#define PORT(fields) "{\"switch\":\"lan\"" fields "}"
#define FIREWALL ",\"firewall\":[\"web\"]"
#define FIREWALL_PARTS (1U << PART_FIREWALL | 1U << PART_ZONES | 1U << PART_DROP_HOOK)

static void open_with_port(struct world *w, const char *spec)
{
    world_open(w, "link eth0 nic up=1 mtu=1500 master=\n");
    world_add(w, KIND_SWITCH, "lan", "n1", "{}");
    world_add(w, KIND_FIREWALL, "web", "all", "{}");
    world_add(w, KIND_PORT, "vm", "n1", spec);
}

static void limits_follow_the_fields(void **state)
{
    (void)state;
    static const struct {
        const char *spec;
        uint32_t connections;
        bool macs;
    } rows[] = {
        {PORT(""), 0, false},
        {PORT(",\"connections_max\":500"), 0, false}, /* nothing is tracked */
        {PORT(FIREWALL), 32768, false},
        {PORT(FIREWALL ",\"connections_max\":0"), 0, false},
        {PORT(FIREWALL ",\"connections_max\":1"), 128, false},
        {PORT(FIREWALL ",\"connections_max\":1024"), 1024, false},
        {PORT(FIREWALL ",\"connections_max\":1025"), 2048, false},
        {PORT(FIREWALL ",\"connections_max\":4194304"), 4194304, false},
        {PORT(",\"macs_max\":5"), 0, true},
        {PORT(",\"macs_max\":5,\"guard\":true"), 0, false},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct world w;
        open_with_port(&w, rows[i].spec);
        world_render(&w);
        assert_int_equal(netstate_connection_limit(&w.desired, "vm"), rows[i].connections);
        assert_int_equal(nft_parts_of(&w.desired) >> PART_MAC_LIMITS & 1, rows[i].macs);
        world_close(&w);
    }
}

static void a_kernel_without_limits_keeps_its_firewalls(void **state)
{
    (void)state;
    struct world w;
    open_with_port(&w, PORT(FIREWALL));
    w.features.has[KF_NFT_CONNLIMIT] = false;
    world_render(&w);
    assert_int_equal(nft_parts_of(&w.desired), FIREWALL_PARTS | 1U << PART_DROP_LOG);
    world_close(&w);
}

static void a_kernel_without_the_drop_log_keeps_its_firewalls_and_guards(void **state)
{
    (void)state;
    struct world w;
    open_with_port(&w, PORT(FIREWALL ",\"guard\":true"));
    w.features.has[KF_NFT_DROP_LOG] = false;
    world_render(&w);
    assert_int_equal(
        nft_parts_of(&w.desired), FIREWALL_PARTS | 1U << PART_GUARD | 1U << PART_LIMITS);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(limits_follow_the_fields),
        cmocka_unit_test(a_kernel_without_limits_keeps_its_firewalls),
        cmocka_unit_test(a_kernel_without_the_drop_log_keeps_its_firewalls_and_guards),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
