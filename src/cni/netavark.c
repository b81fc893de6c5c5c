/* netavark.c: see cni/netavark.h. */
#include "cni/netavark.h"

#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "intent/kinds/guest_port.h"
#include "schema/schema.h"

enum {
    NETWORK_NAME_MAX = 255,
    OPTIONS_MAX = 64,
    NETAVARK_METRIC = 100, /* of a route without one, as with netavark's own drivers */
};

/* Podman's own option for the name of a container's interface on the host. */
#define PORT_NAME "host_interface_name"

static bool has_entries(const struct value *v)
{
    return (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && v->n > 0;
}

static bool is_text(const char *s, const char *text)
{
    return s && strcmp(s, text) == 0;
}

/* --- the network --- */

static int read_network(struct netavark_request *r, const struct value *network, struct err *e)
{
    const struct value *options = value_get(network, "options");
    const char *overlay = value_get_text(options, "overlay");
    struct attachment *a = &r->attachment;
    a->network = value_get_text(network, "name");
    a->overlay = overlay ? overlay : a->network;
    a->socket = value_get_text(options, "socket");
    r->reports_dns = !is_text(value_get_text(options, "dns"), "false");
    if (!is_identifier(a->network, NETWORK_NAME_MAX))
        return err_set(e, ERR_USAGE, "the network has no valid name",
            why("a name has at most %d letters, digits and ._-", NETWORK_NAME_MAX), NULL);
    return 0;
}

static int check_network(const struct attachment *a, const struct value *network, struct err *e)
{
    static const struct {
        const char *member, *option, *instead;
    } unsupported[] = {
        {"subnets", "--subnet", "kar assigns the addresses from the overlay's subnet"},
        {"network_dns_servers", "--dns", "the router's field dns has the name servers"},
        {"internal", "--internal", "the router's field exit connects a network to the outside"},
        {"network_interface", "--interface-name", "-o overlay=NAME selects the overlay"},
    };
    const char *ipam = value_get_text(value_get(network, "ipam_options"), "driver");
    const char *dns = value_get_text(value_get(network, "options"), "dns");
    for (size_t i = 0; i < ARRAY_LEN(unsupported); i++) {
        const struct value *v = value_get(network, unsupported[i].member);
        if (has_entries(v) || (value_is(v, VALUE_BOOL) && v->b) ||
            (value_is(v, VALUE_TEXT) && v->s_n))
            return err_set(e, ERR_USAGE,
                what("a kar network cannot have %s", unsupported[i].option), unsupported[i].instead,
                fix("omit %s", unsupported[i].option));
    }
    if (ipam && *ipam && !is_text(ipam, "none"))
        return err_set(e, ERR_USAGE, "a kar network cannot have an IPAM driver",
            unsupported[0].instead, fix("omit --ipam-driver"));
    if (dns && !is_text(dns, "true") && !is_text(dns, "false"))
        return err_set(e, ERR_USAGE, "the option dns must be true or false", NULL, NULL);
    if (!is_identifier(a->overlay, OBJECT_NAME_MAX))
        return err_set(e, ERR_USAGE, "the network names no valid overlay", NULL,
            fix("add -o overlay=NAME; see: karctl overlay list"));
    return 0;
}

struct value *netavark_network(const struct netavark_request *r)
{
    struct value *network = value_clone(r->input), *options = value_get(network, "options");
    if (!value_is(options, VALUE_MAP))
        options = value_set(network, "options", value_map());
    value_set_text(options, "overlay", r->attachment.overlay);
    /* dns_enabled stands for Podman's own name server, which serves only its bridges. */
    if (!value_get_bool(network, "dns_enabled", true))
        value_set_text(options, "dns", "false");
    value_set_bool(network, "dns_enabled", false);
    value_set_text(value_set(network, "ipam_options", value_map()), "driver", "none");
    return network;
}

/* --- the routes --- */

/* Leaves *ret unchanged if the option is not set. */
static int read_flag(const struct value *options, const char *name, bool *ret, struct err *e)
{
    const char *text = value_get_text(options, name);
    if (!value_get(options, name))
        return 0;
    /* Podman's own drivers also accept the digits. */
    const bool is_true = is_text(text, "true") || is_text(text, "1");
    if (!is_true && !is_text(text, "false") && !is_text(text, "0"))
        return err_set(e, ERR_USAGE, what("the option %s is invalid", name), "it is a boolean",
            fix("write %s=true or %s=false", name, name));
    *ret = is_true;
    return 0;
}

/* `container` is as for read_spec. */
static int read_routes(struct route_options *o, const struct value *network,
    const struct value *container, struct err *e)
{
    static const struct route_syntax syntax = {
        "destination", "gateway", "metric", "route_type", NETAVARK_METRIC};
    const struct value *options[] = {
        value_get(network, "options"), value_get(container, "options")};
    for (size_t i = 0; i < ARRAY_LEN(options); i++)
        if (read_flag(options[i], NO_DEFAULT_ROUTE, &o->no_default_route, e) < 0 ||
            read_flag(options[i], NO_ROUTER_ROUTES, &o->no_router_routes, e) < 0)
            return -ERR_USAGE;
    return route_options_add(o, value_get(network, "routes"), &syntax, e);
}

/* --- the port --- */

/* All options but the plug-in's `own` are fields of the port. Each replaces an earlier value. */
static int read_fields(
    const struct value *options, const char *const *own, struct value *fields, struct err *e)
{
    if (!has_entries(options))
        return 0;
    if (!value_is(options, VALUE_MAP) || options->n > OPTIONS_MAX)
        return err_set(
            e, ERR_USAGE, what("options must be a map of at most %d", OPTIONS_MAX), NULL, NULL);
    for (size_t i = 0; i < options->n; i++) {
        const char *key = options->keys[i], *const *name = own;
        while (*name && !is_text(key, *name))
            name++;
        if (*name)
            continue;
        if (!value_is(options->v[i], VALUE_TEXT))
            return err_set(
                e, ERR_USAGE, what("the option %.64s must be a string", key), NULL, NULL);
        value_set(fields, key, NULL);
        int r = attachment_field_check(key, e);
        if (r == 0)
            r = schema_set_from_text(&schema_kinds[KIND_PORT], fields, key, options->v[i]->s, e);
        if (r < 0)
            return r;
        if (value_is(value_get(fields, key), VALUE_NULL))
            value_set(fields, key, NULL);
    }
    return 0;
}

/* `container` has the container's options for this network; NULL with create. */
static int read_spec(struct netavark_request *r, const struct value *network,
    const struct value *container, const char *peer, struct err *e)
{
    const struct value *ips = value_get(container, "static_ips");
    const char *id = value_get_text(r->input, "container_id");
    struct value *fields = value_map();
    int result = read_fields(value_get(network, "options"),
        (const char *const[]){"overlay", "socket", "dns", NO_DEFAULT_ROUTE, NO_ROUTER_ROUTES, NULL},
        fields, e);
    if (result == 0)
        result = read_fields(value_get(container, "options"),
            (const char *const[]){PORT_NAME, NO_DEFAULT_ROUTE, NO_ROUTER_ROUTES, NULL}, fields, e);
    if (has_entries(ips))
        value_set(fields, "address", value_clone(ips));
    value_set_text(fields, "guest_mac", value_get_text(container, "static_mac"));
    value_set_text(fields, "peer", peer);
    if (result == 0)
        result = attachment_set_spec(&r->attachment, fields, container ? id : "none",
            value_get_text(r->input, "container_name"), e);
    value_free(fields);
    return result;
}

static int read_container(struct netavark_request *r, enum netavark_command command,
    const struct value *network, struct err *e)
{
    const struct value *container = value_get(r->input, "network_options");
    const char *id = value_get_text(r->input, "container_id");
    const char *name = value_get_text(value_get(container, "options"), PORT_NAME);
    struct attachment *a = &r->attachment;
    char peer[IFNAME_BYTES];
    a->ifname = value_get_text(container, "interface_name");
    if (!is_identifier(id, CONTAINER_ID_MAX) || !is_container_ifname(a->ifname))
        return err_set(e, ERR_USAGE, "container_id or interface_name is missing or invalid",
            "an interface's name has at most 15 characters, and no space, slash or colon", NULL);
    attachment_identify(a, id);
    snprintf(peer, sizeof(peer), "%.11s-gst", a->port); /* it stays if the port is renamed */
    if (is_identifier(name, OBJECT_NAME_MAX))
        snprintf(a->port, sizeof(a->port), "%s", name);
    /* Teardown also follows a setup that has failed, so it checks nothing else. */
    if (command == NETAVARK_TEARDOWN)
        return 0;
    if (name && !is_text(name, a->port))
        return err_set(e, ERR_USAGE, PORT_NAME " is not a valid name for a port",
            why("a name has at most %d letters, digits and ._-", OBJECT_NAME_MAX), NULL);
    if (!a->netns || !*a->netns || !utf8_printable(a->netns, strlen(a->netns)))
        return err_set(
            e, ERR_USAGE, "the path of the container's namespace is invalid", NULL, NULL);
    r->publishes_ports = has_entries(value_get(r->input, "port_mappings"));
    int result = check_network(a, network, e);
    if (result == 0)
        result = read_routes(&a->routes, network, container, e);
    return result < 0 ? result : read_spec(r, network, container, peer, e);
}

int netavark_request_parse(enum netavark_command command, const char *netns, const char *input,
    size_t n, struct netavark_request *ret, struct err *e)
{
    struct err syntax = {.what = "it is too long, or not a JSON object"};
    *ret = (struct netavark_request){.attachment = {PROTOCOL_NETAVARK, .netns = netns}};
    if (n > PLUGIN_INPUT_MAX || value_from_json(input, n, &ret->input, &syntax) < 0 ||
        !value_is(ret->input, VALUE_MAP))
        return err_set(e, ERR_SYNTAX, "cannot decode the request", syntax.what, NULL);
    const struct value *network = command == NETAVARK_CREATE ? ret->input
                                                             : value_get(ret->input, "network");
    int r = read_network(ret, network, e);
    if (r == 0 && command != NETAVARK_CREATE)
        return read_container(ret, command, network, e);
    if (r == 0)
        r = check_network(&ret->attachment, network, e);
    if (r == 0)
        r = read_routes(&ret->attachment.routes, network, NULL, e);
    return r < 0 ? r : read_spec(ret, network, NULL, NULL, e);
}

void netavark_request_done(struct netavark_request *r)
{
    value_free(r->input);
    value_free(r->attachment.spec);
    *r = (struct netavark_request){0};
}

void netavark_drop_derived_address(struct netavark_request *r, const struct value *overlay)
{
    const struct object o = {.kind = KIND_OVERLAY, .spec = value_get(overlay, "spec")};
    const struct object port = {.kind = KIND_PORT, .spec = r->attachment.spec};
    const struct value *given = value_get(port.spec, "address");
    struct prefix subnet;
    struct mac mac;
    if (!value_is(given, VALUE_LIST) || !value_get(o.spec, "router") ||
        !overlay_subnet(&o, 6, &subnet) || !port_guest_mac(&port, &mac))
        return;
    const struct ip derived = ip_eui64(&subnet.ip, &mac);
    struct value *kept = value_list();
    for (size_t i = 0; i < given->n; i++)
        if (!is_text(given->v[i]->s, ip_format(&derived, (char[IP_TEXT]){0})))
            value_add(kept, value_clone(given->v[i]));
    value_set(r->attachment.spec, "address", kept);
}

/* --- the status block --- */

struct value *netavark_status(const struct netavark_request *r, const struct guest *g)
{
    struct value *status = value_map();
    struct value *domains = value_set(status, "dns_search_domains", value_list());
    struct value *servers = value_set(status, "dns_server_ips", value_list());
    struct value *interface = value_set(
        value_set(status, "interfaces", value_map()), r->attachment.ifname, value_map());
    char text[PREFIX_TEXT];
    value_set_text(interface, "mac_address", mac_format(&g->mac, text));
    struct value *subnets = value_set(interface, "subnets", value_list());
    for (const struct guest_address *a = g->addresses; a < ARRAY_END(g->addresses, g->addresses_n);
         a++) {
        struct value *subnet = value_add(subnets, value_map());
        value_set_text(subnet, "ipnet", prefix_format(&a->prefix, text));
        value_set_text(subnet, "gateway", a->gateway.family ? ip_format(&a->gateway, text) : NULL);
    }
    if (!r->reports_dns || !g->router[0])
        return status;
    value_add(domains, value_printf("%s.internal", g->router));
    for (size_t i = 0; i < g->name_servers_n; i++)
        value_add(servers, value_text(ip_format(&g->name_servers[i], text)));
    return status;
}
