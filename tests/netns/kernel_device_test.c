/* The report of a NIC has its packet counters, which newer kernels omit on request.
 *
 * test: netns 1s 15%
 */
#include "kernel_lab.h"
#include "netcfg/device/io.h"
#include "netlink/client.h"

static void the_counters_are_read(void **state)
{
    struct device_report report = {0};
    struct nl_client *rtnl = nl_client_open(NETLINK_ROUTE, 0);
    sh("ip link set lo up && ping -q -c 1 127.0.0.1 >/dev/null");
    device_link_read(rtnl, seen(*state, "lo"), &report);
    assert_int_equal(report.rx_packets, 2);
    nl_client_close(rtnl);
}

int main(int argc, char **argv)
{
    (void)argc;
    lab_begin(argv);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_counters_are_read, lab_setup, lab_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
