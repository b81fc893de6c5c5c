/* alert_table.h: the alerts that the cluster has delivered. Pure.
 *
 * Each alert is a last-writer-wins register, so tables merge in any order. A resolved alert stays
 * until its place is needed: it overrides the open one that a returning node still has. */
#ifndef KAR_AGENT_MONITOR_ALERT_TABLE_H
#define KAR_AGENT_MONITOR_ALERT_TABLE_H

#include "base/time.h"
#include "schema/object.h"

enum {
    ALERTS_MAX = 1024,
    ALERT_WORD_MAX = 31,
    ALERT_KEY_TEXT = 2 * ALERT_WORD_MAX + OBJECT_NAME_MAX + NODE_NAME_MAX + 4,
};

struct alert_key { /* zero-padded, so that keys compare as bytes */
    char kind[ALERT_WORD_MAX + 1], name[OBJECT_NAME_MAX + 1], code[ALERT_WORD_MAX + 1];
    char node[NODE_NAME_MAX + 1]; /* "": on several nodes, or on none */
};

struct alert {
    struct alert_key key;
    time_ms at; /* wall; grows with each event of the key */
    bool open;
};

struct alert_table { /* sorted by key */
    struct alert *v;
    size_t n, cap;
};

struct alert_key alert_key(const char *kind, const char *name, const char *code, const char *node);
/* "KIND/NAME/CODE", with "@NODE" if it has one. */
const char *alert_key_text(const struct alert_key *k, char ret[ALERT_KEY_TEXT]);

const struct alert *alert_find(const struct alert_table *t, const struct alert_key *k);
/* The index of the first alert whose key is not less than k. */
size_t alerts_place(const struct alert_table *t, const struct alert_key *k);
size_t alerts_open(const struct alert_table *t);
/* Returns whether the table changed. An open alert is never evicted. */
bool alerts_put(struct alert_table *t, const struct alert *x);
/* The same for a list from alerts_to_value, which may be hostile. Ignores alerts that are stamped
 * after `latest`, because nothing could override them. */
bool alerts_merge(struct alert_table *t, const struct value *list, time_ms latest);
/* A list of at most `bytes` in msgpack, open alerts first. With `known`, only what that table lacks
 * and needs. */
struct value *alerts_to_value(
    const struct alert_table *t, const struct alert_table *known, size_t bytes);
void alerts_done(struct alert_table *t);

#endif
