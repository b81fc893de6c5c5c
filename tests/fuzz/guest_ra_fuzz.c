/* guest_ra_fuzz.c: 16 bytes of source address, and a router solicitation from it. */
#include "../unit/guest/guest_world.h"
#include "fuzz.h"
#include "guest/core/ra.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    static struct table t;
    static time_ms now;
    struct ip from = {.family = 6};
    if (n < sizeof(from.b))
        return 0;
    if (now == 0)
        world_init(&t);
    struct segment *s = world_segment(&t, 1);
    memcpy(from.b, p, sizeof(from.b));
    if (ra_solicited(&t, s, &from, 255, p + sizeof(from.b), n - sizeof(from.b), now += 1000))
        FUZZ_CHECK(ip_is_link_local(&from) || prefix_contains(&s->is.gateway6, &from));
    return 0;
}
