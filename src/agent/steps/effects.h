/* effects.h: what a change does for the guests of one node, as steps of its plan (steps/steps.h).
 *
 * The kernel's operations do not show this: a firewall rule is a few numbers in nftables sets, and
 * DHCP needs no operation at all. So these steps compare the objects before and after the change.
 * They read only the change's scope, and must be the same with the full intent. */
#ifndef KAR_AGENT_DRAFT_EFFECTS_H
#define KAR_AGENT_DRAFT_EFFECTS_H

#include "base/map.h"
#include "intent/intent.h"

struct effects {
    const struct change *change;
    const struct intent *before, *after;
    const struct intent *whole;     /* before the change; shared rows may belong to any object */
    const char *node_before, *node; /* this node's name */
    /* The caller leaves the rest zero. */
    struct value *steps;
    bool names_outside; /* the next steps have something that their object's project cannot read */
    /* Sets of object IDs. */
    struct map planned;   /* has a kernel operation */
    struct map described; /* has an effect among the steps */
    struct map replaced;  /* created or deleted by an effect, so its kernel steps are internal */
};

/* An object before and after the change; NULL where it is not on this node. */
struct object_edit {
    const struct object *was, *is;
};
struct object_edit effects_edit_of(const struct effects *x, const object_id *id);
/* The text may have the visible fields of `o` and of objects in its project, and nothing else,
 * unless x->names_outside is set. */
void effects_say(struct effects *x, const struct object *o, const char *text);
void effects_note(struct map *set, const struct object *o);

/* effects_tenant.c: routers and their overlays; then switches, ports, forwards and deleted
 * networks. */
void effects_on_networks(struct effects *x);
void effects_on_guests(struct effects *x);
/* effects_firewall.c */
void effects_of_firewalls(struct effects *x);

#endif
