/* state.c: the switches and the ports with sockets, kept in DIR/state.json, so that guests come
 * back after a restart also while kard is away. */
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"
#include "base/log.h"
#include "base/mem.h"
#include "vale/service/service.h"

#define STATE_FORMAT "%s/state.json"

enum { STATE_BYTES_MAX = 4 << 20 }; /* ten times what a full host has */

static void restore(struct service *s, const struct value *state)
{
    const struct value *switches = value_get(state, "switches"), *ports = value_get(state, "ports");
    struct err e;
    for (size_t i = 0; value_is(switches, VALUE_LIST) && i < switches->n; i++)
        if (switches_set(s, switches->v[i], &e) < 0)
            log_err(LOG_WARN, "a switch is not restored", &e);
    for (size_t i = 0; value_is(ports, VALUE_LIST) && i < ports->n; i++)
        if (ports_set(s, ports->v[i], &(struct fds){0}, &e) < 0)
            log_err(LOG_WARN, "a port is not restored", &e);
}

void state_load(struct service *s)
{
    char *path = mem_printf(STATE_FORMAT, s->dir);
    struct buf text = BUF_INIT;
    struct value *state = NULL;
    struct err e;
    int r = file_read(path, STATE_BYTES_MAX, &text, &e);
    if (r == 0)
        r = value_from_json(buf_cstr(&text), text.n, &state, &e);
    if (r < 0 && r != -ERR_NOT_FOUND)
        log_err(LOG_WARN, "the saved state is ignored", &e);
    restore(s, state);
    value_free(state);
    buf_done(&text);
    free(path);
}

void state_save(struct service *s)
{
    if (!s->unsaved)
        return;
    char *path = mem_printf(STATE_FORMAT, s->dir);
    struct value *state = value_map(), *ports = value_list();
    struct service_port *p;
    struct buf text = BUF_INIT;
    struct err e;
    for (size_t i = 0; map_each(&s->ports, &i, NULL, NULL, (void **)&p);)
        if (p->type->socket_type)
            value_add(ports, vale_port_to_value(&p->status.config));
    value_set(state, "switches", switches_to_value(s));
    value_set(state, "ports", ports);
    value_to_json(state, 0, &text);
    if (file_write_atomic(path, text.p, text.n, 0600, &e) < 0) {
        log_err(LOG_WARN, "after a restart guests will have to wait for kard", &e);
        unlink(path); /* it may have ports that are deleted */
    }
    s->unsaved = false;
    value_free(state);
    buf_done(&text);
    free(path);
}
