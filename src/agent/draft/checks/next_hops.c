/* next_hops.c: refuses a route whose next hop is on no subnet of this node.
 *
 * Only the change that sets the next hop is refused. A stored route whose subnet has gone stays,
 * and works again when the subnet returns. */
#include "agent/draft/checks/checks.h"
#include "intent/kinds/addresses.h"
#include "intent/words.h"
#include "netcfg/render/render.h"
#include "schema/action.h"
#include "schema/hop.h"

/* Whether an object is going to provide the subnet: it has an address there that is not set yet, or
 * it waits for a DHCP lease. */
static bool is_expected(
    const struct draft *d, const char *node, const struct render_notes *notes, const struct ip *ip)
{
    struct static_address a;
    for (size_t i = 0; i < notes->n; i++) {
        const struct object *o = intent_get(d->after, &notes->v[i].object);
        if (!o || !schema_field(schema_kinds[o->kind].fields, "dhcp"))
            continue;
        if (ip->family == 4 && object_bool(o, "dhcp", node))
            return true;
        for (size_t k = 0; addresses_each(o, node, &k, &a);)
            if (prefix_contains(&a.prefix, ip))
                return true;
    }
    return false;
}

static bool had_hop(const struct agent *a, const object_id *route, const struct ip *ip)
{
    const struct object *was = intent_get(a->intent, route);
    struct hop hops[HOPS_MAX];
    size_t n = was && intent_on_node(a->intent, was, a->node)
                   ? hops_of(object_value(was, "via", a->node), hops)
                   : 0;
    for (size_t i = 0; i < n; i++)
        if (!hops[i].link[0] && ip_cmp(&hops[i].ip, ip) == 0)
            return true;
    return false;
}

static void refuse(struct draft *d, const char *node, size_t op, const struct ip *hop)
{
    char ip[IP_TEXT];
    struct err *e = errs_add(&d->errs);
    ip_format(hop, ip);
    err_set(e, ERR_FIELD_CONFLICT,
        what("next hop %s of %s is on no subnet of %s", ip, TITLE_OF(d->change->ops[op].object),
            node),
        why("no interface of %s has an address in a subnet that contains the next hop", node),
        offer(fix("choose a next hop in one of the node's subnets, or write %s%%INTERFACE if it is "
                  "on that link; a forced route is stored and waits for such a subnet",
                  ip),
            action_repeat("force")));
    err_at(e, "/docs/%zu/spec/via", d->doc_of_op[op]);
}

/* Adds an error to the draft for each such route, unless it is forced. */
void next_hops_check(struct agent *a, struct draft *d, struct draft_plan *p)
{
    const char *node = draft_self(a, d);
    for (size_t i = 0; !d->forced && i < p->notes->n; i++) {
        const struct render_note *n = &p->notes->v[i];
        if (!n->off_link.family || had_hop(a, &n->object, &n->off_link) ||
            is_expected(d, node, p->notes, &n->off_link))
            continue;
        for (size_t op = 0; op < d->change->ops_n; op++)
            if (ID_EQ(&d->change->ops[op].object->id, &n->object))
                refuse(d, node, op, &n->off_link);
    }
}
