/* row_setting.c: the settings of a NIC's driver and queues (device/settings.h).
 *
 * A device always has its settings, so an addition overrides one, and a deletion writes the value
 * that was saved before (host/borrow.h). */
#include <string.h>

#include "netcfg/device/settings.h"
#include "netcfg/host/borrow.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"

static int setting_cmp(const void *x, const void *y)
{
    const struct netsetting *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    return c != 0 ? c : a->id != b->id ? CMP(a->id, b->id) : CMP(a->index, b->index);
}

static bool setting_same(const void *x, const void *y)
{
    const struct netsetting *a = x, *b = y;
    return memcmp(&a->value, &b->value, sizeof(a->value)) == 0 && a->active == b->active;
}

static enum setting_class class_of(const struct netsetting *x)
{
    return setting_infos[x->id].class;
}

/* --- plan ------------------------------------------------------------------------------------- */

/* The driver recreates its queues, interrupts or virtual functions. */
static bool restarts_device(const struct netsetting *x)
{
    return class_of(x) == SC_CHANNELS || class_of(x) == SC_RINGS || class_of(x) == SC_VF_COUNT;
}

/* The operation of this plan that resets the setting; NULL: none. */
static const struct netsetting *reset_by(const struct planner *p, const struct netsetting *x)
{
    bool vf = class_of(x) == SC_VF;
    for (size_t i = p->out->n; (vf || class_of(x) == SC_STEERING) && i-- > 0;) {
        const struct kop *op = &p->out->v[i];
        if (!kop_is_row(op) || kop_row_kind(op) != ROW_SETTING ||
            strcmp(op->row.link, x->link) != 0)
            break;
        if (vf ? op->setting.id == SET_VF_COUNT : restarts_device(&op->setting))
            return &op->setting;
    }
    return NULL;
}

static void setting_plan(struct planner *p, const void *want_row, const void *have_row)
{
    const struct netsetting *want = want_row, *have = have_row;
    char title[NETMARK_TITLE], from[SETTING_TEXT], to[SETTING_TEXT];
    uint32_t link;
    if (have == NULL || have->fixed || plan_kept_link(p, have->link, &link) == NULL)
        return;
    const struct loan *saved = want == NULL && p->loans != NULL
                                   ? borrowed_find(p->loans, have->link, loan_attr_of(have))
                                   : NULL;
    if (want == NULL && (saved == NULL || !loan_setting_is_due(saved, have)))
        return;
    struct netsetting x = {.id = have->id, .index = have->index, .restores = want == NULL};
    memcpy(x.link, have->link, sizeof(x.link));
    x.value = want != NULL ? want->value : saved->setting;
    x.owner = want != NULL ? want->owner : plan_row_owner(p, link)->owner;
    const struct netsetting *reset = reset_by(p, have);
    if (reset == NULL ? setting_has(have, &x.value)
                      : class_of(have) == SC_VF && have->index >= reset->value.w[0])
        return;
    struct kop *op = plan_add(p->out, want != NULL ? KOP_SETTING_ADD : KOP_SETTING_DELETE, &x.owner,
        "%s: %s %s → %s%s", plan_owner_title(p, link, title), setting_infos[x.id].name,
        setting_format(x.id, &have->value, from), setting_format(x.id, &x.value, to),
        want != NULL ? "" : ", original value restored");
    op->setting = x;
    op->disruptive = restarts_device(&x);
}

/* The settings of queues and virtual functions come last, when those exist again. */
static void setting_invert(struct inverter *v, const struct netstate *before, const struct kop *op)
{
    const struct netsetting *old = rows_find(before, ROW_SETTING, &op->setting);
    if (old == NULL)
        return;
    bool late = class_of(old) == SC_STEERING || class_of(old) == SC_VF;
    undo_add(
        v, late ? UNDO_LAST : UNDO_IN_PLACE, KOP_SETTING_ADD, op, (struct kop){.setting = *old});
}

static bool setting_is_restored(const void *row, const struct netif *l)
{
    (void)row, (void)l;
    return false;
}

/* --- messages and drift ----------------------------------------------------------------------- */

static void setting_text(const struct kop *op, char text[KOP_TEXT])
{
    const struct netsetting *x = &op->setting;
    char value[SETTING_TEXT];
    const char *verb = kop_adds(op) ? "set" : x->restores ? "restore" : "change";
    const char *part = class_of(x) == SC_VF         ? "VF"
                       : x->id == SET_IRQ           ? "interrupt"
                       : class_of(x) == SC_STEERING ? "queue"
                                                    : NULL;
    kop_text_add(text, "%s %s of ", verb, setting_infos[x->id].name);
    if (part != NULL)
        kop_text_add(text, "%s %u of ", part, x->index);
    kop_text_add(text, "%s %s %s", x->link, kop_adds(op) || x->restores ? "to" : "from",
        setting_format(x->id, &x->value, value));
}

static bool setting_is_present(const struct netstate *s, const struct kop *op)
{
    const struct netsetting *have = rows_find(s, ROW_SETTING, &op->setting);
    return kop_adds(op) && have != NULL && setting_has(have, &op->setting.value);
}

static int setting_model(struct netstate *s, const struct kop *op)
{
    for (size_t i = 0; i < s->settings.n; i++)
        if (setting_cmp(&s->settings.v[i], &op->setting) == 0)
            s->settings.v[i].value = op->setting.value;
    return 0;
}

const struct row_type row_setting = {
    .purpose = "the driver settings",
    .fails_alone = true,
    .cmp = setting_cmp,
    .same = setting_same,
    .plan_add = setting_plan,
    .invert = setting_invert,
    .is_restored = setting_is_restored,
    .to_value = setting_to_value,
    .from_value = setting_from_value,
    .format = setting_text,
    .is_present = setting_is_present,
    .model = setting_model,
};
