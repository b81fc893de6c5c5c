/* evaluate.c: see foreign/evaluate.h. */
#include "netcfg/foreign/evaluate.h"

#include <linux/if_packet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/foreign/xtables.h"

enum { JUMPS_MAX = 32, RULES_RUN_MAX = 100000, REGISTER_BYTES = 4 };

/* The possible results of a rule or a chain. */
enum { ACCEPTS = 1 << 0, DROPS = 1 << 1, RETURNS = 1 << 2, CONTINUES = 1 << 3 };

struct run {
    struct packet_view *p;
    struct objection *cause;
    const struct foreign_table *table;
    size_t rules_left;
};

struct place {
    const struct foreign_chain *chain;
    size_t rule;
    unsigned depth;
    bool is_certain;     /* every packet that has not been dropped gets here */
    bool is_conditional; /* a test of this rule, or of a jump to it, may fail */
};

/* --- partly known values ---------------------------------------------------------------------- */

void bits_put(struct bits *b, size_t at, const void *value, size_t n)
{
    memcpy(b->value + at, value, n);
    memset(b->known + at, 0xff, n);
}

enum truth bits_equal(
    const struct bits *b, size_t at, const void *value, const void *mask, size_t n)
{
    enum truth t = TRUTH_YES;
    for (size_t i = 0; i < n; i++) {
        uint8_t tested = mask != NULL ? ((const uint8_t *)mask)[i] : 0xff;
        if ((b->value[at + i] ^ ((const uint8_t *)value)[i]) & tested & b->known[at + i])
            return TRUTH_NO;
        if (tested & ~b->known[at + i])
            t = TRUTH_MAYBE;
    }
    return t;
}

enum truth bits_within(
    const struct bits *b, size_t at, const void *first, const void *last, size_t n)
{
    uint8_t least[FOREIGN_VALUE_BYTES], most[FOREIGN_VALUE_BYTES];
    if (memcmp(first, last, n) == 0)
        return bits_equal(b, at, first, NULL, n);
    for (size_t i = 0; i < n; i++) {
        least[i] = b->value[at + i] & b->known[at + i];
        most[i] = b->value[at + i] | (uint8_t)~b->known[at + i];
    }
    if (memcmp(most, first, n) < 0 || memcmp(least, last, n) > 0)
        return TRUTH_NO;
    return memcmp(least, first, n) >= 0 && memcmp(most, last, n) <= 0 ? TRUTH_YES : TRUTH_MAYBE;
}

static size_t padded(size_t bytes)
{
    return (bytes + REGISTER_BYTES - 1) / REGISTER_BYTES * REGISTER_BYTES;
}

/* --- loads. Each returns whether the rule goes on. -------------------------------------------- */

/* `known` NULL: all of it. */
static enum truth load(struct bits *regs, size_t at, const void *value, const void *known, size_t n)
{
    static const uint8_t zero[FOREIGN_VALUE_BYTES];
    bits_put(regs, at, zero, padded(n));
    memcpy(regs->value + at, value, n);
    if (known != NULL)
        memcpy(regs->known + at, known, n);
    return TRUTH_YES;
}

static enum truth load_u32(struct bits *regs, size_t at, uint32_t value, uint32_t known)
{
    return load(regs, at, &value, &known, sizeof(value));
}

static enum truth load_unknown(struct bits *regs, size_t at)
{
    memset(regs->known + at, 0, FOREIGN_VALUE_BYTES);
    return TRUTH_MAYBE;
}

static enum truth load_name(struct bits *regs, size_t at, const char *name)
{
    char padded_name[IFNAME_BYTES] = "";
    if (name != NULL)
        memcpy(padded_name, name, strnlen(name, IFNAME_MAX));
    return load(regs, at, padded_name, name != NULL ? NULL : padded_name, IFNAME_BYTES);
}

static enum truth load_index(
    struct bits *regs, size_t at, const struct crossing *c, const char *name)
{
    const struct netif *l = name != NULL ? netstate_link(c->host, name) : NULL;
    bool is_known = l != NULL || (name != NULL && name[0] == '\0');
    return load_u32(regs, at, l != NULL ? l->index : 0, is_known ? UINT32_MAX : 0);
}

/* A unicast frame that is only bridged may be for this host or for another. */
static enum truth load_packet_type(
    const struct packet_view *p, const struct foreign_expr *x, struct bits *regs)
{
    uint8_t type = p->dst_type == RTN_BROADCAST   ? PACKET_BROADCAST
                   : p->dst_type == RTN_MULTICAST ? PACKET_MULTICAST
                                                  : PACKET_HOST;
    if (p->crossing->type == CROSS_FROM_HOST ||
        (p->crossing->type == CROSS_BRIDGED && type == PACKET_HOST))
        return load_unknown(regs, x->target);
    return load(regs, x->target, &type, NULL, 1);
}

static enum truth load_meta(const struct run *r, const struct foreign_expr *x, struct bits *regs)
{
    const struct packet_view *p = r->p;
    const struct crossing *c = p->crossing;
    switch (x->key) {
    case NFT_META_IIFNAME:
    case NFT_META_OIFNAME:
        return load_name(regs, x->target, x->key == NFT_META_IIFNAME ? p->in : p->out);
    case NFT_META_IIF:
    case NFT_META_OIF:
        return load_index(regs, x->target, c, x->key == NFT_META_IIF ? p->in : p->out);
    case NFT_META_NFPROTO:
        if (r->table->family == NFPROTO_BRIDGE || r->table->family == NFPROTO_NETDEV)
            break;
        return load(
            regs, x->target, &(uint8_t){c->family == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6}, NULL, 1);
    case NFT_META_L4PROTO:
        return load(regs, x->target, &c->protocol, NULL, 1);
    case NFT_META_PROTOCOL:
        return load(
            regs, x->target, p->headers[NFT_PAYLOAD_LL_HEADER].value + ETHERTYPE_AT, NULL, 2);
    case NFT_META_PKTTYPE:
        return load_packet_type(p, x, regs);
    case NFT_META_MARK:
        return load_u32(regs, x->target, p->mark, p->mark_known);
    }
    return load_unknown(regs, x->target);
}

uint32_t view_state_bit(struct packet_view *p)
{
    static const uint32_t bits[] = {[TRACKED_NEW] = NF_CT_STATE_BIT(IP_CT_NEW),
        [TRACKED_REPLY] = NF_CT_STATE_BIT(IP_CT_ESTABLISHED),
        [TRACKED_NOT] = NF_CT_STATE_UNTRACKED_BIT,
        [TRACKED_INVALID] = NF_CT_STATE_INVALID_BIT,
        [TRACKED_UNKNOWN] = 0};
    p->reads_state = true;
    return bits[p->state];
}

static enum truth load_ct(struct packet_view *p, const struct foreign_expr *x, struct bits *regs)
{
    uint32_t state = view_state_bit(p);
    if (state != 0 && x->key == NFT_CT_STATE)
        return load_u32(regs, x->target, state, UINT32_MAX);
    if (p->state == TRACKED_NOT || p->state == TRACKED_INVALID)
        return TRUTH_NO;
    if (state != 0 && x->key == NFT_CT_STATUS)
        return load_u32(regs, x->target, p->is_forwarded ? IPS_DST_NAT : 0, IPS_DST_NAT);
    if (state != 0 && x->key == NFT_CT_DIRECTION)
        return load(regs, x->target, &(uint8_t){p->state == TRACKED_REPLY}, NULL, 1);
    return load_unknown(regs, x->target);
}

static enum truth load_payload(
    const struct packet_view *p, const struct foreign_expr *x, struct bits *regs)
{
    if (x->key > NFT_PAYLOAD_TRANSPORT_HEADER || x->argument > FOREIGN_VALUE_BYTES)
        return load_unknown(regs, x->target);
    const struct bits *h = &p->headers[x->key];
    return load(regs, x->target, h->value + x->argument, h->known + x->argument, x->bytes);
}

/* Only newer kernels look up the type of an address in its VRF. */
static enum truth load_fib(
    const struct packet_view *p, const struct foreign_expr *x, struct bits *regs)
{
    const struct crossing *c = p->crossing;
    bool of_source = x->argument & NFTA_FIB_F_SADDR, on_input = x->argument & NFTA_FIB_F_IIF;
    unsigned type = of_source ? p->src_type : p->dst_type;
    if (x->argument & NFTA_FIB_F_OIF)
        return load_unknown(regs, x->target);
    if (x->key == NFT_FIB_RESULT_ADDRTYPE && type != 0 &&
        (type != RTN_LOCAL || (c->vrf == NULL && !on_input)))
        return load_u32(regs, x->target, type, UINT32_MAX);
    if (x->key != NFT_FIB_RESULT_OIF || !of_source || c->has_reverse_path == TRUTH_MAYBE ||
        (c->has_reverse_path == TRUTH_NO && !on_input))
        return load_unknown(regs, x->target);
    if (c->has_reverse_path == TRUTH_NO || x->argument & NFTA_FIB_F_PRESENT)
        return load(regs, x->target, &(uint8_t){c->has_reverse_path == TRUTH_YES}, NULL, 1);
    return load_index(regs, x->target, c, p->in);
}

static enum truth load_bitwise(const struct foreign_expr *x, struct bits *regs)
{
    for (size_t i = 0; i < x->bytes; i++) {
        regs->value[x->target + i] = (regs->value[x->source + i] & x->data[i]) ^
                                     x->data[x->bytes + i];
        regs->known[x->target + i] = regs->known[x->source + i] | (uint8_t)~x->data[i];
    }
    return TRUTH_YES;
}

/* --- sets ------------------------------------------------------------------------------------- */

static enum truth element_matches(
    const struct foreign_expr *x, const struct foreign_element *e, const struct bits *regs)
{
    const struct foreign_set *s = x->set;
    enum truth t = s->flags & NFT_SET_TIMEOUT ? TRUTH_MAYBE : TRUTH_YES;
    for (size_t i = 0, at = 0; i < FOREIGN_FIELDS_MAX && at < s->key_bytes && t != TRUTH_NO; i++) {
        size_t left = s->key_bytes - at;
        size_t n = s->field_bytes[i] != 0 && s->field_bytes[i] < left ? s->field_bytes[i] : left;
        t = truth_and(t, bits_within(regs, x->source + at, e->first + at, e->last + at, n));
        at += padded(n);
    }
    return t;
}

static enum truth look_up(const struct foreign_expr *x, struct bits *regs)
{
    enum truth t = x->set->is_listed ? TRUTH_NO : TRUTH_MAYBE;
    const struct foreign_element *e = NULL;
    for (size_t i = 0; x->set->is_listed && i < x->set->n && t != TRUTH_YES; i++) {
        e = &x->set->v[i];
        t = truth_or(t, element_matches(x, e, regs));
    }
    if (x->set->flags & NFT_SET_MAP)
        load_unknown(regs, x->target);
    if (t == TRUTH_YES && e->data_bytes > 0)
        load(regs, x->target, e->data, NULL, e->data_bytes);
    return truth_unless(x->inverts, t);
}

/* --- rules and chains ------------------------------------------------------------------------- */

static enum truth set_mark(struct packet_view *p, uint32_t mark, uint32_t known, bool is_certain)
{
    p->mark_known = is_certain ? known : known & p->mark_known & ~(mark ^ p->mark);
    p->mark = mark;
    return TRUTH_YES;
}

/* The first zone that a packet gets before it is tracked is final. */
static enum truth set_zone(
    struct packet_view *p, const struct foreign_expr *x, const struct bits *regs, bool is_certain)
{
    uint16_t known = x->argument != 0 ? UINT16_MAX : 0;
    if (p->has_zone != TRUTH_NO || p->state != TRACKED_UNKNOWN)
        return TRUTH_YES;
    p->zone = (uint16_t)x->argument;
    if (x->bytes == sizeof(p->zone)) {
        memcpy(&p->zone, regs->value + x->source, sizeof(p->zone));
        memcpy(&known, regs->known + x->source, sizeof(known));
    }
    p->has_zone = is_certain && known == UINT16_MAX ? TRUTH_YES : TRUTH_MAYBE;
    return TRUTH_YES;
}

static enum truth run_expr(
    const struct run *r, const struct foreign_expr *x, struct bits *regs, bool is_certain)
{
    struct packet_view *p = r->p;
    uint32_t mark, known;
    switch (x->op) {
    case OP_NEVER:
        return TRUTH_NO;
    case OP_CONSTANT:
        return load(regs, x->target, x->data, NULL, x->bytes);
    case OP_META:
        return load_meta(r, x, regs);
    case OP_CT:
        return load_ct(p, x, regs);
    case OP_PAYLOAD:
        return load_payload(p, x, regs);
    case OP_FIB:
        return load_fib(p, x, regs);
    case OP_BITWISE:
        return load_bitwise(x, regs);
    case OP_RANGE:
        return truth_unless(
            x->inverts, bits_within(regs, x->source, x->data, x->data + x->bytes, x->bytes));
    case OP_LOOKUP:
        return look_up(x, regs);
    case OP_MATCH:
        return xtables_matches(x, p);
    case OP_SET_MARK:
        memcpy(&mark, regs->value + x->source, sizeof(mark));
        memcpy(&known, regs->known + x->source, sizeof(known));
        return set_mark(p, mark, known, is_certain);
    case OP_EDIT_MARK:
        return set_mark(
            p, (p->mark & ~x->argument) ^ x->key, p->mark_known | x->argument, is_certain);
    case OP_FORGET_MARK:
        return set_mark(p, 0, 0, is_certain);
    case OP_SET_ZONE:
        return set_zone(p, x, regs, is_certain);
    case OP_NOTRACK:
        if (p->state == TRACKED_UNKNOWN) /* otherwise it comes too late */
            p->is_untracked = truth_or(p->is_untracked, is_certain ? TRUTH_YES : TRUTH_MAYBE);
        return TRUTH_YES;
    default:
        return load_unknown(regs, 0);
    }
}

static unsigned run_chain(struct run *r, struct place at);

/* The last rule that can drop the packet is the one that leaves no way out. */
static unsigned blame(struct run *r, struct place at, unsigned results)
{
    r->cause->chain = at.chain;
    r->cause->rule = at.rule;
    return results;
}

static unsigned run_verdict(struct run *r, const struct foreign_verdict *v, struct place at)
{
    switch (v->action) {
    case ACT_CONTINUE:
        return CONTINUES;
    case ACT_ACCEPT:
        return ACCEPTS;
    case ACT_RETURN:
        return RETURNS;
    case ACT_DROP:
        r->cause->by_default |= !at.is_conditional;
        return blame(r, at, DROPS);
    case ACT_DIVERT:
        r->cause->is_diverted |= at.is_certain;
        return blame(r, at, ACCEPTS | DROPS);
    default:
        break;
    }
    unsigned results = run_chain(
        r, (struct place){v->chain, 1, at.depth + 1, at.is_certain, at.is_conditional});
    return v->action == ACT_JUMP && results & RETURNS ? (results ^ RETURNS) | CONTINUES : results;
}

static unsigned run_map(
    struct run *r, const struct foreign_expr *x, const struct bits *regs, struct place at)
{
    unsigned results = 0;
    if (!x->set->is_listed)
        return blame(r, at, ACCEPTS | DROPS);
    for (size_t i = 0; i < x->set->n; i++) {
        enum truth t = element_matches(x, &x->set->v[i], regs);
        at.is_certain &= t != TRUTH_MAYBE;
        at.is_conditional |= t == TRUTH_MAYBE;
        results |= t != TRUTH_NO ? run_verdict(r, &x->set->v[i].verdict, at) : 0;
        if (t == TRUTH_YES)
            return results;
    }
    return results | CONTINUES;
}

static unsigned run_rule(struct run *r, const struct foreign_rule *rule, struct place at)
{
    struct bits regs = {0};
    enum truth t = TRUTH_YES;
    for (size_t i = 0; i < rule->n && t != TRUTH_NO; i++) {
        const struct foreign_expr *x = &rule->v[i];
        unsigned otherwise = t == TRUTH_MAYBE ? CONTINUES : 0;
        at.is_certain &= t == TRUTH_YES;
        at.is_conditional |= t != TRUTH_YES;
        if (x->op == OP_VERDICT_MAP)
            return run_map(r, x, &regs, at) | otherwise;
        if (x->op != OP_VERDICT)
            t = truth_and(t, run_expr(r, x, &regs, at.is_certain));
        else if (x->verdict.action != ACT_CONTINUE)
            return run_verdict(r, &x->verdict, at) | otherwise;
    }
    return CONTINUES;
}

static unsigned run_chain(struct run *r, struct place at)
{
    unsigned results = 0;
    if (at.chain->is_opaque || at.depth > JUMPS_MAX || at.chain->n >= r->rules_left)
        return blame(r, at, ACCEPTS | DROPS);
    r->rules_left -= at.chain->n;
    for (; at.rule <= at.chain->n; at.rule++) {
        results |= run_rule(r, &at.chain->v[at.rule - 1], at);
        if (!(results & CONTINUES))
            return results;
        results ^= CONTINUES;
        at.is_certain &= !(results & (ACCEPTS | RETURNS));
    }
    if (at.depth == 0)
        r->cause->reaches_end = !(results & RETURNS);
    return results | RETURNS;
}

enum truth hook_drops(const struct foreign_hook *h, struct packet_view *p, struct objection *ret)
{
    struct run r = {p, ret, h->chain->table, RULES_RUN_MAX};
    unsigned results = run_chain(&r, (struct place){h->chain, 1, 0, true});
    ret->by_default |= results & RETURNS && h->drops;
    if (results & RETURNS)
        results |= h->drops ? blame(&r, (struct place){h->chain}, DROPS) : ACCEPTS;
    return !(results & DROPS) ? TRUTH_NO : results & ACCEPTS ? TRUTH_MAYBE : TRUTH_YES;
}

/* --- rules that name an interface ------------------------------------------------------------- */

/* A chain is reduced to a digest of what it does with the packets of one interface. The tests of
 * that interface are decided and left out, as are the rules that then cannot match or have no
 * effect. The order of consecutive rules with the same effect does not matter. */
struct reduction {
    const struct netif *link;
    bool is_output;
    struct map chains; /* → its digest */
};

struct reduced_rule {
    uint64_t tests;  /* 0: it always matches */
    uint64_t effect; /* an enum foreign_action, or the digest of another effect */
};

static uint64_t mix(uint64_t digest, uint64_t value)
{
    digest = (digest + 1) * 0x9e3779b97f4a7c15U ^ value;
    return (digest ^ digest >> 29) * 0xbf58476d1ce4e5b9U;
}

static uint64_t mix_bytes(uint64_t digest, const void *p, size_t n)
{
    for (size_t i = 0; i < n; i++)
        digest = mix(digest, ((const uint8_t *)p)[i]);
    return digest;
}

static uint64_t reduce_chain(
    struct reduction *r, const struct foreign_chain *c, enum foreign_action end, unsigned depth);

static uint64_t reduce_verdict(struct reduction *r, const struct foreign_verdict *v, unsigned depth)
{
    if (v->action != ACT_JUMP && v->action != ACT_GOTO)
        return v->action;
    uint64_t *digest = map_get(&r->chains, &v->chain, sizeof(void *));
    if (digest == NULL) {
        map_set(&r->chains, &v->chain, sizeof(void *), digest = MEM_NEW(uint64_t));
        *digest = reduce_chain(r, v->chain, ACT_RETURN, depth + 1);
    }
    if (*digest == ACT_RETURN && v->action == ACT_JUMP)
        return ACT_CONTINUE;
    return *digest <= ACT_DIVERT ? *digest : mix(*digest, v->action);
}

/* Adds the elements that may match to the digest, without their known bytes. Sets the effect of a
 * verdict map. */
static enum truth reduce_set(struct reduction *r, const struct foreign_expr *x,
    const struct bits *regs, unsigned depth, struct reduced_rule *ret)
{
    const struct foreign_set *s = x->set;
    enum truth found = s->is_listed ? TRUTH_NO : TRUTH_MAYBE;
    uint64_t sum = s->is_listed ? 0 : (uintptr_t)s;
    for (size_t k = 0; !s->is_listed && k < s->key_bytes; k++)
        sum = mix(sum, regs->value[x->source + k] & regs->known[x->source + k]);
    for (size_t i = 0; s->is_listed && i < s->n && found != TRUTH_YES; i++) {
        enum truth t = element_matches(x, &s->v[i], regs);
        if (t == TRUTH_NO)
            continue;
        uint64_t digest = ret->effect = reduce_verdict(r, &s->v[i].verdict, depth);
        for (size_t k = 0; k < s->key_bytes; k++)
            if (regs->known[x->source + k] != UINT8_MAX)
                digest = mix(mix(digest, s->v[i].first[k]), s->v[i].last[k]);
        sum += digest;
        found = truth_or(found, t);
    }
    ret->tests = mix(ret->tests, sum);
    if (found == TRUTH_MAYBE)
        ret->effect = ret->tests;
    return truth_unless(x->inverts, found);
}

/* Adds the expression to ret->tests. Returns whether it is a test, and then its result. */
static bool reduce_expr(struct reduction *r, const struct foreign_expr *x, struct bits *regs,
    unsigned depth, struct reduced_rule *ret, enum truth *ret_matches)
{
    uint8_t rest[XTABLES_REST_BYTES];
    ret->tests = mix(mix(mix(mix(ret->tests, x->op), x->key), x->argument), x->inverts);
    *ret_matches = TRUTH_MAYBE;
    if (x->op == OP_RANGE || x->op == OP_BITWISE)
        ret->tests = mix_bytes(ret->tests, x->data, 2 * (size_t)x->bytes);
    if (x->op == OP_CONSTANT)
        ret->tests = mix_bytes(ret->tests, x->data, x->bytes);
    if (x->op == OP_META && x->key == (r->is_output ? NFT_META_OIFNAME : NFT_META_IIFNAME))
        load_name(regs, x->target, r->link->name);
    else if (x->op == OP_META && x->key == (r->is_output ? NFT_META_OIF : NFT_META_IIF))
        load_u32(regs, x->target, r->link->index != 0 ? r->link->index : UINT32_MAX, UINT32_MAX);
    else if (x->op == OP_BITWISE)
        load_bitwise(x, regs);
    else if (x->op == OP_RANGE)
        *ret_matches = truth_unless(
            x->inverts, bits_within(regs, x->source, x->data, x->data + x->bytes, x->bytes));
    else if (x->op == OP_LOOKUP || x->op == OP_VERDICT_MAP)
        *ret_matches = reduce_set(r, x, regs, depth, ret);
    else if (x->op != OP_MATCH)
        load_unknown(regs, x->target);
    if (x->op == OP_MATCH) {
        *ret_matches = xtables_match_link(x, r->link->name, r->is_output, rest);
        ret->tests = mix_bytes(ret->tests, rest, sizeof(rest));
    }
    if (x->op == OP_LOOKUP && x->set->flags & NFT_SET_MAP)
        load_unknown(regs, x->target);
    return x->op == OP_RANGE || x->op == OP_LOOKUP || x->op == OP_VERDICT_MAP ||
           x->op == OP_MATCH || x->op == OP_OPAQUE || x->op == OP_NEVER;
}

static struct reduced_rule reduce_rule(
    struct reduction *r, const struct foreign_rule *rule, unsigned depth)
{
    struct reduced_rule all = {0}, part = {0};
    struct bits regs = {0};
    for (const struct foreign_expr *x = rule->v; x < VEC_END(rule); x++) {
        enum truth t;
        uint64_t effect = ACT_CONTINUE;
        if (x->op == OP_VERDICT) {
            effect = reduce_verdict(r, &x->verdict, depth);
        } else if (reduce_expr(r, x, &regs, depth, &part, &t)) {
            if (t == TRUTH_NO)
                break;
            all.tests += t == TRUTH_MAYBE ? part.tests : 0;
            effect = x->op == OP_VERDICT_MAP ? part.effect : ACT_CONTINUE;
            part.tests = 0;
        } else if (x->op >= OP_SET_MARK) {
            effect = part.tests;
        }
        if (effect != ACT_CONTINUE)
            all.effect = all.effect == ACT_CONTINUE ? effect : mix(all.effect, effect);
    }
    return all;
}

/* `end` is the verdict of packets that reach the end or return. */
static uint64_t reduce_chain(
    struct reduction *r, const struct foreign_chain *c, enum foreign_action end, unsigned depth)
{
    struct map seen = MAP_INIT;
    uint64_t digest = 0;
    struct reduced_rule run = {0}; /* of consecutive rules with one effect */
    if (c->is_opaque || depth > JUMPS_MAX)
        return mix(0, (uintptr_t)c);
    for (size_t i = 0; i < c->n; i++) {
        struct reduced_rule rule = reduce_rule(r, &c->v[i], depth);
        const struct foreign_expr *last = c->v[i].n > 0 ? VEC_END(&c->v[i]) - 1 : NULL;
        rule.effect = rule.effect == ACT_RETURN ? end : rule.effect;
        if (rule.effect == ACT_CONTINUE || map_set(&seen, &rule, sizeof(rule), r))
            continue;
        if (rule.tests == 0 && rule.effect <= ACT_DIVERT) {
            end = (enum foreign_action)rule.effect;
            break;
        }
        if (rule.effect != run.effect) {
            digest = run.effect != ACT_CONTINUE ? mix(mix(digest, run.tests), run.effect) : digest;
            run = (struct reduced_rule){.effect = rule.effect};
        }
        run.tests += mix(rule.tests, 0);
        if (rule.tests == 0 && last->op == OP_VERDICT && last->verdict.action == ACT_GOTO)
            break;
    }
    map_done(&seen);
    if (run.effect != ACT_CONTINUE && run.effect != end)
        digest = mix(mix(digest, run.tests), run.effect);
    return digest != 0 ? mix(digest, end) : end;
}

const struct foreign_chain *chain_that_tells_apart(
    const struct foreign_rules *r, const struct netif *link, const struct netif *other)
{
    const struct foreign_chain *found = NULL;
    for (int is_output = 0; is_output <= 1; is_output++) {
        struct reduction x = {link, is_output, MAP_INIT}, y = {other, is_output, MAP_INIT};
        for (const struct foreign_hook *h = r->hooks.v; !found && h < VEC_END(&r->hooks); h++) {
            /* A source translation is decoded as ACT_ACCEPT, which is not that of the policy. */
            enum foreign_action end = h->drops ? ACT_DROP : h->is_nat ? ACT_RETURN : ACT_ACCEPT;
            if (h->chain->table->family != NFPROTO_BRIDGE && h->device[0] == '\0' &&
                reduce_chain(&x, h->chain, end, 0) != reduce_chain(&y, h->chain, end, 0))
                found = h->chain;
        }
        map_done_with(&x.chains, free);
        map_done_with(&y.chains, free);
    }
    return found;
}
