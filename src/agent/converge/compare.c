/* compare.c: in test builds, checks the incremental path against a full render. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge_inner.h"
#include "base/mem.h"
#include "rules/admission.h"

static void differs(const struct agent *a, const char *what_)
{
    fprintf(stderr, "%s: the incremental and the full path differ in their %s\n", a->node, what_);
    abort();
}

static void compare_states(const struct agent *a, const struct netstate *whole,
    const struct netstate *parts, const char *what_)
{
    struct plan plan;
    char text[KOP_TEXT];
    if (netstate_equal(whole, parts))
        return;
    plan_make(whole, parts, NULL, &plan);
    for (size_t i = 0; i < plan.n; i++)
        fprintf(stderr, "  %s (%s)\n", kop_format(&plan.v[i], text), plan.v[i].reason);
    differs(a, what_);
}

static void show_verdicts(const struct agent *a, const struct verdicts *v, const char *of)
{
    const void *id;
    void *p;
    for (size_t i = 0; map_each(&v->by_id, &i, &id, NULL, &p);) {
        const struct verdict *x = p;
        const struct object *o = intent_get(a->intent, id);
        fprintf(
            stderr, "  %s: %s: %s (%s)\n", of, o ? o->name : "?", x->reason.what, x->reason.why);
    }
}

static void compare_verdicts(const struct agent *a, const struct verdicts *whole)
{
    const void *id;
    void *p;
    bool same = whole->by_id.n == a->verdicts->by_id.n;
    for (size_t i = 0; same && map_each(&whole->by_id, &i, &id, NULL, &p);) {
        const struct verdict *x = p, *y = map_get(&a->verdicts->by_id, id, ID_BYTES);
        same = y && x->type == y->type && strcmp(x->reason.what, y->reason.what) == 0 &&
               strcmp(x->reason.why, y->reason.why) == 0;
    }
    if (same)
        return;
    show_verdicts(a, whole, "full");
    show_verdicts(a, a->verdicts, "incremental");
    differs(a, "verdicts");
}

/* The text of a note that repeats a verdict may be outdated; object_status shows the verdict's. */
static char *note_text(const struct agent *a, const struct render_note *n)
{
    bool has_verdict = admission_verdict(a->verdicts, &n->object) != NULL;
    return mem_printf("%s %d %d %s (%s)", ID_TEXT(&n->object), (int)n->outcome, (int)n->reason.code,
        has_verdict ? "" : n->reason.what, has_verdict ? "" : n->reason.why);
}

static void show_notes(const struct agent *a, const struct render_notes *notes, const char *of)
{
    for (size_t i = 0; i < notes->n; i++) {
        char *text = note_text(a, &notes->v[i]);
        fprintf(stderr, "  %s: %s\n", of, text);
        free(text);
    }
}

/* In any order: the incremental path appends the notes of its scope. */
static void compare_notes(const struct agent *a, const struct render_notes *full)
{
    const struct render_notes *incremental = converge_notes(a);
    struct map texts = MAP_INIT;
    if (full->n != incremental->n) {
        show_notes(a, full, "full");
        show_notes(a, incremental, "incremental");
        differs(a, "number of notes");
    }
    for (size_t i = 0; i < incremental->n; i++) {
        char *text = note_text(a, &incremental->v[i]);
        map_set_str(&texts, text, &incremental->v[i]);
        free(text);
    }
    for (size_t i = 0; i < full->n; i++) {
        char *text = note_text(a, &full->v[i]);
        if (!map_get_str(&texts, text)) {
            fprintf(stderr, "  only in the full render: %s\n", text);
            differs(a, "notes");
        }
        free(text);
    }
    map_done(&texts);
}

static void compare_render(struct agent *a, const struct netstate *actual)
{
    struct netstate desired;
    struct render_notes notes;
    struct verdicts verdicts;
    admission_judge(a->intent, a->ledger, a->node, &verdicts);
    compare_verdicts(a, &verdicts);
    converge_render(a, a->intent, a->ledger, &verdicts, actual, &desired, &notes);
    compare_states(a, &desired, converge_desired(a), "desired links");
    compare_notes(a, &notes);
    admission_done(&verdicts);
    netstate_done(&desired);
    render_notes_done(&notes);
}

void converge_compare_with_full(struct agent *a)
{
    struct netstate dumped = {0};
    struct err e;
    /* Other programs may change a real kernel at any time, so a new dump of it proves nothing. */
    if (a->kernel->ops->fd(a->kernel) >= 0) {
        compare_render(a, converge_last_actual(a));
    } else if (a->kernel->ops->dump(a->kernel, false, &dumped, &e) == 0) {
        converge_disown(a, &dumped);
        compare_render(a, &dumped);
        compare_states(a, &dumped, converge_last_actual(a), "actual links");
        netstate_done(&dumped);
    }
}
