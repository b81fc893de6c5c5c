/* exits.h: runs the election of each router's active exit node (converge/exit_election.h): reads
 * the members' published status, sends the ARP probes, and tells rendering the result. */
#ifndef KAR_AGENT_CONVERGE_EXITS_H
#define KAR_AGENT_CONVERGE_EXITS_H

#include "agent/state.h"
#include "netcfg/render/render.h"

void exits_make(struct agent *a);
bool exits_work(struct agent *a);
time_ms exits_deadline(const struct agent *a);
void exits_done(struct agent *a);

/* AE_INTENT_CHANGED, AE_AT_REST. */
void exits_hear(struct agent *a, const struct agent_event *ev);
/* A member's state or its published exits have changed. */
void exits_refresh(struct agent *a);

/* This node's part of its published status, the caller's; NULL: it is no exit node. */
struct value *exits_fact(const struct agent *a);
size_t exits_fact_bytes(const struct agent *a);

/* `exit_of` of struct render_host. */
enum render_election exits_election_of(
    void *agent, const struct object *router, const char **ret_node);
/* NULL: the router has no exit nodes, or none is known to work. */
const char *exit_active_node(const struct agent *a, const struct object *router);
/* `exits` of the status (docs/api.md), the caller's; NULL: no router has exit nodes. */
struct value *exits_value(const struct agent *a);
/* How often this node has taken the role from another since kard started. */
uint64_t exit_takeovers(const struct agent *a, const struct object *router);

/* For converge/health.h. true: there is news. */
bool exits_look(struct agent *a);
void exits_judge(struct agent *a);

#endif
