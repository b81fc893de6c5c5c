/* bootwait.h: the interfaces that another network manager configures at boot, and when that
 * manager has finished with each (docs/tasks/boot.md). Pure.
 *
 * These are the uplinks and bond members that have had an address, and the adopted interfaces. kar
 * records the configuration of each, and after a reboot waits until the kernel shows it again. */
#ifndef KAR_NETCFG_BOOTWAIT_H
#define KAR_NETCFG_BOOTWAIT_H

#include "base/time.h"
#include "netcfg/host/hostrows.h"

enum {
    BOOTWAIT_MAX = 4096,       /* interfaces; further ones are restored without waiting */
    BOOTWAIT_SETTLE_MS = 1000, /* without a change, when all that was recorded is there */
    BOOTWAIT_LINGER_MS = 5000, /* the same when only addresses and default routes are */
    BOOTWAIT_RECHECK_MS = 250, /* while the manager reports that it has not finished */
    BOOTWAIT_MANAGER_BYTES = 32,
};

/* A summary of what other programs configured on an interface. Arrays are IPv4, IPv6. */
struct bootwait_config {
    uint32_t addresses[2], routes;
    bool gateway[2];
    bool dynamic[2]; /* an address from DHCP; from a router advertisement */
    bool up, has_port;
};

struct bootwait {
    char name[IFNAME_BYTES];
    char manager[BOOTWAIT_MANAGER_BYTES]; /* as its files tell; "": unknown */
    bool adopted;
    bool abandoned; /* adopted, and kar had to create it although no manager was known */
    bool waiting;
    bool fallback[2]; /* the wait ended without the dynamic address: kar obtains one itself */
    struct bootwait_config expected;
    /* not stored */
    struct bootwait_config seen, own; /* with the rows that moved away, and without */
    bool exists;
    bool late; /* the manager configures it after it was attached: nothing moves from it yet */
    char carrier[IFNAME_BYTES]; /* the switch or bond of kar's that it is in, else its own name */
    time_ms changed, recheck, until;
};

struct bootwaits {
    struct bootwait *v;
    size_t n, cap;
};

void bootwaits_done(struct bootwaits *l);
struct bootwait *bootwaits_find(const struct bootwaits *l, const char *name); /* l may be NULL */
bool bootwaits_is_late(const struct bootwaits *l, const char *name);
/* Whether kar runs a DHCP client on this switch or bond in place of the manager's. */
bool bootwaits_need_lease(const struct bootwaits *l, const char *link);

void bootwait_begin(struct bootwait *w, time_ms now, time_ms limit);
/* No manager configures the interface in this boot. */
void bootwait_reset(struct bootwait *w);
/* Takes note of the kernel's state, and of the rows that moved away from the interface. Returns
 * whether an adopted interface was just deleted, set down or left without an address. */
bool bootwait_observe(
    struct bootwait *w, const struct netstate *actual, const struct hostrows *moved, time_ms now);
/* When the wait ends unless the interface changes; TIME_NEVER: neither waiting nor late. */
time_ms bootwait_deadline(const struct bootwait *w);
/* The deadline has come, but the manager reports that it has not finished. false: the wait ends
 * anyway, as the manager may be waiting for something that the host has never had. */
bool bootwait_postpone(struct bootwait *w, time_ms now);
/* What the manager has not provided yet, such as "an IPv4 address"; NULL: nothing essential. */
const char *bootwait_missing(const struct bootwait *w);
/* `manager`: the one whose files name the interface now, "" for none. */
void bootwait_end(struct bootwait *w, const char *manager);

struct value *bootwaits_to_value(const struct bootwaits *l);
/* Skips entries that it cannot read. */
void bootwaits_from_value(const struct value *v, struct bootwaits *ret);

#endif
