/* plan_handover.c: marks the operations that must reach the kernel together.
 *
 * The host's routes must use the link that receives its ARP replies. While a NIC has changed its
 * master and the host's rows have not moved yet, or the reverse, they do not, and no order of the
 * operations avoids that. The kernel completes a netlink datagram even if its sender is killed, so
 * such a handover is sent as one. */
#include "netcfg/host/hostrows.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"

static bool is_host_row(const struct kop *op)
{
    for (size_t n = 0; kop_is_row(op) && n < HOSTROW_KINDS; n++)
        if (kop_row_kind(op) == hostrow_kinds[n])
            return true;
    return false;
}

static bool moves_row(const struct kop *op)
{
    return is_host_row(op) && hostrow_home(kop_row_kind(op), &op->row, 0)[0] != '\0';
}

static bool changes_master(const struct kop *op)
{
    if (op->type == KOP_LINK_DELETE)
        return op->link->kind == LINK_BRIDGE || op->link->kind == LINK_BOND;
    return op->type == KOP_LINK_SET && netif_has(op->link, NA_MASTER);
}

/* Whether its requests can be built before those of the operation before it have run. */
static bool can_follow(const struct planner *p, const struct kop *before, const struct kop *op)
{
    if (before->type == KOP_LINK_DELETE && op->type == KOP_LINK_SET)
        return false; /* it needs to know whether the link still has a master */
    if (before->type == KOP_LINK_SET) {
        const struct netif *master = netstate_link(p->want, netif_name(before->link, NA_MASTER));
        if (master != NULL && master->kind == LINK_VRF) /* its addresses get other flags */
            return false;
    }
    if (!kop_is_row(op))
        return op->type == KOP_LINK_SET || op->type == KOP_LINK_DELETE;
    if (is_host_row(op))
        return !kop_adds(op) || !hostrow_waits(kop_row_kind(op), &op->row);
    return kop_row_kind(op) == ROW_VLAN || op->type == KOP_SYSCTL_ADD;
}

/* Joins the operations from the first to the last one that belongs to a handover. */
static void mark(struct kop *ops, size_t n)
{
    size_t first = n, last = 0;
    bool moves = false, changes = false;
    for (size_t i = 0; i < n; i++) {
        if (!moves_row(&ops[i]) && !changes_master(&ops[i]))
            continue;
        moves |= kop_is_row(&ops[i]);
        changes |= !kop_is_row(&ops[i]);
        first = first < i ? first : i;
        last = i;
    }
    if (!moves || !changes || last - first >= HANDOVER_OPS_MAX)
        return;
    for (size_t i = first + 1; i <= last; i++)
        ops[i].joined = true;
}

/* The kernel clears the source of a route on any link if that address is deleted while its copy is
 * still tentative, so the driver has to wait in between. */
static bool has_ipv6_sources(const struct netstate *s)
{
    for (size_t i = 0; i < s->routes.n; i++)
        if (s->routes.v[i].src.family == 6)
            return true;
    return false;
}

void plan_handovers(struct planner *p)
{
    struct kop *ops = p->out->v;
    if (has_ipv6_sources(p->have))
        return;
    for (size_t from = 0, to = 1; to <= p->out->n; to++) {
        if (to < p->out->n && can_follow(p, &ops[to - 1], &ops[to]))
            continue;
        mark(ops + from, to - from);
        from = to;
    }
}
