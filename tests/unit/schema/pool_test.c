/* pool_test.c: the bounds and sizes of address pools. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/mem.h"
#include "schema/pool.h"

static void pools_have_only_host_addresses(void **state)
{
    static const struct {
        const char *text, *first, *last;
        uint32_t size;
    } cases[] = {
        {"10.0.0.0/23", "10.0.0.1", "10.0.1.254", 510},
        {"10.0.0.2/31", "10.0.0.2", "10.0.0.3", 2},
        {"10.0.0.250-10.0.1.3/16", "10.0.0.250", "10.0.1.3", 10},
        {"fd00::ff-fd00::100/64", "fd00::ff", "fd00::100", 2},
        {"fd00::/64", "fd00::1", "fd00::ffff:ffff:ffff:ffff", UINT32_MAX},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct address_pool p;
        char text[POOL_TEXT];
        assert_int_equal(address_pool_parse(cases[i].text, &p, NULL), 0);
        assert_string_equal(address_pool_format(&p, text), cases[i].text);
        assert_string_equal(ip_format(&p.first, text), cases[i].first);
        assert_string_equal(ip_format(&p.last, text), cases[i].last);
        assert_int_equal(address_pool_size(&p), cases[i].size);
        uint32_t n = 1;
        for (struct ip ip = p.first; n < 1000 && address_pool_next(&p, &ip); n++)
            assert_true(address_pool_has(&p, &ip));
        assert_int_equal(n, cases[i].size < 1000 ? cases[i].size : 1000);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(pools_have_only_host_addresses)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
