/* firewall_counters.c: see query/firewall_counters.h. */
#include "agent/query/firewall_counters.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "base/name.h"
#include "netcfg/kinds/port_firewall.h"
#include "netcfg/nftables/part_firewall.h"

/* --- reading ---------------------------------------------------------------------------------- */

static void read_set(struct agent *a, enum firewall_set set, const char *link, struct map *sums)
{
    struct element_counts l = {0};
    struct err e;
    if (!a->kernel->ops->elements || !firewalls_are_rendered(converge_last_actual(a)))
        return;
    if (a->kernel->ops->elements(a->kernel, PART_FIREWALL, set, link, &l, &e) < 0) {
        agent_log(a, LOG_WARN, "cannot read the counters of firewalls: %s (%s)", e.what, e.why);
        return;
    }
    for (size_t i = 0; i < l.n; i++) {
        uint64_t *sum = map_get_str(sums, l.v[i].element.link);
        if (!sum)
            map_set_str(sums, l.v[i].element.link, sum = MEM_NEW(uint64_t));
        *sum += l.v[i].packets;
    }
    free(l.v);
}

static void read_rules(struct agent *a, struct firewall_counts *c)
{
    for (enum firewall_set set = FW_RULES_ANY; set <= FW_RULES_MEMBERS; set++)
        read_set(a, set, NULL, &c->rules);
}

static void read_drops(struct agent *a, const char *link, struct firewall_counts *c)
{
    read_set(a, FW_IN_DROPS, link, &c->drops[FIREWALL_IN]);
    read_set(a, FW_OUT_DROPS, link, &c->drops[FIREWALL_OUT]);
}

void firewall_counters_read(struct agent *a, struct firewall_counts *ret)
{
    *ret = (struct firewall_counts){0};
    read_rules(a, ret);
    read_drops(a, NULL, ret);
}

void firewall_counters_done(struct firewall_counts *c)
{
    map_done_with(&c->rules, free);
    map_done_with(&c->drops[FIREWALL_IN], free);
    map_done_with(&c->drops[FIREWALL_OUT], free);
}

bool firewall_counters_take(struct firewall_counts *c, const struct object *firewall,
    enum firewall_direction d, const struct firewall_rule *rule, uint64_t *ret_packets)
{
    uint64_t *sum = c->rules.n ? map_remove_str(&c->rules, firewall_rule_tag(firewall, d, rule).s)
                               : NULL;
    bool found = sum != NULL;
    *ret_packets = found ? *sum : 0;
    free(sum);
    return found;
}

/* --- object.show ------------------------------------------------------------------------------ */

static void add_rows(struct firewall_counts *c, const struct object *firewall,
    enum firewall_direction d, struct value *rows)
{
    struct firewall_rule rule;
    uint64_t packets;
    for (size_t i = 0; firewall_each_rule(firewall, d, &i, &rule);) {
        struct value *row = value_add(rows, value_map());
        struct buf text = BUF_INIT;
        firewall_rule_text(&rule, d, &text);
        firewall_counters_take(c, firewall, d, &rule, &packets);
        value_set_text(row, "direction", firewall_direction_field(d));
        value_set_int(row, "index", (int64_t)rule.index);
        value_set(row, "rule",
            value_text_n(buf_cstr(&text), text.n < VALUE_TEXT_MAX ? text.n : VALUE_TEXT_MAX));
        value_set_int(row, "packets", (int64_t)(packets & INT64_MAX));
        buf_done(&text);
    }
}

static void add_drops(const struct firewall_counts *c, const char *link, struct value *live)
{
    if (!value_is(live, VALUE_MAP) || c->drops[FIREWALL_IN].n == 0)
        return;
    struct value *drops = value_set(live, "firewall_drops", value_map());
    for (enum firewall_direction d = FIREWALL_IN; d <= FIREWALL_OUT; d++) {
        const uint64_t *n = map_get_str(&c->drops[d], IFNAME_OF(link));
        value_set_int(drops, firewall_direction_field(d), n ? (int64_t)(*n & INT64_MAX) : 0);
    }
}

void firewall_counters_show(struct agent *a, const struct object *o, struct value *shown)
{
    struct firewall_counts c = {0};
    if (o->kind == KIND_FIREWALL) {
        struct value *rows = value_set(shown, "counters", value_list());
        read_rules(a, &c);
        add_rows(&c, o, FIREWALL_IN, rows);
        add_rows(&c, o, FIREWALL_OUT, rows);
    } else if (value_get(o->spec, "firewall")) {
        read_drops(a, IFNAME_OF(attached_ifname(a, o)), &c);
        add_drops(&c, attached_ifname(a, o), value_get(value_get(shown, "live"), a->node));
    }
    firewall_counters_done(&c);
}

struct value *firewall_users_value(const struct agent *a, const struct object *o)
{
    enum { USERS_MAX = 100 };
    static const enum kind kinds[] = {KIND_SWITCH, KIND_OVERLAY, KIND_PORT};
    struct value *list = NULL;
    const struct object *user;
    for (size_t k = 0; o->kind == KIND_FIREWALL && k < ARRAY_LEN(kinds); k++) {
        for (size_t i = 0; (user = intent_each(a->intent, (int)kinds[k], &i));) {
            const struct port_firewalls l = firewalls_listed_by(a->intent, user);
            if (!firewalls_include(&l, o) || (list && list->n == USERS_MAX))
                continue;
            struct value *v = value_add(list = list ? list : value_list(), value_map());
            value_set_text(v, "kind", schema_kinds[user->kind].name);
            value_set_text(v, "name", user->name);
        }
    }
    return list;
}

static bool same_member(const struct value *a, const struct value *b, const char *name)
{
    return value_get(b, name) && value_equal(value_get(a, name), value_get(b, name));
}

/* A node that has another revision adds only to the rules that are in the same place. */
void firewall_counters_merge(struct value *shown, const struct value *said)
{
    struct value *ours = value_get(shown, "counters");
    const struct value *theirs = value_get(said, "counters");
    for (size_t i = 0; ours && value_is(theirs, VALUE_LIST) && i < ours->n && i < theirs->n; i++) {
        int64_t sum = value_get_int(ours->v[i], "packets", 0);
        int64_t more = value_get_int(theirs->v[i], "packets", 0);
        if (more > 0 && more <= INT64_MAX - sum && same_member(ours->v[i], theirs->v[i], "rule") &&
            same_member(ours->v[i], theirs->v[i], "direction"))
            value_set_int(ours->v[i], "packets", sum + more);
    }
}
