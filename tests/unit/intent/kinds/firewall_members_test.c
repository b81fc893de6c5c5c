/* firewall_members_test.c: who depends on the members of a firewall. */
#include "intent/kinds/firewall_members.h"

#include "tenant_world.h"

static void open_firewalls(struct world *w)
{
    tenant_open(w);
    world_do(w, "firewall app\nfirewall cache\nfirewall sql in=tcp=5432,from=app\n"
                "firewall proxy out=to=cache");
    world_do(w, "overlay db router=acme subnet=10.2.0.0/24 firewall=sql\n"
                "port vm switch=web firewall=app");
    world_do(w, "port gate switch=web firewall=proxy,app");
}

static void an_edit_yields_the_firewalls_that_it_adds_or_removes(void **state)
{
    static const struct {
        const char *change, *expected;
    } rows[] = {
        {"set port vm mtu=1400", ""},
        {"set port vm firewall=app,cache", "cache "},
        {"set port vm firewall=cache", "app cache "},
        {"port vm switch=db", "app sql "}, /* it inherits the overlay's */
        {"set overlay db firewall=proxy", "proxy sql "},
        {"port new switch=web firewall=app", ""},
        {"set router acme nat=false", ""},
    };
    static const char *const firewalls[] = {"app", "cache", "proxy", "sql"};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct world w;
        struct map ids = MAP_INIT;
        struct buf got = BUF_INIT;
        open_firewalls(&w);
        struct change *c = world_change(&w, rows[i].change);
        const struct object *is = c->ops[0].object;
        firewall_members_compare(&ids, w.in, intent_get(w.in, &is->id), is);
        for (size_t k = 0; k < ARRAY_LEN(firewalls); k++)
            if (map_get(&ids, tenant_find(&w, KIND_FIREWALL, firewalls[k])->id.b, ID_BYTES))
                buf_printf(&got, "%s ", firewalls[k]);
        assert_text(&got, rows[i].expected);
        map_done(&ids);
        change_free(c);
        world_close(&w);
    }
}

static void add_name(void *ctx, const struct object *o)
{
    buf_printf(ctx, "%s ", o->name);
}

static void dependents_list_a_firewall_whose_rules_name_it(void **state)
{
    static const struct {
        const char *firewall, *expected;
    } rows[] = {{"app", "db "}, {"cache", "gate "}, {"sql", ""}};
    struct world w;
    (void)state;
    open_firewalls(&w);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct map ids = MAP_INIT;
        struct buf got = BUF_INIT;
        map_set(&ids, tenant_find(&w, KIND_FIREWALL, rows[i].firewall)->id.b, ID_BYTES, &ids);
        firewall_each_dependent(w.in, &ids, add_name, &got);
        assert_text(&got, rows[i].expected);
        map_done(&ids);
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_edit_yields_the_firewalls_that_it_adds_or_removes),
        cmocka_unit_test(dependents_list_a_firewall_whose_rules_name_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
