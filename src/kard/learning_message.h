/* learning_message.h: forwarding and neighbour entries as rtnetlink messages. Pure. */
#ifndef KAR_KARD_LEARNING_MESSAGE_H
#define KAR_KARD_LEARNING_MESSAGE_H

#include "agent/learning_wire.h"
#include "base/buf.h"

/* One whole message. false: it is none of the entries of learning_wire.h. */
bool learning_message_read(const uint8_t *p, size_t n, struct table_entry *ret);
/* Appends a request that is answered only if it fails. */
void learning_message_write(const struct table_entry *x, uint32_t sequence, struct buf *ret);
/* Appends the request for a bridge's forwarding entries, or for its neighbours. */
void learning_message_dump(uint32_t bridge, bool neighbours, uint32_t sequence, struct buf *ret);

#endif
