/* reserve_test.c: how the ledger fills the address reserves of nodes, and how they are released. */
#include "intent/ledger/reserve.h"

#include "intent/history/confirm_mark.h"
#include "tenant_world.h"
#include "test_change.h"

static node_id id_of(const struct world *w, const char *node)
{
    node_id id;
    assert_true(object_node_id(intent_node(w->in, node), &id, NULL));
    return id;
}

/* A change of `node` with one line (NULL: the placeholder) that releases an address of web (NULL:
 * it only asks to fill the reserves). */
static struct change *releasing(
    struct world *w, const char *node, const char *line, const char *address)
{
    const struct ip ip = address ? ip_from(address) : (struct ip){0};
    struct test_node origin;
    test_node_make(&origin, 1);
    origin.id = id_of(w, node);
    origin.seq = w->seq[1]++;
    struct change *c = test_change_begin(&origin, w->wall++);
    if (line)
        world_line(w->in, c, line);
    else
        reserve_add_placeholder(c, &(object_id){{(uint8_t)origin.seq}});
    reserve_release(c, "Web", address ? &ip : NULL);
    return test_change_end(&origin, c);
}

/* Decides the change as the voting nodes do, applies it if it is granted, and frees it. */
static bool decide(struct world *w, struct change *taken)
{
    struct slot slot = {0};
    assert_true(ledger_decide(w->ledger, w->in, taken, &slot));
    assert_int_equal(ledger_apply(w->ledger, &slot, NULL), 0);
    bool granted = slot.granted;
    if (granted)
        intent_apply(w->in, taken);
    slot_done(&slot);
    change_free(taken);
    return granted;
}

/* The last bytes of the node's reserved addresses in web, oldest first. */
static void expect_reserve(const struct world *w, const char *node, const char *expected)
{
    const struct object *web = tenant_find(w, KIND_OVERLAY, "web");
    const node_id id = id_of(w, node);
    struct port_claim c;
    struct buf b = BUF_INIT;
    for (const void *i = NULL; ledger_each_reserved(w->ledger, &web->id, &i, &c);)
        if (ID_EQ(&c.node, &id))
            buf_printf(&b, "%s%d", b.n ? " " : "", c.ip.b[3]);
    assert_text(&b, expected);
}

static void expect_usage(const struct world *w, const char *overlay, struct address_usage expected)
{
    struct address_usage u;
    assert_true(ledger_address_usage(w->ledger, w->in, tenant_find(w, KIND_OVERLAY, overlay), &u));
    assert_int_equal(u.total, expected.total);
    assert_int_equal(u.used, expected.used);
    assert_int_equal(u.reserved, expected.reserved);
}

static void expect_holder(const struct world *w, const char *address, const char *port)
{
    const struct ip ip = ip_from(address);
    const struct port_claim c = port_claim_of("web", &ip);
    const struct claim *held = ledger_address_holder(w->ledger, &c);
    assert_non_null(held);
    assert_true(ID_EQ(&held->holder, &tenant_find(w, KIND_PORT, port)->id));
}

static void each_node_gets_eight_addresses_from_the_middle(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    expect_reserve(&w, "n1", "128 129 130 131 132 133 134 135");
    expect_reserve(&w, "n2", "136 137 138 139 140 141 142 143");
    expect_reserve(&w, "n3", "144 145 146 147 148 149 150 151");
    expect_usage(&w, "web", (struct address_usage){253, 0, 24});
    world_close(&w);
}

static void reserves_take_at_most_a_quarter_of_the_free_addresses(void **state)
{
    /* Three reserves of 8, 4, 2 and 1 need 96, 48, 24 and 12 of the 253 addresses to be free. */
    static const struct {
        uint32_t used, size;
    } rows[] = {{0, 8}, {157, 8}, {158, 4}, {205, 4}, {206, 2}, {229, 2}, {230, 1}, {241, 1},
        {242, 0}, {253, 0}};
    struct world w;
    struct guest_pool pool;
    (void)state;
    tenant_open(&w);
    world_do(&w, "overlay small nodes=n1,n2,n3 router=acme subnet=10.2.0.0/27\n"
                 "overlay tiny nodes=n1,n2,n3 router=acme subnet=10.3.0.0/29");
    expect_usage(&w, "small", (struct address_usage){29, 0, 6});
    expect_usage(&w, "tiny", (struct address_usage){5, 0, 0});
    assert_true(guest_pool_init(&pool, tenant_find(&w, KIND_OVERLAY, "web")));
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        assert_int_equal(reserve_size(w.in, &pool, rows[i].used), rows[i].size);
    guest_pool_done(&pool);
    world_close(&w);
}

static void without_a_router_reserves_wait_for_the_first_address(void **state)
{
    struct world w;
    struct address_usage u;
    (void)state;
    world_open(&w);
    world_do(&w, "overlay bare nodes=n1,n2 subnet=10.3.0.0/24\noverlay six subnet=fd00:6::/64");
    expect_usage(&w, "bare", (struct address_usage){254, 0, 0});
    world_do(&w, "port a switch=bare address=10.3.0.12");
    expect_usage(&w, "bare", (struct address_usage){254, 1, 16});
    assert_false(ledger_address_usage(w.ledger, w.in, tenant_find(&w, KIND_OVERLAY, "six"), &u));
    assert_false(ledger_address_usage(w.ledger, w.in, tenant_find(&w, KIND_PORT, "a"), &u));
    world_close(&w);
}

static void a_node_uses_its_reserve_before_the_slot(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    struct change *c = releasing(
        &w, "n1", "port a switch=web assigned_address=10.1.0.128", "10.1.0.128");
    assert_false(ledger_claims(w.ledger, w.in, c));
    assert_false(ledger_awaits_release(w.ledger, w.in, c));
    intent_apply(w.in, c);
    expect_usage(&w, "web", (struct address_usage){253, 1, 23});

    assert_true(decide(&w, c));
    expect_holder(&w, "10.1.0.128", "a");
    expect_reserve(&w, "n1", "129 130 131 132 133 134 135 152");
    expect_usage(&w, "web", (struct address_usage){253, 1, 24});
    world_close(&w);
}

static void only_its_node_releases_a_reserved_address(void **state)
{
    static const char port[] = "port a switch=web address=10.1.0.136";
    struct world w;
    (void)state;
    tenant_open(&w);
    struct change *c = releasing(&w, "n1", port, "10.1.0.136");
    assert_true(ledger_awaits_release(w.ledger, w.in, c));
    assert_false(ledger_refuses(w.ledger, w.in, c, &(size_t){0})); /* it assumes the release */
    assert_false(decide(&w, c));
    expect_reserve(&w, "n2", "136 137 138 139 140 141 142 143");

    c = world_change(&w, port);
    assert_true(ledger_awaits_release(w.ledger, w.in, c));
    assert_true(decide(&w, releasing(&w, "n2", NULL, "10.1.0.136")));
    expect_reserve(&w, "n2", "137 138 139 140 141 142 143 152");
    assert_false(ledger_awaits_release(w.ledger, w.in, c));
    assert_true(decide(&w, c));
    expect_holder(&w, "10.1.0.136", "a");
    world_close(&w);
}

static void a_port_that_was_edited_before_the_slot_gets_its_address(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    struct change *c = releasing(
        &w, "n1", "port a switch=web assigned_address=10.1.0.128", "10.1.0.128");
    intent_apply(w.in, c);
    struct change *edit = world_change(&w, "set port a owner=vm1");
    intent_apply(w.in, edit);
    change_free(edit);
    assert_true(decide(&w, c));
    expect_holder(&w, "10.1.0.128", "a");
    world_close(&w);
}

static void a_removal_frees_the_reserve_and_keeps_its_used_addresses(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    struct change *c = releasing(
        &w, "n3", "port a switch=web assigned_address=10.1.0.144", "10.1.0.144");
    intent_apply(w.in, c); /* n3 fails before this change gets a slot */
    change_free(c);
    assert_true(decide(&w, world_change(&w, "delete node n3")));
    expect_holder(&w, "10.1.0.144", "a");
    expect_reserve(&w, "n1", "128 129 130 131 132 133 134 135");
    expect_usage(&w, "web", (struct address_usage){253, 1, 16});
    world_close(&w);
}

static void a_new_node_asks_for_its_reserve(void **state)
{
    struct world w;
    char line[128];
    (void)state;
    tenant_open(&w);
    world_do(&w, "set overlay web nodes=n1,n2,n3,n4");
    snprintf(line, sizeof(line), "node n4 key=%064d", 4);
    world_do(&w, line);
    expect_reserve(&w, "n4", "");
    struct change *c = releasing(&w, "n4", NULL, NULL);
    assert_true(op_is_placeholder(&c->ops[0]));
    assert_true(decide(&w, c));
    expect_reserve(&w, "n4", "152 153 154 155 156 157 158 159");
    world_close(&w);
}

static void malformed_releases_are_skipped(void **state)
{
    static const char json[] = "{\"a b\":[\"10.0.0.1\"],\"db\":\"10.0.0.2\",\"red\":[\"10.0.0.3\"],"
                               "\"web\":[7,\"x\",\"fd00::1\",\"10.0.0.4\"]}";
    struct change *c = change_new();
    struct port_claim claim;
    struct buf b = BUF_INIT;
    (void)state;
    c->origin.b[0] = 9;
    reserve_add_placeholder(c, &(object_id){{1}});
    value_free(c->ops[0].reserve);
    assert_int_equal(value_from_json(json, strlen(json), &c->ops[0].reserve, NULL), 0);
    for (struct release_cursor i = {0}; change_each_release(c, &i, &claim);) {
        assert_int_equal(claim.use, ADDRESS_RESERVED);
        assert_true(ID_EQ(&claim.node, &c->origin));
        buf_printf(&b, "%s %s; ", claim.network, ip_format(&claim.ip, (char[IP_TEXT]){0}));
    }
    assert_text(&b, "red 10.0.0.3; web 10.0.0.4; ");
    change_free(c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_node_gets_eight_addresses_from_the_middle),
        cmocka_unit_test(reserves_take_at_most_a_quarter_of_the_free_addresses),
        cmocka_unit_test(without_a_router_reserves_wait_for_the_first_address),
        cmocka_unit_test(a_node_uses_its_reserve_before_the_slot),
        cmocka_unit_test(only_its_node_releases_a_reserved_address),
        cmocka_unit_test(a_port_that_was_edited_before_the_slot_gets_its_address),
        cmocka_unit_test(a_removal_frees_the_reserve_and_keeps_its_used_addresses),
        cmocka_unit_test(a_new_node_asks_for_its_reserve),
        cmocka_unit_test(malformed_releases_are_skipped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
