/* hold_linux.c: lends the netlink socket to one client at a time, since two would read each other's
 * replies.
 *
 * A client gets one byte with the descriptor, and stays connected while it uses it. Meanwhile other
 * clients are disconnected. An upgrade does not restart the holder, so this must not change. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"
#include "filter/filter.h"
#include "netlink/client.h"
#include "service/fds_unix.h"

static bool is_connected(int client)
{
    return client >= 0 && poll(&(struct pollfd){.fd = client}, 1, 0) == 0;
}

static _Noreturn void serve(int listener, int netlink)
{
    for (int client = -1;;) {
        (void)poll(&(struct pollfd){.fd = listener, .events = POLLIN}, 1, -1);
        int next = accept4(listener, NULL, NULL, SOCK_CLOEXEC), unused = next;
        if (next >= 0 && !is_connected(client) &&
            fds_send(next, "", 1, &(struct fds){{netlink}, 1}) == 0) {
            unused = client;
            client = next;
        }
        if (unused >= 0)
            close(unused);
    }
}

static int hold_passed(struct err *e)
{
    const char *count = getenv("LISTEN_FDS");
    if (count != NULL && strcmp(count, "2") == 0)
        serve(FILTER_LISTENER_FD, FILTER_NETLINK_FD);
    return err_set(e, ERR_USAGE, what("there is no socket to listen on"),
        why("systemd has not passed the two sockets of kard-filter.socket"),
        fix("systemctl start kard-filter.socket, or use --socket PATH"));
}

static int hold_own(const char *path, struct err *e)
{
    struct nl_client *netlink = nl_client_open(NETLINK_NETFILTER, 0);
    if (netlink == NULL)
        return err_set(e, ERR_KERNEL, what("cannot open a netfilter socket"),
            why("%s", strerror(errno)), fix("use a kernel with nftables"));
    umask(0077);
    int listener = fds_listen(path, SOCK_SEQPACKET);
    if (listener >= 0)
        serve(listener, nl_client_fd(netlink));
    nl_client_close(netlink);
    return err_set(e, ERR_IO, what("cannot listen on %s", path), why("%s", strerror(-listener)),
        fix("use a path in a directory that exists and is writable"));
}

int filter_hold(const char *path)
{
    struct err e = {0};
    (void)(path != NULL ? hold_own(path, &e) : hold_passed(&e));
    log_err(LOG_ERROR, "kard-filter cannot run", &e);
    return (int)err_exit_code(e.code);
}
