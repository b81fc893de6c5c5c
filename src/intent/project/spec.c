/* spec.c: see intent/project/spec.h. */
#include "intent/project/spec.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "schema/target.h"

bool project_field_has(const struct field *f, const struct value *v, unsigned flags)
{
    if (!f || !(f->flags & flags))
        return false;
    if (f->type != F_STRUCT || (!value_is(v, VALUE_LIST) && !value_is(v, VALUE_MAP)))
        return true;
    for (size_t i = 0; i < v->n; i++)
        if (!project_field_has(
                v->type == VALUE_MAP ? schema_field(f->fields, v->keys[i]) : f, v->v[i], flags))
            return false;
    return true;
}

/* --- names ------------------------------------------------------------------------------------ */

struct visitor {
    project_name_fn fn;
    void *ctx;
};

static void visit_text(const struct visitor *x, const struct field *f, struct value **slot)
{
    const char *text = (*slot)->s, *to = NULL;
    char name[LONG_NAME_BYTES];
    uint16_t number;
    size_t n = strlen(text);
    if (f->type == F_TARGET && target_name_parse(text, 0, name, &number)) {
        to = x->fn(x->ctx, f, K(PORT), name);
        n = strlen(name);
    } else if (f->flags & FIELD_CONSENT ||
               (f->refs & K_IN_PROJECT && schema_is_reference(f, text))) {
        to = x->fn(x->ctx, f, f->refs, text);
    }
    if (!to)
        return;
    struct value *replacement = value_printf("%s%s", to, text + n);
    value_free(*slot);
    *slot = replacement;
}

static void visit_members(const struct visitor *x, const struct field *fields, struct value *map);

static void visit(const struct visitor *x, const struct field *f, struct value **slot)
{
    struct value *v = *slot;
    if (v->type == VALUE_TEXT)
        visit_text(x, f, slot);
    else if (v->type == VALUE_MAP && f->type == F_STRUCT)
        visit_members(x, f->fields, v);
    for (size_t i = 0; value_is(*slot, VALUE_LIST) && i < v->n; i++)
        visit(x, f, &v->v[i]);
}

static void visit_members(const struct visitor *x, const struct field *fields, struct value *map)
{
    for (size_t i = 0; value_is(map, VALUE_MAP) && i < map->n; i++) {
        const struct field *f = schema_field(fields, map->keys[i]);
        if (f && f->flags & FIELD_PROJECT_SETS)
            visit(x, f, &map->v[i]);
    }
}

void project_each_name(enum kind kind, struct value *spec, project_name_fn fn, void *ctx)
{
    visit_members(&(struct visitor){fn, ctx}, schema_kinds[kind].fields, spec);
}

/* A firewall that is stored as acme.any must not turn into the keyword. */
static const char *shorten(void *project, const struct field *f, unsigned kinds, const char *name)
{
    const char *rest = project_short_name(project, name);
    (void)kinds;
    return rest != name &&
                   (f->type == F_TARGET || f->flags & FIELD_CONSENT || schema_is_reference(f, rest))
               ? rest
               : NULL;
}

struct value *project_spec_shown(const char *project, enum kind kind, const struct value *spec)
{
    struct value *shown = value_map();
    for (size_t i = 0; value_is(spec, VALUE_MAP) && i < spec->n; i++)
        if (project_sees(schema_field(schema_kinds[kind].fields, spec->keys[i]), spec->v[i]))
            value_append(shown, spec->keys[i], value_clone(spec->v[i]));
    project_each_name(kind, shown, shorten, (void *)project);
    return shown;
}

struct expansion {
    struct project *p;
    struct map stored; /* the names of the live object, by the form in which they are shown */
    char text[QUALIFIED_BYTES];
};

static const char *note_stored(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    struct expansion *x = ctx;
    const char *shown = shorten((void *)x->p->name, f, kinds, name);
    free(map_set_str(&x->stored, shown ? shown : name, mem_strdup(name)));
    return NULL;
}

static const char *expand(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    struct expansion *x = ctx;
    const char *stored = project_member_named(x->p, name) ? NULL : map_get_str(&x->stored, name);
    (void)kinds;
    if (!stored && f->flags & FIELD_CONSENT && strchr(name, '.') &&
        !project_member_named(x->p, name))
        return NULL; /* the full name of another project's object */
    return stored ? stored : project_full_name(x->p, name, x->text);
}

void project_spec_expand(struct project *p, const struct object *live, struct object *o)
{
    struct expansion x = {p, MAP_INIT_SEEDED(p->by_short_name.seed)};
    struct value *stored = live ? value_clone(live->spec) : NULL;
    project_each_name(o->kind, stored, note_stored, &x);
    project_each_name(o->kind, o->spec, expand, &x);
    map_done_with(&x.stored, free);
    value_free(stored);
}

/* --- the schema ------------------------------------------------------------------------------- */

static void reduce_fields(const struct field *fields, struct value *described)
{
    const struct value *all = value_get(described, "fields");
    struct value *kept = value_list();
    for (size_t i = 0; i < all->n; i++) {
        const struct field *f = schema_field(fields, value_get_text(all->v[i], "name"));
        if (!project_sees(f, NULL))
            continue;
        struct value *v = value_add(kept, value_clone(all->v[i]));
        if (!(f->flags & FIELD_PROJECT_SETS))
            value_set_bool(v, "read_only", true);
        if (f->fields)
            reduce_fields(f->fields, v);
    }
    value_set(described, "fields", kept);
}

void project_schema_reduce(struct value *description)
{
    const struct value *all = value_get(description, "kinds");
    struct value *kept = value_list();
    for (size_t i = 0; i < all->n; i++) {
        const struct kind_info *kind = schema_kind(value_get_text(all->v[i], "name"));
        if (!((K_IN_PROJECT | K(PROJECT)) & 1u << kind->kind))
            continue;
        struct value *v = value_add(kept, value_clone(all->v[i]));
        reduce_fields(kind->fields, v);
        value_set(v, "choices", NULL); /* they select underlays and fast switches */
    }
    value_set(description, "kinds", kept);
}
