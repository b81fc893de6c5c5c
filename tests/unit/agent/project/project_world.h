/* project_world.h: three agents with the projects acme and globex. Each has a router `main` on the
 * exit switch `public`, an overlay `web`, a firewall `https` and a port `www`. */
#ifndef KAR_TEST_PROJECT_WORLD_H
#define KAR_TEST_PROJECT_WORLD_H

#include "agent_cluster.h"

#define BY_OPERATOR(docs) "{'yes':true,'docs':[" docs "]}"
#define IN(project, docs) "{'project':'" project "','yes':true,'docs':[" docs "]}"
#define DOC(kind, name, spec) "{'kind':'" kind "','name':'" name "','spec':{" spec "}}"
#define SET(kind, name, spec) "{'op':'set','kind':'" kind "','name':'" name "','spec':{" spec "}}"
#define DELETE(kind, name) "{'op':'delete','kind':'" kind "','name':'" name "'}"
#define RENAME(kind, name, to) "{'op':'set','kind':'" kind "','name':'" name "','to':'" to "'}"

static inline const struct value *apply(const char *params)
{
    does(0, "change.apply", params);
    pass(300);
    return value_get(c.node[0].t.answer, "result");
}

static inline const struct value *refused(const char *params, const char *code)
{
    const struct value *e = refuses(0, "change.apply", params);
    expect_text(e, "code", code);
    return e;
}

static inline const struct object *stored(enum kind kind, const char *name)
{
    return intent_find(c.node[2].t.agent->intent, kind, name, NULL, NULL);
}

/* `expected` has ' for ", and is "" for NULL. */
static inline void expect_json(const struct value *v, const char *expected)
{
    struct buf json = BUF_INIT;
    if (v)
        value_to_json(v, 0, &json);
    for (size_t i = 0; i < json.n; i++)
        json.p[i] = json.p[i] == '"' ? '\'' : json.p[i];
    assert_string_equal(buf_cstr(&json), expected);
    buf_done(&json);
}

static inline void expect_stored(
    enum kind kind, const char *name, const char *field, const char *json)
{
    if (!stored(kind, name))
        fail_msg("there is no %s %s", schema_kinds[kind].name, name);
    expect_json(value_get(stored(kind, name)->spec, field), json);
}

#define PROJECT(name, addresses)                                                \
    DOC("project", name,                                                        \
        "'underlay':'eth1','exit':'public','exit_nodes':['n1','n2'],'gateway':" \
        "'198.51.100.254/24','addresses':'" addresses "'")
#define TENANT_DOCS                                                                        \
    DOC("router", "main", "")                                                              \
    "," DOC("firewall", "https", "'in':[{'tcp':443,'from':'web'}]") "," DOC(               \
        "overlay", "web", "'router':'main','subnet':'10.1.0.0/24'") "," DOC("port", "www", \
        "'switch':'web','firewall':'https'")

static inline void expect_warning(const struct value *reply, const char *text)
{
    for (int64_t i = 0; i < count_at(reply, "warnings"); i++)
        if (strcmp(text_at(at(reply, "warnings")->v[i], "what"), text) == 0)
            return;
    show_json(reply);
    fail_msg("no warning \"%s\"", text);
}

static inline int open_projects(void **state)
{
    open_cluster(state);
    apply(BY_OPERATOR(
        "{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
        "{'n1':'192.0.2.1/24','n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}},"
        "{'kind':'switch','name':'public','nodes':'n1,n2','spec':{'mtu':1500}}," PROJECT(
            "acme", "198.51.100.96/28") "," PROJECT("globex", "198.51.100.112/28")));
    apply(IN("acme", TENANT_DOCS));
    apply(IN("globex", TENANT_DOCS));
    return 0;
}

#define PROJECTS(f) cmocka_unit_test_setup_teardown(f, open_projects, close_all)

#endif
