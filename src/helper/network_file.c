/* network_file.c: see helper/network_file.h. A setting is lost unless the table says otherwise, so
 * those of later systemd versions are reported too. */
#include "helper/network_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

/* clang-format off */
static const struct section {
    const char *names;
    /* Keys whose effect karctl import reads from the kernel, or that have none without networkd.
     * NULL: all. */
    const char *kept;
    /* Keys that are on under kar. Any other key is off, and loses nothing if it says so. */
    const char *on;
} sections[] = {
    {"Match Route RoutingPolicyRule NextHop Neighbor BridgeVLAN", NULL, ""},
    {"Bridge", "", "UnicastFlood MulticastFlood Learning UseBPDU AllowPortToBeRoot"},
    {"Link", "MTUBytes RequiredForOnline RequiredFamilyForOnline ActivationPolicy MACAddress", "ARP Multicast"},
    {"Address", "Address Peer Broadcast DuplicateAddressDetection", "AddPrefixRoute"},
    {"Network", "Description DHCP Address Gateway DNS Domains Bridge Bond VLAN PrimarySlave ActiveSlave "
        "ConfigureWithoutCarrier IgnoreCarrierLoss KeepConfiguration KeepMaster LinkLocalAddressing "
        "IPv6LinkLocalAddressGenerationMode IPv6AcceptRA IPv6DuplicateAddressDetection IPForward IPv4Forwarding "
        "IPv6Forwarding IPv6ProxyNDPAddress DefaultRouteOnDevice LLDP", "LLMNR DNSDefaultRoute"},
    {"DHCP DHCPv4", "RouteMetric RouteTable ClientIdentifier IAID DUIDType DUIDRawData CriticalConnection "
        "SendRelease RoutesToDNS RoutesToNTP UseDomains", "UseDNS UseRoutes UseGateway UseMTU SendHostname"},
    {"DHCPv6", NULL, ""},
    {"IPv6AcceptRA", "RouteTable DHCPv6Client UseDNS UseDomains",
        "UseGateway UseMTU UseAutonomousPrefix UseOnLinkPrefix UseRoutePrefix"},
};
/* clang-format on */

enum { WORD_BYTES = 64 };

static bool has_word(const char *list, const char *word)
{
    size_t n = strlen(word);
    for (const char *p = list; n > 0 && (p = strstr(p, word)); p++)
        if ((p == list || p[-1] == ' ') && (p[n] == ' ' || p[n] == '\0'))
            return true;
    return false;
}

static bool is_lost(const char *section, const char *key, const char *value)
{
    bool off = has_word("no false off 0", value);
    for (const struct section *s = sections; s < sections + ARRAY_LEN(sections); s++)
        if (has_word(s->names, section))
            return s->kept && !has_word(s->kept, key) && off == has_word(s->on, key);
    return true;
}

void network_file_losses(const char *text, struct strings *ret)
{
    char section[WORD_BYTES] = "";
    for (unsigned number = 1; text && *text; text += text_line_bytes(text), number++) {
        char key[WORD_BYTES], value[WORD_BYTES], *line = mem_strndup(text, strcspn(text, "\n"));
        if (sscanf(line, " [%63[A-Za-z0-9-]", section) != 1 &&
            sscanf(line, " %63[A-Za-z0-9] = %63s", key, value) == 2 &&
            is_lost(section, key, value)) {
            char *loss = mem_printf("line %u: \"%s\" in [%s] will no longer be applied", number,
                text_quote(line, strlen(line)).s, section);
            strings_add(ret, loss);
            free(loss);
        }
        free(line);
    }
}
