/* makers.h: other programs on this host that create or configure interfaces. */
#ifndef KAR_AGENT_QUERY_MAKERS_H
#define KAR_AGENT_QUERY_MAKERS_H

#include "agent/host.h"
#include "netcfg/host/maker.h"

struct agent;
struct netstate;

/* Their files; ret is the caller's (host_files_done). */
void agent_host_files(const struct agent *a, struct host_files *ret);

/* For doctor: what they made here, and whether they leave kar's interfaces alone. */
void maker_checks(const struct agent *a, const struct netstate *s, struct checks *l);

#endif
