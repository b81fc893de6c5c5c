/* value_json.c: values as JSON (RFC 8259).
 *
 * Parsing is jansson's, behind a scan of our own: jansson recurses 2048 levels deep and spends
 * some hundred bytes on each element, so depth and number are counted on the text before it sees
 * it. The scan also finds real numbers, which we have none of, while line and column are at hand.
 * Writing needs no library: it escapes what RFC 8259 §7 asks for, and what is not UTF-8. */
#include <assert.h>
#include <inttypes.h>
#include <jansson.h>
#include <string.h>

#include "base/utf8.h"
#include "base/yield.h"
#include "schema/codec/value_json.h"

enum { SCAN_STEPS = 4096 }; /* between two looks at who waits */

struct scan {
    const char *text;
    size_t n, i;
    unsigned line;
    size_t line_start;
    unsigned depth;
    size_t nodes, nodes_max;
};

static int at_line(unsigned line, struct err *e, int r)
{
    if (e)
        e->line = line;
    return r;
}

static int json_limit(const struct scan *s, struct err *e, const char *reason)
{
    return at_line(s->line, e,
        err_set(e, ERR_LIMIT,
            what("line %u, column %zu: the JSON is too large", s->line, s->i - s->line_start + 1),
            reason, fix("split the document")));
}

/* Past the closing quote; what stands in between is jansson's to judge. */
static void scan_text(struct scan *s)
{
    for (s->i++; s->i < s->n && s->text[s->i] != '"'; s->i++)
        if (s->text[s->i] == '\\')
            s->i++;
}

static int scan_number(struct scan *s, struct err *e)
{
    size_t from = s->i;
    bool real = false;
    for (; s->i < s->n && s->text[s->i] && strchr("+-.eE0123456789", s->text[s->i]); s->i++)
        real |= strchr(".eE", s->text[s->i]) != NULL;
    if (real)
        return at_line(s->line, e,
            err_set(e, ERR_SYNTAX,
                what("line %u, column %zu: floating-point numbers are not supported", s->line,
                    from - s->line_start + 1),
                why("all numbers must be integers"), fix("use an integer or a string")));
    s->i--;
    return 0;
}

static int scan_step(struct scan *s, struct err *e)
{
    char c = s->text[s->i];
    switch (c) {
    case '\n':
        s->line++;
        s->line_start = s->i + 1;
        return 0;
    case '"':
        scan_text(s);
        return 0;
    case '[':
    case '{':
        s->nodes++;
        if (++s->depth > VALUE_DEPTH_MAX)
            return json_limit(s, e, why("the limit is %d levels of nesting", VALUE_DEPTH_MAX));
        break;
    case ']':
    case '}':
        s->depth -= s->depth > 0;
        return 0;
    case ',':
        s->nodes++;
        break;
    default:
        if (c == '-' || (c >= '0' && c <= '9'))
            return scan_number(s, e);
        return 0;
    }
    if (s->nodes > s->nodes_max)
        return json_limit(s, e, why("the limit is %zu values", s->nodes_max));
    return 0;
}

static int json_scan(const char *text, size_t n, size_t nodes_max, struct err *e)
{
    struct scan s = {.text = text, .n = n, .line = 1, .nodes_max = nodes_max};
    int r = 0;
    for (unsigned steps = 0; s.i < n && r == 0; s.i++) {
        if (++steps % SCAN_STEPS == 0)
            yield();
        r = scan_step(&s, e);
    }
    return r;
}

/* jansson asks for some text at a time: meanwhile others are served. */
static size_t json_more(void *ret, size_t room, void *ctx)
{
    struct scan *rest = ctx;
    size_t n = rest->n - rest->i < room ? rest->n - rest->i : room;
    yield();
    memcpy(ret, rest->text + rest->i, n);
    rest->i += n;
    return n;
}

static int json_text_convert(const char *s, size_t n, struct value **ret, struct err *e)
{
    if (n > VALUE_TEXT_MAX)
        return err_set(e, ERR_LIMIT, what("a string of %zu bytes is too long", n),
            why("the limit is %d bytes", VALUE_TEXT_MAX), NULL);
    *ret = value_text_n(s, n);
    return 0;
}

static int json_convert(json_t *j, struct value **ret_value, struct err *e);

static int json_object_convert(json_t *j, struct value *map, struct err *e)
{
    const char *key;
    json_t *child;
    json_object_foreach(j, key, child)
    {
        struct value *v = NULL;
        if (strlen(key) > VALUE_TEXT_MAX)
            return err_set(e, ERR_LIMIT, what("a key of %zu bytes is too long", strlen(key)),
                why("the limit is %d bytes", VALUE_TEXT_MAX), NULL);
        int r = json_convert(child, &v, e);
        if (r < 0)
            return r;
        value_append(map, key, v);
    }
    return 0;
}

static int json_array_convert(json_t *j, struct value *list, struct err *e)
{
    size_t i;
    json_t *child;
    json_array_foreach(j, i, child)
    {
        struct value *v = NULL;
        int r = json_convert(child, &v, e);
        if (r < 0)
            return r;
        value_add(list, v);
        json_array_set_new(j, i, json_null()); /* to free them all at the end would take long */
        yield();
    }
    return 0;
}

static int json_convert(json_t *j, struct value **ret_value, struct err *e)
{
    struct value *v = NULL;
    int r = 0;
    switch (json_typeof(j)) {
    case JSON_NULL:
        v = value_null();
        break;
    case JSON_TRUE:
    case JSON_FALSE:
        v = value_bool(json_is_true(j));
        break;
    case JSON_INTEGER:
        v = value_int(json_integer_value(j));
        break;
    case JSON_STRING:
        r = json_text_convert(json_string_value(j), json_string_length(j), &v, e);
        break;
    case JSON_ARRAY:
        v = value_list();
        r = json_array_convert(j, v, e);
        break;
    case JSON_OBJECT:
        v = value_map();
        r = json_object_convert(j, v, e);
        break;
    case JSON_REAL: /* the scan refuses each of them */
        r = err_set(e, ERR_SYNTAX, what("floating-point numbers are not supported"), NULL, NULL);
        break;
    }
    if (r < 0) {
        value_free(v);
        return r;
    }
    *ret_value = v;
    return 0;
}

int value_from_json(const char *text, size_t n, struct value **ret_value, struct err *e)
{
    return value_from_json_within(text, n, VALUE_NODES_MAX, ret_value, e);
}

int value_from_json_within(
    const char *text, size_t n, size_t nodes_max, struct value **ret_value, struct err *e)
{
    json_error_t je;
    int r = json_scan(text, n, nodes_max, e);
    if (r < 0)
        return r;
    struct scan rest = {.text = text, .n = n};
    json_t *j = json_load_callback(json_more, &rest, JSON_REJECT_DUPLICATES | JSON_DECODE_ANY, &je);
    if (!j)
        return at_line(je.line > 0 ? (unsigned)je.line : 1, e,
            err_set(e, ERR_SYNTAX,
                what("line %d, column %d: invalid JSON", je.line > 0 ? je.line : 1,
                    je.column > 0 ? je.column : 1),
                je.text, NULL));
    r = json_convert(j, ret_value, e);
    json_decref(j);
    return r;
}

/* --- writing --- */

/* Growing a buffer of megabytes copies it without a yield, unless the allocator has mapped it, as
 * it does from 32 MiB on. Untouched pages cost nothing. */
enum { LONG_BYTES = 2 << 20, MAPPED_BYTES = 32 << 20 };

static bool is_plain(char c)
{
    return c >= ' ' && c <= '~' && c != '"' && c != '\\';
}

static void json_write_text(const char *s, size_t n, struct buf *ret)
{
    buf_add_byte(ret, '"');
    for (size_t i = 0; i < n;) {
        size_t plain = i;
        while (plain < n && is_plain(s[plain]))
            plain++;
        buf_add(ret, s + i, plain - i);
        if ((i = plain) == n)
            break;
        size_t bytes = utf8_char_bytes(s + i, n - i);
        unsigned char c = (unsigned char)s[i];
        if (bytes == 0)
            buf_add_str(ret, "\xef\xbf\xbd"); /* U+FFFD: names from the kernel may be any bytes */
        else if (c == '"' || c == '\\')
            buf_printf(ret, "\\%c", c);
        else if (c == '\n')
            buf_add_str(ret, "\\n");
        else if (c == '\t')
            buf_add_str(ret, "\\t");
        else if (c < 0x20 || c == 0x7f)
            buf_printf(ret, "\\u%04x", c);
        else
            buf_add(ret, s + i, bytes);
        i += bytes ? bytes : 1;
    }
    buf_add_byte(ret, '"');
}

static void json_newline(unsigned indent, unsigned depth, struct buf *ret)
{
    if (indent == 0)
        return;
    buf_add_byte(ret, '\n');
    for (unsigned i = 0; i < indent * depth; i++)
        buf_add_byte(ret, ' ');
}

static void json_write(const struct value *v, unsigned indent, unsigned depth, struct buf *ret)
{
    switch (v->type) {
    case VALUE_NULL:
        buf_add_str(ret, "null");
        return;
    case VALUE_BOOL:
        buf_add_str(ret, v->b ? "true" : "false");
        return;
    case VALUE_INT:
        buf_printf(ret, "%" PRId64, v->i);
        return;
    case VALUE_TEXT:
        json_write_text(v->s, v->s_n, ret);
        return;
    case VALUE_LIST:
    case VALUE_MAP:
        break;
    }
    bool map = v->type == VALUE_MAP;
    buf_add_byte(ret, map ? '{' : '[');
    for (size_t i = 0; i < v->n; i++) {
        if (i > 0)
            buf_add_byte(ret, ',');
        json_newline(indent, depth + 1, ret);
        if (map) {
            json_write_text(v->keys[i], strlen(v->keys[i]), ret);
            buf_add_str(ret, indent ? ": " : ":");
        }
        json_write(v->v[i], indent, depth + 1, ret);
        if (ret->n > LONG_BYTES && ret->cap < MAPPED_BYTES)
            buf_reserve(ret, MAPPED_BYTES);
        yield();
    }
    if (v->n > 0)
        json_newline(indent, depth, ret);
    buf_add_byte(ret, map ? '}' : ']');
}

void value_to_json(const struct value *v, unsigned indent, struct buf *ret)
{
    json_write(v, indent, 0, ret);
}
