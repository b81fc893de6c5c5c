/* quantity.h: a number with a unit, such as 2.5gbit or 5m, in the unit of its field. Pure.
 *
 * Nothing is rounded, and a suffix that means different things to different programs is refused. */
#ifndef KAR_SCHEMA_QUANTITY_H
#define KAR_SCHEMA_QUANTITY_H

#include "schema/schema.h"

/* false: the text is no such quantity. *ret_reason then says why, if more is known than that; it
 * is NULL otherwise. */
bool quantity_parse(
    const struct field *f, const char *text, int64_t *ret_number, const char **ret_reason);
/* "100mbit or 2.5G". NULL: the field takes no unit but its own. */
const char *quantity_examples(const struct field *f);

#endif
