/* reference.c: see intent/reference.h. */
#include "intent/reference.h"

#include "intent/kinds/router.h"

/* The field itself, or the member of its entries, that has the names; NULL: none. */
static const struct field *naming_field(const struct field *f)
{
    for (const struct field *m = f->fields; m && m->name; m++)
        if (m->type == F_PEER)
            return m;
    return f->type == F_REF && (f->of || f->refs & (K(ROUTER) | K(FIREWALL) | K(PORT))) ? f : NULL;
}

bool field_is_reference(const struct field *f)
{
    return naming_field(f) != NULL;
}

static void each_name(
    const struct field *f, struct value *v, struct reference *ref, reference_fn fn, void *ctx)
{
    bool is_list = value_is(v, VALUE_LIST);
    for (size_t i = 0; i < (is_list ? v->n : 1); i++) {
        ref->name = is_list ? v->v[i] : v;
        if (value_is(ref->name, VALUE_TEXT) && schema_is_reference(f, ref->name->s))
            fn(ctx, ref);
    }
}

void references_each(const struct object *o, reference_fn fn, void *ctx)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct field *names = naming_field(f);
        struct value *v = names ? value_get(o->spec, f->name) : NULL;
        if (!v)
            continue;
        struct reference ref = {.field = f, .kinds = names->refs};
        if (names == f)
            each_name(f, v, &ref, fn, ctx);
        for (; names != f && v->type == VALUE_LIST && ref.entry < v->n; ref.entry++)
            each_name(names, value_get(v->v[ref.entry], names->name), &ref, fn, ctx);
    }
}

/* The node on which the names of `by` are looked up; NULL: in the whole cluster. */
static const char *home_of(const struct object *by)
{
    if (by->kind == KIND_ROUTER)
        return router_exit_of(by).nodes[0];
    const struct value *exits = by->kind == KIND_PROJECT ? value_get(by->spec, "exit_nodes") : NULL;
    if (value_is(exits, VALUE_LIST) && exits->n > 0 && value_is(exits->v[0], VALUE_TEXT))
        return exits->v[0]->s;
    bool has_home = by->kind == KIND_PORT ? by->nodes.type == NODES_LIST && by->nodes.n > 0
                                          : nodes_is_local(&by->nodes);
    return has_home ? by->nodes.names[0] : NULL;
}

const struct object *reference_target(
    const struct intent *in, const struct object *by, const struct reference *ref)
{
    const struct object *o = NULL;
    for (enum kind k = 0; !o && k < KIND_COUNT; k++)
        if (ref->kinds & 1u << k)
            o = intent_find(in, k, ref->name->s, home_of(by), NULL);
    return o;
}

struct search {
    const struct intent *in;
    const struct object *by, *target;
    const char *to; /* NULL: nothing is renamed */
    bool found;
};

static void match(void *ctx, const struct reference *ref)
{
    struct search *s = ctx;
    const struct object *o = ifname_same(ref->name->s, s->target->name)
                                 ? reference_target(s->in, s->by, ref)
                                 : NULL;
    if (!o || !ID_EQ(&o->id, &s->target->id))
        return;
    s->found = true;
    if (!s->to)
        return;
    struct value *renamed = value_text(s->to), old = *ref->name;
    *ref->name = *renamed;
    *renamed = old;
    value_free(renamed);
}

bool references_include(
    const struct intent *in, const struct object *by, const struct object *target)
{
    struct search s = {in, by, target, NULL, false};
    references_each(by, match, &s);
    return s.found;
}

unsigned reference_user_kinds(enum kind target)
{
    unsigned kinds = 0;
    for (enum kind k = 0; k < KIND_COUNT; k++)
        for (const struct field *f = schema_kinds[k].fields; f->name; f++)
            if (naming_field(f) && naming_field(f)->refs & 1u << target)
                kinds |= 1u << k;
    return kinds;
}

void references_rename(
    const struct intent *in, struct object *copy, const struct object *target, const char *to)
{
    references_each(copy, match, &(struct search){in, copy, target, to, false});
}
