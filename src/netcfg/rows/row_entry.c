/* row_entry.c: nexthop objects, static and proxy neighbours and policy rules of other programs.
 * kar never wants one for itself; they follow their interface (hostrows.h). */
#include <string.h>

#include "netcfg/host/hostrows.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

static int entry_cmp(const void *x, const void *y)
{
    const struct netentry *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    c = c != 0 ? c : CMP(a->type, b->type);
    c = c != 0 ? c : strcmp(a->other, b->other);
    c = c != 0 ? c : CMP(a->message.n, b->message.n);
    return c != 0 ? c : memcmp(a->message.b, b->message.b, a->message.n);
}

static void entry_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netentry *x = want;
    uint32_t w;
    bool fresh = false;
    if (x == NULL || !x->home[0] || plan_hostrow_is_home(p, ROW_ENTRY, x))
        return;
    bool stays = strcmp(x->link, x->home) == 0; /* only its other interface changes */
    if ((plan_wanted_link(p, x->link, &w, &fresh) == NULL && !stays) || (have != NULL && !fresh))
        return;
    plan_add(
        p->out, KOP_ENTRY_ADD, &x->owner, "%s: %s follows the host's addresses", x->link, x->text)
        ->entry = *x;
}

static void entry_invert(struct inverter *v, const struct netstate *before, const struct kop *op)
{
    if (plan_invert_in_place(v, before, op))
        return;
    if (kop_adds(op) && rows_find(before, ROW_ENTRY, &op->entry) == NULL)
        undo_add(v, UNDO_LAST, KOP_ENTRY_DELETE, op, *op);
    else
        undo_add(v, UNDO_AFTER_LINKS, KOP_ENTRY_ADD, op, *op);
}

static bool entry_is_restored(const void *row, const struct netif *l)
{
    return l->ours && ((const struct netentry *)row)->type != ENTRY_RULE; /* rules outlive links */
}

/* Other programs own these, so no difference is drift. */
static bool entry_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    (void)op, (void)verified, (void)actual;
    return true;
}

static void entry_to_value(const void *row, struct value *v)
{
    const struct netentry *x = row;
    value_set_int(v, "type", x->type);
    value_set_text(v, "text", x->text);
    if (x->other[0])
        value_set_text(v, "other", x->other);
    if (x->home[0])
        value_set_text(v, "home", x->home);
    if (x->other_home[0])
        value_set_text(v, "other_home", x->other_home);
    netmessage_set(v, &x->message);
}

static int entry_from_value(const struct value *v, void *row, struct err *e)
{
    struct netentry *x = row;
    const char *text = value_get_text(v, "text");
    uint64_t type = 0;
    int code = netvalue_uint(v, "type", ENTRY_TYPES - 1, &type, e);
    if (code == 0)
        code = netvalue_optional_name(v, "other", x->other, e);
    if (code == 0)
        code = netvalue_optional_name(v, "home", x->home, e);
    if (code == 0)
        code = netvalue_optional_name(v, "other_home", x->other_home, e);
    if (code == 0)
        code = netmessage_get(v, &x->message, e);
    x->type = (enum entry_type)type;
    strncpy(x->text, text != NULL ? text : "", sizeof(x->text) - 1);
    return code;
}

static void entry_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "%s %s %s %s", kop_adds(op) ? "add" : "remove", op->entry.text,
        kop_adds(op) ? "to" : "from", op->entry.link);
}

const struct row_type row_entry = {
    .purpose = "the nexthop objects, neighbours and rules",
    .cmp = entry_cmp,
    .plan_add = entry_plan_add,
    .invert = entry_invert,
    .is_restored = entry_is_restored,
    .is_side_effect = entry_is_side_effect,
    .to_value = entry_to_value,
    .from_value = entry_from_value,
    .format = entry_format,
};
