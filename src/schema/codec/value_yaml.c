/* value_yaml.c: YAML files as values, over libyaml.
 *
 * Happy path: the bytes become UTF-8 (encoding.h), libyaml's events become values one by one, and
 * each value notes its line. What is ambiguous is refused at its first event: tags, keys that are
 * not scalars or come twice, texts that are hardly meant (slip.h), and anything beyond the limits
 * of value.h and alias.h. */
#include "schema/codec/value_yaml.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#include "base/encoding.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "schema/codec/alias.h"
#include "schema/codec/slip.h"

struct loader {
    yaml_parser_t parser;
    const char *text; /* what the parser has been given, and the lines before it */
    size_t n, line;
    size_t read, chunk; /* how far it is, and what it gets next */
    struct aliases aliases;
    size_t nodes;
    struct err *e;
};

static int yaml_refuse(struct loader *l, enum err_code code, const yaml_mark_t *at,
    const char *what_, const char *why_, const struct fix *fix_)
{
    size_t line = l->line + at->line + 1;
    err_set(l->e, code, what("line %zu, column %zu: %s", line, at->column + 1, what_), why_, fix_);
    if (l->e)
        l->e->line = (unsigned)line;
    return -(int)code;
}

static int yaml_refuse_slip(struct loader *l, const struct slip *s)
{
    const yaml_mark_t at = {.line = s->line, .column = s->column};
    return yaml_refuse(l, ERR_SYNTAX, &at, s->err.what, s->err.why, &s->err.fix);
}

/* More at each call: where documents are a line each, a parser reads little beyond its own. */
static int yaml_more(void *ctx, unsigned char *to, size_t size, size_t *ret_n)
{
    struct loader *l = ctx;
    size_t left = l->n - l->read, n = l->chunk < size ? l->chunk : size;
    *ret_n = n < left ? n : left;
    memcpy(to, l->text + l->read, *ret_n);
    l->read += *ret_n;
    if (l->chunk < size)
        l->chunk *= 2;
    return 1;
}

static void yaml_start(struct loader *l, const char *text, size_t n)
{
    l->text = text;
    l->n = n;
    l->read = 0;
    l->chunk = 256;
    yaml_parser_set_encoding(&l->parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input(&l->parser, yaml_more, l);
}

/* JSON documents may follow each other without "---", as jq and logs write them: the parser stops
 * at a second one, and another begins there. */
static bool yaml_starts_again(struct loader *l)
{
    const yaml_parser_t *p = &l->parser;
    const yaml_mark_t at = p->problem_mark;
    if (p->error != YAML_PARSER_ERROR || at.column != 0 || at.line == 0 ||
        strcmp(p->problem, "did not find expected <document start>") != 0)
        return false;
    const char *from = slip_line(l->text, l->n, at.line), *end = l->text + l->n;
    if (from == end || (*from != '{' && *from != '['))
        return false;
    yaml_parser_delete(&l->parser);
    if (!yaml_parser_initialize(&l->parser))
        return false;
    l->line += at.line;
    yaml_start(l, from, (size_t)(end - from));
    return true;
}

/* The parser does not go on: what a person sees there, else what libyaml says. */
static int yaml_broken(struct loader *l)
{
    const yaml_parser_t *p = &l->parser;
    const yaml_mark_t *at = &p->problem_mark, *from = &p->context_mark;
    struct slip slip;
    if (p->error == YAML_MEMORY_ERROR)
        return err_set(l->e, ERR_LIMIT, what("not enough memory to read the YAML"), NULL, NULL);
    if (slip_find(l->text, l->n, at->line, at->column, &slip))
        return yaml_refuse_slip(l, &slip);
    return yaml_refuse(l, ERR_SYNTAX, at, p->problem ? p->problem : "invalid YAML",
        p->context ? why("%s that starts at line %zu, column %zu", p->context,
                         l->line + from->line + 1, from->column + 1)
                   : "the previous value is not closed, or the indentation is inconsistent",
        fix("close open brackets and quotes, indent consistently, and quote strings with special "
            "characters"));
}

/* The next event, or what is wrong with the text. */
static int yaml_next(struct loader *l, yaml_event_t *ret)
{
    while (!yaml_parser_parse(&l->parser, ret))
        if (!yaml_starts_again(l))
            return yaml_broken(l);
    return 0;
}

/* --- scalars ---------------------------------------------------------------------------------- */

/* A whole number as everybody writes it. 012, 0x1f, 1_000 and +5 stay texts: to some programs they
 * are other numbers, in a label they are none. The field's type decides (schema_scalar.c). What
 * does not fit into 64 bits stays text, so that the schema can show it as it was written. */
static bool yaml_int(const char *s, int64_t *ret)
{
    const char *digits = s + (*s == '-');
    if (!*digits || digits[strspn(digits, "0123456789")] || (*digits == '0' && s[1]))
        return false;
    errno = 0;
    long long x = strtoll(s, NULL, 10);
    if (errno != 0)
        return false;
    *ret = x;
    return true;
}

/* Null is the core schema's of YAML 1.2; True, yes and off stay texts for the same reason. */
static struct value *yaml_plain(const char *s)
{
    static const char *const nulls[] = {"", "~", "null", "Null", "NULL"};
    int64_t i;
    for (size_t k = 0; k < ARRAY_LEN(nulls); k++)
        if (strcmp(s, nulls[k]) == 0)
            return value_null();
    if (strcmp(s, "true") == 0 || strcmp(s, "false") == 0)
        return value_bool(*s == 't');
    if (yaml_int(s, &i))
        return value_int(i);
    return value_text(s);
}

/* --- reading ---------------------------------------------------------------------------------- */

static int yaml_check_node(struct loader *l, const yaml_mark_t *at, const yaml_char_t *tag)
{
    if (tag)
        return yaml_refuse(l, ERR_SYNTAX, at, "YAML tags are not supported",
            "the field determines the type of its value",
            fix("remove the tag, and quote the value if it is a string"));
    if (++l->nodes > VALUE_NODES_MAX)
        return yaml_refuse(l, ERR_LIMIT, at, "the file has too many values",
            why("the limit is %d values", VALUE_NODES_MAX), fix("split the file"));
    return 0;
}

static int yaml_check_text(struct loader *l, const yaml_event_t *ev, bool key)
{
    const char *s = (const char *)ev->data.scalar.value;
    size_t n = ev->data.scalar.length;
    yaml_scalar_style_t style = ev->data.scalar.style;
    bool plain = style == YAML_PLAIN_SCALAR_STYLE;
    struct slip slip;
    if (n > VALUE_TEXT_MAX)
        return yaml_refuse(l, ERR_LIMIT, &ev->start_mark,
            what("a string of %zu bytes exceeds the limit of %d", n, VALUE_TEXT_MAX),
            "a closing quotation mark may be missing", fix("shorten the string"));
    if (memchr(s, 0, n))
        return yaml_refuse(l, ERR_SYNTAX, &ev->start_mark, "a string contains a NUL byte",
            "no field accepts a NUL byte", fix("remove \\0 or \\u0000"));
    if (style != YAML_DOUBLE_QUOTED_SCALAR_STYLE && slip_in_text(s,
                                                        !plain ? SLIP_QUOTED
                                                        : key  ? SLIP_KEY
                                                               : SLIP_PLAIN,
                                                        &slip)) {
        yaml_mark_t at = ev->start_mark;
        if (at.line == ev->end_mark.line || strcspn(s, " ") >= slip.column)
            at.column += slip.column + !plain;
        return yaml_refuse(l, ERR_SYNTAX, &at, slip.err.what, slip.err.why, &slip.err.fix);
    }
    return 0;
}

static int yaml_read(
    struct loader *l, const yaml_event_t *ev, unsigned depth, struct value **ret_value);

static int yaml_read_list(struct loader *l, unsigned depth, struct value *list)
{
    for (;;) {
        yaml_event_t ev;
        int r = yaml_next(l, &ev);
        if (r < 0)
            return r;
        bool end = ev.type == YAML_SEQUENCE_END_EVENT;
        if (!end) {
            struct value *v;
            r = yaml_read(l, &ev, depth + 1, &v);
            if (r == 0)
                value_add(list, v);
        }
        yaml_event_delete(&ev);
        if (end || r < 0)
            return r;
    }
}

/* A map under way: its keys, and what it is to be merged with when all are known. */
struct pairs {
    struct value *map, *merge;
    struct map seen;
};

static int yaml_check_key(struct loader *l, const yaml_event_t *ev, struct pairs *p)
{
    if (ev->type != YAML_SCALAR_EVENT)
        return yaml_refuse(l, ERR_SYNTAX, &ev->start_mark, "a key must be a string",
            "a key is the name of a field",
            fix("write KEY: VALUE; if this is a template, render it first"));
    int r = yaml_check_node(l, &ev->start_mark, ev->data.scalar.tag);
    if (r == 0)
        r = yaml_check_text(l, ev, true);
    const char *key = (const char *)ev->data.scalar.value;
    if (r == 0 && map_set_str(&p->seen, key, p))
        r = yaml_refuse(l, ERR_SYNTAX, &ev->start_mark, what("duplicate key %.64s", key),
            strcmp(key, "kind") == 0 ? "a document describes one object"
                                     : "one of the two values would be lost",
            fix("%s", strcmp(key, "kind") == 0 ? "separate documents with a line of ---"
                                               : "remove one of the two keys"));
    return r;
}

/* One key has been read (ev); checks it and reads its value, whose line is the key's. */
static int yaml_read_pair(struct loader *l, const yaml_event_t *ev, unsigned depth, struct pairs *p)
{
    yaml_event_t next;
    struct value *v;
    int r = yaml_check_key(l, ev, p);
    if (r == 0)
        r = yaml_next(l, &next);
    if (r < 0)
        return r;
    r = yaml_read(l, &next, depth + 1, &v);
    yaml_event_delete(&next);
    if (r < 0)
        return r;
    const char *key = (const char *)ev->data.scalar.value;
    v->line = (unsigned)(l->line + ev->start_mark.line + 1);
    if (ev->data.scalar.style != YAML_PLAIN_SCALAR_STYLE || strcmp(key, "<<") != 0) {
        value_append(p->map, key, v);
        return 0;
    }
    p->merge = v;
    if (alias_can_merge(v))
        return 0;
    return yaml_refuse(l, ERR_SYNTAX, &ev->start_mark, "<< requires a map or a list of maps",
        "<< merges other maps into this one", fix("use an alias, such as <<: *name"));
}

static int yaml_read_map(struct loader *l, unsigned depth, struct value *map)
{
    struct pairs p = {.map = map};
    bool end = false;
    int r = 0;
    while (r == 0 && !end) {
        yaml_event_t ev;
        r = yaml_next(l, &ev);
        if (r < 0)
            break;
        end = ev.type == YAML_MAPPING_END_EVENT;
        if (!end)
            r = yaml_read_pair(l, &ev, depth, &p);
        yaml_event_delete(&ev);
    }
    if (p.merge && r == 0)
        alias_merge(&l->aliases, map, p.merge, &p.seen);
    else
        value_free(p.merge);
    map_done(&p.seen);
    return r;
}

static int yaml_read_scalar(struct loader *l, const yaml_event_t *ev, struct value **ret_value)
{
    int r = yaml_check_node(l, &ev->start_mark, ev->data.scalar.tag);
    if (r == 0)
        r = yaml_check_text(l, ev, false);
    if (r < 0)
        return r;
    const char *s = (const char *)ev->data.scalar.value;
    *ret_value = ev->data.scalar.style == YAML_PLAIN_SCALAR_STYLE ? yaml_plain(s) : value_text(s);
    return 0;
}

static int yaml_read_collection(
    struct loader *l, const yaml_event_t *ev, unsigned depth, struct value **ret_value)
{
    bool map = ev->type == YAML_MAPPING_START_EVENT;
    int r = yaml_check_node(
        l, &ev->start_mark, map ? ev->data.mapping_start.tag : ev->data.sequence_start.tag);
    if (r < 0)
        return r;
    if (depth >= VALUE_DEPTH_MAX)
        return yaml_refuse(l, ERR_LIMIT, &ev->start_mark,
            what("the values are nested deeper than %d levels", VALUE_DEPTH_MAX),
            "a valid document has at most 7 levels",
            fix("close the open brackets before this point"));
    struct value *v = map ? value_map() : value_list();
    r = map ? yaml_read_map(l, depth, v) : yaml_read_list(l, depth, v);
    if (r < 0)
        value_free(v);
    else
        *ret_value = v;
    return r;
}

static int yaml_read_alias(
    struct loader *l, const yaml_event_t *ev, unsigned depth, struct value **ret_value)
{
    struct err e;
    int r = alias_copy(&l->aliases, (const char *)ev->data.alias.anchor, depth, ret_value, &e);
    if (r == 0)
        return 0;
    return yaml_refuse(
        l, r == -ERR_LIMIT ? ERR_LIMIT : ERR_SYNTAX, &ev->start_mark, e.what, e.why, &e.fix);
}

/* The name (&name) that the value of an event is given, or NULL. */
static const yaml_char_t *yaml_name_of(const yaml_event_t *ev)
{
    switch (ev->type) {
    case YAML_SCALAR_EVENT:
        return ev->data.scalar.anchor;
    case YAML_SEQUENCE_START_EVENT:
        return ev->data.sequence_start.anchor;
    case YAML_MAPPING_START_EVENT:
        return ev->data.mapping_start.anchor;
    default:
        return NULL;
    }
}

static int yaml_read(
    struct loader *l, const yaml_event_t *ev, unsigned depth, struct value **ret_value)
{
    int r;
    switch (ev->type) {
    case YAML_SCALAR_EVENT:
        r = yaml_read_scalar(l, ev, ret_value);
        break;
    case YAML_SEQUENCE_START_EVENT:
    case YAML_MAPPING_START_EVENT:
        r = yaml_read_collection(l, ev, depth, ret_value);
        break;
    case YAML_ALIAS_EVENT:
        r = yaml_read_alias(l, ev, depth, ret_value);
        break;
    default:
        return yaml_refuse(l, ERR_SYNTAX, &ev->start_mark, "a value is missing", NULL, NULL);
    }
    if (r < 0)
        return r;
    (*ret_value)->line = (unsigned)(l->line + ev->start_mark.line + 1);
    if (yaml_name_of(ev))
        alias_name(&l->aliases, (const char *)yaml_name_of(ev), *ret_value);
    return 0;
}

/* The value of one document. An empty one (nothing between two "---") is no document. */
static int yaml_read_document(struct loader *l, struct value *docs)
{
    yaml_event_t ev;
    struct slip slip;
    struct value *v;
    int r = yaml_next(l, &ev);
    if (r < 0)
        return r;
    const yaml_mark_t at = ev.start_mark;
    bool plain = ev.type == YAML_SCALAR_EVENT && ev.data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
    r = yaml_read(l, &ev, 0, &v);
    yaml_event_delete(&ev);
    alias_forget(&l->aliases);
    if (r < 0)
        return r;
    /* kind:vlan, on its own, is a text to YAML. */
    if (plain && v->type == VALUE_TEXT && slip_find(l->text, l->n, at.line, at.column, &slip))
        r = yaml_refuse_slip(l, &slip);
    if (r == 0 && v->type != VALUE_NULL)
        value_add(docs, v);
    else
        value_free(v);
    return r;
}

static int yaml_read_stream(struct loader *l, struct value *docs)
{
    for (;;) {
        yaml_event_t ev;
        int r = yaml_next(l, &ev);
        if (r < 0)
            return r;
        yaml_event_type_t type = ev.type;
        yaml_event_delete(&ev);
        if (type == YAML_STREAM_END_EVENT)
            return 0;
        if (type == YAML_DOCUMENT_START_EVENT)
            r = yaml_read_document(l, docs);
        if (r < 0)
            return r;
    }
}

/* The number that \uXXXX stands for; false: no such escape is there. */
static bool escape_at(const char *s, size_t n, uint32_t *ret)
{
    char digits[5] = {0}, *end;
    if (n < 6 || s[0] != '\\' || s[1] != 'u')
        return false;
    memcpy(digits, s + 2, 4);
    *ret = (uint32_t)strtoul(digits, &end, 16);
    return isxdigit((unsigned char)digits[0]) && end == digits + 4;
}

/* JSON escapes what is beyond U+FFFF as two units of UTF-16, YAML as one \UXXXXXXXX. That is
 * shorter by two: spaces make up for it behind the closing quote or, where the text goes on in the
 * next line, at the line's end, where they mean nothing. So every column stays what it was. */
static void yaml_join_escapes(char *s, size_t n)
{
    size_t to = 0, i = 0;
    while (i < n) {
        uint32_t high, low;
        bool end = s[i] == '\n' || s[i] == '\r', quote = s[i] == '"';
        if (escape_at(s + i, n - i, &high) && utf16_is_high(high) &&
            escape_at(s + i + 6, n - i - 6, &low) && utf16_is_low(low)) {
            char joined[11];
            snprintf(joined, sizeof(joined), "\\U%08x", utf16_join(high, low));
            memcpy(s + to, joined, 10);
            to += 10;
            i += 12;
            continue;
        }
        for (; end && to < i; to++)
            s[to] = ' ';
        if (s[i] == '\\' && i + 1 < n)
            s[to++] = s[i++];
        s[to++] = s[i++];
        for (; quote && to < i; to++)
            s[to] = ' ';
    }
    for (; to < n; to++)
        s[to] = ' ';
}

int value_from_yaml(const char *text, size_t n, struct value **ret_docs,
    struct yaml_lines *ret_lines, struct err *e)
{
    struct loader l = {.e = e};
    struct buf utf8 = BUF_INIT;
    int r = encoding_to_utf8(text, n, &utf8, e);
    if (r == 0 && !yaml_parser_initialize(&l.parser))
        r = err_set(e, ERR_INTERNAL, what("cannot initialise libyaml"), NULL, NULL);
    if (r < 0) {
        buf_done(&utf8);
        return r;
    }
    yaml_join_escapes((char *)utf8.p, utf8.n);
    yaml_start(&l, buf_cstr(&utf8), utf8.n);
    struct value *docs = value_list();
    r = yaml_read_stream(&l, docs);
    yaml_parser_delete(&l.parser);
    buf_done(&utf8);
    if (r < 0) {
        value_free(docs);
        return r;
    }
    *ret_docs = docs;
    ret_lines->docs = value_clone(docs);
    return 0;
}

/* --- lines ------------------------------------------------------------------------------------ */

static const struct value *yaml_item(const struct value *list, const char *part, size_t n)
{
    size_t i = 0;
    for (size_t k = 0; k < n; k++) {
        if (part[k] < '0' || part[k] > '9' || i >= list->n)
            return NULL;
        i = i * 10 + (size_t)(part[k] - '0');
    }
    return n > 0 && i < list->n ? list->v[i] : NULL;
}

/* The member that the next part of a pointer (after its '/') names, or NULL. */
static const struct value *yaml_member(const struct value *v, const char *part, size_t n)
{
    struct buf key = BUF_INIT;
    const struct value *found = NULL;
    if (v->type == VALUE_LIST)
        return yaml_item(v, part, n);
    for (size_t i = 0; !found && v->type == VALUE_MAP && i < v->n; i++) {
        buf_clear(&key);
        value_pointer_add(&key, v->keys[i]);
        if (key.n == n + 1 && memcmp(key.p + 1, part, n) == 0)
            found = v->v[i];
    }
    buf_done(&key);
    return found;
}

unsigned yaml_line_of(const struct yaml_lines *l, const char *pointer)
{
    unsigned line = 0;
    const struct value *v = l->docs;
    while (v && *pointer == '/') {
        size_t n = strcspn(++pointer, "/");
        v = yaml_member(v, pointer, n);
        line = v ? v->line : line;
        pointer += n;
    }
    return line;
}

void yaml_lines_done(struct yaml_lines *l)
{
    value_free(l->docs);
    l->docs = NULL;
}
