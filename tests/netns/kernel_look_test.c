/* kernel_look_test.c: a look at a few links says what a dump says of them, and whether anything
 * else moved, whoever changed it; and what it costs among thousands.
 *
 *   kernel_look_test [TEST]     one test only; KAR_SEED, KAR_ROUNDS as in kernel_events_test.c
 *
 * test: netns 5s 50%
 * test.thousands: soak 60s 200% among_thousands
 * test.vm: kernel 20s 100% KAR_ROUNDS=40
 */
#include "kernel_lab.h"

#include <time.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/rng.h"

enum {
    NAMES_MAX = 64,
    TRIES = 50,
    LATE_PART = 50, /* one in so many rounds may hear late of the one before */
    LINKS = 5000,
    LOOKED_AT = 50,
    TIMES = 4,
};

struct watched {
    const char *names[NAMES_MAX];
    size_t n;
};

/* --- looking ---------------------------------------------------------------------------------- */

static bool look_at(struct lab *l, const struct watched *w, struct netstate *ret)
{
    struct err e = {0};
    bool more = false;
    if (l->k->ops->look(l->k, w->names, w->n, ret, &more, &e) != 0)
        fail_msg("%s: %s", e.what, e.why);
    return more;
}

/* Until what the kernel says a moment later has been said: the carrier, that an address is free. */
static void settle(struct lab *l)
{
    for (int quiet = 0; quiet < 3; quiet++) {
        usleep(20000);
        if (l->k->ops->events(l->k) != 0)
            quiet = -1;
    }
}

static void print_rows(const char *who, const struct netstate *s)
{
    print_error("%s: addresses %zu, fdb %zu, vlans %zu, routes %zu, links %zu:", who, s->addrs.n,
        s->fdb.n, s->vlans.n, s->routes.n, s->links.n);
    for (size_t i = 0; i < s->links.n; i++)
        print_error(" %s", s->links.v[i].name);
    print_error("\n");
}

static void expect_rows(
    const struct netstate *all, const struct watched *w, const struct netstate *seen)
{
    struct netstate same;
    kernel_select(all, w->names, w->n, false, &same);
    if (!netstate_equal(&same, seen)) {
        print_rows("look", seen);
        print_rows("dump", &same);
        fail_msg("a look says something else than a dump");
    }
    netstate_done(&same);
}

/* --- random changes --------------------------------------------------------------------------- */

static const char *const everything[] = {"br1", "br2", "br3", "v1", "v2", "v3", "w1", "w2", "w3",
    "x1", "x2", "x3", "t1", "t2", "t3", "s1", "s2", "s3", "nobody"};

static void watch_some(struct rng *r, struct watched *ret)
{
    ret->n = 0;
    for (size_t i = 0; i < ARRAY_LEN(everything); i++)
        if (rng_below(r, 3) == 0)
            ret->names[ret->n++] = everything[i];
}

static void somebody_s_hand(struct rng *r)
{
    static const char *const hands[] = {
        "ip link add br%u type bridge",
        "ip link set br%u up",
        "ip link set br%u down",
        "ip link del br%u",
        "ip link add v%u type veth peer name w%u",
        "ip link set v%u up",
        "ip link set w%u up",
        "ip link set v%u master br1",
        "ip link set v%u nomaster",
        "ip link set v%u mtu 1400",
        "ip link del v%u",
        "ip tuntap add t%u mode tap",
        "ip link set t%u up",
        "ip link set t%u master br2",
        "ip link del t%u",
        "ip link add x%u type vxlan id %u dstport 4789",
        "ip link set x%u up",
        "ip link del x%u",
        "ip link set x%u name x3",
        "bridge fdb append 00:00:00:00:00:00 dst 192.0.2.%u dev x1",
        "bridge fdb del 00:00:00:00:00:00 dst 192.0.2.%u dev x1",
        "ip addr add 10.0.%u.1/24 dev br1",
        "ip addr del 10.0.%u.1/24 dev br1",
        "ip addr add fd00:%u::1/64 dev br2",
        "ip route add 10.%u.0.0/16 dev br1 proto 86",
        "ip route add 10.%u.0.0/16 via 10.0.1.9 proto static",
        "ip route add 10.9.%u.0/24 dev br2 src 10.0.%u.1 proto static",
        "ip route add 10.8.%u.0/24 proto 86 nexthop dev br1 nexthop dev br2",
        "ip route del 10.%u.0.0/16",
        "ip -6 route add default via fe80::%u dev br1 proto ra",
        "ip -6 route del default dev br%u proto ra",
        "bridge vlan add dev v%u vid 7-9",
        "bridge vlan add dev br%u vid 11 self",
        "bridge vlan add dev t%u vid 12 pvid untagged",
        "bridge vlan del dev v%u vid 1",
    };
    char command[200];
    unsigned n = (unsigned)rng_below(r, 3) + 1;
    const char *hand = hands[rng_below(r, ARRAY_LEN(hands))];
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    size_t at = (size_t)snprintf(command, sizeof(command), hand, n, n);
#pragma GCC diagnostic pop
    snprintf(command + at, sizeof(command) - at, " 2>/dev/null");
    int impossible_just_now = system(command);
    (void)impossible_just_now;
    if (getenv("LAB_VERBOSE"))
        print_message("  %s\n", command);
}

/* A change of ours; most links are there only sometimes. */
static void our_hand(struct lab *l, struct rng *r)
{
    char name[IFNAME_BYTES], prefix[32];
    unsigned n = (unsigned)rng_below(r, 3) + 1;
    snprintf(name, sizeof(name), "s%u", n);
    snprintf(prefix, sizeof(prefix), "10.7.%u.1/24", n);
    struct kop op = bridge_op(name, (uint8_t)n);
    unsigned what = (unsigned)rng_below(r, 6);
    struct netif *link = op.link;
    if (what == 1) {
        op.type = KOP_LINK_DELETE;
    } else if (what == 2) {
        op.type = KOP_LINK_SET;
        netif_set_uint(op.link, NA_MTU, 1300 + rng_below(r, 3));
    } else if (what == 3) {
        op.type = KOP_LINK_SET;
        netif_set_uint(op.link, NA_UP, 0);
    } else if (what >= 4) {
        op = addr_op(what == 4 ? KOP_ADDR_ADD : KOP_ADDR_DELETE, name, prefix);
    }
    struct kop_result result;
    struct err e = {0};
    assert_int_equal(l->k->ops->apply(l->k, &op, 1, &result, &e), 0);
    if (getenv("LAB_VERBOSE"))
        print_message("  ours: %u of %s: %d\n", what, name, result.errno_);
    free(link);
}

/* What a kernel that is asked afresh says. */
static void truth(struct netstate *ret)
{
    struct kernel *fresh;
    struct err e = {0};
    assert_int_equal(kernel_nl_open(&fresh, &e), 0);
    assert_int_equal(fresh->ops->dump(fresh, false, ret, &e), 0);
    fresh->ops->close(fresh);
}

enum answer { NO, YES, EITHER };

/* Whether anything moved but what is watched. Of a link that is down the kernel does not tell all.
 */
static enum answer others_differ(
    const struct netstate *before, const struct netstate *after, const struct watched *w)
{
    struct netstate a, b;
    kernel_select(before, w->names, w->n, true, &a);
    kernel_select(after, w->names, w->n, true, &b);
    bool differ = !netstate_equal(&a, &b);
    for (size_t i = 0; i < b.links.n; i++) {
        const struct netif *was = netstate_link(&a, b.links.v[i].name);
        if (was != NULL && netif_uint(was, NA_UP) == 0 && netif_uint(&b.links.v[i], NA_UP) == 0 &&
            was->index == b.links.v[i].index)
            b.links.v[i] = *was;
    }
    bool surely = !netstate_equal(&a, &b);
    netstate_done(&a);
    netstate_done(&b);
    return surely ? YES : differ ? EITHER : NO;
}

/* Some of it the kernel announces a moment later: it is looked at until both say the same. Returns
 * whether it took a change of others for one that is none: announced after the round that it is of.
 */
static bool look_and_compare(
    struct lab *l, const struct watched *w, const struct netstate *before, struct netstate *ret)
{
    bool more = false;
    for (int i = 0; i < TRIES; i++) {
        struct netstate seen, wanted;
        netstate_done(ret);
        truth(ret); /* before the look, which then leaves nothing of it to the next one */
        more |= look_at(l, w, &seen);
        kernel_select(ret, w->names, w->n, false, &wanted);
        enum answer differ = others_differ(before, ret, w);
        bool agree = netstate_equal(&seen, &wanted) && (more || differ != YES);
        if (i == TRIES - 1 && !agree) {
            print_rows("look", &seen);
            print_rows("dump", &wanted);
            fail_msg("others moved: %d, the look says %d", differ, more);
        }
        netstate_done(&seen);
        netstate_done(&wanted);
        if (agree)
            return more && differ == NO;
        usleep(20000);
    }
    return false;
}

static void a_look_says_what_a_dump_says(void **state)
{
    struct lab *l = *state;
    uint64_t seed = getenv("KAR_SEED") ? strtoull(getenv("KAR_SEED"), NULL, 0) : 20;
    int rounds = getenv("KAR_ROUNDS") ? (int)strtol(getenv("KAR_ROUNDS"), NULL, 10) : 150;
    struct rng r;
    struct netstate before = {0}, after = {0};
    struct watched w;
    int late = 0;
    rng_seed(&r, seed);
    print_message(
        "seed %llu (KAR_SEED), %d rounds (KAR_ROUNDS)\n", (unsigned long long)seed, rounds);
    look(l);
    truth(&before);
    for (int i = 0; i < rounds; i++) {
        watch_some(&r, &w);
        if (rng_below(&r, 3) == 0)
            our_hand(l, &r);
        else
            somebody_s_hand(&r);
        late += look_and_compare(l, &w, &before, &after);
        netstate_done(&before);
        before = after;
        after = (struct netstate){0};
        if (rng_below(&r, 10) == 0)
            expect_cache_true(l);
    }
    netstate_done(&before);
    expect_cache_true(l);
    print_message("%d looks heard late that others had moved\n", late);
    if (late > 1 + rounds / LATE_PART)
        fail_msg("%d of %d looks say that others moved, which did not", late, rounds);
}

/* --- events ----------------------------------------------------------------------------------- */

static void lan_and_wan(struct lab *l)
{
    done(l, bridge_op("lan", 1));
    done(l, bridge_op("wan", 2));
    settle(l);
    look(l);
}

/* Who looks has seen it, and it is news all the same, unless it was ours. */
static void a_look_swallows_no_event(void **state)
{
    struct lab *l = *state;
    const struct watched lan = {{"lan"}, 1};
    struct netstate s;
    lan_and_wan(l);
    assert_false(look_at(l, &lan, &s));
    netstate_done(&s);
    assert_int_equal(l->k->ops->events(l->k), 0);

    sh("ip link set lan mtu 1400");
    assert_false(look_at(l, &lan, &s));
    assert_int_equal(netif_uint(&s.links.v[0], NA_MTU), 1400);
    expect_rows(look(l), &lan, &s);
    netstate_done(&s);
    sh("ip link set lan mtu 1401");
    assert_false(look_at(l, &lan, &s));
    netstate_done(&s);
    assert_int_equal(l->k->ops->events(l->k), 1U << KERNEL_CHANGED);

    sh("ip link set wan mtu 1400");
    assert_true(look_at(l, &lan, &s));
    netstate_done(&s);
    assert_int_equal(l->k->ops->events(l->k), 1U << KERNEL_CHANGED);
    assert_false(look_at(l, &lan, &s)); /* it was said */
    netstate_done(&s);

    struct kop op = link_op(KOP_LINK_SET, "lan", LINK_BRIDGE, 1);
    netif_set_uint(op.link, NA_MTU, 1402);
    done(l, op);
    assert_false(look_at(l, &lan, &s));
    assert_int_equal(netif_uint(&s.links.v[0], NA_MTU), 1402);
    netstate_done(&s);
    assert_int_equal(l->k->ops->events(l->k), 0);
}

/* What happens elsewhere between a change of ours and the look after it is said, too. */
static void what_happens_beside_our_change_is_more(void **state)
{
    struct lab *l = *state;
    const struct watched lan = {{"lan"}, 1};
    struct netstate s;
    lan_and_wan(l);
    sh("ip link set wan mtu 1400");
    done(l, addr_op(KOP_ADDR_ADD, "lan", "10.1.0.1/24"));
    assert_true(look_at(l, &lan, &s));
    assert_int_equal(s.addrs.n, 1);
    netstate_done(&s);
    assert_int_equal(l->k->ops->events(l->k), 1U << KERNEL_CHANGED);
}

/* A bridge gets its carrier with its first port, which the kernel announces a moment later. */
static void a_look_after_our_change_leaves_no_event(void **state)
{
    struct lab *l = *state;
    const struct watched both = {{"lan", "x1"}, 2};
    struct netstate s;
    lan_and_wan(l);
    sh("ip link add x1 type vxlan id 1 dstport 4789 && ip link set x1 addrgenmode none");
    sh("ip link set lan addrgenmode none && ip link set x1 master lan && ip link del wan");
    sh("ip address flush dev lan");
    settle(l);
    look(l);
    done(l, addr_op(KOP_ADDR_ADD, "lan", "10.1.0.1/24"));
    sh("ip link set x1 up");
    assert_false(look_at(l, &both, &s));
    assert_true(netstate_link(&s, "lan")->carrier);
    netstate_done(&s);
    assert_int_equal(l->k->ops->events(l->k), 0);
}

/* --- what it costs ---------------------------------------------------------------------------- */

static int64_t now_us(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

/* TAPs, a thousand a bridge, as ports of virtual machines are. */
static void make_many(struct lab *l, char names[][IFNAME_BYTES])
{
    struct kop *ops = mem_alloc(LINKS * sizeof(*ops));
    struct kop_result *results = mem_alloc(LINKS * sizeof(*results));
    struct err e = {0};
    for (int i = 0; i < LINKS; i++) {
        char bridge[IFNAME_BYTES];
        snprintf(bridge, sizeof(bridge), "br%d", i / 1000);
        snprintf(names[i], IFNAME_BYTES, i % 1000 == 0 ? "br%d" : "tap%d", i % 1000 ? i : i / 1000);
        ops[i] = i % 1000 == 0 ? bridge_op(names[i], 1)
                               : link_op(KOP_LINK_CREATE, names[i], LINK_TAP, 2);
        ops[i].link->owner.b[2] = (uint8_t)(i >> 8);
        ops[i].link->owner.b[3] = (uint8_t)i;
        netif_set_uint(ops[i].link, NA_ADDRGENMODE, 1);
        netif_set_uint(ops[i].link, NA_UP, 1);
        if (i % 1000 != 0)
            netif_set_name(ops[i].link, NA_MASTER, bridge);
    }
    assert_int_equal(l->k->ops->apply(l->k, ops, LINKS, results, &e), 0);
    for (int i = 0; i < LINKS; i++) {
        if (results[i].code != 0)
            fail_msg("%s: %s", names[i], results[i].text);
        free(ops[i].link);
    }
    free(ops);
    free(results);
}

enum way { LOOK, DUMP, LIST, WAYS }; /* LIST: a dump with counters, which lists every link */
enum change { MTU, LEAVE, JOIN, CREATE, DELETE, CHANGES };

/* What happens to a port all the time. */
static void change_a_port(struct lab *l, enum change change, const char *port, enum way way)
{
    struct kop op = link_op(KOP_LINK_SET, port, LINK_TAP, 2);
    if (change == MTU)
        netif_set_uint(op.link, NA_MTU, 1400 + (uint64_t)way);
    if (change == LEAVE)
        netif_set_name(op.link, NA_MASTER, "");
    if (change == JOIN || change == CREATE)
        netif_set_name(op.link, NA_MASTER, "br0");
    if (change == CREATE || change == DELETE)
        snprintf(op.link->name, sizeof(op.link->name), "fresh");
    if (change == CREATE)
        netif_set_uint(op.link, NA_UP, 1);
    op.type = change == CREATE ? KOP_LINK_CREATE : change == DELETE ? KOP_LINK_DELETE : op.type;
    done(l, op);
}

static int64_t time_after(
    struct lab *l, const struct watched *w, enum change change, const char *port, enum way way)
{
    struct netstate s;
    struct err e = {0};
    change_a_port(l, change, port, way);
    int64_t from = now_us();
    if (way == LOOK)
        look_at(l, w, &s);
    else
        assert_int_equal(l->k->ops->dump(l->k, way == LIST, &s, &e), 0);
    int64_t took = now_us() - from;
    const struct netif *have = netstate_link(&s, port);
    assert_int_equal(s.links.n, (way == LOOK ? LOOKED_AT : LINKS + 1) + (change == CREATE));
    assert_true(change != MTU || netif_uint(have, NA_MTU) == 1400 + (uint64_t)way);
    assert_string_equal(netif_name(have, NA_MASTER), change == LEAVE ? "" : "br0");
    netstate_done(&s);
    return took;
}

/* Of the changes the one after which it takes longest, each at its best. One port is down, as that
 * of a machine that is off. */
static void a_look_is_cheap_among_thousands(void **state)
{
    struct lab *l = *state;
    static char names[LINKS][IFNAME_BYTES];
    struct watched w = {.n = LOOKED_AT + 1};
    int64_t longest[WAYS] = {0};
    if (!kernel_has(l, KF_TAP, "the cost of a look among thousands of TAPs"))
        return;
    make_many(l, names);
    for (int i = 0; i < LOOKED_AT; i++)
        w.names[i] = names[i * (LINKS / LOOKED_AT) + 1];
    w.names[LOOKED_AT] = "fresh";
    sh("ip link set tap777 down");
    settle(l);
    look(l);
    for (enum way way = LOOK; way < WAYS; way++) {
        int64_t best[CHANGES];
        for (int i = 0; i < TIMES; i++)
            for (enum change c = MTU; c < CHANGES; c++) {
                int64_t took = time_after(l, &w, c, w.names[i], way);
                best[c] = i == 0 || took < best[c] ? took : best[c];
            }
        for (enum change c = MTU; c < CHANGES; c++)
            longest[way] = best[c] > longest[way] ? best[c] : longest[way];
    }
    print_message("after a change of one of %d links: a look at %d %.2f ms, a dump %.2f ms, a dump "
                  "that lists all %.2f ms\n",
        LINKS, LOOKED_AT, (double)longest[LOOK] / 1000, (double)longest[DUMP] / 1000,
        (double)longest[LIST] / 1000);
}

int main(int argc, char **argv)
{
    lab_begin(argv);
    if (argc > 1 && strcmp(argv[1], "among_thousands") != 0)
        cmocka_set_test_filter(argv[1]);
    else if (tested_on_host(KF_BRIDGE)) /* with VLANs, which it may lack */
        cmocka_set_test_filter("a_look_says_what_a_dump_says");
#define IN_LAB(test) cmocka_unit_test_setup_teardown(test, lab_setup, lab_teardown)
    const struct CMUnitTest among_thousands[] = {IN_LAB(a_look_is_cheap_among_thousands)};
    const struct CMUnitTest tests[] = {
        IN_LAB(a_look_says_what_a_dump_says),
        IN_LAB(a_look_swallows_no_event),
        IN_LAB(what_happens_beside_our_change_is_more),
        IN_LAB(a_look_after_our_change_leaves_no_event),
    };
    /* Others on this machine would wait for the kernel meanwhile: only when it is asked for. */
    if (argc > 1 && strcmp(argv[1], "among_thousands") == 0)
        return cmocka_run_group_tests(among_thousands, NULL, NULL);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
