/* alert_uv.h: runs the alert hook of kard.yaml: one child process at a time, which is the
 * operator's command, or curl for a webhook. */
#ifndef KAR_KARD_ALERT_UV_H
#define KAR_KARD_ALERT_UV_H

#include <uv.h>

#include "kard/config.h"

struct agent;
struct alert_uv;

/* NULL: no hook is configured; the other functions accept that. `config` must outlive it. */
struct alert_uv *alert_uv_open(
    uv_loop_t *loop, struct agent *agent, const struct config_alert *config);
/* Between two turns of the loop. With `stopping` no delivery begins. true: the agent has received a
 * result. */
bool alert_uv_work(struct alert_uv *h, bool stopping);
/* Whether a delivery has yet to end. kard waits for it before it stops, or it would be repeated. */
bool alert_uv_is_busy(const struct alert_uv *h);
/* It must not be busy. */
void alert_uv_free(struct alert_uv *h);

#endif
