/* vm_names.h: finds the VMs and containers that are attached to ports, for warnings and plans.
 *
 * The name comes from the port's `owner`, or from the port's host (host.h). Names of guests on
 * other nodes are requested with the preflight, and added to the warnings afterwards. */
#ifndef KAR_AGENT_DRAFT_VM_NAMES_H
#define KAR_AGENT_DRAFT_VM_NAMES_H

#include "intent/intent.h"
#include "netcfg/state/netstate.h"

struct agent;
struct draft;
struct plan;

enum { GUESTS_ASKED_MAX = 256 }; /* of one node: more than a sentence has room for */

struct vm {
    object_id port;
    char *vm; /* NULL: not known (yet) */
};
struct guests { /* of ports that stand elsewhere */
    struct vm *v;
    size_t n, cap;
    struct { /* the ports that the rules warned of, on any node; one may come twice */
        object_id *v;
        size_t n, cap;
    } affected;
};

/* The machine behind a port, NULL when it is not known; a port that stands elsewhere is noted. */
const char *guests_vm(struct guests *g, const struct agent *a, const struct object *port);
/* The names of the noted ports of a node that nothing is known of. NULL: there are none. */
struct value *guests_unknown(const struct guests *g, const struct agent *a, const char *node);
/* Its answer {port: machine}: hostile. true: something is known that was not. */
bool guests_take(
    struct guests *g, const struct agent *a, const char *node, const struct value *vms);
/* The same answered here, for the ports of a list that stand here. */
struct value *guests_here(const struct agent *a, const struct value *ports);
void guests_done(struct guests *g);

/* Guests that other programs put into switches here (netcfg/host/guest.h) are no objects, so no
 * rule knows them: warns of those that the plan of a draft cuts off or touches. Returns
 * [{port, name, effect}] of them and of our own ports above a link that goes down, or NULL. */
struct value *guests_warn(
    const struct agent *a, struct draft *d, const struct plan *plan, const struct netstate *actual);
/* Completes `vms` in the nodes of a plan with the ports that the rules warned of and those that the
 * draft deletes. */
void guests_list(const struct agent *a, const struct draft *d, struct value *nodes);

#endif
