/* alert_hook.h: this node's alert hook: its queue and retries, and which node sends.
 *
 * Every node with a hook announces it in its published status, and each derives the same sender
 * from that. The sender publishes the table of delivered alerts; the others store it, and publish
 * only what the sender lacks. monitor/alerts.c decides what to send, and kard/alert_uv.h runs the
 * hook. docs/adr/0050 has the reasons. */
#ifndef KAR_AGENT_MONITOR_ALERT_HOOK_H
#define KAR_AGENT_MONITOR_ALERT_HOOK_H

#include "agent/monitor/alert_table.h"
#include "agent/state.h"

struct cluster_member;

enum {
    ALERTS_FACT_BYTES = 128 * 1024, /* ALERTS_MAX, unless their names are very long */
    ALERTS_LEGACY_FACT_BYTES = 6144,
    ALERT_QUEUE_MAX = 64,
    ALERT_RETRY_MS = 1000, /* doubled after each failure … */
    ALERT_RETRY_MAX_MS = 60000,
    ALERT_FAILOVER_FAILURES = 3, /* in a row: another node becomes the sender … */
    ALERT_FAILOVER_MS = 600000,  /* … for this long after the last failure */
};

struct alert_message {
    struct alert_key key;
    bool open;
    time_ms follows; /* `at` of the key in the table when it was queued; 0: it was not there */
    char *body;      /* JSON */
};

struct alert_hook {
    const char *type; /* "command" or "webhook"; NULL: this node has no hook */
    time_ms delay_ms;
    struct alert_table table;
    bool unsaved, unpublished; /* the table or this node's role has changed */
    struct value *published;   /* the last result of alert_hook_fact */
    bool is_sender;
    struct map due;      /* monitor/alerts.c: event → when it was first seen */
    time_ms look_at;     /* monitor/alerts.c: the next evaluation */
    struct map evidence; /* monitor/alerts.c: key of an open alert → struct alert_evidence */
    size_t delayed;      /* monitor/alerts.c: causes that have no alert for lack of room */
    struct alert_message *queue[ALERT_QUEUE_MAX];
    size_t queue_n;
    struct alert_message *running; /* the first of the queue, or the test */
    bool is_running;               /* also when `running` was dropped meanwhile */
    struct alert_message *test;
    struct deferred_reply *tester;
    unsigned failures; /* in a row */
    time_ms failed_at, retry_at;
    struct err failure;
    uint64_t delivered_total, failed_total;
};

int alert_hook_load(struct agent *a, struct err *e);
/* Fails a test in progress. */
void alert_hook_stop(struct agent *a);
/* Forgets the cluster's alerts; the hook stays configured. */
void alert_hook_clear(struct agent *a);

/* --- for the driver --- */

/* `type` must outlive the agent. */
void alert_hook_attach(struct agent *a, const char *type, time_ms delay_ms);
/* The body to deliver now, valid until the agent works again; NULL: none. alert_hook_result has to
 * follow. */
const char *alert_hook_next(struct agent *a);
/* `failure` NULL: it was delivered. */
void alert_hook_result(struct agent *a, const struct err *failure);

/* --- for the agent --- */

/* The member that sends; NULL: this node has no hook, or is no member. */
const struct cluster_member *alert_hook_sender(const struct agent *a);
void alert_hook_save(struct agent *a);
/* Forgets what the sender has observed. */
void alert_hook_forget(struct agent *a);
void alert_hook_drop_queue(struct agent *a);
const struct alert_message *alert_hook_queued(
    const struct alert_hook *h, const struct alert_key *k);
/* Completes `body` (consumed) and queues it. The queue must have room. */
void alert_hook_queue(struct agent *a, const struct alert_key *k, bool open, struct value *body);

/* Why `delayed` causes have no alert. */
void alert_hook_explain_delay(size_t delayed, struct err *ret);
/* `alerts` of the published status; NULL without a hook. */
struct value *alert_hook_fact(const struct agent *a);
void alert_hook_heard(struct agent *a, const struct cluster_member *m);
/* `alert_hook` of status; NULL: no reachable node has a hook. */
struct value *alert_hook_value(const struct agent *a);
void alert_hook_checks(const struct agent *a, struct checks *l);

/* The method alert.test. */
struct agent_task *agent_alert_test(void *ctx, const struct agent_sink *sink);

#endif
