/* kernel_nl.h: private to the rtnetlink driver.
 *
 *   kernel_nl.c         open, dump, events, close: the happy path
 *   kernel_nl_list.c    lists of a class of rows: all of them, or those of a few links
 *   kernel_nl_look.c    reads a few links without a full dump
 *   kernel_nl_socket.c  requests in flight and their answers; dumps
 *   kernel_nl_again.c   retries dumps that the kernel truncated silently
 *   kernel_nl_decode.c  messages → rows
 *   kernel_nl_cache.c   rows → cache, and change detection
 *   kernel_nl_state.c   cache → netstate; these three without a socket: fuzzed directly
 *   kernel_nl_apply.c   operations → requests, in runs: kernel_nl_link.c, and
 *   kernel_nl_remove.c  deletes links in batches
 *   kernel_nl_fill.c    attributes of a message, by the table
 *   kernel_nl_message.c messages about other programs' rows, kept and sent again
 *   kernel_nl_probe.c   probes kernel features
 *   kernel_nl_nic.c     driver information of an interface
 *   kernel_nl_ports.c   what ports keep when their bridge is recreated
 *   rows/row_<type>_nl.c  one row type, behind struct row_nl (kernel_nl_row.h)
 *   link_<kind>.c       what one kind of link adds, behind struct linkkind_ops */
#ifndef KAR_NETCFG_KERNEL_NL_H
#define KAR_NETCFG_KERNEL_NL_H

#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#include "base/buf.h"
#include "netcfg/host/nic.h"
#include "netcfg/netlink/kernel_nl_readings.h"
#include "netcfg/state/linkkind.h"
#include "netcfg/state/netattr.h"

/* --- cache ------------------------------------------------------------------------------------ */

/* A class is what is listed and cached together: the rows of a type (enum row_kind), or the links.
 */
enum { CLASS_LINK = ROW_KINDS, CLASSES };

enum { PORT_OPTIONS = 24 };
struct port_options { /* in the link's bridge; while it has no master, in its last one */
    bool known;
    uint32_t bridge;
    char bridge_name[IFNAME_BYTES];
    object_id bridge_owner;
    uint32_t v[PORT_OPTIONS];
};

/* Rows carry indices; names are filled in when a netstate is made, so a rename costs nothing. */
struct link_row {
    struct netlink link;
    uint32_t master_index, primary_index;
    struct port_options port;
    bool fast_ageing; /* the message had the short ageing time of an STP topology change */
    uint32_t moved;   /* number of the reading, from 1 on, before which it changed last */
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

enum { LINKS_AGAIN_MAX = 256 }; /* of more, the whole class is listed */

struct kernel_cache {
    bool went_down; /* a link did since the last dump: it may be in the middle of its deletion */
    struct link_rows links;
    struct row_list rows[ROW_KINDS]; /* unsorted, of row_nl.bytes each */
    bool dirty[CLASSES];             /* needs a dump before it can be read */
    /* Of a class that is not: links whose rows must be read again. Of ROW_ROUTE: those that went
     * down or up or lost an address, which says something of the routes over them only. */
    struct link_set again[CLASSES];
    struct { /* since the last reading, a dump or a look */
        uint32_t readings;
        size_t links; /* how many changed, by themselves or in what hangs on them */
        struct {
            char (*v)[IFNAME_BYTES];
            size_t n, cap;
        } gone;
        bool any; /* it is not known which */
    } moved;
};

void kernel_cache_done(struct kernel_cache *c);
/* One message of a dump of this class: hostile bytes, already framed. Ignores what is not of
 * interest. */
void kernel_cache_dumped(struct kernel_cache *c, unsigned class, struct nlmsghdr *h);
/* Before a class's dump: forgets its rows. */
void kernel_cache_dump_begin(struct kernel_cache *c, unsigned class);
/* One notification. What it says wholly is taken in at once, what it only hints at makes its class
 * dirty. Returns whether the cache differs from before (or will). */
bool kernel_cache_event(struct kernel_cache *c, struct nlmsghdr *h);
/* All links were listed anew. Returns whether they differ from before. */
bool kernel_cache_relisted(struct kernel_cache *c, const struct link_rows *before);
/* The link that a message of any class but ROW_ROUTE is about; 0: none. */
uint32_t message_link_index(struct nlmsghdr *h);
/* Takes in what one link was read as. Returns whether it differs from before. */
bool kernel_cache_put(struct kernel_cache *c, const struct link_row *row);
/* kar has set the ageing time of a bridge; the kernel's answer alone may not show that. */
void kernel_cache_set_ageing(struct kernel_cache *c, const struct netlink *set);
/* Something was done to this link of which the kernel tells late or never. */
void kernel_cache_again(struct kernel_cache *c, unsigned class, uint32_t index);
/* Something that hangs on the link was found to differ. */
void kernel_cache_moved(struct kernel_cache *c, uint32_t index);
/* The caller is told the state, or of some links: what moved counts from here on. */
void kernel_cache_told(struct kernel_cache *c);
/* Whether another link than these moved since then; names: theirs, and of those that are gone. */
bool kernel_cache_others_moved(
    const struct kernel_cache *c, const struct link_set *of, const char *const *names, size_t n);
/* Into an empty one: sorted, with names, of these links (NULL: all); what hangs on a link that is
 * not known is left out. */
void kernel_cache_to_netstate(
    const struct kernel_cache *c, const struct link_set *of, struct netstate *ret);
void kernel_cache_rows(const struct kernel_cache *c, enum row_kind k, struct netstate *ret);
/* false: there is no such link. */
bool kernel_cache_name(const struct kernel_cache *c, uint32_t index, char ret[IFNAME_BYTES]);
const struct link_row *kernel_cache_link(const struct kernel_cache *c, uint32_t index);
/* The same as a netstate would have it, names filled in. False: there is no such link. */
bool kernel_cache_named(const struct kernel_cache *c, uint32_t index, struct netlink *ret);

/* --- messages to rows ------------------------------------------------------------------------- */

/* Hostile bytes, already framed. False: not one of interest, or not sound. */
bool link_decode(struct nlmsghdr *h, struct link_row *ret); /* RTM_NEWLINK, AF_UNSPEC */
bool stats_decode(const struct nlattr *a, struct netlink_stats *ret);
/* false: the attribute is absent, or has another length. */
bool take_uint(const struct nlattr *a, size_t bytes, uint64_t *ret);
bool take_ip(const struct nlattr *a, struct ip *ret);
/* Of VTEPs only: the static ones, or those that the kernel learned from frames. */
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
    uint32_t seq;
    size_t op;                        /* index of the operation it belongs to */
    int tolerated[REQUEST_TOLERATED]; /* errnos that count as success */
    bool optional;                    /* any errno does */
    bool *ret_done;                   /* set when the kernel has done it; may be NULL */
};

struct kernel_nl {
    struct kernel base;
    struct nl_sock *ask;    /* requests and dumps */
    struct nl_sock *listen; /* notifications */
    int ioctl_fd;
    uint32_t seq;
    struct buf out; /* requests not sent yet */
    struct {
        struct request *v;
        size_t n, cap;
    } pending;
    uint8_t *in; /* receive buffer */
    struct kernel_cache cache;
    unsigned unreported; /* what a dump drained or found before events() was asked */
    bool applied;        /* nothing was read since the last operations */
    struct kernel_features features;
    struct mac_counts mac_counts;
    uint64_t proxies_hash;    /* of the proxy neighbours, which the kernel does not announce */
    struct buf sysctls;       /* saved for links that are being recreated (row_sysctl_nl.c) */
    struct map port_requests; /* link index → what is to be restored (kernel_nl_ports.c) */
    uint32_t removal_group;   /* the next to be tried */
    struct {                  /* the bridge that was last asked for in this run of operations */
        char name[IFNAME_BYTES];
        uint32_t index;
    } master;
};

enum {
    NL_BATCH_BYTES_MAX = 32 * 1024,
    NL_BATCH_REQUESTS_MAX = 128, /* their answers fit the receive buffer many times */
    NL_REQUEST_BYTES = 1024,     /* no request of ours is longer */
    RUN_OPS_MAX = 128,
    NL_RECEIVE_BYTES = 64 * 1024,
    NL_SOCKET_BYTES = 4 << 20, /* events of some thousand links at once */
    NL_TIMEOUT_S = 10,         /* a kernel that does not answer is an error, not a hang */
};

int kernel_nl_sockets_open(struct kernel_nl *k, struct err *e);
void kernel_nl_sockets_close(struct kernel_nl *k);
/* Appends a request (freed here) for operation `op`; tolerated: errnos, 0 for none; NULL: none.
 * Sends and collects by itself when a batch is full. */
int request_add(struct kernel_nl *k, struct nl_msg *m, size_t op,
    const int tolerated[REQUEST_TOLERATED], struct kop_result *results, struct err *e);
/* Sees to it that the next n requests go out in one datagram. */
int request_room(struct kernel_nl *k, size_t n, struct kop_result *results, struct err *e);
/* Of the request added last: *ret_done (false so far) becomes true when the kernel has done it. */
void request_note(struct kernel_nl *k, bool *ret_done);
/* Sends what is left and waits for every answer; a failed request sets results[op] once. */
int request_flush(struct kernel_nl *k, struct kop_result *results, struct err *e);
/* A dump request (freed here); every message of the answer goes to fn.
 * Errors: ERR_KERNEL; -ERR_BUSY when the dump was interrupted by a change: ask again. */
int dump_ask(struct kernel_nl *k, struct nl_msg *m, void (*fn)(void *ctx, struct nlmsghdr *h),
    void *ctx, struct err *e);
/* The kernel's own words in an extended acknowledgement, "" when it has none. Hostile bytes. */
const char *netlink_ack_text(const struct nlmsghdr *h);
/* Drains the notifications. Returns a set of 1 << enum kernel_event_type. */
unsigned notifications_drain(struct kernel_nl *k);

/* Lists a class other than the links into the cache by `list`, which clears the class first, until
 * nothing is missing that is only passed over. `of`: only what hangs on these links, the rest
 * stays; NULL: all. Returns 1 when what two lists were made one of is to be read afresh next time.
 */
typedef int (*class_list_fn)(
    struct kernel_nl *k, unsigned class, const struct link_set *of, struct err *e);
int class_list_whole(struct kernel_nl *k, unsigned class, const struct link_set *of,
    class_list_fn list, struct err *e);
/* Lists all links until that was not interrupted. Returns 1 when they differ from before. Errors:
 * ERR_KERNEL, ERR_BUSY. */
int links_list(struct kernel_nl *k, bool with_stats, struct err *e);
/* The same, of the addresses, forwarding entries or VLANs of some links, which need not be read
 * again then. */
int class_refresh_of(struct kernel_nl *k, unsigned class, const struct link_set *of, struct err *e);
/* Brings a class other than the links up to date, with no more than that takes. */
int class_current(struct kernel_nl *k, unsigned class, struct err *e);

/* Reads links by their names, or by their indices where names is NULL, many at once, into the
 * cache. ret_found (may be NULL) has those that are there. Returns 1 when one differs from before
 * that was not to be read again: that is news. Errors: ERR_KERNEL; ERR_BUSY when answers were
 * lost, so that all must be listed. */
int links_read(struct kernel_nl *k, const char *const *names, const uint32_t *indices, size_t n,
    struct link_set *ret_found, struct err *e);

struct nl_msg *message_new(uint16_t type, uint16_t flags);
struct nl_msg *message_link(uint16_t type, uint16_t flags, uint32_t index);
/* 0 when there is no such interface. */
uint32_t link_index(const char *name);
/* The same of a link that was made just now: one call, which of a free name would take long. */
uint32_t link_index_made(const struct kernel_nl *k, const char *name);

/* --- kinds ------------------------------------------------------------------------------------ */

/* What a kind of link needs beside its row in linkkinds[] and its attributes. */
struct linkkind_ops {
    /* What a wanted link must have before the kernel is asked; NULL: nothing. Errors: ERR_KERNEL.
     */
    int (*verify)(const struct netlink *l, struct kop_result *ret);
    /* Appends what the attribute table does not say: top level, inside IFLA_INFO_DATA. */
    int (*fill_top)(struct nl_msg *m, const struct netlink *l);
    int (*fill_info)(struct nl_msg *m, const struct netlink *l);
    /* Creates without netlink (tap); NULL: by RTM_NEWLINK. Returns the descriptor that the link
     * lives with, or -errno. */
    int (*create)(const struct netlink *l);
    int (*keep)(int fd); /* the link outlives the descriptor. Returns 0 or a positive errno. */
    /* Sets what netlink cannot (tap) on `have`. Returns 0 or a positive errno. */
    int (*set)(const struct netlink *l, const struct netlink *have);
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
int port_rejoin(struct kernel_nl *k, const struct netlink *l, uint32_t index, size_t op,
    struct kop_result *results, struct err *e);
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
void bond_fill_info(struct nl_msg *m, const struct netlink *l, bool create);

/* link_bond.c. Before a link gets another master: what joins a bond is taken down, and what joins
 * or leaves one will be up as it was, unless `l` says otherwise. ret_had: what there was before, if
 * the link goes down on the way, for fallen_rows_add; the caller's, zero before. */
int bond_member_moves(struct kernel_nl *k, struct netlink *l, uint32_t index, size_t op,
    struct netstate *ret_had, struct kop_result *results, struct err *e);
/* kernel_nl_fallen.c. After the requests that take a link up again: the rows of other programs that
 * it and the VLANs on it lost. fallen_rows_add queues at most fallen_rows_count requests;
 * fallen_rows_finish sends them, and adds the rows that have to wait for the kernel. */
size_t fallen_rows_count(const struct netstate *had, const char *link);
int fallen_rows_add(struct kernel_nl *k, const struct netstate *had, const char *link, size_t op,
    struct kop_result *results, struct err *e);
int fallen_rows_finish(struct kernel_nl *k, const struct netstate *had, const char *link, size_t op,
    struct kop_result *results, struct err *e);
/* After the request that deletes a bond: its members are up again, with what they had; and how many
 * requests that takes. */
int bond_members_stay_up(struct kernel_nl *k, const struct netstate *had, const char *bond,
    size_t op, struct kop_result *results, struct err *e);
size_t bond_members_requests(const struct netstate *had, const char *bond);

/* --- messages --------------------------------------------------------------------------------- */

/* By the table: attributes of `place` that the link sets. Returns how many were put, or -1. */
int fill_attributes(struct nl_msg *m, const struct netlink *l, enum netattr_place place);
bool has_attributes(const struct netlink *l, enum netattr_place place);
void fill_af6(struct nl_msg *m, const struct netlink *l);
/* IFLA_LINKINFO of the kind; for a creation with what only it can say. */
void fill_info(struct nl_msg *m, const struct netlink *l, bool create);
void fill_up(struct nl_msg *m, const struct netlink *l);
void fill_alias(struct nl_msg *m, const char *alias);
int put_ip(struct nl_msg *m, int type4, int type6, const struct ip *ip);

/* --- removal ---------------------------------------------------------------------------------- */

struct link_going {
    uint32_t index; /* 0: it is gone already */
    uint32_t group; /* that it was in */
    bool ours;      /* has the mark that its operation names */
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
/* One message of a list of all links: hostile bytes, already framed. */
void removal_look(void *ctx, struct nlmsghdr *h);
uint32_t removal_group_new(void);
bool removal_group_is_ours(uint32_t group);
/* Links that a crash left in such a group go back to the default one. */
void removal_forget(struct kernel_nl *k);

/* --- operations ------------------------------------------------------------------------------- */

bool link_same_mark(const struct netlink *a, const struct netlink *b);
struct nl_msg *link_dump_message(bool with_stats);
/* Brings the cached links up to date. */
int links_refresh(struct kernel_nl *k, struct err *e);
/* The whole state, for the adapter itself: its caller was told nothing. */
int state_read(struct kernel_nl *k, bool with_stats, struct netstate *ret, struct err *e);
/* The cache as it is, of these links (NULL: all); ret is overwritten. */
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
int kernel_nl_counters(struct kernel *base, struct link_counters *ret, struct err *e);
int kernel_nl_dependents(
    struct kernel *base, const struct netlink *l, struct link_dependents *ret, struct err *e);
int kernel_nl_unread_routes(struct kernel *base, struct netroute *places, size_t n, struct err *e);
int kernel_nl_hardware(
    struct kernel *base, const struct netlink *l, struct nic_hardware *ret, struct err *e);
/* Fills a result from an errno (positive) and the kernel's own text (may be empty). */
void kop_result_set(struct kop_result *r, int errno_, const char *text);
void kop_result_no_device(struct kop_result *r, const char *name);

#endif
