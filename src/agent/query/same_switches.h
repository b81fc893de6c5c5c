/* same_switches.h: compares the bonds of different nodes that connect to the same physical
 * switches, and so need the same settings. */
#ifndef KAR_AGENT_QUERY_SAME_SWITCHES_H
#define KAR_AGENT_QUERY_SAME_SWITCHES_H

struct agent;
struct checks;

struct netstate;

/* For doctor: the settings in which a bond of this node differs from one of another. */
void same_switches_checks(const struct agent *a, const struct netstate *s, struct checks *ret);

#endif
