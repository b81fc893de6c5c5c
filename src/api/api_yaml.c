/* api_yaml.c: a YAML text as the documents that `karctl apply -f` would send, with their lines.
 *
 * For clients that have no YAML reader of their own. Knows nothing of the cluster: whether the
 * documents are valid is for change.plan to say. */
#include <stdio.h>

#include "api/methods.h"
#include "api/project_methods.h"
#include "schema/codec/value_yaml.h"
#include "schema/document.h"

enum {
    YAML_PARTS_MAX = 1024,
    YAML_BYTES_MAX = 1 << 20, /* about 10,000 objects; the parser does not yield */
    LINES_DEPTH = 4,          /* down to spec/endpoints/0/vlan */
};

static const struct method_param parse_params[] = {
    {"text", VALUE_LIST, true, 0, YAML_PARTS_MAX,
        "the YAML, in parts of at most 64 KiB each and 1 MiB in total"},
    PARAM_PROJECT,
    {NULL},
};

static int parts_join(const struct value *parts, struct buf *ret, struct err *e)
{
    for (size_t i = 0; i < parts->n; i++) {
        const struct value *part = parts->v[i];
        if (!value_is(part, VALUE_TEXT))
            return err_set(e, ERR_FIELD_TYPE, what("yaml.parse: part %zu is not a string", i),
                "the parts are joined and read as one file", fix("send a list of strings"));
        if (ret->n + part->s_n > YAML_BYTES_MAX)
            return err_set(e, ERR_LIMIT, "the YAML is too long",
                why("the agent parses at most %d MiB of YAML", YAML_BYTES_MAX >> 20),
                fix("split the YAML into several changes"));
        buf_add(ret, part->s, part->s_n);
    }
    return 0;
}

/* {line, members: {key or index: the same}} */
static struct value *lines_of(const struct value *v, unsigned depth)
{
    struct value *lines = value_map();
    value_set_int(lines, "line", v->line);
    if (depth == 0 || (v->type != VALUE_MAP && v->type != VALUE_LIST))
        return lines;
    struct value *members = value_set(lines, "members", value_map());
    for (size_t i = 0; i < v->n; i++) {
        char index[24];
        snprintf(index, sizeof(index), "%zu", i);
        value_append(
            members, v->type == VALUE_MAP ? v->keys[i] : index, lines_of(v->v[i], depth - 1));
    }
    return lines;
}

static int document_add(const struct value *v, struct value *result, struct err *e)
{
    struct value *doc;
    int r = document_from_file(v, &doc, e);
    if (r < 0) {
        err_prefix(e, "line %u", v->line);
        return r;
    }
    value_add(value_get(result, "docs"), doc);
    value_add(value_get(result, "lines"), lines_of(v, LINES_DEPTH));
    return 0;
}

/* A file holds documents, or lists of them. */
static int documents_add(const struct value *file, struct value *result, struct err *e)
{
    int r = 0;
    for (size_t i = 0; r == 0 && i < file->n; i++) {
        const struct value *v = file->v[i];
        if (v->type != VALUE_LIST)
            r = document_add(v, result, e);
        for (size_t k = 0; r == 0 && v->type == VALUE_LIST && k < v->n; k++)
            r = document_add(v->v[k], result, e);
    }
    return r;
}

static void run_parse(struct api_call *call, struct value *params)
{
    struct buf text = BUF_INIT;
    struct yaml_lines lines = {0};
    struct value *file = NULL, *result = value_map();
    struct err e = {0};
    value_set(result, "docs", value_list());
    value_set(result, "lines", value_list());
    int r = parts_join(value_get(params, "text"), &text, &e);
    if (r == 0)
        r = value_from_yaml(buf_cstr(&text), text.n, &file, &lines, &e);
    if (r == 0)
        r = documents_add(file, result, &e);
    value_free(file);
    yaml_lines_done(&lines);
    buf_done(&text);
    if (r == 0) {
        api_reply(call, result);
        return;
    }
    value_free(result);
    api_fail(call, &e);
}

const struct method method_yaml_parse = {
    .name = "yaml.parse",
    .help = "parse YAML into documents, with the line number of each value",
    .params = parse_params,
    .run = run_parse,
};
