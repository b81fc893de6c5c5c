/* What programs rely on: repeated requests, identities, current reads, pages and resumed watches.
 */
#include "agent_cluster.h"

#define SHARED "{'kind':'switch','name':'lan','nodes':'all'}"
#define KEYED                                \
    "{'idempotency_key':'k','docs':[" SHARED \
    ",{'op':'create','kind':'port','name':'vm','spec':{'switch':'lan'}}]}"
#define COPY(v, path) what("%s", text_at(v, path))

static const struct value *apply(unsigned node, const char *docs)
{
    return does(node, "change.apply", what("{'yes':true,'docs':[%s]}", docs));
}

static void expect_detail(const char *doc, const char *detail)
{
    expect_text(refuses(2, "change.apply", what("{'docs':[%s]}", doc)), "detail", detail);
}

static void a_repeated_request_returns_the_first_result(void **state)
{
    (void)state;
    apply(0, SHARED);
    pass(2000);
    struct value *first = value_clone(does(0, "change.apply", KEYED));
    const struct value *v = does(1, "object.show", "{'kind':'port','name':'vm'}");
    expect_text(first, "docs/1/id", text_at(v, "id"));
    expect_text(first, "docs/1/rev", text_at(v, "rev"));
    apply(0, "{'op':'delete','kind':'port','name':'vm'}");
    test_agent_stop(&c.node[2].t);
    node_start(&c.node[2]);
    pass(3000);
    does(2, "change.plan", KEYED);
    v = does(2, "change.apply", KEYED);
    assert_true(value_get_bool(v, "repeated", false));
    expect_text(v, "change", text_at(first, "change"));
    assert_true(value_equal(at(v, "docs"), at(first, "docs")));
    assert_int_equal(count_at(does(0, "object.list", "{'kind':'port'}"), "objects"), 0);
    expect_text(refuses(1, "change.apply", "{'idempotency_key':'k','docs':[" SHARED "]}"), "detail",
        "key-reused");
    value_free(first);
}

static void a_repeated_deletion_reports_the_node_of_the_object(void **state)
{
    (void)state;
    apply(0, "{'kind':'switch','name':'z','nodes':'n3'}");
    for (unsigned node = 0; node < NODES; node++) {
        const struct value *v = does(node, "change.apply",
            "{'idempotency_key':'k','docs':[{'op':'delete','kind':'switch','name':'z'}]}");
        assert_int_equal(count_at(v, "nodes"), 1);
        expect_text(v, "nodes/0/node", "n3");
    }
    expect_text(
        apply(0, "{'op':'delete','kind':'switch','name':'z','node':'n9','if_present':true}"),
        "warnings/0/code", "node-unknown");
}

/* Without the key, each node would create a port of its own. */
static void a_repetition_waits_for_the_first_attempt(void **state)
{
    const char *params =
        "{'idempotency_key':'k','docs':[{'kind':'port','name':'vm','spec':{'switch':'lan'}}]}";
    struct test_call k[NODES] = {0};
    (void)state;
    apply(0, SHARED);
    for (unsigned i = 0; i < NODES; i++)
        test_begin(&c.node[i].t, &k[i], "change.apply", params);
    pass(3000);
    for (unsigned i = NODES; i-- > 0;) {
        expect_text(k[i].answer, "result/docs/0/id", text_at(k[0].answer, "result/docs/0/id"));
        test_end(&k[i]);
    }
    assert_int_equal(count_at(does(0, "object.list", "{'kind':'port'}"), "objects"), 1);
}

static void an_unchanged_object_reports_its_state(void **state)
{
    (void)state;
    c.node[2].cut = true;
    pass(15000);
    const char *rev = COPY(apply(2, SHARED), "docs/0/rev");
    const struct value *v = apply(2, SHARED);
    expect_text(v, "docs/0/rev", rev);
    expect_text(v, "docs/0/state", "pending");
    expect_text(v, "warnings/1/detail", "not-active");
    c.node[2].cut = false;
    pass(15000);
    v = apply(2, SHARED);
    expect_text(v, "docs/0/state", "active");
    assert_int_equal(count_at(v, "warnings"), 0);
}

static void absent_differs_from_ambiguous(void **state)
{
    (void)state;
    apply(0,
        "{'kind':'switch','name':'two','nodes':'n1'},{'kind':'switch','name':'two','nodes':'"
        "n2'}," SHARED ",{'kind':'firewall','name':'www','spec':{'in':[{'tcp':22},{'tcp':80}]}}");
    expect_detail("{'op':'delete','kind':'switch','name':'none'}", "absent");
    expect_detail("{'op':'delete','kind':'switch','name':'two','if_present':true}", "ambiguous");
    expect_detail("{'op':'delete','kind':'switch','name':'lan','node':'n1','if_present':true}",
        "spans-nodes");
    expect_detail(
        "{'op':'remove','kind':'firewall','name':'www','spec':{'in':[{'tcp':1}]}}", "entry-absent");
    expect_error(
        refuses(0, "change.apply",
            "{'docs':[{'op':'remove','kind':'firewall','name':'www','spec':{'in':[{'tcp':1}]}}]}"),
        "not-found", "/docs/0/spec", "give one of its entries: tcp=22; tcp=80");
    does(0, "change.plan",
        "{'docs':[{'op':'remove','kind':'firewall','name':'www','spec':{'in':[{'tcp':22,'from':'"
        "any'}]}}]}");
    expect_text(refuses(0, "object.show", "{'kind':'vlan','name':'lan'}"), "detail", "absent");
    const struct value *v = apply(2,
        "{'op':'delete','kind':'switch','name':'none','if_present':true},"
        "{'op':'remove','kind':'firewall','name':'www','if_present':true,'spec':{'in':[{'tcp':1},{'"
        "tcp':22}]}}");
    expect_text(v, "docs/0/action", "none");
    assert_int_equal(count_at(v, "docs/1/changes/0/to"), 1);
}

static void a_read_can_be_current(void **state)
{
    const char *current = "{'kind':'switch','name':'lan','current':true}";
    (void)state;
    c.node[2].cut = true; /* so that it misses the push */
    apply(1, "{'kind':'switch','name':'lan'}");
    c.node[2].cut = false;
    refuses(2, "object.show", "{'kind':'switch','name':'lan'}");
    does(2, "object.show", current);

    c.node[2].cut = true;
    const char *includes = what("{'kind':'switch','name':'new','includes':'%s'}",
        text_at(apply(1, "{'kind':'switch','name':'new'}"), "change"));
    expect_text(refuses(2, "object.show", current), "detail", "not-current");
    expect_text(refuses(2, "object.show", includes), "detail", "not-current");
    expect_text(
        refuses(2, "change.apply", "{'current':true,'docs':[" SHARED "]}"), "code", "unreachable");
    expect_text(does(1, "object.show", current), "unasked/0", "n3");
    c.node[2].cut = false;
    does(2, "object.show", includes);
}

static void pages_survive_changes_and_nodes(void **state)
{
    char after[64] = "";
    int64_t listed = 0;
    (void)state;
    apply(0, SHARED);
    for (int i = 0; i < 12; i++)
        apply(0,
            what("{'kind':'port','name':'p%d','source':'s%d','spec':{'switch':'lan','owner':'%s'}}",
                i, i % 2, i < 8 ? "a" : "b"));
    assert_int_equal(count_at(does(1, "object.list", "{'source':'s1'}"), "objects"), 6);
    expect_text(
        refuses(0, "object.list", "{'kind':'port','where':{'ower':'a'}}"), "at", "/where/ower");
    for (unsigned page = 0; page < 3; page++) {
        const struct value *v = does(page, "object.list",
            what("{%s'kind':'port','limit':3,'where':{'owner':'a','type':'tap'}}", after));
        listed += count_at(v, "objects");
        assert_int_equal(at(v, "next") != NULL, page < 2);
        if (page == 2)
            break;
        snprintf(after, sizeof(after), "'after':'%s',", text_at(v, "next"));
        apply(0, what("{'op':'delete','kind':'port','name':'%s'}", text_at(v, "objects/2/name")));
    }
    assert_int_equal(listed, 8);
}

static void filters_take_values_as_options_do(void **state)
{
    static const char *const rows[][4] = {
        /* kind, field, a value that one object has, and one that none has */
        {"switch", "stp", "yes", "no"},
        {"node", "labels", "rack=a", "row=a"},
        {"firewall", "in", "tcp=8080", "udp=8080"},
        {"overlay", "vni", "4096", "4097"},
        {"port", "address", "10.9.0.7", "10.9.0.8"},
    };
    (void)state;
    apply(0, "{'kind':'switch','name':'lan','spec':{'stp':true}}");
    apply(0, "{'op':'set','kind':'node','name':'n2','spec':{'labels':{'rack':'a'}}}");
    apply(0, "{'kind':'firewall','name':'www','spec':{'in':[{'udp':53},{'tcp':'8000-8100'}]}}");
    apply(
        0, "{'kind':'nic','name':'eth1','nodes':'all','spec':{'address_pool':'198.51.100.0/24'}}");
    apply(0, "{'kind':'overlay','name':'red','nodes':'all','spec':{'underlay':'eth1','subnet':'10."
             "9.0.0/24'}}");
    apply(0, "{'kind':'port','name':'vm','spec':{'switch':'red','address':'10.9.0.7'}}");
    for (size_t i = 0; i < 2 * ARRAY_LEN(rows); i++) {
        const char *const *row = rows[i / 2];
        const struct value *v = does(0, "object.list",
            what("{'kind':'%s','where':{'%s':'%s'}}", row[0], row[1], row[2 + i % 2]));
        assert_int_equal(count_at(v, "objects"), 1 - i % 2);
    }
    expect_text(
        refuses(0, "object.list", "{'kind':'switch','where':{'stp':'maybe'}}"), "at", "/where/stp");
}

static void history_has_pages_and_filters(void **state)
{
    (void)state;
    const char *id = COPY(apply(0, SHARED), "docs/0/id");
    pass(1000);
    for (unsigned i = 0; i < 3; i++)
        does(i, "change.apply",
            what("{'author':'ci','message':'m%u','docs':[{'kind':'switch','name':'s%u'}]}", i, i));
    const struct value *v = does(0, "history.list", "{'by':'ci','limit':2}");
    expect_text(v, "changes/1/message", "m1");
    v = does(1, "history.list", what("{'by':'ci','limit':2,'before':'%s'}", text_at(v, "next")));
    expect_text(v, "changes/0/message", "m0");
    assert_null(at(v, "next"));
    assert_int_equal(
        count_at(does(0, "history.list",
                     what("{'kind':'switch','since':'%s'}", text_at(v, "changes/0/at"))),
            "changes"),
        3);
    assert_int_equal(
        count_at(does(0, "history.list", "{'kind':'switch','origin':'n3'}"), "changes"), 1);
    assert_int_equal(count_at(does(0, "history.list", what("{'object':'%s'}", id)), "changes"), 1);
}

static void a_watch_resumes(void **state)
{
    struct test_call first = {0}, second = {0};
    (void)state;
    pass(15000);
    test_begin(&c.node[1].t, &first, "watch", "{'types':['change']}");
    apply(0, "{'kind':'switch','name':'seen'}");
    const char *cursor = COPY(first.events, "1/cursor");
    const char *resume = what("{'types':['change'],'after':'%s'}", cursor);
    test_end(&first);
    const char *rev = COPY(apply(0, "{'kind':'switch','name':'missed'}"), "docs/0/rev");
    test_begin(&c.node[1].t, &second, "watch", resume);
    apply(0, "{'kind':'switch','name':'live'}");
    assert_int_equal(second.events->n, 3);
    expect_text(second.events, "1/docs/0/rev", rev);
    expect_text(second.events, "2/docs/0/name", "live");
    test_end(&second);
    expect_text(refuses(2, "watch", resume), "detail", "cursor-expired");
    expect_text(refuses(1, "watch", what("{'after':'%s'}", cursor)), "detail", "cursor-expired");
    c.node[1].t.now += 6 * 60 * 1000;
    expect_text(refuses(1, "watch", resume), "detail", "cursor-expired");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(a_repeated_request_returns_the_first_result),
        THREE(a_repetition_waits_for_the_first_attempt),
        THREE(an_unchanged_object_reports_its_state),
        THREE(absent_differs_from_ambiguous),
        THREE(a_read_can_be_current),
        THREE(pages_survive_changes_and_nodes),
        THREE(a_repeated_deletion_reports_the_node_of_the_object),
        THREE(filters_take_values_as_options_do),
        THREE(history_has_pages_and_filters),
        THREE(a_watch_resumes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
