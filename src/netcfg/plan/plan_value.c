/* plan_value.c: a plan as a value: the journal's form, and the rows of `karctl plan -o json`. */
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

enum { PLAN_OPS_MAX = 1 << 20 }; /* a journal with more was not written by us */

#define ROW_NAMES(NAME, name, ...) #name "-add", #name "-delete",

static const char *const type_names[KOP_TYPES] = {
    [KOP_LINK_CREATE] = "link-create",
    [KOP_LINK_DELETE] = "link-delete",
    [KOP_LINK_SET] = "link-set",
    [KOP_LINK_MARK] = "link-mark",
    [KOP_LINK_RENAME] = "link-rename",
    ROW_TABLE(ROW_NAMES) /* "addr-add", "addr-delete", … */
};

const char *kop_type_text(enum kop_type t)
{
    return t < KOP_TYPES ? type_names[t] : "?";
}

static struct value *operand_to_value(const struct kop *op)
{
    return kop_is_row(op) ? row_to_value(kop_row_kind(op), &op->row) : netif_to_value(op->link);
}

struct value *plan_to_value(const struct plan *p)
{
    struct value *list = value_list();
    for (size_t i = 0; i < p->n; i++) {
        yield();
        struct value *v = value_map();
        value_set_text(v, "op", type_names[p->v[i].type]);
        value_set_text(v, "reason", p->v[i].reason);
        netid_set(v, "object", &p->v[i].object);
        if (p->v[i].disruptive)
            value_set_bool(v, "disruptive", true);
        if (p->v[i].new_name[0])
            value_set_text(v, "new_name", p->v[i].new_name);
        if (p->v[i].vid_last)
            value_set_int(v, "vid_last", p->v[i].vid_last);
        value_set(v, "row", operand_to_value(&p->v[i]));
        value_add(list, v);
    }
    return list;
}

static int operand_from_value(const struct value *row, struct kop *op, struct err *e)
{
    if (kop_is_row(op))
        return row_from_value(kop_row_kind(op), row, &op->row, e);
    struct netif l;
    int code = netif_from_value(row, &l, e);
    if (code == 0)
        op->link = mem_dup(&l, sizeof(l));
    return code;
}

static int kop_from_value(const struct value *v, struct kop *ret, struct err *e)
{
    struct kop op = {.type = KOP_TYPES};
    const char *name = value_get_text(v, "op"), *reason = value_get_text(v, "reason");
    const char *new_name = value_get_text(v, "new_name");
    for (enum kop_type t = 0; name != NULL && t < KOP_TYPES; t++) {
        if (strcmp(name, type_names[t]) == 0)
            op.type = t;
    }
    if (op.type == KOP_TYPES || (new_name != NULL && strlen(new_name) > IFNAME_MAX))
        return err_set(e, ERR_SYNTAX, what("a stored operation cannot be read"),
            why("it was written by another version of kard"), NULL);
    snprintf(op.reason, sizeof(op.reason), "%s", reason != NULL ? reason : "");
    snprintf(op.new_name, sizeof(op.new_name), "%s", new_name != NULL ? new_name : "");
    op.disruptive = value_get_bool(v, "disruptive", false);
    op.vid_last = (uint16_t)(value_get_int(v, "vid_last", 0) & 0xfff);
    int code = netid_get(v, "object", &op.object, e);
    if (code == 0)
        code = operand_from_value(value_get(v, "row"), &op, e);
    if (code == 0)
        *ret = op;
    return code;
}

int plan_from_value(const struct value *v, struct plan *ret, struct err *e)
{
    struct plan p = {0};
    if (!value_is(v, VALUE_LIST) || v->n > PLAN_OPS_MAX)
        return err_set(e, ERR_SYNTAX, what("a stored plan cannot be read"),
            why("it was written by another version of kard"), NULL);
    for (size_t i = 0; i < v->n; i++) {
        struct kop op;
        int code = kop_from_value(v->v[i], &op, e);
        if (code != 0) {
            plan_done(&p);
            return code;
        }
        VEC_PUSH(&p, op);
        p.disruptive |= op.disruptive;
    }
    *ret = p;
    return 0;
}
