/* frames.h: raw Ethernet frames that the agent sends and receives on the host's interfaces: ARP
 * probes (arp.h) and VLAN beacons (beacon.h). The agent polls; a frame does not wake it. */
#ifndef KAR_AGENT_FRAMES_H
#define KAR_AGENT_FRAMES_H

#include "base/addr.h"

enum {
    FRAME_BYTES = 60,          /* the Ethernet minimum; longer frames are truncated */
    FRAME_ADDRESSES_MAX = 256, /* watched for ARP packets that no probe asked for */
    FRAME_PARENTS_MAX = 64,    /* watched for beacons */
};

enum frame_class { FRAME_ARP, FRAME_BEACON };

struct frame {
    uint32_t link; /* interface index */
    uint16_t tag;  /* of a received beacon; 0: untagged */
    bool foreign;  /* received for another MAC address, or with a tag that has no interface here */
    uint8_t n;
    uint8_t b[FRAME_BYTES];
};

struct frame_wire {
    void *ctx;
    /* A frame that cannot be sent is lost. */
    void (*send)(void *ctx, const struct frame *f);
    /* From now on, receives the replies to probes, and ARP packets sent from these addresses. */
    void (*watch_arp)(void *ctx, const struct ip *v, size_t n);
    /* From now on, receives the beacons of all VLANs on these interfaces. false: not permitted. */
    bool (*watch_beacons)(void *ctx, const uint32_t *links, size_t n);
    /* false: none is waiting. */
    bool (*receive)(void *ctx, enum frame_class class, struct frame *ret);
};

#endif
