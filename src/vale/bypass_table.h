/* bypass_table.h: the memory that kard-vale shares with the BPF programs of one netdev port. They
 * forward known unicast between the netdev ports of a switch, its members, bypassing the worker.
 *
 * Every port has a copy of its own, so that kard keeps nothing between two attachments. */
#ifndef KAR_VALE_BYPASS_TABLE_H
#define KAR_VALE_BYPASS_TABLE_H

#include <stdint.h>

/* The descriptors of a netdev port. There is no table where BPF is not allowed. */
enum { NETDEV_FD_SOCKET, NETDEV_FD_TABLE };

enum {
    BYPASS_LAYOUT = 2, /* raise it if a member moves: kard-vale leaves other layouts empty */
    BYPASS_SET_BITS = 10,
    BYPASS_WAYS = 4,
    BYPASS_ENTRIES = BYPASS_WAYS << BYPASS_SET_BITS,
    BYPASS_MEMBERS = 256, /* numbered from 1 */
    BYPASS_CPUS = 1024,
    BYPASS_BYTES_BITS = 38,       /* 274 GB and 67 million frames between two readings */
    BYPASS_TAG_PROTOCOL = 0x05ff, /* of a frame that is to get `tag`; no EtherType, and no length */
};

#define BYPASS_DIRECT 0x80000000u /* in an ifindex: to the far end of that veth */

struct bypass_member {
    uint32_t ifindex;
    uint32_t mtu;
    uint64_t sent; /* to it, frames << BYPASS_BYTES_BITS | bytes: one atomic addition a frame */
};

struct bypass_table {
    uint32_t layout;
    uint32_t self;        /* this port's number */
    uint32_t pushes_tags; /* kard has attached the egress program; 0 from an older kard */
    uint32_t tag;         /* TPID << 16 | TCI for the frame that the worker sends now; 0: taken */
    _Alignas(64) uint64_t entries[BYPASS_ENTRIES]; /* bypass_entry, or 0 */
    uint8_t active[BYPASS_ENTRIES];                /* the entry's address has sent a frame */
    struct bypass_member members[BYPASS_MEMBERS];
    struct {
        _Alignas(64) uint32_t ifindex; /* where the frame on this CPU goes; 0: to the worker */
    } verdicts[BYPASS_CPUS];
};

/* `mac` is the address as a big-endian number. One word, so that no reader sees half of it. */
static inline uint64_t bypass_entry(uint64_t mac, uint8_t member)
{
    return mac << 8 | member;
}

/* The first of the BYPASS_WAYS entries that may hold the address (Fibonacci hashing). */
static inline uint64_t bypass_set(uint64_t mac)
{
    return (mac * 0x9e3779b97f4a7c15u >> (64 - BYPASS_SET_BITS)) * BYPASS_WAYS;
}

#endif
