/* driver.h: a guest's side of memif and of virtio-net over vhost-user, with its memory and its
 * messages open to a test that wants to spoil them. Aborts on what a switch must never do. */
#ifndef KAR_TESTS_DRIVER_H
#define KAR_TESTS_DRIVER_H

#include "vale/memif_wire.h"
#include "vale/switch/forward.h"
#include "vale/switch/port_type.h"
#include "vale/switch/virtq.h"

enum {
    RX = 0, /* the rings of queue q are 2q + RX and 2q + TX */
    TX = 1,
    RINGS = 4,
    SLOTS = 64,
    RING_BYTES = 2048,
    DRIVER_AREA = 1024, /* in those */
    DEVICE_AREA = 1280,
    BUFFER_BYTES = 2048,
    SHARED_BYTES = RINGS * (RING_BYTES + SLOTS * BUFFER_BYTES) + 16 * SLOTS, /* no whole pages */
    SEAM = RINGS * RING_BYTES + SLOTS * BUFFER_BYTES +
           32, /* of two regions: in TX's first buffer */
    GUEST_ADDRESS = 0x100000,
    USER_ADDRESS = 0x7000000,
    MESSAGES_MAX = 32,
    LOG_BYTES = (GUEST_ADDRESS + SHARED_BYTES) / VHOST_LOG_PAGE_BYTES / 8 + 1,
};

struct style {
    enum layout { MEMIF, SPLIT, PACKED } layout;
    unsigned piece; /* bytes of each descriptor sent; 0: a buffer's */
    unsigned
        rx_chain; /* descriptors of each buffer offered, which are not merged; 0: one, merged */
    bool indirect, offloads, two_queues, legacy;
};

struct message {
    union {
        struct memif_message memif;
        struct vhost_message vhost;
    };
    size_t bytes;
    struct fds fds;
};

struct driver {
    struct style is;
    uint8_t *memory;
    int memfd, socket, kicks[RINGS], calls[RINGS];
    struct {
        uint16_t offered, taken; /* descriptors */
        uint16_t used;           /* buffers */
        uint16_t chain[SLOTS];
    } rings[RINGS];
    struct message handshake[MESSAGES_MAX];
    size_t handshake_n;
    /* Of virtio only: */
    struct message migration[4 + RINGS]; /* the messages that turn the dirty page log on */
    size_t migration_n;
    int log_fd;
    uint8_t *log, *copy; /* the copy is of the memory at driver_log_sync */
    /* Where the switch's side is in this process, too: */
    const struct port_type *type;
    struct port *port;
    struct vale_counters counters;
};

void driver_init(struct driver *d, struct style is);
void driver_done(struct driver *d);
/* A new port in this process, in the place of the one before. */
void driver_open_port(struct driver *d, uint8_t number);
/* A vhost-user message whose payload of `bytes` begins with `number`. fd may be -1. */
struct message vhost_says(uint32_t request, uint32_t bytes, uint64_t number, int fd);
/* Both are false if the connection is over. */
bool driver_say(struct driver *d, const struct message *m);
bool driver_shake_hands(struct driver *d);
/* A port that has shaken hands, and runs in the switch. */
void driver_plug(struct driver *d, struct forwarder *f, uint8_t number);

/* Turns the dirty page log of running rings on or off, as QEMU does. false: as above. */
bool driver_log(struct driver *d, bool on);
/* As a pass of a migration: copies the memory and clears the log. */
void driver_log_sync(struct driver *d);
/* Whether every page that has changed since then is marked. */
bool driver_log_is_complete(const struct driver *d);

void *driver_ring(const struct driver *d, unsigned ring, unsigned area);
/* false: no room. offload may be NULL. */
bool driver_send(struct driver *d, unsigned queue, const uint8_t *frame, uint32_t bytes,
    const struct virtio_net_hdr *offload);
/* The bytes of the next frame; 0: none. ret holds FRAME_BYTES_MAX; ret_offload may be NULL. */
uint32_t driver_receive(
    struct driver *d, unsigned queue, uint8_t *ret, struct virtio_net_hdr *ret_offload);

/* A frame between 02:00:00:00:00:NN with a payload made of `seed`; to 0xff is broadcast. */
uint8_t *frame_fill(uint8_t *frame, uint32_t bytes, uint8_t from, uint8_t to, unsigned seed);

#endif
