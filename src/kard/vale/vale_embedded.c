/* vale_embedded.c: the back end kard-vale, through its control socket (vale/control_unix.h). */
#include <poll.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "base/yield.h"
#include "kard/vale/vale_backend.h"
#include "vale/control_unix.h"
#include "vale/netdev_linux.h"

enum { MACS_WAIT_S = 2 }; /* less than another node waits for the answer */

static void disconnect(struct vale_backend *b, const struct err *cause)
{
    if (b->fd >= 0) {
        close(b->fd);
        vale_meter_map(b->meter, -1);
    }
    b->fd = -1;
    vale_layout_done(&b->present);
    err_set(&b->absent, ERR_UNREACHABLE, what("the service kard-vale does not answer"),
        cause->why[0] ? cause->why : cause->what,
        fix("run systemctl restart kard-vale; kard restores the switches automatically"));
}

/* Takes `request` over. */
static int call(struct vale_backend *b, const char *op, struct value *request,
    const struct fds *fds, struct value **ret, struct err *e)
{
    if (b->fd >= 0) {
        int r = vale_control_call(b->fd, op, request, fds, ret, NULL, e);
        if (r != -ERR_UNREACHABLE && r != -ERR_TIMEOUT && r != -ERR_SYNTAX)
            return r;
        disconnect(b, e);
    } else {
        value_free(request);
    }
    *e = b->absent;
    return -ERR_UNREACHABLE;
}

static struct value *named(const char *name)
{
    struct value *v = value_map();
    value_set_text(v, "name", name);
    return v;
}

/* --- looking --- */

static void connect_service(struct vale_backend *b)
{
    struct fds fds = {0};
    struct err e;
    if (vale_control_connect(b->dir, &b->fd, &e) < 0 ||
        vale_control_call(b->fd, "hello", NULL, NULL, NULL, &fds, &e) < 0)
        disconnect(b, &e);
    else
        vale_meter_map(b->meter, fds.n ? fds.v[0] : -1);
    fds_close(&fds);
}

static void look_at_ports(struct vale_backend *b, const char *vale)
{
    struct value *answer = NULL;
    struct err e;
    if (call(b, "port.list", named(vale), NULL, &answer, &e) < 0)
        return;
    const struct value *ports = value_get(answer, "ports");
    for (size_t i = 0; value_is(ports, VALUE_LIST) && i < ports->n; i++) {
        struct vale_port_status s;
        if (vale_status_from_value(ports->v[i], &s, &e) < 0)
            continue;
        struct vale_item x = {.role = VALE_ROLE_GUEST,
            .port = s.config,
            .outcome = {.state = s.state,
                .slot = s.slot,
                .pid = s.pid,
                .stuck = s.stuck,
                .dirty_logging = s.dirty_logging}};
        memcpy(x.outcome.warning, s.warning, VALE_REASON);
        if (s.state == VALE_DISABLED)
            err_set(&x.outcome.error, ERR_BLOCKED, what("%s is disabled", VALE_NAME_OF(&x)),
                s.reason,
                s.config.type == VALE_NETDEV
                    ? fix("kard reattaches the port automatically; if the problem persists, see "
                          "journalctl -u kard-vale")
                    : fix("restart the guest; the port works again when a guest connects"));
        else if (s.stuck)
            err_set(&x.outcome.error, ERR_BLOCKED, what("%s has a stuck queue", VALE_NAME_OF(&x)),
                s.warning, fix("reload the guest's network driver, or restart the guest"));
        else if (s.state == VALE_WAITING)
            memcpy(x.outcome.refused, s.reason, VALE_REASON);
        vale_layout_put(&b->present, &x);
    }
    value_free(answer);
}

static void look(struct vale_backend *b)
{
    struct value *answer = NULL;
    struct err e;
    vale_layout_done(&b->present);
    /* After a take-over the next process answers at once, so no object has to change its state. */
    if (b->fd >= 0 && poll(&(struct pollfd){b->fd, POLLRDHUP}, 1, 0) == 1)
        disconnect(b, &(struct err){0});
    if (b->fd < 0)
        connect_service(b);
    if (call(b, "switch.list", NULL, NULL, &answer, &e) < 0)
        return;
    const struct value *switches = value_get(answer, "switches");
    for (size_t i = 0; b->fd >= 0 && value_is(switches, VALUE_LIST) && i < switches->n; i++) {
        struct vale_item x = {.role = VALE_ROLE_SWITCH};
        if (vale_switch_from_value(switches->v[i], &x.sw, &e) < 0)
            continue;
        vale_layout_put(&b->present, &x);
        look_at_ports(b, x.sw.name);
    }
    value_free(answer);
}

static bool has(const struct vale_backend *b, const struct vale_item *x, bool thorough)
{
    const struct vale_item *is = vale_layout_find(&b->present, x);
    if (x->role == VALE_ROLE_SWITCH)
        return vale_item_equal(x, is);
    if (!is || !vale_port_equal(&x->port, &is->port))
        return false;
    return x->port.type != VALE_NETDEV || !thorough ||
           (is->outcome.state != VALE_DISABLED && vale_netdev_is_isolated(x->port.ifindex));
}

/* --- changing --- */

/* An older kard-vale ignores other_cpus, and does not count its workers. */
static int make_switch(struct vale_backend *b, const struct vale_switch_config *c, struct err *e)
{
    struct value *answer = NULL;
    int r = call(b, "switch.set", vale_switch_to_value(c), NULL, &answer, e);
    if (r == 0 && value_get_int(answer, "workers", 1) <= c->other_cpus_n)
        r = err_set(e, ERR_METHOD_UNKNOWN, what("vale%s runs only on CPU %d", c->name, c->cpu),
            why("the running kard-vale is too old to use several CPUs for one fast switch"),
            fix("run systemctl restart kard-vale, or set a single CPU"));
    value_free(answer);
    return r;
}

static int make(struct vale_backend *b, struct vale_item *x, struct err *e)
{
    if (x->role == VALE_ROLE_SWITCH)
        return make_switch(b, &x->sw, e);
    struct fds fds = {0};
    struct err slow = {0};
    int r = 0;
    if (x->port.type == VALE_NETDEV) /* guests must not reach the host while the service is away */
        r = b->fd < 0 ? vale_netdev_isolate(x->port.ifindex, e)
                      : vale_netdev_attach(x->port.ifindex, &fds, &slow, e);
    if (r == 0)
        r = call(b, "port.set", vale_port_to_value(&x->port), &fds, NULL, e);
    x->outcome.slow[0] = '\0';
    if (r == 0 && slow.code != ERR_OK)
        snprintf(x->outcome.slow, sizeof(x->outcome.slow), "%.70s: %.80s", slow.what, slow.why);
    fds_close(&fds);
    return r;
}

static bool wants_interface(const struct vale_layout *wanted, uint32_t ifindex)
{
    for (size_t i = 0; i < wanted->n; i++)
        if (!wanted->v[i].netmap && wanted->v[i].port.ifindex == ifindex)
            return true;
    return false;
}

static int remove_item(struct vale_backend *b, const struct vale_item *x,
    const struct vale_layout *wanted, struct err *e)
{
    if (x->role == VALE_ROLE_SWITCH)
        return call(b, "switch.delete", named(x->sw.name), NULL, NULL, e);
    int r = call(b, "port.delete", named(x->port.name), NULL, NULL, e);
    const struct vale_item *next = vale_layout_find(wanted, x);
    if (next && !next->netmap)
        r = 0; /* port.set replaces it */
    /* The host gets its interface back also while the service is away. */
    bool frees = x->port.type == VALE_NETDEV && !wants_interface(wanted, x->port.ifindex);
    int detached = frees ? vale_netdev_detach(x->port.ifindex, e) : 0;
    return detached < 0 ? detached : r;
}

const struct vale_backend_ops vale_embedded = {look, has, make, remove_item};

/* --- the MAC table --- */

/* `wait` becomes readable with fd, or when the time is over. */
static int macs_page(
    int fd, int wait, const struct value *request, struct value **ret, struct err *e)
{
    int r = vale_control_send(fd, request, NULL, e);
    if (r < 0)
        return r;
    yield_until_readable(wait);
    r = vale_control_receive(fd, ret, NULL, e);
    if (r == 0)
        return err_set(e, ERR_TIMEOUT, what("kard-vale did not return its MAC table"),
            why("the request took more than %d s", MACS_WAIT_S),
            fix("try again; if the problem persists, see journalctl -u kard-vale"));
    return r < 0 ? r : vale_control_refusal(*ret, e);
}

static int macs_read(
    int fd, int wait, const char *vale, size_t max, struct value *to, struct err *e)
{
    struct value *request = named(vale);
    size_t total = 0;
    int r = 0;
    value_set_text(request, "op", "macs");
    for (int64_t from = -1, next = 0; r == 0 && next > from;) {
        struct value *answer = NULL;
        from = next;
        value_set_int(request, "from", from);
        r = macs_page(fd, wait, request, &answer, e);
        const struct value *macs = value_get(answer, "macs");
        for (size_t i = 0; value_is(macs, VALUE_LIST) && i < macs->n; i++)
            if (total++ < max)
                value_add(to, value_clone(macs->v[i]));
        next = value_get_int(answer, "next", 0);
        value_free(answer);
    }
    value_free(request);
    return r < 0 ? r : (int)total;
}

int vale_embedded_macs(
    const char *dir, const char *vale, size_t max, struct value *to, struct err *e)
{
    int fd = -1, r = vale_control_connect(dir, &fd, e);
    if (r < 0)
        return r;
    int wait = epoll_create1(EPOLL_CLOEXEC), timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
    struct epoll_event in = {.events = EPOLLIN};
    if (timerfd_settime(timer, 0, &(struct itimerspec){.it_value.tv_sec = MACS_WAIT_S}, NULL) < 0 ||
        epoll_ctl(wait, EPOLL_CTL_ADD, timer, &in) < 0 ||
        epoll_ctl(wait, EPOLL_CTL_ADD, fd, &in) < 0)
        r = err_set(e, ERR_IO, what("cannot wait for kard-vale"),
            why("kard is out of file descriptors or memory"),
            fix("raise LimitNOFILE in kard.service, or free memory"));
    else
        r = macs_read(fd, wait, vale, max, to, e);
    fds_close(&(struct fds){.v = {fd, wait, timer}, .n = 3});
    return r;
}
