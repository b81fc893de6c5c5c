/* project_reply_test.c: what a project is shown of sentences, errors, replies and the schema. */
#include "intent/project/reply.h"
#include "intent/project/spec.h"
#include "project_intent.h"

static struct map known;

/* `request` is JSON with ' for ". */
static struct project_reader open_reader(const char *request)
{
    struct value *v = parse(request);
    known = (struct map)MAP_INIT;
    project_words_add(&known, v);
    value_free(v);
    return (struct project_reader){project_open(w.in, project_find(w.in, "acme")), &known};
}

static void close_reader(struct project_reader *r)
{
    project_close(&r->project);
    map_done(&known);
}

/* `shown` NULL: it is withheld. */
static void expect_sentence(const char *request, const char *text, const char *shown)
{
    struct project_reader r = open_reader(request);
    struct value *v = project_sentence(&r, text);
    if (v && shown ? strcmp(v->s, shown) != 0 : v || shown)
        fail_msg("%s: %s", text, v ? v->s : "withheld");
    value_free(v);
    close_reader(&r);
}

static void test_sentences_have_only_harmless_words(void **state)
{
    (void)state;
    static const char *const shown[] = {"port n1/vm1 has no IPv6 address since 2026-01-31 12:00",
        "the gateway of 10.1.0.0/24 is 10.1.0.1, and 0.0.0.0/0 is the default",
        "guest_mac and exit_nodes are fields", "the guests are public", "198.51.100.97 is silent",
        "change 1a2b3c4d by token:acme/ci", "the name is used by the host"};
    static const char *const withheld[] = {"router globex.main has it", "payroll has it",
        "router legacy has it", "eth1 is down", "192.0.2.1 is silent", "10.2.0.1 is silent",
        "the MAC address is 02:00:00:00:00:01", "token:globex/ci has it", "token:ci has it",
        "VLAN fabric is down"};
    for (size_t i = 0; i < ARRAY_LEN(shown); i++)
        expect_sentence("{}", shown[i], shown[i]);
    for (size_t i = 0; i < ARRAY_LEN(withheld); i++)
        expect_sentence("{}", withheld[i], NULL);
    expect_sentence(
        "{}", "change 1a2b3c4d by Ann Lee at noon", "change 1a2b3c4d by the operator at noon");
    expect_sentence("{}", "port n1/acme.www is in acme.web.", "port n1/www is in web.");
    expect_sentence("{'a':['192.0.2.9/24']}", "192.0.2.9 is taken", "192.0.2.9 is taken");
    expect_sentence("{}", what("it is %s", ID_TEXT(&stored(KIND_OVERLAY, "payroll")->id)), NULL);
}

/* Withholding it would tell that the object exists. */
static void test_a_quotation_of_the_request_is_shown(void **state)
{
    (void)state;
    const char *text = "there is no router n2/globex.main";
    expect_sentence("{'name':'n2/globex.main'}", text, text);
}

static void expect_error(const char *error, const char *shown, bool is_withheld)
{
    struct project_reader r = open_reader("{}");
    bool withheld = !is_withheld;
    struct value *v = parse(error), *result = project_error(&r, v, &withheld);
    const struct value *actions = value_get(result, "actions");
    for (size_t i = 0; actions && i < actions->n; i++) {
        struct value *params = value_clone(value_get(actions->v[i], "params"));
        value_free(actions->v[i]);
        actions->v[i] = params;
    }
    if (actions)
        value_set(result, "fix", NULL);
    expect_json(result, shown);
    assert_int_equal(withheld, is_withheld);
    value_free(result);
    value_free(v);
    close_reader(&r);
}

#define HIDDEN                                                                    \
    "'why':'the details concern the hosts or other projects, and are not shown'," \
    "'fix':'ask the operator, who can see the details'"

static void test_an_error_keeps_its_code(void **state)
{
    (void)state;
    static const char *const causes[][2] = {{"name-taken", "a name is in use outside the project"},
        {"address-taken", "an address or port is in use outside the project"},
        {"in-use", "an object outside the project depends on this one"},
        {"limit", "the cluster has reached one of its limits"},
        {"internal", "there is a problem outside the project"}};
    for (size_t i = 0; i < ARRAY_LEN(causes); i++)
        expect_error(what("{'code':'%s','what':'globex.main','fix':'x','other':1}", causes[i][0]),
            what("{'code':'%s','what':'%s'," HIDDEN "}", causes[i][0], causes[i][1]), true);
    expect_error("{'code':'limit','what':'acme.web is full','fix':'wait','at':'/a','node':{'a':1}}",
        "{'code':'limit','what':'web is full','fix':'wait','at':'/a'}", false);
}

static void test_an_error_offers_only_what_the_project_may_do(void **state)
{
    (void)state;
#define OFFERS(method, params)                                                                   \
    "{'code':'limit','what':'x','advice':'y','actions':[{'method':'" method "','params':" params \
    "}]}"
#define KEPT(params) "{'code':'limit','what':'x','advice':'y','actions':[" params "]}"
#define EDIT(name, spec) "{'docs':[{'op':'set','kind':'port','name':'" name "','spec':" spec "}]}"
    expect_error(OFFERS("object.show", "{'kind':'overlay','name':'acme.web'}"),
        KEPT("{'kind':'overlay','name':'web'}"), false);
    expect_error(OFFERS("change.apply", EDIT("acme.www", "{'switch':'acme.web'}")),
        KEPT(EDIT("www", "{'switch':'web'}")), false);
    expect_error(OFFERS("repeat", "{'yes':true}"), KEPT("{'yes':true}"), false);
    static const char *const dropped[] = {OFFERS("repeat", "{'force':true}"),
        OFFERS("object.list", "{'kind':'switch'}"), OFFERS("node.remove", "{'name':'n1'}"),
        OFFERS("object.show", "{'kind':'overlay','name':'payroll'}"),
        OFFERS("object.show", "{'kind':'firewall','name':'acme.secret'}"),
        OFFERS("change.apply", EDIT("acme.www", "{'guard':false}"))};
    for (size_t i = 0; i < ARRAY_LEN(dropped); i++)
        expect_error(dropped[i], "{'code':'limit','what':'x','fix':'y'}", false);
}

static void expect_reply(const struct shape *shape, const char *reply, const char *shown)
{
    struct project_reader r = open_reader("{}");
    struct value *v = parse(reply), *result = project_reply(&r, shape, v);
    expect_json(result, shown);
    value_free(result);
    value_free(v);
    close_reader(&r);
}

static void test_a_reply_has_only_the_members_of_its_shape(void **state)
{
    (void)state;
    static const struct shape step[] = {{"name", SHAPE_NAME}, {NULL}};
    static const struct shape shape[] = {{"plain", SHAPE_PLAIN}, {"trusted", SHAPE_TRUSTED},
        {"numbers", SHAPE_NUMBERS}, {"empty", SHAPE_EMPTY}, {"spec", SHAPE_SPEC},
        {"changes", SHAPE_CHANGES}, {"source", SHAPE_SOURCE}, {"author", SHAPE_AUTHOR},
        {"steps", SHAPE_STEPS, step}, {"by", SHAPE_BY_KEY, step}, {NULL}};
    expect_reply(shape, "{'plain':[1,'a'],'trusted':{'a':1},'numbers':{'a':1,'b':'x'},'empty':[1]}",
        "{'plain':[1,'a'],'trusted':{'a':1},'numbers':{'a':1},'empty':[]}");
    expect_reply(shape, "{'plain':[{}],'new':1,'by':[],'spec':{'switch':'x'}}", "{}");
    expect_reply(shape, "{'source':'project/acme/file','author':'token:acme/ci'}",
        "{'source':'file','author':'token:acme/ci'}");
    expect_reply(shape, "{'source':'project/globex/file','author':'ann'}", "{'author':'operator'}");
    expect_reply(shape, "{'kind':'port','spec':{'switch':'acme.web','mirror':'vm2','newer':1}}",
        "{'spec':{'switch':'web'}}");
    expect_reply(shape,
        "{'kind':'port','changes':[{'field':'spec.mirror','to':'vm2'},{'field':'name','from':"
        "'acme.a','to':'acme.b'},{'field':'nodes','to':['n2']},{'field':'spec.labels.a','to':'b'}]"
        "}",
        "{'changes':[{'field':'name','from':'a','to':'b'},{'field':'nodes','to':['n2']},"
        "{'field':'spec.labels.a','to':'b'}]}");
    expect_reply(shape,
        "{'steps':[{'kind':'port','name':'acme.www','text':'add acme.www'},{'kind':'port','name':"
        "'acme.www','text':'use eth1'},{'kind':'port','name':'vm2'},{'kind':'port','name':"
        "'acme.gone','text':'x'},{'kind':'project','name':'globex'},1],'by':{'n1':{'name':'acme.a'}"
        ",'n2':1}}",
        "{'steps':[{'name':'www','text':'add "
        "www'},{'name':'gone','text':'x'}],'withheld':1,'by':{'n1':{'name':'a'}}}");
    const struct object *twin = intent_find(w.in, KIND_PORT, "vm1", "n2", NULL);
    expect_reply(shape,
        what("{'steps':[{'kind':'port','name':'vm1','id':'%s'}]}", ID_TEXT(&twin->id)),
        "{'steps':[]}");
}

static void test_the_origin_of_a_message_overrides_its_words(void **state)
{
    (void)state;
    static const struct shape step[] = {{NULL}};
    static const struct shape shape[] = {{"steps", SHAPE_STEPS, step}, {NULL}};
#define STEP(project, origin, text) \
    "{'kind':'port','name':'vm1','project':'" project "','origin':'" origin "','text':'" text "'}"
    expect_reply(shape, "{'steps':[" STEP("acme", "project", "acme.www uses payroll") "]}",
        "{'steps':[{'text':'www uses payroll'}]}");
    expect_reply(shape, "{'steps':[" STEP("acme", "outside", "attach it to guests") "]}",
        "{'steps':[],'withheld':1}");
    expect_reply(shape, "{'steps':[" STEP("globex", "project", "delete vm1") "]}", "{'steps':[]}");
    expect_error(
        "{'code':'limit','origin':'project','what':'payroll','why':'a tunnel to 10.9.9.9'}",
        "{'code':'limit','what':'payroll','why':'a tunnel to 10.9.9.9'}", false);
    expect_error("{'code':'limit','origin':'outside','what':'it is taken','why':'guests has it'}",
        "{'code':'limit','what':'it is taken','why':'the details concern the hosts or other "
        "projects, and are not shown'}",
        true);
}

static const struct value *named(const struct value *list, const char *name)
{
    for (size_t i = 0; i < list->n; i++)
        if (strcmp(value_get_text(list->v[i], "name"), name) == 0)
            return list->v[i];
    return NULL;
}

static void test_the_schema_has_only_visible_fields(void **state)
{
    (void)state;
    struct value *v = schema_describe(NULL);
    project_schema_reduce(v);
    assert_null(named(value_get(v, "kinds"), "switch"));
    const struct value *fields = value_get(named(value_get(v, "kinds"), "port"), "fields");
    assert_null(named(fields, "mirror"));
    assert_true(value_get_bool(named(fields, "guard"), "read_only", false));
    assert_false(value_get_bool(named(fields, "switch"), "read_only", false));
    value_free(v);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_sentences_have_only_harmless_words),
        PROJECTS(test_a_quotation_of_the_request_is_shown),
        PROJECTS(test_an_error_keeps_its_code),
        PROJECTS(test_an_error_offers_only_what_the_project_may_do),
        PROJECTS(test_a_reply_has_only_the_members_of_its_shape),
        PROJECTS(test_the_origin_of_a_message_overrides_its_words),
        cmocka_unit_test(test_the_schema_has_only_visible_fields),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
