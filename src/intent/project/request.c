/* request.c: the documents and objects of a request. See intent/project/request.h. */
#include "intent/project/request.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/name.h"
#include "intent/ifname.h"
#include "intent/intent_inner.h"
#include "intent/kinds/router.h"
#include "intent/ledger/claim_range.h"
#include "intent/project/permission.h"
#include "intent/project/settings.h"
#include "intent/project/spec.h"
#include "schema/action.h"

void project_request_done(struct project_request *q)
{
    project_close(&q->scope);
    map_done(&q->puts);
    map_done(&q->addresses);
}

void project_request_shows(struct project_request *q, size_t from)
{
    if (q->scope.object)
        errs_set_origin(q->errs, from, ORIGIN_PROJECT);
}

/* --- documents -------------------------------------------------------------------------------- */

static bool refuse(struct project_request *q, size_t doc, const char *member, const struct err *e)
{
    struct err *added = errs_add(q->errs);
    *added = *e;
    err_at(added, "/docs/%zu/%s", doc, member);
    return false;
}

static bool check_name(struct project_request *q, size_t doc, const char *member, const char *name)
{
    const size_t most = LONG_NAME_MAX - 1 - strlen(q->scope.name);
    struct err e;
    if (!name || project_member_named(&q->scope, name) ||
        (name_valid(name) && strlen(name) <= most))
        return true;
    err_set(&e, ERR_NAME_INVALID, what("%.64s is not a valid name", name),
        why("a name in project %s starts with a letter, and has at most %zu letters, digits, dots, "
            "hyphens and underscores",
            q->scope.name, most),
        fix("choose another name"));
    return refuse(q, doc, member, &e);
}

static bool check_document(struct project_request *q, size_t index, const struct value *doc)
{
    const char *name = value_get_text(doc, "kind");
    const struct kind_info *kind = name ? schema_kind(name) : NULL;
    struct err e;
    if (kind && !(K_IN_PROJECT & 1u << kind->kind)) {
        err_set(&e, ERR_DENIED, what("a project cannot change objects of the kind %s", kind->name),
            why("a project has routers, overlays, firewalls and ports"),
            fix("ask the operator to make this change"));
        err_detail(&e, "project");
        return refuse(q, index, "kind", &e);
    }
    if (value_get_text(doc, "take") || value_get_bool(doc, "merge", false)) {
        err_set(&e, ERR_DENIED, what("a project cannot take another version of an object"),
            why("that version may have settings of the operator"),
            fix("apply the fields that you want, or ask the operator to resolve the conflict"));
        err_detail(&e, "project");
        return refuse(q, index, value_get_text(doc, "take") ? "take" : "merge", &e);
    }
    return true;
}

static void set_full_name(struct value *doc, const char *member, const char *name)
{
    value_set(doc, member, value_text(name)); /* `name` may point into the former value */
}

/* A malformed member is left as it is, for draft_documents to report. */
static bool expand_document(struct project_request *q, size_t index, struct value *doc)
{
    const char *op = value_get_text(doc, "op"), *kind_name = value_get_text(doc, "kind");
    const char *name = value_get_text(doc, "name"), *to = value_get_text(doc, "to");
    const char *source = value_get_text(doc, "source");
    const struct kind_info *kind = kind_name ? schema_kind(kind_name) : NULL;
    bool creates = !op || strcmp(op, "put") == 0 || strcmp(op, "create") == 0;
    char full[QUALIFIED_BYTES];
    if (!check_document(q, index, doc) || !check_name(q, index, "to", to) ||
        (creates && !check_name(q, index, "name", name)))
        return false;
    if (source) {
        char *stored = project_source(q->scope.name, source);
        value_set_text(doc, "source", stored);
        free(stored);
    }
    if (to)
        set_full_name(doc, "to", project_qualify(q->scope.name, to, full));
    if (name && kind)
        set_full_name(doc, "name",
            creates ? project_full_name(&q->scope, name, full)
                    : project_lookup_name(
                          &q->scope, kind->kind, name, value_get_text(doc, "node"), full));
    return true;
}

bool project_request_enter(struct project_request *q, const object_id *project,
    const struct value *docs, struct value **ret_docs)
{
    const struct object *o = project_with_id(q->in, project);
    bool is_accepted = true;
    if (ID_IS_ZERO(project))
        return true;
    if (!o) {
        err_set(errs_add(q->errs), ERR_DENIED, "the project no longer exists", NULL, NULL);
        return false;
    }
    q->scope = project_open(q->in, o);
    *ret_docs = value_clone(docs);
    for (size_t i = 0; i < docs->n; i++)
        is_accepted &= !value_is(docs->v[i], VALUE_MAP) || expand_document(q, i, (*ret_docs)->v[i]);
    project_request_shows(q, 0);
    return is_accepted;
}

void project_refuse_name(struct project_request *q, const char *name, size_t doc)
{
    struct err e;
    err_set(&e, ERR_NAME_TAKEN, what("the name %s is not available", name),
        why("the operator has given this name to an object"), fix("choose another name"));
    refuse(q, doc, "name", &e);
}

bool project_request_may_edit(struct project_request *q, const struct object *live, size_t doc)
{
    if (!q->scope.object || !live || object_is_in(live, q->scope.name))
        return true;
    project_refuse_name(q, live->name, doc);
    return false;
}

bool project_request_leaves(const struct project_request *q, const struct object *live)
{
    return q->scope.object && live->kind == KIND_ROUTER && !object_is_in(live, q->scope.name);
}

struct value *project_request_base(const struct project_request *q, const struct object *live)
{
    return q->scope.object ? project_spec_shown(q->scope.name, live->kind, live->spec)
                           : value_clone(live->spec);
}

/* --- the objects of the change ---------------------------------------------------------------- */

static const char *put_key(enum kind kind, const char *name, char ret[1 + IFNAME_KEY])
{
    ret[0] = (char)('a' + kind);
    if (kind == KIND_PROJECT)
        snprintf(ret + 1, IFNAME_KEY, "%s", name);
    else
        ifname_key(name, ret + 1);
    return ret;
}

const struct object *project_request_find(
    const struct project_request *q, enum kind kind, const char *name, const struct object *by)
{
    const struct object *o = name ? map_get_str(
                                        &q->puts, put_key(kind, name, (char[1 + IFNAME_KEY]){0}))
                                  : NULL;
    const char *node = by && by->nodes.type == NODES_LIST && by->nodes.n ? by->nodes.names[0]
                                                                         : NULL;
    if (o || !name)
        return o;
    return kind == KIND_PROJECT ? project_find(q->in, name)
                                : intent_find(q->in, kind, name, node, NULL);
}

static const char *parent_field(const struct object *o)
{
    return o->kind == KIND_PORT ? "switch" : o->kind == KIND_OVERLAY ? "router" : NULL;
}

const struct object *project_request_parent(const struct project_request *q, const struct object *o)
{
    const char *field = o ? parent_field(o) : NULL;
    return field ? project_request_find(q, o->kind == KIND_PORT ? KIND_OVERLAY : KIND_ROUTER,
                       value_get_text(o->spec, field), o->kind == KIND_PORT ? o : NULL)
                 : NULL;
}

struct name_search {
    const struct object *target;
    bool found;
};

static const char *note_name(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    struct name_search *s = ctx;
    (void)f;
    s->found |= kinds & 1u << s->target->kind && ifname_same(name, s->target->name);
    return NULL;
}

bool project_object_names(const struct object *by, const struct object *target)
{
    struct name_search s = {target, false};
    project_each_name(by->kind, by->spec, note_name, &s);
    return s.found;
}

/* The operator's object keeps its project, and one that is attached anew gets that of its parent.
 * So files and hooks that know nothing of projects keep working. */
static void inherit_project(
    const struct project_request *q, const struct project_document *doc, struct object *o)
{
    const char *field = parent_field(o), *was = object_project(doc->live);
    const char *parent = field ? value_get_text(o->spec, field) : NULL;
    const char *former = field && doc->live ? value_get_text(doc->live->spec, field) : NULL;
    bool keeps_parent = doc->live &&
                        (parent && former ? ifname_same(parent, former) : parent == former);
    bool names_project = doc->patches && doc->live ? !object_is_in(o, was)
                                                   : object_project(o) != NULL;
    if (names_project)
        return;
    const struct object *above = keeps_parent ? NULL : project_request_parent(q, o);
    const char *project = keeps_parent ? was : object_project(above);
    value_set(o->spec, "project", project ? value_text(project) : NULL);
}

static void note_address_user(void *ctx, const struct object *o)
{
    *(bool *)ctx |= o->kind != KIND_PORT;
}

static bool address_is_taken(void *ctx, const struct ip *ip)
{
    const struct project_request *q = ctx;
    char key[CLAIM_KEY_MAX + 1];
    bool is_taken = map_get(&q->addresses, ip, sizeof(*ip)) ||
                    ledger_claim_rival(q->ledger, CLAIM_ADDRESS,
                        claim_address_key(ip, CLAIM_USER_ROUTER, key), NULL);
    if (!is_taken)
        mentions_each_ip(q->in, ip_format(ip, (char[IP_TEXT]){0}), note_address_user, &is_taken);
    return is_taken;
}

static void note_addresses(struct project_request *q, const struct object *o)
{
    struct ip ip;
    for (size_t i = 0; o->kind == KIND_ROUTER && router_each_outside_address(o, &i, &ip);)
        map_set(&q->addresses, &ip, sizeof(ip), q);
}

bool project_request_complete(struct project_request *q, const struct object *project,
    const struct project_document *doc, struct object *o)
{
    struct err e;
    project_router_complete(project, doc->live, o);
    note_addresses(q, o);
    int r = project_router_address(project, o, address_is_taken, q, &e);
    note_addresses(q, o);
    q->draws |= r > 0;
    return r >= 0 || refuse(q, doc->index, "spec/address", &e);
}

struct sibling_search {
    const struct intent *in;
    const struct object *router, *found;
};

static void note_sibling(void *ctx, const struct object *o)
{
    struct sibling_search *s = ctx;
    if (o->kind == KIND_OVERLAY && overlay_router(s->in, o) == s->router)
        s->found = o;
}

/* The overlays of a router have one underlay, even if the project's is another one by now. */
static void start_member(const struct project_request *q, const struct object *project,
    const struct project_document *doc, struct object *o)
{
    const struct object *router = o->kind == KIND_OVERLAY ? project_request_parent(q, o) : NULL;
    struct sibling_search s = {q->in, router ? intent_get(q->in, &router->id) : NULL, NULL};
    if (!object_is_in(router, project->name))
        router = s.router = NULL;
    if (s.router)
        mentions_each_user(q->in, s.router->name, note_sibling, &s);
    if (!value_get(o->spec, "endpoints"))
        project_settings_give(s.found ? s.found : project, o);
    if (doc->has_nodes || !((K(ROUTER) | K(OVERLAY)) & 1u << o->kind) ||
        value_get(o->spec, "endpoints"))
        return;
    nodes_done(&o->nodes);
    nodes_copy(&o->nodes, router ? &router->nodes : &project->nodes);
}

static bool put_member(
    struct project_request *q, const struct project_document *doc, struct object *o)
{
    const struct object *project = project_request_find(q, KIND_PROJECT, object_project(o), NULL);
    if (!project)
        return true; /* it has none, or the rules refuse it */
    if (!doc->live)
        start_member(q, project, doc, o);
    else if (!doc->patches && object_is_in(doc->live, project->name))
        project_settings_keep(project, doc->live, o);
    if (o->kind == KIND_ROUTER && doc->live && !object_is_in(doc->live, project->name))
        value_set(o->spec, "host_networks", NULL);
    return project_request_complete(q, project, doc, o);
}

static bool put_in_scope(
    struct project_request *q, const struct project_document *doc, struct object *o)
{
    const size_t errors = q->errs->n + q->errs->dropped;
    struct value *given = project_fields_restore(doc->live, o);
    project_spec_expand(&q->scope, doc->live, o);
    value_set_text(o->spec, "project", q->scope.name);
    if (put_member(q, doc, o))
        project_fields_check(
            doc->live, o, given, doc->patches, what("/docs/%zu", doc->index), q->errs);
    value_free(given);
    return q->errs->n + q->errs->dropped == errors;
}

bool project_request_put(
    struct project_request *q, const struct project_document *doc, struct object *o)
{
    bool is_accepted = true;
    if (q->scope.object) {
        is_accepted = put_in_scope(q, doc, o);
    } else if (K_IN_PROJECT & 1u << o->kind && !q->undoes) {
        inherit_project(q, doc, o);
        is_accepted = put_member(q, doc, o);
    }
    return is_accepted;
}

void project_request_note(struct project_request *q, const struct object *o)
{
    if ((K(PROJECT) | K(ROUTER) | K(OVERLAY)) & 1u << o->kind)
        map_set_str(&q->puts, put_key(o->kind, o->name, (char[1 + IFNAME_KEY]){0}), (void *)o);
}
