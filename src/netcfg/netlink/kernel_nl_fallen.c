/* kernel_nl_fallen.c: restores the host's rows after a link was down on its way into or out of a
 * bond. The kernel has removed its routes, IPv6 addresses, neighbours and nexthops, and those of
 * the VLANs on it.
 *
 * Most come again in the datagram that takes the link up, so a kard that is killed there leaves the
 * host reachable. A row that cannot be restored does not fail the operation. */
#include <errno.h>
#include <string.h>

#include "netcfg/host/hostrows.h"
#include "netcfg/netlink/kernel_nl_row.h"
#include "netcfg/plan/plan_parts.h"

enum { VLAN_DEPTH_MAX = 8 };

int fallen_state_read(struct kernel_nl *k, struct netstate *ret, struct err *e)
{
    int r = state_read(k, false, ret, e);
    for (size_t i = 0; r == 0 && i < k->queued.n; i++) {
        const struct kop *op = &k->queued.v[i];
        if (kop_is_row(op) && kop_adds(op))
            rows_push(ret, kop_row_kind(op), &op->row);
    }
    return r;
}

static bool goes_down_with(const struct netstate *had, const char *name, const char *link)
{
    for (int depth = 0; depth < VLAN_DEPTH_MAX; depth++) {
        const struct netif *l = netstate_link(had, name);
        if (strcmp(name, link) == 0 || l == NULL || l->kind != LINK_VLAN)
            break;
        name = netif_name(l, NA_PARENT);
    }
    return strcmp(name, link) == 0;
}

static bool has_fallen(
    const struct netstate *had, enum row_kind k, const void *row, const char *link)
{
    const char *name;
    if (!hostrow_is_carried(k, row) || !hostrow_falls(k, row))
        return false;
    for (size_t i = 0; (name = hostrow_link(k, row, i)) != NULL; i++)
        if (goes_down_with(had, name, link))
            return true;
    return false;
}

/* The additions, in the order that the kernel needs. */
static void fallen_plan(const struct netstate *had, const char *link, struct plan *ret)
{
    static const object_id nobody;
    *ret = (struct plan){0};
    for (size_t n = 0; n < HOSTROW_KINDS; n++) {
        enum row_kind k = hostrow_kinds[n];
        for (size_t i = 0; i < had->rows[k].n; i++)
            if (has_fallen(had, k, row_at(had, k, i), link))
                memcpy(&plan_add(ret, kop_row_type(k, true), &nobody, "%s was down", link)->row,
                    row_at(had, k, i), row_bytes(k));
    }
    plan_hostrows_order(ret, 0);
}

size_t fallen_rows_count(const struct netstate *had, const char *link)
{
    struct plan p;
    fallen_plan(had, link, &p);
    size_t n = p.n;
    plan_done(&p);
    return n;
}

static bool waits(const struct kop *op)
{
    return hostrow_waits(kop_row_kind(op), &op->row);
}

static int add_some(struct kernel_nl *k, const struct plan *p, bool waiting, size_t op,
    struct kop_result *results, struct err *e)
{
    int r = 0;
    for (size_t i = 0; i < p->n && r == 0; i++) {
        uint32_t seq = k->seq;
        const struct kop_result before = results[op];
        if (waits(&p->v[i]) != waiting)
            continue;
        r = row_nls[kop_row_kind(&p->v[i])]->change(k, &p->v[i], op, results, e);
        if (seq == k->seq)
            results[op] = before; /* a link of the row is gone */
        else if (r == 0 && k->pending.n > 0)
            k->pending.v[k->pending.n - 1].optional = true;
    }
    return r;
}

int fallen_rows_add(struct kernel_nl *k, const struct netstate *had, const char *link, size_t op,
    struct kop_result *results, struct err *e)
{
    struct plan p;
    fallen_plan(had, link, &p);
    int r = add_some(k, &p, false, op, results, e);
    plan_done(&p);
    return r;
}

int fallen_rows_finish(struct kernel_nl *k, const struct netstate *had, const char *link, size_t op,
    struct kop_result *results, struct err *e)
{
    struct plan p;
    bool any_waits = false;
    fallen_plan(had, link, &p);
    for (size_t i = 0; i < p.n; i++) {
        any_waits |= waits(&p.v[i]);
        if (p.v[i].type == KOP_ADDR_ADD)
            plan_add_copy(&k->fallen, &p.v[i]);
    }
    int r = any_waits ? fallen_addresses_settle(k, e) : 0;
    if (r == 0)
        r = add_some(k, &p, true, op, results, e);
    plan_done(&p);
    return r;
}

int fallen_addresses_settle(struct kernel_nl *k, struct err *e)
{
    int r = request_flush(k, e);
    if (r == 0)
        r = addresses_settle(k, k->fallen.v, k->fallen.n, e);
    plan_done(&k->fallen);
    return r;
}
