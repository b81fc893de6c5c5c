/* object_page.c: see query/object_page.h. */
#include "agent/query/object_page.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/project/spec.h"
#include "schema/label_selector.h"

/* NULL: it is no string, integer or boolean. */
static const char *scalar_text(const struct value *v, struct err_text *ret)
{
    return v->type == VALUE_TEXT   ? v->s
           : v->type == VALUE_INT  ? err_text_format(ret, "%lld", (long long)v->i)
           : v->type == VALUE_BOOL ? (v->b ? "true" : "false")
                                   : NULL;
}

/* Adds the filter on one field to `wanted`, in the normal form of a spec. */
static int filter_add(const struct kind_info *kind, const char *field, const struct value *v,
    struct value *wanted, struct err *e)
{
    struct err_text storage;
    const char *text = scalar_text(v, &storage);
    if (!kind)
        return err_set(e, ERR_FIELD_MISSING, what("a filter on fields requires a kind"), NULL,
            fix("add the parameter kind"));
    if (!text || !*text)
        return err_set(e, ERR_FIELD_TYPE, what("the filter on %.64s is not a single value", field),
            NULL, fix("use a string, an integer or a boolean"));
    const struct field *f = schema_field(kind->fields, field);
    if (!f || !(f->flags & FIELD_READ_ONLY))
        return schema_set_from_text(kind, wanted, field, text, e);
    value_set_text(wanted, f->name, text);
    return 0;
}

static bool scalar_matches(const struct field *f, const struct value *v, const struct value *wanted)
{
    struct err_text storage[2];
    struct uint_range range;
    const char *is = scalar_text(v, &storage[0]), *text = scalar_text(wanted, &storage[1]);
    if (!is || !text)
        return false;
    if (wanted->type == VALUE_INT && schema_range_parse(is, 0, UINT32_MAX, &range) == 0)
        return range.first <= (uint64_t)wanted->i && (uint64_t)wanted->i <= range.last;
    if (f->type == F_IP) /* a guest's address may be given with its prefix length */
        return strlen(is) == strcspn(text, "/") && strncasecmp(is, text, strlen(is)) == 0;
    return (f->type == F_TEXT ? strcmp(is, text) : strcasecmp(is, text)) == 0;
}

/* Whether `v`, one of its entries or its value for one node has all parts of `wanted`. */
static bool contains(const struct field *f, const struct value *v, const struct value *wanted)
{
    bool by_key = value_is(v, VALUE_MAP) && wanted->type == VALUE_MAP;
    if (!v)
        return false;
    if (by_key || wanted->type == VALUE_LIST) {
        for (size_t i = 0; i < wanted->n; i++)
            if (!contains(f, by_key ? value_get(v, wanted->keys[i]) : v, wanted->v[i]))
                return false;
        return true;
    }
    for (size_t i = 0; (v->type == VALUE_LIST || v->type == VALUE_MAP) && i < v->n; i++)
        if (contains(f, v->v[i], wanted))
            return true;
    return scalar_matches(f, v, wanted);
}

/* A value that kar has allocated counts as the field's. */
static bool field_matches(const struct agent *a, const struct object *o, const char *node,
    const char *field, const struct value *wanted)
{
    const struct field *f = schema_field(schema_kinds[o->kind].fields, field);
    const struct value *v = node ? NULL : value_get(o->spec, field);
    const char *assigned = strcmp(field, "guest_mac") == 0 ? "assigned_mac"
                           : strcmp(field, "address") == 0 ? "assigned_address"
                           : strcmp(field, "subnet") == 0  ? "assigned_subnet"
                                                           : "";
    return contains(f, v ? v : object_value(o, field, node), wanted) ||
           contains(f, value_get(o->spec, assigned), wanted) ||
           (f->type == F_VNI && wanted->type == VALUE_INT &&
               wanted->i == ledger_vni(a->ledger, &o->id));
}

static bool matches(const struct agent *a, const struct agent_list_ask *ask,
    const struct value *wanted, const struct object *o)
{
    if ((ask->after && ID_CMP(&o->id, ask->after) <= 0) ||
        (ask->node && !intent_on_node(a->intent, o, ask->node)) ||
        !label_selector_match(ask->selector, value_get(o->spec, "labels")) ||
        (ask->source && (!o->source || strcmp(o->source, ask->source) != 0)))
        return false;
    for (size_t i = 0; i < wanted->n; i++)
        if (!field_matches(a, o, ask->node, wanted->keys[i], wanted->v[i]))
            return false;
    return true;
}

static int by_id(const void *a, const void *b)
{
    yield();
    return ID_CMP(&(*(const struct object *const *)a)->id, &(*(const struct object *const *)b)->id);
}

/* Filters apply to what the project sees, so they reveal no hidden field. */
static void select_of_project(const struct agent *a, const struct agent_list_ask *ask,
    const struct value *wanted, struct object_page *ret)
{
    const struct object *project = project_find(a->intent, ask->project);
    if (!project)
        return;
    struct project p = project_open(a->intent, project);
    const struct members_of_project *members = project_members(&p);
    struct agent_list_ask stored = *ask;
    char *source = ask->source ? project_source(p.name, ask->source) : NULL;
    stored.source = source;
    for (size_t i = 0; i <= members->n; i++) {
        yield();
        const struct object *o = i ? members->v[i - 1] : project;
        if (ask->kind && ask->kind->kind != o->kind)
            continue;
        struct object shown = *o;
        shown.spec = project_spec_shown(p.name, o->kind, o->spec);
        if (matches(a, &stored, wanted, &shown))
            VEC_PUSH(ret, o);
        value_free(shown.spec);
    }
    free(source);
    project_close(&p);
}

int object_page_select(
    const struct agent *a, const struct agent_list_ask *ask, struct object_page *ret, struct err *e)
{
    const struct object *o;
    struct value *wanted = value_map();
    int r = 0;
    *ret = (struct object_page){0};
    for (size_t i = 0; r == 0 && ask->where && i < ask->where->n; i++)
        if ((r = filter_add(ask->kind, ask->where->keys[i], ask->where->v[i], wanted, e)) < 0)
            err_at(e, "/where/%.64s", ask->where->keys[i]);
    if (r == 0 && ask->project)
        select_of_project(a, ask, wanted, ret);
    for (size_t i = 0; r == 0 && !ask->project &&
                       (o = intent_each(a->intent, ask->kind ? (int)ask->kind->kind : -1, &i));)
        if (matches(a, ask, wanted, o))
            VEC_PUSH(ret, o);
    value_free(wanted);
    if ((ask->limit || ask->after) && ret->n > 1)
        qsort(ret->v, ret->n, sizeof(*ret->v), by_id);
    ret->has_more = ask->limit && ret->n > ask->limit;
    if (ret->has_more)
        ret->n = ask->limit;
    return r;
}
