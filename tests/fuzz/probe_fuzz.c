/* probe_fuzz.c: ARP and ICMPv6 packets, also in frames. An accepted reply yields an address out of
 * the packet. Also the responses to HTTP health checks. */
#include <string.h>

#include "agent/probe/guest_probe.h"
#include "agent/probe/probe.h"
#include "agent/probe/service_check.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    for (unsigned family = 4; family <= 6; family += 2) {
        struct ip ip;
        if (probe_reply(family, p, n, &ip))
            FUZZ_CHECK(ip.family == family && memmem(p, n, ip.b, ip_bits(&ip) / 8));
    }
    struct guest_frame f = {.n = n < GUEST_FRAME_MAX ? n : GUEST_FRAME_MAX};
    struct mac mac;
    struct ip ip;
    if (n)
        memcpy(f.bytes, p, f.n);
    if (guest_reply(&f, &ip, &mac))
        FUZZ_CHECK(memmem(p, f.n, ip.b, ip_bits(&ip) / 8) && mac_is_unicast(&mac));
    unsigned status = http_check_status(p, n);
    FUZZ_CHECK(status == 0 || (status >= 100 && status <= 599));
    return 0;
}
