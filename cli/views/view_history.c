/* view_history.c: who changed what, when, where and why; and what differs between two moments. */
#include <string.h>

#include "base/err.h"
#include "cli/confirm.h"
#include "cli/human.h"
#include "cli/views/view.h"
#include "schema/codec/value_yaml.h"

static const char *verb_of(const char *op)
{
    static const struct {
        const char *op, *verb;
    } verbs[] = {{"put", "set"}, {"create", "create"}, {"set", "set"}, {"delete", "delete"}};

    for (size_t i = 0; op && i < sizeof(verbs) / sizeof(verbs[0]); i++)
        if (strcmp(verbs[i].op, op) == 0)
            return verbs[i].verb;
    return op ? op : "set";
}

/* "set vlan storage, delete port tap3"; more than there is room for are counted. */
static void cell_docs(struct table *t, const struct row *r, const char *member)
{
    const struct value *docs = value_get(r->thing, member);
    size_t n = value_is(docs, VALUE_LIST) ? docs->n : 0;
    size_t shown = r->screen->wide ? n : r->screen->columns > 0 && r->screen->columns < 120 ? 1 : 3;
    struct buf b = BUF_INIT;

    for (size_t i = 0; i < n && i < shown; i++) {
        buf_printf(&b, "%s%s ", i ? ", " : "", verb_of(value_get_text(docs->v[i], "op")));
        thing_to_title(docs->v[i], &b);
    }
    if (n > shown)
        buf_printf(&b, " and %zu more", n - shown);
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

static void cell_confirm(struct table *t, const struct row *r, const char *member)
{
    table_add(t, STYLE_PLAIN, value_get_text(value_get(r->thing, member), "state"));
}

static const struct column history_columns[] = {
    {"CHANGE", 0, cell_id, "change"},
    {"AGE", COL_RIGHT, cell_age, "at"},
    {"AT", COL_WIDE, cell_text, "at"},
    {"AUTHOR", 0, cell_text, "author"},
    {"NODE", 0, cell_text, "origin"},
    {"SEQ", COL_WIDE | COL_RIGHT, cell_words, "seq"},
    {"OBJECTS", 0, cell_docs, "docs"},
    {"RESULT", COL_MAYBE, cell_text, "standing"},
    {"CONFIRM", COL_MAYBE, cell_confirm, "confirm"},
    {"MESSAGE", COL_MAYBE | COL_BELOW, cell_text, "message"},
    {NULL},
};

/* Where the list reaches the beginning of the history. */
static void remark_compacted(struct screen *s, const struct value *result)
{
    const struct value *compacted = value_get(result, "compacted");
    const char *until = value_get_text(compacted, "until");
    const char *why = value_get_text(value_get(compacted, "shortened"), "why");
    if (!until || value_get(result, "next"))
        return;
    if (why)
        screen_printf(s, "%s\n", why);
    else
        screen_printf(s, "the changes up to %s were compacted\n", until);
}

const struct view view_history = {.noun = "change",
    .nouns = "changes",
    .list = "changes",
    .columns = history_columns,
    .remark = remark_compacted};

/* --- one change ------------------------------------------------------------------------------ */

static void print_document(struct screen *s, const struct value *doc)
{
    const char *op = value_get_text(doc, "op");
    struct value *copy = value_is(doc, VALUE_MAP) ? value_clone(doc) : value_map();
    struct buf title = BUF_INIT, yaml = BUF_INIT;

    thing_to_title(doc, &title);
    screen_printf(s, "\n");
    screen_style(s, STYLE_STRONG, "%s %s\n", verb_of(op), buf_cstr(&title));
    value_set(copy, "op", NULL);
    value_set(copy, "kind", NULL);
    value_set(copy, "name", NULL);
    if (copy->n > 0)
        value_to_yaml(copy, &yaml);
    for (char *line = buf_cstr(&yaml), *end; *line; line = end) {
        end = strchr(line, '\n');
        if (end)
            *end++ = '\0';
        else
            end = line + strlen(line);
        screen_printf(s, "  %s\n", line);
    }
    buf_done(&title);
    buf_done(&yaml);
    value_free(copy);
}

static void print_change(struct screen *s, const struct value *change)
{
    const struct value *docs = value_get(change, "docs");
    const char *at = value_get_text(change, "at");
    const char *id = value_get_text(change, "change");
    struct table t = lines_start();
    char age[HUMAN_TEXT];
    struct err_text text;

    screen_style(s, STYLE_STRONG, "change %s\n", id ? id : "?");
    age_of(s, at, age);
    if (at)
        line_add(&t, "time", STYLE_PLAIN,
            err_text_format(&text, "%s%s%s%s", at, *age ? ", " : "", age, *age ? " ago" : ""));
    line_value(&t, "author", value_get(change, "author"), NULL);
    line_value(&t, "on", value_get(change, "origin"), NULL);
    line_value(&t, "message", value_get(change, "message"), NULL);
    line_value(&t, "parents", value_get(change, "parents"), NULL);
    if (value_get(change, "verified"))
        line_add(&t, "signature", STYLE_PLAIN,
            value_get_bool(change, "verified", false) ? "verified" : "NOT VALID");
    line_value(&t, "result", value_get(change, "standing"), NULL);
    line_add(&t, "confirm", STYLE_PLAIN, confirm_phrase(value_get(change, "confirm"), &text));
    lines_print(s, &t);
    if (*reason_what(value_get(change, "reason")))
        screen_printf(s, "  rejected: %s\n", reason_what(value_get(change, "reason")));
    for (size_t i = 0; value_is(docs, VALUE_LIST) && i < docs->n; i++)
        print_document(s, docs->v[i]);
}

const struct view view_change = {.print = print_change};

/* Only -o json and yaml differ: documents that `apply -f` takes. */
const struct view view_documents = {.list = "docs", .is_documents = true};
