/* memif_wire.h: version 2.0 of memif, the shared-memory interface of VPP and DPDK.
 *
 * The client owns the memory. In both directions it hands slots over by moving `head`, and the
 * server hands them back by moving `tail`: full ones to be sent, or empty ones to be filled. */
#ifndef KAR_VALE_MEMIF_WIRE_H
#define KAR_VALE_MEMIF_WIRE_H

#include <stdint.h>

enum {
    MEMIF_VERSION = 0x200,
    MEMIF_COOKIE = 0x3e31f20,
    MEMIF_ETHERNET = 0,   /* mode */
    MEMIF_TO_SERVER = 1,  /* flag of ADD_RING */
    MEMIF_NO_SIGNALS = 1, /* flag of a ring, set by who reads frames from it */
    MEMIF_MORE = 1,       /* flag of a slot: the frame goes on in the next */
};

enum memif_type {
    MEMIF_ACK = 1,
    MEMIF_HELLO,
    MEMIF_INIT,
    MEMIF_ADD_REGION,
    MEMIF_ADD_RING,
    MEMIF_CONNECT,
    MEMIF_CONNECTED,
    MEMIF_DISCONNECT,
};

#pragma pack(push, 1)
struct memif_message {
    uint16_t type;
    union {
        uint8_t room[126];
        struct {
            char name[32];
            uint16_t version_min, version_max;
            uint16_t last_region, last_ring_to_client, last_ring_to_server;
            uint8_t log2_slots_max;
        } hello;
        struct {
            uint16_t version;
            uint32_t id;
            uint8_t mode, secret[24];
            char name[32];
        } init;
        struct {
            uint16_t index;
            uint64_t bytes;
        } region;
        struct {
            uint16_t flags, index, region;
            uint32_t offset;
            uint8_t log2_slots;
            uint16_t private_bytes;
        } ring;
        char interface[32]; /* CONNECT, CONNECTED */
        struct {
            uint32_t code;
            char reason[96];
        } disconnect;
    };
};
#pragma pack(pop)

struct memif_slot {
    uint16_t flags, region;
    uint32_t bytes, offset, metadata;
};

struct memif_ring {
    uint32_t cookie;
    uint16_t flags, head;
    _Alignas(64) uint16_t tail;
    _Alignas(64) struct memif_slot slots[];
};

#endif
