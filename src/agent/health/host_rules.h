/* host_rules.h: follows the rules of the host's firewall, and reports the routers, switches,
 * tunnels and ports that they block (docs/adr/0071). */
#ifndef KAR_AGENT_HEALTH_HOST_RULES_H
#define KAR_AGENT_HEALTH_HOST_RULES_H

#include "agent/state.h"
#include "netcfg/foreign/flow.h"

/* The next full second, at which the checks of the firewall share one wake-up. */
time_ms host_rules_next_poll(const struct agent *a);
/* Reads the rules if they have changed. Errors: ERR_KERNEL, ERR_BUSY. */
int host_rules_refresh(struct agent *a, struct err *e);
/* The rules before their last change; NULL until they are first read. */
const struct foreign_rules *host_rules_previous(const struct agent *a);
/* Whether the last read has shown that no other program's rules see bridged packets. */
bool host_rules_ignore_bridged(const struct agent *a);
/* With the rules of the last read, and valid until the next. */
struct flow_site host_rules_site(const struct agent *a, const struct netstate *actual);
/* The state that the firewall sees on a broadcast to the host from a bridge's only port. */
enum tracked_state host_rules_broadcast_state(const struct agent *a);
/* The state that the firewall sees on the packets of a tunnel device. */
enum tracked_state host_rules_tunnel_state(const struct agent *a, const struct netif *tunnel);
/* "the firewall of NODE blocks SUBJECT", with cause and remedy. `l` is not empty. */
void host_rules_explain(
    const struct agent *a, const struct objections *l, const char *subject, struct err *ret);
/* Reads the rules. The finding if they block the cluster's port, or NULL. */
const struct err *host_rules_blocked_cluster(struct agent *a);
/* "tunnel packets (UDP port 4789)". */
const char *host_rules_tunnel_subject(const struct objections *l, struct err_text *ret);

#endif
