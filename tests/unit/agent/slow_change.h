/* slow_change.h: a change of another tenant's firewall that one node's kernel keeps preparing until
 * the test ends it. The cluster needs addresses on eth1. */
#ifndef KAR_TEST_SLOW_CHANGE_H
#define KAR_TEST_SLOW_CHANGE_H

#include "agent/converge/converge.h"
#include "agent_cluster.h"
#include "netcfg/nftables/part_firewall.h"

static struct slow_kernel {
    struct kernel_ops ops;
    struct test_agent *node;
    unsigned slices;
    bool is_done;
} slow;

/* The first slices take time, on the clocks of all nodes. */
static inline bool advance_slowly(struct kernel *k, const struct kop *ops, size_t n)
{
    (void)k, (void)ops;
    if (n == 0 || slow.is_done)
        return false;
    for (unsigned i = 0; i < NODES && slow.slices < 10; i++) {
        c.node[i].t.now += 25;
        c.node[i].t.wall += 25;
    }
    slow.slices++;
    return true;
}

static inline bool slow_change_is_applied(void)
{
    const struct netstate *s = kernel_fake_state(slow.node->kernel);
    for (const struct netelement *e = s->elements.v; e < VEC_END(&s->elements); e++)
        if (e->part == PART_FIREWALL && e->set == FW_RULES_ANY)
            return true;
    return false;
}

/* `more`: further documents of the change, each after a comma. */
static inline void begin_slow_change(unsigned node, const char *more)
{
    does(node, "change.apply",
        "{'yes':true,'docs':[{'kind':'router','name':'blue'},{'kind':'firewall','name':'allow'},"
        "{'kind':'overlay','name':'shop','spec':{'underlay':'eth1','router':'blue',"
        "'subnet':'10.3.0.0/24','firewall':'allow'}}]}");
    slow = (struct slow_kernel){*c.node[node].t.kernel->ops, &c.node[node].t};
    slow.ops.advance = advance_slowly;
    slow.node->kernel->ops = &slow.ops;
    does(node, "change.apply",
        what("{'yes':true,'wait':false,'docs':[{'op':'set','kind':'firewall','name':'allow','spec':"
             "{'in':[{'tcp':22}]}}%s]}",
            more));
}

static inline void end_slow_change(void)
{
    assert_false(slow_change_is_applied());
    assert_false(converge_is_converged(slow.node->agent));
    slow.is_done = true;
    pass(500);
    assert_true(slow_change_is_applied());
    assert_true(converge_is_converged(slow.node->agent));
}

#endif
