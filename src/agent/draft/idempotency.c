/* idempotency.c: see draft/idempotency.h. The member `request` of the first operation is
 * {key, digest, unchanged}: hashes of the key and of the documents, and the indexes of the
 * documents that needed no operation. */
#include "agent/draft/idempotency.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/draft/draft_bases.h"
#include "agent/draft/draft_docs.h"
#include "agent/requests/named.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/project/request.h"
#include "schema/action.h"

struct digest {
    char text[2 * ID_BYTES + 1];
};

static struct digest digest_of(const void *p, size_t n)
{
    struct digest d;
    uint8_t hash[ID_BYTES];
    crypto_digest(hash, sizeof(hash), p, n);
    hex_encode(hash, sizeof(hash), d.text);
    return d;
}

/* Each project has its own keys. Nobody can send the zero byte that separates it. */
static struct digest key_digest(const struct draft_ask *ask)
{
    struct buf bytes = BUF_INIT;
    buf_add_str(&bytes, ask->idempotency_key);
    if (!ID_IS_ZERO(&ask->project)) {
        buf_add_byte(&bytes, 0);
        buf_add(&bytes, ask->project.b, ID_BYTES);
    }
    struct digest d = digest_of(bytes.p, bytes.n);
    buf_done(&bytes);
    return d;
}

/* Without `source`, which karctl derives from the name of the host on which it runs. */
static struct digest request_digest(const struct draft_ask *ask)
{
    struct buf bytes = BUF_INIT;
    if (ask->undo)
        return digest_of(ask->undo, strlen(ask->undo));
    for (size_t i = 0; i < ask->docs->n; i++) {
        struct value *doc = value_clone(ask->docs->v[i]);
        yield();
        if (value_is(doc, VALUE_MAP))
            value_set(doc, "source", NULL);
        value_to_msgpack(doc, &bytes);
        value_free(doc);
    }
    struct digest d = digest_of(bytes.p, bytes.n);
    buf_done(&bytes);
    return d;
}

void idempotency_record(const struct draft_ask *ask, struct draft *d)
{
    if (!ask->idempotency_key || d->change->ops_n == 0)
        return;
    const struct digest key = key_digest(ask);
    const struct digest digest = request_digest(ask);
    struct value *v = d->change->ops[0].request = value_map(), *unchanged = NULL;
    value_set_text(v, "key", key.text);
    value_set_text(v, "digest", digest.text);
    /* The documents' own operations come first, in order. */
    for (size_t i = 0, op = 0; ask->docs && i < ask->docs->n; i++) {
        if (op < d->change->ops_n && d->doc_of_op[op] == i)
            op++;
        else
            value_add(unchanged = unchanged ? unchanged : value_list(), value_int((int64_t)i));
    }
    value_set(v, "unchanged", unchanged);
}

/* --- the result of the first request ---------------------------------------------------------- */

static void add_unchanged(const struct agent *a, const struct value *doc, struct value *docs)
{
    const char *kind_name = value_get_text(doc, "kind"), *name = value_get_text(doc, "name");
    const struct kind_info *kind = kind_name ? schema_kind(kind_name) : NULL;
    const struct object *o = NULL;
    struct err e;
    if (!kind || !name) /* a prune */
        return;
    if (named_find_put(a, kind, doc, &o, &e) < 0 || !o)
        named_find(a, kind, name, value_get_text(doc, "node"), "show", &o, &e);
    struct value *entry = value_add(
        docs, o ? docs_entry(o, o) : docs_entry_absent(kind->name, name));
    if (o)
        value_set_text(entry, "rev", ID_TEXT(&intent_entry(a->intent, &o->id)->revs[0]->rev));
}

static void add_operation(const struct intent *before, const struct op *op, struct value *docs)
{
    const struct object *o = op->object, *was = intent_get(before, &o->id);
    struct value *entry = op->type == OP_PUT ? docs_entry(was, o)
                          : was              ? docs_entry(was, NULL)
                                : docs_entry_absent(schema_kinds[o->kind].name, o->name);
    value_set_text(value_add(docs, entry), "id", ID_TEXT(&o->id));
}

static int rebuild_docs(
    struct agent *a, const struct draft_ask *ask, struct draft *d, struct err *e)
{
    const struct change *c = d->change;
    const struct value *unchanged = value_get(c->ops[0].request, "unchanged");
    size_t n = value_is(unchanged, VALUE_LIST) ? unchanged->n : 0, next = 0, op = 0;
    struct errs ignored = {0};
    struct project_request projects = {.in = a->intent, .errs = &ignored};
    struct value *stored = NULL;
    bool has_names = project_request_enter(&projects, &ask->project, ask->docs, &stored);
    history_order(a->history);
    int r = history_before(a, history_find(a->history, &c->id), &d->replaced, e);
    for (size_t i = 0; r == 0 && (op < c->ops_n || (ask->docs && i < ask->docs->n)); i++) {
        yield();
        if (ask->docs && i < ask->docs->n && next < n && value_is(unchanged->v[next], VALUE_INT) &&
            unchanged->v[next]->i == (int64_t)i) {
            if (has_names)
                add_unchanged(a, (stored ? stored : ask->docs)->v[i], d->docs);
            next++;
        } else if (op < c->ops_n) {
            add_operation(d->replaced, &c->ops[op++], d->docs);
        }
    }
    project_request_done(&projects);
    errs_done(&ignored);
    value_free(stored);
    return r;
}

static int refuse_reuse(const struct change *c, struct err *e)
{
    int r = err_set(e, ERR_FIELD_CONFLICT, what("the idempotency key was used for another request"),
        why("change %.8s has the same key, but different documents", ID_TEXT(&c->id)),
        offer(fix("use a new key for each request, such as a UUID"),
            action_call(NULL, "history.show", "change", what("%.8s", ID_TEXT(&c->id)))));
    err_at(e, "/idempotency_key");
    err_detail(e, "key-reused");
    return r;
}

int idempotency_recall(struct agent *a, const struct draft_ask *ask, struct draft *d, struct err *e)
{
    if (!ask->idempotency_key)
        return 0;
    const struct digest key = key_digest(ask);
    const struct history_row *row = history_of_request(a->history, key.text);
    struct change *c = NULL;
    lease_keys_add(&d->keys, ":request", key.text);
    int r = row ? history_load(a, row, &c, e) : 0;
    if (!row || r < 0)
        return r;
    const enum change_status status = ledger_change_status(a->ledger, c);
    const char *recorded = value_get_text(c->ops[0].request, "digest");
    const struct digest digest = request_digest(ask);
    bool had_effect = status == CHANGE_COMMITTED || status == CHANGE_PENDING;
    if (had_effect && (!recorded || strcmp(recorded, digest.text) != 0))
        r = refuse_reuse(c, e);
    if (!had_effect || r < 0) {
        change_free(c);
        return r;
    }
    change_free(d->change);
    d->change = c;
    hex_encode(c->root, 2, d->plan);
    r = rebuild_docs(a, ask, d, e);
    d->repeated = r == 0;
    draft_warn_of_conflicts(a, d);
    return r;
}
