/* saved.h: the descriptors that go with a saved state (service/handover.c). The state is a tree of
 * values, which refers to a descriptor by its position in this list. */
#ifndef KAR_VALE_SWITCH_SAVED_H
#define KAR_VALE_SWITCH_SAVED_H

#include "base/mem.h"
#include "schema/value.h"

struct saved_fds {
    int *v; /* -1: taken */
    size_t n, cap;
};

/* Sets the member `key`, unless fd is -1. The descriptor stays the caller's, and must stay open. */
static inline void saved_put_fd(struct saved_fds *fds, struct value *to, const char *key, int fd)
{
    if (fd < 0)
        return;
    value_set_int(to, key, (int64_t)fds->n);
    VEC_PUSH(fds, fd);
}

/* The descriptor is the caller's from now on; -1 if there is none, or it was taken before. */
static inline int saved_take_fd(struct saved_fds *fds, const struct value *from, const char *key)
{
    uint64_t i = (uint64_t)value_get_int(from, key, -1);
    if (i >= fds->n)
        return -1;
    int fd = fds->v[i];
    fds->v[i] = -1;
    return fd;
}

#endif
