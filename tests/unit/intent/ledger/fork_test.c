/* fork_test.c: a fork of the ledger is independent, and costs only what is changed in it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/mem.h"
#include "intent/ledger/reserve.h"
#include "intent/ledger/vni_set.h"

static size_t allocations;

void *__real_mem_alloc(size_t bytes);
void *__wrap_mem_alloc(size_t bytes);
void *__wrap_mem_alloc(size_t bytes)
{
    allocations++;
    return __real_mem_alloc(bytes);
}

void *__real_mem_dup(const void *p, size_t bytes);
void *__wrap_mem_dup(const void *p, size_t bytes);
void *__wrap_mem_dup(const void *p, size_t bytes)
{
    allocations++;
    return __real_mem_dup(p, bytes);
}

static object_id id_of(unsigned number, uint8_t part)
{
    object_id id = {{1, part}};
    memcpy(id.b + 2, &number, sizeof(number));
    return id;
}

static struct port_claim address_of(unsigned number, uint8_t host, enum address_use use)
{
    char name[16];
    snprintf(name, sizeof(name), "o%u", number);
    struct port_claim c = port_claim_of(
        name, &(struct ip){4, {10, (uint8_t)(number >> 8), (uint8_t)number, host}});
    c.use = use;
    c.port = id_of(number, 2);
    return c;
}

static uint32_t vni_of(unsigned number)
{
    return 1 + number * 5000;
}

/* Takes or frees an overlay's name, VNI and subnet, and an address of each use. */
static void overlay(struct ledger *l, unsigned number, bool takes)
{
    const struct port_claim own = address_of(number, 1, ADDRESS_OF_PORT),
                            shared = address_of(number, 2, ADDRESS_SHARED),
                            reserved = address_of(number, 3, ADDRESS_RESERVED);
    char vni[16], subnet[48];
    snprintf(vni, sizeof(vni), "%u", vni_of(number));
    snprintf(subnet, sizeof(subnet), "cluster 10.%u.%u.0/24", number >> 8, number & 255);
    struct claim claims[] = {{CLAIM_NAME, (char *)own.network, id_of(number, 0)},
        {CLAIM_VNI, vni, id_of(number, 0)}, {CLAIM_SUBNET, subnet, id_of(number, 0)},
        {CLAIM_ADDRESS, PORT_CLAIM_KEY(&reserved), id_of(number, 0)},
        {CLAIM_ADDRESS, PORT_CLAIM_KEY(&own), id_of(number, 1)},
        {CLAIM_ADDRESS, PORT_CLAIM_KEY(&shared), id_of(number, 2)}};
    struct slot s;
    ledger_next(l, &s);
    memcpy(s.change.b, id_of(number, takes).b, ID_BYTES);
    *(takes ? &s.claims : &s.freed) = (struct claims){claims, ARRAY_LEN(claims)};
    assert_int_equal(ledger_apply(l, &s, NULL), 0);
}

static void expect_overlay(const struct ledger *l, unsigned number, bool held)
{
    const object_id id = id_of(number, 0);
    const struct port_claim shared = address_of(number, 2, ADDRESS_SHARED);
    char inside[48];
    snprintf(inside, sizeof(inside), "cluster 10.%u.%u.128/25", number >> 8, number & 255);
    assert_int_equal(ledger_vni(l, &id), held ? vni_of(number) : 0);
    assert_int_equal(ledger_claim_owner(l, CLAIM_NAME, shared.network) != NULL, held);
    assert_int_equal(ledger_claim_rival(l, CLAIM_SUBNET, inside, NULL) != NULL, held);
    assert_int_equal(ledger_addresses_used(l, shared.network), held ? 2 : 0);
    assert_int_equal(ledger_address_availability(l, &shared) == ADDRESS_TAKEN, held);
    assert_int_equal(
        ledger_each_reserved(l, &id, &(const void *){NULL}, &(struct port_claim){0}), held);
}

static struct ledger *ledger_of(unsigned overlays)
{
    struct ledger *l = ledger_new();
    for (unsigned i = 0; i < overlays; i++)
        overlay(l, i, true);
    return l;
}

static void a_fork_and_its_source_change_independently(void **state)
{
    struct ledger *l = ledger_of(3), *f = ledger_fork(l);
    (void)state;
    overlay(l, 0, false);
    overlay(f, 1, false);
    overlay(l, 3, true);
    overlay(f, 4, true);
    for (unsigned i = 0; i < 5; i++) {
        expect_overlay(l, i, i != 0 && i != 4);
        assert_int_equal(vni_set_has(ledger_used_vnis(l), vni_of(i)), i != 4);
        assert_int_equal(vni_set_has(ledger_used_vnis(f), vni_of(i)), i != 3);
    }
    ledger_free(l);
    for (unsigned i = 0; i < 5; i++)
        expect_overlay(f, i, i != 1 && i != 3);
    ledger_free(f);
}

static size_t cost_of_a_trial(unsigned overlays)
{
    struct ledger *l = ledger_of(overlays);
    allocations = 0;
    struct ledger *f = ledger_fork(l);
    overlay(f, overlays, true);
    overlay(f, 0, false);
    const size_t cost = allocations;
    ledger_free(f);
    ledger_free(l);
    return cost;
}

static void a_trial_costs_little_more_among_a_hundred_times_the_claims(void **state)
{
    (void)state;
    const size_t few = cost_of_a_trial(20);
    assert_in_range(cost_of_a_trial(2000), 1, 2 * few);
}

int main(void)
{
    if (crypto_init() < 0)
        return 1;
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_fork_and_its_source_change_independently),
        cmocka_unit_test(a_trial_costs_little_more_among_a_hundred_times_the_claims),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
