/* The verdicts for random rulesets of nftables and of both variants of iptables, compared with real
 * UDP packets over the loopback interface. KAR_SEED selects other rulesets.
 *
 * test: netns 10s 50%
 */
#include "kernel_lab.h"

#include <netdb.h>
#include <poll.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/mem.h"
#include "netcfg/foreign/read.h"
#include "netcfg/foreign/remedy.h"

enum { RULESETS = 60, CHAINS = 3, RULES = 3, ADDRESSES = 3, PORTS = 3, FIRST_PORT = 1000 };
enum { ARRIVES_MS = 5000 };

/* '@' stands for an address, '#' for a port, '^' for the next chain and '%' for "ip" or "ip6". */
static const char *const nft_matches[] = {"udp dport #", "udp dport != #", "udp dport < #",
    "udp dport > #", "udp dport >= #", "udp dport <= #", "udp dport != 900-#", "udp dport { 5, # }",
    "udp dport != { 5-9, #-65535 }", "udp dport { 0-# , 2000 }", "% daddr @", "% daddr != { @, @ }",
    "% daddr . udp dport { @ . #, @ . 7 }", "% daddr . udp dport { @ . 900-# }", "udp sport 67",
    "iif lo", "iifname \"l*\"", "iifname != { lo, x }", "ct state new",
    "ct state { established, related }", "ct state untracked", "ct status dnat",
    "ct direction original", "meta mark 1", "meta mark & 2 == 0", "fib daddr type local",
    "meta l4proto udp", "counter", "numgen inc mod 2 0", NULL};
static const char *const nft_verdicts[] = {"accept", "drop", "drop", "reject", "return", "jump ^",
    "goto ^", "meta mark set 1", "meta mark set meta mark | 2",
    "udp dport vmap { # : jump ^, 7 : drop }", "ct state vmap { new : drop, invalid : accept }",
    NULL};
static const char *const xt_matches[] = {"-m udp --dport #", "-m udp ! --dport 900:#",
    "-m udp --sport 67", "-m multiport --dports 5,#:2000", "-m multiport ! --ports 5,#",
    "-m conntrack --ctstate NEW", "-m conntrack ! --ctstate UNTRACKED",
    "-m conntrack --ctstate DNAT,ESTABLISHED", "-m state --state NEW", "-m state --state UNTRACKED",
    "-m addrtype --dst-type LOCAL", "-m addrtype ! --dst-type MULTICAST", "-m mark --mark 1",
    "-m mark ! --mark 2/2", "-m physdev --physdev-is-bridged", "-m comment --comment x",
    "-m statistic --mode nth --every 2 --packet 0", NULL};
static const char *const xt_heads[] = {"", "", "-d @", "! -d @", "-i l+", "! -i lo", "-i l", NULL};
static const char *const xt_verdicts[] = {"-j ACCEPT", "-j DROP", "-j DROP", "-j REJECT",
    "-j RETURN", "-j ^", "-g ^", "", "-j MARK --set-mark 1", "-j MARK --or-mark 2", NULL};

struct script {
    struct buf text;
    uint8_t family;
    int chain;
};

static unsigned seed = 1;

static const char *address(uint8_t family, int i)
{
    static const char *const all[][ADDRESSES] = {
        {"127.0.0.1", "127.0.0.2", "127.0.1.0"}, {"fd00::1", "fd00::2", "fd00:1::"}};
    return all[family == 6][i];
}

static void add(struct script *s, const char *pattern)
{
    for (; *pattern; pattern++) {
        if (*pattern == '@')
            buf_add_str(&s->text, address(s->family, rand_r(&seed) % ADDRESSES));
        else if (*pattern == '#')
            buf_printf(&s->text, "%d", FIRST_PORT + rand_r(&seed) % PORTS);
        else if (*pattern == '^')
            buf_printf(&s->text, "c%d", s->chain + 1);
        else if (*pattern == '%')
            buf_add_str(&s->text, s->family == 4 ? "ip" : "ip6");
        else
            buf_add_byte(&s->text, (uint8_t)*pattern);
    }
}

static void add_any(struct script *s, const char *const *patterns)
{
    int n = 1;
    while (patterns[n])
        n++;
    add(s, " ");
    add(s, patterns[rand_r(&seed) % n]);
}

/* On the loopback interface, a packet is tracked at the output hook already. */
static void write_nft(struct script *s)
{
    add(s,
        "flush ruleset\ntable inet t { chain c1 {}; chain c2 {}; chain c3 {}; }\n"
        "table inet t { chain o { type filter hook output priority raw; udp dport 1000 notrack; }\n"
        "chain p { type filter hook prerouting priority raw; udp dport 1000 notrack; }; }\n");
    buf_printf(&s->text, "add chain inet t c0 { type filter hook input priority 0; policy %s; }\n",
        rand_r(&seed) % 2 ? "drop" : "accept");
    for (int i = 0; i < CHAINS * RULES; i++) {
        buf_printf(&s->text, "add rule inet t c%d", s->chain = i / RULES);
        add_any(s, nft_matches);
        add_any(s, nft_verdicts);
        add(s, "\n");
    }
}

static void write_iptables(struct script *s)
{
    add(s, "*raw\n-A OUTPUT -p udp --dport 1000 -j CT --notrack\n"
           "-A PREROUTING -p udp --dport 1000 -j CT --notrack\nCOMMIT\n");
    buf_printf(&s->text, "*filter\n:INPUT %s [0:0]\n-N c0\n-N c1\n-N c2\n-N c3\n-A INPUT -j c0\n",
        rand_r(&seed) % 2 ? "DROP" : "ACCEPT");
    for (int i = 0; i < CHAINS * RULES; i++) {
        buf_printf(&s->text, "-A c%d -p udp", s->chain = i / RULES);
        add_any(s, xt_heads);
        add_any(s, xt_matches);
        add_any(s, xt_verdicts);
        add(s, "\n");
    }
    add(s, "COMMIT\n");
}

static void load(const char *program, struct script *s)
{
    FILE *f = popen(program, "w"); /* NOLINT(cert-env33-c) */
    assert_non_null(f);
    fputs(buf_cstr(&s->text), f);
    if (pclose(f) != 0)
        fail_msg("%s refuses:\n%s", program, buf_cstr(&s->text));
}

static bool arrives(const char *to, int port, int wait_ms)
{
    struct addrinfo *a;
    assert_int_equal(getaddrinfo(to, what("%d", port), &(struct addrinfo){AI_NUMERICHOST}, &a), 0);
    int server = socket(a->ai_family, SOCK_DGRAM, 0), client = socket(a->ai_family, SOCK_DGRAM, 0);
    assert_int_equal(bind(server, a->ai_addr, a->ai_addrlen), 0);
    assert_int_equal(sendto(client, "x", 1, 0, a->ai_addr, a->ai_addrlen), 1);
    bool has_arrived = poll(&(struct pollfd){server, POLLIN}, 1, wait_ms) == 1;
    close(client);
    close(server);
    freeaddrinfo(a);
    return has_arrived;
}

static struct foreign_rules *read_rules(struct lab *l, uint64_t known)
{
    struct foreign_rules *r;
    assert_int_equal(foreign_rules_read(l->k, known, &r, NULL), 0);
    return r;
}

static enum truth passes(
    struct lab *l, const struct foreign_rules *r, const char *to, int port, struct fix *ret_remedy)
{
    struct crossing c = {CROSS_TO_HOST, &l->s, {"lo"}, .protocol = IPPROTO_UDP,
        .dst.port = (uint16_t)port, .is_tunnel = true};
    struct objections found = {0};
    assert_int_equal(ip_parse(to, &c.dst.ip), 0);
    c.family = c.dst.ip.family;
    crossing_check(r, &c, &found);
    enum truth t = !found.n                               ? TRUTH_YES
                   : objections_worst(&found)->is_certain ? TRUTH_NO
                                                          : TRUTH_MAYBE;
    objections_remedy(&found, ret_remedy);
    free(found.v);
    return t;
}

static void compare_packets(
    struct lab *l, const struct foreign_rules *r, struct script *s, unsigned *counts)
{
    for (int i = 0; i < ADDRESSES * PORTS; i++) {
        const char *to = address(s->family, i / PORTS);
        int port = FIRST_PORT + i % PORTS;
        enum truth t = passes(l, r, to, port, &(struct fix){.advice_n = 0});
        counts[t]++;
        if (t != TRUTH_MAYBE &&
            arrives(to, port, t == TRUTH_YES ? ARRIVES_MS : 0) != (t == TRUTH_YES))
            fail_msg("wrong verdict %d for %s port %d:\n%s", t, to, port, buf_cstr(&s->text));
    }
}

static void compare(
    struct lab *l, const char *program4, const char *program6, void (*write)(struct script *s))
{
    unsigned counts[TRUTH_YES + 1] = {0};
    uint64_t known = 0;
    for (int i = 0; i < ADDRESSES; i++)
        sh("ip address add %s dev lo nodad", address(6, i));
    look(l);
    for (int i = 0; i < RULESETS; i++) {
        struct script s = {.family = i % 2 ? 6 : 4};
        write(&s);
        load(i % 2 ? program6 : program4, &s);
        struct foreign_rules *r = read_rules(l, known);
        assert_non_null(r);
        compare_packets(l, r, &s, counts);
        assert_null(read_rules(l, known = r->digest)); /* packets are no change */
        foreign_rules_free(r);
        buf_done(&s.text);
    }
    assert_true(
        counts[TRUTH_NO] > 2 * counts[TRUTH_MAYBE] && counts[TRUTH_YES] > 2 * counts[TRUTH_MAYBE]);
}

static void nftables_agrees(void **state)
{
    compare(*state, "nft -f -", "nft -f -", write_nft);
}

static void iptables_nft_agrees(void **state)
{
    compare(*state, "iptables-nft-restore", "ip6tables-nft-restore", write_iptables);
}

static void iptables_legacy_agrees(void **state)
{
    compare(*state, "iptables-legacy-restore", "ip6tables-legacy-restore", write_iptables);
}

static enum truth passes_now(struct lab *l, struct fix *ret_remedy)
{
    struct foreign_rules *r = read_rules(l, 0);
    enum truth t = passes(l, r, "127.0.0.1", FIRST_PORT, ret_remedy);
    foreign_rules_free(r);
    return t;
}

static void one_remedy_opens_every_firewall(void **state)
{
    struct fix remedy;
    sh("nft 'table inet t { chain c { type filter hook prerouting priority 0; drop; }; }'");
    sh("iptables-nft -t mangle -P INPUT DROP && iptables-legacy -A INPUT -j REJECT");
    assert_int_equal(passes_now(*state, &remedy), TRUTH_NO);
    sh("%s", remedy.text);
    assert_int_equal(passes_now(*state, &remedy), TRUTH_YES);
    assert_true(arrives("127.0.0.1", FIRST_PORT, ARRIVES_MS));
}

static void a_remedy_for_a_policy_bypasses_no_rule(void **state)
{
    struct fix remedy;
    sh("nft 'table inet t { chain c { type filter hook input priority 0; policy drop; "
       "ip daddr 127.0.0.2 drop; }; }'");
    sh("iptables-legacy -P INPUT DROP && iptables-legacy -A INPUT -d 127.0.0.3 -j DROP");
    sh("iptables-nft -P INPUT DROP && iptables-nft -A INPUT -j RETURN"); /* skips a last rule */
    assert_int_equal(passes_now(*state, &remedy), TRUTH_NO);
    sh("%s", remedy.text);
    assert_true(arrives("127.0.0.1", FIRST_PORT, ARRIVES_MS));
    assert_false(arrives("127.0.0.2", FIRST_PORT, 0));
    assert_false(arrives("127.0.0.3", FIRST_PORT, 0));
}

static void no_remedy_precedes_the_filters_of_libvirts_guests(void **state)
{
    struct lab *l = *state;
    struct objections found = {0};
    struct fix remedy;
    sh("for rule in '-N libvirt-in' '-A FORWARD -j libvirt-in' '-A FORWARD -j REJECT'; do "
       "iptables-legacy $rule; done");
    struct foreign_rules *r = read_rules(l, 0);
    crossing_check(r,
        &(struct crossing){CROSS_ROUTED, &l->s, {"guests", .is_gateway = true}, {"eth0"},
            .family = 4, .protocol = IPPROTO_TCP},
        &found);
    assert_int_equal(found.n, 1);
    assert_false(objections_remedy(&found, &remedy));
    free(found.v);
    foreign_rules_free(r);
}

static void the_remedy_for_proxmox_is_a_host_rule(void **state)
{
    struct fix remedy;
    sh("for rule in '-N PVEFW-INPUT' '-N PVEFW-HOST-IN' '-A INPUT -j PVEFW-INPUT' "
       "'-A PVEFW-INPUT -j PVEFW-HOST-IN' '-A PVEFW-HOST-IN -j DROP'; do iptables-legacy $rule; "
       "done");
    assert_int_equal(passes_now(*state, &remedy), TRUTH_NO);
    assert_string_equal(
        remedy.text, what("pvesh create /nodes/$(hostname -s)/firewall/rules --enable "
                          "1 --action ACCEPT --type in --proto udp --dport %d",
                         FIRST_PORT));
    sh("iptables-legacy -I PVEFW-HOST-IN -p udp --dport %d -j RETURN", FIRST_PORT); /* its result */
    assert_int_equal(passes_now(*state, &remedy), TRUTH_YES);
}

static void a_large_set_is_opaque_and_a_dormant_table_ignored(void **state)
{
    struct fix remedy;
    sh("nft \"table ip t { chain c { type filter hook input priority 0; udp dport { $(seq -s, 2000 "
       "%d) } drop; }; }\"",
        2000 + FOREIGN_SET_MAX);
    assert_int_equal(passes_now(*state, &remedy), TRUTH_MAYBE);
    sh("nft 'add table ip t { flags dormant; }'");
    assert_int_equal(passes_now(*state, &remedy), TRUTH_YES);
}

int main(int argc, char **argv)
{
    (void)argc;
    lab_begin(argv);
    if (getenv("KAR_SEED"))
        seed = (unsigned)strtoul(getenv("KAR_SEED"), NULL, 10);
    setenv("XTABLES_LOCKFILE", "/dev/null", 1); /* the host's own is not for a test */
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(nftables_agrees, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(iptables_nft_agrees, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(iptables_legacy_agrees, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(one_remedy_opens_every_firewall, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(
            a_remedy_for_a_policy_bypasses_no_rule, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(
            no_remedy_precedes_the_filters_of_libvirts_guests, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(
            the_remedy_for_proxmox_is_a_host_rule, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(
            a_large_set_is_opaque_and_a_dormant_table_ignored, lab_setup, lab_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
