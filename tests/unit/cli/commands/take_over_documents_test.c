/* take_over_documents_test.c: what a take-over and a release derive from documents. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/mem.h"
#include "cli/commands/take_over_documents.h"

static struct value *json(const char *quoted)
{
    struct value *v = NULL;
    char *text = mem_strdup(quoted);
    for (char *p = text; (p = strchr(p, '\''));)
        *p = '"';
    assert_int_equal(value_from_json(text, strlen(text), &v, NULL), 0);
    free(text);
    return v;
}

static void assert_is(const struct value *v, const char *quoted)
{
    struct value *expected = json(quoted);
    assert_true(value_equal(v, expected));
    value_free(expected);
}

static const char DOCS[] = "[{'kind':'bond','name':'bond0','spec':{'members':['eth0','eth1']}},"
                           "{'kind':'vlan','name':'v7','spec':{'parent':'eth2','dhcp':true}},"
                           "{'kind':'switch','name':'br0','spec':{'uplink':'eth3'}},"
                           "{'kind':'route','name':'route-0123abcd','spec':{}}]";

static void links_include_ports_and_parents(void **state)
{
    struct value *docs = json(DOCS), *links = take_over_links(docs), *warnings = value_list();
    struct value *omitted = json("[{'interface':'wg0','what':'a','why':'b'},"
                                 "{'interface':'eth1','what':'c','why':'d'}]");
    (void)state;
    assert_is(links, "['bond0','eth0','eth1','v7','eth2','br0','eth3']");
    take_over_add_omitted(omitted, links, warnings, NULL);
    assert_is(warnings, "['c is not imported: d']");
    value_free(docs);
    value_free(links);
    value_free(omitted);
    value_free(warnings);
}

static void name_servers_become_fields(void **state)
{
    struct value *docs = json(DOCS), *warnings = value_list();
    struct value *dns = json("{'v7':{'servers':['192.0.2.7']},"
                             "'br0':{'servers':['fe80::1%5','192.0.2.1#tls.example']},"
                             "'eth3':{'servers':['fe80::1'],'search':['a.example']}}");
    (void)state;
    take_over_add_dns(docs, dns, warnings);
    assert_is(value_get(docs->v[1], "spec"), "{'parent':'eth2','dhcp':true}");
    assert_is(value_get(docs->v[2], "spec"),
        "{'uplink':'eth3','dns':['fe80::1'],'dns_search':['a.example']}");
    assert_is(warnings, "['name server 192.0.2.1#tls.example of br0 cannot be imported']");
    value_free(docs);
    value_free(dns);
    value_free(warnings);
}

static void release_deletes_only_what_was_imported(void **state)
{
    static const struct {
        const char *object;
        bool deleted;
    } cases[] = {
        {"{'kind':'switch','name':'br0','nodes':['n1'],'spec':{'adopt':true}}", true},
        {"{'kind':'switch','name':'br0','nodes':['n1'],'spec':{}}", false},
        {"{'kind':'switch','name':'br0','nodes':['n1','n2'],'spec':{'adopt':true}}", false},
        {"{'kind':'switch','name':'br1','nodes':['n1'],'spec':{'adopt':true}}", false},
        {"{'kind':'nic','name':'eth0','nodes':['n1'],'spec':{}}", true},
        {"{'kind':'nic','name':'eth0','nodes':['n2'],'spec':{}}", false},
        {"{'kind':'route','name':'route-0123abcd','nodes':['n1'],'spec':{'via':['::1%br0']}}",
            true},
        {"{'kind':'route','name':'office','nodes':['n1'],'spec':{'via':['::1%br0']}}", false},
    };
    struct value *links = json("['br0','eth0']");
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct value *o = json(cases[i].object);
        if (release_deletes(o, "n1", links) != cases[i].deleted)
            fail_msg("%s", cases[i].object);
        value_free(o);
    }
    value_free(links);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(links_include_ports_and_parents),
        cmocka_unit_test(name_servers_become_fields),
        cmocka_unit_test(release_deletes_only_what_was_imported)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
