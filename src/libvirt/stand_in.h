/* stand_in.h: ports that the hook makes itself, so that a guest starts while the agent cannot act.
 *
 * A socket is set in kard-vale, as the agent would set it. A TAP gets an alias by which the agent
 * accepts it for the port. Either keeps its guest when the agent takes over. */
#ifndef KAR_LIBVIRT_STAND_IN_H
#define KAR_LIBVIRT_STAND_IN_H

#include "libvirt/objects.h"

/* Makes what is missing of the record's ports, and saves the record before each.
 * Errors: ERR_IN_USE, ERR_KERNEL, ERR_UNREACHABLE, those of kard-vale. */
int stand_ins_make(struct record *r, enum phase phase, struct err *e);
/* Removes those that the record no longer needs and no guest uses. Errors: the same. */
int stand_ins_remove(struct record *r, struct err *e);

#endif
