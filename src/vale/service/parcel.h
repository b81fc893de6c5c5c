/* parcel.h: bytes and any number of descriptors behind a single descriptor.
 *
 * A parcel is a socket in whose queue they wait, so it needs no process, can be read only once, and
 * closes them all when it is closed unread. Errors are -errno. */
#ifndef KAR_VALE_SERVICE_PARCEL_H
#define KAR_VALE_SERVICE_PARCEL_H

#include "vale/switch/saved.h"

enum {
    PARCEL_BYTES_MAX = 256 << 20, /* above 4,096 ports with 16 queue pairs, and all MAC tables */
    PARCEL_FDS_MAX = 1 << 18,     /* LimitNOFILE; the socket's send buffer may allow fewer */
};

struct parcel {
    struct buf bytes;
    struct saved_fds fds;
};

/* Returns the parcel's descriptor. Those of `p` stay open. */
int parcel_pack(const struct parcel *p);
/* Closes fd. After an error `ret` has what was read. */
int parcel_unpack(int fd, struct parcel *ret);
/* Closes the descriptors of an unpacked parcel that nobody took. */
void parcel_close(struct parcel *p);
void parcel_done(struct parcel *p);

#endif
