/* learning_used.c: finds the IPv6 address that the guest of a routed port uses.
 *
 * Many guests do not derive it from their MAC address, and a server may never send a packet
 * unasked. So its node solicits the port's own address until the guest answers, and for a while
 * each address of its duplicate address detection. An answer becomes a binding, which ages like any
 * other. */
#include "agent/overlay/learning_inner.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "base/mem.h"

enum {
    PROBE_MS = 500, /* doubles */
    DOUBLINGS_MAX = 7,
    TENTATIVE_PROBES = 5,
    TENTATIVE_PER_S = 1, /* of a port */
    TENTATIVE_BURST = 16,
    PROBES_AT_ONCE = 256,
    SCAN_GAP_MS = 100,
};

struct ip_candidate {
    struct ip ip;
    struct mac mac;
    unsigned probes;
    time_ms at;
};

bool used_is_own(const struct segment *s, const struct mac *mac, const struct ip *ip)
{
    const struct declared *d = declared_mac(s, mac);
    return d && ip_cmp(&d->own6, ip) == 0 && declared_ip(s, ip) == d;
}

static bool is_bound(const struct segment *s, const struct mac *mac, const struct ip *ip)
{
    struct binding x;
    return bindings_find(bindings_of(s), &s->overlay, mac, ip, &x) &&
           memcmp(&x.mac, mac, sizeof(*mac)) == 0;
}

/* 0: it is not on this node. */
static uint32_t link_of(const struct segment *s, const struct mac *mac)
{
    struct binding x;
    return bindings_find(bindings_of(s), &s->overlay, mac, NULL, &x) && x.local ? x.port : 0;
}

/* --- probes ----------------------------------------------------------------------------------- */

void used_ask(struct segment *s, const struct mac *mac, const struct ip *ip)
{
    const struct ip_candidate c = {.ip = *ip, .mac = *mac};
    free(map_set(&s->candidates, ip, sizeof(*ip), mem_dup(&c, sizeof(c))));
    segment_schedule(s, &s->candidates_at, 0);
}

/* false: it is no candidate any more. */
static bool candidate_probe(const struct segment *s, struct ip_candidate *c)
{
    uint32_t link = link_of(s, &c->mac);
    if (link == 0 || is_bound(s, &c->mac, &c->ip) ||
        (c->probes >= TENTATIVE_PROBES && !used_is_own(s, &c->mac, &c->ip)))
        return false;
    local_probe(s, link, &c->mac, &c->ip);
    c->at = agent_now(s->agent) + ((time_ms)PROBE_MS << c->probes);
    c->probes += c->probes < DOUBLINGS_MAX;
    return true;
}

void used_probe_due(struct segment *s)
{
    time_ms now = agent_now(s->agent), next = TIME_NEVER;
    unsigned sent = 0;
    struct ip_candidate *c;
    for (size_t i = 0; map_each(&s->candidates, &i, NULL, NULL, (void **)&c);)
        if (c->at <= now && sent++ < PROBES_AT_ONCE && !candidate_probe(s, c))
            free(map_remove(&s->candidates, &c->ip, sizeof(c->ip)));
        else if (c->at < next)
            next = c->at;
    s->candidates_at = next > now + SCAN_GAP_MS ? next : now + SCAN_GAP_MS;
}

/* The guest may have rebooted with other settings while its port kept the link. */
void used_tentative_seen(struct port *p, const struct snooped *said)
{
    struct segment *s = p->segment;
    const struct declared *d = declared_mac(s, &said->mac);
    if (!d || !d->own6.family || !prefix_contains(&s->subnet6, &said->ip) ||
        !budget_take(&p->tentative, 1, TENTATIVE_PER_S, TENTATIVE_BURST, agent_now(s->agent)))
        return;
    local_recheck(s, &said->mac);
    used_ask(s, &said->mac, &said->ip);
}

/* --- the choice ------------------------------------------------------------------------------- */

struct choice {
    const struct declared *port;
    struct ip lowest;
};

/* The guard drops all addresses in the form of EUI-64 except the port's own. */
static bool passes_guard(const struct declared *d, const struct ip *ip)
{
    return !d->guarded || ip->b[11] != 0xff || ip->b[12] != 0xfe;
}

static void consider(void *ctx, const struct binding *x)
{
    struct choice *c = ctx;
    const struct segment *s = c->port->segment;
    if (prefix_contains(&s->subnet6, &x->ip) && passes_guard(c->port, &x->ip) &&
        !HAS(&s->shared, &x->ip) && !declared_ip(s, &x->ip) &&
        (!c->lowest.family || ip_cmp(&x->ip, &c->lowest) < 0))
        c->lowest = x->ip;
}

static struct ip choose(const struct declared *d)
{
    const struct segment *s = d->segment;
    struct choice c = {.port = d};
    if (!d->own6.family || is_bound(s, &d->mac, &d->own6))
        return d->own6;
    bindings_each_ip(bindings_of(s), &s->overlay, &d->mac, consider, &c);
    return c.lowest;
}

static void set_used(struct declared *d, struct ip ip)
{
    struct map *used = &d->segment->used;
    if (map_get(used, &d->used6, sizeof(ip)) == d)
        map_remove(used, &d->used6, sizeof(ip));
    d->used6 = ip;
    if (ip.family)
        map_set(used, &ip, sizeof(ip), d);
}

void used_review(struct segment *s, const struct mac *mac)
{
    struct declared *d = map_get(&s->declared_macs, mac, sizeof(*mac));
    const struct object *o = d ? intent_get(intent_in_effect(s->agent), &d->port) : NULL;
    if (!o)
        return;
    set_used(d, choose(d));
    const struct ip_candidate *c = map_get(&s->candidates, &d->own6, sizeof(d->own6));
    bool is_probed = c && c->probes < TENTATIVE_PROBES && memcmp(&c->mac, mac, sizeof(*mac)) == 0;
    if (ip_cmp(&d->used6, &d->own6) != 0 && !is_probed && link_of(s, mac) != 0)
        used_ask(s, mac, &d->own6);
    components_notify(s->agent, (struct delta){.input = INPUT_GUEST_ADDRESS, .object = o});
}

/* A binding does not name the MAC address that had it before. */
void used_binding_changed(struct segment *s, const struct binding *x)
{
    const struct declared *before = map_get(&s->used, &x->ip, sizeof(x->ip));
    if (before)
        used_review(s, &before->mac);
    if (!x->gone && x->ip.family != 4)
        used_review(s, &x->mac);
}

void used_forget(struct declared *d, const struct declared *next)
{
    struct segment *s = d->segment;
    set_used(d, (struct ip){0});
    if (d->own6.family && (!next || next->segment != s || ip_cmp(&next->own6, &d->own6) != 0))
        bindings_withdraw(bindings_of(s), &s->overlay, &d->mac, &d->own6, agent_now(s->agent));
}

void used_done(struct segment *s)
{
    map_done_with(&s->candidates, free);
    map_done(&s->used);
}

struct ip learning_guest_ipv6(const struct agent *a, const object_id *port)
{
    const struct declared *d = map_get(&a->learning->declared, port->b, ID_BYTES);
    return d ? d->used6 : (struct ip){0};
}
