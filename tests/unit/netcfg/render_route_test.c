/* Static routes: which interface leads to each router, what is left out as long as it does not
 * work, and that the kernel has it in the end. */
#include "render_world.h"

#define HOST                                                                                      \
    "link eth0 nic up=1 mtu=1500\nlink eth1 nic up=1 mtu=1500\n"                                  \
    "link eth2 nic up=1 mtu=1500\naddr eth1 10.0.1.3/24 proto=0\naddr eth2 10.0.2.3/24 proto=0\n" \
    "addr eth0 10.0.0.3/8 proto=0\n"

static const char spine[] = "{\"to\": \"10.20.0.0/16\", \"via\": [\"10.0.2.1\", \"10.0.1.1\"]}";

/* "10.20.0.0/16 1024: 10.0.1.1%eth1 10.0.2.1%eth2", a line each. */
static char *routes_text(const struct netstate *s)
{
    struct buf b = BUF_INIT;
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *r = &s->routes.v[i];
        buf_printf(&b, "%s %u:", prefix_format(&r->dst, text), r->metric);
        for (size_t k = 0; k <= r->more_n; k++) {
            struct nethop h = netroute_hop(r, k);
            buf_printf(&b, " %s%%%s%s", ip_format(&h.via, text), h.link, h.onlink ? "!" : "");
            if (h.weight > 1)
                buf_printf(&b, "*%u", h.weight);
        }
        buf_add_str(&b, "\n");
    }
    return buf_take(&b);
}

static void expect_routes(const struct netstate *s, const char *want)
{
    char *text = routes_text(s);
    assert_string_equal(text, want);
    free(text);
}

static void expect_note(const struct world *w, enum render_outcome outcome, const char *what_)
{
    assert_int_equal(w->notes.n, what_ ? 1 : 0);
    if (what_) {
        assert_string_equal(w->notes.v[0].reason.what, what_);
        assert_int_equal(w->notes.v[0].outcome, outcome);
    }
}

static void the_nearest_subnet_leads_to_a_router(void **state)
{
    (void)state;
    static const struct {
        const char *spec, *want;
    } cases[] = {
        {spine, "10.20.0.0/16 1024: 10.0.1.1%eth1 10.0.2.1%eth2\n"},
        {"{\"to\": \"10.20.0.0/16\", \"via\": [\"10.9.9.9\"], \"metric\": 7}",
            "10.20.0.0/16 7: 10.9.9.9%eth0\n"},
        {"{\"to\": \"0.0.0.0/0\", \"via\": [\"10.0.2.1 weight 3\", \"10.0.1.1\"]}",
            "0.0.0.0/0 1024: 10.0.1.1%eth1 10.0.2.1%eth2*3\n"},
        {"{\"to\": \"10.20.0.0/16\", \"via\": [\"192.0.2.1%fabric\"]}",
            "10.20.0.0/16 1024: 192.0.2.1%eth1!\n"},
        {"{\"to\": \"fd20::/32\", \"via\": [\"fe80::1%eth2\"]}", "fd20::/32 1024: fe80::1%eth2\n"},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct world w;
        world_open(&w, HOST);
        world_add(&w, KIND_ROUTE, "spine", "n1", cases[i].spec);
        world_converge(&w);
        expect_routes(&w.actual, cases[i].want);
        expect_note(&w, RENDER_DONE, NULL);
        world_delete(&w, KIND_ROUTE, "spine");
        world_converge(&w);
        expect_routes(&w.actual, "");
        world_close(&w);
    }
}

/* One of kar's own addresses, which comes in the same plan. */
static void a_router_behind_an_interface_of_kars(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_VLAN, "v7", "n1",
        "{\"parent\": \"eth1\", \"tag\": 7, \"address\": [\"10.7.0.3/24\"]}");
    world_add(&w, KIND_ROUTE, "lab", "n1", "{\"to\": \"10.70.0.0/16\", \"via\": [\"10.7.0.1\"]}");
    world_converge(&w);
    expect_routes(&w.actual, "10.70.0.0/16 1024: 10.7.0.1%v7\n");
    world_delete(&w, KIND_VLAN, "v7");
    world_converge(&w);
    expect_routes(&w.actual, "10.70.0.0/16 1024: 10.7.0.1%eth0\n");
    world_close(&w);
}

static void what_has_no_link_is_left_out(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_ROUTE, "spine", "n1", spine);
    world_converge(&w);
    netstate_link(&w.actual, "eth1")->carrier = false;
    world_converge(&w);
    expect_routes(&w.actual, "10.20.0.0/16 1024: 10.0.2.1%eth2\n");
    expect_note(&w, RENDER_WAITING, "eth1 has no link on n1");
    netstate_link(&w.actual, "eth2")->carrier = false; /* nothing better: both again */
    world_converge(&w);
    expect_routes(&w.actual, "10.20.0.0/16 1024: 10.0.1.1%eth1 10.0.2.1%eth2\n");
    netstate_link(&w.actual, "eth1")->carrier = true;
    netif_set_uint(netstate_link(&w.actual, "eth2"), NA_UP, 0);
    world_converge(&w);
    expect_routes(&w.actual, "10.20.0.0/16 1024: 10.0.1.1%eth1\n");
    expect_note(&w, RENDER_WAITING, "eth2 is down on n1");
    world_close(&w);
}

/* Its packets always have a way: one operation, which can be undone. */
static void other_routers_take_the_place_at_once(void **state)
{
    (void)state;
    struct world w;
    struct plan p, undo;
    struct err e;
    world_open(&w, HOST);
    world_add(&w, KIND_ROUTE, "spine", "n1", spine);
    world_converge(&w);
    netstate_link(&w.actual, "eth1")->carrier = false;
    world_render(&w);
    plan_make(&w.desired, &w.actual, NULL, &p);
    plan_invert(&p, &w.actual, &undo);
    assert_int_equal(p.n, 1);
    assert_int_equal(p.v[0].type, KOP_ROUTE_ADD);
    assert_true(p.v[0].route.replaces);
    assert_string_equal(p.v[0].reason, "eth2: route to 10.20.0.0/16 via 10.0.2.1 configured");
    assert_int_equal(netstate_apply(&w.actual, &p.v[0], &e), 0);
    expect_routes(&w.actual, "10.20.0.0/16 1024: 10.0.2.1%eth2\n");
    struct value *stored = plan_to_value(&undo);
    plan_done(&undo);
    assert_int_equal(plan_from_value(stored, &undo, &e), 0);
    for (size_t i = 0; i < undo.n; i++)
        assert_int_equal(netstate_apply(&w.actual, &undo.v[i], &e), 0);
    expect_routes(&w.actual, "10.20.0.0/16 1024: 10.0.1.1%eth1 10.0.2.1%eth2\n");
    value_free(stored);
    plan_done(&p);
    plan_done(&undo);
    world_close(&w);
}

static void what_cannot_be_made_says_why(void **state)
{
    (void)state;
    static const struct {
        const char *host, *spec, *what, *routes;
    } cases[] = {
        {"", "{\"to\": \"10.20.0.0/16\", \"via\": [\"192.0.2.1\"]}",
            "no interface of n1 reaches 192.0.2.1", ""},
        {"", "{\"to\": \"10.20.0.0/16\", \"via\": [\"10.0.1.1\", \"192.0.2.1\"]}",
            "no interface of n1 reaches 192.0.2.1", "10.20.0.0/16 1024: 10.0.1.1%eth1\n"},
        {"", "{\"to\": \"10.20.0.0/16\", \"via\": [\"10.0.1.1%eth9\"]}",
            "there is no interface eth9 on n1", ""},
        {"route eth0 10.0.0.1 metric=50 proto=4\n",
            "{\"to\": \"0.0.0.0/0\", \"via\": [\"10.0.1.1\"], \"metric\": 50}",
            "n1 already has a route to 0.0.0.0/0 with metric 50", "0.0.0.0/0 50: 10.0.0.1%eth0\n"},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct world w;
        char host[1024];
        snprintf(host, sizeof(host), "%s%s", HOST, cases[i].host);
        world_open(&w, host);
        world_add(&w, KIND_ROUTE, "spine", "n1", cases[i].spec);
        world_converge(&w);
        expect_note(&w, RENDER_BLOCKED, cases[i].what);
        expect_routes(&w.actual, cases[i].routes);
        world_close(&w);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_nearest_subnet_leads_to_a_router),
        cmocka_unit_test(a_router_behind_an_interface_of_kars),
        cmocka_unit_test(what_has_no_link_is_left_out),
        cmocka_unit_test(other_routers_take_the_place_at_once),
        cmocka_unit_test(what_cannot_be_made_says_why),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
