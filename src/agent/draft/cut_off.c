/* cut_off.c: see draft/cut_off.h. */
#include "agent/draft/cut_off.h"

#include "intent/kinds/ends.h"
#include "intent/kinds/vale.h"
#include "rules/kind.h"

enum { PATH_DEPTH_MAX = 8 }; /* port, switch, overlay, VLAN, VLAN, bond */

/* The name of the next object or interface towards the physical network; NULL: there is none. */
static const char *lower_name(const struct intent *in, const struct object *o, const char *node)
{
    const struct field *fields = schema_kinds[o->kind].fields;
    const char *field = rules_connected_by(o, node);
    if (!field && schema_field(fields, "parent"))
        field = "parent";
    if (field || !schema_field(fields, "endpoints"))
        return field ? object_text(o, field, node) : NULL;
    struct ends ends;
    ends_of_node(in, o, node, &ends);
    const char *underlay = ends.n > 0 ? ends.v[0].under : NULL;
    ends_done(&ends);
    return underlay;
}

/* The object on the node that `o` refers to by this name. */
static const struct object *lower_object(
    const struct intent *in, const struct object *o, const char *name, const char *node)
{
    if (vale_named_by(o))
        return vale_of_port(in, o, node);
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        const struct object *x = schema_kinds[k].is_interface ? intent_find(in, k, name, node, NULL)
                                                              : NULL;
        if (x && intent_on_node(in, x, node))
            return x;
    }
    return NULL;
}

/* An adopted interface keeps running without its object. */
static bool goes_with_object(const struct object *o, const char *node)
{
    const struct value *adopt = value_get(o->spec, "adopt");
    return !adopt || !object_bool(o, "adopt", node);
}

bool cut_off(const struct intent *before, const struct intent *after, const char *node,
    const struct object *o)
{
    const struct object *is = intent_get(after, &o->id);
    if (!is || !intent_on_node(after, is, node))
        return goes_with_object(o, node);
    for (unsigned depth = 0; depth < PATH_DEPTH_MAX; depth++) {
        const struct object *was = intent_get(before, &is->id);
        const char *name = lower_name(after, is, node);
        if (!name)
            return was && lower_name(before, was, node);
        const struct object *lower = lower_object(after, is, name, node);
        if (!lower) {
            lower = lower_object(before, is, name, node);
            return lower && goes_with_object(lower, node);
        }
        is = lower;
    }
    return false;
}
