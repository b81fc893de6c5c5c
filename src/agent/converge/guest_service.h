/* guest_service.h: keeps kard-guest's table in sync with this node's routers, and reports its
 * state. Without a routed overlay there is no connection, so systemd does not start it. */
#ifndef KAR_AGENT_CONVERGE_GUEST_SERVICE_H
#define KAR_AGENT_CONVERGE_GUEST_SERVICE_H

#include "agent/state.h"

void guest_service_make(struct agent *a);
void guest_service_hears(struct agent *a, const struct agent_event *ev);
bool guest_service_work(struct agent *a);
time_ms guest_service_deadline(const struct agent *a);
void guest_service_done(struct agent *a);

/* For health.c: a router whose guests are not served as configured is degraded. */
bool guest_service_look(struct agent *a);
void guest_service_judge(struct agent *a);
void guest_service_checks(const struct agent *a, struct checks *ret);

/* false: this node does not need it. */
bool guest_service_state(const struct agent *a, bool *ret_answers);
/* By enum guest_counter, as last reported; NULL: the router has no overlay here. */
const uint64_t *guest_service_counters(const struct agent *a, const object_id *router);

#endif
