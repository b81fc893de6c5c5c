/* node_ports.c: see health/node_ports.h. */
#include "agent/health/node_ports.h"

#include <netinet/in.h>
#include <stdlib.h>

#include "agent/cluster/members.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/encryption.h"
#include "netcfg/host/management.h"
#include "netcfg/state/vrf.h"

enum { FINDINGS_MAX = 16 }; /* the rule for one peer serves all */

static void check_port(const struct flow_site *s, const struct netif *link, const struct ip *peer,
    uint8_t protocol, struct endpoint_address own, struct objections *ret)
{
    struct objections found = {0};
    if (link && own.ip.family)
        flow_check_port(s, link, peer, protocol, own, &found);
    for (size_t i = 0; i < found.n; i++)
        if (found.v[i].is_certain)
            VEC_PUSH(ret, found.v[i]);
    free(found.v);
}

static void check_peer(const struct flow_site *s, const struct ip *peer, uint8_t protocol,
    uint16_t port, struct objections *ret)
{
    struct endpoint_address own = {.port = port};
    const struct netif *link = s->route(s, peer, &own.ip);
    check_port(s, link, peer, protocol, own, ret);
}

/* At the first address of a join token, or else at the management interface. */
static void check_any_peer(const struct agent *a, const struct flow_site *s, uint8_t protocol,
    uint16_t port, struct objections *ret)
{
    const struct cluster_member *self = a->founded ? members_find(a->members, &a->identity.self)
                                                   : NULL;
    const struct netaddr *at = self && self->is.at_n
                                   ? netstate_host_addr(s->actual, &self->is.at[0].ip)
                                   : NULL;
    const char *name = at ? at->link : management_now(s->in, a->node, s->actual);
    const struct netif *link = name ? management_link(s->actual, name) : NULL;
    if (link)
        check_port(s, link, &(struct ip){0}, protocol,
            (struct endpoint_address){
                at ? at->prefix.ip : netstate_address(s->actual, link->name), port},
            ret);
}

void cluster_port_check(const struct agent *a, const struct flow_site *s, struct objections *ret)
{
    static const uint8_t protocols[] = {IPPROTO_UDP, IPPROTO_TCP};
    const struct network *net = a->opt.network;
    uint16_t port = net && net->listen_n > 0 ? net->listen[0].port : 0;
    bool is_alone = true;
    for (size_t i = 0; port && a->founded && i < a->members->n && ret->n < FINDINGS_MAX; i++) {
        const struct member_record *m = &a->members->v[i]->is;
        if (m->removed || !m->at_n || ID_EQ(&m->id, &a->identity.self))
            continue;
        is_alone = false;
        for (size_t k = 0; k < ARRAY_LEN(protocols); k++)
            check_peer(s, &m->at[0].ip, protocols[k], port, ret);
    }
    for (size_t k = 0; port && is_alone && k < ARRAY_LEN(protocols); k++)
        check_any_peer(a, s, protocols[k], port, ret);
}

void wireguard_port_check(const struct flow_site *s, struct objections *ret)
{
    const struct netstate *host = s->actual;
    for (size_t i = 0; i < host->wireguards.n && ret->n < FINDINGS_MAX; i++) {
        yield();
        if (host->wireguards.v[i].is_peer)
            check_peer(s, &host->wireguards.v[i].endpoint, IPPROTO_UDP, WIREGUARD_PORT, ret);
    }
}
