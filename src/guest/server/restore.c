/* restore.c: starts from the table that kard has saved, before any packet of a guest is read. */
#include <net/if.h>

#include "base/log.h"
#include "guest/saved_linux.h"
#include "guest/server/server.h"

static void apply(void *table, const struct value *message)
{
    table_apply(table, message);
}

/* A segment that lacks a socket gets it from kard. */
static void open_sockets(struct server *s, struct segment *x)
{
    char name[IF_NAMESIZE];
    struct fds fds;
    struct err e = {0};
    if (!if_indextoname(x->is.link, name))
        return;
    listener_add(s, x, guest_sockets_open(&x->is, 0, name, &fds, &e), &fds);
    if (e.code)
        log_line(LOG_WARN, "%s until kard runs: %s", e.what, e.why);
    fds_close(&fds);
}

void server_restore(struct server *s, const char *socket_path)
{
    void *segment;
    guest_saved_read(socket_path, s->controller, apply, &s->table);
    for (size_t i = 0; map_each(&s->table.segments, &i, NULL, NULL, &segment);)
        open_sockets(s, segment);
    server_wake_at(s, s->now);
}
