/* ports.c: the ports of this host, and their guests coming and going.
 *
 *                 rings are set up               breaks the protocol
 *     WAITING ───────────────────────► CONNECTED ───────────────────► DISABLED
 *             ◄───────────────────────           ◄───────────────────
 *                 leaves, or stops                a guest that behaves, after the bar
 *
 * The bar doubles with each fault, since a guest that reconnects would repeat it at once. A
 * barred port refuses connections: QEMU would wait for an answer on one that is merely not
 * accepted, with its monitor and all other devices stopped. */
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

static void adopt(struct service *s, struct service_port *p, struct port *port)
{
    p->port = port;
    port->counters = &s->counters[p->status.slot];
    port->number = p->number;
}

static int attach(struct service *s, struct service_port *p, struct fds *fds, struct err *e)
{
    struct port *port;
    int r = p->type->open(&p->sw->forwarder.config, &p->status.config, fds, &port, e);
    if (r == 0)
        adopt(s, p, port);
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
    p->check_at = p->barred_until = now + p->barred_for_ms;
    watch_close(s, &p->listener);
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

/* Takes the connection over. */
static void admit(struct service *s, struct service_port *p, int fd, const struct ucred *who)
{
    struct fds fds = {{fd}, 1};
    if (!p->port && p->barred_until <= clock_monotonic() && attach(s, p, &fds, NULL) == 0) {
        p->guest.fd = fd;
        p->status.pid = (uint32_t)who->pid;
        watch_start(s, &p->guest);
    }
    fds_close(&fds);
}

static void on_connection(struct service *s, void *ctx)
{
    struct service_port *p = ctx;
    struct ucred who = {0};
    int fd = watch_accept(s, &p->listener, p->status.config.uid, &who);
    if (fd >= 0 && p->port && has_hung_up(&p->guest))
        disconnect(s, p);
    if (fd >= 0)
        admit(s, p, fd, &who);
    else if (who.uid && !p->port && !p->status.reason[0])
        set_state(s, p, VALE_WAITING,
            why("uid %u tried to connect, and is not the port's user", who.uid));
}

/* Creates the port's socket or its guest's directory, unless it is intact. */
static int make_reachable(struct service *s, struct service_port *p, struct err *e)
{
    if (p->status.config.guest_server)
        return guest_server_prepare(s, &p->status.config, e);
    char *path = mem_printf(VALE_SOCKET_FORMAT, s->dir, p->status.config.name);
    int r = watch_listen(s, &p->listener, path, p->type->socket_type, e);
    free(path);
    return r;
}

static void connect_to_guest(struct service *s, struct service_port *p)
{
    struct ucred who;
    const char *reason = "";
    int fd = guest_server_connect(s, &p->status.config, &who, &reason);
    if (*reason || p->status.state == VALE_WAITING)
        set_state(s, p, VALE_WAITING, reason);
    if (fd >= 0)
        admit(s, p, fd, &who);
}

static void check(struct service *s, struct service_port *p)
{
    struct err e;
    bool was_unreachable = p->unreachable;
    if (p->port && p->status.config.guest_server)
        return;
    p->unreachable = make_reachable(s, p, &e) < 0;
    if (p->port)
        return;
    if (p->unreachable)
        set_state(s, p, VALE_DISABLED, why("kard-vale cannot create the port's socket: %s", e.why));
    else if (was_unreachable)
        set_state(s, p, VALE_WAITING, "");
    else if (p->status.config.guest_server)
        connect_to_guest(s, p);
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
        if (p->type->socket_type && p->check_at <= now) {
            p->check_at = now + SERVICE_CHECK_MS;
            check(s, p);
        }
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
    if (p->type->socket_type)
        return make_reachable(s, p, e);
    int r = attach(s, p, fds, e);
    if (r == 0)
        start(s, p);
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
    if (p->status.config.guest_server) {
        guest_server_release(s, &p->status.config);
    } else if (p->type->socket_type) {
        char *path = mem_printf(VALE_SOCKET_FORMAT, s->dir, p->status.config.name);
        unlink(path);
        free(path);
    }
    watch_close(s, &p->listener);
    if (p->port)
        detach(s, p);
    p->sw->ports[p->number] = NULL;
    s->slot_taken[p->status.slot] = false;
    s->unsaved = true;
    map_remove_str(&s->ports, p->status.config.name);
    free(p);
}

/* --- for the next process --------------------------------------------------------------------- */

enum { COUNTERS = 7 };

static _Atomic uint64_t *counter(struct vale_counters *c, size_t i)
{
    _Atomic uint64_t *all[COUNTERS] = {&c->rx_packets, &c->rx_bytes, &c->rx_dropped, &c->tx_packets,
        &c->tx_bytes, &c->tx_dropped, &c->busy_ns};
    return all[i];
}

struct value *ports_save(struct service *s, const struct service_port *p, struct saved_fds *fds)
{
    struct value *v = vale_status_to_value(&p->status);
    value_set_int(v, "number", p->number);
    value_set(v, "listener", watch_save(&p->listener, fds));
    if (p->port && !port_has_failed(p->port))
        p->type->save(p->port, value_set(v, "guest", value_map()), fds);
    struct value *counters = value_set(v, "counters", value_list());
    for (size_t i = 0; i < COUNTERS; i++)
        value_add(counters, value_int((int64_t)*counter(&s->counters[p->status.slot], i)));
    return v;
}

/* Returns why the guest is lost, or NULL. */
static const char *restore_guest(
    struct service *s, struct service_port *p, const struct value *from, struct saved_fds *fds)
{
    uint64_t at = (uint64_t)value_get_int(from, "socket", -1);
    int socket = at < fds->n ? fds->v[at] : -1;
    if (p->type->socket_type && !watch_is_socket(socket, p->type->socket_type))
        return "the connection is missing";
    struct port *port = p->type->restore(&p->status.config, from, fds);
    if (!port)
        return "the saved state is unusable";
    const char *fault = port->fault;
    if (fault) {
        p->type->close(port);
        return fault;
    }
    adopt(s, p, port);
    if (p->type->socket_type) {
        p->guest.fd = socket;
        watch_start(s, &p->guest);
    }
    if (!p->type->socket_type || p->type->is_ready(port)) {
        switches_start_port(p->sw, port);
        p->status.state = VALE_CONNECTED;
    } else {
        set_unready(s, p);
    }
    return NULL;
}

int ports_restore(struct service *s, struct service_switch *sw, const struct value *from,
    struct saved_fds *fds, struct service_port **ret, struct err *e)
{
    const struct value *guest = value_get(from, "guest"), *counters = value_get(from, "counters");
    struct vale_port_status was;
    int r = vale_status_from_value(from, &was, e);
    if (r < 0)
        return r;
    const char *name = was.config.name;
    bool fits = strcmp(was.config.vale, sw->forwarder.config.name) == 0 &&
                !map_get_str(&s->ports, name);
    struct service_port *p = fits ? port_new(s, sw, &was.config) : NULL;
    if (!p)
        return err_set(e, ERR_LIMIT, what("port %s does not fit its switch", name), NULL, NULL);
    for (size_t i = 0; value_is(counters, VALUE_LIST) && i < counters->n && i < COUNTERS; i++)
        if (value_is(counters->v[i], VALUE_INT))
            *counter(&s->counters[p->status.slot], i) = (uint64_t)counters->v[i]->i;
    if (p->type->socket_type && !was.config.guest_server)
        watch_restore(s, &p->listener, p->type->socket_type, value_get(from, "listener"), fds);
    const char *lost = guest ? restore_guest(s, p, guest, fds) : NULL;
    if (lost) {
        set_state(s, p, VALE_WAITING, why("the new kard-vale lost the guest: %s", lost));
    } else if (p->port) {
        p->status.pid = was.pid;
    } else if (was.state == VALE_DISABLED) {
        set_state(s, p, VALE_DISABLED, was.reason);
    }
    if (!p->port && !p->type->socket_type)
        ports_delete(s, p); /* kard attaches the interface again */
    else
        *ret = p;
    return lost ? err_set(e, ERR_SYNTAX, what("port %s was not taken over", name), lost, NULL) : 0;
}
