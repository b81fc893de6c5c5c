/* row_tunable.c: sysctls of the interfaces that are in one of kar's VRFs, or belong to a router or
 * to a switch with a gateway or a DHCP server.
 *
 * An interface always has its sysctls, so a deletion writes the value that a new one would have. */
#include <string.h>

#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/rows/tunables.h"
#include "netcfg/state/netvalue.h"

const struct tunable_info tunable_infos[TUNABLES] = {
    [TUNABLE_FORWARDING4] = {4, "forwarding"},
    [TUNABLE_RP_FILTER] = {4, "rp_filter"},
    [TUNABLE_DISABLE_IPV6] = {6, "disable_ipv6"},
    [TUNABLE_ACCEPT_RA] = {6, "accept_ra"},
    [TUNABLE_ARP_IGNORE] = {4, "arp_ignore"},
    [TUNABLE_FORWARDING6] = {6, "force_forwarding"},
    [TUNABLE_ROUTER6] = {6, "forwarding"},
};

static int tunable_cmp(const void *x, const void *y)
{
    const struct nettunable *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    return c != 0 ? c : CMP(a->id, b->id);
}

static bool tunable_same(const void *x, const void *y)
{
    const struct nettunable *a = x, *b = y;
    return a->value == b->value;
}

static bool is_forwarding(const struct nettunable *x)
{
    return x->id == TUNABLE_FORWARDING4 || x->id == TUNABLE_FORWARDING6 || x->id == TUNABLE_ROUTER6;
}

/* Only from a link that leaves its VRF, or a switch that loses its NAT: an actual state has all
 * sysctls, wanted or not. */
static void tunable_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct nettunable *x = have;
    char title[NETMARK_TITLE];
    uint32_t h;
    if (want != NULL || x->value == x->initial || plan_kept_link(p, x->link, &h) == NULL)
        return;
    const struct netif *l = &p->have->links.v[h];
    bool loses_nat = is_forwarding(x) && x->value != 0 && l->kind == LINK_BRIDGE &&
                     !netif_name(l, NA_MASTER)[0];
    if (!loses_nat && !(p->lost[h] & LOST_CYCLED))
        return;
    plan_add(p->out, KOP_TUNABLE_DELETE, &plan_row_owner(p, h)->owner, "%s: %s not configured",
        plan_owner_title(p, h, title), tunable_infos[x->id].name)
        ->tunable = *x;
}

static bool is_due(const struct planner *p, const struct nettunable *want,
    const struct nettunable *have, uint32_t link)
{
    if (have == NULL) /* its sysctls are read once it is in the VRF, or has a gateway's MAC */
        return (p->lost[p->have_of[link]] & LOST_CYCLED) != 0 || (p->diff[link] >> NA_MAC & 1);
    return have->value != want->value;
}

static void tunable_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct nettunable *x = want;
    char title[NETMARK_TITLE];
    uint32_t link;
    bool fresh;
    const struct netif *l = x != NULL ? plan_wanted_link(p, x->link, &link, &fresh) : NULL;
    if (l != NULL && (fresh || is_due(p, x, have, link)))
        plan_add(p->out, KOP_TUNABLE_ADD, &x->owner, "%s: %s configured", netmark_title(l, title),
            tunable_infos[x->id].name)
            ->tunable = *x;
}

static void tunable_to_value(const void *row, struct value *v)
{
    const struct nettunable *x = row;
    value_set_int(v, "id", x->id);
    value_set_int(v, "value", x->value);
}

static int tunable_from_value(const struct value *v, void *row, struct err *e)
{
    struct nettunable *x = row;
    uint64_t id = 0, value = 0;
    int code = netvalue_uint(v, "id", TUNABLES - 1, &id, e);
    if (code == 0)
        code = netvalue_uint(v, "value", UINT8_MAX, &value, e);
    x->id = (uint8_t)id;
    x->value = (uint8_t)value;
    return code;
}

static void tunable_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct nettunable *x = &op->tunable;
    kop_text_add(text, "%s net.ipv%u.conf.%s.%s %s %u", kop_adds(op) ? "set" : "change",
        tunable_infos[x->id].family, x->link, tunable_infos[x->id].name,
        kop_adds(op) ? "to" : "from", x->value);
}

static bool tunable_is_present(const struct netstate *s, const struct kop *op)
{
    const struct nettunable *have = rows_find(s, ROW_TUNABLE, &op->tunable);
    return have != NULL && have->value == op->tunable.value;
}

/* The sysctls of a link that has lost its VRF are no longer read. */
static bool tunable_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    (void)verified;
    return rows_find(actual, ROW_TUNABLE, &op->tunable) == NULL;
}

const struct row_type row_tunable = {
    .purpose = "the IP settings",
    .cmp = tunable_cmp,
    .same = tunable_same,
    .plan_delete = tunable_plan_delete,
    .plan_add = tunable_plan_add,
    .is_preserved = row_always,
    .to_value = tunable_to_value,
    .from_value = tunable_from_value,
    .format = tunable_format,
    .is_present = tunable_is_present,
    .is_side_effect = tunable_is_side_effect,
};
