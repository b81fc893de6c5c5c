/* dns_preview.c: compares each object of a draft with its current version. */
#include "agent/draft/dns_preview.h"

#include "agent/host/dns.h"
#include "agent/host/dns_wanted.h"
#include "agent/steps/steps.h"

struct edit {
    const struct object *object;   /* for its name */
    const struct object *was, *is; /* NULL: not on this node */
    struct value *operations, *steps;
};

static void add_step(const struct edit *x, const char *op, const char *text, const char *reason)
{
    struct value *v = value_add(x->operations, value_map());
    value_set_text(v, "op", op);
    value_set_text(v, "text", text);
    value_set_text(v, "reason", reason);
    value_set_text(v, "kind", schema_kinds[x->object->kind].name);
    value_set_text(v, "name", x->object->name);
    value_set_bool(v, "disruptive", false);
    steps_add(x->steps, x->object, text, false);
}

static void compare_field(
    const struct edit *x, const char *node, const char *field, const char *noun)
{
    const struct value *before = dns_field(x->was, field, node),
                       *after = dns_field(x->is, field, node);
    struct buf list = BUF_INIT;
    for (size_t i = 0; value_is(after, VALUE_LIST) && i < after->n && i < DNS_VALUES_MAX; i++)
        buf_printf(&list, " %s", value_is(after->v[i], VALUE_TEXT) ? after->v[i]->s : "?");
    if (before && !after)
        add_step(x, "dns-delete", what("remove the %s of %s", noun, x->object->name),
            "no longer configured");
    else if (after && !(before && value_equal(before, after)))
        add_step(x, "dns-set", what("set the %s of %s:%s", noun, x->object->name, buf_cstr(&list)),
            "configured");
    buf_done(&list);
}

void dns_preview(const struct agent *a, const struct draft *d, const struct netstate *actual,
    struct value *operations, struct value *steps)
{
    for (size_t i = 0; a->founded && i < d->change->ops_n; i++) {
        struct edit x = {
            .object = d->change->ops[i].object, .operations = operations, .steps = steps};
        const char *port;
        if (!(K_WITH_GATEWAY & 1u << x.object->kind))
            continue;
        x.was = intent_get(a->intent, &x.object->id);
        x.is = intent_get(d->after, &x.object->id);
        x.object = x.was && !x.is ? x.was : x.object;
        x.was = x.was && intent_on_node(a->intent, x.was, a->node) ? x.was : NULL;
        x.is = x.is && intent_on_node(d->after, x.is, a->node) ? x.is : NULL;
        compare_field(&x, a->node, "dns", "name servers");
        compare_field(&x, a->node, "dns_search", "search domains");
        if (!dns_has_resolved(a) || dns_field(x.is, "dns", a->node))
            continue;
        for (size_t k = 0; (port = dns_port_of(d->after, x.is, a->node, k)); k++)
            if (dns_link_has_address(actual, port))
                add_step(&x, "dns-follow",
                    what("copy the name servers of %s to %s", port, x.object->name),
                    "systemd-resolved uses only the name servers of interfaces that have an "
                    "address");
    }
}
