/* guest_service_saved.c: saves the table, also while kard-guest is down. Changes are appended until
 * the file has doubled, so that one costs the same for any number of ports. */
#include "agent/tenant/guest_service_inner.h"

enum { ROOM_MIN = 64 * 1024 };

/* Takes ownership of the message. */
static void add_line(struct buf *lines, const char *op, struct value *message)
{
    value_set_text(message, "op", op);
    value_to_json(message, 0, lines);
    buf_add_byte(lines, '\n');
    value_free(message);
}

void saved_note_segment(struct guest_service *g, const object_id *id)
{
    if (g->saved.state == SAVED_WRITTEN)
        add_line(&g->saved.changes, "segment", guest_table_segment_value(g, id));
}

void saved_note_port(struct guest_service *g, const object_id *id)
{
    if (g->saved.state != SAVED_WRITTEN)
        return;
    struct value *message = value_map();
    value_add(value_set(message, "ports", value_list()), guest_table_port_value(g, id));
    add_line(&g->saved.changes, "ports", message);
}

static void note_all(struct guest_service *g)
{
    const void *id;
    g->saved.state = SAVED_WRITTEN;
    buf_clear(&g->saved.changes);
    for (size_t i = 0; map_each(&g->segments, &i, &id, NULL, NULL);)
        saved_note_segment(g, id);
    for (size_t i = 0; map_each(&g->ports, &i, &id, NULL, NULL);)
        saved_note_port(g, id);
}

static void write_changes(struct agent *a)
{
    const struct guest_service_wire *w = a->opt.guest_service;
    struct saved_table *s = &a->guest_service->saved;
    bool appends = s->state == SAVED_WRITTEN && s->changes.n <= s->room;
    if (!appends)
        note_all(a->guest_service);
    s->room = appends ? s->room - s->changes.n : s->changes.n + ROOM_MIN;
    if (s->changes.n > 0 && w->save(w->ctx, &s->changes, appends, &s->error) < 0)
        s->state = SAVED_ABSENT;
}

/* Outside a cluster nothing would keep the file current. */
void saved_flush(struct agent *a)
{
    const struct guest_service_wire *w = a->opt.guest_service;
    struct guest_service *g = a->guest_service;
    if (!a->founded || a->removed || (g->scanned && g->segments.n == 0)) {
        if (g->saved.state != SAVED_ABSENT)
            w->save(w->ctx, NULL, false, NULL);
        g->saved.state = SAVED_ABSENT;
    } else if (g->scanned && !g->saved.error.code) {
        write_changes(a);
    }
    buf_done(&g->saved.changes);
}

void saved_retry(struct agent *a)
{
    a->guest_service->saved.error.code = ERR_OK;
    saved_flush(a);
}
