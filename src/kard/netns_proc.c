/* netns_proc.c: see netns_proc.h.
 *
 * The kernel numbers the namespaces that links of ours reach into: a pair's far end says its number
 * (IFLA_LINK_NETNSID), and a process the number of the one it is in (RTM_GETNSID). The first
 * process there is the container's, and its control group has the name. */
#include "kard/netns_proc.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <linux/net_namespace.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"

enum {
    NAMESPACES_MAX = 4096, /* looked at in one walk */
    ANSWER_BYTES = 16384,  /* a link with all its attributes has about 2 KiB */
    CGROUP_BYTES = 4096,
    PATH_BYTES = 64,
    ID_SHOWN = 12, /* as podman ps and docker ps */
};

/* --- the kernel ------------------------------------------------------------------------------- */

/* One request with one 32-bit attribute; the 32-bit attribute `wanted` of its answer, -1: none. */
static int ask(int fd, struct nlmsghdr *h, unsigned short wanted, size_t head)
{
    union {
        struct nlmsghdr h;
        char bytes[ANSWER_BYTES];
    } in;
    h->nlmsg_flags = NLM_F_REQUEST;
    if (send(fd, h, h->nlmsg_len, 0) < 0)
        return -1;
    ssize_t n = recv(fd, &in, sizeof(in), 0);
    if (n < 0 || !NLMSG_OK(&in.h, (size_t)n) || in.h.nlmsg_type == NLMSG_ERROR)
        return -1;
    size_t left = in.h.nlmsg_len - NLMSG_LENGTH(head);
    const struct rtattr *a = (const struct rtattr *)((char *)NLMSG_DATA(&in.h) + NLMSG_ALIGN(head));
    for (; in.h.nlmsg_len > NLMSG_LENGTH(head) && RTA_OK(a, left); a = RTA_NEXT(a, left)) {
        int value;
        if (a->rta_type != wanted || RTA_PAYLOAD(a) < sizeof(value))
            continue;
        memcpy(&value, RTA_DATA(a), sizeof(value));
        return value;
    }
    return -1;
}

/* An attribute of an interface of a namespace, -1: of ours. */
static int link_attribute(int fd, int number, int index, unsigned short wanted)
{
    struct {
        struct nlmsghdr h;
        struct ifinfomsg i;
        struct rtattr a;
        int number;
    } q = {.h = {.nlmsg_len = NLMSG_LENGTH(sizeof(q.i)), .nlmsg_type = RTM_GETLINK},
        .i = {.ifi_index = index},
        .a = {.rta_len = RTA_LENGTH(sizeof(number)), .rta_type = IFLA_TARGET_NETNSID},
        .number = number};
    if (number >= 0)
        q.h.nlmsg_len = sizeof(q);
    return index > 0 ? ask(fd, &q.h, wanted, sizeof(q.i)) : -1;
}

/* The number of the namespace that an interface's far end is in. */
static int number_of_link(int fd, const char *ifname)
{
    return link_attribute(fd, -1, (int)if_nametoindex(ifname), IFLA_LINK_NETNSID);
}

/* by: NETNSA_PID, or NETNSA_NSID to see whether a number is in use. */
static int number_by(int fd, unsigned short by, unsigned key)
{
    struct {
        struct nlmsghdr h;
        struct rtgenmsg g;
        char pad[NLMSG_ALIGN(sizeof(struct rtgenmsg)) - sizeof(struct rtgenmsg)];
        struct rtattr a;
        unsigned key;
    } q = {.h = {.nlmsg_len = sizeof(q), .nlmsg_type = RTM_GETNSID},
        .a = {.rta_len = RTA_LENGTH(sizeof(key)), .rta_type = by},
        .key = key};
    return ask(fd, &q.h, NETNSA_NSID, sizeof(q.g));
}

/* --- names ------------------------------------------------------------------------------------ */

/* systemd writes what a unit's name may not have as \xHH. */
static void unescape(const char *text, size_t n, char ret[CONTAINER_NAME_MAX + 1])
{
    size_t at = 0;
    for (size_t i = 0; i < n && at < CONTAINER_NAME_MAX; i++) {
        char c = text[i];
        if (c == '\\' && i + 3 < n && text[i + 1] == 'x') {
            const char digits[] = {text[i + 2], text[i + 3], '\0'};
            c = (char)strtoul(digits, NULL, 16);
            i += 3;
        }
        ret[at++] = isprint((unsigned char)c) ? c : '?';
    }
    ret[at] = '\0';
}

static bool is_id(const char *text, size_t n)
{
    return n == 64 && strspn(text, "0123456789abcdef") >= n;
}

void container_name_from_cgroup(const char *text, char ret_name[CONTAINER_NAME_MAX + 1])
{
    static const struct {
        const char *begin, *end;
        bool id;
    } forms[] = {
        {"machine-", ".scope", false}, /* systemd-nspawn and machined's */
        {"systemd-nspawn@", ".service", false}, {"lxc.payload.", "", false},
        {"libpod-", ".scope", true}, {"docker-", ".scope", true},
        {"cri-containerd-", ".scope", true}, {"", "", true}, /* /docker/ID */
    };
    ret_name[0] = '\0';
    for (const char *part = text; *part;) {
        size_t n = strcspn(part, "/\n");
        for (size_t i = 0; i < ARRAY_LEN(forms); i++) {
            size_t begin = strlen(forms[i].begin), end = strlen(forms[i].end);
            if (n <= begin + end || strncmp(part, forms[i].begin, begin) != 0 ||
                strncmp(part + n - end, forms[i].end, end) != 0)
                continue;
            const char *name = part + begin;
            size_t name_n = n - begin - end;
            if (!forms[i].id || is_id(name, name_n)) {
                unescape(name, forms[i].id ? ID_SHOWN : name_n, ret_name);
                return;
            }
        }
        part += n + (part[n] != '\0');
    }
}

/* Its container's, else the process's own. */
static char *name_of_process(const char *pid)
{
    char path[PATH_BYTES], text[CGROUP_BYTES] = "", name[CONTAINER_NAME_MAX + 1] = "";
    static const char *const files[] = {"cgroup", "comm"};
    for (size_t i = 0; i < ARRAY_LEN(files) && !name[0]; i++) {
        snprintf(path, sizeof(path), "/proc/%.16s/%s", pid, files[i]);
        int fd = open(path, O_RDONLY | O_CLOEXEC);
        ssize_t n = fd >= 0 ? read(fd, text, sizeof(text) - 1) : 0;
        if (fd >= 0)
            close(fd);
        text[n > 0 ? n : 0] = '\0';
        if (i == 0)
            container_name_from_cgroup(text, name);
    }
    text[strcspn(text, "\n")] = '\0';
    return name[0] ? mem_strdup(name) : mem_printf("%.32s %.16s", text, pid);
}

/* --- the processes ---------------------------------------------------------------------------- */

/* Whether the process is the first seen in its network namespace. */
static bool is_first(const char *pid, struct map *seen)
{
    char path[PATH_BYTES], space[PATH_BYTES];
    snprintf(path, sizeof(path), "/proc/%.16s/ns/net", pid);
    ssize_t n = readlink(path, space, sizeof(space) - 1);
    if (n <= 0)
        return false;
    space[n] = '\0';
    return map_set_str(seen, space, seen) == NULL;
}

static void walk(int fd, struct map *by_number)
{
    DIR *d = opendir("/proc");
    struct map seen = MAP_INIT;
    struct dirent *row;
    while (d && seen.n < NAMESPACES_MAX && (row = readdir(d))) {
        if (!isdigit((unsigned char)row->d_name[0]) || !is_first(row->d_name, &seen))
            continue;
        int number = number_by(fd, NETNSA_PID, (unsigned)strtoul(row->d_name, NULL, 10));
        if (number >= 0)
            free(map_set(by_number, &number, sizeof(number), name_of_process(row->d_name)));
    }
    if (d)
        closedir(d);
    map_done(&seen);
}

const char *container_of(struct containers *c, const char *ifname)
{
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (fd < 0)
        return NULL;
    int number = number_of_link(fd, ifname);
    if (number >= 0 && !c->read)
        walk(fd, &c->by_number);
    c->read |= number >= 0;
    close(fd);
    return map_get(&c->by_number, &number, sizeof(number));
}

uint32_t container_mtu_of(const char *ifname)
{
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (fd < 0)
        return 0;
    int far = link_attribute(fd, -1, (int)if_nametoindex(ifname), IFLA_LINK);
    int mtu = link_attribute(fd, number_of_link(fd, ifname), far, IFLA_MTU);
    close(fd);
    return mtu > 0 ? (uint32_t)mtu : 0;
}

bool container_exists(uint32_t number)
{
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (fd < 0)
        return false;
    bool exists = number_by(fd, NETNSA_NSID, number) >= 0;
    close(fd);
    return exists;
}

void containers_done(struct containers *c)
{
    map_done_with(&c->by_number, free);
    *c = (struct containers){0};
}
