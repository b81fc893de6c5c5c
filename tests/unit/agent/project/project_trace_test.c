/* project_trace_test.c: a trace in a project follows only the project's own objects. */
#include "project_world.h"

static void plug(unsigned node, const char *port)
{
    netstate_link(kernel_fake_state(c.node[node].t.kernel), port)->carrier = true;
}

/* Both projects have www at 10.1.0.10, and forward port 443 to it. */
static int open_guests(void **state)
{
#define GUESTS                                                                                     \
    SET("port", "www", "'address':'10.1.0.10','owner':'shop'")                                     \
    "," SET("router", "main",                                                                      \
        "'forwards':[{'tcp':443,'to':'www'}]") ",{'kind':'port','name':'"                          \
                                               "db','nodes':'n2','spec':{'switch':'web','address'" \
                                               ":'10.1.0.20'}}"
    open_projects(state);
    apply(BY_OPERATOR(SET("switch", "public", "'uplink':'eth2'")));
    apply(IN("acme", GUESTS));
    apply(IN("globex",
        GUESTS "," DOC("overlay", "vault", "'router':'main','subnet':'10.9.0.0/24'") "," DOC(
            "port", "secret", "'switch':'vault','address':'10.9.0.9','owner':'safe'")));
    plug(0, "acme.www");
    plug(1, "acme.db");
    pass(10000);
    return 0;
}

static const char *question(
    const char *from, const char *to, const char *port, struct err_text *ret)
{
    return err_text_format(
        ret, "{'project':'acme','from':'%s','to':'%s','port':'%s'}", from, to, port);
}

static const struct value *trace(const char *from, const char *to, const char *port)
{
    return does(2, "trace", question(from, to, port, &(struct err_text){0}));
}

static const struct value *step_of(const struct value *result, const char *kind)
{
    const struct value *steps = at(result, "steps");
    for (size_t i = 0; i < steps->n; i++)
        if (strcmp(text_at(steps->v[i], "kind"), kind) == 0)
            return steps->v[i];
    show_json(result);
    fail_msg("the trace has no step of the kind %s", kind);
    return NULL;
}

/* The result or error as text, with `word` replaced by "?". The caller's. */
static char *answer_without(const char *from, const char *to, const char *word, bool is_error)
{
    struct buf json = BUF_INIT, out = BUF_INIT;
    value_to_json(
        said(2, "trace", question(from, to, "443", &(struct err_text){0}), !is_error), 0, &json);
    for (const char *p = buf_cstr(&json); *p;) {
        bool is_word = strncmp(p, word, strlen(word)) == 0;
        buf_add_byte(&out, is_word ? '?' : (uint8_t)*p);
        p += is_word ? strlen(word) : 1;
    }
    char *text = mem_strdup(buf_cstr(&out));
    buf_done(&json);
    buf_done(&out);
    return text;
}

static void test_endpoints_are_the_projects_own(void **state)
{
    static const char *const names[] = {
        "www", "shop", "10.1.0.10", "main/10.1.0.10", "web/www", "n1/www", "www.main.internal"};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        const struct value *v = trace("10.1.0.20", names[i], "443");
        expect_json(
            at(v, "to"), "{'name':'www','node':'n1','address':'10.1.0.10','router':'main'}");
        expect_text(v, "from/name", "db");
        expect_text(v, "verdict", "passes");
        expect_text(step_of(v, "firewall"), "name", "https");
        expect_text(step_of(v, "firewall"), "note", "inbound rule 1 allows tcp 443 from web");
    }
}

static void test_what_others_have_looks_absent(void **state)
{
    static const struct {
        const char *other_end, *theirs, *absent;
        bool is_source, is_error;
    } rows[] = {
        {"www", "secret", "nobody", false, true}, {"www", "safe", "nobody", false, true},
        {"www", "globex.www", "initech.www", false, true},
        {"www", "globex.main/10.1.0.10", "initech.main/10.1.0.10", true, true},
        {"www", "10.9.0.9", "10.8.0.9", false, false}, {"www", "10.9.0.9", "10.8.0.9", true, false},
        {"www", "198.51.100.112", "198.51.100.113", false, false},
        {"www", "192.0.2.2", "192.0.2.77", false, false}, /* a node, and its underlay */
        {"203.0.113.5", "198.51.100.112", "198.51.100.113", false, true},
        {"203.0.113.5", "10.9.0.9", "10.8.0.9", false, true},
        {"203.0.113.5", "10.0.0.1", "10.0.0.77", false, true}, /* a node */
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        char *answers[2];
        for (size_t k = 0; k < 2; k++) {
            const char *end = k ? rows[i].absent : rows[i].theirs, *other = rows[i].other_end;
            answers[k] = answer_without(rows[i].is_source ? end : other,
                rows[i].is_source ? other : end, end, rows[i].is_error);
        }
        assert_string_equal(answers[0], answers[1]);
        assert_null(strstr(answers[0], "eth2"));
        free(answers[0]);
        free(answers[1]);
    }
}

static void test_common_drops_are_explained(void **state)
{
    const struct value *step;
    (void)state;
    step = step_of(trace("db", "www", "22"), "firewall");
    expect_text(
        step, "reason/what", "no inbound rule of port www allows TCP port 22 from 10.1.0.20");
    expect_text(step, "reason/actions/0/params/docs/0/name", "https");
    step = step_of(trace("db@10.1.0.10", "203.0.113.5", "22"), "guard");
    expect_text(step, "reason/why", "that address belongs to port www");
    step = step_of(trace("203.0.113.5", "198.51.100.96", "443"), "exit");
    expect_text(step, "note", "forward 1 translates 198.51.100.96:443 to 10.1.0.10:443");
    step = step_of(trace("203.0.113.5", "db", "22"), "exit");
    expect_text(step, "reason/what", "router main has no forward for TCP port 22 to 10.1.0.20");
    step = step_of(trace("www", "192.0.2.2", "22"), "exit");
    expect_text(step, "reason/what", "the exit blocks 192.0.2.2");
    expect_text(
        step, "reason/why", "guests cannot reach the hosts, their networks or reserved addresses");
    apply(IN("acme", SET("router", "main", "'exit':'none','forwards':null")));
    step = step_of(trace("www", "203.0.113.5", "22"), "router");
    expect_text(step, "reason/what", "router main has no exit");
    expect_text(step, "reason/actions/0/command", "karctl router set main --exit public");
}

static void test_a_fault_of_the_host_is_anonymous(void **state)
{
    (void)state;
    netstate_link(kernel_fake_state(c.node[0].t.kernel), "eth2")->carrier = false;
    const struct value *step = step_of(trace("www", "203.0.113.5", "22"), "outside");
    expect_text(step, "name", "network");
    expect_text(step, "reason/what", "there is a fault in the host or network of n1");
}

#define GUEST_TEST(f) cmocka_unit_test_setup_teardown(f, open_guests, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        GUEST_TEST(test_endpoints_are_the_projects_own),
        GUEST_TEST(test_what_others_have_looks_absent),
        GUEST_TEST(test_common_drops_are_explained),
        GUEST_TEST(test_a_fault_of_the_host_is_anonymous),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
