/* view.c: see intent/project/view.h. */
#include "intent/project/view.h"

#include <string.h>

#include "intent/project/spec.h"

static bool is_kept(const struct object *o, const char *field, const struct value *v)
{
    if (o->kind == KIND_NODE)
        return strcmp(field, "key") == 0 || strcmp(field, "labels") == 0;
    return o->kind != KIND_CLUSTER &&
           project_sees(schema_field(schema_kinds[o->kind].fields, field), v);
}

/* Applies a change that creates the object with its ID, rank and status. */
static void add_reduced(struct intent *view, const struct intent *in, const struct object *o)
{
    const struct entry *entry = intent_entry(in, &o->id);
    struct object reduced = {
        .id = o->id, .kind = o->kind, .name = o->name, .nodes = o->nodes, .spec = value_map()};
    struct op op = {.type = OP_PUT, .object = &reduced};
    struct change c = {.ops = &op, .ops_n = 1};
    for (size_t i = 0; i < o->spec->n; i++)
        if (is_kept(o, o->spec->keys[i], o->spec->v[i]))
            value_append(reduced.spec, o->spec->keys[i], value_clone(o->spec->v[i]));
    if (entry) {
        c.hlc = entry->created;
        c.origin = entry->created_by;
    }
    memcpy(op.rev.b, o->id.b, ID_BYTES);
    memcpy(c.cluster.b, c.origin.b, ID_BYTES); /* only the first node can create the cluster */
    intent_apply_as(view, &c, entry ? entry_status(entry) : CHANGE_COMMITTED);
    value_free(reduced.spec);
}

struct intent *project_view(const struct intent *in, const struct object *project)
{
    struct intent *view = intent_new();
    struct project p = project_open(in, project);
    const struct members_of_project *members = project_members(&p);
    const struct object *o;
    for (int kind = KIND_CLUSTER; kind <= KIND_NODE; kind++)
        for (size_t i = 0; (o = intent_each(in, kind, &i));)
            add_reduced(view, in, o);
    add_reduced(view, in, project);
    for (size_t i = 0; i < members->n; i++)
        add_reduced(view, in, members->v[i]);
    project_close(&p);
    return view;
}
