/* objects.h: makes this node's port objects match a domain's record, through the agent's API.
 *
 * The hook creates local objects, which need no quorum, and labels them with the source
 * "libvirt:UUID". It replaces and deletes no others. A port that the guest has on another
 * node follows it: the hook adds this node to that port, or copies it. */
#ifndef KAR_LIBVIRT_OBJECTS_H
#define KAR_LIBVIRT_OBJECTS_H

#include "libvirt/record.h"

enum phase {
    PHASE_PREPARE, /* libvirt has opened nothing yet */
    PHASE_START,   /* QEMU is about to run, and its user is known */
    PHASE_LATER,   /* it runs, or has stopped */
};

/* Takes at most OBJECTS_WAIT_MS. Updates the record in memory. */
enum { OBJECTS_WAIT_MS = 10000 };
int objects_sync(struct record *r, enum phase phase, struct err *e);

/* Whether an error of objects_sync says that the domain asks for something wrong, rather than that
 * the agent cannot act now. */
bool objects_error_is_refusal(const struct err *e);

#endif
