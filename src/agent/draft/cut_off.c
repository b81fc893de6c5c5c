/* cut_off.c: see draft/cut_off.h. */
#include "agent/draft/cut_off.h"

#include "intent/kinds/ends.h"
#include "intent/kinds/uplinks.h"
#include "intent/kinds/vale.h"
#include "rules/kind.h"

enum { PATH_DEPTH_MAX = 8 }; /* port, switch, overlay, VLAN, VLAN, bond */

/* The name of the next object or interface towards the physical network; NULL: there is none. */
static const char *lower_name(const struct intent *in, const struct object *o, const char *node)
{
    const struct field *fields = schema_kinds[o->kind].fields;
    const char *field = rules_connected_by(o, node);
    if (uplinks_count(o, node) > 0)
        return uplinks_each(o, node, &(size_t){0});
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

struct path {
    const struct intent *before, *after;
    const char *node;
};

static bool loses_path(const struct path *p, const struct object *o, unsigned depth);

static bool loses_path_through(
    const struct path *p, const struct object *o, const char *name, unsigned depth)
{
    const struct object *lower = lower_object(p->after, o, name, p->node);
    if (lower)
        return depth + 1 < PATH_DEPTH_MAX && loses_path(p, lower, depth + 1);
    lower = lower_object(p->before, o, name, p->node);
    return lower && goes_with_object(lower, p->node);
}

/* A switch needs only one of its uplinks. */
static bool loses_path(const struct path *p, const struct object *o, unsigned depth)
{
    const struct object *was = intent_get(p->before, &o->id);
    const char *name = lower_name(p->after, o, p->node);
    if (!name)
        return was && lower_name(p->before, was, p->node);
    for (size_t i = 1; name; name = uplinks_each(o, p->node, &i))
        if (!loses_path_through(p, o, name, depth))
            return false;
    return true;
}

bool cut_off(const struct intent *before, const struct intent *after, const char *node,
    const struct object *o)
{
    const struct object *is = intent_get(after, &o->id);
    if (!is || !intent_on_node(after, is, node))
        return goes_with_object(o, node);
    return loses_path(&(struct path){before, after, node}, is, 0);
}
