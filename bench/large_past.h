/* large_past.h: the history of a large cluster, written into the store of its founder. */
#ifndef KAR_BENCH_LARGE_PAST_H
#define KAR_BENCH_LARGE_PAST_H

#include <stddef.h>

#include "base/id.h"

enum { PAST_HOSTS = 100, PAST_OBJECTS = 100000 };
#define PAST_LAST_PORT "host99/tap99999i0"

/* Adds the hosts and their objects, signed and decided, to the store in `dir`. Its kard is stopped
 * and has been alone so far. Returns the bytes of the changes and slots. */
size_t past_write(const char *dir, size_t objects_per_change);
/* The same in two steps, between which kard can compact: the objects, signed by the founder a year
 * ago; then the hosts, for whom a compaction would wait. */
void past_write_old(const char *dir, size_t objects_per_change);
void past_write_hosts(const char *dir);
/* Adds only hosts, whose interfaces eth1 have consecutive IPv4 addresses. */
void past_write_crowd(const char *dir, unsigned hosts, uint32_t first_address, node_id *ret_ids);

#endif
