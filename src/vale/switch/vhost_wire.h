/* vhost_wire.h: the messages of vhost-user (docs/interop/vhost-user.rst of QEMU) that we answer. */
#ifndef KAR_VALE_SWITCH_VHOST_WIRE_H
#define KAR_VALE_SWITCH_VHOST_WIRE_H

#include <stdint.h>

enum vhost_request {
    VHOST_GET_FEATURES = 1,
    VHOST_SET_FEATURES = 2,
    VHOST_SET_OWNER = 3,
    VHOST_RESET_OWNER = 4,
    VHOST_SET_MEM_TABLE = 5,
    VHOST_SET_LOG_BASE = 6,
    VHOST_SET_LOG_FD = 7,
    VHOST_SET_VRING_NUM = 8,
    VHOST_SET_VRING_ADDR = 9,
    VHOST_SET_VRING_BASE = 10,
    VHOST_GET_VRING_BASE = 11,
    VHOST_SET_VRING_KICK = 12,
    VHOST_SET_VRING_CALL = 13,
    VHOST_SET_VRING_ERR = 14,
    VHOST_GET_PROTOCOL_FEATURES = 15,
    VHOST_SET_PROTOCOL_FEATURES = 16,
    VHOST_GET_QUEUE_NUM = 17,
    VHOST_SET_VRING_ENABLE = 18,
    VHOST_SEND_RARP = 19,
    VHOST_REQUESTS
};

enum {
    VHOST_VERSION = 1, /* flags */
    VHOST_VERSION_MASK = 3,
    VHOST_REPLY = 4,
    VHOST_NEED_REPLY = 8,
    VHOST_F_LOG_ALL = 26, /* numbers of bits */
    VHOST_F_PROTOCOL_FEATURES = 30,
    VHOST_PROTOCOL_F_MQ = 0,
    VHOST_PROTOCOL_F_LOG_SHMFD = 1,
    VHOST_PROTOCOL_F_RARP = 2,
    VHOST_PROTOCOL_F_REPLY_ACK = 3,
    VHOST_RING_LOG = 1, /* in the value of SET_VRING_ADDR: log writes to the device area */
    VHOST_LOG_PAGE_BYTES = 4096,
    VHOST_NO_FD = 0x100, /* beside the ring's index in KICK, CALL and ERR */
    VHOST_REGIONS_MAX = 8,
    VHOST_HEADER_BYTES = 12,
};

#define VHOST_BIT(number) (UINT64_C(1) << (number))

#pragma pack(push, 4)
struct vhost_region {
    uint64_t guest_address, bytes, user_address, file_offset;
};

struct vhost_message {
    uint32_t request, flags, bytes;
    union {
        uint64_t number;
        struct {
            uint32_t index, value;
            uint64_t descriptors, device_area, driver_area, log; /* SET_VRING_ADDR only */
        } ring;
        struct {
            uint32_t n, padding;
            struct vhost_region v[VHOST_REGIONS_MAX];
        } regions;
        struct {
            uint64_t bytes, file_offset;
        } log;
        uint8_t mac[6];
    };
};
#pragma pack(pop)

#endif
