/* handover.c: the running state of kard-vale, saved for the next process and restored there.
 *
 * The state is a series of msgpack maps, each after its length in four bytes:
 *
 *     {format, switches: how many follow, control: the listening socket}
 *     {config, ports: [ports_save], macs: [the port's number << 48 | the address]}…
 *
 * Readers ignore members that they do not know. HANDOVER_FORMAT rises only when an older reader
 * would misread the state, and a reader accepts all formats up to its own. */
#include "vale/service/service.h"

enum { MACS_AT_ONCE = 1024, MACS_MAX = 64 * MACS_AT_ONCE }; /* others are learned again */

/* --- saving ----------------------------------------------------------------------------------- */

/* Takes the document over. */
static void add_document(struct buf *to, struct value *document)
{
    uint32_t bytes = 0;
    size_t at = to->n;
    buf_add(to, &bytes, sizeof(bytes));
    value_to_msgpack(document, to);
    bytes = (uint32_t)(to->n - at - sizeof(bytes));
    memcpy(to->p + at, &bytes, sizeof(bytes));
    value_free(document);
}

static struct value *save_macs(struct service_switch *sw)
{
    struct value *list = value_list();
    struct fdb_row rows[MACS_AT_ONCE];
    uint32_t cursor = 0;
    for (size_t n = MACS_AT_ONCE; n == MACS_AT_ONCE && list->n < MACS_MAX;) {
        n = switches_list_macs(sw, &cursor, rows, MACS_AT_ONCE);
        for (size_t i = 0; i < n; i++) {
            int64_t entry = (int64_t)rows[i].port << 48;
            memcpy(&entry, rows[i].mac, sizeof(rows[i].mac));
            value_add(list, value_int(entry));
        }
    }
    return list;
}

void handover_save_header(struct service *s, struct parcel *to)
{
    struct value *header = value_map();
    value_set_int(header, "format", HANDOVER_FORMAT);
    value_set_int(header, "switches", (int64_t)s->switches.n);
    value_set(header, "control", watch_save(&s->listener, &to->fds));
    add_document(&to->bytes, header);
}

void handover_save_switch(struct service *s, struct service_switch *sw, struct parcel *to)
{
    struct value *v = value_map(), *ports = value_set(v, "ports", value_list());
    switches_pause(sw);
    value_set(v, "config", vale_switch_to_value(&sw->forwarder.config));
    for (size_t i = 0; i < ARRAY_LEN(sw->ports); i++)
        if (sw->ports[i])
            value_add(ports, ports_save(s, sw->ports[i], &to->fds));
    value_set(v, "macs", save_macs(sw));
    add_document(&to->bytes, v);
}

void handover_cancel(struct service *s)
{
    struct service_switch *sw;
    for (size_t i = 0; map_each(&s->switches, &i, NULL, NULL, (void **)&sw);)
        if (sw->paused)
            switches_resume(sw);
}

/* --- restoring -------------------------------------------------------------------------------- */

static int damaged(struct err *e)
{
    return err_set(e, ERR_SYNTAX, what("the saved state is damaged or incomplete"), NULL, NULL);
}

static int next_document(const struct buf *from, size_t *at, struct value_view *ret, struct err *e)
{
    uint32_t bytes;
    if (from->n - *at < sizeof(bytes))
        return damaged(e);
    memcpy(&bytes, from->p + *at, sizeof(bytes));
    *at += sizeof(bytes);
    if (bytes > from->n - *at || value_view_msgpack(from->p + *at, bytes, ret, NULL) < 0)
        return damaged(e);
    *at += bytes;
    return 0;
}

/* `numbers` has the ports' new numbers by their old ones; 0: the guest is gone. */
static void restore_macs(
    struct service_switch *sw, const struct value *list, const uint8_t *numbers)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < MACS_MAX; i++) {
        uint64_t entry = value_is(list->v[i], VALUE_INT) ? (uint64_t)list->v[i]->i : 0;
        uint64_t mac = entry & FDB_MAC_MASK;
        uint8_t number = numbers[(uint8_t)(entry >> 48)];
        if (number && mac && !(mac & 1))
            fdb_learn(&sw->forwarder.fdb, mac, number);
    }
}

static int restore_switch(
    struct service *s, const struct value *from, struct saved_fds *fds, struct err *e)
{
    const struct value *config = value_get(from, "config"), *ports = value_get(from, "ports");
    uint8_t numbers[UINT8_MAX + 1] = {0};
    int r = switches_set(s, config, e);
    if (r < 0)
        return r;
    struct service_switch *sw = map_get_str(&s->switches, value_get_text(config, "name"));
    switches_pause(sw);
    for (size_t i = 0; value_is(ports, VALUE_LIST) && i < ports->n; i++) {
        struct service_port *p = NULL;
        if (ports_restore(s, sw, ports->v[i], fds, &p, e) < 0)
            r = -ERR_SYNTAX;
        else if (p && p->port)
            numbers[(uint8_t)value_get_int(ports->v[i], "number", 0)] = p->number;
    }
    restore_macs(sw, value_get(from, "macs"), numbers);
    switches_resume(sw);
    return r;
}

int handover_restore(struct service *s, struct parcel *from,
    void (*refill)(struct service *s, struct parcel *p), struct err *e)
{
    struct value_view document;
    size_t at = 0;
    int r = next_document(&from->bytes, &at, &document, e);
    if (r < 0)
        return r;
    int64_t format = value_get_int(document.root, "format", 0);
    int64_t switches = value_get_int(document.root, "switches", -1);
    if (format > HANDOVER_FORMAT)
        r = err_set(e, ERR_FIELD_RANGE, what("the saved state is of a newer version"),
            why("its format is %lld, and this version reads up to %d", (long long)format,
                HANDOVER_FORMAT),
            NULL);
    else if (format < 1 || switches < 0 || switches > VALE_SWITCHES_MAX)
        r = damaged(e);
    else
        watch_restore(
            s, &s->listener, SOCK_SEQPACKET, value_get(document.root, "control"), &from->fds);
    value_view_done(&document);
    if (r < 0)
        return r;
    for (; switches > 0; switches--) {
        if (refill && at == from->bytes.n) {
            refill(s, from);
            at = 0;
        }
        if (next_document(&from->bytes, &at, &document, e) < 0)
            return -ERR_SYNTAX;
        if (restore_switch(s, document.root, &from->fds, e) < 0)
            r = -ERR_SYNTAX;
        value_view_done(&document);
    }
    return r;
}
