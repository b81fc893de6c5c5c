/* vale_load.h: traffic through a running rig, and what arrives of it. */
#ifndef KAR_BENCH_VALE_LOAD_H
#define KAR_BENCH_VALE_LOAD_H

#include "vale_rig.h"

/* Millions of frames that the guests receive a second, measured for `ms`. */
double load_rate(struct rig *r, unsigned ms);
/* Up to `most` frames from one of its own guests, as the rig's traffic has them. Returns how many.
 */
unsigned load_send(struct rig *r, unsigned port, unsigned most);
/* Takes what has arrived there; returns how many frames. */
unsigned load_receive(struct rig *r, unsigned port);

void payload_write(uint8_t *frame, unsigned bytes);
void payload_check(const uint8_t *frame, unsigned bytes);

/* vale_floor.c: load_rate of MEMCPY and COPIER, and a cache line's way to the other CPU and back.
 */
double floor_copy_rate(const struct setup *is, unsigned ms);
double floor_line_ns(void);

/* vale_latency.c: prints its table; false if a limit is missed. */
bool latency_report(void);

#endif
