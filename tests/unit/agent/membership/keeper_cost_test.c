/* The keepers of address reserves and pools review only the objects that a change affects. */
#include "intent/ledger/reserve.h"

/* After the above, whose parameters its globals would shadow. */
#include "agent_cluster.h"

enum { OVERLAYS = 8 };

static struct map reviewed; /* ids of overlays */

bool __real_ledger_each_reserved(
    const struct ledger *l, const object_id *overlay, const void **cursor, struct port_claim *ret);
bool __wrap_ledger_each_reserved(
    const struct ledger *l, const object_id *overlay, const void **cursor, struct port_claim *ret);
bool __wrap_ledger_each_reserved(
    const struct ledger *l, const object_id *overlay, const void **cursor, struct port_claim *ret)
{
    map_set(&reviewed, overlay->b, ID_BYTES, &reviewed);
    return __real_ledger_each_reserved(l, overlay, cursor, ret);
}

static unsigned pool_checks;

bool __real_pools_are_used(const struct object *o);
bool __wrap_pools_are_used(const struct object *o);
bool __wrap_pools_are_used(const struct object *o)
{
    pool_checks++;
    return __real_pools_are_used(o);
}

static void apply(const char *doc)
{
    char *params = mem_printf("{'yes':true,'docs':[%s]}", doc);
    map_done(&reviewed);
    does(0, "change.apply", params);
    pass(1000);
    free(params);
}

static int open_overlays(void **state)
{
    struct buf docs = BUF_INIT;
    open_cluster(state);
    apply("{'kind':'switch','name':'under','nodes':'all','spec':{'address_pool':'10.9.0.0/24'}}");
    for (int i = 0; i < OVERLAYS; i++)
        buf_printf(&docs,
            "%s{'kind':'overlay','name':'o%d','nodes':'all','spec':{'underlay':'under',"
            "'subnet':['10.1.%d.0/24']}}",
            i ? "," : "", i, i);
    apply(buf_cstr(&docs));
    buf_done(&docs);
    pass(3000);
    return 0;
}

static int close_overlays(void **state)
{
    map_done(&reviewed);
    return close_all(state);
}

static void a_port_leads_to_a_review_of_its_overlay_alone(void **state)
{
    (void)state;
    apply("{'kind':'port','name':'vm','nodes':'n2','spec':{'switch':'o3','guard':true}}");
    assert_int_equal(reviewed.n, 1);
    apply("{'op':'delete','kind':'port','name':'vm','nodes':'n2'}");
    assert_int_equal(reviewed.n, 1);
}

static void a_firewall_leads_to_no_review(void **state)
{
    (void)state;
    apply("{'kind':'firewall','name':'web','nodes':'all','spec':{'in':[{'icmp':true}]}}");
    assert_int_equal(reviewed.n, 0);
}

/* Without the audit for collisions, which follows a second later and visits all objects. */
static unsigned pool_checks_for_switch(int number)
{
    char *params = mem_printf(
        "{'yes':true,'docs':[{'kind':'switch','name':'s%d','nodes':'n2','spec':{}}]}", number);
    pass(5000);
    pool_checks = 0;
    does(0, "change.apply", params);
    pass(100);
    free(params);
    return pool_checks;
}

static void a_switch_leads_to_no_search_for_pools(void **state)
{
    enum { SWITCHES = 10 };
    (void)state;
    for (unsigned i = 0; i < NODES; i++)
        c.node[i].t.agent->opt.compares = false; /* or each change walks all objects */
    unsigned checks[SWITCHES];
    for (int i = 0; i < SWITCHES; i++)
        checks[i] = pool_checks_for_switch(i);
    /* A search would add one check for each switch on each node. */
    assert_in_range(checks[SWITCHES - 1], 1, checks[0] + SWITCHES);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            a_port_leads_to_a_review_of_its_overlay_alone, open_overlays, close_overlays),
        cmocka_unit_test_setup_teardown(
            a_firewall_leads_to_no_review, open_overlays, close_overlays),
        cmocka_unit_test_setup_teardown(
            a_switch_leads_to_no_search_for_pools, open_cluster, close_overlays),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
