/* survey.h: sends one RPC request to many nodes and combines their responses.
 *
 * Nodes that are unreachable, do not respond or reject the request are listed in the result. The
 * wait is bounded by the RPC timeout (gossip/call.h). */
#ifndef KAR_AGENT_PEERS_SURVEY_H
#define KAR_AGENT_PEERS_SURVEY_H

#include "agent/requests/node_names.h"
#include "agent/state.h"

enum { SURVEY_ASKING_MAX = 64 }; /* concurrent requests per survey; the rest are queued */

struct survey;

struct survey_form {
    const char *method;
    /* This node's own response; the caller owns it. */
    struct value *(*here)(struct agent *a, const struct value *params);
    /* Receives each node's response, including the local one. Remote ones are untrusted. */
    void (*take)(void *ctx, const char *node, const struct value *said);
    /* Called when every node has responded or failed. Returns the combined result (the caller's);
     * NULL with *e set, or after survey_again. */
    struct value *(*end)(void *ctx, struct survey *s, struct err *e);
    void (*free)(void *ctx);
};

/* Always takes ownership of ctx; copies the rest. NULL: it has already finished. */
struct agent_task *survey_start(struct agent *a, const struct survey_form *form, void *ctx,
    const struct value *params, const struct node_names *nodes, const struct agent_sink *sink);
/* For `end`: starts a round with new parameters. Skips the nodes that did not respond. */
void survey_again(struct survey *s, const struct value *params, const struct node_names *nodes);
/* For `end`, which then returns NULL: it is called again by survey_resume. */
void survey_suspend(struct survey *s);
void survey_resume(struct survey *s);
struct agent *survey_agent(const struct survey *s);
/* [{node, reason}] of those that did not answer, in natural order; NULL: all have. The caller's. */
struct value *survey_silent(const struct survey *s);
bool survey_is_silent(const struct survey *s, const char *node);

/* All current members. */
void survey_everyone(const struct agent *a, struct node_names *ret);

void survey_forget(struct survey *s);

#endif
