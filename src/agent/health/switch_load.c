/* switch_load.c: see switch_load.h. */
#include "agent/health/switch_load.h"

#include "netcfg/plan/plan.h"
#include "netcfg/state/link_title.h"
#include "schema/action.h"
#include "schema/err_value.h"

enum {
    FULL_PERCENT = 90,
    MACS_WARN = 50000, /* without a limit of its own: a table this big is a loop or an attack */
    BUSY_PERCENT = 80,
};

bool switch_load_read(const struct agent *a, struct interrupt_load *ret)
{
    const struct host *h = a->opt.host;
    return h->interrupt_load && h->interrupt_load(h->ctx, ret);
}

static bool is_busy(const struct agent *a, struct err *ret)
{
    struct interrupt_load load;
    if (!switch_load_read(a, &load) || load.percent < BUSY_PERCENT)
        return false;
    err_set(ret, ERR_LIMIT,
        what(
            "CPU %u of %s spends %u %% of its time in interrupts", load.cpu, a->node, load.percent),
        why("the kernel forwards packets there, and drops them when the CPU is saturated"),
        fix("look for a loop or a broadcast storm; otherwise spread the NIC's queues over more "
            "CPUs, or move guests to another node"));
    return true;
}

static void check_macs(const struct agent *a, const struct netstate *s, struct checks *l)
{
    size_t bridges = 0, before = l->n;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *b = &s->links.v[i];
        if (!b->ours || b->kind != LINK_BRIDGE)
            continue;
        bridges++;
        int64_t used = b->macs_learned; /* -1: unknown */
        int64_t max = netif_has(b, NA_BR_FDB_MAX_LEARNED)
                          ? (int64_t)b->attr[NA_BR_FDB_MAX_LEARNED].u
                          : 0;
        if (max ? used * 100 >= max * FULL_PERCENT : used >= MACS_WARN)
            checks_add(l, "mac-tables", CHECK_WARN,
                what("the MAC table of %s has %lld entries", NETIF_TITLE(b), (long long)used),
                max ? why("the table is limited to %lld entries; frames to further addresses are "
                          "flooded",
                          (long long)max)
                    : why("the table has no limit, and this many entries suggest a loop or MAC "
                          "flooding"),
                offer(fix("look for a loop: bridge fdb show br %s", b->name),
                    action_param(action_call(NULL, "switch.macs", "name", b->name), "node",
                        value_text(a->node))));
    }
    if (bridges && l->n == before)
        checks_add(l, "mac-tables", CHECK_OK, what("no MAC table is near its limit"), NULL, NULL);
}

void switch_load_checks(const struct agent *a, const struct netstate *s, struct checks *l)
{
    struct err e;
    check_macs(a, s, l);
    if (is_busy(a, &e))
        checks_add_err(l, "cpu", CHECK_WARN, &e);
}

struct value *switch_load_note(const struct agent *a, const struct plan *plan, struct value *notes)
{
    struct err e;
    size_t i = 0;
    while (
        i < plan->n && (plan->v[i].type != KOP_LINK_CREATE || plan->v[i].link->kind != LINK_BRIDGE))
        i++;
    if (i == plan->n || !is_busy(a, &e))
        return notes;
    notes = notes ? notes : value_list();
    value_set(value_add(notes, err_to_value(&e)), "code", NULL);
    return notes;
}
