/* bond.h: the settings that each bonding mode supports. */
#ifndef KAR_RULES_KINDS_BOND_H
#define KAR_RULES_KINDS_BOND_H

#include <stdbool.h>

enum {
    BONDS_NESTED_MAX = 2, /* a bond of bonds of NICs */
    BOND_ARP_TARGETS_MAX = 6,
};

/* It tells a tunnel's flows apart by their UDP source ports. */
#define BOND_NEW_HASH_POLICY "layer3+4"

/* Whether a bond of this mode has the field. mode NULL: one that kar does not know. */
bool bond_mode_has(const char *mode, const char *field);

#endif
