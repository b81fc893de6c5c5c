/* project_watch_test.c: the events that a project gets. */
#include "project_world.h"

static void watch(struct test_call *k, unsigned node, const char *project, const char *more)
{
    *k = (struct test_call){0};
    test_begin(&c.node[node].t, k, "watch", what("{'project':'%s'%s}", project, more));
}

/* One line for each document of a change, and for each deleted object. */
static void expect_events(const struct test_call *k, const char *expected)
{
    struct buf lines = BUF_INIT;
    for (size_t i = 1; i < k->events->n; i++) {
        const struct value *event = k->events->v[i], *docs = value_get(event, "docs");
        for (size_t d = 0; docs && d < docs->n; d++)
            buf_printf(&lines, "%s %s\n", text_at(docs->v[d], "op"), text_at(docs->v[d], "name"));
        if (!docs && strcmp(text_at(event, "state"), "deleted") == 0)
            buf_printf(&lines, "%s is deleted\n", text_at(event, "name"));
    }
    assert_string_equal(buf_cstr(&lines), expected);
    buf_done(&lines);
}

static const struct value *last_of(const struct test_call *k, const char *type)
{
    for (size_t i = k->events->n; i-- > 0;)
        if (strcmp(text_at(k->events->v[i], "type"), type) == 0)
            return k->events->v[i];
    return NULL;
}

static void test_a_project_sees_its_part_of_a_change(void **state)
{
    struct test_call acme, globex;
    (void)state;
    watch(&acme, 1, "acme", "");
    watch(&globex, 1, "globex", "");
    apply("{'message':'for globex','author':'alice','docs':[" DOC("switch", "lan", "") "," DOC(
        "port", "acme.db", "'switch':'acme.web'") "," SET("project", "globex",
        "'quota':{'ports':9}") "]}");
    pass(5000);
    expect_events(&acme, "create db\n");
    expect_events(&globex, "set globex\n");
    expect_text(last_of(&acme, "change"), "author", "operator");
    expect_text(last_of(&acme, "change"), "message", "");
    assert_null(at(last_of(&acme, "change"), "seq"));
    expect_text(last_of(&acme, "object"), "name", "db");
    expect_text(last_of(&acme, "object"), "node", "n1");
    expect_text(last_of(&acme, "object"), "state", "active");

    apply("{'project':'acme','message':'ours','author':'token:acme/ci','docs':[" DELETE(
        "port", "db") "]}");
    expect_events(&acme, "create db\ndelete db\ndb is deleted\n");
    expect_events(&globex, "set globex\n");
    expect_text(last_of(&acme, "change"), "author", "token:acme/ci");
    expect_text(last_of(&acme, "change"), "message", "ours");
    test_end(&acme);
    test_end(&globex);
}

static void test_objects_enter_and_leave(void **state)
{
    struct test_call k;
    (void)state;
    apply(BY_OPERATOR(DOC("firewall", "old", "") "," DOC("firewall", "other", "")));
    watch(&k, 2, "acme", "");
    apply(BY_OPERATOR(SET("firewall", "old", "'project':'acme'")));
    apply(BY_OPERATOR(SET("firewall", "other", "'project':'acme'")));
    apply(BY_OPERATOR(DELETE("firewall", "old")));
    apply(BY_OPERATOR("{'op':'set','kind':'firewall','name':'other','to':'secret','spec':{'project'"
                      ":null}}"));
    apply(BY_OPERATOR(DELETE("firewall", "secret") "," DOC("firewall", "acme.spoof", "")));
    apply(BY_OPERATOR(DELETE("firewall", "acme.spoof")));
    expect_events(&k, "create old\ncreate other\ndelete old\nold is deleted\ndelete other\n"
                      "other is deleted\n");
    test_end(&k);
}

static void test_a_cursor_counts_only_the_projects_events(void **state)
{
    struct test_call k, other;
    char resume[96];
    (void)state;
    watch(&other, 1, "globex", "");
    watch(&k, 1, "acme", ",'types':['change','drift']");
    snprintf(
        resume, sizeof(resume), ",'types':['change'],'after':'%s'", text_at(k.events, "0/cursor"));
    test_end(&k);
    apply(IN("globex", DOC("firewall", "theirs", "")));
    apply(IN("acme", DOC("firewall", "missed", "")));
    watch(&k, 1, "acme", resume);
    expect_events(&k, "create missed\n");
    assert_string_equal(strchr(text_at(k.events, "1/cursor"), '-'), "-2");
    expect_text(
        refuses(1, "watch", what("{'project':'globex'%s}", resume)), "detail", "cursor-expired");
    test_end(&k);
    test_end(&other);
}

static void test_a_project_has_its_own_slots(void **state)
{
    struct test_call k[33];
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(k); i++)
        watch(&k[i], 0, "acme", "");
    assert_null(k[31].answer);
    expect_text(k[32].answer, "error/code", "limit");
    test_end(&k[32]);
    watch(&k[32], 0, "globex", "");
    for (size_t i = 0; i < ARRAY_LEN(k); i++) {
        assert_null(k[i].answer);
        test_end(&k[i]);
    }
}

static void test_a_watch_ends_with_its_project(void **state)
{
    struct test_call k;
    (void)state;
    apply(BY_OPERATOR(DOC("project", "brief", "'underlay':'eth1'")));
    watch(&k, 2, "brief", "");
    apply(BY_OPERATOR(DELETE("project", "brief")));
    expect_text(k.answer, "error/what", "the project no longer exists");
    test_end(&k);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_a_project_sees_its_part_of_a_change),
        PROJECTS(test_objects_enter_and_leave),
        PROJECTS(test_a_cursor_counts_only_the_projects_events),
        PROJECTS(test_a_project_has_its_own_slots),
        PROJECTS(test_a_watch_ends_with_its_project),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
