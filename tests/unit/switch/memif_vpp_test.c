/* memif_vpp_test.c: a memif client that, like VPP, announces its configured ring size whatever the
 * server offers. Its rings are usable only if the offer was at least that size. */
#include <sys/socket.h>

#include "trio.h"

enum { OFFERED = 10 /* log2 of the default ring */, CONFIGURED = 11, LARGEST = 14 };

static void configure(struct driver *d, const char *name, uint8_t log2_slots)
{
    for (struct message *m = d->handshake; m < d->handshake + d->handshake_n; m++) {
        if (m->memif.type == MEMIF_INIT)
            memcpy(m->memif.init.name, name, strlen(name) + 1);
        if (m->memif.type == MEMIF_ADD_RING)
            m->memif.ring.log2_slots = log2_slots;
    }
}

static unsigned offer_to(const struct driver *d)
{
    struct memif_message hello;
    assert_int_equal(recv(d->socket, &hello, sizeof(hello), MSG_DONTWAIT), sizeof(hello));
    assert_int_equal(hello.type, MEMIF_HELLO);
    return hello.hello.log2_slots_max;
}

/* Returns whether the port is disabled afterwards. */
static bool is_turned_away(const char *name, uint8_t log2_slots)
{
    struct driver d;
    driver_init(&d, (struct style){MEMIF});
    configure(&d, name, log2_slots);
    driver_open_port(&d, 1);
    assert_int_equal(offer_to(&d), OFFERED);
    assert_false(driver_shake_hands(&d));
    bool disabled = port_has_failed(d.port);
    driver_done(&d);
    return disabled;
}

static void vpp_gets_its_size_when_it_reconnects(void **state)
{
    (void)state;
    trio_open((struct style){MEMIF}, (struct style){SPLIT});
    assert_false(is_turned_away("VPP 24.10-release", CONFIGURED));
    configure(&a, "VPP 24.10-release", CONFIGURED);
    driver_plug(&a, &sw, 1);
    assert_int_equal(offer_to(&a), LARGEST);
    passes(&a, &b, 1500);
    passes(&b, &a, 60);

    driver_plug(&c, &sw, 3); /* the next guest of a port of that name */
    assert_int_equal(offer_to(&c), OFFERED);
    trio_close();
}

static void other_oversized_rings_disable_the_port(void **state)
{
    (void)state;
    assert_true(is_turned_away("DPDK 22.11", CONFIGURED));
    assert_true(is_turned_away("VPP 24.10-release", LARGEST + 1));
    assert_true(is_turned_away("DPDK 22.11", CONFIGURED));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(vpp_gets_its_size_when_it_reconnects),
        cmocka_unit_test(other_oversized_rings_disable_the_port),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
