/* change_log.c: the changes that led here.
 *
 * Owns an index in memory, a row of about 150 bytes per change; the changes themselves stay in the
 * store and are read when somebody asks. Looking back replays them into an intent of its own. */
#include <stdlib.h>
#include <string.h>

#include "agent/change_log.h"
#include "agent/confirmation.h"
#include "agent/members.h"
#include "agent/state.h"
#include "base/mem.h"

enum {
    SHORT = 8,         /* digits of an id in messages */
    HISTORY_NEAR = 64, /* rows from the end within which one is put in its place at once */
};

/* --- the index -------------------------------------------------------------------------------- */

static const char *author_copy(struct history *h, const char *author)
{
    char *known = map_get_str(&h->authors, author);
    if (!known) {
        known = mem_strdup(author);
        map_set_str(&h->authors, author, known);
    }
    return known;
}

static void row_index(struct history *h, size_t i)
{
    map_set(&h->by_id, h->v[i].id.b, sizeof(h->v[i].id.b), (void *)(uintptr_t)(i + 1));
}

static int row_cmp(const void *x, const void *y)
{
    const struct history_row *a = x, *b = y;
    if (a->hlc != b->hlc)
        return a->hlc < b->hlc ? -1 : 1;
    int r = ID_CMP(&a->origin, &b->origin);
    return r ? r : (a->seq > b->seq) - (a->seq < b->seq);
}

/* A change from another node is seldom the newest, but nearly; what comes from long ago (after a
 * split) waits for somebody to look: putting each in its place would move all behind it. */
static void row_settle(struct history *h)
{
    size_t i = h->n - 1;
    struct history_row row = h->v[i];
    h->in_order = h->in_order || h->n == 1;
    for (; i > 0 && h->n - i <= HISTORY_NEAR && row_cmp(&h->v[i - 1], &row) > 0; i--)
        h->v[i] = h->v[i - 1];
    h->v[i] = row;
    h->in_order = h->in_order && (i == 0 || row_cmp(&h->v[i - 1], &row) < 0);
    for (; i < h->n; i++)
        row_index(h, i);
}

void history_add(struct history *h, const struct change *c)
{
    struct history_row row = {
        .id = c->id,
        .hlc = c->hlc,
        .origin = c->origin,
        .stream = c->stream,
        .seq = c->seq,
        .author = author_copy(h, c->author),
        .objects = mem_alloc(c->ops_n * sizeof(object_id)),
        .objects_n = c->ops_n,
    };
    for (size_t i = 0; i < c->ops_n; i++)
        row.objects[i] = c->ops[i].object->id;
    uint64_t bytes = history_bytes(h, &c->origin) + change_length(c);
    map_set(&h->bytes, c->origin.b, sizeof(c->origin.b), (void *)(uintptr_t)bytes);
    VEC_PUSH(h, row);
    row_settle(h);
}

uint64_t history_bytes(const struct history *h, const node_id *origin)
{
    return (uintptr_t)map_get(&h->bytes, origin->b, sizeof(origin->b));
}

void history_order(struct history *h)
{
    if (h->in_order)
        return;
    if (h->n)
        qsort(h->v, h->n, sizeof(*h->v), row_cmp);
    for (size_t i = 0; i < h->n; i++)
        row_index(h, i);
    h->in_order = true;
}

const struct history_row *history_find(const struct history *h, const change_id *id)
{
    uintptr_t i = (uintptr_t)map_get(&h->by_id, id->b, sizeof(id->b));
    return i ? &h->v[i - 1] : NULL;
}

int history_prefix(
    struct history *h, const char *prefix, const struct history_row **ret, struct err *e)
{
    const struct history_row *found = NULL;
    size_t n = strlen(prefix);
    history_order(h);
    for (size_t i = h->n; i-- > 0;) {
        if (strncasecmp(ID_TEXT(&h->v[i].id), prefix, n) != 0)
            continue;
        if (found)
            return err_set(e, ERR_NOT_FOUND, what("several changes begin with %.64s", prefix),
                why("%.*s and %.*s do", (int)n + 2, ID_TEXT(&found->id), (int)n + 2,
                    ID_TEXT(&h->v[i].id)),
                fix("give more digits"));
        found = &h->v[i];
    }
    if (!found)
        return err_set(e, ERR_NOT_FOUND, what("there is no change %.64s", prefix), NULL,
            fix("karctl history lists the changes"));
    *ret = found;
    return 0;
}

bool history_row_concerns(const struct history_row *row, const object_id *id)
{
    for (size_t i = 0; i < row->objects_n; i++)
        if (ID_EQ(&row->objects[i], id))
            return true;
    return false;
}

void history_done(struct history *h)
{
    for (size_t i = 0; i < h->n; i++)
        free(h->v[i].objects);
    free(h->v);
    map_done(&h->by_id);
    map_done(&h->bytes);
    map_done_with(&h->authors, free);
    *h = (struct history){0};
}

/* --- the changes themselves ------------------------------------------------------------------- */

int history_load(struct agent *a, const struct history_row *row, struct change **ret, struct err *e)
{
    struct change at = {.origin = row->origin, .stream = row->stream, .seq = row->seq};
    uint8_t key[CHANGE_KEY_BYTES];
    struct buf b = BUF_INIT;
    change_key(&at, key);
    int r = a->store->ops->get(a->store, STORE_CHANGES, key, sizeof(key), &b, e);
    if (r == 0)
        r = change_decode(b.p, b.n, ret, e);
    buf_done(&b);
    if (r == -ERR_NOT_FOUND)
        return err_set(e, ERR_STORE_CORRUPT,
            what("change %.*s is not in the store", SHORT, ID_TEXT(&row->id)), NULL,
            fix("restore the store from a backup"));
    return r;
}

int history_intent(struct agent *a, size_t n, struct intent **ret, struct err *e)
{
    struct intent *in = intent_new();
    for (size_t i = 0; i < n; i++) {
        struct change *c;
        int r = history_load(a, &a->history->v[i], &c, e);
        if (r < 0) {
            intent_free(in);
            return r;
        }
        intent_apply_as(in, c, ledger_standing(a->ledger, c));
        change_free(c);
    }
    *ret = in;
    return 0;
}

/* --- in short --------------------------------------------------------------------------------- */

const char *change_op_text(const struct op *op)
{
    return op->type == OP_DELETE ? "delete" : op->bases_n ? "set" : "create";
}

struct value *change_docs_short(const struct change *c)
{
    struct value *docs = value_list();
    for (size_t i = 0; i < c->ops_n; i++) {
        if (op_is_placeholder(&c->ops[i]))
            continue;
        struct value *doc = value_add(docs, value_map());
        value_set_text(doc, "op", change_op_text(&c->ops[i]));
        value_set_text(doc, "kind", schema_kinds[c->ops[i].object->kind].name);
        value_set_text(doc, "name", c->ops[i].object->name);
    }
    return docs;
}

static const char *origin_name(const struct agent *a, const node_id *origin)
{
    return members_name(a->members, origin);
}

/* NULL: it counts, as nearly all do. */
static const char *standing_text(const struct agent *a, const struct change *c)
{
    static const char *const texts[] = {
        [STANDING_WAITS] = "pending",
        [STANDING_REFUSED] = "refused",
        [STANDING_OUT] = "too-late", /* of a node that was removed */
    };
    enum standing s = ledger_standing(a->ledger, c);
    bool provisional = c->ops_n && c->ops[0].claims == OP_CLAIMS_PROVISIONAL &&
                       !ledger_decision(a->ledger, &c->id);
    return s != STANDING_COUNTS ? texts[s] : provisional ? "provisional" : NULL;
}

struct value *change_head(const struct agent *a, const struct change *c)
{
    char at[TIME_TEXT];
    struct value *v = value_map();
    value_set_text(v, "change", ID_TEXT(&c->id));
    value_set_text(v, "at", time_wall_format(hlc_wall(c->hlc), at));
    value_set_text(v, "origin", origin_name(a, &c->origin));
    value_set_int(v, "seq", (int64_t)c->seq);
    value_set_text(v, "author", c->author);
    value_set_text(v, "message", c->message);
    value_set_text(v, "standing", standing_text(a, c));
    change_id of;
    enum confirm_action action = confirm_action_of(c, &of);
    if (action == CONFIRM_REQUEST) {
        value_set(v, "confirm", confirmation_value(a, confirmation_find(a, &of)));
    } else if (action != CONFIRM_NONE) {
        struct value *settles = value_set(v, "settles", value_map());
        value_set_text(settles, "change", ID_TEXT(&of));
        value_set_text(settles, "action", confirm_action_text(action));
    }
    return v;
}
