/* vale_upgrade.c: how long traffic pauses when kard-vale is replaced as a package upgrade does it,
 * beside a restart after which the guests reconnect. Every port has a connected libkarvale guest.
 * Two on each switch exchange a frame every 0.2 ms, and the longest silence on any switch counts.
 * Exits with 1 when a take-over pauses for more than LIMIT_MS. */
#include <karvale.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/time.h"
#include "bench.h"
#include "vale/config.h"
#include "vale/control_unix.h"

enum { LIMIT_MS = 100, RUNS = 5, SWITCH_PORTS = 128, SLOTS = 64, FRAME_BYTES = 60 };

static char dir[32];
static pid_t pid;
static struct karvale *guests[VALE_HOST_PORTS_MAX];

static void set(int control, const char *op, struct value *config)
{
    struct err e;
    if (vale_control_call(control, op, config, NULL, NULL, NULL, &e) < 0)
        die(e.what);
}

static void rig_open(unsigned ports)
{
    int control;
    snprintf(dir, sizeof(dir), "/tmp/kar-bench-XXXXXX");
    if (!mkdtemp(dir))
        die("mkdtemp");
    pid = spawn((const char *[]){KARD_VALE, "--dir", dir, NULL});
    await_socket(pid, what(VALE_CONTROL_FORMAT, dir));
    while (vale_control_connect(dir, &control, NULL) < 0)
        usleep(1000);
    for (unsigned i = 0; i < ports; i++) {
        struct vale_switch_config sw = vale_switch_defaults(what("s%u", i / SWITCH_PORTS));
        struct vale_port_config port = {.type = VALE_MEMIF};
        sw.spin_us = 0; /* there may be more switches than cores */
        memcpy(port.vale, sw.name, sizeof(port.vale));
        snprintf(port.name, sizeof(port.name), "p%u", i);
        if (i % SWITCH_PORTS == 0)
            set(control, "switch.set", vale_switch_to_value(&sw));
        set(control, "port.set", vale_port_to_value(&port));
        if (karvale_open(what(VALE_SOCKET_FORMAT, dir, port.name), SLOTS, 0, &guests[i]) < 0)
            die("karvale_open");
    }
    close(control);
}

static void rig_close(unsigned ports)
{
    reap(pid);
    for (unsigned i = 0; i < ports; i++)
        karvale_close(guests[i]);
    run((const char *[]){"rm", "-r", dir, NULL});
}

/* Returns whether a frame has arrived. Each knows the other's address after the first. */
static bool exchange(struct karvale **pair)
{
    struct karvale_frame frames[SLOTS];
    bool arrived = false;
    for (uint8_t i = 0; i < 2; i++) {
        if (karvale_wait(pair[i], 0) < 0)
            continue;
        arrived |= karvale_receive(pair[i], frames, SLOTS) > 0;
        if (karvale_reserve(pair[i], frames, 1) != 1)
            continue;
        memcpy(frames->data, (uint8_t[FRAME_BYTES]){2, [5] = !i, 2, [11] = i}, FRAME_BYTES);
        frames->bytes = FRAME_BYTES;
        karvale_send(pair[i], frames, 1);
    }
    return arrived;
}

/* The longest silence until the process `old` has ended and all switches have forwarded for 0.3 s.
 */
static int64_t longest_pause(unsigned ports, pid_t old)
{
    int64_t began = clock_monotonic_ns(), heard[VALE_SWITCHES_MAX] = {0}, longest = 0, ended = 0;
    for (bool done = false; !done; usleep(200)) {
        if (!ended && (!old || waitpid(old, NULL, WNOHANG) == old))
            ended = clock_monotonic_ns();
        done = ended;
        for (size_t s = 0; s * SWITCH_PORTS < ports; s++) {
            bool arrived = exchange(&guests[s * SWITCH_PORTS]);
            int64_t now = clock_monotonic_ns(), silence = now - (heard[s] ? heard[s] : began);
            if (silence > INT64_C(30000000000))
                die("a switch forwards nothing");
            longest = silence > longest ? silence : longest;
            heard[s] = arrived ? now : heard[s];
            done &= heard[s] > ended + 300000000;
        }
    }
    return longest;
}

static double median_pause_ms(unsigned ports, bool takes_over)
{
    int64_t pauses[RUNS];
    for (size_t i = 0; i < RUNS; i++) {
        pid_t old = pid;
        longest_pause(ports, 0);
        int64_t began = clock_monotonic_ns();
        if (!takes_over)
            reap(old);
        int64_t stopped = takes_over ? 0 : clock_monotonic_ns() - began;
        pid = spawn((const char *[]){KARD_VALE, "--dir", dir, "--replace", NULL});
        pauses[i] = stopped + longest_pause(ports, takes_over ? old : 0);
        if (takes_over)
            spawn_forget(old);
    }
    return percentile_ms(pauses, RUNS, 50);
}

int main(void)
{
    static const unsigned sizes[] = {2, 128, 1024, 3072, VALE_HOST_PORTS_MAX};
    struct rlimit files;
    int missed = 0;
    if (getrlimit(RLIMIT_NOFILE, &files) == 0)
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
    printf("pause in ms, median of %d\n%6s %10s %10s\n", RUNS, "ports", "take-over", "restart");
    for (size_t i = 0; i < sizeof(sizes) / sizeof(*sizes); i++) {
        if (sizes[i] * 6 > files.rlim_max) {
            printf(
                "%6u skipped: the hard limit on open files is below %u\n", sizes[i], sizes[i] * 6);
            continue;
        }
        rig_open(sizes[i]);
        double takeover = median_pause_ms(sizes[i], true);
        printf("%6u %10.1f %10.1f%s\n", sizes[i], takeover, median_pause_ms(sizes[i], false),
            takeover > LIMIT_MS ? "  MISSED" : "");
        fflush(stdout);
        missed |= takeover > LIMIT_MS;
        rig_close(sizes[i]);
    }
    return missed;
}
