/* descriptor_fuzz.c: a guest queues frames with any headers, then writes anything over its rings
 * and its indirect table, while the switch forwards both ways and is restarted. */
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

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    guests_open(p, n, MEMIF, 3);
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
        } else if (how < 255 || liar.is.layout == MEMIF) {
            exchange(FRAME_BYTES_MIN + at);
        } else {
            guard(false);
            driver_plug(&liar, &sw, 1);
            guard(true);
        }
    }
    exchange(60);
    guard(false);
    return guests_close();
}
