/* A faulty member, or a newer version, may replicate objects whose fields have any form. Nobody
 * stumbles over them: what cannot be read is kept and counts as unset. */
#include "agent_pair.h"
#include "schema/codec/value_yaml.h"

static const char *const forms[] = {
    "null",
    "true",
    "-1",
    "7",
    "''",
    "'x'",
    "[]",
    "[7]",
    "['x']",
    "[null]",
    "[[]]",
    "[{}]",
    "{}",
    "{'n1':7}",
    "{'n1':'x'}",
    "{'n1':[{}]}",
    "{'n1':{'n1':[]}}",
    "{'':null}",
};

/* What a member may ask at any time. */
static void everything_is_asked(struct test_agent *t, const char *name)
{
    static const char *const calls[][2] = {
        {"status", NULL},
        {"doctor", NULL},
        {"object.list", NULL},
        {"nic.list", NULL},
        {"conflicts.list", NULL},
        {"drift.list", NULL},
        {"history.list", NULL},
        {"switch.macs", NULL},
        {"topology", NULL},
        {"vale.list", NULL},
        {"vale.stats", NULL},
        {"vale.macs", NULL},
        {"change.plan", "{'docs':[{'kind':'switch','name':'plain','spec':{}},"
                        "{'kind':'vlan','name':'v9','spec':{'parent':'eth1','tag':9}},"
                        "{'kind':'overlay','name':'o9','spec':{'underlay':'eth1'}}]}"},
    };
    for (size_t i = 0; i < ARRAY_LEN(calls); i++)
        ask(t, calls[i][0], calls[i][1]);
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        char *show = mem_printf("{'kind':'%s','name':'%s'}", schema_kinds[k].name, name);
        ask(t, "object.show", show);
        free(show);
    }
    char *why_ = mem_printf("{'what':'%s'}", name);
    ask(t, "why", why_);
    free(why_);
}

static struct value *value_of(const char *form)
{
    struct value *v = NULL;
    char *json = mem_strdup(form);
    for (char *p = json; *p; p++)
        if (*p == '\'')
            *p = '"';
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    free(json);
    return v;
}

/* As the reference shows it, on this node. */
static struct object *object_good(enum kind k, const char *name)
{
    struct value *docs = NULL;
    struct errs errs = {0};
    struct object *o = NULL;
    struct yaml_lines lines = {0};
    const char *text = schema_kinds[k].example;
    assert_int_equal(value_from_yaml(text, strlen(text), &docs, &lines, NULL), 0);
    assert_int_equal(object_from_document(docs->v[0], "", "n1", &o, &errs), 0);
    free(o->name);
    o->name = mem_strdup(name);
    nodes_done(&o->nodes);
    o->nodes = (struct nodes){.type = NODES_ALL};
    value_free(docs);
    yaml_lines_done(&lines);
    errs_done(&errs);
    return o;
}

/* Each ledger entry judges all objects again, so they are spread over several agents. */
enum { BATCHES = 6 };

/* Of each kind one object with this form in every field, and one for each field of the batch that
 * alone has it. */
static void objects_add(struct test_agent *t, const char *form, const char *name, size_t batch)
{
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        if (k == KIND_CLUSTER)
            continue;
        struct object *all = object_good(k, name);
        for (const struct field *f = schema_kinds[k].fields; f->name; f++) {
            value_set(all->spec, f->name, value_of(form));
            if ((size_t)(f - schema_kinds[k].fields) % BATCHES != batch)
                continue;
            struct object *one = object_good(k, name);
            value_set(one->spec, f->name, value_of(form));
            free(one->name);
            one->name = mem_printf("%s%td", name, f - schema_kinds[k].fields);
            next_change(t, one, NULL, NULL);
        }
        next_change(t, all, NULL, NULL);
    }
}

static void test_fields_of_any_form(void **state)
{
    for (size_t i = 0; i < ARRAY_LEN(forms) * BATCHES; i++) {
        setup_founded(state);
        struct test_agent *t = *state;
        test_agent_stop(t);
        objects_add(t, forms[i / BATCHES], "odd", i % BATCHES);
        run(t);
        everything_is_asked(t, "odd");
        must(t, "change.apply", APPLY("{'kind':'switch','name':'plain','spec':{}}"));
        assert_true(kernel_has(t, "plain"));
        teardown(state);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_fields_of_any_form),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
