/* kernel.h: netcfg's interface to a kernel. kernel_linux.c is the real one; kernel_fake.c is an
 * in-memory one for the simulation.
 *
 * Not thread safe. Calls block while the kernel works (microseconds per operation). */
#ifndef KAR_NETCFG_KERNEL_H
#define KAR_NETCFG_KERNEL_H

#include "netcfg/kernel/bridge_firewall.h"
#include "netcfg/plan/plan.h"
#include "netcfg/state/link_changes.h"
#include "netcfg/state/netstate.h"

/* Probed at start. An object that needs a missing one is blocked: "this kernel lacks 802.1Q
 * (8021q)". */
#define LINK_FEATURE(NAME, name, kernel, feature) KF_##NAME,
enum kernel_feature {
    LINKS(LINK_FEATURE) /* each sort of link */
    KF_ALTNAME,
    KF_ADDR_PROTO,
    KF_BR_VLAN_FILTERING,
    KF_BR_FDB_MAX,
    KF_IPV6,
    KF_FORCE_FORWARDING,
    KF_FQ_CODEL,
    KF_FQ,
    KF_NFTABLES, /* nft(8) is installed, and it and the kernel accept the ruleset */
    KF_NFT_BRIDGE,
    KF_NFT_CONNTRACK, /* in the bridge family */
    KF_NFT_NAT,
    KF_NFT_REJECT,
    KF_NFT_CONNLIMIT,
    KF_NFT_DROP_LOG,
    KF_NFT_BALANCER,
    KF_NFT_PAYLOAD, /* newer kernels deny it in a user namespace */
    KF_COUNT
};
struct kernel_features {
    bool has[KF_COUNT];
    char release[65];         /* uname -r */
    char nftables_error[160]; /* why KF_NFTABLES is missing */
    /* Probes a feature that `has` leaves open until an object requires it; NULL: there is none. */
    bool (*probe)(enum kernel_feature f);
};
/* Probing GRE loads a module that adds gre0, gretap0 and erspan0 to every network namespace. The
 * others load modules, too, that most hosts never need. */
static inline bool kernel_feature_is_probed_late(enum kernel_feature f)
{
    return f == KF_GRETAP || f == KF_IFB || f == KF_FQ_CODEL || f == KF_FQ || f == KF_NFT_BRIDGE ||
           f == KF_NFT_CONNTRACK || f == KF_NFT_NAT || f == KF_NFT_REJECT ||
           f == KF_NFT_CONNLIMIT || f == KF_NFT_DROP_LOG || f == KF_NFT_BALANCER ||
           f == KF_NFT_PAYLOAD;
}
/* For a feature that an object requires. */
bool kernel_feature_require(const struct kernel_features *features, enum kernel_feature f);
const char *kernel_feature_text(enum kernel_feature f); /* "802.1Q (8021q)" */

struct kop_result {
    int code;          /* 0 or -ERR_KERNEL, -ERR_KERNEL_LACKS */
    int errno_;        /* the kernel's, positive */
    char text[160];    /* its extended acknowledgement, or strerror */
    bool acknowledged; /* rtnetlink accepted a request, and no error had to be tolerated */
};

/* What changed outside or by us; coalesced: the receiver dumps or asks again. */
enum kernel_event_type {
    KERNEL_CHANGED, /* netstate in the adapter's cache differs from before */
    KERNEL_OVERRUN, /* events were lost: a full dump is needed */
};

struct kernel {
    const struct kernel_ops *ops;
};

struct foreign_rules;      /* foreign/rules.h */
struct nic_hardware;       /* nic.h */
struct dh_secret;          /* base/crypto.h */
struct device_report;      /* device/report.h */
struct connection_visitor; /* connection.h */
struct connection_import;

struct listed_route; /* host/routing.h */
typedef void route_visitor(void *ctx, const struct listed_route *route);

struct filter_owner_options; /* filter_owner.h */
struct filter_ownership;

/* An address that a bridge learned, and the port behind which it is. */
struct learned_mac {
    struct mac mac;
    char bridge[IFNAME_BYTES], port[IFNAME_BYTES];
    uint32_t port_index;
    struct ip end;   /* of a VXLAN port: the tunnel's end that it is behind; family 0: not known */
    uint16_t vlan;   /* 0: none */
    uint32_t idle_s; /* since it was last heard */
};
enum { LEARNED_MACS_MAX = 65536 };
struct learned_macs {
    struct learned_mac *v;
    size_t n, cap;
};

/* An address of another machine, as this one reaches it on a link. */
struct neighbour {
    struct ip ip;
    struct mac mac;
    char link[IFNAME_BYTES];
};
enum { NEIGHBOURS_MAX = 65536 };
struct neighbours {
    struct neighbour *v;
    size_t n, cap;
};

/* What depends on a link and is in no state. */
struct link_dependents {
    size_t daemon_routes;
    uint8_t daemon_protocol;    /* of the first of them */
    char upper[IFNAME_BYTES];   /* any interface on it in another network namespace; "": none */
    char stacked[IFNAME_BYTES]; /* such a one that takes its frames, as a macvlan does */
    char stacked_kind[IFNAME_BYTES]; /* without `stacked`: inferred from its MAC address alone */
};

struct link_counter {
    uint32_t index;
    struct netif_stats stats;
};
struct link_counters {
    struct link_counter *v; /* sorted by link_counter_cmp */
    size_t n, cap;
};
static inline int link_counter_cmp(const void *a, const void *b)
{
    const struct link_counter *x = a, *y = b;
    return (x->index > y->index) - (x->index < y->index);
}

struct element_count {
    struct netelement element;
    uint64_t packets, bytes;
    uint32_t expires_ms; /* what is left of its timeout */
};
struct element_counts {
    struct element_count *v;
    size_t n, cap;
};

struct kernel_ops {
    /* The whole state of this network namespace, sorted. With stats only when asked. ret is the
     * caller's (netstate_done). Errors: ERR_KERNEL. */
    int (*dump)(struct kernel *k, bool with_stats, struct netstate *ret, struct err *e);
    /* The links of these names as they are now, with what hangs on them (addresses, forwarding
     * entries, VLANs, routes through them), sorted; a name that is not there is left out. Costs no
     * more than they are. *ret_more: something else in the state moved since the last dump or look,
     * which only a dump tells; of a link that is down the kernel does not announce everything. What
     * the first look after apply finds of these links is not reported as an event. ret is the
     * caller's. Errors: ERR_KERNEL. */
    int (*look)(struct kernel *k, const char *const *names, size_t n, struct netstate *ret,
        bool *ret_more, struct err *e);
    /* Carries n operations out in their order, many requests in flight; later ones run although an
     * earlier one failed. ret_results has n rows. An operation whose work is already done (created
     * exists as wanted, deleted is gone) succeeds. Errors: ERR_KERNEL when the socket itself fails;
     * then nothing is known of the rest. */
    int (*apply)(struct kernel *k, const struct kop *ops, size_t n, struct kop_result *ret_results,
        struct err *e);
    /* Does one short slice of slow work, so that the caller can do other things in between: the
     * work that the last `apply` has left, or else the preparation of these operations, which no
     * packet notices. false: none was left. An `apply` of prepared operations may leave work; any
     * other does all of its own. NULL in kernel_fake.c. */
    bool (*advance)(struct kernel *k, const struct kop *ops, size_t n);
    /* Descriptor readable when events wait; -1: none (fake). */
    int (*fd)(struct kernel *k);
    /* Drains the events. Returns a set of 1 << enum kernel_event_type; 0: nothing of interest. */
    unsigned (*events)(struct kernel *k);
    /* Moves to `to` the changes that events() and reads have found since the last call. Rows that
     * are listed as a whole, such as routes, count once a read has listed them. Does not block. */
    void (*changes)(struct kernel *k, struct link_changes *to);
    const struct kernel_features *(*features)(struct kernel *k);
    void (*close)(struct kernel *k);
    /* What the driver and the host's files tell of a link (nic.h): asked on request. NULL where a
     * kernel has no hardware (kernel_fake.c). Errors: ERR_NOT_FOUND. */
    int (*hardware)(
        struct kernel *k, const struct netif *l, struct nic_hardware *ret, struct err *e);
    /* What a bridge (NULL: every one) has learned, at most LEARNED_MACS_MAX, by bridge, port and
     * address: asked on request. `v` of ret is the caller's to free. NULL where nothing is learned
     * (kernel_fake.c). Errors: ERR_KERNEL. */
    int (*macs)(
        struct kernel *k, const struct netif *bridge, struct learned_macs *ret, struct err *e);
    /* The neighbour tables of IPv4 and IPv6, at most NEIGHBOURS_MAX; the same. */
    int (*neighbours)(struct kernel *k, struct neighbours *ret, struct err *e);
    /* Asked on request: it walks all routes. l NULL: the routes of the whole host. NULL in
     * kernel_fake.c. Errors: ERR_KERNEL. */
    int (*dependents)(
        struct kernel *k, const struct netif *l, struct link_dependents *ret, struct err *e);
    /* Visits every route, also those that no state has, such as a routing daemon's. `visit` may run
     * on another thread. NULL in kernel_fake.c. Errors: ERR_KERNEL, ERR_BUSY. */
    int (*routes)(struct kernel *k, route_visitor *visit, void *ctx, struct err *e);
    /* The counters of the link with index `of`, or with 0 of all; much cheaper than a dump. NULL in
     * kernel_fake.c. Errors: ERR_KERNEL. */
    int (*counters)(struct kernel *k, uint32_t of, struct link_counters *ret, struct err *e);
    /* The packet filters of other programs, the caller's; NULL while their digest is `known`. NULL
     * in kernel_fake.c. Errors: ERR_KERNEL, ERR_BUSY. */
    int (*foreign_rules)(
        struct kernel *k, uint64_t known, struct foreign_rules **ret, struct err *e);
    /* 1: the link has an XDP program, or another program's tc filter; 0: neither. NULL in
     * kernel_fake.c. Errors: ERR_KERNEL. */
    int (*foreign_program)(struct kernel *k, uint32_t index, struct err *e);
    /* Measures the host's firewall. Its counters are installed only while `count` is true and they
     * can show something. NULL in kernel_fake.c. Errors: ERR_KERNEL, ERR_BUSY. */
    int (*firewall)(struct kernel *k, bool count, struct bridge_firewall *ret, struct err *e);
    /* Edits each tracked connection as the visitor decides. NULL in kernel_fake.c. Errors:
     * ERR_KERNEL. */
    int (*edit_connections)(struct kernel *k, const struct connection_visitor *f, struct err *e);
    /* Adds tracked connections. The same. */
    int (*import_connections)(struct kernel *k, struct connection_import *x, struct err *e);
    /* Sends a gratuitous ARP request or an unsolicited neighbour advertisement for an address of
     * the link. Best effort; does not block. NULL in kernel_fake.c. */
    void (*announce)(struct kernel *k, const struct netif *l, const struct ip *address);
    /* The counters of the elements of a set (nftables/part.h), of one link or with NULL of all.
     * `v` of ret is the caller's to free. NULL in kernel_fake.c.
     * Errors: ERR_KERNEL, ERR_BUSY. */
    int (*elements)(struct kernel *k, unsigned part, unsigned set, const char *link,
        struct element_counts *ret, struct err *e);
    /* Makes kar's nftables tables owned or unowned, as the host now requires, with the same rules.
     * Call events() afterwards. NULL in kernel_fake.c. Errors: ERR_KERNEL. */
    int (*own_filter)(struct kernel *k, struct filter_ownership *ret, struct err *e);
    /* Only the WireGuard rows, whose changes cause no event. ret is the caller's. NULL in
     * kernel_fake.c. Errors: ERR_KERNEL. */
    int (*wireguard)(struct kernel *k, struct netstate *ret, struct err *e);
    /* The private key that operations on the WireGuard interface set; no row or plan has it. Does
     * not block. NULL in kernel_fake.c. */
    void (*wireguard_key)(struct kernel *k, const struct dh_secret *key);
    /* From now on, states have the settings (ROW_SETTING) of the NIC that answers to this name
     * (altname.h); a new name causes an event. It does not block. NULL in kernel_fake.c. */
    void (*watch)(struct kernel *k, const char *name);
    /* The settings, queues and drops of any NIC, on request. NULL in kernel_fake.c. */
    int (*device)(
        struct kernel *k, const struct netif *l, struct device_report *ret, struct err *e);
};

/* The kernel of the calling thread's network namespace. Errors: ERR_DENIED, ERR_KERNEL. */
int kernel_linux_open(struct kernel **ret_kernel, struct err *e);
/* The same, but its nftables tables may be owned. */
int kernel_linux_open_owning(
    const struct filter_owner_options *owner, struct kernel **ret_kernel, struct err *e);
/* The directory below which kard-helper has its socket; the text must outlive the kernel. */
void kernel_linux_set_root(struct kernel *k, const char *root);
/* Its rtnetlink driver alone: links, and no rows of other drivers (driver.h). */
int kernel_nl_open(struct kernel **ret_kernel, struct err *e);
/* The same kernel, whose calls block a thread of their own while the caller's serves others
 * (base/yield.h). `real` is taken over, unless it fails. Errors: ERR_KERNEL. */
int kernel_thread_open(struct kernel *real, struct kernel **ret_kernel, struct err *e);

/* What of a whole state a look for these names has, or, `others`, all the rest: sorted rows, the
 * caller's. */
void kernel_select(const struct netstate *s, const char *const *names, size_t n, bool others,
    struct netstate *ret);

/* An empty host with lo and the given foreign interfaces ("eth0", "eth1", …). */
struct kernel *kernel_fake_open(const char *const *nics, size_t n);
/* For tests: somebody's hand. Direct access to the state; the next events() reports it. */
struct netstate *kernel_fake_state(struct kernel *k);
/* Operation number `n` from now fails with this errno (0: never); the process "crashes" there: all
 * later ones are not carried out. */
void kernel_fake_fail(struct kernel *k, size_t n, int errno_, bool crash);
void kernel_fake_feature(struct kernel *k, enum kernel_feature f, bool has);

/* For those who carry out operations in order: links on which no further operation may run, because
 * another program took the name before ours was created, or their set elements could not be added.
 * Names are the operations'. */
struct taken {
    struct taken_link {
        const char *name;
        int errno_;
        bool unprotected;
    } * v;
    size_t n, cap;
};
void taken_note(struct taken *t, const struct kop *ops, size_t n, const struct kop_result *results);
bool taken_has(const struct taken *t, const struct kop *op);
/* The result of such an operation. */
void taken_refuse(const struct taken *t, const struct kop *op, struct kop_result *ret);
void taken_done(struct taken *t);

#endif
