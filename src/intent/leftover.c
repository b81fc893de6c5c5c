/* leftover.c: see leftover.h. Knows nothing of the ledger: a node that never was one counts too. */
#include "intent/leftover.h"

#include <string.h>

#include "intent/words.h"
#include "schema/action.h"

static bool is_member(const struct intent *in, const char *node)
{
    const struct object *o = intent_node(in, node);
    return o && strcmp(o->name, node) == 0; /* not by its id */
}

/* The agents remove the values that they have set themselves. */
static const struct value *per_node_value(const struct object *o, const struct field *f)
{
    return f->flags & FIELD_PER_NODE && !(f->flags & FIELD_READ_ONLY) ? value_get(o->spec, f->name)
                                                                      : NULL;
}

static bool say(const struct object *o, const char *node, const struct fix *fix_, struct err *ret)
{
    err_set(ret, ERR_NODE_UNKNOWN, what("%s refers to node %.63s", TITLE_OF(o), node),
        why("the node was removed or renamed concurrently with an edit of this object"), fix_);
    return true;
}

static bool say_delete(
    const struct intent *in, const struct object *o, const char *node, struct err *ret)
{
    return say(o, node,
        offer(fix("delete %s", TITLE_OF(o)), action_list(o->kind, NULL),
            action_delete("delete-leftover", TARGET_OF(in, o))),
        ret);
}

/* Removes the values for nodes that are not members from the action's object. */
static struct value *without_values(
    const struct intent *in, const struct object *o, struct value *action)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct value *v = per_node_value(o, f);
        struct value *gone = value_map();
        for (size_t i = 0; value_is(v, VALUE_MAP) && i < v->n; i++)
            if (!is_member(in, v->keys[i]))
                value_append(gone, v->keys[i], value_null());
        if (gone->n > 0)
            action_field(action, f->name, gone);
        else
            value_free(gone);
    }
    return action;
}

/* Of its list of nodes, those that are members. */
static struct value *remaining(const struct intent *in, const struct nodes *n)
{
    struct value *names = value_list();
    for (size_t i = 0; i < n->n; i++)
        if (is_member(in, n->names[i]))
            value_add(names, value_text(n->names[i]));
    return names;
}

static bool in_nodes(const struct intent *in, const struct object *o, struct err *ret)
{
    for (size_t i = 0; o->nodes.type == NODES_LIST && i < o->nodes.n; i++) {
        const char *node = o->nodes.names[i];
        if (is_member(in, node))
            continue;
        struct value *rest = remaining(in, &o->nodes);
        if (rest->n == 0 && o->kind == KIND_PROJECT) {
            value_free(rest);
            err_set(ret, ERR_NODE_UNKNOWN, what("%s refers to node %.63s", TITLE_OF(o), node),
                why("all nodes of the project were removed"),
                offer(fix("set the nodes of %s", TITLE_OF(o)), action_list(KIND_NODE, NULL)));
            return true;
        }
        if (rest->n == 0 || (o->kind == KIND_OVERLAY && value_get(o->spec, "endpoints"))) {
            value_free(rest);
            return say_delete(in, o, node, ret);
        }
        return say(o, node,
            offer(fix("remove %.63s from the nodes of %s", node, TITLE_OF(o)),
                without_values(
                    in, o, action_set_nodes("drop-leftover-node", TARGET_OF(in, o), rest))),
            ret);
    }
    return false;
}

static bool in_values(const struct intent *in, const struct object *o, struct err *ret)
{
    const struct kind_info *kind = &schema_kinds[o->kind];
    for (const struct field *f = kind->fields; f->name; f++) {
        const struct value *v = per_node_value(o, f);
        for (size_t i = 0; value_is(v, VALUE_MAP) && i < v->n; i++) {
            if (is_member(in, v->keys[i]))
                continue;
            return say(o, v->keys[i],
                offer(fix("remove the %s for %.63s from %s", f->name, v->keys[i], TITLE_OF(o)),
                    without_values(
                        in, o, action_set("drop-leftover-value", TARGET_OF(in, o), f->name, NULL))),
                ret);
        }
    }
    return false;
}

static bool in_ends(const struct intent *in, const struct object *o, struct err *ret)
{
    const struct value *ends = o->kind == KIND_OVERLAY ? value_get(o->spec, "endpoints") : NULL;
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *node = value_get_text(ends->v[i], "node");
        if (node && !is_member(in, node))
            return say_delete(in, o, node, ret);
    }
    return false;
}

static bool in_lists(const struct intent *in, const struct object *o, struct err *ret)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct value *list = f->type == F_NODE ? object_value(o, f->name, NULL) : NULL;
        for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
            if (!is_member(in, list->v[i]->s))
                return say(o, list->v[i]->s,
                    offer(
                        fix("remove %.63s from the %s of %s", list->v[i]->s, f->name, TITLE_OF(o)),
                        action_show(TARGET_OF(in, o))),
                    ret);
    }
    return false;
}

bool leftover_find(const struct intent *in, const struct object *o, struct err *ret)
{
    return in_nodes(in, o, ret) || in_values(in, o, ret) || in_ends(in, o, ret) ||
           in_lists(in, o, ret);
}
