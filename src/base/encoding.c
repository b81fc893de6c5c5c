/* encoding.c: the bytes of a text file as UTF-8.
 *
 * Unicode's marks and YAML 1.2 §5.2 (which RFC 4627 §3 had for JSON) say how an encoding is known.
 * A code page such as Windows-1252 cannot be told from another, so its bytes are refused with their
 * place. */
#include "base/encoding.h"

#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"

/* What a text file cannot hold, beside the control characters that no row names. */
enum { TAB = 0x09, NEXT_LINE = 0x85, LINE_SEPARATOR = 0x2028, BYTE_ORDER_MARK = 0xfeff };
static const struct {
    uint32_t first, last;
    const char *name, *reason, *todo;
} refused[] = {
    {0, 0, "a NUL byte", "the file is binary or damaged", "save the file as UTF-8 text"},
    {0x1b, 0x1b, "an escape character", "the text contains terminal colour codes",
        "turn off coloured output, or remove the escape sequences"},
    {NEXT_LINE, NEXT_LINE, "a line separator",
        "not all programs treat this character as a line break",
        "remove the character, or replace it with a newline"},
    {LINE_SEPARATOR, LINE_SEPARATOR + 1, "a line separator",
        "not all programs treat this character as a line break",
        "remove the character, or replace it with a newline"},
    {BYTE_ORDER_MARK, BYTE_ORDER_MARK, "a byte-order mark",
        "a byte-order mark is valid only at the start of a file",
        "the mark is invisible; retype the line to remove it"},
    {0, 0x1f, "a control character", "control characters are not allowed; the file may be binary",
        "remove the character, or save the file as text"},
    {0x7f, 0x9f, "a control character",
        "control characters are not allowed; the file may be binary",
        "remove the character, or save the file as text"},
    {0xfffe, 0xffff, "an invalid code point", "this code point is not a Unicode character",
        "remove the character"},
};

struct encoding {
    const char *name;
    unsigned width; /* bytes of a unit */
    bool big;       /* the highest byte of a unit comes first */
};

/* By the first bytes: a mark, or the zeros beside an ASCII character (0x01 stands for any byte but
 * zero). UTF-32's mark begins like UTF-16's, so it comes first. */
static struct encoding encoding_detect(const uint8_t *p, size_t n)
{
    static const struct {
        size_t n;
        uint8_t first[4];
        struct encoding is;
    } rows[] = {
        {4, {0xff, 0xfe, 0, 0}, {"UTF-32", 4, false}},
        {4, {0, 0, 0xfe, 0xff}, {"UTF-32", 4, true}},
        {4, {1, 0, 0, 0}, {"UTF-32", 4, false}},
        {4, {0, 0, 0, 1}, {"UTF-32", 4, true}},
        {2, {0xff, 0xfe}, {"UTF-16", 2, false}},
        {2, {0xfe, 0xff}, {"UTF-16", 2, true}},
        {2, {1, 0}, {"UTF-16", 2, false}},
        {2, {0, 1}, {"UTF-16", 2, true}},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        bool fits = n >= rows[i].n;
        for (size_t k = 0; fits && k < rows[i].n; k++)
            fits = rows[i].first[k] == 1 ? p[k] != 0 : p[k] == rows[i].first[k];
        if (fits)
            return rows[i].is;
    }
    return (struct encoding){"UTF-8", 1, false};
}

struct reader {
    const uint8_t *p;
    size_t n, i;
    struct encoding is;
    size_t line, column; /* from 1, in characters */
};

static int at_line(const struct reader *r, struct err *e, int code)
{
    if (e)
        e->line = (unsigned)r->line;
    return code;
}

static int not_text(const struct reader *r, struct err *e)
{
    if (r->is.width > 1)
        return err_set(e, ERR_SYNTAX,
            what("line %zu, column %zu: invalid %s", r->line, r->column, r->is.name),
            "the file is damaged or truncated", fix("save the file as UTF-8 text"));
    return err_set(e, ERR_SYNTAX,
        what("line %zu, column %zu: the byte 0x%02x is not UTF-8", r->line, r->column, r->p[r->i]),
        "the file uses a legacy encoding, such as Windows-1252 or GBK, or is damaged",
        fix("save the file as UTF-8, or convert it: iconv -f ENCODING -t UTF-8 FILE"));
}

static uint32_t unit_at(const struct reader *r, size_t i)
{
    uint32_t u = 0;
    for (unsigned k = 0; k < r->is.width; k++)
        u |= (uint32_t)r->p[i + k] << 8 * (r->is.big ? r->is.width - 1 - k : k);
    return u;
}

/* The character at r->i and its bytes in the file; 0: there is none. */
static size_t char_at(const struct reader *r, uint32_t *ret)
{
    size_t left = r->n - r->i, width = r->is.width;
    if (width == 1) {
        size_t bytes = utf8_char_bytes((const char *)r->p + r->i, left);
        *ret = bytes ? utf8_decode((const char *)r->p + r->i, bytes) : 0;
        return bytes;
    }
    if (left < width)
        return 0;
    uint32_t u = unit_at(r, r->i);
    if (width == 2 && utf16_is_high(u) && left >= 4 && utf16_is_low(unit_at(r, r->i + 2))) {
        *ret = utf16_join(u, unit_at(r, r->i + 2));
        return 4;
    }
    *ret = u;
    return u > 0x10ffff || utf16_is_high(u) || utf16_is_low(u) ? 0 : width;
}

static int check_char(const struct reader *r, uint32_t c, struct err *e)
{
    if (c == '\n' || c == '\r' || c == TAB || (c >= ' ' && c < 0x7f))
        return 0;
    for (size_t i = 0; i < ARRAY_LEN(refused); i++)
        if (c >= refused[i].first && c <= refused[i].last)
            return err_set(e, ERR_SYNTAX,
                what("line %zu, column %zu: %s (U+%04X)", r->line, r->column, refused[i].name, c),
                refused[i].reason, fix("%s", refused[i].todo));
    return 0;
}

int encoding_to_utf8(const char *bytes, size_t n, struct buf *ret, struct err *e)
{
    struct reader r = {.p = (const uint8_t *)bytes, .n = n, .line = 1, .column = 1};
    uint32_t c = 0;
    r.is = encoding_detect(r.p, n);
    for (size_t width; r.i < n; r.i += width) {
        char utf8[UTF8_BYTES_MAX];
        uint32_t before = c;
        width = char_at(&r, &c);
        if (width == 0)
            return at_line(&r, e, not_text(&r, e));
        /* A file that was put together of others has a mark where each of them begins. */
        if (c == BYTE_ORDER_MARK && r.column == 1)
            continue;
        int code = check_char(&r, c, e);
        if (code < 0)
            return at_line(&r, e, code);
        buf_add(ret, utf8, utf8_encode(c, utf8));
        r.column++;
        if (c == '\n' || c == '\r') {
            r.line += !(c == '\n' && before == '\r');
            r.column = 1;
        }
    }
    return 0;
}
