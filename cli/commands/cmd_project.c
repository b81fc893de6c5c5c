/* cmd_project.c: see cmd_project.h. */
#include "cli/commands/cmd_project.h"

#include <stdlib.h>
#include <string.h>

#include "cli/views/view_project.h"
#include "intent/project/spec.h"

/* Takes `params` over. Returns an exit code. */
static int call(struct cli *c, struct client *client, const struct request *r, const char *method,
    struct value *params, struct value **ret)
{
    struct answer a;
    struct err e;
    int code = EXIT_DONE;

    if (value_get(r->params, "current"))
        value_set_bool(params, "current", true);
    if (client_call(client, method, params, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else if (a.error)
        code = cli_fail_answer(c, r, a.error);
    else
        *ret = value_is(a.result, VALUE_MAP) ? value_clone(a.result) : value_map();
    answer_done(&a);
    value_free(params);
    return code;
}

static const struct kind_info *kind_of(const struct value *object)
{
    const char *name = value_get_text(object, "kind");
    return name ? schema_kind(name) : NULL;
}

static bool is_member(const struct value *object)
{
    return kind_of(object) && K_IN_PROJECT & 1u << kind_of(object)->kind;
}

static int text_cmp(const char *a, const char *b)
{
    return strcmp(a ? a : "", b ? b : "");
}

/* The order of history.export. */
static int member_cmp(const void *a, const void *b)
{
    const struct value *x = *(const struct value *const *)a, *y = *(const struct value *const *)b;
    int r = (int)kind_of(x)->kind - (int)kind_of(y)->kind;

    if (r == 0)
        r = text_cmp(value_get_text(x, "name"), value_get_text(y, "name"));
    return r ? r : text_cmp(object_node_each(x, &(size_t){0}), object_node_each(y, &(size_t){0}));
}

/* Adds the members in a result of object.list to a sorted list. */
static void add_members(struct value *members, const struct value *listed)
{
    const struct value *objects = value_get(listed, "objects");

    for (size_t i = 0; value_is(objects, VALUE_LIST) && i < objects->n; i++)
        if (is_member(objects->v[i]))
            value_add(members, value_clone(objects->v[i]));
    if (members->n > 1)
        qsort(members->v, members->n, sizeof(*members->v), member_cmp);
}

static void copy_member(struct value *to, const char *key, const struct value *from)
{
    if (value_get(from, key))
        value_set(to, key, value_clone(value_get(from, key)));
}

/* --- project show and project members --------------------------------------------------------- */

/* A filter on a field requires a kind, so there is one request for each. */
static int list_members(struct cli *c, struct client *client, const struct request *r,
    const struct value *project, bool live, struct value *members)
{
    int code = EXIT_DONE;

    for (size_t k = 0; k < KIND_COUNT && code == EXIT_DONE; k++) {
        if (!(K_IN_PROJECT & 1u << k))
            continue;
        struct value *params = value_map(), *listed = NULL;
        value_set_text(params, "kind", schema_kinds[k].name);
        value_set_text(
            value_set(params, "where", value_map()), "project", value_get_text(project, "name"));
        value_set_bool(params, live ? "everywhere" : "live", live);
        code = call(c, client, r, "object.list", params, &listed);
        add_members(members, listed);
        value_free(listed);
    }
    return code;
}

static int read_with_members(
    struct cli *c, struct client *client, const struct request *r, struct value **ret)
{
    int code = call(c, client, r, r->method, value_clone(r->params), ret);

    if (code != EXIT_DONE || !c->output->is_for_people)
        return code;
    return list_members(c, client, r, *ret, false, value_set(*ret, "members", value_list()));
}

static int read_members(
    struct cli *c, struct client *client, const struct request *r, struct value **ret)
{
    struct value *project = NULL;
    int code = call(c, client, r, r->method, value_clone(r->params), &project);

    *ret = value_map();
    if (code == EXIT_DONE)
        code = list_members(c, client, r, project, true, value_set(*ret, "objects", value_list()));
    value_free(project);
    return code;
}

const struct reading project_with_members = {read_with_members, &view_object};
const struct reading project_members_listed = {read_members, &view_project_members};

/* --- status ----------------------------------------------------------------------------------- */

static void add_states(struct value *status, const struct value *object)
{
    const struct value *nodes = value_get(object, "status");
    struct value *counts = value_get(status, "objects");

    for (size_t i = 0; value_is(nodes, VALUE_MAP) && i < nodes->n; i++) {
        const char *state = value_get_text(nodes->v[i], "state");
        if (!state)
            continue;
        value_set_int(counts, state, value_get_int(counts, state, 0) + 1);
        if (strcmp(state, "active") == 0 || strcmp(state, "maintenance") == 0)
            continue;
        struct value *entry = value_add(value_get(status, "not_active"), value_map());
        copy_member(entry, "kind", object);
        copy_member(entry, "name", object);
        value_set_text(entry, "node", nodes->keys[i]);
        copy_member(entry, "state", nodes->v[i]);
        copy_member(entry, "since", nodes->v[i]);
        copy_member(entry, "reason", nodes->v[i]);
    }
}

static int read_status(
    struct cli *c, struct client *client, const struct request *r, struct value **ret)
{
    struct value *listed = NULL, *info = NULL, *members = value_list();
    int code = call(c, client, r, "object.list", value_map(), &listed);
    if (code == EXIT_DONE)
        code = call(c, client, r, "agent.info", value_map(), &info);
    const struct value *objects = value_get(listed, "objects");

    *ret = value_map();
    value_set_text(*ret, "project", c->project);
    copy_member(*ret, "node", info);
    value_free(info);
    value_set(*ret, "objects", value_map());
    value_set(*ret, "not_active", value_list());
    for (size_t i = 0; value_is(objects, VALUE_LIST) && i < objects->n; i++)
        copy_member(*ret, "usage", objects->v[i]);
    add_members(members, listed);
    for (size_t i = 0; i < members->n; i++)
        add_states(*ret, members->v[i]);
    value_free(members);
    value_free(listed);
    return code;
}

const struct reading project_status = {read_status, &view_project_status};

/* --- export ----------------------------------------------------------------------------------- */

struct value *project_document(const struct value *object)
{
    const struct kind_info *kind = kind_of(object);
    const struct value *all = value_get(object, "spec");
    struct value *doc = value_map();

    copy_member(doc, "kind", object);
    copy_member(doc, "name", object);
    if (kind && kind->kind == KIND_PORT) /* the project decides the nodes of the others */
        copy_member(doc, "nodes", object);
    struct value *spec = value_set(doc, "spec", value_map());
    for (size_t i = 0; kind && value_is(all, VALUE_MAP) && i < all->n; i++)
        if (project_field_has(
                schema_field(kind->fields, all->keys[i]), all->v[i], FIELD_PROJECT_SETS))
            copy_member(spec, all->keys[i], all);
    return doc;
}

/* The set of the kinds that the arguments name. Errors: ERR_DENIED, those of schema_path. */
static int exported_kinds(const struct value *names, unsigned *ret, struct err *e)
{
    *ret = names ? 0 : K_IN_PROJECT;
    for (size_t i = 0; names && i < names->n; i++) {
        const struct kind_info *kind = schema_kind(names->v[i]->s);
        if (!kind || !(K_IN_PROJECT & 1u << kind->kind))
            return err_set(e, kind ? ERR_DENIED : ERR_USAGE,
                what("a project cannot export the kind %.64s", names->v[i]->s),
                "a project has routers, overlays, firewalls and ports",
                fix("name some of these kinds, or none"));
        *ret |= 1u << kind->kind;
    }
    return 0;
}

static int read_export(
    struct cli *c, struct client *client, const struct request *r, struct value **ret)
{
    unsigned kinds;
    struct err e;

    if (exported_kinds(value_get(r->params, "kinds"), &kinds, &e) < 0)
        return cli_fail(c, &e);
    struct value *listed = NULL, *members = value_list();
    int code = call(c, client, r, "object.list", value_map(), &listed);
    *ret = value_map();
    struct value *docs = value_set(*ret, "docs", value_list());
    copy_member(*ret, "unasked", listed);
    add_members(members, listed);
    for (size_t i = 0; i < members->n; i++)
        if (kinds & 1u << kind_of(members->v[i])->kind)
            value_add(docs, project_document(members->v[i]));
    value_free(members);
    value_free(listed);
    return code;
}

const struct reading project_export = {read_export, &view_documents};
