/* named.c: see named.h. Reads the intent only. */
#include "agent/requests/named.h"

#include <stdlib.h>
#include <string.h>

#include "agent/requests/named_nic.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/words.h"
#include "schema/action.h"

static bool name_same(const struct kind_info *kind, const char *a, const char *b)
{
    char x[IFNAME_KEY], y[IFNAME_KEY];
    return kind->is_interface ? strcmp(ifname_key(a, x), ifname_key(b, y)) == 0 : strcmp(a, b) == 0;
}

struct local {
    const struct object **v;
    size_t n, cap;
};

static int node_cmp(const void *a, const void *b)
{
    const struct object *x = *(const struct object *const *)a;
    const struct object *y = *(const struct object *const *)b;
    return strverscmp(x->nodes.names[0], y->nodes.names[0]);
}

/* Lists the local objects of that name: "n1/lan, n3/lan". Returns the first; NULL: there is none.
 */
static const struct object *local_names(
    const struct intent *in, const struct kind_info *kind, const char *name, struct words *ret)
{
    const struct object *o;
    struct local l = {0};
    bool several = false;
    if (!intent_find(in, kind->kind, name, NULL, &several) && !several)
        return NULL; /* the usual case, as for each new container */
    for (size_t i = 0; (o = intent_each(in, (int)kind->kind, &i));)
        if (nodes_is_local(&o->nodes) && name_same(kind, o->name, name))
            VEC_PUSH(&l, o);
    if (l.n)
        qsort(l.v, l.n, sizeof(*l.v), node_cmp);
    for (size_t i = 0; i < l.n; i++)
        words_add(ret, what("%s/%s", l.v[i]->nodes.names[0], l.v[i]->name));
    o = l.n ? l.v[0] : NULL;
    free(l.v);
    return o;
}

/* What was asked for, for the words of a refusal. */
struct asked {
    const struct agent *a;
    const struct kind_info *kind;
    const char *name, *node;
};

static int refuse_several(const struct asked *q, struct err *e)
{
    struct words names = {{0}};
    const struct object *first = local_names(q->a->intent, q->kind, q->name, &names);
    int r = err_set(e, ERR_NOT_FOUND,
        what("%s %.64s exists on several nodes", q->kind->name, q->name),
        why("the name matches %s", words_text(&names)),
        offer(fix("specify the node, as in %s/%.64s", first ? first->nodes.names[0] : "NODE",
                  q->name),
            action_list(q->kind->kind, NULL)));
    err_detail(e, "ambiguous");
    return r;
}

/* All interfaces share one name space: the object of another kind that has the name. */
static const struct object *namesake(const struct asked *q)
{
    const struct object *o = NULL;
    for (int k = 0; k < KIND_COUNT && !o && q->kind->is_interface; k++)
        if (schema_kinds[k].is_interface)
            o = intent_find(q->a->intent, (enum kind)k, q->name, q->node, NULL);
    return o;
}

static int explain_missing(const struct asked *q, struct err *e)
{
    struct words names = {{0}};
    const char *what_ = q->kind->kind == KIND_NIC
                            ? what("%.64s on %.100s has no settings in kar", q->name, q->node)
                            : what("there is no %s %.64s%s%s", q->kind->name, q->name,
                                  q->node ? " on " : "", q->node ? q->node : "");
    const struct object *other = local_names(q->a->intent, q->kind, q->name, &names);
    if (other)
        return err_set(e, ERR_NOT_FOUND, what_, why("the name matches only %s", words_text(&names)),
            offer(fix("check the node: you may mean %s", TITLE_OF(other)), action_show(other)));
    other = namesake(q);
    if (other)
        return err_set(e, ERR_NOT_FOUND, what_, why("%s has that name", TITLE_OF(other)),
            offer(fix("check the kind: you may mean %s", TITLE_OF(other)), action_show(other)));
    return err_set(e, ERR_NOT_FOUND, what_, NULL,
        offer(fix("check the name"),
            q->kind->kind == KIND_CLUSTER ? NULL : action_list(q->kind->kind, NULL)));
}

static int refuse_missing(const struct asked *q, struct err *e)
{
    int r = explain_missing(q, e);
    err_detail(e, DETAIL_ABSENT);
    return r;
}

/* A node was named, and the object is not that node's alone: a change would be one of all. */
static int refuse_wide(const struct object *o, const char *node, struct err *e)
{
    struct buf where = BUF_INIT;
    const char *kind = schema_kinds[o->kind].name;
    for (size_t i = 0; o->nodes.type == NODES_LIST && i < o->nodes.n && where.n < 200; i++)
        buf_printf(&where, "%s%s", i ? ", " : "", o->nodes.names[i]);
    if (o->nodes.type != NODES_LIST)
        buf_printf(&where, "%s", o->nodes.type == NODES_ALL ? "all nodes" : o->nodes.selector);
    int r = err_set(e, ERR_NOT_FOUND, what("%s is not the only node of %s %s", node, kind, o->name),
        why("%s %s is configured on %s, and a change applies to all of them", kind, o->name,
            buf_cstr(&where)),
        fix("omit the node to change the whole object; its list of nodes can be changed, and a "
            "value for %s alone is written %s=VALUE",
            node, node));
    err_detail(e, "spans-nodes");
    buf_done(&where);
    return r;
}

int named_find(const struct agent *a, const struct kind_info *kind, const char *name,
    const char *node, const char *verb, const struct object **ret, struct err *e)
{
    const struct intent *in = a->intent;
    bool several = false, show = strcmp(verb, "show") == 0;
    if (kind->kind == KIND_NIC) {
        int r = named_nic_find(a, name, node, verb, ret, e);
        return r < 0 || *ret || strcmp(verb, "set") == 0
                   ? r
                   : refuse_missing(&(struct asked){a, kind, name, node ? node : a->node}, e);
    }
    const struct asked q = {a, kind, name, node};
    const struct object *o = intent_find(in, kind->kind, name, node, &several);
    if (!o && several && show)
        o = intent_find(in, kind->kind, name, a->node, NULL);
    if (!o)
        return several ? refuse_several(&q, e) : refuse_missing(&q, e);
    if (node && !intent_on_node(in, o, node)) /* named by its id */
        return refuse_missing(&q, e);
    if (node && !show && !kind->is_managed && !nodes_is_local(&o->nodes))
        return refuse_wide(o, node, e);
    *ret = o;
    return 0;
}

/* What spans nodes, or the only local one on any of `nodes`; *ret is NULL when there is none. */
static int find_on(const struct agent *a, const struct kind_info *kind, const char *name,
    const struct nodes *nodes, const struct object **ret, struct err *e)
{
    const struct intent *in = a->intent;
    bool several = false;
    const struct object *o = intent_find(in, kind->kind, name, NULL, &several), *node, *there;
    *ret = o && !nodes_is_local(&o->nodes) ? o : NULL;
    if (*ret || (!o && !several))
        return 0;
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));) {
        if (!nodes_match(nodes, node->name, value_get(node->spec, "labels")))
            continue;
        there = intent_find(in, kind->kind, name, node->name, NULL);
        if (there && *ret && there != *ret)
            return refuse_several(&(struct asked){a, kind, name, NULL}, e);
        *ret = there ? there : *ret;
    }
    return 0;
}

/* Where the document says that the object is to stand. false: nowhere, or in words that the schema
 * refuses. */
static bool nodes_said(const struct kind_info *kind, const struct value *doc, struct nodes *ret)
{
    const struct value *given = value_get(doc, "nodes");
    struct value *ends = object_end_nodes(kind, value_get(doc, "spec"));
    const struct value *v = given && given->type != VALUE_NULL ? given : ends;
    bool said = v && nodes_parse(v, ret, NULL) == 0;
    value_free(ends);
    return said;
}

int named_find_put(const struct agent *a, const struct kind_info *kind, const struct value *doc,
    const struct object **ret, struct err *e)
{
    const char *name = value_get_text(doc, "name"), *node = value_get_text(doc, "node");
    const struct object *o = NULL;
    struct nodes nodes = {0};
    int r = 0;
    if (kind->kind == KIND_NIC) {
        *ret = named_nic_find_put(a, doc);
        return 0;
    }
    bool said = nodes_said(kind, doc, &nodes);
    if (!node && said && nodes_is_local(&nodes))
        node = nodes.names[0];
    if (!node && said)
        r = find_on(a, kind, name, &nodes, &o, e);
    else
        o = intent_find(a->intent, kind->kind, name, node ? node : a->node, NULL);
    if (!o && !node && !said) /* not here; elsewhere only what spans nodes is meant */
        o = intent_find(a->intent, kind->kind, name, NULL, NULL);
    if (o && !node && !said && nodes_is_local(&o->nodes) && !intent_on_node(a->intent, o, a->node))
        o = NULL;
    nodes_done(&nodes);
    if (r == 0) /* another letter case is another name to whoever creates: the rules say whose */
        *ret = o && strcmp(o->name, name) == 0 ? o : NULL;
    return r;
}

bool named_is(const struct intent *in, const struct object *o)
{
    const char *node = nodes_is_local(&o->nodes) ? o->nodes.names[0] : NULL;
    return intent_find(in, o->kind, o->name, node, NULL) == o;
}
