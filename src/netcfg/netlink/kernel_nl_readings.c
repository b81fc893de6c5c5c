/* kernel_nl_readings.c: see kernel_nl_readings.h. */
#include "netcfg/netlink/kernel_nl_readings.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/file.h"
#include "netcfg/host/churn.h"
#include "netcfg/netlink/kernel_nl_macs.h"

enum {
    /* Counting lists every entry. Its result is kept this many times as long as it took, so a small
     * table is always current and a large one costs 2 % of a CPU at most. */
    COUNT_KEPT_TIMES = 50,
    BOND_FILE_MAX = 1 << 20,
};

static bool count_macs(struct kernel *k, struct mac_counts *c)
{
    struct learned_macs macs;
    time_ms began = clock_monotonic();
    if (began < c->until)
        return true;
    if (kernel_nl_macs(k, NULL, &macs, NULL) < 0)
        return false;
    map_done(&c->by_bridge);
    for (size_t i = 0; i < macs.n; i++) {
        uintptr_t n = (uintptr_t)map_get_str(&c->by_bridge, macs.v[i].bridge);
        map_set_str(&c->by_bridge, macs.v[i].bridge, (void *)(n + 1));
    }
    free(macs.v);
    c->until = began + COUNT_KEPT_TIMES * (clock_monotonic() - began);
    return true;
}

static void read_churn(const char *bond, struct netstate *s)
{
    char path[64];
    struct buf text = BUF_INIT;
    snprintf(path, sizeof(path), "/proc/thread-self/net/bonding/%s", bond);
    if (file_read(path, BOND_FILE_MAX, &text, NULL) == 0)
        churn_parse(buf_cstr(&text), s);
    buf_done(&text);
}

void readings_add(struct kernel *k, struct mac_counts *counts, struct netstate *s)
{
    bool tried = false, counted = false;
    for (size_t i = 0; i < s->links.n; i++) {
        struct netif *l = &s->links.v[i];
        if (l->kind == LINK_BOND && l->lacp.aggregator != 0)
            read_churn(l->name, s);
        if (l->kind != LINK_BRIDGE || !l->ours || l->macs_learned >= 0)
            continue;
        counted = tried ? counted : count_macs(k, counts);
        tried = true;
        if (counted)
            l->macs_learned = (int64_t)(uintptr_t)map_get_str(&counts->by_bridge, l->name);
    }
}
