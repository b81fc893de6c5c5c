/* bindings_hosts.h: hosts with guests and a kernel around the protocol instances of a crowd.
 *
 * A host does what the agent does: it reports a frame only if its kernel did not have the address
 * as local, programs each changed winner, restores the kernel's entries at a start, and publishes
 * the version. The checks read the kernels, not the bindings. */
#ifndef KAR_SIM_BINDINGS_HOSTS_H
#define KAR_SIM_BINDINGS_HOSTS_H

#include "crowd.h"

enum { HOSTS = 5, NETS = 2, GUESTS_MAX = 2000, FLOATING = 3, NONE = -1 };
/* Guest g has MAC address g and IP address FLOATING + g. The first IP addresses pass from one
 * guest to another, as with VRRP. */
enum { IPS_MAX = FLOATING + GUESTS_MAX };

struct tables {
    int mac[GUESTS_MAX]; /* the host, or NONE */
    int ip[IPS_MAX];     /* the guest, or NONE */
};

struct host {
    struct crowd_node *node;
    unsigned view[NETS]; /* the overlay's hosts as this one knows them, a bit each */
    struct tables kernel[NETS];
    uint64_t published;
    time_ms publish_at;
};

struct hosts {
    struct crowd *crowd;
    struct host host[HOSTS];
    int guests;
    unsigned members[NETS];
    struct tables truth[NETS];
    char failure[200];
};

void hosts_open(struct hosts *s, uint64_t seed, int guests);
void hosts_run(struct hosts *s, time_ms ms);

/* Starts its agent, unless that runs or the host is removed. */
void host_start(struct hosts *s, int h);
/* Its agent, its guests and its kernel's entries end. */
void host_crash(struct hosts *s, int h);
void host_remove(struct hosts *s, int h);
/* It learns of the overlays' present members. */
void host_update(struct hosts *s, int h);
/* Whether a guest can be started there. */
bool host_is_in(const struct hosts *s, int h, int net);

/* To host h, or NONE. `unplugged`: its old port goes; otherwise that entry has to age. */
void guest_place(struct hosts *s, int net, int g, int h, bool unplugged);
/* An ARP request from each of its IP addresses. */
void guest_speaks(struct hosts *s, int net, int g);
/* Local entries of addresses that are no longer there expire. */
void hosts_age(struct hosts *s);
void hosts_thaw(struct hosts *s);

enum expectation {
    EXPECT_SAME,    /* all kernels with a running agent have the same entries */
    EXPECT_PRESENT, /* … the right one for each guest */
    EXPECT_EXACT,   /* … and no other */
};
/* false: `failure` says what differs. */
bool hosts_check(struct hosts *s, enum expectation level, const char *when);

#endif
