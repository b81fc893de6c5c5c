/* effects.c: see steps/effects.h. */
#include "agent/steps/effects.h"

#include "agent/steps/steps.h"

static const struct object *on_node(const struct intent *in, const object_id *id, const char *node)
{
    const struct object *o = intent_get(in, id);
    return o && intent_on_node(in, o, node) ? o : NULL;
}

struct object_edit effects_edit_of(const struct effects *x, const object_id *id)
{
    return (struct object_edit){
        on_node(x->before, id, x->node_before), on_node(x->after, id, x->node)};
}

void effects_note(struct map *set, const struct object *o)
{
    map_set(set, o->id.b, ID_BYTES, set);
}

void effects_say(struct effects *x, const struct object *o, const char *text)
{
    steps_set_origin(steps_add(x->steps, o, text, false), o, !x->names_outside);
    effects_note(&x->described, o);
}
