/* isolation_test.c: tries every method, parameter, route, kind and field with a project's token.
 * Nothing outside the project changes, and no reply tells of it. With --long, each field gets every
 * op and every secret, and each name and parameter every secret; otherwise they get a sample. */
#include <errno.h>

#include "isolation_requests.h"

/* Members that depend on the time, on chance, or on the number of changes in the cluster. */
static void drop_volatile(struct value *v)
{
    static const char *const members[] = {
        "plan", "cursor", "elapsed_ms", "age_ms", "since", "id", "rev"};
    for (size_t i = 0; value_is(v, VALUE_MAP) && i < ARRAY_LEN(members); i++)
        value_set(v, members[i], NULL);
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++)
        drop_volatile(v->v[i]);
}

static struct value *send_request(const struct request *r)
{
    char *line = request_line(r->method, value_clone(r->params));
    struct value *lines = send_line(line);
    if (r->is_denied && strcmp(text_at(outcome(lines, "error"), "code"), "denied") != 0)
        fail_msg("not denied: %s\n%s", line, json_of(lines));
    free(line);
    drop_volatile(lines);
    return lines;
}

static bool succeeds(const struct value *lines)
{
    return outcome(lines, "result") || outcome(lines, "event");
}

static bool edits(const struct value *lines)
{
    const struct value *docs = outcome(lines, "result/docs");
    for (size_t i = 0; docs && i < docs->n; i++)
        if (strcmp(text_at(docs->v[i], "action"), "none") != 0 &&
            strcmp(text_at(docs->v[i], "action"), "absent") != 0)
            return true;
    return false;
}

/* A field that is not marked has no effect: the document is refused, or it is as if without it. */
static void expect_no_effect(const struct request *r, const struct value *lines)
{
    const struct value *doc = at(r->params, "docs/0");
    const struct kind_info *kind = schema_kind(text_at(doc, "kind"));
    const char *field = kind ? strchr(r->subject, '.') : NULL;
    const struct field *f = field ? schema_field(kind->fields, field + 1) : NULL;
    if (f && edits(lines) && !(f->flags & FIELD_PROJECT_SETS) &&
        strcmp(text_at(doc, "op"), "set") == 0)
        fail_msg("a project has set %s: %s", r->subject, json_of(lines));
}

static void expect_same(const struct request *r, const struct value *was, const struct value *is)
{
    if (value_equal(was, is))
        return;
    const char *beside = json_of(was), *alone = json_of(is);
    size_t n = 0;
    while (beside[n] == alone[n])
        n++;
    n = n > 100 ? n - 100 : 0;
    fail_msg("%s %s\nbeside others: …%.400s\nalone:         …%.400s", r->method, json_of(r->params),
        beside + n, alone + n);
}

static void test_replies_do_not_depend_on_others(void **state)
{
    (void)state;
    struct requests all = {.stride = is_long ? 1 : 29};
    struct value *replies = value_list();
    struct map allowed = MAP_INIT;
    add_all_methods(&all);
    add_all_documents(&all);
    for (const struct request *r = all.v; r < all.v + all.n; r++) {
        const struct value *lines = value_add(replies, send_request(r));
        expect_no_effect(r, lines);
        if (succeeds(lines))
            map_set_str(&allowed, r->subject, &allowed);
    }
    expect_others_untouched("a request that only reads");
    for (const struct project_method *row = project_methods; row->method; row++)
        if (!map_get_str(&allowed, row->method->name))
            fail_msg("%s never succeeds", row->method->name);

    remove_others();
    for (size_t i = 0; i < all.n; i++) {
        struct value *again = all.v[i].has_secret && !all.v[i].is_denied ? send_request(&all.v[i])
                                                                         : NULL;
        if (again)
            expect_same(&all.v[i], replies->v[i], again);
        value_free(again);
    }
    print_message("%zu requests with %zu secrets\n", all.n, w.secrets->n);
    map_done(&allowed);
    value_free(replies);
    requests_done(&all);
}

/* Returns whether it has changed something, which the operator has then undone. */
static bool apply_and_undo(const struct value *params)
{
    char *line = request_line("change.apply", with(params, "progress", value_bool(true)));
    struct value *lines = send_line(line);
    const struct value *change = outcome(lines, "result/change");
    bool has_changed = value_is(change, VALUE_TEXT);
    if (has_changed) {
        expect_others_untouched(line);
        does(0, "change.undo", what("{'yes':true,'change':'%s'}", change->s));
    }
    if (has_changed && at(params, "docs/0/spec/guest_mac")) { /* it stays as the assigned one */
        apply(BY_OPERATOR(SET("port", "acme.www", "'guest_mac':'02:00:00:00:00:01'")));
        apply(BY_OPERATOR(SET("port", "acme.www", "'guest_mac':null")));
    }
    value_free(lines);
    free(line);
    return has_changed;
}

static void expect_settable(struct map *applied, const struct field *fields, const char *path)
{
    for (const struct field *f = fields; f->name; f++) {
        char *subject = mem_printf("%s.%s", path, f->name);
        if (f->flags & FIELD_PROJECT_SETS && f->fields)
            expect_settable(applied, f->fields, subject);
        else if (f->flags & FIELD_PROJECT_SETS && !map_get_str(applied, subject))
            fail_msg("a project could not set %s", subject);
        free(subject);
    }
}

static void test_changes_stay_in_the_project(void **state)
{
    (void)state;
    struct requests all = {.stride = is_long ? 17 : 23};
    struct map applied = MAP_INIT;
    add_all_documents(&all);
    for (const struct request *r = all.v; r < all.v + all.n; r++) {
        const char *op = text_at(r->params, "docs/0/op");
        bool deletes = strcmp(op, "delete") == 0 || strcmp(op, "prune") == 0;
        const char *subject = deletes ? text_at(r->params, "docs/0/kind") : r->subject;
        const char *with_op = what("%s %s", op, subject);
        if (r->is_denied || map_get_str(&applied, is_long || deletes ? with_op : subject) ||
            !apply_and_undo(r->params))
            continue;
        map_set_str(&applied, subject, &applied);
        map_set_str(&applied, with_op, &applied);
    }
    for (enum kind k = 0; k < KIND_COUNT; k++)
        if (K_IN_PROJECT & 1u << k)
            expect_settable(&applied, schema_kinds[k].fields, schema_kinds[k].name);
    map_done(&applied);
    requests_done(&all);
}

/* --- routes, events and states ---------------------------------------------------------------- */

static void try_route(struct http_request r)
{
    const char *bodies[] = {"", "{\"id\":1,\"method\":\"object.list\"}",
        "{\"id\":1,\"method\":\"status\"}", "{\"id\":1,\"method\":\"metrics\"}"};
    for (size_t i = 0; i < ARRAY_LEN(bodies); i++)
        free(http_end(http_begin(r, bodies[i]), what("%s %s %s", r.method, r.path, bodies[i])));
}

/* With the token itself, and with a session that was opened with it. */
static void try_routes(void)
{
    struct http_request r = {0};
    char *body = mem_printf("{\"token\":\"%s\"}", w.bearer + strlen("Bearer "));
    for (size_t i = 0; http_route_each(&i, &r.method, &r.path);) {
        struct http_exchange *x = http_begin(
            (struct http_request){.method = "POST", .path = "/session"}, body);
        char *cookie = mem_printf("%.*s", (int)strcspn(x->set_cookie, ";"), x->set_cookie);
        char *reply = http_end(x, "POST /session");
        struct value *session = parse(reply);
        expect_text(session, "project", "acme");
        try_route((struct http_request){r.method, r.path, .authorization = w.bearer});
        try_route((struct http_request){
            r.method, r.path, .cookie = cookie, .csrf = text_at(session, "csrf")});
        value_free(session);
        free(reply);
        free(cookie);
    }
    free(body);
}

/* Everything that acme can read about its own objects, as one text. */
static char *survey(void)
{
    /* The addresses are those of acme's router and of the operator's, and one further away. */
    static const char *const ends[] = {
        "www", "vm1", "198.51.100.96", "198.51.100.105", "192.0.2.9"};
    struct requests all = {.stride = 1000};
    struct buf text = BUF_INIT;
    add_all_methods(&all);
    for (const struct request *r = all.v; r < all.v + all.n; r++) {
        struct value *lines = r->is_denied || r->has_secret ? value_list() : send_request(r);
        value_to_json(lines, 0, &text);
        value_free(lines);
    }
    for (size_t i = 0; i < ARRAY_LEN(ends) * ARRAY_LEN(ends); i++) {
        char *line = request_line(
            "trace", parse(what("{'from':'%s','to':'%s','port':'80'}", ends[i / ARRAY_LEN(ends)],
                         ends[i % ARRAY_LEN(ends)])));
        value_free(send_line(line));
        free(line);
    }
    try_routes();
    requests_done(&all);
    return buf_take(&text);
}

static void expect_part(char *text, const char *part)
{
    if (!strstr(text, part))
        fail_msg("no %s in %s", part, text);
    free(text);
}

/* `params` has ' for ". */
static char *tenant_applies(const char *params)
{
    char *line = request_line("change.apply", parse(params));
    char *reply = http_end(api_begin(line), line);
    free(line);
    return reply;
}

#define TENANT(docs) "{'yes':true,'progress':true,'timeout_ms':500,'docs':[" docs "]}"
#define OUTSIDE(name, address, project)                           \
    DOC("router", name,                                           \
        "'exit':'public','exit_nodes':['n1'],'address':'" address \
        "/24','description':'x'" project)

static void test_routes_reasons_and_events_withhold_others(void **state)
{
    (void)state;
    struct http_exchange *watch = api_begin("{\"id\":1,\"method\":\"watch\"}");
    struct http_exchange *events = http_begin(
        (struct http_request){"GET", "/events", .authorization = w.bearer}, "");

    expect_part(survey(), "\"name\":\"web\"");
    expect_others_untouched("a route");

    /* Errors whose causes are the operator's objects and edits. */
    apply(BY_OPERATOR(OUTSIDE("zorgedge", "198.51.100.105", "") "," SET(
        "port", "acme.db", "'mirror':'zorgprobe'")));
    expect_part(tenant_applies(TENANT(SET("router", "spare", "'address':'198.51.100.105/24'"))),
        "address-taken");
    expect_part(tenant_applies(TENANT("{'op':'set','kind':'port','name':'db','rev':'0000'}")),
        "concurrent-edit");
    expect_part(
        tenant_applies(TENANT("{'op':'set','kind':'port','name':'db','nodes':'n2'}")), "\"error\"");
    apply(BY_OPERATOR(SET("port", "zorgprobe", "'description':'zorgedit'") "," DOC(
        "port", "zorgspy", "'switch':'zorgswitch','mirror':'acme.www'")));
    expect_part(
        tenant_applies(TENANT("{'op':'set','kind':'port','name':'www','to':'shop'}")), "denied");
    /* A subnet of its own does not make the hosts' addresses the project's. */
    free(tenant_applies(
        TENANT(DOC("overlay", "wide", "'router':'spare','subnet':'172.16.0.0/12'"))));

    /* n3 is cut off, where a conflict arises and a router of acme loses its address. */
    c.node[2].cut = true;
    pass(15000);
    does(2, "change.apply",
        "{'yes':true,'provisional':true,'wait':false,'docs':[" SET(
            "firewall", "acme.https", "'description':'one'") "]}");
    does(2, "change.apply",
        "{'yes':true,'provisional':true,'wait':false,'docs':[" OUTSIDE(
            "acme.loser", "198.51.100.106", ",'project':'acme'") "]}");
    apply(BY_OPERATOR(OUTSIDE("zorgwinner", "198.51.100.106", "")));
    expect_part(tenant_applies(TENANT(SET("firewall", "https", "'description':'two'"))), "result");
    expect_part(survey(), "\"unreachable\"");
    c.node[2].cut = false;
    pass(10000);
    assert_true(count_at(does(0, "conflicts.list", NULL), "conflicts") > 0);
    expect_part(survey(), "address-taken");

    /* The kernel refuses, a node is paused, and the operator's change awaits its confirmation. */
    kernel_fake_fail(c.node[0].t.kernel, 1, EPERM, false);
    free(tenant_applies(TENANT(DOC("port", "late", "'switch':'web'"))));
    does(1, "node.pause", "{'name':'n2','message':'zorgnote'}");
    does(0, "change.apply",
        "{'yes':true,'confirm_s':600,'timeout_ms':500,'docs':[" SET(
            "vlan", "zorgvlan", "'mtu':1400") "," SET("port", "acme.db", "'rate_mbit':5") "]}");
    free(tenant_applies(TENANT(SET("port", "db", "'owner':'vm'"))));
    free(tenant_applies(TENANT(SET("overlay", "web", "'ntp':'10.1.0.9'"))));
    free(survey());

    expect_part(http_end(watch, "watch"), "\"name\":\"https\"");
    expect_part(http_end(events, "GET /events"), "\"name\":\"https\"");
}

#define ISOLATED(f) cmocka_unit_test_setup_teardown(f, open_isolation, close_isolation)

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        ISOLATED(test_replies_do_not_depend_on_others),
        ISOLATED(test_changes_stay_in_the_project),
        ISOLATED(test_routes_reasons_and_events_withhold_others),
    };
    is_long = argc > 1 && strcmp(argv[1], "--long") == 0;
    if (argc > 1 + is_long)
        cmocka_set_test_filter(argv[1 + is_long]);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
