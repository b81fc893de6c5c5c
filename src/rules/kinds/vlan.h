/* vlan.h: VLANs on VLANs. */
#ifndef KAR_RULES_KINDS_VLAN_H
#define KAR_RULES_KINDS_VLAN_H

#include "intent/intent.h"

enum { VLANS_STACKED_MAX = 3 }; /* tags on one frame */

struct vlan_stack {
    unsigned beneath;               /* VLAN objects; VLANS_STACKED_MAX: too many, or a loop */
    const struct object *on_switch; /* the parent of the lowest one, if that is a switch */
};
struct vlan_stack vlan_stack_of(const struct intent *in, const struct object *o, const char *node);

#endif
