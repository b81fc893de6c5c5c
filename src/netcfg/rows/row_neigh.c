/* row_neigh.c: permanent ARP and neighbour discovery entries. */
#include <string.h>

#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

static int neigh_cmp(const void *x, const void *y)
{
    const struct netneigh *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    return c != 0 ? c : ip_cmp(&a->ip, &b->ip);
}

static bool neigh_same(const void *x, const void *y)
{
    const struct netneigh *a = x, *b = y;
    return memcmp(&a->mac, &b->mac, sizeof(a->mac)) == 0;
}

static void neigh_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct netneigh *n = have;
    char title[NETMARK_TITLE], ip[IP_TEXT];
    uint32_t link;
    if (want != NULL || plan_kept_link(p, n->link, &link) == NULL)
        return;
    plan_add(p->out, KOP_NEIGH_DELETE, &plan_row_owner(p, link)->owner,
        "%s: neighbour %s not configured", plan_owner_title(p, link, title), ip_format(&n->ip, ip))
        ->neigh = *n;
}

static void neigh_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netneigh *n = want;
    char title[NETMARK_TITLE], ip[IP_TEXT];
    uint32_t link;
    bool fresh;
    const struct netif *l = n != NULL ? plan_wanted_link(p, n->link, &link, &fresh) : NULL;
    if (l == NULL || (have != NULL && !fresh && neigh_same(want, have) &&
                         !(p->lost[p->have_of[link]] & LOST_CYCLED)))
        return;
    plan_add(p->out, KOP_NEIGH_ADD, &n->owner, "%s: neighbour %s configured",
        netmark_title(l, title), ip_format(&n->ip, ip))
        ->neigh = *n;
}

static void neigh_to_value(const void *row, struct value *v)
{
    const struct netneigh *n = row;
    char ip[IP_TEXT], mac[MAC_TEXT];
    value_set_text(v, "ip", ip_format(&n->ip, ip));
    value_set_text(v, "mac", mac_format(&n->mac, mac));
}

static int neigh_from_value(const struct value *v, void *row, struct err *e)
{
    struct netneigh *n = row;
    int code = netvalue_ip(v, "ip", &n->ip, e);
    return code == 0 ? netvalue_mac(v, "mac", &n->mac, e) : code;
}

static void neigh_format(const struct kop *op, char text[KOP_TEXT])
{
    char ip[IP_TEXT], mac[MAC_TEXT];
    kop_text_add(text, "%s neighbour %s at %s on %s", kop_adds(op) ? "add" : "remove",
        ip_format(&op->neigh.ip, ip), mac_format(&op->neigh.mac, mac), op->neigh.link);
}

const struct row_type row_neigh = {
    .purpose = "the static neighbours",
    .cmp = neigh_cmp,
    .same = neigh_same,
    .plan_delete = neigh_plan_delete,
    .plan_add = neigh_plan_add,
    .is_preserved = row_always,
    .to_value = neigh_to_value,
    .from_value = neigh_from_value,
    .format = neigh_format,
};
