/* heads.c: see edit_lease/heads.h. */
#include "agent/edit_lease/heads.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "base/mem.h"
#include "gossip/replica/vector.h"
#include "gossip/step.h"
#include "intent/history/checkpoint.h"

enum { HEADS_MAX = 4 * GOSSIP_MEMBERS_MAX }; /* all of them fit one response */

static struct value *head_value(const struct stream_head *h)
{
    struct value *v = value_list();
    value_add(v, value_text(ID_TEXT(&h->at.origin)));
    value_add(v, value_printf("%llx", (unsigned long long)h->at.stream));
    value_add(v, value_int((int64_t)h->at.seq));
    value_add(v, value_int((int64_t)h->slot));
    return v;
}

bool stream_head_read(const struct value *v, struct stream_head *ret)
{
    if (!value_is(v, VALUE_LIST) || v->n < 4 || !value_is(v->v[0], VALUE_TEXT) ||
        !value_is(v->v[1], VALUE_TEXT) || !value_is(v->v[2], VALUE_INT) ||
        !value_is(v->v[3], VALUE_INT) || v->v[2]->i < 0 || v->v[3]->i < 0)
        return false;
    *ret = (struct stream_head){
        {.stream = strtoull(v->v[1]->s, NULL, 16), .seq = (uint64_t)v->v[2]->i},
        (uint64_t)v->v[3]->i};
    return hex_decode(v->v[0]->s, ret->at.origin.b, ID_BYTES) == 0;
}

bool stream_head_is_applied(const struct agent *a, const struct stream_head *h)
{
    const struct change_place *at = &h->at;
    if (ledger_stream_limit(a->ledger, &at->origin, at->stream) < at->seq)
        return true;
    return (at->seq <= history_last_seq(a->history, &at->origin, at->stream) ||
               at->seq <= checkpoint_seq(a->checkpoint, &at->origin, at->stream)) &&
           (h->slot <= ledger_last(a->ledger) || ledger_removed_by(a->ledger, &at->origin));
}

struct value *stream_heads_own(const struct agent *a, bool all)
{
    struct value *list = value_list();
    struct stream_head h = {{a->identity.self, a->identity.stream, a->seq}, ledger_last(a->ledger)};
    value_add(list, head_value(&h));
    for (size_t i = 0; all && history_each_stream(a->history, &i, &h.at);)
        if (ID_EQ(&h.at.origin, &a->identity.self) && h.at.stream != a->identity.stream)
            value_add(list, head_value(&h));
    return list;
}

struct head_row {
    struct stream_head head;
    int64_t version;
};

static void table_raise(struct head_table *t, const struct stream_head *h)
{
    const struct stream_key key = {h->at.origin, h->at.stream};
    struct head_row *row = map_get(&t->by_stream, &key, sizeof(key));
    if (row ? h->at.seq <= row->head.at.seq && h->slot <= row->head.slot
            : t->by_stream.n >= HEADS_MAX)
        return;
    if (!row)
        map_set(&t->by_stream, &key, sizeof(key), row = MEM_NEW(struct head_row));
    if (h->at.seq >= row->head.at.seq)
        row->head.at = h->at;
    if (h->slot > row->head.slot)
        row->head.slot = h->slot;
    row->version = ++t->version;
}

void head_table_report(struct head_table *t, const node_id *origin, const struct value *list)
{
    struct stream_head h;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (stream_head_read(list->v[i], &h) && ID_EQ(&h.at.origin, origin))
            table_raise(t, &h);
}

void head_table_add_applied(struct head_table *t, const struct agent *a)
{
    struct stream_head h = {0};
    for (size_t i = 0; history_each_stream(a->history, &i, &h.at);)
        table_raise(t, &h);
}

struct value *head_table_since(const struct head_table *t, int64_t version)
{
    struct value *list = value_list();
    void *p;
    for (size_t i = 0; version < t->version && map_each(&t->by_stream, &i, NULL, NULL, &p);) {
        const struct head_row *row = p;
        if (row->version > version)
            value_add(list, head_value(&row->head));
    }
    return list;
}

void head_table_done(struct head_table *t)
{
    map_done_with(&t->by_stream, free);
    *t = (struct head_table){0};
}
