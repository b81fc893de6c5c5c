/* preflight_incoming.c: see converge/preflight_incoming.h.
 *
 * Records which revision of each object has passed. All new revisions are validated in one call, so
 * that objects that depend on each other are seen together. */
#include "agent/converge/preflight_incoming.h"

#include <stdlib.h>
#include <string.h>

#include "agent/state.h"
#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/validate/validate.h"
#include "rules/admission.h"
#include "schema/annotation.h"

struct face { /* a digest */
    uint8_t b[ID_BYTES];
};

struct incoming_preflight {
    rev_id rev;          /* the validated revision */
    struct face face;    /* of its configuration for this node */
    struct err *refusal; /* NULL: it passed */
};

struct incoming_preflights {
    struct map by_object; /* object id → struct incoming_preflight */
    size_t refused;
    bool moved; /* there may be new revisions to validate */
};

size_t incoming_preflights_refused(const struct agent *a)
{
    return a->incoming_preflights->refused;
}

static void preflight_free(void *p)
{
    struct incoming_preflight *t = p;
    free(t->refusal);
    free(t);
}

static struct incoming_preflight *preflight_find(const struct agent *a, const object_id *id)
{
    return map_get(&a->incoming_preflights->by_object, id->b, sizeof(id->b));
}

static void add_ends(
    const struct agent *a, const struct field *f, const struct value *ends, struct buf *b)
{
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *name = value_get_text(ends->v[i], "node");
        const struct object *node = name ? intent_node(a->intent, name) : NULL;
        struct value *end = annotations_strip(f->fields, ends->v[i]);
        if (node)
            value_set_text(end, "node", ID_TEXT(&node->id));
        value_to_msgpack(end, b);
        value_free(end);
    }
}

/* A digest of the object's configuration for this node, with nodes given by ID. An edit that leaves
 * it unchanged (one for another node, or a node's rename) is not validated here: the object may
 * long have been running although the host no longer meets its requirements. */
static struct face face_of(const struct agent *a, const struct object *o)
{
    const struct kind_info *kind = &schema_kinds[o->kind];
    struct buf b = BUF_INIT;
    struct face face;
    buf_add(&b, o->name, strlen(o->name) + 1);
    for (const struct field *f = kind->fields; f->name; f++) {
        if (field_is_annotation(f))
            continue;
        const struct value *v = schema_value(kind, o->spec, f->name, a->node);
        buf_add(&b, f->name, strlen(f->name) + 1);
        if (f->type == F_STRUCT)
            add_ends(a, f, v, &b);
        else if (v)
            value_to_msgpack(v, &b);
    }
    crypto_digest(face.b, sizeof(face.b), b.p, b.n);
    buf_done(&b);
    return face;
}

void agent_object_digest(const struct agent *a, const struct object *o, uint8_t ret[ID_BYTES])
{
    struct face face = face_of(a, o);
    memcpy(ret, face.b, sizeof(face.b));
}

static void preflight_set(
    struct agent *a, const object_id *id, const rev_id *rev, const struct err *refusal)
{
    struct incoming_preflight *t = preflight_find(a, id);
    if (!t) {
        t = MEM_NEW(struct incoming_preflight);
        map_set(&a->incoming_preflights->by_object, id->b, sizeof(id->b), t);
    }
    a->incoming_preflights->refused -= t->refusal != NULL;
    a->incoming_preflights->refused += refusal != NULL;
    const struct object *o = intent_get(a->intent, id);
    t->rev = *rev;
    t->face = o ? face_of(a, o) : (struct face){{0}};
    free(t->refusal);
    t->refusal = refusal ? mem_dup(refusal, sizeof(*refusal)) : NULL;
}

static bool is_tried(const struct agent *a, const struct object *o)
{
    return !schema_kinds[o->kind].is_managed && intent_on_node(a->intent, o, a->node);
}

void incoming_preflight_start(struct agent *a)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));)
        if (is_tried(a, o))
            preflight_set(a, &o->id, &intent_entry(a->intent, &o->id)->revs[0]->rev, NULL);
}

static void incoming_preflight_done(struct agent *a)
{
    map_done_with(&a->incoming_preflights->by_object, preflight_free);
}

void incoming_preflight_passed(struct agent *a, const struct change *c)
{
    for (size_t i = 0; i < c->ops_n; i++) {
        yield();
        const struct op *op = &c->ops[i];
        const struct object *o = op->type == OP_PUT ? intent_get(a->intent, &op->object->id) : NULL;
        if (o && is_tried(a, o))
            preflight_set(a, &o->id, &op->rev, NULL);
    }
}

/* Drops the entries of deleted objects, once there are twice as many entries as objects. */
static void forget_gone(struct agent *a)
{
    void *p;
    const void *key;
    if (a->incoming_preflights->by_object.n <= 2 * intent_count(a->intent))
        return;
    for (size_t i = 0; map_each(&a->incoming_preflights->by_object, &i, &key, NULL, &p);) {
        object_id id;
        struct incoming_preflight *t = p;
        yield();
        memcpy(id.b, key, sizeof(id.b));
        if (intent_get(a->intent, &id))
            continue;
        a->incoming_preflights->refused -= t->refusal != NULL;
        map_remove(&a->incoming_preflights->by_object, id.b, sizeof(id.b));
        preflight_free(t);
    }
}

const struct err *incoming_preflight_refusal(const struct agent *a, const struct object *o)
{
    const struct incoming_preflight *t = a->incoming_preflights->refused ? preflight_find(a, &o->id)
                                                                         : NULL;
    return t ? t->refusal : NULL;
}

/* --- validation ------------------------------------------------------------------------------- */

struct due {
    struct op *v;
    size_t n, cap;
};

/* Whether this revision is to be applied, and has not passed validation yet. */
static bool is_due(const struct agent *a, const struct verdicts *judged, const struct object *o,
    const struct revision *rev)
{
    struct incoming_preflight *t = preflight_find(a, &o->id);
    if (t && !t->refusal && !ID_EQ(&t->rev, &rev->rev)) {
        struct face face = face_of(a, o);
        t->rev = ID_EQ(&t->face, &face) ? rev->rev : t->rev;
    }
    if (t && !t->refusal && ID_EQ(&t->rev, &rev->rev))
        return false;
    const struct verdict *v = admission_verdict(judged, &o->id);
    return rev->standing == CHANGE_COMMITTED && (!v || v->type == VERDICT_ADMITTED);
}

static void due_find(
    const struct agent *a, const struct intent *in, const struct verdicts *judged, struct due *ret)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(in, a->node, -1, &i));) {
        if (!is_tried(a, o))
            continue;
        const struct revision *rev = intent_entry(in, &o->id)->revs[0];
        struct op op = {.type = OP_PUT, .object = rev->object, .rev = rev->rev};
        if (is_due(a, judged, o, rev))
            VEC_PUSH(ret, op);
    }
}

/* Validation errors refer to operations by index. */
static const struct err *refusal_of(const struct errs *errs, size_t index)
{
    static const char head[] = "/docs/";
    for (size_t i = 0; i < errs->n; i++) {
        const char *at = errs->v[i].at;
        if (strncmp(at, head, sizeof(head) - 1) == 0 &&
            strtoul(at + sizeof(head) - 1, NULL, 10) == index)
            return &errs->v[i];
    }
    return NULL;
}

/* Removes the rejected operations from `d`. false: the error list overflowed, so the rest has to be
 * validated again. */
static bool due_judge(
    struct agent *a, const struct intent *in, const struct netstate *actual, struct due *d)
{
    struct errs errs = {0}, warnings = {0};
    size_t kept = 0;
    validate_change(in, a->ledger, a->node, d->v, d->n, actual, a->kernel->ops->features(a->kernel),
        &errs, &warnings);
    for (size_t i = 0; i < d->n; i++) {
        const struct err *said = refusal_of(&errs, i);
        if (!said) {
            d->v[kept++] = d->v[i];
            continue;
        }
        struct err refusal = *said;
        refusal.at[0] = '\0'; /* there is no document here */
        preflight_set(a, &d->v[i].object->id, &d->v[i].rev, &refusal);
    }
    bool all = errs.dropped == 0 || kept == d->n;
    d->n = kept;
    errs_done(&errs);
    errs_done(&warnings);
    return all;
}

void incoming_preflight_run(struct agent *a, const struct netstate *actual)
{
    if (!a->incoming_preflights->moved && a->incoming_preflights->refused == 0)
        return;
    a->incoming_preflights->moved = false;
    incoming_preflight_scope(a, a->intent, a->verdicts, actual);
}

void incoming_preflight_scope(struct agent *a, const struct intent *part,
    const struct verdicts *judged, const struct netstate *actual)
{
    struct due due = {0};
    due_find(a, part, judged, &due);
    while (due.n && !due_judge(a, part, actual, &due))
        ;
    for (size_t i = 0; i < due.n; i++)
        preflight_set(a, &due.v[i].object->id, &due.v[i].rev, NULL);
    free(due.v);
}

static void on_change(struct agent *a, const struct delta *d)
{
    (void)d;
    a->incoming_preflights->moved = true;
    forget_gone(a);
}

const struct component incoming_preflights_component = {
    .state_bytes = sizeof(struct incoming_preflights),
    .done = incoming_preflight_done,
    .inputs = INPUT_CONFIG,
    .changed = on_change,
};
