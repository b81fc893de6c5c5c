/* patch_test.c: an edit changes what it names, and takes nothing from the nodes that it does not.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/mem.h"
#include "schema/command_line.h"
#include "schema/patch.h"
#include "value_text.h"

static void others_keep_what_they_have(void **state)
{
    (void)state;
    static const struct {
        const char *nodes, *spec, *patch, *after; /* after NULL: refused */
    } rows[] = {
        {"['n1']", "{'mtu':1500}", "{'mtu':9000,'tag':5}", "{'mtu':9000,'tag':5}"},
        {"['n1']", "{'mtu':1500}", "{'mtu':null}", "{}"},
        {"['n1']", "{'address':['10.0.0.1/24']}", "{'address':{'n2':['10.0.0.2/24']}}",
            "{'address':{'n1':['10.0.0.1/24'],'n2':['10.0.0.2/24']}}"},
        {"['n1','n2','n3']", "{'gateway':'10.0.0.1'}", "{'gateway':{'n2':'10.0.0.2'}}",
            "{'gateway':{'n1':'10.0.0.1','n2':'10.0.0.2','n3':'10.0.0.1'}}"},
        {"['n1','n2']", "{'dhcp':true}", "{'dhcp':{'n1':null}}", "{'dhcp':{'n2':true}}"},
        {"['n1','n2']", "{'gateway':{'n1':'10.0.0.1'}}", "{'gateway':{'n2':'10.0.0.2'}}",
            "{'gateway':{'n1':'10.0.0.1','n2':'10.0.0.2'}}"},
        {"'all'", "{'gateway':{'n1':'10.0.0.1'}}", "{'gateway':{'n2':'10.0.0.2'}}",
            "{'gateway':{'n1':'10.0.0.1','n2':'10.0.0.2'}}"},
        {"'all'", "{}", "{'gateway':{'n2':'10.0.0.2'}}", "{'gateway':{'n2':'10.0.0.2'}}"},
        {"'all'", "{'gateway':'10.0.0.1'}", "{'gateway':'10.0.0.2'}", "{'gateway':'10.0.0.2'}"},
        {"'all'", "{'gateway':'10.0.0.1'}", "{'mtu':1400,'gateway':{'n2':'10.0.0.2'}}", NULL},
        {"'rack=a'", "{'dhcp':true}", "{'dhcp':{'n1':false}}", NULL},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct value *where = value_of(rows[i].nodes), *spec = value_of(rows[i].spec);
        struct value *patch = value_of(rows[i].patch);
        struct nodes nodes;
        struct err e = {0};
        assert_int_equal(nodes_parse(where, &nodes, &e), 0);
        int r = patch_spec(schema_kind("vlan"), &nodes, spec, patch, &e);
        assert_int_equal(r, rows[i].after ? 0 : -ERR_FIELD_CONFLICT);
        assert_value(spec, rows[i].after ? rows[i].after : rows[i].spec);
        nodes_done(&nodes);
        value_free(where);
        value_free(spec);
        value_free(patch);
    }
}

#define OWN(targets) "{'tcp':80,'targets':[" targets "]}"
#define OWN6 "{'tcp':80,'targets':['fd00::2']}"
#define INSIDE(targets) "{'address':'10.1.0.9','tcp':80,'udp':80,'targets':[" targets "]}"
#define PLAIN "{'tcp':22,'to':'a'}"

struct edit {
    enum patch_mode mode;
    const char *forwards, *entry, *after; /* after NULL: refused */
    enum err_code code;
};

static void expect_edits(const struct edit *rows, size_t n, bool of_targets)
{
    for (const struct edit *x = rows; x < rows + n; x++) {
        struct value *spec = value_of(what("{'forwards':[%s]}", x->forwards));
        struct value *entries = value_of(what("{'forwards':[%s]}", x->entry));
        struct err e = {0};
        int r = (of_targets ? patch_targets : patch_entries)(
            schema_kind("router"), spec, entries, x->mode, &e);
        if (r != -(int)x->code)
            fail_msg("%s in %s: %d %s", x->entry, x->forwards, r, e.what);
        if (x->after)
            assert_value(value_get(spec, "forwards"), what("[%s]", x->after));
        value_free(spec);
        value_free(entries);
    }
}

static void targets_are_edited_one_by_one(void **state)
{
    /* clang-format off */
    static const struct edit rows[] = {
        {PATCH_ADD, PLAIN "," INSIDE("'a'"), "{'targets':['b','a:80','b:http']}", PLAIN "," INSIDE("'a','b'")},
        {PATCH_ADD, OWN("'a'") "," INSIDE("'a'"), "'tcp=80,targets=b'", OWN("'a','b'") "," INSIDE("'a'")},
        {PATCH_ADD, OWN("'a'") "," INSIDE("'a'"), "{'address':'10.1.0.9','targets':'b'}", OWN("'a'") "," INSIDE("'a','b'")},
        {PATCH_ADD, OWN6 "," OWN("'a'"), "'tcp=80,targets=10.1.0.2'", OWN6 "," OWN("'a','10.1.0.2'")},
        {PATCH_ADD, OWN6 "," OWN("'a'"), "'tcp=80,family=ipv4,targets=b'", OWN6 "," OWN("'a','b'")},
        {PATCH_ADD, OWN6 "," OWN("'a'"), "'tcp=80,targets=b'", .code = ERR_FIELD_CONFLICT},
        {PATCH_ADD, INSIDE("'a'"), "'tcp=80,targets=b'", .code = ERR_NOT_FOUND},
        {PATCH_ADD, PLAIN, "'tcp=22,targets=b'", .code = ERR_NOT_FOUND},
        {PATCH_ADD, OWN("'a'"), "'tcp=80,to=b'", .code = ERR_FIELD_MISSING},
        {PATCH_ADD, OWN("'a'"), "{'targets':'a b'}", .code = ERR_FIELD_TYPE},
        {PATCH_REMOVE, OWN("'a','a:81','10.1.0.2:80'"), "{'targets':['A','10.1.0.2']}", OWN("'a:81'")},
        {PATCH_REMOVE, OWN("'a:81','b'"), "{'targets':'a'}", .code = ERR_NOT_FOUND},
        {PATCH_REMOVE_IF_PRESENT, OWN("'a:81','b'"), "{'targets':['a','b']}", OWN("'a:81'")},
        {PATCH_REMOVE, OWN("'a'"), "{'targets':'a'}", .code = ERR_FIELD_CONFLICT},
        {PATCH_ADD, OWN("'a'"), "{'draining':'b'}", .code = ERR_NOT_FOUND},
        {PATCH_REMOVE, OWN("'a'"), "{'draining':'b'}", .code = ERR_NOT_FOUND},
        {PATCH_REMOVE, OWN("'a'"), "{'draining':'a'}", OWN("'a'")},
    };
    /* clang-format on */
    (void)state;
    expect_edits(rows, ARRAY_LEN(rows), true);
    assert_int_equal(patch_targets(schema_kind("vlan"), NULL, NULL, PATCH_ADD, &(struct err){0}),
        -ERR_FIELD_MISSING);
}

static void a_balancer_is_removed_by_its_address_and_ports(void **state)
{
    /* clang-format off */
    static const struct edit rows[] = {
        {PATCH_ADD, OWN("'a','b'"), "'tcp=80,to=b,a'", OWN("'a','b'")},
        {PATCH_ADD, OWN("'a','b'"), "'tcp=80'", .code = ERR_FIELD_MISSING},
        {PATCH_REMOVE, OWN("'a','b'"), "'tcp=80,to=b,a'", ""},
        {PATCH_REMOVE, OWN("'a','b'"), "'tcp=80,targets=a'", .code = ERR_NOT_FOUND},
        {PATCH_REMOVE, OWN("'a'") "," INSIDE("'a'"), "'tcp=80'", INSIDE("'a'")},
        {PATCH_REMOVE, INSIDE("'a'"), "'address=10.1.0.9,tcp=80,udp=80'", ""},
        {PATCH_REMOVE, INSIDE("'a'"), "'address=10.1.0.9,tcp=80'", .code = ERR_FIELD_MISSING},
        {PATCH_REMOVE, INSIDE("'a'"), "'tcp=80'", .code = ERR_FIELD_MISSING},
        {PATCH_REMOVE_IF_PRESENT, INSIDE("'a'"), "'tcp=80'", INSIDE("'a'")},
        {PATCH_REMOVE_IF_PRESENT, PLAIN, "'tcp=22'", .code = ERR_FIELD_MISSING},
        {PATCH_REMOVE, OWN("'a'"), "{}", .code = ERR_FIELD_MISSING},
        {PATCH_REMOVE, OWN6 "," OWN("'a'"), "'tcp=80'", .code = ERR_FIELD_CONFLICT},
    };
    /* clang-format on */
    (void)state;
    expect_edits(rows, ARRAY_LEN(rows), false);
}

static void an_entry_is_printed_as_it_is_typed(void **state)
{
    static const char typed[] = "tcp=80,targets=a,[fd00::2]:81,check_path=\"/up?a=1,2\"";
    const struct kind_info *kind = schema_kind("router");
    struct value *spec = value_map();
    struct buf b = BUF_INIT;
    (void)state;
    assert_int_equal(schema_set_from_text(kind, spec, "forwards", typed, NULL), 0);
    command_entry(schema_field(kind->fields, "forwards"), value_get(spec, "forwards")->v[0], &b);
    assert_string_equal(buf_cstr(&b), typed);
    buf_done(&b);
    value_free(spec);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(others_keep_what_they_have),
        cmocka_unit_test(targets_are_edited_one_by_one),
        cmocka_unit_test(a_balancer_is_removed_by_its_address_and_ports),
        cmocka_unit_test(an_entry_is_printed_as_it_is_typed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
