/* lldp_fuzz.c: whatever is sent on a cable. What is accepted has only printable texts. */
#include <string.h>

#include "agent/probe/lldp.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct lldp x;
    if (!lldp_parse(p, n, &x))
        return 0;
    const char *const texts[] = {x.chassis, x.port, x.port_description, x.system, x.description};
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        size_t length = strnlen(texts[i], LLDP_TEXT);
        FUZZ_CHECK(length < LLDP_TEXT && utf8_printable(texts[i], length));
    }
    FUZZ_CHECK(x.chassis[0] && x.port[0] && x.vlan <= 4094 && x.vlans_n <= LLDP_VLANS_MAX);
    return 0;
}
