/* guest_metrics.c: see monitor/guest_metrics.h. */
#include "agent/monitor/guest_metrics.h"

#include "agent/converge/guest_service.h"
#include "agent/monitor/exposition.h"
#include "guest/config.h"

static const struct {
    const char *protocol, *result;
} labels[] = {
#define X(name, protocol, result) {protocol, result},
    GUEST_COUNTERS(X)
#undef X
};

void guest_metrics_read(struct agent *a, struct exposition *x)
{
    const struct object *o;
    bool answers;
    if (!guest_service_state(a, &answers))
        return;
    exposition_add(x, M_guest_service_up, answers, NULL);
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, KIND_ROUTER, &i));) {
        if (intent_find(a->intent, KIND_ROUTER, o->name, a->node, NULL) != o)
            continue; /* it lost its name to another */
        const uint64_t *counters = guest_service_counters(a, &o->id);
        for (size_t k = 0; counters && k < GUEST_COUNTER_COUNT; k++)
            exposition_add(x, M_guest_requests, counters[k],
                LABELS(o->name, labels[k].protocol, labels[k].result));
    }
}
