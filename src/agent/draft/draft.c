/* draft.c: builds a draft and validates it, in these stages:
 *
 *     documents -> seal -> rules -> ledger -> admission     draft_make
 *                                  live kernel -> preview   draft_kernel
 *
 * Another node's draft arrives sealed, and passes only the ledger, admission and kernel stages.
 * All stages work on forks. The first one that fails reports all its errors, and ends the draft. */
#include "agent/draft/draft.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/past_vnis.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/cluster/share.h"
#include "agent/cluster/stream.h"
#include "agent/converge/converge.h"
#include "agent/converge/devices.h"
#include "agent/converge/down_links.h"
#include "agent/converge/rules_compare.h"
#include "agent/converge/scope_render.h"
#include "agent/draft/checks/checks.h"
#include "agent/draft/checks/lacp_sides.h"
#include "agent/draft/clock.h"
#include "agent/draft/confirm_gate.h"
#include "agent/draft/confirm_request.h"
#include "agent/draft/draft_docs.h"
#include "agent/draft/idempotency.h"
#include "agent/draft/version_gate.h"
#include "agent/ledger/removal.h"
#include "agent/overlay/vni_reuse.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/history/lineage.h"
#include "intent/history/undo.h"
#include "intent/ledger/reserve.h"
#include "intent/scope.h"
#include "netcfg/state/link_title.h"
#include "netcfg/validate/validate.h"
#include "rules/admission.h"
#include "rules/rules.h"
#include "schema/action.h"
#include "schema/annotation.h"

static int draft_err(struct draft *d, const struct err *e)
{
    *errs_add(&d->errs) = *e;
    return -(int)e->code;
}

void draft_at_docs(const struct draft *d, struct errs *l, size_t from)
{
    static const char head[] = "/docs/";
    for (size_t i = from; i < l->n; i++) {
        char *at = l->v[i].at, *rest;
        if (strncmp(at, head, sizeof(head) - 1) != 0)
            continue;
        unsigned long op = strtoul(at + sizeof(head) - 1, &rest, 10);
        if (op >= d->change->ops_n)
            continue;
        char tail[ERR_AT_MAX];
        snprintf(tail, sizeof(tail), "%s", rest);
        err_at(&l->v[i], "/docs/%zu%s", d->doc_of_op[op], tail);
    }
}

/* --- documents -------------------------------------------------------------------------------- */

/* A recreated overlay gets the VNI that it was allocated, if that is free: endpoints outside the
 * cluster depend on it. `docs` has a "create" for each object that is gone, in order. */
static void undo_keep_vnis(
    struct agent *a, const struct change *c, const struct intent *before, struct value *docs)
{
    const struct decision *d = ledger_decision(a->ledger, &c->id);
    struct map vnis = MAP_INIT;
    struct err ignored;
    size_t next = 0;
    if (d)
        past_vnis(a, d->slot, d->slot, &vnis, &ignored);
    for (size_t i = 0; vnis.n && i < c->ops_n; i++) {
        const struct object *was = intent_get(before, &c->ops[i].object->id);
        if (!was || intent_get(a->intent, &was->id))
            continue;
        while (next < docs->n && strcmp(value_get_text(docs->v[next], "op"), "create") != 0)
            next++;
        struct value *spec = next < docs->n ? value_get(docs->v[next++], "spec") : NULL;
        const struct object anew = {.nodes = was->nodes, .spec = spec};
        uint32_t vni = past_vni(&vnis, &was->id);
        if (spec && vni && !ledger_vni_owner(a->ledger, vni) &&
            !ledger_is_foreign(a->ledger, vni) && vni_reuse_check(a, &anew, vni, &ignored) == 0)
            value_set_int(spec, "vni", vni);
    }
    map_done(&vnis);
}

static int draft_undo(struct agent *a, const struct draft_ask *ask, struct draft *d)
{
    struct err e = {0};
    const struct history_row *row = NULL;
    struct change *c = NULL;
    struct intent *before = NULL;
    struct value *docs = NULL;
    int r = history_prefix(a, ask->undo, &row, &e);
    if (r < 0)
        err_at(&e, "/change");
    if (r == 0)
        r = history_load(a, row, &c, &e);
    if (r == 0 && c->ops[0].api_token)
        r = err_set(&e, ERR_USAGE, what("change %.8s cannot be undone", ID_TEXT(&c->id)),
            "API tokens are not part of the configuration, and a revocation is final",
            fix("revoke the API token, or create a new one"));
    if (r == 0)
        r = history_before(a, row, &before, &e);
    if (r < 0)
        draft_err(d, &e);
    else
        r = undo_documents(c, before, a->intent, ask->force, &docs, &d->errs);
    d->undoes = true;
    if (r == 0) {
        undo_keep_vnis(a, c, before, docs);
        draft_documents(a, docs, d);
    }
    value_free(docs);
    intent_free(before);
    change_free(c);
    return r;
}

/* --- the change ------------------------------------------------------------------------------- */

static void after_whole(const struct agent *a, struct draft *d)
{
    intent_free(d->before);
    intent_free(d->after);
    ledger_free(d->ledger);
    d->before = NULL;
    d->ledger = ledger_fork(a->ledger);
    d->after = intent_fork(a->intent);
    if (d->change->ops_n)
        intent_apply(d->after, d->change);
}

/* A small change is validated within its scope. */
static void after_make(const struct agent *a, struct draft *d, enum scope_use use)
{
    struct change_scope scope;
    const struct scope_request q = {a->intent, a->ledger, a->node, use};
    d->scope_limit = change_scope_find(&q, d->change, &scope);
    d->has_tenants = scope.has_tenants;
    if (d->scope_limit) {
        after_whole(a, d);
        return;
    }
    d->before = intent_of_scope(a->intent, &scope);
    d->after = intent_of_scope(a->intent, &scope);
    d->ledger = ledger_part(a->ledger, &scope.ids);
    intent_apply(d->after, d->change);
    change_scope_done(&scope);
}

int draft_seal(struct draft *d, const struct key_secret *key, struct err *e)
{
    struct change *c = NULL;
    int r = change_seal(d->change, key, e);
    if (r < 0)
        return r;
    change_encode(d->change, &d->bytes);
    r = change_decode(d->bytes.p, d->bytes.n, &c, e);
    if (r < 0)
        return r;
    change_free(d->change);
    d->change = c;
    return 0;
}

/* The change itself records whether it waits for the ledger. A provisional one takes effect before
 * a VNI is granted, so it picks one and records it in the object. */
static void draft_claims(const struct agent *a, struct draft *d)
{
    struct change *c = d->change;
    if (d->provisional)
        ledger_pick_vnis(a->ledger, a->intent, &a->identity.self, c);
    for (size_t i = 0; i < c->ops_n; i++)
        c->ops[i].claims = d->provisional || d->new_line ? OP_CLAIMS_PROVISIONAL : OP_CLAIMS_WAITS;
}

/* Nothing is written in a new format until every member has announced it. For one that is about to,
 * such as after a join, the change waits in the ledger's queue. */
static int draft_format(const struct agent *a, struct draft *d)
{
    const struct cluster_member *m = quorum_cannot_read(a, d->change);
    if (!m || (!m->format && m->state != MEMBER_DEAD && m->state != MEMBER_LEFT))
        return 0;
    return err_set(errs_add(&d->errs), m->format ? ERR_FIELD_UNKNOWN : ERR_NODE_OFFLINE,
        what("%s is not known to support subnets and address pools", m->name),
        m->format ? why("its version of kar cannot read their ledger entries")
                  : why("the node has not reported its version, and an older one could not read "
                        "their ledger entries"),
        offer(fix("upgrade and start kar on %s, then repeat the change", m->name),
            action_list(KIND_NODE, NULL)));
}

static int draft_stamp(struct agent *a, struct draft *d)
{
    struct change *c = d->change;
    struct err e = {0};
    if (agent_share_left(a, &e) < 0 || agent_stream_accepts(a, c, &e) < 0)
        return draft_err(d, &e);
    if (ledger_claims(a->ledger, a->intent, c))
        draft_claims(a, d);
    lineage_stamp(a->intent, c, d->by_operator);
    c->cluster = a->identity.cluster;
    c->origin = a->identity.self;
    agent_clock_stamp(a, c);
    d->hlc = c->hlc;
    int r = draft_seal(d, &a->identity.key, &e);
    if (r < 0)
        return draft_err(d, &e);
    hex_encode(d->change->root, 2, d->plan);
    return 0;
}

/* A node of an older version would create the tunnel without waiting, so the claim is not made. */
static int draft_vnis(struct agent *a, struct draft *d)
{
    struct err e = {0};
    for (const struct claim *k = d->slot.claims.v; k < VEC_END(&d->slot.claims); k++) {
        const struct object *o = claim_vni_number(k) ? intent_get(d->after, &k->holder) : NULL;
        size_t op = 0;
        if (!o || vni_reuse_check(a, o, claim_vni_number(k), &e) == 0)
            continue;
        while (!ID_EQ(&d->change->ops[op].object->id, &o->id))
            op++;
        err_at(&e, "/docs/%zu/spec/vni", d->doc_of_op[op]);
        return draft_err(d, &e);
    }
    return 0;
}

static int draft_ledger(struct agent *a, struct draft *d)
{
    struct err e = {0};
    slot_done(&d->slot);
    int r = ledger_propose(a->ledger, a->intent, d->change, &d->slot, &e);
    if (r < 0)
        return draft_err(d, &e);
    if (d->by_operator && (r = draft_vnis(a, d)) < 0)
        return r;
    bool waits = d->change->ops_n && d->change->ops[0].claims != OP_CLAIMS_NOTHING;
    if (d->slot.claims.n == 0 && d->slot.freed.n == 0 && !waits &&
        !change_draws_on_reserve(d->change)) {
        d->slot.number = 0;
        return 0;
    }
    if (d->new_line)
        r = ledger_begin_line(a, d->change, &d->slot, &e);
    else
        ledger_removals(a, d->change, &d->slot);
    if (!d->slot.granted)
        r = refusal_explain(&d->slot.refusal, a->intent, d->change, &e);
    /* Our own removal goes through the queue: its limits have to include this change. */
    bool decides = r == 0 &&
                   (d->new_line || (agent_decides(a) && !d->slot.acceptors.n &&
                                       !quorum_cannot_read(a, d->change) &&
                                       !ledger_awaits_release(a->ledger, a->intent, d->change)));
    if (decides)
        slot_decide_alone(&d->slot, &a->identity.cluster, &a->identity.self, &a->identity.key);
    if (r == 0)
        r = ledger_apply(d->ledger, &d->slot, &e);
    if (!decides) /* validated as if granted; the decision is made elsewhere, or later */
        slot_done(&d->slot);
    return r < 0 ? draft_err(d, &e) : 0;
}

/* An object that passes the rules should also be admitted; otherwise the change would create an
 * object that no node applies. An object that was not admitted before may still be edited. */
static int draft_verdicts(struct agent *a, struct draft *d, const struct verdicts *v)
{
    int first = 0;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct op *op = &d->change->ops[i];
        if (op->type != OP_PUT)
            continue;
        object_id id = op->object->id;
        const struct verdict *after = admission_verdict(v, &id);
        const struct verdict *before = admission_verdict(a->verdicts, &id);
        if (!after || after->type == VERDICT_ADMITTED ||
            (before && before->type != VERDICT_ADMITTED))
            continue;
        struct err e = after->reason;
        err_at(&e, "/docs/%zu", d->doc_of_op[i]);
        int r = draft_err(d, &e);
        first = first ? first : r;
    }
    return first;
}

struct vm_asked {
    const struct agent *a;
    struct draft *d;
};

static const char *vm_of(void *ctx, const struct object *port)
{
    const struct vm_asked *x = ctx;
    return guests_vm(&x->d->guests, x->a, port);
}

static void vm_affected(void *ctx, const struct object *port)
{
    const struct vm_asked *x = ctx;
    VEC_PUSH(&x->d->guests.affected, port->id);
}

static int draft_rules(struct agent *a, struct draft *d, bool compares)
{
    struct vm_asked asked = {a, d};
    struct rules_options opt = {vm_of, vm_affected, &asked, intent_get(a->intent, &d->project)};
    size_t errs = d->errs.n;
    d->rules_from = d->warnings.n;
    int r = rules_check(d->before ? d->before : a->intent, d->after, a->ledger, d->change->ops,
        d->change->ops_n, &opt, &d->errs, &d->warnings);
    draft_at_docs(d, &d->errs, errs);
    draft_at_docs(d, &d->warnings, d->rules_from);
    d->rules_to = d->warnings.n;
    if (compares && r == 0 && d->before)
        rules_compare(a, d->change, &opt, &d->warnings, d->rules_from);
    return r;
}

void draft_rules_again(struct agent *a, struct draft *d)
{
    struct errs was = d->warnings;
    size_t from = d->rules_from, to = d->rules_to;
    d->warnings = (struct errs){.dropped = was.dropped};
    for (size_t i = 0; i < from; i++)
        *errs_add(&d->warnings) = was.v[i];
    draft_rules(a, d, false);
    for (size_t i = to; i < was.n; i++)
        *errs_add(&d->warnings) = was.v[i];
    errs_done(&was);
}

const char *draft_self(const struct agent *a, const struct draft *d)
{
    const struct object *o = a->founded ? intent_node(d->after, ID_TEXT(&a->identity.self)) : NULL;
    return o ? o->name : a->node;
}

static int draft_admit(struct agent *a, struct draft *d)
{
    admission_done(&d->verdicts);
    admission_judge(d->after, d->ledger, draft_self(a, d), &d->verdicts);
    return draft_verdicts(a, d, &d->verdicts);
}

/* validate_change sees only the state after the change, so it takes another node's eth0 for one
 * that is being taken from this node, and a new description for a change of the interface. */
static void drop_warnings_of_others(const struct agent *a, struct draft *d, size_t from)
{
    static const char head[] = "/docs/";
    size_t kept = from;
    for (size_t i = from; i < d->warnings.n; i++) {
        const struct err *w = &d->warnings.v[i];
        size_t op = w->code == ERR_MANAGEMENT ? strtoul(w->at + sizeof(head) - 1, NULL, 10)
                                              : d->change->ops_n;
        const object_id *id = op < d->change->ops_n ? &d->change->ops[op].object->id : NULL;
        const struct object *before = id ? intent_get(a->intent, id) : NULL;
        const struct object *after = id ? intent_get(d->after, id) : NULL;
        if (id && edit_only_annotates(before, after))
            continue;
        if (!id || (before && intent_on_node(a->intent, before, a->node)) ||
            (after && intent_on_node(d->after, after, draft_self(a, d))))
            d->warnings.v[kept++] = *w;
    }
    d->warnings.n = kept;
}

/* incremental: the render of the draft's scope; NULL: the draft has the full intent. */
static int kernel_judge(
    struct agent *a, struct draft *d, const struct netstate *host, struct scope_render *incremental)
{
    const struct netstate *actual = incremental ? &incremental->actual : host;
    size_t errs = d->errs.n, warnings = d->warnings.n;
    int r = validate_change(d->after, d->ledger, draft_self(a, d), d->change->ops, d->change->ops_n,
        actual, a->kernel->ops->features(a->kernel), &d->errs, &d->warnings);
    drop_warnings_of_others(a, d, warnings);
    draft_at_docs(d, &d->errs, errs);
    draft_at_docs(d, &d->warnings, warnings);
    if (r == 0)
        r = lacp_sides_check(a, d);
    if (r == 0)
        draft_preview(a, d, host, incremental);
    for (size_t i = errs; i < d->errs.n; i++) {
        err_node(&d->errs.v[i], a->node);
        err_use_link_titles(&d->errs.v[i], host);
    }
    for (size_t i = warnings; i < d->warnings.n; i++)
        err_use_link_titles(&d->warnings.v[i], host);
    return r;
}

static int kernel_whole(struct agent *a, struct draft *d)
{
    const struct netstate *actual;
    struct err e = {0};
    devices_watch(a, d->after, draft_self(a, d));
    int r = converge_actual(a, &actual, &e);
    return r < 0 ? draft_err(d, &e) : kernel_judge(a, d, actual, NULL);
}

/* For tests: repeats the kernel stage on the full intent, and aborts on a difference. `errs` and
 * `warnings` are the draft's counts before that stage. */
static void compare(struct agent *a, const struct draft *d, size_t errs, size_t warnings)
{
    struct draft whole = {
        .change = d->change, .dry = d->dry, .forced = d->forced, .doc_of_op = d->doc_of_op};
    struct buf texts[2] = {BUF_INIT, BUF_INIT};
    after_whole(a, &whole);
    draft_ledger(a, &whole);
    admission_judge(whole.after, whole.ledger, draft_self(a, &whole), &whole.verdicts);
    kernel_whole(a, &whole);
    const struct draft *both[2] = {d, &whole};
    for (size_t i = 0; i < 2; i++) {
        const struct draft *x = both[i];
        for (size_t k = i ? 0 : errs; k < x->errs.n; k++)
            buf_printf(&texts[i], "%s: %s\n", x->errs.v[k].at, x->errs.v[k].what);
        for (size_t k = i ? 0 : warnings; k < x->warnings.n; k++)
            buf_printf(&texts[i], "%s: %s\n", x->warnings.v[k].at, x->warnings.v[k].what);
        if (x->node)
            value_to_json(x->node, 0, &texts[i]);
    }
    bool moved = !converge_is_current(a); /* the kernel changed between the two runs */
    if (!moved && strcmp(buf_cstr(&texts[0]), buf_cstr(&texts[1])) != 0) {
        fprintf(stderr, "incremental:\n%s\nfull:\n%s\n", buf_cstr(&texts[0]), buf_cstr(&texts[1]));
        abort();
    }
    buf_done(&texts[0]);
    buf_done(&texts[1]);
    whole.change = NULL;
    whole.doc_of_op = NULL;
    draft_done(&whole);
}

static enum render_reason render_scope(
    struct agent *a, const struct draft *d, struct scope_render *ret)
{
    struct verdicts before;
    admission_judge(d->before, a->ledger, a->node, &before);
    const struct scope_sides s = {
        d->before, d->after, a->ledger, d->ledger, &before, &d->verdicts, d->has_tenants};
    enum render_reason reason = scope_verdicts_hold(a, &s, a->verdicts)
                                    ? scope_render_open(a, &s, false, ret)
                                    : FULL_NOT_ADMITTED;
    admission_done(&before);
    return reason;
}

int draft_kernel(struct agent *a, struct draft *d)
{
    struct scope_render incremental = {0};
    const struct netstate *actual;
    struct err e = {0};
    size_t errs = d->errs.n, warnings = d->warnings.n;
    enum render_reason reason = d->scope_limit ? render_reason_of(d->scope_limit) : FULL_BUSY;
    down_links_read(a, d->after);
    if (d->before && converge_actual(a, &actual, &e) == 0)
        reason = render_scope(a, d, &incremental);
    converge_count_preview(a, reason);
    if (!reason) {
        int r = kernel_judge(a, d, actual, &incremental);
        scope_render_done(&incremental);
        if (a->opt.compares)
            compare(a, d, errs, warnings);
        return r;
    }
    scope_render_done(&incremental);
    if (d->before) {
        after_whole(a, d);
        int r = draft_ledger(a, d);
        r = r < 0 ? r : draft_admit(a, d);
        if (r < 0)
            return r;
    }
    return kernel_whole(a, d);
}

static int rules_and_ledger(struct agent *a, struct draft *d)
{
    int r = draft_rules(a, d, a->opt.compares);
    return r < 0 ? r : draft_ledger(a, d);
}

static int draft_judge(struct agent *a, struct draft *d)
{
    int r = d->change->ops_n ? draft_stamp(a, d) : 0;
    if (r < 0)
        return r;
    after_make(a, d, SCOPE_FOR_RULES);
    if ((r = version_gate(a, d)) < 0 || (r = draft_format(a, d)) < 0)
        return r;
    r = rules_and_ledger(a, d);
    if (r < 0 && d->before) { /* some causes need the full intent: an exhausted VNI pool */
        errs_done(&d->errs);
        d->warnings.n = d->rules_from;
        after_whole(a, d);
        r = rules_and_ledger(a, d);
    }
    return r < 0 ? r : draft_admit(a, d);
}

int draft_take(struct agent *a, struct draft *d)
{
    d->dry = true;
    d->doc_of_op = mem_alloc((d->change->ops_n + 1) * sizeof(*d->doc_of_op));
    for (size_t i = 0; i < d->change->ops_n; i++)
        d->doc_of_op[i] = i;
    after_make(a, d, SCOPE_FOR_RENDER);
    int r = draft_ledger(a, d);
    return r < 0 ? r : draft_admit(a, d);
}

static void draft_author(struct draft *d, const char *author, const char *message)
{
    free(d->change->author);
    free(d->change->message);
    d->change->author = mem_strdup(author);
    d->change->message = mem_strdup(message ? message : "");
}

int draft_managed(
    struct agent *a, struct draft *d, const char *author, const char *message, struct err *e)
{
    draft_author(d, author, message);
    int r = draft_format(a, d);
    if (r == 0)
        r = draft_stamp(a, d);
    if (r == 0) {
        after_whole(a, d);
        r = draft_ledger(a, d);
    }
    if (r < 0)
        *e = d->errs.v[0];
    return r;
}

void draft_managed_docs(struct agent *a, struct draft *d)
{
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const object_id *id = &d->change->ops[i].object->id;
        if (!op_is_placeholder(&d->change->ops[i]))
            value_add(d->docs, docs_entry(intent_get(a->intent, id), intent_get(d->after, id)));
    }
}

void draft_managed_show(struct agent *a, struct draft *d)
{
    if (!d->after) /* there was nothing to change */
        after_whole(a, d);
    d->dry = true;
    d->doc_of_op = mem_alloc((d->change->ops_n + 1) * sizeof(*d->doc_of_op));
    for (size_t i = 0; i < d->change->ops_n; i++)
        d->doc_of_op[i] = i;
    draft_managed_docs(a, d);
    admission_judge(d->after, d->ledger, draft_self(a, d), &d->verdicts);
}

/* request: the member `confirm` of the change, or NULL. */
static int draft_marked(
    struct agent *a, const struct draft_ask *ask, const struct value *request, struct draft *d)
{
    *d = (struct draft){.change = change_new(), .docs = value_list(), .plan = "0000"};
    struct err e = {0};
    if (agent_is_member(a, &e) < 0 || idempotency_recall(a, ask, d, &e) < 0)
        return draft_err(d, &e);
    if (d->repeated)
        return 0;
    d->by_operator = true;
    d->provisional = ask->provisional;
    d->dry = ask->dry;
    d->project = ask->project;
    draft_author(d, ask->author, ask->message);
    if (ask->undo)
        draft_undo(a, ask, d);
    else
        draft_documents(a, ask->docs, d);
    if (d->errs.n == 0)
        draft_checks_run(CHECK_DOCUMENTS, a, d, NULL);
    if (d->errs.n)
        return -(int)d->errs.v[0].code;
    if (agent_stream_outdated(a, d->change, &e) < 0)
        *errs_add(&d->warnings) = e;
    if (d->change->ops_n)
        d->change->ops[0].forced = ask->force;
    if (d->change->ops_n && request)
        d->change->ops[0].confirm = value_clone(request);
    idempotency_record(ask, d);
    int r = draft_judge(a, d);
    if (r == 0)
        draft_checks_run(CHECK_VALID, a, d, NULL);
    /* With a request it is the second draft of the same documents. */
    if (r == 0 && !d->dry && !request && confirm_gate(a, d->change, &e) < 0)
        return draft_err(d, &e);
    return r;
}

/* A request for confirmation lists the affected nodes and is signed with the change. Those nodes
 * are known only once the change is sealed, so such a change is drafted twice. */
int draft_make(struct agent *a, const struct draft_ask *ask, struct draft *ret)
{
    int r = draft_marked(a, ask, NULL, ret);
    if (r < 0 || !ask->confirm_s || ret->repeated || ret->change->ops_n == 0)
        return r;
    struct errs old = {0};
    struct value *request = confirm_request(a, ret, ask->confirm_s, &old);
    if (!ask->dry) {
        struct draft first = *ret;
        r = draft_marked(a, ask, request, ret);
        memcpy(ret->plan, first.plan, sizeof(ret->plan));
        draft_done(&first);
    }
    for (size_t i = 0; i < old.n; i++) {
        if (ask->force)
            *errs_add(&ret->warnings) = old.v[i];
        else
            r = draft_err(ret, &old.v[i]);
    }
    errs_done(&old);
    value_free(request);
    return r;
}

bool draft_assigns_address(const struct draft *d)
{
    for (size_t i = 0; i < d->change->ops_n; i++)
        if (value_get(d->change->ops[i].object->spec, "assigned_address"))
            return true;
    return false;
}

/* Ports that are created at the same time pick the same address at first. A node's approval does
 * not depend on which one each gets in the end. */
static bool spec_same(const struct value *a, const struct value *b)
{
    if (!value_get(a, "assigned_address") || !value_get(b, "assigned_address"))
        return a && b ? value_equal(a, b) : a == b;
    struct value *like = value_clone(a);
    value_set(like, "assigned_address", value_clone(value_get(b, "assigned_address")));
    bool same = value_equal(like, b);
    value_free(like);
    return same;
}

bool draft_is_same(const struct draft *a, const struct draft *b)
{
    if (a->change->ops_n != b->change->ops_n)
        return false;
    for (size_t i = 0; i < a->change->ops_n; i++) {
        const struct op *x = &a->change->ops[i], *y = &b->change->ops[i];
        if (x->type != y->type || x->object->kind != y->object->kind ||
            strcmp(x->object->name, y->object->name) != 0 ||
            !nodes_equal(&x->object->nodes, &y->object->nodes) ||
            !spec_same(x->object->spec, y->object->spec))
            return false;
    }
    return true;
}

void draft_done(struct draft *d)
{
    change_free(d->change);
    buf_done(&d->bytes);
    intent_free(d->replaced);
    intent_free(d->before);
    intent_free(d->after);
    yield();
    ledger_free(d->ledger);
    admission_done(&d->verdicts);
    slot_done(&d->slot);
    guests_done(&d->guests);
    lease_keys_done(&d->keys);
    free(d->doc_of_op);
    value_free_big(d->docs);
    value_free_big(d->node);
    errs_done(&d->errs);
    errs_done(&d->warnings);
    *d = (struct draft){0};
}
