/* domain_fuzz.c: a libvirt domain's XML, as the hook reads it. What is accepted is safe to use in
 * paths, commands and documents. */
#include <string.h>

#include "base/name.h"
#include "base/utf8.h"
#include "fuzz.h"
#include "libvirt/domain.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct domain d;
    struct err e = {0};
    int r = domain_parse((const char *)p, n, &d, &e);
    FUZZ_CHECK(r == 0 ? domain_uuid_valid(d.uuid) : e.code != ERR_OK && e.what[0]);
    FUZZ_CHECK(!d.uuid[0] || domain_uuid_valid(d.uuid));
    FUZZ_CHECK(utf8_printable(d.name, strlen(d.name)) && d.uid >= -1 && d.uid < UINT32_MAX);
    for (size_t i = 0; d.ports && i < d.ports->n; i++) {
        const struct value *spec = d.ports->v[i];
        FUZZ_CHECK(i < DOMAIN_PORTS_MAX && name_valid(d.ports->keys[i]));
        FUZZ_CHECK(ifname_valid(IFNAME_OF(d.ports->keys[i])));
        FUZZ_CHECK(!value_get_text(spec, "switch") != !value_get_text(spec, "vale"));
    }
    domain_done(&d);
    return 0;
}
