/* vale_floor.c: what the machine allows, with no switch at all. */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/time.h"
#include "bench.h"
#include "vale_load.h"

enum { BURST = 64, TRIPS = 5000 };

/* Bursts of frames, counted by the guests' CPU and by the switch's. */
struct lane {
    _Alignas(128) _Atomic int64_t written; /* negative: the end */
    _Alignas(128) _Atomic int64_t copied;
    _Alignas(128) uint8_t *from;
    uint8_t *to;
    unsigned bytes, stride, bursts;
    pthread_t thread;
};

static size_t offset(const struct lane *l, int64_t burst, unsigned i)
{
    return ((size_t)burst % l->bursts * BURST + i) * l->stride;
}

static void copy_burst(const struct lane *l, int64_t burst)
{
    for (size_t i = 0, at = offset(l, burst, 0); i < BURST; i++, at += l->stride)
        memcpy(l->to + at, l->from + at, l->bytes);
}

static void *follow(void *arg)
{
    struct lane *l = arg;
    for (int64_t written, copied = 0; (written = l->written) >= 0;)
        if (copied < written) {
            if (l->bytes)
                copy_burst(l, copied);
            atomic_store_explicit(&l->copied, ++copied, memory_order_release);
        }
    return NULL;
}

static void follower_start(struct lane *l)
{
    pin_to(SWITCH_CPU);
    if (pthread_create(&l->thread, NULL, follow, l) != 0)
        die("cannot start a thread");
    pin_to(GUEST_CPU);
}

static void follower_stop(struct lane *l)
{
    l->written = -1;
    pthread_join(l->thread, NULL);
}

double floor_line_ns(void)
{
    struct lane l = {0};
    int64_t began = 0;
    follower_start(&l);
    for (int64_t i = 1; i <= TRIPS + 1; i++) {
        atomic_store_explicit(&l.written, i, memory_order_release);
        while (l.copied != i)
            ;
        began = began ? began : clock_monotonic_ns();
    }
    double ns = (double)(clock_monotonic_ns() - began) / TRIPS;
    follower_stop(&l);
    return ns;
}

/* Keeps the ring full, and reads one burst. */
static void play_guests(struct lane *l, int64_t read)
{
    for (int64_t burst = l->written; burst < read + l->bursts; l->written = ++burst)
        for (unsigned i = 0; i < BURST; i++)
            payload_write(l->from + offset(l, burst, i), l->bytes);
    while (l->copied <= read)
        ;
    for (unsigned i = 0; i < BURST; i++)
        payload_check(l->to + offset(l, read, i), l->bytes);
}

double floor_copy_rate(const struct setup *is, unsigned ms)
{
    struct lane l = {.bytes = is->bytes,
        .stride = ((is->bytes + 63) / 64 | 1) * 64,
        .bursts = is->slots / BURST};
    size_t half = (size_t)l.stride * is->slots;
    l.from = memset(aligned_alloc(64, 2 * half), 1, 2 * half);
    l.to = l.from + half;
    if (is->contestant == COPIER)
        follower_start(&l);
    if (is->contestant == NOBODY) {
        l.copied = INT64_MAX;
        for (size_t at = 0; at < half; at += l.stride)
            payload_write(l.to + at, l.bytes);
    }
    int64_t began = clock_monotonic_ns(), took, bursts = 0;
    for (; (took = clock_monotonic_ns() - began) < ms * INT64_C(1000000); bursts++)
        if (is->contestant != MEMCPY)
            play_guests(&l, bursts);
        else
            copy_burst(&l, bursts);
    if (is->contestant == COPIER)
        follower_stop(&l);
    free(l.from);
    return (double)bursts * BURST * 1e3 / (double)took;
}
