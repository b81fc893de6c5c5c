/* host_network.c: see intent/host_network.h. */
#include "intent/host_network.h"

#include <stdlib.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/scope.h"

void object_list_done(struct object_list *l)
{
    for (size_t i = 0; i < l->n; i++)
        object_free(l->v[i]);
    free(l->v);
    *l = (struct object_list){0};
}

void object_make_local(struct object *o, const char *node)
{
    struct value *name = value_text(node);
    struct nodes here;
    if (nodes_parse(name, &here, NULL) == 0) {
        nodes_done(&o->nodes);
        o->nodes = here;
    }
    value_free(name);
}

/* What the cluster assigned becomes an ordinary setting. */
static struct object *copy_for(const struct object *o, const char *node)
{
    struct object *copy = object_clone(o);
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct value *v = object_value(o, f->name, node);
        bool stays = v && v != f->otherwise_value && f->type != F_POOL &&
                     !(f->flags & FIELD_READ_ONLY);
        value_set(copy->spec, f->name, stays ? value_clone(v) : NULL);
    }
    if (value_get(o->spec, "assigned_mac") && !value_get(o->spec, "guest_mac"))
        value_set_text(copy->spec, "guest_mac", value_get_text(o->spec, "assigned_mac"));
    object_make_local(copy, node);
    return copy;
}

static void move_users(const struct object *of, struct object_list *from, struct object_list *to)
{
    size_t left = 0;
    for (size_t i = 0; i < from->n; i++) {
        if (object_refers_to(from->v[i], of->name))
            VEC_PUSH(to, from->v[i]);
        else
            from->v[left++] = from->v[i];
    }
    from->n = left;
}

void host_network_of(const struct intent *in, const char *node, struct object_list *ret_own,
    struct object_list *ret_others)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(in, node, -1, &i));) {
        if ((K_ADDRESSED | K(PORT) | K(ROUTE) | K(RULE)) & 1u << o->kind)
            VEC_PUSH(ret_own, copy_for(o, node));
        else if (schema_kinds[o->kind].is_interface)
            VEC_PUSH(ret_others, object_share(o));
    }
    for (size_t i = 0; i < ret_others->n; i++) /* the list grows */
        if (K_INTERFACE & ~K(PORT) & 1u << ret_others->v[i]->kind)
            move_users(ret_others->v[i], ret_own, ret_others);
}

const struct object *host_network_namesake(
    const struct intent *in, const struct object *o, const char *node)
{
    unsigned kinds = schema_kinds[o->kind].is_interface ? K_INTERFACE : 1u << o->kind;
    const struct object *found = intent_get(in, &o->id);
    if (found && intent_on_node(in, found, node))
        return found;
    if (K(NIC) & 1u << o->kind) { /* a node's own settings take precedence over shared ones */
        found = ifname_nic(in, node, o->name);
        return found && nodes_is_local(&found->nodes) ? found : NULL;
    }
    for (enum kind k = 0; k < KIND_COUNT; k++)
        if (kinds & 1u << k && (found = intent_find(in, k, o->name, node, NULL)) &&
            intent_on_node(in, found, node))
            return found;
    return NULL;
}
