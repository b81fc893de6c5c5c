/* Guests that may send larger packets than their switch carries: said when the port is made, where
 * it is shown, and by doctor, until they know. */
#include "test_agent.h"

#define NIC "{'kind':'nic','name':'eth2','nodes':'n1','spec':{'address':'10.50.0.1/24'}}"
#define BLUE "{'kind':'overlay','name':'blue','nodes':'n1','spec':{'underlay':'eth2'}}"
#define PORT(name, type) \
    "{'kind':'port','name':'" name "','spec':{'switch':'blue','type':'" type "'}}"

static uint32_t told; /* the guest of tap7 */

static uint32_t mtu_of(void *ctx, const char *ifname)
{
    (void)ctx;
    return strcmp(ifname, "tap7") == 0 ? told : 0;
}

static void begin(struct test_agent *t, uint32_t mtu)
{
    told = mtu;
    t->host.mtu_of = mtu_of;
    must(t, "change.apply", "{'yes':true,'docs':[" NIC "," BLUE "]}");
}

static const struct value *doctors(struct test_agent *t)
{
    const struct value *checks = value_get(must(t, "doctor", NULL), "checks");
    for (size_t i = 0; i < checks->n; i++)
        if (strcmp(text_at(checks->v[i], "name"), "guests: MTU") == 0)
            return checks->v[i];
    return NULL;
}

static void test_it_is_said_until_the_guest_knows(void **state)
{
    struct test_agent *t = *state;
    begin(t, 0);
    const struct value *v = must(t, "change.plan", APPLY(PORT("tap7", "tap")));
    expect_text(v, "nodes/0/notes/0/what", "the guest of tap7 needs an MTU of at most 1450");
    assert_non_null(strstr(text_at(v, "nodes/0/notes/0/fix"), "host_mtu=1450"));
    assert_int_equal(count_at(v, "warnings"), 0); /* nobody is to be asked for consent */
    must(t, "change.apply", APPLY(PORT("tap7", "tap")));
    v = must(t, "object.show", "{'kind':'port','name':'tap7'}");
    assert_int_equal(value_get_int(at(v, "live/n1/guest"), "mtu", 0), 1450);
    v = doctors(t);
    expect_text(v, "result", "warn");
    expect_text(v, "what", "large packets of web7 may be lost");

    told = 1450; /* started anew with host_mtu */
    v = must(t, "object.show", "{'kind':'port','name':'tap7'}");
    assert_null(at(v, "live/n1/guest"));
    expect_text(doctors(t), "result", "ok");
}

/* The far end of a pair is made with the port's MTU, and a guest sees it. */
static void test_a_pair_knows(void **state)
{
    struct test_agent *t = *state;
    begin(t, 0);
    const struct value *v = must(t, "change.apply", APPLY(PORT("c1", "veth")));
    assert_null(at(v, "nodes/0/notes"));
    v = must(
        t, "change.plan", APPLY("{'op':'set','kind':'port','name':'c1','spec':{'owner':'x'}}"));
    assert_null(at(v, "nodes/0/notes"));
    expect_text(doctors(t), "result", "ok");
}

static void test_ethernet_is_enough(void **state)
{
    struct test_agent *t = *state;
    begin(t, 0);
    const struct value *v = must(t, "change.plan", APPLY(LAN "," TAP7));
    assert_null(at(v, "nodes/0/notes"));
    assert_null(doctors(t)); /* nobody hangs on anything */
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup_founded, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_it_is_said_until_the_guest_knows),
        TEST(test_a_pair_knows),
        TEST(test_ethernet_is_enough),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
