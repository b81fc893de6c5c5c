/* port_firewall.h: applies firewalls to the ports and overlays of a node (docs/adr/0063). */
#ifndef KAR_NETCFG_KINDS_PORT_FIREWALL_H
#define KAR_NETCFG_KINDS_PORT_FIREWALL_H

#include "intent/kinds/firewall.h"
#include "netcfg/state/link_scope.h"

struct here;
struct renderer;

/* For a port or an overlay: whether the kernel can apply its firewalls; a note otherwise. */
bool render_can_firewall(struct renderer *r, const struct object *o);
void firewall_needs(struct here *h);
/* When the links are sorted and the filter entries rendered. An object that is left out has its
 * firewalls all the same: its guests may be running. */
void render_firewalls(struct renderer *r);

bool firewalls_are_rendered(const struct netstate *s);

/* port_firewall_scope.c. A scope without tenants has no elements that ports share. Whether those of
 * the whole desired state stay as they are. */
bool firewalls_fit_scope(const struct scope_states *s);
/* Adds the layers that other networks use as well to both renders of a tenant scope, and leaves
 * these unsorted. false: the change needs a full render. */
bool firewalls_complete_scope(const struct scope_states *s);

/* The `link` of the elements that stand for a rule, and count its packets. Equal rules of one
 * firewall have the same. */
struct firewall_tag {
    char s[IFNAME_BYTES];
};
struct firewall_tag firewall_rule_tag(
    const struct object *firewall, enum firewall_direction d, const struct firewall_rule *rule);

#endif
