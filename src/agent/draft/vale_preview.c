/* vale_preview.c: see draft/vale_preview.h. */
#include "agent/draft/vale_preview.h"

#include <string.h>

#include "agent/guests/vale.h"
#include "agent/guests/vale_driver.h"
#include "agent/steps/steps.h"
#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "intent/words.h"
#include "schema/action.h"

struct preview {
    const struct agent *a;
    struct draft *d;
    const struct vale_source *after;
    struct vale_layout wanted;
    struct value *operations, *steps;
    bool disruptive;
};

/* At the object's document; nothing if the change has none. */
static void add_finding(
    const struct preview *p, struct errs *to, const struct vale_item *x, const struct err *e)
{
    for (size_t i = 0; i < p->d->change->ops_n; i++) {
        if (!ID_EQ(&p->d->change->ops[i].object->id, &x->object))
            continue;
        struct err *added = errs_add(to);
        *added = *e;
        err_at(added, "/docs/%zu", p->d->doc_of_op[i]);
    }
}

static int check_switch(const struct preview *p, const struct vale_item *x, struct err *e)
{
    const struct vale_driver *driver = p->a->opt.vale;
    if (p->wanted.switches.n > VALE_SWITCHES_MAX)
        return err_set(e, ERR_LIMIT, what("too many fast switches"),
            why("a node can have at most %d fast switches", VALE_SWITCHES_MAX),
            offer(fix("delete fast switches that are not in use"),
                action_list(KIND_VALE, p->a->node)));
    return driver ? driver->check(driver->ctx, x, e) : 0;
}

static int check_port(const struct preview *p, const struct vale_item *x, struct err *e)
{
    size_t n = 0;
    for (size_t i = 0; i < p->wanted.n; i++)
        n += strcmp(p->wanted.v[i].port.vale, x->port.vale) == 0;
    if (n > VALE_PORTS_MAX || p->wanted.ports.n > VALE_HOST_PORTS_MAX)
        return err_set(e, ERR_LIMIT, what("too many ports"),
            why("a fast switch can have at most %d ports, including its parent, and a node at "
                "most %d",
                VALE_PORTS_MAX, VALE_HOST_PORTS_MAX),
            offer(fix("use another fast switch, or delete ports"),
                action_list(KIND_PORT, p->a->node)));
    if (x->role == VALE_ROLE_PERSISTENT && !vale_layout_find(vale_ordered(p->a), x) &&
        netstate_link(p->after->actual, x->port.name))
        return err_set(e, ERR_NAME_TAKEN, what("the name %s is taken", x->port.name),
            why("the host already has an interface of that name"), fix("choose another name"));
    return 0;
}

/* Whether a port that is removed is made again, and has a guest now. */
static bool interrupts(const struct preview *p, const struct vale_item *x)
{
    const struct object *o = intent_get(p->after->in, &x->object);
    const struct vale_item *is = vale_layout_find(&vale_reported(p->a)->layout, x);
    const struct netif *l = netstate_link(p->after->actual, x->port.name);
    return o && vale_of_port(p->after->in, o, p->after->node) && is && is->outcome.made &&
           is->outcome.state == VALE_CONNECTED && (!l || l->carrier);
}

static struct value *step_text(enum vale_step step, const struct vale_item *x)
{
    if (x->role != VALE_ROLE_SWITCH)
        return value_printf("%s %s", step == VALE_REMOVE ? "detach" : "attach", VALE_NAME_OF(x));
    const char *verb = step == VALE_REMOVE ? "delete" : step == VALE_ADD ? "create" : "set";
    return value_printf("%s %s in %s", verb, VALE_NAME_OF(x), x->netmap ? "netmap" : "kard-vale");
}

static const char *sentence_of(
    const struct preview *p, enum vale_step step, const struct vale_item *x, struct err_text *ret)
{
    static const char *const verbs[] = {"Delete", "Create", "Change the settings of"};
    const struct intent *in = step == VALE_REMOVE ? p->a->intent : p->after->in;
    const char *vale = ifname_long_name(
        in, p->after->node, x->role == VALE_ROLE_SWITCH ? x->sw.name : x->port.vale);
    const char *port = x->role == VALE_ROLE_PARENT &&
                               ifname_same(x->port.name,
                                   vale_uplink_ifname(&x->object, (char[IFNAME_BYTES]){0}))
                           ? "the uplink"
                           : ifname_long_name(in, p->after->node, x->port.name);
    if (x->role == VALE_ROLE_SWITCH)
        return err_text_format(ret, "%s fast switch %s", verbs[step], vale);
    if (step == VALE_CHANGE)
        return err_text_format(ret, "%s port %s", verbs[step], port);
    return err_text_format(ret, "%s %s %s fast switch %s", step == VALE_ADD ? "Attach" : "Detach",
        port, step == VALE_ADD ? "to" : "from", vale);
}

static void add_step(void *ctx, enum vale_step step, const struct vale_item *x)
{
    static const char *const ops[] = {"vale-delete", "vale-create", "vale-set"};
    static const char *const reasons[] = {"no longer configured", "missing", "settings changed"};
    struct preview *p = ctx;
    const struct object *o = intent_get(
        step == VALE_REMOVE ? p->a->intent : p->after->in, &x->object);
    struct err e;
    if (!o)
        return; /* an earlier change removes it */
    bool disruptive = step == VALE_REMOVE && interrupts(p, x);
    if (disruptive) {
        err_set(&e, ERR_CONFIRM_NEEDED, what("%s is interrupted", TITLE_OF(o)),
            why("the port is detached and attached again; a guest on a socket has to reconnect"),
            offer(fix("continue if a short interruption of its traffic is acceptable"),
                action_repeat("yes")));
        add_finding(p, &p->d->warnings, x, &e);
    }
    if (step != VALE_REMOVE &&
        (x->role == VALE_ROLE_SWITCH ? check_switch(p, x, &e) : check_port(p, x, &e)) < 0) {
        err_prefix(&e, "%s on %s", VALE_NAME_OF(x), p->after->node);
        add_finding(p, &p->d->errs, x, &e);
    }
    struct value *v = value_add(p->operations, value_map());
    value_set_text(v, "op", ops[step]);
    value_set(v, "text", step_text(step, x));
    value_set_text(v, "reason", reasons[step]);
    value_set_text(v, "kind", schema_kinds[o->kind].name);
    value_set_text(v, "name", o->name);
    value_set_bool(v, "disruptive", disruptive);
    steps_add(p->steps, o, sentence_of(p, step, x, &(struct err_text){{0}}), disruptive);
    p->disruptive |= disruptive;
}

bool vale_preview(const struct agent *a, struct draft *d, const struct vale_source *after,
    struct value *operations, struct value *steps)
{
    struct preview p = {.a = a, .d = d, .after = after, .operations = operations, .steps = steps};
    vale_wanted(a, after, &p.wanted);
    vale_layout_diff(vale_ordered(a), &p.wanted, add_step, &p);
    vale_layout_done(&p.wanted);
    return p.disruptive;
}
