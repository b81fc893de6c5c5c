/* kernel_nl_row.h: what a row type provides to the rtnetlink driver, in rows/row_NAME_nl.c.
 *
 * A hook that is NULL has the default that its comment states. Messages are hostile bytes. */
#ifndef KAR_NETCFG_KERNEL_NL_ROW_H
#define KAR_NETCFG_KERNEL_NL_ROW_H

#include <linux/filter.h>

#include "netcfg/netlink/kernel_nl.h"
#include "netcfg/rows/row.h"

enum { CACHED_ROW_BYTES_MAX = 1024, ROW_GROUPS_MAX = 4, ROW_MORE_MESSAGES_MAX = 2 };

/* For `wakes`. Loads are big-endian and netlink fields are not: see WAKE_U16. */
#define WAKE_LOAD(size, header, member) \
    BPF_STMT(BPF_LD | (size) | BPF_ABS, NLMSG_HDRLEN + offsetof(struct header, member))
#define WAKE_U16(value) __builtin_bswap16(value)
#define WAKE_UP BPF_STMT(BPF_RET | BPF_K, UINT32_MAX)

struct row_nl {
    size_t bytes; /* of a cached row: struct NAME_row, and anything that follows it */

    /* --- listing --- */
    /* Calls rows_ask for the rows of link `of`, or with 0 for all. */
    int (*list)(struct kernel_nl *k, uint32_t of, struct err *e);
    /* Fills a zeroed cached row. false: the message is not about a row of this type. */
    bool (*decode)(struct nlmsghdr *h, void *ret_cached);
    /* Instead of decode, where one message of a list has several rows: appends them. */
    void (*decode_many)(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret);
    /* Set for a type that is never listed link by link. Whether changes of the links in
     * kernel_cache.again may have changed rows without a notification. */
    bool (*in_doubt)(const struct kernel_cache *c);
    /* Orders cached rows that have the same key. NULL: they are one row. */
    int (*tiebreak)(const void *a_cached, const void *b_cached);
    /* Appends the row with the names of its links if it is on one of `of`. NULL: it has one link.
     */
    void (*name)(const struct kernel_cache *c, const void *cached, const struct link_set *of,
        struct netstate *ret);

    /* --- notifications --- */
    int groups[ROW_GROUPS_MAX]; /* RTNLGRP_… */
    bool groups_optional;       /* older kernels lack them */
    uint16_t added, deleted;    /* RTM_NEW…, RTM_DEL… */
    /* Further RTM_NEW… of the type, each followed by its RTM_DEL…. They need the hook `event`. */
    uint16_t more_added[ROW_MORE_MESSAGES_MAX];
    /* Before each dump: marks the class dirty if it may have changed unannounced. May be NULL. */
    int (*poll)(struct kernel_nl *k, struct err *e);
    /* Socket filter for these messages: reaches WAKE_UP for those of interest, and runs past its
     * end for the others. NULL: all are of interest. */
    const struct sock_filter *wakes;
    size_t wakes_n;
    /* Returns whether the cache changed, or will. NULL: kernel_cache_row_event. */
    bool (*event)(struct kernel_cache *c, struct nlmsghdr *h);
    /* Whether an announced row takes the place of a cached one. NULL: if the keys are equal. */
    bool (*replaces)(const void *announced, const void *cached);

    /* --- changes --- */
    /* Adds the requests of operation number i of a run. */
    int (*change)(struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results,
        struct err *e);
    /* Called when the kernel has answered a run of operations of one kop_type. May be NULL. */
    int (*after)(struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results,
        struct err *e);
    /* The kernel feature that adding this row needs, or KF_COUNT. May be NULL. */
    enum kernel_feature (*needs)(const void *row);
};

#define ROW_NL_DECLARE(NAME, name, ...) extern const struct row_nl row_##name##_nl;
ROW_TABLE(ROW_NL_DECLARE)
extern const struct row_nl *const row_nls[ROW_KINDS]; /* NULL for the types of other drivers */

static inline struct cached_row *cached_at(const struct row_list *l, enum row_kind k, size_t i)
{
    return (struct cached_row *)((char *)l->v + i * row_nls[k]->bytes);
}
/* By link index and key. */
int cached_cmp(enum row_kind k, const struct cached_row *a, const struct cached_row *b);

/* Sends a dump request (freed here) and caches the rows of the answer, of link `of` unless 0. */
int rows_ask(struct kernel_nl *k, unsigned class, uint32_t of, struct nl_msg *m, struct err *e);
/* Decodes a notification and updates the cached row. Returns whether the cache changed, or will. */
bool kernel_cache_row_event(struct kernel_cache *c, enum row_kind k, struct nlmsghdr *h);
/* The routes that the kernel deletes with an address, without a notification, are read again. */
void routes_address_deleted(struct kernel_cache *c, const struct addr_row *address);

/* The index of the operation's link. 0: it is gone, which fails an addition and completes a
 * deletion. */
uint32_t row_link_index(const struct kop *op, struct kop_result *ret);
extern const int row_is_gone[REQUEST_TOLERATED]; /* errnos of a deletion that has nothing to do */
/* Clears the result of each addition that failed with EEXIST although the kernel has the row as
 * `matches` wants it; the others get `conflict` as their text. Replacing the row instead could take
 * another program's away. */
int rows_forgive_present(struct kernel_nl *k, const struct kop *ops, size_t n,
    bool (*matches)(const void *have, const void *want), const char *conflict,
    struct kop_result *results, struct err *e);
/* Fails each deletion of a row of the host's that the kernel still has: it matched nothing. */
int rows_confirm_deleted(struct kernel_nl *k, const struct kop *ops, size_t n,
    struct kop_result *results, struct err *e);
/* The hook `in_doubt` of rows that no link takes along. */
bool rows_never_in_doubt(const struct kernel_cache *c);
/* The hook `decode_many` of rows that `list` appends to the cache itself. */
void rows_none_listed(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret);
/* Whether the type wants to hear of this RTM_… message. */
bool row_nl_hears(const struct row_nl *t, uint16_t type);
/* Clears IFA_F_NODAD again on the IPv6 addresses that these operations carried to a link. */
int addresses_settle(struct kernel_nl *k, const struct kop *ops, size_t n, struct err *e);
/* Whether the route's protocol is one that is listed; all others belong to routing daemons. */
bool route_protocol_is_read(uint8_t protocol);

/* --- kernel_nl_message.c: the kernel's own messages, kept and sent again -----------------------
 */

#define ATTRIBUTE_BIT(type) (1ULL << (type))
/* Keeps the family header of `header_bytes` and all attributes but those of the set `dropped`.
 * false: it does not fit, and ret->n is 0. */
bool message_save(
    struct nlmsghdr *h, size_t header_bytes, uint64_t dropped, struct netmessage *ret);
/* Appends an attribute to a kept message. false: it does not fit. */
bool message_keep(struct netmessage *m, uint16_t type, const void *data, size_t n);
/* for (size_t at = 0; (a = message_each(m, header_bytes, &at));) */
const struct nlattr *message_each(const struct netmessage *m, size_t header_bytes, size_t *cursor);
const struct nlattr *message_find(const struct netmessage *m, size_t header_bytes, int type);
/* Appends the kept attributes to a request, except those of the set `skipped`. */
void message_replay(
    struct nl_msg *to, const struct netmessage *m, size_t header_bytes, uint64_t skipped);
/* The rest of a lifetime that was read with the message; at least 1 s unless it was 0. */
uint32_t message_lifetime(const struct netmessage *m, uint32_t seconds);
/* Blocks the calling thread for a moment; for waiting on the kernel's own deferred work. */
enum { KERNEL_PAUSE_MS = 2 };
void kernel_pause(void);

#endif
