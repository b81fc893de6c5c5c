/* nic.c: settings of an interface that the host has. */
#include "intent/nic.h"
#include "rules/kind.h"

/* Without settings it takes nothing: that is how it is given up. */
static void takes_of_nic(struct site *s, const struct object *o)
{
    if (o->spec->n == 0)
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

/* clang-format off */
static const struct rule rows[] = {
    {"nic-overridden", RULE_CHANGE, K(NIC), rule_overridden,
        .warns = "… does not apply to …",
        .why = "a node's own nic object overrides a shared one for the same interface entirely"},
};
/* clang-format on */

const struct kind_rules rules_of_nic = {
    .takes = takes_of_nic,
    .claims = claims_of_nic,
    .rows = RULE_ROWS(rows),
};
