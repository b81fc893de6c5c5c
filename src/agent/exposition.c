/* exposition.c: see exposition.h. */
#include "agent/exposition.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "base/yield.h"

enum { LABEL_BYTES_MAX = 255 }; /* so that a line always fits into a part */

struct family {
    const struct metric *metric;
    struct buf samples;
};

static struct buf *samples_of(struct exposition *x, const struct metric *m)
{
    const uintptr_t key = (uintptr_t)m;
    struct family *f = map_get(&x->families, &key, sizeof(key));
    if (!f) {
        f = MEM_NEW(struct family);
        f->metric = m;
        map_set(&x->families, &key, sizeof(key), f);
    }
    return &f->samples;
}

void exposition_declare(struct exposition *x, const struct metric *const *list)
{
    for (; *list; list++)
        (void)samples_of(x, *list);
}

static const char *suffix_of(const struct metric *f)
{
    return strcmp(f->type, "counter") == 0 ? "_total" : "";
}

/* The name of a foreign interface need not be UTF-8. Such bytes and control characters are spelt
 * out, since one of them would fail the whole scrape. */
static void add_escaped(struct buf *b, const char *text)
{
    for (size_t left = strnlen(text, LABEL_BYTES_MAX), n; left > 0; left -= n, text += n) {
        n = utf8_char_bytes(text, left);
        if (*text == '"' || *text == '\\' || *text == '\n') {
            buf_printf(b, "\\%c", *text == '\n' ? 'n' : *text);
        } else if (n && utf8_printable(text, n)) {
            buf_add(b, text, n);
        } else {
            buf_printf(b, "\\\\x%02x", (unsigned char)*text);
            n = 1;
        }
    }
}

void exposition_add(
    struct exposition *x, const struct metric *f, uint64_t value, const char *const *labels)
{
    struct buf *b = samples_of(x, f);
    bool any = false;
    buf_add_str(b, f->name);
    buf_add_str(b, suffix_of(f));
    for (const char *name = f->labels; *name; labels++) {
        size_t n = strcspn(name, " ");
        if (*labels) {
            buf_add_byte(b, any ? ',' : '{');
            buf_add(b, name, n);
            buf_add_str(b, "=\"");
            add_escaped(b, *labels);
            buf_add_byte(b, '"');
            any = true;
        }
        name += n + (name[n] == ' ');
    }
    buf_add_str(b, any ? "} " : " ");
    if (strstr(f->name, "_seconds"))
        buf_printf(b, "%" PRIu64 ".%03" PRIu64 "\n", value / 1000, value % 1000);
    else
        buf_printf(b, "%" PRIu64 "\n", value);
}

struct value *exposition_finish(struct exposition *x, bool openmetrics)
{
    struct value *parts = value_list();
    struct family *family;
    for (size_t i = 0; map_each(&x->families, &i, NULL, NULL, (void **)&family);) {
        const struct metric *f = family->metric;
        const char *suffix = openmetrics ? "" : suffix_of(f), *text = buf_cstr(&family->samples);
        value_add(parts, value_printf("# HELP %s%s %s\n# TYPE %s%s %s\n", f->name, suffix, f->help,
                             f->name, suffix, f->type));
        for (size_t left = family->samples.n, n; left > 0; left -= n, text += n) {
            const char *end = memrchr(text, '\n', left < VALUE_TEXT_MAX ? left : VALUE_TEXT_MAX);
            n = (size_t)(end - text) + 1;
            value_add(parts, value_text_n(text, n));
            yield();
        }
        buf_done(&family->samples);
    }
    map_done_with(&x->families, free);
    if (openmetrics)
        value_add(parts, value_text("# EOF\n"));
    return parts;
}
