/* migration_test.c: the dirty page log and the announcement of a vhost-user port. */
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "trio.h"

static const struct style styles[] = {
    {SPLIT},
    {SPLIT, .piece = 700, .rx_chain = 33, .indirect = true},
    {SPLIT, .rx_chain = 33, .legacy = true},
    {PACKED},
    {PACKED, .piece = 700, .rx_chain = 33},
};

static unsigned marked(const struct driver *d)
{
    unsigned n = 0;
    for (unsigned i = 0; i < LOG_BYTES; i++)
        n += (unsigned)__builtin_popcount(d->log[i]);
    return n;
}

static bool logs(const struct driver *d)
{
    return d->type->health(d->port).dirty_logging;
}

/* Forwards what `from` has queued. The log of a must show what that wrote, and little else. */
static void forward_logged(struct driver *from, uint32_t bytes)
{
    driver_log_sync(&a);
    forward(from);
    assert_true(driver_log_is_complete(&a));
    assert_in_range(marked(&a), 1, 4 + bytes / VHOST_LOG_PAGE_BYTES);
}

static void every_write_is_logged(void **state)
{
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(styles); i++) {
        trio_open(styles[i], (struct style){MEMIF});
        passes(&b, &a, 60);
        assert_true(driver_log(&a, true));
        for (uint32_t n = 14; n < 40000; n += 1 + n / 16) {
            queue(&b, 1, n, n);
            forward_logged(&b, n);
            expect(&a, 2, 1, n, n);
            queue(&a, 2, n, n);
            forward_logged(&a, 0);
            expect(&b, 1, 2, n, n);
        }
        for (unsigned k = 0; k < 40 && !styles[i].rx_chain; k++)
            queue(&b, 1, 1500, k);
        driver_log_sync(&a);
        forward(&b);
        assert_true(driver_log_is_complete(&a));
        driver_log_sync(&a);
        a.port->ops->want_wakeups(a.port, true);
        assert_true(driver_log_is_complete(&a));
        trio_close();
    }
}

static void the_log_is_turned_on_and_off_while_rings_run(void **state)
{
    (void)state;
    for (enum layout layout = SPLIT; layout <= PACKED; layout++) {
        trio_open((struct style){layout}, (struct style){MEMIF});
        for (unsigned i = 0; i < 5; i++) {
            assert_true(driver_log(&a, i % 2));
            assert_int_equal(logs(&a), i % 2);
            driver_log_sync(&a);
            passes(&a, &b, 100);
            passes(&b, &a, 100);
            assert_int_equal(marked(&a) > 0, i % 2);
        }
        trio_close();
    }
}

/* QEMU's order when a guest continues, or QEMU reconnects, during a migration. */
static void restarted_rings_wait_for_the_new_log(void **state)
{
    (void)state;
    for (enum layout layout = SPLIT; layout <= PACKED; layout++) {
        trio_open((struct style){layout}, (struct style){MEMIF});
        assert_true(driver_log(&a, true));
        a.port->ops->want_wakeups(a.port, true);
        say(&a, VHOST_GET_VRING_BASE, RX);
        say(&a, VHOST_GET_VRING_BASE, TX);
        assert_false(logs(&a));
        driver_log_sync(&a);
        for (unsigned ring = RX; ring <= TX; ring++) {
            struct message kick = vhost_says(VHOST_SET_VRING_KICK, 8, ring, a.kicks[ring]);
            assert_true(driver_say(&a, &kick));
        }
        assert_false(a.type->is_ready(a.port));
        assert_false(driver_log_is_complete(&a));
        assert_true(driver_say(&a, &a.migration[1]));
        assert_true(driver_log_is_complete(&a));
        passes(&b, &a, 60);
        trio_close();
    }
}

/* The address of the used ring in the log need not be its address in the guest. */
static void the_used_ring_is_logged_where_the_front_end_says(void **state)
{
    (void)state;
    trio_open((struct style){SPLIT}, (struct style){MEMIF});
    a.migration[4 + TX].vhost.ring.log = 2 * VHOST_LOG_PAGE_BYTES - 8;
    assert_true(driver_log(&a, true));
    driver_log_sync(&a);
    passes(&a, &b, 60);
    assert_int_equal(a.log[0], 1 << 1 | 1 << 2);
    assert_int_equal(marked(&a), 2);
    trio_close();
}

static void a_bad_log_disables_the_port(void **state)
{
    static const char *const reasons[] = {"not in shared", "not in shared", "larger than its file",
        "too small", "too small", "truncated"};
    int device = open("/dev/zero", O_RDWR);
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(reasons); i++) {
        trio_open((struct style){SPLIT}, (struct style){MEMIF});
        struct message *base = &a.migration[1];
        base->fds.n = i != 0;
        base->fds.v[0] = i == 1 ? device : a.log_fd;
        base->vhost.log.file_offset = i == 2;
        if (i == 3) /* for the rings, but not for the buffers */
            base->vhost.log.bytes = GUEST_ADDRESS / VHOST_LOG_PAGE_BYTES / 8 + 1;
        if (i == 4)
            a.migration[4].vhost.ring.log = UINT64_MAX - 1;
        driver_log(&a, true);
        assert_int_equal(ftruncate(a.log_fd, i == 5 ? 0 : LOG_BYTES), 0);
        queue(&b, 1, 60000, 0);
        forward(&b);
        assert_true(port_has_failed(a.port) && strstr(a.port->fault, reasons[i]));
        if (i == 3)
            assert_int_equal(a.log[base->vhost.log.bytes], 0);
        drain(&c);
        passes(&b, &c, 60);
        trio_close();
    }
    close(device);
}

/* Guest 7 was behind b. QEMU asks for the announcement before it starts the rings. */
static void the_announcement_is_flooded_and_learned(void **state)
{
    static const uint8_t rarp[60] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 2, 0, 0, 0, 0, 7, 0x80,
        0x35, 0, 1, 8, 0, 6, 4, 0, 3, 2, 0, 0, 0, 0, 7, 0, 0, 0, 0, 2, 0, 0, 0, 0, 7};
    (void)state;
    trio_open((struct style){SPLIT}, (struct style){MEMIF});
    assert_true(driver_send(&b, 0, frame_fill(sent, 60, 7, 7, 0), 60, NULL));
    forward(&b);
    forwarder_stop(&sw, a.port);
    driver_open_port(&a, 1);
    say(&a, VHOST_SEND_RARP, UINT64_C(0x070000000002));
    assert_true(driver_shake_hands(&a));
    forwarder_start(&sw, a.port);
    forward(&a);
    assert_int_equal(driver_receive(&b, 0, got, NULL), sizeof(rarp));
    assert_memory_equal(got, rarp, sizeof(rarp));
    assert_int_equal(drain(&b), 0);
    assert_int_equal(drain(&c), 1);
    queue(&c, 7, 60, 1);
    forward(&c);
    expect(&a, 3, 7, 60, 1);
    assert_int_equal(drain(&b), 0);
    trio_close();
}

static void a_new_process_continues_to_log(void **state)
{
    (void)state;
    for (enum layout layout = SPLIT; layout <= PACKED; layout++) {
        struct value *saved = value_map();
        struct saved_fds fds = {0};
        trio_open((struct style){layout}, (struct style){MEMIF});
        assert_true(driver_log(&a, true));
        passes(&b, &a, 60);
        say(&a, VHOST_SEND_RARP, UINT64_C(0x010000000002));
        forwarder_stop(&sw, a.port);
        a.type->save(a.port, saved, &fds);
        for (size_t i = 0; i < fds.n; i++)
            fds.v[i] = dup(fds.v[i]);
        a.type->close(a.port);
        a.port = a.type->restore(&(struct vale_port_config){"port"}, saved, &fds);
        a.port->number = 1;
        a.port->counters = &a.counters;
        assert_true(a.type->is_ready(a.port) && logs(&a));
        forwarder_start(&sw, a.port);
        queue(&b, 1, 9000, 0);
        forward_logged(&b, 9000);
        expect(&a, 2, 1, 9000, 0);
        forward(&a);
        assert_int_equal(drain(&b), 1);
        value_free(saved);
        free(fds.v);
        trio_close();
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_write_is_logged),
        cmocka_unit_test(the_log_is_turned_on_and_off_while_rings_run),
        cmocka_unit_test(restarted_rings_wait_for_the_new_log),
        cmocka_unit_test(the_used_ring_is_logged_where_the_front_end_says),
        cmocka_unit_test(a_bad_log_disables_the_port),
        cmocka_unit_test(the_announcement_is_flooded_and_learned),
        cmocka_unit_test(a_new_process_continues_to_log),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
