/* front_end_test.c: what real vhost-user front ends do, and queues that do not move. */
#include <fcntl.h>
#include <unistd.h>

#include "trio.h"

enum { BASE = 3 + 6 * TX }; /* in the handshake: SET_VRING_BASE of the first transmit ring */

static void ticks(unsigned n)
{
    while (n--)
        forwarder_tick(&sw, now += SECOND / 5);
}

static struct port_health health_later(const struct driver *d)
{
    ticks(20);
    return d->type->health(d->port);
}

/* cloud-hypervisor shows its guest only what is offered, and Linux rejects these without CTRL_VQ.
 */
static void features_come_with_the_control_queue(void **state)
{
    const uint64_t wanted = VHOST_BIT(VIRTIO_NET_F_MQ) | VHOST_BIT(VIRTIO_NET_F_GUEST_ANNOUNCE) |
                            VHOST_BIT(VIRTIO_NET_F_CTRL_VQ);
    struct vhost_message reply;
    (void)state;
    trio_open((struct style){SPLIT}, (struct style){MEMIF});
    say(&a, VHOST_GET_FEATURES, 0);
    assert_int_equal(read(a.socket, &reply, sizeof(reply)), 20);
    assert_int_equal(reply.number & wanted, wanted);
    say(&a, VHOST_SET_FEATURES, reply.number & ~VHOST_BIT(VHOST_F_LOG_ALL));
    trio_close();
}

static void a_disabled_transmit_ring_is_drained(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 4; i++) {
        bool two = i % 2; /* else the port is not ready, and runs only to drain */
        trio_open((struct style){SPLIT + i / 2, .two_queues = two}, (struct style){MEMIF});
        say(&a, VHOST_SET_VRING_ENABLE, 2U * two + TX);
        assert_true(a.type->drains(a.port) && a.type->is_ready(a.port) == two);
        ticks(1);
        for (unsigned k = 1; k <= 3 * SLOTS; k++) {
            assert_true(driver_send(&a, two, frame_fill(sent, 60, 1, 2, 0), 60, NULL));
            forward(&a);
            ticks(k % SLOTS == 0);
        }
        assert_int_equal(a.counters.rx_dropped, 3 * SLOTS);
        assert_int_equal(drain(&b), 0);
        /* A ring that is enabled at once loses nothing. */
        say(&a, VHOST_SET_VRING_ENABLE, 2U * two + TX);
        assert_true(driver_send(&a, two, sent, 60, NULL));
        ticks(1);
        say(&a, VHOST_SET_VRING_ENABLE, UINT64_C(1) << 32 | (2U * two + TX));
        forward(&a);
        assert_int_equal(drain(&b), 1);
        trio_close();
    }
}

/* As QEMU without a back end: if a chain is available at its stale position, it marks that
 * descriptor as used. Returns its position after that. */
static unsigned qemu_discards(unsigned at)
{
    struct vring_packed_desc *ring = driver_ring(&a, TX, 0), *first = &ring[at % SLOTS];
    uint16_t both = VIRTQ_AVAILABLE | VIRTQ_USED, used = at & SLOTS ? 0 : both;
    if ((first->flags & both) != (used ^ VIRTQ_USED))
        return at;
    while (ring[at++ % SLOTS].flags & VRING_DESC_F_NEXT)
        ;
    first->flags = used;
    first->len = 0;
    return at;
}

static void reconnect_with_base(unsigned at)
{
    a.handshake[BASE].vhost.ring.value = at % SLOTS | (at & SLOTS ? 0 : 0x8000);
    driver_plug(&a, &sw, 1);
}

/* The ring was started at `start`, and the switch was killed `done` frames later. */
static void survive_qemu(unsigned piece, unsigned start, unsigned done, unsigned waiting)
{
    struct vring_packed_desc *ring = driver_ring(&a, TX, 0);
    unsigned each = piece ? 3 : 1;
    while (a.rings[TX].offered % (2 * SLOTS) != start)
        passes(&a, &b, 60);
    reconnect_with_base(start);
    for (unsigned i = 0; i < done; i++)
        passes(&a, &b, 60);
    for (unsigned i = 0; i < waiting / each; i++) {
        uint16_t at = a.rings[TX].offered;
        queue(&a, 2, 60, i);
        for (unsigned k = 0; k < each; k++) /* Linux writes the id into all of a chain */
            ring[(at + k) % SLOTS].id = at % SLOTS;
    }
    reconnect_with_base(qemu_discards(start));
    forward(&a);
    drain(&b);
    assert_null(health_later(&a).stuck);
    for (unsigned i = 0; i <= SLOTS; i++)
        passes(&a, &b, 60);
    drain(&c);
}

static void a_packed_ring_survives_what_qemu_discards(void **state)
{
    static const unsigned starts[] = {0, 17, SLOTS - 1, SLOTS}, waiting[] = {30, SLOTS};
    static const unsigned done[] = {0, 1, SLOTS, SLOTS + 1, 105, 120, 2 * SLOTS - 1};
    (void)state;
    for (unsigned piece = 0; piece <= 24; piece += 24) {
        trio_open((struct style){PACKED, .piece = piece}, (struct style){MEMIF});
        introduce(&b);
        for (size_t i = 0; i < ARRAY_LEN(starts) * ARRAY_LEN(waiting); i++)
            for (size_t k = 0; k < ARRAY_LEN(done); k++)
                survive_qemu(piece, starts[i / ARRAY_LEN(waiting)], done[k],
                    waiting[i % ARRAY_LEN(waiting)]);
        trio_close();
    }
}

static void a_stuck_queue_is_reported(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 4; i++) {
        unsigned ring = i % 2;
        trio_open((struct style){SPLIT + i / 2}, (struct style){MEMIF});
        for (unsigned k = 0; k < 3 * SLOTS; k++) {
            passes(&a, &b, 60);
            passes(&b, &a, 60);
            assert_null(health_later(&a).stuck);
        }
        if (a.is.layout == SPLIT)
            ((struct vring_used *)driver_ring(&a, ring, DEVICE_AREA))->idx++;
        else
            ((struct vring_packed_desc *)driver_ring(&a, ring, 0))[9].flags ^= VIRTQ_USED;
        const char *stuck = health_later(&a).stuck;
        assert_true(stuck && strstr(stuck, ring == TX ? "transmit" : "receive"));
        trio_close();
    }
}

static void a_guest_that_stops_reading_is_reported(void **state)
{
    (void)state;
    trio_open((struct style){SPLIT}, (struct style){MEMIF});
    for (unsigned round = 0; round < 3; round++) {
        bool reads = round != 1; /* too slowly */
        for (unsigned i = 0; i < 200; i++) {
            queue(&b, 1, 60, 0);
            queue(&b, 1, 60, 0);
            forward(&b);
            if (reads)
                driver_receive(&a, 0, got, NULL);
            ticks(1);
        }
        struct port_health h = a.type->health(a.port);
        assert_true(a.counters.tx_dropped && !h.stuck && (h.warning == NULL) == reads);
    }
    trio_close();
}

/* An NVDIMM on a disk: any file that supports no seals. */
static void memory_on_a_disk_is_not_mapped(void **state)
{
    enum { NVDIMM = 0x40000000 };
    int file = open("/dev/zero", O_RDWR);
    (void)state;
    trio_open((struct style){SPLIT, .piece = 30}, (struct style){MEMIF});
    struct message *table = &a.handshake[1];
    table->vhost.regions.v[table->vhost.regions.n++] = (struct vhost_region){NVDIMM, 4096, NVDIMM};
    table->vhost.bytes += sizeof(struct vhost_region);
    table->bytes += sizeof(struct vhost_region);
    table->fds.v[table->fds.n++] = file;
    driver_plug(&a, &sw, 1);
    /* sendfile from a DAX file system puts its pages into a frame. */
    queue(&a, 2, 60, 0);
    ((struct vring_desc *)driver_ring(&a, TX, 0))[1].addr = NVDIMM + 100;
    passes(&a, &b, 61);
    assert_int_equal(a.counters.rx_dropped, 1);
    ticks(10);
    const char *warning = a.type->health(a.port).warning;
    assert_true(warning && strstr(warning, "NVDIMM"));
    passes(&b, &a, 60);
    ((struct vring_desc *)driver_ring(&a, RX, 0))[1].addr = NVDIMM;
    queue(&b, 1, 60, 0);
    forward(&b);
    assert_true(port_has_failed(a.port) && strstr(a.port->fault, "neither a memfd"));
    forwarder_stop(&sw, a.port);
    driver_open_port(&a, 1);
    table->fds.v[0] = table->fds.v[1] = file;
    assert_false(driver_shake_hands(&a));
    assert_non_null(strstr(a.port->fault, "neither a memfd"));
    trio_close();
    close(file);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(features_come_with_the_control_queue),
        cmocka_unit_test(a_disabled_transmit_ring_is_drained),
        cmocka_unit_test(a_packed_ring_survives_what_qemu_discards),
        cmocka_unit_test(a_stuck_queue_is_reported),
        cmocka_unit_test(a_guest_that_stops_reading_is_reported),
        cmocka_unit_test(memory_on_a_disk_is_not_mapped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
