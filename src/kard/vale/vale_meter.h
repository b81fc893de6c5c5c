/* vale_meter.h: counters and rates of the ports of fast switches. Any thread may call it. */
#ifndef KAR_KARD_VALE_VALE_METER_H
#define KAR_KARD_VALE_VALE_METER_H

#include "base/time.h"
#include "vale/layout.h"

struct vale_meter;

struct vale_meter *vale_meter_new(void);
void vale_meter_free(struct vale_meter *m);
/* Maps the counters of a kard-vale in place of earlier ones; fd stays the caller's. -1: none. */
void vale_meter_map(struct vale_meter *m, int fd);
/* Measures the ports of this layout from now on, and renews rates that are a second old. */
void vale_meter_sample(struct vale_meter *m, const struct vale_layout *l, time_ms now);
/* As `traffic` of agent/guests/vale_driver.h. */
void vale_meter_read(struct vale_meter *m, const char *port, struct value *to);

#endif
