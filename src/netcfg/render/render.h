/* render.h: derives the desired state of one node's kernel from the intent. Pure. */
#ifndef KAR_NETCFG_RENDER_H
#define KAR_NETCFG_RENDER_H

#include "base/buf.h"
#include "netcfg/host/bootwait.h"
#include "netcfg/host/borrow.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/host/lease.h"
#include "netcfg/kernel/kernel.h"
#include "rules/admission.h"

/* What became of each object in rendering: a reason why it is not (wholly) in the desired state. */
enum render_outcome {
    RENDER_DONE,       /* as a note: it needs nothing here now, and is active */
    RENDER_BLOCKED,    /* cannot be made here as things stand */
    RENDER_WAITING,    /* will be by itself: what it needs is expected */
    RENDER_CONFLICTED, /* lost against another object (its verdict) */
    RENDER_PENDING,    /* its claim is not decided (its verdict) */
    RENDER_ASKED,      /* made as soon as another node has answered */
    RENDER_UNPLUGGED,  /* made, and works as soon as its interface has a link */
};
struct render_note {
    object_id object;
    enum render_outcome outcome;
    struct err reason;
    bool pair;          /* made here but for the other end of the tunnel (struct render_gate) */
    bool awaits_exit;   /* no exit node is active yet */
    struct ip off_link; /* a next hop that is on no subnet of the node; family 0: none */
};
struct render_notes {
    struct render_note *v;
    size_t n, cap;
    bool live; /* what is wanted depends on more of the host than render_inputs says */
};

/* What speaks against making an object now beside intent and kernel. All only look. */
enum render_pair {
    PAIR_HELD,  /* the other end holds it, too */
    PAIR_ASKED, /* it is about to say so */
    PAIR_WAITS, /* it does not, or cannot be asked */
};
struct render_gate {
    void *ctx;
    /* Whether the end of a two-ended tunnel on `node`, which is another one, holds it as this one
     * does; else why not. Asked last: nothing else speaks against it. */
    enum render_pair (*pair)(
        void *ctx, const struct object *overlay, const char *node, struct err *ret_reason);
    /* Why the live host refused the object as it is asked for now (validate.h); NULL: it did not.
     */
    const struct err *(*refusal)(void *ctx, const struct object *o);
    /* Whether a tunnel may be created with this VNI: RENDER_DONE; else RENDER_ASKED or
     * RENDER_WAITING, and why. NULL: it may. */
    enum render_outcome (*vni)(
        void *ctx, const struct object *overlay, uint32_t vni, struct err *ret_reason);
};

enum render_key {
    KEY_KNOWN,
    KEY_EXPECTED, /* its node is about to publish it */
    KEY_MISSING,
    KEY_REVOKED, /* its node is no longer a member */
};

enum render_election {
    ELECTION_UNKNOWN, /* no election has run yet: the kernel keeps the exit node that it has */
    ELECTION_RUNNING, /* one is about to take the role */
    ELECTION_VACANT,
    ELECTION_DECIDED,
};

struct foreign_rules;
struct port_attachment;
struct router_balancer;
struct router_forward;
struct shared;

/* The host to render for. `actual` gives what depends on the live host: underlay MTU for overlays,
 * whether a parent or a hot-plugged port exists. */
struct host_tracking { /* what the host's firewall expects of connection tracking */
    bool tunnels; /* it may drop untracked tunnel packets that it accepts when they are tracked */
    bool frames;  /* it filters bridged frames by their connection */
    bool zones;   /* it assigns zones */
    bool bridged; /* br_netfilter shows it bridged packets */
    bool translates;       /* it has NAT chains */
    bool admits_untracked; /* it may accept untracked broadcasts that it drops when they are new */
};

/* The rest of the node, when only the scope of a change is rendered. */
struct render_scope {
    const struct netstate *desired, *actual; /* of all links */
    bool has_tenants;                        /* of struct change_scope */
    /* Set for the scope before its change: the notes of the last render. What other nodes and
     * guests have reported since then is ignored, so that the result matches `desired`. */
    const struct render_notes *as_rendered;
};

struct render_host {
    const char *node;
    const cluster_id *cluster;
    const struct kernel_features *features;
    const struct netstate *actual; /* sorted */
    const struct leases *leases;   /* what DHCP clients hold; may be NULL */
    const struct borrowed *loans; /* that stand: what is given back is not there to stay; or NULL */
    const struct hostrows *hostrows; /* of the host's own rows those that moved; or NULL */
    const struct render_gate *gate;  /* NULL: nothing speaks against anything */
    /* The interfaces that other managers configure at boot; or NULL. */
    const struct bootwaits *bootwaits;
    const struct shared *shared; /* of the last comparison (shared/shared.h); or NULL */
    const struct value *taken;   /* names of the interfaces that were taken over; NULL: none */
    const struct map *set_down;  /* names of the NICs that were set down while kard ran; or NULL */
    const struct netstate *ranked; /* addresses with the `order` that they last had; or NULL */
    /* The uid of a user of this host, -ERR_NOT_FOUND when there is none; NULL: only numbers. */
    int (*uid_of)(void *ctx, const char *user, uint32_t *ret_uid);
    void *uid_ctx;
    /* The MTU of the way to another host, 0 when there is none; NULL: not known. */
    uint32_t (*mtu_to)(void *ctx, const struct ip *from, const struct ip *to);
    void *mtu_ctx;
    /* The WireGuard public key of a node; NULL: none is known. */
    enum render_key (*key_of)(void *ctx, const struct object *node, uint8_t ret_key[32]);
    void *key_ctx;
    /* Until when a port admits the connections of a guest that has migrated here, in seconds since
     * 1970; 0, or NULL: it does not. */
    uint32_t (*arrived_until)(void *ctx, const struct object *port);
    void *arrived_ctx;
    /* Of a port of type existing. NULL, also as its result: the port is new. */
    const struct port_attachment *(*attachment_of)(void *ctx, const struct object *port);
    void *attachment_ctx;
    /* The size of the conntrack table; 0, or NULL: not known. */
    uint32_t (*conntrack_max)(void *ctx);
    void *conntrack_ctx;
    const struct render_scope *scope; /* NULL: all objects are rendered */
    /* The active exit node of a router; NULL: the first of its exit nodes is. */
    enum render_election (*exit_of)(void *ctx, const struct object *router, const char **ret_node);
    void *exit_ctx;
    /* The health of a load balancer's resolved target, as enum target_flag; NULL: all are up. */
    unsigned (*target_health)(void *ctx, const struct object *router,
        const struct router_balancer *b, const struct router_forward *target);
    void *target_ctx;
    /* Which of TRAFFIC_FOREIGN_ROLES another program has, or is about to add; NULL: none. */
    unsigned (*qdiscs_taken)(void *ctx, const char *link);
    void *qdiscs_ctx;
    struct host_tracking tracking;
    const struct foreign_rules *foreign_rules; /* where `tracking` has zones */
    /* Whether ZONES_TRANSLATED has an element; NULL: it has none. */
    bool (*has_translated_connections)(void *ctx);
    void *translated_ctx;
    bool loses_broadcasts; /* the host's firewall drops some because bridges track connections */
    bool restores_ipv6_forwarding; /* FRR wants it on for the whole host */
    /* Whether a router has stopped answering neighbour discovery; NULL: none has. */
    bool (*router_is_gone)(void *ctx, const char *link, const struct ip *via);
    void *router_ctx;
    bool routers_are_unchecked; /* kard has just started */
    bool awaits_first_guest;    /* since a boot, so the host's forwarding is not needed yet */
};

/* Objects whose verdict is not admitted are left out with a note, so are those whose need the
 * kernel lacks, whose parent is missing, or which the gate holds back. Whatever a left-out object
 * has in the kernel already stays as it is (a verdict never removes what runs): it is in
 * the desired state as it is found. Only the links of a deleted object are not there, nor those of
 * a provisional one that lost and on which no port hangs, nor a tunnel whose VNI the overlay has
 * lost. ret_desired is sorted.
 *
 * The result depends on `actual`, so it is made anew from every dump, before reconcile sees it,
 * unless render_inputs says that it would be the same. */
void render_on(const struct intent *in, const struct ledger *l, const struct verdicts *v,
    const struct render_host *host, struct netstate *ret_desired, struct render_notes *ret_notes);
/* The same without leases and names of users. */
void render(const struct intent *in, const struct ledger *l, const struct verdicts *v,
    const char *node, const cluster_id *cluster, const struct kernel_features *features,
    const struct netstate *actual, struct netstate *ret_desired, struct render_notes *ret_notes);
bool render_notes_equal(const struct render_notes *a, const struct render_notes *b);
void render_notes_done(struct render_notes *n);
/* Appends what the rendering that gave `desired` read of the host, except its leases and the names
 * of users: where these bytes, the leases and the intent with its verdicts are as they were, and
 * the notes were not `live`, another one gives the same. A user that is unknown makes the notes
 * live; one that gets another number is seen with the next change of anything else. */
void render_inputs(const struct render_host *host, const struct netstate *desired, struct buf *ret);

/* The user who may open a port. false: the host has no such user. */
bool render_port_uid(const struct render_host *host, const struct object *port, uint32_t *ret_uid);

/* "vx-" and the first eight digits of the overlay's id. */
void render_overlay_device(const object_id *overlay, char ret_name[IFNAME_BYTES]);

#endif
