/* dhcp.h: tracks which interfaces need a DHCP lease, and their current leases. dhcp_uv.c runs the
 * client processes. */
#ifndef KAR_AGENT_HOST_DHCP_H
#define KAR_AGENT_HOST_DHCP_H

#include "agent/agent.h"
#include "agent/host/dhcp_client.h"
#include "netcfg/host/lease.h"

struct agent_dhcp {
    struct leases held;
    struct dhcp_clients clients;
    bool moved; /* the result of agent_dhcp_wanted may have changed */
};

/* A client that is to run. */
struct dhcp_job {
    char link[IFNAME_BYTES];   /* the lease is kept under this name */
    char device[IFNAME_BYTES]; /* where the client runs: the link, or the switch or bond above it */
    bool has_id;               /* false: the client's default, the MAC address */
    struct dhcp_id id;
};
bool dhcp_job_equal(const struct dhcp_job *a, const struct dhcp_job *b);

/* The clients that are to run now, at most max. false: nothing changed since the last call, ret is
 * untouched. */
bool agent_dhcp_wanted(struct agent *a, struct dhcp_job *ret_jobs, size_t max, size_t *ret_n);
/* The lease that the object asked for; NULL: it has none. */
const struct lease *agent_dhcp_lease_of(const struct agent *a, const struct object *o);
/* Call before starting a client. true: there is a lease, and ret_ip is the address to request. */
bool agent_dhcp_starts(struct agent *a, const char *link, char ret_ip[IP_TEXT]);
/* Drops the lease that is held for the link, if any. */
void agent_dhcp_forget(struct agent *a, const char *link);
/* Reports that the client program is missing. The next line from any client clears this. */
void agent_dhcp_no_client(struct agent *a);
/* Handles one line of a client's output, which is untrusted. The lease is stored, so that the
 * address survives a restart of kard until it expires. Errors: ERR_SYNTAX. */
int agent_dhcp_line(struct agent *a, const char *link, const char *line, struct err *e);

#endif
