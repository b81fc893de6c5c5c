/* row_fdb.c: static forwarding entries of VXLAN devices. A row without a destination is an entry of
 * the device's bridge, which sends that MAC address to the device. */
#include <errno.h>
#include <string.h>

#include "netcfg/model/netmodel.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

int netfdb_cmp(const void *x, const void *y)
{
    const struct netfdb *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    if (c == 0)
        c = memcmp(&a->mac, &b->mac, sizeof(a->mac));
    if (c == 0)
        c = ip_cmp(&a->dst, &b->dst);
    if (c == 0)
        c = CMP(a->port, b->port);
    if (c == 0)
        c = CMP(a->via, b->via);
    return c != 0 ? c : CMP(a->vni, b->vni);
}

/* --- plan ------------------------------------------------------------------------------------- */

/* "endpoint 192.0.2.9", "static entry 52:54:00:12:34:56" */
static const char *fdb_title(const struct netfdb *f, struct err_text *ret)
{
    char text[IP_TEXT];
    return mac_is_unicast(&f->mac)
               ? err_text_format(ret, "static entry %s", mac_format(&f->mac, text))
               : err_text_format(ret, "endpoint %s", ip_format(&f->dst, text));
}

static void fdb_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct netfdb *f = have;
    uint32_t h;
    if (want != NULL)
        return;
    const struct netif *l = plan_kept_link(p, f->link, &h);
    if (l == NULL || !l->ours || l->kind != LINK_VXLAN)
        return;
    char title[NETMARK_TITLE];
    struct err_text text;
    plan_add(p->out, KOP_FDB_DELETE, &plan_row_owner(p, h)->owner, "%s: %s not configured",
        plan_owner_title(p, h, title), fdb_title(f, &text))
        ->fdb = *f;
}

static void fdb_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netfdb *f = want;
    uint32_t w;
    bool fresh;
    if (f == NULL || (have != NULL && !p->disturbed))
        return;
    const struct netif *l = plan_wanted_link(p, f->link, &w, &fresh);
    if (l == NULL)
        return;
    bool left_bridge = !fresh && f->dst.family == 0 && (p->lost[p->have_of[w]] & LOST_VLANS);
    if (have != NULL && !fresh && !left_bridge)
        return;
    char title[NETMARK_TITLE];
    struct err_text text;
    plan_add(p->out, KOP_FDB_ADD, &f->owner, "%s: %s configured", netmark_title(l, title),
        fdb_title(f, &text))
        ->fdb = *f;
}

/* --- journal and messages --------------------------------------------------------------------- */

static void fdb_to_value(const void *row, struct value *v)
{
    const struct netfdb *f = row;
    char mac[MAC_TEXT], ip[IP_TEXT];
    value_set_text(v, "mac", mac_format(&f->mac, mac));
    if (f->dst.family != 0)
        value_set_text(v, "dst", ip_format(&f->dst, ip));
    value_set_int(v, "port", f->port);
    value_set_int(v, "vni", f->vni);
}

static int fdb_from_value(const struct value *v, void *row, struct err *e)
{
    struct netfdb *f = row;
    uint64_t port = 0, vni = 0;
    int code = netvalue_mac(v, "mac", &f->mac, e);
    if (code == 0 && value_get(v, "dst") != NULL)
        code = netvalue_ip(v, "dst", &f->dst, e);
    if (code == 0)
        code = netvalue_uint(v, "port", UINT16_MAX, &port, e);
    if (code == 0)
        code = netvalue_uint(v, "vni", UINT32_MAX, &vni, e);
    f->port = (uint16_t)port;
    f->vni = (uint32_t)vni;
    return code;
}

static void fdb_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct netfdb *f = &op->fdb;
    char mac[MAC_TEXT], ip[IP_TEXT];
    kop_text_add(text, "%s forwarding of %s to %s on %s", kop_adds(op) ? "add" : "remove",
        mac_format(&f->mac, mac), f->dst.family != 0 ? ip_format(&f->dst, ip) : "the tunnel",
        f->link);
    if (f->port != 0)
        kop_text_add(text, " port %u", f->port);
    if (f->vni != 0)
        kop_text_add(text, " vni %u", f->vni);
}

/* --- fake kernel ------------------------------------------------------------------------------ */

static int fdb_model(struct netstate *s, const struct kop *op)
{
    const struct netif *l = netstate_link(s, op->fdb.link);
    return kop_adds(op) && l != NULL && l->kind != LINK_VXLAN ? EOPNOTSUPP
                                                              : netmodel_row_apply(s, op);
}

const struct row_type row_fdb = {
    .purpose = "the forwarding entries",
    .cmp = netfdb_cmp,
    .plan_delete = fdb_plan_delete,
    .plan_add = fdb_plan_add,
    .is_preserved = row_always,
    .to_value = fdb_to_value,
    .from_value = fdb_from_value,
    .format = fdb_format,
    .model = fdb_model,
};
