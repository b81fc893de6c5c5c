/* object_page.c: see query/object_page.h. */
#include "agent/query/object_page.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"

/* NULL: it is no string, integer or boolean. */
static const char *scalar_text(const struct value *v, struct err_text *ret)
{
    return v->type == VALUE_TEXT   ? v->s
           : v->type == VALUE_INT  ? err_text_format(ret, "%lld", (long long)v->i)
           : v->type == VALUE_BOOL ? (v->b ? "true" : "false")
                                   : NULL;
}

int object_filter_check(const struct agent_list_ask *ask, struct err *e)
{
    struct err_text text;
    for (size_t i = 0; ask->where && i < ask->where->n; i++) {
        const char *field = ask->where->keys[i];
        int r = 0;
        if (!ask->kind)
            r = err_set(e, ERR_FIELD_MISSING, what("a filter on fields requires a kind"), NULL,
                fix("add the parameter kind"));
        else if (!schema_field(ask->kind->fields, field))
            r = schema_field_unknown(ask->kind, NULL, field, e);
        else if (!scalar_text(ask->where->v[i], &text))
            r = err_set(e, ERR_FIELD_TYPE, what("the filter on %s is not a single value", field),
                NULL, fix("use a string, an integer or a boolean"));
        if (r < 0) {
            err_at(e, "/where/%.64s", field);
            return r;
        }
    }
    return 0;
}

static bool contains(const struct field *f, const struct value *v, const char *wanted)
{
    struct err_text storage;
    const char *text = scalar_text(v, &storage);
    if (text)
        return (f->type == F_TEXT ? strcmp(text, wanted) : strcasecmp(text, wanted)) == 0;
    for (size_t i = 0; v->type != VALUE_NULL && i < v->n; i++)
        if (contains(f, v->v[i], wanted))
            return true;
    return false;
}

static bool matches(
    const struct intent *in, const struct agent_list_ask *ask, const struct object *o)
{
    struct err_text text;
    if ((ask->after && ID_CMP(&o->id, ask->after) <= 0) ||
        (ask->node && !intent_on_node(in, o, ask->node)) ||
        (ask->source && (!o->source || strcmp(o->source, ask->source) != 0)))
        return false;
    for (size_t i = 0; ask->where && i < ask->where->n; i++) {
        const struct field *f = schema_field(schema_kinds[o->kind].fields, ask->where->keys[i]);
        const struct value *v = ask->node ? NULL : value_get(o->spec, f->name);
        v = v ? v : object_value(o, f->name, ask->node);
        if (!v || !contains(f, v, scalar_text(ask->where->v[i], &text)))
            return false;
    }
    return true;
}

static int by_id(const void *a, const void *b)
{
    return ID_CMP(&(*(const struct object *const *)a)->id, &(*(const struct object *const *)b)->id);
}

void object_page_select(
    const struct intent *in, const struct agent_list_ask *ask, struct object_page *ret)
{
    const struct object *o;
    *ret = (struct object_page){0};
    for (size_t i = 0; (o = intent_each(in, ask->kind ? (int)ask->kind->kind : -1, &i));)
        if (matches(in, ask, o))
            VEC_PUSH(ret, o);
    if ((ask->limit || ask->after) && ret->n > 1)
        qsort(ret->v, ret->n, sizeof(*ret->v), by_id);
    ret->has_more = ask->limit && ret->n > ask->limit;
    if (ret->has_more)
        ret->n = ask->limit;
}
