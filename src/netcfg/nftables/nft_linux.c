/* nft_linux.c: runs nft(8), or kard-filter(8) for owned tables, as a child process.
 *
 * Happy path: the script is its standard input, and it exits with status 0.
 * Failure modes: it is not installed, it or the kernel refuses the script (the first line of its
 * message is the result), or it hangs and is killed after NFT_TIMEOUT_MS. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/mem.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/nftables/nft.h"

enum { NFT_TIMEOUT_MS = 120000, MESSAGE_BYTES = 512, PROBE_AGAIN_S = 10 };

struct program {
    const char *path, *argv[5];
    int netlink;      /* becomes its descriptor 3; -1: none */
    char *ret_output; /* MESSAGE_BYTES, zeroed; or NULL */
};

/* Not searched in PATH: the child has CAP_NET_ADMIN, and a user's PATH lacks sbin. */
static const char *nft_path(void)
{
    static const char *const paths[] = {"/usr/sbin/nft", "/sbin/nft", "/usr/local/sbin/nft"};
    for (size_t i = 0; i < ARRAY_LEN(paths); i++)
        if (access(paths[i], X_OK) == 0)
            return paths[i];
    return NULL;
}

bool nft_is_installed(void)
{
    return nft_path() != NULL;
}

static void fail(struct kop_result *ret, int errno_, const char *text)
{
    *ret = (struct kop_result){.code = -ERR_KERNEL, .errno_ = errno_};
    snprintf(ret->text, sizeof(ret->text), "nft: %.*s", (int)strcspn(text, "\n"), text);
}

/* A descriptor from which the script can be read, or -1. */
static int script_open(const struct buf *script)
{
    int fd = memfd_create("ruleset", MFD_CLOEXEC);
    if (fd >= 0 && pwrite(fd, script->p, script->n, 0) != (ssize_t)script->n) {
        close(fd);
        errno = ENOMEM;
        return -1;
    }
    return fd;
}

/* Returns 0 or an errno. The calling thread blocks all signals; the child must not. */
static int spawn(const struct program *p, int input, int output, pid_t *ret)
{
    int unused_fd = STDERR_FILENO + 1;
    const char *envp[] = {"LC_ALL=C", NULL};
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attr;
    sigset_t none;
    sigemptyset(&none);
    posix_spawnattr_init(&attr);
    posix_spawnattr_setsigmask(&attr, &none);
    posix_spawnattr_setflags(&attr, POSIX_SPAWN_SETSIGMASK);
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
    if (p->netlink >= 0)
        posix_spawn_file_actions_adddup2(&files, p->netlink, unused_fd++);
    posix_spawn_file_actions_addclosefrom_np(&files, unused_fd); /* the store, above all */
    int r = posix_spawn(ret, p->path, &files, &attr, (char *const *)p->argv, (char *const *)envp);
    posix_spawn_file_actions_destroy(&files);
    posix_spawnattr_destroy(&attr);
    return r;
}

/* Reads until the child closes its output, and keeps the beginning. false: it hangs. */
static bool read_message(int fd, char ret[MESSAGE_BYTES])
{
    char rest[MESSAGE_BYTES];
    for (size_t n = 0;;) {
        struct pollfd p = {.fd = fd, .events = POLLIN};
        bool full = n == MESSAGE_BYTES - 1;
        int ready = poll(&p, 1, NFT_TIMEOUT_MS);
        ssize_t got = ready > 0
                          ? read(fd, full ? rest : ret + n, MESSAGE_BYTES - 1 - (full ? 0 : n))
                          : -1;
        if (ready == 0 || got == 0 || (got < 0 && errno != EINTR))
            return got == 0;
        n += got > 0 && !full ? (size_t)got : 0;
    }
}

static void collect(pid_t child, int output, char message[MESSAGE_BYTES], struct kop_result *ret)
{
    int status = -1;
    bool ended = read_message(output, message);
    if (!ended)
        kill(child, SIGKILL);
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    const char *error = strstr(message, "Error: ");
    if (!ended)
        fail(ret, ETIMEDOUT, "it did not finish");
    else if (status != 0)
        fail(ret, EINVAL, error ? error + strlen("Error: ") : message[0] ? message : "it failed");
}

static void run(const struct program *p, const struct buf *script, struct kop_result *ret)
{
    int output[2];
    pid_t child;
    *ret = (struct kop_result){0};
    if (p->path == NULL) {
        fail(ret, ENOENT, "the program is not installed");
        return;
    }
    int input = script_open(script);
    if (input < 0 || pipe2(output, O_CLOEXEC) < 0) {
        fail(ret, errno, strerror(errno));
        if (input >= 0)
            close(input);
        return;
    }
    int r = spawn(p, input, output[1], &child);
    close(input);
    close(output[1]);
    if (r == 0)
        collect(child, output[0], p->ret_output ? p->ret_output : (char[MESSAGE_BYTES]){0}, ret);
    else
        fail(ret, r, why("%s: %s", p->path, strerror(r)));
    close(output[0]);
}

bool nft_has_json_bug(void)
{
    char version[MESSAGE_BYTES] = "";
    struct buf nothing = BUF_INIT;
    buf_add_byte(&nothing, '\n');
    run(&(struct program){nft_path(), {"nft", "--version"}, -1, version}, &nothing,
        &(struct kop_result){0});
    buf_done(&nothing);
    return strstr(version, " v0.") != NULL || strstr(version, " v1.0.") != NULL;
}

/* Only a rule with `ct` in a bridge shows that nf_conntrack_bridge is missing. Where it is not,
 * even a discarded one would track all bridges for a moment (part_zones.c). So the probe has such a
 * rule only after the kernel has refused one. */
static atomic_bool lacks_bridge_tracking;

static void run_script(const struct program *p, const struct buf *script, struct kop_result *ret)
{
    run(p, script, ret);
    if (ret->code != 0 && strstr(ret->text, strerror(EPROTO)) != NULL)
        lacks_bridge_tracking = true;
}

void nft_run(const struct buf *script, bool check_only, struct kop_result *ret)
{
    const struct program p = {
        nft_path(), {"nft", "--file", "-", check_only ? "--check" : NULL}, -1};
    run_script(&p, script, ret);
}

void nft_load(const char *loader, int netlink, const struct buf *script, bool check_only,
    struct kop_result *ret)
{
    const struct program p = {loader, {"kard-filter", check_only ? "--check" : "--load"}, netlink};
    run_script(&p, script, ret);
}

/* Every rendering asks for a feature that is missing, so that answer is kept for a moment. */
bool nftables_probe(enum kernel_feature f)
{
    static const struct {
        const char *family, *hook, *rules, *inet_rules, *objects;
    } probes[KF_COUNT] = {
        [KF_NFT_BRIDGE] = {"bridge", "filter hook prerouting", "limit rate 1/second counter"},
        [KF_NFT_CONNTRACK] = {"bridge", "filter hook prerouting", "meta ibrname \"x\"",
            "ct state new ct zone set 1 ct label set 1"},
        [KF_NFT_NAT] = {"inet", "nat hook postrouting", "snat ip to 192.0.2.1; masquerade"},
        [KF_NFT_REJECT] = {"bridge", "filter hook input", "ether type ip6 reject",
            "fib daddr type local reject"},
        [KF_NFT_CONNLIMIT] = {"inet", "filter hook prerouting",
            "numgen random mod 2 0 ct count over 1 ct timeout set \"t\"",
            .objects = "ct timeout t { protocol tcp; l3proto ip; policy = { close : 1 }; };"},
        [KF_NFT_BALANCER] = {"inet", "nat hook prerouting",
            "socket mark 1 jhash ip saddr mod 2 0 dnat ip to 192.0.2.1"},
        [KF_NFT_PAYLOAD] = {"inet", "filter hook input", "udp dport set 1"},
        [KF_NFT_DROP_LOG] = {"bridge", "filter hook prerouting",
            "update @b { iifname . meta mark timeout 1m limit rate 1/minute } "
            "update @e { iifname . meta mark . meta l4proto . th dport & 0 . ip6 saddr "
            "timeout 1m counter }",
            .objects = "set b { type ifname . mark; flags dynamic, timeout; }; "
                       "set e { type ifname . mark . inet_proto . inet_service . ipv6_addr; "
                       "flags dynamic, timeout; };"},
    };
    static time_t again_at[KF_COUNT];
    static bool found[KF_COUNT];
    const bool is_doubted = f == KF_NFT_CONNTRACK && lacks_bridge_tracking;
    struct buf script = BUF_INIT;
    struct kop_result result;
    struct timespec now;
    if (found[f] && !is_doubted)
        return true;
    clock_gettime(CLOCK_MONOTONIC, &now);
    if (probes[f].family == NULL || now.tv_sec < again_at[f])
        return false;
    if (probes[f].inet_rules != NULL)
        buf_printf(&script, "table inet kar_probe { chain c { %s; }; }\n", probes[f].inet_rules);
    buf_printf(&script, "table %s kar_probe { %s chain c { type %s priority 0; %s; }; }\n",
        probes[f].family, probes[f].objects != NULL ? probes[f].objects : "", probes[f].hook,
        is_doubted ? "meta ibrname \"x\" ct state new" : probes[f].rules);
    nft_run(&script, true, &result);
    buf_done(&script);
    again_at[f] = result.code != 0 ? now.tv_sec + PROBE_AGAIN_S : 0;
    if (is_doubted && result.code == 0)
        lacks_bridge_tracking = false;
    return found[f] = result.code == 0;
}
