/* dhcp_identity_test.c: client identifiers, from files as the clients write them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/mem.h"
#include "netcfg/host/dhcp_identity.h"

#define DHCLIENT_LEASE "lease {\n  interface \"eth1\";\n  fixed-address 192.0.2.11;\n}\n"
#define DHCLIENT "/var/lib/dhcp/dhclient.eth1.leases", DHCLIENT_LEASE
#define DHCPCD "dhcpcd", "", "/var/lib/dhcpcd/eth1.lease", ""

/* clang-format off */
static const struct {
    const char *program, *id;
    const char *files[9]; /* path, text, ... */
    bool lacks_duid;
} cases[] = {
    {NULL, "", {NULL}},
    {"systemd-networkd", "ffec332ab200020000ab110033bdebf95e192c", {"/run/systemd/netif/leases/2",
        "# This is private data. Do not parse.\nADDRESS=192.0.2.11\nSERVER_ADDRESS=192.0.2.1\n"
        "CLIENTID=ffec332ab200020000ab110033bdebf95e192c\n", DHCLIENT}},
    {NULL, "", {"/run/systemd/netif/leases/2", "ADDRESS=192.0.2.111\nCLIENTID=ff00\n"}},
    {"systemd-networkd", "", {"/run/systemd/netif/leases/2", "ADDRESS=192.0.2.11\nCLIENTID=ffzz\n"}},
    {"NetworkManager", "004c3599", {"/run/NetworkManager/devices/2",
        "[device]\nmanaged=true\n\n[dhcp4]\ndhcp4.dhcp_client_identifier=00:4c:35:99\ndhcp4.ip_address=192.0.2.11\n"}},
    {"udhcpc", "01ca84f27f344e", {"udhcpc", "udhcpc\n-i\neth1\n"}},
    {"udhcpc", "", {"udhcpc", "udhcpc\n-C\n-i\neth1\n"}},
    {"udhcpc", "ff01", {"udhcpc", "udhcpc\n-x\nhostname:a\n-x\n0x3d:FF01\n-i\neth1\n"}},
    {"dhclient", "", {DHCLIENT, "/etc/dhcp/dhclient.conf", "#send dhcp-client-identifier 1:0:a0;\n"}},
    {"dhclient", "fff27f344e0001000132c2593dca84f27f344e", {"/var/lib/dhcp/dhclient.leases",
        "default-duid \"\\000\\001\\000\\0012\\302Y=\\312\\204\\362\\1774N\";\n" DHCLIENT_LEASE}},
    {"dhclient", "0100a0", {DHCLIENT, "/etc/dhcp/dhclient.conf", "send dhcp-client-identifier 1:0:a0;\n"}},
    {"dhclient", "01ca84f27f344e", {DHCLIENT, "/etc/dhcp/dhclient.conf", "send dhcp-client-identifier = hardware;\n"}},
    {"dhclient", "6162", {DHCLIENT, "/etc/dhcp/dhclient.conf",
        "interface \"eth1\" {\n send dhcp-client-identifier \"ab\";\n}\nsend dhcp-client-identifier \"c\";\n"
        "interface \"eth10\" {\n send dhcp-client-identifier \"d\";\n}\n"}},
    {"dhclient", "", {DHCLIENT, "/etc/dhcp/dhclient.conf", "send dhcp-client-identifier \"open\\"}},
    {"dhcpcd", "fff27f344e00010001", {DHCPCD, "/etc/dhcpcd.conf", "duid\n", "/var/lib/dhcpcd/duid", "00:01:00:01\n"}},
    {"dhcpcd", "fff27f344e", {DHCPCD, "/etc/dhcpcd.conf", "duid\n", "/var/lib/dhcpcd/duid", ""}, true},
    {"dhcpcd", "ff00000007", {DHCPCD, "/etc/dhcpcd.conf", "duid\ninterface eth1\niaid 7\n"}, true},
    {"dhcpcd", "01ca84f27f344e", {DHCPCD, "/etc/dhcpcd.conf", "clientid\n#duid\n"}},
    {"dhcpcd", "", {DHCPCD, "/etc/dhcpcd.conf", "interface eth0\nclientid 01:02\n"}},
    {NULL, "", {"/var/lib/dhcpcd/eth1.lease", "", "/etc/dhcpcd.conf", "duid\n"}}, /* it no longer runs */
};
/* clang-format on */

static void each_client_is_recognised(void **state)
{
    struct netif link = {.name = "eth1", .index = 2};
    struct ip address;
    (void)state;
    netif_set_mac(&link, &(struct mac){{0xca, 0x84, 0xf2, 0x7f, 0x34, 0x4e}});
    assert_int_equal(ip_parse("192.0.2.11", &address), 0);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct host_files files = {0};
        struct dhcp_identity found;
        char text[DHCP_ID_TEXT];
        for (const char *const *f = cases[i].files; *f != NULL; f += 2)
            host_files_add(&files, f[0], f[1]);
        dhcp_identity_find(&files, &link, &address, &found);
        assert_string_equal(hex_encode(found.id.b, found.id.n, text), cases[i].id);
        assert_string_equal(
            found.program ? found.program : "none", cases[i].program ? cases[i].program : "none");
        assert_int_equal(found.lacks_duid, cases[i].lacks_duid);
        host_files_done(&files);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_client_is_recognised)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
