/* api_tokens.h: the API tokens that this node accepts and lists. membership/api_token.h creates
 * and revokes them. */
#ifndef KAR_AGENT_CLUSTER_API_TOKENS_H
#define KAR_AGENT_CLUSTER_API_TOKENS_H

#include "agent/cluster/members.h"
#include "agent/state.h"
#include "intent/history/api_token.h"

enum { API_TOKEN_LISTED_DAYS = 30 }; /* after its revocation or expiry */

/* for (size_t i = 0; (t = agent_api_tokens_each(a, &i));) in any state, in no particular order. */
const struct api_token *agent_api_tokens_each(const struct agent *a, size_t *cursor);
/* As the API shows it, without its hash. */
struct value *agent_api_token_value(const struct agent *a, const struct api_token *t);

/* A joining or restored node may have a token's creation and still lack its revocation. */
bool agent_may_lack_revocations(const struct agent *a);

/* The API handlers. */
int agent_api_token_list(void *ctx, struct value **ret, struct err *e);
int agent_api_token_check(
    void *ctx, const api_token_hash *hash, const struct api_token **ret, struct err *e);

#endif
