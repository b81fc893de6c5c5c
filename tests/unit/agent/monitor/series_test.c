/* An hour of traffic: steps, gaps, the ring's wrap-around and its precision. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "agent/monitor/series.h"

static void add(struct series *s, int64_t from_s, int64_t to_s, int64_t bps, double errors)
{
    series_add(s, from_s * 1000, to_s * 1000,
        (double[FIGURES]){[RX_BITS] = (double)bps * (double)(to_s - from_s), [ERRORS] = errors});
}

static void expect(const struct series *s, enum figure f, int64_t now_s, const int64_t last[5])
{
    int64_t values[5];
    series_read(s, f, now_s * 1000, 50000, values);
    for (size_t i = 0; i < 5; i++)
        assert_int_equal(values[i], last[i]);
}

static void test_intervals_are_spread_over_steps(void **state)
{
    struct series s = {0};
    (void)state;
    expect(&s, RX_BITS, 5, (int64_t[]){-1, -1, -1, -1, -1});
    add(&s, 5, 15, 100, 1);
    add(&s, 15, 32, 300, 2);
    expect(&s, RX_BITS, 32, (int64_t[]){-1, 100, 200, 300, 300});
    expect(&s, ERRORS, 32, (int64_t[]){-1, 0, 1, 0, 2});
    expect(&s, RX_BITS, 55, (int64_t[]){200, 300, 300, -1, -1});
}

static void test_a_gap_does_not_show_the_previous_round(void **state)
{
    struct series s = {0};
    (void)state;
    add(&s, 0, 600, 7, 0);
    add(&s, 620, 640, 0, 0);
    expect(&s, RX_BITS, 640, (int64_t[]){7, -1, -1, 0, 0});
    add(&s, 900000, 900010, 9, 0);
    expect(&s, RX_BITS, 900010, (int64_t[]){-1, -1, -1, -1, 9});
}

static void test_the_last_hour_is_kept(void **state)
{
    struct series s = {0};
    int64_t values[SERIES_COARSE_STEPS];
    (void)state;
    for (int64_t t = 0; t < 9000; t += 10)
        add(&s, t, t + 10, t / 60, 0);
    series_read(&s, RX_BITS, 9000000, 3600000, values);
    for (int i = 0; i < SERIES_COARSE_STEPS; i++)
        assert_int_equal(values[i], 90 + i);
}

static void test_precision(void **state)
{
    (void)state;
    for (int64_t bps = 0; bps <= FIGURE_MAX; bps += 1 + bps / 1500) {
        struct series s = {0};
        int64_t values[2];
        add(&s, 0, 20, bps, 0);
        series_read(&s, RX_BITS, 20000, 20000, values);
        assert_true(llabs(values[0] - bps) <= bps / 2000);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_intervals_are_spread_over_steps),
        cmocka_unit_test(test_a_gap_does_not_show_the_previous_round),
        cmocka_unit_test(test_the_last_hour_is_kept),
        cmocka_unit_test(test_precision),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
