/* lost_broadcasts.c: reports the broadcasts that the host's firewall drops because kar's bridges
 * track connections. Linux then takes the entry from some of them (nftables/part_zones.c), and a
 * rule that requires the state `new` misses them. nftables cannot give the entry back. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/health/host_rules.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/nftables/part_zones.h"

enum { POLL_MS = 5000, DHCP_PORT = 67 };

struct lost_broadcasts {
    struct err finding; /* code 0: none */
    object_id owner;
    time_ms poll_at;
};

/* Elsewhere a packet is invalid by its own fault. */
static bool is_on_bridge(const struct netstate *s, const struct netif *l)
{
    const struct netif *parent = l ? netstate_link(s, netif_name(l, NA_PARENT)) : NULL;
    return l && (l->kind == LINK_BRIDGE || (parent && parent->kind == LINK_BRIDGE));
}

static void check(const struct flow_site *site, const struct netelement *e,
    enum tracked_state state, struct objections *ret)
{
    const struct netif *link = netstate_link(site->actual, element_field(e, 0).text);
    const struct ip to = element_field(e, 2).ip;
    const uint8_t protocol = (uint8_t)element_field(e, 3).number;
    const uint16_t port = protocol == IPPROTO_UDP ? (uint16_t)element_field(e, 4).number : 0;
    if (!is_on_bridge(site->actual, link))
        return;
    const struct crossing c = {CROSS_TO_HOST, site->actual, {link->name, link->kind == LINK_BRIDGE},
        .family = to.family, .protocol = protocol, .src = {element_field(e, 1).ip},
        .dst = {to, port}, .state = to.family == 4 && port == DHCP_PORT ? TRACKED_NOT : state,
        .has_reverse_path = TRUTH_YES, .is_hosts_own = true};
    flow_check_lost(site, &c, ret);
}

/* One of the objects for which connections are tracked. */
static object_id tracking_owner(const struct netstate *desired)
{
    for (const struct netelement *e = desired->elements.v; e < VEC_END(&desired->elements); e++)
        if (e->part == PART_ZONES && !ID_IS_ZERO(&e->owner))
            return e->owner;
    return (object_id){0};
}

static void find(struct agent *a, enum tracked_state state, struct err *ret)
{
    struct element_counts seen[2] = {0};
    struct objections l = {0};
    for (unsigned i = 0; i < ARRAY_LEN(seen); i++)
        (void)a->kernel->ops->elements(
            a->kernel, PART_ZONES, ZONES_LOST4 + i, NULL, &seen[i], NULL);
    const struct flow_site site = host_rules_site(a, converge_last_actual(a));
    for (size_t i = 0; i < ARRAY_LEN(seen); i++) {
        for (size_t k = 0; k < seen[i].n; k++) {
            yield();
            check(&site, &seen[i].v[k].element, state, &l);
        }
        free(seen[i].v);
    }
    if (l.n > 0)
        host_rules_explain(a, &l,
            what("broadcasts or multicasts on %s, which lack the state new since kar tracks "
                 "connections in bridges",
                l.v->crossing.in.name),
            ret);
    free(l.v);
}

static bool is_needed(const struct agent *a)
{
    return a->kernel->ops->elements && host_rules_broadcast_state(a) != TRACKED_NEW;
}

static time_ms deadline(const struct agent *a)
{
    const struct lost_broadcasts *b = a->lost_broadcasts;
    return is_needed(a) || b->finding.code ? b->poll_at : TIME_NEVER;
}

static bool work(struct agent *a)
{
    struct lost_broadcasts *b = a->lost_broadcasts;
    struct err found = {0};
    if (deadline(a) > agent_now(a))
        return false;
    if (is_needed(a))
        find(a, host_rules_broadcast_state(a), &found);
    const object_id owner = found.code ? tracking_owner(converge_desired(a)) : (object_id){0};
    health_changed_if(
        a, !ID_EQ(&owner, &b->owner) || strcmp(found.fix.text, b->finding.fix.text) != 0);
    if (found.code && ID_IS_ZERO(&owner)) /* no object needs the tracking */
        converge_invalidate(a, FULL_HOST);
    *b = (struct lost_broadcasts){found, owner, agent_now(a) + POLL_MS};
    return true;
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->loses_broadcasts = a->lost_broadcasts->finding.code != 0;
}

static void faults(struct agent *a)
{
    const struct lost_broadcasts *b = a->lost_broadcasts;
    if (b->finding.code && intent_get(intent_in_effect(a), &b->owner))
        health_note(a, &b->owner, OBJ_DEGRADED, &b->finding);
}

const struct component lost_broadcasts_component = {
    .state_bytes = sizeof(struct lost_broadcasts),
    .runs = RUNS_AS_MEMBER,
    .work = work,
    .deadline = deadline,
    .render_inputs = add_render_inputs,
    .faults = faults,
    .fault_rank = RANK_SWITCHING,
};
