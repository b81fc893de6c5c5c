/* rules.c: runs the rules of the table (table.c).
 *
 * Owns what they found. Knows no rule itself: each stands in the file of its noun. Pure; the work
 * grows with the objects on the nodes that a change touches. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/router_peering.h"
#include "intent/project/view.h"
#include "rules/kinds/tenant.h"
#include "rules/table.h"
#include "schema/annotation.h"

/* --- what was found --- */

static struct err *finding_add(struct rules *r, bool warning, const char *field, enum err_code code,
    const char *what_, const char *why_, const struct fix *fix_)
{
    struct findings *l = r->found;
    if (l->n == FINDINGS_MAX) {
        *(warning ? &l->warnings_dropped : &l->errors_dropped) += 1;
        return NULL;
    }
    struct finding f = {.op = r->s->op, .order = r->order, .number = l->n, .warning = warning};
    err_set(&f.e, code, what_, why_, fix_);
    err_at(&f.e, "/docs/%zu%s", r->s->op, r->s->blamed ? r->s->blamed : field);
    err_node(&f.e, r->node);
    VEC_PUSH(l, f);
    return &l->v[l->n - 1].e;
}

struct err *rule_refuse(struct rules *r, const char *field, enum err_code code, const char *what_,
    const char *why_, const struct fix *fix_)
{
    return finding_add(r, false, field, code, what_, why_, fix_);
}

struct err *rule_warn(struct rules *r, const char *field, enum err_code code, const char *what_,
    const char *why_, const struct fix *fix_)
{
    if (r->s->before && !r->s->blamed && edit_only_annotates(r->s->before, r->s->after))
        return NULL; /* it was given when the settings were made */
    return finding_add(r, true, field, code, what_, why_, fix_);
}

static bool finding_same(const struct finding *a, const struct finding *b)
{
    return a->warning == b->warning && a->e.code == b->e.code &&
           strcmp(a->e.what, b->e.what) == 0 && strcmp(a->e.why, b->e.why) == 0;
}

/* By document, then in the order of the table. */
static int finding_cmp(const void *x, const void *y)
{
    const struct finding *a = x, *b = y;
    if (a->op != b->op)
        return a->op < b->op ? -1 : 1;
    if (a->order != b->order)
        return a->order < b->order ? -1 : 1;
    return a->number < b->number ? -1 : a->number > b->number;
}

/* Hands over what was found; returns the code of the first error. */
static int findings_deliver(struct findings *l, struct errs *errs, struct errs *warnings)
{
    int ret = 0;
    if (l->n > 0)
        qsort(l->v, l->n, sizeof(*l->v), finding_cmp);
    for (size_t i = 0; i < l->n; i++) {
        *errs_add(l->v[i].warning ? warnings : errs) = l->v[i].e;
        if (!ret && !l->v[i].warning)
            ret = -(int)l->v[i].e.code;
    }
    errs->dropped += l->errors_dropped;
    warnings->dropped += l->warnings_dropped;
    free(l->v);
    return ret;
}

/* --- running --- */

const struct site *rules_site(struct rules *r, enum state state)
{
    struct site *s = &r->sites[state];
    if (!s->in)
        site_open(r->intents[state], r->ledger, r->node, s);
    return s;
}

const struct site *rules_cluster(struct rules *r)
{
    struct site *s = &r->clusters[r->state];
    if (!s->in)
        site_open(r->intents[r->state], r->ledger, NULL, s);
    return s;
}

/* Settings of the cluster reach every node, those of a node itself only. */
static bool stands(const struct intent *in, const struct object *o, const char *node)
{
    if (!o)
        return false;
    if (o->kind == KIND_NODE)
        return strcmp(o->name, node) == 0;
    return o->kind == KIND_CLUSTER || intent_on_node(in, o, node);
}

static void judge(struct rules *r, enum state state, struct findings *found)
{
    struct findings *outer = r->found;
    r->found = found;
    r->state = state;
    r->in = r->intents[state];
    r->o = state == AFTER ? r->s->after : r->s->before;
    r->rule->check(r);
    r->found = outer;
}

/* Whether `is` equals `was`, with the new names of the objects that the change renames. */
static bool is_same_after_renames(const struct rules *r, const char *was, const char *is)
{
    static const char between[] = " ,;:()/'";
    while (*was && *is) {
        const size_t n = strcspn(was, between), m = strcspn(is, between);
        const char *to = map_get(&r->renames, was, n);
        if (!(n == m && memcmp(was, is, n) == 0) && !(to && strlen(to) == m && !memcmp(to, is, m)))
            return false;
        if (was[n] != is[m])
            return false;
        was += n + (was[n] != '\0');
        is += m + (is[m] != '\0');
    }
    return *was == *is;
}

/* A rename makes no old fault a new one, unless the fault is in the name. */
static bool finding_is_old(
    const struct rules *r, const struct finding *is, const struct finding *was)
{
    if (finding_same(is, was))
        return true;
    return r->renames.n > 0 && is->warning == was->warning && is->e.code == was->e.code &&
           is->e.code != ERR_NAME_TAKEN && is->e.code != ERR_NAME_INVALID &&
           is_same_after_renames(r, was->e.what, is->e.what) &&
           is_same_after_renames(r, was->e.why, is->e.why);
}

/* A rule on a state speaks only of what the change makes so. */
static void judge_state(struct rules *r)
{
    struct findings after = {0}, before = {0};
    judge(r, AFTER, &after);
    if (after.n > 0 && r->s->before &&
        (!r->node || stands(r->intents[BEFORE], r->s->before, r->node)))
        judge(r, BEFORE, &before);
    for (size_t i = 0; i < after.n; i++) {
        bool old = false;
        for (size_t j = 0; j < before.n && !old; j++)
            old = finding_is_old(r, &after.v[i], &before.v[j]);
        if (old)
            continue;
        after.v[i].number = r->found->n;
        if (r->found->n < FINDINGS_MAX)
            VEC_PUSH(r->found, after.v[i]);
        else
            *(after.v[i].warning ? &r->found->warnings_dropped : &r->found->errors_dropped) += 1;
    }
    r->found->errors_dropped += after.errors_dropped;
    r->found->warnings_dropped += after.warnings_dropped;
    free(after.v);
    free(before.v);
}

/* Every subject under the rules of two types, one on both states and one on the state after. */
static void run_pass(
    struct rules *r, const struct rule *only, enum rule_type change, enum rule_type state)
{
    for (size_t i = 0; i < r->subjects.n; i++) {
        yield();
        struct subject *s = &r->subjects.v[i];
        const struct object *any = s->after ? s->after : s->before;
        bool after = s->after && (!r->node || stands(r->intents[AFTER], s->after, r->node));
        bool before = s->before && (!r->node || stands(r->intents[BEFORE], s->before, r->node));
        if (!before && !after)
            continue;
        r->s = s;
        for (struct rule_cursor c = {0}; (r->rule = rules_each(&c));) {
            r->order = c.order;
            if ((only && only != r->rule) || !(r->rule->kinds & 1u << any->kind))
                continue;
            if (r->rule->type == change && !s->blamed)
                judge(r, AFTER, r->found);
            else if (r->rule->type == state && after)
                judge_state(r);
        }
    }
}

static void run_nodes(struct rules *r, const struct rule *only)
{
    const struct object *node;
    for (size_t i = 0; (node = intent_each(r->intents[AFTER], KIND_NODE, &i));) {
        r->node = node->name;
        run_pass(r, only, RULE_MOVE, RULE_SITE);
        for (enum state s = BEFORE; s < STATES; s++)
            site_done(&r->sites[s]);
    }
    r->node = NULL;
}

/* Lists in messages do not depend on ids. */
static int by_kind_and_name(const void *x, const void *y)
{
    const struct object *a = *(const struct object *const *)x,
                        *b = *(const struct object *const *)y;
    if (a->kind != b->kind)
        return a->kind < b->kind ? -1 : 1;
    int c = strcmp(a->name, b->name);
    return c ? c : ID_CMP(&a->id, &b->id);
}

static void tell_gathered(struct rules *r)
{
    for (size_t i = 0; i < r->gathers.n; i++) {
        struct gather *g = &r->gathers.v[i];
        qsort(g->objects.v, g->objects.n, sizeof(*g->objects.v), by_kind_and_name);
        r->rule = g->rule;
        r->order = g->order;
        r->s = g->s;
        r->state = AFTER;
        r->in = r->intents[AFTER];
        r->o = g->s->after;
        g->rule->tell(r, g);
    }
}

void rules_done(struct rules *r)
{
    for (size_t i = 0; i < r->gathers.n; i++) {
        struct gather *g = &r->gathers.v[i];
        map_done(&g->seen);
        free(g->objects.v);
        free(g->nodes.v);
    }
    free(r->gathers.v);
    map_done(&r->gather_of);
    free(r->subjects.v);
    map_done(&r->subject_of);
    map_done(&r->renames);
    map_done_with(&r->pools, free);
    for (enum state s = BEFORE; s < STATES; s++)
        rules_addresses_done(&r->addresses[s]);
    for (enum state s = BEFORE; s < STATES; s++)
        site_done(&r->clusters[s]);
}

static void find_all(struct rules *r, const struct rule *only)
{
    rules_gather_subjects(r);
    for (const struct subject *s = r->subjects.v; s < VEC_END(&r->subjects); s++)
        if (s->before && s->after && strcmp(s->before->name, s->after->name) != 0)
            map_set(&r->renames, s->before->name, strlen(s->before->name), s->after->name);
    run_pass(r, only, RULE_CHANGE, RULE_OBJECT);
    run_nodes(r, only);
    tell_gathered(r);
    rules_done(r);
}

/* --- origins --- */

/* A project may learn why its networks conflict with those of a peer that has agreed. */
static bool has_peer_outside(const struct rules *r, size_t op)
{
    const struct intent *in = r->intents[AFTER];
    const struct object *o = intent_get(in, &r->ops[op].object->id), *peer;
    const struct object *router = o ? router_of_network(in, o) : NULL;
    for (size_t i = 0; (peer = router_each_peer(in, router, &i));)
        if (!object_is_in(peer, r->opt->project->name))
            return true;
    return false;
}

static enum message_origin origin_of(
    const struct rules *whole, const struct finding *f, const struct findings *within)
{
    enum message_origin origin = f->e.why[0] && !has_peer_outside(whole, f->op) ? ORIGIN_OUTSIDE
                                                                                : ORIGIN_UNKNOWN;
    for (const struct finding *x = within->v; x < VEC_END(within); x++) {
        if (finding_same(f, x) && strcmp(f->e.fix.text, x->e.fix.text) == 0)
            return ORIGIN_PROJECT;
        if (strcmp(f->e.why, x->e.why) == 0)
            origin = ORIGIN_UNKNOWN;
    }
    return origin;
}

/* Runs the rules again, on only what the project can read. A message that also arises there cannot
 * tell it anything else, so no rule has to declare what it names. */
static void find_origins(const struct rules *whole, const struct rule *only)
{
    struct intent *before = project_view(whole->intents[BEFORE], whole->opt->project);
    struct intent *after = project_view(whole->intents[AFTER], whole->opt->project);
    struct ledger *ledger = ledger_new();
    struct findings within = {0};
    struct rules r = {.intents = {before, after},
        .ledger = ledger,
        .ops = whole->ops,
        .ops_n = whole->ops_n,
        .found = &within};
    find_all(&r, only);
    for (struct finding *f = whole->found->v; f < VEC_END(whole->found); f++)
        f->e.origin = origin_of(whole, f, &within);
    free(within.v);
    ledger_free(ledger);
    intent_free(after);
    intent_free(before);
}

int rules_run(const struct rule *only, const struct intent *before, const struct intent *after,
    const struct ledger *ledger, const struct op *ops, size_t ops_n,
    const struct rules_options *opt, struct errs *errs, struct errs *warnings)
{
    struct findings found = {0};
    struct rules r = {.intents = {before, after},
        .ledger = ledger,
        .ops = ops,
        .ops_n = ops_n,
        .opt = opt,
        .found = &found};
    find_all(&r, only);
    if (found.n > 0 && opt && opt->project)
        find_origins(&r, only);
    return findings_deliver(&found, errs, warnings);
}

int rules_check(const struct intent *before, const struct intent *after,
    const struct ledger *ledger, const struct op *ops, size_t ops_n,
    const struct rules_options *opt, struct errs *errs, struct errs *warnings)
{
    return rules_run(NULL, before, after, ledger, ops, ops_n, opt, errs, warnings);
}
