/* effects_firewall.c: the connections that a change allows or stops allowing on one node.
 *
 * A subject is a port, an overlay or a switch that has firewalls. Each firewall's rules are listed
 * once, for all subjects that gain it, and once as a difference, for all that keep it. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/steps/effects.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/firewall.h"
#include "intent/project/project.h"
#include "intent/words.h"
#include "schema/respell.h"

enum { RULE_STEPS_MAX = 32 }; /* of one firewall and direction; one more step counts the rest */

struct firewall_use {
    struct object_edit firewall;
    struct words gained, kept, lost; /* subjects */
};

struct policy_change {
    const struct object *first;
    struct words subjects;
};

struct survey {
    struct effects *x;
    const struct object *first;        /* of all subjects and firewalls */
    struct map edited;                 /* IDs of the firewalls that exist before and after */
    struct map seen;                   /* IDs of subjects */
    struct map uses;                   /* ID → struct firewall_use, owned */
    struct policy_change policy[2][2]; /* by direction, and by whether it is filtered now */
};

/* --- subjects --------------------------------------------------------------------------------- */

/* A step can list any of them. */
static void note_project(struct survey *s, const struct object *o)
{
    s->first = s->first ? s->first : o;
    s->x->names_outside |= !object_is_in(o, object_project(s->first));
}

static struct firewall_use *use_of(struct survey *s, const struct object *firewall)
{
    struct firewall_use *u = map_get(&s->uses, firewall->id.b, ID_BYTES);
    if (!u) {
        note_project(s, firewall);
        u = MEM_NEW(struct firewall_use);
        u->firewall = (struct object_edit){
            intent_get(s->x->before, &firewall->id), intent_get(s->x->after, &firewall->id)};
        map_set(&s->uses, firewall->id.b, ID_BYTES, u);
    }
    return u;
}

static struct port_firewalls firewalls_of(const struct intent *in, const struct object *o)
{
    return o && o->kind == KIND_PORT ? port_firewalls_of(in, o) : firewalls_listed_by(in, o);
}

static bool gains(const struct effects *x, const struct object *network, const struct object *fw)
{
    if (!network)
        return false;
    const struct port_firewalls is = firewalls_listed_by(x->after, network);
    const struct port_firewalls was = firewalls_listed_by(
        x->before, intent_get(x->before, &network->id));
    return firewalls_include(&is, fw) && !firewalls_include(&was, fw);
}

/* Whether the port's overlay or switch gains the firewall too, and so stands for the port. */
static bool network_gains(const struct effects *x, const struct object *o, const struct object *fw)
{
    return o->kind == KIND_PORT && (gains(x, firewall_overlay_of(x->after, o), fw) ||
                                       gains(x, port_switch(x->after, o), fw));
}

static void add_subject(struct survey *s, struct words *list, const struct object *o)
{
    words_add(list, o->kind == KIND_PORT ? o->name : what("the guests of %s", o->name));
    effects_note(&s->x->described, o);
}

static void note_policy(
    struct survey *s, const struct object *o, enum firewall_direction d, bool was, bool is)
{
    struct policy_change *p = &s->policy[d][is];
    if (was == is)
        return;
    p->first = p->first ? p->first : o;
    if (is || o->kind == KIND_PORT)
        add_subject(s, &p->subjects, o);
    else
        words_add(&p->subjects, what("the guests of %s that no other firewall filters", o->name));
}

static void survey_subject(struct survey *s, const object_id *id)
{
    const struct object_edit e = effects_edit_of(s->x, id);
    if (!e.is || map_set(&s->seen, id->b, ID_BYTES, s))
        return;
    note_project(s, e.is);
    const struct port_firewalls was = firewalls_of(s->x->before, e.was);
    const struct port_firewalls is = firewalls_of(s->x->after, e.is);
    for (size_t i = 0; i < was.n; i++)
        if (!firewalls_include(&is, was.v[i]))
            add_subject(s, &use_of(s, was.v[i])->lost, e.is);
    for (size_t i = 0; i < is.n; i++) {
        bool is_kept = firewalls_include(&was, is.v[i]);
        if (is_kept && map_get(&s->edited, is.v[i]->id.b, ID_BYTES))
            add_subject(s, &use_of(s, is.v[i])->kept, e.is);
        else if (!is_kept && !network_gains(s->x, e.is, is.v[i]))
            add_subject(s, &use_of(s, is.v[i])->gained, e.is);
    }
    note_policy(s, e.is, FIREWALL_IN, was.filters_in, is.filters_in);
    note_policy(s, e.is, FIREWALL_OUT, was.filters_out, is.filters_out);
}

static void survey_users(struct survey *s, enum kind kind)
{
    const struct effects *x = s->x;
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(x->after, x->node, (int)kind, &i));) {
        const struct port_firewalls l = firewalls_listed_by(x->after, o);
        for (size_t k = 0; k < l.n; k++)
            if (map_get(&s->edited, l.v[k]->id.b, ID_BYTES))
                survey_subject(s, &o->id);
    }
}

/* A switch belongs to no project, so as a subject it would hide the steps from one. */
static bool lists_firewalls(const struct effects *x, const struct object *o)
{
    const struct object_edit e = effects_edit_of(x, &o->id);
    return o->kind == KIND_SWITCH && (firewalls_listed_by(x->before, e.was).filters_in ||
                                         firewalls_listed_by(x->after, e.is).filters_in);
}

static void survey_change(struct survey *s)
{
    const struct effects *x = s->x;
    const struct op *ops = x->change->ops;
    for (size_t i = 0; i < x->change->ops_n; i++) {
        const struct object *o = ops[i].object;
        if (o->kind == KIND_FIREWALL && intent_get(x->before, &o->id) &&
            intent_get(x->after, &o->id))
            effects_note(&s->edited, o);
    }
    for (size_t i = 0; i < x->change->ops_n; i++)
        if (ops[i].object->kind == KIND_PORT || ops[i].object->kind == KIND_OVERLAY ||
            lists_firewalls(x, ops[i].object))
            survey_subject(s, &ops[i].object->id);
    if (s->edited.n > 0) {
        survey_users(s, KIND_OVERLAY);
        survey_users(s, KIND_SWITCH);
        survey_users(s, KIND_PORT);
    }
}

/* --- rules ------------------------------------------------------------------------------------ */

/* The rules of one version of a firewall, in one direction. */
struct listing {
    struct effects *x;
    const struct object *firewall;
    enum firewall_direction direction;
    bool is_old;
    struct map *collects;    /* NULL, or the set to which its permissions are added */
    const struct map *other; /* NULL, or the permissions that are left out */
    const char *subjects;
    size_t steps;
    const struct value *except; /* of the current rule */
    uint64_t except_hash;
};

/* A name in an old rule is given as it is after the change, so that a rename changes no rule. */
static const char *peer_text(const struct listing *l, const char *peer, struct err_text *ret)
{
    static const enum kind kinds[] = {KIND_FIREWALL, KIND_OVERLAY};
    char ip[IP_TEXT];
    struct prefix p;
    if (strcmp(peer, "any") == 0)
        return "anywhere";
    if (prefix_parse(peer, &p) == 0)
        return err_text_format(ret, "%s", p.len == ip_bits(&p.ip) ? ip_format(&p.ip, ip) : peer);
    for (size_t i = 0; l->is_old && i < ARRAY_LEN(kinds); i++) {
        const struct object *was = intent_find(l->x->before, kinds[i], peer, NULL, NULL);
        const struct object *is = was ? intent_get(l->x->after, &was->id) : NULL;
        if (is)
            return is->name;
    }
    return peer;
}

/* A permission is one service of one peer with its exceptions. Returns whether it is to be listed.
 */
static bool take(struct listing *l, const char *protocol, const char *ports, const char *peer)
{
    const char *key = what("%s %s %s %" PRIx64, protocol, ports, peer, l->except_hash);
    if (l->collects)
        map_set_str(l->collects, key, l);
    return !l->collects && !(l->other && map_get_str(l->other, key));
}

static void add_service(struct buf *services, const char *text)
{
    buf_printf(services, "%s%s", services->n ? " and " : "", text);
}

static void add_ports(struct listing *l, const char *protocol, const struct value *ports,
    const char *peer, struct buf *services)
{
    struct words ranges = {0};
    struct uint_range r;
    for (size_t i = 0; ports && firewall_each_range(ports, &i, &r);) {
        const char *text = r.first == 1 && r.last == UINT16_MAX ? "on all ports"
                           : r.first == r.last                  ? what("%" PRIu64, r.first)
                                               : what("%" PRIu64 "-%" PRIu64, r.first, r.last);
        if (take(l, protocol, text, peer))
            words_add(&ranges, text);
    }
    if (ranges.n > 0)
        add_service(services, what("%s %s", protocol, words_text(&ranges)));
}

/* "TCP 80, 443 and ICMP"; empty if none is to be listed. */
static void services_of(
    struct listing *l, const struct firewall_rule *rule, const char *peer, struct buf *ret)
{
    struct words others = {0};
    uint8_t number;
    buf_clear(ret);
    add_ports(l, "TCP", rule->tcp, peer, ret);
    add_ports(l, "UDP", rule->udp, peer, ret);
    if (rule->icmp && take(l, "ICMP", "", peer))
        add_service(ret, "ICMP");
    for (size_t i = 0; firewall_each_protocol(rule, &i, &number);)
        if (take(l, "protocol", IP_PROTOCOL_TEXT(number), peer))
            words_add(&others, IP_PROTOCOL_TEXT(number));
    if (others.n > 0)
        add_service(ret, what("protocol %s", words_text(&others)));
    if (rule->any_protocol && take(l, "all", "", peer))
        add_service(ret, "all traffic");
}

/* Another rule or firewall may still allow what a removed rule did. */
static void say_rule(struct listing *l, const char *services, struct words *peers)
{
    bool inbound = l->direction == FIREWALL_IN;
    if (peers->n > 0 && l->steps++ < RULE_STEPS_MAX) {
        struct words except = {0};
        for (size_t i = 0; l->except && i < l->except->n; i++)
            words_add(&except, peer_text(l, l->except->v[i]->s, &(struct err_text){0}));
        char *list = mem_printf("%s%s%s", words_text(peers), except.n ? " except " : "",
            except.n ? words_text(&except) : "");
        char *text = mem_printf("%s %s from %s to %s",
            l->is_old ? "Remove the rule that allows" : "Allow", services,
            inbound ? list : l->subjects, inbound ? l->subjects : list);
        effects_say(l->x, l->firewall, text);
        free(text);
        free(list);
    }
    *peers = (struct words){0};
}

/* Consecutive peers with the same services share a step. */
static void list_rule(struct listing *l, const struct firewall_rule *rule)
{
    struct buf services = BUF_INIT, last = BUF_INIT;
    struct words peers = {0};
    size_t n = !rule->peers ? 1 : value_is(rule->peers, VALUE_LIST) ? rule->peers->n : 0;
    l->except = rule->except;
    l->except_hash = 0;
    for (size_t i = 0; rule->except && i < rule->except->n; i++) /* in any order */
        l->except_hash += map_hash(0, rule->except->v[i]->s, rule->except->v[i]->s_n);
    for (size_t i = 0; i < n; i++) {
        const struct value *v = rule->peers ? rule->peers->v[i] : NULL;
        struct err_text text;
        if (v && (!value_is(v, VALUE_TEXT) || strcmp(v->s, "none") == 0))
            continue;
        const char *peer = peer_text(l, v ? v->s : "any", &text);
        services_of(l, rule, peer, &services);
        if (services.n == 0)
            continue;
        if (strcmp(buf_cstr(&services), buf_cstr(&last)) != 0)
            say_rule(l, buf_cstr(&last), &peers);
        buf_clear(&last);
        buf_add_str(&last, buf_cstr(&services));
        words_add(&peers, peer);
    }
    say_rule(l, buf_cstr(&last), &peers);
    buf_done(&services);
    buf_done(&last);
}

static void list_rules(struct listing l)
{
    struct firewall_rule rule;
    for (size_t i = 0; firewall_each_rule(l.firewall, l.direction, &i, &rule);) {
        yield();
        if (l.steps >= RULE_STEPS_MAX && !l.other)
            l.steps++; /* a new port only counts the rest of a long list */
        else
            list_rule(&l, &rule);
    }
    if (l.steps > RULE_STEPS_MAX)
        effects_say(l.x, l.firewall,
            what("%s %zu more %s rules of firewall %s", l.is_old ? "Remove" : "Apply",
                l.steps - RULE_STEPS_MAX, l.direction == FIREWALL_IN ? "inbound" : "outbound",
                l.firewall->name));
}

static void list_difference(
    struct effects *x, struct object_edit e, enum firewall_direction d, const char *subjects)
{
    struct map was = MAP_INIT, is = MAP_INIT;
    list_rules((struct listing){x, e.was, d, .is_old = true, .collects = &was});
    list_rules((struct listing){x, e.is, d, .collects = &is});
    list_rules((struct listing){x, e.was, d, .is_old = true, .other = &is, .subjects = subjects});
    list_rules((struct listing){x, e.is, d, .other = &was, .subjects = subjects});
    map_done(&was);
    map_done(&is);
}

/* --- steps ------------------------------------------------------------------------------------ */

static void say_use(struct effects *x, struct firewall_use *u)
{
    const struct object *fw = u->firewall.is ? u->firewall.is : u->firewall.was;
    const char *gained = words_text(&u->gained), *kept = words_text(&u->kept);
    if (u->lost.n > 0)
        effects_say(x, fw, what("Remove firewall %s from %s", fw->name, words_text(&u->lost)));
    if (u->gained.n > 0)
        effects_say(x, fw, what("Apply firewall %s to %s", fw->name, gained));
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++) {
        if (u->gained.n > 0)
            list_rules((struct listing){x, fw, d, .subjects = gained});
        if (u->kept.n > 0)
            list_difference(x, u->firewall, d, kept);
    }
}

static void say_policies(struct survey *s)
{
    static const char *const texts[2][2] = {
        [FIREWALL_IN] = {"Allow all inbound connections to", "Drop all other connections to"},
        [FIREWALL_OUT] = {"Allow all outbound connections from", "Drop all other connections from"},
    };
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++) {
        for (size_t filtered = 0; filtered < 2; filtered++) {
            struct policy_change *p = &s->policy[d][filtered];
            if (p->first)
                effects_say(
                    s->x, p->first, what("%s %s", texts[d][filtered], words_text(&p->subjects)));
        }
    }
}

void effects_of_firewalls(struct effects *x)
{
    struct survey s = {.x = x};
    void *use;
    survey_change(&s);
    for (size_t i = 0; map_each(&s.uses, &i, NULL, NULL, &use);)
        say_use(x, use);
    say_policies(&s);
    x->names_outside = false;
    map_done_with(&s.uses, free);
    map_done(&s.edited);
    map_done(&s.seen);
}
