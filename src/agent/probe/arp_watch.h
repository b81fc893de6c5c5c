/* arp_watch.h: IPv4 address conflict detection (RFC 5227), which the kernel does not do. It watches
 * the addresses that objects gave to this node, and probes others on request. */
#ifndef KAR_AGENT_PROBE_ARP_WATCH_H
#define KAR_AGENT_PROBE_ARP_WATCH_H

#include "agent/probe/frames.h"
#include "base/time.h"

struct agent;

enum {
    ARP_TICK_MS = 1000,
    ARP_EACH_MS = 3000,       /* between the probes of one address, … */
    ARP_EACH_MEMBER_MS = 200, /* … or this for each member, if that is longer */
    ARP_EACH_ADDRESS_MS =
        20, /* … or this for each member and address: all members get each probe */
    ARP_PROBES_PER_TICK = 5,  /* switches with ARP inspection shut a port down at 15 a second */
    ARP_QUERY_PROBES_MAX = 8, /* for the same reason */
    ARP_QUERY_MS = 50,        /* delays a change; a slower host is found after it */
};

/* Addresses that are not set yet. The caller owns it until `done` or arp_query_forget. */
struct arp_query {
    struct arp_probe probes[ARP_QUERY_PROBES_MAX];
    struct mac holders[ARP_QUERY_PROBES_MAX]; /* the result; zero: no other host answered */
    size_t n;
    time_ms wait_ms;                   /* for the answers; 0: ARP_QUERY_MS */
    void (*done)(struct arp_query *q); /* called once, later */
    time_ms until;
    struct arp_query *next;
};
void arp_query_start(struct agent *a, struct arp_query *q);
void arp_query_forget(struct agent *a, struct arp_query *q);

#endif
