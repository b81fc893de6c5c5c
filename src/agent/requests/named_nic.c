/* named_nic.c: see named_nic.h. Reads the intent only. */
#include "agent/requests/named_nic.h"

#include <string.h>

#include "intent/kinds/nic.h"
#include "intent/words.h"
#include "schema/action.h"

static bool parse(const char *text, struct nodes *ret)
{
    struct value *v = value_text(text);
    bool valid = nodes_parse(v, ret, NULL) == 0;
    value_free(v);
    return valid;
}

bool named_nic_is_shared(const struct kind_info *kind, const char *node)
{
    struct nodes nodes = {0};
    bool shared = kind->kind == KIND_NIC && node && parse(node, &nodes) && !nodes_is_local(&nodes);
    nodes_done(&nodes);
    return shared;
}

static int refuse_other_nodes(const struct object *o, const char *asked, struct err *e)
{
    struct words list = {{0}};
    for (size_t i = 0; o->nodes.type == NODES_LIST && i < o->nodes.n; i++)
        words_add(&list, o->nodes.names[i]);
    return err_set(e, ERR_FIELD_CONFLICT,
        what("%s is not configured on exactly %.100s", TITLE_OF(o), asked),
        why("there is one shared nic object of a name, and this one is for %s",
            o->nodes.type == NODES_ALL    ? "all nodes"
            : o->nodes.type == NODES_LIST ? words_text(&list)
                                          : o->nodes.selector),
        offer(fix("omit the node to change this object and, if need be, its nodes; for a second "
                  "group of nodes, give the interface a role there and configure the role"),
            action_list(KIND_NIC, NULL)));
}

static int refuse_not_local(const struct object *shared, const char *node, struct err *e)
{
    int r = err_set(e, ERR_NOT_FOUND,
        what("%s on %s has no settings of its own", shared->name, node),
        why("its settings come from %s, which several nodes share", TITLE_OF(shared)),
        fix("omit the node to delete the shared object, or remove %s from its nodes", node));
    err_detail(e, DETAIL_ABSENT);
    return r;
}

int named_nic_find(const struct agent *a, const char *name, const char *node, const char *verb,
    const struct object **ret, struct err *e)
{
    const struct intent *in = a->intent;
    const struct object *o = nic_shared(in, name);
    bool shared = named_nic_is_shared(&schema_kinds[KIND_NIC], node);
    if (shared && o) {
        struct nodes nodes = {0};
        bool same = parse(node, &nodes) && nodes_equal(&nodes, &o->nodes);
        nodes_done(&nodes);
        if (!same)
            return refuse_other_nodes(o, node, e);
    }
    if (!shared && (node || !o)) { /* also by its id */
        o = intent_find(in, KIND_NIC, name, node ? node : a->node, NULL);
        if (o && node && !intent_on_node(in, o, node))
            o = NULL;
        if (o && node && !nodes_is_local(&o->nodes) && strcmp(verb, "delete") == 0)
            return refuse_not_local(o, node, e);
        if (o && node && !nodes_is_local(&o->nodes) && strcmp(verb, "set") == 0)
            o = NULL;
    }
    *ret = o;
    return 0;
}

static bool has_revision(const struct intent *in, const struct object *o, const char *rev)
{
    return o && rev && strlen(rev) >= 4 &&
           strncmp(ID_TEXT(&intent_entry(in, &o->id)->revs[0]->rev), rev, strlen(rev)) == 0;
}

const struct object *named_nic_find_put(const struct agent *a, const struct value *doc)
{
    const char *name = value_get_text(doc, "name"), *node = value_get_text(doc, "node");
    const struct object *shared = nic_shared(a->intent, name), *o;
    const struct value *given = value_get(doc, "nodes");
    struct nodes nodes = {0};
    if (named_nic_is_shared(&schema_kinds[KIND_NIC], node) ||
        has_revision(a->intent, shared, value_get_text(doc, "rev")))
        return shared;
    if (node)
        return nic_local(a->intent, name, node);
    if (!given || nodes_parse(given, &nodes, NULL) < 0) /* it is for this node */
        return nic_local(a->intent, name, a->node);
    o = nodes_is_local(&nodes) ? nic_local(a->intent, name, nodes.names[0]) : shared;
    nodes_done(&nodes);
    return o;
}
