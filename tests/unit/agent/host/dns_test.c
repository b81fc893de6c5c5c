/* Name servers beyond what one request to the root helper holds. The test answers for the helper.
 */
#include "agent/host/dns.h"
#include "agent/host/dns_wanted.h"
#include "agent/host/root_helper.h"
#include "test_agent.h"

static struct buf request; /* the last one for name servers */

static void apply(struct test_agent *t, const char *docs)
{
    static const char answer[] = "{\"result\":{\"resolver\":\"resolvconf\"}}";
    char *params = mem_printf("{'yes':true,'docs':[%s]}", docs);
    helper_attach(t->agent);
    must(t, "change.apply", params);
    free(params);
    for (int i = 0; i < 10; i++) {
        test_agent_wait(t, 200);
        for (const char *next; (next = helper_next(t->agent));) {
            if (strncmp(next, "dns", 3) == 0) {
                buf_done(&request);
                buf_add_str(&request, next);
            }
            helper_answered(t->agent, answer, strlen(answer));
        }
    }
}

static size_t count_requested(const char *key)
{
    size_t n = 0;
    for (const char *p = buf_cstr(&request); (p = strstr(p, key)); p++)
        n++;
    return n;
}

static const char *doctor_warning(struct test_agent *t)
{
    const struct value *checks = value_get(must(t, "doctor", NULL), "checks");
    for (size_t i = 0; i < checks->n; i++)
        if (strcmp(text_at(checks->v[i], "name"), "name-servers") == 0 &&
            strcmp(text_at(checks->v[i], "result"), "warn") == 0)
            return text_at(checks->v[i], "what");
    return "";
}

static void test_an_interface_beyond_the_limit_is_degraded(void **state)
{
    struct test_agent *t = *state;
    struct buf docs = BUF_INIT;
    for (int i = 0; i < DNS_LINKS_MAX; i++)
        buf_printf(&docs,
            "%s{'kind':'vlan','name':'v%d','spec':{'parent':'eth1','tag':%d,'dns':'192.0.2.53'}}",
            i ? "," : "", i, i + 2);
    apply(t, buf_cstr(&docs));
    buf_done(&docs);
    assert_int_equal(count_at(must(t, "status", NULL), "not_active"), 0);

    apply(t, "{'kind':'vlan','name':'w','spec':{'parent':'eth1','tag':99,'dns':'192.0.2.53'}}");
    assert_int_equal(count_requested(" link="), DNS_LINKS_MAX);
    const struct value *v = must(t, "status", NULL);
    assert_int_equal(count_at(v, "not_active"), 1);
    expect_text(v, "not_active/0/state", "degraded");
    expect_text(v, "not_active/0/reason/code", "limit");
    assert_int_equal(count_requested(what(" link=%s ", text_at(v, "not_active/0/name"))), 0);

    apply(t, "{'op':'delete','kind':'vlan','name':'w'}");
    assert_int_equal(count_at(must(t, "status", NULL), "not_active"), 0);
}

static void test_doctor_counts_unused_values(void **state)
{
#define SERVERS(more)                                                                         \
    "{'kind':'nic','name':'eth1','spec':{'dns':['10.0.0.1','10.0.0.2','10.0.0.3','10.0.0.4'," \
    "'10.0.0.5','10.0.0.6','10.0.0.7','10.0.0.8'" more "]}}"
    struct test_agent *t = *state;
    apply(t, SERVERS(""));
    assert_string_equal(doctor_warning(t), "");
    apply(t, SERVERS(",'10.0.0.9','10.0.0.10'"));
    assert_int_equal(count_requested(" server="), DNS_VALUES_MAX);
    assert_string_equal(
        doctor_warning(t), "kar ignores 2 of the name servers and search domains of eth1");
}

static void test_a_bond_inherits_from_every_member(void **state)
{
    static const char *const nics[] = {
        "eth0", "m1", "m2", "m3", "m4", "m5", "m6", "m7", "m8", "m9"};
    struct test_agent t;
    (void)state;
    test_agent_open_on(&t, kernel_fake_open(nics, ARRAY_LEN(nics)));
    must(&t, "cluster.init", "{'cluster':'lab','node':'n1'}");
    dns_resolver_is(t.agent, 1, true);
    apply(&t, "{'kind':'bond','name':'up0','spec':{'address':'10.7.0.1/24','members':"
              "['m1','m2','m3','m4','m5','m6','m7','m8','m9']}}");
    assert_int_equal(count_requested(" from="), 9);
    test_agent_close(&t);
}

int main(void)
{
#define FOUNDED(f) cmocka_unit_test_setup_teardown(f, setup_founded, teardown)
    const struct CMUnitTest tests[] = {
        FOUNDED(test_an_interface_beyond_the_limit_is_degraded),
        FOUNDED(test_doctor_counts_unused_values),
        cmocka_unit_test(test_a_bond_inherits_from_every_member),
    };
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    buf_done(&request);
    return failed;
}
