/* label_selector.h: label selectors, by which objects choose their nodes and lists are filtered.
 * Pure.
 *
 * A selector is a list of terms that must all hold, LABEL=VALUE or LABEL!=VALUE. A missing label
 * differs from every value. */
#ifndef KAR_SCHEMA_LABEL_SELECTOR_H
#define KAR_SCHEMA_LABEL_SELECTOR_H

#include "schema/value.h"

/* The normal form, sorted and without spaces or duplicates, is the caller's. `noun` is for the
 * message: "node selector". Errors: ERR_NAME_INVALID. */
int label_selector_parse(const char *text, const char *noun, char **ret_selector, struct err *e);
/* `selector` is in normal form; NULL matches everything. `labels` may be NULL. */
bool label_selector_match(const char *selector, const struct value *labels);

/* For qsort and bsearch on an array of texts. */
int texts_cmp(const void *a, const void *b);
/* Sorts, and frees the texts that come twice. Returns how many are left. */
size_t texts_unique(char **v, size_t n);

#endif
