/* exposition.h: samples as Prometheus text (format 0.0.4) or OpenMetrics 1.0. Pure. */
#ifndef KAR_AGENT_MONITOR_EXPOSITION_H
#define KAR_AGENT_MONITOR_EXPOSITION_H

#include "agent/monitor/metric_table.h"
#include "schema/value.h"

enum { METRIC_LABELS_MAX = 4 };

struct exposition { /* starts as {0} */
    struct buf samples[METRIC_COUNT];
};

/* Adds a sample, in any order. A metric in seconds is given in milliseconds. `labels` has the
 * values of the row's labels, which may be any bytes; NULL leaves one out. */
void exposition_add(struct exposition *x, enum metric m, uint64_t value, const char *const *labels);
#define LABELS(...) ((const char *const[METRIC_LABELS_MAX]){__VA_ARGS__})

/* Frees the samples and returns the text as a list of parts, each of whole lines and within
 * VALUE_TEXT_MAX. */
struct value *exposition_finish(struct exposition *x, bool openmetrics);

#endif
