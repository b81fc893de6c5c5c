/* host_linux.c: the machine that we run on, read from /proc, /sys and a few calls.
 *
 * Owns what `doctor` says of the host itself; what it says of the agent is in query/doctor.c. Every
 * check that cannot be made says nothing rather than guess. */
#include "kard/host_linux.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/timex.h>
#include <unistd.h>

#include "agent/guests/vale.h"
#include "agent/guests/vale_driver.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/time.h"
#include "kard/cpu_times.h"
#include "kard/dhcp_files.h"
#include "kard/guest_names.h"
#include "kard/host_files.h"
#include "kard/identity/lost_store.h"
#include "kard/link_peer_linux.h"
#include "kard/listeners_linux.h"
#include "kard/vhost_net_linux.h"

enum {
    USER_FRESH_MS = 60000, /* a user's uid is asked for again; rendering asks often */
    USER_ABSENT_MS = 2000,
    NOFILE_MIN = 1024,
    DISK_WARN_MB = 256, /* room for the store to grow and to be copied */
    DISK_FAIL_MB = 16,
    LINE_BYTES = 512,
    LOAD_INTERVAL_MS = 5000, /* at least */
    STAT_BYTES_MAX = 4 << 20,
};

struct user { /* what getpwnam said */
    int result;
    uint32_t uid;
    time_ms until;
};

struct linux_host {
    struct host host;
    char *store_dir;
    const struct agent *agent;
    struct guest_names guests;
    unsigned long long drops_at_start;
    struct map users; /* name → struct user */
    struct cpu_times cpu_times;
    struct interrupt_load load;
    bool has_load;
    time_ms load_due;
};

static void hostname(void *ctx, char ret_name[HOST_NAME_BYTES])
{
    (void)ctx;
    if (gethostname(ret_name, HOST_NAME_BYTES) < 0)
        ret_name[0] = '\0';
    ret_name[HOST_NAME_BYTES - 1] = '\0';
}

/* --- the default route ------------------------------------------------------------------------ */

enum { ROUTE_UP = 0x1 }; /* RTF_UP of <linux/route.h> */

/* /proc/net/route: Iface Destination Gateway Flags RefCnt Use Metric Mask … */
static bool default_route4(char ret_ifname[IFNAME_BYTES])
{
    char line[LINE_BYTES], ifname[IFNAME_BYTES];
    unsigned long best = ~0ul;
    FILE *f = fopen("/proc/net/route", "re");
    while (f && fgets(line, sizeof(line), f)) {
        unsigned long dst, flags, metric, mask;
        if (sscanf(line, "%15s %lx %*x %lx %*d %*d %lu %lx", ifname, &dst, &flags, &metric,
                &mask) != 5 ||
            dst != 0 || mask != 0 || !(flags & ROUTE_UP) || metric >= best)
            continue;
        best = metric;
        memcpy(ret_ifname, ifname, IFNAME_BYTES);
    }
    if (f)
        fclose(f);
    return best != ~0ul;
}

/* /proc/net/ipv6_route: dst dst_len src src_len via metric refs use flags ifname */
static bool default_route6(char ret_ifname[IFNAME_BYTES])
{
    char line[LINE_BYTES], ifname[IFNAME_BYTES], dst[33];
    unsigned long best = ~0ul;
    FILE *f = fopen("/proc/net/ipv6_route", "re");
    while (f && fgets(line, sizeof(line), f)) {
        unsigned long len, metric;
        if (sscanf(line, "%32s %lx %*s %*x %*s %lx %*x %*x %*x %15s", dst, &len, &metric, ifname) !=
                4 ||
            len != 0 || strspn(dst, "0") != 32 || strcmp(ifname, "lo") == 0 || metric >= best)
            continue;
        best = metric;
        memcpy(ret_ifname, ifname, IFNAME_BYTES);
    }
    if (f)
        fclose(f);
    return best != ~0ul;
}

static bool default_route(void *ctx, char ret_ifname[IFNAME_BYTES])
{
    (void)ctx;
    return default_route4(ret_ifname) || default_route6(ret_ifname);
}

static const struct vale_layout *vales_of(const struct linux_host *h)
{
    static const struct vale_layout none;
    return h->agent ? &vale_reported(h->agent)->layout : &none;
}

static const char *vm_of(void *ctx, const char *ifname)
{
    struct linux_host *h = ctx;
    return guest_names_find(&h->guests, vales_of(h), ifname);
}

static struct host_guest guest_at(
    void *ctx, const char *port, const struct netif *link, bool is_recent)
{
    struct linux_host *h = ctx;
    return guest_names_at(&h->guests, vales_of(h), port, link, is_recent);
}

static uint32_t mtu_of(void *ctx, const char *ifname)
{
    struct linux_host *h = ctx;
    return guest_names_mtu(&h->guests, vales_of(h), ifname);
}

static bool netns_exists(void *ctx, uint32_t id)
{
    (void)ctx;
    return netns_id_exists(id);
}

static bool interrupt_load(void *ctx, struct interrupt_load *ret)
{
    struct linux_host *h = ctx;
    struct buf text = BUF_INIT;
    if (h->load_due <= clock_monotonic()) {
        h->load_due = clock_monotonic() + LOAD_INTERVAL_MS;
        h->has_load = file_read("/proc/stat", STAT_BYTES_MAX, &text, NULL) == 0 &&
                      cpu_times_take(&h->cpu_times, buf_cstr(&text), &h->load);
    }
    buf_done(&text);
    *ret = h->load;
    return h->has_load;
}

static bool read_count(const char *path, uint64_t *ret)
{
    struct buf text = BUF_INIT;
    bool found = file_read(path, LINE_BYTES, &text, NULL) == 0;
    if (found)
        *ret = strtoull(buf_cstr(&text), NULL, 10);
    buf_done(&text);
    return found;
}

static bool conntrack(void *ctx, uint64_t *ret_entries, uint64_t *ret_max)
{
    (void)ctx;
    return read_count("/proc/sys/net/netfilter/nf_conntrack_count", ret_entries) &&
           read_count("/proc/sys/net/netfilter/nf_conntrack_max", ret_max);
}

/* --- SSH sessions ----------------------------------------------------------------------------- */

enum { SSH_PORT = 22, STATE_ESTABLISHED = 1, SOCKETS_READ_MAX = 20000 };

/* One or four 32-bit words in hexadecimal, each in the machine's byte order. */
static struct ip proc_address(const char *text)
{
    size_t words = strlen(text) / 8;
    struct ip ip = {.family = words == 1 ? 4 : 6};
    for (size_t i = 0; i < words; i++) {
        char digits[9] = "";
        memcpy(digits, text + 8 * i, 8);
        uint32_t word = (uint32_t)strtoul(digits, NULL, 16);
        memcpy(ip.b + 4 * i, &word, sizeof(word));
    }
    return ip_is_mapped(&ip) ? (struct ip){4, {ip.b[12], ip.b[13], ip.b[14], ip.b[15]}} : ip;
}

static size_t ssh_sessions(void *ctx, struct ssh_session ret[SSH_SESSIONS_MAX])
{
    static const char *const tables[] = {"/proc/net/tcp", "/proc/net/tcp6"};
    char line[LINE_BYTES], local[33], remote[33];
    unsigned port, state;
    size_t n = 0;
    (void)ctx;
    for (size_t t = 0; t < ARRAY_LEN(tables); t++) {
        FILE *f = fopen(tables[t], "re");
        for (size_t i = 0; f && i < SOCKETS_READ_MAX && fgets(line, sizeof(line), f); i++) {
            int got = sscanf(
                line, "%*s %32[0-9A-F]:%x %32[0-9A-F]:%*x %x", local, &port, remote, &state);
            if (got == 4 && port == SSH_PORT && state == STATE_ESTABLISHED && n < SSH_SESSIONS_MAX)
                ret[n++] = (struct ssh_session){proc_address(local), proc_address(remote)};
        }
        if (f)
            fclose(f);
    }
    return n;
}

/* --- users ------------------------------------------------------------------------------------ */

static void user_read(const char *name, struct user *ret)
{
    char space[4096];
    struct passwd row, *found = NULL;
    *ret = (struct user){.result = -ERR_NOT_FOUND, .until = clock_monotonic() + USER_ABSENT_MS};
    if (getpwnam_r(name, &row, space, sizeof(space), &found) == 0 && found)
        *ret = (struct user){.uid = row.pw_uid, .until = clock_monotonic() + USER_FRESH_MS};
}

static int uid_of(void *ctx, const char *name, uint32_t *ret_uid)
{
    struct linux_host *h = ctx;
    struct user *u = map_get_str(&h->users, name);
    if (!u) {
        u = MEM_NEW(struct user);
        map_set_str(&h->users, name, u);
    }
    if (u->until <= clock_monotonic())
        user_read(name, u);
    if (u->result == 0)
        *ret_uid = u->uid;
    return u->result;
}

/* --- doctor ----------------------------------------------------------------------------------- */

static void check_limits(struct checks *l)
{
    struct rlimit r;
    if (getrlimit(RLIMIT_NOFILE, &r) < 0)
        return;
    unsigned long long n = (unsigned long long)r.rlim_cur;
    if (n < NOFILE_MIN)
        checks_add(l, "limits", CHECK_WARN, what("kard may open only %llu files", n),
            why("each client connection needs a file descriptor"),
            fix("set LimitNOFILE=%d in kard.service", 4 * NOFILE_MIN));
    else
        checks_add(l, "limits", CHECK_OK, what("kard may open %llu files", n), NULL, NULL);
}

static void check_tun(struct checks *l)
{
    int fd = open("/dev/net/tun", O_RDWR | O_CLOEXEC);
    if (fd >= 0) {
        close(fd);
        checks_add(l, "tun", CHECK_OK, what("TAP interfaces can be created"), NULL, NULL);
    } else if (errno != ENOENT && errno != ENXIO && errno != ENODEV) { /* those: a kernel feature */
        checks_add(l, "tun", CHECK_WARN, what("kard may not open /dev/net/tun"),
            why("%s: TAP ports cannot be created", strerror(errno)),
            fix("restore udev's default permissions: chmod 0666 /dev/net/tun"));
    }
}

static bool read_number(const char *path, long long *ret)
{
    FILE *f = fopen(path, "re");
    bool ok = f && fscanf(f, "%lld", ret) == 1;
    if (f)
        fclose(f);
    return ok;
}

/* Column 2 of softnet_stat: frames dropped since boot because a CPU's queue was full. */
static unsigned long long backlog_drops(void)
{
    char line[LINE_BYTES];
    unsigned long long dropped = 0;
    FILE *f = fopen("/proc/net/softnet_stat", "re");
    if (!f)
        return 0;
    while (fgets(line, sizeof(line), f)) {
        unsigned long n = 0;
        if (sscanf(line, "%*x %lx", &n) == 1)
            dropped += n;
    }
    fclose(f);
    return dropped;
}

static void check_backlog(const struct linux_host *h, struct checks *l)
{
    unsigned long long now = backlog_drops();
    unsigned long long dropped = now > h->drops_at_start ? now - h->drops_at_start : 0;
    long long max = 0;
    read_number("/proc/sys/net/core/netdev_max_backlog", &max);
    if (dropped)
        checks_add(l, "netdev", CHECK_WARN,
            what("%llu frames were dropped from a full CPU backlog since kard started", dropped),
            why("net.core.netdev_max_backlog is %lld", max),
            fix("raise the limit: sysctl net.core.netdev_max_backlog=%lld",
                max > 0 ? 4 * max : 4096));
    else
        checks_add(
            l, "netdev", CHECK_OK, what("no frames were dropped from a CPU backlog"), NULL, NULL);
}

static void check_clock(struct checks *l)
{
    struct timex t = {0};
    int state = adjtimex(&t);
    if (state < 0)
        return;
    if (state == TIME_ERROR || (t.status & STA_UNSYNC))
        checks_add(l, "clock-sync", CHECK_OK,
            what(
                "no time service is running; kar compares the clock with those of the other nodes"),
            NULL, NULL);
    else
        checks_add(l, "clock-sync", CHECK_OK, what("the clock is synchronised"), NULL, NULL);
}

static void check_disk(const struct linux_host *h, struct checks *l)
{
    struct statvfs s;
    if (statvfs(h->store_dir, &s) < 0)
        return;
    unsigned long long mb = (unsigned long long)s.f_bavail * s.f_frsize >> 20;
    if (mb < DISK_WARN_MB)
        checks_add(l, "disk", mb < DISK_FAIL_MB ? CHECK_FAIL : CHECK_WARN,
            what("%llu MiB are free in %s", mb, h->store_dir),
            why("kard rejects changes when the disk is full; stored data is not lost"),
            fix("free space on that file system"));
    else
        checks_add(
            l, "disk", CHECK_OK, what("%llu MiB are free in %s", mb, h->store_dir), NULL, NULL);
}

static void files(void *ctx, struct host_files *ret)
{
    (void)ctx;
    host_files_read("", ret);
}

static bool manager_is_running(void *ctx)
{
    (void)ctx;
    return host_files_ifupdown2_is_running();
}

static time_ms changed_at(const char *root, const char *file)
{
    struct stat st;
    char *path = mem_printf("%s%s", root, file);
    const bool exists = stat(path, &st) == 0;
    free(path);
    return exists ? (time_ms)st.st_mtim.tv_sec * 1000 + st.st_mtim.tv_nsec / 1000000 : 0;
}

static time_ms frr_changed(void *ctx)
{
    const char *root = ((const struct linux_host *)ctx)->guests.root;
    static const char *const saved[] = {"/etc/frr", "/etc/frr/frr.conf"};
    time_ms last = changed_at(root, "/run/frr");
    for (size_t i = 0; last != 0 && i < ARRAY_LEN(saved); i++) {
        const time_ms at = changed_at(root, saved[i]);
        last = at > last ? at : last;
    }
    return last;
}

static void dhcp_files(void *ctx, const char *link, uint32_t index, struct host_files *ret)
{
    (void)ctx;
    dhcp_files_read(link, index, ret);
}

static void doctor(void *ctx, struct checks *ret)
{
    struct linux_host *h = ctx;
    guest_names_check(&h->guests, vales_of(h), ret);
    check_limits(ret);
    check_tun(ret);
    check_backlog(h, ret);
    check_clock(ret);
    check_disk(h, ret);
    lost_store_check(h->store_dir, ret);
}

struct host *host_linux_new(const char *store_dir, const char *root)
{
    struct linux_host *h = MEM_NEW(struct linux_host);
    h->store_dir = mem_strdup(store_dir);
    h->guests.root = root;
    h->drops_at_start = backlog_drops();
    h->host = (struct host){
        .ctx = h,
        .hostname = hostname,
        .default_route = default_route,
        .ssh_sessions = ssh_sessions,
        .listeners = listeners_each,
        .bgp_connections = listeners_bgp_connections,
        .has_ephemeral_port = listeners_has_ephemeral_port,
        .vm_of = vm_of,
        .guest_at = guest_at,
        .mtu_of = mtu_of,
        .netns_exists = netns_exists,
        .uid_of = uid_of,
        .vhost_net = vhost_net_access,
        .files = files,
        .dhcp_files = dhcp_files,
        .manager_is_running = manager_is_running,
        .frr_changed = frr_changed,
        .interrupt_load = interrupt_load,
        .conntrack = conntrack,
        .doctor = doctor,
    };
    return &h->host;
}

void host_linux_set_agent(struct host *host, const struct agent *agent)
{
    struct linux_host *h = host->ctx;
    h->agent = agent;
}

void host_linux_free(struct host *host)
{
    if (!host)
        return;
    struct linux_host *h = host->ctx;
    guest_names_done(&h->guests);
    map_done_with(&h->users, free);
    free(h->cpu_times.v);
    free(h->store_dir);
    free(h);
}
