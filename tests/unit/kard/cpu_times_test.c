/* The interrupt load, from readings of /proc/stat. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "kard/cpu_times.h"

#define STAT(cpu0, cpu2) "cpu  9 9 9 9 9 9 9 9 9 9\ncpu0 " cpu0 "\ncpu2 " cpu2 "\nintr 1 2 3\n"

static void test_the_busiest_cpu_of_the_last_interval(void **state)
{
    (void)state;
    struct cpu_times t = {0};
    struct interrupt_load load = {0};
    assert_false(
        cpu_times_take(&t, STAT("10 0 0 0 0 0 900 0 7 0", "10 0 0 90 0 0 0 0 0 0"), &load));
    assert_true(
        cpu_times_take(&t, STAT("110 0 0 0 0 0 900 0 99 0", "20 0 0 95 0 5 80 0 0 0"), &load));
    assert_int_equal(load.cpu, 2);
    assert_int_equal(load.percent, 85);
    assert_false(cpu_times_take(&t, STAT("110 0 0 0 0 0 900 0", "1 0 0 1 0 0 0 0"), &load));
    assert_false(cpu_times_take(&t, "cpu\ncpu99999999 1 1\ncpux\ncpu", &load));
    free(t.v);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_the_busiest_cpu_of_the_last_interval)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
