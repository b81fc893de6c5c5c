/* causes.h: root causes, as `status` and `why` show them. */
#ifndef KAR_CLI_VIEWS_CAUSES_H
#define KAR_CLI_VIEWS_CAUSES_H

#include "cli/screen.h"
#include "schema/value.h"

/* One line with the object, its nodes, state and reason, then why and fix at this indent. */
void cause_print(struct screen *s, const struct value *cause, unsigned indent);
/* Each of the `causes` of a status, with its victims beneath it. */
void causes_print(struct screen *s, const struct value *status);

#endif
