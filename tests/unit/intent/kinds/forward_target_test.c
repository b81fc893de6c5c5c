/* forward_target_test.c: the port to which a router's forward leads. */
#include "intent/kinds/router_forward.h"

#include "intent/kinds/router_balancer.h"
#include "tenant_world.h"

static void open_with_forward(struct world *w, const char *target)
{
    tenant_open(w);
    world_do(w, "router beta\noverlay far router=beta subnet=10.1.0.0/24");
    world_do(w, "port stranger switch=far address=10.1.0.13\n"
                "port vm switch=web address=10.1.0.12 guest_mac=52:54:00:00:00:01\n"
                "port standby switch=web shared=10.1.0.99");
    world_do(w, what("set router acme exit=host forwards=tcp=22,to=%s", target));
}

static void a_target_is_a_port_of_the_same_router(void **state)
{
    static const struct {
        const char *target, *port, *address; /* the address is NULL if the forward is closed */
    } rows[] = {
        {"vm", "vm", "10.1.0.12"},
        {"10.1.0.12", "vm", "10.1.0.12"},
        {"fd00:1::5054:ff:fe00:1", "vm", "fd00:1::5054:ff:fe00:1"},
        {"10.1.0.99", "standby", "10.1.0.99"},
        {"10.1.0.13", "", "10.1.0.13"},
        {"standby", "standby", NULL},
        {"stranger", "", NULL},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct world w;
        struct router_forward f;
        open_with_forward(&w, rows[i].target);
        const struct object *acme = tenant_find(&w, KIND_ROUTER, "acme"), *o;
        assert_true(router_each_forward(acme, &(size_t){0}, &f));
        o = forward_port(w.in, acme, &f);
        assert_string_equal(o ? o->name : "", rows[i].port);
        for (size_t k = 0; (o = intent_each(w.in, KIND_PORT, &k));)
            assert_int_equal(port_is_forward_target(w.in, o), strcmp(o->name, rows[i].port) == 0);
        assert_int_equal(
            router_each_open_forward(w.in, acme, &(size_t){0}, &f), rows[i].address != NULL);
        if (rows[i].address)
            assert_ip(f.to, rows[i].address);
        world_close(&w);
    }
}

/* As after a partition, where the ledger could not refuse the second one. */
static void a_named_target_is_closed_while_another_port_has_its_address(void **state)
{
    struct world w;
    struct router_forward f;
    (void)state;
    open_with_forward(&w, "vm");
    struct change *c = world_change(&w, "port twin nodes=n2 switch=web address=10.1.0.12");
    intent_apply(w.in, c);
    assert_false(
        router_each_open_forward(w.in, tenant_find(&w, KIND_ROUTER, "acme"), &(size_t){0}, &f));
    assert_true(port_is_forward_target(w.in, tenant_find(&w, KIND_PORT, "twin")));
    change_free(c);
    world_close(&w);
}

static void only_inside_balancers_have_inside_addresses(void **state)
{
    static const char *const addresses[] = {"10.1.0.50", "192.0.2.7", "192.0.2.8", "10.1.0.51"};
    struct world w;
    struct ip ip;
    (void)state;
    tenant_open(&w);
    world_do(&w,
        "set router acme exit=public address=192.0.2.2/24 forwards=tcp=80,targets=a;"
        "address=10.1.0.50,tcp=80,targets=a;address=192.0.2.7,tcp=80,targets=a,scope=inside;"
        "address=192.0.2.8,tcp=80,targets=a;address=10.1.0.51,tcp=80,to=a");
    for (size_t i = 0; i < ARRAY_LEN(addresses); i++) {
        assert_int_equal(ip_parse(addresses[i], &ip), 0);
        assert_int_equal(
            router_has_inside_address(tenant_find(&w, KIND_ROUTER, "acme"), &ip), i < 2);
        assert_false(router_has_inside_address(NULL, &ip));
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_target_is_a_port_of_the_same_router),
        cmocka_unit_test(a_named_target_is_closed_while_another_port_has_its_address),
        cmocka_unit_test(only_inside_balancers_have_inside_addresses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
