/* netdev_bypass.h: maintains the tables with which the kernel forwards between the netdev ports
 * of a switch (vale/bypass_table.h). The worker handles addresses that do not fit. */
#ifndef KAR_VALE_SWITCH_NETDEV_BYPASS_H
#define KAR_VALE_SWITCH_NETDEV_BYPASS_H

#include "vale/counters.h"

struct bypass;

/* For the control thread. NULL if the table is of another version; the descriptor stays the
 * caller's. Leaving with NULL is fine. */
struct bypass *bypass_join(const char *vale, uint32_t ifindex, int table_fd);
void bypass_leave(struct bypass *b);
/* While the switch is paused. Rejoining continues a table of the previous process. Settling counts
 * what was already taken from the tables, which keep the rest. */
struct bypass *bypass_rejoin(const char *vale, int table_fd);
void bypass_settle(struct bypass *b, struct vale_counters *counters);

/* For the thread that has the port; see struct port_ops. */
void bypass_mac_changed(struct bypass *b, const uint8_t mac[6], bool known);
bool bypass_mac_was_active(struct bypass *b, const uint8_t mac[6]);
void bypass_set_mtu(struct bypass *b, uint32_t mtu);
/* Has the egress program add the tag (TPID << 16 | TCI) to the next frame that is sent with
 * BYPASS_TAG_PROTOCOL. false: there is no such program. bypass_tag_end follows the attempt. */
bool bypass_tag_begin(struct bypass *b, uint32_t tag);
/* Whether the frame left with its tag. If it left without, no further one is tried. */
bool bypass_tag_end(struct bypass *b, bool sent);
/* Adds what the kernel has forwarded since the last call. */
void bypass_count(struct bypass *b, struct vale_counters *counters);

#endif
