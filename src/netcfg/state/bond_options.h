/* bond_options.h: which settings the kernel accepts for a bond, and the options that kar has no
 * field for. Those are carried as the kernel reported them when a bond is recreated. */
#ifndef KAR_NETCFG_BOND_OPTIONS_H
#define KAR_NETCFG_BOND_OPTIONS_H

#include "netcfg/state/netstate.h"

struct value;

struct bond_option {
    const char *name; /* as in ip-link(8) */
    uint8_t number;   /* IFLA_BOND_… */
    const uint8_t *payload;
    size_t bytes;
};

/* Records the kernel's attribute, unless kar has a field for it, it is read-only, it has its
 * default value, or there is no room left. */
void bond_options_add(struct bond_options *o, unsigned number, const void *payload, size_t bytes);
/* for (size_t at = 0; bond_options_each(o, &at, &option);) */
bool bond_options_each(const struct bond_options *o, size_t *cursor, struct bond_option *ret);
/* Whether the kernel accepts the option when it creates this bond. */
bool bond_accepts_option(const struct netif *bond, const struct bond_option *option);
/* The bond's attributes without those that the kernel refuses in its mode or with its monitor. */
uint64_t bond_accepted_attrs(const struct netif *bond);
/* Whether the bond's MAC address follows its active member (fail_over_mac active). */
bool bond_follows_active_mac(const struct netif *bond);

/* The journal's form; NULL stands for no options. */
struct value *bond_options_to_value(const struct bond_options *o);
bool bond_options_from_value(const struct value *v, struct bond_options *ret);

#endif
