/* service_check_linux.c: see kard/service_check_linux.h. */
#include "kard/service_check_linux.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "kard/transport_stream_uv.h"
#include "netcfg/nftables/part_balancer.h"

enum { RESPONSE_MAX = 65536 };

int service_socket_mark(int fd)
{
    const uint32_t mark = CHECK_REQUEST_MARK;
    return setsockopt(fd, SOL_SOCKET, SO_MARK, &mark, sizeof(mark));
}

/* The socket is bound to the guest's switch, so no route can lead a check elsewhere. It closes with
 * a reset, which leaves a conntrack entry for ten seconds instead of two minutes. */
int service_socket_open(const struct service_check *c, struct service_exchange *ret)
{
    const struct linger reset = {.l_onoff = 1};
    const bool is_udp = c->type == CHECK_UDP;
    struct sockaddr_storage from, to;
    *ret = (struct service_exchange){.type = c->type, .is_connected = is_udp};
    if (c->type == CHECK_HTTP)
        http_check_request(c, &ret->request);
    endpoint_to_sockaddr(&(struct endpoint){.ip = c->route.from}, &from);
    endpoint_to_sockaddr(&(struct endpoint){.ip = c->route.to, .port = c->port}, &to);
    int fd = socket(
        to.ss_family, (is_udp ? SOCK_DGRAM : SOCK_STREAM) | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return -1;
    if (setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, c->route.link,
            (socklen_t)strnlen(c->route.link, IFNAME_BYTES)) == 0 &&
        service_socket_mark(fd) == 0 &&
        setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset)) == 0 &&
        bind(fd, (struct sockaddr *)&from, sizeof(from)) == 0 &&
        (connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0 || errno == EINPROGRESS) &&
        (!is_udp || send(fd, "", 0, MSG_NOSIGNAL) == 0))
        return fd;
    int error = errno;
    close(fd);
    errno = error;
    return -1;
}

static int pending_error(int fd)
{
    int error = 0;
    return getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof(error)}) < 0 ? errno
                                                                                         : error;
}

/* The body is read too, so that the server logs no aborted request. */
static bool read_response(int fd, struct service_exchange *x, struct echo_answer *answer)
{
    uint8_t p[8192];
    while (x->received < RESPONSE_MAX) {
        ssize_t n = recv(fd, p, sizeof(p), 0);
        if (n < 0 && errno == EAGAIN)
            return false;
        answer->heard = true;
        if (n <= 0)
            break;
        for (size_t i = 0; i < (size_t)n && x->received + i < sizeof(x->head); i++)
            x->head[x->received + i] = p[i];
        x->received += (size_t)n;
        answer->http_status = http_check_status(x->head, sizeof(x->head));
    }
    return true;
}

bool service_socket_step(int fd, struct service_exchange *x, struct echo_answer *answer)
{
    struct sockaddr_storage peer;
    if (x->type == CHECK_HTTP && x->is_connected)
        return read_response(fd, x, answer);
    answer->error = pending_error(fd);
    if (x->type == CHECK_UDP) {
        answer->heard = answer->error == 0;
        return true;
    }
    if (answer->error != 0) { /* a reset in answer to the SYN is ECONNREFUSED */
        answer->heard = answer->error == ECONNRESET || answer->error == EPIPE;
        return true;
    }
    x->is_connected = getpeername(fd, (struct sockaddr *)&peer, &(socklen_t){sizeof(peer)}) == 0;
    if (x->type == CHECK_TCP)
        return answer->heard = x->is_connected;
    return x->is_connected &&
           send(fd, x->request.p, x->request.n, MSG_NOSIGNAL) != (ssize_t)x->request.n;
}
