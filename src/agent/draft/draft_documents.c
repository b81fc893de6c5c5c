/* draft_documents.c: converts the documents of a request to the operations of a change.
 *
 * Interprets `op`, `node`, `rev`, `to` and `source`: which object a document refers to, and how it
 * changes. The schema checks the object's fields, the rules its relations to others. Each error is
 * added to the draft under its document, so that all errors of a file are reported at once. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/cluster/api_tokens.h"
#include "agent/cluster/change_log.h"
#include "agent/draft/document_members.h"
#include "agent/draft/document_spec.h"
#include "agent/draft/draft.h"
#include "agent/draft/draft_addresses.h"
#include "agent/draft/draft_bases.h"
#include "agent/draft/draft_consent.h"
#include "agent/draft/draft_docs.h"
#include "agent/draft/draft_keys.h"
#include "agent/draft/draft_peers.h"
#include "agent/draft/draft_pools.h"
#include "agent/draft/draft_routers.h"
#include "agent/requests/named.h"
#include "agent/requests/named_nic.h"
#include "agent/rollback/rollback.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/history/conflict.h"
#include "intent/history/lineage.h"
#include "intent/kinds/nic.h"
#include "intent/project/request.h"
#include "intent/words.h"
#include "rules/rename.h"
#include "schema/action.h"
#include "schema/patch.h"

enum doc_op { DOC_PUT, DOC_CREATE, DOC_SET, DOC_DELETE, DOC_PRUNE };

static const char *const doc_ops[] = {"put", "create", "set", "delete", "prune"};

struct doc {
    struct agent *a;
    struct draft *d;
    struct project_request *projects;
    size_t index;
    const struct value *v;
    enum doc_op op;
    bool adds, removes; /* DOC_SET: the spec has entries of lists, not whole values */
    bool edits_targets; /* and they have targets of load balancers */
    bool if_present;    /* an object or entry that is absent already is no error */
    const struct kind_info *kind;
    const char *name, *node, *rev;
    const char *to;            /* the new name; NULL: unchanged */
    const char *source;        /* NULL: unchanged */
    bool prunes;               /* the request deletes what its source no longer lists */
    const struct object *live; /* NULL: there is none yet */
    struct object *taken;      /* the version that `take` or `merge` gives, or NULL */
};

#define doc_refuse(doc, member, code, what_, why_, fix_) \
    do {                                                 \
        struct err *e_ = errs_add(&(doc)->d->errs);      \
        err_set(e_, code, what_, why_, fix_);            \
        err_at(e_, "/docs/%zu%s", (doc)->index, member); \
    } while (0)

/* --- parsing ---------------------------------------------------------------------------------- */

/* Whether a member is present, even with the wrong type or case, which is already reported. */
static bool doc_has(const struct doc *doc, const char *member)
{
    for (size_t i = 0; i < doc->v->n; i++)
        if (strcasecmp(doc->v->keys[i], member) == 0 && doc->v->v[i]->type != VALUE_NULL)
            return true;
    return false;
}

static bool doc_op_read(struct doc *doc)
{
    const char *op = value_get_text(doc->v, "op");
    if (!op)
        return true;
    doc->adds = strcmp(op, "add") == 0 || strcmp(op, "add-target") == 0;
    doc->removes = strcmp(op, "remove") == 0 || strcmp(op, "remove-target") == 0;
    doc->edits_targets = (doc->adds || doc->removes) && strchr(op, '-');
    op = doc->adds || doc->removes ? "set" : op;
    for (size_t i = 0; i < ARRAY_LEN(doc_ops); i++) {
        if (strcmp(op, doc_ops[i]) == 0) {
            doc->op = (enum doc_op)i;
            return true;
        }
    }
    doc_refuse(doc, "/op", ERR_FIELD_RANGE, what("unknown op %.64s", op),
        why("op is one of put, create, set, add, remove, add-target, remove-target, delete and "
            "prune"),
        NULL);
    return false;
}

/* The members that only some operations have. */
static bool doc_options_ok(struct doc *doc)
{
    if (doc->if_present && doc->op != DOC_DELETE && !doc->removes) {
        doc_refuse(doc, "/if_present", ERR_FIELD_CONFLICT,
            what("if_present requires the op delete, remove or remove-target"), NULL,
            fix("omit if_present"));
        return false;
    }
    struct err e;
    int r = project_document_takes_members(doc->v, &e);
    if (r < 0)
        doc_refuse(doc, "/with_members", e.code, e.what, e.why, &e.fix);
    doc->d->keys.barrier |= r > 0; /* it depends on objects that it does not name */
    return r >= 0;
}

static bool doc_read(struct doc *doc)
{
    if (!value_is(doc->v, VALUE_MAP)) {
        doc_refuse(doc, "", ERR_FIELD_TYPE, what("a document must be a map"),
            why("a document has kind, name, nodes and spec"), NULL);
        return false;
    }
    bool ok = document_members_check(doc->v, doc->index, &doc->d->errs);
    ok &= doc_op_read(doc);
    const char *kind = value_get_text(doc->v, "kind");
    doc->name = value_get_text(doc->v, "name");
    doc->node = value_get_text(doc->v, "node");
    doc->rev = value_get_text(doc->v, "rev");
    doc->to = value_get_text(doc->v, "to");
    doc->source = value_get_text(doc->v, "source");
    if (doc->source && strlen(doc->source) > SOURCE_MAX) {
        doc_refuse(doc, "/source", ERR_LIMIT, what("the source label is too long"),
            why("a source label has at most %d bytes", SOURCE_MAX), fix("use a shorter label"));
        return false;
    }
    doc->if_present = value_get_bool(doc->v, "if_present", false);
    if (ok && !doc_options_ok(doc))
        return false;
    if (doc->op == DOC_PRUNE)
        return ok;
    doc->kind = kind ? schema_kind(kind) : NULL;
    if (!kind || !doc->name) {
        const char *lacks = kind ? "name" : "kind";
        if (!doc_has(doc, lacks))
            doc_refuse(doc, "", ERR_FIELD_MISSING, what("the document has no %s", lacks),
                kind ? "an object is identified by its name"
                     : "the kind determines what the document describes",
                offer(fix("add %s to the document", lacks),
                    action_call(NULL, "schema", "kind", doc->kind ? kind : NULL)));
        return false;
    }
    if (!doc->kind) {
        struct err *e = errs_add(&doc->d->errs);
        schema_kind_unknown(kind, e);
        err_at(e, "/docs/%zu/kind", doc->index);
        return false;
    }
    /* A delete may refer to a removed node, to clean up its objects. */
    if (doc->node && doc->op != DOC_DELETE && !intent_node(doc->a->intent, doc->node) &&
        !named_nic_is_shared(doc->kind, doc->node)) {
        doc_refuse(doc, "/node", ERR_NODE_UNKNOWN, what("node %.64s does not exist", doc->node),
            NULL,
            offer(fix("use the name of one of the cluster's nodes"), action_list(KIND_NODE, NULL)));
        return false;
    }
    return ok;
}

/* --- object lookup ---------------------------------------------------------------------------- */

static bool doc_has_nodes(const struct doc *doc)
{
    const struct value *v = value_get(doc->v, "nodes");
    return v && v->type != VALUE_NULL;
}

/* The cluster document of another cluster's export is skipped if it has no settings, and rejected
 * otherwise. */
static bool doc_of_other_cluster(struct doc *doc)
{
    const struct value *spec = value_get(doc->v, "spec");
    size_t i = 0;
    const struct object *own = intent_each(doc->a->intent, KIND_CLUSTER, &i);
    if (doc->kind->kind != KIND_CLUSTER || doc->op != DOC_PUT || doc->live || !own)
        return false;
    if (value_is(spec, VALUE_MAP) && spec->n)
        doc_refuse(doc, "/name", ERR_NOT_FOUND, what("this cluster is named %s", own->name),
            why("the document has the settings of cluster %.64s", doc->name),
            fix("remove the document, or change its name to %s to apply the settings here",
                own->name));
    return true;
}

static bool draft_deletes(const struct draft *d, const object_id *id)
{
    for (size_t i = 0; i < d->change->ops_n; i++)
        if (d->change->ops[i].type == OP_DELETE && ID_EQ(&d->change->ops[i].object->id, id))
            return true;
    return false;
}

/* An unknown node may have been removed with the object, or be mistyped. */
static void doc_skip_absent(const struct doc *doc)
{
    struct draft *d = doc->d;
    value_add(d->docs, docs_entry_absent(doc->kind->name, doc->name));
    d->keys.barrier = true; /* it may have just been created for any node */
    if (doc->node && !intent_node(doc->a->intent, doc->node) &&
        !named_nic_is_shared(doc->kind, doc->node) && d->warnings.n < ERRS_MAX / 2)
        err_set(errs_add(&d->warnings), ERR_NODE_UNKNOWN,
            what("node %.64s does not exist", doc->node), NULL,
            offer(fix("check the name of the node"), action_list(KIND_NODE, NULL)));
}

static bool doc_find(struct doc *doc)
{
    struct err e = {0};
    int r = doc->op == DOC_SET || doc->op == DOC_DELETE
                ? named_find(
                      doc->a, doc->kind, doc->name, doc->node, doc_ops[doc->op], &doc->live, &e)
                : named_find_put(doc->a, doc->kind, doc->v, &doc->live, &e);
    if (!project_request_may_edit(doc->projects, doc->live, doc->index))
        return false;
    if (doc->live)
        draft_keys_object(doc->d, doc->live);
    else if (r < 0)
        draft_keys_absent(doc->d, doc->name, doc->node ? doc->node : doc->a->node);
    if (doc->if_present && (r < 0 ? strcmp(e.detail, DETAIL_ABSENT) == 0 : !doc->live)) {
        doc_skip_absent(doc);
        return false;
    }
    if (r < 0) {
        rollback_explain_absent(doc->a, doc->kind, doc->name, doc->node, &e);
        err_at(&e, "/docs/%zu/name", doc->index);
        *errs_add(&doc->d->errs) = e;
        return false;
    }
    if (doc->live && name_is_long(doc->name) && strcasecmp(doc->name, doc->live->name) != 0) {
        doc_refuse(doc, "/name", ERR_NAME_TAKEN, what("the name %s cannot be used", doc->name),
            why("it has the same interface name, %s, as %s", IFNAME_OF(doc->name),
                TITLE_OF(doc->live)),
            fix("choose another name"));
        return false;
    }
    if (doc->live && doc->op == DOC_CREATE && draft_deletes(doc->d, &doc->live->id))
        doc->live = NULL; /* the change replaces it with a new object */
    if (doc->live && doc->op == DOC_CREATE) {
        doc_refuse(doc, "/name", ERR_EXISTS, what("%s already exists", TITLE_OF(doc->live)), NULL,
            offer(fix("choose another name, or edit the existing %s", doc->kind->name),
                action_show(doc->live)));
        return false;
    }
    return !doc_of_other_cluster(doc);
}

/* Marks the error that was just added. Returns false. */
static bool stale_edit(const struct doc *doc)
{
    struct errs *all = &doc->d->errs;
    if (all->dropped == 0)
        err_detail(&all->v[all->n - 1], "concurrent-edit");
    return false;
}

static bool doc_rev_ok(struct doc *doc)
{
    if (!doc->rev)
        return true;
    char title[OBJECT_TITLE];
    const struct entry *entry = doc->live ? intent_entry(doc->a->intent, &doc->live->id) : NULL;
    if (!entry) {
        doc_refuse(doc, "/rev", ERR_STALE,
            what("%s %s no longer exists", doc->kind->name, doc->name),
            why("this edit is based on its revision %.8s", doc->rev), NULL);
        return stale_edit(doc);
    }
    const struct revision *live = entry->revs[0];
    size_t n = strlen(doc->rev);
    if (n >= 4 && strncmp(ID_TEXT(&live->rev), doc->rev, n) == 0)
        return true;
    const struct history_row *row = history_find(doc->a->history, &live->change);
    char at[TIME_TEXT];
    doc_refuse(doc, "/rev", ERR_STALE,
        what("%s was edited in the meantime", object_title(doc->live, title)),
        why("change %.8s by %s at %s created revision %.8s", ID_TEXT(&live->change),
            row ? row->author : "an unknown user", time_wall_format(hlc_wall(live->hlc), at),
            ID_TEXT(&live->rev)),
        offer(fix("review the current version, then repeat the edit"), action_show(doc->live)));
    return stale_edit(doc);
}

static bool doc_taken(struct doc *doc)
{
    struct resolution r;
    const struct object *edited = doc->op == DOC_SET ? doc->live : NULL;
    if (!draft_resolve(doc->a, doc->d, doc->v, doc->index, edited, &r))
        return false;
    doc->taken = r.version;
    doc->to = doc->to ? doc->to : r.name;
    return true;
}

/* `to`: a new name for an existing object. */
static bool doc_to_ok(struct doc *doc)
{
    char title[OBJECT_TITLE];
    if (!doc->to)
        return true;
    if (doc->op == DOC_DELETE || !doc->live) {
        doc_refuse(doc, "/to", ERR_FIELD_CONFLICT,
            what("%s %.64s cannot be renamed", doc->kind->name, doc->name),
            why("only an existing object that is not being deleted can be renamed"), NULL);
        return false;
    }
    if (doc->kind->kind == KIND_NODE) {
        doc_refuse(doc, "/to", ERR_MANAGED,
            what("%s cannot be renamed by a document", object_title(doc->live, title)),
            why("every object on the node refers to it by name"),
            offer(fix("use the node rename operation, which also updates these references"),
                action_param(
                    action_call("rename-node-itself", "node.rename", "name", doc->live->name), "to",
                    value_text(doc->to))));
        return false;
    }
    if (doc->kind->kind == KIND_NIC) {
        doc_refuse(doc, "/to", ERR_NAME_INVALID,
            what("%s cannot be renamed", object_title(doc->live, title)),
            why("a nic object has the name of the host's interface"), NULL);
        return false;
    }
    return true;
}

/* --- operations ------------------------------------------------------------------------------- */

static struct document_edit edit_of(const struct doc *doc)
{
    return (struct document_edit){doc->a, doc->kind, doc->live, doc->op == DOC_PUT, doc->d->undoes,
        !ID_IS_ZERO(&doc->d->project)};
}

/* The router that the spec refers to, as the earlier documents leave it; NULL: none. */
static const struct object *named_router(const struct doc *doc, const struct value *spec)
{
    const char *name = value_get_text(spec, "router");
    for (size_t i = 0; name && i < doc->d->change->ops_n; i++) {
        const struct op *op = &doc->d->change->ops[i];
        if (op->type == OP_PUT && op->object->kind == KIND_ROUTER &&
            ifname_same(op->object->name, name))
            return op->object;
    }
    return name ? intent_find(doc->a->intent, KIND_ROUTER, name, NULL, NULL) : NULL;
}

/* The complete document after the edit, for the schema. NULL: the edit is rejected. */
static struct value *doc_whole(const struct doc *doc)
{
    const struct value *spec = value_get(doc->v, "spec");
    struct value *whole = value_map(), *s;
    value_set_text(whole, "kind", doc->kind->name);
    value_set_text(whole, "name", doc->to ? doc->to : doc->live ? doc->live->name : doc->name);
    if (doc->op == DOC_SET && doc->live) {
        s = project_request_base(doc->projects, doc->taken ? doc->taken : doc->live);
        struct err e = {0};
        const struct nodes *nodes = &(doc->taken ? doc->taken : doc->live)->nodes;
        enum patch_mode mode = doc->adds         ? PATCH_ADD
                               : doc->if_present ? PATCH_REMOVE_IF_PRESENT
                                                 : PATCH_REMOVE;
        shared_values_drop(doc->a->intent, doc->taken ? doc->taken : doc->live, s, spec);
        int r = doc->edits_targets          ? patch_targets(doc->kind, s, spec, mode, &e)
                : doc->adds || doc->removes ? patch_entries(doc->kind, s, spec, mode, &e)
                                            : patch_spec(doc->kind, nodes, s, spec, &e);
        if (r < 0) {
            err_at(&e, "/docs/%zu/spec", doc->index);
            *errs_add(&doc->d->errs) = e;
            value_free(s);
            value_free(whole);
            return NULL;
        }
    } else if (doc->op == DOC_SET && doc->node && !doc_has_nodes(doc) &&
               intent_node(doc->a->intent, doc->node)) {
        s = nic_inherited(doc->a->intent, doc->name, doc->node); /* a NIC's first edit there */
        if (value_is(spec, VALUE_MAP))
            value_merge_patch(s, spec);
    } else {
        s = spec && spec->type == VALUE_MAP ? value_clone(spec) : value_map();
    }
    const struct document_edit edit = edit_of(doc);
    document_spec_prepare(&edit, s);
    struct value *ends = object_end_nodes(doc->kind, s);
    if (doc_has_nodes(doc))
        value_set(whole, "nodes", value_clone(value_get(doc->v, "nodes")));
    else if (doc->live && !doc->kind->is_managed && !ends)
        value_set(
            whole, "nodes", nodes_to_value(doc->taken ? &doc->taken->nodes : &doc->live->nodes));
    else if (!ends && !doc->node && named_router(doc, s))
        value_set(whole, "nodes", nodes_to_value(&named_router(doc, s)->nodes));
    value_free(ends);
    value_set(whole, "spec", s);
    return whole;
}

static void draft_op_from(struct draft *d, size_t index)
{
    size_t n = d->change->ops_n;
    if ((n & (n - 1)) == 0) /* full: double the capacity */
        d->doc_of_op = mem_resize(d->doc_of_op, 2 * n * sizeof(*d->doc_of_op));
    d->doc_of_op[n - 1] = index;
}

static void doc_delete(struct doc *doc)
{
    rev_id bases[CHANGE_BASES_MAX];
    size_t n = draft_bases(doc->a, doc->d, doc->v, doc->index, doc->live, NULL, bases);
    change_add_delete(doc->d->change, &doc->live->id, doc->kind->kind, doc->live->name, bases, n);
    draft_op_from(doc->d, doc->index);
    value_add(doc->d->docs, docs_entry(doc->live, NULL));
}

/* Whether a put would leave everything as it is: the same object, not refused. */
static bool doc_changes_nothing(const struct doc *doc, const struct object *o)
{
    const struct entry *entry = doc->live ? intent_entry(doc->a->intent, &doc->live->id) : NULL;
    bool moves = doc->prunes && o->source &&
                 (!doc->live || !doc->live->source || strcmp(doc->live->source, o->source) != 0);
    return entry && !moves && entry_status(entry) != CHANGE_REFUSED &&
           strcmp(o->name, doc->live->name) == 0 && nodes_equal(&o->nodes, &doc->live->nodes) &&
           value_equal(o->spec, doc->live->spec) && !lineage_needs_put(doc->a->intent, doc->live) &&
           !draft_addresses_are_outdated(doc->a, doc->live);
}

/* The object that the document asks for, the caller's. NULL: it is refused. */
static struct object *doc_object(const struct doc *doc)
{
    char at[ERR_AT_MAX];
    snprintf(at, sizeof(at), "/docs/%zu", doc->index);
    struct value *whole = doc_whole(doc);
    struct object *o = NULL;
    const char *node = doc->node ? doc->node : doc->a->node;
    int r = whole ? object_from_document(whole, at, node, &o, &doc->d->errs) : -1;
    value_free(whole);
    const struct project_document member = {
        doc->index, doc->live, doc->op == DOC_SET, doc_has_nodes(doc) || doc->node};
    if (r >= 0 && project_request_put(doc->projects, &member, o))
        return o;
    object_free(o);
    return NULL;
}

static void doc_put(struct doc *doc)
{
    const size_t errors = doc->d->errs.n;
    struct object *o = doc_object(doc);
    project_request_shows(doc->projects, errors);
    if (!o)
        return;
    const struct document_edit edit = edit_of(doc);
    document_spec_keep_read_only(&edit, o->spec);
    draft_pools_carry(doc->live, o);
    draft_addresses_carry(doc->live, o);
    draft_peers_carry(doc->live, o);
    draft_consent_carry(doc->live, o);
    if (doc->live)
        o->id = doc->live->id;
    if (doc->to)
        rename_keep(doc->a->intent, doc->live, o);
    const char *source = doc->source ? doc->source : doc->live ? doc->live->source : NULL;
    o->source = source ? mem_strdup(source) : NULL;
    struct value *entry = value_add(doc->d->docs, docs_entry(doc->live, o));
    rev_id bases[CHANGE_BASES_MAX];
    size_t n = doc->live ? draft_bases(doc->a, doc->d, doc->v, doc->index, doc->live, o, bases) : 0;
    if (n == 1 && doc_changes_nothing(doc, o)) {
        value_set_text(entry, "rev", ID_TEXT(&bases[0]));
        object_free(o);
        return;
    }
    change_add_put(doc->d->change, o, bases, n);
    draft_op_from(doc->d, doc->index);
    project_request_note(doc->projects, o);
}

void draft_add_edit(const struct agent *a, struct draft *d, const struct object *live,
    struct object *taken, size_t index)
{
    rev_id bases[CHANGE_BASES_MAX];
    value_add(d->docs, docs_entry(live, taken));
    size_t n = conflict_edit_bases(a->intent, taken, bases);
    change_add_put(d->change, taken, bases, n);
    draft_op_from(d, index);
}

/* Updates the references to renamed objects, except in fields that a document replaces. */
static void follow_renames(const struct doc *v, size_t n, const struct value *docs, struct draft *d)
{
    struct followers all = {0};
    for (const struct doc *doc = v; doc < ARRAY_END(v, n) && d->errs.n == 0; doc++) {
        struct err e = {0};
        if (doc->op == DOC_PRUNE || followers_add(v->a->intent, v->a->ledger, doc->live, doc->to,
                                        doc->index, &all, &e) == 0)
            continue;
        err_at(&e, "/docs/%zu/to", doc->index);
        *errs_add(&d->errs) = e;
    }
    for (size_t i = 0; d->errs.n == 0 && i < all.n; i++) {
        const struct object *o = all.v[i], *live = intent_get(v->a->intent, &o->id);
        struct op *op = change_op_on(d->change, &o->id);
        if (project_request_leaves(v->projects, live))
            continue;
        if (!op) {
            draft_add_edit(v->a, d, live, object_clone(o), all.causes.v[i]);
        } else if (op->type == OP_PUT) {
            struct doc own = {.d = d, .v = docs->v[d->doc_of_op[op - d->change->ops]]};
            bool replaces = doc_op_read(&own) && !own.adds && !own.removes;
            follower_merge(live, o, replaces ? value_get(own.v, "spec") : NULL, op->object);
            draft_answer_again(d, live, op->object, &(size_t){0});
        }
    }
    followers_done(&all);
}

/* Deletes the source's objects that no document of this request lists. */
static void doc_prune(const struct doc *doc, const struct map *named)
{
    struct project *scope = &doc->projects->scope;
    const struct members_of_project *members = scope->object ? project_members(scope) : NULL;
    const struct object *o;
    if (!doc->source)
        doc_refuse(doc, "/source", ERR_FIELD_MISSING, what("prune needs a source"),
            why("prune deletes the objects that a source no longer lists"), NULL);
    for (size_t i = 0; doc->source && (o = !members         ? intent_each(doc->a->intent, -1, &i)
                                           : i < members->n ? members->v[i++]
                                                            : NULL);) {
        struct doc gone = *doc;
        if (!o->source || strcmp(o->source, doc->source) != 0 || schema_kinds[o->kind].is_managed ||
            map_get(named, o->id.b, sizeof(o->id.b)))
            continue;
        gone.live = o;
        gone.kind = &schema_kinds[o->kind];
        doc_delete(&gone);
    }
}

static bool docs_prune(const struct value *docs)
{
    for (size_t i = 0; i < docs->n; i++) {
        const char *op = value_get_text(docs->v[i], "op");
        if (op && strcmp(op, doc_ops[DOC_PRUNE]) == 0)
            return true;
    }
    return false;
}

static void read_documents(
    struct agent *a, const struct value *docs, struct draft *d, struct project_request *projects)
{
    struct {
        struct doc *v;
        size_t n, cap;
    } later = {0}; /* prunes and renames, which depend on all other documents */
    struct map named = MAP_INIT;
    bool prunes = docs_prune(docs);
    d->keys.barrier |= prunes; /* it depends on objects that it does not name */
    for (size_t i = 0; i < docs->n; i++) {
        yield();
        struct doc doc = {
            .a = a, .d = d, .projects = projects, .index = i, .v = docs->v[i], .prunes = prunes};
        if (!doc_read(&doc))
            continue;
        if (doc.op == DOC_PRUNE)
            VEC_PUSH(&later, doc);
        if (doc.op == DOC_PRUNE || !doc_find(&doc) || !doc_rev_ok(&doc) || !doc_taken(&doc) ||
            !doc_to_ok(&doc)) {
            object_free(doc.taken);
            continue;
        }
        if (doc.live)
            map_set(&named, doc.live->id.b, sizeof(doc.live->id.b), &named);
        if (doc.op == DOC_DELETE)
            doc_delete(&doc);
        else
            doc_put(&doc);
        object_free(doc.taken);
        doc.taken = NULL;
        if (doc.to)
            VEC_PUSH(&later, doc);
    }
    for (size_t i = 0; i < later.n && d->errs.n == 0; i++)
        if (later.v[i].op == DOC_PRUNE)
            doc_prune(&later.v[i], &named);
    if (later.n > 0)
        follow_renames(later.v, later.n, docs, d);
    map_done(&named);
    free(later.v);
}

struct drafting {
    struct agent *a;
    struct draft *d;
};

static void add_follower(void *ctx, const struct object *live, struct object *edited, size_t doc)
{
    const struct drafting *x = ctx;
    draft_add_edit(x->a, x->d, live, edited, doc);
}

static void add_deletion(void *ctx, const struct object *live, size_t doc)
{
    const struct drafting *x = ctx;
    doc_delete(&(struct doc){
        .a = x->a, .d = x->d, .index = doc, .kind = &schema_kinds[live->kind], .live = live});
}

static void note_edited(void *ctx, const struct object *live, const struct object *o)
{
    draft_answer_again(((struct drafting *)ctx)->d, live, o, &(size_t){0});
}

void draft_documents(struct agent *a, const struct value *docs, struct draft *d)
{
    struct drafting x = {a, d};
    struct project_request projects = {a->intent, a->ledger, d->change, &d->doc_of_op, &d->errs,
        &d->warnings, d->undoes, .add_edit = add_follower, .add_deletion = add_deletion,
        .edited = note_edited, .ctx = &x};
    struct value *stored = NULL;
    if (project_request_enter(&projects, &d->project, docs, &stored))
        read_documents(a, docs = stored ? stored : docs, d, &projects);
    if (d->errs.n == 0)
        project_request_follow(&projects);
    if (d->errs.n == 0)
        project_request_delete_members(&projects, docs);
    if (projects.draws)
        draft_keys_draw(d, "");
    if (d->errs.n == 0)
        draft_routers_follow(a, d);
    if (d->errs.n == 0)
        draft_consent_assign(a, d);
    if (d->errs.n == 0)
        draft_pools_assign(a, d);
    if (d->errs.n == 0)
        draft_addresses_assign(a, d);
    if (d->errs.n == 0)
        draft_addresses_check_lengths(a, docs, d);
    if (d->errs.n == 0)
        draft_peers_assign(a, d);
    if (d->errs.n == 0)
        project_request_check(&projects);
    if (d->errs.n == 0)
        agent_api_tokens_warn_of_deletion(a, d->change, d->doc_of_op, &d->warnings);
    project_request_done(&projects);
    value_free(stored);
}
