/* same_switches.h: bonds of several nodes that lead to the same switches, which have one setting
 * for all of them. */
#ifndef KAR_AGENT_QUERY_SAME_SWITCHES_H
#define KAR_AGENT_QUERY_SAME_SWITCHES_H

struct agent;
struct checks;

struct netstate;

/* For doctor: the settings in which a bond of this node differs from one of another. */
void same_switches_checks(const struct agent *a, const struct netstate *s, struct checks *ret);

#endif
