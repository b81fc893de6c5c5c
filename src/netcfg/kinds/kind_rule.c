/* kind_rule.c: a policy rule. The kernel accepts one whose interface does not exist yet. */
#include <linux/fib_rules.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/policy_rule.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/rows/policy.h"
#include "netcfg/rows/row.h"
#include "schema/hop.h"

/* An uplink or bond member receives no IP packets, so the rule follows its addresses. */
static void link_of(
    const struct renderer *r, const struct object *o, const char *field, char ret[IFNAME_BYTES])
{
    const char *ref = object_text(o, field, r->host->node);
    char name[IFNAME_BYTES];
    if (ref == NULL)
        return;
    render_ref(r, ref, name);
    ifname_copy(ret, render_ip_link(r, name));
}

static struct netrule rule_of(const struct renderer *r, const struct object *o)
{
    static const struct prefix any;
    const struct rule_match m = policy_rule_match(o, r->host->node);
    const struct value *suppress = object_value(o, "suppress_prefix", NULL);
    uint8_t discards = discard_type_of(object_text(o, "action", NULL));
    struct netrule x = {.owner = o->id,
        .family = m.family,
        .priority = (uint32_t)object_uint(o, "priority", NULL),
        .from = m.from.len > 0 ? m.from : any,
        .to = m.to.len > 0 ? m.to : any,
        .mark = m.mark,
        .mask = m.mask,
        .invert = object_bool(o, "invert", NULL),
        .action = discards ? discards : FR_ACT_TO_TBL,
        .table = discards ? 0 : table_number(object_value(o, "table", NULL)),
        .suppress = suppress != NULL ? (uint8_t)(suppress->i + 1) : 0,
        .proto = NET_PROTO};
    link_of(r, o, "iif", x.iif);
    link_of(r, o, "oif", x.oif);
    return x;
}

static bool render_rule(struct renderer *r, const struct object *o)
{
    const struct netrule x = rule_of(r, o);
    if (x.family == 6 && !render_needs(r, o, KF_IPV6))
        return false;
    VEC_PUSH(&r->out->rules, x);
    VEC_PUSH(r->notes, ((struct render_note){.object = o->id, .outcome = RENDER_DONE}));
    return true;
}

static void preserve_rule(struct renderer *r, const struct object *o)
{
    const struct netrule x = rule_of(r, o);
    r->notes->live = true;
    if (rows_find(r->host->actual, ROW_RULE, &x) != NULL)
        VEC_PUSH(&r->out->rules, x);
}

static const struct validate_text texts[] = {{0}};

const struct kind_netcfg netcfg_of_rule = {
    .render = render_rule,
    .preserve = preserve_rule,
    .texts = texts,
};
