/* view_import.c: imported documents on standard output, and what they omit on standard error. */
#include "cli/views/view.h"
#include "schema/codec/value_yaml.h"

static void print_documents(struct screen *s, const struct value *result)
{
    const struct value *docs = value_get(result, "docs");
    struct buf b = BUF_INIT;
    for (size_t i = 0; value_is(docs, VALUE_LIST) && i < docs->n; i++) {
        buf_add_str(&b, i > 0 ? "---\n" : "");
        value_to_yaml(docs->v[i], &b);
    }
    fputs(buf_cstr(&b), s->f);
    buf_done(&b);
}

static void print_omitted(struct screen *s, const struct value *result)
{
    struct value *omitted = value_clone(value_get(result, "omitted"));
    const struct value *docs = value_get(result, "docs");
    if (value_is(docs, VALUE_LIST) && docs->n == 0)
        screen_printf(s, "nothing to import\n");
    if (value_is(omitted, VALUE_LIST))
        value_make_printable(omitted);
    for (size_t i = 0; value_is(omitted, VALUE_LIST) && i < omitted->n; i++) {
        const char *reason = value_get_text(omitted->v[i], "why");
        screen_printf(
            s, "not imported: %s: %s\n", reason_what(omitted->v[i]), reason ? reason : "");
    }
    value_free(omitted);
    struct value *notes = value_clone(value_get(result, "notes"));
    if (value_is(notes, VALUE_LIST))
        value_make_printable(notes);
    for (size_t i = 0; value_is(notes, VALUE_LIST) && i < notes->n; i++)
        if (value_is(notes->v[i], VALUE_TEXT))
            screen_printf(s, "note: %s\n", notes->v[i]->s);
    value_free(notes);
}

const struct view view_import = {
    .names = "docs", .print = print_documents, .is_verbatim = true, .remark = print_omitted};
