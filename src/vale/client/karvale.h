/* karvale.h: sends and receives Ethernet frames on a memif port of kar's fast switch.
 *
 *     cc app.c $(pkg-config --cflags --libs karvale)
 *
 * Frames are written and read in place, in memory that only the switch shares. No function makes a
 * system call while both sides are busy. One thread at a time may use a port. Errors are -errno. */
#ifndef KARVALE_H
#define KARVALE_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

struct karvale;

struct karvale_frame {
    uint8_t *data;
    uint32_t bytes;
};

/* Connects to the port's socket. `slots` of each ring: a power of two up to 16384, which the switch
 * may lower; 0: 256. `frame_bytes`: the largest frame, from 64 to 65535; 0: 1522. Larger ones that
 * arrive are dropped. -ECONNRESET: the port has another guest, or is another user's. */
int karvale_open(const char *path, unsigned slots, unsigned frame_bytes, struct karvale **ret);
void karvale_close(struct karvale *k);

/* Up to `most` free buffers; `bytes` is their size. Returns how many. */
unsigned karvale_reserve(struct karvale *k, struct karvale_frame *ret, unsigned most);
/* Sends the first n of the buffers that were reserved last, with `bytes` set to the frames'
 * lengths. */
void karvale_send(struct karvale *k, const struct karvale_frame *frames, unsigned n);

/* Up to `most` frames, valid until the next karvale_receive or karvale_wait. Never waits. */
unsigned karvale_receive(struct karvale *k, struct karvale_frame *ret, unsigned most);
/* Sleeps until a frame is there (1), or for timeout_ms (0; negative: no limit). Also connects again
 * when the switch has restarted, which voids reserved buffers: a program that polls calls it with 0
 * now and then. -ENOTCONN: the switch is still away. -EINTR: a signal came. */
int karvale_wait(struct karvale *k, int timeout_ms);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
