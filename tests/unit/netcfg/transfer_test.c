/* transfer_test.c: which tracked connections a node accepts from another. */
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "netcfg/conntrack/transfer.h"
#include "netcfg/nftables/part_balancer.h"
#include "netcfg/nftables/part_firewall.h"

static struct prefix inside[] = {{{4, {10, 1}}, 24}, {{4, {10, 2}}, 24}};
static struct prefix own = {{4, {203, 0, 113, 100}}, 32}, client = {{4, {10, 1, 0, 11}}, 32};
static const struct transfer_scope of_exit = {7, TRANSFER_EXIT, true, {inside, 2}, {&own, 1}};
static const struct transfer_scope of_client = {
    7, TRANSFER_CLIENT, true, {inside, 2}, {&client, 1}};

static const struct connection_end guest = {{4, {10, 1, 0, 11}}, 40000},
                                   target = {{4, {10, 2, 0, 12}}, 80},
                                   balancer = {{4, {10, 1, 0, 50}}, 80},
                                   router = {{4, {203, 0, 113, 100}}, 2222},
                                   far = {{4, {198, 18, 0, 9}}, 443},
                                   host = {{4, {192, 0, 2, 1}}, 22};

static struct connection flow(struct connection_end from, struct connection_end destination,
    struct connection_end server, struct connection_end source, uint32_t labels)
{
    return (struct connection){99, IPPROTO_TCP, from, server, destination, source, labels,
        .answered = true, .tcp_state = 3, .timeout_s = UINT32_MAX};
}

static bool accepts(const struct transfer_scope *s, struct connection c)
{
    uint8_t b[CONNECTION_BYTES_MAX];
    struct connection got;
    size_t n = connection_encode(&c, b);
    assert_false(connection_decode(s, b, n - 1, &got));
    if (!connection_decode(s, b, n, &got))
        return false;
    assert_true(connection_is_same(&c, &got));
    assert_int_equal(got.zone, s->zone);
    assert_int_equal(got.labels, c.labels & BALANCED_BIT);
    assert_int_equal(got.timeout_s, CONNECTION_TIMEOUT_MAX_S);
    return true;
}

static void an_exit_accepts_only_its_own_translations(void **state)
{
    struct transfer_scope routed = of_exit;
    (void)state;
    routed.nat = false;
    assert_true(accepts(&of_exit, flow(guest, far, far, router, FW_BITS)));
    assert_true(accepts(&of_exit, flow(far, router, target, far, BALANCED_BIT)));
    assert_true(accepts(&of_exit, flow(guest, router, target, router, 0)));
    assert_true(accepts(&routed, flow(far, target, target, far, 0)));
    assert_false(accepts(&of_exit, flow(far, target, target, far, 0)));
    assert_false(accepts(&routed, flow(guest, target, target, guest, 0)));
    assert_false(accepts(&of_exit, flow(guest, far, far, host, 0)));
    assert_false(accepts(&of_exit, flow(far, router, host, far, 0)));
    assert_false(accepts(&of_exit, flow(far, router, target, guest, 0)));
    assert_false(accepts(&of_exit, flow(guest, router, target, guest, BALANCED_BIT)));
}

static void a_guest_brings_only_its_own_connections(void **state)
{
    (void)state;
    assert_true(accepts(&of_client, flow(guest, balancer, target, guest, BALANCED_BIT)));
    assert_false(accepts(&of_client, flow(target, balancer, guest, target, BALANCED_BIT)));
    assert_false(accepts(&of_client, flow(guest, balancer, host, guest, BALANCED_BIT)));
    assert_false(accepts(&of_client, flow(guest, balancer, target, far, BALANCED_BIT)));
    assert_false(accepts(&of_client, flow(guest, far, far, router, 0)));
}

static void admissions_stay_with_their_guests(void **state)
{
    const struct connection translated = flow(guest, far, far, router, FW_CLIENT_ADMITTED);
    const struct connection reversed = flow(far, guest, guest, far, FW_SERVER_ADMITTED), none = {0};
    const struct connection direct = flow(guest, far, far, guest, FW_CLIENT_ADMITTED);
    struct connections_list ends = {0};
    (void)state;
    assert_int_equal(connection_inherited_labels(&translated, &direct, &none), FW_CLIENT_ADMITTED);
    assert_int_equal(
        connection_inherited_labels(&translated, &reversed, &none), FW_CLIENT_ADMITTED);
    assert_int_equal(connection_inherited_labels(&translated, &none, &direct), 0);
    connection_add_admitted_ends(&of_exit, &translated, &ends);
    assert_int_equal(ends.n, 1);
    assert_true(connection_is_same(&ends.v[0], &direct) && ends.v[0].labels == direct.labels);
    free(ends.v);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_exit_accepts_only_its_own_translations),
        cmocka_unit_test(a_guest_brings_only_its_own_connections),
        cmocka_unit_test(admissions_stay_with_their_guests),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
