/* flow_hash_linux.c: whether the receive hash of a device covers UDP ports, as `ethtool -n DEVICE
 * rx-flow-hash udp4` shows it. */
#include <errno.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>

#include "netcfg/device/io.h"

enum { SOURCE_PORT = RXH_L4_B_0_1, PORTS = RXH_L4_B_0_1 | RXH_L4_B_2_3 };

/* Returns 0 or an errno. */
static int request(int fd, const char *link, uint32_t command, enum setting_id id, uint64_t *fields)
{
    struct ethtool_rxnfc hash = {.cmd = command,
        .flow_type = id == SET_UDP4_HASH ? UDP_V4_FLOW : UDP_V6_FLOW,
        .data = *fields};
    struct ifreq r = {.ifr_data = (void *)&hash};
    memcpy(r.ifr_name, link, strnlen(link, IFNAME_MAX));
    if (ioctl(fd, SIOCETHTOOL, &r) < 0)
        return errno;
    *fields = hash.data;
    return 0;
}

/* A device that reports no field at all has no receive hash, as a virtio NIC without RSS. */
void flow_hash_read(int fd, const struct netif *l, struct netstate *ret)
{
    for (enum setting_id id = SET_UDP4_HASH; id <= SET_UDP6_HASH; id++) {
        uint64_t fields = 0;
        if (request(fd, l->name, ETHTOOL_GRXFH, id, &fields) == 0 && fields != 0)
            device_row(ret, l, id, 0)->value.w[0] = (fields & SOURCE_PORT) != 0;
    }
}

/* Most drivers take both ports or none. */
void flow_hash_write(int fd, const struct netsetting *x, struct kop_result *ret)
{
    uint64_t fields = 0;
    int failed = request(fd, x->link, ETHTOOL_GRXFH, x->id, &fields);
    fields = x->value.w[0] != 0 ? fields | PORTS : fields & ~(uint64_t)PORTS;
    if (failed == 0)
        failed = request(fd, x->link, ETHTOOL_SRXFH, x->id, &fields);
    device_fail(ret, failed, NULL);
}
