/* lockout_witnesses.c: see rollback/lockout_witnesses.h.
 *
 * IPv4 and IPv6 form separate classes, except for members: an operator who uses one family is not
 * helped by the other. */
#include "agent/rollback/lockout_witnesses.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/peers/call.h"
#include "agent/probe/probe.h"
#include "agent/probe/reachability.h"
#include "agent/requests/reply.h"
#include "base/mem.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/management.h"
#include "netcfg/state/vrf.h"

enum witness_class { CLASS_GATEWAY, CLASS_MEMBER, CLASS_NEIGHBOUR, CLASS_REMOTE, CLASS_SESSION };

enum { PATHS_MAX = 8, REPLIES_MAX = 256, MEMBERS_TRIED_MAX = 64, NAMES_SHOWN = 3 };

struct path { /* a request that is waiting for its answer */
    struct ip ip;
    char link[IFNAME_BYTES];
};

struct lockout_witness {
    enum witness_class class;
    struct ip ip;   /* as before the change */
    uint8_t family; /* of its class; 0 for members */
    node_id member;
    struct ip local; /* of a session */
    bool confirmed, answered;
    struct path paths[PATHS_MAX];
    size_t paths_n;
    uint64_t ping;
    struct agent_task *call;
};

/* Each SSH session's first hop is a class of its own, as are the clients of each local address. */
static bool same_class(const struct lockout_witness *x, const struct lockout_witness *y)
{
    return x->class == y->class && x->family == y->family && ip_cmp(&x->local, &y->local) == 0 &&
           (x->class != CLASS_SESSION || x == y);
}

/* Like connect(2), repeats the lookup with the source address, which policy rules may match. */
static bool route_to(const struct agent *a, const struct ip *to, struct probe_route *ret)
{
    const struct probe_wire *wire = a->opt.probe;
    if (!wire->route(wire->ctx, NULL, to, ret))
        return false;
    struct ip from = ret->source;
    return !from.family || wire->route(wire->ctx, &from, to, ret);
}

/* The source of the replies to an SSH client. NULL: it is none, or the host was renumbered. */
static const struct ip *session_source(const struct agent *a, const struct lockout_witness *w)
{
    return netstate_host_addr(converge_last_actual(a), &w->local) ? &w->local : NULL;
}

static bool witness_route(const struct agent *a, const struct lockout_witness *w,
    const struct ip *to, struct probe_route *ret)
{
    const struct ip *from = session_source(a, w);
    return from ? a->opt.probe->route(a->opt.probe->ctx, from, to, ret) : route_to(a, to, ret);
}

/* The gateway to one of PATHS_MAX addresses that are spread over the unicast range. Routing lookups
 * for them, which send nothing, cover metrics, policy rules, multipath and /1 routes. */
static bool gateway_route(const struct agent *a, uint8_t family, size_t i, struct probe_route *ret)
{
    struct ip far = {.family = 6, .b = {(uint8_t)(0x24 + i), 1, [15] = (uint8_t)(i + 1)}};
    if (family == 4)
        far = (struct ip){.family = 4, .b = {(uint8_t)(1 + 29 * i), 1, 1, (uint8_t)(i + 1)}};
    return route_to(a, &far, ret) && ret->via.family && ret->source.family &&
           !ip_is_link_local(&ret->source) && !ip_is_loopback(&ret->source);
}

/* --- candidates ------------------------------------------------------------------------------- */

static bool has_risk(const struct value *risks, const char *key, const char *text)
{
    for (size_t i = 0; i < risks->n; i++) {
        const char *is = value_get_text(risks->v[i], key);
        if (is && strcmp(is, text) == 0)
            return true;
    }
    return false;
}

static bool is_affected(const struct value *risks, const char *type, const char *link)
{
    return has_risk(risks, "type", type) || has_risk(risks, "interface", link);
}

static bool is_member_address(const struct agent *a, const struct ip *ip)
{
    for (size_t i = 0; i < a->members->n; i++) {
        const struct member_record *m = &a->members->v[i]->is;
        for (size_t k = 0; !m->removed && k < m->at_n; k++)
            if (ip_cmp(&m->at[k].ip, ip) == 0)
                return true;
    }
    return false;
}

/* A gateway, member or SSH client may be in several classes. NULL: it is already listed. */
static struct lockout_witness *add(
    struct lockout_witnesses *l, enum witness_class class, const struct ip *ip, uint8_t family)
{
    for (size_t i = 0; i < l->n; i++)
        if (ip_cmp(&l->v[i]->ip, ip) == 0 && l->v[i]->class != CLASS_SESSION &&
            (class > CLASS_MEMBER || (l->v[i]->class == class && l->v[i]->family == family)))
            return NULL;
    struct lockout_witness *w = MEM_NEW(struct lockout_witness);
    *w = (struct lockout_witness){.class = class, .ip = *ip, .family = family};
    VEC_PUSH(l, w);
    return w;
}

static void add_gateways(struct agent *a, struct lockout_witnesses *l, const struct value *risks)
{
    struct probe_route r;
    for (uint8_t family = 4; family <= 6; family += 2)
        for (size_t i = 0; i < PATHS_MAX; i++)
            if (gateway_route(a, family, i, &r) && is_affected(risks, "default-route", r.link))
                add(l, CLASS_GATEWAY, &r.via, family);
}

/* Members that gossip reaches come first. */
static void add_members(
    struct agent *a, struct lockout_witnesses *l, const struct value *risks, bool trust_gossip)
{
    size_t added = 0, tried = 0, n = a->members->n;
    for (size_t i = 0; i < 2 * n && added < LOCKOUT_MEMBERS_MAX && tried < MEMBERS_TRIED_MAX; i++) {
        const struct cluster_member *m = a->members->v[i % n];
        struct probe_route r;
        if (m->is.removed || !m->is.at_n || ID_EQ(&m->is.id, &a->identity.self) ||
            member_is_reached(m) != (i < n))
            continue;
        tried++;
        if (!route_to(a, &m->is.at[0].ip, &r) || !is_affected(risks, "cluster", r.link))
            continue;
        struct lockout_witness *w = add(l, CLASS_MEMBER, &m->is.at[0].ip, 0);
        added++;
        if (w) {
            w->member = m->is.id;
            w->answered = trust_gossip && m->state == MEMBER_ALIVE;
        }
    }
}

static void add_host(
    struct agent *a, struct lockout_witnesses *l, const struct value *risks, const struct ip *ip)
{
    struct probe_route r;
    if (ip_is_link_local(ip) || ip_is_multicast(ip) || is_member_address(a, ip) ||
        !route_to(a, ip, &r))
        return;
    if (has_risk(risks, "interface", r.link) ||
        (r.via.family && has_risk(risks, "type", "default-route")))
        add(l, r.via.family ? CLASS_REMOTE : CLASS_NEIGHBOUR, ip, ip->family);
}

/* Many clients answer no ping, so the first hop towards them is asked as well. */
static void add_session(struct agent *a, struct lockout_witnesses *l, const struct value *risks,
    const struct ssh_session *s)
{
    struct lockout_witness w = {
        .class = CLASS_SESSION, .ip = s->remote, .family = s->remote.family, .local = s->local};
    struct probe_route r;
    if (ip_is_link_local(&w.ip) || is_member_address(a, &w.ip) || !witness_route(a, &w, &w.ip, &r))
        return;
    if (!is_affected(risks, "ssh", r.link) &&
        !(r.via.family && has_risk(risks, "type", "default-route")))
        return;
    for (size_t i = 0; i < l->n; i++)
        if (ip_cmp(&l->v[i]->ip, &w.ip) == 0 && ip_cmp(&l->v[i]->local, &w.local) == 0)
            return;
    VEC_PUSH(l, mem_dup(&w, sizeof(w)));
    w.class = CLASS_REMOTE;
    if (r.via.family)
        VEC_PUSH(l, mem_dup(&w, sizeof(w)));
}

static void add_named_hosts(struct agent *a, struct lockout_witnesses *l, const struct value *risks)
{
    struct ssh_session v[SSH_SESSIONS_MAX];
    const struct host *host = a->opt.host;
    size_t cursor = 0;
    const struct object *cluster = intent_each(a->intent, KIND_CLUSTER, &cursor);
    const struct value *targets = cluster ? object_value(cluster, "probe_targets", NULL) : NULL;
    struct ip ip;
    for (size_t n = host->ssh_sessions ? host->ssh_sessions(host->ctx, v) : 0; n-- > 0;)
        add_session(a, l, risks, &v[n]);
    for (size_t i = 0; targets && i < targets->n; i++)
        if (ip_parse(targets->v[i]->s, &ip) == 0)
            add_host(a, l, risks, &ip);
}

/* A veth is an uplink only where the host itself is a container. */
static bool is_uplink(const struct agent *a, const struct netif *veth)
{
    const char *named = management_current(a, converge_last_actual(a));
    return !veth->ours && (adopt_may_be_uplink(veth) || (named && strcmp(named, veth->name) == 0));
}

/* A guest of this host answers even when the uplink is lost. */
static bool is_guest(const struct agent *a, const struct learned_macs *macs, const struct mac *mac)
{
    const struct netstate *actual = converge_last_actual(a);
    for (size_t i = 0; i < macs->n; i++) {
        if (memcmp(&macs->v[i].mac, mac, sizeof(*mac)) != 0)
            continue;
        const struct netif *port = netstate_link(actual, macs->v[i].port);
        if (port && (port->kind == LINK_TAP || (port->kind == LINK_VETH && !is_uplink(a, port))))
            return true;
    }
    return false;
}

/* A link with only a default route is no access path to the host: its gateway is the witness. */
static bool leads_to_host(const struct value *risks, const char *link)
{
    for (size_t i = 0; i < risks->n; i++) {
        const char *interface = value_get_text(risks->v[i], "interface");
        if (interface && strcmp(interface, link) == 0 &&
            strcmp(value_get_text(risks->v[i], "type"), "default-route") != 0)
            return true;
    }
    return false;
}

static void add_neighbours(struct agent *a, struct lockout_witnesses *l, const struct value *risks)
{
    const struct kernel_ops *ops = a->kernel->ops;
    struct neighbours all = {0};
    struct learned_macs macs = {0};
    size_t before = l->n;
    if (!ops->neighbours || ops->neighbours(a->kernel, &all, NULL) < 0)
        return;
    if (all.n && ops->macs && ops->macs(a->kernel, NULL, &macs, NULL) < 0)
        macs = (struct learned_macs){0};
    for (size_t i = 0; i < all.n && l->n - before < LOCKOUT_NEIGHBOURS_MAX; i++)
        if (leads_to_host(risks, all.v[i].link) && !is_guest(a, &macs, &all.v[i].mac))
            add_host(a, l, risks, &all.v[i].ip);
    free(macs.v);
    free(all.v);
}

void lockout_witnesses_collect(
    struct agent *a, struct lockout_witnesses *l, const struct value *risks, bool trust_gossip)
{
    add_gateways(a, l, risks);
    add_members(a, l, risks, trust_gossip);
    add_named_hosts(a, l, risks);
    add_neighbours(a, l, risks);
}

void lockout_witnesses_collect_all(struct agent *a, struct lockout_witnesses *l)
{
    static const char *const types[] = {"management", "ssh", "default-route", "cluster"};
    const char *named = management_current(a, converge_last_actual(a));
    const struct netif *link = named ? management_link(converge_last_actual(a), named) : NULL;
    struct value *risks = value_list();
    for (size_t i = 0; i < ARRAY_LEN(types); i++) {
        struct value *risk = value_add(risks, value_map());
        value_set_text(risk, "type", types[i]);
        value_set_text(risk, "interface", link ? link->name : NULL);
    }
    lockout_witnesses_collect(a, l, risks, false);
    value_free(risks);
}

/* --- requests --------------------------------------------------------------------------------- */

static void on_ping(void *ctx, const struct echo_answer *answer)
{
    struct lockout_witness *w = ctx;
    w->ping = 0;
    w->answered |= answer->heard;
}

static void on_call_done(void *ctx, struct value *result)
{
    struct lockout_witness *w = ctx;
    w->call = NULL;
    w->answered = true;
    value_free(result);
}

static void on_call_failed(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct lockout_witness *w = ctx;
    (void)errs, (void)warnings;
    w->call = NULL;
}

static void ping(struct agent *a, struct lockout_witness *w, const struct ip *ip)
{
    const struct ip from = session_source(a, w) ? w->local : (struct ip){0};
    if (!w->ping)
        w->ping = echo_begin(a, &(struct echo_ask){.from = from, .to = *ip}, on_ping, w);
}

static void solicit(
    struct agent *a, struct lockout_witness *w, const struct probe_route *r, const struct ip *ip)
{
    for (size_t i = 0; i < w->paths_n; i++)
        if (ip_cmp(&w->paths[i].ip, ip) == 0)
            return;
    if (w->paths_n == PATHS_MAX)
        return;
    struct path *p = &w->paths[w->paths_n++];
    p->ip = *ip;
    memcpy(p->link, r->link, sizeof(p->link));
    if (!a->opt.probe->solicit(a->opt.probe->ctx, r->link, &r->source, ip))
        ping(a, w, ip);
}

static void ask_address(struct agent *a, struct lockout_witness *w, const struct ip *ip)
{
    struct probe_route r;
    if (!witness_route(a, w, ip, &r))
        return;
    if (r.via.family)
        ping(a, w, ip);
    else if (r.source.family && !ip_is_link_local(&r.source))
        solicit(a, w, &r, ip);
}

static void ask_session(struct agent *a, struct lockout_witness *w)
{
    struct probe_route r;
    if (witness_route(a, w, &w->ip, &r) && r.source.family)
        solicit(a, w, &r, r.via.family ? &r.via : &w->ip);
}

/* The RPC finds a member whose addresses have changed too. */
static void ask_member(struct agent *a, struct lockout_witness *w, bool after)
{
    const struct cluster_member *m = members_find(a->members, &w->member);
    for (size_t i = 0; m && i < m->is.at_n; i++)
        ask_address(a, w, &m->is.at[i].ip);
    if (!after || !m || m->is.removed || w->call)
        return;
    struct value *params = value_map();
    value_set(params, "objects", value_list());
    w->call = agent_ask(a, m->name, "overlay.hold", params,
        &(struct agent_sink){
            .ctx = w, .event = sink_skips, .done = on_call_done, .fail = on_call_failed});
    value_free(params);
}

static void ask_gateways(struct agent *a, struct lockout_witness *w, bool after)
{
    struct probe_route r;
    for (size_t i = 0; i < PATHS_MAX; i++)
        if (gateway_route(a, w->family, i, &r) && (after || ip_cmp(&r.via, &w->ip) == 0))
            solicit(a, w, &r, &r.via);
}

/* An answer from behind a gateway also counts for the gateways. */
static bool class_answered(const struct lockout_witnesses *l, const struct lockout_witness *w)
{
    for (size_t i = 0; i < l->n; i++) {
        const struct lockout_witness *x = l->v[i];
        bool beyond = w->class == CLASS_GATEWAY && x->class == CLASS_REMOTE &&
                      x->family == w->family;
        if (x->answered && (same_class(x, w) || beyond))
            return true;
    }
    return false;
}

void lockout_witnesses_ask(struct agent *a, struct lockout_witnesses *l, bool after)
{
    for (size_t i = 0; i < l->n; i++) {
        struct lockout_witness *w = l->v[i];
        if (after ? class_answered(l, w) : w->confirmed || w->answered)
            continue;
        w->paths_n = 0;
        if (w->class == CLASS_GATEWAY)
            ask_gateways(a, w, after);
        else if (w->class == CLASS_MEMBER)
            ask_member(a, w, after);
        else if (w->class == CLASS_SESSION)
            ask_session(a, w);
        else
            ask_address(a, w, &w->ip);
    }
}

void lockout_witnesses_receive(struct agent *a, struct lockout_witnesses *l)
{
    struct path from;
    for (int n = 0;
         n < REPLIES_MAX && a->opt.probe->receive(a->opt.probe->ctx, from.link, &from.ip); n++)
        for (size_t i = 0; i < l->n; i++)
            for (size_t k = 0; k < l->v[i]->paths_n; k++)
                l->v[i]->answered |= ip_cmp(&l->v[i]->paths[k].ip, &from.ip) == 0 &&
                                     strcmp(l->v[i]->paths[k].link, from.link) == 0;
}

/* --- answers ---------------------------------------------------------------------------------- */

static void forget_requests(struct agent *a, struct lockout_witness *w)
{
    echo_forget(a, w->ping);
    if (w->call)
        deferred_reply_forget((struct deferred_reply *)w->call);
    w->ping = 0;
    w->call = NULL;
    w->paths_n = 0;
}

const node_id *lockout_witnesses_each_member(const struct lockout_witnesses *l, size_t *cursor)
{
    while (*cursor < l->n)
        if (l->v[(*cursor)++]->class == CLASS_MEMBER)
            return &l->v[*cursor - 1]->member;
    return NULL;
}

bool lockout_witnesses_complete(const struct lockout_witnesses *l)
{
    for (size_t i = 0; i < l->n; i++)
        if (!l->v[i]->confirmed && !l->v[i]->answered)
            return false;
    return true;
}

bool lockout_witnesses_any_answered(const struct lockout_witnesses *l)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i]->answered)
            return true;
    return false;
}

void lockout_witnesses_confirm(struct agent *a, struct lockout_witnesses *l)
{
    size_t kept = 0;
    for (size_t i = 0; i < l->n; i++) {
        struct lockout_witness *w = l->v[i];
        forget_requests(a, w);
        w->confirmed |= w->answered;
        if (w->confirmed)
            l->v[kept++] = w;
        else
            free(w);
    }
    l->n = kept;
}

void lockout_witnesses_reset(struct agent *a, struct lockout_witnesses *l)
{
    for (size_t i = 0; i < l->n; i++) {
        forget_requests(a, l->v[i]);
        l->v[i]->answered = false;
    }
}

static void explain(const struct lockout_witnesses *l, const struct lockout_witness *w,
    time_ms window, struct err *ret)
{
    static const char *const nouns[] = {
        [CLASS_GATEWAY] = "its gateway",
        [CLASS_MEMBER] = "the other nodes",
        [CLASS_NEIGHBOUR] = "its recent neighbours",
        [CLASS_REMOTE] = "the hosts behind its gateway",
        [CLASS_SESSION] = "an SSH client",
    };
    struct buf names = BUF_INIT;
    char text[IP_TEXT];
    size_t n = 0;
    buf_add_str(&names, w->class == CLASS_SESSION ? "the first hop to " : "");
    for (size_t i = 0; i < l->n; i++) {
        if (!same_class(l->v[i], w) || n++ >= NAMES_SHOWN)
            continue;
        buf_add_str(&names, n > 1 ? ", " : "");
        buf_add_str(&names, ip_format(&l->v[i]->ip, text));
    }
    buf_add_str(&names, n > NAMES_SHOWN ? " and others" : "");
    err_set(ret, ERR_ROLLED_BACK, what("the change cut the node off from %s", nouns[w->class]),
        why("%s answered before the change; %s within %lld s after it", buf_cstr(&names),
            w->class == CLASS_GATEWAY ? "no default gateway did" : "no answer came",
            (long long)(window / 1000)),
        NULL);
    buf_done(&names);
}

bool lockout_witnesses_silent(const struct lockout_witnesses *l, time_ms window, struct err *ret)
{
    for (size_t i = 0; i < l->n; i++) {
        if (class_answered(l, l->v[i]))
            continue;
        explain(l, l->v[i], window, ret);
        return true;
    }
    return false;
}

void lockout_witnesses_done(struct agent *a, struct lockout_witnesses *l)
{
    for (size_t i = 0; i < l->n; i++) {
        forget_requests(a, l->v[i]);
        free(l->v[i]);
    }
    free(l->v);
    *l = (struct lockout_witnesses){0};
    if (a->opt.probe)
        a->opt.probe->close(a->opt.probe->ctx);
}

/* --- the stored form -------------------------------------------------------------------------- */

struct value *lockout_witnesses_to_value(const struct lockout_witnesses *l)
{
    struct value *list = value_list();
    char text[IP_TEXT];
    for (size_t i = 0; i < l->n; i++) {
        const struct lockout_witness *w = l->v[i];
        struct value *v = value_add(list, value_map());
        value_set_int(v, "class", w->class);
        value_set_int(v, "family", w->family);
        value_set_text(v, "ip", ip_format(&w->ip, text));
        value_set_text(v, "local", w->local.family ? ip_format(&w->local, text) : NULL);
        value_set_text(v, "member", ID_TEXT(&w->member));
    }
    return list;
}

void lockout_witnesses_from_value(const struct value *list, struct lockout_witnesses *ret)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        const struct value *v = list->v[i];
        const char *ip = value_get_text(v, "ip"), *local = value_get_text(v, "local"),
                   *member = value_get_text(v, "member");
        int64_t class = value_get_int(v, "class", -1);
        struct lockout_witness w = {
            .family = (uint8_t)value_get_int(v, "family", 0), .confirmed = true};
        if (class < 0 || class > CLASS_SESSION || !ip || ip_parse(ip, &w.ip) < 0 || !member ||
            hex_decode(member, w.member.b, ID_BYTES) < 0 ||
            (local && ip_parse(local, &w.local) < 0))
            continue;
        w.class = (enum witness_class)(class);
        VEC_PUSH(ret, mem_dup(&w, sizeof(w)));
    }
}
