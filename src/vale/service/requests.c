/* requests.c: answers kard (vale/control_unix.h). */
#include <stdlib.h>
#include <unistd.h>

#include "base/addr.h"
#include "base/mem.h"
#include "base/version.h"
#include "vale/control_unix.h"
#include "vale/service/service.h"

enum { MACS_AT_ONCE = 512 };

struct request {
    struct service *s;
    struct client *client;
    struct value *asked, *answer;
    struct fds given, returned;
    struct service_switch *sw; /* that it names, if any */
    struct service_port *port;
    struct err e;
};

static void hello(struct request *r)
{
    value_set_text(r->answer, "version", kar_version);
    value_set_int(r->answer, "pid", getpid());
    r->returned = (struct fds){{r->s->counters_fd}, 1};
}

static void switch_set(struct request *r)
{
    if (switches_set(r->s, r->asked, &r->e) < 0)
        return;
    const struct service_switch *sw = map_get_str(
        &r->s->switches, value_get_text(r->asked, "name"));
    value_set_int(r->answer, "workers", sw->workers_n);
}

/* A deletion is saved before it is answered: kard repeats what it wants, not what it has deleted.
 */
static void switch_delete(struct request *r)
{
    if (r->sw)
        switches_delete(r->s, r->sw);
    state_save(r->s);
}

static void switch_list(struct request *r)
{
    r->client->wants_event = true;
    value_set(r->answer, "switches", switches_to_value(r->s));
}

static void port_set(struct request *r)
{
    ports_set(r->s, r->asked, &r->given, &r->e);
}

static void port_delete(struct request *r)
{
    if (r->port)
        ports_delete(r->s, r->port);
    state_save(r->s);
}

static void port_list(struct request *r)
{
    struct value *list = value_set(r->answer, "ports", value_list());
    for (size_t i = 0; i < ARRAY_LEN(r->sw->ports); i++)
        if (r->sw->ports[i])
            value_add(list, vale_status_to_value(&r->sw->ports[i]->status));
}

static void macs(struct request *r)
{
    struct fdb_row rows[MACS_AT_ONCE];
    struct value *list = value_set(r->answer, "macs", value_list());
    struct forwarder *f = &r->sw->forwarder;
    uint32_t cursor = (uint32_t)value_get_int(r->asked, "from", 0);
    size_t n = switches_list_macs(r->sw, &cursor, rows, MACS_AT_ONCE);
    for (size_t i = 0; i < n; i++) {
        struct value *row = value_add(list, value_map());
        struct mac mac;
        char text[MAC_TEXT];
        memcpy(mac.b, rows[i].mac, sizeof(mac.b));
        value_set_text(row, "mac", mac_format(&mac, text));
        value_set_text(row, "port", r->sw->ports[rows[i].port]->status.config.name);
        value_set_int(row, "age_s", rows[i].age * f->config.ageing_s / FDB_AGE_STEPS);
    }
    if (n == MACS_AT_ONCE)
        value_set_int(r->answer, "next", cursor);
}

static void hand_over(struct request *r)
{
    takeover_give(r->s, r->client, r->asked, &r->e);
}

static const struct op {
    const char *name;
    void (*run)(struct request *r);
    bool needs_switch;
} ops[] = {
    {"hello", hello},
    {"switch.set", switch_set},
    {"switch.delete", switch_delete},
    {"switch.list", switch_list},
    {"port.set", port_set},
    {"port.delete", port_delete},
    {"port.list", port_list, true},
    {"macs", macs, true},
    {"hand_over", hand_over},
};

static const char *text_of(const struct request *r, const char *key)
{
    const char *text = value_get_text(r->asked, key);
    return text ? text : "";
}

static void carry_out(struct request *r)
{
    const char *name = text_of(r, "name");
    const struct op *op = NULL;
    for (size_t i = 0; i < ARRAY_LEN(ops); i++)
        if (strcmp(ops[i].name, text_of(r, "op")) == 0)
            op = &ops[i];
    r->sw = map_get_str(&r->s->switches, name);
    r->port = map_get_str(&r->s->ports, name);
    if (!op)
        err_fill(&r->e, ERR_METHOD_UNKNOWN,
            what("kard-vale does not support the request %s", text_of(r, "op")),
            why("kard-vale has version %s", kar_version), fix("systemctl restart kard-vale"));
    else if (op->needs_switch && !r->sw)
        err_fill(&r->e, ERR_NOT_FOUND, what("kard-vale has no fast switch %s", name), NULL, NULL);
    else
        op->run(r);
    if (r->e.code == ERR_OK)
        return;
    struct value *error = value_set(r->answer, "error", value_map());
    value_set_text(error, "code", err_code_text(r->e.code));
    value_set_text(error, "what", r->e.what);
    value_set_text(error, "why", r->e.why);
    value_set_text(error, "fix", r->e.fix.text);
}

static void hang_up(struct client *c)
{
    close(c->watch.fd);
    *c = (struct client){.watch.fd = -1};
}

/* Takes the message over. A client that lets answers pile up loses its connection. */
static void tell(struct client *c, struct value *message, const struct fds *fds)
{
    if (vale_control_send(c->watch.fd, message, fds, NULL) < 0)
        hang_up(c);
    value_free(message);
}

static void on_request(struct service *s, void *ctx)
{
    struct request r = {s, ctx};
    int got = vale_control_receive(r.client->watch.fd, &r.asked, &r.given, &r.e);
    if (got < 0)
        hang_up(r.client);
    if (got <= 0)
        return;
    r.answer = value_map();
    carry_out(&r);
    fds_close(&r.given);
    value_free(r.asked);
    if (s->replaced)
        value_free(r.answer);
    else
        tell(r.client, r.answer, &r.returned);
}

static void on_client(struct service *s, void *ctx)
{
    struct ucred who;
    int fd = watch_accept(s, ctx, s->controller, &who);
    if (fd < 0)
        return;
    for (struct client *c = s->clients; c < s->clients + SERVICE_CLIENTS_MAX; c++)
        if (c->watch.fd < 0) {
            c->watch = (struct watch){fd, on_request, c};
            c->who = who;
            watch_start(s, &c->watch);
            return;
        }
    close(fd);
}

void requests_init(struct service *s)
{
    for (size_t i = 0; i < SERVICE_CLIENTS_MAX; i++)
        s->clients[i].watch.fd = -1;
    s->listener = (struct watch){-1, on_client, &s->listener};
}

int requests_listen(struct service *s, struct err *e)
{
    char *path = mem_printf(VALE_CONTROL_FORMAT, s->dir);
    int r = watch_listen(s, &s->listener, path, SOCK_SEQPACKET, e);
    free(path);
    return r;
}

void requests_announce(struct service *s)
{
    for (struct client *c = s->clients; s->changed && c < s->clients + SERVICE_CLIENTS_MAX; c++)
        if (c->wants_event) {
            struct value *event = value_map();
            value_set_text(event, "event", "changed");
            c->wants_event = false;
            tell(c, event, NULL);
        }
    s->changed = false;
}
