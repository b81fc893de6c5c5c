/* message.h: WireGuard's generic netlink messages (linux/wireguard.h), to and from rows. */
#ifndef KAR_NETCFG_WIREGUARD_MESSAGE_H
#define KAR_NETCFG_WIREGUARD_MESSAGE_H

#include "base/crypto.h"
#include "netcfg/plan/plan.h"

struct nl_msg;
struct nlmsghdr;

/* Appends the rows in one message of a dump of the interface: hostile bytes, already framed. */
void wireguard_decode(struct nlmsghdr *h, struct netstate *ret);
/* Appends the attributes of WG_CMD_SET_DEVICE for an operation. */
void wireguard_encode(const struct kop *op, const struct dh_secret *key, struct nl_msg *ret);

#endif
