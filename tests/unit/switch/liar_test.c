/* liar_test.c: guest a lies in one field. It is disabled with the reason, and b and c go on. */
#include <fcntl.h>
#include <unistd.h>

#include "trio.h"

#define FIELD(type, member) offsetof(type, member), sizeof(((type *)0)->member)
#define SAID(member) FIELD(struct message, member)
#define SLOT(member) FIELD(struct memif_ring, slots[0].member)

struct lie {
    struct style is;
    unsigned where; /* the number of a message, or a place in the guest's memory */
    size_t offset, width;
    uint64_t value;
    const char *reason;
};

static void expect_disabled(const struct driver *d, const char *reason, size_t row)
{
    const char *fault = d->port->fault;
    if (!fault || !strstr(fault, reason))
        fail_msg("row %zu: \"%s\" lacks \"%s\"", row, fault ? fault : "", reason);
}

static void others_go_on(void)
{
    drain(&c);
    passes(&b, &c, 100);
    passes(&c, &b, 100);
    trio_close();
}

static void in_a_ring(void **state)
{
    enum { T = RING_BYTES, TABLE = SHARED_BYTES - 16 * SLOTS, END = GUEST_ADDRESS + SHARED_BYTES };
    static const struct lie lies[] = {
        {{MEMIF}, T, FIELD(struct memif_ring, head), SLOTS + 1, "head"},
        {{MEMIF}, RX, FIELD(struct memif_ring, head), 0xffff, "head"},
        {{MEMIF}, T, SLOT(region), 1, "outside"},
        {{MEMIF}, T, SLOT(region), 0xffff, "outside"},
        {{MEMIF}, T, SLOT(offset), SHARED_BYTES - 59, "outside"},
        {{MEMIF}, RX, SLOT(offset), UINT32_MAX, "outside"},
        {{MEMIF}, T, SLOT(bytes), UINT32_MAX, "outside"},
        {{MEMIF}, RX, SLOT(bytes), 0, "empty"},
        {{MEMIF}, T, SLOT(flags), MEMIF_MORE, "no end"},
        {{SPLIT}, T + DRIVER_AREA, FIELD(struct vring_avail, idx), SLOTS + 1, "index"},
        {{SPLIT}, DRIVER_AREA, FIELD(struct vring_avail, ring[0]), SLOTS, "beyond its table"},
        {{SPLIT}, T, FIELD(struct vring_desc, addr), END - 71, "outside"},
        {{SPLIT}, T, FIELD(struct vring_desc, addr), GUEST_ADDRESS - 1, "outside"},
        {{SPLIT}, RX, FIELD(struct vring_desc, addr), UINT64_MAX, "outside"},
        {{SPLIT}, T, FIELD(struct vring_desc, len), UINT32_MAX, "outside"},
        {{SPLIT}, T, FIELD(struct vring_desc, len), 11, "shorter"},
        {{SPLIT}, T, FIELD(struct vring_desc, flags), VRING_DESC_F_WRITE, "direction"},
        {{SPLIT}, RX, FIELD(struct vring_desc, flags), 0, "direction"},
        {{SPLIT, 30}, T, FIELD(struct vring_desc, next), 0, "no end"},
        {{SPLIT, 30}, T, FIELD(struct vring_desc, next), SLOTS, "beyond its table"},
        {{SPLIT, 30, .indirect = true}, T, FIELD(struct vring_desc, len), 47, "wrong size"},
        {{SPLIT, 30, .indirect = true}, T, FIELD(struct vring_desc, addr), END - 32, "wrong size"},
        {{SPLIT, 30, .indirect = true}, TABLE, FIELD(struct vring_desc, next), 3, "beyond"},
        {{SPLIT, 30, .indirect = true}, TABLE, FIELD(struct vring_desc, next), 0, "no end"},
        {{SPLIT, 30, .indirect = true}, TABLE, FIELD(struct vring_desc, flags), 4, "nested"},
        {{PACKED}, T, FIELD(struct vring_packed_desc, addr), END, "outside"},
        {{PACKED}, RX, FIELD(struct vring_packed_desc, len), SHARED_BYTES, "outside"},
        {{PACKED}, RX, FIELD(struct vring_packed_desc, flags), VIRTQ_AVAILABLE, "direction"},
        {{PACKED, .indirect = true}, T, FIELD(struct vring_packed_desc, len), 0, "beyond"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(lies); i++) {
        trio_open(lies[i].is, (struct style){SPLIT});
        queue(&a, 2, 60, 0);
        memcpy(a.memory + lies[i].where + lies[i].offset, &lies[i].value, lies[i].width);
        passes(&b, &c, 60); /* flooded, so a gets it too */
        forward(&a);
        expect_disabled(&a, lies[i].reason, i);
        others_go_on();
    }
}

static void in_a_message(void **state)
{
    const uint64_t device = (uint64_t)open("/dev/zero", O_RDWR);
    const struct lie lies[] = {
        {{MEMIF}, 0, SAID(bytes), 127, "wrong size"},
        {{MEMIF}, 0, SAID(bytes), 129, "wrong size"},
        {{MEMIF}, 0, SAID(memif.type), MEMIF_CONNECT, "out of order"},
        {{MEMIF}, 0, SAID(memif.init.version), 0x100, "2.0"},
        {{MEMIF}, 0, SAID(memif.init.mode), 1, "Ethernet"},
        {{MEMIF}, 1, SAID(memif.region.index), GUEST_REGIONS_MAX, "wrong index"},
        {{MEMIF}, 1, SAID(memif.region.bytes), SHARED_BYTES + 1, "larger than its file"},
        {{MEMIF}, 1, SAID(memif.region.bytes), UINT64_MAX, "4 TiB"},
        {{MEMIF}, 1, SAID(fds.n), 0, "no file descriptor"},
        {{MEMIF}, 1, SAID(fds.v[0]), device, "neither a memfd"},
        {{MEMIF}, 2, SAID(memif.ring.index), 1, "wrong number"},
        {{MEMIF}, 2, SAID(memif.ring.region), 1, "outside"},
        {{MEMIF}, 2, SAID(memif.ring.offset), 2, "misaligned"},
        {{MEMIF}, 2, SAID(memif.ring.offset), SHARED_BYTES - 16 * SLOTS, "outside"},
        {{MEMIF}, 2, SAID(memif.ring.offset), 64, "cookie"},
        {{MEMIF}, 2, SAID(memif.ring.log2_slots), 11, "more slots"},
        {{MEMIF}, 2, SAID(fds.v[0]), device, "no eventfd"},
        {{MEMIF}, 3, SAID(memif.type), MEMIF_CONNECT, "no ring"},
        {{SPLIT}, 0, SAID(vhost.request), 20, "unknown"},
        {{SPLIT}, 0, SAID(vhost.request), UINT32_MAX, "unknown"},
        {{SPLIT}, 0, SAID(vhost.bytes), 7, "too short"},
        {{SPLIT}, 0, SAID(vhost.bytes), UINT32_MAX, "too long"},
        {{SPLIT}, 0, SAID(vhost.number), UINT64_MAX, "not offered"},
        {{SPLIT}, 1, SAID(vhost.regions.n), 9, "memory table"},
        {{SPLIT}, 1, SAID(vhost.regions.v[1].file_offset), UINT64_MAX, "larger than its file"},
        {{SPLIT}, 1, SAID(vhost.regions.v[0].bytes), 0, "empty"},
        {{SPLIT}, 2, SAID(vhost.ring.index), 32, "16 pairs"},
        {{SPLIT}, 2, SAID(vhost.ring.value), 65536, "power of two"},
        {{PACKED}, 2, SAID(vhost.ring.value), 32768, "outside"},
        {{PACKED}, 2, SAID(vhost.request), VHOST_SET_OWNER, "outside"},
        {{SPLIT}, 4, SAID(vhost.ring.descriptors), USER_ADDRESS + 8, "misaligned"},
        {{SPLIT}, 4, SAID(vhost.ring.device_area), USER_ADDRESS + SEAM - 8 * SLOTS, "outside"},
        {{SPLIT}, 5, SAID(fds.n), 0, "no eventfd"},
        {{SPLIT}, 6, SAID(fds.v[0]), device, "no eventfd"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(lies); i++) {
        driver_init(&a, lies[i].is);
        driver_open_port(&a, 1);
        memcpy((char *)&a.handshake[lies[i].where] + lies[i].offset, &lies[i].value, lies[i].width);
        assert_false(driver_shake_hands(&a));
        expect_disabled(&a, lies[i].reason, i);
        driver_done(&a);
    }
    close((int)device);
}

/* Under its rings or only under its buffers; while it sends or while it receives. */
static void by_shrinking_its_memory(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 12; i++) {
        trio_open((struct style){i / 4}, (struct style){SPLIT});
        queue(&a, 2, 60, 0);
        assert_int_equal(ftruncate(a.memfd, i & 1 ? RINGS * RING_BYTES : 0), 0);
        if (i & 2)
            forward(&a);
        else
            passes(&b, &c, 60);
        expect_disabled(&a, "truncated", i);
        others_go_on();
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(in_a_ring),
        cmocka_unit_test(in_a_message),
        cmocka_unit_test(by_shrinking_its_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
