/* netdev_rig.c: the real kard-vale (KARD_VALE, a path), TAPs, and veths into namespaces. */
#include "netdev_rig.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/if_packet.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "bench.h"
#include "vale/control_unix.h"
#include "vale/netdev_linux.h"

#define AWAIT_UP(name) "until ip link show dev " name " | grep -q 'state UP'; do sleep 0.02; done"

static int home; /* the rig's namespace */

static void must(int result, const struct err *e)
{
    if (result >= 0)
        return;
    fprintf(stderr, "%s: %s\n", e->what, e->why);
    exit(2);
}

void rig_shell(const char *fmt, ...)
{
    char command[512];
    va_list ap;
    va_start(ap, fmt);
    vsnprintf(command, sizeof(command), fmt, ap);
    va_end(ap);
    if (system(command) != 0)
        die(command);
}

static int enter_new(void)
{
    enter_namespace();
    write_text("/proc/sys/net/ipv6/conf/default/disable_ipv6", "1");
    return open("/proc/self/ns/net", O_RDONLY); /* ip(8) inherits it */
}

static void enter(int netns)
{
    if (setns(netns, CLONE_NEWNET) < 0)
        die("setns");
}

void rig_start(struct rig *r)
{
    struct err e;
    struct fds fds = {0};
    r->pid = fork();
    if (r->pid < 0)
        die("fork");
    if (r->pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (!r->shows_log)
            dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDERR_FILENO);
        execl(KARD_VALE, KARD_VALE, "--dir", r->dir, (char *)NULL);
        _exit(127);
    }
    while (vale_control_connect(r->dir, &r->control, &e) < 0) {
        if (waitpid(r->pid, NULL, WNOHANG) != 0)
            die(KARD_VALE " has ended");
        usleep(2000);
    }
    must(vale_control_call(r->control, "hello", NULL, NULL, NULL, &fds, &e), &e);
    r->counters = mmap(NULL, VALE_COUNTERS_BYTES, PROT_READ, MAP_SHARED, fds.v[0], 0);
    if (r->counters == MAP_FAILED)
        die("mapping the counters");
    fds_close(&fds);
}

int rig_stop(struct rig *r, int signal)
{
    int status = -1;
    close(r->control);
    munmap((void *)r->counters, VALE_COUNTERS_BYTES);
    kill(r->pid, SIGCONT);
    kill(r->pid, signal);
    waitpid(r->pid, &status, 0);
    r->pid = 0;
    return status;
}

void rig_init(struct rig *r, bool shows_log)
{
    *r = (struct rig){.dir = "/tmp/kar-netdev.XXXXXX", .shows_log = shows_log};
    home = enter_new();
    if (!mkdtemp(r->dir))
        die(r->dir);
    rig_start(r);
}

int rig_done(struct rig *r)
{
    int status = r->pid ? rig_stop(r, SIGTERM) : 0;
    close(home);
    rig_shell("rm -r %s", r->dir);
    return status;
}

struct value *rig_call(struct rig *r, const char *op, struct value *request)
{
    struct err e;
    struct value *answer = NULL;
    must(vale_control_call(r->control, op, request, NULL, &answer, NULL, &e), &e);
    return answer;
}

static void use_capabilities(uint64_t wanted)
{
    struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[2] = {{0}};
    syscall(SYS_capget, &head, sets);
    sets[0].effective = sets[0].permitted & (uint32_t)wanted;
    sets[1].effective = sets[1].permitted & (uint32_t)(wanted >> 32);
    if (syscall(SYS_capset, &head, sets) < 0)
        die("capset");
}

enum err_code rig_attach(struct rig *r, const char *vale, const char *name, bool bpf)
{
    struct vale_port_config port = {
        .type = VALE_NETDEV, .ifindex = if_nametoindex(name), .direct = r->direct};
    struct fds fds;
    struct err slow, e;
    snprintf(port.name, sizeof(port.name), "%s", name);
    snprintf(port.vale, sizeof(port.vale), "%s", vale);
    use_capabilities(1u << CAP_NET_ADMIN | 1u << CAP_NET_RAW | (uint64_t)bpf << CAP_BPF);
    must(vale_netdev_attach(port.ifindex, &fds, &slow, &e), &e);
    use_capabilities(UINT64_MAX);
    struct value *request = vale_port_to_value(&port);
    must(vale_control_call(r->control, "port.set", request, &fds, NULL, NULL, &e), &e);
    fds_close(&fds);
    return slow.code;
}

int rig_tap(const char *name, int flags)
{
    struct ifreq request = {.ifr_flags = (short)(IFF_TAP | IFF_NO_PI | flags)};
    snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", name);
    int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0)
        die("making a TAP");
    rig_shell("ip link set dev %s up", name);
    return fd;
}

int rig_veth(const char *name, unsigned host)
{
    int netns = enter_new();
    rig_shell("ip link add eth0 up type veth peer name %s netns /proc/self/fd/%d &&"
              "ip address add 10.0.0.%u/24 dev eth0",
        name, home, host);
    enter(home);
    rig_shell("ip link set dev %s up", name);
    /* Frames are dropped until the kernel has noticed the carrier, which a busy one puts off. */
    rig_shell(AWAIT_UP("%s"), name);
    rig_shell_in(netns, AWAIT_UP("eth0"));
    return netns;
}

void rig_shell_in(int netns, const char *command)
{
    enter(netns);
    rig_shell("%s", command);
    enter(home);
}

int rig_packet_socket(int netns)
{
    enter(netns);
    struct sockaddr_ll at = {AF_PACKET, htons(RIG_ETHERTYPE), (int)if_nametoindex("eth0")};
    int fd = socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0 || bind(fd, (struct sockaddr *)&at, sizeof(at)) < 0)
        die("making a packet socket");
    enter(home);
    return fd;
}

void rig_tcp(int client_netns, int server_netns, unsigned host, int ret[2])
{
    struct sockaddr_in at = {AF_INET, 0, {htonl(10u << 24 | host)}};
    struct sockaddr *address = (struct sockaddr *)&at;
    socklen_t bytes = sizeof(at);
    enter(server_netns);
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    enter(client_netns);
    ret[0] = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    enter(home);
    if (bind(listener, address, bytes) < 0 || getsockname(listener, address, &bytes) < 0 ||
        listen(listener, 1) < 0 || connect(ret[0], address, bytes) < 0)
        die("connecting by TCP");
    ret[1] = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
    close(listener);
}

void rig_header(uint8_t *frame, uint8_t from, uint8_t to)
{
    const uint8_t header[] = {
        2, 0, 0, 0, 0, to, 2, 0, 0, 0, 0, from, RIG_ETHERTYPE >> 8, RIG_ETHERTYPE & 0xff};
    memcpy(frame, header, sizeof(header));
    if (to == 0xff)
        memset(frame, 0xff, ETH_ALEN);
}
