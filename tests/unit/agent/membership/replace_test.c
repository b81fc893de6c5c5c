/* A new host takes the place of one that is gone: n2 that of n3, which never spoke. */
#include "agent_pair.h"

static int setup_three(void **state)
{
    static const uint8_t seed[32] = {3};
    struct key_public key;
    struct key_secret secret;
    setup_pair(state);
    struct pair *p = *state;
    struct object *o = MEM_NEW(struct object);
    crypto_keypair_from_seed(seed, &key, &secret);
    *o = (struct object){.kind = KIND_NODE, .name = mem_strdup("n3"), .spec = value_map()};
    value_set_text(o->spec, "key", ID_TEXT(&key));
    o->nodes.type = NODES_ALL;
    test_agent_stop(&p->n1);
    next_change(&p->n1, o, NULL, NULL);
    run(&p->n1);
    test_agent_wait(&p->n1, 10000);
    return 0;
}

#define REPLACE "{'name':'n3','by':'n2','yes':true}"

static void test_name_and_objects(void **state)
{
    struct pair *p = *state;
    must(&p->n1, "change.apply",
        APPLY("{'op':'set','kind':'node','name':'n3','spec':{'labels':{'rack':'a','tier':'x'},"
              "'roles':{'uplink':'eth1'}}},"
              "{'op':'set','kind':'node','name':'n2','spec':{'labels':{'tier':'y'}}}"));
    must(&p->n1, "change.apply",
        APPLY("{'kind':'vlan','name':'san','nodes':['n2','n3'],'spec':{'parent':'eth1','tag':7,"
              "'address':{'n2':'10.0.7.2/24','n3':'10.0.7.3/24'}}},"
              "{'kind':'switch','name':'old','nodes':['n3'],'spec':{}},"
              "{'kind':'switch','name':'new','nodes':['n2'],'spec':{}},"
              "{'kind':'switch','name':'racked','nodes':'rack=a','spec':{}}"));
    carry(p);
    expect_error(ask_error(&p->n1, "node.replace", "{'name':'n3','by':'n2'}"), "busy", "",
        "not known yet whether n3 is running");
    test_agent_wait(&p->n1, 10000);
    expect_error(ask_error(&p->n1, "node.replace", "{'name':'n3','by':'n2'}"), "confirm-needed", "",
        "takes over the addresses");
    must(&p->n1, "node.replace", REPLACE);
    settle(p);
    const struct value *v = must(&p->n2, "object.show", "{'kind':'node','name':'n3'}");
    assert_true(value_get_bool(at(v, "member"), "self", false));
    expect_text(v, "spec/labels/rack", "a");
    expect_text(v, "spec/labels/tier", "y");
    expect_text(v, "spec/roles/uplink", "eth1");
    ask_error(&p->n2, "object.show", "{'kind':'node','name':'n2'}");
    v = must(&p->n2, "object.show", "{'kind':'vlan','name':'san'}");
    assert_int_equal(count_at(v, "nodes"), 1);
    expect_text(v, "spec/address/n3/0", "10.0.7.3/24");
    assert_null(at(v, "spec/address/n2"));
    static const char *const links[] = {"old", "new", "racked", "san"};
    for (size_t i = 0; i < ARRAY_LEN(links); i++)
        assert_true(kernel_has(&p->n2, links[i]));
    assert_int_equal(count_at(must(&p->n1, "conflicts.list", NULL), "not_admitted"), 0);
}

static void test_what_does_not_go(void **state)
{
    struct pair *p = *state;
    char *before = snapshot(&p->n1);
    expect_error(ask_error(&p->n1, "node.replace", "{'name':'n9','by':'n2'}"), "node-unknown",
        "/name", "no node n9");
    expect_error(ask_error(&p->n1, "node.replace", "{'name':'n3','by':'n9'}"), "node-unknown",
        "/by", "no node n9");
    expect_error(ask_error(&p->n1, "node.replace", "{'name':'n3','by':'n3'}"), "in-use", "",
        "cannot replace itself");
    expect_error(ask_error(&p->n1, "node.replace", "{'name':'n1','by':'n2'}"), "in-use", "",
        "n1 is still running");
    char *after = snapshot(&p->n1);
    assert_string_equal(before, after);
    free(before);
    free(after);
    test_agent_wait(&p->n2, 10000);
    carry(p);
    test_agent_wait(&p->n2, 10000);
    expect_error(ask_error(&p->n2, "node.replace", "{'name':'n1','yes':true}"), "in-use", "",
        "there is no quorum");
}

static void test_the_new_host_lacks_an_interface(void **state)
{
    struct pair *p = *state;
    must(&p->n1, "change.apply",
        APPLY("{'kind':'switch','name':'up','nodes':['n3'],'spec':{'uplink':'eth9'}}"));
    carry(p);
    test_agent_wait(&p->n1, 10000);
    struct buf plan = BUF_INIT;
    value_to_json(must(&p->n1, "node.replace", "{'name':'n3','by':'n1','dry_run':true}"), 0, &plan);
    assert_non_null(strstr(buf_cstr(&plan), "switch n3/up will not work on the new host n1"));
    assert_non_null(strstr(buf_cstr(&plan), "karctl node set n3 --role eth9="));
    buf_done(&plan);
}

/* Both had a storage VLAN of their own: nobody knows which one is meant. */
static void test_two_of_one_name(void **state)
{
    struct pair *p = *state;
    must(&p->n1, "change.apply",
        APPLY("{'kind':'vlan','name':'san','nodes':['n2'],'spec':{'parent':'eth1','tag':7}},"
              "{'kind':'vlan','name':'san','nodes':['n3'],'spec':{'parent':'eth1','tag':8}}"));
    const struct value *e = ask_error(&p->n1, "node.replace", REPLACE);
    expect_error(e, "name-taken", "", "collides with an object on");
    char *command = mem_strdup(text_at(e, "fix")), *name = strstr(command, "delete n");
    assert_non_null(name); /* karctl vlan delete n3/san */
    char *delete = mem_printf("{'docs':[{'op':'delete','kind':'vlan','name':'san','node':'%.2s'}]}",
        name + strlen("delete "));
    must(&p->n1, "change.apply", delete);
    must(&p->n1, "node.replace", REPLACE);
    free(command);
    free(delete);
}

int main(void)
{
    if (crypto_init() < 0)
        return 1;
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup_three, teardown_pair)
    const struct CMUnitTest tests[] = {
        TEST(test_name_and_objects),
        TEST(test_the_new_host_lacks_an_interface),
        TEST(test_what_does_not_go),
        TEST(test_two_of_one_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
