/* frr.c: see helper/frr.h.
 *
 * It uses the socket that vtysh uses. That also accepts configuration, so kard gets no access to
 * it. A command ends with a zero byte, and its output with three and a status. Failure modes: bgpd
 * does not run, hangs, or prints too much. */
#include "helper/frr.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/time.h"
#include "helper/frr_parse.h"
#include "helper/system.h"

enum { TIMEOUT_MS = 5000, OUTPUT_BYTES_MAX = 16 << 20, TRAILER_BYTES = 4 };

static const char SOCKET[] = "/run/frr/bgpd.vty";

static bool is_complete(const struct buf *b)
{
    return b->n >= TRAILER_BYTES && memcmp(b->p + b->n - TRAILER_BYTES, "\0\0", 3) == 0;
}

static int show(int fd, time_ms until, const char *command, struct buf *ret, struct err *e)
{
    char block[16384];
    ssize_t n = send(fd, command, strlen(command) + 1, MSG_NOSIGNAL);
    buf_clear(ret);
    while (n > 0 && !is_complete(ret) && ret->n < OUTPUT_BYTES_MAX) {
        time_ms left = until - clock_monotonic();
        bool is_ready = left > 0 && poll(&(struct pollfd){fd, POLLIN}, 1, (int)left) > 0;
        n = is_ready ? recv(fd, block, sizeof(block), 0) : 0;
        buf_add(ret, block, n > 0 ? (size_t)n : 0);
    }
    if (!is_complete(ret))
        return err_set(e, ERR_TIMEOUT, what("bgpd does not respond"),
            why("it gave no complete answer to \"%s\"", command), NULL);
    ret->n -= TRAILER_BYTES;
    return 0;
}

static int read_state(int fd, struct value *result, struct err *e)
{
    const time_ms until = clock_monotonic() + TIMEOUT_MS;
    struct strings commands = {0};
    struct map prefixes = MAP_INIT;
    struct buf out = BUF_INIT;
    const void *key;
    size_t n;
    int r = show(fd, until, "show bgp summary json", &out, e);
    r = r < 0 ? r : frr_parse_summary(buf_cstr(&out), out.n, &commands, e);
    value_set_int(result, "sessions", r);
    for (size_t i = 0; r >= 0 && i < commands.n; i++) {
        r = show(fd, until, commands.v[i], &out, e);
        r = r < 0 ? r : frr_parse_advertised(buf_cstr(&out), out.n, &prefixes, e);
    }
    struct value *list = value_set(result, "advertised", value_list());
    for (size_t i = 0; map_each(&prefixes, &i, &key, &n, NULL);)
        value_add(list, value_printf("%.*s", (int)n, (const char *)key));
    strings_done(&commands);
    map_done(&prefixes);
    buf_done(&out);
    return r < 0 ? r : 0;
}

/* A host without FRR is no error, so that the log stays quiet. */
int verb_bgp(const struct request *q, struct value *result, struct err *e)
{
    struct err failure;
    int fd = system_connect(SOCKET);
    (void)q, (void)e;
    if (fd < 0) {
        value_set(result, "unreadable", value_printf("%s: %s", SOCKET, strerror(errno)));
        return 0;
    }
    if (read_state(fd, result, &failure) < 0)
        value_set_text(result, "unreadable", failure.what);
    close(fd);
    return 0;
}

/* zebra shows the kernel's setting as its own, so only its file tells what it wants. */
int verb_frr_forwarding(const struct request *q, struct value *result, struct err *e)
{
    const int zebra = system_connect("/run/frr/zebra.vty");
    char *file = system_resolve(
        system_exists("/etc/frr/frr.conf") ? "/etc/frr/frr.conf" : "/etc/frr/zebra.conf");
    char *text = system_text(file);
    (void)q, (void)e;
    value_set_bool(result, "ipv6", zebra >= 0 && text != NULL && frr_parse_forwards_ipv6(text));
    value_set_int(result, "started", system_modified("/run/frr/zebra.vty"));
    value_set_int(result, "saved", system_modified(file));
    free(text);
    free(file);
    if (zebra >= 0)
        close(zebra);
    return 0;
}
