/* slip.c: what people and programs leave in a YAML file that its parser would not name. */
#include "schema/codec/slip.h"

#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"

enum { LINES_BEFORE = 3, FULLWIDTH_COLON = 0xff1a };

/* One line, without its end. */
struct line {
    const char *s;
    size_t n;
};

static bool line_begins(const struct line *l, size_t at, const char *with)
{
    size_t n = strlen(with);
    return l->n >= at + n && memcmp(l->s + at, with, n) == 0;
}

/* The character at a byte of the line; 0 at its end. */
static uint32_t line_char(const struct line *l, size_t at)
{
    size_t bytes = at < l->n ? utf8_char_bytes(l->s + at, l->n - at) : 0;
    return bytes ? utf8_decode(l->s + at, bytes) : 0;
}

static size_t line_indent(const struct line *l)
{
    size_t i = 0;
    while (i < l->n && (l->s[i] == ' ' || l->s[i] == '\t'))
        i++;
    while (line_begins(l, i, "- "))
        i += 2;
    return i;
}

/* Past a name such as ageing_s at the beginning of the line, in quotes or not; 0: there is none. */
static size_t line_key(const struct line *l)
{
    static const char word[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
    size_t from = line_indent(l), i = from;
    bool quoted = i < l->n && l->s[i] == '"';
    i += quoted;
    while (i < l->n && l->s[i] && strchr(word, l->s[i]))
        i++;
    if (quoted && (i == l->n || l->s[i] != '"'))
        return 0;
    return i > from ? i + quoted : 0;
}

/* --- one question to a line each: the byte where it is so, or NONE -------------------------------
 */

#define NONE SIZE_MAX

static size_t find_fence(const struct line *l)
{
    size_t i = line_indent(l);
    return line_begins(l, i, "```") || line_begins(l, i, "~~~") ? i : NONE;
}

static size_t find_page(const struct line *l)
{
    size_t i = line_indent(l);
    return i + 1 < l->n && l->s[i] == '<' && strchr("!?/abcdefghijklmnopqrstuvwxyz", l->s[i + 1])
               ? i
               : NONE;
}

static size_t find_conflict(const struct line *l)
{
    static const char *const marks[] = {"<<<<<<< ", ">>>>>>> ", "||||||| "};
    for (size_t i = 0; i < ARRAY_LEN(marks); i++)
        if (line_begins(l, 0, marks[i]))
            return 0;
    return l->n == 7 && line_begins(l, 0, "=======") ? 0 : NONE;
}

static size_t find_comment(const struct line *l)
{
    size_t i = line_indent(l);
    return line_begins(l, i, "//") || line_begins(l, i, "/*") ? i : NONE;
}

static size_t find_template(const struct line *l)
{
    for (size_t i = 0; i < l->n; i++)
        if (line_begins(l, i, "{{") || line_begins(l, i, "{%"))
            return i;
    return NONE;
}

static size_t find_unseen(const struct line *l)
{
    size_t i = line_indent(l), key = line_key(l);
    if (utf8_is_unseen(line_char(l, i)))
        return i;
    return key && l->s[key] == ':' && utf8_is_unseen(line_char(l, key + 1)) ? key + 1 : NONE;
}

/* Word processors make a dash of a hyphen. */
static size_t find_dash(const struct line *l)
{
    size_t i = line_indent(l);
    uint32_t c = line_char(l, i);
    return (c >= 0x2010 && c <= 0x2015) || c == 0x2212 ? i : NONE;
}

static size_t find_wide_colon(const struct line *l)
{
    size_t key = line_key(l);
    return key && line_char(l, key) == FULLWIDTH_COLON ? key : NONE;
}

static size_t find_close_colon(const struct line *l)
{
    size_t key = line_key(l);
    if (!key || l->s[key - 1] == '"' || key + 1 >= l->n || l->s[key] != ':') /* JSON may */
        return NONE;
    return strchr(" \t:/", l->s[key + 1]) ? NONE : key;
}

static const struct {
    size_t (*find)(const struct line *l);
    const char *what_, *why_, *fix_;
} lines[] = {
    {find_fence, "a Markdown fence", "the fence was copied along with the text",
        "remove the lines with ```"},
    {find_conflict, "a merge conflict marker", "the file has an unresolved merge conflict",
        "keep one side, and remove the markers <<<<<<<, ======= and >>>>>>>"},
    {find_page, "an HTML or XML tag", "a web page was saved instead of the file",
        "download the raw file"},
    {find_comment, "a comment in another language's syntax", "YAML comments start with #",
        "start the comment with #"},
    {find_template, "an unrendered template", "{{ … }} and {% … %} are not valid YAML",
        "render the template first"},
    {find_unseen, "a no-break space or another invisible character",
        "YAML treats the character as part of the string", "replace the character with a space"},
    {find_dash, "a typographic dash", "list items start with a hyphen", "replace the dash with -"},
    {find_wide_colon, "a full-width colon", "YAML treats the character as part of the string",
        "replace the character with : and a space"},
    {find_close_colon, "no space follows the colon", "YAML reads the whole line as one string",
        "write KEY: VALUE"},
};

/* Characters that begin no text. */
static bool find_character(const struct line *l, size_t at, struct err *e)
{
    char c = at < l->n ? l->s[at] : 0;
    if (c == '\t')
        err_set(e, ERR_SYNTAX, "a tab", "YAML allows only spaces for indentation",
            fix("replace each tab at the beginning of a line with spaces"));
    else if (c && strchr("@`%", c))
        err_set(e, ERR_SYNTAX, what("a string cannot start with %c", c),
            "the character is reserved in YAML", fix("quote the string"));
    else
        return false;
    return true;
}

/* --- the text -------------------------------------------------------------------------------- */

const char *slip_line(const char *text, size_t n, size_t line)
{
    const char *s = text, *end = text + n;
    for (; line > 0 && s < end; s++)
        if (*s == '\n' || (*s == '\r' && (s + 1 == end || s[1] != '\n')))
            line--;
    return s;
}

static size_t characters(const char *s, size_t bytes)
{
    size_t n = 0;
    for (size_t i = 0; i < bytes; i++)
        n += ((unsigned char)s[i] & 0xc0) != 0x80;
    return n;
}

static struct line line_at(const char *text, size_t n, size_t line)
{
    struct line l = {slip_line(text, n, line), 0};
    while (l.s + l.n < text + n && l.s[l.n] != '\n' && l.s[l.n] != '\r')
        l.n++;
    return l;
}

/* What one line shows. */
static bool find_in_line(const char *text, size_t n, size_t line, struct slip *ret)
{
    struct line l = line_at(text, n, line);
    for (size_t i = 0; i < ARRAY_LEN(lines); i++) {
        size_t at = lines[i].find(&l);
        if (at == NONE)
            continue;
        ret->line = line;
        ret->column = characters(l.s, at);
        err_set(&ret->err, ERR_SYNTAX, lines[i].what_, lines[i].why_, fix("%s", lines[i].fix_));
        return true;
    }
    return false;
}

bool slip_find(const char *text, size_t n, size_t line, size_t column, struct slip *ret)
{
    for (size_t back = 0; back <= LINES_BEFORE && back <= line; back++)
        if (find_in_line(text, n, line - back, ret))
            return true;
    if (find_in_line(text, n, 0, ret)) /* what the whole file is, or stands in */
        return true;
    struct line l = line_at(text, n, line);
    size_t at = 0;
    while (at < l.n && characters(l.s, at + 1) <= column)
        at++;
    ret->line = line;
    ret->column = column;
    return find_character(&l, at, &ret->err);
}

/* --- a text without quotes -------------------------------------------------------------------- */

static bool is_quotation_mark(uint32_t c)
{
    return (c >= 0x2018 && c <= 0x201f) || c == 0xab || c == 0xbb || c == 0xff02 || c == 0xff07;
}

/* \u00e9, or half of what JSON writes for an emoji. */
static const char *find_escape(const char *s)
{
    for (s = strchr(s, '\\'); s; s = strchr(s + 1, '\\'))
        if ((s[1] == 'u' || s[1] == 'U') && strspn(s + 2, "0123456789abcdefABCDEF") >= 4)
            return s;
    return NULL;
}

/* An invisible character that does not belong: anywhere in a key, at either end of a plain text,
 * after a colon, and between ASCII characters. Other scripts and emojis join theirs with some, and
 * two spaces of typesetters are typed on purpose. */
static bool is_stray(const char *s, size_t n, size_t at, size_t bytes, uint32_t c, bool key)
{
    if (!utf8_is_unseen(c))
        return false;
    if (key || at == 0 || at + bytes == n || s[at - 1] == ':')
        return true;
    return c != 0xa0 && c != 0x202f && !(s[at - 1] & 0x80) && !(s[at + bytes] & 0x80);
}

static bool find_stray(const char *s, bool key, struct slip *ret)
{
    size_t n = strlen(s);
    for (size_t i = 0, bytes; i < n; i += bytes) {
        bytes = utf8_char_bytes(s + i, n - i);
        uint32_t c = utf8_decode(s + i, bytes);
        ret->column = characters(s, i);
        if (i == 0 && is_quotation_mark(c)) {
            err_set(&ret->err, ERR_SYNTAX, "typographic quotation marks",
                "YAML treats them as part of the string", fix("use \" or ' instead"));
            return true;
        }
        if (!is_stray(s, n, i, bytes, c, key))
            continue;
        err_set(&ret->err, ERR_SYNTAX,
            what("%s (U+%04X)", c == 0xa0 ? "a no-break space" : "an invisible character", c),
            i > 0 && s[i - 1] == ':' ? "the colon after a key must be followed by a plain space"
                                     : "the character would become part of the string",
            fix("delete the character, or replace it with a space"));
        return true;
    }
    return false;
}

bool slip_in_text(const char *s, enum slip_place place, struct slip *ret)
{
    const char *escape = find_escape(s);
    ret->line = 0;
    if (!escape)
        return place != SLIP_QUOTED && find_stray(s, place == SLIP_KEY, ret);
    ret->column = characters(s, (size_t)(escape - s));
    err_set(&ret->err, ERR_SYNTAX, what("the escape %.6s outside of double quotes", escape),
        "YAML reads escapes literally outside double quotes",
        fix("put the string in double quotes"));
    return true;
}
