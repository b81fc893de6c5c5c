/* guests.h: the verb `guests`, which finds the names of the host's VMs and containers. */
#ifndef KAR_HELPER_GUESTS_H
#define KAR_HELPER_GUESTS_H

#include "helper/request.h"

/* The result has three lists, in which `mtu` is optional:
 *   taps        [{link, name, mtu}]  the guest that has each TAP open
 *   namespaces  [{pid, name}]        a process of each other network namespace, and its container
 *   processes   [{pid, name, mtu}]   the guests that the request names by their process
 * Errors: ERR_DENIED (it may not look into other users' processes). */
int verb_guests(const struct request *q, struct value *result, struct err *e);

#endif
