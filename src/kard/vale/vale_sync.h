/* vale_sync.h: reconciles the back ends of fast switches with the desired layout. Calls block. */
#ifndef KAR_KARD_VALE_VALE_SYNC_H
#define KAR_KARD_VALE_VALE_SYNC_H

#include "agent/guests/vale_driver.h"
#include "kard/vale/vale_meter.h"

struct vale_sync_options { /* the texts must outlive their user */
    const char *dir;       /* of kard-vale */
    const char *record;    /* the file that lists what kard has made */
    const char *boot;      /* differs after every start of the machine */
};

struct vale_sync;

struct vale_sync *vale_sync_new(const struct vale_sync_options *opt, struct vale_meter *meter);
/* The back ends stay as they are. */
void vale_sync_free(struct vale_sync *s);
/* Reads the recorded items and their cluster, if they are of this boot. ret is the caller's. */
void vale_sync_inherited(const struct vale_sync *s, struct vale_order *ret);
/* Takes the order's layout over. */
void vale_sync_order(struct vale_sync *s, struct vale_order *order);
/* Looks, removes, makes. true: something is new, and ret is the caller's. */
bool vale_sync_pass(struct vale_sync *s, time_ms now, struct vale_report *ret);
/* The next pass is due after so many ms, or when *ret_fd is readable. -1 for either: never. */
int vale_sync_wait(const struct vale_sync *s, int *ret_fd);

#endif
