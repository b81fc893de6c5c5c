/* container_linux.c: see cni/container.h. The process enters the namespace for each step, reads
 * interfaces with getifaddrs(3), and uses ip(8) for routes and for all changes. */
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
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "cni/container.h"
#include "cni/routing.h"

enum {
    OUTPUT_MAX = 32 << 20, /* more than the JSON of VALUE_NODES_MAX values of routes */
    MESSAGE_MAX = 256,
};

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

/* Returns 0 or an errno. `files` become its standard input, output and error. */
static int spawn_and_wait(const char *const *argv, const int files[3], int *ret_status)
{
    posix_spawn_file_actions_t actions;
    pid_t pid;
    posix_spawn_file_actions_init(&actions);
    for (int i = 0; i < 3; i++)
        posix_spawn_file_actions_adddup2(&actions, files[i], i);
    int cause = posix_spawnp(&pid, "ip", &actions, NULL, (char *const *)argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    return cause ? cause : waitpid(pid, ret_status, 0) == pid ? 0 : errno;
}

static void read_output(int file, struct buf *ret)
{
    char chunk[1 << 16];
    for (ssize_t n;
         ret->n < OUTPUT_MAX && (n = pread(file, chunk, sizeof(chunk), (off_t)ret->n)) > 0;)
        buf_add(ret, chunk, (size_t)n);
}

static int report_failure(const char *const *argv, int file, struct err *e)
{
    char message[MESSAGE_MAX] = "";
    if (pread(file, message, sizeof(message) - 1, 0) < 0)
        message[0] = '\0';
    struct buf command = BUF_INIT;
    for (const char *const *word = argv; *word; word++)
        buf_printf(&command, "%s%s", word == argv ? "" : " ", *word);
    const int r = err_set(e, ERR_KERNEL, "cannot configure the container's interface",
        why("%s: %.*s", buf_cstr(&command), (int)strcspn(message, "\n"), message), NULL);
    buf_done(&command);
    return r;
}

/* `input` and `ret_output` may be NULL. Unlike pipes, files in memory cannot fill up and block. */
static int run(
    const char *const *argv, const struct buf *input, struct buf *ret_output, struct err *e)
{
    int files[3], cause = 0, status = -1, r = 0;
    for (int i = 0; i < 3; i++)
        if ((files[i] = memfd_create("ip", MFD_CLOEXEC)) < 0)
            cause = errno;
    if (!cause && input && pwrite(files[STDIN_FILENO], input->p, input->n, 0) != (ssize_t)input->n)
        cause = ENOMEM;
    if (!cause)
        cause = spawn_and_wait(argv, files, &status);
    if (cause)
        r = err_set(e, ERR_KERNEL, "cannot run ip", strerror(cause),
            cause == ENOENT ? fix("install iproute2") : NULL);
    else if (status != 0)
        r = report_failure(argv, files[STDERR_FILENO], e);
    else if (ret_output)
        read_output(files[STDOUT_FILENO], ret_output);
    for (int i = 0; i < 3; i++)
        if (files[i] >= 0)
            close(files[i]);
    return r;
}
#define ARGV(...) ((const char *const[]){"ip", __VA_ARGS__, NULL})
#define IP(e, ...) run(ARGV(__VA_ARGS__), NULL, NULL, e)

static int run_json(const char *const *argv, struct value **ret, struct err *e)
{
    struct buf output = BUF_INIT;
    struct err syntax;
    int r = run(argv, NULL, &output, e);
    const char *text = buf_cstr(&output);
    if (r == 0 && value_from_json(text, output.n, ret, &syntax) < 0)
        r = err_set(e, ERR_KERNEL, "cannot read the container's routes",
            why("the output of ip is too long or not JSON: %s", syntax.what),
            fix("install the ip of iproute2, or reduce the container's routes"));
    buf_done(&output);
    return r;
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

static int read_family(
    const char *ifname, const struct ip *source, struct routing *t, struct err *e)
{
    const char *family = source->family == 4 ? "-4" : "-6";
    struct value *routes = NULL, *rules = NULL;
    int r = run_json(ARGV(family, "-N", "-json", "route", "show", "table", "all"), &routes, e);
    if (r == 0 && routing_needs_rules(routes, ifname))
        r = run_json(ARGV(family, "-N", "-json", "rule", "show"), &rules, e);
    routing_add(t, routes, rules, ifname, source);
    value_free(rules);
    value_free(routes);
    return r;
}

/* Free ret->v in any case. */
static int read_routing(
    const char *ifname, const struct guest *g, struct routing *ret, struct err *e)
{
    int r = 0;
    for (size_t i = 0; r == 0 && i < g->addresses_n; i++)
        r = read_family(ifname, &g->addresses[i].prefix.ip, ret, e);
    return r;
}

static const char *fault_of(
    const char *ifname, const struct guest *g, const struct routing *t, struct err_text *ret)
{
    const struct interface is = interface_read(ifname, NULL);
    char text[PREFIX_TEXT];
    struct prefix lost;
    if (!is.exists || !(is.flags & IFF_UP))
        return is.exists ? "it is down" : "it does not exist";
    if (memcmp(&is.mac, &g->mac, sizeof(is.mac)) != 0)
        return err_text_format(ret, "its MAC address is not %s", mac_format(&g->mac, text));
    for (const struct guest_address *a = g->addresses; a < ARRAY_END(g->addresses, g->addresses_n);
         a++) {
        if (!interface_read(ifname, &a->prefix.ip).has_ip)
            return err_text_format(ret, "it lacks address %s", ip_format(&a->prefix.ip, text));
    }
    if (routing_find_lost(t, g, &lost))
        return err_text_format(ret, "it lacks the route to %s", prefix_format(&lost, text));
    return NULL;
}

int container_check(const struct container *c, const struct guest *g, struct err *e)
{
    struct err_text text;
    struct routing t = {0};
    enter(c->netns);
    const int r = read_routing(c->ifname, g, &t, e);
    const char *fault = r == 0 ? fault_of(c->ifname, g, &t, &text) : NULL;
    enter(c->host);
    free(t.v);
    if (!fault)
        return r;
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

static bool has_ipv6(const char *ifname)
{
    return access(what("/proc/sys/net/ipv6/conf/%s", ifname), F_OK) == 0;
}

static int add_routes(const char *ifname, const struct container_routes *routes, struct err *e)
{
    struct buf batch = BUF_INIT;
    char device[IFNAME_BYTES], to[PREFIX_TEXT], via[IP_TEXT];
    /* A batch gives # and quotes a meaning; ip(8) also knows an interface as "if" and its index. */
    if (is_identifier(ifname, IFNAME_MAX))
        snprintf(device, sizeof(device), "%s", ifname);
    else
        snprintf(device, sizeof(device), "if%u", if_nametoindex(ifname));
    for (const struct container_route *r = routes->v; r < VEC_END(routes); r++)
        buf_printf(&batch, "route replace %s via %s dev %s metric %u\n", prefix_format(&r->to, to),
            ip_format(&r->via, via), device, r->metric);
    const int r = routes->n ? run(ARGV("-batch", "-"), &batch, NULL, e) : 0;
    buf_done(&batch);
    return r;
}

static int apply(
    const char *ifname, const struct guest *g, const struct routing_plan *plan, struct err *e)
{
    char text[PREFIX_TEXT];
    int r = 0;
    /* Before the interface is up, which solicits an advertisement. */
    if (!plan->accepts_advertised_default && has_ipv6(ifname) &&
        !sysctl_is_set("ipv6", ifname, "accept_ra_defrtr", '0'))
        fprintf(stderr,
            "kar: %s may get an IPv6 default route by advertisement, because accept_ra_defrtr "
            "cannot be set; make /proc/sys writable for the plug-in\n",
            ifname);
    /* Neighbours may remember another container's MAC address for this IP address. */
    sysctl_is_set("ipv4", ifname, "arp_notify", '1');
    for (const struct guest_address *a = g->addresses;
         r == 0 && a < ARRAY_END(g->addresses, g->addresses_n); a++)
        r = IP(e, "address", "replace", prefix_format(&a->prefix, text), "dev", ifname,
            a->prefix.ip.family == 6 ? "nodad" : NULL);
    if (r == 0)
        r = IP(e, "link", "set", "dev", ifname, "up");
    return r < 0 ? r : add_routes(ifname, &plan->missing, e);
}

int container_configure(const struct container *c, const struct route_options *options,
    const struct router_networks *networks, struct guest *g, struct err *e)
{
    struct routing t = {0};
    struct routing_plan plan = {0};
    enter(c->netns);
    if (g->addresses_n == 2 && !sysctl_is_set("ipv6", c->ifname, "disable_ipv6", '0'))
        g->addresses_n--;
    int r = read_routing(c->ifname, g, &t, e);
    /* Without an IPv6 address too, the plan depends on other networks' IPv6 default routes. */
    if (r == 0 && !guest_address_of(g, 6) && has_ipv6(c->ifname))
        r = read_family(c->ifname, &(struct ip){.family = 6}, &t, e);
    if (r == 0)
        r = routing_plan(&t, options, networks, g, &plan, e);
    if (r == 0)
        r = apply(c->ifname, g, &plan, e);
    enter(c->host);
    free(plan.missing.v);
    free(t.v);
    return r;
}
