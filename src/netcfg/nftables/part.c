/* part.c: the table of parts. */
#include "netcfg/nftables/part.h"

#include <string.h>

extern const struct nft_part part_filter;
extern const struct nft_part part_router, part_reject;
extern const struct nft_part part_guard, part_exit, part_zones, part_firewall;
extern const struct nft_part part_limits, part_exit_limits, part_mac_limits;
extern const struct nft_part part_drop_hook, part_drop_log;
extern const struct nft_part part_hairpin, part_balancer, part_peering, part_pending;
extern const struct nft_part part_nat, part_switch, part_fence, part_steering, part_foreign_nat;

static const struct nft_part *const nft_parts[PARTS] = {
    [PART_FILTER] = &part_filter,
    [PART_GUARD] = &part_guard,
    [PART_ROUTER] = &part_router,
    [PART_EXIT] = &part_exit,
    [PART_ZONES] = &part_zones,
    [PART_FIREWALL] = &part_firewall,
    [PART_REJECT] = &part_reject,
    [PART_LIMITS] = &part_limits,
    [PART_EXIT_LIMITS] = &part_exit_limits,
    [PART_MAC_LIMITS] = &part_mac_limits,
    [PART_DROP_HOOK] = &part_drop_hook,
    [PART_DROP_LOG] = &part_drop_log,
    [PART_HAIRPIN] = &part_hairpin,
    [PART_BALANCER] = &part_balancer,
    [PART_PEERING] = &part_peering,
    [PART_PENDING] = &part_pending,
    [PART_NAT] = &part_nat,
    [PART_SWITCH] = &part_switch,
    [PART_FENCE] = &part_fence,
    [PART_STEERING] = &part_steering,
    [PART_FOREIGN_NAT] = &part_foreign_nat,
};

const struct nft_part *nft_part(enum nft_part_id id)
{
    static const struct nft_part empty = {.name = ""};
    return nft_parts[id] != NULL ? nft_parts[id] : &empty;
}

const struct nft_set *nft_set_of(const struct netelement *e)
{
    return &nft_parts[e->part]->sets[e->set];
}

bool nft_set_find(const char *name, struct netelement *ret)
{
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        for (size_t s = 0; s < nft_part(p)->sets_n; s++) {
            if (strcmp(nft_part(p)->sets[s].name, name) != 0)
                continue;
            ret->part = (uint8_t)p;
            ret->set = (uint8_t)s;
            return true;
        }
    }
    return false;
}

uint32_t nft_parts_complete(uint32_t parts)
{
    for (uint32_t before = 0; before != parts;) {
        before = parts;
        for (enum nft_part_id p = 0; p < PARTS; p++)
            if (parts & 1U << p)
                parts |= nft_part(p)->needs;
    }
    return parts & ~(1U << PART_FILTER);
}

uint32_t nft_parts_of(const struct netstate *s)
{
    uint32_t parts = 0;
    for (size_t i = 0; i < s->elements.n; i++)
        parts |= 1U << s->elements.v[i].part;
    return nft_parts_complete(parts);
}

uint32_t netstate_parts(const struct netstate *s)
{
    return s->rulesets.n > 0 ? s->rulesets.v[0].parts : 0;
}

uint32_t nft_checksum(uint32_t hash, const char *text)
{
    for (; text != NULL && *text != '\0'; text++)
        hash = (hash ^ (uint8_t)*text) * 0x01000193;
    return hash;
}
