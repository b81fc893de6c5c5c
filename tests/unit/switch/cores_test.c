/* cores_test.c: the real kard-vale with one switch on two CPUs. Six guests send to each other while
 * ports come and go, an address moves and ages, the list of CPUs changes, dirty pages are logged
 * and a new process takes over. No ring can overflow, so every frame must arrive, unchanged and in
 * order. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <fcntl.h>
#include <karvale.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../section.h"
#include "base/mem.h"
#include "base/time.h"
#include "driver.h"
#include "vale/control_unix.h"

enum { PATIENCE_MS = 120000, GUESTS = 6, BURST_MAX = 600, RING = 4096, ROAMER = 99, ALL = 0xff };

#define PATH(port) what(VALE_SOCKET_FORMAT, dir, what("p%u", port))
#define AWAIT(condition)                                                             \
    for (time_ms until = clock_monotonic() + PATIENCE_MS; !(condition); usleep(500)) \
        if (clock_monotonic() > until)                                               \
    fail_msg("never: %s", #condition)

struct sent {
    uint8_t to, from;
    uint16_t bytes;
    unsigned seed;
};

/* Guest i is on port p<i> and has the address i + 1. */
static struct guest {
    struct karvale *memif; /* else `virtio` */
    struct driver virtio;
    struct sent burst[BURST_MAX];
    unsigned checked[GUESTS]; /* of each sender's burst */
} guests[GUESTS];

static char dir[32];
static pid_t pid;
static int control, cpus[2];
static unsigned burst_n, roamer_at, random_state;
static const struct vale_counters *counters;
static uint8_t frame[FRAME_BYTES_MAX], wanted[FRAME_BYTES_MAX];

static unsigned below(unsigned n)
{
    return (unsigned)rand_r(&random_state) % n;
}

static int64_t ask(const char *op, struct value *request, const char *member)
{
    struct value *answer;
    struct err e;
    if (vale_control_call(control, op, request, NULL, &answer, NULL, &e) < 0)
        fail_msg("%s: %s", op, e.what);
    const struct value *v = member ? value_get(answer, member) : NULL;
    int64_t n = !v ? 0 : v->type == VALUE_LIST ? (int64_t)v->n : v->i;
    value_free(answer);
    return n;
}

static struct value *named(const char *name)
{
    struct value *v = value_map();
    value_set_text(v, "name", name);
    return v;
}

static void use_cpus(unsigned first, unsigned n)
{
    struct vale_switch_config c = vale_switch_defaults("s");
    c.ring = RING;
    c.spin_us = 0;
    c.ageing_s = 1;
    c.flood_pps = VALE_FLOOD_PPS_MAX;
    for (unsigned i = 0; i < n; i++)
        vale_switch_add_cpu(&c, (unsigned)cpus[(first + i) % 2]);
    assert_int_equal(ask("switch.set", vale_switch_to_value(&c), "workers"), n);
}

static void add_port(unsigned i, enum vale_port_type type)
{
    struct vale_port_config c = {.name = {'p', (char)('0' + i)}, .vale = "s", .type = type};
    ask("port.set", vale_port_to_value(&c), NULL);
}

static size_t ports_in(enum vale_port_state state)
{
    struct value *answer;
    size_t n = 0;
    assert_int_equal(
        vale_control_call(control, "port.list", named("s"), NULL, &answer, NULL, NULL), 0);
    const struct value *ports = value_get(answer, "ports");
    for (size_t i = 0; i < ports->n; i++)
        n += strcmp(value_get_text(ports->v[i], "state"), vale_port_state_text(state)) == 0;
    value_free(answer);
    return n;
}

/* The first `virtios` guests have split and packed rings in turn, the others libkarvale. */
static void plug(unsigned virtios)
{
    int unread;
    for (unsigned i = 0; i < GUESTS; i++) {
        struct guest *g = &guests[i];
        add_port(i, i < virtios ? VALE_VHOST_USER : VALE_MEMIF);
        if (i < virtios) {
            driver_init(&g->virtio, (struct style){i / 2 % 2 ? PACKED : SPLIT});
            g->virtio.socket = fds_connect(PATH(i), SOCK_STREAM);
            assert_true(driver_shake_hands(&g->virtio) && driver_log(&g->virtio, true));
            AWAIT(ioctl(g->virtio.socket, TIOCOUTQ, &unread) == 0 && unread == 0);
        } else {
            assert_int_equal(karvale_open(PATH(i), RING, 0, &g->memif), 0);
        }
        AWAIT(ports_in(VALE_CONNECTED) == i + 1);
    }
}

static void launch(const char *option)
{
    if ((pid = fork()) == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        execl(KARD_VALE, KARD_VALE, "--dir", dir, option, (char *)NULL);
        _exit(127);
    }
}

static void connect_control(void)
{
    struct fds fds;
    AWAIT(vale_control_connect(dir, &control, NULL) == 0);
    assert_int_equal(vale_control_call(control, "hello", NULL, NULL, NULL, &fds, NULL), 0);
    counters = mmap(NULL, VALE_COUNTERS_BYTES, PROT_READ, MAP_SHARED, fds.v[0], 0);
    fds_close(&fds);
}

static void take_over(void)
{
    int status = -1;
    pid_t old = pid;
    launch("--replace");
    AWAIT(waitpid(old, &status, WNOHANG) == old);
    assert_int_equal(status, 0);
    close(control);
    munmap((void *)counters, VALE_COUNTERS_BYTES);
    connect_control();
}

static int begin(void **state)
{
    cpu_set_t allowed;
    (void)state;
    sched_getaffinity(0, sizeof(allowed), &allowed);
    for (size_t cpu = 0, n = 0; cpu <= VALE_CPU_MAX && n < 2; cpu++)
        if (CPU_ISSET(cpu, &allowed))
            cpus[1] = cpus[n++] = (int)cpu;
    memset(guests, 0, sizeof(guests));
    assert_non_null(mkdtemp(strcpy(dir, "/tmp/kar-vale-XXXXXX")));
    launch(NULL);
    connect_control();
    return 0;
}

/* A sanitizer's finding is an exit status. */
static int end(void **state)
{
    int status = -1;
    (void)state;
    close(control);
    kill(pid, SIGTERM);
    kill(pid, SIGCONT);
    waitpid(pid, &status, 0);
    munmap((void *)counters, VALE_COUNTERS_BYTES);
    for (struct guest *g = guests; g < guests + GUESTS; g++) {
        karvale_close(g->memif);
        if (g->virtio.memory)
            driver_done(&g->virtio);
    }
    return status | system(what("rm -r %s", dir));
}

static void start_switch(unsigned virtios)
{
    NEEDS("two_cpus", cpus[0] != cpus[1]);
    use_cpus(0, 2);
    plug(virtios);
}

/* --- frames ----------------------------------------------------------------------------------- */

static void put(struct guest *g, const struct sent *x)
{
    struct karvale_frame f;
    frame_fill(frame, x->bytes, x->from, x->to, x->seed);
    if (!g->memif) {
        assert_true(driver_send(&g->virtio, 0, frame, x->bytes, NULL));
        return;
    }
    assert_int_equal(karvale_reserve(g->memif, &f, 1), 1);
    memcpy(f.data, frame, f.bytes = x->bytes);
    karvale_send(g->memif, &f, 1);
}

static uint32_t take(struct guest *g)
{
    struct karvale_frame f;
    if (!g->memif)
        return driver_receive(&g->virtio, 0, frame, NULL);
    if (!karvale_receive(g->memif, &f, 1))
        return 0;
    memcpy(frame, f.data, f.bytes);
    return f.bytes;
}

static bool is_for(uint8_t to, unsigned guest)
{
    return to == ALL || to == guest + 1 || (to == ROAMER && guest == roamer_at);
}

/* Frames for others come while their address is unknown. Returns whether the bursts have arrived.
 */
static bool check_arrivals(void)
{
    bool complete = true;
    for (unsigned i = 0; i < GUESTS; i++) {
        struct guest *g = &guests[i];
        for (uint32_t bytes; (bytes = take(g));) {
            if (!is_for(frame[5], i))
                continue;
            unsigned from = frame[11] == ROAMER ? roamer_at : frame[11] - 1U;
            assert_true(from < GUESTS && from != i && g->checked[from] < burst_n);
            const struct sent *x;
            do
                x = &guests[from].burst[g->checked[from]++];
            while (!is_for(x->to, i));
            assert_int_equal(bytes, x->bytes);
            assert_true(
                memcmp(frame, frame_fill(wanted, bytes, x->from, x->to, x->seed), bytes) == 0);
        }
        for (unsigned from = 0; from < GUESTS; from++)
            complete &= from == i || g->checked[from] == burst_n;
    }
    return complete;
}

/* Each burst ends with a broadcast. The service is stopped meanwhile, so that its workers find full
 * rings at the same moment. */
static void send_bursts(bool roamer_moves)
{
    roamer_at = roamer_moves ? below(GUESTS) : roamer_at;
    kill(pid, SIGSTOP);
    waitpid(pid, NULL, WUNTRACED);
    for (unsigned i = 0; i < GUESTS; i++) {
        struct guest *g = &guests[i];
        memset(g->checked, 0, sizeof(g->checked));
        for (unsigned k = 0; k < burst_n; k++) {
            unsigned kind = k + 1 == burst_n ? 0 : below(20);
            unsigned to = kind == 0 ? ALL : kind == 1 && !roamer_moves ? ROAMER : below(GUESTS) + 1;
            unsigned from = roamer_moves && i == roamer_at && k % 2 ? ROAMER : i + 1;
            g->burst[k] = (struct sent){(uint8_t)to, (uint8_t)from,
                (uint16_t)(60 + below(kind < 4 ? 1400 : 40)), below(256)};
            put(g, &g->burst[k]);
        }
        if (!g->memif)
            driver_log_sync(&g->virtio);
    }
    kill(pid, SIGCONT);
}

/* A seventh guest comes, invents enough addresses for the code of large tables, and goes. */
static void churn(struct karvale **visitor)
{
    struct karvale_frame f;
    if (*visitor) {
        karvale_close(*visitor);
        *visitor = NULL;
        ask("port.delete", named("p6"), NULL);
        return;
    }
    add_port(GUESTS, VALE_MEMIF);
    assert_int_equal(karvale_open(PATH(GUESTS), 1024, 0, visitor), 0);
    for (uint16_t i = 1; i < 1000 && karvale_reserve(*visitor, &f, 1); i++) {
        memcpy(frame_fill(f.data, f.bytes = 60, 77, 77, 0) + 8, &i, sizeof(i));
        memcpy(f.data, f.data + 6, 6); /* to itself */
        karvale_send(*visitor, &f, 1);
    }
}

/* Before the guests touch their memory. Setting the switch makes its workers finish their round. */
static void check_logs(unsigned frames_sent)
{
    for (unsigned i = 0; i < GUESTS; i++)
        AWAIT(counters[i].rx_packets == frames_sent);
    use_cpus(0, 2);
    for (unsigned i = 0; i < GUESTS; i++)
        AWAIT(guests[i].memif || driver_log_is_complete(&guests[i].virtio));
}

static void run_rounds(unsigned rounds, unsigned frames)
{
    struct karvale *visitor = NULL;
    burst_n = frames;
    for (unsigned round = 0; round < rounds; round++) {
        send_bursts(round % 2 == 0);
        if (round % 10 == 7)
            use_cpus(round / 10, 1);
        else if (round % 10 == 8)
            use_cpus(round / 10, 2);
        else if (round % 10 == 1 || round % 10 == 5)
            churn(&visitor);
        else if (round % 10 == 3)
            ask("macs", named("s"), NULL);
        else if (round % 10 == 4)
            check_logs((round + 1) * frames);
        else if (round == 12)
            take_over();
        AWAIT(check_arrivals());
    }
    karvale_close(visitor);
    for (unsigned i = 0; i < GUESTS; i++) {
        AWAIT(counters[i].rx_packets == rounds * frames);
        assert_int_equal(counters[i].tx_dropped + counters[i].rx_dropped, 0);
    }
    AWAIT(ask("macs", named("s"), "macs") == 0);
}

static void long_bursts_of_memif_guests_arrive_in_order(void **state)
{
    (void)state;
    start_switch(0);
    run_rounds(20, BURST_MAX);
}

static void virtio_guests_get_every_frame(void **state)
{
    (void)state;
    start_switch(4);
    run_rounds(40, SLOTS / GUESTS);
}

/* Guest 0 blocks the worker that signals it, and the other one then waits for that port's lock. A
 * request to either must not keep the control thread from interrupting the first. */
static void a_blocked_worker_does_not_hang_the_others(void **state)
{
    struct driver *hostile = &guests[0].virtio;
    struct sent broadcast = {ALL, 9, 60};
    eventfd_t n;
    (void)state;
    start_switch(1);
    eventfd_read(hostile->calls[RX], &n);
    assert_int_equal(eventfd_write(hostile->calls[RX], UINT64_MAX - 1), 0);
    fcntl(hostile->calls[RX], F_SETFL, 0);
    put(&guests[1], &broadcast); /* the second worker's */
    AWAIT(driver_receive(hostile, 0, frame, NULL));
    put(&guests[2], &broadcast); /* the first worker's, which lists the table */
    AWAIT(counters[2].rx_packets == 1);
    ask("macs", named("s"), NULL);
    AWAIT(ports_in(VALE_DISABLED) == 1);
    for (unsigned i = 0; i < 2; i++)
        AWAIT(take(&guests[5]));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(long_bursts_of_memif_guests_arrive_in_order),
        TEST(virtio_guests_get_every_frame),
        TEST(a_blocked_worker_does_not_hang_the_others),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
