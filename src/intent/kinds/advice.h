/* advice.h: actions (schema/action.h) for overlay and VNI faults that several modules report. Each
 * function returns NULL if no such action would help. */
#ifndef KAR_INTENT_KINDS_ADVICE_H
#define KAR_INTENT_KINDS_ADVICE_H

#include "intent/kinds/ends.h"
#include "schema/action.h"

/* Asks for a static address for the underlay interface of each of these endpoints. */
struct value *advice_endpoint_addresses(
    const struct intent *in, const struct end *const *ends, size_t n);

/* Raises the MTU of the NIC or bond below the overlay's endpoint on a node, so that the underlay
 * has `mtu`. */
struct value *advice_underlay_mtu(
    const struct intent *in, const struct object *overlay, const char *node, unsigned mtu);

/* Creates the overlay as a mesh, which may share its endpoints with other overlays. `keep_vni`:
 * whether its VNI is free. */
struct value *advice_mesh(const struct object *overlay, bool keep_vni);

/* Asks for the range of a VNI pool; pool NULL: for the cluster's vni_range. */
struct value *advice_vni_range(const struct intent *in, const char *pool);

#endif
