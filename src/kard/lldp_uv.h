/* lldp_uv.h: sends and receives LLDP frames (agent/probe/lldp.h) on a packet socket. */
#ifndef KAR_KARD_LLDP_UV_H
#define KAR_KARD_LLDP_UV_H

#include <uv.h>

#include "agent/probe/lldp.h"
#include "kard/config.h"

struct lldp_uv;

struct lldp_uv *lldp_uv_new(enum config_lldp announce);
const struct lldp_wire *lldp_uv_wire(const struct lldp_uv *l); /* valid as long as `l` */
void lldp_uv_start(struct lldp_uv *l, uv_loop_t *loop, struct agent *agent);
/* The loop must run until the handles are closed. */
void lldp_uv_stop(struct lldp_uv *l);
void lldp_uv_free(struct lldp_uv *l); /* the loop has ended */

#endif
