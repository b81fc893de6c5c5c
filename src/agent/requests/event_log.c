/* event_log.c: see event_log.h. */
#include "agent/requests/event_log.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

static void drop_first(struct event_log *l)
{
    struct logged_event *x = l->first;
    l->first = x->next;
    l->bytes -= x->json_n;
    l->dropped = x->number;
    free(x);
}

void event_log_add(
    struct event_log *l, unsigned type, int kind, struct value *event, size_t bytes_max)
{
    struct buf json = BUF_INIT;
    value_set(event, "cursor", event_log_cursor(l, ++l->number));
    value_to_json(event, 0, &json);
    struct logged_event *x = mem_alloc(sizeof(*x) + json.n);
    *x = (struct logged_event){.number = l->number, .type = type, .kind = kind, .json_n = json.n};
    memcpy(x->json, json.p, json.n);
    *(l->first ? &l->last->next : &l->first) = x;
    l->last = x;
    l->bytes += json.n;
    buf_done(&json);
    while (l->first && l->bytes > bytes_max)
        drop_first(l);
}

struct value *event_log_cursor(const struct event_log *l, uint64_t number)
{
    return value_printf(
        "%016llx-%llu", (unsigned long long)l->instance, (unsigned long long)number);
}

bool event_log_find(const struct event_log *l, const char *cursor, uint64_t *ret_number)
{
    const char *dash = strchr(cursor, '-');
    *ret_number = dash ? strtoull(dash + 1, NULL, 10) : 0;
    struct value *expected = event_log_cursor(l, *ret_number);
    bool is_ours = strcmp(expected->s, cursor) == 0;
    value_free(expected);
    return is_ours && *ret_number >= l->dropped && *ret_number <= l->number;
}

void event_log_clear(struct event_log *l)
{
    while (l->first)
        drop_first(l);
}
