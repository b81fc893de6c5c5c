/* The netlink client on a real kernel: error texts, batches, interrupted dumps and notifications.
 *
 * test: netns 1s 50%
 */
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/rtnetlink.h>

#include "base/sockopt.h"
#include "kernel_lab.h"
#include "netlink/client.h"

#define MTU_TEXT "mtu less than device minimum"

static struct nl_msg *set_mtu(uint32_t mtu)
{
    const struct ifinfomsg head = {0};
    struct nl_msg *m = nl_request_new(RTM_SETLINK, 0, &head, sizeof(head));
    nla_put_string(m, IFLA_IFNAME, "lan");
    nla_put_u32(m, IFLA_MTU, mtu);
    return m;
}

static struct nl_msg *get_addresses(uint8_t prefix_length)
{
    const struct ifaddrmsg head = {.ifa_family = AF_INET, .ifa_prefixlen = prefix_length};
    return nl_request_new(RTM_GETADDR, 0, &head, sizeof(head));
}

static void count(void *n, struct nlmsghdr *h)
{
    (void)h;
    ++*(int *)n;
}

static void a_refusal_has_the_kernels_text(void **state)
{
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, NL_CLIENT_STRICT | NL_CLIENT_SECRET);
    done(*state, bridge_op("lan", 1));
    assert_int_equal(nl_client_request(c, set_mtu(1), NULL, NULL), EINVAL);
    assert_string_equal(nl_client_strerror(c, EINVAL), MTU_TEXT);
    assert_int_equal(nl_client_dump(c, get_addresses(8), NULL, NULL, NULL), EINVAL);
    assert_non_null(strstr(nl_client_text(c), "Invalid values in header"));
    assert_int_equal(nl_client_request(c, set_mtu(1400), NULL, NULL), 0);
    assert_string_equal(nl_client_text(c), "");
    nl_client_close(c);

    struct kop op = link_op(KOP_LINK_SET, "lan", LINK_BRIDGE, 1);
    attr_from_text(op.link, NA_MTU, "1");
    assert_string_equal(refused(*state, op).text, MTU_TEXT);
}

static void take_errno(void *errnos, size_t request, struct nlmsghdr *h)
{
    ((int *)errnos)[request] = nl_ack_errno(h);
}

static void a_batch_matches_errors_to_requests(void **state)
{
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, 0);
    struct buf batch = BUF_INIT;
    int errnos[100] = {0};
    done(*state, bridge_op("lan", 1));
    for (uint32_t i = 0; i < 100; i++)
        nl_batch_add(&batch, set_mtu(i == 7 ? 1 : 1300 + i));
    assert_int_equal(nl_client_batch(c, &batch, take_errno, errnos), 0);
    for (int i = 0; i < 100; i++)
        assert_int_equal(errnos[i], i == 7 ? EINVAL : 0);
    assert_string_equal(ask("0.mtu", "ip -j link show lan"), "1399");

    sockopt_buffer(nl_client_fd(c), SO_RCVBUF, 1);
    for (int i = 0; i < 100; i++)
        nl_batch_add(&batch, set_mtu(1));
    assert_int_equal(nl_client_batch(c, &batch, take_errno, errnos), ENOBUFS);
    assert_int_equal(errnos[0], EINVAL);
    nl_batch_add(&batch, set_mtu(1));
    assert_int_equal(nl_client_batch(c, &batch, NULL, NULL), EINVAL);
    assert_string_equal(nl_client_text(c), MTU_TEXT);
    buf_done(&batch);
    nl_client_close(c);
}

struct dumped {
    int n, resets;
};

static void count_and_interrupt(void *ctx, struct nlmsghdr *h)
{
    struct dumped *d = ctx;
    (void)h;
    if (d->n++ == 0 && d->resets == 0)
        sh("ip address add 10.9.0.1/32 dev lo");
}

static void reset(void *ctx)
{
    struct dumped *d = ctx;
    d->n = 0;
    d->resets++;
}

static void an_interrupted_dump_is_repeated(void **state)
{
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, NL_CLIENT_LARGE);
    struct dumped d = {0};
    (void)state;
    sh("for i in 1 2 3 4 5; do seq -f \"address add 10.0.$i.%%g/32 dev lo\" 250; done | ip -b -");
    assert_int_equal(nl_client_dump(c, get_addresses(0), count_and_interrupt, reset, &d), 0);
    assert_int_equal(d.resets, 1);
    assert_int_equal(d.n, 5 * 250 + 2);
    nl_client_close(c);
}

static void lost_notifications_are_reported(void **state)
{
    struct nl_client *c = nl_client_open(NETLINK_ROUTE, 0);
    int n = 0;
    (void)state;
    assert_int_equal(nl_client_join(c, RTNLGRP_IPV4_IFADDR), 0);
    sh("ip address add 10.9.0.1/32 dev lo");
    assert_int_equal(nl_client_drain(c, count, &n), 0);
    assert_int_equal(n, 1);
    sockopt_buffer(nl_client_fd(c), SO_RCVBUF, 1);
    sh("seq -f 'address add 10.0.0.%%g/32 dev lo' 50 | ip -b -");
    assert_int_equal(nl_client_drain_small(c, 1000, count, &n), ENOBUFS);
    assert_int_equal(nl_client_drain_small(c, 1000, count, &n), 0);
    nl_client_close(c);
}

static void a_generic_family_is_found(void **state)
{
    struct nl_client *c = nl_client_open(NETLINK_GENERIC, 0);
    const struct nl_family f = nl_client_family(c, "nlctrl");
    (void)state;
    assert_int_equal(f.id, GENL_ID_CTRL);
    assert_int_not_equal(f.group, 0);
    nl_client_close(c);
}

int main(int argc, char **argv)
{
    (void)argc;
    lab_begin(argv);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_refusal_has_the_kernels_text, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(
            a_batch_matches_errors_to_requests, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(an_interrupted_dump_is_repeated, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(lost_notifications_are_reported, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(a_generic_family_is_found, lab_setup, lab_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
