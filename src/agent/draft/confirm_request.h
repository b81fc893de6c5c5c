/* confirm_request.h: the parts of a rollback timer that a draft needs (docs/adr/0026). */
#ifndef KAR_AGENT_DRAFT_CONFIRM_REQUEST_H
#define KAR_AGENT_DRAFT_CONFIRM_REQUEST_H

#include "agent/draft/draft.h"

/* The member `confirm` for a validated draft, the caller's. Affected nodes that are too old to roll
 * it back are added to `ret_old`. */
struct value *confirm_request(
    const struct agent *a, const struct draft *d, int64_t for_s, struct errs *ret_old);
/* Its member `vnis`, for the change's operations of this type; the caller's. */
struct value *confirm_vnis(const struct agent *a, const struct change *c, enum op_type type);
/* Actions that confirm a waiting change, or roll it back (schema/action.h). */
struct value *confirm_offer_keep(const change_id *id);
struct value *confirm_offer_back(const change_id *id);

#endif
