/* makers_test.c: which program made an interface, told from the files that these programs write
 * (hosts/: a folder each, as Debian 12's packages and Proxmox VE 8 left them). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "kard/host_files.h"

static void files_of(const char *host, struct host_files *ret)
{
    const char *here = __FILE__, *slash = strrchr(here, '/');
    char root[512];
    snprintf(root, sizeof(root), "%.*s/hosts/%s", (int)(slash - here), here, host);
    host_files_read(root, ret);
    assert_true(ret->n > 0);
}

struct maker_case {
    const char *host, *link;
    enum linkkind kind;
    uint32_t index;
    const char *is; /* "PROGRAM FILE", "sets: …" for who only configures it; "": nobody known */
};

static const struct maker_case cases[] = {
    {"proxmox", "vmbr0", LINK_BRIDGE, 3, "Proxmox VE /etc/network/interfaces"},
    {"proxmox", "vmbr0.20", LINK_VLAN, 4, "Proxmox VE /etc/network/interfaces"},
    {"proxmox", "tenants", LINK_BRIDGE, 5, "Proxmox VE /etc/network/interfaces.d/sdn"},
    {"proxmox", "mine", LINK_BRIDGE, 6, "ifupdown /etc/network/interfaces.d/mine"},
    {"proxmox", "eno1", LINK_OTHER, 2, "sets: Proxmox VE /etc/network/interfaces"},
    {"proxmox", "fwbr100i0", LINK_BRIDGE, 7, "Proxmox VE "},
    {"proxmox", "vmbr", LINK_BRIDGE, 8, ""},
    {"debian", "br0", LINK_BRIDGE, 3, "ifupdown /etc/network/interfaces"},
    {"debian", "eth0.50", LINK_VLAN, 4, "ifupdown /etc/network/interfaces.d/storage"},
    {"debian", "br9", LINK_BRIDGE, 5, "ifupdown /run/network/ifstate"},
    {"debian", "br", LINK_BRIDGE, 6, ""},
    {"netplan", "br0", LINK_BRIDGE, 7, "netplan /run/systemd/network/10-netplan-br0.netdev"},
    {"netplan", "eno1.50", LINK_VLAN, 8, "netplan /run/systemd/network/10-netplan-eno1.50.netdev"},
    {"netplan", "br1", LINK_BRIDGE, 9, "systemd-networkd /run/systemd/network/25-br1.netdev"},
    /* later versions of netplan let root alone read it */
    {"netplan", "br2", LINK_BRIDGE, 10, "netplan /run/systemd/network/10-netplan-br2.netdev"},
    {"netplan", "eno1", LINK_OTHER, 2,
        "sets: netplan /run/systemd/network/10-netplan-eno1.network"},
    {"netplan", "other", LINK_BRIDGE, 3,
        "sets: systemd-networkd /etc/systemd/network/99-all.network"},
    {"netplan", "lan", LINK_BRIDGE, 4, ""},
    {"networkmanager", "eno1", LINK_OTHER, 2, "sets: NetworkManager /run/NetworkManager/devices/2"},
    {"networkmanager", "br0", LINK_BRIDGE, 3, "NetworkManager /run/NetworkManager/devices/3"},
    {"networkmanager", "br1", LINK_BRIDGE, 4, ""},
    {"containers", "guests", LINK_BRIDGE, 3, "libvirt /var/lib/libvirt/dnsmasq/guests.macs"},
    {"containers", "virbr0", LINK_BRIDGE, 4, "libvirt "},
    {"containers", "docker0", LINK_BRIDGE, 5, "Docker "},
    {"containers", "br-0123456789ab", LINK_BRIDGE, 6, "Docker "},
    {"containers", "br-0123456789", LINK_BRIDGE, 7, ""},
    {"containers", "br-lan", LINK_BRIDGE, 8, ""},
    {"containers", "podman0", LINK_BRIDGE, 9, "Podman "},
    {"containers", "incusbr0", LINK_BRIDGE, 10, "Incus "},
};

static void who_made_it(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct host_files f;
        struct made made;
        struct netif l = {.kind = cases[i].kind, .index = cases[i].index};
        char is[MAKER_WHERE_MAX + 64] = "";
        snprintf(l.name, sizeof(l.name), "%s", cases[i].link);
        files_of(cases[i].host, &f);
        maker_find(&f, &l, &made);
        if (made.by != MAKER_UNKNOWN)
            snprintf(is, sizeof(is), "%s%s %s", made.only_sets ? "sets: " : "", maker_text(made.by),
                made.where);
        assert_string_equal(is, cases[i].is);
        host_files_done(&f);
    }
}

#define MAIN "/etc/network/interfaces"
#define SDN MAIN ".d/sdn"

static void a_placeholder_is_no_claim_until_it_is_started(void **state)
{
    static const struct {
        const char *before, *after, *sdn; /* around the printed stanza, and in a second file */
        const char *claim;                /* NULL: none; otherwise the starter */
    } rows[] = {
        {"", "", "", NULL},
        {"auto lo lan1 vlan\n# auto lan\nno-auto-down lan\n", "\nauto eth0\niface eth0 inet dhcp\n",
            "iface v\n bridge_ports lan2.5\n", NULL},
        {"", "\tbridge-stp off\n\tbridge_fd 0\nsource x\n", "", NULL},
        {"auto /eth* br[1-2]\niface lan.5 inet manual\n", "", "", NULL},
        {"auto lan\n", "", "", "\"auto lan\" in " MAIN},
        {"", "  auto lo \\\n\tlan\r\n", "", "\"auto lan\" in " MAIN},
        {"allow-hotplug lan\n", "", "", "\"allow-hotplug lan\" in " MAIN},
        {"", "", "allow-auto eth0 lan", "\"allow-auto lan\" in " SDN},
        {"auto all\n", "", "", "\"auto all\" in " MAIN},
        {"auto /l*/1\n", "", "", "\"auto /l*/1\" in " MAIN},
        {"auto lan.5\n", "", "", "\"auto lan.5\" in " MAIN},
        {"auto v\niface v\n vlan-raw-device lan\n", "", "", "\"vlan-raw-device lan\" in " MAIN},
        {"", "", "auto v\niface v\n bridge_ports lan.5\n", "\"bridge-ports lan.5\" in " SDN},
        /* No longer a placeholder. */
        {"", "\taddress 192.0.2.1/24\n", "", ""},
        {"", "\tbridge-ports eth1\n", "", ""},
        {"", "iface lan inet6 dhcp\n\tbridge-ports none\n", "", ""},
        {"", "", "iface lan inet manual\n", ""},
    };
    const struct netif lan = {.name = "lan", .kind = LINK_BRIDGE};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct host_files f = {0};
        struct buf text = BUF_INIT;
        struct made made;
        buf_add_str(&text, rows[i].before);
        ifupdown_placeholder("lan", i % 2, 1450, &text);
        buf_add_str(&text, rows[i].after);
        host_files_add(&f, MAIN, buf_cstr(&text));
        host_files_add(&f, SDN, rows[i].sdn);
        host_files_add(&f, "/etc/pve", "");
        maker_find(&f, &lan, &made);
        assert_string_equal(made.starter, rows[i].claim ? rows[i].claim : "");
        assert_int_equal(made.by, rows[i].claim ? MAKER_PROXMOX : MAKER_UNKNOWN);
        host_files_done(&f);
        buf_done(&text);
    }
}

static void what_keeps_them_off(void **state)
{
    static const char *const ours[] = {"lan", "storage"};
    struct buf b = BUF_INIT;
    (void)state;
    maker_keep_off(MAKER_NETPLAN, ours, 2, &b);
    assert_string_equal(buf_cstr(&b),
        "/etc/systemd/network/05-kar.network: [Match] Name=kard-* [Link] Unmanaged=yes");
    b.n = 0;
    maker_keep_off(MAKER_NETWORKMANAGER, ours, 2, &b);
    assert_string_equal(buf_cstr(&b),
        "/etc/NetworkManager/conf.d/kar.conf: [keyfile] "
        "unmanaged-devices+=interface-name:lan;interface-name:storage");
    buf_done(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(who_made_it),
        cmocka_unit_test(a_placeholder_is_no_claim_until_it_is_started),
        cmocka_unit_test(what_keeps_them_off),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
