/* value_yaml.h: parses the JSON-like subset of YAML 1.2 with libyaml, recording each value's line.
 *
 * The documents of a file become one list. JSON is YAML, so .json files are parsed here too, and
 * need no "---" between documents. Any Unicode encoding is accepted. Anchors (&name), aliases
 * (*name) and merge keys (<<) are resolved within the limits of alias.h; tags are rejected. A plain
 * scalar is null, a boolean or a number only if YAML 1.1 and 1.2 agree on that (true, 12); any
 * other is a string, which the field's type interprets. */
#ifndef KAR_SCHEMA_CODEC_VALUE_YAML_H
#define KAR_SCHEMA_CODEC_VALUE_YAML_H

#include "schema/value.h"

/* Outlives the documents: a copy of them, whose values know their lines. */
struct yaml_lines {
    struct value *docs;
};

/* ret_docs (a VALUE_LIST) and ret_lines are the caller's.
 * Errors: ERR_SYNTAX (what names line and column), ERR_LIMIT. */
int value_from_yaml(const char *text, size_t n, struct value **ret_docs,
    struct yaml_lines *ret_lines, struct err *e);
/* The line of the deepest value on the pointer's way; 0 when nothing fits. What a name repeats has
 * the line where it was written. */
unsigned yaml_line_of(const struct yaml_lines *l, const char *pointer);
void yaml_lines_done(struct yaml_lines *l);

/* Appends one document without the "---" line. */
void value_to_yaml(const struct value *v, struct buf *ret);

#endif
