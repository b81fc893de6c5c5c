/* exposition.c: see monitor/exposition.h. */
#include "agent/monitor/exposition.h"

#include <inttypes.h>
#include <string.h>

#include "base/utf8.h"
#include "base/yield.h"

enum { LABEL_BYTES_MAX = 255 }; /* so that a line always fits into a part */

#define METRIC_ROW(name, type, labels, help) {"kar_" #name, #type, labels, help},
static const struct family {
    const char *name, *type, *labels, *help;
} families[METRIC_COUNT] = {METRICS(METRIC_ROW)};

static const char *suffix_of(const struct family *f)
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

void exposition_add(struct exposition *x, enum metric m, uint64_t value, const char *const *labels)
{
    const struct family *f = &families[m];
    struct buf *b = &x->samples[m];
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
    for (enum metric m = 0; m < METRIC_COUNT; m++) {
        const struct family *f = &families[m];
        const char *suffix = openmetrics ? "" : suffix_of(f), *text = buf_cstr(&x->samples[m]);
        value_add(parts, value_printf("# HELP %s%s %s\n# TYPE %s%s %s\n", f->name, suffix, f->help,
                             f->name, suffix, f->type));
        for (size_t left = x->samples[m].n, n; left > 0; left -= n, text += n) {
            const char *end = memrchr(text, '\n', left < VALUE_TEXT_MAX ? left : VALUE_TEXT_MAX);
            n = (size_t)(end - text) + 1;
            value_add(parts, value_text_n(text, n));
            yield();
        }
        buf_done(&x->samples[m]);
    }
    if (openmetrics)
        value_add(parts, value_text("# EOF\n"));
    return parts;
}
