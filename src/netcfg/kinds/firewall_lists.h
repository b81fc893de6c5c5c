/* firewall_lists.h: the rules of firewalls as lists of layers in the kernel's sets, and the ports
 * that these rules refer to (nftables/part_firewall.h). Private to port_firewall*.c. */
#ifndef KAR_NETCFG_KINDS_FIREWALL_LISTS_H
#define KAR_NETCFG_KINDS_FIREWALL_LISTS_H

#include "intent/kinds/firewall_table.h"
#include "netcfg/nftables/element.h"
#include "netcfg/render/render_parts.h"

struct firewall_lists { /* zero at first, except r */
    struct renderer *r;
    struct map layers;      /* the numbers that are in use */
    struct map heads;       /* hash of a list → its first layer */
    struct netstate groups; /* the FW_NEXT elements of the layers that have members */
};

/* The first layer of a firewall's rules in one network and VLAN; the list is rendered on first use.
 * `firewall` NULL: an empty list. In a scope without tenants nothing is rendered, and the result is
 * 0 unless the whole desired state has the list. */
uint32_t firewall_list(struct firewall_lists *l, const struct object *firewall,
    enum firewall_direction d, const struct firewall_network *network, uint16_t vlan);
/* Only the layers that all networks of the firewall share. */
void firewall_render_shared(
    const struct intent *in, const struct object *firewall, struct netstate *to);
/* After all lists: the addresses of the ports, of any node, whose firewall a rule refers to. */
void firewall_render_members(struct firewall_lists *l);
/* An element for an address that several ports may have, so that it belongs to none of them. */
void firewall_add_shared(struct netstate *to, struct element shared);
void firewall_lists_done(struct firewall_lists *l);

#endif
