/* lease_fuzz.c: a JSON list of the leases that a node publishes, and of kard-guest's events. No
 * address gets two guests, and what is accepted can be passed on. */
#include "agent/tenant/lease_table.h"
#include "fuzz.h"

static void try_lease(struct lease_table *t, const struct value *v)
{
    struct guest_lease x, again;
    if (!lease_from_value(v, &(node_id){{1}}, &x))
        return;
    struct value *written = lease_to_value(&x, NULL);
    FUZZ_CHECK(lease_from_value(written, NULL, &again) && ip_cmp(&again.address, &x.address) == 0);
    FUZZ_CHECK(!x.name[0] || guest_may_claim_name(x.name));
    value_free(written);
    lease_table_merge(t, &x);
    FUZZ_CHECK(t->by_mac.n == t->by_address.n && !lease_table_merge(t, &again));
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct value *list = NULL;
    struct lease_table t;
    struct guest_lease_event x;
    struct err e;
    if (value_from_json((const char *)p, n, &list, &e) != 0)
        return 0;
    lease_table_init(&t, 1);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        try_lease(&t, list->v[i]);
        if (guest_lease_event_from_value(list->v[i], &x))
            FUZZ_CHECK(x.type < LEASE_EVENT_TYPES && (!x.name[0] || guest_may_claim_name(x.name)));
    }
    lease_table_done(&t);
    value_free(list);
    return 0;
}
