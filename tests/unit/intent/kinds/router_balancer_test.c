/* router_balancer_test.c: how the entries of `forwards` are read as load balancers. */
#include "intent/kinds/router_balancer.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "../test_change.h"
#include "base/buf.h"
#include "intent/kinds/router_exit.h"

#define ON_SWITCH "\"exit\":\"public\",\"address\":[\"203.0.113.100/24\",\"2001:db8::100/64\"]"

static struct object *router_with(const char *exit, const char *entries)
{
    struct buf spec = BUF_INIT;
    buf_printf(&spec, "{%s,\"forwards\":[%s]}", exit, entries);
    struct object *o = test_object(KIND_ROUTER, "red", "all", buf_cstr(&spec));
    buf_done(&spec);
    return o;
}

static const char *text_of(const struct ip *ip, char ret[IP_TEXT])
{
    return ip->family != 0 ? ip_format(ip, ret) : "host";
}

static void entries_have_their_defaults(void **state)
{
    static const struct {
        const char *exit, *entry, *address;
        uint8_t family;
        bool is_outside;
        enum check_type check;
    } rows[] = {
        {ON_SWITCH, "{\"tcp\":80,\"targets\":[\"a\"]}", "203.0.113.100", 4, true, CHECK_TCP},
        {ON_SWITCH, "{\"udp\":53,\"targets\":[\"a\",\"fd00::1\"]}", "2001:db8::100", 6, true,
            CHECK_UDP},
        {ON_SWITCH, "{\"udp\":53,\"family\":\"ipv6\",\"check_port\":80,\"targets\":[\"a\"]}",
            "2001:db8::100", 6, true, CHECK_TCP},
        {ON_SWITCH,
            "{\"address\":\"203.0.113.7\",\"tcp\":80,\"check_path\":\"/up\",\"targets\":[\"a\"]}",
            "203.0.113.7", 4, true, CHECK_HTTP},
        {ON_SWITCH, "{\"address\":\"10.1.0.50\",\"tcp\":80,\"check\":\"none\",\"targets\":[\"a\"]}",
            "10.1.0.50", 4, false, CHECK_NONE},
        {ON_SWITCH,
            "{\"address\":\"198.18.0.1\",\"scope\":\"outside\",\"tcp\":80,\"check\":\"ping\","
            "\"targets\":[\"a\"]}",
            "198.18.0.1", 4, true, CHECK_PING},
        {"\"exit\":\"host\"", "{\"tcp\":80,\"targets\":[\"a\"]}", "host", 4, true, CHECK_TCP},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct object *o = router_with(rows[i].exit, rows[i].entry);
        struct router_balancer b;
        assert_true(router_each_balancer(o, &(size_t){0}, &b));
        assert_string_equal(text_of(&b.address, (char[IP_TEXT]){0}), rows[i].address);
        assert_int_equal(b.family, rows[i].family);
        assert_int_equal(b.is_outside, rows[i].is_outside);
        assert_int_equal(b.check, rows[i].check);
        assert_string_equal(b.check_path, b.check == CHECK_HTTP ? "/up" : "/");
        assert_false(router_each_forward(o, &(size_t){0}, &(struct router_forward){0}));
        object_free(o);
    }
}

static void malformed_entries_are_skipped(void **state)
{
    struct object *o = router_with(ON_SWITCH,
        "{\"tcp\":80,\"to\":\"a\"},{\"targets\":[\"a\"]},{\"tcp\":\"80-90\",\"targets\":[\"a\"]},"
        "{\"address\":\"x\",\"tcp\":80,\"targets\":[\"a\"]},{\"scope\":\"inside\",\"tcp\":80,"
        "\"targets\":[\"a\"]}");
    (void)state;
    assert_false(router_has_balancers(o));
    object_free(o);
}

static void expect_list(const struct object *o,
    bool (*each)(const struct object *, size_t *, struct router_forward *), const char *expected)
{
    struct buf b = BUF_INIT;
    struct router_forward f;
    for (size_t i = 0; each(o, &i, &f);)
        buf_printf(&b, "%s%u>%s:%u ", f.type == FORWARD_TCP ? "t" : "u", f.port,
            f.to_name[0] ? f.to_name : ip_format(&f.to, (char[IP_TEXT]){0}), f.to_port);
    assert_string_equal(buf_cstr(&b), expected);
    buf_done(&b);
}

static void lists_have_forwards_and_then_balancers(void **state)
{
    struct object *o = router_with(ON_SWITCH,
        "{\"address\":\"203.0.113.7\",\"tcp\":80,\"udp\":81,\"targets\":[\"a:8\",\"10.1.0.2\","
        "\"fd00::1\",\"?\"]},"
        "{\"tcp\":22,\"to\":\"f\"},{\"address\":\"10.1.0.50\",\"tcp\":90,\"targets\":[\"b\"]}");
    struct exit_addresses own;
    (void)state;
    expect_list(o, router_each_target,
        "t22>f:22 t80>a:8 t80>10.1.0.2:80 u81>a:8 u81>10.1.0.2:81 t90>b:90 ");
    expect_list(o, router_each_listener, "t22>f:22 t80>0.0.0.0:80 u81>0.0.0.0:81 ");
    exit_addresses_of(o, &own);
    assert_int_equal(own.n, 3);
    assert_string_equal(ip_format(&own.v[2].ip, (char[IP_TEXT]){0}), "203.0.113.7");
    free(own.v);
    object_free(o);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(entries_have_their_defaults),
        cmocka_unit_test(malformed_entries_are_skipped),
        cmocka_unit_test(lists_have_forwards_and_then_balancers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
