/* http_crowd.c: slow clients for the kard of a test, and the latency of its loop meanwhile.
 *
 *   http_crowd SOCKET http|https COUNT
 *
 * Opens COUNT connections to 127.0.0.1:8748, sends a byte on each four times a second, and opens
 * again those that kard closes. With https they come from 127.0.0.2, and the first of these bytes
 * completes a ClientHello on all of them at once. A thread asks agent.info on SOCKET all the time.
 * Prints "ready", then at the end of standard input the figures. */
#include <errno.h>
#include <gnutls/gnutls.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/un.h>
#include <unistd.h>

#include "api/http/http_site.h"
#include "base/mem.h"
#include "bench.h"

static struct {
    int64_t *v;
    size_t n, cap;
} latencies_ns;
static atomic_bool is_over;

static void *probe(void *path)
{
    static const char line[] = "{\"id\":1,\"method\":\"agent.info\"}\n";
    struct sockaddr_un at = {.sun_family = AF_UNIX};
    snprintf(at.sun_path, sizeof(at.sun_path), "%s", (const char *)path);
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    if (connect(fd, (struct sockaddr *)&at, sizeof(at)) < 0)
        die(path);
    FILE *answers = fdopen(fd, "r");
    do {
        char answer[16384];
        int64_t from = clock_monotonic_ns();
        if (write(fd, line, sizeof(line) - 1) < 0 || !fgets(answer, sizeof(answer), answers))
            die("agent.info");
        VEC_PUSH(&latencies_ns, clock_monotonic_ns() - from);
        usleep(500);
    } while (!is_over);
    fclose(answers);
    return NULL;
}

static void client_hello(struct buf *ret)
{
    gnutls_session_t session;
    gnutls_certificate_credentials_t credentials;
    char hello[4096];
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) < 0)
        die("socketpair");
    gnutls_certificate_allocate_credentials(&credentials);
    gnutls_init(&session, GNUTLS_CLIENT | GNUTLS_NONBLOCK);
    gnutls_set_default_priority(session);
    gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, credentials);
    gnutls_transport_set_int(session, ends[0]);
    gnutls_handshake(session);
    ssize_t n = read(ends[1], hello, sizeof(hello));
    if (n <= 0)
        die("ClientHello");
    buf_add(ret, hello, (size_t)n);
    gnutls_deinit(session);
    gnutls_certificate_free_credentials(credentials);
}

/* Sends all of `start` but its last byte. */
static int slow_open(bool tls, const struct buf *start)
{
    struct sockaddr_in from = {AF_INET, 0, {htonl(INADDR_LOOPBACK + 1)}};
    struct sockaddr_in to = {AF_INET, htons(HTTP_PORT), {htonl(INADDR_LOOPBACK)}};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if ((tls && bind(fd, (struct sockaddr *)&from, sizeof(from)) < 0) ||
        connect(fd, (struct sockaddr *)&to, sizeof(to)) < 0)
        die("connect");
    setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    (void)send(fd, start->p, start->n - 1, MSG_NOSIGNAL);
    return fd;
}

static bool is_closed(int fd)
{
    return poll(&(struct pollfd){.fd = fd, .events = POLLRDHUP}, 1, 0) == 1;
}

int main(int argc, char **argv)
{
    if (argc != 4)
        return 2;
    bool tls = strcmp(argv[2], "https") == 0;
    size_t count = strtoul(argv[3], NULL, 10), opened = count;
    int *fds = mem_alloc((count + 1) * sizeof(*fds));
    struct buf start = BUF_INIT;
    pthread_t prober;
    if (tls)
        client_hello(&start);
    else
        buf_add_str(&start, "GET / HTTP/1.1\r\nHost: localhost\r\nSlow: a");
    errno = pthread_create(&prober, NULL, probe, argv[1]);
    if (errno)
        die("pthread_create");
    for (size_t i = 0; i < count; i++)
        fds[i] = slow_open(tls, &start);
    puts("ready");
    fflush(stdout);
    while (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, 250) == 0) {
        for (size_t i = 0; i < count; i++)
            (void)send(fds[i], start.p + start.n - 1, 1, MSG_NOSIGNAL);
        for (size_t i = 0; i < count; i++) {
            if (is_closed(fds[i])) {
                close(fds[i]);
                fds[i] = slow_open(tls, &start);
                opened++;
            }
        }
    }
    is_over = true;
    pthread_join(prober, NULL);
    printf("%s, %zu slow clients, %zu connections: loop latency in ms: median %.2f, 99 %% %.2f, "
           "worst %.2f\n",
        argv[2], count, opened, percentile_ms(latencies_ns.v, latencies_ns.n, 50),
        percentile_ms(latencies_ns.v, latencies_ns.n, 99),
        percentile_ms(latencies_ns.v, latencies_ns.n, 100));
    free(latencies_ns.v);
    free(fds);
    buf_done(&start);
    return 0;
}
