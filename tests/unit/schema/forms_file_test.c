/* forms_file_test.c: the example of every kind, as editors, Windows, spreadsheets and other
 * programs save it. Each form is read as the same objects, or refused with its cause and place. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "forms.h"

/* Each writes a text again, in one way that somebody's program has. */
typedef void form(const char *text, struct buf *ret);

static void replace(
    const char *text, const char *from, const char *to, size_t most, struct buf *ret)
{
    size_t n = strlen(from);
    for (; *text; text++) {
        if (most == 0 || strncmp(text, from, n) != 0) {
            buf_add_byte(ret, (uint8_t)*text);
            continue;
        }
        buf_add_str(ret, to);
        text += n - 1;
        most--;
    }
}

/* --- editors ---------------------------------------------------------------------------------- */

static void with_mark(const char *text, struct buf *ret)
{
    buf_add_str(ret, "\xef\xbb\xbf");
    buf_add_str(ret, text);
}

static void as_windows(const char *text, struct buf *ret)
{
    buf_add_str(ret, "\xef\xbb\xbf");
    replace(text, "\n", "\r\n", SIZE_MAX, ret);
}

static void as_old_mac(const char *text, struct buf *ret)
{
    replace(text, "\n", "\r", SIZE_MAX, ret);
}

static void mixed_ends(const char *text, struct buf *ret)
{
    replace(text, "\n", "\r\n", 2, ret);
}

/* Units of `width` bytes; the samples are within the first plane. */
static void in_units(const char *text, unsigned width, bool big, bool mark, struct buf *ret)
{
    size_t n = strlen(text);
    for (size_t i = 0, bytes = 0; i < n || mark; i += bytes) {
        uint32_t c = 0xfeff;
        bytes = mark ? 0 : utf8_char_bytes(text + i, n - i);
        if (!mark)
            c = utf8_decode(text + i, bytes);
        mark = false;
        for (unsigned k = 0; k < width; k++)
            buf_add_byte(ret, (uint8_t)(c >> 8 * (big ? width - 1 - k : k)));
    }
}

static void utf16_little(const char *text, struct buf *ret)
{
    in_units(text, 2, false, true, ret);
}

static void utf16_big(const char *text, struct buf *ret)
{
    in_units(text, 2, true, true, ret);
}

static void utf16_bare(const char *text, struct buf *ret)
{
    in_units(text, 2, false, false, ret);
}

static void utf32_little(const char *text, struct buf *ret)
{
    in_units(text, 4, false, true, ret);
}

static void no_last_end(const char *text, struct buf *ret)
{
    buf_add(ret, text, strlen(text) - 1);
}

static void wide_lines(const char *text, struct buf *ret)
{
    replace(text, "\n", "  \t \n", SIZE_MAX, ret);
}

static void apart(const char *text, struct buf *ret)
{
    replace(text, "\n", "\n\n   \n", SIZE_MAX, ret);
}

static void with_comments(const char *text, struct buf *ret)
{
    buf_add_str(ret, "# Büro 📧: [\n");
    replace(text, "\n", " # it's {\n", SIZE_MAX, ret);
}

static void between_marks(const char *text, struct buf *ret)
{
    buf_printf(ret, "%%YAML 1.2\n---\n%s...\n", text);
}

static void among_empty_documents(const char *text, struct buf *ret)
{
    buf_printf(ret, "---\n# first\n---\n---\n%s---\n\n---\n", text);
}

static void put_together(const char *text, struct buf *ret)
{
    buf_printf(ret, "\xef\xbb\xbf# a\n\xef\xbb\xbf---\n%s", text);
}

/* Below a merge key, and through a name. */
static void merged(const char *text, struct buf *ret)
{
    buf_add_str(ret, "<<: &all\n  ");
    replace(text, "\n", "\n  ", SIZE_MAX, ret);
    buf_add_str(ret, "\n");
}

/* --- other programs --------------------------------------------------------------------------- */

static struct value *documents(const char *text)
{
    struct value *docs;
    struct yaml_lines lines;
    assert_int_equal(value_from_yaml(text, strlen(text), &docs, &lines, NULL), 0);
    yaml_lines_done(&lines);
    return docs;
}

static void as_json(const char *text, unsigned indent, struct buf *ret)
{
    struct value *docs = documents(text);
    for (size_t i = 0; i < docs->n; i++) {
        value_to_json(docs->v[i], indent, ret);
        buf_add_byte(ret, '\n');
    }
    value_free(docs);
}

static void json(const char *text, struct buf *ret)
{
    as_json(text, 2, ret);
}

static void json_lines(const char *text, struct buf *ret)
{
    as_json(text, 0, ret);
}

static void json_list(const char *text, struct buf *ret)
{
    struct value *docs = documents(text);
    value_to_json(docs, 4, ret);
    value_free(docs);
}

static void json_tabs(const char *text, struct buf *ret)
{
    struct buf b = BUF_INIT;
    as_json(text, 1, &b);
    bool start = true;
    for (size_t i = 0; i < b.n; i++) {
        start = b.p[i] == '\n' || (start && b.p[i] == ' ');
        buf_add_byte(ret, start && b.p[i] == ' ' ? '\t' : b.p[i]);
    }
    buf_done(&b);
}

static void json_windows(const char *text, struct buf *ret)
{
    struct buf b = BUF_INIT;
    as_json(text, 2, &b);
    utf16_little(buf_cstr(&b), ret);
    buf_done(&b);
}

/* Every character of every text as \uXXXX, in pairs beyond the first plane. */
static void json_escaped(const char *text, struct buf *ret)
{
    struct buf b = BUF_INIT;
    as_json(text, 2, &b);
    const char *s = buf_cstr(&b);
    bool inside = false;
    for (size_t i = 0, bytes; i < b.n; i += bytes) {
        bytes = utf8_char_bytes(s + i, b.n - i);
        uint32_t c = utf8_decode(s + i, bytes);
        inside ^= c == '"';
        if (!inside || c == '"')
            buf_add(ret, s + i, bytes);
        else if (c < 0x10000)
            buf_printf(ret, "\\u%04x", c);
        else
            buf_printf(ret, "\\u%04X\\u%04X", 0xd800 + ((c - 0x10000) >> 10), 0xdc00 + (c & 0x3ff));
    }
    buf_done(&b);
}

static void numbers_to_texts(struct value *v)
{
    for (size_t i = 0; (v->type == VALUE_LIST || v->type == VALUE_MAP) && i < v->n; i++) {
        numbers_to_texts(v->v[i]);
        if (v->v[i]->type != VALUE_INT)
            continue;
        struct value *as_text = value_printf("%lld", (long long)v->v[i]->i);
        value_free(v->v[i]);
        v->v[i] = as_text;
    }
}

static void quoted_numbers(const char *text, struct buf *ret)
{
    struct value *docs = documents(text);
    numbers_to_texts(docs);
    value_to_yaml(docs, ret);
    value_free(docs);
}

/* Spreadsheets and JavaScript's kin: 110.0. */
static void whole_reals(const char *text, struct buf *ret)
{
    struct buf b = BUF_INIT;
    as_json(text, 2, &b);
    for (size_t i = 0; i < b.n; i++) {
        bool number = i > 1 && b.p[i - 1] >= '0' && b.p[i - 1] <= '9';
        if (number && (b.p[i] == ',' || b.p[i] == '\n'))
            buf_add_str(ret, ".0");
        buf_add_byte(ret, b.p[i]);
    }
    buf_done(&b);
}

static const struct {
    const char *name;
    form *write;
} same[] = {
#define SAME(f) \
    {           \
#f, f   \
    }
    SAME(with_mark),
    SAME(as_windows),
    SAME(as_old_mac),
    SAME(mixed_ends),
    SAME(utf16_little),
    SAME(utf16_big),
    SAME(utf16_bare),
    SAME(utf32_little),
    SAME(no_last_end),
    SAME(wide_lines),
    SAME(apart),
    SAME(with_comments),
    SAME(between_marks),
    SAME(among_empty_documents),
    SAME(put_together),
    SAME(merged),
    SAME(json),
    SAME(json_lines),
    SAME(json_list),
    SAME(json_tabs),
    SAME(json_windows),
    SAME(json_escaped),
    SAME(quoted_numbers),
    SAME(whole_reals),
#undef SAME
};

static const char wide_text[] =
    "kind: port\nname: vm1\nnodes: [n1]\nspec:\n  switch: lan\n"
    "  owner: \"Büro 中 📧\"\n  vlan: 20\n  mac: \"52:54:00:12:34:56\"\n";

static void each_sample(void (*check)(const char *name, const char *text))
{
    for (int i = 0; i < KIND_COUNT; i++)
        check(schema_kinds[i].name, schema_kinds[i].example);
}

static void check_same(const char *name, const char *text)
{
    struct reading usual = reading_of(text, strlen(text));
    assert_non_null(usual.objects);
    for (size_t i = 0; i < ARRAY_LEN(same); i++) {
        if (strstr(text, "📧") && (same[i].write == utf16_little || same[i].write == utf16_big ||
                                     same[i].write == utf16_bare || same[i].write == json_windows))
            continue; /* in_units knows the first plane */
        struct buf b = BUF_INIT;
        same[i].write(text, &b);
        struct reading r = reading_of((const char *)b.p, b.n);
        if (!r.objects)
            fail_msg("%s, %s: %s: %s", name, same[i].name, r.err.what, r.err.why);
        if (!value_equal(r.objects, usual.objects))
            fail_msg("%s, %s: read as something else", name, same[i].name);
        reading_done(&r);
        buf_done(&b);
    }
    reading_done(&usual);
}

static void one_sample_in_many_forms(void **state)
{
    (void)state;
    each_sample(check_same);
    check_same("port", wide_text);
}

/* --- what is refused -------------------------------------------------------------------------- */

/* The first `from` becomes `to`; then the cause is named, in the line where it stands. */
static void refused_by_name(void **state)
{
    (void)state;
    static const struct {
        const char *from, *to, *what;
    } rows[] = {
        {"\n  ", "\n\t", "a tab"},
        {"kind: ", "kind:\xc2\xa0", "line 1, column 6: a no-break space"},
        {": ", ":\xe3\x80\x80", "line 1, column 6: an invisible character (U+3000)"},
        {"\n  ", "\n\xc2\xa0\xc2\xa0", "column 1: a no-break space"},
        {"name", "na\xe2\x80\x8bme", "line 2, column 3: an invisible character (U+200B)"},
        {"kind: ", "kind\xef\xbc\x9a", "line 1, column 5: a full-width colon"},
        {"kind: ", "kind:", "line 1, column 5: no space follows the colon"},
        {"kind: ", "kind: “", "line 1, column 7: typographic quotation marks"},
        {"kind: ", "```yaml\nkind: ", "line 1, column 1: a Markdown fence"},
        {"name: ", "```\nname: ", "line 2, column 1: a Markdown fence"},
        {"kind: ", "<!DOCTYPE html>\n<p>x: y</p>\nkind: ", "an HTML or XML tag"},
        {"kind: ", "```\n# 1\n# 2\n# 3\n# 4\n# 5\n\tkind: ", "a Markdown fence"},
        {"kind: ", "PK\x03\x04", "line 1, column 3: a control character (U+0003)"},
        {"kind: ", "// network\nkind: ",
            "line 1, column 1: a comment in another language's syntax"},
        {"kind: ", "<<<<<<< HEAD\nkind: ", "line 1, column 1: a merge conflict marker"},
        {"name: ", "=======\nname: ", "line 2, column 1: a merge conflict marker"},
        {"name: ", "name: {{ name }} # ", "line 2, column 8: a key must be a string"},
        {"name: ", "name: {% name %} # ", "line 2, column 7: an unrendered template"},
        {"kind: ", "kind: @", "line 1, column 7: a string cannot start with @"},
        {"kind: ", "# B\xfcro\nkind: ", "line 1, column 4: the byte 0xfc is not UTF-8"},
        {"kind: ", "# a\xe2\x80\xa8kind: ", "line 1, column 4: a line separator (U+2028)"},
        {"name: ", "kind: vlan\nname: ", "line 2, column 1: duplicate key kind"},
        {"kind: ", "kind: \"", "column "}, /* not closed */
        {"spec:", "spec: {", "column "},
    };
    for (int k = 0; k < KIND_COUNT; k++) {
        for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
            struct buf b = BUF_INIT;
            replace(schema_kinds[k].example, rows[i].from, rows[i].to, 1, &b);
            struct reading r = reading_of((const char *)b.p, b.n);
            if (r.objects || !strstr(r.err.what, rows[i].what) || !reading_is_told(&r))
                fail_msg("%s: %s: %s: %s: %s", schema_kinds[k].name, rows[i].to, r.err.what,
                    r.err.why, r.err.fix.text);
            reading_done(&r);
            buf_done(&b);
        }
    }
}

/* --- a stray character anywhere --------------------------------------------------------------- */

struct stray {
    const char *what, *text, *in_place_of; /* "": between any two characters */
};

/* The objects with the stray taken back: a label or an owner may hold it, as it was written. */
static struct value *without(const struct value *objects, const struct stray *s)
{
    struct buf json = BUF_INIT, b = BUF_INIT;
    struct value *v = NULL;
    value_to_json(objects, 0, &json);
    replace(buf_cstr(&json), s->text, s->in_place_of, strlen(s->text) > 1 ? 1 : 0, &b);
    assert_int_equal(value_from_json(buf_cstr(&b), b.n, &v, NULL), 0);
    buf_done(&b);
    buf_done(&json);
    return v;
}

static void check_stray(
    const char *name, const struct reading *usual, const struct buf *b, const struct stray *s)
{
    struct reading r = reading_of((const char *)b->p, b->n);
    if (r.objects) {
        struct value *v = without(r.objects, s);
        if (!value_equal(v, usual->objects))
            fail_msg("%s: %s is read as something else:\n%.*s", name, s->what, (int)b->n, b->p);
        value_free(v);
    } else if (!reading_is_told(&r)) {
        fail_msg("%s: %s: line %u: %s: %s: %s\n%.*s", name, s->what, r.line, r.err.what, r.err.why,
            r.err.fix.text, (int)b->n, b->p);
    }
    reading_done(&r);
}

static void check_strays(const char *name, const char *text)
{
    static const struct stray strays[] = {
        {"a no-break space", "\xc2\xa0", ""},
        {"a zero-width space", "\xe2\x80\x8b", ""},
        {"a byte-order mark", "\xef\xbb\xbf", ""},
        {"a soft hyphen", "\xc2\xad", ""},
        {"a line separator", "\xe2\x80\xa8", ""},
        {"a no-break space for a space", "\xc2\xa0", " "},
        {"a wide space for a space", "\xe3\x80\x80", " "},
        {"a tab for a space", "\t", " "},
        {"a full-width colon", "\xef\xbc\x9a", ":"},
        {"no space after a colon", ":", ": "},
        {"a full-width comma", "\xef\xbc\x8c", ","},
        {"an en dash", "\xe2\x80\x93", "-"},
    };
    struct reading usual = reading_of(text, strlen(text));
    for (size_t i = 0; i < ARRAY_LEN(strays); i++) {
        const char *old = strays[i].in_place_of;
        for (size_t at = 0; text[at]; at++) {
            if (strncmp(text + at, old, strlen(old)) != 0)
                continue;
            struct buf b = BUF_INIT;
            buf_add(&b, text, at);
            buf_add_str(&b, strays[i].text);
            buf_add_str(&b, text + at + strlen(old));
            check_stray(name, &usual, &b, &strays[i]);
            buf_done(&b);
        }
    }
    reading_done(&usual);
}

static void check_strays_in_json(const char *name, const char *text)
{
    struct buf b = BUF_INIT;
    json(text, &b);
    check_strays(name, buf_cstr(&b));
    buf_done(&b);
}

static void a_stray_character_anywhere(void **state)
{
    (void)state;
    each_sample(check_strays);
    each_sample(check_strays_in_json);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_sample_in_many_forms),
        cmocka_unit_test(refused_by_name),
        cmocka_unit_test(a_stray_character_anywhere),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
