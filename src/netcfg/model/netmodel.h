/* netmodel.h: models the effect of kernel operations on a netstate, as far as kar relies on it.
 * Private to netcfg.
 *
 * The fake kernel and prediction use it. Every side effect here was observed on Linux 6.1 and
 * 6.18: deleting a link deletes its children and its veth peer, taking it down removes its IPv6
 * addresses and routes, secondary addresses are removed with their primary, and a bridge's MTU
 * follows its ports until it is set. */
#ifndef KAR_NETCFG_NETMODEL_H
#define KAR_NETCFG_NETMODEL_H

#include "netcfg/plan/plan.h"

/* 0 or the kernel's errno; on failure the state may be changed in part, as a kernel's would.
 * Work that is already done succeeds. The state stays sorted. */
int netmodel_apply(struct netstate *s, const struct kop *op);

/* Applies the leading operations, as long as they add endpoints of tunnels to one list and succeed.
 * Returns their number. A large mesh has too many of these rows to sort the state after each. */
size_t netmodel_add_endpoints(struct netstate *s, const struct kop *ops, size_t n);

/* The row with this key, also in an unsorted state; NULL when there is none. */
void *netmodel_row(const struct netstate *s, enum row_kind k, const void *key);
/* Adds, replaces or deletes the operation's row, without side effects. */
int netmodel_row_apply(struct netstate *s, const struct kop *op);

/* Links (netmodel_link.c). */
int netmodel_link_create(struct netstate *s, const struct netif *wanted);
int netmodel_link_delete(struct netstate *s, const char *name);
int netmodel_link_rename(struct netstate *s, const char *from, const char *to);
/* The first step of a creation only: no mark, no address, down. What a crash in between leaves. */
int netmodel_link_create_half(struct netstate *s, const struct netif *wanted);

/* Attributes (netmodel_attr.c). */
int netmodel_link_set(struct netstate *s, const struct netif *wanted);
/* Lets the port go from its bridge and everything that comes with it. */
void netmodel_port_leave(struct netstate *s, struct netif *port);
void netmodel_bridge_mtu(struct netstate *s, const char *bridge);
/* A link too small for IPv6 has none of its settings; it has them anew when it has grown. */
void netmodel_ipv6_follows_mtu(struct netstate *s, struct netif *l);

#endif
