/* port_drop_log.h: which ports have a list of recent drops (nftables/part_drop_log.h). */
#ifndef KAR_NETCFG_KINDS_PORT_DROP_LOG_H
#define KAR_NETCFG_KINDS_PORT_DROP_LOG_H

#include "intent/intent.h"

struct renderer;

/* Whether the port has a guard or a firewall. */
bool port_logs_drops(const struct intent *in, const struct object *port);
/* The port's number in the tags of its entries. */
uint32_t port_drop_log_number(const struct object *port);
/* After all links. A kernel that lacks KF_NFT_DROP_LOG gets no elements, and blocks no port. */
void render_drop_logs(struct renderer *r);

#endif
