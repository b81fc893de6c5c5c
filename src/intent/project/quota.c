/* quota.c: see intent/project/quota.h. */
#include "intent/project/quota.h"

#include <inttypes.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/firewall.h"
#include "intent/kinds/router.h"
#include "schema/action.h"

/* The defaults are also in the help of the field `quota`; a test compares them. */
static const struct {
    const char *name, *nouns;
    uint64_t otherwise;
    enum kind kind;
    const char *fields[2]; /* whose entries count; none: the objects do */
} quotas[QUOTAS] = {
    [QUOTA_ROUTERS] = {"routers", "routers", 4, KIND_ROUTER},
    [QUOTA_OVERLAYS] = {"overlays", "overlays", 16, KIND_OVERLAY},
    [QUOTA_PORTS] = {"ports", "ports", 256, KIND_PORT},
    [QUOTA_FIREWALLS] = {"firewalls", "firewalls", 32, KIND_FIREWALL},
    [QUOTA_RULES] = {"rules", "firewall rules", 1024, KIND_FIREWALL, {"in", "out"}},
    [QUOTA_MATCHES] = {"matches", "firewall matches", 8192, KIND_FIREWALL},
    [QUOTA_FORWARDS] = {"forwards", "forwards", 256, KIND_ROUTER},
    [QUOTA_ROUTES] = {"routes", "routes via guests", 256, KIND_PORT, {"routes"}},
    [QUOTA_ADDRESSES] = {"addresses", "outside addresses", 16, KIND_ROUTER},
};

const char *quota_name(enum quota q)
{
    return quotas[q].name;
}

enum quota quota_named(const char *name)
{
    enum quota q = 0;
    while (q < QUOTAS && strcmp(quotas[q].name, name) != 0)
        q++;
    return q;
}

uint64_t quota_limit(const struct object *project, enum quota q)
{
    return (uint64_t)value_get_int(
        value_get(project->spec, "quota"), quotas[q].name, (int64_t)quotas[q].otherwise);
}

static uint64_t outside_addresses(const struct object *router)
{
    struct map seen = MAP_INIT;
    struct ip ip;
    for (size_t i = 0; router_each_outside_address(router, &i, &ip);)
        map_set(&seen, &ip, sizeof(ip), &seen);
    uint64_t n = seen.n;
    map_done(&seen);
    return n;
}

static uint64_t entries(const struct value *list)
{
    return value_is(list, VALUE_LIST) ? list->n : list != NULL;
}

static uint64_t at_least_one(uint64_t n)
{
    return n ? n : 1;
}

/* Each target of a load balancer counts, because it needs a health check. */
static uint64_t forwards(const struct object *router)
{
    const struct value *list = value_get(router->spec, "forwards");
    uint64_t n = 0;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        n += at_least_one(entries(value_get(list->v[i], "targets")));
    return n;
}

/* One rule can need thousands of set elements on every node. This estimate needs no other object:
 * an exception splits a peer into at most as many prefixes as it has bits. */
static uint64_t matches(const struct object *firewall)
{
    struct firewall_rule rule;
    struct prefix p;
    uint64_t n = 0;
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++) {
        for (size_t i = 0; firewall_each_rule(firewall, d, &i, &rule);) {
            uint64_t services = entries(rule.tcp) + entries(rule.udp) + entries(rule.protocols);
            uint64_t parts = 1;
            for (size_t k = 0; value_is(rule.except, VALUE_LIST) && k < rule.except->n; k++) {
                const struct value *v = rule.except->v[k];
                bool is_prefix = value_is(v, VALUE_TEXT) && prefix_parse(v->s, &p) == 0;
                parts += is_prefix ? at_least_one(p.len) : 128;
            }
            uint64_t peers = at_least_one(entries(rule.peers)) * parts;
            n += at_least_one(services + rule.icmp) * (peers < UINT32_MAX ? peers : UINT32_MAX);
        }
    }
    return n;
}

static uint64_t used_by(const struct object *o, enum quota q)
{
    uint64_t n = 0;
    if (o->kind != quotas[q].kind)
        return 0;
    if (q == QUOTA_ADDRESSES)
        return outside_addresses(o);
    if (q == QUOTA_FORWARDS)
        return forwards(o);
    if (q == QUOTA_MATCHES)
        return matches(o);
    for (size_t i = 0; i < ARRAY_LEN(quotas[q].fields) && quotas[q].fields[i]; i++) {
        const struct value *list = value_get(o->spec, quotas[q].fields[i]);
        n += value_is(list, VALUE_LIST) ? list->n : 0;
    }
    return quotas[q].fields[0] ? n : 1;
}

static void usage_add(struct project_usage *u, const struct project *p, const struct object *o)
{
    for (enum quota q = 0; object_is_in(o, p->name) && q < QUOTAS; q++)
        u->of[q] += used_by(o, q);
}

struct project_usage project_usage_of(struct project *p)
{
    const struct members_of_project *members = project_members(p);
    struct project_usage u = {0};
    for (size_t i = 0; i < members->n; i++)
        usage_add(&u, p, members->v[i]);
    return u;
}

int project_quota_check(struct project *p, const struct change *c, struct errs *errs)
{
    const struct project_usage used = project_usage_of(p);
    struct project_usage added = {0}, freed = {0};
    int r = 0;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        usage_add(&freed, p, intent_get(p->in, &op->object->id));
        usage_add(&added, p, op->type == OP_PUT ? op->object : NULL);
    }
    for (enum quota q = 0; q < QUOTAS; q++) {
        const uint64_t limit = quota_limit(p->object, q), growth = added.of[q] - freed.of[q];
        if (added.of[q] <= freed.of[q] || used.of[q] + growth <= limit)
            continue;
        struct err *e = errs_add(errs);
        r = err_set(e, ERR_LIMIT,
            what("project %s would exceed its quota of %s", p->name, quotas[q].nouns),
            why("the project has %" PRIu64 ", the change adds %" PRIu64
                ", and the quota is %" PRIu64,
                used.of[q], growth, limit),
            offer(fix("delete unused %s, or ask the operator for a larger quota", quotas[q].nouns),
                action_list(quotas[q].kind, NULL)));
        err_detail(e, "quota");
    }
    return r;
}

struct value *project_usage_value(struct project *p)
{
    const struct project_usage used = project_usage_of(p);
    struct value *all = value_map();
    for (enum quota q = 0; q < QUOTAS; q++) {
        struct value *v = value_set(all, quotas[q].name, value_map());
        value_set_int(v, "used", (int64_t)used.of[q]);
        value_set_int(v, "limit", (int64_t)quota_limit(p->object, q));
    }
    return all;
}
