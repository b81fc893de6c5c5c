/* trio.h: a switch with the guests a, b and c on ports 1, 2 and 3, in one thread and on virtual
 * time. */
#ifndef KAR_TESTS_TRIO_H
#define KAR_TESTS_TRIO_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/mem.h"
#include "driver.h"

#define SECOND INT64_C(1000000000)

static struct forwarder sw;
static struct driver a, b, c;
static int64_t now;
static uint8_t sent[SLOTS * BUFFER_BYTES], got[FRAME_BYTES_MAX];

static inline void trio_open(struct style of_a, struct style of_b)
{
    struct vale_switch_config config = vale_switch_defaults("test");
    forwarder_init(&sw, &config, UINT64_C(0x9e3779b97f4a7c15), now = SECOND);
    driver_init(&a, of_a);
    driver_init(&b, of_b);
    driver_init(&c, (struct style){MEMIF});
    driver_plug(&a, &sw, 1);
    driver_plug(&b, &sw, 2);
    driver_plug(&c, &sw, 3);
}

static inline void trio_close(void)
{
    driver_done(&a);
    driver_done(&b);
    driver_done(&c);
    forwarder_done(&sw);
}

static inline void forward(struct driver *from)
{
    while (forwarder_turn(&sw, from->port, now) == TURN_FORWARDED)
        forwarder_flush(&sw);
}

static inline void queue(struct driver *from, uint8_t to, uint32_t bytes, unsigned seed)
{
    assert_true(
        driver_send(from, 0, frame_fill(sent, bytes, from->port->number, to, seed), bytes, NULL));
}

static inline void expect(
    struct driver *at, uint8_t from, uint8_t to, uint32_t bytes, unsigned seed)
{
    assert_int_equal(driver_receive(at, 0, got, NULL), bytes);
    assert_true(memcmp(got, frame_fill(sent, bytes, from, to, seed), bytes) == 0);
}

static inline unsigned drain(struct driver *d)
{
    unsigned n = 0;
    while (driver_receive(d, 0, got, NULL))
        n++;
    return n;
}

static inline void passes(struct driver *from, struct driver *to, uint32_t bytes)
{
    queue(from, to->port->number, bytes, bytes);
    forward(from);
    expect(to, from->port->number, to->port->number, bytes, bytes);
}

/* A vhost-user message that the port must accept. */
static inline void say(struct driver *d, uint32_t request, uint64_t number)
{
    struct message m = vhost_says(request, 8, number, -1);
    assert_true(driver_say(d, &m));
}

/* The switch learns where the guest is, by a frame to itself. */
static inline void introduce(struct driver *d)
{
    queue(d, d->port->number, 60, 0);
    forward(d);
}

#endif
