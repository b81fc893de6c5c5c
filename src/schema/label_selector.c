/* label_selector.c: see label_selector.h. */
#include "schema/label_selector.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "schema/object.h"

enum { SELECTOR_TERMS_MAX = 16 };

int texts_cmp(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

size_t texts_unique(char **v, size_t n)
{
    size_t kept = 0;
    qsort(v, n, sizeof(*v), texts_cmp);
    for (size_t i = 0; i < n; i++) {
        if (kept > 0 && strcmp(v[kept - 1], v[i]) == 0)
            free(v[i]);
        else
            v[kept++] = v[i];
    }
    return kept;
}

struct term {
    char label[LABEL_MAX + 1], value[LABEL_MAX + 1];
    bool equal;
};

/* One term of n bytes. */
static bool term_parse(const char *s, size_t n, struct term *ret)
{
    const char *equals = memchr(s, '=', n);
    if (!equals)
        return false;
    ret->equal = equals == s || equals[-1] != '!';
    size_t label_n = (size_t)(equals - s) - !ret->equal, value_n = n - (size_t)(equals - s) - 1;
    if (label_n > LABEL_MAX || value_n > LABEL_MAX || value_n == 0)
        return false;
    memcpy(ret->label, s, label_n);
    ret->label[label_n] = 0;
    memcpy(ret->value, equals + 1, value_n);
    ret->value[value_n] = 0;
    return schema_label_valid(ret->label) && !strchr(ret->value, '=') &&
           utf8_printable(ret->value, value_n);
}

static char *term_format(const struct term *t)
{
    return mem_printf("%s%s%s", t->label, t->equal ? "=" : "!=", t->value);
}

static int selector_invalid(const char *text, const char *noun, struct err *e)
{
    return err_set(e, ERR_NAME_INVALID,
        *text ? what("%.64s is not a valid %s", text, noun) : what("the %s is empty", noun),
        why("a selector has up to %d comma-separated terms of the form LABEL=VALUE or LABEL!=VALUE",
            SELECTOR_TERMS_MAX),
        fix("use a selector such as rack=a or rack=a,tier!=x"));
}

int label_selector_parse(const char *text, const char *noun, char **ret_selector, struct err *e)
{
    char *terms[SELECTOR_TERMS_MAX];
    size_t n = 0;
    bool good = true;
    for (const char *s = text; good && s; s = strchr(s, ',') ? strchr(s, ',') + 1 : NULL) {
        struct term t;
        s += strspn(s, " ");
        size_t bytes = strcspn(s, ",");
        while (bytes > 0 && s[bytes - 1] == ' ')
            bytes--;
        good = n < SELECTOR_TERMS_MAX && term_parse(s, bytes, &t);
        if (good)
            terms[n++] = term_format(&t);
    }
    n = texts_unique(terms, n);
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < n; i++) {
        buf_printf(&b, "%s%s", i ? "," : "", terms[i]);
        free(terms[i]);
    }
    if (!good) {
        buf_done(&b);
        return selector_invalid(text, noun, e);
    }
    *ret_selector = buf_take(&b);
    return 0;
}

bool label_selector_match(const char *selector, const struct value *labels)
{
    for (const char *s = selector; s; s = strchr(s, ',') ? strchr(s, ',') + 1 : NULL) {
        struct term t;
        if (!term_parse(s, strcspn(s, ","), &t))
            return false;
        const char *has = value_get_text(labels, t.label);
        if ((has && strcmp(has, t.value) == 0) != t.equal)
            return false;
    }
    return true;
}
