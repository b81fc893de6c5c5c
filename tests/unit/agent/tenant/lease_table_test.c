/* lease_table_test.c: merging leases, and the homes of addresses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "agent/tenant/lease_table.h"

static struct guest_lease lease(uint8_t guest, uint8_t address, time_ms granted, time_ms updated)
{
    return (struct guest_lease){
        {{2, 0, 0, 0, 0, guest}}, {4, {10, 0, 0, address}}, granted, updated, updated + 1000};
}

/* The address that the guest has after both records were merged, in either order. */
static int address_after(struct guest_lease a, struct guest_lease b, uint8_t guest)
{
    int found[2];
    for (int i = 0; i < 2; i++) {
        struct lease_table t;
        lease_table_init(&t, 1);
        lease_table_merge(&t, i ? &a : &b);
        lease_table_merge(&t, i ? &b : &a);
        const struct guest_lease *l = lease_by_mac(&t, &(struct mac){{2, 0, 0, 0, 0, guest}});
        found[i] = l ? l->address.b[3] : 0;
        assert_int_equal(t.by_mac.n, t.by_address.n);
        lease_table_done(&t);
    }
    assert_int_equal(found[0], found[1]);
    return found[0];
}

static void conflicts_end_alike_on_every_node(void **state)
{
    (void)state;
    assert_int_equal(address_after(lease(1, 5, 1, 9), lease(1, 6, 2, 3), 1), 5);
    assert_int_equal(address_after(lease(1, 5, 1, 9), lease(2, 5, 2, 3), 1), 0);
    assert_int_equal(address_after(lease(1, 5, 1, 9), lease(2, 5, 2, 3), 2), 5);
    assert_int_equal(address_after(lease(1, 5, 1, 1), lease(2, 5, 1, 1), 2), 5);
}

/* What lets a node decide alone while the nodes disagree on a new one. */
static void a_new_node_takes_addresses_only_from_their_successors(void **state)
{
    enum { NODES = 4, ADDRESSES = 1024 };
    const node_id nodes[NODES] = {{{7}}, {{3}}, {{9}}, {{5}}};
    unsigned shares[NODES] = {0};
    (void)state;
    for (unsigned i = 0; i < ADDRESSES; i++) {
        const struct ip ip = {4, {10, 0, (uint8_t)(i >> 8), (uint8_t)i}};
        const struct address_home before = address_home_of(nodes, NODES - 1, &ip),
                                  after = address_home_of(nodes, NODES, &ip);
        assert_int_equal(after.home == NODES - 1 ? after.successor : after.home, before.home);
        assert_int_not_equal(after.home, after.successor);
        shares[after.home]++;
    }
    for (size_t i = 0; i < NODES; i++)
        assert_in_range(shares[i], ADDRESSES / NODES * 3 / 4, ADDRESSES / NODES * 5 / 4);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(conflicts_end_alike_on_every_node),
        cmocka_unit_test(a_new_node_takes_addresses_only_from_their_successors),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
