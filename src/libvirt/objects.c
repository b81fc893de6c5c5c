/* objects.c: see libvirt/objects.h. */
#include "libvirt/objects.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/client_request.h"
#include "libvirt/spec.h"

#define SOURCE_PREFIX "libvirt:"

enum {
    CHANGE_WAIT_MS = 5000,
    LEAVE_WAIT_MS = 3000, /* for the agent to notice that a QEMU has exited */
    LEAVE_POLL_MS = 100,
};

struct session {
    struct record *record;
    enum phase phase;
    struct client client;
    time_ms deadline;
    char *node;
    struct value *ports; /* the objects on this node */
};

/* --- the agent --- */

/* Takes `params` over. `ret` may be NULL. */
static int call(
    struct session *s, const char *method, struct value *params, struct value **ret, struct err *e)
{
    return client_request(&s->client, method, params, s->deadline - clock_monotonic(), ret, e);
}

static int find_node(struct session *s, struct err *e)
{
    struct value *info = NULL;
    int r = call(s, "agent.info", NULL, &info, e);
    const char *name = value_get_text(value_get(info, "node"), "name");
    if (r == 0 && !name)
        r = err_set(e, ERR_NO_CLUSTER, what("this host is not in a kar cluster"), NULL,
            fix("run karctl init or karctl join, or remove <kar:ports> from the domain"));
    s->node = name ? mem_strdup(name) : NULL;
    value_free(info);
    return r;
}

static int list_ports(struct session *s, struct err *e)
{
    struct value *params = value_map(), *result = NULL;
    value_set_text(params, "kind", "port");
    value_set_text(params, "node", s->node);
    int r = call(s, "object.list", params, &result, e);
    const struct value *objects = value_get(result, "objects");
    value_free(s->ports);
    s->ports = value_map();
    for (size_t i = 0; value_is(objects, VALUE_LIST) && i < objects->n; i++)
        if (value_get_text(objects->v[i], "name"))
            value_set(s->ports, value_get_text(objects->v[i], "name"), value_clone(objects->v[i]));
    value_free(result);
    return r;
}

/* Takes `docs` over. */
static int apply(struct session *s, struct value *docs, const char *message, struct err *e)
{
    struct value *params = value_map();
    if (docs->n == 0) {
        value_free(docs);
        value_free(params);
        return 0;
    }
    value_set(params, "docs", docs);
    value_set_text(params, "author", "libvirt");
    value_set_text(params, "message", message);
    value_set_bool(params, "yes", true);
    value_set_bool(params, "provisional", true);
    value_set_int(params, "timeout_ms", CHANGE_WAIT_MS);
    int r = call(s, "change.apply", params, NULL, e);
    return r < 0 ? r : list_ports(s, e);
}

/* --- one object --- */

/* The domain for which a hook created it; NULL: an operator did. */
static const char *creator_of(const struct value *o)
{
    const char *source = value_get_text(o, "source");
    size_t n = strlen(SOURCE_PREFIX);
    return source && strncmp(source, SOURCE_PREFIX, n) == 0 && domain_uuid_valid(source + n)
               ? source + n
               : NULL;
}

static bool is_ours(const struct session *s, const struct value *o)
{
    return creator_of(o) && strcmp(creator_of(o), s->record->uuid) == 0;
}

static bool is_local(const struct value *o)
{
    const struct value *nodes = value_get(o, "nodes");
    return value_is(nodes, VALUE_LIST) && nodes->n == 1;
}

/* A guest that is paused, or has no driver yet, holds the socket but is not `connected`. */
static bool is_used(const struct session *s, const struct value *o)
{
    const struct value *live = value_get(value_get(o, "live"), s->node);
    return value_get_bool(live, "connected", false) || value_get(live, "pid");
}

static struct value *doc_add(struct value *docs, const char *op, const char *name)
{
    struct value *doc = value_add(docs, value_map());
    value_set_text(doc, "op", op);
    value_set_text(doc, "kind", "port");
    value_set_text(doc, "name", name);
    return doc;
}

/* It fails with `stale` if the object was edited after it was listed. */
static struct value *doc_about(struct value *docs, const char *op, const struct value *o)
{
    struct value *doc = doc_add(docs, op, value_get_text(o, "id"));
    value_set_text(doc, "rev", value_get_text(o, "rev"));
    return doc;
}

/* --- ports that the domain needs --- */

static void add_create(const struct session *s, const char *name, struct value *docs)
{
    struct value *doc = doc_add(docs, "create", name);
    value_add(value_set(doc, "nodes", value_list()), value_text(s->node));
    value_set(doc, "spec", value_clone(value_get(s->record->ports, name)));
    value_set(doc, "source", value_printf(SOURCE_PREFIX "%s", s->record->uuid));
}

/* Whether the port expects another MAC address than the domain's interface has. */
static bool macs_differ(const struct value *o, const struct value *wanted)
{
    const char *its = value_get_text(value_get(o, "guest"), "mac");
    return its && spec_guest_mac(wanted) && strcmp(its, spec_guest_mac(wanted)) != 0;
}

/* An overlay gives an address to one port only, so the port of a guest that arrives from another
 * node has to be on both. Returns 1 if there is such a port. */
static int add_arrival(struct session *s, const char *name, struct value *docs, struct err *e)
{
    const struct value *wanted = value_get(s->record->ports, name), *o = NULL;
    struct value *params = value_map(), *result = NULL;
    value_set_text(params, "kind", "overlay");
    value_set_text(params, "name", value_get_text(wanted, "switch"));
    value_set_text(params, "node", s->node);
    if (!spec_guest_mac(wanted))
        value_free(params);
    if (!spec_guest_mac(wanted) || call(s, "object.show", params, NULL, &(struct err){0}) < 0)
        return 0;
    value_set_text(params = value_map(), "kind", "port");
    int r = call(s, "object.list", params, &result, e);
    const struct value *all = value_get(result, "objects");
    for (size_t i = 0; !o && value_is(all, VALUE_LIST) && i < all->n; i++) {
        const struct value *x = all->v[i];
        if (value_get_text(x, "name") && strcmp(value_get_text(x, "name"), name) == 0 &&
            value_get(value_get(x, "guest"), "mac") && !macs_differ(x, wanted) &&
            value_is(value_get(x, "nodes"), VALUE_LIST) &&
            value_equal(value_get(value_get(x, "spec"), "switch"), value_get(wanted, "switch")))
            o = x;
    }
    if (o)
        value_add(value_set(doc_about(docs, "set", o), "nodes", value_clone(value_get(o, "nodes"))),
            value_text(s->node));
    value_free(result);
    return r < 0 ? r : o != NULL;
}

/* QEMU would wait for ever for a socket that does not exist or does not accept it. */
static int adapt_port(const struct session *s, const struct value *o, const struct value *wanted,
    struct value *docs, struct err *e)
{
    const struct value *spec = value_get(o, "spec");
    const char *name = value_get_text(o, "name"), *user = value_get_text(wanted, "user");
    if (!spec_is(spec, spec_type(wanted)) || spec_guest_listens(spec) != spec_guest_listens(wanted))
        return err_set(e, ERR_FIELD_CONFLICT, what("port %s does not suit the domain", name),
            why("its type or its guest_server on %s differs from the domain's XML", s->node),
            fix("delete the port, or copy the XML from: karctl port show %s/%s", s->node, name));
    if (s->phase != PHASE_LATER && macs_differ(o, wanted))
        return err_set(e, ERR_FIELD_CONFLICT, what("port %s does not suit the domain", name),
            why("the port's guest has the MAC address %s, and the domain's interface has %s",
                value_get_text(value_get(o, "guest"), "mac"), spec_guest_mac(wanted)),
            fix("karctl port set %s --guest-mac %s", name, spec_guest_mac(wanted)));
    if (s->phase == PHASE_PREPARE || !spec_checks_user(spec) || spec_uid(wanted) <= 0 ||
        spec_uid(wanted) == spec_uid(spec))
        return 0;
    if (value_get(spec, "user") && !creator_of(o))
        return err_set(e, ERR_FIELD_CONFLICT,
            what("port %s does not accept the domain's QEMU", name),
            why("the port's user is %s, and QEMU runs as %s", value_get_text(spec, "user"), user),
            fix("karctl port set %s --user %s", name, user));
    value_set_text(value_set(doc_about(docs, "set", o), "spec", value_map()), "user", user);
    return 0;
}

static int want_port(struct session *s, const char *name, struct value *docs, struct err *e)
{
    const struct value *o = value_get(s->ports, name), *wanted = value_get(s->record->ports, name);
    if (o && s->phase == PHASE_PREPARE && is_used(s, o)) {
        const char *owner = value_get_text(value_get(o, "spec"), "owner");
        return err_set(e, ERR_IN_USE, what("port %s is in use on %s", name, s->node),
            why("%s is connected to it", owner ? owner : "another guest"),
            fix("stop that guest, or give this domain a port with another name"));
    }
    bool is_left_over = creator_of(o) && is_local(o) && !is_used(s, o) &&
                        !value_get(s->record->applied, name) &&
                        !(is_ours(s, o) && spec_asks_for(wanted, value_get(o, "spec")) &&
                            !macs_differ(o, wanted));
    if (o && !is_left_over)
        return adapt_port(s, o, wanted, docs, e);
    int r = o ? 0 : add_arrival(s, name, docs, e);
    if (o)
        doc_about(docs, "delete", o);
    if (r == 0)
        add_create(s, name, docs);
    return r < 0 ? r : 0;
}

/* A port that the agent has blocked must not get a stand-in: its switch may be another network. */
static int check_state(struct session *s, const char *name, struct err *e)
{
    const struct value *o = value_get(s->ports, name);
    const struct value *status = value_get(value_get(o, "status"), s->node);
    const char *state = value_get_text(status, "state");
    value_set_bool(s->record->applied, name, true);
    if (state && (strcmp(state, "blocked") == 0 || strcmp(state, "conflicted") == 0 ||
                     strcmp(state, "failed") == 0)) {
        int r = client_error(value_get(status, "reason"), e);
        err_prefix(e, "port %s is %s", name, state);
        return r;
    }
    if (s->phase != PHASE_LATER && macs_differ(o, value_get(s->record->ports, name)))
        return err_set(e, ERR_ADDRESS_TAKEN, what("port %s does not suit the domain", name),
            why("another port of its overlay has the MAC address of the domain's interface"),
            fix("give the interface another MAC address"));
    if (state && strcmp(state, "active") == 0 && !spec_is(value_get(o, "spec"), "tap")) {
        const char *vale = value_get_text(value_get(o, "spec"), "vale");
        value_set(s->record->stand_ins, name, NULL); /* the agent looks after it now */
        value_set(s->record->switches, vale ? vale : "", NULL);
    }
    return 0;
}

static int create_ports(struct session *s, struct err *e)
{
    const struct value *wanted = s->record->ports;
    struct value *docs = value_list();
    int r = 0;
    for (size_t i = 0; r == 0 && i < wanted->n; i++)
        r = want_port(s, wanted->keys[i], docs, e);
    if (r < 0) {
        value_free(docs);
        return r;
    }
    r = apply(s, docs, "a domain starts on this node", e);
    for (size_t i = 0; r == 0 && i < wanted->n; i++)
        r = check_state(s, wanted->keys[i], e);
    return r;
}

/* --- ports that no domain needs --- */

/* The domain's own, and the local ones of domains that ended without the hook, as in a crash of the
 * host. */
static bool is_obsolete(const struct session *s, const struct value *o, bool others)
{
    if (!creator_of(o) || value_get(s->record->ports, value_get_text(o, "name")) || is_used(s, o))
        return false;
    if (!others)
        return is_ours(s, o);
    return !is_ours(s, o) && is_local(o) && !record_exists(s->record->root, creator_of(o));
}

/* A port on `all` nodes or on a label selector has no share that could be taken out. */
static void add_removal(const struct session *s, const struct value *o, struct value *docs)
{
    const struct value *nodes = value_get(o, "nodes");
    if (is_local(o)) {
        doc_about(docs, "delete", o);
    } else if (value_is(nodes, VALUE_LIST)) {
        struct value *rest = value_set(doc_about(docs, "set", o), "nodes", value_list());
        for (size_t i = 0; i < nodes->n; i++)
            if (value_is(nodes->v[i], VALUE_TEXT) && strcmp(nodes->v[i]->s, s->node) != 0)
                value_add(rest, value_clone(nodes->v[i]));
    }
}

static int remove_ports(struct session *s, bool others, struct err *e)
{
    struct value *docs = value_list();
    for (size_t i = 0; i < s->ports->n; i++)
        if (is_obsolete(s, s->ports->v[i], others))
            add_removal(s, s->ports->v[i], docs);
    return apply(s, docs,
        others ? "a domain no longer runs on this node" : "a domain has stopped on this node", e);
}

/* --- all of it --- */

/* Whether a port that should have no guest seems to have one. */
static bool expects_departure(const struct session *s)
{
    for (size_t i = 0; i < s->ports->n; i++)
        if (is_used(s, s->ports->v[i]) &&
            (value_get(s->record->ports, s->ports->keys[i]) ? s->phase == PHASE_PREPARE
                                                            : is_ours(s, s->ports->v[i])))
            return true;
    return false;
}

static int sync_connected(struct session *s, struct err *e)
{
    time_ms until = clock_monotonic() + LEAVE_WAIT_MS;
    int r = find_node(s, e);
    while (
        r == 0 && (r = list_ports(s, e)) == 0 && expects_departure(s) && clock_monotonic() < until)
        poll(NULL, 0, LEAVE_POLL_MS);
    if (r == 0)
        r = create_ports(s, e);
    if (r == 0 && s->phase == PHASE_LATER && (r = remove_ports(s, false, e)) == 0)
        remove_ports(s, true, &(struct err){0}); /* the next domain that stops tries again */
    return r;
}

int objects_sync(struct record *r, enum phase phase, struct err *e)
{
    struct session s = {r, phase, .deadline = clock_monotonic() + OBJECTS_WAIT_MS};
    char path[512];
    int result = client_path(NULL, NULL, r->root, path, sizeof(path), e);
    if (result < 0)
        return result;
    alarm(OBJECTS_WAIT_MS / 1000); /* connect() blocks once a hung agent's backlog is full */
    result = client_open(&s.client, path, e);
    alarm(0);
    if (result == 0)
        result = sync_connected(&s, e);
    client_close(&s.client);
    value_free(s.ports);
    free(s.node);
    return result;
}

bool objects_error_is_refusal(const struct err *e)
{
    return e->code == ERR_NO_CLUSTER || (err_exit_code(e->code) == EXIT_REJECTED &&
                                            e->code != ERR_CLOCK && e->code != ERR_NODE_OFFLINE);
}
