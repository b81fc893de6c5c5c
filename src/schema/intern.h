/* intern.h: immutable, reference-counted copies of values that many objects share. */
#ifndef KAR_SCHEMA_INTERN_H
#define KAR_SCHEMA_INTERN_H

#include "schema/value.h"

/* Each returns a copy for intern_release. Equal arguments usually get the same copy, not always. */

/* Of a value that is neither a list nor a map, without its line. */
struct value *intern_scalar(const struct value *v);
char *intern_text(const char *s);              /* NULL for NULL */
char **intern_texts(char *const *v, size_t n); /* NULL for none */

void intern_release(void *copy); /* NULL is fine */

#endif
