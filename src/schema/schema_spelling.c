/* schema_spelling.c: why a value that looks right to its author is none for its field.
 *
 * Spreadsheets, other readers of YAML and people of other countries spell numbers and addresses in
 * ways that mean something else elsewhere. Such a value is never guessed: it is refused, and this
 * says what is ambiguous about it. */
#include <string.h>

#include "base/mem.h"
#include "schema/schema_walk.h"

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* A group of digits that begins with 0, at the beginning or behind one of `after`. */
static bool has_leading_zero(const char *s, const char *after)
{
    for (const char *p = s; *p; p++)
        if (*p == '0' && is_digit(p[1]) && (p == s || strchr(after, p[-1])))
            return true;
    return false;
}

/* The character between two digits. */
static bool has_between(const char *s, const char *set)
{
    for (const char *p = s; *p; p++)
        if (p > s && strchr(set, *p) && is_digit(p[-1]) && is_digit(p[1]))
            return true;
    return false;
}

static const char *number_spelling(const char *s)
{
    if (has_leading_zero(s, "-"))
        return "; some parsers read a leading 0 as octal";
    if (has_between(s, "_"))
        return "; not all parsers accept _ in a number";
    if (has_between(s, ".,"))
        return "; a point or comma could be a decimal or a thousands separator";
    if (has_between(s, ":"))
        return "; some parsers read digits with colons as a time or a base-60 number";
    for (; *s; s++)
        if (*s & 0x80) /* digits of other scripts, a dash of a word processor */
            return "; only the characters 0-9 and - are allowed";
    return "";
}

static const char *address_spelling(const char *s)
{
    if (strchr(s, '%'))
        return "; this field does not accept an interface after %";
    if (*s == '[')
        return "; brackets are used only for an address with a port";
    if (strchr(s, ':') || !is_digit(*s))
        return "";
    if (has_leading_zero(s, "./"))
        return "; some parsers read a leading 0 as octal";
    return strchr(s, ' ') || strchr(s, ',') ? "; write several addresses as a list: [A, B]" : "";
}

const char *check_spelling(const struct field *f, const struct value *v)
{
    if (f->type == F_MAC && v->type == VALUE_INT)
        return "; some parsers read digits with colons as a number, so quote the address";
    if (v->type != VALUE_TEXT)
        return "";
    switch (f->type) {
    case F_VLANS:
    case F_PORTS:
        if (strchr(v->s, ','))
            return "; write several values as a list: [A, B]";
        return number_spelling(v->s);
    case F_UINT:
    case F_VNI:
    case F_MTU:
    case F_RANGE:
    case F_TABLE:
        return number_spelling(v->s);
    case F_IP:
    case F_PREFIX:
    case F_NET:
    case F_POOL:
    case F_SUBNET:
        return address_spelling(v->s);
    default:
        return "";
    }
}
