/* write_yaml.c: values as YAML, over libyaml, in the form that people would write. */
#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <yaml.h>

#include "base/utf8.h"
#include "schema/codec/value_yaml.h"

/* Whether a text may stand without quotes for every reader of YAML 1.1 and 1.2, in a list on one
 * line too: 1.1 knows more booleans, dates, and numbers such as 52:54:00:12:34:56. */
static bool yaml_is_plain(const char *s)
{
    static const char *const words[] = {
        "null", "true", "false", "yes", "no", "on", "off", "y", "n", NULL};
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                "0123456789._/@+-= ";
    size_t n = strlen(s);
    for (const char *const *w = words; *w; w++)
        if (strcasecmp(s, *w) == 0)
            return false;
    if (n == 0 || strspn(s, plain) != n || s[n - 1] == ' ' || strstr(s, "  "))
        return false;
    if (strchr(letters, s[0]))
        return true;
    /* 10.0.0.1/24 and 10.0.0.1 are numbers to nobody. */
    const char *dot = strchr(s, '.');
    return s[0] >= '0' && s[0] <= '9' && dot && strchr(dot + 1, '.') && !strchr(s, ' ');
}

/* libyaml takes UTF-8 only; names from the kernel may be any bytes. */
static void yaml_add_clean(struct buf *ret, const char *s, size_t n)
{
    for (size_t i = 0; i < n;) {
        size_t bytes = utf8_char_bytes(s + i, n - i);
        buf_add(ret, bytes ? s + i : "\xef\xbf\xbd", bytes ? bytes : 3);
        i += bytes ? bytes : 1;
    }
}

static void yaml_write_text(yaml_emitter_t *em, const char *s, size_t n)
{
    struct buf clean = BUF_INIT;
    yaml_event_t ev;
    yaml_add_clean(&clean, s, n);
    const char *text = buf_cstr(&clean);
    int ok = yaml_scalar_event_initialize(&ev, NULL, NULL, (const yaml_char_t *)text, (int)clean.n,
        1, 1, yaml_is_plain(text) ? YAML_PLAIN_SCALAR_STYLE : YAML_DOUBLE_QUOTED_SCALAR_STYLE);
    ok = ok && yaml_emitter_emit(em, &ev);
    assert(ok);
    buf_done(&clean);
}

static void yaml_write_plain(yaml_emitter_t *em, const char *s)
{
    yaml_event_t ev;
    int ok = yaml_scalar_event_initialize(&ev, NULL, NULL, (const yaml_char_t *)s, (int)strlen(s),
                 1, 0, YAML_PLAIN_SCALAR_STYLE) &&
             yaml_emitter_emit(em, &ev);
    assert(ok);
}

/* A short list of scalars stands on one line, as people write it. */
static bool yaml_is_flow(const struct value *v)
{
    enum { FLOW_MAX = 16 };
    for (size_t i = 0; i < v->n; i++)
        if (v->v[i]->type == VALUE_LIST || v->v[i]->type == VALUE_MAP)
            return false;
    return v->n <= FLOW_MAX;
}

static void yaml_write(yaml_emitter_t *em, const struct value *v)
{
    yaml_event_t ev;
    char number[24];
    int ok = 1;
    switch (v->type) {
    case VALUE_NULL:
        yaml_write_plain(em, "null");
        return;
    case VALUE_BOOL:
        yaml_write_plain(em, v->b ? "true" : "false");
        return;
    case VALUE_INT:
        snprintf(number, sizeof(number), "%lld", (long long)v->i);
        yaml_write_plain(em, number);
        return;
    case VALUE_TEXT:
        yaml_write_text(em, v->s, v->s_n);
        return;
    case VALUE_LIST:
        ok = yaml_sequence_start_event_initialize(&ev, NULL, NULL, 1,
                 yaml_is_flow(v) ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE) &&
             yaml_emitter_emit(em, &ev);
        for (size_t i = 0; i < v->n; i++)
            yaml_write(em, v->v[i]);
        ok = ok && yaml_sequence_end_event_initialize(&ev) && yaml_emitter_emit(em, &ev);
        break;
    case VALUE_MAP:
        ok = yaml_mapping_start_event_initialize(&ev, NULL, NULL, 1, YAML_BLOCK_MAPPING_STYLE) &&
             yaml_emitter_emit(em, &ev);
        for (size_t i = 0; i < v->n; i++) {
            yaml_write_text(em, v->keys[i], strlen(v->keys[i]));
            yaml_write(em, v->v[i]);
        }
        ok = ok && yaml_mapping_end_event_initialize(&ev) && yaml_emitter_emit(em, &ev);
        break;
    }
    assert(ok);
}

static int yaml_write_bytes(void *ctx, unsigned char *p, size_t n)
{
    buf_add(ctx, p, n);
    return 1;
}

void value_to_yaml(const struct value *v, struct buf *ret)
{
    yaml_emitter_t em;
    yaml_event_t ev;
    int ok = yaml_emitter_initialize(&em);
    assert(ok);
    yaml_emitter_set_output(&em, yaml_write_bytes, ret);
    yaml_emitter_set_unicode(&em, 1);
    yaml_emitter_set_width(&em, -1); /* never fold a text */
    ok = yaml_stream_start_event_initialize(&ev, YAML_UTF8_ENCODING) && yaml_emitter_emit(&em, &ev);
    ok = ok && yaml_document_start_event_initialize(&ev, NULL, NULL, NULL, 1) &&
         yaml_emitter_emit(&em, &ev);
    assert(ok);
    yaml_write(&em, v);
    ok = yaml_document_end_event_initialize(&ev, 1) && yaml_emitter_emit(&em, &ev);
    ok = ok && yaml_stream_end_event_initialize(&ev) && yaml_emitter_emit(&em, &ev);
    assert(ok);
    yaml_emitter_delete(&em);
}
