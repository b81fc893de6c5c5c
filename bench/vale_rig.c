/* vale_rig.c: starts kard-vale, testpmd and Open vSwitch, and reads their counters. */
#include "vale_rig.h"

#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"
#include "base/time.h"
#include "bench.h"
#include "vale/control_unix.h"

#define TEXT(...) what(__VA_ARGS__)
#define TESTPMD_EAL "dpdk-testpmd --no-pci --in-memory --single-file-segments -m 192"

enum { START_MS = 30000, JUMBO = 2000 };

void pin_to(unsigned cpu)
{
    cpu_set_t set;
    CPU_ZERO(&set);
    CPU_SET(cpu, &set);
    if (sched_setaffinity(0, sizeof(set), &set) < 0)
        die("the benchmark needs CPUs 0 and 1");
}

/* A command line, run in the rig's directory with its output in the file `log`. */
__attribute__((format(printf, 3, 4))) static pid_t start(
    const struct rig *r, const char *log, const char *format, ...)
{
    char line[2048];
    va_list ap;
    int n = snprintf(line, sizeof(line),
        "cd %s; export RUNTIME_DIRECTORY=$PWD OVS_RUNDIR=$PWD OVS_LOGDIR=$PWD; exec </dev/null ",
        r->dir);
    va_start(ap, format);
    vsnprintf(line + n, sizeof(line) - (size_t)n, format, ap);
    va_end(ap);
    return spawn_to((const char *[]){"sh", "-c", line, NULL}, TEXT("%s/%s", r->dir, log));
}

static void require(const struct rig *r, bool holds, const char *otherwise)
{
    if (holds)
        return;
    fprintf(stderr, "bench_vale: %s; logs are in %s\n", otherwise, r->dir);
    exit(2);
}

static void finish(const struct rig *r, pid_t pid)
{
    int status = -1;
    waitpid(pid, &status, 0);
    spawn_forget(pid);
    require(r, status == 0, "a command failed");
}

static int connect_to(const struct rig *r, const char *name, int type)
{
    int fd;
    time_ms until = clock_monotonic() + START_MS;
    while ((fd = fds_connect(TEXT("%s/%s", r->dir, name), type)) < 0) {
        require(r, clock_monotonic() < until, TEXT("nobody listens on %s", name));
        usleep(10000);
    }
    return fd;
}

static double number_after(const char *text, const char *words)
{
    const char *at = strstr(text, words);
    return at ? strtod(at + strlen(words), NULL) : 0;
}

/* --- switches --------------------------------------------------------------------------------- */

static bool uses_vhost(const struct rig *r)
{
    return r->is.guests != LIBKARVALE && r->is.guests != DPDK_MEMIF;
}

/* With its defaults, but for the limit on flooded frames where their rate is measured. */
static void start_kar(struct rig *r)
{
    struct vale_switch_config sw = vale_switch_defaults("bench");
    struct vale_port_config port = {
        .vale = "bench", .type = uses_vhost(r) ? VALE_VHOST_USER : VALE_MEMIF};
    struct fds fds;
    struct err e = {0};
    r->switch_pid = start(
        r, "switch.log", "'%s' --dir %s", r->is.program ? r->is.program : KARD_VALE, r->dir);
    int fd = connect_to(r, "control", SOCK_SEQPACKET);
    sw.cpu = SWITCH_CPU;
    if (r->is.traffic == BROADCAST)
        sw.flood_pps = VALE_FLOOD_PPS_MAX;
    vale_control_call(fd, "hello", NULL, NULL, NULL, &fds, &e);
    vale_control_call(fd, "switch.set", vale_switch_to_value(&sw), NULL, NULL, NULL, &e);
    for (unsigned i = 0; i < r->is.ports; i++) {
        snprintf(port.name, sizeof(port.name), "p%u", i);
        vale_control_call(fd, "port.set", vale_port_to_value(&port), NULL, NULL, NULL, &e);
    }
    require(r, e.code == ERR_OK, e.what);
    r->counters = mmap(NULL, VALE_COUNTERS_BYTES, PROT_READ, MAP_SHARED, fds.v[0], 0);
    require(r, r->counters != MAP_FAILED, "the counters cannot be mapped");
    fds_close(&fds);
    close(fd);
}

static const char *mbuf_size(const struct rig *r)
{
    return r->is.bytes > JUMBO ? "--mbuf-size=9344" : "";
}

static void start_testpmd(struct rig *r)
{
    const char *type = uses_vhost(r) ? "vhost" : "memif";
    const char *at = uses_vhost(r) ? "iface" : "role=server,socket-abstract=no,socket";
    r->switch_pid = start(r, "switch.log",
        TESTPMD_EAL " --lcores 0@%d,1@%d --no-telemetry --vdev net_%s0,%s=$PWD/ports/p0.sock"
                    " --vdev net_%s1,%s=$PWD/ports/p1.sock -- --forward-mode=io --burst=64"
                    " --total-num-mbufs=4096 --stats-period 600 --no-mlockall %s",
        GUEST_CPU, SWITCH_CPU, type, at, type, at, mbuf_size(r));
    await_socket(r->switch_pid, TEXT("%s/ports/p1.sock", r->dir));
    sleep(1); /* it listens before its ports are up, and throws away what comes until then */
}

/* Tuned for the traffic: with many addresses a MAC table that holds them and the cache for many
 * flows, with many receivers output batching. No flow expires while it is stopped, and no
 * revalidation takes time from the guests. */
static void start_ovs(struct rig *r)
{
    finish(r, start(r, "ovs.log", "ovsdb-tool create db"));
    r->database_pid = start(r, "database.log", "ovsdb-server db --remote=punix:db.sock");
    finish(r,
        start(r, "ovs.log",
            "ovs-vsctl --retry -t 30 --no-wait init -- set Open_vSwitch . "
            "other_config:dpdk-init=true"
            " other_config:pmd-cpu-mask=%x other_config:vhost-sock-dir=ports "
            "other_config:per-port-memory=true other_config:max-idle=600000"
            " other_config:max-revalidator=600000"
            " other_config:smc-enable=%s other_config:tx-flush-interval=%d"
            " other_config:dpdk-extra='--no-pci --in-memory --no-telemetry'",
            1U << SWITCH_CPU, r->is.macs ? "true" : "false", r->is.traffic == SCATTERED ? 50 : 0));
    r->switch_pid = start(r, "switch.log",
        "/usr/lib/openvswitch-switch-dpdk/ovs-vswitchd-dpdk --unixctl=$PWD/ovs.ctl");
    finish(r, start(r, "ovs.log",
                  "ovs-vsctl -t 30 add-br b%d -- set bridge b%d datapath_type=netdev"
                  " other_config:mac-table-size=262144",
                  r->switch_pid, r->switch_pid));
    for (unsigned i = 0; i < r->is.ports; i++)
        finish(r, start(r, "ovs.log",
                      "ovs-vsctl -t 30 add-port b%d p%u.sock -- set interface p%u.sock "
                      "type=dpdkvhostuser mtu_request=%d",
                      r->switch_pid, i, i, r->is.bytes > JUMBO ? 9000 : 1500));
    /* Its limit begins at 10,000 flows, and would take a minute to rise. */
    finish(r, start(r, "ovs.log", "ovs-appctl -t $PWD/ovs.ctl upcall/set-flow-limit 200000"));
}

static double cycles_per_ns(void)
{
    static double rate;
#ifdef __x86_64__ /* the counter that OVS reads */
    if (rate == 0) {
        int64_t ns = clock_monotonic_ns();
        uint64_t cycles = __builtin_ia32_rdtsc();
        usleep(20000);
        rate = (double)(__builtin_ia32_rdtsc() - cycles) / (double)(clock_monotonic_ns() - ns);
    }
#endif
    return rate;
}

static struct buf ovs_stats(const struct rig *r)
{
    struct buf text = BUF_INIT;
    finish(r, start(r, "stats", "ovs-appctl -t $PWD/ovs.ctl dpif-netdev/pmd-stats-show -pmd %d",
                  SWITCH_CPU));
    require(r, file_read(TEXT("%s/stats", r->dir), 65536, &text, NULL) == 0, "OVS told no cycles");
    return text;
}

double rig_ovs_upcalls(const struct rig *r)
{
    struct buf text = ovs_stats(r);
    double n = number_after(buf_cstr(&text), "miss with success upcall:");
    buf_done(&text);
    return n;
}

void rig_cycles(const struct rig *r, double *ret_cycles, double *ret_frames)
{
    double rate = cycles_per_ns();
    *ret_cycles = *ret_frames = 0;
    for (unsigned i = 0; r->counters && i < r->is.ports; i++) {
        *ret_cycles += (double)r->counters[i].busy_ns * rate;
        *ret_frames += (double)r->counters[i].tx_packets;
    }
    if (r->is.contestant != OVS)
        return;
    struct buf text = ovs_stats(r);
    *ret_cycles = number_after(buf_cstr(&text), "processing cycles:");
    *ret_frames = number_after(buf_cstr(&text), "packets received:");
    buf_done(&text);
}

/* --- guests ----------------------------------------------------------------------------------- */

/* NULL: reads the greeting. */
static double ask_telemetry(const struct rig *r, const char *question)
{
    char text[16384] = "";
    require(r,
        (!question || fds_send(r->telemetry, question, strlen(question), NULL) == 0) &&
            poll(&(struct pollfd){r->telemetry, POLLIN}, 1, START_MS) == 1 &&
            read(r->telemetry, text, sizeof(text) - 1) > 0,
        "testpmd has ended");
    double frames = number_after(text, "\"ipackets\":"), bytes = number_after(text, "\"ibytes\":");
    require(r, frames < 1e5 || bytes > 0.9 * frames * r->is.bytes, "the frames are too small");
    return frames;
}

uint64_t rig_dpdk_frames(const struct rig *r)
{
    return (uint64_t)(ask_telemetry(r, "/ethdev/stats,0") + ask_telemetry(r, "/ethdev/stats,1"));
}

static bool has_logged(const struct rig *r, const char *words)
{
    struct buf log = BUF_INIT;
    file_read(TEXT("%s/guests.log", r->dir), 1 << 20, &log, NULL);
    bool has = strstr(buf_cstr(&log), words);
    buf_done(&log);
    return has;
}

/* The first start only offers buffers to receive in; then 192 or 512 frames go round each way. */
static void start_dpdk_guests(struct rig *r)
{
    const char *type = uses_vhost(r) ? "virtio_user" : "memif";
    const char *at = uses_vhost(r)
                         ? TEXT("queue_size=%u,packed_vq=%d,path", r->is.slots,
                               r->is.guests == DPDK_PACKED)
                         : TEXT("role=client,zero-copy=yes,rsize=%d,socket-abstract=no,socket",
                               __builtin_ctz(r->is.slots));
    write_text(TEXT("%s/commands", r->dir), TEXT("set txpkts %u\nstart\nstop\nstart tx_first %u\n",
                                                r->is.bytes, r->is.slots > 256 ? 8 : 3));
    r->guests_pid = start(r, "guests.log",
        "stdbuf -oL " TESTPMD_EAL " --lcores 0@%d,1@%d"
        " --vdev net_%s0,mac=02:00:00:00:00:00,%s=$PWD/ports/p0.sock"
        " --vdev net_%s1,mac=02:00:00:00:00:01,%s=$PWD/ports/p1.sock -- --forward-mode=io"
        " --eth-peer=0,02:00:00:00:00:01 --eth-peer=1,02:00:00:00:00:00 --burst=64"
        " --txd=%u --rxd=%u --total-num-mbufs=%u --stats-period 600 --no-mlockall %s"
        " --no-lsc-interrupt --cmdline-file=commands",
        SWITCH_CPU, GUEST_CPU, type, at, type, at, r->is.slots, r->is.slots, 4 * r->is.slots + 1024,
        mbuf_size(r));
    for (time_ms until = clock_monotonic() + START_MS; !has_logged(r, "already started");
         usleep(20000))
        require(r, clock_monotonic() < until, "testpmd does not start");
    r->telemetry = connect_to(r, "dpdk/rte/dpdk_telemetry.v2", SOCK_SEQPACKET);
    ask_telemetry(r, NULL);
}

static void start_all(struct rig *r, const struct setup *is)
{
    static void (*const starts[])(struct rig *) = {
        [KAR] = start_kar, [TESTPMD] = start_testpmd, [OVS] = start_ovs};
    *r = (struct rig){*is, "/tmp/bench-vale-XXXXXX", .telemetry = -1};
    if (!mkdtemp(r->dir) || file_mkdirs(TEXT("%s/ports", r->dir), 0700, NULL) < 0)
        die(r->dir);
    if (is->contestant >= MEMCPY)
        return;
    starts[is->contestant](r);
    if (has_dpdk_guests(is))
        start_dpdk_guests(r);
    for (unsigned i = 0; !has_dpdk_guests(is) && uses_vhost(r) && i < is->ports; i++)
        r->virtios[i] = virtio_open(connect_to(r, TEXT("ports/p%u.sock", i), SOCK_STREAM),
            is->slots, is->guests == MIGRATING);
    for (unsigned i = 0; is->guests == LIBKARVALE && i < is->ports; i++) {
        int code = karvale_open(TEXT("%s/ports/p%u.sock", r->dir, i), is->slots,
            is->bytes > JUMBO ? is->bytes : 0, &r->ports[i]);
        require(r, code == 0, TEXT("libkarvale cannot connect: %s", strerror(-code)));
    }
    usleep(20000);
}

/* Now and then one of testpmd's memif ports stays down, and the first frames are lost. */
void rig_open(struct rig *r, const struct setup *is)
{
    start_all(r, is);
    for (int tries = 1; r->guests_pid && rig_dpdk_frames(r) == 0; tries++) {
        require(r, tries < 5, "no frame arrives");
        rig_close(r);
        start_all(r, is);
    }
    rig_run(r, false);
}

void rig_run(const struct rig *r, bool runs)
{
    if (r->switch_pid)
        kill(r->switch_pid, runs ? SIGCONT : SIGSTOP);
    if (r->guests_pid)
        kill(r->guests_pid, runs ? SIGCONT : SIGSTOP);
}

void rig_close(struct rig *r)
{
    const pid_t pids[] = {r->guests_pid, r->switch_pid, r->database_pid};
    for (size_t i = 0; i < ARRAY_LEN(pids); i++)
        if (pids[i]) {
            kill(pids[i], SIGKILL);
            reap(pids[i]);
        }
    for (unsigned i = 0; i < r->is.ports; i++) {
        karvale_close(r->ports[i]);
        virtio_close(r->virtios[i]);
    }
    if (r->counters)
        munmap((void *)r->counters, VALE_COUNTERS_BYTES);
    if (r->telemetry >= 0)
        close(r->telemetry);
    run((const char *[]){"rm", "-r", r->dir, NULL});
}
