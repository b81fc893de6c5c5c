/* drop_entry.h: one line in a port's list of recent drops, and what to do about it. */
#ifndef KAR_AGENT_MONITOR_DROP_ENTRY_H
#define KAR_AGENT_MONITOR_DROP_ENTRY_H

#include "intent/intent.h"
#include "netcfg/kernel/kernel.h"
#include "netcfg/nftables/part_drop_log.h"

struct drop_entry {
    char node[NODE_NAME_MAX + 1];
    uint8_t cause;    /* DROP_CAUSE_… */
    struct ip ip;     /* the peer, or the address that the guest used; family 0: see `mac` */
    struct mac mac;   /* the source of the frame */
    uint8_t protocol; /* of a firewall's entry with `ip` */
    uint16_t service; /* the port of TCP and UDP, the type of ICMP, or with `mac` the EtherType */
    int64_t packets;
    time_ms age_ms; /* of the last packet */
};

/* "firewall", "invalid", "address" or "mac", and "in" or "out". NULL: there is no such cause. */
const char *drop_cause_text(unsigned cause);
const char *drop_direction_text(unsigned cause);

/* From an element of DROP_LOG_FLOWS4 to DROP_LOG_FRAMES. */
struct drop_entry drop_entry_of(const struct element_count *count);
/* The members that nodes exchange. Reading takes hostile input; false: it is no entry. */
struct value *drop_entry_to_value(const struct drop_entry *x);
bool drop_entry_from_value(const struct value *v, struct drop_entry *ret);

/* Adds `service` and `reason` to such a value. With `check_rules` it finds out whether the port's
 * firewalls allow the packet by now, which visits all their rules. */
void drop_entry_explain(const struct intent *in, const struct object *port,
    const struct drop_entry *x, bool check_rules, struct value *to);

#endif
