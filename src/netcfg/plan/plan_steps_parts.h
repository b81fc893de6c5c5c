/* plan_steps_parts.h: what the steps of links and the steps of rows share. */
#ifndef KAR_NETCFG_PLAN_STEPS_PARTS_H
#define KAR_NETCFG_PLAN_STEPS_PARTS_H

#include "base/map.h"
#include "netcfg/plan/plan_steps.h"

/* What the whole plan does to one link. */
struct link_fate {
    const struct netif *before; /* NULL: it does not exist yet */
    const struct kop *created, *deleted;
    const struct kop *last_set[NA_COUNT];
    bool disruptive;
};

struct narrator {
    const struct plan *plan;
    const struct netstate *actual;
    struct plan_steps *out;
    struct map links;          /* name → struct link_fate, owned */
    struct map added, removed; /* description of a row → name of its link */
    struct map lists;          /* steps that collect items (plan_steps_rows.c), owned */
};

/* Never NULL. */
struct link_fate *narrator_link(struct narrator *n, const char *name);
/* How a step refers to a link: its name, or "the tunnel of overlay blue". */
const char *narrator_name(struct narrator *n, const char *name, struct err_text *ret);
#define NAME_IN_STEP(n, name) narrator_name(n, name, &(struct err_text){{0}})
/* Adds a step for the operation's object, with a capital first letter. */
void narrator_say(struct narrator *n, const struct kop *op, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

/* "the tunnel of overlay blue", with its remote endpoint if the overlay has several devices. */
const char *narrator_tunnel(const struct netif *l, struct err_text *ret);

void steps_of_link(struct narrator *n, const struct kop *op);

void steps_rows_begin(struct narrator *n);
void steps_of_row(struct narrator *n, const struct kop *op);
void steps_rows_end(struct narrator *n);

#endif
