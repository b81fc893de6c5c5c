/* What is dead is not called active: three agents whose tunnels lose frames, whose hosts do not
 * answer, and whose agents are away, in every combination. */
#include "agent/health/tunnel.h"
#include "agent/probe/echo.h"
#include "agent/probe/hello.h"
#include "agent/state.h"
#include "agent/status/object_state.h"
#include "agent/status/published_state.h"
#include "agent_cluster.h"
#include "netcfg/host/nic.h"

enum { FRAMES_MAX = 512 };

/* A wire between the three hosts: what it loses is said here. */
static struct {
    struct hello_wire wire[NODES];
    struct echo echo[NODES];
    struct {
        struct hello_frame v[FRAMES_MAX];
        size_t n;
    } at[NODES];
    struct {
        unsigned node;
        uint64_t number;
        struct echo_ask ask;
    } asked[64];
    size_t asked_n;
    unsigned number[NODES];
    bool cut[NODES];           /* neither pings nor tunnels */
    bool drops[NODES];         /* frames of tunnels that come to it */
    bool mute[NODES];          /* pings to it are not answered */
    bool twice;                /* another host has fd00::2, too */
    size_t foreign_duplicates; /* they are listed first */
} w;

/* --- the wire --------------------------------------------------------------------------------- */

static const char *device_name(unsigned node, uint32_t index)
{
    const struct netstate *s = kernel_fake_state(c.node[node].t.kernel);
    for (size_t i = 0; i < s->links.n; i++)
        if (s->links.v[i].index == index)
            return s->links.v[i].name;
    return "";
}

/* Every other end has the device of the same name. */
static void wire_send(void *ctx, const struct hello_frame *v, size_t n)
{
    unsigned from = *(unsigned *)ctx;
    for (size_t i = 0; i < n; i++) {
        char name[IFNAME_BYTES];
        snprintf(name, sizeof(name), "%s", device_name(from, v[i].link));
        for (unsigned to = 0; to < NODES; to++) {
            const struct netif *l = netstate_link(kernel_fake_state(c.node[to].t.kernel), name);
            if (to == from || !l || w.cut[from] || w.cut[to] || w.drops[to] ||
                w.at[to].n == FRAMES_MAX)
                continue;
            w.at[to].v[w.at[to].n] = v[i];
            w.at[to].v[w.at[to].n++].link = l->index;
        }
    }
}

static size_t wire_receive(void *ctx, struct hello_frame v[HELLO_BATCH])
{
    unsigned node = *(unsigned *)ctx;
    size_t n = w.at[node].n < HELLO_BATCH ? w.at[node].n : HELLO_BATCH;
    memcpy(v, w.at[node].v, n * sizeof(*v));
    memmove(w.at[node].v, w.at[node].v + n, (w.at[node].n - n) * sizeof(*v));
    w.at[node].n -= n;
    return n;
}

static void echo_start(void *ctx, uint64_t number, const struct echo_ask *ask)
{
    assert_true(w.asked_n < ARRAY_LEN(w.asked));
    w.asked[w.asked_n].node = *(unsigned *)ctx;
    w.asked[w.asked_n].number = number;
    w.asked[w.asked_n++].ask = *ask;
}

/* 10.50.0.N is node N, anything else a gateway, which answers as `mute[0]` says. */
static void echo_answers(void)
{
    while (w.asked_n > 0) {
        unsigned node = w.asked[--w.asked_n].node, to = w.asked[w.asked_n].ask.to.b[3] - 1u;
        bool is_node = to < NODES;
        struct echo_answer x = {
            .heard = !w.cut[node] && (is_node ? !w.cut[to] && !w.mute[to] : !w.mute[0])};
        if (c.node[node].t.agent)
            agent_echoed(c.node[node].t.agent, w.asked[w.asked_n].number, &x);
    }
}

static size_t wire_duplicates(void *ctx, struct duplicate ret[DUPLICATES_MAX])
{
    (void)ctx;
    for (size_t i = 0; i < w.foreign_duplicates && i < DUPLICATES_MAX; i++)
        ret[i] = (struct duplicate){.link = "eth0", .ip = {6, {0xfc, [15] = (uint8_t)i}}};
    if (w.foreign_duplicates < DUPLICATES_MAX)
        ret[w.foreign_duplicates] = (struct duplicate){.link = "eth2", .ip = {6, {0xfd, [15] = 2}}};
    return w.foreign_duplicates + w.twice;
}

static void wait_ms(time_ms ms)
{
    for (time_ms i = 0; i < ms; i += 50) {
        pass(50);
        echo_answers();
    }
}

/* --- the cluster ------------------------------------------------------------------------------ */

#define ADDRESS(node, address, more) \
    "{'kind':'nic','name':'eth2','nodes':'" node "','spec':{'address':'" address "'" more "}}"
#define PAIR                                                     \
    "{'kind':'overlay','name':'pair','spec':{'underlay':'eth2'," \
    "'endpoints':[{'node':'n1','address':'10.50.0.1'},{'node':'n2','address':'10.50.0.2'}]}}"
#define MESH "{'kind':'overlay','name':'mesh','nodes':['n1','n2','n3'],'spec':{'underlay':'eth2'}}"

static const struct value *apply(const char *params)
{
    static struct test_call k;
    test_end(&k);
    test_begin(&c.node[0].t, &k, "change.apply", params);
    for (int i = 0; !k.answer && i < 1000; i++)
        wait_ms(50);
    if (!value_get(k.answer, "result")) {
        show_json(k.answer);
        fail_msg("refused");
    }
    return k.answer;
}

static int open_watched(void **state)
{
    memset(&w, 0, sizeof(w));
    open_cluster(state);
    for (unsigned i = 0; i < NODES; i++) {
        test_agent_stop(&c.node[i].t);
        w.number[i] = i;
        w.wire[i] = (struct hello_wire){
            .ctx = &w.number[i], .send = wire_send, .receive = wire_receive};
        w.echo[i] = (struct echo){.ctx = &w.number[i], .start = echo_start};
        c.node[i].t.hello = &w.wire[i];
        c.node[i].t.echo = &w.echo[i];
        c.node[i].t.duplicates = wire_duplicates;
        node_start(&c.node[i]);
    }
    wait_ms(3000);
    apply("{'yes':true,'docs':[" ADDRESS(
        "n1", "10.50.0.1/24", ",'gateway':'10.50.0.254'") "," ADDRESS("n2", "10.50.0.2/24",
        "") "," ADDRESS("n3", "10.50.0.3/24", "") "]}");
    apply("{'yes':true,'docs':[" PAIR "," MESH "]}");
    wait_ms(7000);
    return 0;
}

/* What a node says of an object on one: "no-connectivity", and of its reason. */
static void expect_seen(unsigned by, const char *kind, const char *name, const char *node,
    const char *state, const char *says)
{
    const struct value *list = at(does(by, "status", NULL), "not_active");
    for (size_t i = 0; list && i < list->n; i++) {
        const struct value *x = list->v[i];
        if (strcmp(text_at(x, "kind"), kind) != 0 || strcmp(text_at(x, "name"), name) != 0 ||
            strcmp(text_at(x, "node"), node) != 0)
            continue;
        expect_text(x, "state", state);
        if (!strstr(text_at(x, "reason/what"), says))
            fail_msg(
                "%s on %s: \"%s\", expected \"%s\"", name, node, text_at(x, "reason/what"), says);
        assert_string_not_equal(text_at(x, "reason/fix"), "");
        return;
    }
    if (strcmp(state, "active") != 0)
        fail_msg(
            "%s %s is active on %s as n%u sees it, expected %s", kind, name, node, by + 1, state);
}

static void expect_doctor(unsigned node, const char *name, const char *says)
{
    const struct value *list = at(does(node, "doctor", NULL), "checks");
    for (size_t i = 0; i < list->n; i++)
        if (strcmp(text_at(list->v[i], "what"), says) == 0) {
            expect_text(list->v[i], "name", name);
            expect_text(list->v[i], "result", "warn");
            assert_string_not_equal(text_at(list->v[i], "fix"), "");
            return;
        }
    fail_msg("doctor on n%u does not say: %s", node + 1, says);
}

/* --- the tests -------------------------------------------------------------------------------- */

#define LOST "no-connectivity"

/* Each is seen within 5 s, by the node itself and by the others, and gone 5 s after it ended. */
static void test_every_way_to_lose_a_tunnel(void **state)
{
    (void)state;
    static const struct {
        const char *what;
        bool *fault[2];
        const char *n1, *n1_says, *n2, *n2_says; /* of `pair` */
        const char *mesh1;
    } cases[] = {
        {"nothing", {NULL}, "active", "", "active", "", "active"},
        {"a cut wire", {&w.cut[1]}, LOST, "no answer through eth2", LOST, "no answer through eth2",
            "degraded"},
        {"a firewall on n2", {&w.drops[1]}, LOST, "does not receive", LOST, "no tunnel packets",
            "degraded"},
        {"firewalls on both", {&w.drops[0], &w.drops[1]}, LOST, "no tunnel packets", LOST,
            "no tunnel packets", LOST},
        {"pings that are dropped", {&w.mute[1]}, "active", "", "active", "", "active"},
        {"another end", {&w.cut[2]}, "active", "", "active", "", "degraded"},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        print_message("%s\n", cases[i].what);
        for (size_t k = 0; k < 2 && cases[i].fault[k]; k++)
            *cases[i].fault[k] = true;
        wait_ms(7000); /* both ends; the first one says it within 5 s: below */
        for (unsigned by = 0; by < NODES; by++) {
            expect_seen(by, "overlay", "pair", "n1", cases[i].n1, cases[i].n1_says);
            expect_seen(by, "overlay", "pair", "n2", cases[i].n2, cases[i].n2_says);
            expect_seen(by, "overlay", "mesh", "n1", cases[i].mesh1, "");
            assert_int_equal(value_get_bool(does(by, "status", NULL), "converged", true),
                strcmp(cases[i].mesh1, "active") == 0);
        }
        for (size_t k = 0; k < 2 && cases[i].fault[k]; k++)
            *cases[i].fault[k] = false;
        wait_ms(5000);
        for (unsigned by = 0; by < NODES; by++) {
            expect_seen(by, "overlay", "pair", "n1", "active", "");
            expect_seen(by, "overlay", "mesh", "n2", "active", "");
        }
    }
}

/* Whenever it happens between two hellos. */
static void test_within_five_seconds(void **state)
{
    (void)state;
    for (time_ms at = 0; at < HELLO_EACH_MS; at += 450) {
        wait_ms(at);
        w.cut[1] = true;
        wait_ms(5000);
        expect_seen(2, "overlay", "pair", "n1", LOST, "n2 (10.50.0.2)");
        w.cut[1] = false;
        wait_ms(5000);
        w.drops[0] = true;
        wait_ms(5000);
        expect_seen(2, "overlay", "pair", "n1", LOST, "n2 (10.50.0.2)");
        w.drops[0] = false;
        wait_ms(5000);
        expect_seen(2, "overlay", "pair", "n1", "active", "");
    }
}

/* Its host's network runs on: the tunnel works, until the host is gone, too. */
static void test_an_agent_that_is_away(void **state)
{
    (void)state;
    test_agent_stop(&c.node[1].t);
    for (int i = 0; i < 20; i++) {
        wait_ms(1000);
        expect_seen(0, "overlay", "pair", "n1", "active", "");
    }
    w.cut[1] = true;
    wait_ms(5000);
    expect_seen(0, "overlay", "pair", "n1", LOST, "no answer through eth2");
    w.cut[1] = false;
    node_start(&c.node[1]);
    wait_ms(5000);
    expect_seen(0, "overlay", "pair", "n1", "active", "");
}

/* Nodes of an earlier version say no hello. */
static void test_an_end_that_says_no_hello(void **state)
{
    (void)state;
    test_agent_stop(&c.node[1].t);
    c.node[1].t.hello = NULL;
    node_start(&c.node[1]);
    for (int i = 0; i < 20; i++) {
        wait_ms(1000);
        expect_seen(2, "overlay", "pair", "n1", "active", "");
    }
    w.cut[1] = true;
    wait_ms(7000);
    expect_seen(2, "overlay", "pair", "n1", LOST, "no answer through eth2");
}

static void test_unlike_mtus(void **state)
{
    (void)state;
    apply(
        "{'yes':true,'docs':[{'kind':'nic','name':'eth2','nodes':'n2','spec':{'address':'10.50.0.2/"
        "24','mtu':9000}}]}");
    wait_ms(2000);
    expect_seen(
        2, "overlay", "pair", "n1", "active", ""); /* the other end may be about to follow */
    wait_ms(7000);
    expect_seen(
        2, "overlay", "pair", "n1", "degraded", "MTU mismatch: 1450 on this node, 8950 on n2");
    expect_seen(
        2, "overlay", "pair", "n2", "degraded", "MTU mismatch: 8950 on this node, 1450 on n1");
    apply(
        "{'yes':true,'docs':[{'kind':'nic','name':'eth2','nodes':'n2','spec':{'address':'10.50.0.2/"
        "24','mtu':1500}}]}");
    wait_ms(5000);
    expect_seen(2, "overlay", "pair", "n1", "active", "");
}

static void test_a_gateway(void **state)
{
    (void)state;
    expect_seen(1, "nic", "eth2", "n1", "active", "");
    w.mute[0] = true;
    wait_ms(5000);
    expect_seen(1, "nic", "eth2", "n1", LOST, "gateway 10.50.0.254 does not answer through eth2");
    w.mute[0] = false;
    wait_ms(5000);
    expect_seen(1, "nic", "eth2", "n1", "active", "");
}

static void test_the_gateway_of_an_exit(void **state)
{
    (void)state;
    apply("{'yes':true,'docs':[{'kind':'switch','name':'public','nodes':'n1'},"
          "{'kind':'router','name':'red','nodes':'n1','spec':{'exit':'public',"
          "'address':'203.0.113.100/24','gateway':'203.0.113.254'}}]}");
    wait_ms(5000);
    w.mute[0] = true;
    wait_ms(5000);
    expect_seen(1, "router", "red", "n1", LOST,
        "gateway 203.0.113.254 does not answer through the exit of router red");
    struct object_status s;
    struct agent *a = c.node[0].t.agent;
    object_status(a, intent_find(a->intent, KIND_ROUTER, "red", "n1", NULL), &s);
    assert_non_null(strstr(s.reason.fix.text, "check that the uplink of switch public is in"));
}

#define FABRIC                                                                                  \
    "{'kind':'vlan','name':'fabric','nodes':['n1'],'spec':{'parent':'eth1','tag':7,'address':'" \
    "10.60.0.1/24','gateway':'10.60.0.254'}}"
#define ON_FABRIC "{'kind':'overlay','name':'late','nodes':['n1'],'spec':{'vlan':'fabric'}}"

static void test_a_vlan_without_connectivity_is_a_warning(void **state)
{
    (void)state;
    apply("{'yes':true,'docs':[" FABRIC "]}");
    wait_ms(5000);
    w.mute[0] = true;
    wait_ms(10000);
    expect_seen(1, "vlan", "fabric", "n1", LOST, "gateway 10.60.0.254");
    const struct value *v = does(1, "change.plan", "{'docs':[" ON_FABRIC "]}");
    expect_text(v, "warnings/0/detail", "advisory");
    expect_text(v, "warnings/0/what", "vlan n1/fabric has no connectivity on n1");
    does(1, "change.plan", "{'force':true,'docs':[" ON_FABRIC "]}");
    w.mute[0] = false;
    wait_ms(5000);
    assert_int_equal(count_at(does(1, "change.plan", "{'docs':[" ON_FABRIC "]}"), "warnings"), 0);
}

static void test_an_overlay_on_the_management_vlan(void **state)
{
    (void)state;
    apply("{'yes':true,'docs':[" FABRIC
          ",{'op':'set','kind':'node','name':'n1','spec':{'management':'fabric'}}]}");
    expect_text(
        does(1, "change.plan", "{'docs':[" ON_FABRIC "]}"), "warnings/0/code", "management");
    apply("{'docs':[" ON_FABRIC "]}");
    const struct value *v = does(1, "change.plan",
        "{'docs':[{'op':'set','kind':'overlay','name':'late','spec':{'ttl':9}}]}");
    assert_int_equal(count_at(v, "warnings"), 0);
}

static bool cpu_is_saturated(void *ctx, struct interrupt_load *ret)
{
    (void)ctx;
    *ret = (struct interrupt_load){.cpu = 3, .percent = 92};
    return true;
}

static void test_a_saturated_cpu(void **state)
{
    (void)state;
    static const char lan[] = "{'docs':[{'kind':'switch','name':'lan','nodes':['n1']}]}",
                      says[] = "CPU 3 of n1 spends 92 % of its time in interrupts";
    assert_null(at(does(1, "change.plan", lan), "nodes/0/notes"));
    c.node[0].t.host.interrupt_load = cpu_is_saturated;
    expect_text(does(1, "change.plan", lan), "nodes/0/notes/0/what", says);
    expect_doctor(0, "cpu", says);
}

static int eth1_is_half_duplex(
    struct kernel *k, const struct netif *l, struct nic_hardware *ret, struct err *e)
{
    (void)k, (void)e;
    *ret = (struct nic_hardware){
        .duplex = strcmp(l->name, "eth1") == 0 ? NIC_DUPLEX_HALF : NIC_DUPLEX_FULL};
    return 0;
}

static void test_half_duplex(void **state)
{
    (void)state;
    struct kernel *k = c.node[0].t.kernel;
    const struct kernel_ops *fake = k->ops;
    static struct kernel_ops ops;
    ops = *fake;
    ops.hardware = eth1_is_half_duplex;
    k->ops = &ops;
    expect_doctor(0, "duplex", "eth1 runs at half duplex");
    k->ops = fake;
}

/* Of the node that was given it; the others have an interface of that name, too. */
static void test_a_duplicate_address(void **state)
{
    (void)state;
    w.twice = true;
    wait_ms(5000);
    expect_seen(0, "nic", "eth2", "n2", "active", "");
    apply("{'yes':true,'docs':[{'kind':'nic','name':'eth2','nodes':'n2','spec':{'address':['10.50."
          "0.2/"
          "24','fd00::2/64']}}]}");
    wait_ms(5000);
    expect_seen(
        0, "nic", "eth2", "n2", "degraded", "another host on eth2 also has the address fd00::2");
    expect_seen(0, "nic", "eth2", "n1", "active", "");
    expect_doctor(1, "nic n2/eth2", "another host on eth2 also has the address fd00::2");
    w.twice = false;
    wait_ms(5000);
    expect_seen(0, "nic", "eth2", "n2", "active", "");
}

static void test_more_duplicates_than_are_listed(void **state)
{
    (void)state;
    w.foreign_duplicates = DUPLICATES_MAX;
    apply("{'yes':true,'docs':[{'kind':'nic','name':'eth2','nodes':'n2','spec':{'address':"
          "['10.50.0.2/24','fd00::2/64']}}]}");
    wait_ms(5000);
    expect_seen(0, "nic", "eth2", "n2", "active", "");
    w.twice = true;
    wait_ms(5000);
    expect_seen(0, "nic", "eth2", "n2", "degraded", "may have duplicate IPv6 addresses");
    expect_seen(0, "nic", "eth2", "n1", "active", ""); /* it has no IPv6 address */
    w.twice = false;
    wait_ms(5000);
    expect_seen(0, "nic", "eth2", "n2", "active", "");
}

static unsigned count_logged(unsigned node, const char *text)
{
    unsigned n = 0;
    for (const char *p = buf_cstr(&c.node[node].t.log); (p = strstr(p, text)) != NULL; p++)
        n++;
    return n;
}

/* The worse is told, and once, however often it is looked at. */
static void test_two_things_wrong_with_one_object(void **state)
{
    (void)state;
    w.twice = w.mute[0] = true;
    apply("{'yes':true,'docs':[{'kind':'nic','name':'eth2','nodes':'n1','spec':{'address':['10.50."
          "0.1/24','fd00::2/64'],'gateway':'10.50.0.254'}}]}");
    wait_ms(7000);
    expect_seen(1, "nic", "eth2", "n1", LOST, "gateway 10.50.0.254");
    unsigned told = count_logged(0, "eth2 is no-connectivity");
    for (int i = 0; i < 3; i++) {
        components_notify(c.node[0].t.agent, (struct delta){INPUT_CONFIG, .all = true});
        wait_ms(1000);
    }
    assert_int_equal(count_logged(0, "eth2 is no-connectivity"), told);
    expect_seen(1, "nic", "eth2", "n1", LOST, "gateway 10.50.0.254");
}

/* News of a port, a NIC or an overlay does not make the node forget that a tunnel is lost. */
static void test_news_of_objects_keeps_what_was_found(void **state)
{
    (void)state;
    static const struct {
        enum kind kind;
        const char *name;
    } news[] = {{KIND_PORT, "tap7"}, {KIND_NIC, "eth2"}, {KIND_OVERLAY, "pair"}};
    struct agent *a = c.node[0].t.agent;
    apply("{'yes':true,'docs':[{'kind':'switch','name':'lan','nodes':'n1'},{'kind':'port','name':"
          "'tap7','nodes':'n1','spec':{'switch':'lan'}}]}");
    w.drops[0] = true;
    wait_ms(7000);
    unsigned told = count_logged(0, "pair is ");
    for (size_t i = 0; i < ARRAY_LEN(news); i++) {
        object_status_announce(a, intent_find(a->intent, news[i].kind, news[i].name, "n1", NULL));
        wait_ms(1000);
        expect_seen(1, "overlay", "pair", "n1", LOST, "");
    }
    assert_int_equal(count_logged(0, "pair is "), told);
}

/* Deleted while they are lost and pinged: nothing is left that speaks of them. */
static void test_deleted_while_lost(void **state)
{
    (void)state;
    w.cut[1] = true;
    wait_ms(4000);
    apply("{'yes':true,'docs':[{'op':'delete','kind':'overlay','name':'pair'}]}");
    wait_ms(5000);
    w.cut[1] = false;
    wait_ms(5000);
    assert_int_equal(count_at(does(0, "status", NULL), "not_active"), 0);
}

int main(void)
{
#define WATCHED(f) cmocka_unit_test_setup_teardown(f, open_watched, close_all)
    const struct CMUnitTest tests[] = {
        WATCHED(test_every_way_to_lose_a_tunnel),
        WATCHED(test_within_five_seconds),
        WATCHED(test_an_agent_that_is_away),
        WATCHED(test_an_end_that_says_no_hello),
        WATCHED(test_unlike_mtus),
        WATCHED(test_a_gateway),
        WATCHED(test_the_gateway_of_an_exit),
        WATCHED(test_a_vlan_without_connectivity_is_a_warning),
        WATCHED(test_an_overlay_on_the_management_vlan),
        WATCHED(test_a_saturated_cpu),
        WATCHED(test_half_duplex),
        WATCHED(test_a_duplicate_address),
        WATCHED(test_more_duplicates_than_are_listed),
        WATCHED(test_two_things_wrong_with_one_object),
        WATCHED(test_news_of_objects_keeps_what_was_found),
        WATCHED(test_deleted_while_lost),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
