/* port.c: see cni/port.h. */
#include "cni/port.h"

#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "intent/ifname.h"

enum {
    CHANGE_WAIT_MS = 30000,
    CALL_WAIT_MS = 45000,
};

static int call(struct agent_session *s, const char *method, struct value *params,
    struct value **ret, struct err *e)
{
    return client_request(&s->client, method, params, CALL_WAIT_MS, ret, e);
}

int session_open(const struct attachment *a, struct agent_session *ret, struct err *e)
{
    struct value *info = NULL;
    *ret = (struct agent_session){.client.fd = -1, .protocol = a->protocol};
    int result = client_path(
        a->socket, getenv("KARD_SOCKET"), getenv("KARD_ROOT"), ret->path, sizeof(ret->path), e);
    alarm(CALL_WAIT_MS / 1000); /* connect() blocks once a hung agent's backlog is full */
    if (result == 0)
        result = client_open(&ret->client, ret->path, e);
    alarm(0);
    if (result == 0)
        result = call(ret, "agent.info", NULL, &info, e);
    const char *node = value_get_text(value_get(info, "node"), "name");
    if (result == 0 && !node)
        result = err_set(e, ERR_NO_CLUSTER, "this host is not in a kar cluster", NULL,
            fix("run karctl init or karctl join"));
    ret->node = node ? mem_strdup(node) : NULL;
    value_free(info);
    return result;
}

void session_close(struct agent_session *s)
{
    client_close(&s->client);
    free(s->node);
    s->node = NULL;
}

/* --- reading --- */

static int show(
    struct agent_session *s, const char *kind, const char *name, struct value **ret, struct err *e)
{
    struct value *params = value_map();
    value_set_text(params, "kind", kind);
    value_set_text(params, "name", name);
    value_set_text(params, "node", s->node);
    return client_request_without_live(&s->client, "object.show", params, CALL_WAIT_MS, ret, e);
}

int overlay_get(struct agent_session *s, const char *name, struct value **ret, struct err *e)
{
    return show(s, "overlay", name, ret, e);
}

int router_networks_get(
    struct agent_session *s, const char *router, struct router_networks *ret, struct err *e)
{
    struct value *shown = NULL, *listed = NULL;
    int r = show(s, "router", router, &shown, e);
    if (r == 0) {
        struct value *params = value_map();
        value_set_text(params, "kind", "overlay");
        value_set_text(params, "node", s->node);
        value_set_text(value_set(params, "where", value_map()), "router", router);
        r = client_request_without_live(
            &s->client, "object.list", params, CALL_WAIT_MS, &listed, e);
    }
    if (r == 0)
        *ret = router_networks_read(shown, value_get(listed, "objects"));
    value_free(listed);
    value_free(shown);
    return r;
}

int port_get(struct agent_session *s, const struct attachment *a, struct value **ret, struct err *e)
{
    struct value *port = NULL;
    int r = show(s, "port", a->port, &port, e);
    const char *source = value_get_text(port, "source");
    if (r == 0 && source && strcmp(source, a->source) == 0) {
        *ret = port;
        return 0;
    }
    value_free(port);
    return r < 0 ? r
                 : err_set(e, ERR_EXISTS, what("port %s is not the container's", a->port),
                       "the plug-in did not create it for this container",
                       fix("rename or delete the port"));
}

int port_works(const struct agent_session *s, const struct value *port, struct err *e)
{
    const struct value *status = value_get(value_get(port, "status"), s->node);
    const char *state = value_get_text(status, "state");
    if (state && (strcmp(state, "active") == 0 || strcmp(state, "degraded") == 0))
        return 0;
    if (value_get(status, "reason"))
        client_error(value_get(status, "reason"), e);
    else
        err_set(e, ERR_BUSY, "kard has not finished", NULL, NULL);
    err_prefix(e, "port %s is %s", value_get_text(port, "name"), state ? state : "not ready");
    return -(int)e->code;
}

char *port_peer(const struct value *port, char ret[IFNAME_BYTES])
{
    char name[OBJECT_NAME_MAX + 1];
    const char *given = value_get_text(port, "name");
    snprintf(name, sizeof(name), "%s", given ? given : "");
    return ifname_of_peer(
        &(struct object){.kind = KIND_PORT, .name = name, .spec = value_get(port, "spec")}, ret);
}

bool port_is_vacant(const struct value *port)
{
    return if_nametoindex(port_peer(port, (char[IFNAME_BYTES]){0})) != 0;
}

bool port_exists(const struct value *port)
{
    const char *name = value_get_text(port, value_get(port, "interface") ? "interface" : "name");
    return name && if_nametoindex(name) != 0;
}

/* --- changing --- */

/* Takes `docs` over. */
static int apply(struct agent_session *s, struct value *docs, const char *message, struct err *e)
{
    struct value *params = value_map();
    value_set(params, "docs", docs);
    value_set_text(params, "author", protocol_names[s->protocol]);
    value_set_text(params, "message", message);
    value_set_bool(params, "yes", true);
    value_set_int(params, "timeout_ms", CHANGE_WAIT_MS);
    return call(s, "change.apply", params, NULL, e);
}

static struct value *doc_add(struct value *docs, const char *op, const char *name)
{
    struct value *doc = value_add(docs, value_map());
    value_set_text(doc, "op", op);
    value_set_text(doc, "kind", "port");
    value_set_text(doc, "name", name);
    return doc;
}

int port_create(struct agent_session *s, const struct attachment *a, struct err *e)
{
    struct value *docs = value_list(), *doc = doc_add(docs, "create", a->port);
    value_add(value_set(doc, "nodes", value_list()), value_text(s->node));
    value_set(doc, "spec", value_clone(a->spec));
    value_set_text(doc, "source", a->source);
    return apply(s, docs, "a container starts on this node", e);
}

int port_delete(struct agent_session *s, const struct attachment *a, struct err *e)
{
    struct value *port = NULL;
    int r = port_get(s, a, &port, e);
    if (r == 0) {
        struct value *docs = value_list();
        doc_add(docs, "delete", value_get_text(port, "id"));
        r = apply(s, docs, "a container has stopped on this node", e);
    }
    value_free(port);
    return r == -ERR_NOT_FOUND || r == -ERR_EXISTS ? 0 : r;
}

int ports_collect(struct agent_session *s, bool (*is_lost)(const struct value *port, void *context),
    void *context, struct err *e)
{
    struct value *params = value_map(), *result = NULL, *docs = value_list();
    value_set_text(params, "kind", "port");
    value_set_text(params, "node", s->node);
    int code = client_request_without_live(
        &s->client, "object.list", params, CALL_WAIT_MS, &result, e);
    const struct value *ports = value_get(result, "objects");
    for (size_t i = 0; value_is(ports, VALUE_LIST) && i < ports->n; i++)
        if (is_lost(ports->v[i], context))
            value_set_bool(
                doc_add(docs, "delete", value_get_text(ports->v[i], "id")), "if_present", true);
    if (docs->n)
        code = apply(s, docs, "containers no longer run on this node", e);
    else
        value_free(docs);
    value_free(result);
    return code;
}
