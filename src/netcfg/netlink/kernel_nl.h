/* kernel_nl.h: private to the rtnetlink driver.
 *
 *   kernel_nl.c         open, dump, events, close: the happy path
 *   kernel_nl_list.c    lists of a class of rows: all of them, or those of a few links
 *   kernel_nl_look.c    reads a few links without a full dump
 *   kernel_nl_socket.c  queued requests and their results; dumps
 *   kernel_nl_again.c   retries dumps that the kernel truncated silently
 *   kernel_nl_decode.c  messages → rows
 *   kernel_nl_cache.c   rows → cache, and change detection
 *   kernel_nl_state.c   cache → netstate; these three without a socket: fuzzed directly
 *   kernel_nl_apply.c   operations → requests, in runs: kernel_nl_link.c, and
 *   kernel_nl_remove.c  deletes links in batches
 *   kernel_nl_fill.c    attributes of a message, by the table
 *   kernel_nl_forwarding.c  helpers of the rows that write forwarding sysctls
 *   kernel_nl_message.c messages about other programs' rows, kept and sent again
 *   kernel_nl_probe.c   probes kernel features
 *   kernel_nl_nic.c     driver information of an interface
 *   kernel_nl_ports.c   settings that ports keep when their bridge is recreated
 *   rows/row_<type>_nl.c  one row type, behind struct row_nl (kernel_nl_row.h)
 *   link_<kind>.c       code for one kind of link, behind struct linkkind_ops */
#ifndef KAR_NETCFG_KERNEL_NL_H
#define KAR_NETCFG_KERNEL_NL_H

#include <linux/if_link.h>
#include <linux/rtnetlink.h>

#include "base/buf.h"
#include "netcfg/host/nic.h"
#include "netcfg/netlink/kernel_nl_readings.h"
#include "netcfg/state/linkkind.h"
#include "netcfg/state/netattr.h"
#include "netlink/client.h"

/* --- cache ------------------------------------------------------------------------------------ */

/* A class is dumped and cached as a unit: the rows of one type (enum row_kind), or the links. */
enum { CLASS_LINK = ROW_KINDS, CLASSES };

enum { PORT_OPTIONS = 24 };
struct port_options { /* in the link's bridge; while it has no master, in its last one */
    bool known;
    uint32_t bridge;
    char bridge_name[IFNAME_BYTES];
    object_id bridge_owner;
    uint32_t v[PORT_OPTIONS];
};

/* Rows have link indices. Names are added when a netstate is built, so a rename costs nothing. */
struct link_row {
    struct netif link;
    uint32_t master_index, primary_index;
    struct port_options port;
    bool fast_ageing; /* the message had the short ageing time of an STP topology change */
    uint32_t moved;   /* the number, from 1, of the first read after its last change */
};
struct link_rows {
    struct link_row *v; /* sorted by index */
    size_t n, cap;
};
/* struct addr_row, struct fdb_row, …: a row with the index of its link. */
#define ROW_CACHED(NAME, name, ...)        \
    struct name##_row {                    \
        uint32_t index;                    \
        _Alignas(8) struct net##name name; \
    };
ROW_TABLE(ROW_CACHED)
struct cached_row { /* the beginning of any of them */
    uint32_t index;
    _Alignas(8) struct row_head row;
};

struct link_set {
    uint32_t *v; /* indices, sorted */
    size_t n, cap;
};
void link_set_add(struct link_set *s, uint32_t index);
/* NULL is the set of all links. */
bool link_set_covers(const struct link_set *s, uint32_t index);
void link_set_drop(struct link_set *s, uint32_t index);
bool link_set_has(const struct link_set *s, uint32_t index);

enum { LINKS_AGAIN_MAX = 256 }; /* above this, the whole class is dumped */

struct kernel_cache {
    bool went_down;   /* a link went down since the last dump; its deletion may be in progress */
    bool misgrouped;  /* another program has put a link into the group of kar's tunnels */
    bool unconfirmed; /* a reply changed a link since the notifications were read (links_confirm) */
    struct link_rows links;
    struct row_list rows[ROW_KINDS]; /* unsorted, of row_nl.bytes each */
    bool dirty[CLASSES];             /* needs a dump before it can be read */
    /* For a class that is not dirty: the links whose rows must be read again. For ROW_ROUTE: the
     * links that went down or up or lost an address, which affects only the routes over them. */
    struct link_set again[CLASSES];
    struct { /* changes since the last full or partial read */
        uint32_t readings;
        size_t links; /* how many links changed, or had a row changed */
        struct {
            char (*v)[IFNAME_BYTES];
            size_t n, cap;
        } gone;
        bool any; /* the changed links are unknown */
    } moved;
    struct link_changes changes; /* since the operation `changes`, whoever has read meanwhile */
};

void kernel_cache_done(struct kernel_cache *c);
/* Adds one dump message of this class (untrusted, already framed). Ignores irrelevant ones. */
void kernel_cache_dumped(struct kernel_cache *c, unsigned class, struct nlmsghdr *h);
/* Clears a class before its dump. */
void kernel_cache_dump_begin(struct kernel_cache *c, unsigned class);
/* Applies a notification, or marks its class dirty if it lacks details. Returns whether the cache
 * changed or will change. */
bool kernel_cache_event(struct kernel_cache *c, struct nlmsghdr *h);
/* Call after a dump of all links. Returns whether they changed. */
bool kernel_cache_relisted(struct kernel_cache *c, const struct link_rows *before);
/* The link that a message of any class but ROW_ROUTE is about; 0: none. */
uint32_t message_link_index(struct nlmsghdr *h);
/* Stores one link. Returns whether it changed. */
bool kernel_cache_put(struct kernel_cache *c, const struct link_row *row);
/* kar has set the ageing time of a bridge; the kernel's answer alone may not show that. */
void kernel_cache_set_ageing(struct kernel_cache *c, const struct netif *set);
/* Marks a link to be read again, after a change that the kernel announces late or never. */
void kernel_cache_again(struct kernel_cache *c, unsigned class, uint32_t index);
/* Records that a row of the link changed. */
void kernel_cache_moved(struct kernel_cache *c, uint32_t index);
/* The same only for `changes`, after all rows of a class were listed. 0: a row without a link. */
void kernel_cache_listed_change(struct kernel_cache *c, uint32_t index);
/* Resets `moved`, after the caller has received a full or partial state. */
void kernel_cache_told(struct kernel_cache *c);
/* Whether any other link changed since then. `names` has these links and deleted ones. */
bool kernel_cache_others_moved(
    const struct kernel_cache *c, const struct link_set *of, const char *const *names, size_t n);
/* Fills an empty state with these links (NULL: all) and their rows, sorted and named. Rows of
 * unknown links are omitted. */
void kernel_cache_to_netstate(
    const struct kernel_cache *c, const struct link_set *of, struct netstate *ret);
void kernel_cache_rows(const struct kernel_cache *c, enum row_kind k, struct netstate *ret);
/* false: there is no such link. */
bool kernel_cache_name(const struct kernel_cache *c, uint32_t index, char ret[IFNAME_BYTES]);
const struct link_row *kernel_cache_link(const struct kernel_cache *c, uint32_t index);
/* The link as in a netstate, with names filled in. false: there is no such link. */
bool kernel_cache_named(const struct kernel_cache *c, uint32_t index, struct netif *ret);

/* --- messages to rows ------------------------------------------------------------------------- */

/* The input is untrusted and already framed. false: it is irrelevant or malformed. */
bool link_decode(struct nlmsghdr *h, struct link_row *ret); /* RTM_NEWLINK, AF_UNSPEC */
bool stats_decode(const struct nlattr *a, struct netif_stats *ret);
/* false: the attribute is absent, or has another length. */
bool take_uint(const struct nlattr *a, size_t bytes, uint64_t *ret);
bool take_ip(const struct nlattr *a, struct ip *ret);
/* Decodes VTEP entries only: the static ones, or those that the kernel learned. */
bool fdb_decode(struct nlmsghdr *h, bool learned, struct fdb_row *ret);

/* An AF_BRIDGE message of a bridge or a port; its attributes point into the message. */
struct bridge_message {
    uint32_t index;
    struct nlattr *tb[IFLA_MAX + 1];
};
bool bridge_message_decode(struct nlmsghdr *h, struct bridge_message *ret);
void port_decode(struct link_row *row, const struct bridge_message *m);
/* Whether the message announces other VLANs than the cache has; they are then read again. */
bool vlans_announced(struct kernel_cache *c, const struct bridge_message *m, bool gone);

/* --- socket ----------------------------------------------------------------------------------- */

enum { REQUEST_TOLERATED = 4 };

struct request {
    struct kop_result *result;        /* of the operation it belongs to; may be NULL */
    int tolerated[REQUEST_TOLERATED]; /* errnos that count as success */
    bool optional;                    /* every errno counts as success */
    uint32_t port;                    /* the link whose saved settings it restores; 0: none */
    bool answered;
    bool *ret_done; /* set if the request succeeded; may be NULL */
};

struct kernel_nl {
    struct kernel base;
    struct nl_client *ask;    /* requests and dumps */
    struct nl_client *listen; /* notifications */
    int ioctl_fd;
    uint32_t seq;   /* counts the calls of request_add and dump_ask */
    struct buf out; /* requests not sent yet */
    struct {
        struct request *v;
        size_t n, cap;
    } pending;
    struct { /* the earlier runs of a handover, whose requests may not be sent yet */
        const struct kop *v;
        size_t n;
    } queued;
    struct plan fallen; /* restored addresses that await fallen_addresses_settle */
    struct kernel_cache cache;
    unsigned unreported; /* events that a dump found and events() has not returned yet */
    bool applied;        /* nothing was read since the last operations */
    struct kernel_features features;
    struct mac_counts mac_counts;
    uint64_t proxies_hash;    /* of the proxy neighbours, which the kernel does not announce */
    struct buf sysctls;       /* saved for links that are being recreated (row_sysctl_nl.c) */
    struct map port_requests; /* link index → settings to restore (kernel_nl_ports.c) */
    uint32_t removal_group;   /* the next to be tried */
    struct {                  /* the bridge last looked up in this run of operations */
        char name[IFNAME_BYTES];
        uint32_t index;
    } master;
};

enum {
    NL_BATCH_BYTES_MAX = 32 * 1024,
    NL_BATCH_REQUESTS_MAX = 128, /* the replies fit the receive buffer easily */
    NL_REQUEST_BYTES = 1024,     /* upper bound for one request */
    RUN_OPS_MAX = 128,
    NL_SOCKET_BYTES = 4 << 20, /* events of some thousand links at once */
};

int kernel_nl_sockets_open(struct kernel_nl *k, struct err *e);
void kernel_nl_sockets_close(struct kernel_nl *k);
/* Queues and frees a request for operation `op`. `tolerated` has errnos, padded with 0, or is NULL.
 * A full batch is flushed first. `results` must stay valid until the next flush. */
int request_add(struct kernel_nl *k, struct nl_msg *m, size_t op,
    const int tolerated[REQUEST_TOLERATED], struct kop_result *results, struct err *e);
/* Ensures that the next n requests are sent in one datagram. */
int request_room(struct kernel_nl *k, size_t n, struct err *e);
/* *ret_done, initially false, becomes true if the request added last succeeds. */
void request_note(struct kernel_nl *k, bool *ret_done);
/* Sends the queued requests and reads the replies. An operation's first failure sets its result. */
int request_flush(struct kernel_nl *k, struct err *e);
/* Drops the queued requests after an error, because their results are about to become invalid. */
void requests_discard(struct kernel_nl *k);
/* Sends and frees a dump request, and passes each reply to fn. Errors: ERR_KERNEL; ERR_BUSY if a
 * change interrupted the dump, which the caller then repeats. */
int dump_ask(struct kernel_nl *k, struct nl_msg *m, void (*fn)(void *ctx, struct nlmsghdr *h),
    void *ctx, struct err *e);
/* Drains the notifications. Returns a set of 1 << enum kernel_event_type. */
unsigned notifications_drain(struct kernel_nl *k);

/* Dumps a class other than the links into the cache with `list`, which clears the class first.
 * Repeats until the kernel has skipped no row. `of` limits this to the rows of some links; NULL:
 * all. Returns 1 if two dumps were merged, so that the class must be read again next time. */
typedef int (*class_list_fn)(
    struct kernel_nl *k, unsigned class, const struct link_set *of, struct err *e);
int class_list_whole(struct kernel_nl *k, unsigned class, const struct link_set *of,
    class_list_fn list, struct err *e);
/* Dumps all links, and retries if interrupted. Returns 1 if they changed. Errors: ERR_KERNEL,
 * ERR_BUSY. */
int links_list(struct kernel_nl *k, bool with_stats, struct err *e);
/* Dumps the addresses, forwarding entries or VLANs of some links, and removes them from `again`. */
int class_refresh_of(struct kernel_nl *k, unsigned class, const struct link_set *of, struct err *e);
/* Updates a class other than the links, reading as little as possible. */
int class_current(struct kernel_nl *k, unsigned class, struct err *e);

/* Reads links into the cache in batches, by name, or by index if `names` is NULL. ret_found (may be
 * NULL) gets those that exist. Returns 1 if a link outside `again` changed. Errors: ERR_KERNEL;
 * ERR_BUSY if replies were lost, so that a full dump is needed. */
int links_read(struct kernel_nl *k, const char *const *names, const uint32_t *indices, size_t n,
    struct link_set *ret_found, struct err *e);
/* Call between links_read and any use of its links for a plan. The kernel finds a link before it
 * waits for its lock, so a reply can describe one that has moved to another namespace meanwhile,
 * with the name, index and MAC address that it has there (seen on 7.3). Only the notification of
 * the move, which precedes such a reply, shows this. false: the cache may be outdated. */
bool links_confirm(struct kernel_nl *k);

struct nl_msg *message_new(uint16_t type, uint16_t flags);
struct nl_msg *message_link(uint16_t type, uint16_t flags, uint32_t index);
/* 0 when there is no such interface. */
uint32_t link_index(const char *name);
/* The same for a link that was just created: one system call, but slow for an unused name. */
uint32_t link_index_made(const struct kernel_nl *k, const char *name);

/* --- kinds ------------------------------------------------------------------------------------ */

/* Operations of a kind of link, in addition to its row in linkkinds[] and its attributes. */
struct linkkind_ops {
    /* Validates a desired link before any request; may be NULL. Errors: ERR_KERNEL. */
    int (*verify)(const struct netif *l, struct kop_result *ret);
    /* Append attributes that are not in the table: at the top level; inside IFLA_INFO_DATA. */
    int (*fill_top)(struct nl_msg *m, const struct netif *l);
    int (*fill_info)(struct nl_msg *m, const struct netif *l);
    /* Creates the link without netlink (tap); NULL: by RTM_NEWLINK. Returns the descriptor that
     * keeps the link alive, or -errno. */
    int (*create)(const struct netif *l);
    int (*keep)(int fd); /* the link outlives the descriptor. Returns 0 or a positive errno. */
    /* Sets what netlink cannot (tap) on `have`. Returns 0 or a positive errno. */
    int (*set)(const struct netif *l, const struct netif *have);
};

extern const struct linkkind_ops link_bridge, link_vlan, link_vxlan, link_tap, link_veth,
    link_geneve, link_gretap;
/* The underlay that a Geneve device of ours records in its IFLA_GROUP; 0: none. */
uint32_t geneve_parent_index(const struct nlattr *group);
/* NULL for LINK_OTHER. */
const struct linkkind_ops *linkkind_of(enum linkkind kind);

/* kernel_nl_ports.c. `port` has the attributes IFLA_BRPORT_… up to number 63. */
void port_options_decode(struct link_row *row, struct nlattr *const *port);
/* Completes a row that was just read. `was` may be NULL. */
void port_options_keep(
    const struct kernel_cache *c, const struct link_row *was, struct link_row *row);
/* Before these links are deleted. */
void ports_save(struct kernel_nl *k, const struct kop *ops, size_t n);
/* After the request that gives the link its master. */
int port_rejoin(struct kernel_nl *k, const struct netif *l, uint32_t index, size_t op,
    struct kop_result *results, struct err *e);
/* The kernel refused a request that restores settings of a port. */
void port_refused(struct kernel_nl *k, const struct request *r, const struct nlmsghdr *ack);
/* After any operations. */
void ports_restore(struct kernel_nl *k);
void ports_done(struct kernel_nl *k);

/* link_wireguard.c */
bool wireguard_has_ipv6(const char *link);
void wireguard_enable_ipv6(const char *link);

/* kernel_nl_announce.c: after operations that changed the MAC address of a bond or bridge. */
void macs_announce(
    struct kernel_nl *k, const struct kop *ops, size_t n, const struct kop_result *results);

/* link_bond_options.c: a bond's IFLA_INFO_DATA, parsed into `data` (numbers up to `max`) and from a
 * desired bond. */
void bond_decode(struct link_row *row, struct nlattr *const *data, unsigned max);
void bond_fill_info(struct nl_msg *m, const struct netif *l, bool create);

/* link_bond.c. Call before a link changes its master. A link that joins a bond is set down. One
 * that joins or leaves a bond gets its up state back, unless `l` sets another. If the link goes
 * down meanwhile, ret_had (zeroed and owned by the caller) gets the previous state for
 * fallen_rows_add. */
int bond_member_moves(struct kernel_nl *k, struct netif *l, uint32_t index, size_t op,
    struct netstate *ret_had, struct kop_result *results, struct err *e);
/* kernel_nl_fallen.c. After the requests that take a link up again: the rows of other programs that
 * it and the VLANs on it lost. fallen_rows_add queues at most fallen_rows_count requests;
 * fallen_rows_finish adds the rows that have to wait for the kernel, and sends the queue only if
 * there are any. */
size_t fallen_rows_count(const struct netstate *had, const char *link);
int fallen_rows_add(struct kernel_nl *k, const struct netstate *had, const char *link, size_t op,
    struct kop_result *results, struct err *e);
int fallen_rows_finish(struct kernel_nl *k, const struct netstate *had, const char *link, size_t op,
    struct kop_result *results, struct err *e);
/* Reads `had` for these: the kernel's state, and the rows that queued operations add. */
int fallen_state_read(struct kernel_nl *k, struct netstate *ret, struct err *e);
/* Sends the queue, and waits until the restored addresses are usable. */
int fallen_addresses_settle(struct kernel_nl *k, struct err *e);
/* After the request that deletes a bond: sets its members up and restores their rows. The second
 * function counts the requests for that. */
int bond_members_stay_up(struct kernel_nl *k, const struct netstate *had, const char *bond,
    size_t op, struct kop_result *results, struct err *e);
size_t bond_members_requests(const struct netstate *had, const char *bond);

/* --- messages --------------------------------------------------------------------------------- */

/* Appends the table's attributes of `place` that the link sets. Returns their number, or -1. */
int fill_attributes(struct nl_msg *m, const struct netif *l, enum netattr_place place);
bool has_attributes(const struct netif *l, enum netattr_place place);
void fill_af6(struct nl_msg *m, const struct netif *l);
/* Appends IFLA_LINKINFO; with `create`, also the attributes that cannot be changed later. */
void fill_info(struct nl_msg *m, const struct netif *l, bool create);
void fill_up(struct nl_msg *m, const struct netif *l);
void fill_alias(struct nl_msg *m, const char *alias);
int put_ip(struct nl_msg *m, int type4, int type6, const struct ip *ip);

/* --- removal ---------------------------------------------------------------------------------- */

struct link_going {
    uint32_t index; /* 0: it is gone already */
    uint32_t group; /* its previous group */
    bool ours;      /* has the ownership tag that its operation expects */
    bool grouped;
};
/* Links that are to be deleted as one group. */
struct links_going {
    const struct kop *ops;
    struct link_going *v; /* one for each operation */
    size_t n;
    uint32_t group;
    bool taken; /* some link is in that group */
};
/* Handles one message of a link dump (untrusted, already framed). */
void removal_look(void *ctx, struct nlmsghdr *h);
uint32_t removal_group_new(void);
bool removal_group_is_ours(uint32_t group);

/* --- kernel_nl_group.c --- */

/* TUNNEL_GROUP, or 0. */
uint32_t link_group_wanted(const struct netif *l);
uint32_t link_group_decode(struct nlmsghdr *h);
struct nl_msg *link_group_message(uint32_t index, uint32_t group);
/* Such a link would skip its guard and firewall. A tunnel counts only in a bridge, because kar's
 * have the group before they are marked. */
bool link_is_misgrouped(struct nlmsghdr *h, const struct netif *l);
/* For those, for links that an older version created, and for those that a crash left in a removal
 * group. */
void link_groups_correct(struct kernel_nl *k);

/* --- operations ------------------------------------------------------------------------------- */

bool link_same_mark(const struct netif *a, const struct netif *b);
struct nl_msg *link_dump_message(bool with_stats);
/* Brings the cached links up to date. */
int links_refresh(struct kernel_nl *k, struct err *e);
/* Reads the whole state for internal use, without resetting change tracking. */
int state_read(struct kernel_nl *k, bool with_stats, struct netstate *ret, struct err *e);
/* Overwrites ret with the cached state of these links (NULL: all). */
void state_of_cache(const struct kernel_nl *k, const struct link_set *of, struct netstate *ret);
int kernel_nl_look(struct kernel *base, const char *const *names, size_t n, struct netstate *ret,
    bool *ret_more, struct err *e);

/* Each adds the requests of operation number i of a run. */
int link_set(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e);
int link_mark(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e);
int link_rename(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e);
struct nl_msg *fdb_dump_message(uint32_t index); /* 0: of all links */
/* A whole run of creations. */
int links_create(struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results,
    struct err *e);
/* A whole run of deletions. */
int links_delete(struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results,
    struct err *e);

int kernel_nl_apply(struct kernel *base, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e);
void kernel_nl_probe(struct kernel_nl *k);
int kernel_nl_counters(struct kernel *base, uint32_t of, struct link_counters *ret, struct err *e);
int kernel_nl_dependents(
    struct kernel *base, const struct netif *l, struct link_dependents *ret, struct err *e);
int kernel_nl_routes(struct kernel *base, route_visitor *visit, void *ctx, struct err *e);
int kernel_nl_hardware(
    struct kernel *base, const struct netif *l, struct nic_hardware *ret, struct err *e);
/* Fills a result from an errno (positive) and the kernel's own text (may be empty). */
void kop_result_set(struct kop_result *r, int errno_, const char *text);
void kop_result_no_device(struct kop_result *r, const char *name);

#endif
