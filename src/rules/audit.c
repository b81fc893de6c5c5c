/* audit.c: runs the rules marked MERGE_AUDIT on a whole configuration, as if one change created all
 * objects in the order of their rank. Pure, so all nodes blame the same object. */
#include <stdlib.h>
#include <string.h>

#include "base/yield.h"
#include "rules/table.h"

struct audit {
    struct rules r;
    struct {
        const struct rule **v;
        size_t n, cap;
    } rules;
    struct progress {
        bool checked; /* by the rules that need no node */
        bool reported;
    } * progress; /* by subject */
    void (*found)(void *ctx, const struct object *o, const struct err *e);
    void *ctx;
};

static bool is_committed(const struct intent *in, const struct object *o)
{
    return entry_status(intent_entry(in, &o->id)) == CHANGE_COMMITTED;
}

static void add_subjects(struct rules *r, bool committed)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(r->in, -1, &i));) {
        yield();
        if (is_committed(r->in, o) != committed)
            continue;
        const struct subject s = {.op = r->subjects.n, .after = o};
        VEC_PUSH(&r->subjects, s);
        map_set(&r->subject_of, o->id.b, ID_BYTES, (void *)(uintptr_t)r->subjects.n);
    }
}

static void report(const struct audit *x, const struct object *o, const struct err *rule)
{
    struct err e;
    err_set(&e, rule->code, rule->what, rule->why,
        offer(fix("changes on different nodes have caused this; edit %s or the other object: %.*s",
                  TITLE_OF(o), (int)rule->fix.advice_n, rule->fix.text),
            action_show(TARGET_OF(x->r.in, o))));
    err_detail(&e, "collision");
    x->found(x->ctx, o, &e);
}

static void audit_object(struct audit *x, const struct object *o, const char *node)
{
    struct rules *r = &x->r;
    r->o = o;
    r->s = rules_subject(r, &o->id);
    struct progress *p = &x->progress[r->s->op];
    for (size_t i = 0; i < x->rules.n && !p->reported; i++) {
        r->rule = x->rules.v[i];
        r->node = r->rule->type == RULE_SITE ? node : NULL;
        if (!(r->rule->kinds & 1u << o->kind) || (!r->node && p->checked))
            continue;
        r->found->n = 0;
        r->rule->check(r);
        for (size_t k = 0; k < r->found->n && !p->reported; k++)
            if ((p->reported = !r->found->v[k].warning))
                report(x, o, &r->found->v[k].e);
    }
    p->checked = true;
}

static void audit_node(struct audit *x, const char *node)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(x->r.in, node, -1, &i));) {
        yield();
        if (!schema_kinds[o->kind].is_managed && is_committed(x->r.in, o))
            audit_object(x, o, node);
    }
    for (enum state s = BEFORE; s < STATES; s++)
        site_done(&x->r.sites[s]);
}

void rules_audit(const struct intent *in, const struct ledger *ledger, const char *node,
    void (*found)(void *ctx, const struct object *o, const struct err *e), void *ctx)
{
    struct findings findings = {0};
    struct audit x = {
        {.intents = {in, in}, .ledger = ledger, .state = AFTER, .in = in, .found = &findings},
        .found = found, .ctx = ctx};
    const struct rule *rule;
    const struct object *o;
    for (struct rule_cursor c = {0}; (rule = rules_each(&c));)
        if (rule->merge == MERGE_AUDIT)
            VEC_PUSH(&x.rules, rule);
    add_subjects(&x.r, true);
    add_subjects(&x.r, false);
    x.progress = mem_alloc((x.r.subjects.n + 1) * sizeof(*x.progress));
    for (size_t i = 0; (o = intent_each(in, KIND_NODE, &i));)
        if (!node || strcmp(o->name, node) == 0)
            audit_node(&x, o->name);
    free(x.progress);
    free(x.rules.v);
    free(findings.v);
    rules_done(&x.r);
}
