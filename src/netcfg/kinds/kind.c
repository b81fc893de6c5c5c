/* kind.c: the table of kinds, out of the list of schema/kinds.h. */
#include "netcfg/kinds/kind.h"

#define NETCFG_DECLARED(NAME, name, traits) extern const struct kind_netcfg netcfg_of_##name;
#define NETCFG_LISTED(NAME, name, traits) [KIND_##NAME] = &netcfg_of_##name,

KINDS_PLACED(NETCFG_DECLARED)

const struct kind_netcfg *netcfg_of(enum kind kind)
{
    static const struct kind_netcfg *const kinds[KIND_COUNT] = {KINDS_PLACED(NETCFG_LISTED)};
    return kinds[kind];
}
