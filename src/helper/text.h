/* text.h: lists of words, and the lines of configuration files. Pure. */
#ifndef KAR_HELPER_TEXT_H
#define KAR_HELPER_TEXT_H

#include "base/buf.h"
#include "schema/value.h"

struct strings { /* owned, without duplicates, in the order in which they were added */
    char **v;
    size_t n, cap;
};
void strings_add(struct strings *l, const char *s); /* copies */
/* Adds each word of the first line of `text`. NULL has none. */
void strings_split(struct strings *l, const char *text);
void strings_merge(struct strings *l, const struct strings *from);
bool strings_has(const struct strings *l, const char *s);
bool strings_equal(const struct strings *a, const struct strings *b);
/* Appends each with `before` in front of it. */
void strings_join(const struct strings *l, const char *before, struct buf *ret);
struct value *strings_value(const struct strings *l);
void strings_done(struct strings *l);

bool text_starts(const char *text, const char *prefix);
/* The length of the first line, with its newline. */
size_t text_line_bytes(const char *text);
/* What follows `prefix` in the first line that starts with it; NULL if none does. */
const char *text_after(const char *text, const char *prefix);
/* Replaces all but printable ASCII by '?', for text of files and programs that is reported. */
char *text_sanitize(char *text);
/* A line of a configuration file for a message, with single spaces. It ends with "..." after a word
 * that announces a secret, such as "wpa-psk" or "PrivateKey=". */
struct quote {
    char s[512];
};
struct quote text_quote(const char *line, size_t bytes);

#endif
