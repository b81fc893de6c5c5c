/* nic.c: see intent/kinds/nic.h. */
#include "intent/kinds/nic.h"

#include <string.h>

#include "intent/ifname.h"
#include "intent/intent_inner.h"
#include "intent/kinds/pools.h"
#include "schema/annotation.h"
#include "schema/fields_nic.h"

const struct object *nic_shared(const struct intent *in, const char *name)
{
    const struct item *it = names_find(in, SCOPE_SPAN, KIND_NIC, name, NULL, NULL, NULL);
    return it ? item_object(it) : NULL;
}

const struct object *nic_local(const struct intent *in, const char *name, const char *node)
{
    const struct item *it = names_find(in, SCOPE_LOCAL, KIND_NIC, name, node, NULL, NULL);
    return it ? item_object(it) : NULL;
}

const struct object *nic_override(const struct intent *in, const struct object *o, const char *node)
{
    if (o->kind != KIND_NIC || nodes_is_local(&o->nodes) || !node)
        return NULL;
    const struct object *self = intent_node(in, node);
    if (!self || !nodes_match(&o->nodes, node, value_get(self->spec, "labels")))
        return NULL;
    const char *real = intent_ifname(in, node, o->name);
    const struct object *local = nic_local(in, real, node);
    const struct value *roles = value_get(self->spec, "roles");
    for (size_t i = 0; !local && value_is(roles, VALUE_MAP) && i < roles->n; i++)
        if (strcmp(intent_ifname(in, node, roles->keys[i]), real) == 0)
            local = nic_local(in, roles->keys[i], node);
    return local;
}

struct value *nic_inherited(const struct intent *in, const char *name, const char *node)
{
    const struct object *shared = ifname_nic(in, node, name);
    struct value *spec = value_map();
    if (!shared || nodes_is_local(&shared->nodes))
        return spec;
    for (const struct field *f = schema_kinds[KIND_NIC].fields; f->name; f++) {
        const struct value *v = object_value(shared, f->name, node);
        if (v && v != f->otherwise_value && !(f->flags & FIELD_READ_ONLY))
            value_set(spec, f->name, value_clone(v));
    }
    if (!pools_lack(shared, node, NULL)) /* the node keeps its address, as a static one */
        value_set(spec, "address_pool", NULL);
    return spec;
}

static bool sets_any(const struct object *o, bool tuning)
{
    for (size_t i = 0; i < o->spec->n; i++) {
        const struct field *f = schema_field(schema_kinds[KIND_NIC].fields, o->spec->keys[i]);
        if (!field_is_annotation(f) && (f && nic_field_is_tuning(f)) == tuning)
            return true;
    }
    return false;
}

bool nic_is_tuned(const struct object *o)
{
    return sets_any(o, true);
}

bool nic_sets_link(const struct object *o)
{
    return sets_any(o, false);
}
