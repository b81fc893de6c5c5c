/* undo.c: the documents that take one change back.
 *
 * Owns nothing but the documents that it makes. Reads no history: whoever calls has replayed it. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/history/undo.h"
#include "intent/kinds/pools.h"
#include "schema/action.h"

enum { CHANGE_SHORT = 12 };

/* --- whose value it is ------------------------------------------------------------------------ */

/* A value before the change, after it, and now. NULL: unset. */
struct turn {
    const struct value *was, *made, *is;
};

static bool same(const struct value *a, const struct value *b)
{
    return a && b ? value_equal(a, b) : a == b;
}

static bool map_or_unset(const struct value *v)
{
    return !v || value_is(v, VALUE_MAP);
}

static struct value *copy(const struct value *v)
{
    return v ? value_clone(v) : NULL;
}

static struct value *take_back(const struct turn *t, const char **ret_edited);

/* Member by member: of what has a value for each node, the others' stay. */
static struct value *take_back_members(const struct turn *t, const char **ret_edited)
{
    const struct value *const sides[] = {t->is, t->was};
    struct value *ret = value_map();
    for (size_t s = 0; s < ARRAY_LEN(sides); s++) {
        for (size_t i = 0; sides[s] && i < sides[s]->n; i++) {
            const char *key = sides[s]->keys[i];
            if (s == 1 && t->is && value_get(t->is, key))
                continue;
            struct turn one = {t->was ? value_get(t->was, key) : NULL,
                t->made ? value_get(t->made, key) : NULL, t->is ? value_get(t->is, key) : NULL};
            const char *edited = NULL;
            value_set(ret, key, take_back(&one, &edited));
            if (edited && !*ret_edited)
                *ret_edited = key;
        }
    }
    if (ret->n || t->was)
        return ret;
    value_free(ret);
    return NULL;
}

/* What the change did not touch stays as it is now. What it set and somebody changed since goes
 * back all the same, and is told in ret_edited. */
static struct value *take_back(const struct turn *t, const char **ret_edited)
{
    if (same(t->was, t->made) || same(t->was, t->is))
        return copy(t->is);
    if (same(t->made, t->is))
        return copy(t->was);
    if (map_or_unset(t->was) && map_or_unset(t->made) && map_or_unset(t->is))
        return take_back_members(t, ret_edited);
    *ret_edited = "";
    return copy(t->was);
}

/* An undo does not restore read-only fields, which the agents maintain. Assigned addresses
 * return with their pool. */
static struct value *spec_of_operator(const struct object *before, const struct object *made,
    const struct object *after, const char **ret_edited)
{
    struct turn t = {before->spec, made ? made->spec : NULL, after ? after->spec : NULL};
    struct value *spec = after && made ? take_back(&t, ret_edited) : copy(before->spec);
    spec = spec ? spec : value_map();
    for (const struct field *f = schema_kinds[before->kind].fields; f->name; f++) {
        if (!(f->flags & FIELD_READ_ONLY) || pools_field_is_assigned(f->name))
            continue;
        const struct value *v = after ? value_get(after->spec, f->name) : NULL;
        value_set(spec, f->name, copy(v));
    }
    return spec;
}

struct object *undo_object(
    const struct object *before, const struct object *made, const struct object *after)
{
    const char *edited = NULL;
    struct object *o = object_clone(before);
    value_free(o->spec);
    o->spec = spec_of_operator(before, made, after, &edited);
    if (strcmp(before->name, made->name) == 0) {
        free(o->name);
        o->name = mem_strdup(after->name);
    }
    if (nodes_equal(&before->nodes, &made->nodes)) {
        nodes_done(&o->nodes);
        nodes_copy(&o->nodes, &after->nodes);
    }
    return o;
}

/* --- documents -------------------------------------------------------------------------------- */

static struct value *document(const char *op, const struct object *o)
{
    struct value *doc = value_map();
    value_set_text(doc, "op", op);
    value_set_text(doc, "kind", schema_kinds[o->kind].name);
    value_set_text(doc, "name", o->name);
    return doc;
}

/* Which of several local objects of one name is meant, and the revision that the edit knows. */
static void document_aim(struct value *doc, const struct object *live, const struct entry *entry)
{
    if (nodes_is_local(&live->nodes))
        value_set_text(doc, "node", live->nodes.names[0]);
    value_set_text(doc, "rev", ID_TEXT(&entry->revs[0]->rev));
}

/* made: what the change made of it; is: as it is now; either is NULL when it is made anew. */
static void document_fill(struct value *doc, const struct object *before, const struct object *made,
    const struct object *after, const char **ret_edited)
{
    if (!schema_kinds[before->kind].is_managed) {
        struct value *nodes[] = {nodes_to_value(&before->nodes),
            made ? nodes_to_value(&made->nodes) : NULL,
            after ? nodes_to_value(&after->nodes) : NULL};
        const char *edited = NULL;
        struct turn t = {nodes[0], nodes[1], nodes[2]};
        value_set(doc, "nodes", made && after ? take_back(&t, &edited) : copy(nodes[0]));
        if (edited)
            *ret_edited = "nodes";
        for (size_t i = 0; i < ARRAY_LEN(nodes); i++)
            value_free(nodes[i]);
    }
    value_set(doc, "spec", spec_of_operator(before, made, after, ret_edited));
    value_set_text(doc, "source", before->source);
}

/* Its name as it was, if the change gave it the one that it has. */
static void document_rename(struct value *doc, const struct object *before,
    const struct object *made, const struct object *after, const char **ret_edited)
{
    if (strcmp(after->name, before->name) == 0 || strcmp(made->name, before->name) == 0)
        return;
    value_set_text(doc, "to", before->name);
    if (strcmp(after->name, made->name) != 0)
        *ret_edited = "name";
}

/* The live revision is the change's own, and the only one. */
static bool entry_is_of(const struct entry *entry, const struct op *op)
{
    return entry && entry->revs_n == 1 && ID_EQ(&entry->revs[0]->rev, &op->rev);
}

/* edited: of what the change set, something that is another now; NULL: the whole object. */
static void refuse_stale(const struct op *op, size_t index, const struct object *o,
    const struct entry *entry, const char *edited, struct errs *errs)
{
    char title[OBJECT_TITLE], at[TIME_TEXT];
    object_title(o, title);
    struct err *e = errs_add(errs);
    const struct revision *rev = NULL;
    for (size_t i = 0; entry && i < entry->revs_n && !rev; i++) {
        if (!ID_EQ(&entry->revs[i]->rev, &op->rev))
            rev = entry->revs[i];
    }
    if (rev) {
        time_wall_format(hlc_wall(rev->hlc), at);
        err_set(e, ERR_STALE, what("%s was edited by a later change", title),
            why("change %.*s of %.10s %.5s UTC edited the object afterwards%s%s%s", CHANGE_SHORT,
                ID_TEXT(&rev->change), at, at + 11, edited ? ", and its " : "",
                edited ? edited : "",
                edited ? " no longer has the value that this change set" : ""),
            offer(fix("undo the later changes first, or override the check to discard their edits"),
                action_call(NULL, "history.show", "change",
                    what("%.*s", CHANGE_SHORT, ID_TEXT(&rev->change))),
                action_repeat("force")));
    } else {
        err_set(e, ERR_STALE, what("%s was deleted by a later change", title),
            why("the object that this change edited no longer exists"),
            offer(fix("override the check to recreate the object as it was before this change"),
                action_repeat("force")));
    }
    err_at(e, "/ops/%zu", index);
}

/* One operation taken back: at most one document, NULL when nothing is left to do. */
static struct value *undo_op(const struct change *c, size_t index, const struct intent *before,
    const struct intent *now, bool force, struct errs *errs)
{
    const struct op *op = &c->ops[index];
    object_id id = op->object->id;
    if (ID_IS_ZERO(&id))
        memcpy(id.b, op->rev.b, sizeof(id.b));
    const struct object *was = intent_get(before, &id), *is = intent_get(now, &id);
    const struct entry *entry = intent_entry(now, &id);
    const char *edited = NULL;

    if (!was && !is)
        return NULL; /* created by it, gone already */
    if (was && !is && op->type == OP_DELETE) {
        struct value *doc = document("create", was);
        document_fill(doc, was, NULL, NULL, &edited);
        return doc;
    }
    const struct object *made = was && is && op->type == OP_PUT ? op->object : NULL;
    if (!force && !made && !entry_is_of(is ? entry : NULL, op)) {
        refuse_stale(op, index, is ? is : was, is ? entry : NULL, NULL, errs);
        return NULL;
    }
    if (!was) {
        struct value *doc = document("delete", is);
        document_aim(doc, is, entry);
        return doc;
    }
    struct value *doc = document(is ? "put" : "create", is ? is : was);
    if (is)
        document_aim(doc, is, entry);
    if (made)
        document_rename(doc, was, made, is, &edited);
    document_fill(doc, was, made, is, &edited);
    if (edited && !force) {
        refuse_stale(op, index, is, entry, edited, errs);
        value_free(doc);
        return NULL;
    }
    return doc;
}

int undo_documents(const struct change *c, const struct intent *before, const struct intent *now,
    bool force, struct value **ret_docs, struct errs *errs)
{
    size_t first = errs->n + errs->dropped;
    struct value *docs = value_list(), *puts = value_list();
    for (size_t i = 0; i < c->ops_n; i++) {
        struct value *doc = undo_op(c, i, before, now, force, errs);
        if (!doc)
            continue;
        const char *op = value_get_text(doc, "op");
        value_add(strcmp(op, "delete") == 0 ? docs : puts, doc);
    }
    for (size_t i = 0; i < puts->n; i++)
        value_add(docs, value_clone(puts->v[i]));
    value_free(puts);
    if (errs->n + errs->dropped > first) {
        value_free(docs);
        return first < errs->n ? -(int)errs->v[first].code : -ERR_STALE;
    }
    *ret_docs = docs;
    return 0;
}
