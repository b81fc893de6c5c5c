/* ethernet_fuzz.c: ARP packets, VLAN beacons and tunnel keepalives. The bytes beyond a frame's
 * length change nothing, and an accepted beacon or keepalive is written back as it came. */
#include <string.h>

#include "agent/probe/frames.h"
#include "agent/probe/hello.h"
#include "fuzz.h"

static struct frame frame_of(const uint8_t *p, size_t n, uint8_t filler)
{
    struct frame f = {.n = (uint8_t)(n < FRAME_BYTES ? n : FRAME_BYTES)};
    memset(f.b, filler, sizeof(f.b));
    if (n > 0)
        memcpy(f.b, p, f.n);
    return f;
}

static void check_keepalive(const uint8_t *p, size_t n)
{
    struct hello_frame f = {.n = (uint16_t)(n < HELLO_FRAME_MAX ? n : HELLO_FRAME_MAX)}, written;
    struct hello h;
    if (n > 0)
        memcpy(f.b, p, f.n);
    if (!hello_read(&f, &h))
        return;
    hello_write(&h, 0, &written);
    FUZZ_CHECK(h.unheard_here <= h.unheard_n && written.n <= f.n);
    written.b[18] = f.b[18]; /* unknown flags are ignored */
    FUZZ_CHECK(memcmp(written.b, f.b, written.n) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    const struct frame frames[] = {frame_of(p, n, 0), frame_of(p, n, 0xff)};
    struct arp arp[2];
    struct beacon beacon[2];
    struct frame written;
    bool is_arp = arp_read(&frames[0], &arp[0]), is_beacon = beacon_read(&frames[0], &beacon[0]);
    check_keepalive(p, n);
    FUZZ_CHECK(is_arp == arp_read(&frames[1], &arp[1]));
    FUZZ_CHECK(is_beacon == beacon_read(&frames[1], &beacon[1]));
    if (is_arp)
        FUZZ_CHECK(memcmp(&arp[0], &arp[1], sizeof(arp[0])) == 0 && !is_beacon);
    if (!is_beacon)
        return 0;
    FUZZ_CHECK(ID_EQ(&beacon[0].vlan, &beacon[1].vlan));
    beacon_write(&beacon[0], &(struct mac){{2}}, 1, &written);
    FUZZ_CHECK(beacon_read(&written, &beacon[1]) && beacon[0].asks == beacon[1].asks &&
               ID_EQ(&beacon[0].node, &beacon[1].node) && ID_EQ(&beacon[0].vlan, &beacon[1].vlan));
    return 0;
}
