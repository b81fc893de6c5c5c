/* What ends of tunnels say to each other, written, read, and refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "agent/probe/hello.h"
#include "base/mem.h"

static const struct hello full = {.mac = {{2, 1, 2, 3, 4, 5}},
    .from = {{7}},
    .mtu = 8950,
    .asks = true,
    .unheard = {{{1}}, {{2}}},
    .unheard_n = 2,
    .has_sequence = true,
    .sequence = 0x1234,
    .rotates = true,
    .in_turn = true,
    .busy = true,
    .unheard_here = 1,
    .overlay = 0x01020304,
    .turn = 0x80000001,
    .overlays = 1000,
    .step_ms = 4000,
    .path_ms = 40000,
    .asked = {{{3}}},
    .asked_n = 1};

static void test_there_and_back(void **state)
{
    (void)state;
    const struct hello cases[] = {
        full, {.mac = {{2}}, .mtu = 1450}, {.unheard_n = HELLO_UNHEARD_MAX}};
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct hello_frame f;
        struct hello h;
        hello_write(&cases[i], 42, &f);
        assert_int_equal(f.link, 42);
        assert_true(hello_read(&f, &h));
        assert_memory_equal(&h.mac, &cases[i].mac, sizeof(h.mac));
        assert_true(ID_EQ(&h.from, &cases[i].from));
        assert_int_equal(h.mtu, cases[i].mtu);
        assert_int_equal(h.asks, cases[i].asks);
        assert_int_equal(h.has_sequence, cases[i].has_sequence);
        assert_int_equal(h.sequence, cases[i].sequence);
        assert_int_equal(h.unheard_n, cases[i].unheard_n);
        assert_memory_equal(h.unheard, cases[i].unheard, h.unheard_n * sizeof(h.unheard[0]));
        assert_int_equal(h.rotates, cases[i].rotates);
        assert_int_equal(h.in_turn, cases[i].in_turn);
        assert_int_equal(h.busy, cases[i].busy);
        assert_int_equal(h.unheard_here, cases[i].unheard_here);
        assert_int_equal(h.overlay, cases[i].overlay);
        assert_int_equal(h.turn, cases[i].turn);
        assert_int_equal(h.overlays, cases[i].overlays);
        assert_int_equal(h.step_ms, cases[i].step_ms);
        assert_int_equal(h.path_ms, cases[i].path_ms);
        assert_int_equal(h.asked_n, cases[i].asked_n);
        assert_memory_equal(h.asked, cases[i].asked, h.asked_n * sizeof(h.asked[0]));
    }
}

/* Bridges keep it to themselves whatever group_fwd_mask says: no guest gets one. */
static void test_goes_to_the_bridge(void **state)
{
    (void)state;
    struct hello_frame f;
    hello_write(&full, 1, &f);
    assert_memory_equal(
        f.b, ((uint8_t[]){1, 0x80, 0xc2, 0, 0, 2, 2, 1, 2, 3, 4, 5, 0x88, 0xb5}), 14);
}

/* A byte that means something is wrong, or the end is missing: it is no hello. */
static void test_anything_else(void **state)
{
    (void)state;
    struct hello_frame good, bad;
    struct hello h;
    hello_write(&full, 1, &good);
    for (uint16_t n = 0; n < good.n; n++) {
        bad = good;
        bad.n = n;
        assert_false(hello_read(&bad, &h));
    }
    static const size_t fixed[] = {0, 5, 12, 13, 14, 17};
    for (size_t i = 0; i < ARRAY_LEN(fixed); i++) {
        bad = good;
        bad.b[fixed[i]] ^= 0x40;
        assert_false(hello_read(&bad, &h));
    }
    bad = good;
    bad.b[19] = HELLO_UNHEARD_MAX + 1;
    bad.n = sizeof(bad.b);
    assert_false(hello_read(&bad, &h));
}

/* A later version may say more. */
static void test_what_follows_is_left(void **state)
{
    (void)state;
    struct hello_frame f;
    struct hello h;
    hello_write(&full, 1, &f);
    f.n += 20;
    assert_true(hello_read(&f, &h));
    assert_int_equal(h.unheard_n, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_there_and_back),
        cmocka_unit_test(test_goes_to_the_bridge),
        cmocka_unit_test(test_anything_else),
        cmocka_unit_test(test_what_follows_is_left),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
