/* draft_firewalls.c: warns of a change that lets all traffic of one direction through a firewall.
 *
 * Small slips have that effect: an empty rule, an omitted `out`, a port's document without its
 * `firewall`. */
#include <stdlib.h>

#include "agent/draft/checks/checks.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/firewall_except.h"
#include "intent/kinds/firewall_table.h"
#include "intent/kinds/guest_port.h"
#include "intent/words.h"

enum { OPEN_IPV4 = 1, OPEN_IPV6 = 2, OPEN_BOTH = OPEN_IPV4 | OPEN_IPV6 };

/* --- which IP families are unfiltered --- */

/* Validation refuses a firewall with more prefixes. */
enum { PREFIXES_MAX = 2 * FIREWALLS_LISTED_MAX * 2 * FIREWALL_MATCHES_MAX };

static void add_peers(
    const struct intent *in, const struct firewall_rule *rule, struct firewall_prefixes *to)
{
    struct firewall_prefixes except = firewall_exceptions_of(rule);
    struct firewall_peer peer;
    for (size_t i = 0; firewall_each_peer(in, rule, &i, &peer);) {
        if (peer.type == PEER_PREFIX)
            firewall_subtract(&peer.prefix, &except, PREFIXES_MAX, to);
        for (uint8_t family = 4; peer.type == PEER_ANY && family <= 6; family += 2)
            firewall_subtract(&(struct prefix){{family}, 0}, &except, PREFIXES_MAX, to);
    }
    free(except.v);
}

/* Whether the prefixes are the two halves of one, the lower first. */
static bool are_halves(const struct prefix *x, const struct prefix *y)
{
    return x->len > 0 && x->len == y->len &&
           prefix_contains(&(struct prefix){x->ip, (uint8_t)(x->len - 1)}, &y->ip);
}

/* The families of which the prefixes cover every address, as 0.0.0.0/1 and 128.0.0.0/1 do together.
 * Frees the list. */
static unsigned families_covered(struct firewall_prefixes *p)
{
    unsigned families = 0;
    size_t n = 0; /* the merged ones, at the front of the list */
    if (p->n > 0)
        qsort(p->v, p->n, sizeof(*p->v), firewall_outermost_first);
    for (size_t i = 0; i < p->n; i++) {
        if (n > 0 && prefix_contains(&p->v[n - 1], &p->v[i].ip))
            continue;
        for (p->v[n++] = p->v[i]; n > 1 && are_halves(&p->v[n - 2], &p->v[n - 1]); n--)
            p->v[n - 2].len--;
        if (p->v[n - 1].len == 0)
            families |= p->v[n - 1].ip.family == 4 ? OPEN_IPV4 : OPEN_IPV6;
    }
    free(p->v);
    return families;
}

static bool has_all_ports(const struct value *ports)
{
    struct uint_range r;
    return firewall_each_range(ports, &(size_t){0}, &r) && r.first == 1 && r.last == UINT16_MAX;
}

/* All TCP and UDP ports count as everything. */
static unsigned open_by_rules(const struct intent *in, const struct object *const *firewalls,
    size_t n, enum firewall_direction d)
{
    struct firewall_rule rule;
    struct firewall_prefixes tcp = {0}, udp = {0};
    for (size_t k = 0; k < n; k++)
        for (size_t i = 0; firewall_each_rule(firewalls[k], d, &i, &rule);) {
            if (rule.any_protocol || has_all_ports(rule.tcp))
                add_peers(in, &rule, &tcp);
            if (rule.any_protocol || has_all_ports(rule.udp))
                add_peers(in, &rule, &udp);
        }
    return families_covered(&tcp) & families_covered(&udp);
}

static unsigned open_for(
    const struct intent *in, const struct port_firewalls *l, enum firewall_direction d)
{
    bool filters = d == FIREWALL_IN ? l->filters_in : l->filters_out;
    return filters ? open_by_rules(in, l->v, l->n, d) : OPEN_BOTH;
}

/* --- what the change opens --- */

enum sort { RULE_IN, RULE_OUT, NO_OUT, GUEST_IN, GUEST_OUT, SORTS };

static const struct {
    const char *what, *why, *fix;
} texts[SORTS] = {
    [RULE_IN] = {"all inbound traffic will pass",
        "an inbound rule allows every port from any source",
        "give the rule ports or sources, unless this is intended"},
    [RULE_OUT] = {"all outbound traffic will pass",
        "an outbound rule allows every port to any destination",
        "give the rule ports or destinations, unless this is intended"},
    [NO_OUT] = {"all outbound traffic will pass",
        "a firewall without outbound rules does not restrict outbound traffic",
        "to block it instead, keep an outbound rule whose destination is none"},
    [GUEST_IN] = {"inbound traffic will no longer be filtered for",
        "no firewall applies any more, or one that applies allows everything in",
        "keep the previous firewalls, unless this is intended"},
    [GUEST_OUT] = {"outbound traffic will no longer be filtered for",
        "no firewall with outbound rules applies any more, or one that applies allows everything "
        "out",
        "keep the previous firewalls, unless this is intended"},
};

struct comparison {
    const struct intent *before, *after;
    struct words opened[SORTS];
    unsigned families[SORTS]; /* that rules open */
    struct map compared;      /* IDs of ports */
};

/* `was` is NULL for a new firewall. */
static void compare_rules(struct comparison *x, const struct object *was, const struct object *is)
{
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++) {
        const char *field = firewall_direction_field(d);
        unsigned old = open_by_rules(x->before, &was, was != NULL, d);
        unsigned opened = open_by_rules(x->after, &is, 1, d) & ~old;
        enum sort sort = d == FIREWALL_IN ? RULE_IN : RULE_OUT;
        x->families[sort] |= opened;
        if (opened)
            words_add(&x->opened[sort], TITLE_OF(is));
        else if (d == FIREWALL_OUT && was && old != OPEN_BOTH && value_get(was->spec, field) &&
                 !value_get(is->spec, field))
            words_add(&x->opened[NO_OUT], TITLE_OF(is));
    }
}

static struct port_firewalls firewalls_of(const struct intent *in, const struct object *o)
{
    return o->kind == KIND_PORT ? port_firewalls_of(in, o) : firewalls_listed_by(in, o);
}

static void compare_guests(struct comparison *x, const struct object *was, const struct object *is)
{
    const struct port_firewalls old = firewalls_of(x->before, was);
    if (!old.filters_in)
        return;
    const struct port_firewalls now = firewalls_of(x->after, is);
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++)
        if (open_for(x->after, &now, d) & ~open_for(x->before, &old, d))
            words_add(&x->opened[d == FIREWALL_IN ? GUEST_IN : GUEST_OUT], TITLE_OF(is));
}

static void compare_port(void *ctx, const struct object *was)
{
    struct comparison *x = ctx;
    const struct object *is = intent_get(x->after, &was->id);
    if (is && !map_set(&x->compared, &was->id, sizeof(was->id), x))
        compare_guests(x, was, is);
}

static void compare_switch_ports(struct comparison *x, const struct object *was)
{
    const struct object *port;
    for (size_t i = 0; (port = intent_each(x->before, KIND_PORT, &i));)
        if (port_switch(x->before, port) == was)
            compare_port(x, port);
}

/* A firewall of an overlay or a switch also opens the ports that have their own. They are named
 * only if their network is not. */
static void compare_network(struct comparison *x, const struct object *was, const struct object *is)
{
    size_t before = x->opened[GUEST_IN].n + x->opened[GUEST_OUT].n;
    compare_guests(x, was, is);
    if (x->opened[GUEST_IN].n + x->opened[GUEST_OUT].n != before ||
        value_equal(value_get(was->spec, "firewall"), value_get(is->spec, "firewall")))
        return;
    if (was->kind == KIND_SWITCH)
        compare_switch_ports(x, was);
    else
        overlay_visit_ports(x->before, was, compare_port, x);
}

/* The object itself, or the one that the change deletes to create it again. */
static const struct object *predecessor(const struct comparison *x, const struct object *o)
{
    const struct object *was = intent_get(x->before, &o->id);
    if (was)
        return was;
    const char *node = o->nodes.type == NODES_LIST && o->nodes.n ? o->nodes.names[0] : NULL;
    was = intent_find(x->before, o->kind, o->name, node, NULL);
    return was && !intent_get(x->after, &was->id) ? was : NULL;
}

/* For a valid draft. The warnings are advisory, and each sort is given once. */
void draft_firewalls_warn(struct agent *a, struct draft *d)
{
    static const char *const only[] = {"", " over IPv4", " over IPv6", ""};
    struct comparison x = {.before = a->intent, .after = d->after};
    for (const struct op *op = d->change->ops; op < ARRAY_END(d->change->ops, d->change->ops_n);
         op++) {
        const struct object *is = op->object;
        yield();
        if (op->type != OP_PUT || !((K(FIREWALL) | K_SWITCHES | K(PORT)) & 1u << is->kind))
            continue;
        const struct object *was = predecessor(&x, is);
        if (is->kind == KIND_FIREWALL)
            compare_rules(&x, was, is);
        else if (was && is->kind != KIND_PORT)
            compare_network(&x, was, is);
        else if (was && !map_set(&x.compared, &was->id, sizeof(was->id), &x))
            compare_guests(&x, was, is);
    }
    map_done(&x.compared);
    /* A warning that does not fit into the list would need consent. */
    for (enum sort s = 0; s < SORTS && d->warnings.n < ERRS_MAX; s++) {
        if (!x.opened[s].n)
            continue;
        struct err *w = errs_add(&d->warnings);
        err_set(w, ERR_CONFIRM_NEEDED, what("%s %s", texts[s].what, words_text(&x.opened[s])),
            why("%s%s", texts[s].why, only[x.families[s]]), fix("%s", texts[s].fix));
        err_detail(w, DETAIL_ADVISORY);
    }
}
