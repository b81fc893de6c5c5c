/* version_gate.c: see draft/version_gate.h. */
#include "agent/draft/version_gate.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "base/yield.h"
#include "intent/requirement.h"
#include "intent/words.h"

static bool is_kind(const struct requirement *r)
{
    return strcmp(r->field, "kind") == 0;
}

static const char *setting_text(
    const struct object *o, const struct requirement *r, struct err_text *ret)
{
    return r->label     ? r->label
           : is_kind(r) ? err_text_format(ret, "the kind %s", schema_kinds[o->kind].name)
                        : err_text_format(ret, "the field %s", r->field);
}

/* The first object in `after` that the node does not support, unless that was so `before` (may be
 * NULL) too. */
static const struct object *first_unsupported(const struct intent *before,
    const struct intent *after, const char *node, enum feature_level level, struct requirement *ret)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(after, -1, &i));) {
        yield();
        const struct object *was = before ? intent_get(before, &o->id) : NULL;
        *ret = requirement_unmet(after, o, node, level);
        if (ret->field && !(was && requirement_unmet(before, was, node, level).field))
            return o;
    }
    return NULL;
}

static int check_op(
    const struct agent *a, struct draft *d, size_t op, const struct cluster_member *m)
{
    const struct object *put = d->change->ops[op].object, *o = put;
    struct requirement r = requirement_unmet(d->after, o, m->name, m->level);
    struct err_text text;
    if (!r.field && o->kind == KIND_NODE && strcmp(o->name, m->name) == 0)
        o = first_unsupported(a->intent, d->after, m->name, m->level, &r);
    if (!o || !r.field)
        return 0;
    struct err *e = errs_add(&d->errs);
    int code = err_set(e, is_kind(&r) ? ERR_KIND_UNKNOWN : ERR_FIELD_UNKNOWN,
        what("%s does not support %s", m->name, setting_text(o, &r, &text)),
        why("%s requires kar %s on %s, and %s runs %s", TITLE_OF(o), level_text(r.since.level),
            r.since.scope == SCOPE_ALL_NODES ? "all nodes" : "its nodes", m->name,
            level_text(m->level)),
        fix("upgrade kar on %s, then repeat the change", m->name));
    if (!d->doc_of_op)
        err_at(e, "/name");
    else if (o != put || is_kind(&r))
        err_at(e, "/docs/%zu", d->doc_of_op[op]);
    else
        err_at(e, "/docs/%zu/%s%s", d->doc_of_op[op],
            schema_field(schema_kinds[o->kind].fields, r.field) ? "spec/" : "", r.field);
    return code;
}

int version_gate(const struct agent *a, struct draft *d)
{
    int first = 0;
    for (size_t i = 0; i < a->members->n && !first; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!member_lacks_level(m, LEVEL_CURRENT) || !intent_node(d->after, ID_TEXT(&m->is.id)))
            continue;
        for (size_t op = 0; op < d->change->ops_n; op++) {
            yield();
            int r = d->change->ops[op].type == OP_PUT ? check_op(a, d, op, m) : 0;
            first = first ? first : r;
        }
    }
    return first;
}

int version_gate_join(
    const struct intent *after, const char *node, enum feature_level level, struct err *e)
{
    struct requirement r;
    struct err_text text;
    const struct object *o = level < LEVEL_CURRENT ? first_unsupported(NULL, after, node, level, &r)
                                                   : NULL;
    if (!o)
        return 0;
    return err_set(e, ERR_DENIED, what("this kard is too old for this cluster"),
        why("%s uses %s; upgrade kar to %s or later, then join", TITLE_OF(o),
            setting_text(o, &r, &text), level_text(r.since.level)),
        NULL);
}
