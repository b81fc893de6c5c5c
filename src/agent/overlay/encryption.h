/* encryption.h: the agent's part in encrypted overlays: the nodes' WireGuard keys, and the state of
 * the sessions (docs/adr/0047).
 *
 * The private key is derived from the node's identity key, and goes only to the kernel. The public
 * key is in the node's object, signed by the identity key. */
#ifndef KAR_AGENT_OVERLAY_ENCRYPTION_H
#define KAR_AGENT_OVERLAY_ENCRYPTION_H

#include "netcfg/render/render.h"

struct agent;

enum {
    ENCRYPTION_POLL_MS = 5000, /* the kernel does not announce changes of WireGuard settings */
    KEY_EXPECTED_MS = 30000,   /* after that, a key that is not published is a fault */
    ROAMING_SILENT_MS = 15000, /* WireGuard answers within KEEPALIVE_TIMEOUT + REKEY_TIMEOUT */
    SESSION_LIFETIME_S = 180,  /* WireGuard's REJECT_AFTER_TIME */
    WIREGUARD_FIELD_BYTES = 44 + 1 + 88 + 1, /* key and signature in Base64 */
};

/* --- keys --- */

/* render_host.key_of, with the agent as its context. */
enum render_key encryption_key_of(void *agent, const struct object *node, uint8_t ret_key[32]);
/* Whether this node needs its key published, and a node object with this spec does not have it. */
bool encryption_is_unpublished(const struct agent *a, const struct value *spec);
void encryption_publish(const struct agent *a, struct value *spec);

/* --- tunnels --- */

/* Seconds since the last handshake with a member, as last polled; -1 if there was none. */
int64_t encryption_handshake_age(const struct agent *a, const node_id *node);
bool encryption_has_session(const struct agent *a, const node_id *node);
/* The underlay interface of an encrypted tunnel, whose parent is the WireGuard interface; NULL for
 * any other link. ret_address may be NULL. */
const struct netif *encryption_underlay(const struct agent *a, const struct netstate *s,
    const struct netif *tunnel, struct ip *ret_address);

#endif
