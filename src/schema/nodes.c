/* nodes.c: which nodes an object stands on.
 *
 * Owns the words for it: all, names, or a selector (label_selector.h). */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "schema/label_selector.h"
#include "schema/object.h"

static int nodes_name_invalid(const char *name, struct err *e)
{
    return err_set(e, ERR_NAME_INVALID, what("nodes cannot contain %.64s", name),
        strcasecmp(name, "all") == 0 ? "all means every node, and cannot be combined with names"
                                     : "a node name starts with a letter or digit and has at most "
                                       "63 characters from A-Z a-z 0-9 . -",
        fix("use node names, all, or a selector such as rack=a"));
}

struct node_names {
    char **v;
    size_t n, cap;
};

static void node_names_done(struct node_names *l)
{
    for (size_t i = 0; i < l->n; i++)
        free(l->v[i]);
    free(l->v);
}

static int node_names_add(struct node_names *l, const char *s, size_t n, struct err *e)
{
    char *name = mem_strndup(s, n);
    int r = 0;
    if (!schema_node_name_valid(name))
        r = nodes_name_invalid(name, e);
    else if (l->n == NODES_MAX)
        r = err_set(e, ERR_LIMIT, what("nodes has too many entries"),
            why("the limit is %d", NODES_MAX), fix("use a selector or all"));
    if (r < 0)
        free(name);
    else
        VEC_PUSH(l, name);
    return r;
}

static int node_names_from_text(const char *text, struct node_names *l, struct err *e)
{
    int r = 0;
    for (const char *s = text; r == 0 && s; s = strchr(s, ',') ? strchr(s, ',') + 1 : NULL) {
        s += strspn(s, " ");
        size_t n = strcspn(s, ",");
        while (n > 0 && s[n - 1] == ' ')
            n--;
        r = node_names_add(l, s, n, e);
    }
    return r;
}

static int node_names_from_list(const struct value *v, struct node_names *l, struct err *e)
{
    int r = 0;
    for (size_t i = 0; r == 0 && i < v->n; i++) {
        if (v->v[i]->type == VALUE_TEXT)
            r = node_names_add(l, v->v[i]->s, v->v[i]->s_n, e);
        else
            r = nodes_name_invalid("a non-string value", e);
    }
    if (r == 0 && v->n == 0)
        r = err_set(e, ERR_FIELD_TYPE, what("nodes is empty"), "an object needs at least one node",
            fix("use node names or all, or omit nodes"));
    return r;
}

int nodes_parse(const struct value *v, struct nodes *ret, struct err *e)
{
    struct node_names l = {0};
    int r;
    if (value_is(v, VALUE_TEXT) && strcasecmp(v->s, "all") == 0) {
        *ret = (struct nodes){.type = NODES_ALL};
        return 0;
    }
    if (value_is(v, VALUE_TEXT) && strchr(v->s, '=')) {
        char *selector;
        r = label_selector_parse(v->s, "node selector", &selector, e);
        if (r == 0)
            *ret = (struct nodes){.type = NODES_SELECTOR, .selector = selector};
        return r;
    }
    if (value_is(v, VALUE_TEXT))
        r = node_names_from_text(v->s, &l, e);
    else if (value_is(v, VALUE_LIST))
        r = node_names_from_list(v, &l, e);
    else
        r = err_set(e, ERR_FIELD_TYPE, what("nodes must be a string or a list"), NULL,
            fix("use node names, all, or a selector such as rack=a"));
    if (r < 0) {
        node_names_done(&l);
        return r;
    }
    *ret = (struct nodes){.type = NODES_LIST, .names = l.v, .n = texts_unique(l.v, l.n)};
    return 0;
}

struct value *nodes_to_value(const struct nodes *n)
{
    if (n->type == NODES_ALL)
        return value_text("all");
    if (n->type == NODES_SELECTOR)
        return value_text(n->selector);
    struct value *list = value_list();
    for (size_t i = 0; i < n->n; i++)
        value_add(list, value_text(n->names[i]));
    return list;
}

bool nodes_is_local(const struct nodes *n)
{
    return n->type == NODES_LIST && n->n == 1;
}

bool nodes_equal(const struct nodes *a, const struct nodes *b)
{
    if (a->type != b->type || a->n != b->n)
        return false;
    if (a->type == NODES_SELECTOR)
        return strcmp(a->selector, b->selector) == 0;
    for (size_t i = 0; i < a->n; i++)
        if (strcmp(a->names[i], b->names[i]) != 0)
            return false;
    return true;
}

bool nodes_match(const struct nodes *n, const char *node_name, const struct value *labels)
{
    if (n->type == NODES_ALL)
        return true;
    if (n->type == NODES_SELECTOR)
        return label_selector_match(n->selector, labels);
    return n->n > 0 && bsearch(&node_name, n->names, n->n, sizeof(*n->names), texts_cmp);
}

void nodes_done(struct nodes *n)
{
    for (size_t i = 0; i < n->n; i++)
        free(n->names[i]);
    free(n->names);
    free(n->selector);
    *n = (struct nodes){0};
}

void nodes_copy(struct nodes *dst, const struct nodes *src)
{
    *dst = (struct nodes){.type = src->type, .n = src->n};
    if (src->selector)
        dst->selector = mem_strdup(src->selector);
    if (src->n > 0)
        dst->names = mem_alloc(src->n * sizeof(*dst->names));
    for (size_t i = 0; i < src->n; i++)
        dst->names[i] = mem_strdup(src->names[i]);
}
