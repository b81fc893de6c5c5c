/* descriptor_fuzz.c: a guest queues frames with any headers, then writes anything over its rings
 * and its indirect table, while the switch forwards both ways and is restarted. While the dirty
 * page log is on, it must show every page that the switch changes, whatever the rings hold. */
#include <sanitizer/asan_interface.h>

#include "guest_fuzz.h"
#include "vale/switch/memif.h"
#include "vale/switch/vhost.h"

/* The rest of a region's last page is mapped, and not the guest's. */
static void guard(bool on)
{
    bool memif = liar.is.layout == MEMIF;
    for (int i = 0; i < (memif ? 1 : 2); i++) {
        const struct region *r = memif ? ((struct memif *)liar.port)->regions
                                       : &((struct vhost *)liar.port)->memory.v[i].mapped;
        ASAN_UNPOISON_MEMORY_REGION(r->base + r->bytes, 2048);
        if (on)
            ASAN_POISON_MEMORY_REGION(r->base + r->bytes, 2048);
    }
}

static void fill(void *p, size_t n)
{
    for (size_t i = 0; i < n; i++)
        ((uint8_t *)p)[i] = next();
}

/* All addresses below the guest's memory are in an NVDIMM, which the switch does not map. */
static void add_nvdimm(void)
{
    struct message *m = &liar.handshake[1];
    m->vhost.regions.v[m->vhost.regions.n++] = (struct vhost_region){0, GUEST_ADDRESS};
    m->vhost.bytes += sizeof(struct vhost_region);
    m->bytes += sizeof(struct vhost_region);
    m->fds.v[m->fds.n++] = liar.kicks[0];
}

static bool logs(void)
{
    return liar.type->health && liar.type->health(liar.port).dirty_logging;
}

static void checked_exchange(uint32_t bytes, bool with_ticks)
{
    if (logs())
        driver_log_sync(&liar);
    exchange(bytes);
    if (with_ticks)
        ticks();
    FUZZ_CHECK(!logs() || port_has_failed(liar.port) || driver_log_is_complete(&liar));
}

static void restart(unsigned base)
{
    for (size_t i = 0; i < liar.handshake_n; i++)
        if (liar.handshake[i].vhost.request == VHOST_SET_VRING_BASE)
            liar.handshake[i].vhost.ring.value = base;
    guard(false);
    driver_plug(&liar, &sw, 1);
    guard(true);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    guests_open(p, n, MEMIF, 3);
    if (liar.is.layout != MEMIF)
        add_nvdimm();
    driver_plug(&liar, &sw, 1);
    guard(true);
    for (unsigned frames = next() % 8; frames--;) {
        struct virtio_net_hdr offload;
        fill(&offload, sizeof(offload));
        fill(frame_fill(frame, 300, 1, 0xff, 0) + 12, next());
        driver_send(&liar, 0, frame, next16() + 1, &offload);
    }
    for (unsigned step = 0; step < STEPS_MAX && input < input_end; step++) {
        unsigned how = next(), at = next16();
        if (how < 128) {
            fill(liar.memory + at % (RINGS * RING_BYTES), how % 16 + 1);
        } else if (how < 192) {
            fill(liar.memory + SHARED_BYTES - 16 * SLOTS + at % (15 * SLOTS), how % 16 + 1);
        } else if (how < 248 || liar.is.layout == MEMIF) {
            checked_exchange(FRAME_BYTES_MIN + at, how % 8 == 1);
        } else if (how < 254) {
            struct message enable = vhost_says(
                VHOST_SET_VRING_ENABLE, 8, (uint64_t)(at % 2) << 32 | TX, -1);
            if (!port_has_failed(liar.port))
                FUZZ_CHECK(how < 250 ? driver_say(&liar, &enable) : driver_log(&liar, at % 4));
        } else {
            restart(at);
        }
    }
    checked_exchange(60, true);
    guard(false);
    return guests_close();
}
