/* row_element.c: the elements of the sets and maps of nftables parts (nftables/part.h).
 *
 * Data and limit are part of a row's key, so a change of them is a deletion and an addition in one
 * transaction. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "netcfg/model/netmodel.h"
#include "netcfg/nftables/part.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

/* What the kernel tells elements apart by. */
static int key_cmp(const struct netelement *a, const struct netelement *b)
{
    int c = CMP(a->part << 8 | a->set, b->part << 8 | b->set);
    if (c == 0)
        c = memcmp(a->key, b->key, sizeof(a->key));
    return c != 0 ? c : memcmp(a->last, b->last, sizeof(a->last));
}

static int element_cmp(const void *x, const void *y)
{
    const struct netelement *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    if (c == 0)
        c = key_cmp(a, b);
    if (c == 0)
        c = memcmp(a->data, b->data, sizeof(a->data));
    return c != 0 ? c : CMP(a->limit, b->limit);
}

/* What precedes the reason. The `link` of a firewall's element is a hash. */
static const char *subject_of(const struct netif *l, struct err_text *ret)
{
    char title[NETMARK_TITLE];
    return l != NULL ? err_text_format(ret, "%s: ", netmark_title(l, title)) : "";
}

/* --- plan ------------------------------------------------------------------------------------- */

static void element_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct netelement *e = have;
    struct err_text subject;
    if (want != NULL)
        return;
    const struct netif *l = netstate_link(p->have, e->link);
    if (l == NULL || !l->ours)
        l = netstate_link(p->want, e->link);
    plan_add(p->out, KOP_ELEMENT_DELETE, l != NULL ? &l->owner : &e->owner, "%s%s not configured",
        subject_of(l, &subject), nft_set_of(e)->purpose)
        ->element = *e;
}

static void element_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netelement *e = want;
    struct err_text subject;
    if (have != NULL)
        return;
    const struct netif *l = netstate_link(p->want, e->link);
    plan_add(p->out, KOP_ELEMENT_ADD, &e->owner, "%s%s configured", subject_of(l, &subject),
        nft_set_of(e)->purpose)
        ->element = *e;
}

/* The first elements of a port that is in its bridge already are not undone: they may be the repair
 * of a flushed ruleset. */
static void element_invert(struct inverter *v, const struct netstate *before, const struct kop *op)
{
    const struct netif *l = netstate_link(before, op->row.link);
    bool attached = l != NULL && netif_name(l, NA_MASTER)[0] != '\0';
    if (kop_adds(op) && attached &&
        rows_each_on(before, ROW_ELEMENT, op->row.link, &(size_t){0}) == NULL)
        return;
    undo_add(v, UNDO_IN_PLACE, kop_row_type(ROW_ELEMENT, !kop_adds(op)), op, *op);
}

static bool element_is_preserved(const void *row)
{
    return !nft_part(((const struct netelement *)row)->part)->is_always_rendered;
}

/* When the tables are flushed or damaged, that alone is reported. */
static bool element_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    return netstate_has_ruleset(verified) &&
           (!netstate_has_ruleset(actual) ||
               !(actual->rulesets.v[0].parts & 1U << op->element.part));
}

/* --- journal and messages --------------------------------------------------------------------- */

static void bytes_set(struct value *v, const char *key, const uint8_t *bytes, size_t n)
{
    char text[2 * ELEMENT_KEY_BYTES + 1] = "";
    for (size_t i = 0; i < n; i++)
        snprintf(text + 2 * i, 3, "%02x", bytes[i]);
    if (n > 0)
        value_set_text(v, key, text);
}

static bool bytes_get(const struct value *v, const char *key, size_t n, uint8_t *ret)
{
    const char *text = value_get_text(v, key);
    if (text == NULL)
        return n == 0;
    if (strlen(text) != 2 * n || strspn(text, "0123456789abcdef") != 2 * n)
        return false;
    for (size_t i = 0; i < n; i++)
        ret[i] = (uint8_t)strtoul((char[]){text[2 * i], text[2 * i + 1], '\0'}, NULL, 16);
    return true;
}

static size_t last_bytes(const struct netelement *e)
{
    return nft_set_of(e)->flags & NFT_INTERVALS ? element_key_bytes(e) : 0;
}

static void element_to_value(const void *row, struct value *v)
{
    const struct netelement *e = row;
    value_set_text(v, "set", nft_set_of(e)->name);
    bytes_set(v, "key", e->key, element_key_bytes(e));
    bytes_set(v, "last", e->last, last_bytes(e));
    bytes_set(v, "data", e->data, element_data_bytes(e));
    if (e->limit != 0)
        value_set_int(v, "limit", e->limit);
    if (e->timeout_s != 0)
        value_set_int(v, "timeout_s", e->timeout_s);
}

static int element_from_value(const struct value *v, void *row, struct err *err)
{
    struct netelement *e = row;
    uint64_t limit = 0, timeout_s = 0;
    int code = netvalue_uint(v, "limit", UINT32_MAX, &limit, err);
    if (code == 0)
        code = netvalue_uint(v, "timeout_s", UINT32_MAX, &timeout_s, err);
    if (code != 0)
        return code;
    e->limit = (uint32_t)limit;
    e->timeout_s = (uint32_t)timeout_s;
    const char *set = value_get_text(v, "set");
    bool sound = set != NULL && nft_set_find(set, e) &&
                 bytes_get(v, "key", element_key_bytes(e), e->key) &&
                 bytes_get(v, "last", last_bytes(e), e->last) &&
                 bytes_get(v, "data", element_data_bytes(e), e->data) && element_is_valid(e);
    return sound ? 0 : netvalue_bad(err, "set element");
}

static void element_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct netelement *e = &op->element;
    struct buf b = BUF_INIT;
    element_format_key(e, false, &b);
    element_format_data(e, false, &b);
    if (e->limit != 0)
        buf_printf(&b, " at %u/%s", e->limit, nft_set_of(e)->flags & NFT_PER_MINUTE ? "min" : "s");
    kop_text_add(text, "%s %s %s %s (%s)", kop_adds(op) ? "add" : "remove", buf_cstr(&b),
        kop_adds(op) ? "to" : "from", nft_set_of(e)->name, nft_set_of(e)->purpose);
    buf_done(&b);
}

/* --- fake kernel ------------------------------------------------------------------------------ */

static int element_model(struct netstate *s, const struct kop *op)
{
    const struct netelement *e = &op->element;
    if (kop_adds(op) && (!netstate_has_ruleset(s) || !(s->rulesets.v[0].parts & 1U << e->part)))
        return ENODEV;
    for (size_t i = 0; kop_adds(op) && i < s->elements.n; i++)
        if (key_cmp(&s->elements.v[i], e) == 0 && element_cmp(&s->elements.v[i], e) != 0)
            return EEXIST;
    return netmodel_row_apply(s, op);
}

const struct row_type row_element = {
    .purpose = "the packet filter",
    .scope = ROW_BY_NAME,
    .protects = true,
    .cmp = element_cmp,
    .plan_delete = element_plan_delete,
    .plan_add = element_plan_add,
    .invert = element_invert,
    .is_preserved = element_is_preserved,
    .to_value = element_to_value,
    .from_value = element_from_value,
    .format = element_format,
    .is_side_effect = element_is_side_effect,
    .model = element_model,
};
