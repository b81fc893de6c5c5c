/* service_test.c: the real kard-vale, with libkarvale on the ports a and b and a virtio guest on v.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <karvale.h>
#include <poll.h>
#include <pwd.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../section.h"
#include "base/file.h"
#include "base/time.h"
#include "driver.h"
#include "vale/control_unix.h"

enum { PATIENCE_MS = 30000 };

#define TEXT(...) what(__VA_ARGS__)
#define PATH(port) TEXT(VALE_SOCKET_FORMAT, dir, port)
#define AWAIT(condition)                                                              \
    for (time_ms until = clock_monotonic() + PATIENCE_MS; !(condition); usleep(1000)) \
        if (clock_monotonic() > until)                                                \
    fail_msg("never: %s", #condition)

static char dir[32];
static pid_t pid;
static int control;
static unsigned seed; /* no two frames are alike */
static struct karvale *a, *b;
static struct driver v;
static struct value *answer;
static uint8_t frame[FRAME_BYTES_MAX];

static pid_t launch(const char *option)
{
    pid_t child = fork();
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        execl(KARD_VALE, KARD_VALE, "--dir", dir, "--controller", "nobody", option, (char *)NULL);
        _exit(127);
    }
    return child;
}

static void start(void)
{
    pid = launch(NULL);
    AWAIT(vale_control_connect(dir, &control, NULL) == 0);
}

static int stop(int signal_number)
{
    int status = -1;
    close(control);
    kill(pid, signal_number);
    waitpid(pid, &status, 0);
    return status;
}

/* The members of a JSON map, with ' for ". */
static int ask(const char *op, const char *members)
{
    char text[256];
    struct value *request;
    snprintf(text, sizeof(text), "{%s}", members);
    for (char *p = text; (p = strchr(p, '\''));)
        *p = '"';
    assert_int_equal(value_from_json(text, strlen(text), &request, NULL), 0);
    value_free(answer);
    answer = NULL;
    return vale_control_call(control, op, request, NULL, &answer, NULL, NULL);
}

static bool port_is(const char *name, enum vale_port_state state, const char *reason)
{
    struct vale_port_status s = {0};
    assert_int_equal(ask("port.list", "'name':'s'"), 0);
    const struct value *ports = value_get(answer, "ports");
    for (size_t i = 0; i < ports->n && strcmp(s.config.name, name) != 0; i++)
        assert_int_equal(vale_status_from_value(ports->v[i], &s, NULL), 0);
    assert_string_equal(s.config.name, name);
    return s.state == state && strstr(s.reason, reason);
}

static bool file_has(const char *path, const char *words)
{
    struct buf text = BUF_INIT;
    bool has = file_read(path, 1 << 20, &text, NULL) == 0 && strstr(buf_cstr(&text), words);
    buf_done(&text);
    return has;
}

/* Files below the service's folder in /proc; with `words`, those that have them. */
static size_t count(const char *pattern, const char *words)
{
    glob_t found;
    size_t n = 0;
    assert_int_equal(glob(TEXT("/proc/%d/%s", pid, pattern), 0, NULL, &found), 0);
    for (size_t i = 0; i < found.gl_pathc; i++)
        n += !words || file_has(found.gl_pathv[i], words);
    globfree(&found);
    return n;
}

static void connect_v(void)
{
    close(v.socket);
    AWAIT((v.socket = fds_connect(PATH("v"), SOCK_STREAM)) >= 0);
    assert_true(driver_shake_hands(&v));
    AWAIT(port_is("v", VALE_CONNECTED, ""));
}

static void put(struct karvale *k, uint32_t bytes)
{
    struct karvale_frame f;
    AWAIT(karvale_reserve(k, &f, 1));
    memcpy(f.data, frame, f.bytes = bytes);
    karvale_send(k, &f, 1);
}

static void arrives(struct karvale *k, uint32_t bytes)
{
    struct karvale_frame f = {0};
    while (f.bytes != bytes || memcmp(f.data, frame, bytes) != 0) {
        assert_int_equal(karvale_wait(k, PATIENCE_MS), 1);
        f.bytes = 0;
        karvale_receive(k, &f, 1);
        assert_true(f.bytes <= 1500);
    }
}

static void a_reaches_b(void)
{
    frame_fill(frame, 1500, 1, 0xff, ++seed);
    put(a, 1500);
    arrives(b, 1500);
}

static void v_reaches_a(void)
{
    assert_true(
        driver_send(&v, 0, frame_fill(frame, 3100, 3, 1, ++seed), 3100, NULL)); /* too large */
    assert_true(driver_send(&v, 0, frame, 99, NULL));
    arrives(a, 99);
}

static int begin(void **state)
{
    (void)state;
    assert_non_null(mkdtemp(strcpy(dir, "/tmp/kar-vale-XXXXXX")));
    start();
    assert_int_equal(ask("switch.set", "'name':'s','spin_us':0,'ring':64"), 0);
    assert_int_equal(ask("port.set", "'name':'a','vale':'s','type':'memif'"), 0);
    assert_int_equal(ask("port.set", "'name':'b','vale':'s','type':'memif'"), 0);
    assert_int_equal(ask("port.set", "'name':'v','vale':'s','type':'vhost-user'"), 0);
    assert_int_equal(karvale_open(PATH("a"), 0, 0, &a), 0);
    assert_int_equal(karvale_open(PATH("b"), 0, 0, &b), 0);
    driver_init(&v, (struct style){PACKED});
    connect_v();
    return 0;
}

/* A sanitizer's finding is an exit status. */
static int end(void **state)
{
    (void)state;
    int status = stop(SIGTERM);
    karvale_close(a);
    karvale_close(b);
    driver_done(&v);
    return status | system(TEXT("rm -r %s", dir));
}

static void forwards_counts_and_lists(void **state)
{
    struct fds fds;
    size_t macs = 0;
    (void)state;
    for (uint16_t i = 0; i < 1200; i++) {
        memcpy(frame_fill(frame, 60, 1, 2, 0) + 8, &i, sizeof(i));
        put(a, 60);
        arrives(b, 60);
    }
    for (int64_t from = 0; from >= 0; from = value_get_int(answer, "next", -1)) {
        assert_int_equal(ask("macs", TEXT("'name':'s','from':%ld", from)), 0);
        assert_string_equal(value_get_text(value_get(answer, "macs")->v[0], "port"), "a");
        macs += value_get(answer, "macs")->n;
    }
    assert_int_equal(macs, 1200);
    assert_int_equal(vale_control_call(control, "hello", NULL, NULL, NULL, &fds, NULL), 0);
    assert_ptr_equal(mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, fds.v[0], 0), MAP_FAILED);
    const struct vale_counters *counters = mmap(NULL, 4096, PROT_READ, MAP_SHARED, fds.v[0], 0);
    assert_int_equal(counters[0].rx_bytes, 72000);
    AWAIT(counters[2].tx_dropped == 1200 - SLOTS);
    assert_int_equal(ask("port.delete", "'name':'a'"), 0);
    assert_int_equal(karvale_wait(a, 0), -ENOTCONN);
    assert_int_equal(ask("macs", "'name':'s'"), 0);
    assert_int_equal(value_get(answer, "macs")->n, 0);
}

static void one_batch_reaches_two_guests(void **state)
{
    struct karvale_frame two[2];
    (void)state;
    v_reaches_a();
    assert_int_equal(karvale_reserve(a, two, 2), 2);
    frame_fill(two[0].data, two[0].bytes = 60, 1, 3, 0);
    memcpy(two[1].data, frame_fill(frame, 70, 1, 2, 0), two[1].bytes = 70);
    karvale_send(a, two, 2);
    arrives(b, 70);
    AWAIT(driver_receive(&v, 0, frame, NULL) == 60);
}

static void workers_are_pinned_shared_and_confined(void **state)
{
    int cpu = sched_getcpu();
    (void)state;
    assert_int_equal(ask("switch.set", TEXT("'name':'t','cpu':%d", cpu)), 0);
    assert_int_equal(count("task/*/comm", "vale-worker"), 2);
    assert_int_equal(ask("switch.set", TEXT("'name':'s','cpu':%d,'batch':1", cpu)), 0);
    AWAIT(count("task/*/comm", "vale-worker") == 1);
    assert_true(count("task/*/status", TEXT("Cpus_allowed_list:\t%d\n", cpu)));
    assert_int_equal(ask("switch.delete", "'name':'t'"), 0);
    assert_int_equal(ask("switch.set", "'name':'s','cpu':1023"), -ERR_FIELD_RANGE);
    assert_int_equal(ask("port.set", "'name':'a','vale':'s','type':'memif'"), 0);
    a_reaches_b();
    v_reaches_a();
    assert_int_equal(count("task/*/status", "CapPrm:\t0000000000000000"), count("task/*", NULL));
    assert_int_equal(count("task/*/status", "Seccomp:\t2"), count("task/*", NULL));
}

static void guests_come_back_after_a_restart(void **state)
{
    (void)state;
    AWAIT(file_has(TEXT("%s/state.json", dir), "vhost-user"));
    for (int i = 0; i < 2; i++) {
        v_reaches_a();
        assert_int_equal(stop(i ? SIGTERM : SIGKILL), i ? 0 : SIGKILL);
        start();
        AWAIT(karvale_wait(a, 0) >= 0 && port_is("a", VALE_CONNECTED, ""));
        AWAIT(karvale_wait(b, 0) >= 0 && port_is("b", VALE_CONNECTED, "")); /* has unread frames */
        connect_v();
        a_reaches_b();
    }
    v_reaches_a();
}

static void what_was_deleted_stays_deleted(void **state)
{
    (void)state;
    AWAIT(file_has(TEXT("%s/state.json", dir), "vhost-user"));
    assert_int_equal(ask("port.delete", "'name':'v'"), 0);
    stop(SIGKILL);
    start();
    assert_int_equal(ask("port.list", "'name':'s'"), 0);
    assert_int_equal(value_get(answer, "ports")->n, 2);
    assert_int_equal(ask("switch.delete", "'name':'s'"), 0);
    stop(SIGKILL);
    start();
    assert_int_equal(ask("port.list", "'name':'s'"), -ERR_NOT_FOUND);
}

static void a_guest_that_blocks_its_eventfd_is_disabled_and_may_return(void **state)
{
    eventfd_t n;
    (void)state;
    v_reaches_a();
    eventfd_read(v.calls[RX], &n);
    assert_int_equal(eventfd_write(v.calls[RX], UINT64_MAX - 1), 0);
    fcntl(v.calls[RX], F_SETFL, 0);
    a_reaches_b();
    a_reaches_b();
    AWAIT(port_is("v", VALE_DISABLED, "eventfd"));
    eventfd_read(v.calls[RX], &n);
    connect_v();
    v_reaches_a();
}

static void a_guest_that_shrinks_its_memory_is_disabled_and_kard_is_told(void **state)
{
    struct value *event = NULL;
    (void)state;
    assert_int_equal(ask("switch.list", ""), 0);
    assert_int_equal(ftruncate(v.memfd, 0), 0);
    a_reaches_b();
    AWAIT(vale_control_receive(control, &event, NULL, NULL) == 1);
    assert_string_equal(value_get_text(event, "event"), "changed");
    value_free(event);
    assert_true(port_is("v", VALE_DISABLED, "truncated"));
    a_reaches_b();
}

static bool flood_has_disabled_v(void)
{
    for (int i = 0; i < 200; i++)
        driver_say(&v, &v.handshake[0]);
    return port_is("v", VALE_DISABLED, "floods");
}

static void a_guest_that_floods_its_socket_is_disabled(void **state)
{
    (void)state;
    AWAIT(flood_has_disabled_v());
    a_reaches_b();
}

static bool v_has(const char *member)
{
    assert_int_equal(ask("port.list", "'name':'s'"), 0);
    return value_get_bool(value_get(answer, "ports")->v[2], member, false);
}

/* Only the ticks of a worker drain them, so the port has to run although it is waiting. */
static void a_port_with_only_disabled_rings_is_drained(void **state)
{
    (void)state;
    assert_true(driver_log(&v, true));
    AWAIT(v_has("dirty_logging"));
    for (unsigned ring = RX; ring <= TX; ring++) {
        struct message disable = vhost_says(VHOST_SET_VRING_ENABLE, 8, ring, -1);
        assert_true(driver_say(&v, &disable));
    }
    AWAIT(port_is("v", VALE_WAITING, ""));
    for (unsigned i = 0; i < 2 * SLOTS; i++)
        AWAIT(driver_send(&v, 0, frame_fill(frame, 60, 3, 1, 0), 60, NULL));
    a_reaches_b();
    assert_true(driver_log(&v, false));
    AWAIT(!v_has("dirty_logging"));
}

static void a_guest_that_vanishes_leaves_nothing(void **state)
{
    struct karvale *second;
    (void)state;
    AWAIT(file_has(TEXT("%s/state.json", dir), "vhost-user") && port_is("a", VALE_CONNECTED, ""));
    size_t open_files = count("fd/*", NULL);
    assert_int_equal(karvale_open(PATH("a"), 0, 0, &second), -ECONNRESET);
    for (int i = 0; i < 20; i++) {
        put(a, 60);
        karvale_close(a);
        assert_int_equal(karvale_open(PATH("a"), 0, 0, &a), 0);
        connect_v();
    }
    a_reaches_b();
    AWAIT(count("fd/*", NULL) == open_files);
    shutdown(v.socket, SHUT_RDWR);
    AWAIT(port_is("v", VALE_WAITING, ""));
    assert_int_equal(count("maps", "memfd:guest"), 0);
}

static void only_its_user_may_connect_to_a_port(void **state)
{
    struct karvale *own = NULL, *foreign;
    int stranger = -1;
    (void)state;
    assert_int_equal(ask("port.set", "'name':'own','vale':'s','type':'memif','uid':1234"), 0);
    assert_int_equal(ask("port.set", "'name':'foreign','vale':'s','type':'memif','uid':1235"), 0);
    assert_int_equal(chmod(dir, 0755), 0);
    NEEDS("root", seteuid(1234) == 0);
    int results[] = {karvale_open(PATH("own"), 0, 0, &own),
        karvale_open(PATH("foreign"), 0, 0, &foreign), vale_control_connect(dir, &stranger, NULL)};
    assert_int_equal(seteuid(0), 0);
    assert_memory_equal(results, ((int[]){0, -ECONNRESET, 0}), sizeof(results));
    assert_int_equal(
        vale_control_call(stranger, "hello", NULL, NULL, NULL, NULL, NULL), -ERR_UNREACHABLE);
    assert_true(port_is("foreign", VALE_WAITING, "uid 1234"));
    karvale_close(own);
    close(stranger);
}

/* QEMU would stop until its connection is accepted. */
static void a_disabled_port_leaves_no_connection_waiting(void **state)
{
    bool refused = false;
    (void)state;
    for (int faults = 0; !refused; faults++) { /* a slow test may miss the first, short bars */
        assert_true(faults < 5);
        connect_v();
        assert_int_equal(write(v.socket, "no vhost-user", 12), 12);
        AWAIT(port_is("v", VALE_DISABLED, ""));
        int fd = fds_connect(PATH("v"), SOCK_STREAM);
        refused = fd == -ECONNREFUSED;
        close(fd);
    }
    connect_v();
    v_reaches_a();
}

static void sockets_are_created_again(void **state)
{
    struct karvale *k;
    int other;
    (void)state;
    assert_int_equal(ask("port.set", "'name':'c','vale':'s','type':'memif'"), 0);
    int impostor = fds_listen(PATH("c"), SOCK_STREAM);
    assert_int_equal(unlink(TEXT(VALE_CONTROL_FORMAT, dir)), 0);
    AWAIT(karvale_open(PATH("c"), 0, 0, &k) == 0);
    AWAIT(vale_control_connect(dir, &other, NULL) == 0);
    karvale_close(k);
    AWAIT(port_is("c", VALE_WAITING, ""));

    assert_int_equal(kill(pid, SIGSTOP) | (waitpid(pid, NULL, WUNTRACED) != pid), 0);
    assert_int_equal(unlink(PATH("c")) | mkdir(PATH("c"), 0700) | kill(pid, SIGCONT), 0);
    AWAIT(port_is("c", VALE_DISABLED, "cannot create"));
    assert_int_equal(rename(TEXT("%s/ports", dir), TEXT("%s/gone", dir)), 0);
    AWAIT(port_is("c", VALE_WAITING, "") && karvale_open(PATH("c"), 0, 0, &k) == 0);
    a_reaches_b();
    karvale_close(k);
    close(impostor);
    close(other);
}

static void a_guest_may_be_the_server(void **state)
{
    const char *path = TEXT(VALE_GUEST_SOCKET_FORMAT, dir, "v"), *real = TEXT("%s/real", dir);
    (void)state;
    assert_int_equal(
        ask("port.set", "'name':'v','vale':'s','type':'vhost-user','guest_server':true"), 0);
    int listener = fds_listen(real, SOCK_STREAM);
    assert_int_equal(symlink(real, path), 0);
    AWAIT(port_is("v", VALE_WAITING, "link"));
    if (chown(real, 1234, 1234) == 0) {
        assert_int_equal(rename(real, path), 0);
        AWAIT(port_is("v", VALE_WAITING, "neither root nor"));
    }
    assert_int_equal(accept(listener, NULL, NULL), -1);
    close(listener);
    unlink(path);

    listener = fds_listen(path, SOCK_STREAM);
    for (int i = 0; i < 3; i++) {
        if (i) {
            stop(i == 1 ? SIGTERM : SIGKILL);
            start();
        }
        close(v.socket);
        AWAIT((v.socket = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC)) >= 0);
        assert_true(driver_shake_hands(&v));
        AWAIT(port_is("v", VALE_CONNECTED, ""));
        AWAIT(karvale_wait(a, 0) >= 0 && port_is("a", VALE_CONNECTED, ""));
        v_reaches_a();
    }
    close(listener);
}

/* --- take-over -------------------------------------------------------------------------------- */

static void replace(void)
{
    int status = -1;
    pid_t old = pid;
    pid = launch("--replace");
    AWAIT(waitpid(old, &status, WNOHANG) == old);
    assert_int_equal(status, 0);
    close(control);
    assert_int_equal(vale_control_connect(dir, &control, NULL), 0);
}

static uint64_t bytes_from_a(void)
{
    struct fds fds;
    assert_int_equal(vale_control_call(control, "hello", NULL, NULL, NULL, &fds, NULL), 0);
    struct vale_counters *counters = mmap(NULL, 4096, PROT_READ, MAP_SHARED, fds.v[0], 0);
    uint64_t bytes = counters->rx_bytes;
    munmap(counters, 4096);
    fds_close(&fds);
    return bytes;
}

/* No guest reconnects here. The rings wrap, and some frames are in flight at each take-over. */
static void a_new_process_takes_over_all_guests(void **state)
{
    enum { ROUNDS = 4, FRAMES = 25 };
    struct karvale_frame f;
    (void)state;
    assert_int_equal(ask("switch.set", "'name':'t'"), 0);
    for (int i = 0; i < 250; i++) /* more descriptors than one message carries */
        assert_int_equal(ask("port.set", TEXT("'name':'p%d','vale':'s','type':'memif'", i)), 0);
    assert_true(driver_send(&v, 0, frame_fill(frame, 60, 3, 0xff, 0), 60, NULL));
    arrives(a, 60);
    arrives(b, 60);
    for (unsigned round = 0; round < ROUNDS; round++) {
        for (unsigned i = 0; i < FRAMES; i++) {
            frame_fill(frame, 100 + i, 1, 3, round);
            put(a, 100 + i);
            AWAIT(driver_send(&v, 0, frame_fill(frame, 200 + i, 3, 1, round), 200 + i, NULL));
            if (i == FRAMES / 2)
                replace();
        }
        for (unsigned i = 0, bytes; i < FRAMES; i++) {
            AWAIT((bytes = driver_receive(&v, 0, frame, NULL)));
            assert_int_equal(bytes, 100 + i);
            AWAIT(karvale_receive(a, &f, 1) == 1);
            assert_int_equal(f.bytes, 200 + i);
            assert_memory_equal(f.data, frame_fill(frame, f.bytes, 3, 1, round), f.bytes);
        }
    }
    AWAIT(bytes_from_a() == ROUNDS * FRAMES * (100 + FRAMES / 2));
    replace();
    assert_int_equal(ask("macs", "'name':'s'"), 0);
    assert_int_equal(value_get(answer, "macs")->n, 2);
    assert_true(port_is("v", VALE_CONNECTED, "") && port_is("p249", VALE_WAITING, ""));
    assert_int_equal(ask("port.list", "'name':'s'"), 0);
    assert_int_equal(value_get_int(value_get(answer, "ports")->v[0], "pid", 0), getpid());
    assert_int_equal(ask("port.list", "'name':'t'"), 0);
    int status = 0;
    waitpid(launch(NULL), &status, 0); /* the lock has moved, too */
    assert_int_equal(WEXITSTATUS(status), 1);
}

static void a_handshake_continues_in_the_new_process(void **state)
{
    struct driver m;
    (void)state;
    driver_init(&m, (struct style){MEMIF});
    assert_int_equal(ask("port.set", "'name':'m','vale':'s','type':'memif'"), 0);
    m.socket = fds_connect(PATH("m"), SOCK_SEQPACKET);
    close(v.socket);
    v.socket = fds_connect(PATH("v"), SOCK_STREAM);
    for (size_t i = 0; i < m.handshake_n || i < v.handshake_n; i++) {
        assert_true(i >= m.handshake_n || driver_say(&m, &m.handshake[i]));
        assert_true(i >= v.handshake_n || driver_say(&v, &v.handshake[i]));
        if (i % 3 == 1)
            replace();
    }
    AWAIT(port_is("m", VALE_CONNECTED, "") && port_is("v", VALE_CONNECTED, ""));
    v_reaches_a();
    assert_true(driver_send(&m, 0, frame_fill(frame, 80, 4, 1, ++seed), 80, NULL));
    arrives(a, 80);
    driver_done(&m);
}

static void guests_reconnect_after_a_take_over_that_breaks_off(void **state)
{
    (void)state;
    assert_int_equal(ask("hand_over", "'format':1000"), 0);
    close(control);
    AWAIT(waitpid(pid, NULL, WNOHANG) == pid);
    start();
    AWAIT(karvale_wait(a, 0) >= 0 && port_is("a", VALE_CONNECTED, ""));
    connect_v();
    v_reaches_a();
}

static void a_take_over_that_cannot_begin_changes_nothing(void **state)
{
    struct value *request = value_map();
    int client;
    (void)state;
    assert_int_equal(ask("hand_over", "'format':0"), -ERR_FIELD_RANGE);
    value_set_text(request, "op", "hand_over");
    value_set_int(request, "format", 1000);
    assert_int_equal(vale_control_connect(dir, &client, NULL), 0);
    assert_int_equal(shutdown(client, SHUT_RD), 0); /* as if the new process had died */
    assert_int_equal(vale_control_send(client, request, NULL, NULL), 0);
    AWAIT(poll(&(struct pollfd){client}, 1, 0) == 1);
    close(client);
    a_reaches_b();
    v_reaches_a();

    if (chmod(dir, 0755) == 0 && seteuid(getpwnam("nobody")->pw_uid) == 0) { /* as kard */
        int connected = vale_control_connect(dir, &client, NULL);
        assert_int_equal(seteuid(0) | connected, 0);
        assert_int_equal(
            vale_control_call(client, "hand_over", value_clone(request), NULL, NULL, NULL, NULL),
            -ERR_DENIED);
        close(client);
    }
    value_free(request);
}

static void mistakes_and_limits_are_refused(void **state)
{
    int status = 0;
    (void)state;
    waitpid(launch(NULL), &status, 0);
    assert_int_equal(WEXITSTATUS(status), 1);
    assert_int_equal(ask("port.list", "'name':7"), -ERR_NOT_FOUND);
    assert_int_equal(ask("reboot", ""), -ERR_METHOD_UNKNOWN);
    assert_int_equal(ask("switch.set", "'name':'s','batch':257"), -ERR_FIELD_RANGE);
    assert_int_equal(ask("port.set", "'name':'../x','vale':'s','type':'memif'"), -ERR_NAME_INVALID);
    assert_int_equal(ask("port.set", "'name':'x','vale':'s','type':'pipe'"), -ERR_FIELD_RANGE);
    assert_int_equal(ask("port.set", "'name':'x','vale':'t','type':'memif'"), -ERR_NOT_FOUND);
    assert_true(ask("port.set", "'name':'x','vale':'s','type':'netdev'") < 0);
    for (int i = 3; i <= VALE_PORTS_MAX; i++)
        assert_int_equal(ask("port.set", TEXT("'name':'p%d','vale':'s','type':'memif'", i)),
            i < VALE_PORTS_MAX ? 0 : -ERR_LIMIT);
    for (int i = 1; i <= VALE_SWITCHES_MAX; i++)
        assert_int_equal(
            ask("switch.set", TEXT("'name':'s%d'", i)), i < VALE_SWITCHES_MAX ? 0 : -ERR_LIMIT);
    assert_true(port_is("p253", VALE_WAITING, ""));
    a_reaches_b();
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(forwards_counts_and_lists),
        TEST(one_batch_reaches_two_guests),
        TEST(workers_are_pinned_shared_and_confined),
        TEST(guests_come_back_after_a_restart),
        TEST(what_was_deleted_stays_deleted),
        TEST(a_guest_that_blocks_its_eventfd_is_disabled_and_may_return),
        TEST(a_guest_that_shrinks_its_memory_is_disabled_and_kard_is_told),
        TEST(a_guest_that_floods_its_socket_is_disabled),
        TEST(a_port_with_only_disabled_rings_is_drained),
        TEST(a_guest_that_vanishes_leaves_nothing),
        TEST(only_its_user_may_connect_to_a_port),
        TEST(a_disabled_port_leaves_no_connection_waiting),
        TEST(sockets_are_created_again),
        TEST(a_guest_may_be_the_server),
        TEST(a_new_process_takes_over_all_guests),
        TEST(a_handshake_continues_in_the_new_process),
        TEST(guests_reconnect_after_a_take_over_that_breaks_off),
        TEST(a_take_over_that_cannot_begin_changes_nothing),
        TEST(mistakes_and_limits_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
