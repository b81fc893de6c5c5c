/* counters.h: the counters of all ports, in a sealed memfd that kard-vale writes and kard maps
 * read-only: VALE_HOST_PORTS_MAX slots. Each kard-vale has its own memfd and slots. */
#ifndef KAR_VALE_COUNTERS_H
#define KAR_VALE_COUNTERS_H

#include <stdatomic.h>

#include "vale/config.h"

/* Directions are the switch's: rx is what the guest sent. The size is part of the protocol. */
struct vale_counters {
    _Alignas(128) _Atomic uint64_t rx_packets;
    _Atomic uint64_t rx_bytes;
    _Atomic uint64_t rx_dropped; /* malformed, or over the limit of flooded frames */
    _Atomic uint64_t tx_packets, tx_bytes;
    _Atomic uint64_t tx_dropped; /* the guest had no room */
    _Atomic uint64_t busy_ns;    /* the worker's time for what this port sent */
};

#define VALE_COUNTERS_BYTES (VALE_HOST_PORTS_MAX * sizeof(struct vale_counters))

/* A counter has one writer, so it needs no locked instruction. */
static inline void vale_count(_Atomic uint64_t *counter, uint64_t n)
{
    uint64_t was = atomic_load_explicit(counter, memory_order_relaxed);
    atomic_store_explicit(counter, was + n, memory_order_relaxed);
}

#endif
