/* container_linux.c: see cni/container.h. The process enters the namespace for each step, reads
 * interfaces with getifaddrs(3), and changes them with ip(8). */
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "cni/container.h"

enum { OUTPUT_MAX = 4096 };

/* --- the namespace --- */

/* container_open has shown that it works; going on in the wrong namespace would harm the host. */
static void enter(int netns)
{
    if (setns(netns, CLONE_NEWNET) < 0)
        abort();
}

int container_open(const char *netns, const char *ifname, struct container *ret, struct err *e)
{
    struct stat its, ours;
    /* Its descriptor is inherited: ip(8) opens it by its number. */
    *ret = (struct container){open(netns, O_RDONLY | O_NONBLOCK | O_NOCTTY), -1, ifname};
    if (ret->netns >= 0)
        ret->host = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    if (ret->host < 0 || setns(ret->host, CLONE_NEWNET) < 0 || setns(ret->netns, CLONE_NEWNET) < 0)
        return err_set(e,
            errno == ENOENT   ? ERR_NOT_FOUND
            : errno == EINVAL ? ERR_USAGE
                              : ERR_DENIED,
            what("cannot enter the network namespace %s", netns), why("%s", strerror(errno)),
            fix("run the container as root"));
    enter(ret->host);
    if (fstat(ret->netns, &its) == 0 && fstat(ret->host, &ours) == 0 && its.st_ino == ours.st_ino &&
        its.st_dev == ours.st_dev)
        return err_set(e, ERR_USAGE, what("%s is the host's network namespace", netns),
            "the container's addresses and routes would replace those of the host", NULL);
    return 0;
}

void container_close(struct container *c)
{
    if (c->netns >= 0)
        close(c->netns);
    if (c->host >= 0)
        close(c->host);
    c->netns = c->host = -1;
}

/* --- ip(8) --- */

/* *ret has the start of what it printed. */
static int run(const char *const *argv, char ret[OUTPUT_MAX], struct err *e)
{
    posix_spawn_file_actions_t actions;
    int pipes[2], status = -1;
    size_t n = 0;
    pid_t pid;
    if (pipe2(pipes, O_CLOEXEC) < 0)
        return err_set(e, ERR_KERNEL, "cannot run ip", why("%s", strerror(errno)), NULL);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, pipes[1], STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, pipes[1], STDERR_FILENO);
    int cause = posix_spawnp(&pid, "ip", &actions, NULL, (char *const *)argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    close(pipes[1]);
    for (ssize_t got; (got = read(pipes[0], ret + n, OUTPUT_MAX - 1 - n)) > 0;)
        n += (size_t)got;
    ret[n] = '\0';
    close(pipes[0]);
    if (cause)
        return err_set(e, ERR_KERNEL, "cannot run ip", strerror(cause), fix("install iproute2"));
    if (waitpid(pid, &status, 0) == pid && status == 0)
        return 0;
    return err_set(e, ERR_KERNEL, "cannot configure the container's interface",
        why("ip %s %s %s: %.*s", argv[1], argv[2], argv[3], (int)strcspn(ret, "\n"), ret), NULL);
}
#define IP_READ(out, e, ...) run((const char *const[]){"ip", __VA_ARGS__, NULL}, out, e)
#define IP(e, ...) IP_READ((char[OUTPUT_MAX]){0}, e, __VA_ARGS__)

static const char *family_option(const struct guest_address *a)
{
    return a->prefix.ip.family == 4 ? "-4" : "-6";
}

/* Through the interface; NULL: through any. */
static bool has_default_route(const struct guest_address *a, const char *ifname)
{
    char out[OUTPUT_MAX];
    struct err ignored;
    return IP_READ(out, &ignored, family_option(a), "route", "show", "default",
               ifname ? "dev" : NULL, ifname) == 0 &&
           out[0];
}

/* --- reading --- */

struct interface {
    bool exists;
    unsigned flags;
    struct mac mac;
    bool has_ip; /* the one that was asked for */
};

static struct interface interface_read(const char *name, const struct ip *ip)
{
    struct interface is = {0};
    struct ifaddrs *all = NULL;
    getifaddrs(&all);
    for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
        const void *at = a->ifa_addr;
        const int family = at ? a->ifa_addr->sa_family : AF_UNSPEC;
        if (strcmp(a->ifa_name, name) != 0)
            continue;
        is.exists = true;
        is.flags = a->ifa_flags;
        if (family == AF_PACKET)
            memcpy(is.mac.b, ((const struct sockaddr_ll *)at)->sll_addr, sizeof(is.mac.b));
        else if (ip && family == AF_INET && ip->family == 4)
            is.has_ip |= memcmp(&((const struct sockaddr_in *)at)->sin_addr, ip->b, 4) == 0;
        else if (ip && family == AF_INET6 && ip->family == 6)
            is.has_ip |= memcmp(&((const struct sockaddr_in6 *)at)->sin6_addr, ip->b, 16) == 0;
    }
    if (all)
        freeifaddrs(all);
    return is;
}

bool container_mac(const struct container *c, struct mac *ret)
{
    enter(c->netns);
    const struct interface is = interface_read(c->ifname, NULL);
    enter(c->host);
    *ret = is.mac;
    return is.exists;
}

static const char *fault_of(const char *ifname, const struct guest *g, struct err_text *ret)
{
    const struct interface is = interface_read(ifname, NULL);
    char text[IP_TEXT];
    if (!is.exists || !(is.flags & IFF_UP))
        return is.exists ? "it is down" : "it does not exist";
    if (memcmp(&is.mac, &g->mac, sizeof(is.mac)) != 0)
        return err_text_format(ret, "its MAC address is not %s", mac_format(&g->mac, text));
    for (const struct guest_address *a = g->addresses; a < ARRAY_END(g->addresses, g->addresses_n);
         a++) {
        if (!interface_read(ifname, &a->prefix.ip).has_ip)
            return err_text_format(ret, "it lacks address %s", ip_format(&a->prefix.ip, text));
        if (a->has_default_route && !has_default_route(a, ifname))
            return err_text_format(ret, "it lacks the route via %s", ip_format(&a->gateway, text));
    }
    return NULL;
}

int container_check(const struct container *c, const struct guest *g, struct err *e)
{
    struct err_text text;
    enter(c->netns);
    const char *fault = fault_of(c->ifname, g, &text);
    enter(c->host);
    if (!fault)
        return 0;
    return err_set(e, ERR_KERNEL, what("%s of the container has changed", c->ifname), fault,
        fix("restart the container"));
}

/* --- configuring --- */

int container_take(const struct container *c, const char *peer, struct err *e)
{
    return IP(e, "link", "set", "dev", peer, "netns", what("/proc/self/fd/%d", c->netns), "name",
        c->ifname);
}

/* /proc/sys/net is that of the namespace which the process is in. */
static bool sysctl_is_set(const char *family, const char *ifname, const char *name, char value)
{
    char *path = mem_printf("/proc/sys/net/%s/conf/%s/%s", family, ifname, name), is = 0;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    bool set = fd >= 0 && read(fd, &is, 1) == 1 && is == value;
    if (fd >= 0)
        close(fd);
    if (!set && (fd = open(path, O_WRONLY | O_CLOEXEC)) >= 0) {
        set = write(fd, &value, 1) == 1;
        close(fd);
    }
    free(path);
    return set;
}

static int configure(const char *ifname, struct guest *g, struct err *e)
{
    struct guest_address *a, *last = &g->addresses[g->addresses_n - 1];
    char text[PREFIX_TEXT];
    int r = 0;
    if (g->addresses_n == 2 && !sysctl_is_set("ipv6", ifname, "disable_ipv6", '0'))
        g->addresses_n--, last--;
    /* Neighbours may remember another container's MAC address for this IP address. */
    sysctl_is_set("ipv4", ifname, "arp_notify", '1');
    for (a = g->addresses; r == 0 && a <= last; a++)
        r = IP(e, "address", "replace", prefix_format(&a->prefix, text), "dev", ifname,
            a->prefix.ip.family == 6 ? "nodad" : NULL);
    if (r == 0)
        r = IP(e, "link", "set", "dev", ifname, "up");
    for (a = g->addresses; r == 0 && a <= last; a++) {
        if (a->gateway.family && !has_default_route(a, NULL))
            r = IP(e, family_option(a), "route", "replace", "default", "via",
                ip_format(&a->gateway, text), "dev", ifname);
        a->has_default_route = a->gateway.family && has_default_route(a, ifname);
    }
    return r;
}

int container_configure(const struct container *c, struct guest *g, struct err *e)
{
    enter(c->netns);
    int r = configure(c->ifname, g, e);
    enter(c->host);
    return r;
}
