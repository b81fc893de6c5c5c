/* event_log.h: the latest events, from which a watch resumes. Pure. */
#ifndef KAR_AGENT_REQUESTS_EVENT_LOG_H
#define KAR_AGENT_REQUESTS_EVENT_LOG_H

#include "schema/value.h"

enum { EVENT_LOG_BYTES = 512 << 10 }; /* a replay fits the queue of its connection */

struct logged_event {
    struct logged_event *next;
    uint64_t number;
    unsigned type; /* enum agent_watch_types */
    int kind;      /* -1: none */
    size_t json_n;
    char json[];
};

struct event_log {
    struct logged_event *first, *last;
    size_t bytes;
    uint64_t instance; /* tells the cursors of different nodes and starts apart */
    uint64_t number;   /* of the latest event */
    uint64_t dropped;  /* of the latest that is no longer kept */
};

/* Numbers the event, gives it its `cursor`, and keeps a copy while the log has room. */
void event_log_add(
    struct event_log *l, unsigned type, int kind, struct value *event, size_t bytes_max);
struct value *event_log_cursor(const struct event_log *l, uint64_t number);
/* false: the cursor is not of this log, or events after it were dropped. */
bool event_log_find(const struct event_log *l, const char *cursor, uint64_t *ret_number);
void event_log_clear(struct event_log *l);

#endif
