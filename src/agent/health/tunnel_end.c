/* tunnel_end.c: classifies remote endpoints (table in health/tunnel.h), and reports their
 * faults. */
#include "agent/health/tunnel_end.h"

#include <stdio.h>
#include <string.h>

#include "agent/cluster/maintenance.h"
#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/health/tunnel.h"
#include "agent/overlay/encryption.h"
#include "agent/requests/remedies.h"
#include "agent/status/peer_status.h"
#include "intent/kinds/encryption.h"
#include "intent/words.h"
#include "schema/action.h"

enum {
    IPV4_MTU_MIN = 68,
    DEAF_MS = 900, /* minimum duration of a one-way fault; an endpoint reports recovery at once */
    MTU_SETTLES_MS = 5000, /* one endpoint may apply a change this long before the other */
};

/* --- hellos ----------------------------------------------------------------------------------- */

void end_hears(struct tunnel_end *e, const struct hello *h)
{
    time_ms now = agent_now(e->agent);
    bool deaf = false;
    for (size_t i = 0; i < h->unheard_n && !deaf; i++)
        deaf = ID_EQ(&h->unheard[i], &e->agent->identity.self);
    e->tunnel->answers |= now - e->heard >= HELLO_SILENT_MS; /* reports the recovery at once */
    e->deaf_since = !deaf ? 0 : e->deaf_since ? e->deaf_since : now;
    e->heard = now;
    e->mtu = h->mtu;
    if (h->has_sequence)
        loss_note(&e->loss, h->sequence);
}

/* Whether hellos are expected: the remote agent supports them, and has created its endpoint. */
static bool says_hello(const struct tunnel_end *e)
{
    const struct cluster_member *m = e->is_member ? members_find(e->agent->members, &e->node)
                                                  : NULL;
    return m && member_says_hello(e->agent, m, &e->tunnel->overlay);
}

/* Whether the last ping ended well after the last hello. */
static bool is_pinged(const struct tunnel_end *e)
{
    return e->host->told >= e->heard + HELLO_EACH_MS / 2;
}

bool end_is_late(const struct tunnel_end *e, time_ms now)
{
    time_ms silent = now - e->heard;
    return silent >= HELLO_ASK_MS && silent < HELLO_SILENT_MS + HELLO_EACH_MS && says_hello(e);
}

/* --- classification --------------------------------------------------------------------------- */

/* The route to the endpoint does not use the underlay interface, so the packet filter drops the
 * tunnel's packets. Pings do not show that: they are bound to the underlay. */
static bool is_misrouted(const struct tunnel_end *e)
{
    uint32_t only = e->tunnel->only_link, routed = e->host->route_link;
    return only != 0 && routed != 0 && routed != only;
}

/* For an endpoint whose hellos have stopped, and whose host has been pinged since. */
static enum end_class class_of_quiet(const struct tunnel_end *e)
{
    const struct cluster_member *m = e->is_member ? members_find(e->agent->members, &e->node)
                                                  : NULL;
    bool speaks = says_hello(e) &&
                  witness_saw(e->agent, &e->node, e->heard + HELLO_EACH_MS + HELLO_ASKS_MS);
    if (is_misrouted(e))
        return END_UNCARRIED;
    if (e->host->answers)
        return speaks ? END_UNCARRIED : END_WELL;
    if (e->host->ever_answered || speaks || (m && m->state == MEMBER_DEAD))
        return END_SILENT;
    return END_WELL; /* it may drop pings */
}

static bool class_look(struct tunnel_end *e, time_ms now)
{
    enum end_class was = e->class;
    if (now - e->heard < HELLO_SILENT_MS) {
        e->class = e->deaf_since && e->heard - e->deaf_since >= DEAF_MS ? END_DEAF : END_WELL;
        if (e->class == END_DEAF && was != END_DEAF)
            far_host_route(e->host);
        if (e->host->ping_at == 0)
            far_host_ping(e->host); /* once, to learn whether it answers pings at all */
        far_host_measure(e->host, now);
        return e->class != was;
    }
    far_host_ping(e->host);
    if (is_pinged(e))
        e->class = class_of_quiet(e);
    return e->class != was;
}

/* The endpoints differ briefly while an MTU change propagates. */
static bool mtu_look(struct tunnel_end *e, time_ms now)
{
    bool differs = e->mtu && e->mtu != e->tunnel->mtu, was = e->unlike;
    if (!differs)
        e->unlike_since = 0;
    else if (e->unlike_since == 0)
        e->unlike_since = now;
    e->unlike = differs && now - e->unlike_since >= MTU_SETTLES_MS;
    return e->unlike != was;
}

/* Where the MTUs of the endpoints differ, that is the fault to report. */
static bool path_look(struct tunnel_end *e, time_ms now)
{
    const struct tunnel *t = e->tunnel;
    uint32_t size = (e->mtu && e->mtu < t->mtu ? e->mtu : t->mtu) + t->overhead;
    uint16_t was = e->path_limit;
    struct far_host *h = e->host;
    /* An MTU is raised, or a tunnel added, after the path was widened: an earlier result is out of
     * date, and so is that of a search which has begun already. */
    if (size > e->path_size && !e->path_limit && (h->path.result || h->path.probe))
        e->path_search = h->searches + 1;
    if (h->searches < e->path_search)
        h->search_at = now;
    e->path_size = size;
    far_host_check_path(h, (uint16_t)(size < UINT16_MAX ? size : UINT16_MAX), now);
    bool current = h->searches - (h->path.probe != 0) >= e->path_search;
    e->path_limit = current && h->path.result < size ? h->path.result : 0;
    return e->path_limit != was;
}

/* The figure in the state follows only large changes: each is sent to all nodes. */
static bool loss_look(struct tunnel_end *e)
{
    enum { STEP_PERCENT = 20 };
    unsigned after = e->loss.lossy ? loss_percent(&e->loss) : 0, before = e->reported_loss;
    if ((after == 0) != (before == 0) || after >= before + STEP_PERCENT ||
        before >= after + STEP_PERCENT)
        e->reported_loss = after;
    return e->reported_loss != before;
}

void end_reconfigured(struct tunnel_end *e)
{
    e->unlike = false;
    e->unlike_since = 0;
    if (e->path_limit >= e->tunnel->mtu + e->tunnel->overhead)
        e->path_limit = 0;
}

bool end_look(struct tunnel_end *e, time_ms now)
{
    bool moved = class_look(e, now);
    moved |= mtu_look(e, now);
    moved |= path_look(e, now);
    return loss_look(e) || moved;
}

/* --- reporting -------------------------------------------------------------------------------- */

/* An endpoint outside the cluster sends no hellos, so only pings show its state. */
static const char *state_text(const struct tunnel_end *e, time_ms now)
{
    static const char *const faults[END_CLASSES] = {
        [END_SILENT] = "silent", [END_UNCARRIED] = "not-carried", [END_DEAF] = "one-way"};
    bool reached = e->is_member ? e->mtu && now - e->heard < HELLO_SILENT_MS : e->host->rtt_us > 0;
    return e->class != END_WELL ? faults[e->class] : reached ? "reached" : "unknown";
}

struct value *tunnel_ends_value(const struct agent *a, const object_id *overlay)
{
    const struct tunnel *t = map_get(&a->tunnels->by_overlay, overlay->b, ID_BYTES);
    struct value *list = t ? value_list() : NULL;
    time_ms now = agent_now(a);
    char text[IP_TEXT];
    for (size_t i = 0; t && i < t->n; i++) {
        const struct tunnel_end *e = t->v[i];
        struct value *v = value_add(list, value_map());
        value_set_text(v, "node", e->is_member ? members_name(a->members, &e->node) : NULL);
        value_set_text(v, "address", ip_format(&e->at, text));
        value_set_text(v, "state", state_text(e, now));
        if (e->host->rtt_us)
            value_set_int(v, "rtt_us", e->host->rtt_us);
        if (e->mtu) {
            value_set_int(v, "heard_ms", now - e->heard);
            value_set_int(v, "mtu", e->mtu);
        }
        if (e->loss.n)
            value_set_int(v, "loss_percent", loss_percent(&e->loss));
        if (e->path_limit)
            value_set_int(v, "path_mtu", e->path_limit);
        if (t->encrypted)
            value_set_bool(v, "encrypted", true);
        if (t->encrypted && encryption_handshake_age(a, &e->node) >= 0)
            value_set_int(v, "handshake_s", encryption_handshake_age(a, &e->node));
    }
    return list;
}

static const char *name_of_link(const struct agent *a, uint32_t index)
{
    const struct netstate *s = converge_last_actual(a);
    for (size_t i = 0; i < s->links.n; i++)
        if (s->links.v[i].index == index)
            return s->links.v[i].name;
    return "another interface";
}

static void tell_no_handshake(
    const struct agent *a, const struct tunnel *t, const char *whom, struct err *ret)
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

static void tell_blocked(const struct tunnel *t, const char *what_, struct err *ret)
{
    char group[IP_TEXT];
    const char *packets = t->kind == LINK_GRETAP ? "GRE (IP protocol 47)"
                                                 : what("UDP port %u", t->port);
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

static void tell(const struct agent *a, const struct tunnel *t, const struct tunnel_end *e,
    size_t others, struct err *ret)
{
    char at[IP_TEXT], more[48] = "";
    const char *name = e->is_member ? members_name(a->members, &e->node) : "the endpoint";
    ip_format(&e->at, at);
    if (others)
        snprintf(more, sizeof(more), " and %zu other endpoint%s", others, others == 1 ? "" : "s");
    if (is_misrouted(e))
        err_set(ret, ERR_UNREACHABLE,
            what("%s (%s)%s: not routed through %s", name, at, more, t->under),
            why("the route to %s uses %s, but tunnel packets may use only the underlay interface "
                "%s",
                at, name_of_link(a, e->host->route_link), t->under),
            fix("route %s through %s; to see the route: ip route get %s", at, t->under, at));
    else if (e->class == END_SILENT)
        err_set(ret, ERR_UNREACHABLE,
            what("%s (%s)%s: no answer through %s", name, at, more, t->under),
            why("the endpoint responds neither through the tunnel nor to pings"),
            offer(fix("check that the remote host is up, and check the cable, trunk and VLAN tag "
                      "of %s at both ends",
                      t->under),
                remedy_ping(a->node, at)));
    else if (t->encrypted && !encryption_has_session(a, &e->node))
        tell_no_handshake(a, t, what("%s (%s)%s", name, at, more), ret);
    else if (t->encrypted)
        err_set(ret, ERR_UNREACHABLE,
            what("%s (%s)%s: encrypted packets do not get through", name, at, more),
            why("the remote host is reachable, but UDP port %d is blocked between the two hosts, "
                "or UDP port %u on %s",
                WIREGUARD_PORT, t->port, WIREGUARD_LINK),
            fix("allow both in the firewalls of both hosts; to list their rules: nft list "
                "ruleset"));
    else
        tell_blocked(t,
            e->class == END_DEAF
                ? what("%s (%s)%s: does not receive this node's tunnel packets", name, at, more)
                : what("%s (%s)%s: no tunnel packets arrive", name, at, more),
            ret);
}

static void tell_mtu(
    const struct agent *a, const struct tunnel *t, const struct tunnel_end *e, struct err *ret)
{
    const struct object *o = intent_get(intent_in_effect(a), &t->overlay);
    unsigned least = t->mtu < e->mtu ? t->mtu : e->mtu;
    const char *name = members_name(a->members, &e->node);
    err_set(ret, ERR_FIELD_RANGE,
        what("MTU mismatch: %u on this node, %u on %s", (unsigned)t->mtu, (unsigned)e->mtu, name),
        why("frames of more than %u bytes are dropped", least),
        offer(fix("give the underlay interface the same MTU on all nodes, or lower the overlay's "
                  "MTU to %u",
                  least),
            o ? action_set("match-overlay-mtu", o, "mtu", value_int(least)) : NULL));
}

static void tell_loss(
    const struct agent *a, const struct tunnel *t, const struct tunnel_end *e, struct err *ret)
{
    char at[IP_TEXT];
    ip_format(&e->at, at);
    err_set(ret, ERR_UNREACHABLE,
        what("packet loss of about %u %% from %s (%s)", e->reported_loss,
            members_name(a->members, &e->node), at),
        why("that percentage of the tunnel's keepalives does not arrive"),
        offer(fix("check %s at both ends, and the switches between them, for errors and congestion",
                  t->under[0] ? t->under : "the underlay"),
            action_param(remedy_ping(a->node, at), "count", value_int(50))));
}

static void tell_path_mtu(
    const struct agent *a, const struct tunnel *t, const struct tunnel_end *e, struct err *ret)
{
    const struct object *o = intent_get(intent_in_effect(a), &t->overlay);
    unsigned fits = e->path_limit > t->overhead ? e->path_limit - t->overhead : 0;
    char at[IP_TEXT];
    err_set(ret, ERR_FIELD_RANGE,
        what("the path MTU to %s (%s) is %u, and the tunnel needs %u",
            e->is_member ? members_name(a->members, &e->node) : "the endpoint",
            ip_format(&e->at, at), e->path_limit, (unsigned)t->mtu + t->overhead),
        why("the network drops larger packets, so frames of more than %u bytes are lost", fits),
        offer(
            fix("raise the MTU of the switches between the hosts, or lower the overlay's MTU to %u",
                fits),
            o && fits >= IPV4_MTU_MIN ? action_set("fit-path-mtu", o, "mtu", value_int(fits))
                                      : NULL));
}

bool end_is_drained(const struct tunnel_end *e)
{
    return e->is_member && member_is_drained(e->agent, &e->node);
}

bool tunnel_is_ill(
    struct agent *a, const struct tunnel *t, enum object_state *ret_state, struct err *ret_reason)
{
    const struct tunnel_end *lost = NULL, *unlike = NULL, *lossy = NULL, *narrow = NULL;
    size_t n = 0, drained = 0;
    for (size_t i = 0; i < t->n; i++) {
        const struct tunnel_end *e = t->v[i];
        if (end_is_drained(e)) {
            drained++;
            continue;
        }
        bool is_lost = e->class != END_WELL;
        n += is_lost;
        if (is_lost && !lost)
            lost = e;
        if (!is_lost && e->unlike && e->mtu != t->mtu && !unlike)
            unlike = e;
        if (e->reported_loss && !lossy)
            lossy = e;
        if (e->path_limit && !narrow)
            narrow = e;
    }
    *ret_state = lost && n + drained == t->n ? OBJ_NO_CONNECTIVITY : OBJ_DEGRADED;
    if (lost)
        tell(a, t, lost, n - 1, ret_reason);
    else if (unlike)
        tell_mtu(a, t, unlike, ret_reason);
    else if (lossy)
        tell_loss(a, t, lossy, ret_reason);
    else if (narrow)
        tell_path_mtu(a, t, narrow, ret_reason);
    const struct tunnel_end *reported = lost ? lost : unlike ? unlike : lossy ? lossy : narrow;
    if (reported && reported->is_member)
        err_peer(ret_reason, members_name(a->members, &reported->node));
    return reported != NULL;
}
