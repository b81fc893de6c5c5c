/* tunnel_end.h: the health of one remote tunnel endpoint, derived from its hellos and from pings.
 * Shared by tunnel.c, far_host.c and witness.c; the metrics read it. */
#ifndef KAR_AGENT_HEALTH_TUNNEL_END_H
#define KAR_AGENT_HEALTH_TUNNEL_END_H

#include "agent/health/loss.h"
#include "agent/health/path_mtu.h"
#include "agent/probe/echo.h"
#include "agent/probe/hello.h"
#include "agent/state.h"

enum end_class {
    END_WELL,
    END_SILENT,    /* its host does not answer beside the tunnel either */
    END_UNCARRIED, /* its host answers, and so does its agent, but nothing comes through the tunnel
                    */
    END_DEAF,      /* it is heard and hears nothing of us */
    END_CLASSES
};

/* What is known of a host beside its tunnels: one ping tells for all of them. */
struct far_host {
    struct agent *agent;
    struct echo_ask ask;
    uint64_t ping;      /* under way; 0: none */
    time_ms ping_at;    /* not again before */
    time_ms told;       /* when the last one was answered, or not */
    bool answers;       /* the last one */
    bool ever_answered; /* any: silence means something */
    bool used;
    uint32_t route_link; /* index of the interface that the route to it leaves by; 0: unknown */
    int64_t rtt_us;      /* of the last ping; 0: it was not answered */
    uint64_t measuring;  /* a ping under way that only renews rtt_us; 0: none */
    time_ms measured;
    struct path_mtu path;
    uint32_t searches; /* for the path MTU, begun so far */
    uint16_t needed;   /* the largest packet of its tunnels, since the last search began */
    uint64_t probing;  /* a probe of the path MTU under way; 0: none */
    time_ms search_at;
};

struct tunnel_end {
    struct agent *agent;
    struct tunnel *tunnel;
    bool is_member; /* else a VTEP outside the cluster, which says no hello */
    node_id node;
    struct ip at;
    uint32_t link; /* index of a device of its own; 0: the tunnel's device leads to it */
    enum end_class class;
    time_ms heard;        /* the last hello; before the first: when it was first looked for */
    time_ms deaf_since;   /* 0: it hears us */
    uint32_t mtu;         /* there; 0: it has not said */
    time_ms unlike_since; /* it differs from ours; 0: it does not */
    bool unlike;          /* and has done so for longer than a change takes to reach both ends */
    struct loss loss;
    unsigned reported_loss; /* percent, as its state says; 0: it is not lossy */
    uint32_t path_size;     /* of its largest packets, when the path was last checked */
    uint32_t path_search;   /* the first of the host's searches that counts for this size */
    uint16_t path_limit;    /* the path MTU, if the tunnel's packets exceed it; otherwise 0 */
    struct far_host *host;
};

struct tunnel {
    object_id overlay;
    rev_id revision;    /* of the overlay */
    size_t place;       /* in the list of all */
    uint32_t link, mtu; /* of its device */
    enum linkkind kind;
    struct ip group; /* family 0: none */
    struct mac mac;
    struct ip local;
    uint16_t port, sequence;  /* the latter of the next hello */
    unsigned overhead;        /* bytes that its packets have beyond `mtu` */
    char under[IFNAME_BYTES]; /* what carries it here */
    uint32_t only_link;       /* its index, where the packet filter enforces it; otherwise 0 */
    struct tunnel_end **v;
    size_t n, cap;
    time_ms said; /* the last hello */
    bool encrypted;
    bool answers; /* an end has asked for one */
};

struct tunnels {
    struct tunnel **v;
    size_t n, cap, next;   /* whose turn it is to say hello */
    struct map by_link;    /* index of its device → tunnel */
    struct map by_overlay; /* object id → tunnel */
    struct map agents;     /* node → whether its agent answers */
    struct map hosts;      /* what is pinged → whether it answers */
    unsigned searches;     /* for a path MTU, under way */
    time_ms at;            /* of the next look */
};

/* The host of an address, as a tunnel reaches it. */
struct far_host *far_host_of(struct agent *a, const struct tunnel *t, const struct ip *to);
/* Looks route_link up. */
void far_host_route(struct far_host *h);
/* Unless it was pinged a moment ago; looks the route up, too. */
void far_host_ping(struct far_host *h);
/* Renews its round-trip time when that is old. */
void far_host_measure(struct far_host *h, time_ms now);
/* Checks from time to time that packets of this size reach it. */
void far_host_check_path(struct far_host *h, uint16_t size, time_ms now);
/* Forgets those that no tunnel has used since the last time. */
void far_hosts_sweep(struct agent *a);

void end_hears(struct tunnel_end *e, const struct hello *h);
/* Whether a hello is overdue, but not so long that there is none to come. */
bool end_is_late(const struct tunnel_end *e, time_ms now);
/* The overlay was changed, perhaps as its state advised: verdicts about the old MTU end. */
void end_reconfigured(struct tunnel_end *e);
/* Doubts, asks, decides. true: something about it changed. */
bool end_look(struct tunnel_end *e, time_ms now);

/* Its node is in maintenance, so its faults are not reported. */
bool end_is_drained(const struct tunnel_end *e);
/* false: all its ends are reached, without loss, and with one MTU that their paths carry. */
bool tunnel_is_ill(
    struct agent *a, const struct tunnel *t, enum object_state *ret_state, struct err *ret_reason);

/* health/witness.c: whether a node's agent was there at a time. */
bool witness_saw(struct agent *a, const node_id *node, time_ms since);
void witnesses_done(struct agent *a);

#endif
