/* overlay_rivals.h: other tunnels that have an overlay's VNI or UDP port. Private to
 * kind_overlay.c. `kind` is that of the overlay's devices; family 0 stands for any. */
#ifndef KAR_NETCFG_KINDS_OVERLAY_RIVALS_H
#define KAR_NETCFG_KINDS_OVERLAY_RIVALS_H

#include "netcfg/kinds/kind.h"

/* Another program took the VNI while the tunnel was absent, such as during a boot. false with a
 * note that names its device, which the kernel's error would not. */
bool overlay_has_no_rival(
    struct renderer *r, const struct object *o, enum linkkind kind, uint8_t family);
/* The same before a change. */
void overlay_check_rivals(struct here *h, enum linkkind kind, uint8_t family);

#endif
