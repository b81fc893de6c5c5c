/* What a node says of its objects is taken out of all that it says, whatever stands there. */
#include "agent/cluster/heard_objects.h"
#include "test_agent.h"

static void encode(const char *json, struct buf *ret)
{
    struct value *v = NULL;
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    value_to_msgpack(v, ret);
    value_free(v);
}

#define ID(digit) "\"" digit "0000000000000000000000000000000\""

/* objects: a line for each; NULL: there are none. */
static void expect_taken(const char *said, const char *rest, const char *objects)
{
    struct buf all = BUF_INIT, left = BUF_INIT, expected = BUF_INIT;
    encode(said, &all);
    encode(rest, &expected);
    struct heard_objects *x = heard_objects_take(&all, &left);
    assert_int_equal(left.n, expected.n);
    assert_memory_equal(left.p, expected.p, left.n);
    assert_int_equal(x != NULL, objects != NULL);
    for (int i = 0; objects && i < 2; i++) { /* they are there again and again */
        struct buf text = BUF_INIT;
        const struct heard_cause *c;
        for (size_t k = 0; (c = heard_objects_cause(x, k)); k++) {
            struct value *reason = heard_cause_reason(c, "x");
            buf_printf(&text, "%s %s:", c->state, reason ? value_get_text(reason, "what") : "-");
            for (size_t n = 0; n < c->n; n++) {
                struct heard_object o = heard_cause_object(c, n);
                buf_printf(&text, " %.1s@%lld", ID_TEXT(&o.id), (long long)o.since);
            }
            buf_add_str(&text, "\n");
            value_free(reason);
        }
        buf_add_str(&text, heard_objects_are_malformed(x) ? "malformed" : "");
        assert_string_equal(buf_cstr(&text), objects);
        buf_done(&text);
    }
    heard_objects_free(x);
    buf_done(&all);
    buf_done(&left);
    buf_done(&expected);
}

static void test_they_are_taken_out(void **state)
{
    (void)state;
    expect_taken("{\"a\":[1,{\"objects\":2}],\"objects\":[[" ID("1") ",\"active\",7]],\"z\":null}",
        "{\"a\":[1,{\"objects\":2}],\"z\":null}", "active -: 1@7000\n");
    expect_taken(
        "{\"objects\":[[" ID("1") ",\"failed\",1,{\"what\":\"a\"}],[" ID(
            "2") ",\"failed\",2,{\"what\":\"b\"}],[" ID("3") ",\"failed\",-3,{\"what\":\"a\"}]]}",
        "{}", "failed a: 1@1000 3@0\nfailed b: 2@2000\n");
    expect_taken("{\"objects\":5}", "{}", "malformed");
    expect_taken("{\"object\":5,\"objectss\":6}", "{\"object\":5,\"objectss\":6}", NULL);
    expect_taken("[\"objects\",1]", "[\"objects\",1]", NULL);
    assert_null(heard_objects_cause(NULL, 0));
}

/* Every byte of it turned, and every end cut off: it may be read as anything, and never beyond its
 * end, which the sanitizers see. */
static void test_hostile_bytes(void **state)
{
    (void)state;
    struct buf good = BUF_INIT;
    encode("{\"a\":\"text\",\"objects\":[[\"x\",\"active\",70000],[]],\"z\":{\"k\":-5}}", &good);
    for (size_t n = 0; n <= good.n; n++)
        for (size_t i = 0; i < n; i++)
            for (unsigned turn = 0; turn < 256; turn += 5) {
                struct buf bad = {.p = mem_dup(good.p, n), .n = n, .cap = n}, rest = BUF_INIT;
                bad.p[i] ^= (uint8_t)turn;
                struct heard_objects *x = heard_objects_take(&bad, &rest);
                assert_true(x ? rest.n < n : rest.n == n);
                (void)heard_objects_cause(x, 0);
                heard_objects_free(x);
                buf_done(&bad);
                buf_done(&rest);
            }
    buf_done(&good);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_they_are_taken_out),
        cmocka_unit_test(test_hostile_bytes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
