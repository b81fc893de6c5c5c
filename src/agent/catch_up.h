/* catch_up.h: how far a node that is behind has come. */
#ifndef KAR_AGENT_CATCH_UP_H
#define KAR_AGENT_CATCH_UP_H

#include "schema/value.h"

struct agent;

struct catch_up {
    bool behind;
    bool far;         /* by more than what is on its way at any time */
    const char *unit; /* of the following */
    uint64_t done, total;
};

struct catch_up catch_up_of(const struct agent *a);
/* {unit, done, total, objects}, the caller's. NULL unless the node is far behind, or a join waits.
 */
struct value *catch_up_value(const struct agent *a);

#endif
