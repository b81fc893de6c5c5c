/* tune.h: the verb `tune`, which writes the files of one NIC in /sys and /proc/irq. */
#ifndef KAR_HELPER_TUNE_H
#define KAR_HELPER_TUNE_H

#include "helper/request.h"

/* The result has `errors`: for each argument after the link null, or why it failed. */
int verb_tune(const struct request *q, struct value *result, struct err *e);

#endif
