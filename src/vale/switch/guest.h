/* guest.h: the memory and the eventfds that a guest hands over, made safe to use.
 *
 * Guests back their memory with files on hugetlbfs, too, which cannot be sealed. So a guest can
 * shrink it under the worker: the region then reads as zeros, and its port is disabled. */
#ifndef KAR_VALE_SWITCH_GUEST_H
#define KAR_VALE_SWITCH_GUEST_H

#include "service/fds_unix.h"
#include "vale/switch/port.h"

enum { GUEST_REGIONS_MAX = 16 };                   /* of one port */
#define GUEST_REGION_BYTES_MAX (UINT64_C(1) << 42) /* 4 TiB */

struct region {
    uint8_t *base;
    uint64_t bytes; /* 0: not mapped */
};

/* Whether the file is a memfd, or on tmpfs or hugetlbfs. No other is mapped, since a page fault in
 * it could block the worker for as long as a disk or a file server takes. */
bool guest_file_is_memory(int fd);
/* Of the control thread. fd stays the caller's. false: the port has failed. */
bool region_map(struct port *p, int fd, uint64_t offset, uint64_t bytes, struct region *ret);
void region_unmap(struct region *r);

/* NULL unless all of it is inside. */
static inline void *region_at(const struct region *r, uint64_t offset, uint64_t bytes)
{
    return offset < r->bytes && bytes <= r->bytes - offset ? r->base + offset : NULL;
}

/* Puts the first of the descriptors in the place of *fd. false: the port has failed. */
bool guest_take_eventfd(struct port *p, struct fds *fds, int *fd);
/* Leaves -1, which all of these take for none. */
void guest_close_eventfd(int *fd);
/* Of the worker only. A guest can make the write block; worker_watch ends that, and the port. */
void guest_signal(struct port *p, int fd);

#endif
