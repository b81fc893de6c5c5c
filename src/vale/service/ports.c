/* ports.c: the ports of this host, and their guests coming and going.
 *
 *                 rings are set up               breaks the protocol
 *     WAITING ───────────────────────► CONNECTED ───────────────────► DISABLED
 *             ◄───────────────────────           ◄───────────────────
 *                 leaves, or stops                a guest that behaves, after the bar
 *
 * The bar doubles with each fault, since a guest that reconnects would repeat it at once. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/log.h"
#include "base/mem.h"
#include "vale/control_unix.h"
#include "vale/service/service.h"

enum {
    ALLOWANCE_MAX = 8192, /* QEMU sends some thousand messages to start 16 pairs of queues */
    ALLOWANCE_PER_TICK = 50,
    MESSAGES_AT_ONCE = 64,
    BAR_MS_MIN = 1000,
    BAR_MS_MAX = 64000,
};

static const struct port_type *const types[VALE_PORT_TYPES] = {
    [VALE_NETDEV] = &netdev_port_type,
    [VALE_VHOST_USER] = &vhost_port_type,
    [VALE_MEMIF] = &memif_port_type,
};

static void set_state(
    struct service *s, struct service_port *p, enum vale_port_state state, const char *reason)
{
    if (p->status.state == state && strcmp(p->status.reason, reason) == 0)
        return;
    p->status.state = state;
    snprintf(p->status.reason, sizeof(p->status.reason), "%s", reason);
    log_line(*reason ? LOG_WARN : LOG_INFO, "port %s of vale %s is %s%s%s", p->status.config.name,
        p->status.config.vale, vale_port_state_text(state), *reason ? ": " : "", reason);
    s->changed = true;
}

static int attach(struct service *s, struct service_port *p, struct fds *fds, struct err *e)
{
    int r = p->type->open(&p->sw->forwarder.config, &p->status.config, fds, &p->port, e);
    if (r == 0) {
        p->port->counters = &s->counters[p->status.slot];
        p->port->number = p->number;
    }
    return r;
}

static void start(struct service *s, struct service_port *p)
{
    switches_start_port(p->sw, p->port);
    set_state(s, p, VALE_CONNECTED, "");
}

static void set_unready(struct service *s, struct service_port *p)
{
    if (p->type->drains && p->type->drains(p->port))
        switches_start_port(p->sw, p->port);
    if (p->status.state == VALE_CONNECTED)
        set_state(s, p, VALE_WAITING, "");
}

static void update_health(struct service *s, struct service_port *p)
{
    struct vale_port_status *st = &p->status;
    struct port_health h = p->port && p->type->health ? p->type->health(p->port)
                                                      : (struct port_health){0};
    const char *warning = h.stuck ? h.stuck : h.warning ? h.warning : "";
    if (st->dirty_logging != h.dirty_logging) {
        log_line(LOG_INFO, "port %s of vale %s %s logging dirty pages", st->config.name,
            st->config.vale, h.dirty_logging ? "starts" : "stops");
        st->dirty_logging = h.dirty_logging;
        s->changed = true;
    }
    if (strcmp(st->warning, warning) != 0) {
        if (h.stuck)
            log_line(LOG_WARN, "port %s of vale %s has a stuck queue: %s", st->config.name,
                st->config.vale, h.stuck);
        snprintf(st->warning, sizeof(st->warning), "%s", warning);
        st->stuck = h.stuck != NULL;
        s->changed = true;
    }
}

static void detach(struct service *s, struct service_port *p)
{
    switches_stop_port(p->sw, p->port, true);
    watch_stop(s, &p->guest);
    p->type->close(p->port);
    p->port = NULL;
    p->guest.fd = -1;
    p->status.pid = 0;
}

/* --- guests ----------------------------------------------------------------------------------- */

static void disconnect(struct service *s, struct service_port *p)
{
    const char *fault = p->port->fault;
    time_ms now = clock_monotonic();
    detach(s, p);
    set_state(s, p, fault ? VALE_DISABLED : VALE_WAITING, fault ? fault : "");
    if (!fault)
        return;
    if (!p->barred_for_ms || now - p->barred_until > BAR_MS_MAX)
        p->barred_for_ms = BAR_MS_MIN;
    else if (p->barred_for_ms < BAR_MS_MAX)
        p->barred_for_ms *= 2;
    p->barred_until = now + p->barred_for_ms;
    watch_stop(s, &p->listener);
}

static void on_message(struct service *s, void *ctx)
{
    struct service_port *p = ctx;
    int r = 1;
    switches_stop_port(p->sw, p->port, false);
    for (int i = 0; r > 0 && i < MESSAGES_AT_ONCE && p->allowance; i++, p->allowance--)
        r = p->type->serve(p->port);
    if (!p->allowance)
        port_fail(p->port, "the guest floods the port's socket with messages");
    if (r < 0 || port_has_failed(p->port))
        disconnect(s, p);
    else if (p->type->is_ready(p->port))
        start(s, p);
    else
        set_unready(s, p);
}

static bool has_hung_up(const struct watch *w)
{
    return poll(&(struct pollfd){w->fd, POLLRDHUP}, 1, 0) == 1;
}

static void on_connection(struct service *s, void *ctx)
{
    struct service_port *p = ctx;
    struct ucred who = {0};
    int fd = watch_accept(s, &p->listener, p->status.config.uid, &who);
    struct fds fds = {{fd}, 1};
    if (fd >= 0 && p->port && has_hung_up(&p->guest))
        disconnect(s, p);
    if (fd < 0 && who.uid && !p->port && !p->status.reason[0])
        set_state(s, p, VALE_WAITING,
            why("uid %u tried to connect, and is not the port's user", who.uid));
    if (fd >= 0 && !p->port && p->barred_until <= clock_monotonic() &&
        attach(s, p, &fds, NULL) == 0) {
        p->guest.fd = fd;
        p->status.pid = (uint32_t)who.pid;
        watch_start(s, &p->guest);
    }
    fds_close(&fds);
}

void ports_tick(struct service *s)
{
    struct service_port *p;
    time_ms now = clock_monotonic();
    for (size_t i = 0; map_each(&s->ports, &i, NULL, NULL, (void **)&p);) {
        if (p->allowance < ALLOWANCE_MAX)
            p->allowance += ALLOWANCE_PER_TICK;
        if (p->port && port_has_failed(p->port))
            disconnect(s, p);
        update_health(s, p);
        if (p->status.state == VALE_DISABLED && p->listener.fd >= 0 && p->barred_until <= now)
            watch_start(s, &p->listener);
    }
}

/* --- ports ------------------------------------------------------------------------------------ */

static struct service_port *port_new(
    struct service *s, struct service_switch *sw, const struct vale_port_config *c)
{
    uint8_t number = 1;
    uint32_t slot = 0;
    while (sw->ports[number])
        number++;
    if (number > VALE_PORTS_MAX || s->ports.n == VALE_HOST_PORTS_MAX)
        return NULL;
    while (s->slot_taken[slot])
        slot++;
    struct service_port *p = sw->ports[number] = MEM_NEW(struct service_port);
    *p = (struct service_port){{*c, .slot = slot}, sw, types[c->type], number,
        .listener = {-1, on_connection, p}, .guest = {-1, on_message, p},
        .allowance = ALLOWANCE_MAX};
    s->slot_taken[slot] = s->unsaved = true;
    memset(&s->counters[slot], 0, sizeof(*s->counters));
    map_set_str(&s->ports, c->name, p);
    return p;
}

static int port_open(struct service *s, struct service_port *p, struct fds *fds, struct err *e)
{
    int r;
    if (p->type->socket_type) {
        char *path = mem_printf(VALE_SOCKET_FORMAT, s->dir, p->status.config.name);
        r = watch_listen(s, &p->listener, path, p->type->socket_type, e);
        free(path);
    } else if ((r = attach(s, p, fds, e)) == 0) {
        start(s, p);
    }
    return r;
}

int ports_set(struct service *s, const struct value *config, struct fds *fds, struct err *e)
{
    struct vale_port_config c;
    int r = vale_port_from_value(config, &c, e);
    if (r < 0)
        return r;
    struct service_switch *sw = map_get_str(&s->switches, c.vale);
    struct service_port *p = map_get_str(&s->ports, c.name);
    if (!sw)
        return err_set(
            e, ERR_NOT_FOUND, what("kard-vale has no fast switch %s", c.vale), NULL, NULL);
    if (p && p->type->socket_type && vale_port_equal(&p->status.config, &c))
        return 0;
    if (p)
        ports_delete(s, p);
    if (!(p = port_new(s, sw, &c)))
        return err_set(e, ERR_LIMIT, what("port %s exceeds the port limit", c.name),
            why("the limit is %d ports per fast switch and %d per host", VALE_PORTS_MAX,
                VALE_HOST_PORTS_MAX),
            fix("delete a port, or use another fast switch"));
    if ((r = port_open(s, p, fds, e)) < 0)
        ports_delete(s, p);
    return r;
}

void ports_delete(struct service *s, struct service_port *p)
{
    if (p->listener.fd >= 0) {
        char *path = mem_printf(VALE_SOCKET_FORMAT, s->dir, p->status.config.name);
        unlink(path);
        free(path);
        close(p->listener.fd);
    }
    if (p->port)
        detach(s, p);
    p->sw->ports[p->number] = NULL;
    s->slot_taken[p->status.slot] = false;
    s->unsaved = true;
    map_remove_str(&s->ports, p->status.config.name);
    free(p);
}
