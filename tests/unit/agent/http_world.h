/* http_world.h: the web server, with its real parser, in front of the agent of agent_world.h.
 * Clients connect over an abstract unix socket; the clocks are the agent's. For unit tests and a
 * fuzzer. */
#ifndef KAR_TESTS_HTTP_WORLD_H
#define KAR_TESTS_HTTP_WORLD_H

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "agent_world.h"
#include "api/http/http_route.h"
#include "api/http/server_http_mhd.h"

static struct {
    struct test_agent t;
    struct http_site site;
    struct server_http *server;
    struct sockaddr_un address;
    socklen_t address_n;
    struct buf saved; /* the sessions */
    bool is_busy;     /* the agent is in the middle of long work */
    bool is_woken;
} world;

static inline time_ms world_wall(void)
{
    return world.t.wall;
}

static inline void world_random(void *p, size_t n)
{
    test_random(&world.t, p, n);
}

static inline void world_save(void *ctx)
{
    (void)ctx;
    buf_clear(&world.saved);
    http_sessions_save(&world.site.sessions, "policy", &world.saved);
}

static inline void world_wake(void *ctx)
{
    (void)ctx;
    world.is_woken = true;
}

static inline void world_open(void)
{
    static const struct http_file files[] = {
        {"/index.html", "\"e1\"", (const uint8_t *)"page", 4}, {NULL}};
    struct err e;
    memset(&world, 0, sizeof(world));
    signal(SIGPIPE, SIG_IGN);
    test_agent_open(&world.t);
    const struct http_site_options site = {.agent = agent_api(world.t.agent),
        .files = files,
        .ip = {4, {127, 0, 0, 1}},
        .port = HTTP_PORT,
        .host_name = "hv1",
        .wall = world_wall,
        .random = world_random,
        .sessions_changed = world_save};
    http_site_init(&world.site, &site);
    site.agent->site = &world.site;

    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    const struct server_http_options server = {
        .site = &world.site, .listen_fd = fd, .wake = world_wake};
    struct sockaddr *address = (struct sockaddr *)&world.address;
    world.address.sun_family = AF_UNIX;
    world.address_n = sizeof(world.address);
    if (bind(fd, address, sizeof(sa_family_t)) < 0 || listen(fd, 8) < 0 ||
        getsockname(fd, address, &world.address_n) < 0 ||
        server_http_open(&server, &world.server, &e) < 0)
        WORLD_FAIL("no web server: %s", strerror(errno));
}

static inline void world_close(void)
{
    server_http_close(world.server);
    if (world.site.bytes != 0 || http_exchanges_wait(&world.site))
        WORLD_FAIL("exchanges are left, with %zu bytes", world.site.bytes);
    http_site_done(&world.site);
    test_agent_close(&world.t);
    buf_done(&world.saved);
}

/* Runs the server when kard's loop would, and only then, until all is at rest. */
static inline void world_work(void)
{
    struct pollfd ready = {.fd = server_http_fd(world.server), .events = POLLIN};
    unsigned rounds = 0;
    do {
        if (++rounds > 100000)
            WORLD_FAIL("the web server does not come to rest");
        world.is_woken = false;
        if (server_http_run(world.server, world.t.now) <= world.t.now)
            world.is_woken = true;
        turns_run_quick(&world.site.turns);
        while (!world.is_busy && http_exchanges_work(&world.site))
            test_agent_work(&world.t);
    } while (world.is_woken || poll(&ready, 1, 0) == 1);
}

static inline void world_pass(time_ms ms)
{
    world.t.now += ms;
    world.t.wall += ms;
    world_work();
}

static inline int world_connect(void)
{
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (connect(fd, (struct sockaddr *)&world.address, world.address_n) < 0)
        WORLD_FAIL("cannot connect: %s", strerror(errno));
    return fd;
}

static inline void world_send(int fd, const void *p, size_t n)
{
    ssize_t sent;
    do { /* until the server stops reading, or closes */
        sent = send(fd, p, n, MSG_NOSIGNAL);
        world_work();
        p = sent > 0 ? (const char *)p + sent : p;
    } while (sent > 0 && (n -= (size_t)sent) > 0);
}

/* Appends what has come. false: the server has closed the connection. */
static inline bool world_receive(int fd, struct buf *ret)
{
    char space[16384];
    ssize_t n;
    while ((n = recv(fd, space, sizeof(space), 0)) > 0)
        buf_add(ret, space, (size_t)n);
    return n < 0 && errno == EAGAIN;
}

/* Starts a session whose token is one digit repeated. Appends the two headers that use it. */
static inline void world_session(char digit, const struct api_peer *peer, struct buf *ret)
{
    char secret[HTTP_SECRET_TEXT], csrf[HTTP_SECRET_TEXT] = {0};
    memset(csrf, digit, sizeof(csrf) - 1);
    http_session_secret(csrf, secret);
    http_sessions_add(&world.site.sessions, secret, peer, world.t.wall);
    buf_printf(ret, "Cookie: kar-=%s\r\nX-CSRF-Token: %s\r\n", secret, csrf);
}

#endif
