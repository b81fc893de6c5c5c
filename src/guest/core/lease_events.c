/* lease_events.c: see guest/core/lease_events.h. */
#include "guest/core/lease_events.h"

#include <stdlib.h>

#include "base/mem.h"

enum { KEY_BYTES = sizeof(object_id) + sizeof(struct mac) }; /* an event begins with its key */
_Static_assert(offsetof(struct guest_lease_event, mac) == sizeof(object_id), "the key");

void lease_events_add(struct table *t, const struct guest_lease_event *x)
{
    size_t max = x->type <= LEASE_REQUESTED ? LEASE_WISHES_MAX : LEASE_EVENTS_MAX;
    if (t->events.n < max || map_get(&t->events, x, KEY_BYTES))
        free(map_set(&t->events, x, KEY_BYTES, mem_dup(x, sizeof(*x))));
}

struct value *lease_events_message(const struct table *t)
{
    struct value *message = value_map(), *list = value_set(message, "events", value_list());
    void *x;
    value_set_text(message, "op", "leases");
    for (size_t i = 0; list->n < GUEST_EVENTS_MAX && map_each(&t->events, &i, NULL, NULL, &x);)
        value_add(list, guest_lease_event_to_value(x));
    return message;
}

void lease_events_sent(struct table *t, const struct value *message)
{
    size_t left = value_get(message, "events")->n;
    void *x;
    for (size_t i = 0; left-- > 0 && map_each(&t->events, &i, NULL, NULL, &x);)
        free(map_remove(&t->events, x, KEY_BYTES));
}
