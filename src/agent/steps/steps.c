/* steps.c: see steps/steps.h. */
#include "agent/steps/steps.h"

#include <ctype.h>

#include "base/mem.h"
#include "intent/project/project.h"
#include "netcfg/plan/plan_steps.h"

struct value *steps_add(
    struct value *steps, const struct object *o, const char *text, bool disruptive)
{
    struct value *v = value_add(steps, value_map());
    value_set(v, "text", value_printf("%c%s", toupper((unsigned char)text[0]), text + 1));
    if (o) {
        value_set_text(v, "kind", schema_kinds[o->kind].name);
        value_set_text(v, "name", o->name);
    }
    if (disruptive)
        value_set_bool(v, "disruptive", true);
    return v;
}

void steps_set_origin(struct value *step, const struct object *o, bool is_readable)
{
    if (!object_project(o))
        return;
    value_set_text(step, "project", object_project(o));
    value_set_text(step, "origin", origin_text(is_readable ? ORIGIN_PROJECT : ORIGIN_OUTSIDE));
}

static bool has(const struct map *set, const object_id *id)
{
    return map_get(set, id->b, ID_BYTES) != NULL;
}

/* The objects that the user has edited. */
static struct map edited_objects(const struct change *c)
{
    struct map edited = MAP_INIT;
    for (size_t i = 0; c && i < c->ops_n; i++)
        if (!schema_kinds[c->ops[i].object->kind].is_managed)
            effects_note(&edited, c->ops[i].object);
    return edited;
}

/* A step stays internal only if another one explains it: one of its own object, or, if the user has
 * edited other objects, any step. */
static void choose_internal(struct effects *x, struct plan_steps *kernel, size_t effects_n)
{
    struct map edited = edited_objects(x->change);
    bool any_visible = effects_n > 0;
    for (struct plan_step *s = kernel->v; s < VEC_END(kernel); s++) {
        s->internal |= has(&x->replaced, &s->object);
        s->internal &= !s->disruptive && !s->host_wide;
        if (!s->internal)
            map_set(&x->described, s->object.b, ID_BYTES, x);
        any_visible |= !s->internal;
    }
    for (struct plan_step *s = kernel->v; s < VEC_END(kernel); s++) {
        bool is_side_effect = edited.n > 0 ? !has(&edited, &s->object) : ID_IS_ZERO(&s->object);
        s->internal &= has(&x->described, &s->object) || (is_side_effect && any_visible);
    }
    map_done(&edited);
}

static const struct object *object_of(const struct effects *x, const object_id *id)
{
    const struct object *o = intent_get(x->after, id);
    return o ? o : intent_get(x->whole, id);
}

/* The interface of a port of type `existing` has no owner, but the port's name. */
static bool is_readable(const struct effects *x, const struct plan_step *s, const struct object *o)
{
    for (const struct step_link *l = s->links; l < ARRAY_END(s->links, s->links_n); l++)
        if (!object_is_in(object_of(x, &l->owner), object_project(o)) &&
            !(ID_IS_ZERO(&l->owner) && ifname_is_of(l->name, o->name)))
            return false;
    return s->is_readable;
}

static void add_kernel_step(const struct effects *x, const struct plan_step *s, struct value *to)
{
    const struct object *o = object_of(x, &s->object);
    const char *text = s->lacks_object && o
                           ? what("%s of %s %s", s->text, schema_kinds[o->kind].label, o->name)
                           : s->text;
    struct value *v = steps_add(to, o, text, s->disruptive);
    if (s->internal)
        value_set_bool(v, "internal", true);
    steps_set_origin(v, o, o && is_readable(x, s, o));
}

/* Networks come before the kernel's steps, which create the ports, and the guests' settings after
 * them. */
static struct value *steps_of(
    struct effects *x, const struct plan *p, const struct netstate *actual)
{
    struct value *list = value_list(), *later = value_list();
    struct plan_steps kernel;
    plan_steps(p, actual, &kernel);
    for (const struct plan_step *s = kernel.v; s < VEC_END(&kernel); s++)
        map_set(&x->planned, s->object.b, ID_BYTES, x);
    if (x->change) {
        x->steps = list;
        effects_on_networks(x);
        x->steps = later;
        effects_on_guests(x);
        effects_of_firewalls(x);
    }
    choose_internal(x, &kernel, list->n + later->n);
    for (const struct plan_step *s = kernel.v; s < VEC_END(&kernel); s++)
        add_kernel_step(x, s, list);
    for (size_t i = 0; i < later->n; i++)
        value_add(list, value_clone(later->v[i]));
    value_free(later);
    plan_steps_done(&kernel);
    map_done(&x->planned);
    map_done(&x->described);
    map_done(&x->replaced);
    return list;
}

struct value *steps_to_value(const struct plan *plan, const struct netstate *actual,
    const struct intent *before, const struct intent *after)
{
    return steps_of(&(struct effects){.whole = before, .after = after}, plan, actual);
}

struct value *steps_with_effects(
    struct effects x, const struct plan *plan, const struct netstate *actual)
{
    return steps_of(&x, plan, actual);
}
