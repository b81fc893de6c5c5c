/* memif.h: a memif port, between its handshake (memif.c) and its rings (memif_ring.c). */
#ifndef KAR_VALE_SWITCH_MEMIF_H
#define KAR_VALE_SWITCH_MEMIF_H

#include "vale/memif_wire.h"
#include "vale/switch/guest.h"

struct memif_queue {
    struct memif_ring *ring;
    uint16_t mask;
    uint16_t tail;    /* ours: the ring's is never read back */
    uint16_t head;    /* as last read */
    uint16_t flushed; /* the tail that the guest knows */
    int eventfd;
};

struct memif_queues {
    unsigned n;
    struct memif_queue v[PORT_QUEUES_MAX];
};

struct memif {
    struct port port;
    struct region regions[GUEST_REGIONS_MAX];
    struct memif_queues from_guest, to_guest;
    unsigned turn; /* the queue that frames were last taken from */
    bool busy;     /* it moved a frame in its last turn, or since */
    enum { MEMIF_GREETED, MEMIF_INTRODUCED, MEMIF_READY } phase;
    uint8_t log2_slots_max;
    bool is_vpp;
    const char *farewell; /* why the connection ends although the guest is not to blame; or NULL */
    int socket;
    int region_fds[GUEST_REGIONS_MAX]; /* of those that are mapped, for the next process */
    char name[VALE_NAME];
};

extern const struct port_ops memif_ops;

#endif
