/* host_firewall.c: detects a host firewall that drops the packets of kar's switches, as it does
 * after Docker has started. The evidence is the guests' own traffic (kernel/bridge_firewall.h). */
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "netcfg/kinds/router_exit.h"

enum {
    MEASURE_EACH_MS = 1000,
    /* A switch is blocked when this many packets were dropped and none has passed for this long.
     * One packet suffices if none has passed under the present rules. */
    BLOCKED_PACKETS = 3,
    BLOCKED_MS = 1500,
    /* Drops are forgotten after this time without another one; sooner if the rules have changed. */
    FORGET_MS = 120000,
    FORGET_AFTER_CHANGE_MS = 3000,
};

struct flow_key {
    char bridge[IFNAME_BYTES];
    uint8_t family;
};

struct flow { /* the packets of one IP family on one switch */
    struct flow_key key;
    object_id owner;
    uint64_t entered, passed;         /* the counters at the last measurement */
    uint64_t entered_now, passed_now; /* and at this one */
    uint64_t dropped;                 /* since a packet last passed */
    time_ms first_drop, last_drop;
    time_ms partial_at; /* when some packets were dropped and others passed; 0: not lately */
    bool has_passed;    /* under the present rules */
    bool blocked;
};

struct host_firewall {
    struct map flows;            /* by struct flow_key */
    struct bridge_firewall last; /* without its counts */
    time_ms due, rules_changed;
    bool measured, has_switches;
};

static void host_firewall_done(struct agent *a)
{
    map_done_with(&a->host_firewall->flows, free);
}

/* --- measuring -------------------------------------------------------------------------------- */

/* NULL: the bridge is not kar's, or its packets of that family were routed. */
static struct flow *flow_of(struct agent *a, const struct bridged_count *c)
{
    struct host_firewall *w = a->host_firewall;
    const struct netif *bridge = netstate_link(converge_desired(a), c->bridge);
    struct flow_key key = {.family = c->family};
    if (!bridge || !bridge->ours || !w->last.filters[c->family == 6])
        return NULL;
    memcpy(key.bridge, c->bridge, sizeof(key.bridge));
    struct flow *f = map_get(&w->flows, &key, sizeof(key));
    if (!f) {
        f = MEM_NEW(struct flow);
        f->key = key;
        map_set(&w->flows, &key, sizeof(key), f);
    }
    f->owner = bridge->owner;
    return f;
}

/* A counter restarts from zero when it has expired or was installed again. */
static uint64_t growth(uint64_t before, uint64_t now)
{
    return now >= before ? now - before : now;
}

static void flow_update(const struct host_firewall *w, struct flow *f, time_ms now)
{
    uint64_t entered = growth(f->entered, f->entered_now);
    uint64_t passed = growth(f->passed, f->passed_now);
    /* Under load the second counter, which is read later, runs ahead by a varying amount. */
    bool mostly_dropped = passed < entered / 2 && entered - passed >= BLOCKED_PACKETS;
    bool new_rules = w->rules_changed == now;
    f->has_passed &= !new_rules;
    if (new_rules && f->dropped == 0 && entered > passed) { /* these passed under the old rules */
        entered -= passed;
        passed = 0;
    }
    if (!w->measured) /* the counters are from before a crash, of unknown age */
        entered = passed = 0;
    if (passed > 0) {
        f->partial_at = f->blocked ? 0 : mostly_dropped ? now : f->partial_at;
        f->has_passed = true;
        f->dropped = 0;
    } else if (entered > 0) {
        f->first_drop = f->dropped ? f->first_drop : now;
        f->last_drop = now;
        f->dropped += entered;
    } else if (now - f->last_drop > FORGET_MS ||
               (w->rules_changed > f->last_drop &&
                   now - w->rules_changed > FORGET_AFTER_CHANGE_MS)) {
        f->dropped = 0;
    }
    if (now - f->partial_at > FORGET_MS || new_rules)
        f->partial_at = 0;
    bool enough = f->dropped >= BLOCKED_PACKETS || (f->dropped > 0 && !f->has_passed);
    f->blocked = f->dropped > 0 && (f->blocked || (enough && now - f->first_drop >= BLOCKED_MS));
    f->entered = f->entered_now;
    f->passed = f->passed_now;
    f->entered_now = f->passed_now = 0;
}

/* Returns whether the state of a switch, or its fix, may have changed. */
static bool flows_update(struct agent *a, const struct bridge_firewall *m, time_ms now)
{
    struct host_firewall *w = a->host_firewall;
    struct flow *f;
    bool news = false;
    void *p;
    for (size_t i = 0; i < m->entered.n; i++)
        if ((f = flow_of(a, &m->entered.v[i])))
            f->entered_now = m->entered.v[i].packets;
    for (size_t i = 0; i < m->passed.n; i++)
        if ((f = flow_of(a, &m->passed.v[i])))
            f->passed_now = m->passed.v[i].packets;
    for (size_t i = 0; map_each(&w->flows, &i, NULL, NULL, &p);) {
        f = p;
        bool was = f->blocked, gone = f->entered_now == 0;
        flow_update(w, f, now);
        news |= was != f->blocked || (was && (gone || w->rules_changed == now));
        if (gone)
            free(map_remove(&w->flows, &f->key, sizeof(f->key)));
    }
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

static bool host_firewall_work(struct agent *a)
{
    struct host_firewall *w = a->host_firewall;
    struct bridge_firewall m;
    if (host_firewall_deadline(a) > agent_now(a))
        return false;
    w->due = agent_now(a) + MEASURE_EACH_MS;
    w->has_switches = has_switches(a);
    if ((w->measured && !w->has_switches && !w->last.counting) ||
        a->kernel->ops->firewall(a->kernel, w->has_switches, &m, NULL) < 0)
        return false;
    time_ms now = agent_now(a);
    if (m.generation != w->last.generation ||
        memcmp(m.legacy, w->last.legacy, sizeof(m.legacy)) != 0)
        w->rules_changed = now;
    w->last = m;
    w->last.entered = w->last.passed = (struct bridged_counts){0};
    if (flows_update(a, &m, now))
        health_changed(a);
    w->measured = true;
    free(m.entered.v);
    free(m.passed.v);
    return true;
}

/* --- reporting -------------------------------------------------------------------------------- */

static void add_iptables(struct buf *b, const char *variant, const struct flow_key *k)
{
    buf_printf(b, "%s%s-%s -I FORWARD -i %s -o %s -j ACCEPT", b->n ? " && " : "",
        k->family == 6 ? "ip6tables" : "iptables", variant, k->bridge, k->bridge);
}

static void add_chain(struct buf *b, const struct forward_chain *c, const struct flow_key *k)
{
    const char *family = c->family == 0 ? "inet" : c->family == 4 ? "ip" : "ip6";
    if (c->family != 0 && strcmp(c->table, "filter") == 0 && strcmp(c->name, "FORWARD") == 0)
        add_iptables(b, "nft", k);
    else
        buf_printf(b, "%snft insert rule %s %s %s 'iifname \"%s\" oifname \"%s\" accept'",
            b->n ? " && " : "", family, c->table, c->name, k->bridge, k->bridge);
}

/* An accept ends only its own chain, so each chain that may drop needs the rule. Those with a
 * policy of drop are the likely ones; without any, a rule of one of the others drops. */
static const char *accept_rules(
    const struct bridge_firewall *m, const struct flow_key *k, struct err_text *ret)
{
    struct buf b = BUF_INIT;
    for (int any_policy = 0; any_policy < 2 && b.n == 0; any_policy++)
        for (const struct forward_chain *c = m->chains.v; c < VEC_END(&m->chains); c++)
            if ((c->drops || any_policy) && (c->family == 0 || c->family == k->family))
                add_chain(&b, c, k);
    if (m->legacy[k->family == 6])
        add_iptables(&b, "legacy", k);
    if (b.n > 0 && b.n < ERR_TEXT_MAX - 64)
        err_text_format(ret, "%s; add the same to the firewall's configuration", buf_cstr(&b));
    else
        err_text_format(ret, "sysctl net.bridge.bridge-nf-call-%s=0, if no other program needs it",
            k->family == 6 ? "ip6tables" : "iptables");
    buf_done(&b);
    return ret->s;
}

static void host_firewall_judge(struct agent *a)
{
    const struct host_firewall *w = a->host_firewall;
    struct err_text rules;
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
                why("br_netfilter sends bridged packets through the host's forward chains, which "
                    "drop all of them; Docker sets this up when it starts"),
                fix("%s", accept_rules(&w->last, &f->key, &rules)));
            health_note(a, &f->owner, OBJ_NO_CONNECTIVITY, &e);
        }
    }
}

/* An accept in kar's tables does not override the policy of another chain. */
static void check_policy(
    const struct forward_chain *c, bool is_input, const char *router, struct checks *ret)
{
    const char *family = c->family == 0 ? "inet" : c->family == 4 ? "ip" : "ip6";
    struct err_text command;
    if (c->family != 0 && strcmp(c->table, "filter") == 0 &&
        strcmp(c->name, is_input ? "INPUT" : "FORWARD") == 0)
        err_text_format(&command, "%s-nft -I %s -i %s -j ACCEPT",
            c->family == 6 ? "ip6tables" : "iptables", c->name, router);
    else
        err_text_format(&command, "nft insert rule %s %s %s 'iifname \"%s\" accept'", family,
            c->table, c->name, router);
    checks_add(ret, "host firewall", CHECK_WARN,
        what("chain %s of table %s %s drops by default, which may block %s", c->name, family,
            c->table, is_input ? "the DHCP and DNS of routers" : "routed guest traffic"),
        why("kar's rules cannot override a drop in another table"),
        fix("unless the chain accepts each router already, for example: %s; add the same to the "
            "firewall's configuration",
            command.s));
}

static void check_exit_policy(const struct forward_chain *c, struct checks *ret)
{
    const char *family = c->family == 0 ? "inet" : c->family == 4 ? "ip" : "ip6";
    struct err_text command;
    if (c->family != 0 && strcmp(c->table, "filter") == 0 && strcmp(c->name, "FORWARD") == 0)
        err_text_format(&command, "for d in -i -o; do %s-nft -I FORWARD $d xh-+ -j ACCEPT; done",
            c->family == 6 ? "ip6tables" : "iptables");
    else
        err_text_format(&command,
            "for d in iifname oifname; do nft insert rule %s %s %s $d '\"xh-*\"' accept; done",
            family, c->table, c->name);
    checks_add(ret, "host firewall", CHECK_WARN,
        what("chain %s of table %s %s drops by default, which may block the exits of routers",
            c->name, family, c->table),
        why("the host forwards their packets from and to the interfaces xh-*"),
        fix("unless the chain accepts them already: %s", command.s));
}

static bool has_host_exit(const struct netstate *s)
{
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        if (l->kind == LINK_VETH && l == netstate_exit_link(s, &l->owner, EXIT_OUTER) &&
            netif_name(l, NA_MASTER)[0] == '\0')
            return true;
    return false;
}

static void check_policies(const struct agent *a, struct checks *ret)
{
    const struct bridge_firewall *m = &a->host_firewall->last;
    const struct netstate *s = converge_desired(a);
    const struct netif *vrf = s->links.v;
    while (vrf < VEC_END(&s->links) && (vrf->kind != LINK_VRF || !vrf->ours))
        vrf++;
    if (vrf == VEC_END(&s->links))
        return;
    for (size_t i = 0; i < m->chains.n; i++)
        if (m->chains.v[i].drops)
            check_policy(&m->chains.v[i], false, vrf->name, ret);
    for (size_t i = 0; i < m->chains.n; i++)
        if (m->chains.v[i].drops && has_host_exit(s))
            check_exit_policy(&m->chains.v[i], ret);
    for (size_t i = 0; i < m->inputs.n; i++)
        if (m->inputs.v[i].drops)
            check_policy(&m->inputs.v[i], true, vrf->name, ret);
}

static void host_firewall_checks(const struct agent *a, struct checks *ret)
{
    static const char name[] = "bridge-netfilter";
    const struct host_firewall *w = a->host_firewall;
    const struct flow *partial = NULL;
    struct err_text rules;
    bool blocked = false;
    void *p;
    if (!w->measured || !w->has_switches)
        return;
    check_policies(a, ret);
    for (size_t i = 0; map_each(&w->flows, &i, NULL, NULL, &p);) {
        const struct flow *f = p;
        blocked |= f->blocked;
        partial = f->partial_at && !f->blocked ? f : partial;
    }
    if (partial)
        checks_add(ret, name, CHECK_WARN,
            what("the host's firewall dropped some IPv%u packets bridged by %s",
                partial->key.family, partial->key.bridge),
            why("br_netfilter sends bridged packets through the host's forward chains"),
            fix("unless the drops are intended: %s",
                accept_rules(&w->last, &partial->key, &rules)));
    else if (w->last.applies && !w->last.counting)
        checks_add(ret, name, CHECK_WARN, what("bridged packets pass through the host's firewall"),
            why("without nftables, kar cannot detect whether the firewall drops bridged packets"),
            fix("install nftables, or: sysctl net.bridge.bridge-nf-call-iptables=0, if no other "
                "program needs it"));
    else if (!blocked) /* otherwise the switch is listed with its state */
        checks_add(ret, name, CHECK_OK,
            w->last.applies ? what("the host's firewall has not dropped bridged packets recently")
                            : what("the host's firewall does not filter bridged packets"),
            NULL, NULL);
}

const struct component host_firewall_component = {
    .state_bytes = sizeof(struct host_firewall),
    .done = host_firewall_done,
    .runs = RUNS_UNTIL_STOP,
    .work = host_firewall_work,
    .deadline = host_firewall_deadline,
    .faults = host_firewall_judge,
    .fault_rank = RANK_SWITCHING,
    .doctor = host_firewall_checks,
};
