/* balancer_inner.h: the state of health checks, shared by its files.
 *
 *   balancer_check.c    checks the targets of this node, and publishes the results
 *   balancer_target.c   combines the results of all nodes for one target
 *   balancer.c          keeps the health that is rendered */
#ifndef KAR_AGENT_HEALTH_BALANCER_INNER_H
#define KAR_AGENT_HEALTH_BALANCER_INNER_H

#include "agent/cluster/members.h"
#include "agent/probe/service_check.h"
#include "agent/state.h"

enum {
    NODE_CHECKS_MAX = 4096,   /* each takes 15 bytes of the published status */
    ROUTER_CHECKS_MAX = 1024, /* of one router on one node */
    CHECK_KEY_CHARS = 12,
};

/* Those up to RESULT_UP are published; so is a failing HTTP status, as itself. */
enum check_outcome {
    RESULT_UNKNOWN = 0,
    RESULT_NO_GUEST = 1,
    RESULT_UNSENT = 2,
    RESULT_NO_ANSWER = 3,
    RESULT_NO_PING = 4,
    RESULT_REFUSED = 5,
    RESULT_NOT_HTTP = 6,
    RESULT_UP = 999,
    RESULT_NODE_LOST,
    RESULT_MISSING,
};

struct target_site { /* a target, resolved; valid until the intent changes */
    const struct object *router, *overlay;
    const struct object
        *port; /* NULL: the address is shared or no port's, so any node may have it */
    struct router_forward to;
    struct service_check check;
    char key[CHECK_KEY_CHARS + 1]; /* of the check, the same on all nodes */
};

struct target_health {
    unsigned result;
    const char *node; /* that reports it; or NULL */
    bool is_stale;    /* that node's agent does not respond */
};

struct balanced_router {
    object_id id;
    struct map targets; /* struct target_key → struct target_state */
    struct map checks;  /* key → struct target_check */
    size_t cursor;      /* of the next check to start */
    size_t in_flight, unchecked;
    bool is_stale; /* a result may have changed */
};

struct balancers {
    struct map routers; /* object ID → struct balanced_router */
    size_t checks, cursor;
    time_ms check_at, evaluate_at, evaluated;
};

/* --- balancer.c --- */

void balancer_results_changed(struct agent *a, struct balanced_router *r);

/* --- balancer_target.c --- */

/* false: no guest can have the target. */
bool target_locate(const struct intent *in, const struct object *router,
    const struct router_balancer *b, const struct router_forward *to, struct target_site *ret);
struct target_health target_health_of(const struct agent *a, const struct target_site *s);
bool target_node_is_drained(
    const struct agent *a, const struct target_site *s, const struct target_health *h);
/* NULL: it is up, by a current result. */
const char *target_health_text(const struct target_health *h, struct err_text *ret);

/* --- balancer_check.c --- */

/* Runs the target's check on this node, if that may have its guest. A check that is in `before`
 * moves from there with its state. */
void checks_keep(
    struct agent *a, struct balanced_router *r, const struct target_site *s, struct map *before);
void checks_free(struct map *checks);
/* Starts those that are due, and sets `check_at`. */
void checks_run(struct agent *a);
struct value *checks_published(const struct agent *a);
/* A router's part of such a value, which is untrusted; or NULL. */
const struct value *checks_of_router(const struct value *published, const object_id *router);
unsigned check_result_on(
    const struct agent *a, const struct cluster_member *m, const struct target_site *s);

#endif
