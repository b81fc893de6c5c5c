/* row_vlan.c: VLAN membership of bridges and their ports. An operation may cover a range
 * (plan/plan_ranges.c). */
#include <errno.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/model/netmodel.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

int netvlan_cmp(const void *x, const void *y)
{
    const struct netvlan *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    return c != 0 ? c : CMP(a->vid, b->vid);
}

static bool vlan_same(const void *x, const void *y)
{
    const struct netvlan *a = x, *b = y;
    return a->pvid == b->pvid && a->untagged == b->untagged && a->self == b->self;
}

const struct netvlan *netstate_vlan(const struct netstate *s, const struct netvlan *key)
{
    return rows_find(s, ROW_VLAN, key);
}

/* --- plan ------------------------------------------------------------------------------------- */

/* The wanted bridge that decides the VLANs of this wanted link: itself, or its master. */
static uint32_t deciding_bridge(const struct planner *p, uint32_t w)
{
    const struct netif *l = &p->want->links.v[w];
    uint32_t b = l->kind == LINK_BRIDGE && !l->borrowed
                     ? w
                     : plan_link_index(p->want, netif_name(l, NA_MASTER));
    bool decides = b != LINK_NONE && netif_has(&p->want->links.v[b], NA_BR_VLAN_DEFAULT_PVID);
    return decides ? b : LINK_NONE;
}

/* Whether VLANs are wanted on a port of a bridge whose VLANs are not decided here: then no others
 * are. Its uplink has those of others, too. */
static bool has_wanted_vlans(const struct planner *p, uint32_t w)
{
    const struct netif *l = &p->want->links.v[w];
    const char *kind = strrchr(l->alias, ':');
    bool port = l->kind != LINK_BRIDGE && kind != NULL && strncmp(kind, ":port/", 6) == 0;
    for (size_t i = 0; port && i < p->want->vlans.n; i++)
        if (strcmp(p->want->vlans.v[i].link, l->name) == 0)
            return true;
    return l->exact_vlans;
}

/* The kernel takes a VLAN away by itself: the port leaves its bridge, or it was the default one and
 * the bridge's default changes. */
static bool vlan_is_lost(const struct planner *p, uint32_t w, const struct netvlan *v)
{
    if (!v->self && (p->lost[p->have_of[w]] & LOST_VLANS))
        return true;
    uint32_t b = deciding_bridge(p, w);
    if (b == LINK_NONE || p->want_fate[b] != WANT_KEEP ||
        !((p->diff[b] >> NA_BR_VLAN_DEFAULT_PVID) & 1))
        return false;
    const struct netif *bridge = &p->have->links.v[p->have_of[b]];
    return v->pvid && v->untagged && v->vid == netif_uint(bridge, NA_BR_VLAN_DEFAULT_PVID);
}

/* A port's own object; of an uplink the switch. */
static const struct netif *vlan_owner(const struct planner *p, uint32_t w)
{
    const struct netif *l = &p->want->links.v[w];
    const char *kind = strrchr(l->alias, ':');
    bool port = !l->borrowed || (kind != NULL && strncmp(kind, ":port/", 6) == 0);
    return port ? l : &p->want->links.v[plan_link_index(p->want, netif_name(l, NA_MASTER))];
}

static void vlan_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct netvlan *v = have;
    uint32_t h;
    if (want != NULL || plan_kept_link(p, v->link, &h) == NULL)
        return;
    uint32_t w = p->want_of[h];
    if (w == LINK_NONE || vlan_is_lost(p, w, v) ||
        (deciding_bridge(p, w) == LINK_NONE && !has_wanted_vlans(p, w)))
        return;
    char title[NETMARK_TITLE];
    const struct netif *of = vlan_owner(p, w);
    plan_add(p->out, KOP_VLAN_DELETE, &of->owner, "%s: not configured", netmark_title(of, title))
        ->vlan = *v;
}

/* A link that joins another program's bridge gets that bridge's default VLAN from the kernel. */
static void drop_default_vlan(struct planner *p, const struct netif *l, const struct netvlan *first)
{
    const struct netif *bridge = netstate_link(p->have, netif_name(l, NA_MASTER));
    struct netvlan v = {.pvid = true, .untagged = true};
    char title[NETMARK_TITLE];
    if (bridge == NULL || !netif_is_adopted(bridge) || !l->exact_vlans ||
        (first != p->want->vlans.v && strcmp(first[-1].link, l->name) == 0))
        return;
    memcpy(v.link, l->name, sizeof(v.link));
    v.vid = (uint16_t)netif_uint(bridge, NA_BR_VLAN_DEFAULT_PVID);
    if (v.vid != 0 && netstate_vlan(p->want, &v) == NULL)
        plan_add(
            p->out, KOP_VLAN_DELETE, &first->owner, "%s: not configured", netmark_title(l, title))
            ->vlan = v;
}

static void vlan_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netvlan *v = want, *old = have;
    uint32_t w;
    bool fresh;
    bool same = v != NULL && old != NULL && old->pvid == v->pvid && old->untagged == v->untagged;
    if (v == NULL || (same && !p->disturbed && p->out->n == 0))
        return;
    const struct netif *l = plan_wanted_link(p, v->link, &w, &fresh);
    if (l == NULL || (same && !fresh && !vlan_is_lost(p, w, old)))
        return;
    if (fresh || (p->lost[p->have_of[w]] & LOST_VLANS))
        drop_default_vlan(p, l, v);
    char title[NETMARK_TITLE];
    plan_add(p->out, KOP_VLAN_ADD, &v->owner, "%s: configured as %s", netmark_title(l, title),
        v->untagged ? "untagged" : "tagged")
        ->vlan = *v;
}

static void vlan_invert(struct inverter *v, const struct netstate *before, const struct kop *op)
{
    if (!kop_adds(op)) {
        undo_add(v, UNDO_AFTER_LINKS, KOP_VLAN_ADD, op, *op);
        return;
    }
    for (struct kop one = *op; one.vlan.vid <= kop_vid_last(op); one.vlan.vid++) {
        const struct netvlan *old = netstate_vlan(before, &one.vlan);
        one.vid_last = 0;
        if (old != NULL)
            undo_add(v, UNDO_AFTER_LINKS, KOP_VLAN_ADD, op, (struct kop){.vlan = *old});
        else
            undo_add(v, UNDO_IN_PLACE, KOP_VLAN_DELETE, op, one);
    }
}

/* A port loses its VLANs when it leaves its bridge. */
static bool vlan_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    const char *before = netif_name(netstate_link(verified, op->vlan.link), NA_MASTER);
    const char *after = netif_name(netstate_link(actual, op->vlan.link), NA_MASTER);
    return kop_adds(op) && !op->vlan.self && strcmp(after, before) != 0;
}

/* --- journal and messages --------------------------------------------------------------------- */

static void vlan_to_value(const void *row, struct value *v)
{
    const struct netvlan *n = row;
    value_set_int(v, "vid", n->vid);
    value_set_bool(v, "pvid", n->pvid);
    value_set_bool(v, "untagged", n->untagged);
    value_set_bool(v, "self", n->self);
}

static int vlan_from_value(const struct value *v, void *row, struct err *e)
{
    struct netvlan *n = row;
    uint64_t vid = 0;
    int code = netvalue_uint(v, "vid", 4094, &vid, e);
    n->vid = (uint16_t)vid;
    n->pvid = value_get_bool(v, "pvid", false);
    n->untagged = value_get_bool(v, "untagged", false);
    n->self = value_get_bool(v, "self", false);
    return code;
}

static void vlan_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct netvlan *v = &op->vlan;
    bool adds = kop_adds(op);
    kop_text_add(text, "%s VLAN", adds ? "add" : "remove");
    if (kop_vid_last(op) > v->vid)
        kop_text_add(text, "s %u-%u", v->vid, op->vid_last);
    else
        kop_text_add(text, " %u", v->vid);
    kop_text_add(text, " %s %s", adds ? "to" : "from", v->link);
    if (adds)
        kop_text_add(text, "%s%s", v->pvid ? " pvid" : "", v->untagged ? " untagged" : "");
}

/* --- fake kernel ------------------------------------------------------------------------------ */

static int vlan_add(struct netstate *s, const struct netvlan *v)
{
    const struct netif *l = netstate_link(s, v->link);
    if (l == NULL)
        return ENODEV;
    if (v->self ? l->kind != LINK_BRIDGE : !netif_name(l, NA_MASTER)[0])
        return EOPNOTSUPP;
    for (size_t i = 0; v->pvid && i < s->vlans.n; i++) {
        if (strcmp(s->vlans.v[i].link, v->link) == 0)
            s->vlans.v[i].pvid = false; /* one VLAN is the untagged one inwards */
    }
    struct netvlan *row = netmodel_row(s, ROW_VLAN, v);
    if (row == NULL) {
        VEC_PUSH(&s->vlans, *v);
        row = &s->vlans.v[s->vlans.n - 1];
    }
    *row = *v;
    row->owner = (object_id){{0}};
    netstate_sort(s);
    return 0;
}

/* One after the other, as the kernel does with a range. */
static int vlans_change(
    struct netstate *s, const struct kop *op, int (*fn)(struct netstate *, const struct netvlan *))
{
    int errno_ = 0;
    struct netvlan v = op->vlan;
    for (; errno_ == 0 && v.vid <= kop_vid_last(op); v.vid++)
        errno_ = fn(s, &v);
    return errno_;
}

static int vlan_delete(struct netstate *s, const struct netvlan *v)
{
    struct netvlan *row = netmodel_row(s, ROW_VLAN, v);
    if (row != NULL)
        rows_remove(s, ROW_VLAN, row);
    return 0;
}

static int vlan_model(struct netstate *s, const struct kop *op)
{
    ROWS_OF_LINK(s->vlans, i, op->vlan.link)
    if (op->is_default)
        return 0;
    return vlans_change(s, op, kop_adds(op) ? vlan_add : vlan_delete);
}

const struct row_type row_vlan = {
    .purpose = "the VLANs",
    .cmp = netvlan_cmp,
    .same = vlan_same,
    .plan_delete = vlan_plan_delete,
    .plan_add = vlan_plan_add,
    .invert = vlan_invert,
    .to_value = vlan_to_value,
    .from_value = vlan_from_value,
    .format = vlan_format,
    .is_side_effect = vlan_is_side_effect,
    .model = vlan_model,
};
