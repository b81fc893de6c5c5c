/* firewall_counters.h: the packets that the rules of firewalls have admitted, and those that no
 * rule has. */
#ifndef KAR_AGENT_QUERY_FIREWALL_COUNTERS_H
#define KAR_AGENT_QUERY_FIREWALL_COUNTERS_H

#include "agent/state.h"
#include "intent/kinds/firewall.h"

struct firewall_counts { /* of this node */
    struct map rules;    /* tag → uint64_t */
    struct map drops[2]; /* by direction: interface → uint64_t */
};

/* Empty if the node has no firewall, or its kernel cannot be read. */
void firewall_counters_read(struct agent *a, struct firewall_counts *ret);
void firewall_counters_done(struct firewall_counts *c);
/* Takes the count of a rule out of `c`, so that of equal rules the first one has it. false: the
 * kernel does not have the rule. */
bool firewall_counters_take(struct firewall_counts *c, const struct object *firewall,
    enum firewall_direction d, const struct firewall_rule *rule, uint64_t *ret_packets);

/* Adds to the result of object.show `counters` of a firewall, or `firewall_drops` of a port or an
 * overlay that lists one. */
void firewall_counters_show(struct agent *a, const struct object *o, struct value *shown);
/* Adds the `counters` that another node has shown, and that are not to be trusted. */
void firewall_counters_merge(struct value *shown, const struct value *said);
/* `used_by` of a firewall: the first switches, overlays and ports that list it. NULL: none does, or
 * `o` is no firewall. */
struct value *firewall_users_value(const struct agent *a, const struct object *o);

#endif
