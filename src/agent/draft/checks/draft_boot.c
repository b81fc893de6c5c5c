/* draft_boot.c: warns of a change after which guests cannot fetch their boot file by TFTP.
 *
 * A TFTP server replies from a new port (RFC 1350), which firewalls and NAT take for another
 * connection. A rule for port 69 therefore looks right and is not enough. */
#include <stdlib.h>

#include "agent/draft/checks/checks.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/dhcp_options.h"
#include "intent/kinds/firewall_verdict.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_addresses.h"
#include "intent/words.h"

enum { UDP = 17, TFTP_PORT = 69 };
enum { CLIENT_PORT_LOW = 1024, CLIENT_PORT_HIGH = 65535 }; /* firmware uses this whole range */

enum obstacle { NO_EXIT, CLIENT_OUT, SERVER_IN, SERVER_OUT, NAT, CLIENT_IN, OBSTACLES };

#define NEW_PORT "a TFTP server replies from a new port, "
#define SINGLE_PORT ", or let the server reply from port 69 (dnsmasq --tftp-single-port)"

static const struct {
    const char *why, *fix;
} texts[OBSTACLES] = {
    [NO_EXIT] = {"the boot server is in no subnet of the router, which has no exit",
        "give the router an exit, or use a server in one of its overlays"},
    [CLIENT_OUT] = {"no outbound rule of their firewalls allows the requests",
        "allow UDP port 69 to the boot server"},
    [SERVER_IN] = {"no inbound rule of the boot server's firewalls allows the requests",
        "allow UDP port 69 from the guests' overlay"},
    [SERVER_OUT] = {NEW_PORT "which no outbound rule of its firewalls allows",
        "allow it all UDP ports to the guests' overlay" SINGLE_PORT},
    [NAT] = {NEW_PORT "which the NAT of the router's exit does not admit",
        "use a server in an overlay of the router or an HTTP URL" SINGLE_PORT},
    [CLIENT_IN] = {NEW_PORT "which no inbound rule of the guests' firewalls allows",
        "allow all UDP ports from the boot server" SINGLE_PORT},
};

struct end_point {
    struct ip ip;
    const struct object *port; /* NULL: none has the address */
};

/* At the firewalls of the sender (`out`), or else of the receiver. */
static bool is_dropped(const struct intent *in, const struct end_point *from,
    const struct end_point *to, uint16_t port, bool out)
{
    const struct end_point *own = out ? from : to, *peer = out ? to : from;
    const struct firewall_packet p = {out, from->ip, to->ip, UDP, port, peer->port};
    return own->port && firewall_verdict(in, own->port, &p).kind == FIREWALL_DROPPED;
}

static bool drops_replies(const struct intent *in, const struct end_point *server,
    const struct end_point *client, bool out)
{
    return is_dropped(in, server, client, CLIENT_PORT_LOW, out) ||
           is_dropped(in, server, client, CLIENT_PORT_HIGH, out);
}

static void note_owner(void *ctx, const struct object *port)
{
    struct end_point *e = ctx;
    struct ip ip;
    if (port_ipv4(port, &ip) && ip_cmp(&ip, &e->ip) == 0)
        e->port = port;
}

/* As bits. */
static unsigned find_obstacles(const struct intent *in, const struct object *router,
    const struct end_point *client, struct end_point server)
{
    const struct router_exit x = router_exit_of(router);
    struct address_entry at;
    const bool is_outside = !router_address_at(in, router, &server.ip, ADDRESSES_INSIDE, &at);
    if (is_outside && x.type == EXIT_NONE)
        return 1u << NO_EXIT;
    /* The firewalls of a peer may be another project's, and are not examined. */
    if (!is_outside && at.use == ADDRESS_GUEST_ROUTE)
        server.port = at.owner;
    else if (!is_outside && at.use == ADDRESS_SUBNET)
        overlay_visit_ports(in, at.overlay, note_owner, &server);
    return (unsigned)is_dropped(in, client, &server, TFTP_PORT, true) << CLIENT_OUT |
           (unsigned)is_dropped(in, client, &server, TFTP_PORT, false) << SERVER_IN |
           (unsigned)drops_replies(in, &server, client, true) << SERVER_OUT |
           (unsigned)(is_outside && x.nat) << NAT |
           (unsigned)drops_replies(in, &server, client, false) << CLIENT_IN;
}

/* The first port of an overlay with the same server and firewalls stands for the others. */
struct state {
    const struct intent *in;
    struct map obstacles; /* unsigned, owned */
};

static unsigned obstacles_of(struct state *s, const struct object *port)
{
    const struct object *overlay = port ? port_overlay(s->in, port) : NULL;
    struct end_point client = {.port = port};
    struct boot_settings boot;
    if (!overlay || !(boot_settings_of(port, &boot) || boot_settings_of(overlay, &boot)) ||
        !boot.server.family || boot_first_tftp_file(&boot) == BOOT_FILES ||
        !overlay_router(s->in, overlay) || !port_ipv4(port, &client.ip) ||
        ip_cmp(&client.ip, &boot.server) == 0)
        return 0;
    struct buf key = BUF_INIT;
    buf_add(&key, &overlay->id, sizeof(overlay->id));
    buf_add(&key, &boot.server, sizeof(boot.server));
    if (value_get(port->spec, "firewall"))
        value_to_json(value_get(port->spec, "firewall"), 0, &key);
    unsigned *found = map_get(&s->obstacles, key.p, key.n);
    if (!found) {
        map_set(&s->obstacles, key.p, key.n, found = MEM_NEW(unsigned));
        *found = find_obstacles(
            s->in, overlay_router(s->in, overlay), &client, (struct end_point){boot.server});
    }
    buf_done(&key);
    return *found;
}

static void compare(
    struct state *before, struct state *after, const struct object *port, struct words *ports)
{
    yield();
    unsigned found = obstacles_of(after, port);
    if (found)
        found &= ~obstacles_of(before, intent_get(before->in, &port->id));
    for (enum obstacle i = 0; i < OBSTACLES; i++)
        if (found & 1u << i)
            words_add(&ports[i], port->name);
}

/* For a valid draft. The warnings are advisory, and each obstacle is given once. */
void draft_boot_warn(struct agent *a, struct draft *d)
{
    /* A scope without tenants lacks the server's port, and changes no network or firewall. */
    bool only_ports = d->before && !d->has_tenants;
    struct state before = {a->intent}, after = {only_ports ? a->intent : d->after};
    struct words ports[OBSTACLES] = {0};
    const struct object *o;
    for (const struct op *op = d->change->ops; op < ARRAY_END(d->change->ops, d->change->ops_n);
         op++)
        if (only_ports && op->type == OP_PUT && op->object->kind == KIND_PORT)
            compare(&before, &after, op->object, ports);
    for (size_t i = 0; !only_ports && (o = intent_each(d->after, KIND_PORT, &i));)
        compare(&before, &after, o, ports);
    map_done_with(&before.obstacles, free);
    map_done_with(&after.obstacles, free);
    for (enum obstacle i = 0; i < OBSTACLES && d->warnings.n < ERRS_MAX; i++) {
        if (!ports[i].n)
            continue;
        struct err *w = errs_add(&d->warnings);
        err_set(w, ERR_FIELD_CONFLICT,
            what("network boot by TFTP may fail for %s", words_text(&ports[i])), texts[i].why,
            fix("%s", texts[i].fix));
        err_detail(w, DETAIL_ADVISORY);
    }
}
