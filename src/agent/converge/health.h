/* health.h: health checks: finds objects that are configured correctly but pass no traffic.
 *
 * Each check reports its findings for an object. The worst becomes the object's state in status,
 * doctor and the published node status (object_status). */
#ifndef KAR_AGENT_CONVERGE_HEALTH_H
#define KAR_AGENT_CONVERGE_HEALTH_H

#include "agent/host.h"
#include "netcfg/reconcile/reconcile.h"

struct agent;

void agent_health_make(struct agent *a);
/* What is made here may have changed, … */
void agent_health_touch(struct agent *a);
/* … in this object of this kind only. */
void agent_health_touch_object(struct agent *a, const object_id *id, enum kind kind);
/* The whole kernel was looked at: what is beside our objects may have changed, too, … */
void agent_health_kernel(struct agent *a);
/* … and what follows from it is done. */
void agent_health_rest(struct agent *a);
bool agent_health_work(struct agent *a);
time_ms agent_health_deadline(const struct agent *a);
void agent_health_done(struct agent *a);

/* For the parts, while they are asked: something is wrong with an object. */
void health_note(
    struct agent *a, const object_id *object, enum object_state state, const struct err *reason);
/* What is wrong with an object; false: nothing is. ret_since is monotonic. */
bool health_of(const struct agent *a, const object_id *object, enum object_state *ret_state,
    struct err *ret_reason, time_ms *ret_since);

#endif
