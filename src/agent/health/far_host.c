/* far_host.c: pings the remote hosts of tunnels over the underlay. All tunnels to one host share
 * its pings, since they fail together. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/health/tunnel_inner.h"
#include "agent/probe/reachability.h"
#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "netcfg/host/mesh_links.h"

enum { PING_EACH_MS = 1000, PING_SILENT_MS = 3000 }; /* the latter after a lost ping */
enum { PING_EACH_HOST_MS = 10 }; /* times the hosts, if longer: one host gets 100 pings a second */
enum {
    PINGS_MAX = 64
}; /* concurrent ones of each purpose; the rest of ECHO_ASKED_MAX is for others */
enum { MEASURE_EACH_MS = 10000 }; /* plus 1 s per host: under one ping a second in all */
enum { SEARCHES_MAX = 16 };       /* concurrent path MTU searches */

struct far_host *far_host_of(struct agent *a, const struct transport *t, const struct ip *to)
{
    struct map *all = &a->tunnels->hosts;
    struct echo_ask ask;
    memset(&ask, 0, sizeof(ask)); /* padding too: it is a map key */
    if (!t->in_mesh)
        echo_through(converge_last_actual(a), t->under, &ask);
    ask.from = t->local;
    ask.to = *to;
    struct far_host *h = map_get(all, &ask, sizeof(ask));
    if (!h) {
        h = MEM_NEW(struct far_host);
        *h = (struct far_host){.agent = a, .ask = ask, .told = -PING_SILENT_MS, .answers = true};
        h->search_at = agent_now(a) + PING_EACH_MS; /* by then all its tunnels have set `needed` */
        map_set(all, &ask, sizeof(ask), h);
    }
    h->paths++;
    return h;
}

struct far_host *far_host_across_nat(struct agent *a, const struct transport *t, const char *node)
{
    enum { IPV4_HEADER = 20, IPV6_HEADER = 40 };
    const struct transport inside = {
        .under = WIREGUARD_LINK, .local = wireguard_address(intent_in_effect(a), a->node)};
    struct ip to = wireguard_address(intent_in_effect(a), node);
    struct far_host *h = far_host_of(a, &inside, &to);
    h->wrapping = ENCRYPTION_OVERHEAD - (t->local.family == 4 ? IPV6_HEADER - IPV4_HEADER : 0);
    return h;
}

void far_host_release(struct far_host *h)
{
    struct agent *a = h->agent;
    if (--h->paths > 0)
        return;
    echo_forget(a, h->ping);
    echo_forget(a, h->measuring);
    echo_forget(a, h->probing);
    a->tunnels->pings -= h->ping != 0;
    a->tunnels->measurements -= h->measuring != 0;
    a->tunnels->searches -= h->path.probe != 0;
    map_remove(&a->tunnels->hosts, &h->ask, sizeof(h->ask));
    free(h);
}

static void on_answer(void *ctx, const struct echo_answer *answer)
{
    struct far_host *h = ctx;
    h->ping = 0;
    h->agent->tunnels->pings--;
    h->no_route = !answer->heard && (answer->error == ENETUNREACH || answer->error == EHOSTUNREACH);
    if (!answer->heard && answer->error != 0 && !h->no_route)
        return; /* nothing was sent */
    h->told = agent_now(h->agent);
    h->measured = h->told;
    h->rtt_us = answer->rtt_us;
    h->answers = answer->heard;
    h->hop = answer->hop;
    h->ever_answered |= answer->heard;
    h->mute_at = answer->heard ? 0 : h->mute_at;
}

const struct netif *far_host_route_link(const struct far_host *h)
{
    const struct netstate *s = converge_last_actual(h->agent);
    for (size_t i = 0; h->route_link != 0 && i < s->links.n; i++)
        if (s->links.v[i].index == h->route_link)
            return &s->links.v[i];
    return NULL;
}

static bool route_is_in_mesh(const struct far_host *h)
{
    const struct netstate *s = converge_last_actual(h->agent);
    const struct netif *l;
    for (size_t i = 0; !h->ask.link[0] && (l = mesh_each_link(s, "", &h->ask.from, &i));)
        if (l->index == h->route_link)
            return mesh_link_leads_to(s, l->name, &h->ask.to);
    return false;
}

void far_host_route(struct far_host *h)
{
    const struct agent_options *opt = &h->agent->opt;
    h->route_link = opt->link_to ? opt->link_to(opt->clock.ctx, &h->ask.from, &h->ask.to) : 0;
    h->route_in_mesh = route_is_in_mesh(h);
}

void far_host_ping(struct far_host *h)
{
    struct tunnels *all = h->agent->tunnels;
    time_ms now = agent_now(h->agent);
    if (h->ping || h->ping_at > now || all->pings >= PINGS_MAX)
        return;
    far_host_route(h);
    struct echo_ask ask = h->ask;
    ask.asks_hop = true;
    h->ping = echo_begin(h->agent, &ask, on_answer, h);
    if (!h->ping)
        return;
    all->pings++;
    h->ping_at = now + longer(h->answers ? PING_EACH_MS : PING_SILENT_MS,
                           (time_ms)all->hosts.n * PING_EACH_HOST_MS);
}

static void on_measured(void *ctx, const struct echo_answer *answer)
{
    struct far_host *h = ctx;
    h->measuring = 0;
    h->agent->tunnels->measurements--;
    h->rtt_us = answer->rtt_us;
    h->ever_answered |= answer->heard; /* the first ping may precede WireGuard's handshake */
    h->mute_at = answer->heard ? 0 : agent_now(h->agent);
}

static time_ms measure_interval(const struct far_host *h)
{
    return MEASURE_EACH_MS + (time_ms)h->agent->tunnels->hosts.n * 1000;
}

void far_host_measure(struct far_host *h, time_ms now)
{
    struct tunnels *all = h->agent->tunnels;
    if (h->ping || h->measuring || now - h->measured < measure_interval(h) ||
        all->measurements >= PINGS_MAX)
        return;
    h->measured = now;
    h->measuring = echo_begin(h->agent, &h->ask, on_measured, h);
    all->measurements += h->measuring != 0;
}

static void on_probed(void *ctx, const struct echo_answer *answer)
{
    struct far_host *h = ctx;
    h->probing = 0;
    path_mtu_step(&h->path, answer->heard);
    if (h->path.probe != 0)
        return;
    h->agent->tunnels->searches--;
    h->search_at = agent_now(h->agent) + measure_interval(h);
}

/* The probes may be fragmented, as the tunnel's packets are: only a path that drops them counts. */
void far_host_check_path(struct far_host *h, uint16_t size, time_ms now)
{
    struct tunnels *all = h->agent->tunnels;
    h->needed = size > h->needed ? size : h->needed;
    if (h->path.probe == 0 && h->search_at <= now && all->searches < SEARCHES_MAX) {
        path_mtu_begin(&h->path, h->needed);
        h->needed = 0;
        h->searches++;
        all->searches++;
    }
    if (h->path.probe == 0 || h->probing)
        return;
    struct echo_ask ask = h->ask;
    ask.size = h->path.probe - h->wrapping;
    ask.may_fragment = true;
    h->probing = echo_begin(h->agent, &ask, on_probed, h);
}
