/* ring_test.c: frames between all layouts of rings, and a new process that takes the rings over. */
#include <sys/eventfd.h>
#include <unistd.h>

#include "trio.h"
#include "vale/switch/vhost.h"

static const struct style styles[] = {
    {MEMIF},
    {MEMIF, .piece = 5},
    {SPLIT},
    {SPLIT, .piece = 12, .rx_chain = 33},
    {SPLIT, .piece = 700, .indirect = true},
    {SPLIT, .piece = 5, .rx_chain = 33, .legacy = true},
    {PACKED},
    {PACKED, .piece = 12, .rx_chain = 33},
    {PACKED, .piece = 700, .indirect = true},
};

static void every_size_passes_between_all_styles(void **state)
{
    (void)state;
    for (const struct style *x = styles; x < styles + ARRAY_LEN(styles); x++)
        for (const struct style *y = styles; y < styles + ARRAY_LEN(styles); y++) {
            uint32_t most = x->piece ? x->piece * SLOTS - 12 : FRAME_BYTES_MAX;
            trio_open(*x, *y);
            introduce(&b);
            for (uint32_t n = 14; n < most; n += n < 200 ? 1 : n / 2)
                passes(&a, &b, n);
            for (uint32_t n = BUFFER_BYTES - 14; n < BUFFER_BYTES + 2 && n < most; n++)
                passes(&a, &b, n);
            passes(&a, &b, most);
            trio_close();
        }
}

static void indices_overflow(void **state)
{
    (void)state;
    for (enum layout layout = MEMIF; layout <= PACKED; layout++) {
        trio_open((struct style){layout}, (struct style){layout});
        introduce(&b);
        for (unsigned n = 0; n < 70000; n += 61) {
            for (unsigned i = 0; i < 61; i++)
                queue(&a, 2, 20, n + i);
            forward(&a);
            for (unsigned i = 0; i < 61; i++)
                expect(&b, 1, 2, 20, n + i);
        }
        trio_close();
    }
}

static void a_frame_without_room_takes_no_buffer(void **state)
{
    static const struct style receivers[] = {{MEMIF}, {SPLIT}, {PACKED}, {SPLIT, .rx_chain = 1}};
    (void)state;
    for (size_t k = 0; k < ARRAY_LEN(receivers); k++) {
        trio_open((struct style){MEMIF}, receivers[k]);
        for (unsigned i = 0; i < SLOTS + 1; i++) {
            queue(&a, 2, i == SLOTS - 2 ? 9000 : 60, i);
            forward(&a);
        }
        for (unsigned i = 0; i < SLOTS + 1; i++)
            if (i != SLOTS - 2)
                expect(&b, 1, 2, 60, i);
        assert_int_equal(b.counters.tx_dropped, 1);
        trio_close();
    }
}

static void a_flow_stays_in_one_queue(void **state)
{
    (void)state;
    for (enum layout layout = MEMIF; layout <= PACKED; layout++) {
        struct style two = {layout, .two_queues = true};
        unsigned seen[2][20] = {{0}}, in_first = 0;
        trio_open(two, two);
        for (uint8_t i = 0; i < 60; i++) {
            memcpy(frame_fill(sent, 60, 1, 2, 0) + 12,
                (uint8_t[]){8, 0, 0x45, 0, 0, 46, 0, i, 0, 0, 64, 17}, 12);
            sent[35] = i / 3; /* the UDP port */
            assert_true(driver_send(&a, i % 2, sent, 60, NULL));
        }
        forward(&a);
        for (unsigned q = 0; q < 2; q++)
            while (driver_receive(&b, q, got, NULL))
                seen[q][got[35]]++;
        for (unsigned flow = 0; flow < 20; flow++) {
            assert_true(seen[0][flow] == 3 || seen[1][flow] == 3);
            in_first += seen[0][flow] == 3;
        }
        assert_in_range(in_first, 4, 16);
        trio_close();
    }
}

static bool was_signalled(int fd)
{
    return eventfd_read(fd, &(eventfd_t){0}) == 0;
}

static void only_who_sleeps_is_signalled(void **state)
{
    (void)state;
    for (enum layout layout = MEMIF; layout <= PACKED; layout++) {
        trio_open((struct style){layout}, (struct style){layout});
        uint16_t *polls = driver_ring(
            &b, RX, (unsigned[]){4, DRIVER_AREA, DRIVER_AREA + 2}[layout]);
        for (unsigned i = 0; i < 4; i++) {
            *polls = i % 2;
            a.port->ops->want_wakeups(a.port, i / 2);
            passes(&a, &b, 60);
            assert_int_equal(was_signalled(a.kicks[TX]), i / 2);
            assert_int_equal(was_signalled(b.calls[RX]), !*polls);
        }
        trio_close();
    }
}

/* At every position of both laps, with a frame that the old process had taken and not finished. */
static void a_new_process_goes_on_where_the_old_one_died(void **state)
{
    static struct batch batch;
    (void)state;
    for (enum layout layout = SPLIT; layout <= PACKED; layout++) {
        trio_open((struct style){layout, .piece = 30}, (struct style){layout});
        for (unsigned i = 0; i <= 2 * SLOTS; i++) {
            queue(&a, 2, 60, i);
            assert_int_equal(a.port->ops->receive(a.port, &batch, 8), 1);
            driver_plug(&a, &sw, 1);
            driver_plug(&b, &sw, 2);
            was_signalled(b.calls[RX]);
            forward(&b);
            assert_true(was_signalled(b.calls[RX]));
            forward(&a);
            expect(&b, 1, 2, 60, i);
            assert_int_equal(drain(&b), 0);
        }
        trio_close();
    }
}

static void a_half_published_packed_batch_is_finished(void **state)
{
    (void)state;
    trio_open((struct style){MEMIF}, (struct style){PACKED});
    struct vring_packed_desc *ring = driver_ring(&b, RX, 0);
    for (unsigned at = 0; at < 10 * SLOTS; at += 5) {
        queue(&a, 2, 9000, at);
        forward(&a);
        for (unsigned i = 0; i <= at / 5 % 5; i++) /* died before it marked these */
            ring[(at + i) % SLOTS].flags ^= VIRTQ_USED;
        assert_int_equal(drain(&b), 0);
        driver_plug(&b, &sw, 2);
        expect(&b, 1, 2, 9000, at);
    }
    trio_close();
}

/* Its first descriptor has the length of the whole chain by then: filled again, it would overflow.
 */
static void a_completed_packed_buffer_is_not_filled_again(void **state)
{
    struct segment segments[FRAME_SEGMENTS_MAX];
    struct virtq_buffer buffer = {0};
    (void)state;
    trio_open((struct style){MEMIF}, (struct style){PACKED, .rx_chain = 4});
    struct virtq *q = ((struct vhost *)b.port)->to_guest.v[0];
    assert_int_equal(virtq_take(q, &buffer, segments), 4);
    b.memory[RINGS * RING_BYTES + 10] = 1; /* the header's number of buffers */
    virtq_complete(q, &buffer, 5012);
    driver_plug(&b, &sw, 2);
    assert_int_equal(driver_receive(&b, 0, got, NULL), 5000);
    passes(&a, &b, 8000);
    trio_close();
}

/* The request comes a byte at a time, as a stream may bring it. */
static void a_stopped_ring_tells_its_position(void **state)
{
    const struct vhost_message stop = {VHOST_GET_VRING_BASE, VHOST_VERSION, 8, {TX}};
    (void)state;
    for (enum layout layout = SPLIT; layout <= PACKED; layout++) {
        struct vhost_message reply;
        trio_open((struct style){layout}, (struct style){MEMIF});
        for (unsigned i = 0; i < 2 * SLOTS + 3; i++)
            passes(&a, &b, 60);
        for (size_t i = 0; i < 20; i++) {
            assert_int_equal(write(a.socket, (const char *)&stop + i, 1), 1);
            assert_int_equal(a.type->serve(a.port), i == 19);
        }
        assert_int_equal(read(a.socket, &reply, sizeof(reply)), 20);
        assert_int_equal(reply.ring.value, layout == SPLIT ? 2 * SLOTS + 3 : 0x80038003);
        assert_false(a.type->is_ready(a.port));
        trio_close();
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_size_passes_between_all_styles),
        cmocka_unit_test(indices_overflow),
        cmocka_unit_test(a_frame_without_room_takes_no_buffer),
        cmocka_unit_test(a_flow_stays_in_one_queue),
        cmocka_unit_test(only_who_sleeps_is_signalled),
        cmocka_unit_test(a_new_process_goes_on_where_the_old_one_died),
        cmocka_unit_test(a_half_published_packed_batch_is_finished),
        cmocka_unit_test(a_completed_packed_buffer_is_not_filled_again),
        cmocka_unit_test(a_stopped_ring_tells_its_position),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
