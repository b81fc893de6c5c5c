/* forms.h: what a file says, to compare the ways in which it can be written. */
#ifndef KAR_TESTS_FORMS_H
#define KAR_TESTS_FORMS_H

#include <stdlib.h>
#include <string.h>

#include "schema/codec/value_yaml.h"
#include "schema/object.h"

struct reading {
    struct value *objects; /* a list; NULL: the file is refused */
    struct err err;        /* the first error; `what` or `line` has its place */
    unsigned line;
};

static inline void reading_done(struct reading *r)
{
    value_free(r->objects);
    *r = (struct reading){0};
}

static inline void reading_refused(struct reading *r, const struct err *e, unsigned line)
{
    if (r->err.code == ERR_OK) {
        r->err = *e;
        r->line = line;
    }
}

/* A file holds documents, or lists of them. */
static inline void reading_add(
    struct reading *r, const struct value *doc, const char *at, const struct yaml_lines *lines)
{
    struct errs errs = {0};
    struct object *o = NULL;
    for (size_t i = 0; doc->type == VALUE_LIST && i < doc->n; i++) {
        char *item = mem_printf("%s/%zu", at, i);
        reading_add(r, doc->v[i], item, lines);
        free(item);
    }
    if (doc->type == VALUE_LIST)
        return;
    if (object_from_document(doc, at, "n1", &o, &errs) == 0)
        value_add(r->objects, object_to_value(o));
    else
        reading_refused(r, &errs.v[0], yaml_line_of(lines, errs.v[0].at));
    object_free(o);
    errs_done(&errs);
}

static inline struct reading reading_of(const char *text, size_t n)
{
    struct reading r = {0};
    struct value *docs = NULL;
    struct yaml_lines lines = {0};
    struct err e = {0};
    if (value_from_yaml(text, n, &docs, &lines, &e) < 0) {
        unsigned line = 0;
        char rest;
        if (sscanf(e.what, "line %u, column %*u: %c", &line, &rest) == 2)
            reading_refused(&r, &e, line);
        else
            reading_refused(&r, &e, 0);
        return r;
    }
    r.objects = value_list();
    for (size_t i = 0; i < docs->n; i++) {
        char at[32];
        snprintf(at, sizeof(at), "/%zu", i);
        reading_add(&r, docs->v[i], at, &lines);
    }
    value_free(docs);
    yaml_lines_done(&lines);
    if (r.err.code != ERR_OK) {
        value_free(r.objects);
        r.objects = NULL;
    }
    return r;
}

/* Whether the refusal says what is wrong, where, why and what to do. */
static inline bool reading_is_told(const struct reading *r)
{
    return r->line > 0 && r->err.what[0] && r->err.why[0] && r->err.fix.text[0];
}

#endif
