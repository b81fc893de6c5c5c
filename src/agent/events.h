/* events.h: events that lower parts of the agent emit and higher parts handle.
 *
 * A part calls the parts below it directly, and notifies the others with an event. The table of
 * listeners is in agent.c. All listeners have run when agent_announce returns. */
#ifndef KAR_AGENT_EVENTS_H
#define KAR_AGENT_EVENTS_H

#include "gossip/step.h"
#include "netcfg/reconcile/reconcile.h"

struct agent;

enum agent_event_type {
    AE_GOSSIP_BEGAN,   /* this node speaks to others from now on */
    AE_GOSSIP_ACTIONS, /* the protocol's step wants them carried out: the listener frees them */
    AE_SLOT_APPLIED,   /* this node decided a slot alone, and its ledger has it */
    AE_NODES_CHANGED,  /* node objects, and with them the members, may be others */
    AE_INTENT_CHANGED, /* changes or slots are in force, and so is what follows from them */
    AE_KERNEL_SEEN,    /* a new look at the kernel: the host's addresses may be others */
    AE_PLAN_MADE,      /* a plan is about to be journalled and applied */
    AE_OBJECT_STATE,   /* an object here has another state */
    AE_TAKEN_CHANGED,  /* interfaces were taken over or released (root_helper.h) */
    AE_AT_REST,        /* nothing more happens in the kernel until something new comes */
};

struct agent_event {
    enum agent_event_type type;
    struct gossip_actions *actions; /* GOSSIP_ACTIONS */
    bool nodes_changed;             /* SLOT_APPLIED: as agent_ledger_slot returns it */
    const struct plan *plan;        /* PLAN_MADE */
    const struct object *object;    /* OBJECT_STATE … */
    enum object_state state;
    const struct err *reason; /* NULL: there is none */
};

struct agent_listener {
    enum agent_event_type type;
    void (*hear)(struct agent *a, const struct agent_event *ev);
};

/* Calls those who listen, in the order of the table. */
void agent_announce(struct agent *a, const struct agent_event *ev);

#endif
