/* guest_fuzz.h: what the fuzzers of the fast switch share: a guest that follows the input, beside
 * an honest one that must stay unharmed. */
#ifndef KAR_TESTS_GUEST_FUZZ_H
#define KAR_TESTS_GUEST_FUZZ_H

#include "driver.h"
#include "fuzz.h"

enum { STEPS_MAX = 200 };

static const uint8_t *input, *input_end;
static struct forwarder sw;
static struct driver liar, honest;
static int64_t now;
static uint8_t frame[FRAME_BYTES_MAX];

static inline uint8_t next(void)
{
    return input < input_end ? *input++ : 0;
}

static inline unsigned next16(void)
{
    unsigned low = next();
    return low | (unsigned)next() << 8;
}

static inline void guests_open(const uint8_t *p, size_t n, enum layout first, unsigned layouts)
{
    struct vale_switch_config config = vale_switch_defaults("fuzz");
    input = p;
    input_end = p + n;
    enum layout layout = first + next() % layouts;
    unsigned bits = next(), virtio = layout == MEMIF ? 0 : bits;
    forwarder_init(&sw, &config, 1, now = 0);
    driver_init(
        &liar, (struct style){layout, next(), virtio & 3, virtio & 4, virtio & 8, bits & 16});
    driver_init(&honest, (struct style){(bits >> 5) % 3, .two_queues = true});
    driver_plug(&honest, &sw, 2);
}

static inline void exchange(uint32_t bytes)
{
    now += 1000000000;
    FUZZ_CHECK(driver_send(&honest, 0, frame_fill(frame, 14, 2, 0xff, 0), bytes, NULL));
    FUZZ_CHECK(forwarder_turn(&sw, honest.port, now) == TURN_FORWARDED);
    forwarder_turn(&sw, liar.port, now);
    forwarder_flush(&sw);
    liar.port->ops->want_wakeups(liar.port, true);
    for (unsigned q = 0; q < 2; q++)
        while ((bytes = driver_receive(&honest, q, frame, NULL)))
            FUZZ_CHECK(bytes >= FRAME_BYTES_MIN);
    FUZZ_CHECK(!port_has_failed(honest.port));
}

/* Enough of them to drain disabled rings and to check the others. */
static inline void ticks(void)
{
    for (unsigned i = 0; liar.port->ops->tick && i < 10 && !port_has_failed(liar.port); i++)
        liar.port->ops->tick(liar.port);
}

static inline int guests_close(void)
{
    driver_done(&liar);
    driver_done(&honest);
    forwarder_done(&sw);
    return 0;
}

static inline struct message valid_message(size_t i)
{
    const struct message more[] = {vhost_says(VHOST_SEND_RARP, 8, 2, -1),
        vhost_says(VHOST_GET_VRING_BASE, 8, RX, -1), vhost_says(VHOST_GET_VRING_BASE, 8, TX, -1),
        vhost_says(VHOST_SET_VRING_ENABLE, 8, TX, -1), vhost_says(VHOST_RESET_OWNER, 0, 0, -1)};
    size_t more_n = liar.is.layout == MEMIF ? 0 : sizeof(more) / sizeof(*more);
    i %= liar.handshake_n + liar.migration_n + more_n;
    if (i < liar.handshake_n)
        return liar.handshake[i];
    i -= liar.handshake_n;
    return i < liar.migration_n ? liar.migration[i] : more[i - liar.migration_n];
}

/* Each step is a valid message of a handshake or a migration, in any order, with bytes, length and
 * descriptors changed. */
static inline void fuzz_messages(void)
{
    driver_open_port(&liar, 1);
    driver_send(&liar, 0, frame_fill(frame, 60, 1, 2, 0), 60, NULL);
    for (unsigned step = 0; step < STEPS_MAX && input < input_end; step++) {
        struct message m = valid_message(next());
        unsigned how = next();
        for (unsigned i = 0; i < how % 16; i++) {
            uint8_t at = next();
            ((uint8_t *)&m)[at % m.bytes] = next();
        }
        if (how & 16)
            m.bytes = next() + 1U;
        if (how & 32)
            m.fds.n = next() % (FDS_MAX + 1);
        for (size_t i = 0; how & 32 && i < m.fds.n; i++)
            m.fds.v[i] = how & 64 ? liar.memfd : liar.kicks[0];
        if (!driver_say(&liar, &m) || port_has_failed(liar.port))
            return;
        if (liar.type->is_ready(liar.port)) {
            forwarder_start(&sw, liar.port);
            exchange(60);
            forwarder_stop(&sw, liar.port);
        }
        if (how & 128)
            ticks();
    }
}

#endif
