/* Where a command acts: every command that names an object, typed on n1, for objects of n1, of
 * another node, of the same name on both, and of all nodes; with each way of naming the node.
 *
 * A row is a command line as karctl reads it. A cell is what it does:
 *
 *   ~ n3/there on n3    it would change that object, and the kernel of that node and no other
 *   + - =               would make it, would delete it, shows it
 *   ! n3/there          it is refused, and the refusal says this */
#include "agent_cluster.h"
#include "cli/request.h"

enum { WORDS_MAX = 16 };

/* --- a command line and what it does ---------------------------------------------------------- */

static void refusal_add(struct buf *ret, const char *what_, const char *why_, const char *fix_)
{
    buf_printf(ret, "! %s; %s; %s", what_, why_, fix_);
}

/* "switch NAME": words of the line stand for the object, its kind and what a new one needs. */
static char *line_of(const char *row, const char *kind, const char *name, const char *fresh)
{
    struct buf b = BUF_INIT;
    const struct {
        const char *word, *is;
    } words[] = {{"KIND", kind}, {"NAME", name}, {"NEW", fresh}};
    while (*row) {
        size_t i = 0;
        while (i < ARRAY_LEN(words) && strncmp(row, words[i].word, strlen(words[i].word)) != 0)
            i++;
        if (i < ARRAY_LEN(words)) {
            buf_add_str(&b, words[i].is);
            row += strlen(words[i].word);
        } else {
            buf_add_byte(&b, (uint8_t)*row++);
        }
    }
    return buf_take(&b);
}

/* The nodes whose kernels would change. */
static void touched_add(const struct value *plan, struct buf *ret)
{
    const struct value *nodes = value_get(plan, "nodes");
    buf_add_str(ret, " on");
    for (size_t i = 0; i < nodes->n; i++)
        if (count_at(nodes->v[i], "operations") > 0)
            buf_printf(ret, " %s", text_at(nodes->v[i], "node"));
}

static void object_add(const struct value *v, struct buf *ret)
{
    const char *node = text_at(v, "node");
    if (!*node && count_at(v, "nodes") == 1)
        node = text_at(v, "nodes/0");
    buf_printf(ret, "%s%s%s", node, *node ? "/" : "", text_at(v, "name"));
}

static void result_add(const struct value *v, struct buf *ret)
{
    static const char *const signs[][2] = {
        {"create", "+ "}, {"change", "~ "}, {"delete", "- "}, {"none", ". "}};
    const struct value *doc = at(v, "docs/0");
    if (!doc) {
        buf_add_str(ret, "= ");
        object_add(v, ret);
        return;
    }
    for (size_t i = 0; i < ARRAY_LEN(signs); i++)
        if (strcmp(text_at(doc, "action"), signs[i][0]) == 0)
            buf_add_str(ret, signs[i][1]);
    object_add(doc, ret);
    if (strcmp(text_at(doc, "action"), "none") != 0)
        touched_add(v, ret);
}

/* As with --dry-run: what would be done is what is done. */
static void ask_dry(struct request *r, struct buf *ret)
{
    struct buf params = BUF_INIT;
    bool changes = strcmp(r->method, "change.apply") == 0;
    value_set(r->params, "timeout_ms", NULL);
    value_to_json(r->params, 0, &params);
    struct test_call k = {0};
    test_begin(&c.node[0].t, &k, changes ? "change.plan" : r->method, buf_cstr(&params));
    settle();
    for (int i = 0; !k.answer && i < 60000; i++)
        pass(1);
    const struct value *e = value_get(k.answer, "error");
    if (e)
        refusal_add(ret, text_at(e, "what"), text_at(e, "why"), text_at(e, "fix"));
    else
        result_add(value_get(k.answer, "result"), ret);
    k.call = NULL;
    test_end(&k);
    buf_done(&params);
}

/* What the line does when it is typed on n1. */
static char *done_by(const char *line)
{
    char *argv[WORDS_MAX + 1] = {NULL}, *copy = mem_printf("karctl %s", line);
    int argc = 0;
    struct invocation in;
    struct request r = {0};
    struct err e = {0};
    struct buf ret = BUF_INIT;
    for (char *w = strtok(copy, " "); w && argc < WORDS_MAX; w = strtok(NULL, " "))
        argv[argc++] = w;
    int code = invocation_parse(argc, argv, &in, &e);
    if (code == 0 && request_build(&in, stdin, &r) < 0)
        e = r.errs.v[0];
    if (e.code)
        refusal_add(&ret, e.what, e.why, e.fix.text);
    else
        ask_dry(&r, &ret);
    request_done(&r);
    invocation_done(&in);
    free(copy);
    return buf_take(&ret);
}

/* --- the matrix ------------------------------------------------------------------------------- */

struct row {
    const char *line;
    const char *does[4]; /* for here, there, both, wide; NULL: not looked at */
};

struct object_of { /* what the columns are called for a kind, and what a new one needs */
    const char *kind, *fresh;
    const char *names[4];
};

static size_t check_cell(const struct row *row, size_t column, const struct object_of *o)
{
    const char *want = row->does[column];
    char *line = line_of(row->line, o->kind, o->names[column], o->fresh);
    char *expected = line_of(want, o->kind, o->names[column], o->fresh);
    char *is = done_by(line);
    bool refused = *expected == '!';
    bool good = refused ? *is == '!' && strstr(is, expected + 2) : strcmp(is, expected) == 0;
    if (!good)
        print_error("karctl %s\n    %s\n  not %s\n", line, is, expected);
    free(line);
    free(expected);
    free(is);
    return !good;
}

static void check_rows(const struct row *rows, size_t n, const struct object_of *o)
{
    size_t wrong = 0;
    for (size_t i = 0; i < n; i++)
        for (size_t k = 0; k < ARRAY_LEN(o->names); k++)
            if (o->names[k] && rows[i].does[k])
                wrong += check_cell(&rows[i], k, o);
    assert_int_equal(wrong, 0);
}

#define OF_ALL "NAME is configured on all nodes"

/* clang-format off */
static const struct row rows[] = {
    /* typed on n1                   of n1              of n3              of both            of all nodes */
    {"KIND show NAME",              {"= n1/NAME",       "= n3/NAME",       "= n1/NAME",       "= NAME"}},
    {"KIND show NAME --node n1",    {"= n1/NAME",       "! n3/NAME",       "= n1/NAME",       "= NAME"}},
    {"KIND show NAME --node n3",    {"! n1/NAME",       "= n3/NAME",       "= n3/NAME",       "= NAME"}},
    {"KIND show n3/NAME",           {"! n1/NAME",       "= n3/NAME",       "= n3/NAME",       "= NAME"}},

    {"KIND set NAME --mtu 1400",    {"~ n1/NAME on n1", "~ n3/NAME on n3", "! n1/NAME, n3/NAME", "~ NAME on n1 n2 n3"}},
    {"KIND set NAME --mtu 1400 --node n1",
                                    {"~ n1/NAME on n1", "! n3/NAME",       "~ n1/NAME on n1", "! " OF_ALL}},
    {"KIND set NAME --mtu 1400 --node n3",
                                    {"! n1/NAME",       "~ n3/NAME on n3", "~ n3/NAME on n3", "! " OF_ALL}},
    {"KIND set n1/NAME --mtu 1400", {"~ n1/NAME on n1", "! n3/NAME",       "~ n1/NAME on n1", "! " OF_ALL}},
    {"KIND set n3/NAME --mtu 1400", {"! n1/NAME",       "~ n3/NAME on n3", "~ n3/NAME on n3", "! " OF_ALL}},
    {"KIND set n3/NAME --mtu 1400 --node n1",
                                    {"! n3/NAME is on n3, but --node is n1", "! n3/NAME is on n3, but --node is n1",
                                     "! n3/NAME is on n3, but --node is n1", "! n3/NAME is on n3, but --node is n1"}},

    {"KIND delete NAME",            {"- n1/NAME on n1", "- n3/NAME on n3", "! n1/NAME, n3/NAME", "- NAME on n1 n2 n3"}},
    {"KIND delete NAME --node n1",  {"- n1/NAME on n1", "! n3/NAME",       "- n1/NAME on n1", "! " OF_ALL}},
    {"KIND delete NAME --node n3",  {"! n1/NAME",       "- n3/NAME on n3", "- n3/NAME on n3", "! " OF_ALL}},
    {"KIND delete n1/NAME",         {"- n1/NAME on n1", "! n3/NAME",       "- n1/NAME on n1", "! " OF_ALL}},
    {"KIND delete n3/NAME",         {"! n1/NAME",       "- n3/NAME on n3", "- n3/NAME on n3", "! " OF_ALL}},

    {"KIND create NAME NEW",        {"! n1/NAME already exists", "+ n1/NAME on n1", "! n1/NAME already exists", "! NAME already exists"}},
    {"KIND create NAME NEW --node n1",
                                    {"! n1/NAME already exists", "+ n1/NAME on n1", "! n1/NAME already exists", "! NAME already exists"}},
    {"KIND create NAME NEW --node n3",
                                    {"+ n3/NAME on n3", "! n3/NAME already exists", "! n3/NAME already exists", "! NAME already exists"}},
    {"KIND create n3/NAME NEW",     {"+ n3/NAME on n3", "! n3/NAME already exists", "! n3/NAME already exists", "! NAME already exists"}},
    {"KIND create n3/NAME NEW --node n2",
                                    {"! --node is n2", "! --node is n2", "! --node is n2", "! --node is n2"}},

    {"conflicts settle KIND NAME",  {". n1/NAME",       ". n3/NAME",       "! n1/NAME, n3/NAME", ". NAME"}},
    {"conflicts settle KIND n3/NAME", {"! n1/NAME",     ". n3/NAME",       ". n3/NAME",       "! " OF_ALL}},
};

/* Every host has an eth1: its settings are always those of a host that is named, or of this one. */
static const struct row nic_rows[] = {
    /* typed on n1                   set on n1          set on n3          set on both */
    {"nic show NAME",               {"= n1/NAME",       "= n1/NAME",       "= n1/NAME"}},
    {"nic show NAME --node n3",     {"= n3/NAME",       "= n3/NAME",       "= n3/NAME"}},
    {"nic show n3/NAME",            {"= n3/NAME",       "= n3/NAME",       "= n3/NAME"}},
    {"nic set NAME --mtu 1400",     {"~ n1/NAME on n1", "+ n1/NAME on n1", "~ n1/NAME on n1"}},
    {"nic set NAME --mtu 1400 --node n1",
                                    {"~ n1/NAME on n1", "+ n1/NAME on n1", "~ n1/NAME on n1"}},
    {"nic set NAME --mtu 1400 --node n3",
                                    {"+ n3/NAME on n3", "~ n3/NAME on n3", "~ n3/NAME on n3"}},
    {"nic set n3/NAME --mtu 1400",  {"+ n3/NAME on n3", "~ n3/NAME on n3", "~ n3/NAME on n3"}},
    {"nic set n2/NAME --mtu 1400",  {"+ n2/NAME on n2", "+ n2/NAME on n2", "+ n2/NAME on n2"}},
    {"nic delete NAME",             {"- n1/NAME on n1", "! n3/NAME",       "- n1/NAME on n1"}},
    {"nic delete NAME --node n3",   {"! n1/NAME",       "- n3/NAME on n3", "- n3/NAME on n3"}},
    {"nic delete n3/NAME",          {"! n1/NAME",       "- n3/NAME on n3", "- n3/NAME on n3"}},
};
/* clang-format on */

#define HERE "'nodes':['n1']"
#define THERE "'nodes':['n3']"
#define MADE(kind, name, where, spec) \
    "{'kind':'" kind "','name':'" name "'," where ",'spec':{" spec "}}"
#define ON_ETH1(tag) "'parent':'eth1','tag':" tag

static void test_switches(void **state)
{
    static const struct object_of o = {"switch", "", {"here", "there", "both", "wide"}};
    (void)state;
    does(0, "change.apply",
        APPLY(MADE("switch", "here", HERE, "") "," MADE("switch", "there", THERE, "") "," MADE(
            "switch", "both", HERE, "") "," MADE("switch", "both", THERE, "")));
    does(0, "change.apply", APPLY(MADE("switch", "wide", "'nodes':'all'", "")));
    check_rows(rows, ARRAY_LEN(rows), &o);
}

static void test_vlans(void **state)
{
    static const struct object_of o = {
        "vlan", "--parent eth2 --tag 9", {"here", "there", "both", "wide"}};
    (void)state;
    does(0, "change.apply",
        APPLY(MADE("vlan", "here", HERE, ON_ETH1("1")) "," MADE(
            "vlan", "there", THERE, ON_ETH1("2")) "," MADE("vlan", "both", HERE,
            ON_ETH1("3")) "," MADE("vlan", "both", THERE, ON_ETH1("3"))));
    does(0, "change.apply", APPLY(MADE("vlan", "wide", "'nodes':'all'", ON_ETH1("4"))));
    check_rows(rows, ARRAY_LEN(rows), &o);
}

static void test_ports(void **state)
{
    static const struct object_of o = {"port", "--switch lan", {"here", "there", "both", NULL}};
    (void)state;
    does(0, "change.apply", APPLY(MADE("switch", "lan", "'nodes':'all'", "")));
    does(0, "change.apply",
        APPLY(MADE("port", "here", HERE, "'switch':'lan'") "," MADE(
            "port", "there", THERE, "'switch':'lan'") "," MADE("port", "both", HERE,
            "'switch':'lan'") "," MADE("port", "both", THERE, "'switch':'lan'")));
    check_rows(rows, ARRAY_LEN(rows), &o);
}

static void test_nics(void **state)
{
    static const struct object_of o = {"nic", "", {"eth0", "eth1", "eth2", NULL}};
    (void)state;
    does(0, "change.apply", /* eth0 is the one that the nodes are managed over */
        "{'yes':true,'docs':[" MADE("nic", "eth0", HERE, "'mtu':1450") "," MADE(
            "nic", "eth1", THERE, "'mtu':1450") "," MADE("nic", "eth2", HERE,
            "'mtu':1450") "," MADE("nic", "eth2", THERE, "'mtu':1450") "]}");
    check_rows(nic_rows, ARRAY_LEN(nic_rows), &o);
}

/* --- lists and files -------------------------------------------------------------------------- */

static void expect_names(const char *params, const char *names)
{
    const struct value *l = value_get(does(0, "object.list", params), "objects");
    size_t expected = 1;
    for (const char *p = names; *p; p++)
        expected += *p == ' ';
    assert_int_equal(l->n, expected);
    for (size_t i = 0; i < l->n; i++) { /* in which order is karctl's */
        struct buf b = BUF_INIT;
        object_add(l->v[i], &b);
        if (!strstr(names, buf_cstr(&b)))
            fail_msg("%s is listed by %s", buf_cstr(&b), params);
        buf_done(&b);
    }
}

static void test_lists(void **state)
{
    (void)state;
    does(0, "change.apply",
        APPLY(MADE("switch", "here", HERE, "") "," MADE("switch", "there", THERE, "")));
    does(0, "change.apply", APPLY(MADE("switch", "wide", "'nodes':'all'", "")));
    expect_names("{'kind':'switch'}", "n1/here n3/there wide");
    expect_names("{'kind':'switch','node':'n1'}", "n1/here wide");
    expect_names("{'kind':'switch','node':'n2'}", "wide");
    expect_names("{'kind':'switch','node':'n3'}", "n3/there wide");
}

/* A file changes the object that stands where it says, and never the one of another node. */
static void test_documents(void **state)
{
    static const struct {
        const char *doc, *does;
    } docs[] = {
        {"'name':'there'", "+ n1/there on n1"},
        {"'name':'there','nodes':['n3']", "~ n3/there on n3"},
        {"'name':'there','nodes':['n2','n3']", "~ there on n2 n3"},
        {"'name':'there','nodes':['n1','n2']", "+ there on n1 n2"},
        {"'name':'both','nodes':['n1','n2']", "~ both on n1 n2"},
        {"'name':'both','nodes':'all'", "! n1/both, n3/both"},
        {"'name':'wide'", "~ wide on n1 n2 n3"},
        {"'name':'there','node':'n2'", "+ n2/there on n2"},
    };
    size_t wrong = 0;
    (void)state;
    does(0, "change.apply",
        APPLY(MADE("switch", "there", THERE, "") "," MADE("switch", "both", HERE, "") "," MADE(
            "switch", "both", THERE, "")));
    does(0, "change.apply", APPLY(MADE("switch", "wide", "'nodes':'all'", "")));
    for (size_t i = 0; i < ARRAY_LEN(docs); i++) {
        struct request r = {.method = "change.plan"};
        char *json = mem_printf(
            "{\"docs\":[{'kind':'switch',%s,'spec':{'mtu':1400}}]}", docs[i].doc);
        struct buf is = BUF_INIT;
        for (char *p = json; *p; p++)
            *p = *p == '\'' ? '"' : *p;
        assert_int_equal(value_from_json(json, strlen(json), &r.params, NULL), 0);
        ask_dry(&r, &is);
        if (docs[i].does[0] == '!' ? !strstr(buf_cstr(&is), docs[i].does + 2)
                                   : strcmp(buf_cstr(&is), docs[i].does) != 0) {
            print_error("%s\n    %s\n  not %s\n", docs[i].doc, buf_cstr(&is), docs[i].does);
            wrong++;
        }
        buf_done(&is);
        value_free(r.params);
        free(json);
    }
    assert_int_equal(wrong, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_switches),
        THREE(test_vlans),
        THREE(test_ports),
        THREE(test_nics),
        THREE(test_lists),
        THREE(test_documents),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
