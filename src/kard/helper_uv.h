/* helper_uv.h: carries the agent's requests to the root helper, and watches the host's resolver. */
#ifndef KAR_KARD_HELPER_UV_H
#define KAR_KARD_HELPER_UV_H

#include <uv.h>

#include "agent/agent.h"

struct helper_uv;

/* `root` is that of --root, "" for none, and must outlive it. */
struct helper_uv *helper_uv_open(uv_loop_t *loop, struct agent *agent, const char *root);
/* Between two turns of the loop. true: the agent has been told something. */
bool helper_uv_work(struct helper_uv *h);
/* Frees itself once its handles are closed. */
void helper_uv_close(struct helper_uv *h);

#endif
