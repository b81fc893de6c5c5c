/* libvirt.h: names that the agent and the libvirt hook (src/libvirt) share. */
#ifndef KAR_BASE_LIBVIRT_H
#define KAR_BASE_LIBVIRT_H

/* Of kar's elements in the <metadata> of a domain. */
#define LIBVIRT_NAMESPACE "urn:kar:libvirt:1"
/* The alias of a TAP that the hook created because the agent could not. */
#define LIBVIRT_STAND_IN_ALIAS "kard-libvirt"

#endif
