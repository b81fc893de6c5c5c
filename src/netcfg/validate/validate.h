/* validate.h: validates a change against a dump of this node's kernel. Pure. */
#ifndef KAR_NETCFG_VALIDATE_H
#define KAR_NETCFG_VALIDATE_H

#include "netcfg/render/render.h"

/* Judges the operations' objects that stand on `node`: the parent exists, is up and can carry
 * VLANs; a name is not a foreign interface's; an uplink exists and is not enslaved elsewhere; the
 * VTEP's VLAN is active with a static address; the kernel has the feature. `after` is the intent
 * with the change applied. Errors and warnings carry at = "/docs/N/spec/…". Returns 0 or the code
 * of the first error. */
int validate_change(const struct intent *after, const struct ledger *l, const char *node,
    const struct op *ops, size_t ops_n, const struct netstate *actual,
    const struct kernel_features *features, struct errs *errs, struct errs *warnings);

struct vni_set;
/* The VNIs of tunnels here that other programs made. */
void validate_foreign_vnis(const struct netstate *actual, struct vni_set *ret);

#endif
