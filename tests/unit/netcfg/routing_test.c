/* The subnet 10.50.0.0/24 on br0 beside routes and policy rules. */
#include "netcfg/host/routing.h"

#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>

#include "schema/hop.h"
#include "state_text.h"

struct route_case {
    const char *dst;
    uint32_t table; /* 0: main */
    uint8_t type;   /* 0: unicast */
    uint32_t metric;
    const char *link; /* NULL: eth1 */
};

#define LOOKUP(at, in, ...)                                               \
    {                                                                     \
        .priority = at, .action = FR_ACT_TO_TBL, .table = in, __VA_ARGS__ \
    }
#define NET(a, b, c, len)   \
    {                       \
        {4, {a, b, c}}, len \
    }
#define VPN LOOKUP(5270, 52)
#define TUNNEL LOOKUP(32765, 51820, .invert = true, .mark = 51820, .mask = UINT32_MAX)
#define MAIN_FIRST LOOKUP(100, TABLE_MAIN, .suppress = 1)

/* clang-format off */
static const struct {
    const char *name;
    enum route_conflict_type expected;
    struct route_case routes[2];
    struct netrule rules[2];
} cases[] = {
    {"only the default route", ROUTE_CONFLICT_NONE},
    {"its halves", ROUTE_CONFLICT_NONE, {{"0.0.0.0/1"}, {"128.0.0.0/1"}}},
    {"an adjacent route", ROUTE_CONFLICT_NONE, {{"10.50.1.0/24"}}},
    {"an equal route", ROUTE_CONFLICT_OVERLAP, {{"10.50.0.0/24"}}},
    {"one that loses", ROUTE_CONFLICT_OVERLAP, {{"10.50.0.0/24", .metric = 100}}},
    {"a narrower route", ROUTE_CONFLICT_OVERLAP, {{"10.50.0.77/32"}}},
    {"one through the bridge", ROUTE_CONFLICT_NONE, {{"10.50.0.77/32", .link = "br0"}}},
    {"a wider route", ROUTE_CONFLICT_COVERED, {{"10.0.0.0/8"}}},
    {"a wider blackhole", ROUTE_CONFLICT_NONE, {{"10.0.0.0/8", 0, RTN_BLACKHOLE}}},
    {"an equal one that loses", ROUTE_CONFLICT_NONE, {{"10.50.0.0/24", 0, RTN_BLACKHOLE, 100}}},
    {"a narrower one", ROUTE_CONFLICT_OVERLAP, {{"10.50.0.128/25", 0, RTN_BLACKHOLE}}},
    {"a table without a rule", ROUTE_CONFLICT_NONE, {{"10.50.0.0/24", 52}}},
    {"a VPN's equal route", ROUTE_CONFLICT_OVERLAP, {{"10.50.0.0/24", 52}}, {VPN}},
    {"its wider one", ROUTE_CONFLICT_DIVERTED, {{"10.0.0.0/8", 52}}, {VPN}},
    {"its default route", ROUTE_CONFLICT_DIVERTED, {{"0.0.0.0/0", 52}}, {VPN}},
    {"with an exception", ROUTE_CONFLICT_NONE, {{"0.0.0.0/0", 52}, {"10.0.0.0/8", 52, RTN_THROW}}, {VPN}},
    {"for a half only", ROUTE_CONFLICT_DIVERTED, {{"0.0.0.0/0", 52}, {"10.50.0.0/25", 52, RTN_THROW}}, {VPN}},
    {"with a copy of the subnet", ROUTE_CONFLICT_NONE, {{"0.0.0.0/0", 52}, {"10.50.0.0/24", 52, .link = "br0"}}, {VPN}},
    {"behind a rule for the subnet", ROUTE_CONFLICT_NONE, {{"0.0.0.0/0", 52}},
        {VPN, LOOKUP(5269, TABLE_MAIN, .to = NET(10, 50, 0, 24))}},
    {"a full tunnel", ROUTE_CONFLICT_NONE, {{"0.0.0.0/0", 51820}}, {TUNNEL, MAIN_FIRST}},
    {"without its first rule", ROUTE_CONFLICT_DIVERTED, {{"0.0.0.0/0", 51820}}, {TUNNEL}},
    {"a route that it hides", ROUTE_CONFLICT_COVERED, {{"10.0.0.0/8", 51820}}, {TUNNEL, MAIN_FIRST}},
    {"a table behind the default route", ROUTE_CONFLICT_NONE, {{"10.50.0.0/24", 7}}, {LOOKUP(40000, 7)}},
    {"a default route for one source", ROUTE_CONFLICT_NONE, {{"0.0.0.0/0", 7}}, {LOOKUP(9, 7, .from = NET(192, 0, 2, 24))}},
    {"an equal route for it", ROUTE_CONFLICT_OVERLAP, {{"10.50.0.0/24", 7}}, {LOOKUP(9, 7, .from = NET(192, 0, 2, 24))}},
    {"a default route for an inner link", ROUTE_CONFLICT_NONE, {{"0.0.0.0/0", 7}}, {LOOKUP(9, 7, .iif = "eth5")}},
    {"and for the outside link", ROUTE_CONFLICT_DIVERTED, {{"0.0.0.0/0", 7}}, {LOOKUP(9, 7, .iif = "eth0")}},
    {"a rule that discards", ROUTE_CONFLICT_DIVERTED, .rules = {{.priority = 9, .action = FR_ACT_PROHIBIT, .to = NET(10, 0, 0, 8)}}},
    {"only marked packets", ROUTE_CONFLICT_NONE, .rules = {{.priority = 9, .action = FR_ACT_UNREACHABLE, .mark = 8, .mask = 8}}},
};
/* clang-format on */

static void add_route(struct routing *r, const struct route_case *c)
{
    struct listed_route x = {.table = c->table ? c->table : TABLE_MAIN,
        .metric = c->metric,
        .proto = RTPROT_BOOT,
        .type = c->type ? c->type : RTN_UNICAST};
    assert_int_equal(prefix_parse(c->dst, &x.dst), 0);
    snprintf(x.link, sizeof(x.link), "%s", c->link ? c->link : c->type ? "" : "eth1");
    VEC_PUSH(&r->routes, x);
}

static void each_conflict_is_classified(void **state)
{
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct routing r;
        routing_init(&r, &(struct netstate){0});
        add_route(&r, &(struct route_case){"0.0.0.0/0", .link = "eth0"});
        for (size_t k = 0; k < 2; k++) {
            struct netrule rule = cases[i].rules[k];
            rule.family = 4;
            if (rule.priority != 0)
                routing_add_rule(&r, &rule);
            if (cases[i].routes[k].dst)
                add_route(&r, &cases[i].routes[k]);
        }
        const struct prefix subnet = NET(10, 50, 0, 24);
        enum route_conflict_type found = route_conflict_find(&r, &subnet, "br0").type;
        if (found != cases[i].expected)
            fail_msg("%s: %d instead of %d", cases[i].name, found, cases[i].expected);
        routing_done(&r);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_conflict_is_classified)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
