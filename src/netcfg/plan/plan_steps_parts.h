/* plan_steps_parts.h: what the steps of links and the steps of rows share. */
#ifndef KAR_NETCFG_PLAN_STEPS_PARTS_H
#define KAR_NETCFG_PLAN_STEPS_PARTS_H

#include "base/map.h"
#include "netcfg/plan/plan_steps.h"
#include "netcfg/state/link_title.h"

/* What the whole plan does to one link. */
struct link_fate {
    const struct netif *before; /* NULL: it does not exist yet */
    const struct kop *created, *deleted, *marked;
    const struct kop *last_set[NA_COUNT];
    bool disruptive, is_renamed;
};

struct narrator {
    const struct plan *plan;
    const struct netstate *actual;
    struct plan_steps *out;
    struct map links;          /* name → struct link_fate, owned */
    struct map added, removed; /* description of a row → name of its link */
    struct map said;           /* steps that stand for several rows */
    struct map lists;          /* steps that collect items (plan_steps_rows.c), owned */
};

/* Never NULL. */
struct link_fate *narrator_link(struct narrator *n, const char *name);
/* The link as the plan creates it, or else as it is; NULL: there is none. */
const struct netif *narrator_netif(const struct narrator *n, const char *name);
/* The sentence with titles in place of the names of links. */
const char *narrator_titles(const struct narrator *n, const char *sentence, struct err_text *ret);
#define NARRATOR_TITLES(n, sentence) narrator_titles(n, sentence, &(struct err_text){{0}})
/* Adds a step for the operation's object, with a capital first letter and with titles in place of
 * the names of links. The result is valid until the next step is added. */
struct plan_step *narrator_say(struct narrator *n, const struct kop *op, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
/* The same for a finished sentence. */
struct plan_step *narrator_add(struct narrator *n, const struct kop *op, const char *text);
/* Declares that the step names no other link than these, which may be NULL or empty, and no address
 * or setting that a project cannot read. A project is shown only such steps. Returns the step. */
struct plan_step *narrator_readable(const struct narrator *n, struct plan_step *s, const char *link,
    const char *from, const char *to);
/* narrator_say for a readable step that names only the operation's link. */
struct plan_step *narrator_of_link(struct narrator *n, const struct kop *op, const char *text);
/* Whether the link is a VRF, or is or was in one. */
bool narrator_is_routed(const struct narrator *n, const char *name);

void steps_of_link(struct narrator *n, const struct kop *op);

void steps_rows_begin(struct narrator *n);
void steps_of_row(struct narrator *n, const struct kop *op);
void steps_rows_end(struct narrator *n);
/* "Update the addresses of lan": for a row that has no step of its own. */
void steps_of_row_in_general(struct narrator *n, const struct kop *op);

#endif
