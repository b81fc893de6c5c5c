/* lockout_mtu.h: the part of the connectivity check that sends full-size packets to other nodes.
 *
 * TCP between two hosts uses the smaller of their MTUs, so that is the size to test. The MTU can
 * therefore be raised one node at a time. A change fails only if small pings pass where large ones
 * do not, and large ones passed before. */
#ifndef KAR_AGENT_ROLLBACK_LOCKOUT_MTU_H
#define KAR_AGENT_ROLLBACK_LOCKOUT_MTU_H

#include "agent/rollback/lockout_witnesses.h"

enum { LOCKOUT_MTU_GRACE_MS = 3000 }; /* for other nodes to report that they raised theirs too */

struct lockout_ping {
    uint64_t number;     /* of the pending ping; 0: none */
    bool answered, lost; /* the last one */
};

struct lockout_mtu {
    struct lockout_mtu_peer {
        node_id id;
        unsigned own_before; /* this node's MTU towards it */
        unsigned size;       /* of the large ping */
        bool passed_before, may_follow;
        struct lockout_ping small, large;
    } v[LOCKOUT_MEMBERS_MAX];
    size_t n;
    time_ms since; /* the first round after the change; 0: there was none */
};

/* Before the change: pings the members among the witnesses. A running check keeps its peers. */
void lockout_mtu_begin(struct agent *a, struct lockout_mtu *m, const struct lockout_witnesses *l);
bool lockout_mtu_complete(const struct lockout_mtu *m);
/* Forgets all answers, except whether large packets passed before the change. */
void lockout_mtu_reset(struct agent *a, struct lockout_mtu *m);
/* One round after the change. */
void lockout_mtu_ask(struct agent *a, struct lockout_mtu *m);
bool lockout_mtu_passes(const struct agent *a, const struct lockout_mtu *m);
/* Whether large packets are known to be lost; then ret has the reason. */
bool lockout_mtu_fails(const struct agent *a, const struct lockout_mtu *m, struct err *ret);

#endif
