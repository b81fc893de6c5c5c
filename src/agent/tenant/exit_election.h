/* exit_election.h: decides which of a router's exit nodes is active. Pure (docs/adr/0061).
 *
 * Each exit node publishes its view: a holder and a term. The highest term wins. Gossip only tells
 * whether the holder's agent runs, so a standby asks the holder's kernel by ARP before it takes
 * over:
 *
 *                 holder not heard, and first in order       ARP unanswered
 *     STANDBY -----------------------------------> PROBING ----------------> ACTIVE
 *        ^  ^------------- holder heard again ---------'                       |
 *        '------------------- a higher term, or a link is lost ----------------'
 *
 * The order is by handicap, and then by exit_nodes. A standby also replaces a holder that has a
 * greater handicap, without probes (tenant/exit_handover.c). */
#ifndef KAR_AGENT_TENANT_EXIT_ELECTION_H
#define KAR_AGENT_TENANT_EXIT_ELECTION_H

#include "base/time.h"
#include "intent/kinds/router.h"

enum {
    EXIT_NOBODY = -1,
    EXIT_PROBES_VACANT = 2, /* unanswered in a row, before a vacant role is taken */
    EXIT_PROBES_FAILED = 6, /* the same while an exit node is silent, and may have it */
};

struct exit_view {
    int holder;    /* index in exit_nodes, or EXIT_NOBODY */
    uint64_t term; /* 0: only read from the kernel after a restart */
};

enum candidate_state {
    CANDIDATE_AWAITED, /* its view is expected soon */
    CANDIDATE_HEARD,
    CANDIDATE_SILENT, /* suspect, unreachable or stopped */
};

/* Reasons to prefer another node. Their sum is compared. */
enum {
    HANDICAP_DRAINED = 1 << 0,
    HANDICAP_PARTIAL_BGP = 1 << 1,
    HANDICAP_NO_BGP = 1 << 2,
    HANDICAP_NO_GATEWAY = 1 << 3,
    HANDICAPS = (1 << 4) - 1,
};

struct exit_candidate {
    enum candidate_state state;
    bool fit; /* its links to the exit switch and to the underlay are up */
    struct exit_view view;
    unsigned handicap;
    bool has_bgp;   /* a session */
    bool is_paused; /* it cannot give the role up */
    bool is_old;    /* it runs a version that knows no handicaps */
};

struct exit_situation {
    struct exit_candidate nodes[ROUTER_EXIT_NODES_MAX]; /* this node's view is not read */
    size_t n;
    int self;      /* EXIT_NOBODY: this node is no exit node */
    bool isolated; /* the cluster has other members, and this node hears none */
    time_ms wall;
    bool awaits_connections; /* of the former holder, whose answer replaces the probes */
};

struct exit_election {
    struct exit_view view;
    bool holds;          /* this node is active */
    unsigned unanswered; /* probes in a row */
    bool was_cut_off;    /* at the last one */
};

struct exit_probe_result {
    bool answered;
    int by; /* the exit node that answered; EXIT_NOBODY: none, or another host */
    bool gateway_answered;
};

/* Merges the views of the others, and gives up the role if this node must. */
void exit_election_step(struct exit_election *e, const struct exit_situation *s);
/* Whether the exit's address should be probed now. */
bool exit_election_probes(const struct exit_election *e, const struct exit_situation *s);
/* Takes the result of a probe. This node may become active. */
void exit_election_probed(
    struct exit_election *e, const struct exit_situation *s, const struct exit_probe_result *r);
/* Whether this node is the first in order of those that could take the role. */
bool exit_election_is_next(const struct exit_situation *s);
/* Whether this node should take the role from a holder that works. */
bool exit_election_relieves(const struct exit_election *e, const struct exit_situation *s);
/* Makes this node active without probes. */
void exit_election_take(struct exit_election *e, const struct exit_situation *s);
/* Whether no exit node is known to work. */
bool exit_election_is_vacant(const struct exit_election *e);

#endif
