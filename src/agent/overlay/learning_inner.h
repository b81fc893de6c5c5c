/* learning_inner.h: the state that the files learning*.c share. */
#ifndef KAR_AGENT_OVERLAY_LEARNING_INNER_H
#define KAR_AGENT_OVERLAY_LEARNING_INNER_H

#include "agent/exposition.h"
#include "agent/overlay/learning.h"
#include "agent/overlay/learning_wire.h"
#include "agent/probe/snoop.h"
#include "base/budget.h"
#include "intent/kinds/guest_port.h"
#include "netcfg/plan/plan.h"

enum segment_phase {
    SEGMENT_ACTIVE,
    SEGMENT_LEAVING, /* the overlay is to flood again, but its tunnel does not yet: entries stay */
    SEGMENT_RETIRED, /* entries are removed; the guests stay advertised for slower nodes */
};

struct segment_end {
    node_id node;
    struct ip address;
};

struct segment { /* one overlay on this node */
    struct agent *agent;
    object_id overlay;
    enum segment_phase phase;
    bool listed;                       /* by the refresh in progress */
    bool restored;                     /* the kernel was read once */
    bool has_outside;                  /* endpoints outside the cluster */
    uint32_t bridge, tunnel, underlay; /* interface indexes; 0: absent */
    struct mac mac;                    /* of the bridge */
    struct {
        struct segment_end *v; /* sorted by node */
        size_t n, cap;
    } ends;
    time_ms ageing_ms; /* 0: addresses are never probed */
    time_ms sync_at, probe_at, candidates_at, claims_at, drop_at; /* or TIME_NEVER */
    rev_id revision;
    rev_id router_revision; /* zero unless its router has load balancers */
    bool routed;            /* its bridge has the same addresses on every node */
    struct prefix subnet6;  /* len 0: none */
    struct map configured;  /* set: addresses of `static`, `assigned`, gateways and balancers */
    struct map declared_macs, declared_ips; /* → struct declared */
    struct map declared_names;              /* name of a port of this node → struct declared */
    struct map shared;                      /* IP address → number of ports that share it */
    bool contested;                         /* two ports declare one address */
    struct map static_macs, static_ips;     /* sets, as the kernel has them */
    struct map host_macs;                   /* set, as the kernel has it */
    struct map quiet;      /* MAC address → the struct port to which it is pinned */
    struct map abandoned;  /* set of local MAC addresses that lost their last IP */
    struct map watches;    /* local IP address → struct ip_watch of learning_local.c */
    struct map candidates; /* IPv6 address → struct ip_candidate of learning_used.c */
    struct map used;       /* IPv6 address → the struct declared whose `used6` it is */
    struct map claims;     /* IPv6 address → struct address_claim of learning_claims.c */
    struct map held;       /* those of them that have no binding */
    bool guard_is_new;     /* a plan installs the sets that have the claims */
    int error;             /* errno of a write since the last sync */
    unsigned failed_syncs; /* in a row */
    uint64_t rejected;
    size_t duplicates;  /* as last reported */
    struct map repairs; /* address → struct repair of learning_backoff.c */
    time_ms repairs_pruned_at;
    char disputed[IP_TEXT]; /* an address whose repair is delayed; "": none */
};

struct port { /* of a segment's bridge, except its tunnel */
    struct segment *segment;
    uint32_t link;
    char name[IFNAME_BYTES]; /* empty: not known yet */
    bool up;
    bool current; /* it is up, and its link has not changed since */
    bool full;    /* a MAC address was refused */
    size_t quiet;
    struct budget tentative, contests;
};

struct declared { /* a port object with a guest's MAC address */
    object_id port;
    struct segment *segment;
    char name[IFNAME_BYTES];
    struct mac mac;
    bool guarded;
    struct ip ips[3]; /* IPv4, IPv6, link-local */
    struct ip own6;   /* the second of them, if the overlay is routed */
    struct ip used6;  /* see learning_guest_ipv6 */
    struct ip shared[PORT_SHARED_MAX];
    size_t ips_n, shared_n;
    struct {
        node_id *v; /* never empty */
        size_t n, cap;
    } nodes;
};

enum sync_flags {
    SYNC_REPLACE = 1 << 0,  /* delete first: a replacement would keep the entry's flags */
    SYNC_EXPIRED = 1 << 1,  /* the bridge lost its entry on a local port */
    SYNC_ANNOUNCE = 1 << 2, /* tell the local guests */
    SYNC_GONE = 1 << 3,     /* also delete the bridge's entry on a local port */
};

struct sync_task { /* an address whose kernel entries are to follow its binding */
    struct segment *segment;
    struct mac mac;
    struct ip ip; /* family 0: `mac` is meant */
    unsigned flags;
};

struct early_frame { /* read before the bridge's notification of its sender */
    uint32_t link;
    struct snooped said;
    time_ms at;
};

struct learning {
    struct map segments;  /* by overlay */
    struct map by_device; /* index of a bridge or tunnel → struct segment */
    struct map ports;     /* index → struct port */
    struct map declared;  /* port id → struct declared */
    bool listening;
    bool began, links_changed, busy;
    bool guard_is_new;              /* in a segment */
    bool devices_changed;           /* a bridge or tunnel is among those links */
    struct changed_objects changed; /* since the intent was last read */
    time_ms at;                     /* no timer of a segment is earlier */
    uint64_t seed;                  /* of maps whose keys guests choose */
    struct {
        struct sync_task *v;
        size_t n, cap;
    } tasks;
    struct {
        struct early_frame *v;
        size_t n, cap;
    } early;
    struct table_entries obsolete; /* deletions that no task implies */
    time_ms announced_since;
    unsigned announced;
};

static inline struct bindings *bindings_of(const struct segment *s)
{
    return gossip_bindings(s->agent->gossip);
}

#define HAS(set, key) (map_get(set, key, sizeof(*(key))) != NULL)

/* Static entries belong to the reconciler, from their configuration until it has removed them. */
static inline bool mac_is_static(const struct segment *s, const struct mac *mac)
{
    return HAS(&s->configured, mac) || HAS(&s->static_macs, mac);
}

static inline bool ip_is_static(const struct segment *s, const struct ip *ip)
{
    return HAS(&s->configured, ip) || HAS(&s->static_ips, ip);
}

/* --- learning.c --- */

/* Sets one of a segment's timers, unless it is due earlier. */
void segment_schedule(const struct segment *s, time_ms *timer, time_ms in_ms);
/* Of a bridge or tunnel; NULL: it belongs to none. */
struct segment *segment_of_device(const struct agent *a, uint32_t link);

/* --- learning_declared.c --- */

/* Reads from the intent one object, which may be deleted or not a port; or all ports. */
void declared_read(struct agent *a, const struct intent *in, const object_id *port);
void declared_read_overlay(struct agent *a, const struct intent *in, const struct object *overlay);
void declared_read_all(struct agent *a, const struct intent *in);
/* NULL: no port has the address. */
const struct declared *declared_mac(const struct segment *s, const struct mac *mac);
const struct declared *declared_ip(const struct segment *s, const struct ip *ip);
/* As bindings_find, for the address of a port. Until its guest is seen, it is on the port's first
 * node, and `port` is 0. */
bool declared_find(
    const struct segment *s, const struct mac *mac, const struct ip *ip, struct binding *ret);
/* Whether the address may be learned there. */
bool declared_permits_mac(struct port *p, const struct mac *mac);
bool declared_permits_ip(struct port *p, const struct mac *mac, const struct ip *ip);
void declared_rewrite_all(struct segment *s);
void declared_done(struct segment *s);

/* --- learning_kernel.c --- */

/* Counts an announcement against the rate limit. */
bool entries_may_announce(struct agent *a);
void entries_task(struct segment *s, const struct mac *mac, const struct ip *ip, unsigned flags);
/* Drops the tasks of a segment that is freed. */
void entries_forget(const struct segment *s);
void entries_notified(struct agent *a, const struct table_entry *x);
void entries_binding_changed(struct segment *s, const struct binding *x);
/* Reads all entries of the segment, and writes all of them again. */
void entries_sync(struct segment *s);
/* Executes the queued tasks. */
void entries_flush(struct agent *a);

/* --- learning_local.c --- */

/* Creates the port if necessary. */
struct port *port_of(struct segment *s, uint32_t link);
/* Before a dump shows which ports are full. */
void ports_reset(struct segment *s);
/* Makes the next ports_refresh visit the segment's ports. */
void ports_outdate(struct segment *s);
/* Follows the links' master and carrier. */
void ports_refresh(struct agent *a, const struct netstate *actual, bool is_final);
/* The bridge has the address on a local port. `restoring`: since before this start. */
void local_learned(struct port *p, const struct mac *mac, bool restoring);
/* The port may have room for an address that was refused. */
void local_room_freed(struct port *p);
/* The bridge lost an advertised entry. true: it is to be pinned to its port; false: it was
 * withdrawn. */
bool local_keep_quiet(struct segment *s, const struct binding *x);
void local_binding_changed(struct segment *s, const struct binding *x);
/* Asks a guest whether it has an address. */
void local_probe(
    const struct segment *s, uint32_t link, const struct mac *mac, const struct ip *ip);
/* Asks a guest soon whether it still has its learned addresses. */
void local_recheck(struct segment *s, const struct mac *mac);
void local_probe_due(struct segment *s);
/* true: more frames may be waiting. */
bool local_read_frames(struct agent *a);
time_ms local_frames_deadline(const struct agent *a);
void local_done(struct segment *s);

/* --- learning_used.c --- */

/* Whether it is the IPv6 address of the port with that MAC address. Of all declared addresses, only
 * this one gets a binding, which means that the guest has answered for it. */
bool used_is_own(const struct segment *s, const struct mac *mac, const struct ip *ip);
/* The port of that MAC address, or a binding of it, has appeared or changed. */
void used_review(struct segment *s, const struct mac *mac);
void used_binding_changed(struct segment *s, const struct binding *x);
/* Asks a local guest a few times whether it has the address. */
void used_ask(struct segment *s, const struct mac *mac, const struct ip *ip);
void used_tentative_seen(struct port *p, const struct snooped *said);
/* Before `d` is freed. `next` replaces it, or is NULL. */
void used_forget(struct declared *d, const struct declared *next);
void used_probe_due(struct segment *s);
void used_done(struct segment *s);

/* --- learning_claims.c --- */

/* The guest that no guarded one can take the address from; NULL: none. */
const struct mac *claims_holder(const struct segment *s, const struct ip *ip);
void claims_binding_changed(struct segment *s, const struct binding *x);
/* The guest of this port wants the holder's address. */
void claims_contest(struct port *p, const struct mac *holder, const struct ip *ip);
/* Handles such a contest of another node. false: the frame is none. */
bool claims_contest_seen(struct agent *a, const struct guest_frame *f, const struct snooped *said);
void claims_note_plan(struct agent *a, const struct plan *plan);
void claims_plan_ended(struct agent *a);
void claims_repeat(struct segment *s);
void claims_done(struct segment *s);

/* --- learning_backoff.c --- */

/* Whether an entry that contradicts the bindings is repaired now; if not, a sync is scheduled.
 * unknown: no binding has its address, so it may be another program's. */
bool backoff_permits(struct segment *s, const struct table_entry *e, bool unknown);
/* The binding has changed, which explains earlier contradictions. */
void backoff_forget(struct segment *s, const struct mac *mac, const struct ip *ip);
/* After a sync. */
void backoff_review(struct segment *s);

/* --- learning_report.c --- */

extern const struct metric *const learning_metrics[];
void learning_sample(struct agent *a, struct exposition *x);

#endif
