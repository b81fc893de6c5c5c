/* report.h: what a NIC's driver and queues show on request, and the advice that follows. Pure. */
#ifndef KAR_NETCFG_DEVICE_REPORT_H
#define KAR_NETCFG_DEVICE_REPORT_H

#include "netcfg/device/settings.h"
#include "schema/object.h"

/* clang-format off */
#define DEVICE_FIGURES(X) \
    X(queue_limit)     /* txqueuelen, in packets */ \
    X(queued_packets)  /* in the root qdisc now */ \
    X(queued_bytes) \
    X(queue_drops)     /* by the root qdisc */ \
    X(inflight_bytes)  /* in the transmit rings now, where the driver has byte queue limits */ \
    X(rx_packets) \
    X(rx_missed)       /* dropped by the device because its ring or buffer was full */
/* clang-format on */

#define DEVICE_MEMBER(name) uint64_t name;
struct device_report {
    struct netstate state; /* only its settings, sorted; the receiver frees it */
    int numa_node;         /* -1: the host has no NUMA, or does not say */
    DEVICE_FIGURES(DEVICE_MEMBER)
};

/* The member `device` of a NIC in the API. */
struct value *device_to_value(const struct device_report *d, const struct netif *l);

struct device_use {
    const struct object *settings; /* may be NULL. What it sets is intended, and gets no advice */
    const char *node;
    bool physical;
    uint32_t speed_mbps;
    const char *overlay; /* the title of one whose underlay the device is; NULL: none */
    bool gre;            /* that overlay's tunnel is not UDP */
    /* The title of an overlay whose UDP packets the device receives unencrypted, by IP family. */
    const char *udp4_overlay, *udp6_overlay;
};
/* Appends a finding for each setting that is likely to cost throughput or packets. */
void device_advise(const struct device_report *d, const struct netif *l,
    const struct device_use *use, struct errs *ret);
/* Whether the device itself segments the packets of such a tunnel now. */
bool device_segments_tunnel(const struct device_report *d, const struct netif *l, bool gre);

#endif
