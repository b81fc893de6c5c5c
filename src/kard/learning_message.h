/* learning_message.h: forwarding and neighbour entries as rtnetlink messages. Pure. */
#ifndef KAR_KARD_LEARNING_MESSAGE_H
#define KAR_KARD_LEARNING_MESSAGE_H

#include "agent/overlay/learning_wire.h"
#include "netlink/client.h"

/* Parses a message that passed nlmsg_ok. false: it is none of the entries of learning_wire.h. */
bool learning_message_read(struct nlmsghdr *h, struct table_entry *ret);
/* A request that is answered only if it fails. */
struct nl_msg *learning_message_write(const struct table_entry *x);
/* The dump request for a bridge's forwarding entries, or for its neighbours. */
struct nl_msg *learning_message_dump(uint32_t bridge, bool neighbours);

#endif
