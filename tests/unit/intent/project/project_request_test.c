/* project_request_test.c: the names, settings, permissions and quotas of projects in a change. */
#include <inttypes.h>

#include "intent/project/quota.h"
#include "intent/project/request.h"
#include "project_intent.h"

enum { OPS_MAX = 32 };

static struct {
    struct change *change;
    struct errs errs, warnings;
    size_t docs[OPS_MAX];
} drafted;

static void forget_draft(void)
{
    change_free(drafted.change);
    errs_done(&drafted.errs);
    errs_done(&drafted.warnings);
    memset(&drafted, 0, sizeof(drafted));
}

static int close_draft(void **state)
{
    forget_draft();
    return close_projects(state);
}

static void add_edit(void *ctx, const struct object *live, struct object *edited, size_t doc)
{
    (void)ctx, (void)live, (void)doc;
    change_add_put(drafted.change, edited, NULL, 0);
}

static void note_edit(void *ctx, const struct object *live, const struct object *o)
{
    (void)ctx, (void)live, (void)o;
}

static object_id id_of(const char *project)
{
    return project ? project_find(w.in, project)->id : (object_id){{0}};
}

/* As the agent does it: a patch applies to what the project sees. */
static void put(struct project_request *q, struct object *o, const char *line)
{
    const struct object *live = intent_get(w.in, &o->id);
    const struct project_document doc = {
        0, live, strncmp(line, "set ", 4) == 0, strstr(line, "nodes=") != NULL};
    if (doc.patches) {
        struct value *base = project_request_base(q, live);
        for (size_t i = 0; i < live->spec->n; i++) {
            const char *field = live->spec->keys[i];
            const struct value *shown = value_get(base, field);
            if (!strstr(line, what(" %s=", field)))
                value_set(o->spec, field, shown ? value_clone(shown) : NULL);
        }
        value_free(base);
    }
    if (project_request_may_edit(q, live, 0) && project_request_put(q, &doc, o))
        project_request_note(q, o);
}

/* The lines (world.h) name objects by their full names, and refer to others by short ones. Returns
 * the first error, or "". */
static const char *draft(const char *project, const char *lines)
{
    forget_draft();
    size_t *docs = drafted.docs;
    struct change *c = drafted.change = change_new();
    struct project_request q = {w.in, w.ledger, c, &docs, &drafted.errs, &drafted.warnings,
        .add_edit = add_edit, .edited = note_edit};
    const object_id id = id_of(project);
    struct value *none = value_list(), *expanded = NULL;
    char *copy = mem_strdup(lines), *rest = copy;
    assert_true(project_request_enter(&q, &id, none, &expanded));
    for (const char *line; (line = strsep(&rest, "\n"));) {
        world_line(w.in, c, line);
        if (c->ops[c->ops_n - 1].type == OP_PUT)
            put(&q, c->ops[c->ops_n - 1].object, line);
    }
    if (drafted.errs.n == 0) {
        project_request_follow(&q);
        project_request_check(&q);
    }
    project_request_done(&q);
    value_free(expanded);
    value_free(none);
    free(copy);
    return drafted.errs.n ? drafted.errs.v[0].what : "";
}

static void expect_field(const char *name, const char *field, const char *json)
{
    for (size_t i = 0; i < drafted.change->ops_n; i++) {
        const struct object *o = drafted.change->ops[i].object;
        if (strcmp(o->name, name) == 0) {
            expect_json(value_get(o->spec, field), json);
            return;
        }
    }
    fail_msg("the change lacks %s", name);
}

struct attempt {
    const char *project, *lines, *error;
};

static void expect_all(const struct attempt *cases, size_t n)
{
    for (const struct attempt *x = cases; x < cases + n; x++) {
        const char *error = draft(x->project, x->lines);
        if (*x->error ? !strstr(error, x->error) : *error)
            fail_msg("%s: \"%s\", expected \"%s\"", x->lines, error, x->error);
    }
}

/* `expected` NULL: it is refused. */
static void expect_document(const char *doc, const char *expected)
{
    struct errs errs = {0};
    struct project_request q = {.in = w.in, .errs = &errs};
    const object_id id = id_of("acme");
    struct value *docs = parse(what("[%s]", doc)), *expanded = NULL;
    bool is_accepted = project_request_enter(&q, &id, docs, &expanded);
    expect_json(is_accepted ? expanded->v[0] : NULL, expected);
    assert_int_equal(errs.n, !is_accepted);
    project_request_done(&q);
    value_free(expanded);
    value_free(docs);
    errs_done(&errs);
}

static void test_documents_get_stored_names(void **state)
{
    (void)state;
#define DELETE(name) "{'op':'delete','kind':'port','name':'" name "'}"
    expect_document("{'kind':'port','name':'db','source':'f'}",
        "{'kind':'port','name':'acme.db','source':'project/acme/f'}");
    expect_document(
        "{'kind':'port','name':'vm1','to':'x'}", "{'kind':'port','name':'vm1','to':'acme.x'}");
    expect_document(DELETE("vm2"), DELETE("acme.vm2"));
    /* globex has a port of this name too. */
    const struct object *own = stored(KIND_PORT, "vm1"), *other = stored(KIND_PORT, "vm2");
    expect_document(DELETE("vm1"), what(DELETE("%s"), ID_TEXT(&own->id)));
    expect_document(what(DELETE("%s"), ID_TEXT(&own->id)), what(DELETE("%s"), ID_TEXT(&own->id)));
    expect_document(
        what(DELETE("%s"), ID_TEXT(&other->id)), what(DELETE("acme.%s"), ID_TEXT(&other->id)));
    expect_document("{'kind':'switch','name':'lan'}", NULL);
    expect_document("{'kind':'port','name':'1st'}", NULL);
    expect_document("{'op':'set','kind':'port','name':'www','take':'abcd'}", NULL);
}

static void test_new_members_get_the_projects_settings(void **state)
{
    (void)state;
    assert_string_equal(draft("acme", "router acme.edge\noverlay acme.db router=edge\n"
                                      "overlay acme.dmz router=main\nport acme.sql switch=db"),
        "");
    expect_field("acme.edge", "address", "['198.51.100.98/24']");
    expect_field("acme.edge", "gateway", "['198.51.100.97']");
    expect_field("acme.db", "router", "'acme.edge'");
    expect_field("acme.dmz", "vlan", "'fabric'");
    expect_field("acme.sql", "rate_mbit", "100");
    assert_string_equal(draft("acme", "router acme.main\nport acme.www switch=web"), "");
    expect_field("acme.main", "address", "['198.51.100.96/24']");
    expect_field("acme.www", "user", "'qemu'");
    assert_string_equal(draft("acme", "set router acme.main exit=none"), "");
    expect_field("acme.main", "address", NULL);
    assert_string_equal(draft(NULL, "port vm3 switch=acme.web"), "");
    expect_field("vm3", "project", "'acme'");
}

static void test_members_follow_their_project(void **state)
{
    (void)state;
    assert_string_equal(draft(NULL, "set port acme.www owner=vm\n"
                                    "set project acme rate_mbit=5 gateway=198.51.100.126/25"),
        "");
    expect_field("acme.www", "rate_mbit", "5");
    expect_field("acme.main", "address", "['198.51.100.96/25']");
    assert_string_equal(draft(NULL, "set vlan fabric @to=core"), "");
    expect_field("globex", "vlan", "'core'");
    assert_string_equal(draft(NULL, "set router legacy project=acme"), "");
    expect_field("ssh", "project", "'acme'");
    expect_field("legacy", "host_networks", "'block'");
    assert_int_equal(drafted.warnings.v[0].code, ERR_CONFIRM_NEEDED);
}

static void test_what_a_project_may_change(void **state)
{
    (void)state;
    static const struct attempt cases[] = {
        {"acme", "set port acme.www firewall=https owner=vm rate_mbit=100", ""},
        {"acme", "set port acme.www rate_mbit=1", "cannot change the rate_mbit"},
        {"acme", "set port acme.www rate_mbit=", "cannot change the rate_mbit"},
        {"acme", "set port acme.www user=qemu", "cannot change the user"},
        {"acme", "set firewall acme.secret description=x", "is not available"},
        {"acme", "firewall plain", "is not available"},
        {"acme", "delete port vm2", "outside the project"},
        {"acme", "port acme.x switch=web type=existing", "port of type existing"},
        {"acme", "port acme.x nodes=rack=a switch=web", "by labels"},
        {"acme", "set port vm1@n1 @to=acme.x", "cannot rename"},
        {"globex", "set port vm1@n2 nodes=n3", "cannot move"},
        {"acme", "port acme.vm1 switch=web", "is taken in project"},
        {"acme", "set router acme.main nodes=n1", "cannot choose the nodes"},
        {"acme", "set router acme.main exit=host", "cannot use the exit"},
        {"acme", "set router acme.main address=198.51.100.97/24", "cannot use the address"},
        {"acme", "set router acme.main address=198.51.100.98/8", "cannot use the address"},
        {"acme", "set router acme.main forwards=address=198.51.100.5,to=www", "cannot use the"},
        {"acme", "set router acme.main forwards=address=198.51.100.99,to=www", ""},
        {"acme", "router acme.a\nrouter acme.b\nrouter acme.c", "no free IPv4 address"},
        {"globex", "set router globex.main forwards=tcp=22,to=vm1", "cannot forward port 22"},
        {"globex", "set router globex.main forwards=tcp=20022,to=vm1:22", ""},
    };
    expect_all(cases, ARRAY_LEN(cases));
}

static void test_without_nat_only_the_projects_addresses_are_used(void **state)
{
    (void)state;
    static const struct attempt cases[] = {
        {"acme", "set overlay acme.web description=x", ""},
        {"acme", "overlay acme.x router=main subnet=203.0.113.0/24", "cannot use 203.0.113.0/24"},
        {"acme", "set port acme.www routes=203.0.113.0/24", "cannot use 203.0.113.0/24"},
        {"acme", "set port acme.www routes=198.51.100.98/31", ""},
    };
    world_do(&w, "set router acme.main nat=false");
    expect_all(cases, ARRAY_LEN(cases));
}

static void test_what_the_operator_may_change(void **state)
{
    (void)state;
    static const struct attempt cases[] = {
        {NULL, "project initech vlan=fabric", ""},
        {NULL, "project initech vlan=other", "there is no vlan other"},
        {NULL, "vlan other parent=eth1 tag=8\nproject initech vlan=other", ""},
        {NULL, "delete project acme", "is in use"},
        {NULL, "set firewall ssh project=acme", "cannot change its project"},
    };
    expect_all(cases, ARRAY_LEN(cases));
    world_do(&w, "delete project globex");
    assert_string_equal(draft(NULL, "project globex vlan=fabric"), "");
    assert_string_equal(
        drafted.warnings.v[0].what, "project globex gets the objects of a former project");
}

static void test_quotas_refuse_growth(void **state)
{
    (void)state;
    static const struct attempt cases[] = {
        {"acme", "port acme.x switch=web", "quota of ports"},
        {"acme", "port acme.x switch=web\ndelete port acme.www", ""},
        {"acme", "firewall acme.x in=tcp=1,except=10.0.0.0/8", ""},
        {"acme", "firewall acme.x in=tcp=1,except=10.0.0.0/9", "quota of firewall matches"},
        {NULL, "port acme.x switch=acme.web", ""},
    };
    world_do(&w, "set project acme quota=ports=1,matches=10");
    expect_all(cases, ARRAY_LEN(cases));
    struct project p = project_open(w.in, project_find(w.in, "acme"));
    struct value *usage = project_usage_value(&p);
    expect_json(value_get(usage, "ports"), "{'used':2,'limit':1}");
    expect_json(value_get(usage, "addresses"), "{'used':1,'limit':16}");
    value_free(usage);
    project_close(&p);
}

static void test_the_help_has_the_default_quotas(void **state)
{
    (void)state;
    const char *help = schema_field(schema_kinds[KIND_PROJECT].fields, "quota")->help;
    struct buf defaults = BUF_INIT;
    for (enum quota q = 0; q < QUOTAS; q++) {
        assert_int_equal(quota_named(quota_name(q)), q);
        buf_printf(&defaults, "%s%s=%" PRIu64, q ? ", " : "unset: ", quota_name(q),
            quota_limit(project_find(w.in, "acme"), q));
    }
    assert_string_equal(strstr(help, "unset: "), buf_cstr(&defaults));
    buf_done(&defaults);
}

#define DRAFTS(f) cmocka_unit_test_setup_teardown(f, open_projects, close_draft)

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_documents_get_stored_names),
        DRAFTS(test_new_members_get_the_projects_settings),
        DRAFTS(test_members_follow_their_project),
        DRAFTS(test_what_a_project_may_change),
        DRAFTS(test_without_nat_only_the_projects_addresses_are_used),
        DRAFTS(test_what_the_operator_may_change),
        DRAFTS(test_quotas_refuse_growth),
        PROJECTS(test_the_help_has_the_default_quotas),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
