/* err_value.h: converts errors to and from values, for the API and for other agents. */
#ifndef KAR_SCHEMA_ERR_VALUE_H
#define KAR_SCHEMA_ERR_VALUE_H

#include "schema/value.h"

/* {code, what, why?, fix?, advice?, actions?, at?, detail?, node?, peer?, line?} */
struct value *err_to_value(const struct err *e);
/* The same without what a reader can derive from the actions, for a node's published status. */
struct value *err_to_short_value(const struct err *e);
struct value *errs_to_value(const struct errs *l);
/* Reads either form from hostile input. */
void err_from_value(const struct value *v, struct err *ret);
/* Either form as the full one. */
struct value *err_value_expand(const struct value *v);

#endif
