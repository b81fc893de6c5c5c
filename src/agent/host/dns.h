/* dns.h: keeps the host's resolver in sync with the desired name servers (dns_wanted.h). */
#ifndef KAR_AGENT_HOST_DNS_H
#define KAR_AGENT_HOST_DNS_H

#include "agent/agent.h"
#include "agent/delta.h"

/* Whether the resolver has to be watched. */
bool dns_is_in_use(const struct agent *a);
/* Reports the resolver's state. `stamp` differs after each change. */
void dns_resolver_is(struct agent *a, uint64_t stamp, bool has_resolved);
bool dns_has_resolved(const struct agent *a);

#endif
