/* probe_fuzz.c: ARP and ICMPv6 packets. An accepted reply yields an address out of the packet. */
#include <string.h>

#include "agent/probe.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    for (unsigned family = 4; family <= 6; family += 2) {
        struct ip ip;
        if (probe_reply(family, p, n, &ip))
            FUZZ_CHECK(ip.family == family && memmem(p, n, ip.b, ip_bits(&ip) / 8));
    }
    return 0;
}
