/* desired.c: renders an intent for this node, with what the agent's other parts know. */
#include "agent/converge/address_record.h"
#include "agent/converge/arrivals.h"
#include "agent/converge/boot.h"
#include "agent/converge/converge.h"
#include "agent/converge/dhcp.h"
#include "agent/converge/encryption.h"
#include "agent/converge/exits.h"
#include "agent/converge/kept.h"
#include "agent/converge/preflight_incoming.h"
#include "agent/converge/rollback.h"
#include "agent/converge/tunnel_pair.h"
#include "agent/converge/vni_reuse.h"
#include "agent/root_helper.h"
#include "agent/state.h"
#include "rules/admission.h"

static enum render_pair gate_pair(
    void *ctx, const struct object *o, const char *node, struct err *ret_reason)
{
    return tunnel_pair_of(ctx, o, node, ret_reason);
}

static const struct err *gate_refusal(void *ctx, const struct object *o)
{
    const struct agent *a = ctx;
    return intent_get(a->intent, &o->id) == o ? incoming_preflight_refusal(a, o) : NULL;
}

static enum render_outcome gate_vni(
    void *ctx, const struct object *o, uint32_t vni, struct err *ret_reason)
{
    struct agent *a = ctx;
    bool drafted = intent_get(rollback_intent(a), &o->id) != o ||
                   ledger_vni_of(a->ledger, o) != vni;
    return drafted ? RENDER_DONE : vni_reuse_gate(a, o, vni, ret_reason);
}

/* A draft shows what it makes as it will be: it is judged apart, the other end is asked later. */
static enum render_pair draft_pair(
    void *ctx, const struct object *o, const char *node, struct err *ret_reason)
{
    struct agent *a = ctx;
    return intent_get(a->intent, &o->id) ? tunnel_pair_of(a, o, node, ret_reason) : PAIR_HELD;
}

bool converge_is_active(const struct agent *a)
{
    return a->removed ? a->kept->node && !a->join.leaving : a->founded || a->kept->node;
}

const char *converge_node(const struct agent *a)
{
    return kept_is_alone(a) ? a->kept->node->name : a->node;
}

const cluster_id *converge_cluster(const struct agent *a)
{
    return kept_is_alone(a) ? &a->kept->cluster : &a->identity.cluster;
}

struct render_host converge_host(struct agent *a, const struct netstate *actual)
{
    return (struct render_host){
        .node = converge_node(a),
        .cluster = converge_cluster(a),
        .features = a->kernel->ops->features(a->kernel),
        .actual = actual,
        .leases = &a->dhcp->held,
        .loans = converge_loans(a),
        .hostrows = converge_hostrows(a),
        .bootwaits = boot_waits(a),
        .taken = helper_taken(a),
        .ranked = address_record(a),
        .uid_of = a->opt.host->uid_of,
        .uid_ctx = a->opt.host->ctx,
        .mtu_to = a->opt.mtu_to,
        .mtu_ctx = a->opt.clock.ctx,
        .key_of = encryption_key_of,
        .key_ctx = a,
        .arrived_until = arrivals_until,
        .arrived_ctx = a,
        .exit_of = exits_election_of,
        .exit_ctx = a,
    };
}

static void render_for(struct agent *a, const struct intent *in, const struct ledger *l,
    const struct verdicts *v, struct render_host host, struct netstate *ret_desired,
    struct render_notes *ret_notes)
{
    const struct object *self = a->founded ? intent_node(in, ID_TEXT(&a->identity.self)) : NULL;
    const struct render_gate gate = {a, gate_pair, gate_refusal, gate_vni};
    const struct render_gate draft = {a, draft_pair, gate_refusal, gate_vni};
    arrivals_restore(a, host.actual);
    host.gate = in == a->intent ? &gate : &draft;
    host.node = self && !kept_is_alone(a) ? self->name
                                          : host.node; /* a draft may give us another name */
    struct intent *drafted = in == a->intent ? NULL : rollback_apply(a, in);
    const struct intent *effective = in == a->intent ? rollback_intent(a) : drafted ? drafted : in;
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
    const struct verdicts *v, const struct netstate *actual, struct netstate *ret_desired,
    struct render_notes *ret_notes)
{
    struct render_host host = converge_host(a, actual);
    host.whole = converge_desired(a);
    render_for(a, in, l, v, host, ret_desired, ret_notes);
}
