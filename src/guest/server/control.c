/* control.c: the connection from kard (guest/config.h). The table outlives it. */
#include <errno.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/version.h"
#include "guest/core/lease_events.h"
#include "guest/server/server.h"
#include "service/control_unix.h"

static void add_needs(const struct table *t, struct value *answer)
{
    struct value *list = value_set(answer, "needs", value_list());
    struct value *held = value_set(answer, "held", value_list());
    const struct segment *x;
    for (size_t i = 0;
         list->n < GUEST_NEEDS_MAX && map_each(&t->segments, &i, NULL, NULL, (void **)&x);)
        if (x->is.link != 0 && guest_segment_sockets(&x->is) & ~listener_sockets(x->listener)) {
            value_add(list, value_text(ID_TEXT(&x->is.id)));
            value_add(held, value_int(listener_sockets(x->listener)));
        }
}

static void add_dead_upstreams(const struct table *t, struct value *list)
{
    const struct segment *x;
    for (size_t i = 0;
         list->n < GUEST_DEAD_MAX && map_each(&t->segments, &i, NULL, NULL, (void **)&x);)
        if (upstreams_are_dead(&x->upstreams))
            value_add(list, value_text(ID_TEXT(&x->is.router)));
}

/* A reported tenant moves to the end of the map, so that all get their turn. */
static void add_counters(struct table *t, struct value *map)
{
    struct tenant *due[GUEST_COUNTERS_MAX], *x;
    size_t n = 0;
    for (size_t i = 0;
         n < GUEST_COUNTERS_MAX && map_each(&t->tenants, &i, NULL, NULL, (void **)&x);)
        if (x->counted)
            due[n++] = x;
    for (size_t i = 0; i < n; i++) {
        x = due[i];
        struct value *list = value_append(map, ID_TEXT(&x->id), value_list());
        for (size_t k = 0; k < GUEST_COUNTER_COUNT; k++)
            value_add(list, value_int((int64_t)x->counters[k]));
        x->counted = false;
        map_remove(&t->tenants, &x->id, sizeof(x->id));
        map_set(&t->tenants, &x->id, sizeof(x->id), x);
    }
}

static void answer_poll(struct server *s)
{
    struct value *answer = value_map();
    value_set_int(answer, "protocol", GUEST_PROTOCOL);
    value_set_int(answer, "revision", GUEST_REVISION);
    value_set_text(answer, "version", kar_version);
    add_needs(&s->table, answer);
    add_dead_upstreams(&s->table, value_set(answer, "dead_upstreams", value_list()));
    add_counters(&s->table, value_set(answer, "counters", value_map()));
    if (control_send(s->control.fd, answer, NULL) < 0)
        watch_close(s, &s->control);
    value_free(answer);
}

void control_report(struct server *s)
{
    enum { FULL_MS = 20 };
    if (s->table.events.n == 0 || s->control.fd < 0 || !s->takes_events || !s->is_committed)
        return;
    struct value *message = lease_events_message(&s->table);
    int r = control_send(s->control.fd, message, NULL);
    if (r == 0)
        lease_events_sent(&s->table, message);
    else if (r != -EAGAIN)
        watch_close(s, &s->control);
    if (s->table.events.n > 0)
        server_wake_at(s, s->now + (r == 0 ? 0 : FULL_MS));
    value_free(message);
}

static void take_sockets(struct server *s, const struct value *message, struct fds *fds)
{
    object_id id;
    struct segment *x = guest_id_from_text(value_get_text(message, "id"), &id)
                            ? table_segment(&s->table, &id)
                            : NULL;
    if (x && x->is.link == value_get_int(message, "link", -1))
        listener_add(
            s, x, (unsigned)value_get_int(message, "which", guest_segment_sockets(&x->is)), fds);
}

static void carry_out(
    struct server *s, const char *op, const struct value *message, struct fds *fds)
{
    struct tenant *x;
    if (strcmp(op, "begin") == 0) {
        s->compatible = value_get_int(message, "protocol", 0) == GUEST_PROTOCOL;
        s->takes_events = value_get_int(message, "revision", 0) >= GUEST_REVISION_LEASES;
        for (size_t i = 0; map_each(&s->table.tenants, &i, NULL, NULL, (void **)&x);)
            x->counted = true;
    }
    if (strcmp(op, "poll") == 0)
        answer_poll(s);
    else if (s->compatible && strcmp(op, "sockets") == 0)
        take_sockets(s, message, fds);
    else if (s->compatible)
        table_apply(&s->table, message);
    s->is_committed |= strcmp(op, "commit") == 0;
    if (strcmp(op, "ports") == 0)
        waiting_answer(s);
    if (strcmp(op, "poll") != 0)
        server_wake_at(s, s->now); /* an advertisement may be due */
}

static void on_message(struct server *s, struct watch *w)
{
    struct value *message = NULL;
    struct fds fds = {0};
    if (control_receive(w->fd, &message, &fds) < 0)
        watch_close(s, w);
    if (value_get_text(message, "op"))
        carry_out(s, value_get_text(message, "op"), message, &fds);
    value_free(message);
    fds_close(&fds);
}

/* There is one kard, so a new connection replaces the old one. */
void control_on_connection(struct server *s, struct watch *w)
{
    struct ucred who;
    int fd = control_accept(w->fd, &s->spare);
    if (fd < 0)
        return;
    if (!control_peer(fd, s->controller, &who)) {
        close(fd);
        return;
    }
    watch_close(s, &s->control);
    s->control = (struct watch){fd, on_message};
    s->compatible = s->is_committed = false;
    watch_start(s, &s->control, EPOLLIN);
}
