/* token.h: the join tokens that this node created: stored, listed and redeemed. */
#ifndef KAR_AGENT_MEMBERSHIP_TOKEN_H
#define KAR_AGENT_MEMBERSHIP_TOKEN_H

#include "api/agent.h"

struct agent;

enum {
    TOKENS_MAX = 1024, /* stored by one node */
    TOKEN_EXPIRES_MS = 24 * 3600 * 1000,
    TOKEN_EXPIRES_S_MAX = 30 * 24 * 3600,
    TOKEN_PREVIEWS_MAX = 32, /* dry runs of a join: each costs work, and tries one node name */
    TOKEN_KEEP_DAYS = 7,     /* after expiry, so that a late join is told the reason */
};

/* API methods. */
struct agent_task *agent_token_create(
    void *ctx, const struct agent_token_ask *ask, const struct agent_sink *sink);
int agent_token_list(void *ctx, struct value **ret, struct err *e);
struct agent_task *agent_token_revoke(void *ctx, const char *id, const struct agent_sink *sink);

/* GA_REDEEM: a joining node has the secret. Borrows `request`; answers with GE_REDEEMED. */
void agent_token_redeem(struct agent *a, uint64_t number, const struct buf *request);

#endif
