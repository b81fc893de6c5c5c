/* past_vnis.h: the VNIs that overlays had earlier, read from the stored ledger entries. */
#ifndef KAR_AGENT_CLUSTER_PAST_VNIS_H
#define KAR_AGENT_CLUSTER_PAST_VNIS_H

#include "agent/state.h"

/* For each overlay that released a VNI in the slots first..last, the first such VNI: object id →
 * number, as a pointer. Collected slots are skipped. ret is the caller's (map_done), also on
 * failure. Errors: ERR_STORE_*. */
int past_vnis(struct agent *a, uint64_t first, uint64_t last, struct map *ret, struct err *e);
/* 0: the overlay is not in the map. */
uint32_t past_vni(const struct map *vnis, const object_id *overlay);

#endif
