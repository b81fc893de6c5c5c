/* netdev.c: a port that is a network interface, through the packet socket that kard passes.
 *
 * Frames come through a TPACKET_V2 ring: V3 hands over whole blocks, up to a millisecond late. A
 * frame that is too large for its slot leaves a mark there and waits in the socket's queue. Frames
 * leave by sendmmsg, from the sender's memory. Both ways carry a virtio_net_hdr. */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"
#include "vale/bypass_table.h"
#include "vale/switch/netdev_bypass.h"
#include "vale/switch/port_type.h"

enum {
    SLOT_BYTES = 2048,
    BLOCK_SLOTS = 32, /* 64 KiB, the largest page size */
    OFFLOAD_BYTES = sizeof(struct virtio_net_hdr),
    ADDRESSES_BYTES = 2 * ETH_ALEN,
    TAG_BYTES = 4,
    HEADERS_BYTES = 128, /* what the kernel is asked to keep in one piece */
    LARGE_FRAME_BYTES = OFFLOAD_BYTES + FRAME_BYTES_MAX - TAG_BYTES,
    TICKS_PER_LOOK = 4, /* at the interface: four system calls; the ports take turns */
    SEND_FRAMES = 64,
    SEND_VECTORS = 2 * (1 + FRAME_SEGMENTS_MAX),
};

struct netdev {
    struct port port;
    int fd, ifindex;
    struct bypass *bypass; /* NULL: every frame passes the worker */
    int table_fd;          /* of the bypass, for the next process; else -1 */
    uint8_t *ring;
    unsigned slots, head; /* head: the first slot that the kernel has not got back */
    unsigned taken;       /* slots of the batch */
    uint8_t *large;       /* the batch's frames from the socket's queue */
    size_t large_used;
    unsigned ticks;
};

static struct netdev *netdev_of(struct port *p)
{
    return (struct netdev *)p;
}

/* --- receiving ------------------------------------------------------------- */

static struct tpacket2_hdr *slot_at(const struct netdev *d, unsigned after_head)
{
    return (void *)(d->ring + (size_t)((d->head + after_head) & (d->slots - 1)) * SLOT_BYTES);
}

/* The next frame of the socket's queue, after its offload header; NULL if it is too large. */
static uint8_t *read_large(struct netdev *d, uint32_t bytes)
{
    uint8_t *to = d->large + d->large_used;
    struct iovec vector = {to, LARGE_FRAME_BYTES};
    struct msghdr m = {.msg_iov = &vector, .msg_iovlen = 1};
    ssize_t n;
    do /* the socket reports once that its interface was down */
        n = recvmsg(d->fd, &m, MSG_DONTWAIT);
    while (n < 0 && errno == ENETDOWN);
    if (n != (ssize_t)bytes + OFFLOAD_BYTES)
        return NULL;
    d->large_used += (size_t)n;
    return to + OFFLOAD_BYTES;
}

/* The kernel has taken the outer VLAN tag out. The offload header's place gives the room for it. */
static void restore_tag(struct frame *f, uint8_t *data, const struct tpacket2_hdr *slot)
{
    const uint16_t tag[] = {htons(slot->tp_vlan_tpid), htons(slot->tp_vlan_tci)};
    uint8_t *start = memmove(data - TAG_BYTES, data, ADDRESSES_BYTES);
    memcpy(start + ADDRESSES_BYTES, tag, TAG_BYTES);
    f->data = start;
    f->first = f->bytes += TAG_BYTES;
    if (f->offload.flags)
        f->offload.csum_start += TAG_BYTES;
    if (f->offload.hdr_len)
        f->offload.hdr_len += TAG_BYTES;
}

static bool take_frame(struct netdev *d, struct tpacket2_hdr *slot, struct frame *f)
{
    uint8_t *data = (uint8_t *)slot + slot->tp_mac;
    if (slot->tp_status & TP_STATUS_COPY)
        data = read_large(d, slot->tp_len);
    else if (slot->tp_snaplen < slot->tp_len) /* the socket's queue was full */
        return false;
    if (!data || slot->tp_len < FRAME_BYTES_MIN)
        return false;
    f->data = data;
    f->first = f->bytes = slot->tp_len;
    memcpy(&f->offload, data - OFFLOAD_BYTES, OFFLOAD_BYTES);
    f->offload.flags &= VIRTIO_NET_HDR_F_NEEDS_CSUM;
    if (slot->tp_status & TP_STATUS_VLAN_VALID)
        restore_tag(f, data, slot);
    return true;
}

static void netdev_release(struct port *p)
{
    struct netdev *d = netdev_of(p);
    for (unsigned i = 0; i < d->taken; i++)
        __atomic_store_n(&slot_at(d, i)->tp_status, TP_STATUS_KERNEL, __ATOMIC_RELEASE);
    d->head += d->taken;
    d->taken = 0;
    d->large_used = 0;
}

static unsigned netdev_receive(struct port *p, struct batch *b, unsigned most)
{
    struct netdev *d = netdev_of(p);
    unsigned n = 0, bytes = 0;
    while (n < most && d->taken < d->slots && bytes + LARGE_FRAME_BYTES <= BATCH_BYTES_MAX) {
        struct tpacket2_hdr *slot = slot_at(d, d->taken);
        if (!(__atomic_load_n(&slot->tp_status, __ATOMIC_ACQUIRE) & TP_STATUS_USER))
            break;
        d->taken++;
        if (take_frame(d, slot, &b->frames[n]))
            bytes += OFFLOAD_BYTES + b->frames[n++].bytes;
        else
            vale_count(&p->counters->rx_dropped, 1);
    }
    if (n == 0)
        netdev_release(p);
    return n;
}

/* --- sending --------------------------------------------------------------- */

struct outgoing {
    struct mmsghdr messages[SEND_FRAMES];
    struct virtio_net_hdr offloads[SEND_FRAMES];
    struct iovec vectors[SEND_VECTORS];
};

/* Makes messages of as many frames as fit, one at least, and returns how many. */
static unsigned gather(struct outgoing *o, const struct frame *v, unsigned n)
{
    unsigned i = 0, used = 0;
    for (; i < n && i < SEND_FRAMES && used + 1 + FRAME_SEGMENTS_MAX <= SEND_VECTORS; i++) {
        const struct frame *f = &v[i];
        unsigned start = used;
        o->offloads[i] = f->offload;
        o->offloads[i].hdr_len = (uint16_t)(f->bytes < HEADERS_BYTES ? f->bytes : HEADERS_BYTES);
        o->vectors[used++] = (struct iovec){&o->offloads[i], OFFLOAD_BYTES};
        o->vectors[used++] = (struct iovec){(void *)f->data, f->first};
        for (uint32_t s = 0, at = f->first; at < f->bytes; at += f->more[s++].bytes)
            o->vectors[used++] = (struct iovec){f->more[s].data, f->more[s].bytes};
        o->messages[i].msg_hdr = (struct msghdr){
            .msg_iov = &o->vectors[start], .msg_iovlen = used - start};
    }
    return i;
}

/* Beyond the MTU a packet socket allows one 802.1Q tag and no other (packet_extra_vlan_len_allowed
 * in Linux). A bridge passes one tag more, because it carries the outer one beside the data. The
 * egress program of bpf/bypass.c does the same for this frame. */
static bool send_tag_apart(struct netdev *d, const struct frame *f)
{
    uint8_t addresses[ADDRESSES_BYTES];
    uint16_t tag[2];
    struct segment rest[FRAME_SEGMENTS_MAX];
    struct frame_reader r = frame_reader(f);
    if (!d->bypass || f->bytes < ETH_HLEN + TAG_BYTES)
        return false;
    frame_read(&r, addresses, sizeof(addresses));
    frame_read(&r, (uint8_t *)tag, sizeof(tag));
    uint32_t tpid = ntohs(tag[0]);
    if ((tpid != ETH_P_8021Q && tpid != ETH_P_8021AD) ||
        !bypass_tag_begin(d->bypass, tpid << 16 | ntohs(tag[1])))
        return false;

    struct frame inner = {addresses, ADDRESSES_BYTES, f->bytes - TAG_BYTES, rest, f->offload};
    rest[0] = (struct segment){(uint8_t *)r.data, r.left};
    for (uint32_t n = 1, at = ADDRESSES_BYTES + r.left; at < inner.bytes; at += rest[n++].bytes)
        rest[n] = *r.next++;
    if (inner.offload.flags)
        inner.offload.csum_start -= TAG_BYTES;
    struct sockaddr_ll to = {.sll_family = AF_PACKET,
        .sll_protocol = htons(BYPASS_TAG_PROTOCOL),
        .sll_ifindex = d->ifindex};
    struct outgoing o;
    gather(&o, &inner, 1);
    o.messages[0].msg_hdr.msg_name = &to;
    o.messages[0].msg_hdr.msg_namelen = sizeof(to);
    return bypass_tag_end(d->bypass, sendmmsg(d->fd, o.messages, 1, MSG_DONTWAIT) == 1);
}

static unsigned transmit(
    struct netdev *d, const struct frame *frames, struct mmsghdr *v, unsigned n, uint64_t *bytes)
{
    unsigned delivered = 0;
    for (unsigned i = 0; i < n;) {
        int sent = sendmmsg(d->fd, v + i, n - i, MSG_DONTWAIT);
        if (sent < 0 && errno == ENETDOWN) /* it may be up again: see read_large */
            sent = sendmmsg(d->fd, v + i, n - i, MSG_DONTWAIT);
        if (sent < 0 && (errno == EAGAIN || errno == ENETDOWN || errno == ENXIO))
            break;
        if (sent < 0 && errno == EMSGSIZE && send_tag_apart(d, &frames[i]))
            sent = 1;
        if (sent <= 0) /* this frame alone is refused: it is over the MTU, for one */
            i++;
        for (; sent > 0; sent--, delivered++)
            *bytes += frames[i++].bytes;
    }
    return delivered;
}

static unsigned netdev_send(struct port *p, const struct frame *v, unsigned n, uint64_t *bytes)
{
    struct outgoing o;
    unsigned delivered = 0;
    for (unsigned i = 0, part; i < n; i += part) {
        part = gather(&o, v + i, n - i);
        delivered += transmit(netdev_of(p), v + i, o.messages, part, bytes);
    }
    return delivered;
}

/* --- the port -------------------------------------------------------------- */

static void netdev_mac_changed(struct port *p, const uint8_t mac[6], bool known)
{
    if (netdev_of(p)->bypass)
        bypass_mac_changed(netdev_of(p)->bypass, mac, known);
}

static bool netdev_mac_was_active(struct port *p, const uint8_t mac[6])
{
    return netdev_of(p)->bypass && bypass_mac_was_active(netdev_of(p)->bypass, mac);
}

/* The kernel unbinds the socket when its interface is deleted or leaves the namespace. */
static bool is_bound(int fd, int ifindex)
{
    struct sockaddr_ll at = {0};
    return getsockname(fd, (struct sockaddr *)&at, &(socklen_t){sizeof(at)}) == 0 &&
           at.sll_family == AF_PACKET && at.sll_ifindex == ifindex;
}

/* Neither request waits for the kernel's RTNL lock. */
static void refresh_mtu(struct netdev *d)
{
    struct ifreq r = {.ifr_ifindex = d->ifindex};
    if (ioctl(d->fd, SIOCGIFNAME, &r) == 0 && ioctl(d->fd, SIOCGIFMTU, &r) == 0)
        bypass_set_mtu(d->bypass, (uint32_t)r.ifr_mtu);
}

static void netdev_tick(struct port *p)
{
    struct netdev *d = netdev_of(p);
    struct tpacket_stats ring;
    if (d->bypass)
        bypass_count(d->bypass, p->counters);
    if ((++d->ticks + p->number) % TICKS_PER_LOOK != 0)
        return;
    if (getsockopt(d->fd, SOL_PACKET, PACKET_STATISTICS, &ring, &(socklen_t){sizeof(ring)}) == 0)
        vale_count(&p->counters->rx_dropped, ring.tp_drops);
    if (d->bypass)
        refresh_mtu(d);
    if (!is_bound(d->fd, d->ifindex))
        port_fail(p, "the port's interface no longer exists");
}

static const struct port_ops netdev_ops = {
    .receive = netdev_receive,
    .release = netdev_release,
    .send = netdev_send,
    .mac_changed = netdev_mac_changed,
    .mac_was_active = netdev_mac_was_active,
    .tick = netdev_tick,
};

static bool set_option(int fd, int option, int value)
{
    return setsockopt(fd, SOL_PACKET, option, &value, sizeof(value)) == 0;
}

/* Fails unless the socket's ring has exactly that size. */
static void *map_ring(int fd, unsigned slots)
{
    return mmap(NULL, (size_t)slots * SLOT_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
}

static void *create_ring(int fd, unsigned slots)
{
    struct tpacket_req ring = {BLOCK_SLOTS * SLOT_BYTES, slots / BLOCK_SLOTS, SLOT_BYTES, slots};
    if (!set_option(fd, PACKET_VERSION, TPACKET_V2) || !set_option(fd, PACKET_VNET_HDR, 1) ||
        !set_option(fd, PACKET_COPY_THRESH, 1) ||
        setsockopt(fd, SOL_PACKET, PACKET_RX_RING, &ring, sizeof(ring)) < 0)
        return MAP_FAILED;
    return map_ring(fd, slots);
}

static struct netdev *netdev_new(int fd, uint32_t ifindex, void *ring, unsigned slots)
{
    struct netdev *d = MEM_NEW(struct netdev);
    d->fd = fd;
    d->table_fd = -1;
    d->ifindex = (int)ifindex;
    d->ring = ring;
    d->slots = slots;
    d->large = mem_resize(NULL, BATCH_BYTES_MAX);
    d->port.ops = &netdev_ops;
    d->port.offloads = OFFLOAD_CHECKSUM | OFFLOAD_TCP4 | OFFLOAD_TCP6 | OFFLOAD_ECN;
    d->port.wakeups[d->port.wakeups_n++] = fd;
    return d;
}

static int netdev_open(const struct vale_switch_config *sw, const struct vale_port_config *config,
    struct fds *fds, struct port **ret, struct err *e)
{
    if (fds->n == 0 || !is_bound(fds->v[NETDEV_FD_SOCKET], (int)config->ifindex))
        return err_set(e, ERR_NOT_FOUND, what("cannot open the port %s", config->name),
            why("the request has no packet socket for interface index %u", config->ifindex),
            fix("check that the interface exists, and attach it again"));
    unsigned slots = VALE_RING_MIN;
    while (2 * slots <= sw->ring)
        slots *= 2;
    void *ring = create_ring(fds->v[NETDEV_FD_SOCKET], slots);
    if (ring == MAP_FAILED)
        return err_set(e, ERR_KERNEL, what("cannot create the packet ring of %s", config->name),
            why("%s", strerror(errno)), fix("free some memory, or set a smaller ring"));

    struct netdev *d = netdev_new(fds_take(fds, NETDEV_FD_SOCKET), config->ifindex, ring, slots);
    if (fds->n > NETDEV_FD_TABLE)
        d->bypass = bypass_join(sw->name, config->ifindex | (config->direct ? BYPASS_DIRECT : 0),
            fds->v[NETDEV_FD_TABLE]);
    if (d->bypass) {
        d->table_fd = fds_take(fds, NETDEV_FD_TABLE);
        refresh_mtu(d);
    } else if (fds->n > NETDEV_FD_TABLE) {
        log_line(LOG_WARN,
            "all frames of port %s pass the worker: its BPF table is of another version; restart "
            "kard, then stop and start kard-vale",
            config->name);
    }
    *ret = &d->port;
    return 0;
}

static void netdev_close(struct port *p)
{
    struct netdev *d = netdev_of(p);
    bypass_leave(d->bypass);
    munmap(d->ring, (size_t)d->slots * SLOT_BYTES);
    close(d->fd);
    if (d->table_fd >= 0)
        close(d->table_fd);
    free(d->large);
    free(d);
}

/* Meanwhile the kernel keeps filling the ring, and forwarding by the bypass. */
static void netdev_save(const struct port *p, struct value *to, struct saved_fds *fds)
{
    const struct netdev *d = (const struct netdev *)p;
    saved_put_fd(fds, to, "socket", d->fd);
    saved_put_fd(fds, to, "table", d->table_fd);
    value_set_int(to, "slots", d->slots);
    value_set_int(to, "head", d->head);
    if (d->bypass)
        bypass_settle(d->bypass, p->counters);
}

static struct port *netdev_restore(
    const struct vale_port_config *config, const struct value *from, struct saved_fds *fds)
{
    unsigned slots = (unsigned)value_get_int(from, "slots", 0);
    int fd = saved_take_fd(fds, from, "socket");
    bool usable = is_bound(fd, (int)config->ifindex) && !(slots & (slots - 1));
    void *ring = usable ? map_ring(fd, slots) : MAP_FAILED;
    if (ring == MAP_FAILED) {
        if (fd >= 0)
            close(fd);
        return NULL;
    }
    struct netdev *d = netdev_new(fd, config->ifindex, ring, slots);
    d->head = (unsigned)value_get_int(from, "head", 0);
    d->table_fd = saved_take_fd(fds, from, "table");
    if (d->table_fd >= 0 && !(d->bypass = bypass_rejoin(config->vale, d->table_fd)))
        port_fail(&d->port, "the port's BPF table is of another version");
    return &d->port;
}

const struct port_type netdev_port_type = {
    .open = netdev_open, .close = netdev_close, .save = netdev_save, .restore = netdev_restore};
