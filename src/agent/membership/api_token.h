/* api_token.h: the changes that create and revoke API tokens. They need no quorum. */
#ifndef KAR_AGENT_MEMBERSHIP_API_TOKEN_H
#define KAR_AGENT_MEMBERSHIP_API_TOKEN_H

#include "agent/state.h"

struct agent_task *agent_api_token_create(
    void *ctx, const struct agent_api_token_ask *ask, const struct agent_sink *sink);
struct agent_task *agent_api_token_revoke(
    void *ctx, const struct agent_api_token_ask *ask, const struct agent_sink *sink);

#endif
