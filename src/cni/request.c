/* request.c: see cni/request.h. */
#include "cni/request.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"

const char *const cni_versions[CNI_VERSIONS] = {"0.3.0", "0.3.1", "0.4.0", "1.0.0", "1.1.0"};

static const struct {
    const char *name;
    enum cni_version since;
} commands[CNI_COMMANDS] = {
    [CNI_ADD] = {"ADD", CNI_0_3_0},
    [CNI_DEL] = {"DEL", CNI_0_3_0},
    [CNI_CHECK] = {"CHECK", CNI_0_4_0},
    [CNI_GC] = {"GC", CNI_1_1_0},
    [CNI_STATUS] = {"STATUS", CNI_1_1_0},
    [CNI_VERSION] = {"VERSION", CNI_0_3_0},
};

#define REFUSE(e, code, what_, why_, fix_) (err_set(e, ERR_USAGE, what_, why_, fix_), code)

/* --- the environment --- */

static int invalid_variable(const char *name, const char *reason, struct err *e)
{
    return REFUSE(e, CNI_INVALID_ENVIRONMENT, what("%s is missing or invalid", name), reason, NULL);
}

static int read_attachment(struct cni_request *r, struct err *e)
{
    const struct cni_environment *env = &r->env;
    if (!is_identifier(env->container, CONTAINER_ID_MAX))
        return invalid_variable("CNI_CONTAINERID", "an ID has letters, digits and ._-", e);
    if (!is_container_ifname(env->ifname))
        return invalid_variable(
            "CNI_IFNAME", "a name has at most 15 characters, and no space, slash or colon", e);
    if (r->command != CNI_DEL &&
        (!env->netns || !*env->netns || !utf8_printable(env->netns, strlen(env->netns))))
        return invalid_variable("CNI_NETNS", "it is the path of the container's namespace", e);
    r->attachment.netns = env->netns;
    r->attachment.ifname = env->ifname;
    attachment_identify(&r->attachment, env->container);
    return 0;
}

/* The value of KEY in "KEY=VALUE;…", the caller's. NULL: there is none. */
static char *argument(const char *args, const char *key)
{
    const size_t n = strlen(key);
    for (const char *p = args; p && *p; p += strcspn(p, ";"), p += *p == ';')
        if (strncmp(p, key, n) == 0 && p[n] == '=' && p[n + 1] && p[n + 1] != ';')
            return mem_printf("%.*s", (int)strcspn(p + n + 1, ";"), p + n + 1);
    return NULL;
}

/* --- the port --- */

static void add_address(struct value *spec, const char *text, size_t n)
{
    struct value *list = value_get(spec, "address");
    size_t length = strcspn(text, "/");
    list = list ? list : value_set(spec, "address", value_list());
    value_add(list, value_text_n(text, length < n ? length : n));
}

static void add_addresses(struct value *spec, const struct value *ips)
{
    for (size_t i = 0; value_is(ips, VALUE_LIST) && i < ips->n; i++)
        if (value_is(ips->v[i], VALUE_TEXT))
            add_address(spec, ips->v[i]->s, ips->v[i]->s_n);
}

/* The capabilities `ips` and `mac`, or else those of args.cni, or else of CNI_ARGS. */
static void read_wishes(const struct cni_request *r, struct value *spec)
{
    const struct value *runtime = value_get(r->config, "runtimeConfig");
    const struct value *args = value_get(value_get(r->config, "args"), "cni");
    char *ip = argument(r->env.args, "IP"), *mac = argument(r->env.args, "MAC");
    add_addresses(spec, value_get(runtime, "ips"));
    if (!value_get(spec, "address"))
        add_addresses(spec, value_get(args, "ips"));
    if (!value_get(spec, "address"))
        for (const char *p = ip; p && *p; p += strcspn(p, ","), p += *p == ',')
            add_address(spec, p, strcspn(p, ","));
    value_set_text(spec, "guest_mac", mac);
    value_set_text(spec, "guest_mac", value_get_text(args, "mac"));
    value_set_text(spec, "guest_mac", value_get_text(runtime, "mac"));
    free(ip);
    free(mac);
}

static int read_spec(struct cni_request *r, struct err *e)
{
    const struct value *given = value_get(r->config, "port");
    if (given && !value_is(given, VALUE_MAP))
        return REFUSE(e, CNI_INVALID_CONFIG, "port must be a map", NULL,
            fix("write \"port\": {\"firewall\": \"NAME\"}"));
    for (size_t i = 0; given && i < given->n; i++)
        if (attachment_field_check(given->keys[i], e) < 0)
            return CNI_INVALID_CONFIG;
    struct value *fields = given ? value_clone(given) : value_map();
    char *name = argument(r->env.args, "K8S_POD_NAME"); /* Podman sets it too */
    read_wishes(r, fields);
    int result = attachment_set_spec(&r->attachment, fields, r->env.container, name, e);
    free(name);
    value_free(fields);
    return result < 0 ? CNI_INVALID_CONFIG : 0;
}

/* --- the routes --- */

static int read_flag(const struct cni_request *r, const char *name, bool *ret, struct err *e)
{
    const struct value *v = value_get(r->config, name);
    if (v && !value_is(v, VALUE_BOOL))
        return err_set(e, ERR_USAGE, what("%s is invalid", name), "it is a boolean",
            fix("write true or false, without quotes"));
    *ret = v && v->b;
    return 0;
}

/* Other plug-ins have their routes in `ipam`. */
static int read_routes(struct cni_request *r, struct err *e)
{
    static const struct route_syntax syntax = {.to = "dst", .via = "gw", .metric = "priority"};
    const struct value *ipam = value_get(r->config, "ipam");
    struct route_options *o = &r->attachment.routes;
    if (route_options_add(o, value_get(r->config, "routes"), &syntax, e) < 0 ||
        route_options_add(o, value_get(ipam, "routes"), &syntax, e) < 0 ||
        read_flag(r, NO_DEFAULT_ROUTE, &o->no_default_route, e) < 0 ||
        read_flag(r, NO_ROUTER_ROUTES, &o->no_router_routes, e) < 0)
        return CNI_INVALID_CONFIG;
    return 0;
}

/* --- the configuration --- */

static int read_version(struct cni_request *r, struct err *e)
{
    const char *text = value_get_text(r->config, "cniVersion");
    enum cni_version v = 0;
    while (v < CNI_VERSIONS && (!text || strcmp(text, cni_versions[v]) != 0))
        v++;
    if (v < CNI_VERSIONS)
        r->version = v;
    if (r->command == CNI_VERSION || (v < CNI_VERSIONS && v >= commands[r->command].since))
        return 0;
    return REFUSE(e, CNI_INCOMPATIBLE_VERSION, "incompatible CNI version",
        why("%s needs a cniVersion from %s to %s", commands[r->command].name,
            cni_versions[commands[r->command].since], cni_versions[CNI_VERSIONS - 1]),
        fix("set cniVersion in the network's configuration"));
}

static int read_network(struct cni_request *r, struct err *e)
{
    struct attachment *a = &r->attachment;
    a->network = value_get_text(r->config, "name");
    a->overlay = value_get_text(r->config, "overlay");
    a->socket = value_get_text(r->config, "socket");
    if (!is_identifier(a->network, CNI_NETWORK_MAX))
        return REFUSE(e, CNI_INVALID_CONFIG, "the network has no valid name",
            why("a name has at most %d letters, digits and ._-", CNI_NETWORK_MAX), NULL);
    /* A runtime also deletes what it has failed to add, and repeats that until it succeeds. */
    if (r->command == CNI_DEL || r->command == CNI_GC)
        return 0;
    if (!is_identifier(a->overlay, OBJECT_NAME_MAX))
        return REFUSE(e, CNI_INVALID_CONFIG, "the configuration names no overlay", NULL,
            fix("add \"overlay\": \"NAME\"; see: karctl overlay list"));
    if (value_get_text(value_get(r->config, "ipam"), "type"))
        return REFUSE(e, CNI_INVALID_CONFIG, "ipam cannot be configured",
            "kar assigns the addresses from the overlay's subnet",
            fix("remove ipam, or all of it but its routes"));
    if (r->command == CNI_CHECK && !value_is(value_get(r->config, "prevResult"), VALUE_MAP))
        return REFUSE(e, CNI_INVALID_CONFIG, "CHECK needs prevResult", NULL, NULL);
    return 0;
}

int cni_request_parse(const struct cni_environment *env, const char *config, size_t n,
    struct cni_request *ret, struct err *e)
{
    *ret = (struct cni_request){.version = CNI_VERSIONS - 1, .env = *env};
    while (ret->command < CNI_COMMANDS &&
           (!env->command || strcmp(env->command, commands[ret->command].name) != 0))
        ret->command++;
    if (ret->command == CNI_COMMANDS)
        return invalid_variable("CNI_COMMAND", "it is ADD, DEL, CHECK, GC, STATUS or VERSION", e);
    struct err syntax = {.what = "it is too long, or not a JSON object"};
    if ((n > PLUGIN_INPUT_MAX || value_from_json(config, n, &ret->config, &syntax) < 0 ||
            !value_is(ret->config, VALUE_MAP)) &&
        ret->command != CNI_VERSION)
        return REFUSE(
            e, CNI_DECODING_FAILURE, "cannot decode the configuration", syntax.what, NULL);
    int code = read_version(ret, e);
    if (code == 0 && ret->command != CNI_VERSION)
        code = read_network(ret, e);
    if (code == 0 && ret->command <= CNI_CHECK)
        code = read_attachment(ret, e);
    if (code == 0 && ret->command == CNI_ADD)
        code = read_routes(ret, e);
    return code == 0 && ret->command == CNI_ADD ? read_spec(ret, e) : code;
}

void cni_request_done(struct cni_request *r)
{
    value_free(r->config);
    value_free(r->attachment.spec);
    *r = (struct cni_request){0};
}
