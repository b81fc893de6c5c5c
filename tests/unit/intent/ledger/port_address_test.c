/* port_address_test.c: the addresses that ports may get, and the ledger's claims on them. */
#include "intent/ledger/port_address.h"

#include "tenant_world.h"

static void expect_taken(struct world *w, const char *lines, const char *holder)
{
    struct change *c = world_change(w, lines);
    struct slot slot = {0};
    struct err e = {0};
    assert_int_equal(ledger_propose(w->ledger, w->in, c, &slot, &e), -ERR_ADDRESS_TAKEN);
    if (!strstr(e.why, holder))
        fail_msg("%s is not named in: %s", holder, e.why);
    change_free(c);
}

static enum availability availability_of(const struct world *w, const char *address)
{
    const struct ip ip = ip_from(address);
    const struct port_claim c = port_claim_of("web", &ip);
    return ledger_address_availability(w->ledger, &c);
}

static void an_address_belongs_to_one_port_of_an_overlay(void **state)
{
    struct world w;
    const struct ip ip = ip_from("10.1.0.12");
    const struct port_claim c = port_claim_of("Web", &ip);
    (void)state;
    tenant_open(&w);
    assert_string_equal(PORT_CLAIM_KEY(&c), "net.web 10.1.0.12 port");
    assert_null(ledger_address_holder(w.ledger, &c));
    assert_int_equal(availability_of(&w, "10.1.0.12"), ADDRESS_FREE);

    world_do(&w, "port a switch=web address=10.1.0.12");
    const struct object *a = tenant_find(&w, KIND_PORT, "a");
    assert_true(ID_EQ(&ledger_address_holder(w.ledger, &c)->holder, &a->id));
    assert_ptr_equal(port_with_address(w.in, tenant_find(&w, KIND_OVERLAY, "web"), &ip), a);
    assert_int_equal(availability_of(&w, "10.1.0.12"), ADDRESS_TAKEN);
    expect_taken(&w, "port b nodes=n2 switch=web address=10.1.0.12", "n1/a");
    expect_taken(&w, "port b nodes=n2 switch=web shared=10.1.0.12", "n1/a");

    world_do(&w, "router globex\noverlay shop router=globex subnet=10.1.0.0/24\n"
                 "port b switch=shop address=10.1.0.12");
    assert_int_equal(ledger_addresses_used(w.ledger, "shop"), 1);
    world_do(&w, "set port a address=10.1.0.13");
    assert_int_equal(availability_of(&w, "10.1.0.12"), ADDRESS_RELEASED);
    assert_int_equal(ledger_addresses_used(w.ledger, "web"), 1);
    world_close(&w);
}

static void a_shared_address_is_taken_until_its_last_port_is_deleted(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    expect_taken(
        &w, "port a switch=web address=10.1.0.9\nport b switch=web shared=10.1.0.9", "n1/a");
    expect_taken(
        &w, "port a switch=web shared=10.1.0.9\nport b switch=web address=10.1.0.9", "n1/a");
    world_do(&w, "port a switch=web shared=fd00:1::9,10.1.0.9\nport b switch=web shared=10.1.0.9");
    assert_int_equal(ledger_addresses_used(w.ledger, "web"), 1);
    world_do(&w, "delete port a");
    assert_int_equal(availability_of(&w, "10.1.0.9"), ADDRESS_TAKEN);
    expect_taken(&w, "port c switch=web address=10.1.0.9", "n1/b");
    world_do(&w, "port c switch=web address=10.1.0.9\ndelete port b");
    assert_int_equal(ledger_addresses_used(w.ledger, "web"), 1);
    world_do(&w, "delete port c");
    assert_int_equal(ledger_addresses_used(w.ledger, "web"), 0);
    world_close(&w);
}

static void ports_and_endpoints_exclude_each_other(void **state)
{
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, "overlay bare nodes=n1,n2 subnet=10.3.0.0/24 assigned=n1=10.3.0.1/24");
    expect_taken(&w, "port a switch=bare address=10.3.0.1", "overlay bare");
    world_do(&w, "port a switch=bare address=10.3.0.2\nport b switch=bare shared=10.3.0.3");
    expect_taken(&w, "set overlay bare assigned=n2=10.3.0.2/24", "n1/a");
    expect_taken(&w, "set overlay bare assigned=n2=10.3.0.3/24", "n1/b");
    world_do(&w, "set overlay bare assigned=n2=10.3.0.4/24");
    expect_taken(&w, "port c switch=bare address=10.3.0.4", "overlay bare");
    world_close(&w);
}

static bool waits_for_ledger(struct world *w, const char *lines)
{
    struct change *c = world_change(w, lines);
    bool waits = ledger_claims(w->ledger, w->in, c);
    change_free(c);
    return waits;
}

static void only_a_new_address_in_an_overlay_waits_for_the_ledger(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, "switch lan\nport a switch=web address=10.1.0.12");
    assert_true(waits_for_ledger(&w, "port b switch=web address=10.1.0.13"));
    assert_true(waits_for_ledger(&w, "set port a shared=10.1.0.9"));
    assert_false(waits_for_ledger(&w, "set port a owner=vm1"));
    assert_false(waits_for_ledger(&w, "port b switch=lan address=10.1.0.13"));
    world_close(&w);
}

static void a_routed_port_needs_both_addresses(void **state)
{
    static const struct {
        const char *port;
        bool lacks;
    } rows[] = {
        {"port p switch=web", true},
        {"port p switch=web guest_mac=52:54:00:00:00:01", true},
        {"port p switch=web address=10.1.0.12", true},
        {"port p switch=web guest_mac=52:54:00:00:00:01 address=10.1.0.12", false},
        {"port p switch=six guest_mac=52:54:00:00:00:01", false},
        {"port p switch=lan", false},
    };
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, "overlay six router=acme subnet=fd00:6::/64");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct err e = {0};
        world_do(&w, rows[i].port);
        assert_int_equal(
            port_lacks_addresses(w.in, tenant_find(&w, KIND_PORT, "p"), &e), rows[i].lacks);
        assert_int_equal(e.code, rows[i].lacks ? ERR_FIELD_MISSING : 0);
    }
    world_close(&w);
}

/* `states` has a letter for each address of a /29: free, released or taken. */
static enum availability availability_by_letter(void *states, const struct ip *ip)
{
    char letter = ((const char *)states)[ip->b[3]];
    return letter == 'f' ? ADDRESS_FREE : letter == 'r' ? ADDRESS_RELEASED : ADDRESS_TAKEN;
}

static void picking_begins_in_the_middle_and_uses_released_addresses_last(void **state)
{
    struct {
        char states[9];
        const char *expected;
    } rows[] = {
        {"ffffffff", "10.2.0.4"},
        {"fffftrff", "10.2.0.6"},
        {"fffftttf", "10.2.0.2"}, /* not the broadcast, network or gateway address */
        {"ffrttrtf", "10.2.0.5"},
        {"fftttttf", ""},
    };
    struct world w;
    struct guest_pool pool;
    (void)state;
    tenant_open(&w);
    world_do(&w, "overlay small router=acme subnet=10.2.0.0/29");
    assert_true(guest_pool_init(&pool, tenant_find(&w, KIND_OVERLAY, "small")));
    assert_int_equal(guest_pool_capacity(&pool), 5);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct ip ip = {0};
        assert_int_equal(
            guest_pool_pick(&pool, &(uint32_t){0}, availability_by_letter, rows[i].states, &ip),
            rows[i].expected[0] != 0);
        assert_ip(ip, rows[i].expected);
    }
    guest_pool_done(&pool);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_address_belongs_to_one_port_of_an_overlay),
        cmocka_unit_test(a_shared_address_is_taken_until_its_last_port_is_deleted),
        cmocka_unit_test(ports_and_endpoints_exclude_each_other),
        cmocka_unit_test(only_a_new_address_in_an_overlay_waits_for_the_ledger),
        cmocka_unit_test(a_routed_port_needs_both_addresses),
        cmocka_unit_test(picking_begins_in_the_middle_and_uses_released_addresses_last),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
