/* arrival.h: finds the port that a domain had on another node, and decides how it follows. Pure. */
#ifndef KAR_LIBVIRT_ARRIVAL_H
#define KAR_LIBVIRT_ARRIVAL_H

#include "libvirt/record.h"

struct arrival {
    const struct value *port; /* NULL: there is none */
    unsigned namesakes;       /* ports of that name on other nodes */
    bool can_span;            /* it can be on several nodes */
};

/* `ports` are the objects of all nodes. Errors: ERR_FIELD_CONFLICT, if a migrating domain fits
 * several ports whose settings differ. */
int arrival_find(const struct record *r, const char *name, const char *node,
    const struct value *ports, struct arrival *ret, struct err *e);
/* The spec for a copy of the port, without what belongs to its node; the caller's. */
struct value *arrival_copy(const struct value *port, const struct value *wanted);

#endif
