/* text.c: lists of words, and the lines of configuration files. */
#include "helper/text.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void strings_add(struct strings *l, const char *s)
{
    if (!strings_has(l, s))
        VEC_PUSH(l, mem_strdup(s));
}

void strings_split(struct strings *l, const char *text)
{
    while (text && *(text += strspn(text, " \t\r")) && *text != '\n') {
        size_t n = strcspn(text, " \t\r\n");
        char *word = mem_strndup(text, n);
        strings_add(l, word);
        free(word);
        text += n;
    }
}

void strings_merge(struct strings *l, const struct strings *from)
{
    for (size_t i = 0; i < from->n; i++)
        strings_add(l, from->v[i]);
}

bool strings_has(const struct strings *l, const char *s)
{
    for (size_t i = 0; i < l->n; i++)
        if (strcmp(l->v[i], s) == 0)
            return true;
    return false;
}

bool strings_equal(const struct strings *a, const struct strings *b)
{
    for (size_t i = 0; a->n == b->n && i < a->n; i++)
        if (strcmp(a->v[i], b->v[i]) != 0)
            return false;
    return a->n == b->n;
}

void strings_join(const struct strings *l, const char *before, struct buf *ret)
{
    for (size_t i = 0; i < l->n; i++)
        buf_printf(ret, "%s%s", before, l->v[i]);
}

struct value *strings_value(const struct strings *l)
{
    struct value *list = value_list();
    for (size_t i = 0; i < l->n; i++)
        text_sanitize(value_add(list, value_text(l->v[i]))->s);
    return list;
}

void strings_done(struct strings *l)
{
    for (size_t i = 0; i < l->n; i++)
        free(l->v[i]);
    free(l->v);
    *l = (struct strings){0};
}

bool text_starts(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

size_t text_line_bytes(const char *text)
{
    size_t n = strcspn(text, "\n");
    return n + (text[n] == '\n');
}

const char *text_after(const char *text, const char *prefix)
{
    for (; text && *text; text += text_line_bytes(text))
        if (text_starts(text, prefix))
            return text + strlen(prefix);
    return NULL;
}

char *text_sanitize(char *text)
{
    for (char *p = text; *p; p++)
        if (*p < ' ' || *p > '~')
            *p = '?';
    return text;
}

static bool announces_secret(const char *word)
{
    static const char *const marks[] = {"key", "psk", "pass", "secret", "token", "wpa-", "auth"};
    for (size_t i = 0; i < ARRAY_LEN(marks); i++)
        if (strcasestr(word, marks[i]))
            return true;
    return false;
}

struct quote text_quote(const char *line, size_t bytes)
{
    static const char more[] = " ...";
    struct quote q = {""};
    size_t n = 0, word = 0, i = 0;
    for (; i < bytes && n < sizeof(q.s) - sizeof(more); i++) {
        bool space = strchr(" \t\r\n", line[i]) || (line[i] == '\\' && line[i + 1] == '\n');
        if ((space || line[i] == '=') && announces_secret(q.s + word))
            break;
        if (!space || (n > 0 && q.s[n - 1] != ' '))
            q.s[n++] = space ? ' ' : line[i];
        word = space ? n : word;
    }
    n -= n > 0 && q.s[n - 1] == ' ';
    q.s[n] = '\0';
    if (i + 1 < bytes)
        memcpy(q.s + n, more, sizeof(more));
    text_sanitize(q.s);
    return q;
}
