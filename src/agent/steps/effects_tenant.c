/* effects_tenant.c: the effects of a change on routers, overlays, switches and their guests.
 *
 * Each setting of an object is a feature. A feature that is new or has another value is a step, and
 * so is one that ends. Values have no names of the object, so a rename changes none. */
#include <stdlib.h>
#include <string.h>

#include "agent/steps/effects.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/dhcp_options.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_announce.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/router_exit.h"
#include "intent/kinds/router_peering.h"
#include "intent/project/spec.h"
#include "intent/words.h"

struct feature {
    char *value;
    char *begins, *ends; /* the steps; NULL: there is none */
    bool is_hidden;      /* from the object's project */
};

struct features {
    const struct intent *in;
    const char *node;
    const struct object *counterpart; /* on the other side of the change; may be NULL */
    struct map by_key;                /* struct feature, owned */
};

typedef void (*features_fn)(struct features *l, const struct object *o);

static void feature_free(void *p)
{
    struct feature *f = p;
    if (!f)
        return;
    free(f->value);
    free(f->begins);
    free(f->ends);
    free(f);
}

static void feature_add(
    struct features *l, const char *key, const char *value, const char *begins, const char *ends)
{
    struct feature *f = MEM_NEW(struct feature);
    *f = (struct feature){mem_strdup(value), mem_strdup(begins), ends ? mem_strdup(ends) : NULL};
    feature_free(map_set_str(&l->by_key, key, f));
}

static void say(struct effects *x, const struct object *o, const struct feature *f, bool begins)
{
    x->names_outside = f->is_hidden;
    effects_say(x, o, begins ? f->begins : f->ends);
    x->names_outside = false;
}

static void compare(struct effects *x, struct object_edit e, features_fn list)
{
    struct features was = {x->before, x->node_before, e.is}, is = {x->after, x->node, e.was};
    const void *key;
    size_t n;
    void *p;
    if (!e.is)
        return;
    if (e.was)
        list(&was, e.was);
    list(&is, e.is);
    for (size_t i = 0; map_each(&was.by_key, &i, &key, &n, &p);) {
        const struct feature *f = p;
        if (f->ends && !map_get(&is.by_key, key, n))
            say(x, e.is, f, false);
    }
    for (size_t i = 0; map_each(&is.by_key, &i, &key, &n, &p);) {
        const struct feature *f = p, *old = map_get(&was.by_key, key, n);
        if (!old || strcmp(old->value, f->value) != 0)
            say(x, e.is, f, true);
    }
    map_done_with(&was.by_key, feature_free);
    map_done_with(&is.by_key, feature_free);
}

/* A number, a text, or a list of texts. */
static const char *value_words(const struct value *v, struct err_text *ret)
{
    struct words items = {0};
    if (value_is(v, VALUE_INT))
        return err_text_format(ret, "%lld", (long long)v->i);
    if (value_is(v, VALUE_TEXT))
        return err_text_format(ret, "%s", v->s);
    for (size_t i = 0; value_is(v, VALUE_LIST) && i < v->n; i++)
        if (value_is(v->v[i], VALUE_TEXT))
            words_add(&items, v->v[i]->s);
    return err_text_format(ret, "%s", words_text(&items));
}
#define WORDS_OF(o, field) value_words(value_get((o)->spec, field), &(struct err_text){{0}})

/* A field whose label says all. */
static void add_field(struct features *l, const struct object *o, const char *name)
{
    const struct field *f = schema_field(schema_kinds[o->kind].fields, name);
    const char *kind = schema_kinds[o->kind].label;
    if (!value_get(o->spec, name))
        return;
    const char *value = what(
        "%s%s%s", WORDS_OF(o, name), f->unit ? " " : "", f->unit ? f->unit : "");
    feature_add(l, name, value, what("Set the %s of %s %s to %s", f->label, kind, o->name, value),
        what("Reset the %s of %s %s", f->label, kind, o->name));
    ((struct feature *)map_get_str(&l->by_key, name))->is_hidden = !project_sees(f, NULL);
}

static void add_boot_fields(struct features *l, const struct object *o)
{
    add_field(l, o, "boot_server");
    for (enum boot_file i = 0; i < BOOT_FILES; i++)
        add_field(l, o, boot_file_fields[i]);
}

/* --- routers ---------------------------------------------------------------------------------- */

static const char *exit_text(const struct object *router, struct err_text *ret)
{
    const struct router_exit x = router_exit_of(router);
    struct buf b = BUF_INIT;
    if (x.type == EXIT_SWITCH)
        buf_printf(&b, "switch %s", x.switch_name);
    else
        buf_add_str(&b, x.nodes_n ? "the host" : "each guest's host");
    if (x.address4.ip.family || x.address6.ip.family)
        buf_printf(&b, " as %s", WORDS_OF(router, "address"));
    if (x.gateway4.family || x.gateway6.family)
        buf_printf(&b, " via %s", WORDS_OF(router, "gateway"));
    for (size_t i = 0; i < x.nodes_n; i++)
        buf_printf(&b, "%s %s", i ? " or" : " on", x.nodes[i]);
    err_text_format(ret, "%s, %s NAT", buf_cstr(&b), x.nat ? "with" : "without");
    buf_done(&b);
    return ret->s;
}

static void add_peer_limit(struct features *l, const struct object *o, const char *name)
{
    const struct peer_limit limit = router_peer_limit(o, name);
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < limit.n; i++)
        buf_printf(&b, "%s%s", i ? ", " : "", prefix_format(&limit.v[i], (char[PREFIX_TEXT]){0}));
    if (limit.n > 0)
        feature_add(l, what("prefixes of %s", name), buf_cstr(&b),
            what("Let router %s accept only %s from its peer %s", o->name, buf_cstr(&b), name),
            what("Remove the limit on the prefixes that router %s accepts from %s", o->name, name));
    buf_done(&b);
}

static void add_peers(struct features *l, const struct object *o)
{
    const char *name;
    for (size_t i = 0; (name = router_each_peer_name(o, &i));) {
        const struct object *peer = router_peer_named(l->in, o, name);
        if (peer)
            feature_add(l, ID_TEXT(&peer->id), "",
                what("Connect the subnets of router %s and its peer %s", o->name, name),
                what("Disconnect router %s from its peer %s, and end their connections", o->name,
                    name));
        else
            feature_add(l, what("peer %s", name), "",
                what("Wait for router %s to list %s as its peer, too", name, o->name), NULL);
        add_peer_limit(l, o, name);
    }
}

static void router_features(struct features *l, const struct object *o)
{
    struct err_text exit;
    if (router_exit_of(o).type != EXIT_NONE) {
        exit_text(o, &exit);
        feature_add(l, "exit", exit.s,
            what("Connect router %s to the outside through %s", o->name, exit.s),
            what("Disconnect router %s from the outside", o->name));
    }
    if (exit_closes_host_networks(o))
        feature_add(l, "host_networks", "",
            what("Block connections from the guests of router %s to the hosts' networks", o->name),
            what("Stop blocking connections from the guests of router %s to the hosts' networks",
                o->name));
    add_peers(l, o);
    add_field(l, o, "dns");
    add_field(l, o, "connections_max");
    add_field(l, o, "resolve_pps");
}

/* "TCP 2222 of the host", "all traffic for 203.0.113.9" */
static const char *outside_text(const struct router_forward *f, struct err_text *ret)
{
    char ip[IP_TEXT];
    const char *address = f->address.family   ? ip_format(&f->address, ip)
                          : f->to.family == 6 ? "the host's IPv6 addresses"
                                              : "the host";
    if (f->type == FORWARD_ADDRESS)
        return err_text_format(ret, "all traffic for %s", address);
    return err_text_format(ret, "%s %s of %s", f->type == FORWARD_TCP ? "TCP" : "UDP",
        PORT_RANGE_TEXT(f->port, f->port_last), address);
}

static void add_forward(struct features *l, const struct object *router, struct router_forward *f)
{
    struct err_text outside;
    char ip[IP_TEXT];
    outside_text(f, &outside);
    if (!forward_resolve(l->in, router, f)) {
        if (router->kind == KIND_SWITCH) /* validation refuses it */
            return;
        feature_add(l, outside.s, f->to_name,
            what("Keep %s closed until port %s has an address in router %s", outside.s, f->to_name,
                router->name),
            NULL);
        return;
    }
    if (router_exit_of(router).type == EXIT_HOST && !exit_forward_is_on(l->in, router, f, l->node))
        return;
    ip_format(&f->to, ip);
    const char *port = f->type == FORWARD_ADDRESS ? ""
                       : forward_is_range(f)      ? "the same ports of "
                                                  : what("port %u of ", f->to_port);
    feature_add(l, outside.s, what("%s%s", port, ip),
        what("Forward %s to %s%s", outside.s, port,
            f->to_name[0] ? what("%s (%s)", f->to_name, ip) : ip),
        what("Stop forwarding %s", outside.s));
}

static void add_balancer(
    struct features *l, const struct object *router, const struct router_balancer *b)
{
    static const char *const checks[] = {[CHECK_NONE] = "no",
        [CHECK_TCP] = "TCP",
        [CHECK_UDP] = "UDP",
        [CHECK_HTTP] = "HTTP",
        [CHECK_PING] = "ping"};
    struct router_forward f = balancer_listener(b);
    struct err_text service;
    outside_text(&f, &service);
    const char *step = what("Balance %s for %s, with %s health checks%s", service.s,
        b->is_outside ? "guests and the outside" : "guests", checks[b->check],
        b->is_sticky ? " and client affinity" : "");
    feature_add(l, service.s, what("%s %u %s", step, b->check_port, b->check_path), step,
        what("Stop balancing %s", service.s));
    for (size_t i = 0; balancer_each_target(b, &i, &f);) {
        struct router_forward key = f;
        const bool has_address = forward_resolve(l->in, router, &key);
        if (has_address) /* connections depend on the address, not on the name */
            key.to_name[0] = '\0';
        feature_add(l, what("%s %s", service.s, TARGET_TEXT(&key)), "",
            what("%s target %s for %s", has_address ? "Add" : "Wait for the port of",
                TARGET_TEXT(&f), service.s),
            has_address ? what("Remove target %s for %s, and end its connections", TARGET_TEXT(&f),
                              service.s)
                        : NULL);
        if (balancer_drains(b, &f))
            feature_add(l, what("%s %s draining", service.s, TARGET_TEXT(&key)), "",
                what("Drain target %s for %s: it gets no new connections, and keeps its open ones",
                    TARGET_TEXT(&f), service.s),
                what("Stop draining target %s for %s", TARGET_TEXT(&f), service.s));
    }
}

struct forward_list {
    struct router_forward *v;
    size_t n, cap;
};

/* The first piece of a range, up to where one of `others` begins or ends. */
static struct router_forward first_piece(struct router_forward f, const struct forward_list *others)
{
    for (size_t i = 0; i < others->n && forward_is_range(&f); i++) {
        const struct router_forward *o = &others->v[i];
        if (o->to.family != f.to.family || ip_cmp(&o->address, &f.address) != 0 ||
            !forward_ports_overlap(o, &f))
            continue;
        if (o->port > f.port)
            f.port_last = (uint16_t)(o->port - 1);
        else if (o->port_last < f.port_last)
            f.port_last = o->port_last;
    }
    return f;
}

static void announcement_features(struct features *l, const struct object *router)
{
    struct announcements all;
    char text[PREFIX_TEXT];
    announcements_of(l->in, router, NULL, &all);
    for (const struct announcement *x = all.v; x < VEC_END(&all); x++) {
        const char *when = x->is_routed ? " on the active exit node, including the host's own route"
                                        : ", once the configuration of FRR is exported again";
        prefix_format(&x->prefix, text);
        feature_add(l, text, ip_format(&x->next_hop, (char[IP_TEXT]){0}),
            what("Announce %s by BGP%s", text, when), what("Withdraw %s from BGP%s", text, when));
    }
    free(all.v);
}

/* Ranges are compared in pieces, so that the steps name only the ports that change. */
static void forward_features(struct features *l, const struct object *router)
{
    struct forward_list others = {0};
    struct router_balancer b;
    struct router_forward f;
    for (size_t i = 0; l->counterpart && router_each_forward(l->counterpart, &i, &f);)
        VEC_PUSH(&others, f);
    for (size_t i = 0; router_each_forward(router, &i, &f);) {
        for (;;) {
            struct router_forward piece = first_piece(f, &others);
            add_forward(l, router, &piece);
            if (piece.port_last == f.port_last)
                break;
            f.port = f.to_port = (uint16_t)(piece.port_last + 1);
        }
    }
    for (size_t i = 0; router_each_balancer(router, &i, &b);)
        add_balancer(l, router, &b);
    free(others.v);
}

/* --- overlays --------------------------------------------------------------------------------- */

/* The subnets or the gateways of both IP families. */
static const char *prefixes_text(const struct object *overlay, bool gateways, struct err_text *ret)
{
    struct words all = {0};
    char text[PREFIX_TEXT];
    struct prefix p;
    for (uint8_t family = 4; family <= 6; family += 2)
        if (gateways ? overlay_gateway(overlay, family, &p) : overlay_subnet(overlay, family, &p))
            words_add(&all, gateways ? ip_format(&p.ip, text) : prefix_format(&p, text));
    return err_text_format(ret, "%s %s", gateways ? "gateway" : "subnet", words_text(&all));
}

static void add_services(struct features *l, const struct object *o)
{
    struct prefix p;
    const char *services = !overlay_subnet(o, 4, &p)  ? "router advertisements and DNS"
                           : overlay_subnet(o, 6, &p) ? "DHCP, router advertisements and DNS"
                                                      : "DHCP and DNS";
    feature_add(l, "services", services, what("Serve %s on %s", services, o->name),
        what("Stop serving %s on %s", services, o->name));
}

static void add_leases(struct features *l, const struct object *o)
{
    char first[IP_TEXT], last[IP_TEXT], mac[MAC_TEXT];
    struct address_pool range;
    struct static_lease fixed;
    struct prefix server;
    if (lease_range_of(o, &range) && guest_server_address(o, 4, &server)) {
        const struct ip lowest = lease_range_at(&range, ip_cmp(&range.first, &server.ip) == 0);
        const char *text = what("%s-%s", ip_format(&lowest, first), ip_format(&range.last, last));
        feature_add(l, "range", text,
            what("Lease the addresses %s to the guests of %s", text, o->name),
            what("Stop leasing addresses to the guests of %s", o->name));
    }
    for (size_t i = 0; static_leases_each(o, &i, &fixed);) {
        mac_format(&fixed.mac, mac);
        const char *guest = fixed.name[0] ? what("%s (%s)", fixed.name, mac) : mac;
        ip_format(&fixed.address, first);
        feature_add(l, mac, what("%s %s", first, fixed.name),
            what("Always give %s the address %s in %s", guest, first, o->name),
            what("Remove the static lease of %s in %s", guest, o->name));
    }
    add_field(l, o, "lease_s");
    add_field(l, o, "leases_per_port");
}

static void overlay_features(struct features *l, const struct object *o)
{
    const struct object *router = overlay_router(l->in, o);
    struct err_text gateways;
    if (!router)
        return;
    prefixes_text(o, true, &gateways);
    feature_add(l, "gateway", what("%s %s", ID_TEXT(&router->id), gateways.s),
        what("Connect %s to router %s, with %s", o->name, router->name, gateways.s),
        what("Disconnect %s from router %s", o->name, router->name));
    add_services(l, o);
    add_leases(l, o);
    add_field(l, o, "ntp");
    add_boot_fields(l, o);
}

static void subnet_feature(struct features *l, const struct object *o)
{
    struct err_text subnets;
    if (!overlay_is_routed(o))
        return;
    prefixes_text(o, false, &subnets);
    feature_add(l, "subnet", subnets.s, what("Give %s the %s", o->name, subnets.s), NULL);
}

/* --- switches --------------------------------------------------------------------------------- */

static void add_nat(struct features *l, const struct object *o)
{
    const struct value *listed = object_value(o, "nat_interfaces", l->node);
    feature_add(l, "nat", "",
        what("Connect the guests of %s to the outside through the host's default route, with NAT",
            o->name),
        what("Disconnect the guests of %s from the outside", o->name));
    if (object_bool(o, "reach_nodes", NULL))
        feature_add(l, "reach_nodes", "",
            what("Let the guests of %s connect to the other nodes, with the host's address",
                o->name),
            what("Stop letting the guests of %s connect to the other nodes", o->name));
    for (size_t i = 0; value_is(listed, VALUE_LIST) && i < listed->n; i++)
        feature_add(l, what("through %s", listed->v[i]->s), "",
            what("Let the guests of %s also connect through %s", o->name, listed->v[i]->s),
            what("Stop letting the guests of %s connect through %s", o->name, listed->v[i]->s));
}

static void add_dhcp_server(struct features *l, const struct object *o, const struct ip *ip)
{
    const char *place = what("%s%s", ip_format(ip, (char[IP_TEXT]){0}),
        guest_vlan(o) ? what(" in VLAN %u", guest_vlan(o)) : "");
    feature_add(l, "services", place,
        what("Serve DHCP and DNS on %s at %s, only to the guests of this node", o->name, place),
        what("Stop serving DHCP and DNS on %s", o->name));
}

static void switch_features(struct features *l, const struct object *o)
{
    struct err_text gateways;
    struct prefix server;
    if (switch_has_subnet(o)) {
        prefixes_text(o, true, &gateways);
        feature_add(l, "gateway", gateways.s,
            what("Let the guests of %s reach the host as their %s", o->name, gateways.s),
            what("Disconnect the guests of %s from the host", o->name));
        add_services(l, o);
    } else if (guest_server_address(o, 4, &server)) {
        add_dhcp_server(l, o, &server.ip);
    }
    add_leases(l, o);
    add_field(l, o, "dhcp_gateway");
    add_field(l, o, "dhcp_dns");
    if (switch_has_nat(o))
        add_nat(l, o);
    if (object_bool(o, "isolate", NULL))
        feature_add(l, "isolate", "",
            what("Drop all traffic between the guests of %s on this node", o->name),
            what("Let the guests of %s reach each other", o->name));
}

/* --- ports ------------------------------------------------------------------------------------ */

static void add_addresses(struct features *l, const struct object *port)
{
    const struct object *router = port_router(l->in, port);
    struct words all = {0};
    char text[IP_TEXT];
    struct ip ip;
    if (port_ipv4(port, &ip))
        words_add(&all, ip_format(&ip, text));
    if (port_ipv6(l->in, port, &ip))
        words_add(&all, ip_format(&ip, text));
    if (all.n == 0)
        return;
    const char *list = words_text(&all), *noun = all.n > 1 ? "addresses" : "address";
    feature_add(l, "address", list,
        router ? what("Give the guest of %s the %s %s", port->name, noun, list)
               : what("Reserve the %s %s for the guest of %s", noun, list, port->name),
        what("Release the %s %s of %s", noun, list, port->name));
}

static void port_features(struct features *l, const struct object *o)
{
    add_addresses(l, o);
    if (value_get(o->spec, "shared"))
        feature_add(l, "shared", WORDS_OF(o, "shared"),
            what("Let the guest of %s also use %s", o->name, WORDS_OF(o, "shared")),
            what("Stop letting the guest of %s use %s", o->name, WORDS_OF(o, "shared")));
    if (value_get(o->spec, "routes"))
        feature_add(l, "routes", WORDS_OF(o, "routes"),
            what("Route %s via the guest of %s", WORDS_OF(o, "routes"), o->name),
            what("Stop routing %s via the guest of %s", WORDS_OF(o, "routes"), o->name));
    if (port_is_guarded(l->in, o))
        feature_add(l, "guard", "", what("Guard %s against forged source addresses", o->name),
            what("Stop guarding %s against forged source addresses", o->name));
    add_field(l, o, "flood_pps");
    add_field(l, o, "connections_max");
    add_field(l, o, "addresses_max");
    add_field(l, o, "macs_max");
    add_boot_fields(l, o);
}

/* --- the change ------------------------------------------------------------------------------- */

typedef void (*edit_fn)(struct effects *x, struct object_edit e);

static void each_edit(struct effects *x, enum kind kind, edit_fn fn)
{
    for (size_t i = 0; i < x->change->ops_n; i++) {
        const struct object *o = x->change->ops[i].object;
        if (o->kind != kind)
            continue;
        yield();
        fn(x, effects_edit_of(x, &o->id));
    }
}

/* One step in place of the kernel's. false: this node's kernel does not change. */
static bool say_whole(struct effects *x, const struct object *o, const char *text)
{
    if (!map_get(&x->planned, o->id.b, ID_BYTES))
        return false;
    effects_say(x, o, text);
    effects_note(&x->replaced, o);
    return true;
}

static void router_edited(struct effects *x, struct object_edit e)
{
    if (e.was || (e.is && say_whole(x, e.is, what("Create router %s", e.is->name))))
        compare(x, e, router_features);
}

static void overlay_edited(struct effects *x, struct object_edit e)
{
    struct err_text subnets;
    if (e.was)
        compare(x, e, subnet_feature);
    else if (!overlay_is_routed(e.is) ||
             !say_whole(x, e.is,
                 what("Create %soverlay %s with %s",
                     object_is(e.is, "encrypt", NULL) ? "encrypted " : "", e.is->name,
                     prefixes_text(e.is, false, &subnets))))
        return;
    compare(x, e, overlay_features);
}

static void switch_edited(struct effects *x, struct object_edit e)
{
    compare(x, e, switch_features);
    compare(x, e, forward_features);
}

static void port_edited(struct effects *x, struct object_edit e)
{
    compare(x, e, port_features);
}

static void network_deleted(struct effects *x, struct object_edit e)
{
    if (!e.was || e.is)
        return;
    if (e.was->kind == KIND_ROUTER)
        say_whole(x, e.was,
            what("Delete router %s%s", e.was->name,
                router_exit_of(e.was).type == EXIT_NONE ? ""
                : value_get(e.was->spec, "forwards")    ? " with its exit and forwards"
                                                        : " with its exit"));
    else if (overlay_is_routed(e.was))
        say_whole(x, e.was, what("Delete overlay %s with its gateway", e.was->name));
}

/* A port opens or closes the forwards that lead to it, and its routes may be announced. */
static void note_forwarding_router(
    const struct intent *in, const struct object *port, struct map *routers)
{
    const struct object *router = port ? port_router(in, port) : NULL;
    if (router && !map_get(routers, router->id.b, ID_BYTES) &&
        (port_is_forward_target(in, port) || value_get(port->spec, "routes")))
        effects_note(routers, router);
}

static void note_announcing_router(
    const struct intent *in, const object_id *overlay, struct map *routers)
{
    const struct object *router = overlay_router(in, intent_get(in, overlay));
    if (router_announces(router))
        effects_note(routers, router);
}

static void compare_forwards(struct effects *x)
{
    struct map routers = MAP_INIT;
    const void *id;
    for (size_t i = 0; i < x->change->ops_n; i++) {
        const struct object *o = x->change->ops[i].object;
        if (o->kind == KIND_ROUTER)
            effects_note(&routers, o);
        note_announcing_router(x->before, &o->id, &routers);
        note_announcing_router(x->after, &o->id, &routers);
        if (o->kind != KIND_PORT)
            continue;
        const struct object_edit e = effects_edit_of(x, &o->id);
        note_forwarding_router(x->before, e.was, &routers);
        note_forwarding_router(x->after, e.is, &routers);
    }
    for (size_t i = 0; map_each(&routers, &i, &id, NULL, NULL);) {
        yield();
        compare(x, effects_edit_of(x, id), forward_features);
        compare(x, effects_edit_of(x, id), announcement_features);
    }
    map_done(&routers);
}

void effects_on_networks(struct effects *x)
{
    each_edit(x, KIND_ROUTER, router_edited);
    each_edit(x, KIND_OVERLAY, overlay_edited);
}

void effects_on_guests(struct effects *x)
{
    each_edit(x, KIND_SWITCH, switch_edited);
    each_edit(x, KIND_PORT, port_edited);
    compare_forwards(x);
    each_edit(x, KIND_OVERLAY, network_deleted);
    each_edit(x, KIND_ROUTER, network_deleted);
}
