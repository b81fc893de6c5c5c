/* dhcp_identity.h: the client identifier (option 61) with which the host's own DHCP client got its
 * lease. A server gives the same address only to the same identifier.
 *
 * Pure: the clients' files come in as texts (kard/dhcp_files.c reads them), and are not trusted. */
#ifndef KAR_NETCFG_DHCP_IDENTITY_H
#define KAR_NETCFG_DHCP_IDENTITY_H

#include "netcfg/host/maker.h"

enum { DHCP_ID_MAX = 135, DHCP_ID_TEXT = 2 * DHCP_ID_MAX + 1 }; /* type, IAID and longest DUID */

struct dhcp_id {
    uint8_t n; /* 0: the option is not sent */
    uint8_t b[DHCP_ID_MAX];
};

struct dhcp_identity {
    const char *program; /* NULL: no client was recognised, and `id` is empty */
    struct dhcp_id id;
    bool is_certain; /* recorded by the client, not derived from its configuration */
    bool lacks_duid; /* `id` is incomplete: dhcpcd's DUID, which only root can read, must follow */
    bool is_untimed; /* the client may have configured the address without a lifetime */
};

/* The files that are looked at; %s is the interface's name and %u its index. */
#define DHCP_FILE_NETWORKD "/run/systemd/netif/leases/%u"
#define DHCP_FILE_NETWORKMANAGER "/run/NetworkManager/devices/%u"
#define DHCP_FILE_DHCLIENT_LINK "/var/lib/dhcp/dhclient.%s.leases"
#define DHCP_FILE_DHCLIENT "/var/lib/dhcp/dhclient.leases"
#define DHCP_FILE_DHCLIENT_CONF "/etc/dhcp/dhclient.conf"
#define DHCP_FILE_DHCPCD_LEASE "/var/lib/dhcpcd/%s.lease"
#define DHCP_FILE_DHCPCD_DUID "/var/lib/dhcpcd/duid"
#define DHCP_FILE_DHCPCD_CONF "/etc/dhcpcd.conf"
/* The same for processes: the command line of a udhcpc with one argument on each line, and an empty
 * text if a dhcpcd runs. */
#define DHCP_PROCESS_UDHCPC "udhcpc"
#define DHCP_PROCESS_DHCPCD "dhcpcd"

void dhcp_identity_find(const struct host_files *f, const struct netif *link,
    const struct ip *address, struct dhcp_identity *ret);

/* Type 1 and the MAC address: the default of udhcpc and NetworkManager. */
struct dhcp_id dhcp_id_of_mac(const struct mac *mac);
/* Appends hexadecimal bytes, with or without colons, up to the first white space or semicolon.
 * false: there are none, or they do not fit; id is unchanged. */
bool dhcp_id_append_hex(struct dhcp_id *id, const char *text);
bool dhcp_id_equal(const struct dhcp_id *a, const struct dhcp_id *b);

#endif
