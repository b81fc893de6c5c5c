/* guest_config.h: the configuration with which a hypervisor attaches a guest to a port or a switch:
 * QEMU's arguments, libvirt's XML and Proxmox VE's stanza. */
#ifndef KAR_AGENT_QUERY_GUEST_CONFIG_H
#define KAR_AGENT_QUERY_GUEST_CONFIG_H

#include "agent/query/kernel_view.h"

/* Adds the members to this node's part of `live`, whose other members must be complete. Nothing is
 * added for an object that such a guest cannot use. */
void guest_config_add(
    const struct agent *a, const struct live *l, const struct object *o, struct value *live);

#endif
