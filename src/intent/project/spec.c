/* spec.c: see intent/project/spec.h. */
#include "intent/project/spec.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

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
    bool merges; /* equal names in a list */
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

/* Two spellings can have one full name, and a rename can give a list a name that it has already.
 * The schema would refuse every later edit of the object. */
static void merge_equal(struct value *list)
{
    struct map seen = MAP_INIT_SEEDED((uintptr_t)list);
    size_t kept = 0;
    for (size_t i = 0; i < list->n; i++) {
        if (value_is(list->v[i], VALUE_TEXT) && map_set_str(&seen, list->v[i]->s, list))
            value_free(list->v[i]);
        else
            list->v[kept++] = list->v[i];
    }
    list->n = kept;
    map_done(&seen);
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
    if (x->merges && value_is(*slot, VALUE_LIST) && (f->refs || f->type == F_TARGET))
        merge_equal(v);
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

static void replace_names(enum kind kind, struct value *spec, project_name_fn fn, void *ctx)
{
    visit_members(&(struct visitor){fn, ctx, true}, schema_kinds[kind].fields, spec);
}

/* The names in a stored spec, as a set of such keys. One name can mean objects of several kinds. */
struct stored_names {
    const char *project;
    struct map all;
};

static const char *key_of(unsigned kinds, const char *name, struct err_text *ret)
{
    err_text_format(ret, "%x %s", kinds, name);
    for (char *p = ret->s; *p; p++)
        *p = (char)tolower((unsigned char)*p);
    return ret->s;
}
#define KEY_OF(kinds, name) key_of(kinds, name, &(struct err_text){{0}})

static const char *note_name(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    struct stored_names *x = ctx;
    (void)f;
    map_set_str(&x->all, KEY_OF(kinds, name), x);
    return NULL;
}

/* `all` is the caller's to release. */
static struct stored_names stored_names_of(const char *project, enum kind kind, struct value *spec)
{
    struct stored_names x = {project, MAP_INIT_SEEDED((uintptr_t)spec)};
    project_each_name(kind, spec, note_name, &x);
    return x;
}

static bool is_stored(const struct stored_names *x, unsigned kinds, const char *name)
{
    return map_get_str(&x->all, KEY_OF(kinds, name)) != NULL;
}

/* A name stays full if its short form would be read as something else: as a keyword, like that of a
 * firewall acme.any, or as another name of the spec, like the operator's router `core` beside
 * acme.core. */
static const char *shorten(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    const struct stored_names *x = ctx;
    const char *rest = project_short_name(x->project, name);
    bool is_name = f->type == F_TARGET || f->flags & FIELD_CONSENT || schema_is_reference(f, rest);
    return rest != name && is_name && !is_stored(x, kinds, rest) ? rest : NULL;
}

struct value *project_spec_shown(const char *project, enum kind kind, const struct value *spec)
{
    struct value *shown = value_map();
    for (size_t i = 0; value_is(spec, VALUE_MAP) && i < spec->n; i++)
        if (project_sees(schema_field(schema_kinds[kind].fields, spec->keys[i]), spec->v[i]))
            value_append(shown, spec->keys[i], value_clone(spec->v[i]));
    struct stored_names names = stored_names_of(project, kind, shown);
    replace_names(kind, shown, shorten, &names);
    map_done(&names.all);
    return shown;
}

struct expansion {
    struct project *p;
    struct stored_names live;
    char text[QUALIFIED_BYTES];
};

static bool has_member(struct project *p, unsigned kinds, const char *stored)
{
    const struct members_of_project *members = project_members(p);
    for (size_t i = 0; i < members->n; i++)
        if (kinds & 1u << members->v[i]->kind && strcasecmp(members->v[i]->name, stored) == 0)
            return true;
    return false;
}

/* The inverse of shorten. An edit must not redirect the names that it leaves alone, unless their
 * object is absent and another member has that short name now. */
static const char *expand(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    struct expansion *x = ctx;
    const struct object *member = project_member_named(x->p, name);
    const bool is_consent = f->flags & FIELD_CONSENT, has_plain = is_stored(&x->live, kinds, name);
    const bool has_qualified = is_stored(
        &x->live, kinds, project_qualify(x->p->name, name, x->text));
    const char *stored = has_plain ? name : has_qualified ? x->text : NULL;
    if (stored &&
        (!member || strcasecmp(member->name, stored) == 0 ||
            (has_plain && (is_consent || has_qualified)) || has_member(x->p, kinds, stored)))
        return stored;
    if (is_consent && strchr(name, '.') && !member)
        return NULL; /* the full name of another project's object */
    return project_full_name(x->p, name, x->text);
}

void project_spec_expand(struct project *p, const struct object *live, struct object *o)
{
    struct expansion x = {p, stored_names_of(p->name, o->kind, live ? live->spec : NULL)};
    replace_names(o->kind, o->spec, expand, &x);
    map_done(&x.live.all);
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
