/* Packet loss from sequence numbers, and the search for a path MTU. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "agent/health/loss.h"
#include "agent/health/path_mtu.h"
#include "agent/probe/echo.h"
#include "base/mem.h"

/* '.' arrives and 'x' is lost. The numbers wrap around on the way. */
static struct loss after(const char *hellos)
{
    struct loss l = {0};
    for (uint16_t sequence = 65530; *hellos; hellos++, sequence++)
        if (*hellos == '.')
            loss_note(&l, sequence);
    return l;
}

static void test_what_counts_as_loss(void **state)
{
    (void)state;
    static const struct {
        const char *hellos;
        bool lossy;
        unsigned percent;
    } cases[] = {
        {"....................", false, 0},
        {".x.x.x.x.x..........", true, 25},
        {".xx.xx.x..", true, 50},
        {".x...x...x...x......", false, 20},
        {"..xxxxxxxx..xxxxxx..", false, 70}, /* outages */
        {".xx.xx.x...............", true, 21},
        {".xx.xx.x................", false, 0},
        {".xx.xx.x.xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx.", false, 0},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct loss l = after(cases[i].hellos);
        print_message("%s\n", cases[i].hellos);
        assert_int_equal(l.lossy, cases[i].lossy);
        assert_int_equal(loss_percent(&l), cases[i].percent);
    }
}

static void test_duplicates_and_restarts_are_no_loss(void **state)
{
    (void)state;
    static const uint16_t sequences[] = {100, 101, 101, 100, 102, 0, 1, 2};
    struct loss l = {0};
    for (size_t i = 0; i < ARRAY_LEN(sequences); i++) {
        loss_note(&l, sequences[i]);
        assert_int_equal(loss_percent(&l), 0);
    }
    assert_int_equal(l.last, 2);
}

/* Returns the number of probes. The first `unlucky` ones above the minimum are lost. */
static unsigned search(struct path_mtu *p, uint16_t wanted, unsigned limit, unsigned unlucky)
{
    unsigned probes = 0;
    for (path_mtu_begin(p, wanted); p->probe != 0; probes++) {
        bool dropped = unlucky > 0 && p->probe > ECHO_SIZE_MIN;
        assert_true(probes < 32);
        unlucky -= dropped;
        path_mtu_step(p, p->probe <= limit && !dropped);
    }
    return probes;
}

static void test_every_path_mtu_is_found(void **state)
{
    (void)state;
    struct path_mtu p = {0};
    for (unsigned limit = ECHO_SIZE_MIN; limit < 9000; limit++) {
        (void)search(&p, 9000, limit, 0);
        assert_int_equal(p.result, limit);
    }
    assert_int_equal(search(&p, 9000, 9000, 0), 1);
    assert_int_equal(p.result, 0);
}

static void test_no_limit_without_evidence(void **state)
{
    (void)state;
    struct path_mtu p = {0};
    assert_int_equal(search(&p, 1500, 0, 0), 2); /* pings are filtered */
    assert_int_equal(p.result, 0);
    (void)search(&p, 1500, 1500, 3);
    assert_int_equal(p.result, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_counts_as_loss),
        cmocka_unit_test(test_duplicates_and_restarts_are_no_loss),
        cmocka_unit_test(test_every_path_mtu_is_found),
        cmocka_unit_test(test_no_limit_without_evidence),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
