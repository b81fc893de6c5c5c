/* preflight.c: sends a draft to the affected nodes for validation, and merges their results.
 *
 * It limits the concurrent requests, and handles nodes that do not answer. The sealed change is
 * sent without its signature, so that no other node can commit a dry run (docs/adr/0018). */
#include "agent/changes/preflight.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/changes/job.h"
#include "agent/changes/plan_summary.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/clock.h"
#include "agent/cluster/compaction.h"
#include "agent/cluster/confirmation.h"
#include "agent/cluster/self.h"
#include "agent/draft/offline_nodes.h"
#include "agent/draft/stale_guests.h"
#include "agent/peers/call.h"
#include "agent/requests/remedies.h"
#include "agent/requests/reply.h"
#include "api/method.h"
#include "base/base64.h"
#include "base/mem.h"
#include "base/point.h"
#include "intent/history/confirm_mark.h"
#include "schema/action.h"

enum asked_state {
    ASKED_TO_ASK,
    ASKED_UNDER_WAY,
    ASKED_SAID, /* it returned its plan or its errors */
    ASKED_AWAY, /* unreachable, not responding or unable to validate: see `reason` */
    ASKED_STATES
};

static const bool allowed[ASKED_STATES][ASKED_STATES] = {
    [ASKED_TO_ASK] = {[ASKED_UNDER_WAY] = true, [ASKED_AWAY] = true},
    [ASKED_UNDER_WAY] = {[ASKED_SAID] = true, [ASKED_AWAY] = true},
};

struct asked_node {
    struct job *job;
    char name[NODE_NAME_MAX + 1];
    enum asked_state state;
    struct agent_task *task; /* the request in progress */
    bool wants_summary;
    struct err reason;
    struct value *node; /* {node, operations, disruptive} */
    struct value *vms;  /* {port: machine} */
    struct errs errs, warnings;
};

static void asked_enter(struct asked_node *c, enum asked_state s)
{
    assert(allowed[c->state][s]);
    c->state = s;
}

/* --- one node's response ---------------------------------------------------------------------- */

/* Enters a final state. */
static void asked_end(struct asked_node *c, enum asked_state s)
{
    struct checking *g = c->job->agent->checking;
    size_t i = 0;
    asked_enter(c, s);
    c->job->asked.left--;
    while (i < g->asking.n && g->asking.v[i] != c)
        i++;
    if (i < g->asking.n)
        g->asking.v[i] = g->asking.v[--g->asking.n];
}

static bool is_name_char(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
}

/* Whether a text has the name as a word. */
static bool text_names(const char *text, const char *name)
{
    size_t n = strlen(name);
    for (const char *at = text; (at = strstr(at, name)); at++)
        if ((at == text || !is_name_char(at[-1])) && !is_name_char(at[n]))
            return true;
    return false;
}

/* Copies the node's errors, adds its name, and maps their paths from operations to documents. */
static void take_errs(struct asked_node *c, const struct value *list, struct errs *ret)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && i < ERRS_MAX; i++) {
        struct err *e = errs_add(ret);
        err_from_value(list->v[i], e);
        err_node(e, c->name);
        if (!text_names(e->what, c->name) && !text_names(e->why, c->name))
            err_prefix(e, "%s", c->name);
    }
    draft_at_docs(&c->job->draft, ret, 0);
}

static struct value *node_entry(const struct asked_node *c, const struct value *said)
{
    const struct value *ops = value_get(said, "operations");
    struct value *v = value_map();
    value_set_text(v, "node", c->name);
    value_set(v, "operations", value_is(ops, VALUE_LIST) ? value_clone(ops) : value_list());
    const struct value *steps = value_get(said, "steps"); /* an older node has none */
    value_set(v, "steps", value_is(steps, VALUE_LIST) ? value_clone(steps) : NULL);
    value_set(v, "omitted", plan_omitted(said));
    value_set_bool(v, "disruptive", value_get_bool(said, "disruptive", false));
    const struct value *notes = value_get(said, "notes"), *reason = value_get(said, "reason");
    if (value_is(reason, VALUE_MAP)) { /* it is paused */
        value_set_text(v, "state", object_state_text(OBJ_WAITING));
        value_set(v, "reason", value_clone(reason));
    }
    const struct value *vms = value_get(said, "vms");
    value_set(v, "vms", value_is(vms, VALUE_LIST) ? value_clone(vms) : NULL);
    value_set(v, "notes", value_is(notes, VALUE_LIST) ? value_clone(notes) : NULL);
    const struct value *risks = value_get(said, "risks");
    value_set(v, "risks", risks ? value_clone(risks) : NULL);
    if (value_get_int(said, "check_ms", 0) > 0)
        value_set_int(v, "check_ms", value_get_int(said, "check_ms", 0));
    const struct value *unplugged = value_get(said, "unplugged");
    value_set(v, "unplugged", unplugged ? value_clone(unplugged) : NULL);
    const struct value *stale = value_get(said, STALE_GUESTS);
    value_set(v, STALE_GUESTS, stale ? value_clone(stale) : NULL);
    return v;
}

static void on_said(void *ctx, struct value *result)
{
    struct asked_node *c = ctx;
    c->task = NULL;
    POINT("check-said");
    take_errs(c, value_get(result, "errors"), &c->errs);
    take_errs(c, value_get(result, "warnings"), &c->warnings);
    if (c->wants_summary) /* an older node has sent its full plan */
        plan_summarize(value_get(result, "node"));
    c->node = node_entry(c, value_get(result, "node"));
    c->vms = value_get(result, "vms") ? value_clone(value_get(result, "vms")) : NULL;
    value_free(result);
    asked_end(c, ASKED_SAID);
}

static void on_unsaid(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct asked_node *c = ctx;
    (void)warnings;
    c->task = NULL;
    c->reason = errs->v[0];
    asked_end(c, ASKED_AWAY);
}

void checking_done(struct agent *a)
{
    free(a->checking->asking.v);
}

/* --- asking ----------------------------------------------------------------------------------- */

/* The unsigned change in base64, split to fit the size limit of a value. */
static struct value *change_texts(const struct change *sealed)
{
    struct value *list = value_list();
    struct change c = *sealed;
    struct buf bytes = BUF_INIT, text = BUF_INIT;
    memset(c.signature, 0, sizeof(c.signature));
    change_encode(&c, &bytes);
    for (size_t i = 0; i < bytes.n; i += CHECK_TEXT_BYTES) {
        size_t left = bytes.n - i;
        buf_clear(&text);
        base64_encode(bytes.p + i, left < CHECK_TEXT_BYTES ? left : CHECK_TEXT_BYTES, &text);
        value_add(list, value_text_n((const char *)text.p, text.n));
    }
    buf_done(&bytes);
    buf_done(&text);
    return list;
}

/* The IDs of the changes accepted last. It omits those that other nodes may lack for good: changes
 * past the removal of their origin, and old ones, which may have been compacted. */
static struct value *recent_value(const struct agent *a)
{
    struct value *list = value_list();
    for (size_t i = 0; i < CHECK_RECENT_MAX && i < a->checking->recent_n; i++) {
        const struct history_row *row = history_find(a->history, &a->checking->recent[i]);
        if (row && hlc_wall(row->hlc) > clock_now(a) - DAY_MS && !row->remnant &&
            !CHECKPOINT_COVERS(&a->compaction->next, row) &&
            row->seq <= ledger_stream_limit(a->ledger, &row->origin, row->stream))
            value_add(list, value_text(ID_TEXT(&row->id)));
    }
    return list;
}

static bool wants_summary(const struct agent *a, const struct asked_node *c)
{
    const struct job *j = c->job;
    const struct value *details = j->ask.details;
    if (!j->ask.summarizes || j->asked.n <= PLAN_FULL_NODES_MAX)
        return false;
    for (size_t i = 0; details && i < details->n; i++) {
        const struct object *node = intent_node(a->intent, details->v[i]->s);
        if (strcmp(details->v[i]->s, DETAILS_ALL) == 0 || (node && !strcmp(node->name, c->name)))
            return false;
    }
    return true;
}

static void asked_ask(struct agent *a, struct asked_node *c)
{
    const struct cluster_member *m = members_named(a->members, c->name);
    struct value *params = value_map();
    struct asked_nodes *l = &c->job->asked;
    if (!l->texts)
        l->texts = change_texts(c->job->draft.change);
    value_set(params, "change", value_clone(l->texts));
    value_set_bool(params, "force", c->job->ask.force);
    value_set(params, "recent", recent_value(a));
    value_set(params, "ports", guests_unknown(&c->job->draft.guests, a, c->name));
    value_set_int(params, "slot", (int64_t)ledger_last(a->ledger));
    c->wants_summary = wants_summary(a, c);
    if (c->wants_summary && m && m->level >= LEVEL_0_5) /* older nodes refuse the parameter */
        value_set_bool(params, "summary", true);
    asked_enter(c, ASKED_UNDER_WAY);
    VEC_PUSH(&a->checking->asking, c);
    struct agent_task *task = agent_ask(a, c->name, "change.check", params,
        &(struct agent_sink){.ctx = c, .event = sink_skips, .done = on_said, .fail = on_unsaid});
    if (c->state == ASKED_UNDER_WAY)
        c->task = task;
    POINT("check-asked");
    value_free(params);
}

static void on_here(void *ctx)
{
    struct job *j = ctx;
    j->asked.left--;
}

static void asked_add(struct agent *a, struct job *j, const char *name)
{
    struct asked_node *c = MEM_NEW(struct asked_node);
    c->job = j;
    snprintf(c->name, sizeof(c->name), "%s", name);
    VEC_PUSH(&j->asked, c);
    j->asked.left++;
    if (agent_reaches(a, name))
        return;
    presence_why(a, name, &c->reason);
    asked_end(c, ASKED_AWAY);
}

void asked_start(struct agent *a, struct job *j)
{
    struct node_names names = {0};
    unsigned rounds = j->asked.rounds + 1;
    asked_done(&j->asked);
    j->asked.rounds = rounds;
    touched_others(a, &j->draft, &names);
    for (size_t i = 0; i < names.n; i++)
        asked_add(a, j, names.v[i]);
    node_names_done(&names);
    j->asked.left++;
    check_node_start(a, &j->draft, j->ask.force, &j->asked.here, on_here, j);
}

void asked_give_up(struct agent *a, struct job *j)
{
    for (size_t i = 0; i < j->asked.n; i++) {
        struct asked_node *c = j->asked.v[i];
        if (c->state != ASKED_TO_ASK && c->state != ASKED_UNDER_WAY)
            continue;
        if (c->task)
            deferred_reply_forget((struct deferred_reply *)c->task);
        c->task = NULL;
        agent_call_unanswered(a, c->name, -ERR_TIMEOUT, &c->reason);
        asked_end(c, ASKED_AWAY);
    }
}

bool asked_in_vain(const struct job *j, const char *node)
{
    for (size_t i = 0; i < j->asked.n; i++)
        if (strcmp(j->asked.v[i]->name, node) == 0)
            return j->asked.v[i]->state == ASKED_AWAY;
    return false;
}

bool asked_over(const struct job *j)
{
    return j->asked.left == 0;
}

bool asked_rejected(const struct job *j)
{
    bool rejected = j->asked.here.errs.n > 0;
    for (size_t i = 0; i < j->asked.n; i++)
        rejected |= j->asked.v[i]->errs.n > 0;
    return rejected;
}

bool asked_rejected_with(const struct job *j, enum err_code code)
{
    for (size_t i = 0; i < j->asked.n; i++)
        for (size_t k = 0; k < j->asked.v[i]->errs.n; k++)
            if (j->asked.v[i]->errs.v[k].code == code)
                return true;
    return false;
}

/* The next node to ask, in the order of the jobs. */
static struct asked_node *asked_next(struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        while (j->state == JOB_CHECKING && j->asked.next < j->asked.n) {
            struct asked_node *c = j->asked.v[j->asked.next++];
            if (c->state == ASKED_TO_ASK)
                return c;
        }
    }
    return NULL;
}

bool asked_work(struct agent *a)
{
    bool worked = false;
    while (a->checking->asking.n < CHECK_ASKING_MAX) {
        struct asked_node *c = asked_next(a);
        if (!c)
            break;
        asked_ask(a, c);
        worked = true;
    }
    return worked;
}

/* --- results ---------------------------------------------------------------------------------- */

static bool errs_have(const struct errs *l, const struct err *e)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].code == e->code && strcmp(l->v[i].what, e->what) == 0 &&
            strcmp(l->v[i].why, e->why) == 0 && strcmp(l->v[i].at, e->at) == 0)
            return true;
    return false;
}

/* Identical errors from several nodes are reported once. */
static void errs_merge(struct errs *to, const struct errs *from)
{
    for (size_t i = 0; i < from->n; i++)
        if (!errs_have(to, &from->v[i]))
            *errs_add(to) = from->v[i];
    to->dropped += from->dropped;
}

/* The node is reachable, but did not validate the change. */
static void warn_unchecked(struct draft *d, const struct asked_node *c)
{
    struct err *w = errs_add(&d->warnings);
    err_set(w, c->reason.code, what("%s did not validate this change", c->name),
        why("%s", c->reason.what),
        offer(fix("check the result on %s afterwards", c->name), remedy_status()));
}

/* A node that misses a confirmation rolls the change back for the whole cluster. */
static void refuse_confirmation(struct draft *d, const struct asked_node *c)
{
    err_set(errs_add(&d->errs), ERR_UNREACHABLE,
        what("%s is unreachable: the change may have cut it off", c->name),
        why("%s; the node rolls the change back when its timer expires", c->reason.what),
        offer(fix("wait for the rollback, or override this check if %s is down for another reason",
                  c->name),
            action_repeat("force")));
}

static void judge_guests(struct agent *a, struct job *j)
{
    bool known = false;
    for (size_t i = 0; i < j->asked.n; i++)
        known |= guests_take(&j->draft.guests, a, j->asked.v[i]->name, j->asked.v[i]->vms);
    if (known)
        draft_rules_again(a, &j->draft);
}

static void warn_of_stale_guests(const struct agent *a, struct job *j)
{
    struct value *all = value_map();
    stale_guests_take(a, &j->draft, a->node, j->draft.node, all);
    for (size_t i = 0; i < j->asked.n; i++)
        stale_guests_take(a, &j->draft, j->asked.v[i]->name, j->asked.v[i]->node, all);
    stale_guests_warn(&j->draft, all);
    value_free(all);
}

void asked_judge(struct agent *a, struct job *j)
{
    struct draft *d = &j->draft;
    struct node_names away = {0};
    change_id of;
    judge_guests(a, j);
    draft_at_docs(d, &j->asked.here.errs, 0);
    draft_at_docs(d, &j->asked.here.warnings, 0);
    errs_merge(&d->errs, &j->asked.here.errs);
    errs_merge(&d->warnings, &j->asked.here.warnings);
    for (size_t i = 0; i < j->asked.n; i++) {
        const struct asked_node *c = j->asked.v[i];
        errs_merge(&d->errs, &c->errs);
        errs_merge(&d->warnings, &c->warnings);
        if (c->state != ASKED_AWAY)
            continue;
        if (confirmation_settled_by(a, d->change) &&
            confirm_action_of(d->change, &of) != CONFIRM_BACK)
            refuse_confirmation(d, c);
        else if (c->reason.code == ERR_UNREACHABLE)
            node_names_add(&away, c->name);
        else
            warn_unchecked(d, c);
    }
    presence_judge(a, d, &away);
    node_names_done(&away);
    if (d->errs.n == 0)
        warn_of_stale_guests(a, j);
}

static struct value *waiting_entry(const struct asked_node *c)
{
    struct value *v = value_map();
    value_set_text(v, "node", c->name);
    value_set_text(v, "state", object_state_text(OBJ_WAITING));
    value_set(v, "reason", err_to_value(&c->reason));
    value_set(v, "operations", value_list());
    value_set(v, "steps", value_list());
    value_set_bool(v, "disruptive", false);
    return v;
}

void asked_values(const struct job *j, struct value *nodes)
{
    for (size_t i = 0; i < j->asked.n; i++) {
        const struct asked_node *c = j->asked.v[i];
        struct value *v = c->node ? value_clone(c->node) : waiting_entry(c);
        if (c->node)
            draft_devices_show(&j->draft, v);
        value_add(nodes, v);
    }
}

const struct value *asked_plan(const struct job *j, size_t i)
{
    return j->asked.v[i]->node;
}

time_ms asked_check_ms(const struct job *j, const char *node)
{
    time_ms longest = node ? 0 : value_get_int(j->draft.node, "check_ms", 0);
    if (j->ask.force || j->ask.confirm_s)
        return 0;
    for (size_t i = 0; i < j->asked.n; i++) {
        time_ms own = value_get_int(j->asked.v[i]->node, "check_ms", 0);
        if (own > longest && (!node || strcmp(j->asked.v[i]->name, node) == 0))
            longest = own;
    }
    return longest < CHANGE_CHECK_MS_MAX ? longest : CHANGE_CHECK_MS_MAX;
}

bool asked_operations(const struct job *j, const char *node, size_t *ret)
{
    for (size_t i = 0; i < j->asked.n; i++) {
        const struct asked_node *c = j->asked.v[i];
        if (strcmp(c->name, node) != 0 || !c->node)
            continue;
        *ret = plan_operations(c->node);
        return true;
    }
    return false;
}

static void asked_free(struct asked_node *c)
{
    struct checking *g = c->job->agent->checking;
    if (c->task)
        deferred_reply_forget((struct deferred_reply *)c->task);
    for (size_t i = 0; i < g->asking.n; i++)
        if (g->asking.v[i] == c)
            g->asking.v[i--] = g->asking.v[--g->asking.n];
    value_free(c->node);
    value_free(c->vms);
    errs_done(&c->errs);
    errs_done(&c->warnings);
    free(c);
}

void asked_done(struct asked_nodes *l)
{
    for (size_t i = 0; i < l->n; i++)
        asked_free(l->v[i]);
    free(l->v);
    value_free(l->texts);
    check_node_forget(&l->here);
    *l = (struct asked_nodes){0};
}
