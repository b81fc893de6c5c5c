/* row_filter.c: the entries of kar's packet filter, each an element of an nftables set. The rules
 * that read them are in nftables/ruleset.c.
 *
 * An entry of FILTER_ISOLATE whose `underlay` is its own link confines the switch instead: the host
 * answers at its addresses there, and routes nothing into the switch or out of it. */
#include <errno.h>
#include <string.h>

#include "netcfg/model/netmodel.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

enum { VNI_BITS = 24 };

static int filter_cmp(const void *x, const void *y)
{
    const struct netfilter *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    if (c == 0)
        c = CMP(a->role, b->role);
    if (c == 0)
        c = CMP(a->port, b->port);
    if (c == 0)
        c = CMP(a->vni, b->vni);
    if (c == 0)
        c = ip_cmp(&a->peer, &b->peer);
    return c != 0 ? c : strcmp(a->underlay, b->underlay);
}

/* --- plan ------------------------------------------------------------------------------------- */

static const char *purpose(const struct netfilter *f)
{
    return f->role == FILTER_ISOLATE ? "host isolation" : "tunnel filter";
}

static void filter_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct netfilter *f = have;
    char title[NETMARK_TITLE];
    if (want != NULL)
        return;
    uint32_t h = plan_link_index(p->have, f->link), kept;
    const struct netif *l = h != LINK_NONE ? &p->have->links.v[h] : NULL;
    bool ours = l != NULL && l->ours;
    if (ours && !have_is_doomed(p, h) && p->have_fate[h] != HAVE_RELEASE &&
        plan_kept_link(p, f->link, &kept) == NULL)
        return; /* its change is blocked, so the link stays as it is */
    plan_add(p->out, KOP_FILTER_DELETE, ours ? &l->owner : &f->owner, "%s: %s not configured",
        ours ? netmark_title(l, title) : f->link, purpose(f))
        ->filter = *f;
}

static void filter_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netfilter *f = want;
    char title[NETMARK_TITLE];
    if (have != NULL)
        return;
    uint32_t w = plan_link_index(p->want, f->link);
    if (w != LINK_NONE && !want_will_be(p, w))
        return; /* the name may be that of another program's interface */
    plan_add(p->out, KOP_FILTER_ADD, &f->owner, "%s: %s configured",
        w != LINK_NONE ? netmark_title(&p->want->links.v[w], title) : f->link, purpose(f))
        ->filter = *f;
}

/* A tunnel that outlives a failed change stays filtered. Host isolation is undone: the switch may
 * get its address back. */
static bool filter_outlives_failure(const void *row)
{
    return ((const struct netfilter *)row)->role != FILTER_ISOLATE;
}

/* When the tables are flushed or damaged, that alone is reported. */
static bool filter_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    (void)op;
    return netstate_has_ruleset(verified) && !netstate_has_ruleset(actual);
}

/* --- journal and messages --------------------------------------------------------------------- */

static void filter_to_value(const void *row, struct value *v)
{
    const struct netfilter *f = row;
    char ip[IP_TEXT];
    value_set_int(v, "role", f->role);
    if (f->role == FILTER_ISOLATE && f->underlay[0])
        value_set_text(v, "underlay", f->underlay);
    if (f->role == FILTER_ISOLATE)
        return;
    value_set_int(v, "port", f->port);
    value_set_int(v, "vni", f->vni);
    value_set_text(v, "peer", ip_format(&f->peer, ip));
    value_set_text(v, "underlay", f->underlay);
}

static int filter_from_value(const struct value *v, void *row, struct err *e)
{
    struct netfilter *f = row;
    uint64_t role = 0, port = 0, vni = 0;
    int code = netvalue_uint(v, "role", FILTER_ROLES - 1, &role, e);
    f->role = (enum filter_role)role;
    if (code == 0 && f->role == FILTER_ISOLATE && value_get(v, "underlay"))
        code = netvalue_name(v, "underlay", f->underlay, e);
    if (code != 0 || f->role == FILTER_ISOLATE)
        return code;
    code = netvalue_uint(v, "port", UINT16_MAX, &port, e);
    if (code == 0)
        code = netvalue_uint(v, "vni", (1U << VNI_BITS) - 1, &vni, e);
    if (code == 0)
        code = netvalue_ip(v, "peer", &f->peer, e);
    if (code == 0)
        code = netvalue_name(v, "underlay", f->underlay, e);
    f->port = (uint16_t)port;
    f->vni = (uint32_t)vni;
    return code;
}

static void filter_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct netfilter *f = &op->filter;
    bool adds = kop_adds(op);
    char ip[IP_TEXT];
    if (f->role == FILTER_ISOLATE && f->underlay[0])
        kop_text_add(text, "%s %s to the host's address on it",
            adds ? "restrict" : "stop restricting", f->link);
    else if (f->role == FILTER_ISOLATE)
        kop_text_add(text, "%s the host from %s", adds ? "isolate" : "stop isolating", f->link);
    else if (f->role == FILTER_VNI)
        kop_text_add(text, "%s VNI %u to the endpoints of %s",
            adds ? "restrict" : "stop restricting", f->vni, f->link);
    else
        kop_text_add(text, "%s VNI %u from %s%s%s", adds ? "accept" : "stop accepting", f->vni,
            ip_format(&f->peer, ip), f->underlay[0] ? " on " : "", f->underlay);
}

/* --- fake kernel ------------------------------------------------------------------------------ */

static int filter_model(struct netstate *s, const struct kop *op)
{
    return kop_adds(op) && !netstate_has_ruleset(s) ? ENODEV : netmodel_row_apply(s, op);
}

const struct row_type row_filter = {
    .purpose = "the packet filter",
    .scope = ROW_BY_NAME,
    .protects = true,
    .cmp = filter_cmp,
    .plan_delete = filter_plan_delete,
    .plan_add = filter_plan_add,
    .outlives_failure = filter_outlives_failure,
    .to_value = filter_to_value,
    .from_value = filter_from_value,
    .format = filter_format,
    .is_side_effect = filter_is_side_effect,
    .model = filter_model,
};
