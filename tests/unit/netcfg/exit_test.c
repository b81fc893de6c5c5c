/* exit_test.c: what an exit blocks. */
#include "../intent/world.h"
#include "intent/kinds/router_exit.h"

static struct ip ip_of(const char *text)
{
    struct ip ip;
    assert_int_equal(ip_parse(text, &ip), 0);
    return ip;
}

/* The kernel refuses a set whose prefixes overlap. */
static void blocked_prefixes_cover_nodes_and_underlays_once(void **state)
{
    static const struct {
        const char *address;
        bool blocked;
    } rows[] = {{"10.0.0.2", true}, {"10.0.0.200", true}, {"10.0.1.1", false}, {"192.0.2.7", true},
        {"192.0.2.8", false}, {"169.254.169.254", true}, {"2001:db8::7", true},
        {"2001:db8::8", false}, {"::ffff:8.8.8.8", true}, {"64:ff9b::808:808", false}};
    struct blocked_prefixes all;
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w,
        "vlan fabric nodes=n1,n2 parent=eth1 tag=10 address=n1=10.0.0.1/24,n2=10.0.0.2/24\n"
        "overlay web nodes=n1,n2 vlan=fabric\n"
        "set node n1 host_addresses=10.0.0.1/32,192.0.2.7/32,2001:db8::7/128,nonsense");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct ip ip = ip_of(rows[i].address);
        if (exit_blocks(w.in, &ip, NULL) != rows[i].blocked)
            fail_msg("%s", rows[i].address);
    }
    exit_blocked_prefixes(w.in, &all);
    for (size_t i = 0; i < all.n; i++)
        for (size_t k = 0; k < all.n; k++)
            assert_int_equal(prefix_contains(&all.v[i].prefix, &all.v[k].prefix.ip), i == k);
    free(all.v);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(blocked_prefixes_cover_nodes_and_underlays_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
