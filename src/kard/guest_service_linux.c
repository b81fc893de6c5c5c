/* guest_service_linux.c: see kard/guest_service_linux.h.
 *
 * Connecting starts kard-guest through its socket unit. So an empty file records that it may have a
 * table: after a restart without routers, kard connects only if there is something to clear. */
#include "kard/guest_service_linux.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"
#include "guest/saved_linux.h"
#include "guest/sockets_linux.h"
#include "service/control_unix.h"

enum { RESOLV_CONF_MAX = 64 * 1024 };

struct guest_service_linux {
    struct guest_service_wire wire;
    const char *root;
    char *socket, *record;
    int fd;    /* -1: not connected */
    int epoll; /* of `fd` alone: the loop polls one descriptor across connections */
};

static bool was_used(void *ctx)
{
    const struct guest_service_linux *g = ctx;
    return access(g->record, F_OK) == 0;
}

static void disconnect(void *ctx, bool unused)
{
    struct guest_service_linux *g = ctx;
    if (g->fd >= 0) {
        epoll_ctl(g->epoll, EPOLL_CTL_DEL, g->fd, NULL);
        close(g->fd);
    }
    g->fd = -1;
    if (unused)
        unlink(g->record);
}

static int connect_to_service(void *ctx)
{
    struct guest_service_linux *g = ctx;
    int fd = fds_connect(g->socket, SOCK_SEQPACKET);
    if (fd < 0)
        return fd;
    g->fd = fd;
    fd = open(g->record, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd >= 0)
        close(fd);
    return epoll_ctl(g->epoll, EPOLL_CTL_ADD, g->fd, &(struct epoll_event){EPOLLIN}) < 0 ? -errno
                                                                                         : 0;
}

static int send_message(void *ctx, const struct value *message)
{
    const struct guest_service_linux *g = ctx;
    return control_send(g->fd, message, NULL);
}

static int send_sockets(
    void *ctx, const struct guest_segment *s, unsigned held, const char *name, struct err *e)
{
    const struct guest_service_linux *g = ctx;
    struct fds fds;
    const unsigned opened = guest_sockets_open(s, held, name, &fds, e);
    if (opened == 0)
        return 0;
    struct value *message = guest_id_to_value(&s->id);
    value_set_text(message, "op", "sockets");
    value_set_int(message, "link", s->link);
    value_set_int(message, "which", opened);
    int r = control_send(g->fd, message, &fds);
    value_free(message);
    fds_close(&fds);
    return r == -ETOOMANYREFS ? -EAGAIN : r;
}

static int receive(void *ctx, struct value **ret)
{
    const struct guest_service_linux *g = ctx;
    return control_receive(g->fd, ret, NULL);
}

static struct resolv_conf read_resolver(const char *root, const char *file, size_t servers_max)
{
    struct buf text = BUF_INIT;
    char *path = mem_printf("%s%s", root, file);
    if (file_read(path, RESOLV_CONF_MAX, &text, NULL) < 0)
        buf_clear(&text);
    const struct resolv_conf c = resolv_conf_parse(buf_cstr(&text), servers_max);
    buf_done(&text);
    free(path);
    return c;
}

static struct resolv_conf host_resolver(void *ctx)
{
    const struct guest_service_linux *g = ctx;
    const struct resolv_conf c = read_resolver(
        g->root, "/etc/resolv.conf", RESOLV_CONF_SERVERS_USED);
    for (size_t i = 0; i < c.servers.n; i++)
        if (ip_cmp(&c.servers.v[i], &(struct ip){4, {127, 0, 0, 53}}) == 0)
            return read_resolver(g->root, "/run/systemd/resolve/resolv.conf", GUEST_SERVERS_MAX);
    return c;
}

static int save(void *ctx, const struct buf *lines, bool appends, struct err *e)
{
    const struct guest_service_linux *g = ctx;
    if (lines)
        return guest_saved_write(g->socket, lines, appends, e);
    guest_saved_delete(g->socket);
    return 0;
}

struct guest_service_wire *guest_service_linux_new(const char *root, const char *store_dir)
{
    struct guest_service_linux *g = MEM_NEW(struct guest_service_linux);
    *g = (struct guest_service_linux){
        .wire = {g, was_used, connect_to_service, disconnect, send_message, send_sockets, receive,
            host_resolver, save},
        .root = root,
        .socket = mem_printf("%s" GUEST_SOCKET_DEFAULT, root),
        .record = mem_printf("%s/guest-service", store_dir),
        .fd = -1,
        .epoll = epoll_create1(EPOLL_CLOEXEC),
    };
    return &g->wire;
}

void guest_service_linux_free(struct guest_service_wire *w)
{
    struct guest_service_linux *g = w->ctx;
    disconnect(g, false);
    if (g->epoll >= 0)
        close(g->epoll);
    free(g->socket);
    free(g->record);
    free(g);
}

int guest_service_linux_fd(const struct guest_service_wire *w)
{
    return ((const struct guest_service_linux *)w->ctx)->epoll;
}
