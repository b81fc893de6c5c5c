/* document.h: a value read from a file, as a document of change.plan and change.apply. */
#ifndef KAR_SCHEMA_DOCUMENT_H
#define KAR_SCHEMA_DOCUMENT_H

#include "schema/value.h"

/* A copy with `op: put` unless it has an op, and without the members that `karctl show` adds
 * (id, status, ...), so that its output can be applied again. ret_doc is the caller's.
 * Errors: ERR_SYNTAX (the value is not a map). */
int document_from_file(const struct value *v, struct value **ret_doc, struct err *e);

#endif
