/* host_firewall_test.c: the verdict on the counters before and after the host's firewall. A real
 * kernel cannot be made to put packets and changes of rules between two particular reads. */
#include <netinet/in.h>

#include <linux/netfilter.h>

#include "agent/state.h"
#include "agent_cluster.h"
#include "netcfg/foreign/crossing.h"
#include "netcfg/kernel/bridge_firewall.h"

static uint64_t counters[BRIDGED_GAUGES][2], digest;
static enum truth filter_drops;
static bool has_blocklist;

/* A chain whose one rule has a match that kar cannot evaluate. */
static void add_chain(struct foreign_rules *r, const char *table, struct foreign_hook hook,
    enum foreign_action action)
{
    struct foreign_chain *chain = foreign_chain_of(
        foreign_table_add(r, NFPROTO_INET, table), "base");
    struct foreign_rule rule = {0};
    VEC_PUSH(&rule, ((struct foreign_expr){OP_OPAQUE}));
    VEC_PUSH(&rule, foreign_act(action));
    foreign_rule_add(r, chain, &rule);
    hook.chain = chain;
    foreign_hook_add(r, &hook);
}

/* Table `vpn` is like wg-quick's rule against spoofing, and drops nothing that is counted. */
static int read_rules(struct kernel *k, uint64_t known, struct foreign_rules **ret, struct err *e)
{
    (void)k, (void)e;
    if (known == digest)
        return 0;
    struct foreign_rules *r = *ret = MEM_NEW(struct foreign_rules);
    add_chain(r, "vpn", (struct foreign_hook){.number = NF_INET_PRE_ROUTING}, ACT_DROP);
    if (has_blocklist)
        add_chain(r, "bans", (struct foreign_hook){.number = NF_INET_FORWARD}, ACT_DROP);
    add_chain(r, "filter",
        (struct foreign_hook){.number = NF_INET_FORWARD, .drops = filter_drops != TRUTH_NO},
        filter_drops == TRUTH_YES ? ACT_DROP : ACT_ACCEPT);
    r->sees_bridged[0] = true;
    r->digest = digest;
    return 0;
}

static void change_rules(enum truth drops)
{
    filter_drops = drops;
    digest++;
}

static int read_counters(struct kernel *k, bool count, struct bridge_firewall *ret, struct err *e)
{
    (void)k, (void)e;
    *ret = (struct bridge_firewall){.filters = {true, true}, .counting = count};
    for (enum bridged_gauge g = 0; g < BRIDGED_GAUGES; g++)
        for (int i = 0; i < 2; i++)
            VEC_PUSH(&ret->counts, ((struct bridged_count){"lan", 4, g, i, counters[g][i]}));
    return 0;
}

static void count(uint64_t before, uint64_t after)
{
    counters[BRIDGED_OTHER][0] += before;
    counters[BRIDGED_OTHER][1] += after;
    pass(1000);
}

/* For the next measurement. */
static void add_syn(uint64_t before, uint64_t after)
{
    counters[BRIDGED_SYN][0] += before;
    counters[BRIDGED_SYN][1] += after;
}

static const struct value *shown(void)
{
    return does(0, "object.show", "{'kind':'switch','name':'lan'}");
}

static void expect_state(const char *state)
{
    pass(5000);
    expect_text(shown(), "status/n1/state", state);
}

static void expect_fix(void)
{
    expect_text(shown(), "status/n1/reason/fix",
        "nft add rule inet filter base 'iifname \"lan\" oifname \"lan\" accept' # to outlast a "
        "reboot, also write each rule into the definition of table inet filter");
}

static void create_switch(void)
{
    does(0, "change.apply", "{'yes':true,'docs':[{'kind':'switch','name':'lan','nodes':'n1'}]}");
}

static int open_switch(void **state)
{
    static struct kernel_ops ops;
    int r = open_cluster(state);
    struct kernel *kernel = c.node[0].t.agent->kernel;
    create_switch();
    ops = *kernel->ops;
    ops.firewall = read_counters;
    ops.foreign_rules = read_rules;
    kernel->ops = &ops;
    memset(counters, 0, sizeof(counters));
    has_blocklist = false;
    change_rules(TRUTH_NO);
    count(0, 0);
    count(0, 0);
    return r;
}

static void test_packets_between_the_two_reads_are_no_drops(void **state)
{
    (void)state;
    count(0, 3); /* the first counter has no entry yet */
    count(3, 0);
    expect_state("active");
    count(0, 10);
    count(10, 5);
    count(5, 0);
    expect_state("active");
    count(5, 0);
    expect_state("no-connectivity");
}

static void test_drops_just_before_a_repair_do_not_count_against_the_new_rules(void **state)
{
    (void)state;
    has_blocklist = true;
    for (enum truth drops = TRUTH_MAYBE; drops <= TRUTH_YES; drops++) {
        change_rules(drops);
        count(0, 0);
        count(5, 0);
        expect_state("no-connectivity");
        expect_fix();
        change_rules(TRUTH_NO);
        count(5, 0);
        expect_text(shown(), "status/n1/state", "active");
        expect_state("active");
    }
}

static void test_a_repair_before_the_first_measurement_raises_no_fault(void **state)
{
    (void)state;
    change_rules(TRUTH_YES);
    count(0, 0);
    change_rules(TRUTH_NO);
    count(9, 4);
    for (int i = 0; i < 5; i++) {
        count(0, 0);
        expect_text(shown(), "status/n1/state", "active");
    }
}

static void test_the_first_drops_count_and_outlast_other_changes_of_the_rules(void **state)
{
    (void)state;
    for (enum truth drops = TRUTH_MAYBE; drops <= TRUTH_YES; drops++) {
        change_rules(drops);
        count(5, 0);
        expect_state("no-connectivity");
        change_rules(drops);
        expect_state("no-connectivity");
        change_rules(TRUTH_NO); /* the middle of a reload */
        count(0, 0);
        change_rules(drops);
        expect_state("no-connectivity");
        add_syn(1, 1);
        expect_state("active");
    }
}

static void test_a_change_of_the_rules_clears_drops_that_none_explains(void **state)
{
    (void)state;
    count(5, 0);
    expect_state("no-connectivity");
    change_rules(TRUTH_NO);
    count(5, 0);
    expect_state("active");
}

static void test_silence_clears_only_drops_that_no_rule_certainly_explains(void **state)
{
    (void)state;
    change_rules(TRUTH_MAYBE);
    count(5, 0);
    expect_state("no-connectivity");
    pass(130000);
    expect_state("active");
    change_rules(TRUTH_YES);
    count(5, 0);
    pass(130000);
    expect_state("no-connectivity");
    counters[BRIDGED_OTHER][0] = 0; /* the counter expires */
    expect_state("no-connectivity");
    change_rules(TRUTH_NO); /* the middle of a reload */
    count(0, 0);
    change_rules(TRUTH_YES);
    expect_state("no-connectivity");
    change_rules(TRUTH_NO);
    expect_state("active");
}

static void test_a_new_switch_does_not_inherit_the_drops_of_its_name(void **state)
{
    (void)state;
    change_rules(TRUTH_MAYBE);
    for (time_ms pause = 0; pause <= 5000; pause += 5000) {
        count(5, 0);
        expect_state("no-connectivity");
        does(0, "change.apply",
            "{'yes':true,'docs':[{'op':'delete','kind':'switch','name':'lan'}]}");
        pass(pause);
        create_switch();
        expect_state("active");
    }
}

static void test_drops_count_while_the_rules_keep_changing(void **state)
{
    (void)state;
    for (int i = 0; i < 8; i++) {
        change_rules(TRUTH_MAYBE);
        count(5, 0);
    }
    expect_text(shown(), "status/n1/state", "no-connectivity");
    expect_fix();
}

static void test_a_busy_connection_does_not_hide_dropped_syns(void **state)
{
    (void)state;
    add_syn(1, 1); /* under the old rules */
    change_rules(TRUTH_MAYBE);
    count(100000, 100500);
    for (int i = 0; i < 5; i++) {
        add_syn(1, 0);
        count(100000, 100000);
    }
    expect_text(shown(), "status/n1/state", "no-connectivity");
    change_rules(TRUTH_MAYBE);
    count(100000, 100000);
    expect_state("no-connectivity");
    add_syn(1, 1);
    expect_state("active");
}

static void test_other_drops_of_a_policy_with_exceptions_need_silence(void **state)
{
    (void)state;
    change_rules(TRUTH_MAYBE);
    count(0, 0);
    for (int i = 0; i < 5; i++)
        count(100, 95);
    expect_state("active");
}

static void test_a_syn_that_passed_during_a_reload_hides_no_later_drops(void **state)
{
    (void)state;
    for (enum truth drops = TRUTH_MAYBE; drops <= TRUTH_YES; drops++) {
        change_rules(drops);
        count(0, 0);
        add_syn(1, 1);
        pass(drops == TRUTH_YES ? 1000 : 130000);
        for (int i = 0; i < 5; i++) {
            add_syn(1, 0);
            count(100, 100);
        }
        expect_state("no-connectivity");
    }
}

static void test_another_change_of_the_rules_does_not_discredit_an_allowlist(void **state)
{
    (void)state;
    change_rules(TRUTH_MAYBE);
    count(0, 0);
    add_syn(1, 1);
    count(100, 100);
    change_rules(TRUTH_MAYBE);
    for (int i = 0; i < 5; i++) {
        add_syn(1, 0);
        count(100, 100);
    }
    expect_state("active");
}

static void test_drops_in_prerouting_need_a_rule_that_certainly_explains_them(void **state)
{
    (void)state;
    change_rules(TRUTH_MAYBE);
    count(0, 0);
    counters[BRIDGED_PREROUTING][0] += 5;
    expect_state("active");
}

static void test_rare_drops_in_prerouting_do_not_add_up(void **state)
{
    (void)state;
    change_rules(TRUTH_YES);
    count(0, 0);
    for (int i = 0; i < 3; i++) {
        counters[BRIDGED_PREROUTING][0]++;
        expect_state("active");
        pass(130000);
    }
    counters[BRIDGED_PREROUTING][0] += 3;
    expect_state("no-connectivity");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, open_switch, close_all)
    const struct CMUnitTest tests[] = {
        TEST(test_packets_between_the_two_reads_are_no_drops),
        TEST(test_drops_just_before_a_repair_do_not_count_against_the_new_rules),
        TEST(test_a_repair_before_the_first_measurement_raises_no_fault),
        TEST(test_the_first_drops_count_and_outlast_other_changes_of_the_rules),
        TEST(test_a_change_of_the_rules_clears_drops_that_none_explains),
        TEST(test_silence_clears_only_drops_that_no_rule_certainly_explains),
        TEST(test_a_new_switch_does_not_inherit_the_drops_of_its_name),
        TEST(test_drops_count_while_the_rules_keep_changing),
        TEST(test_a_busy_connection_does_not_hide_dropped_syns),
        TEST(test_other_drops_of_a_policy_with_exceptions_need_silence),
        TEST(test_a_syn_that_passed_during_a_reload_hides_no_later_drops),
        TEST(test_another_change_of_the_rules_does_not_discredit_an_allowlist),
        TEST(test_drops_in_prerouting_need_a_rule_that_certainly_explains_them),
        TEST(test_rare_drops_in_prerouting_do_not_add_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
