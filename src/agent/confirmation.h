/* confirmation.h: the changes that were made with a confirmation time, and what became of them.
 *
 *   WAITING ── keep ──► CONFIRMED
 *    │  ▲ prolong           │ a node that did not hear of it in time
 *    └──┴── put-back ──► PUT BACK
 *
 * Every step is a signed change whose first operation has the member `confirm` (docs/store.md), so
 * the table is rebuilt from the store at a start, and the order of arrival does not matter.
 * changes/confirm.h makes the steps. */
#ifndef KAR_AGENT_CONFIRMATION_H
#define KAR_AGENT_CONFIRMATION_H

#include "agent/state.h"

enum confirm_state {
    CONFIRM_VOID, /* the change has not arrived, or does not count */
    CONFIRM_WAITING,
    CONFIRM_CONFIRMED,
    CONFIRM_PUT_BACK,
};

struct confirm_step {
    change_id change;
    hlc hlc;
    enum confirm_action action;
    bool expired;
};

struct confirmation {
    change_id change;
    struct value *request; /* the member `confirm` of the change; NULL until it has arrived */
    char *message;
    time_ms began; /* by this node's monotonic clock */
    int64_t for_s; /* with all prolongations */
    bool stored;   /* read from the store at the start */
    struct {
        struct confirm_step *v;
        size_t n, cap;
    } steps;
    enum confirm_state told; /* to watchers, with: */
    int64_t told_for_s;
};

struct confirmations {
    struct confirmation **v;
    size_t n, cap;
    struct map by_change, by_step; /* change id → confirmation */
    time_ms look_at;               /* of changes/confirm.c */
    bool working;                  /* a change of its own is under way */
};

void confirmations_make(struct agent *a);
void confirmations_clear(struct agent *a);
/* For every change that enters the history. Its member `confirm` is untrusted. */
void confirmations_note(struct agent *a, const struct change *c, bool stored);

struct confirmation *confirmation_find(const struct agent *a, const change_id *change);
/* The one that a change is a step of, also before that is committed; NULL: none. */
const struct confirmation *confirmation_settled_by(const struct agent *a, const struct change *c);
/* The waiting one whose time runs out first; NULL: none waits. */
const struct confirmation *confirmation_waiting(const struct agent *a);
/* Whether other changes may be made. Errors: ERR_BUSY. */
int confirmation_gate(const struct agent *a, struct err *e);

enum confirm_state confirmation_state(const struct agent *a, const struct confirmation *x);
/* The earliest step of this action that counts; NULL: none. */
const struct confirm_step *confirmation_step(
    const struct agent *a, const struct confirmation *x, enum confirm_action action);
time_ms confirmation_until(const struct confirmation *x); /* monotonic */
/* The place of a node in the request's list "nodes" or "away"; -1: it is not in it. */
int confirmation_place(const struct confirmation *x, const char *list, const node_id *node);
/* `confirm` of docs/api.md, the caller's; NULL for NULL and for a void one. */
struct value *confirmation_value(const struct agent *a, const struct confirmation *x);

#endif
