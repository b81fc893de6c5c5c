/* alert_table.c: see agent/monitor/alert_table.h. An alert is encoded as [kind, name, code, node,
 * at, open]. */
#include "agent/monitor/alert_table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"

enum { ROW_TEXTS = 4, ROW_OVERHEAD_BYTES = 19 };

struct alert_key alert_key(const char *kind, const char *name, const char *code, const char *node)
{
    struct alert_key k = {0};
    memcpy(k.kind, kind, strnlen(kind, sizeof(k.kind) - 1));
    memcpy(k.name, name, strnlen(name, sizeof(k.name) - 1));
    memcpy(k.code, code, strnlen(code, sizeof(k.code) - 1));
    memcpy(k.node, node, strnlen(node, sizeof(k.node) - 1));
    return k;
}

const char *alert_key_text(const struct alert_key *k, char ret[ALERT_KEY_TEXT])
{
    snprintf(ret, ALERT_KEY_TEXT, "%s/%s/%s%s%s", k->kind, k->name, k->code, k->node[0] ? "@" : "",
        k->node);
    return ret;
}

size_t alerts_place(const struct alert_table *t, const struct alert_key *k)
{
    size_t low = 0, high = t->n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (memcmp(&t->v[mid].key, k, sizeof(*k)) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

const struct alert *alert_find(const struct alert_table *t, const struct alert_key *k)
{
    size_t i = alerts_place(t, k);
    return i < t->n && memcmp(&t->v[i].key, k, sizeof(*k)) == 0 ? &t->v[i] : NULL;
}

size_t alerts_open(const struct alert_table *t)
{
    size_t n = 0;
    for (size_t i = 0; i < t->n; i++)
        n += t->v[i].open;
    return n;
}

static bool is_newer(const struct alert *x, const struct alert *than)
{
    return x->at > than->at || (x->at == than->at && x->open && !than->open);
}

bool alerts_put(struct alert_table *t, const struct alert *x)
{
    const struct alert *old = alert_find(t, &x->key);
    if (old && !is_newer(x, old))
        return false;
    if (!old && t->n == ALERTS_MAX) {
        for (size_t i = 0; i < t->n; i++)
            if (!t->v[i].open && (!old || t->v[i].at < old->at))
                old = &t->v[i];
        if (!old || (!x->open && x->at <= old->at))
            return false;
    }
    if (old) {
        size_t i = (size_t)(old - t->v);
        memmove(t->v + i, t->v + i + 1, (--t->n - i) * sizeof(*t->v));
    }
    size_t place = alerts_place(t, &x->key);
    VEC_PUSH(t, *x);
    memmove(t->v + place + 1, t->v + place, (t->n - 1 - place) * sizeof(*t->v));
    t->v[place] = *x;
    return true;
}

static bool alert_from_value(const struct value *v, struct alert *ret)
{
    static const size_t longest[ROW_TEXTS] = {
        ALERT_WORD_MAX, OBJECT_NAME_MAX, ALERT_WORD_MAX, NODE_NAME_MAX};
    if (!value_is(v, VALUE_LIST) || v->n < ROW_TEXTS + 2 || !value_is(v->v[ROW_TEXTS], VALUE_INT) ||
        !value_is(v->v[ROW_TEXTS + 1], VALUE_BOOL))
        return false;
    for (size_t i = 0; i < ROW_TEXTS; i++)
        if (!value_is(v->v[i], VALUE_TEXT) || v->v[i]->s_n > longest[i] ||
            !utf8_printable(v->v[i]->s, v->v[i]->s_n))
            return false;
    *ret = (struct alert){alert_key(v->v[0]->s, v->v[1]->s, v->v[2]->s, v->v[3]->s),
        v->v[ROW_TEXTS]->i, v->v[ROW_TEXTS + 1]->b};
    return ret->at > 0;
}

bool alerts_merge(struct alert_table *t, const struct value *list, time_ms latest)
{
    bool changed = false;
    struct alert x;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < ALERTS_MAX; i++)
        if (alert_from_value(list->v[i], &x) && x.at <= latest)
            changed |= alerts_put(t, &x);
    return changed;
}

static bool is_needed(const struct alert *x, const struct alert_table *known)
{
    const struct alert *theirs = alert_find(known, &x->key);
    return theirs ? is_newer(x, theirs) : x->open;
}

static int by_urgency(const void *a, const void *b)
{
    const struct alert *x = a, *y = b;
    if (x->open != y->open)
        return x->open ? -1 : 1;
    if (x->at != y->at)
        return x->at < y->at ? 1 : -1;
    return memcmp(&x->key, &y->key, sizeof(x->key));
}

struct value *alerts_to_value(
    const struct alert_table *t, const struct alert_table *known, size_t bytes)
{
    struct value *list = value_list();
    if (t->n == 0)
        return list;
    struct alert *sorted = mem_dup(t->v, t->n * sizeof(*t->v));
    qsort(sorted, t->n, sizeof(*sorted), by_urgency);
    for (const struct alert *x = sorted; x < sorted + t->n; x++) {
        const char *const texts[ROW_TEXTS] = {x->key.kind, x->key.name, x->key.code, x->key.node};
        size_t size = ROW_OVERHEAD_BYTES;
        for (size_t i = 0; i < ROW_TEXTS; i++)
            size += strlen(texts[i]);
        if (size > bytes || (known && !is_needed(x, known)))
            continue;
        bytes -= size;
        struct value *row = value_add(list, value_list());
        for (size_t i = 0; i < ROW_TEXTS; i++)
            value_add(row, value_text(texts[i]));
        value_add(row, value_int(x->at));
        value_add(row, value_bool(x->open));
    }
    free(sorted);
    return list;
}

void alerts_done(struct alert_table *t)
{
    free(t->v);
    *t = (struct alert_table){0};
}
