/* lease_report.c: what keeps the guests of a network from their addresses or from the outside, for
 * its state, doctor and metrics. */
#include "agent/tenant/leases_inner.h"

#include <stdlib.h>

#include "agent/converge/converge.h"
#include "agent/status/health.h"
#include "intent/words.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/kinds/switch_subnet.h"
#include "netcfg/nftables/part_switch.h"
#include "schema/action.h"

enum { POLL_MS = 3000, IDLE_POLL_MS = 60000 };

/* --- other DHCP servers ----------------------------------------------------------------------- */

/* The port at which the reply arrived; NULL: it was not in the network that the switch serves. */
static const struct netif *port_of_reply(
    const struct netstate *s, const struct object *o, const struct netelement *e, bool is_tagged)
{
    const struct netif *port = netstate_link(s, element_field(e, 0).text);
    struct netvlan key = {.vid = guest_vlan(o)};
    if (!port || !ifname_is_of(netif_name(port, NA_MASTER), o->name))
        return NULL;
    if (is_tagged)
        return key.vid != 0 && element_field(e, 2).number == key.vid ? port : NULL;
    memcpy(key.link, port->name, sizeof(key.link));
    const struct netvlan *vlan = netstate_vlan(s, &key);
    return key.vid == 0 || (vlan && vlan->pvid) ? port : NULL;
}

/* `seen`: the untagged and the tagged replies. */
static void find_other_server(
    struct agent *a, struct lease_network *n, const struct element_counts seen[2])
{
    const struct object *o = lease_network_object(a, n);
    const struct ip was = n->other_server;
    n->other_server = (struct ip){0};
    for (int is_tagged = 0; n->is_here && switch_has_service_link(o) && is_tagged < 2; is_tagged++)
        for (size_t i = 0; i < seen[is_tagged].n; i++) {
            const struct netelement *e = &seen[is_tagged].v[i].element;
            const struct netif *port = port_of_reply(converge_last_actual(a), o, e, is_tagged);
            if (!port)
                continue;
            n->other_server = element_field(e, 1).ip;
            memcpy(n->other_server_port, port->name, sizeof(n->other_server_port));
            if (ip_cmp(&was, &n->other_server) == 0)
                return;
        }
    health_changed_if(a, ip_cmp(&was, &n->other_server) != 0);
}

void leases_poll_other_servers(struct agent *a)
{
    struct guest_leases *g = a->guest_leases;
    struct element_counts seen[2] = {{0}};
    struct lease_network *n;
    bool is_needed = false;
    for (size_t i = 0; (n = lease_network_each(a, &i));)
        is_needed |= n->is_here && switch_has_service_link(lease_network_object(a, n));
    g->poll_at = agent_now(a) + (is_needed || g->overfull_until ? POLL_MS : IDLE_POLL_MS);
    if (health_changed_if(a, g->overfull_until && g->overfull_until <= agent_now(a)))
        g->overfull_until = 0;
    for (unsigned i = 0; is_needed && a->kernel->ops->elements && i < 2; i++)
        (void)a->kernel->ops->elements(
            a->kernel, PART_SWITCH, SWITCH_DHCP_SERVERS + i, NULL, &seen[i], NULL);
    for (size_t i = 0; (n = lease_network_each(a, &i));)
        find_other_server(a, n, seen);
    free(seen[0].v);
    free(seen[1].v);
}

/* --- faults ----------------------------------------------------------------------------------- */

struct usage {
    uint32_t leased, busy, configured, free;
    struct ip held; /* one that another machine has answered for; family 0: none */
};

static struct usage usage_of(const struct agent *a, const struct lease_network *n)
{
    struct usage u = {0};
    for (uint32_t i = 0; i < n->size; i++) {
        const struct ip ip = lease_range_at(&n->range, i);
        const struct guest_lease *l = lease_by_address(&n->table, &ip);
        const struct range_address *x = &n->addresses[i];
        const bool is_held = mac_is_unicast(&x->holder);
        uint32_t *count = l && !l->has_ended                        ? &u.leased
                          : x->status != LEASABLE                   ? &u.configured
                          : is_held || x->busy_until > agent_now(a) ? &u.busy
                                                                    : &u.free;
        ++*count;
        if (count == &u.busy && is_held)
            u.held = ip;
    }
    return u;
}

static void explain_full(
    const struct agent *a, const struct lease_network *n, const struct object *o, struct err *e)
{
    const struct usage u = usage_of(a, n);
    struct words absent = {0};
    for (size_t i = 0; i < n->nodes.n; i++) {
        const struct cluster_member *m = members_find(a->members, &n->nodes.v[i]);
        if (m && !member_is_reached(m) && !ID_EQ(&m->is.id, &a->identity.self))
            words_add(&absent, m->name);
    }
    const char *counts = why("of its %u addresses, %u are leased, %u are configured, and %u are "
                             "used by other machines",
        n->size, u.leased, u.configured, u.busy);
    err_set(e, ERR_LIMIT, what("the DHCP range of %s is full on %s", TITLE_OF(o), a->node),
        absent.n ? why("%s; the rest can be leased only by %s, which cannot be reached", counts,
                       words_text(&absent))
                 : counts,
        offer(fix("%senlarge the %s, lower lease_s, or release the leases of former guests",
                  absent.n ? "start or remove those nodes; or " : "",
                  value_get(o->spec, "dhcp_range") ? "dhcp_range" : "subnet"),
            action_call(NULL, "dhcp.leases", "network", o->name), action_show(o)));
    err_detail(e, "range-full");
}

static bool find_fault(
    const struct agent *a, const struct lease_network *n, const struct object *o, struct err *e)
{
    char ip[IP_TEXT], mac[MAC_TEXT];
    struct prefix server;
    if (mac_is_unicast(&n->server_rival) && guest_server_address(o, 4, &server))
        err_set(e, ERR_ADDRESS_TAKEN,
            what("another machine (%s) has the address %s of the DHCP server of %s",
                mac_format(&n->server_rival, mac), ip_format(&server.ip, ip), TITLE_OF(o)),
            why("the server takes the first address of dhcp_range, so neither guests nor hosts "
                "reach that machine reliably"),
            offer(fix("begin the range with an unused address"), action_show(o)));
    else if (n->is_full)
        explain_full(a, n, o, e);
    else if (a->guest_leases->overfull_until)
        err_set(e, ERR_LIMIT, what("new guests of %s get no lease on %s", TITLE_OF(o), a->node),
            why("the guests of one node have at most %d leases", LEASES_NODE_MAX),
            offer(fix("lower lease_s, or give some guests static leases"), action_show(o)));
    else if (n->other_server.family)
        err_set(e, ERR_IN_USE,
            what("another DHCP server (%s) answers on %s of %s", ip_format(&n->other_server, ip),
                TITLE_OF(o), a->node),
            why("its replies arrived through %s in the last %d minutes, so guests may get their "
                "address from either server",
                n->other_server_port, DHCP_SERVER_SEEN_S / 60),
            offer(
                fix("turn that server off in this network, or remove dhcp_range"), action_show(o)));
    else
        return false;
    return true;
}

/* Many hosts have no IPv6, so only a switch without IPv4 needs it. */
static void note_missing_exit(struct agent *a, const struct object *o)
{
    const struct netif *l = netstate_link_of(converge_desired(a), &o->id, o->name);
    struct err e;
    const uint8_t family = overlay_subnet(o, 4, &(struct prefix){0}) ? 4 : 6;
    if (!l || object_value(o, "nat_interfaces", a->node) ||
        netstate_leads_outside(converge_last_actual(a), family))
        return;
    err_set(&e, ERR_UNREACHABLE,
        what("guests of %s cannot reach the outside on %s", TITLE_OF(o), a->node),
        why("the host has no IPv%u default route, or only one from a routing daemon", family),
        offer(
            fix("give the host a default route, or list its outside interfaces in nat_interfaces"),
            action_show(o)));
    health_note(a, &o->id, OBJ_DEGRADED, &e);
}

void leases_faults(struct agent *a)
{
    const struct lease_network *n;
    const struct object *o;
    struct err e;
    for (size_t i = 0; (n = lease_network_each(a, &i));)
        if (n->is_here && n->is_known && (o = lease_network_object(a, n)) &&
            find_fault(a, n, o, &e))
            health_note(a, &n->id, OBJ_DEGRADED, &e);
    for (size_t i = 0;
         a->founded && (o = intent_each_on(intent_in_effect(a), a->node, KIND_SWITCH, &i));)
        if (switch_subnet_overlaps(converge_last_actual(a), o, a->node, false, &e))
            health_note(a, &o->id, OBJ_DEGRADED, &e);
        else if (switch_has_nat(o))
            note_missing_exit(a, o);
}

static void check_holders(const struct agent *a, const struct lease_network *n, struct checks *ret)
{
    const struct object *o = n->is_here && n->is_known ? lease_network_object(a, n) : NULL;
    const struct ip held = o ? usage_of(a, n).held : (struct ip){0};
    if (held.family)
        checks_add(ret, "guests: leases", CHECK_WARN,
            what("another machine uses %s, in the DHCP range of %s",
                ip_format(&held, (char[IP_TEXT]){0}), TITLE_OF(o)),
            why("a guest can get that address while the machine does not answer"),
            offer(fix("keep the addresses of other machines out of dhcp_range"), action_show(o)));
}

/* Only warnings: any guest can cause them. */
void leases_checks(const struct agent *a, struct checks *ret)
{
    const struct lease_network *n;
    const struct object *o;
    for (size_t i = 0; (n = lease_network_each(a, &i));)
        check_holders(a, n, ret);
    for (size_t i = 0; (n = lease_network_each(a, &i));)
        if (n->limited_until > agent_now(a) && (o = lease_network_object(a, n)))
            checks_add(ret, "guests: leases", CHECK_WARN,
                what("a MAC address behind %s got no lease of %s", n->limited_port, TITLE_OF(o)),
                why("that interface has reached the limit of %u leases", leases_per_port(o)),
                offer(fix("if its guest has more machines behind it, raise leases_per_port"),
                    action_show(o)));
}

/* --- metrics ---------------------------------------------------------------------------------- */

METRIC(dhcp_addresses, gauge, "name state",
    "Addresses in the DHCP range of a switch or overlay: leased, configured, busy or free.");
METRIC(dhcp_refused, counter, "name reason",
    "Requests for a new lease that this node has refused, because of a limit or a full range.");
const struct metric *const leases_metrics[] = {M_dhcp_addresses, M_dhcp_refused, NULL};

void leases_sample(struct agent *a, struct exposition *x)
{
    const struct lease_network *n;
    const struct object *o;
    for (size_t i = 0; (n = lease_network_each(a, &i));) {
        if (!n->is_here || !n->is_known || !(o = lease_network_object(a, n)) ||
            intent_find(intent_in_effect(a), o->kind, o->name, a->node, NULL) != o)
            continue;
        const struct usage u = usage_of(a, n);
        exposition_add(x, M_dhcp_addresses, u.leased, LABELS(o->name, "leased"));
        exposition_add(x, M_dhcp_addresses, u.configured, LABELS(o->name, "configured"));
        exposition_add(x, M_dhcp_addresses, u.busy, LABELS(o->name, "busy"));
        exposition_add(x, M_dhcp_addresses, u.free, LABELS(o->name, "free"));
        exposition_add(x, M_dhcp_refused, n->refused_limit, LABELS(o->name, "limit"));
        exposition_add(x, M_dhcp_refused, n->refused_full, LABELS(o->name, "full"));
    }
}
