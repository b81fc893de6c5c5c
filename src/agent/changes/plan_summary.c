/* plan_summary.c: see changes/plan_summary.h. */
#include "agent/changes/plan_summary.h"

#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "base/yield.h"
#include "schema/schema.h"

struct series {
    size_t n;
    bool is_shown;
};

/* The words of a text, without numbers, addresses and the names of tunnel devices. */
static void add_pattern(const char *text, struct buf *ret)
{
    while (text && *text) {
        size_t n = strcspn(text, " ");
        if (strcspn(text, " :-0123456789") == n)
            buf_add(ret, text, n);
        buf_add_byte(ret, ' ');
        text += n + (text[n] == ' ');
    }
}

static struct series *series_of(struct map *all, const struct value *entry)
{
    static const char *const texts[] = {"kind", "name", "op"};
    struct buf key = BUF_INIT;
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        const char *text = value_get_text(entry, texts[i]);
        buf_printf(&key, "%s\n", text ? text : "");
    }
    buf_add_byte(&key, value_get_bool(entry, "disruptive", false));
    buf_add_byte(&key, value_get_bool(entry, "internal", false));
    add_pattern(value_get_text(entry, "text"), &key);
    struct series *s = map_get(all, key.p, key.n);
    if (!s) {
        s = MEM_NEW(struct series);
        map_set(all, key.p, key.n, s);
    }
    buf_done(&key);
    return s;
}

/* Only an overlay has a step for each node. Others, such as a firewall's rules, must all be read.
 */
static bool is_essential_step(const struct value *step)
{
    const char *kind = value_get_text(step, "kind");
    return !kind || strcmp(kind, schema_kinds[KIND_OVERLAY].name) != 0;
}

/* Returns the number of entries that it has removed. */
static size_t shorten(struct value *plan, const char *member)
{
    const struct value *list = value_get(plan, member);
    if (!value_is(list, VALUE_LIST) || list->n <= PLAN_SERIES_MAX)
        return 0;
    bool are_steps = strcmp(member, "steps") == 0;
    struct map all = MAP_INIT_SEEDED((uintptr_t)list);
    struct value *kept = value_list();
    for (size_t i = 0; i < list->n; i++) {
        yield();
        if (!are_steps || !is_essential_step(list->v[i]))
            series_of(&all, list->v[i])->n++;
    }
    for (size_t i = 0; i < list->n; i++) {
        yield();
        struct series *s = series_of(&all, list->v[i]);
        const char *text = value_get_text(list->v[i], "text");
        if (s->n > PLAN_SERIES_MAX && s->is_shown)
            continue;
        struct value *entry = value_add(kept, value_clone(list->v[i]));
        s->is_shown = true;
        if (s->n > PLAN_SERIES_MAX && text) /* in the text, so that every client shows it */
            value_set_text(entry, "text", what("%.400s, and %zu similar", text, s->n - 1));
    }
    size_t removed = list->n - kept->n;
    map_done_with(&all, free);
    value_set(plan, member, kept);
    return removed;
}

static struct value *omitted_value(size_t operations, size_t steps)
{
    if (operations + steps == 0)
        return NULL;
    struct value *v = value_map();
    value_set_int(v, "operations", (int64_t)operations);
    value_set_int(v, "steps", (int64_t)steps);
    return v;
}

static size_t omitted_count(const struct value *plan, const char *member)
{
    int64_t n = value_get_int(value_get(plan, "omitted"), member, 0);
    return n < 0 || n > PLAN_OMITTED_MAX ? 0 : (size_t)n;
}

void plan_summarize(struct value *plan)
{
    size_t operations = omitted_count(plan, "operations") + shorten(plan, "operations");
    size_t steps = omitted_count(plan, "steps") + shorten(plan, "steps");
    if (value_is(plan, VALUE_MAP))
        value_set(plan, "omitted", omitted_value(operations, steps));
}

struct value *plan_omitted(const struct value *plan)
{
    return omitted_value(omitted_count(plan, "operations"), omitted_count(plan, "steps"));
}

size_t plan_operations(const struct value *plan)
{
    const struct value *list = value_get(plan, "operations");
    return (value_is(list, VALUE_LIST) ? list->n : 0) + omitted_count(plan, "operations");
}
