/* vale_backend.h: kard-vale and netmap behind one interface, for vale_sync.c. Calls block. */
#ifndef KAR_KARD_VALE_VALE_BACKEND_H
#define KAR_KARD_VALE_VALE_BACKEND_H

#include "kard/vale/vale_meter.h"

struct vale_backend {
    const struct vale_backend_ops *ops;
    const char *dir;
    struct vale_meter *meter;
    int fd;                     /* -1: the back end is not there, … */
    struct err absent;          /* … and why */
    struct vale_layout present; /* as of the last look */
};

struct vale_backend_ops {
    /* Connects if need be, and renews `present`. */
    void (*look)(struct vale_backend *b);
    /* Whether the item is present as it is wanted. thorough: the kernel is asked, too. */
    bool (*has)(const struct vale_backend *b, const struct vale_item *x, bool thorough);
    int (*make)(struct vale_backend *b, struct vale_item *x, struct err *e);
    /* Succeeds if it is gone. Spares what `wanted` needs under another name. */
    int (*remove)(struct vale_backend *b, const struct vale_item *x,
        const struct vale_layout *wanted, struct err *e);
};

extern const struct vale_backend_ops vale_embedded, vale_netmap;

/* Detaches the interfaces that are being deleted. netmap holds on to them, and whoever deletes one,
 * kard included, waits in the kernel until then. */
void vale_netmap_release(const struct vale_layout *recorded);

/* As `macs` of agent/guests/vale_driver.h: on a connection of its own, while the event loop turns.
 */
int vale_embedded_macs(
    const char *dir, const char *vale, size_t max, struct value *to, struct err *e);

#endif
