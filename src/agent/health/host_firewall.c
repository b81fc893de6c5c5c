/* host_firewall.c: detects a host firewall that drops the packets of kar's switches, as it does
 * after Docker has started. The evidence is the guests' own traffic (kernel/bridge_firewall.h): the
 * rules alone do not tell, as tagged frames bypass them. */
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/record.h"
#include "agent/converge/converge.h"
#include "agent/health/host_rules.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/guest_network.h"
#include "netcfg/foreign/remedy.h"
#include "netcfg/foreign/router_services.h"
#include "netcfg/state/link_title.h"

enum {
    /* A switch is blocked when this many packets were dropped and none has passed for this long.
     * One packet suffices if none has passed under the present rules, except in prerouting, which
     * also sees stray packets of the uplink. */
    BLOCKED_PACKETS = 3,
    BLOCKED_MS = 1500,
    /* Drops are forgotten after this time without another one, unless a rule certainly explains
     * them; sooner if none may and the rules have changed. */
    FORGET_MS = 120000,
    FORGET_AFTER_CHANGE_MS = 3000,
    /* Between measurements while no rule sees bridged packets; a BPF program may still drop them.
     */
    UNFILTERED_POLL_MS = 10000,
};

#define NO_DOUBT SIZE_MAX

static const char KEY[] = "dropped";

struct flow_key {
    char bridge[IFNAME_BYTES];
    uint8_t family;
};

struct gauge {              /* the two counters of an enum bridged_gauge */
    uint64_t was[2], is[2]; /* at the last measurement, and at this one */
    uint64_t lead;          /* packets that only the second has counted so far */
};

struct tally { /* since the last measurement */
    uint64_t passed, dropped;
};

struct flow { /* the packets of one IP family on one switch */
    struct flow_key key;
    object_id owner; /* zero: the bridge is not kar's, or these packets were routed */
    struct gauge gauges[BRIDGED_GAUGES];
    uint64_t dropped;        /* since a packet last passed */
    size_t suspects, blamed; /* count_suspects now, and at the last drop */
    time_ms first_drop, last_drop;
    time_ms partial_at;     /* when some packets were dropped and others passed; 0: not lately */
    time_ms syn_passed_at;  /* 0: not lately, or before a chain dropped by default */
    bool has_passed;        /* under the present rules */
    bool has_dropped_syn;   /* among `dropped` */
    bool has_dropped_early; /* in prerouting; the same */
    bool blocked;
};

struct host_firewall {
    struct map flows;            /* by struct flow_key */
    struct bridge_firewall last; /* without its counts */
    size_t hooks;                /* the base chains of other programs then */
    uint64_t digest;             /* of their rules; iptables-legacy has no generation */
    time_ms due, measured_at, rules_changed;
    time_ms rules_read; /* when the digest last changed, which large rulesets delay */
    bool measured, has_switches;
};

static void host_firewall_done(struct agent *a)
{
    map_done_with(&a->host_firewall->flows, free);
}

/* --- measuring -------------------------------------------------------------------------------- */

static struct flow *flow_of(struct host_firewall *w, const char *bridge, uint8_t family)
{
    struct flow_key key = {.family = family};
    ifname_copy(key.bridge, bridge);
    struct flow *f = map_get(&w->flows, &key, sizeof(key));
    if (!f) {
        f = MEM_NEW(struct flow);
        f->key = key;
        map_set(&w->flows, &key, sizeof(key), f);
    }
    return f;
}

/* The counters outlast a switch, so the next one of that name starts from their values. */
static void follow_owner(const struct agent *a, struct flow *f)
{
    const struct netif *bridge = netstate_link(converge_desired(a), f->key.bridge);
    const bool is_filtered = a->host_firewall->last.filters[f->key.family == 6];
    const object_id owner = bridge && bridge->ours && is_filtered ? bridge->owner
                                                                  : (object_id){{0}};
    struct flow fresh = {f->key, owner};
    memcpy(fresh.gauges, f->gauges, sizeof(f->gauges));
    if (!ID_EQ(&f->owner, &owner))
        *f = fresh;
}

/* A counter restarts from zero when it has expired or was installed again. */
static uint64_t growth(uint64_t before, uint64_t now)
{
    return now >= before ? now - before : now;
}

/* The second counter is read later, so packets in between are in the first only at the next
 * measurement. They are no drops then. Leaves `is` at zero for the next measurement. */
static struct tally gauge_take(struct gauge *g)
{
    const uint64_t passed = growth(g->was[1], g->is[1]);
    uint64_t entered = growth(g->was[0], g->is[0]);
    entered -= g->lead < entered ? g->lead : entered;
    *g = (struct gauge){{g->is[0], g->is[1]}, .lead = passed > entered ? passed - entered : 0};
    return (struct tally){passed, entered > passed ? entered - passed : 0};
}

static bool has_expired(const struct flow *f)
{
    for (size_t i = 0; i < BRIDGED_GAUGES; i++)
        if (f->gauges[i].was[0] > 0 || f->gauges[i].was[1] > 0)
            return false;
    return true;
}

/* Without an address on the bridge, the host probably has no route to the guests' addresses. A
 * reverse path filter matters only if they use some. `f` may be NULL. */
static enum truth has_reverse_path(const struct netstate *s, const struct flow *f)
{
    if (!f || (f->gauges[BRIDGED_PREROUTING].was[0] == 0 && !f->has_dropped_early))
        return TRUTH_YES;
    ROWS_OF_LINK(s->addrs, i, f->key.bridge)
    {
        const struct ip *ip = &s->addrs.v[i].prefix.ip;
        if (ip->family == f->key.family && !ip_is_link_local(ip))
            return TRUTH_YES;
    }
    return TRUTH_NO;
}

static bool drops_by_default(const struct objection *o)
{
    return objection_is_in_forward(o) && o->by_default;
}

static bool any_drops_by_default(const struct objections *l)
{
    for (const struct objection *o = l->v; o < VEC_END(l); o++)
        if (drops_by_default(o))
            return true;
    return false;
}

/* The objections of the host's rules to a new TCP connection. The caller frees them. */
static struct objections objections_to(
    const struct agent *a, const struct foreign_rules *rules, const struct flow *f)
{
    struct flow_site site = host_rules_site(a, converge_last_actual(a));
    struct objections l = {0};
    site.rules = rules;
    flow_check_bridge(&site, f->key.bridge, f->key.family,
        f->has_dropped_early ? has_reverse_path(site.actual, f) : TRUTH_YES, &l);
    return l;
}

/* The chains that may cause the counted drops; NO_DOUBT if one of them certainly does. */
static size_t count_suspects(
    const struct agent *a, const struct foreign_rules *rules, const struct flow *f)
{
    struct objections l = objections_to(a, rules, f);
    size_t n = 0;
    for (const struct objection *o = l.v; o < VEC_END(&l) && n != NO_DOUBT; o++)
        n = o->is_certain ? NO_DOUBT : n + objection_is_in_forward(o);
    free(l.v);
    return n;
}

static bool has_default_drop(
    const struct agent *a, const struct foreign_rules *rules, const struct flow *f)
{
    struct objections l = objections_to(a, rules, f);
    const bool has = any_drops_by_default(&l);
    free(l.v);
    return has;
}

/* A firewall such as ufw passes pings and open connections, which say nothing against a rule that
 * stops new ones. A chain with exceptions is suspected of that if all recent SYNs were dropped. */
static bool stops_connections(const struct agent *a, const struct flow *f)
{
    const struct foreign_rules *rules = host_rules_site(a, NULL).rules;
    return count_suspects(a, rules, f) == NO_DOUBT ||
           (f->has_dropped_syn && !f->syn_passed_at && has_default_drop(a, rules, f));
}

static void flow_update(
    const struct agent *a, struct flow *f, const struct tally *tallies, time_ms now)
{
    const struct host_firewall *w = a->host_firewall;
    const struct tally syn = tallies[BRIDGED_SYN], other = tallies[BRIDGED_OTHER];
    uint64_t passed = syn.passed + other.passed, dropped = syn.dropped + other.dropped;
    const uint64_t early = tallies[BRIDGED_PREROUTING].dropped;
    f->has_dropped_early = early > 0 || (f->has_dropped_early && f->dropped > 0);
    /* Otherwise they may be kar's own drops, or of packets for the host. */
    if (early > 0 && count_suspects(a, host_rules_site(a, NULL).rules, f) == NO_DOUBT)
        dropped += early;
    bool mostly_dropped = passed < dropped && dropped >= BLOCKED_PACKETS;
    bool new_rules = w->rules_changed == now;
    f->has_passed &= !new_rules;
    f->syn_passed_at = syn.passed > 0 ? now : f->syn_passed_at;
    if (now - f->syn_passed_at > FORGET_MS || (f->syn_passed_at && w->rules_read == now &&
                                                  !has_default_drop(a, host_rules_previous(a), f)))
        f->syn_passed_at = 0;
    f->has_dropped_syn = syn.dropped > 0 || (f->has_dropped_syn && f->dropped > 0);
    bool under_old_rules = new_rules && f->dropped == 0 && dropped > 0;
    bool lacks_syn = passed > 0 && syn.passed == 0;
    if (under_old_rules || (lacks_syn && dropped + f->dropped > 0 && stops_connections(a, f)))
        passed = 0;
    if (passed == 0 && (f->dropped > 0 ? new_rules : dropped > 0))
        f->suspects = count_suspects(a, host_rules_site(a, NULL).rules, f);
    if (passed > 0) {
        f->partial_at = f->blocked ? 0 : mostly_dropped ? now : f->partial_at;
        f->has_passed = true;
        f->dropped = 0;
    } else if (dropped > 0) {
        f->first_drop = f->dropped ? f->first_drop : now;
        f->last_drop = now;
        f->dropped += dropped;
        /* In the interval of a repair, the old rules may have dropped all of these. */
        size_t before = w->rules_read == now ? count_suspects(a, host_rules_previous(a), f) : 0;
        f->blamed = before > f->suspects ? before : f->suspects;
    } else if (f->suspects == NO_DOUBT && f->blocked) {
        f->last_drop = now; /* the guests are silent, but the rule would drop their packets */
    } else if (now - f->last_drop > FORGET_MS ||
               (f->suspects == 0 && f->blamed == 0 && w->rules_changed >= f->last_drop &&
                   now - w->rules_changed > FORGET_AFTER_CHANGE_MS)) {
        f->dropped = 0;
    }
    if (now - f->partial_at > FORGET_MS || new_rules)
        f->partial_at = 0;
    bool enough = f->dropped >= BLOCKED_PACKETS ||
                  (f->dropped > 0 && !f->has_passed && !f->has_dropped_early);
    bool is_repaired = f->suspects < f->blamed; /* a reload may bring the rule back */
    f->blocked = f->dropped > 0 && !is_repaired &&
                 (f->blocked || (enough && now - f->first_drop >= BLOCKED_MS));
}

/* Whether its drops outlast the counters. */
static bool is_lasting(const struct flow *f)
{
    return f->dropped > 0 && f->blamed == NO_DOUBT;
}

/* Whether its fault outlasts a restart of kard. */
static bool is_stored(const struct flow *f)
{
    return f->blocked && is_lasting(f);
}

static void store_faults(struct agent *a)
{
    struct store_batch b = {0};
    struct value *record = value_map(), *list = value_set(record, "switches", value_list());
    const struct flow *f;
    for (size_t i = 0; map_each(&a->host_firewall->flows, &i, NULL, NULL, (void **)&f);) {
        if (!is_stored(f))
            continue;
        struct value *v = value_add(list, value_map());
        value_set_text(v, "bridge", f->key.bridge);
        value_set_int(v, "family", f->key.family);
        value_set_text(v, "owner", ID_TEXT(&f->owner));
    }
    value_set_text(record, "boot", agent_boot(a));
    meta_put_value(&b, KEY, record);
    converge_store_note(a, &b);
}

static int load_faults(struct agent *a, struct err *e)
{
    struct value *record = NULL;
    const int r = meta_get_value(a->store, KEY, &record, e);
    const struct value *list = value_get(record, "switches");
    const char *boot = value_get_text(record, "boot");
    const bool is_current = boot && strcmp(boot, agent_boot(a)) == 0;
    for (size_t i = 0; is_current && value_is(list, VALUE_LIST) && i < list->n; i++) {
        const char *bridge = value_get_text(list->v[i], "bridge");
        const char *owner = value_get_text(list->v[i], "owner");
        if (!bridge || !owner)
            continue;
        struct flow *f = flow_of(
            a->host_firewall, bridge, value_get_int(list->v[i], "family", 4) == 6 ? 6 : 4);
        (void)hex_decode(owner, f->owner.b, sizeof(f->owner.b));
        f->dropped = BLOCKED_PACKETS;
        f->suspects = f->blamed = NO_DOUBT;
        f->last_drop = agent_now(a);
        f->blocked = f->has_dropped_early = true;
    }
    value_free(record);
    return r;
}

/* Returns whether the state of a switch, or its fix, may have changed. */
static bool flows_update(struct agent *a, const struct bridge_firewall *m, time_ms now)
{
    struct host_firewall *w = a->host_firewall;
    struct flow *f;
    bool news = false, has_new_record = false;
    for (const struct bridged_count *c = m->counts.v; c < VEC_END(&m->counts); c++)
        flow_of(w, c->bridge, c->family)->gauges[c->gauge].is[c->has_passed] = c->packets;
    for (size_t i = 0; map_each(&w->flows, &i, NULL, NULL, (void **)&f);) {
        const bool was = f->blocked, was_stored = is_stored(f);
        struct tally tallies[BRIDGED_GAUGES];
        for (size_t k = 0; k < BRIDGED_GAUGES; k++)
            tallies[k] = gauge_take(&f->gauges[k]);
        if (!w->measured) /* the counters are from before a crash, of unknown age */
            memset(tallies, 0, sizeof(tallies));
        follow_owner(a, f);
        if (!ID_IS_ZERO(&f->owner))
            flow_update(a, f, tallies, now);
        const bool gone = has_expired(f) && !is_lasting(f);
        news |= was != f->blocked || (was && (gone || w->rules_changed == now));
        has_new_record |= was_stored != is_stored(f);
        if (gone)
            free(map_remove(&w->flows, &f->key, sizeof(f->key)));
    }
    if (has_new_record)
        store_faults(a);
    return news;
}

static bool has_switches(const struct agent *a)
{
    const struct netstate *s = converge_desired(a);
    for (size_t i = 0; a->founded && !a->removed && i < s->links.n; i++)
        if (s->links.v[i].kind == LINK_BRIDGE && s->links.v[i].ours)
            return true;
    return false;
}

/* The first measurement also removes counters that a crash has left behind. */
static time_ms host_firewall_deadline(const struct agent *a)
{
    const struct host_firewall *w = a->host_firewall;
    bool needed = !w->measured || w->last.counting || (a->founded && !a->removed);
    return a->kernel->ops->firewall && agent_is_restored(a) && needed ? w->due : TIME_NEVER;
}

/* The counters keep running, so the measurement after a change of the rules has its first drops. */
static bool can_skip(const struct agent *a, bool had_switches)
{
    const struct host_firewall *w = a->host_firewall;
    void *p;
    for (size_t i = 0; map_each(&w->flows, &i, NULL, NULL, &p);)
        if (((const struct flow *)p)->dropped > 0)
            return false;
    return w->measured && w->has_switches == had_switches && host_rules_ignore_bridged(a) &&
           host_rules_site(a, NULL).rules->digest == w->digest &&
           agent_now(a) < w->measured_at + UNFILTERED_POLL_MS;
}

static bool host_firewall_work(struct agent *a)
{
    struct host_firewall *w = a->host_firewall;
    struct bridge_firewall m;
    if (host_firewall_deadline(a) > agent_now(a))
        return false;
    w->due = host_rules_next_poll(a);
    bool had_switches = w->has_switches;
    w->has_switches = has_switches(a);
    if ((w->measured && !w->has_switches && !w->last.counting) || can_skip(a, had_switches) ||
        a->kernel->ops->firewall(a->kernel, w->has_switches, &m, NULL) < 0)
        return false;
    time_ms now = agent_now(a);
    const struct foreign_rules *rules = host_rules_site(a, NULL).rules;
    if (rules->digest != w->digest)
        w->rules_read = now;
    if (m.generation != w->last.generation || rules->digest != w->digest)
        w->rules_changed = now;
    w->last = m;
    w->hooks = rules->hooks.n;
    w->digest = rules->digest;
    w->last.counts = (struct bridged_counts){0};
    if (flows_update(a, &m, now))
        health_changed(a);
    w->measured = true;
    w->measured_at = now;
    free(m.counts.v);
    return true;
}

/* --- reporting -------------------------------------------------------------------------------- */

/* The counters have shown that one of the suspects drops. A blocklist is the last to be opened. */
static void blame_suspects(struct objections *l)
{
    const bool has_default = any_drops_by_default(l);
    for (struct objection *o = l->v; o < VEC_END(l); o++)
        o->is_certain |= has_default ? drops_by_default(o) : objection_is_in_forward(o);
}

/* This fault hides the switch's others, so its fix also has their rules. */
static struct fix *accept_rules(const struct agent *a, const struct flow *f, struct fix *ret)
{
    const struct flow_site site = host_rules_site(a, converge_last_actual(a));
    const struct object *o = intent_get(site.in, &f->owner);
    struct flow_key key = f->key;
    key.family = key.family == 4 ? 6 : 4;
    const struct flow *twin = map_get(&a->host_firewall->flows, &key, sizeof(key));
    struct objections l = {0}, others = {0};
    flow_check_bridge(&site, key.bridge, f->key.family, has_reverse_path(site.actual, f), &l);
    size_t suspects = count_suspects(a, site.rules, f);
    flow_check_bridge(&site, key.bridge, key.family, has_reverse_path(site.actual, twin), &others);
    if (switch_has_subnet(o) || switch_has_service_link(o))
        router_services_check(&site, o, &others, &(struct err_text){{0}});
    if (suspects != NO_DOUBT)
        blame_suspects(&l);
    for (size_t i = 0; i < others.n; i++)
        VEC_PUSH(&l, others.v[i]);
    if (suspects == 0 || !objections_remedy(&l, ret))
        fix_format(ret, "sysctl net.bridge.bridge-nf-call-%s=0 # only if no other program needs it",
            f->key.family == 6 ? "ip6tables" : "iptables");
    free(l.v);
    free(others.v);
    return ret;
}

static void host_firewall_judge(struct agent *a)
{
    const struct host_firewall *w = a->host_firewall;
    struct fix rules;
    struct err e;
    void *p;
    for (uint8_t family = 4; family <= 6; family += 2) { /* the first note of a switch counts */
        for (size_t i = 0; map_each(&w->flows, &i, NULL, NULL, &p);) {
            const struct flow *f = p;
            if (!f->blocked || f->key.family != family ||
                !intent_get(intent_in_effect(a), &f->owner))
                continue;
            err_set(&e, ERR_BLOCKED,
                what("the firewall of %s drops the IPv%u packets bridged by %s", a->node, family,
                    f->key.bridge),
                why("br_netfilter sends bridged packets through the host's IP chains, which "
                    "drop these; a common cause is the start of Docker"),
                accept_rules(a, f, &rules));
            health_note(a, &f->owner, OBJ_NO_CONNECTIVITY, &e);
        }
    }
}

static void host_firewall_checks(const struct agent *a, struct checks *ret)
{
    static const char name[] = "bridge-netfilter";
    const struct host_firewall *w = a->host_firewall;
    const struct flow *partial = NULL;
    struct fix rules;
    bool blocked = false;
    void *p;
    if (!w->measured || !w->has_switches)
        return;
    bool applies = (w->last.filters[0] || w->last.filters[1]) && w->hooks > 0;
    for (size_t i = 0; map_each(&w->flows, &i, NULL, NULL, &p);) {
        const struct flow *f = p;
        blocked |= f->blocked;
        partial = f->partial_at && !f->blocked ? f : partial;
    }
    if (partial)
        checks_add(ret, name, CHECK_WARN,
            what("the host's firewall dropped some IPv%u packets bridged by %s",
                partial->key.family, LINK_TITLE(converge_desired(a), partial->key.bridge)),
            why("br_netfilter sends bridged packets through the host's forward chains"),
            fix("unless the drops are intended: %s", accept_rules(a, partial, &rules)->text));
    else if (applies && !w->last.counting)
        checks_add(ret, name, CHECK_WARN, what("bridged packets pass through the host's firewall"),
            why("without nftables, kar cannot detect whether the firewall drops bridged packets"),
            fix("install nftables, or: sysctl net.bridge.bridge-nf-call-iptables=0 # only if no "
                "other program needs it"));
    else if (!blocked) /* otherwise the switch is listed with its state */
        checks_add(ret, name, CHECK_OK,
            applies ? what("the host's firewall has not dropped bridged packets recently")
                    : what("the host's firewall does not filter bridged packets"),
            NULL, NULL);
}

const struct component host_firewall_component = {
    .state_bytes = sizeof(struct host_firewall),
    .load = load_faults,
    .done = host_firewall_done,
    .runs = RUNS_UNTIL_STOP,
    .work = host_firewall_work,
    .deadline = host_firewall_deadline,
    .faults = host_firewall_judge,
    .fault_rank = RANK_SWITCHING,
    .doctor = host_firewall_checks,
};
