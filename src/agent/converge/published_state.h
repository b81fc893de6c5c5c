/* published_state.h: publishes this node's status, and reads that of the other nodes. */
#ifndef KAR_AGENT_CONVERGE_PUBLISHED_STATE_H
#define KAR_AGENT_CONVERGE_PUBLISHED_STATE_H

#include "base/buf.h"
#include "base/id.h"
#include "gossip/step.h"
#include "schema/schema.h"

struct agent;
struct cluster_member;
struct object;
struct value;

enum { FACT_COALESCE_MS = 50 }; /* what changes together is said together */

void agent_fact_make(struct agent *a);
/* Something that it says may have changed: what is made here, … */
void agent_fact_touch(struct agent *a);
/* … or only how that does. All objects are looked at again. */
void agent_fact_news(struct agent *a);
/* The state of this one object may have changed; so it is when it came or went. */
void agent_fact_object(struct agent *a, const object_id *id);
/* In place of agent_fact_touch, by who knows which objects a change reached: all of them. */
void agent_fact_objects(struct agent *a, const object_id *ids, size_t n);
/* The same, when only its health has changed. */
void agent_fact_state(struct agent *a, const object_id *id);
/* The kernel is at rest: every object whose state that changed was named. */
void agent_fact_rest(struct agent *a);
/* Only what it says beside its objects, such as whether this node is as it is wanted. */
void agent_fact_again(struct agent *a);
bool agent_fact_work(struct agent *a);
time_ms agent_fact_deadline(const struct agent *a);
void agent_fact_done(struct agent *a);

/* GA_FACT, GA_MEMBER. */
void agent_fact_heard(struct agent *a, const node_id *from, const struct buf *bytes);
void agent_member_moved(struct agent *a, const node_id *id, enum member_state state);

/* "alive", "suspect", "unreachable", "stopped", "unknown". */
const char *member_state_text(enum member_state s);

/* What a member says of an object on it: {state, reason?, since}; NULL: nothing. A value of ours.
 */
struct value *member_object_status(const struct agent *a, const char *node, const object_id *id);
/* Whether, by its own fact, a member has its end of a tunnel and says hello through it. */
bool member_says_hello(const struct cluster_member *m, const object_id *overlay);

#endif
