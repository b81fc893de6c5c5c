/* project_fuzz.c: the input as the documents of a request in a project, and as a sentence, an error
 * and a reply of another node that is filtered for the project. */
#include "../unit/agent/agent_world.h"
#include "api/project_methods.h"
#include "fuzz.h"

#define SECRET "zorg" /* in each name outside the project */

static struct test_agent t;

static bool keep_last(void *ctx, struct buf *line, bool last)
{
    if (last)
        buf_add(ctx, line->p, line->n);
    return true;
}

/* Takes `params` over. The line of the answer is the caller's. */
static char *call(const char *method, struct value *params)
{
    struct buf line = BUF_INIT, answer = BUF_INIT;
    buf_printf(&line, "{\"id\":1,\"method\":\"%s\",\"params\":", method);
    value_to_json(params, 0, &line);
    buf_add_byte(&line, '}');
    api_line(agent_api(t.agent), &t.peer, buf_cstr(&line), line.n, keep_last, &answer);
    for (int i = 0; answer.n == 0; i++) {
        FUZZ_CHECK(i < 600);
        test_agent_wait(&t, 100);
    }
    value_free(params);
    buf_done(&line);
    return buf_take(&answer);
}

/* `params` has ' for ". */
static void set_up(const char *method, const char *params)
{
    char *json = mem_strdup(params);
    struct value *v = NULL;
    for (char *p = json; (p = strchr(p, '\''));)
        *p = '"';
    FUZZ_CHECK(value_from_json(json, strlen(json), &v, NULL) == 0);
    char *answer = call(method, v);
    if (!strstr(answer, "\"result\""))
        WORLD_FAIL("%s", answer);
    free(answer);
    free(json);
}

#define NETWORK(project)                                                                 \
    "{'project':'" project "','yes':true,'docs':[{'kind':'router','name':'main'},"       \
    "{'kind':'overlay','name':'web','spec':{'router':'main','subnet':'10.1.0.0/24'}},"   \
    "{'kind':'firewall','name':'https','source':'file','spec':{'in':[{'from':'web'}]}}," \
    "{'kind':'port','name':'www','spec':{'switch':'web','firewall':'https'}}]}"

static void open_projects(void)
{
    test_agent_open(&t);
    set_up("cluster.init", "{'cluster':'lab','node':'n1'}");
    set_up("change.apply",
        "{'yes':true,'docs':[{'kind':'nic','name':'eth1','spec':{'address':'192.0.2.1/24'}},"
        "{'kind':'switch','name':'public'},{'kind':'switch','name':'zorgnet'},"
        "{'kind':'project','name':'zorg','spec':{'underlay':'eth1','exit':'host'}},"
        "{'kind':'project','name':'acme','spec':{'underlay':'eth1','exit':'public','exit_nodes':"
        "'n1','addresses':'198.51.100.0/28','changes_per_minute':1000000}}]}");
    set_up("change.apply", NETWORK("acme"));
    set_up("change.apply", NETWORK("zorg"));
}

static const struct intent *intent(void)
{
    return agent_api(t.agent)->intent(agent_api(t.agent)->ctx);
}

/* A plan edits only the project's objects, and names no others. */
static void try_documents(const struct value *docs)
{
    struct value *params = value_map(), *v = NULL;
    struct buf text = BUF_INIT;
    object_id id;
    value_to_json(docs, 0, &text);
    value_set_text(params, "project", "acme");
    value_set(params, "docs", value_clone(docs));
    char *answer = call("change.plan", params);
    FUZZ_CHECK(!strstr(answer, SECRET) || strcasestr(buf_cstr(&text), SECRET));
    FUZZ_CHECK(value_from_json(answer, strlen(answer), &v, NULL) == 0);
    const struct value *edits = value_get(value_get(v, "result"), "docs");
    for (size_t i = 0; edits && i < edits->n; i++) {
        const char *hex = value_get_text(edits->v[i], "id");
        const struct object *o = hex && hex_decode(hex, id.b, ID_BYTES) == 0
                                     ? intent_get(intent(), &id)
                                     : NULL;
        FUZZ_CHECK(!o || object_is_in(o, "acme"));
    }
    value_free(v);
    free(answer);
    buf_done(&text);
}

static void expect_filtered(struct value *shown)
{
    FUZZ_CHECK(value_is(shown, VALUE_MAP) && !value_get(shown, SECRET));
    value_free(shown);
}

static void try_reply(struct project_reader *r, struct value *v)
{
    if (value_is(v, VALUE_MAP))
        value_set_bool(v, SECRET, true);
    expect_filtered(project_error(r, v, NULL));
    for (const struct project_method *row = project_methods; row->method; row++) {
        if (row->result)
            expect_filtered(project_reply(r, row->result, v));
        if (row->event)
            expect_filtered(project_reply(r, row->event, v));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct map known = MAP_INIT;
    struct value *v = NULL;
    if (!t.agent)
        open_projects();
    struct project_reader r = {project_open(intent(), project_find(intent(), "acme")), &known};
    char *text = mem_printf("%.*s", (int)n, n ? (const char *)p : "");
    char *telling = mem_printf("%s " SECRET ".web", text);
    value_free(project_sentence(&r, text));
    struct value *shown = project_sentence(&r, telling);
    FUZZ_CHECK(!shown || strstr(text, SECRET) || !strstr(shown->s, SECRET));
    value_free(shown);
    if (value_from_json(text, strlen(text), &v, NULL) == 0)
        try_reply(&r, v);
    project_close(&r.project);
    if (value_is(v, VALUE_LIST))
        try_documents(v);
    value_free(v);
    map_done(&known);
    free(telling);
    free(text);
    return 0;
}
