/* learning_claims.c: tells this node's guards which guest uses each private IPv6 address of a
 * routed overlay, so that no guarded guest can take it (netcfg/nftables/part_guard.h).
 *
 * The claims follow the bindings. They are repeated, and expire in the kernel, so a lost one
 * returns and none outlives a stopped agent for long. A guest that wants a claimed address has its
 * holder probed, which frees an address that was given up. */
#include "agent/overlay/learning_inner.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/nftables/part_guard.h"

enum {
    REPEAT_MS = 60000,
    HOLD_MS = 60000,    /* for a port's guest that has lost its link, as in a migration or reboot */
    CONTESTS_PER_S = 1, /* of a port */
    CONTESTS_BURST = 4,
};
enum { FROM_AT = 6, TYPE_AT = 12, VERB_AT = 14, ADDRESS_AT = 18, FRAME_BYTES = 60 };
_Static_assert(5 * REPEAT_MS <= GUARD_CLAIM_S * 1000, "a claim survives lost frames");

struct address_claim {
    struct ip ip;
    struct mac mac;
    time_ms held_until; /* TIME_NEVER: it has a binding */
};

static bool same_mac(const struct mac *x, const struct mac *y)
{
    return memcmp(x, y, sizeof(*x)) == 0;
}

/* The rule sees a frame only if the bridge has a port for it. A former holder may have none. */
static void tell_guard(const struct segment *s, const struct address_claim *c, uint32_t verb)
{
    const struct learning_wire *wire = s->agent->opt.learning;
    struct guest_frame f = {.link = s->bridge, .n = FRAME_BYTES};
    if (s->bridge == 0)
        return;
    if (verb == GUARD_CLAIM)
        memcpy(f.bytes, c->mac.b, sizeof(c->mac.b));
    else
        memset(f.bytes, 0xff, sizeof(c->mac.b));
    memcpy(f.bytes + FROM_AT, c->mac.b, sizeof(c->mac.b));
    f.bytes[TYPE_AT] = GUARD_CLAIM_TYPE >> 8;
    f.bytes[TYPE_AT + 1] = GUARD_CLAIM_TYPE & 0xff;
    for (unsigned i = 0; i < sizeof(verb); i++)
        f.bytes[VERB_AT + i] = (uint8_t)(verb >> (24 - 8 * i));
    memcpy(f.bytes + ADDRESS_AT, c->ip.b, sizeof(c->ip.b));
    wire->send(wire->ctx, &f);
}

static void release(struct segment *s, struct address_claim *c)
{
    tell_guard(s, c, GUARD_RELEASE);
    map_remove(&s->held, &c->ip, sizeof(c->ip));
    map_remove(&s->claims, &c->ip, sizeof(c->ip));
    free(c);
}

/* No guest can choose an address in the form of EUI-64. */
static void claim(void *segment, const struct binding *x)
{
    struct segment *s = segment;
    if (!s->routed || x->ip.family != 6 || (x->ip.b[11] == 0xff && x->ip.b[12] == 0xfe))
        return;
    const struct address_claim c = {x->ip, x->mac, TIME_NEVER};
    struct address_claim *was = map_get(&s->claims, &x->ip, sizeof(x->ip));
    if (was && !same_mac(&was->mac, &x->mac))
        release(s, was);
    map_remove(&s->held, &x->ip, sizeof(x->ip));
    free(map_set(&s->claims, &x->ip, sizeof(x->ip), mem_dup(&c, sizeof(c))));
    tell_guard(s, &c, GUARD_CLAIM);
    segment_schedule(s, &s->claims_at, REPEAT_MS);
}

static bool is_valid(const struct segment *s, const struct address_claim *c)
{
    return c->held_until == TIME_NEVER ||
           (c->held_until > agent_now(s->agent) && declared_mac(s, &c->mac));
}

const struct mac *claims_holder(const struct segment *s, const struct ip *ip)
{
    const struct address_claim *c = map_get(&s->claims, ip, sizeof(*ip));
    return c && is_valid(s, c) ? &c->mac : NULL;
}

const struct mac *learning_holder(
    const struct agent *a, const object_id *overlay, const struct ip *ip)
{
    const struct segment *s = map_get(&a->learning->segments, overlay->b, ID_BYTES);
    return s ? claims_holder(s, ip) : NULL;
}

/* --- changes ---------------------------------------------------------------------------------- */

static size_t held_by(const struct segment *s, const struct mac *mac)
{
    const struct address_claim *c;
    size_t n = 0;
    for (size_t i = 0; map_each(&s->held, &i, NULL, NULL, (void **)&c);)
        n += same_mac(&c->mac, mac);
    return n;
}

/* A guest that is still there has given the address up. */
static void binding_ended(struct segment *s, struct address_claim *c)
{
    struct binding x;
    if (!declared_mac(s, &c->mac) || held_by(s, &c->mac) >= LEARNING_GUARDED_IPS_MAX ||
        bindings_find(bindings_of(s), &s->overlay, &c->mac, NULL, &x)) {
        release(s, c);
        return;
    }
    c->held_until = agent_now(s->agent) + HOLD_MS;
    map_set(&s->held, &c->ip, sizeof(c->ip), c);
}

static void guest_returned(struct segment *s, const struct mac *mac)
{
    const struct address_claim *c;
    for (size_t i = 0; map_each(&s->held, &i, NULL, NULL, (void **)&c);)
        if (same_mac(&c->mac, mac))
            used_ask(s, mac, &c->ip);
}

void claims_binding_changed(struct segment *s, const struct binding *x)
{
    struct address_claim *c = x->gone ? map_get(&s->claims, &x->ip, sizeof(x->ip)) : NULL;
    if (c && c->held_until == TIME_NEVER)
        binding_ended(s, c);
    else if (!x->gone && x->ip.family != 0)
        claim(s, x);
    else if (!x->gone && x->local)
        guest_returned(s, &x->mac);
}

void claims_repeat(struct segment *s)
{
    struct address_claim *c;
    s->claims_at = TIME_NEVER;
    for (size_t i = 0; map_each(&s->claims, &i, NULL, NULL, (void **)&c);)
        if (!s->routed || !is_valid(s, c))
            release(s, c);
    if (s->routed)
        bindings_each(bindings_of(s), &s->overlay, claim, s);
    if (s->held.n > 0)
        segment_schedule(s, &s->claims_at, REPEAT_MS);
}

/* An overlay's reserved addresses are added whenever its switch gets new sets or another name. */
void claims_note_plan(struct agent *a, const struct plan *plan)
{
    struct learning *l = a->learning;
    for (const struct kop *op = plan->v; op < VEC_END(plan); op++) {
        if (op->type != KOP_ELEMENT_ADD || op->element.part != PART_GUARD ||
            op->element.set != GUARD_RESERVED)
            continue;
        struct segment *s = map_get(&l->segments, op->element.owner.b, ID_BYTES);
        if (s)
            s->guard_is_new = l->guard_is_new = true;
    }
}

void claims_plan_ended(struct agent *a)
{
    struct learning *l = a->learning;
    struct segment *s;
    for (size_t i = 0; l->guard_is_new && map_each(&l->segments, &i, NULL, NULL, (void **)&s);) {
        if (s->guard_is_new)
            segment_schedule(s, &s->claims_at, 0);
        s->guard_is_new = false;
    }
    l->guard_is_new = false;
}

void claims_done(struct segment *s)
{
    map_done(&s->held);
    map_done_with(&s->claims, free);
}

/* --- contests --------------------------------------------------------------------------------- */

/* Only the holder's node sees its answers. It takes a probe from the tunnel as the request to ask.
 */
void claims_contest(struct port *p, const struct mac *holder, const struct ip *ip)
{
    struct segment *s = p->segment;
    struct binding x;
    if (!bindings_find(bindings_of(s), &s->overlay, holder, ip, &x) ||
        !budget_take(&p->contests, 1, CONTESTS_PER_S, CONTESTS_BURST, agent_now(s->agent)))
        return;
    if (x.local)
        local_recheck(s, holder);
    else if (s->tunnel != 0)
        local_probe(s, s->tunnel, holder, ip);
}

bool claims_contest_seen(struct agent *a, const struct guest_frame *f, const struct snooped *said)
{
    struct segment *s = segment_of_device(a, f->link);
    struct mac holder;
    memcpy(holder.b, f->bytes, sizeof(holder.b));
    if (!s || f->link != s->tunnel || said->type != SNOOP_SOLICITING ||
        !same_mac(&said->mac, &s->mac) || !mac_is_unicast(&holder))
        return false;
    local_recheck(s, &holder);
    return true;
}
