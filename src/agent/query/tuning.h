/* tuning.h: the driver settings, queues and drops of this node's NICs. */
#ifndef KAR_AGENT_QUERY_TUNING_H
#define KAR_AGENT_QUERY_TUNING_H

#include "agent/state.h"
#include "netcfg/device/report.h"

struct checks;

/* false: the link is no NIC, or this kernel has no devices. Else the caller frees ret->state. */
bool tuning_read(struct agent *a, const struct netif *l, struct device_report *ret);
/* The member `device` of nic.show; NULL as above. */
struct value *tuning_describe(struct agent *a, const struct netif *l);
/* For doctor: advice for the NICs in use, and the offloads and bonds beneath overlays. */
void tuning_checks(struct agent *a, const struct netstate *s, struct checks *ret);

#endif
