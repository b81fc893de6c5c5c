/* One member errs: whatever n3 says comes well formed, and with a value of another form somewhere:
 * in answers, in questions, in what it tells of itself. Nobody stumbles over it, and once it stops
 * all is well.
 *
 *      n1 <──> n2      as they are
 *       ^      ^
 *       └── n3 ┘       spoiled on arrival (the linker's --wrap)
 *
 * KAR_SEED=7 for another life; KAR_LIVES=500 for more of them. */
#include "agent/peers/call.h"
#include "agent/state.h"
#include "agent/status/published_state.h"
#include "agent_cluster.h"

enum { FAULTY = 2, LIVES = 12, STEPS = 25 };

static struct rng dice;
static bool spoils; /* n3 errs at present */
static size_t spoiled;

/* --- values of another form ------------------------------------------------------------------- */

static struct value *form_any(void)
{
    static const char *const forms[] = {"null", "true", "-1", "0", "9223372036854775807", "\"\"",
        "\"x\"", "\"n1\"", "\"active\"", "[]", "[null]", "[[]]", "[{}]", "[1,\"x\"]", "{}",
        "{\"n1\":null}", "{\"n1\":[1]}", "{\"name\":[],\"node\":{},\"state\":7}"};
    const char *form = forms[rng_below(&dice, ARRAY_LEN(forms))];
    struct value *v = NULL;
    assert_int_equal(value_from_json(form, strlen(form), &v, NULL), 0);
    return v;
}

static size_t values_in(const struct value *v)
{
    size_t n = 1;
    for (size_t i = 0; (v->type == VALUE_LIST || v->type == VALUE_MAP) && i < v->n; i++)
        n += values_in(v->v[i]);
    return n;
}

/* A copy in which the value of this number is another one. */
static struct value *spoil_at(const struct value *v, size_t *number)
{
    if ((*number)-- == 0)
        return form_any();
    if (v->type != VALUE_LIST && v->type != VALUE_MAP)
        return value_clone(v);
    struct value *ret = v->type == VALUE_LIST ? value_list() : value_map();
    for (size_t i = 0; i < v->n; i++) {
        struct value *x = spoil_at(v->v[i], number);
        if (v->type == VALUE_LIST)
            value_add(ret, x);
        else
            value_set(ret, v->keys[i], x);
    }
    return ret;
}

/* `key`: only what is below it; the frame around a question or an answer is ours. */
static struct value *spoil(const struct value *v, const char *key)
{
    const struct value *part = key ? value_get(v, key) : v;
    struct value *ret = value_clone(v);
    if (!part || rng_below(&dice, 4) == 0)
        return ret;
    size_t number = rng_below(&dice, values_in(part));
    struct value *other = spoil_at(part, &number);
    spoiled++;
    if (key) {
        value_set(ret, key, other);
        return ret;
    }
    value_free(ret);
    return other;
}

static void spoil_line(const struct buf *line, const char *key, struct buf *ret)
{
    struct value *v = NULL;
    assert_int_equal(value_from_json((const char *)line->p, line->n, &v, NULL), 0);
    struct value *other = spoil(v, key);
    value_to_json(other, 0, ret);
    value_free(other);
    value_free(v);
}

static bool is_faulty(const struct agent *a, const node_id *from)
{
    return spoils && c.node[FAULTY].t.agent && a != c.node[FAULTY].t.agent &&
           (!from || ID_EQ(from, &c.node[FAULTY].t.agent->identity.self));
}

/* --- what the agents hear --------------------------------------------------------------------- */

void __real_agent_call_answered(
    struct agent *a, uint64_t number, int code, const struct buf *answer);
void __wrap_agent_call_answered(
    struct agent *a, uint64_t number, int code, const struct buf *answer);
void __wrap_agent_call_answered(
    struct agent *a, uint64_t number, int code, const struct buf *answer)
{
    struct buf other = BUF_INIT;
    if (code == 0 && is_faulty(a, NULL)) /* who answers is not known here: anybody may err */
        spoil_line(answer, "result", &other);
    __real_agent_call_answered(a, number, code, other.n ? &other : answer);
    buf_done(&other);
}

void __real_agent_call_serve(
    struct agent *a, const node_id *from, uint64_t number, const struct buf *question);
void __wrap_agent_call_serve(
    struct agent *a, const node_id *from, uint64_t number, const struct buf *question);
void __wrap_agent_call_serve(
    struct agent *a, const node_id *from, uint64_t number, const struct buf *question)
{
    struct buf other = BUF_INIT;
    if (is_faulty(a, from))
        spoil_line(question, "params", &other);
    __real_agent_call_serve(a, from, number, other.n ? &other : question);
    buf_done(&other);
}

void __real_agent_fact_heard(struct agent *a, const struct gossip_action *fact);
void __wrap_agent_fact_heard(struct agent *a, const struct gossip_action *fact);
void __wrap_agent_fact_heard(struct agent *a, const struct gossip_action *fact)
{
    struct buf other = BUF_INIT;
    struct value *v = NULL;
    struct gossip_action heard = *fact;
    if (is_faulty(a, &fact->member) && fact->annex.n)
        fact->annex.p[rng_below(&dice, fact->annex.n)] ^= 1;
    if (fact->bytes.n && is_faulty(a, &fact->member) &&
        value_from_msgpack(fact->bytes.p, fact->bytes.n, &v, NULL) == 0) {
        struct value *bad = spoil(v, NULL);
        value_to_msgpack(bad, &other);
        value_free(bad);
        value_free(v);
    }
    heard.bytes = other.n ? other : fact->bytes;
    __real_agent_fact_heard(a, &heard);
    buf_done(&other);
}

/* --- a life ----------------------------------------------------------------------------------- */

static void step(unsigned number)
{
    static const char *const reads[][2] = {
        {"status", "{}"},
        {"doctor", "{}"},
        {"object.list", "{}"},
        {"object.show", "{'kind':'switch','name':'lan'}"},
        {"object.show", "{'kind':'vlan','name':'san'}"},
        {"conflicts.list", "{}"},
        {"switch.macs", "{}"},
        {"switch.macs", "{'node':'n3'}"},
        {"topology", "{}"},
        {"vale.stats", "{}"},
        {"vale.macs", "{}"},
        {"why", "{'what':'lan'}"},
        {"trace", "{'from':'vm','to':'192.0.2.80'}"},
        {"why", "{'what':'10.0.7.3'}"},
        {"nic.list", "{'node':'n3'}"},
        {"nic.show", "{'node':'n3','name':'eth1'}"},
        {"drift.list", "{'node':'n3'}"},
        {"token.list", "{}"},
    };
    static const char *const changes[] = {
        /* ## is a number */
        "{'docs':[{'kind':'vale','name':'fast','nodes':'all','spec':{'batch':##}}],'yes':true}",
        "{'docs':[{'kind':'switch','name':'lan','nodes':'all','spec':{'ageing_s':##}}],'yes':true}",
        "{'docs':[{'kind':'vlan','name':'san','nodes':'all','spec':{'parent':'eth1','tag':7,"
        "'address':{'n1':'10.0.7.1/24','n2':'10.0.7.2/24','n3':'10.0.7.##/24'}}}],'yes':true}",
        "{'docs':[{'kind':'overlay','name':'red','spec':{'ageing_s':##,'endpoints':["
        "{'node':'n1','vlan':'san'},{'node':'n3','vlan':'san'}]}}],'yes':true}",
        "{'docs':[{'kind':'port','name':'vm','nodes':['n3'],'spec':{'switch':'lan','mtu':13##}}],"
        "'yes':true,'timeout_ms':3000}",
    };
    unsigned node = (unsigned)rng_below(&dice, NODES);
    if (rng_below(&dice, 3)) {
        const char *const *ask = reads[rng_below(&dice, ARRAY_LEN(reads))];
        asks(node, ask[0], ask[1]);
    } else {
        char *params = mem_strdup(changes[rng_below(&dice, ARRAY_LEN(changes))]);
        for (char *p = params; (p = strstr(p, "##"));)
            p[0] = (char)('1' + number / 10), p[1] = (char)('0' + number % 10);
        asks(node, "change.apply", params);
        free(params);
    }
    if (rng_below(&dice, 4) == 0)
        pass((time_ms)rng_below(&dice, 3000));
}

static void test_the_others_go_on(void **state)
{
    const char *given = getenv("KAR_SEED"), *more = getenv("KAR_LIVES");
    uint64_t seed = given ? strtoull(given, NULL, 0) : 1;
    uint64_t lives = more ? strtoull(more, NULL, 0) : LIVES;
    for (uint64_t life = 0; life < lives; life++) {
        print_message("KAR_SEED=%llu\n", (unsigned long long)(seed + life));
        rng_seed(&dice, seed + life);
        open_cluster(state);
        spoils = true;
        for (unsigned i = 0; i < STEPS; i++)
            step(i);
        spoils = false;
        pass(40000);
        for (unsigned i = 0; i < NODES; i++) {
            char *params = mem_printf(
                "{'docs':[{'kind':'switch','name':'well%u','nodes':'all','spec':{}}]}", i);
            const struct value *v = does(i, "change.apply", params);
            for (size_t k = 0; k < NODES; k++)
                assert_string_equal(value_get_text(value_get(v, "nodes")->v[k], "state"), "active");
            free(params);
        }
        close_all(state);
    }
    assert_true(spoiled > lives);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_the_others_go_on)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
