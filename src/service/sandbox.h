/* sandbox.h: confines a service that parses what guests send. */
#ifndef KAR_SERVICE_SANDBOX_H
#define KAR_SERVICE_SANDBOX_H

#include <stdint.h>

#include "base/err.h"

struct sandbox_call {
    const char *name;
    struct sandbox_argument { /* allowed if all match; mask 0: any value */
        uint64_t mask, value;
    } arguments[3];
};

#define SANDBOX_IS(value) \
    {                     \
        UINT64_MAX, value \
    }

/* Gives up all capabilities, and all system calls except `calls` and those that any process needs
 * for memory, signals, time and its open descriptors. Errors: ERR_DENIED. */
int sandbox_enter(const char *service, const struct sandbox_call *calls, size_t n, struct err *e);

#endif
