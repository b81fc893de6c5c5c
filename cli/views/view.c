/* view.c: what all views share: words for values, and rows from a list. */
#include "cli/views/view.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/fix.h"
#include "cli/human.h"

void value_to_words(const struct value *v, const char *separator, struct buf *ret)
{
    if (!v)
        return;
    switch (v->type) {
    case VALUE_NULL:
        buf_add_str(ret, "none");
        break;
    case VALUE_BOOL:
        buf_add_str(ret, v->b ? "yes" : "no");
        break;
    case VALUE_INT:
        buf_printf(ret, "%lld", (long long)v->i);
        break;
    case VALUE_TEXT:
        buf_add_str(ret, v->s);
        break;
    case VALUE_LIST:
    case VALUE_MAP:
        for (size_t i = 0; i < v->n; i++) {
            if (i > 0)
                buf_add_str(ret, separator);
            if (v->keys)
                buf_printf(ret, "%s=", v->keys[i]);
            value_to_words(v->v[i], ",", ret);
        }
        break;
    }
}

/* The first member of a phrase, where its value says what it is. */
static bool is_silent(const char *key)
{
    static const char *const silent[] = {"prefix", "dst", "mac", "name", "address"};

    for (size_t i = 0; i < ARRAY_LEN(silent); i++)
        if (strcmp(key, silent[i]) == 0)
            return true;
    return false;
}

/* What everybody takes for granted. */
static bool is_usual(const char *key, const struct value *v)
{
    enum { TABLE_MAIN = 254 };

    if (value_is(v, VALUE_BOOL))
        return !v->b;
    return value_is(v, VALUE_INT) && ((strcmp(key, "table") == 0 && v->i == TABLE_MAIN) ||
                                         (strcmp(key, "metric") == 0 && v->i == 0));
}

static void map_to_phrase(const struct value *v, struct buf *ret)
{
    for (size_t i = 0; i < v->n; i++) {
        if (is_usual(v->keys[i], v->v[i]) || v->v[i] == value_get(v, "comment"))
            continue;
        if (i > 0)
            buf_add_byte(ret, ' ');
        if (i > 0 || !is_silent(v->keys[i]))
            buf_add_str(ret, v->keys[i]);
        if (value_is(v->v[i], VALUE_BOOL)) /* "untagged", not "untagged yes" */
            continue;
        if (i > 0 || !is_silent(v->keys[i]))
            buf_add_byte(ret, ' ');
        value_to_words(v->v[i], ",", ret);
    }
    if (value_get_text(v, "comment"))
        buf_printf(ret, "  # %s", value_get_text(v, "comment"));
}

/* Members are stored by name, which would put a load balancer's port behind its targets. */
void value_to_phrase(const struct value *v, struct buf *ret)
{
    static const char *const first[] = {"address", "tcp", "udp", "targets"};
    struct value *ordered = value_map();

    for (size_t i = 0; value_get(v, "targets") && i < ARRAY_LEN(first); i++)
        if (value_get(v, first[i]))
            value_set(ordered, first[i], value_clone(value_get(v, first[i])));
    for (size_t i = 0; ordered->n && i < v->n; i++)
        value_set(ordered, v->keys[i], value_clone(v->v[i]));
    if (value_is(v, VALUE_MAP))
        map_to_phrase(ordered->n ? ordered : v, ret);
    else
        value_to_words(v, ", ", ret);
    value_free(ordered);
}

void thing_to_title(const struct value *thing, struct buf *ret)
{
    const char *kind = value_get_text(thing, "kind"), *name = value_get_text(thing, "name");
    const char *node = value_get_text(thing, "node");

    buf_printf(ret, "%s %s", kind ? kind : "object", name ? name : "?");
    if (node)
        buf_printf(ret, " on %s", node);
}

char *age_of(const struct screen *s, const char *wall_text, char ret_text[40])
{
    time_ms wall;

    ret_text[0] = '\0';
    if (wall_text && time_wall_parse(wall_text, &wall) == 0)
        age_format(s->now - wall, ret_text);
    return ret_text;
}

const char *id_short(const char *hex, char ret_text[16])
{
    snprintf(ret_text, 16, "%.8s", hex ? hex : "");
    return ret_text;
}

const char *reason_what(const struct value *reason)
{
    const char *text = value_get_text(reason, "what");
    return text ? text : "";
}

void reason_print(struct screen *s, const struct value *reason, unsigned indent)
{
    const char *why_ = value_get_text(reason, "why");

    if (why_ && *why_)
        fix_line_print(s, indent, "why", why_);
    fix_print(s, reason, indent);
}

void cell_text(struct table *t, const struct row *r, const char *member)
{
    table_add(t, STYLE_PLAIN, value_get_text(r->thing, member));
}

void cell_id(struct table *t, const struct row *r, const char *member)
{
    char text[16];
    table_add(t, STYLE_PLAIN, id_short(value_get_text(r->thing, member), text));
}

void cell_age(struct table *t, const struct row *r, const char *member)
{
    char text[40];
    table_add(t, STYLE_PLAIN, age_of(r->screen, value_get_text(r->thing, member), text));
}

void cell_words(struct table *t, const struct row *r, const char *member)
{
    struct buf b = BUF_INIT;

    value_to_words(value_get(r->thing, member), ",", &b);
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

void cell_bytes(struct table *t, const struct row *r, const char *member)
{
    const struct value *stats = value_get(r->live, "stats");
    char text[HUMAN_TEXT] = "";

    if (value_get(stats, member))
        bytes_format((uint64_t)value_get_int(stats, member, 0), text);
    table_add(t, STYLE_PLAIN, text);
}

/* Status knows every node; before there is one, a literal list does. */
const char *object_node_each(const struct value *object, size_t *cursor)
{
    const struct value *status = value_get(object, "status"), *nodes = value_get(object, "nodes");

    if (value_is(status, VALUE_MAP) && status->n > 0)
        return *cursor < status->n ? status->keys[(*cursor)++] : NULL;
    if (value_is(nodes, VALUE_LIST) && *cursor < nodes->n) {
        const struct value *name = nodes->v[(*cursor)++];
        return value_is(name, VALUE_TEXT) ? name->s : "?";
    }
    return NULL;
}

void view_keep_node(const struct view *v, struct value *result, const char *node)
{
    const struct value *list = v->list ? value_get(result, v->list) : NULL;

    for (size_t i = 0; node && v->per_node && value_is(list, VALUE_LIST) && i < list->n; i++) {
        const struct value *here = value_get(value_get(list->v[i], "status"), node);
        if (here) /* else it is named otherwise there, or says nothing yet */
            value_set(value_set(list->v[i], "status", value_map()), node, value_clone(here));
    }
}

/* Of an object, or of the nic object of an interface. Only -o wide shows all of a long text. */
static void cell_annotation(struct table *t, const struct row *r, const char *field)
{
    enum { CHARACTERS_MAX = 40 };
    const struct value *settings = value_get(r->thing, "settings");
    struct buf b = BUF_INIT;
    size_t n = 0;

    value_to_words(value_get(value_get(settings ? settings : r->thing, "spec"), field), ",", &b);
    const char *text = buf_cstr(&b);
    for (unsigned i = 0; n < b.n && (r->screen->wide || i < CHARACTERS_MAX); i++)
        do
            n++;
        while ((text[n] & 0xc0) == 0x80); /* the rest of a character in UTF-8 */
    table_printf(t, STYLE_PLAIN, "%.*s%s", (int)n, text, n < b.n ? "..." : "");
    buf_done(&b);
}

struct columns {
    const struct column **v;
    size_t n, cap;
};

static bool is_shown(const struct column *c, const struct screen *s)
{
    return (!(c->flags & COL_WIDE) || s->wide) && !(c->flags & COL_OPERATOR && s->project);
}

/* The view's own, and in lists of objects their labels and description. */
static struct columns columns_of(const struct view *v, const struct screen *s)
{
    static const struct column labels = {"LABELS", COL_MAYBE, cell_annotation, "labels"};
    static const struct column description = {
        "DESCRIPTION", COL_MAYBE | COL_SPARE, cell_annotation, "description"};
    struct columns l = {0};
    bool lacks_labels = s->wide;
    const struct column *c = v->columns;

    for (; c->title && !(c->flags & COL_BELOW); c++) {
        lacks_labels &= strcmp(c->title, labels.title) != 0;
        if (is_shown(c, s))
            VEC_PUSH(&l, c);
    }
    if (v->list && (strcmp(v->list, "objects") == 0 || strcmp(v->list, "nics") == 0)) {
        if (lacks_labels)
            VEC_PUSH(&l, &labels);
        VEC_PUSH(&l, &description);
    }
    for (; c->title; c++)
        if (is_shown(c, s))
            VEC_PUSH(&l, c);
    return l;
}

struct rows {
    struct row *v;
    size_t n, cap;
};

static void rows_of(
    const struct view *v, const struct screen *s, const struct value *object, struct rows *ret)
{
    struct row row = {.screen = s, .thing = object};
    const char *kind = value_get_text(object, "kind");
    const struct value *status = value_get(object, "status"), *live = value_get(object, "live");
    size_t cursor = 0, before = ret->n;

    row.kind = kind ? schema_kind(kind) : NULL;
    while (v->per_node && (row.node = object_node_each(object, &cursor))) {
        row.status = value_get(status, row.node);
        row.live = value_get(live, row.node);
        VEC_PUSH(ret, row);
    }
    if (ret->n == before) {
        row.live = v->per_node ? NULL : object;
        VEC_PUSH(ret, row);
    }
}

/* n2 before n10. */
static int name_cmp(const void *x, const void *y)
{
    return strverscmp(*(const char *const *)x, *(const char *const *)y);
}

void object_nodes(const struct value *object, struct node_names *ret)
{
    const char *node;

    *ret = (struct node_names){0};
    for (size_t i = 0; (node = object_node_each(object, &i));)
        VEC_PUSH(ret, node);
    if (ret->n > 1)
        qsort(ret->v, ret->n, sizeof(*ret->v), name_cmp);
}

static int text_cmp(const char *a, const char *b)
{
    return strverscmp(a ? a : "", b ? b : "");
}

/* eth2 before eth10. */
static int row_cmp(const void *x, const void *y)
{
    const struct row *a = x, *b = y;
    int c = text_cmp(value_get_text(a->thing, "name"), value_get_text(b->thing, "name"));

    return c ? c : text_cmp(a->node, b->node);
}

void view_to_table(
    const struct view *v, const struct screen *s, const struct value *result, struct table *ret)
{
    const struct value *list = v->list ? value_get(result, v->list) : result;
    struct rows rows = {0};
    struct columns columns = columns_of(v, s);

    *ret = TABLE_INIT;
    for (size_t i = 0; i < columns.n; i++) {
        const struct column *c = columns.v[i];
        table_add_column(ret, c->title, c->flags & COL_RIGHT, c->flags & COL_MAYBE);
        ret->columns[ret->columns_n - 1].spare = c->flags & COL_SPARE;
        ret->columns[ret->columns_n - 1].below = c->flags & COL_BELOW;
    }
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        rows_of(v, s, list->v[i], &rows);
    if (v->by_name && rows.n > 1)
        qsort(rows.v, rows.n, sizeof(*rows.v), row_cmp);
    for (size_t i = 0; i < rows.n; i++)
        for (size_t k = 0; k < columns.n; k++)
            columns.v[k]->cell(ret, &rows.v[i], columns.v[k]->arg);
    free(columns.v);
    free(rows.v);
}
