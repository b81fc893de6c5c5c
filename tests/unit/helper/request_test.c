/* request_test.c: what the root helper accepts. */
#include "root.h"

static int parse(const char *line, size_t n)
{
    struct request q;
    int r = request_parse(line, n, &q, NULL);
    request_done(&q);
    return r;
}

static void accepts_checked_values(void **state)
{
    static const char line[] = "dns link=bond0.10 server=2001:db8::53 search=~.";
    struct request q;
    (void)state;
    assert_int_equal(request_parse(line, strlen(line), &q, NULL), 0);
    assert_string_equal(q.verb->name, "dns");
    assert_int_equal(q.n, 3);
    assert_int_equal(q.v[1].key, ARG_SERVER);
    assert_string_equal(q.v[1].value, "2001:db8::53");
    request_done(&q);
}

static void refuses_all_else(void **state)
{
    static const char *const lines[] = {"release link=../eth0", "release link=-x",
        "release link=", "release link=eth*", "release link=all", "release link=lo", "release link",
        "release link=sixteen-letters1", "release server=192.0.2.1", "release  link=eth0",
        "release link=eth0\n", "release link=eth0\tx", "hand-back link=eth0",
        "dns link=eth0 server=example.org", "dns link=eth0 search=-a.example",
        "dns link=eth0 search=a..example", "dns link=eth0 search=a;b", "dns link=eth0 search=~"};
    (void)state;
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
        if (parse(lines[i], strlen(lines[i])) != -ERR_SYNTAX)
            fail_msg("%s", lines[i]);
    assert_int_equal(parse("release\0x", 9), -ERR_SYNTAX);
    assert_int_equal(parse("reboot", 6), -ERR_METHOD_UNKNOWN);
    assert_int_equal(parse("", 0), -ERR_METHOD_UNKNOWN);
}

static void is_bounded(void **state)
{
    struct buf line = BUF_INIT;
    (void)state;
    buf_add_str(&line, "release");
    for (int i = 0; i < REQUEST_ARGS_MAX; i++)
        buf_add_str(&line, " link=a");
    assert_int_equal(parse(buf_cstr(&line), line.n), 0);
    buf_add_str(&line, " link=a");
    assert_int_equal(parse(buf_cstr(&line), line.n), -ERR_LIMIT);
    buf_done(&line);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(accepts_checked_values),
        cmocka_unit_test(refuses_all_else), cmocka_unit_test(is_bounded)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
