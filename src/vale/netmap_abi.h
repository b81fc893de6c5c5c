/* netmap_abi.h: the part of netmap's control interface, API 14, that drives VALE: netmap(4).
 * Debian has no package with its header. */
#ifndef KAR_VALE_NETMAP_ABI_H
#define KAR_VALE_NETMAP_ABI_H

#include <stdint.h>
#include <sys/ioctl.h>

enum { NM_API = 14, NM_NAME = 64, NM_MODE_ALL_RINGS = 1, NM_POLLING_ONE_CPU = 1 };

enum nm_type {
    NM_PORT_INFO = 2,
    NM_ATTACH = 3,
    NM_DETACH = 4,
    NM_LIST = 5,
    NM_NEWIF = 8,
    NM_DELIF = 9, /* has no body */
    NM_POLLING_ON = 10,
    NM_POLLING_OFF = 11,
};

struct nm_header {
    uint16_t version, type;
    uint32_t reserved;
    char name[NM_NAME];
    uint64_t options, body; /* addresses */
};

union nm_body {
    uint32_t words[16];
    struct {
        uint32_t defaults[9], mode;
    } attach;
    struct {
        uint16_t bridge, pad;
        uint32_t port;
    } list;
    struct {
        uint64_t memory_bytes;
        uint32_t tx_slots, rx_slots;
        uint16_t tx_rings, rx_rings;
    } info;
    struct {
        uint32_t tx_slots, rx_slots;
    } newif;
    struct {
        uint32_t mode, first_cpu, cpus;
    } polling;
};

#define NM_CONTROL _IOWR('i', 151, struct nm_header)

#endif
