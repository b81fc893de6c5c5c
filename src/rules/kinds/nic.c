/* nic.c: settings of an interface that the host has. */
#include <string.h>

#include "intent/kinds/nic.h"
#include "rules/kind.h"
#include "schema/annotation.h"

/* Without settings it takes nothing: that is how it is given up. */
static void takes_of_nic(struct site *s, const struct object *o)
{
    if (settings_are_empty(schema_kinds[KIND_NIC].fields, o->spec))
        return;
    site_add_name(s, o, TAKE_ITSELF, "/name", intent_ifname(s->in, s->node, o->name));
    site_add_addresses(s, o);
}

/* A name alone means the shared object, so there is only one. */
static void claims_of_nic(struct site *s, const struct object *o)
{
    if (!nodes_is_local(&o->nodes))
        site_add_take(s, o, TAKE_SPAN, TAKE_ITSELF, "/name", what("nic %s", o->name));
}

static void rule_overridden(struct rules *r)
{
    const struct object *o = r->s->after, *node, *first = NULL;
    struct words nodes = {0};
    for (size_t i = 0; o && !r->s->blamed && !nodes_is_local(&o->nodes) &&
                       (node = intent_each(r->intents[AFTER], KIND_NODE, &i));) {
        const struct object *local = nic_override(r->intents[AFTER], o, node->name);
        if (local)
            words_add(&nodes, node->name);
        first = first ? first : local;
    }
    if (first)
        rule_warn(r, "/nodes", ERR_FIELD_CONFLICT,
            what("%s does not apply to %s", TITLE_OF(o), words_text(&nodes)),
            why("a node's own nic object, such as %s, overrides the shared one entirely",
                TITLE_OF(first)),
            offer(fix("repeat the change for these nodes, or delete their own settings"),
                action_show(first)));
}

static bool is_cpus(const char *field, const struct value *list, const char *word)
{
    struct uint_range range;
    if (strcmp(word, "off") == 0)
        return list->n == 1 && strcmp(field, "irq_affinity") != 0;
    return strcmp(word, "all") == 0 || strcmp(word, "local") == 0 ||
           schema_range_parse(word, 0, UINT16_MAX, &range) == 0;
}

static void rule_cpus(struct rules *r)
{
    static const char *const fields[] = {"rps", "xps", "irq_affinity"};
    for (size_t f = 0; f < ARRAY_LEN(fields); f++) {
        const struct value *list = object_value(r->o, fields[f], r->node);
        for (size_t i = 0; list && i < list->n; i++)
            if (!is_cpus(fields[f], list, list->v[i]->s))
                rule_refuse(r, what("/spec/%s", fields[f]), ERR_FIELD_TYPE,
                    what("%s cannot contain %s on %s", fields[f], list->v[i]->s, r->node),
                    why("an entry is a CPU, a range such as 0-7, all or local; off turns rps or "
                        "xps "
                        "off, and stands alone"),
                    fix("correct the entry"));
    }
}

static void rule_vfs(struct rules *r)
{
    const struct value *list = object_value(r->o, "vfs", NULL);
    struct map seen = MAP_INIT;
    for (size_t i = 0; list && i < list->n; i++) {
        long long index = value_get_int(list->v[i], "index", 0);
        const char *mac = value_get_text(list->v[i], "mac"), *why_ = NULL;
        if (map_set(&seen, &index, sizeof(index), r))
            why_ = "an earlier entry has the same index";
        else if (mac && !nodes_is_local(&r->o->nodes))
            why_ = "its MAC address would be the same on every node of the object";
        else if (mac && map_set_str(&seen, mac, r))
            why_ = "an earlier entry has the same MAC address";
        if (why_)
            rule_refuse(r, what("/spec/vfs/%zu", i), ERR_FIELD_CONFLICT,
                what("VF %lld of %s is not unique", index, TITLE_OF(r->o)), why_,
                fix("list each VF once, and give MAC addresses only in a node's own nic object"));
    }
    map_done(&seen);
}

/* clang-format off */
static const struct rule rows[] = {
    {"nic-overridden", RULE_CHANGE, K(NIC), rule_overridden,
        .warns = "… does not apply to …",
        .why = "a node's own nic object overrides a shared one for the same interface entirely"},
    {"nic-cpus", RULE_SITE, K(NIC), rule_cpus, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… cannot contain … on …",
        .why = "`rps`, `xps` and `irq_affinity` are lists of CPUs"},
    {"nic-vfs", RULE_OBJECT, K(NIC), rule_vfs, .merge = MERGE_AUDIT,
        .refuses = "VF … of … is not unique",
        .why = "a virtual function is listed once, and its MAC address is used once"},
};
/* clang-format on */

const struct kind_rules rules_of_nic = {
    .takes = takes_of_nic,
    .claims = claims_of_nic,
    .rows = RULE_ROWS(rows),
};
