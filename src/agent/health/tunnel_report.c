/* tunnel_report.c: reports the state of tunnels as faults, in the API and as metrics. A tunnel has
 * the state of its mesh, amended by its exceptions. */
#include <stdio.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/health/tunnel_inner.h"
#include "agent/overlay/encryption.h"
#include "agent/requests/remedies.h"
#include "agent/status/blocked_ports.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/advice.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/encryption.h"
#include "netcfg/state/link_title.h"
#include "schema/action.h"
#include "schema/err_value.h"

enum {
    IPV4_MTU_MIN = 68,
    LOCAL_FAULT_ENDS_MIN = 3, /* with fewer, the fault may as well be that of the remote hosts */
};

/* --- the state of a tunnel -------------------------------------------------------------------- */

struct view {                       /* of one remote endpoint of one tunnel */
    const struct tunnel_path *path; /* NULL: there is none */
    enum end_class class;
    const struct measures *mtu, *loss;
    uint16_t path_limit;
};

/* Both may be NULL. */
static struct view view_of(const struct tunnel_end *e, const struct exception *x)
{
    if (!e)
        return (struct view){0};
    struct view v = {e->path, e->path->class, &e->measures, &e->measures, e->path_limit};
    if (!x)
        return v;
    if (v.class == END_WELL)
        v.class = x->uncarried ? END_UNCARRIED : x->deaf ? END_DEAF : END_WELL;
    if (x->measures.mtu)
        v.mtu = &x->measures;
    if (!e->measures.reported_loss && x->measures.loss.n)
        v.loss = &x->measures;
    return v;
}

static void summary_add(struct mesh_summary *s, const struct tunnel_end *e)
{
    bool is_lost = e->path->class != END_WELL;
    bool is_dead = is_lost && e->path->is_member && !e->path->reached;
    s->lost_n += is_lost;
    s->dead_n += is_dead;
    if (is_dead && !s->dead)
        s->dead = e;
    bool is_silent = !is_dead && e->path->class == END_SILENT;
    s->silent_n += is_silent;
    if (is_silent && !s->silent)
        s->silent = e;
    if (is_lost && !is_dead && !is_silent && !s->lost)
        s->lost = e;
    s->lossy_n += !is_lost && e->measures.reported_loss;
    s->narrow_n += !is_lost && e->path_limit;
    if (!is_lost && e->measures.unlike && !s->unlike)
        s->unlike = e;
    if (!is_lost && e->measures.reported_loss && !s->lossy)
        s->lossy = e;
    if (!is_lost && e->path_limit && !s->narrow)
        s->narrow = e;
    if (e->path_limit && (s->path_mtu == 0 || e->path_limit < s->path_mtu))
        s->path_mtu = e->path_limit;
    s->loss_percent = (unsigned)longer(s->loss_percent, loss_percent(&e->measures.loss));
    s->rtt_us = longer(s->rtt_us, e->path->host->rtt_us);
}

static const struct mesh_summary *summary_of(const struct agent *a, struct mesh *m)
{
    struct mesh_summary *s = &m->summary;
    if (s->generation == a->tunnels->generation)
        return s;
    *s = (struct mesh_summary){.generation = a->tunnels->generation};
    for (size_t i = 0; i < m->ends.n; i++) {
        const struct tunnel_end *e = &m->ends.v[i];
        if (m->transport.encrypted)
            s->without_handshake += !encryption_has_session(a, &e->path->key.node);
        if (e->path->drained)
            s->drained_n++;
        else
            summary_add(s, e);
    }
    /* The more frequent symptom stands for all. */
    if (2 * s->silent_n >= s->lost_n - s->dead_n)
        s->lost = s->silent;
    a->tunnels->visits += m->ends.n;
    return s;
}

struct tunnel_state {
    const struct mesh_summary *mesh;
    struct view lost, unlike, lossy, narrow;
    size_t lost_n;
    unsigned loss_percent;
    size_t lossy_n;
};

static struct tunnel_state state_of(const struct agent *a, const struct tunnel *t)
{
    const struct mesh_summary *m = summary_of(a, t->mesh);
    struct tunnel_state s = {m, view_of(m->lost, NULL), view_of(m->unlike, NULL),
        view_of(m->lossy, NULL), view_of(m->narrow, NULL), m->lost_n, m->loss_percent, m->lossy_n};
    void *p;
    for (size_t i = 0; map_each(&t->exceptions, &i, NULL, NULL, &p);) {
        const struct exception *x = p;
        if (x->path->drained || x->path->class != END_WELL)
            continue;
        struct view v = view_of(mesh_end(t->mesh, &x->path->key.node), x);
        s.lost_n += v.class != END_WELL;
        /* A fault of this overlay alone comes first, unless most paths are lost: the other overlays
         * show those of the mesh. */
        bool is_first = 2 * (m->lost_n - m->dead_n) <= t->mesh->ends.n;
        if (v.class != END_WELL && (!s.lost.path || (is_first && s.lost.path->class != END_WELL)))
            s.lost = v;
        if (v.class == END_WELL && v.mtu->unlike && !s.unlike.path)
            s.unlike = v;
        s.lossy_n += v.loss == &x->measures && v.loss->reported_loss;
        if (v.loss->reported_loss && !s.lossy.path)
            s.lossy = v;
        s.loss_percent = (unsigned)longer(s.loss_percent, loss_percent(&v.loss->loss));
    }
    return s;
}

/* --- the API ---------------------------------------------------------------------------------- */

/* An endpoint outside the cluster sends no keepalives, so only pings show its state. */
static bool is_reached(const struct agent *a, const struct tunnel *t, const struct tunnel_end *e)
{
    if (!e->path->is_member)
        return e->path->host->rtt_us > 0;
    return e->heard >= t->added && !path_is_silent(a, e->path, agent_now(a)) &&
           (e->overlays == t->mesh->tunnels.n || path_expects(a, e->path, t));
}

static struct value *end_value(
    const struct agent *a, const struct tunnel *t, const struct tunnel_end *e)
{
    static const char *const faults[END_CLASSES] = {
        [END_SILENT] = "silent", [END_UNCARRIED] = "not-carried", [END_DEAF] = "one-way"};
    const struct tunnel_path *p = e->path;
    const struct exception *x = exception_find(t, p);
    struct view view = view_of(e, x);
    struct value *v = value_map();
    char text[IP_TEXT];
    value_set_text(v, "node", p->is_member ? members_name(a->members, &p->key.node) : NULL);
    value_set_text(v, "address", ip_format(&p->address, text));
    value_set_text(v, "state",
        view.class != END_WELL ? faults[view.class]
        : is_reached(a, t, e)  ? "reached"
                               : "unknown");
    if (p->host->rtt_us)
        value_set_int(v, "rtt_us", p->host->rtt_us);
    if (view.mtu->mtu) {
        value_set_int(v, "heard_ms", agent_now(a) - (x && x->uncarried ? x->heard : p->heard));
        value_set_int(v, "mtu", view.mtu->mtu);
    }
    if (view.loss->loss.n)
        value_set_int(v, "loss_percent", loss_percent(&view.loss->loss));
    if (e->path_limit)
        value_set_int(v, "path_mtu", e->path_limit);
    if (p->key.encrypted)
        value_set_bool(v, "encrypted", true);
    if (p->key.encrypted && encryption_handshake_age(a, &p->key.node) >= 0)
        value_set_int(v, "handshake_s", encryption_handshake_age(a, &p->key.node));
    return v;
}

struct value *tunnel_ends_value(const struct agent *a, const object_id *overlay)
{
    const struct tunnel *t = map_get(&a->tunnels->by_overlay, overlay->b, ID_BYTES);
    struct value *list = t ? value_list() : NULL;
    for (size_t i = 0; t && i < t->mesh->ends.n; i++)
        value_add(list, end_value(a, t, &t->mesh->ends.v[i]));
    return list;
}

struct value *tunnels_status(const struct agent *a)
{
    const struct tunnels *l = a->tunnels;
    struct err e;
    bool is_overloaded = overload_reason(a, &e);
    struct value *v = is_overloaded || l->by_overlay.n > 0 ? value_map() : NULL;
    if (l->by_overlay.n > 0) {
        value_set_int(v, "interval_ms", l->interval);
        value_set_int(v, "round_ms", l->round);
    }
    if (is_overloaded)
        value_set(v, "overload", err_to_value(&e));
    return v;
}

/* --- faults ----------------------------------------------------------------------------------- */

static const char *name_of(const struct agent *a, const struct view *e)
{
    return e->path->is_member ? members_name(a->members, &e->path->key.node) : "the endpoint";
}

static void tell_no_handshake(
    const struct agent *a, const struct transport *t, const char *whom, struct err *ret)
{
    const struct netif *under = netstate_link(converge_last_actual(a), t->under);
    bool routed = under && netif_is_routed(under);
    err_set(ret, ERR_UNREACHABLE, what("%s: no WireGuard handshake", whom),
        why("the remote host is reachable, but UDP port %d is blocked between the two hosts%s; "
            "a new tunnel may only be waiting for WireGuard's next attempt, made every 5 s",
            WIREGUARD_PORT, routed ? ", or they cannot reach each other's uplink addresses" : ""),
        fix("allow UDP port %d in the firewalls of both hosts%s; to list their rules: nft list "
            "ruleset",
            WIREGUARD_PORT, routed ? ", and route the subnets of the uplinks" : ""));
}

/* 0: GRE. */
static uint16_t transport_port(const struct transport *t)
{
    return t->encrypted ? WIREGUARD_PORT : t->kind == LINK_GRETAP ? 0 : t->port;
}

#define PACKETS_OF(port) ((port) ? what("UDP port %u", port) : "GRE (IP protocol 47)")

static void tell_blocked(const struct transport *t, const char *what_, struct err *ret)
{
    char group[IP_TEXT];
    const char *packets = PACKETS_OF(transport_port(t));
    const char *besides = t->group.family
                              ? what(", or the underlay does not deliver the multicast group %s",
                                    ip_format(&t->group, group))
                          : t->kind == LINK_GENEVE
                              ? ", or a route's source address is not that of the endpoint"
                              : "";
    err_set(ret, ERR_UNREACHABLE, what_,
        why("the remote host is reachable, but %s is blocked between the two hosts%s", packets,
            besides),
        fix("allow %s in the firewalls of both hosts%s; to list their rules: nft list ruleset",
            packets,
            t->group.family ? ", and check multicast snooping and the TTL on the underlay" : ""));
}

/* The link works, since the remote host or a gateway answers ARP or neighbour discovery. */
static void tell_unanswered(
    const struct transport *t, const struct view *e, const char *what_, struct err *ret)
{
    bool is_routed = e->path->host->hop == HOP_GATEWAY;
    err_set(ret, ERR_UNREACHABLE, what_,
        why("%s answers on the link, but the endpoint responds neither through the tunnel nor to "
            "pings",
            is_routed ? "the gateway" : "the remote host"),
        fix("%sallow %s in the firewalls of both hosts",
            is_routed ? "check that the remote host is up, and the routes in both directions; "
                      : "",
            PACKETS_OF(transport_port(t))));
}

static void tell_vni_blocked(const char *what_, struct err *ret)
{
    err_set(ret, ERR_UNREACHABLE, what_,
        why("other overlays reach the remote host, so only this overlay's packets are dropped"),
        fix("look for a rule that matches its VNI, in the firewalls of both hosts and between "
            "them; to list the hosts' rules: nft list ruleset"));
}

/* false: NAT is not the cause, as far as is known. */
static bool tell_nat(const struct agent *a, const struct tunnel *t, const struct view *e,
    const char *whom, struct err *ret)
{
    const struct tunnel_path *p = e->path;
    const struct object *o = intent_get(intent_in_effect(a), &t->overlay);
    const struct nat_evidence *seen = path_nat_evidence(a, p);
    if (!o || p->class == END_WELL || (p->crosses_nat && p->class != END_SILENT))
        return false; /* other overlays, or pings, cross it */
    const struct nat_overlay overlay = nat_overlay_of(o);
    if (seen && nat_explain(a, &overlay, name_of(a, e), seen, whom, ERR_UNREACHABLE, ret))
        return true;
    if (p->crosses_nat)
        nat_explain_silence(a, name_of(a, e), p->address.family, whom, ret);
    return p->crosses_nat;
}

/* false: neither node has found a rule that drops the packets, or the link itself is broken. */
static bool tell_firewall(
    const struct agent *a, const struct transport *t, const struct view *e, struct err *ret)
{
    const struct tunnel_path *p = e->path;
    if (p->class == END_WELL || path_is_misrouted(p) ||
        (p->class == END_SILENT && (p->host->hop == HOP_SILENT || p->host->no_route)))
        return false;
    const node_id *const ends[] = {&a->identity.self, &p->key.node};
    for (size_t i = 0; i < ARRAY_LEN(ends); i++)
        if (node_blocks_tunnel(a, ends[i], transport_port(t), ret) ||
            (t->encrypted && node_blocks_tunnel(a, ends[i], t->port, ret)))
            return true;
    return false;
}

static void tell(const struct agent *a, const struct tunnel *tunnel, const struct view *e,
    size_t others, struct err *ret)
{
    const struct transport *t = &tunnel->mesh->transport;
    char at[IP_TEXT], more[48] = "";
    const char *name = name_of(a, e);
    const struct netif *routed = far_host_route_link(e->path->host);
    const char *link = routed && e->path->host->route_in_mesh ? routed->name : t->under;
    const char *under = LINK_TITLE(converge_desired(a), link);
    const char *symptom = e->class == END_DEAF ? "does not receive this node's tunnel packets"
                                               : "no tunnel packets arrive";
    ip_format(&e->path->address, at);
    if (others)
        snprintf(more, sizeof(more), " and %zu other endpoint%s", others, others == 1 ? "" : "s");
    if (tell_firewall(a, t, e, ret) ||
        tell_nat(a, tunnel, e, what("%s (%s)%s", name, at, more), ret))
        return;
    if (path_is_misrouted(e->path))
        err_set(ret, ERR_UNREACHABLE,
            what("%s (%s)%s: not routed through %s", name, at, more, t->under),
            why("the route to %s uses %s, but tunnel packets may use only the underlay interface "
                "%s",
                at, routed ? routed->name : "another interface", t->under),
            fix("route %s through %s; to see the route: ip route get %s", at, under, at));
    else if (e->class == END_SILENT && e->path->host->no_route && !e->path->host->ask.link[0])
        err_set(ret, ERR_UNREACHABLE, what("%s (%s)%s: no route", name, at, more),
            why("this host has no route to the endpoint, or none through an interface with a link"),
            fix("check the links and the routes between the hosts; to see the route: ip route "
                "get %s",
                at));
    else if (e->class == END_SILENT && e->path->host->hop > HOP_SILENT)
        tell_unanswered(t, e, what("%s (%s)%s: no answer through %s", name, at, more, link), ret);
    else if (e->class == END_SILENT)
        err_set(ret, ERR_UNREACHABLE, what("%s (%s)%s: no answer through %s", name, at, more, link),
            why("the endpoint responds neither through the tunnel nor to pings"),
            offer(fix("check that the remote host is up, and check the cable, trunk and VLAN tag "
                      "of %s at both ends",
                      under),
                remedy_ping(a->node, at)));
    else if (t->encrypted && !encryption_has_session(a, &e->path->key.node))
        tell_no_handshake(a, t, what("%s (%s)%s", name, at, more), ret);
    else if (t->encrypted)
        err_set(ret, ERR_UNREACHABLE,
            what("%s (%s)%s: encrypted packets do not get through", name, at, more),
            why("the remote host is reachable, but UDP port %d is blocked between the two hosts, "
                "or UDP port %u inside WireGuard",
                WIREGUARD_PORT, t->port),
            fix("allow both in the firewalls of both hosts, the second on the WireGuard interface "
                "%s; to list their rules: nft list ruleset",
                WIREGUARD_LINK));
    else if (e->path->class == END_WELL)
        tell_vni_blocked(what("%s (%s)%s: %s", name, at, more, symptom), ret);
    else
        tell_blocked(t, what("%s (%s)%s: %s", name, at, more, symptom), ret);
}

static void tell_mtu(
    const struct agent *a, const struct tunnel *t, const struct view *e, struct err *ret)
{
    const struct object *o = intent_get(intent_in_effect(a), &t->overlay);
    unsigned least = t->mesh->transport.mtu < e->mtu->mtu ? t->mesh->transport.mtu : e->mtu->mtu;
    bool is_here = least == t->mesh->transport.mtu;
    unsigned needed = (is_here ? e->mtu->mtu : t->mesh->transport.mtu) + t->mesh->overhead;
    const char *name = name_of(a, e), *smaller = is_here ? a->node : name;
    err_set(ret, ERR_FIELD_RANGE,
        what("MTU mismatch: %u on this node, %u on %s", (unsigned)t->mesh->transport.mtu,
            (unsigned)e->mtu->mtu, name),
        why("frames of more than %u bytes are dropped", least),
        offer(fix("raise the MTU of the underlay interface on %s to %u, or lower that of the "
                  "overlay and of all its guests to %u",
                  smaller, needed, least),
            o ? advice_underlay_mtu(intent_in_effect(a), o, smaller, needed) : NULL,
            o ? action_set("match-overlay-mtu", o, "mtu", value_int(least)) : NULL));
}

static void tell_loss(
    const struct agent *a, const struct tunnel *t, const struct view *e, struct err *ret)
{
    char at[IP_TEXT];
    ip_format(&e->path->address, at);
    err_set(ret, ERR_UNREACHABLE,
        what("packet loss of about %u %% from %s (%s)", e->loss->reported_loss, name_of(a, e), at),
        why("that percentage of the tunnel's keepalives does not arrive"),
        offer(fix("check %s at both ends, and the switches between them, for errors and congestion",
                  t->mesh->transport.under[0]
                      ? LINK_TITLE(converge_desired(a), t->mesh->transport.under)
                      : "the underlay"),
            action_param(remedy_ping(a->node, at), "count", value_int(50))));
}

static void tell_path_mtu(const struct agent *a, const struct tunnel *t, const struct view *e,
    const char *whom, struct err *ret)
{
    const struct object *o = intent_get(intent_in_effect(a), &t->overlay);
    unsigned fits = e->path_limit > t->mesh->overhead ? e->path_limit - t->mesh->overhead : 0;
    err_set(ret, ERR_FIELD_RANGE,
        what("the path MTU to %s is %u, and the tunnel needs %u", whom, e->path_limit,
            (unsigned)t->mesh->transport.mtu + t->mesh->overhead),
        why("the network drops larger packets, so frames of more than %u bytes are lost", fits),
        offer(
            fix("raise the MTU of the switches between the hosts, or lower the overlay's MTU to %u",
                fits),
            o && fits >= IPV4_MTU_MIN ? action_set("fit-path-mtu", o, "mtu", value_int(fits))
                                      : NULL));
}

static bool is_most_ends(const struct mesh *m, size_t n)
{
    const struct mesh_summary *s = &m->summary;
    return n >= LOCAL_FAULT_ENDS_MIN && n > s->lost_n - s->dead_n &&
           2 * n > m->ends.n - s->drained_n - s->lost_n;
}

/* The change that creates an overlay has warned of unreachable nodes, and must not fail because of
 * them. So a new tunnel reports them only after the keepalive timeout. */
static bool defer_report(struct agent *a, const struct tunnel *t)
{
    time_ms at = t->added + HELLO_SILENT_MS;
    if (at <= agent_now(a))
        return false;
    if (a->tunnels->report_at == 0 || at < a->tunnels->report_at)
        a->tunnels->report_at = at;
    return true;
}

/* A symptom on most paths is a fault at this node. It goes before the faults of other nodes, which
 * those report themselves, and has this node as its peer. false: there is none. */
static bool tell_local(
    const struct agent *a, const struct tunnel *t, const struct tunnel_state *s, struct err *ret)
{
    const struct mesh *m = t->mesh;
    const char *under = m->transport.under[0] ? LINK_TITLE(converge_desired(a), m->transport.under)
                                              : "the underlay";
    if (is_most_ends(m, s->lossy_n)) {
        err_set(ret, ERR_UNREACHABLE, what("packet loss from most endpoints, through %s", under),
            why("keepalives from most other hosts are lost, so the fault is near this one"),
            offer(fix("check %s, its cable and its switch port for errors and congestion", under),
                action_nics(a->node)));
    } else if (is_most_ends(m, m->summary.narrow_n)) {
        tell_path_mtu(a, t, &s->narrow, "most endpoints", ret);
    } else {
        return false;
    }
    err_peer(ret, a->node);
    return true;
}

/* A node that gossip does not reach either is reported as such, so it hides no other fault. */
static void tunnel_judge(struct agent *a, const struct tunnel *t)
{
    struct tunnel_state s = state_of(a, t);
    char at[IP_TEXT];
    const struct view dead = view_of(s.mesh->dead, NULL);
    const struct view *reported = s.lost.path     ? &s.lost
                                  : s.unlike.path ? &s.unlike
                                  : s.lossy.path  ? &s.lossy
                                  : s.narrow.path ? &s.narrow
                                                  : &dead;
    struct err e;
    if (!reported->path || (reported == &dead && defer_report(a, t)))
        return;
    if (tell_local(a, t, &s, &e)) {
        health_note(a, &t->overlay, OBJ_DEGRADED, &e);
        return;
    }
    size_t only_here = s.lost_n - s.mesh->lost_n;
    size_t alike = reported->path->class == END_WELL ? only_here : s.mesh->lost_n - s.mesh->dead_n;
    if (reported == &s.lost)
        tell(a, t, reported, alike - 1, &e);
    else if (reported == &s.unlike)
        tell_mtu(a, t, reported, &e);
    else if (reported == &s.lossy)
        tell_loss(a, t, reported, &e);
    else if (reported == &s.narrow)
        tell_path_mtu(a, t, reported,
            what("%s (%s)", name_of(a, reported), ip_format(&reported->path->address, at)), &e);
    else
        tell(a, t, reported, s.mesh->dead_n - 1, &e);
    if (reported->path->is_member && !e.peer[0])
        err_peer(&e, name_of(a, reported));
    bool all_lost = s.lost_n > 0 && s.lost_n + s.mesh->drained_n == t->mesh->ends.n;
    health_note(a, &t->overlay, all_lost ? OBJ_NO_CONNECTIVITY : OBJ_DEGRADED, &e);
}

void tunnels_judge(struct agent *a)
{
    void *t;
    for (size_t i = 0; map_each(&a->tunnels->by_overlay, &i, NULL, NULL, &t);)
        tunnel_judge(a, t);
}

/* --- metrics ---------------------------------------------------------------------------------- */

METRIC(tunnel_loss_percent, gauge, "name device",
    "Highest packet loss from a remote endpoint, over its last 32 keepalives.");
METRIC(tunnel_round_trip_max_seconds, gauge, "name device",
    "Highest current round-trip time to a remote endpoint, over the underlay.");
METRIC(tunnel_path_mtu_bytes, gauge, "name device",
    "The smallest path MTU, if a path drops the largest packets of the tunnel.");
METRIC(tunnel_ends_without_handshake, gauge, "name device",
    "Remote endpoints of an encrypted overlay without a WireGuard handshake in the last 3 "
    "minutes.");
METRIC(tunnel_ends, gauge, "name device", "Remote endpoints of an overlay.");
METRIC(tunnel_ends_unreached, gauge, "name device",
    "Remote endpoints of an overlay that are unreachable.");

METRIC(keepalives_sent, counter, "", "Keepalive packets sent, with the kernel's copies.");
METRIC(keepalives_received, counter, "", "Keepalive packets received.");
METRIC(
    keepalives_dropped, counter, "", "Keepalive packets lost to this node's full receive queue.");
METRIC(probe_overloads, counter, "cause",
    "Polls in which this node lost probes itself; the cause is socket, budget, stall or vlan.");
METRIC(keepalive_interval_seconds, gauge, "", "Interval of this node's keepalives on each path.");
METRIC(keepalive_round_seconds, gauge, "", "Interval of this node's keepalives on each tunnel.");
METRIC(keepalive_misses_untracked, counter, "",
    "Deviations of single tunnels that were not followed up, because too many were open.");

const struct metric *const tunnel_metrics[] = {M_tunnel_loss_percent,
    M_tunnel_round_trip_max_seconds, M_tunnel_path_mtu_bytes, M_tunnel_ends_without_handshake,
    M_tunnel_ends, M_tunnel_ends_unreached, M_keepalives_sent, M_keepalives_received,
    M_keepalives_dropped, M_probe_overloads, M_keepalive_interval_seconds,
    M_keepalive_round_seconds, M_keepalive_misses_untracked, NULL};

static void tunnel_sample(const struct agent *a, const struct tunnel *t, struct exposition *x)
{
    const struct object *o = intent_get(intent_in_effect(a), &t->overlay);
    char device[IFNAME_BYTES];
    if (!o)
        return;
    struct tunnel_state s = state_of(a, t);
    render_overlay_device(&o->id, device);
    if (overlay_has_device_per_end(o))
        ifname_copy(device, o->name); /* their switch */
    const char *const *labels = LABELS(o->name, device);
    exposition_add(x, M_tunnel_ends, t->mesh->ends.n, labels);
    exposition_add(x, M_tunnel_ends_unreached, s.lost_n, labels);
    exposition_add(x, M_tunnel_loss_percent, s.loss_percent, labels);
    if (s.mesh->rtt_us)
        exposition_add(x, M_tunnel_round_trip_max_seconds, ms_rounded_up(s.mesh->rtt_us), labels);
    if (s.mesh->path_mtu)
        exposition_add(x, M_tunnel_path_mtu_bytes, s.mesh->path_mtu, labels);
    if (t->mesh->transport.encrypted)
        exposition_add(x, M_tunnel_ends_without_handshake, s.mesh->without_handshake, labels);
}

void tunnels_sample(struct agent *a, struct exposition *x)
{
    struct tunnels *l = a->tunnels;
    void *t;
    l->generation++; /* the figures of a summary change without a new verdict */
    for (size_t i = 0; map_each(&l->by_overlay, &i, NULL, NULL, &t);)
        tunnel_sample(a, t, x);
    exposition_add(x, M_keepalives_sent, l->sent, NULL);
    exposition_add(x, M_keepalives_received, l->received, NULL);
    exposition_add(x, M_keepalives_dropped, l->dropped, NULL);
    exposition_add(x, M_keepalive_misses_untracked, l->exceptions.refused, NULL);
    for (enum overload_cause cause = 0; cause < OVERLOAD_CAUSES; cause++)
        exposition_add(
            x, M_probe_overloads, l->overload.counts[cause], LABELS(overload_cause_text(cause)));
    if (l->by_overlay.n == 0)
        return;
    exposition_add(x, M_keepalive_interval_seconds, (uint64_t)l->interval, NULL);
    exposition_add(x, M_keepalive_round_seconds, (uint64_t)l->round, NULL);
}
