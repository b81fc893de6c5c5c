/* forwarding.c: see netcfg/host/forwarding.h. */
#include "netcfg/host/forwarding.h"

#include "base/mem.h"
#include "base/name.h"
#include "netcfg/rows/row.h"

struct netforwarding forwarding_row(
    enum forwarding_role role, uint8_t family, const char *interface)
{
    struct netforwarding row = {.role = role, .family = family};
    ifname_copy(row.interface, interface);
    return row;
}

const struct netforwarding *forwarding_find(
    const struct netstate *s, enum forwarding_role role, uint8_t family, const char *interface)
{
    const struct netforwarding key = forwarding_row(role, family, interface);
    if (role == FORWARDING_LINK)
        return rows_find(s, ROW_FORWARDING, &key);
    for (const struct netforwarding *f = s->forwardings.v; f < VEC_END(&s->forwardings); f++)
        if (f->role == role && f->family == family)
            return f;
    return NULL;
}
