/* intent_find.c: the questions that others ask of the intent about one object or one node. */
#include <string.h>

#include "intent/intent_inner.h"
#include "intent/kinds/nic.h"
#include "intent/kinds/role.h"

const struct entry *intent_entry(const struct intent *in, const object_id *id)
{
    const struct item *it = intent_item(in, id);
    return it ? &it->pub : NULL;
}

const struct object *intent_get(const struct intent *in, const object_id *id)
{
    const struct item *it = intent_item(in, id);
    return it ? item_object(it) : NULL;
}

size_t intent_count(const struct intent *in)
{
    return in->existing;
}

static bool stands_on(const struct intent *in, const struct object *o, const void *node)
{
    return intent_on_node(in, o, node);
}

static const struct object *object_or_null(const struct item *it)
{
    return it ? item_object(it) : NULL;
}

/* The object of this id, when the text is one; no name has that form. */
static const struct object *find_id(const struct intent *in, enum kind kind, const char *text)
{
    object_id id;
    if (strlen(text) != ID_HEX || hex_decode(text, id.b, sizeof(id.b)) < 0)
        return NULL;
    const struct object *o = intent_get(in, &id);
    return o && o->kind == kind ? o : NULL;
}

const struct object *intent_find(const struct intent *in, enum kind kind, const char *name,
    const char *node, bool *ret_ambiguous)
{
    const struct item *it;
    if (ret_ambiguous)
        *ret_ambiguous = false;
    const struct object *by_id = find_id(in, kind, name);
    if (by_id)
        return by_id;
    if (node) {
        it = names_find(in, SCOPE_LOCAL, kind, name, node, NULL, NULL);
        if (!it)
            it = names_find(in, SCOPE_SPAN, kind, name, NULL, stands_on, node);
        return object_or_null(it);
    }
    it = names_find(in, SCOPE_SPAN, kind, name, NULL, NULL, NULL);
    if (it)
        return item_object(it);
    bool several = false;
    it = names_find_only_local(in, kind, name, &several);
    if (ret_ambiguous)
        *ret_ambiguous = several;
    return object_or_null(it);
}

size_t intent_bases(const struct intent *in, const object_id *id, rev_id ret[CHANGE_BASES_MAX])
{
    const struct entry *e = intent_entry(in, id);
    size_t n = 0;
    for (size_t i = 0; e && i < e->revs_n && n < CHANGE_BASES_MAX; i++) {
        const struct revision *r = e->revs[i];
        bool removal = r->type == OP_DELETE && r->object->kind == KIND_NODE;
        if (!removal || r->standing != CHANGE_PENDING)
            ret[n++] = r->rev;
    }
    return n;
}

const struct object *intent_node(const struct intent *in, const char *name)
{
    const struct item *it = names_find(in, SCOPE_SPAN, KIND_NODE, name, NULL, NULL, NULL);
    if (!it)
        it = names_find(in, SCOPE_NODE_ID, KIND_NODE, name, NULL, NULL, NULL);
    return object_or_null(it);
}

struct creator {
    const struct object *first;
    const struct object *made;
};

static bool is_other_creator(const struct intent *in, const struct object *node, const void *ctx)
{
    const struct creator *c = ctx;
    const struct entry *made = node != c->first ? intent_entry(in, &c->made->id) : NULL;
    node_id id;
    return made && object_node_id(node, &id, NULL) && ID_EQ(&id, &made->created_by);
}

const struct object *intent_namesake_owner(const struct intent *in, const struct object *o)
{
    if (!nodes_is_local(&o->nodes))
        return NULL;
    const char *name = o->nodes.names[0];
    const struct creator c = {intent_node(in, name), o};
    return object_or_null(names_find(in, SCOPE_SPAN, KIND_NODE, name, NULL, is_other_creator, &c));
}

struct rivalry {
    const struct object *of;
    bool (*accept)(const struct object *rival, const void *ctx);
    const void *ctx;
};

static bool is_rival(const struct intent *in, const struct object *x, const void *ctx)
{
    const struct rivalry *r = ctx;
    const struct object *local = nodes_is_local(&x->nodes) ? x : r->of;
    return !ID_EQ(&x->id, &r->of->id) &&
           intent_on_node(in, local == x ? r->of : x, local->nodes.names[0]) &&
           r->accept(x, r->ctx);
}

const struct object *intent_name_rival(const struct intent *in, const struct object *o,
    bool (*accept)(const struct object *rival, const void *ctx), const void *ctx)
{
    const struct rivalry r = {o, accept, ctx};
    enum scope scope = nodes_is_local(&o->nodes) ? SCOPE_SPAN : SCOPE_SOME_LOCAL;
    const struct item *it = NULL;
    for (int kind = 0; !it && kind < KIND_COUNT; kind++)
        if (schema_kinds[kind].is_interface)
            it = names_find(in, scope, (enum kind)kind, o->name, NULL, is_rival, &r);
    return object_or_null(it);
}

bool intent_on_node(const struct intent *in, const struct object *o, const char *node)
{
    const struct value *labels = NULL;
    if (o->nodes.type == NODES_SELECTOR) {
        const struct object *n = intent_node(in, node);
        labels = n ? value_get(n->spec, "labels") : NULL;
    }
    return nodes_match(&o->nodes, node, labels) && !nic_override(in, o, node);
}

const char *intent_each_node_of(const struct intent *in, const struct object *o, size_t *cursor)
{
    const struct object *node = NULL;
    if (nodes_is_local(&o->nodes))
        return (*cursor)++ == 0 ? o->nodes.names[0] : NULL;
    while ((node = intent_each(in, KIND_NODE, cursor)) && !intent_on_node(in, o, node->name))
        ;
    return node ? node->name : NULL;
}

const char *intent_ifname(const struct intent *in, const char *node, const char *name_or_role)
{
    return role_ifname(node ? intent_node(in, node) : NULL, name_or_role);
}
