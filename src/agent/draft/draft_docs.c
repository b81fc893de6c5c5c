/* draft_docs.c: see draft/draft_docs.h. */
#include "agent/draft/draft_docs.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/peers/call.h"
#include "agent/status/object_state.h"
#include "agent/status/peer_objects.h"
#include "base/yield.h"
#include "intent/history/diff.h"
#include "intent/words.h"
#include "schema/action.h"
#include "schema/err_value.h"

enum { STATE_WARNINGS_MAX = 10 };

struct value *docs_entry(const struct object *before, const struct object *after)
{
    struct diff diff = {0};
    diff_objects(before, after, &diff);
    struct value *v = diff_to_value(&diff);
    diff_done(&diff);
    value_set_text(v, "id", before ? ID_TEXT(&before->id) : NULL);
    return v;
}

struct value *docs_entry_absent(const char *kind, const char *name)
{
    struct value *v = value_map();
    value_set_text(v, "kind", kind);
    value_set_text(v, "name", name);
    value_set_text(v, "action", diff_action_text(DIFF_NONE));
    value_set(v, "changes", value_list());
    return v;
}

/* As the node has published it. One that has not is still applying the object. */
static void status_on(struct agent *a, const struct object *o, const struct cluster_member *m,
    struct object_status *ret)
{
    if (ID_EQ(&m->is.id, &a->identity.self)) {
        object_status(a, o, ret);
        return;
    }
    *ret = (struct object_status){.state = member_is_reached(m) ? OBJ_APPLYING : OBJ_WAITING};
    if (!member_is_reached(m)) {
        agent_call_unanswered(a, m->name, 0, &ret->reason);
        return;
    }
    struct peer_object x = peer_object_of(a, m, o);
    struct value *said = peer_object_value(a, m, o);
    if (x.report == REPORT_KNOWN && x.state != OBJ_STATES)
        ret->state = x.state;
    if (value_get(said, "reason"))
        err_from_value(value_get(said, "reason"), &ret->reason);
    value_free(said);
}

/* Returns the node that has it; NULL: the object is active on all of its nodes. */
static const char *worst_status(struct agent *a, const struct object *o, struct object_status *ret)
{
    const char *node = NULL;
    struct object_status s;
    ret->state = OBJ_ACTIVE;
    for (size_t i = 0; i < a->members->n && !schema_kinds[o->kind].is_managed; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->is.removed || !intent_on_node(a->intent, o, m->name))
            continue;
        status_on(a, o, m, &s);
        /* The quorum explains more than the absent nodes do. */
        if (s.state == OBJ_PENDING &&
            entry_status(intent_entry(a->intent, &o->id)) == CHANGE_PENDING) {
            *ret = s;
            return m->name;
        }
        if (object_state_cmp(s.state, ret->state) > 0) {
            *ret = s;
            node = m->name;
        }
    }
    return node;
}

static void add_state(
    struct agent *a, const struct object *o, struct value *entry, struct value *warnings)
{
    struct object_status s;
    struct err w;
    const char *node = worst_status(a, o, &s);
    value_set_text(entry, "state", object_state_text(s.state));
    if (!node || !s.reason.what[0])
        return;
    err_node(&s.reason, node);
    value_set(entry, "reason", err_to_value(&s.reason));
    if (!warnings)
        return;
    err_set(&w, s.reason.code,
        what("%s is unchanged, and %s on %s", TITLE_OF(o), object_state_text(s.state), node),
        s.reason.what, &s.reason.fix);
    err_detail(&w, "not-active");
    err_node(&w, node);
    value_add(warnings, err_to_value(&w));
}

static const struct op *next_creation(const struct change *c, size_t *cursor)
{
    while (*cursor < c->ops_n) {
        const struct op *op = &c->ops[(*cursor)++];
        if (op->type == OP_PUT && op->bases_n == 0)
            return op;
    }
    return NULL;
}

struct value *docs_result(struct agent *a, const struct draft *d, struct value *warnings)
{
    struct value *docs = value_clone(d->docs);
    struct map ops = MAP_INIT;
    size_t created = 0, warnings_end = warnings->n + STATE_WARNINGS_MAX;
    for (size_t i = 0; i < d->change->ops_n; i++)
        map_set(&ops, d->change->ops[i].object->id.b, ID_BYTES, &d->change->ops[i]);
    for (size_t i = 0; i < docs->n; i++) {
        struct value *entry = docs->v[i];
        const char *text = value_get_text(entry, "id");
        bool creates = strcmp(value_get_text(entry, "action"), diff_action_text(DIFF_CREATE)) == 0;
        object_id id = {0};
        yield();
        if (text ? hex_decode(text, id.b, ID_BYTES) < 0 : !creates)
            continue;
        const struct op *op = text ? map_get(&ops, id.b, ID_BYTES)
                                   : next_creation(d->change, &created);
        const struct object *unchanged = op ? NULL : intent_get(a->intent, &id);
        if (op) {
            value_set_text(entry, "id", ID_TEXT(&op->object->id));
            value_set_text(entry, "rev", ID_TEXT(&op->rev));
        } else if (unchanged) {
            add_state(a, unchanged, entry, warnings->n < warnings_end ? warnings : NULL);
        }
    }
    map_done(&ops);
    return docs;
}
