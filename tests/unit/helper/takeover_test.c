/* takeover_test.c: the files that a take-over writes and a release restores. tests/vm shows that
 * the managers obey them. */
#include <sys/stat.h>

#include "base/mem.h"
#include "helper/manager.h"
#include "root.h"

#define OFF "#kar-disabled# "
#define INTERFACES "/etc/network/interfaces"
#define RECORD "/var/lib/kard-helper/interfaces"
#define WAIT_ONLINE "/etc/systemd/system/systemd-networkd-wait-online.service.d/zz-kar.conf"

static const char MAIN[] = "source interfaces.d/*\n"
                           "auto lo eth0 \\\n eth01\n"
                           "iface eth0 inet static\n"
                           "\t# the office\n"
                           "\taddress 192.0.2.2/24\n"
                           "\tup ip route add 10.0.0.0/8 via 192.0.2.9\n"
                           "\n"
                           "iface eth01 inet dhcp\n"
                           "iface eth0:1 inet static\n"
                           "\taddress 192.0.2.3/24";
static const char BRIDGE[] = "allow-hotplug br0\niface br0 inet manual\n  bridge_ports eth1\n"
                             "  post-up iptables -t nat -A POSTROUTING -j MASQUERADE\n"
                             "  wpa-psk secret\n";

static void put_ifupdown(void)
{
    put(INTERFACES, MAIN);
    put(INTERFACES ".d/bridge", BRIDGE);
}

static void ifupdown_there_and_back(void **state)
{
    struct stat s;
    (void)state;
    put_ifupdown();
    assert_int_equal(chmod(IN_ROOT(INTERFACES), 0600), 0);
    put("/run/network/ifstate", "lo=lo\neth0=eth0\neth0:1=eth0:1\neth01=eth01\n");
    put("/run/network/ifstate.eth0", "eth0\n");
    for (int twice = 0; twice < 2; twice++) {
        assert_int_equal(ask("take-over link=eth0 link=br0"), 0);
        assert_file(INTERFACES,
            "source interfaces.d/*\n#kar-added# auto lo eth01\nauto lo eth01\n" OFF
            "auto lo eth0 \\\n" OFF " eth01\n" OFF "iface eth0 inet static\n\t# the office\n" OFF
            "\taddress 192.0.2.2/24\n" OFF "\tup ip route add 10.0.0.0/8 via 192.0.2.9\n\n"
            "iface eth01 inet dhcp\n" OFF "iface eth0:1 inet static\n" OFF
            "\taddress 192.0.2.3/24");
    }
    assert_file("/run/network/ifstate", "lo=lo\neth01=eth01\n");
    assert_file("/run/network/ifstate.eth0", "(missing)");
    assert_int_equal(ask("release link=br0"), 0);
    assert_file(INTERFACES ".d/bridge", BRIDGE);
    assert_file(RECORD, "taken eth0\nreleased br0\n");
    assert_int_equal(ask("release link=eth01"), -ERR_NOT_FOUND);
    assert_int_equal(ask("release"), 0);
    assert_file(INTERFACES, MAIN);
    assert_int_equal(stat(IN_ROOT(INTERFACES), &s), 0);
    assert_int_equal(s.st_mode & 0777, 0600);
    assert_int_equal(ask("hand-back"), 0);
    assert_file(RECORD, "(missing)");
}

static void a_placeholder_stays_unless_it_is_started(void **state)
{
    static const char text[] = "iface br0 inet manual\n\tbridge-ports none\n"
                               "auto br1\niface br1 inet manual\n\tbridge-ports none\n";
    (void)state;
    put(INTERFACES, text);
    put("/etc/pve", "");
    assert_int_equal(ask("take-over-check link=br0"), 0);
    assert_answer_has("\"managers\":[]");
    assert_answer_has("\"warnings\":[]");
    assert_int_equal(ask("take-over link=br0 link=br1"), 0);
    assert_file(INTERFACES, "iface br0 inet manual\n\tbridge-ports none\n" OFF "auto br1\n" OFF
                            "iface br1 inet manual\n" OFF "\tbridge-ports none\n");
    assert_int_equal(ask("release"), 0);
    assert_file(INTERFACES, text);
}

static void check_names_what_is_lost(void **state)
{
    (void)state;
    put_ifupdown();
    assert_int_equal(ask("take-over-check link=eth0 link=br0"), 0);
    assert_answer_has("\"managers\":[\"ifupdown\"]");
    assert_answer_has(
        "interfaces.d/bridge line 4: \\\"post-up iptables -t nat -A POSTROUTING -j MASQUERADE");
    assert_answer_has("line 5: \\\"wpa-psk ...");
    assert_null(strstr(buf_cstr(&answer), "secret"));
    assert_null(strstr(buf_cstr(&answer), "up ip "));
    assert_file(INTERFACES, MAIN);
    assert_file(RECORD, "(missing)");
}

static void commands_whose_result_is_imported_are_not_lost(void **state)
{
    (void)state;
    put(INTERFACES, "iface eth0 inet manual\n"
                    "  post-up echo 1 > /proc/sys/net/ipv4/ip_forward\n"
                    "  post-up /sbin/sysctl -w net.ipv6.conf.all.forwarding=1\n"
                    "  pre-up /sbin/ip link set dev eth0 mtu 9000 up\n");
    assert_int_equal(ask("take-over-check link=eth0"), 0);
    assert_answer_has("\"warnings\":[]");
    put(INTERFACES, "iface eth0 inet manual\n"
                    "  up echo 1 > /proc/sys/net/ipv4/conf/eth0/proxy_arp\n"
                    "  up ip link set eth0 promisc on\n"
                    "  up ip link set eth9 up\n");
    assert_int_equal(ask("take-over-check link=eth0"), 0);
    assert_answer_has("line 2:");
    assert_answer_has("line 3:");
    assert_answer_has("line 4:");
}

static void release_keeps_later_edits(void **state)
{
    (void)state;
    put(RECORD, "taken eth0\n");
    put(INTERFACES,
        "#kar-added# auto lo\nauto lo eth7\n" OFF "auto lo eth0\niface eth7 inet dhcp\n");
    assert_int_equal(ask("release"), 0);
    assert_file(INTERFACES, "auto lo eth7\nauto lo eth0\niface eth7 inet dhcp\n");
}

static void a_failed_take_over_is_undone(void **state)
{
    (void)state;
    put_ifupdown();
    put(INTERFACES ".d/.kar-temporary/obstacle", "");
    assert_int_not_equal(ask("take-over link=eth0 link=br0"), 0);
    assert_file(INTERFACES, MAIN);
    assert_file(RECORD, "(missing)");
}

static void ifupdown2_forgets_its_state(void **state)
{
    (void)state;
    put_ifupdown();
    put("/usr/share/ifupdown2/__main__.py", "");
    put("/etc/network/ifupdown2/ifupdown2.conf", "state_dir=/run/network/\n");
    put("/run/network/ifstatenew", "x");
    assert_int_equal(ask("take-over link=eth9"), 0);
    assert_file("/run/network/ifstatenew", "x");
    assert_int_equal(ask("take-over link=br0"), 0);
    assert_file("/run/network/ifstatenew", "(missing)");
}

static void services_of_networkd_are_losses(void **state)
{
    (void)state;
    put("/sys/class/net/eth0/ifindex", "2\n");
    put("/run/systemd/netif/links/2", "NETWORK_FILE=/etc/systemd/network/eth0.network\n");
    put("/etc/systemd/network/eth0.network",
        "[Match]\nName=eth0\n[Network]\nAddress=192.0.2.3/24\nDHCPServer=yes\nIPMasquerade=no\n"
        "#NTP=192.0.2.9\n[DHCPv4]\nUseDNS=false\nUseMTU=true\n[Bridge]\nLearning=no\n"
        "[RoutingPolicyRule]\nTable=7\n");
    assert_int_equal(ask("take-over-check link=eth0"), 0);
    assert_answer_has("line 5: \\\"DHCPServer=yes\\\" in [Network]");
    assert_answer_has("UseDNS=false");
    assert_answer_has("Learning=no");
    assert_answer_has("\"192.0.2.3\"");
    static const char *const kept[] = {"Address=", "IPMasquerade", "NTP", "UseMTU", "Table"};
    for (size_t i = 0; i < ARRAY_LEN(kept); i++)
        assert_null(strstr(buf_cstr(&answer), kept[i]));
}

static void networkd_and_netplan(void **state)
{
    static const char drop_in[] = "/etc/systemd/network/10-netplan-br0.netdev.d/zz-kar.conf";
    (void)state;
    put("/sys/class/net/br0/ifindex", "3\n");
    put("/sys/class/net/eth1/ifindex", "4\n");
    put("/run/systemd/netif/links/3", "NETWORK_FILE=/run/systemd/network/10-netplan-br0.network\n");
    put("/run/systemd/network/10-netplan-br0.netdev", "[NetDev]\nName=br0\nKind=bridge\n");
    put("/run/systemd/network/10-netplan-br01.netdev", "[NetDev]\nName=br01\nKind=bridge\n");
    assert_int_equal(ask("take-over-check link=br0"), 0);
    assert_answer_has("\"managers\":[\"netplan\"]");

    assert_int_equal(ask("take-over link=br0 link=eth0"), -ERR_NOT_FOUND); /* no systemctl here */
    assert_file("/etc/systemd/network/00-kar.network",
        MANAGER_FILE_HEAD "[Match]\nName=br0\nName=eth0\n\n[Link]\nUnmanaged=yes\n");
    assert_true(system_exists(drop_in) && system_exists(WAIT_ONLINE));
    assert_false(system_exists("/etc/systemd/network/10-netplan-br01.netdev.d"));

    put("/run/systemd/netif/links/3", "ADMIN_STATE=unmanaged\n");
    put("/run/systemd/netif/links/4", "NETWORK_FILE=/etc/systemd/network/eth1.network\n");
    assert_int_equal(ask("take-over"), 0);
    assert_false(system_exists(WAIT_ONLINE));

    assert_int_equal(ask("release"), 0);
    assert_int_equal(rmdir(IN_ROOT("/etc/systemd/network")), 0);
}

static void networkmanager(void **state)
{
    static const char conf[] = "/etc/NetworkManager/conf.d/zz-kar.conf";
    (void)state;
    put("/etc/NetworkManager/conf.d/other.conf", "");
    assert_int_equal(ask("take-over link=eth0 link=br0"), 0);
    assert_file(conf, MANAGER_FILE_HEAD
        "[keyfile]\nunmanaged-devices+=interface-name:=eth0,interface-name:=br0\n");
    assert_int_equal(ask("release"), 0);
    assert_file(conf, "(missing)");
}

static void the_kernel_continues_slaac(void **state)
{
    (void)state;
    put("/proc/sys/net/ipv6/conf/eth0/accept_ra", "0\n");
    put("/proc/sys/net/ipv6/conf/eth0/ra_defrtr_metric", "1024\n");
    put("/proc/sys/net/ipv6/conf/br0/accept_ra", "0\n");
    put("/proc/net/if_inet6", "20010db8000000001111222233334444 02 40 00 00     eth0\n"
                              "20010db8000100000000000000000002 03 40 00 80      br0\n");
    assert_int_equal(ask("take-over link=eth0 link=br0"), 0);
    assert_answer_has("eth0 has a dynamic IPv6 address");
    assert_file("/proc/sys/net/ipv6/conf/eth0/accept_ra", "2\n");
    assert_file("/proc/sys/net/ipv6/conf/eth0/ra_defrtr_metric", "1025\n");
    assert_file("/etc/sysctl.d/90-kar.conf",
        MANAGER_FILE_HEAD "-net/ipv6/conf/eth0/accept_ra = 2\n-net/ipv6/conf/br0/accept_ra = 0\n");
    assert_int_equal(ask("release"), 0);
    assert_file("/etc/sysctl.d/90-kar.conf", "(missing)");
}

int main(void)
{
    const struct CMUnitTest tests[] = {ROOT_TEST(ifupdown_there_and_back),
        ROOT_TEST(a_placeholder_stays_unless_it_is_started), ROOT_TEST(check_names_what_is_lost),
        ROOT_TEST(a_placeholder_stays_unless_it_is_started),
        ROOT_TEST(commands_whose_result_is_imported_are_not_lost),
        ROOT_TEST(release_keeps_later_edits), ROOT_TEST(a_failed_take_over_is_undone),
        ROOT_TEST(ifupdown2_forgets_its_state), ROOT_TEST(networkd_and_netplan),
        ROOT_TEST(ifupdown2_forgets_its_state), ROOT_TEST(services_of_networkd_are_losses),
        ROOT_TEST(networkmanager), ROOT_TEST(the_kernel_continues_slaac)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
