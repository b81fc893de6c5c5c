/* desired.c: renders an intent for this node, with the components' inputs and amendments. */
#include "agent/converge/converge.h"
#include "agent/converge/converge_inner.h"
#include "agent/converge/preflight_incoming.h"
#include "agent/state.h"
#include "rules/admission.h"

static const struct err *gate_refusal(void *ctx, const struct object *o)
{
    const struct agent *a = ctx;
    return intent_get(a->intent, &o->id) == o ? incoming_preflight_refusal(a, o) : NULL;
}

bool converge_is_alone(const struct agent *a)
{
    return a->former.node && (!a->founded || a->removed);
}

bool converge_is_active(const struct agent *a)
{
    return a->removed ? a->former.node && !a->join.leaving : a->founded || a->former.node;
}

const char *converge_node(const struct agent *a)
{
    return converge_is_alone(a) ? a->former.node : a->node;
}

const cluster_id *converge_cluster(const struct agent *a)
{
    return converge_is_alone(a) ? &a->former.id : &a->identity.cluster;
}

struct render_host converge_host(struct agent *a, const struct netstate *actual)
{
    struct render_host host = {
        .node = converge_node(a),
        .cluster = converge_cluster(a),
        .features = a->kernel->ops->features(a->kernel),
        .actual = actual,
        .loans = converge_loans(a),
        .hostrows = converge_hostrows(a),
        .uid_of = a->opt.host->uid_of,
        .uid_ctx = a->opt.host->ctx,
        .mtu_to = a->opt.mtu_to,
        .mtu_ctx = a->opt.clock.ctx,
    };
    FOR_COMPONENTS (a, c, render_inputs)
        c->render_inputs(a, &host);
    return host;
}

/* The caller's; NULL: no component amends it. */
static struct intent *amended(struct agent *a, const struct intent *in)
{
    struct intent *out = NULL;
    FOR_COMPONENTS (a, c, amend) {
        struct intent *next = c->amend(a, out ? out : in);
        if (!next)
            continue;
        intent_free(out);
        out = next;
    }
    return out;
}

void converge_amend(struct agent *a)
{
    struct intent *before = a->amended;
    a->amended = amended(a, a->intent);
    intent_free(before); /* yields, so it comes last */
}

static void render_for(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, struct render_host host, struct netstate *ret_desired,
    struct render_notes *ret_notes)
{
    const struct object *self = a->founded ? intent_node(in, ID_TEXT(&a->identity.self)) : NULL;
    struct render_gate gate = {a, .refusal = gate_refusal};
    FOR_COMPONENTS (a, c, render_gate)
        c->render_gate(&gate, in != a->intent);
    host.gate = &gate;
    host.node = self && !converge_is_alone(a) ? self->name
                                              : host.node; /* a draft may rename this node */
    struct intent *drafted = in == a->intent ? NULL : amended(a, in);
    const struct intent *effective = in == a->intent ? intent_in_effect(a) : drafted ? drafted : in;
    struct verdicts judged = {0};
    if (effective != in)
        admission_judge(effective, l, host.node, &judged);
    render_on(effective, l, effective != in ? &judged : v, &host, ret_desired, ret_notes);
    admission_done(&judged);
    intent_free(drafted);
}

void converge_render(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, const struct netstate *actual, struct netstate *ret_desired,
    struct render_notes *ret_notes)
{
    render_for(a, in, l, v, converge_host(a, actual), ret_desired, ret_notes);
}

void converge_render_scope(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, const struct netstate *actual, const struct render_scope *scope,
    struct netstate *ret_desired, struct render_notes *ret_notes)
{
    struct render_host host = converge_host(a, actual);
    host.scope = scope;
    render_for(a, in, l, v, host, ret_desired, ret_notes);
}
