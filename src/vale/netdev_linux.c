/* netdev_linux.c: the privileged setup of a netdev port: the packet socket, the BPF programs
 * and the tc filter. Failure modes: without BPF the filter only discards, and the socket gets every
 * frame; without tc there is no port, since the guest would reach the host's stack. */
#include "vale/netdev_linux.h"

#include <errno.h>
#include <net/if.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/packet_socket.h"
#include "vale/bypass_linux.h"
#include "vale/bypass_table.h"
#include "vale/ingress_nl.h"

enum { SOCKET_BUFFER_BYTES = 4 << 20 }; /* a TCP window of frames too large for the ring */

/* `text` is the kernel's explanation, or "". */
static int failed(const char *verb, uint32_t ifindex, int error, const char *text, struct err *e)
{
    char name[IF_NAMESIZE] = "NAME";
    const char *cannot = if_indextoname(ifindex, name)
                             ? what("cannot %s %s", verb, name)
                             : what("cannot %s interface number %u", verb, ifindex);
    switch (error) {
    case ENODEV:
        return err_set(e, ERR_NOT_FOUND, cannot, why("the interface does not exist"),
            fix("create the interface again, or detach it from the fast switch"));
    case EBUSY:
        return err_set(e, ERR_IN_USE, cannot,
            why("another program's tc filter has priority 1 on its ingress"),
            fix("remove that filter, or move it to priority 2: tc filter show dev %s ingress",
                name));
    case EPERM:
        return err_set(e, ERR_DENIED, cannot, why("kard lacks CAP_NET_ADMIN or CAP_NET_RAW"),
            fix("run kard as a systemd unit: systemctl start kard"));
    case ENOENT:
        return err_set(e, ERR_KERNEL_LACKS, cannot,
            why("the kernel has no clsact qdisc or no BPF classifier"),
            fix("modprobe -a sch_ingress cls_bpf"));
    default:
        return err_set(e, ERR_KERNEL, cannot, why("%s", text[0] ? text : strerror(error)),
            fix("see the kernel's log: journalctl -k"));
    }
}

/* Promiscuous mode ends with the socket. PACKET_QDISC_BYPASS stays off: it drops the frames that
 * the kernel would have to segment for an interface without TSO. */
static int open_socket(uint32_t ifindex, int filter_fd)
{
    struct packet_mreq all = {.mr_ifindex = (int)ifindex, .mr_type = PACKET_MR_PROMISC};
    int fd = packet_socket_open(
        &(struct packet_socket_options){.queue_bytes = SOCKET_BUFFER_BYTES, .incoming_only = true});
    if (fd < 0)
        return -errno;
    sockopt_buffer(fd, SO_SNDBUF, SOCKET_BUFFER_BYTES);
    if ((filter_fd >= 0 && !sockopt_set(fd, SOL_SOCKET, SO_ATTACH_BPF, filter_fd)) ||
        setsockopt(fd, SOL_PACKET, PACKET_ADD_MEMBERSHIP, &all, sizeof(all)) < 0 ||
        !packet_socket_bind(fd, ETH_P_ALL, ifindex)) {
        int error = errno;
        close(fd);
        return -error;
    }
    return fd;
}

int vale_netdev_isolate(uint32_t ifindex, struct err *e)
{
    char text[NL_ERROR_TEXT] = "";
    int r = ingress_is_set(ifindex) ? 0 : ingress_set(ifindex, INGRESS_DISCARD, text);
    return r < 0 ? failed("attach", ifindex, -r, text, e) : 0;
}

bool vale_netdev_is_isolated(uint32_t ifindex)
{
    return ingress_is_set(ifindex);
}

/* The port works without it, but drops full-size frames with an 802.1ad tag or two tags. */
static void attach_tag_pusher(uint32_t ifindex, const struct fds *bpf)
{
    struct bypass_table *table = mmap(
        NULL, sizeof(*table), PROT_READ | PROT_WRITE, MAP_SHARED, bpf->v[BYPASS_FD_TABLE], 0);
    if (table == MAP_FAILED)
        return;
    table->pushes_tags = ingress_set_egress(ifindex, bpf->v[BYPASS_FD_PUSH_TAG], NULL) == 0;
    munmap(table, sizeof(*table));
}

int vale_netdev_attach(uint32_t ifindex, struct fds *ret, struct err *ret_slow, struct err *e)
{
    char text[NL_ERROR_TEXT] = "";
    struct fds bpf = {0};
    struct err slow = {0};
    bool bypass = bypass_load(&bpf, &slow) == 0;
    int fd = open_socket(ifindex, bypass ? bpf.v[BYPASS_FD_DECIDE] : -1);
    int r = fd < 0
                ? fd
                : ingress_set(ifindex, bypass ? bpf.v[BYPASS_FD_FORWARD] : INGRESS_DISCARD, text);
    if (r == 0 && bypass)
        attach_tag_pusher(ifindex, &bpf);
    if (r == 0) {
        ret->v[NETDEV_FD_SOCKET] = fd;
        ret->v[NETDEV_FD_TABLE] = fds_take(&bpf, BYPASS_FD_TABLE);
        ret->n = bypass ? 2 : 1;
        if (ret_slow)
            *ret_slow = slow;
    } else if (fd >= 0) {
        close(fd);
    }
    fds_close(&bpf);
    return r < 0 ? failed("attach", ifindex, -r, text, e) : 0;
}

int vale_netdev_detach(uint32_t ifindex, struct err *e)
{
    char text[NL_ERROR_TEXT] = "";
    int r = ingress_remove(ifindex, text);
    return r < 0 && r != -ENODEV ? failed("detach", ifindex, -r, text, e) : 0;
}
