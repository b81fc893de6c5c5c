/* names.c: see names.h. No object has a name with these characters, so that none is meant by
 * mistake. */
#include "cli/names.h"

#include <fnmatch.h>
#include <string.h>

bool names_all_nodes(const char *node)
{
    return node && strcmp(node, "all") == 0;
}

/* For a NIC, all means the settings that the nodes share. */
static bool is_pattern(const struct value *doc)
{
    const char *name = value_get_text(doc, "name"), *kind = value_get_text(doc, "kind");
    return name &&
           (strpbrk(name, "*?[") != NULL ||
               (kind && strcmp(kind, "nic") != 0 && names_all_nodes(value_get_text(doc, "node"))));
}

bool names_are_patterns(const struct request *r)
{
    const struct value *docs = value_get(r->params, "docs");

    for (size_t i = 0; value_is(docs, VALUE_LIST) && i < docs->n; i++)
        if (is_pattern(docs->v[i]))
            return true;
    return false;
}

/* The one node of a local object; NULL: it spans nodes. */
static const char *node_of(const struct value *object)
{
    const struct value *nodes = value_get(object, "nodes");
    return value_is(nodes, VALUE_LIST) && nodes->n == 1 && value_is(nodes->v[0], VALUE_TEXT)
               ? nodes->v[0]->s
               : NULL;
}

static bool fits(const struct value *doc, const struct value *object)
{
    const char *name = value_get_text(object, "name"), *node = value_get_text(doc, "node");
    const char *stands = node_of(object);

    return name && fnmatch(value_get_text(doc, "name"), name, FNM_CASEFOLD) == 0 &&
           (!node || names_all_nodes(node) || (stands && strcmp(stands, node) == 0));
}

static bool has_document(const struct value *docs, const struct value *doc)
{
    for (size_t i = 0; i < docs->n; i++)
        if (value_equal(docs->v[i], doc))
            return true;
    return false;
}

static void add_once(struct request *r, struct value *docs, struct value *doc)
{
    if (has_document(docs, doc))
        value_free(doc);
    else
        input_add_typed(&r->input, docs, doc);
}

/* Returns how many fit. */
static size_t add_fitting(
    struct request *r, const struct value *doc, const struct value *objects, struct value *docs)
{
    size_t n = 0;

    for (size_t i = 0; value_is(objects, VALUE_LIST) && i < objects->n; i++) {
        if (!fits(doc, objects->v[i]))
            continue;
        struct value *one = value_clone(doc);
        value_set(one, "node", NULL);
        value_set_text(one, "name", value_get_text(objects->v[i], "name"));
        value_set_text(one, "node", node_of(objects->v[i]));
        add_once(r, docs, one);
        n++;
    }
    return n;
}

static int expand_one(struct cli *c, struct client *client, struct request *r,
    const struct value *doc, struct value *docs)
{
    const char *kind = value_get_text(doc, "kind"), *node = value_get_text(doc, "node");
    struct value *params = value_map();
    node = names_all_nodes(node) ? NULL : node;
    struct answer a;
    struct err e;
    int code = EXIT_DONE;

    value_set_text(params, "kind", kind);
    if (value_get(r->params, "current"))
        value_set_bool(params, "current", true);
    if (client_call(client, "object.list", params, CLIENT_WAIT_MS, &a, &e) < 0) {
        code = cli_fail(c, &e);
    } else if (a.error) {
        code = cli_fail_answer(c, r, a.error);
    } else if (add_fitting(r, doc, value_get(a.result, "objects"), docs) == 0 &&
               !value_get(doc, "if_present")) {
        err_set(&e, ERR_NOT_FOUND,
            what("no %s%s%s matches %s", kind, node ? " on " : "", node ? node : "",
                value_get_text(doc, "name")),
            NULL, fix("karctl %s list shows them", kind));
        code = cli_fail(c, &e);
    }
    answer_done(&a);
    value_free(params);
    return code;
}

int names_expand(struct cli *c, struct client *client, struct request *r)
{
    const struct value *typed = value_get(r->params, "docs");
    struct value *docs = value_list();
    int code = EXIT_DONE;
    struct err e;

    if (value_get(r->params, "idempotency_key")) {
        err_set(&e, ERR_USAGE, "--idempotency-key cannot be used with a pattern",
            "a repeated command would match other objects",
            fix("name the objects, or use --if-present"));
        code = cli_fail(c, &e);
    }
    for (size_t i = 0; i < typed->n && code == EXIT_DONE; i++) {
        if (is_pattern(typed->v[i]))
            code = expand_one(c, client, r, typed->v[i], docs);
        else
            add_once(r, docs, value_clone(typed->v[i]));
    }
    value_set(r->params, "docs", docs);
    return code;
}

static bool is_unused(const struct value *vale)
{
    const struct value *live = value_get(vale, "live");
    bool unused = value_is(live, VALUE_MAP) && live->n > 0;

    for (size_t i = 0; unused && i < live->n; i++) {
        const char *label = value_get_text(live->v[i], "label");
        unused = label && strcmp(label, "Unused") == 0;
    }
    return unused;
}

int names_of_unused(struct cli *c, struct client *client, struct request *r)
{
    const struct value *doc = value_get(r->params, "docs")->v[0];
    struct value *params = value_map(), *docs = value_list();
    struct answer a = {0};
    struct err e;
    int code = EXIT_DONE;

    value_set_text(params, "node", value_get_text(doc, "node"));
    if (client_call(client, "vale.list", params, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else if (a.error)
        code = cli_fail_answer(c, r, a.error);
    const struct value *vales = value_get(a.result, "objects");
    for (size_t i = 0; value_is(vales, VALUE_LIST) && i < vales->n; i++) {
        if (!is_unused(vales->v[i]) || (value_get(doc, "node") && !node_of(vales->v[i])))
            continue;
        struct value *one = value_clone(doc);
        value_set_text(one, "name", value_get_text(vales->v[i], "name"));
        value_set_text(one, "node", node_of(vales->v[i]));
        add_once(r, docs, one);
    }
    value_set(r->params, "docs", docs);
    answer_done(&a);
    value_free(params);
    return code;
}
