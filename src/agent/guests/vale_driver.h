/* vale_driver.h: the agent's interface to the back ends of fast switches. No call blocks the
 * event loop; kard/vale/vale_thread.c does the work. */
#ifndef KAR_AGENT_GUESTS_VALE_DRIVER_H
#define KAR_AGENT_GUESTS_VALE_DRIVER_H

#include "vale/layout.h"

struct vale_order {
    uint64_t number;
    cluster_id cluster; /* what was made for another one is left alone */
    bool look_only;     /* nothing is made or removed */
    struct vale_layout layout;
};

struct vale_report {
    uint64_t number;             /* of the order */
    struct vale_layout layout;   /* the order's, with outcomes */
    struct vale_layout leftover; /* no longer wanted, and not removed yet; with `state` */
};

struct vale_driver {
    void *ctx;
    const char *dir; /* of kard-vale */
    /* Copies the order. The back ends are kept as it says until the next one. */
    void (*order)(void *ctx, const struct vale_order *order);
    /* true: there is a new report, whose layouts are the caller's. */
    bool (*report)(void *ctx, struct vale_report *ret);
    /* Whether this host can have the switch. Errors: ERR_KERNEL_LACKS, ERR_FIELD_RANGE. */
    int (*check)(void *ctx, const struct vale_item *sw, struct err *e);
    /* Sets `stats` and `rates` (a second) in the map `to`, if the port has counters. */
    void (*traffic)(void *ctx, const char *port, struct value *to);
    /* Appends at most `max` of an embedded switch's {mac, port, age_s} to the list `to`, and
     * returns how many the switch has. Errors: ERR_UNREACHABLE, ERR_TIMEOUT, ERR_NOT_FOUND. */
    int (*macs)(void *ctx, const char *vale, size_t max, struct value *to, struct err *e);
    /* The items that an earlier kard created since the host booted, and their cluster; or NULL.
     * Unlike a report, this is available before the first order. It never changes. */
    const struct vale_order *inherited;
};

#endif
