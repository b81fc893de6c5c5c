/* confirm.h: `karctl confirm`, and how other commands show a change with a confirmation time. */
#ifndef KAR_CLI_CONFIRM_H
#define KAR_CLI_CONFIRM_H

#include "cli/request.h"
#include "cli/views/view.h"

void build_confirm(const struct invocation *in, struct request *r);
void build_rollback(const struct invocation *in, struct request *r);
extern const struct view view_confirm;

/* "is put back in 47s unless it is confirmed", of the API's `confirm`; "" when that is absent. */
const char *confirm_phrase(const struct value *confirm, struct err_text *ret);
/* The same as a line, and while it waits, what to do. */
void confirm_print(struct screen *s, const struct value *confirm);
/* Every change that waits, of the answer of status. */
void confirms_print(struct screen *s, const struct value *status);
/* The `risks` of a plan. */
void risks_print(struct screen *s, const struct value *risks);
/* Its `unplugged`; and one entry as "deletes port db of the running guest db-1 on n1". */
void unplugged_print(struct screen *s, const struct value *guests);
const char *unplugged_phrase(const struct value *guest, struct err_text *ret);

#endif
