/* row_traffic.c: traffic control on a link: a rate limit or another root qdisc, and filters that
 * send its frames to another link. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "netcfg/model/netmodel.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

enum { BYTES_PER_MBIT = 125000 };

static const char *const purposes[TRAFFIC_ROLES] = {
    [TRAFFIC_LIMIT] = "rate limit",
    [TRAFFIC_MIRROR_IN] = "mirror of received frames",
    [TRAFFIC_MIRROR_OUT] = "mirror of sent frames",
    [TRAFFIC_REDIRECT] = "queue for received frames",
    [TRAFFIC_GATE] = "gate",
    [TRAFFIC_QDISC] = "qdisc",
    [TRAFFIC_FOREIGN_ROOT] = "root qdisc of another program",
    [TRAFFIC_FOREIGN_INGRESS] = "ingress qdisc of another program",
};

static int traffic_cmp(const void *x, const void *y)
{
    const struct nettraffic *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    return c != 0 ? c : CMP(a->role, b->role);
}

static bool traffic_same(const void *x, const void *y)
{
    const struct nettraffic *a = x, *b = y;
    return a->rate == b->rate && a->mark == b->mark && a->qdisc == b->qdisc &&
           strcmp(a->target, b->target) == 0;
}

/* --- plan ------------------------------------------------------------------------------------- */

static void traffic_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct nettraffic *t = have;
    char title[NETMARK_TITLE];
    uint32_t link;
    const struct netif *l = want == NULL && !(TRAFFIC_FOREIGN_ROLES >> t->role & 1)
                                ? plan_kept_link(p, t->link, &link)
                                : NULL;
    if (l == NULL || (!l->ours && p->want_of[link] == LINK_NONE && netmark_alias(l->alias)))
        return; /* links that were created for another cluster are left alone */
    plan_add(p->out, KOP_TRAFFIC_DELETE, &plan_row_owner(p, link)->owner, "%s: %s not configured",
        plan_owner_title(p, link, title), purposes[t->role])
        ->traffic = *t;
}

/* A filter refers to its target by index, and so is added again when the target is recreated. */
static void traffic_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct nettraffic *t = want;
    char title[NETMARK_TITLE];
    uint32_t link;
    bool fresh, fresh_target = false;
    const struct netif *l = t != NULL ? plan_wanted_link(p, t->link, &link, &fresh) : NULL;
    if (l == NULL)
        return;
    bool has_target = plan_wanted_link(p, t->target, &link, &fresh_target) != NULL;
    if ((have != NULL && !fresh && !fresh_target && traffic_same(want, have)) ||
        (!has_target && plan_link_index(p->want, t->target) != LINK_NONE))
        return;
    plan_add(p->out, KOP_TRAFFIC_ADD, &t->owner, "%s: %s configured", netmark_title(l, title),
        purposes[t->role])
        ->traffic = *t;
}

/* --- journal and messages --------------------------------------------------------------------- */

static void traffic_to_value(const void *row, struct value *v)
{
    const struct nettraffic *t = row;
    value_set_int(v, "role", t->role);
    value_set_int(v, "rate", (int64_t)t->rate);
    value_set_int(v, "mark", t->mark);
    value_set_text(v, "target", t->target);
    if (t->role == TRAFFIC_QDISC)
        value_set_int(v, "qdisc", t->qdisc);
}

static int traffic_from_value(const struct value *v, void *row, struct err *e)
{
    struct nettraffic *t = row;
    uint64_t role = 0, mark = 0, qdisc = 0;
    int code = netvalue_uint(v, "role", TRAFFIC_ROLES - 1, &role, e);
    if (code == 0)
        code = netvalue_uint(v, "rate", INT64_MAX, &t->rate, e);
    if (code == 0)
        code = netvalue_uint(v, "mark", UINT32_MAX, &mark, e);
    if (code == 0)
        code = netvalue_uint(v, "qdisc", QDISCS - 1, &qdisc, e);
    t->qdisc = (enum qdisc)qdisc;
    t->role = (enum traffic_role)role;
    t->mark = (uint32_t)mark;
    return code == 0 ? netvalue_name(v, "target", t->target, e) : code;
}

static void traffic_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct nettraffic *t = &op->traffic;
    kop_text_add(
        text, "%s the %s on %s", kop_adds(op) ? "set" : "remove", purposes[t->role], t->link);
    if (kop_adds(op) && t->role == TRAFFIC_LIMIT)
        kop_text_add(text, " to %" PRIu64 " Mbit/s", t->rate / BYTES_PER_MBIT);
    else if (kop_adds(op) && t->role == TRAFFIC_QDISC)
        kop_text_add(text, " to %s", qdisc_name(t->qdisc));
    else if (kop_adds(op) && t->target[0] != '\0')
        kop_text_add(text, " to %s", t->target);
}

/* --- fake kernel ------------------------------------------------------------------------------ */

static int traffic_model(struct netstate *s, const struct kop *op)
{
    const char *target = op->traffic.target;
    if (kop_adds(op) && target[0] != '\0' && netstate_link(s, target) == NULL)
        return ENODEV;
    return netmodel_row_apply(s, op);
}

/* A filter outlives its target. */
static void traffic_link_changed(struct netstate *s, const char *from, const char *to)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->traffics.n; i++) {
        struct nettraffic t = s->traffics.v[i];
        if (strcmp(t.target, from) == 0)
            strncpy(t.target, to != NULL ? to : "", IFNAME_MAX);
        if (strcmp(t.link, from) != 0)
            s->traffics.v[kept++] = t;
    }
    s->traffics.n = kept;
}

const struct row_type row_traffic = {
    .purpose = "the traffic control",
    .cmp = traffic_cmp,
    .same = traffic_same,
    .other_link_changed = traffic_link_changed,
    .plan_delete = traffic_plan_delete,
    .plan_add = traffic_plan_add,
    .is_preserved = row_always,
    .to_value = traffic_to_value,
    .from_value = traffic_from_value,
    .format = traffic_format,
    .model = traffic_model,
};
