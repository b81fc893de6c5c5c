/* labels.h: the conntrack labels in which kar keeps its state of a connection.
 *
 * Other programs overwrite the whole conntrack mark, or copy it into the packet mark, so kar does
 * not use it. A rule can only set a label; sweeps (conntrack/sweep.h) also clear them. An entry has
 * room for labels only if some rule used them when it was created. */
#ifndef KAR_NETCFG_NFTABLES_LABELS_H
#define KAR_NETCFG_NFTABLES_LABELS_H

#include "netcfg/nftables/part.h"

/* Firewalls have labels for the end that sent a connection's first tracked packet (CLIENT) and for
 * the other one (SERVER). ADMITTED: its packets skip the rules. INBOUND and OUTBOUND: the rules
 * that admitted the connection, and that are searched again when ADMITTED is cleared. */
#define LABEL_CLIENT_INBOUND 112
#define LABEL_SERVER_INBOUND 113
#define LABEL_CLIENT_OUTBOUND 114
#define LABEL_SERVER_OUTBOUND 115
#define LABEL_CLIENT_ADMITTED 116
#define LABEL_SERVER_ADMITTED 117
#define LABEL_BALANCED 118 /* on the node that translates the connection */
#define LABEL_HEALTH_CHECK 119
/* Some port has admitted a packet to an address that no port lists. It counts only until the server
 * has INBOUND or OUTBOUND. */
#define LABEL_SERVER_UNDECIDED 120
#define LABEL_DETOUR 121   /* a direct connection to a target has passed the gateway */
#define LABEL_HAS_ROOM 122 /* set to find out whether the entry can have labels */
#define LABEL_REZONED 123  /* it has another zone in a firewall bridge (part_zones.c) */

enum { LABEL_FIRST = 112, LABELS = 16 };

/* For rules. */
#define LABEL(name) NFT_TEXT(LABEL_##name)
#define HAS_LABEL(name) "ct label " LABEL(name) " "
#define LACKS_LABEL(name) "ct label ! " LABEL(name) " "
#define SET_LABEL(name) "ct label set " LABEL(name) " "

/* For the member `labels` of a connection. */
#define LABEL_BIT(name) (1U << (LABEL_##name - LABEL_FIRST))
enum {
    FW_CLIENT_INBOUND = LABEL_BIT(CLIENT_INBOUND),
    FW_SERVER_INBOUND = LABEL_BIT(SERVER_INBOUND),
    FW_CLIENT_OUTBOUND = LABEL_BIT(CLIENT_OUTBOUND),
    FW_SERVER_OUTBOUND = LABEL_BIT(SERVER_OUTBOUND),
    FW_CLIENT_ADMITTED = LABEL_BIT(CLIENT_ADMITTED),
    FW_SERVER_ADMITTED = LABEL_BIT(SERVER_ADMITTED),
    FW_SERVER_UNDECIDED = LABEL_BIT(SERVER_UNDECIDED),
    FW_CLIENT_BITS = FW_CLIENT_INBOUND | FW_CLIENT_OUTBOUND | FW_CLIENT_ADMITTED,
    FW_SERVER_BITS = FW_SERVER_INBOUND | FW_SERVER_OUTBOUND | FW_SERVER_ADMITTED,
    FW_BITS = FW_CLIENT_BITS | FW_SERVER_BITS | FW_SERVER_UNDECIDED,
    BALANCED_BIT = LABEL_BIT(BALANCED),
    /* In an edit: an entry without room is recreated. */
    HAS_ROOM_BIT = LABEL_BIT(HAS_ROOM),
};

/* Version 0.5 kept the first eight in the highest byte of the conntrack mark. */
static inline uint32_t labels_in_old_mark(uint32_t mark)
{
    return mark >> 24;
}

#endif
