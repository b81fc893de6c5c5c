/* nft.h: how the nftables driver reaches the kernel: nft(8) for rules, netlink for all else.
 * Private to nftables/. All calls block. */
#ifndef KAR_NETCFG_NFTABLES_NFT_H
#define KAR_NETCFG_NFTABLES_NFT_H

#include "netcfg/kernel/filter_owner.h"
#include "netcfg/kernel/kernel.h"
#include "netcfg/nftables/bridged.h"
#include "netcfg/nftables/host_links.h"
#include "netcfg/nftables/ruleset.h"

/* --- nft_linux.c --- */

bool nft_is_installed(void);
/* Before 1.1.0, nft reads freed memory when it lists an owned table as JSON. */
bool nft_has_json_bug(void);
/* Runs a script as one transaction; with check_only the kernel validates and discards it. */
void nft_run(const struct buf *script, bool check_only, struct kop_result *ret);
/* The same with the program `loader`, over this netlink socket. */
void nft_load(const char *loader, int netlink, const struct buf *script, bool check_only,
    struct kop_result *ret);

/* --- owner_linux.c --- */

struct nft_owner;
struct nft_socket;

/* `options` NULL: the tables are never owned. */
struct nft_owner *nft_owner_new(const struct filter_owner_options *options);
void nft_owner_free(struct nft_owner *o);
/* Keeps the connection to the holder. true: s has changed to the holder's socket, which it does
 * only while its previous socket owns no table. */
bool nft_owner_borrow(struct nft_owner *o, struct nft_socket *s, bool wait);
/* Why the tables must be unowned now. */
struct unowned_reason nft_owner_decide(struct nft_owner *o, struct nft_socket *s);
/* A program on this host that owned tables can break (nft_has_json_bug); NULL: none. */
const char *nft_owner_endangers(struct nft_owner *o);
/* nft_run for a script that creates or deletes owned tables. */
void nft_owner_run(const struct nft_owner *o, struct nft_socket *s, const struct buf *script,
    bool check_only, struct kop_result *ret);

/* --- socket_nl.c --- */

/* Errors: ERR_KERNEL, where the kernel has no netfilter sockets. */
int nft_socket_open(struct nft_socket **ret, struct err *e);
void nft_socket_close(struct nft_socket *s);
/* Sends all further requests over a copy of fd, which another process may have used before. */
bool nft_socket_use(struct nft_socket *s, int fd);
bool nft_socket_uses(const struct nft_socket *s, int fd);
/* For a child that sends requests. Discard its unread replies afterwards. */
int nft_socket_request_fd(const struct nft_socket *s);
void nft_socket_discard_replies(struct nft_socket *s);
/* Describes the errno of the last call, with the kernel's text if there is one. s may be NULL. */
const char *nft_socket_strerror(const struct nft_socket *s, int error);
/* Readable when notifications wait. */
int nft_socket_fd(const struct nft_socket *s);
/* Drains them without blocking. Whether kar's tables may have been changed by anything but this
 * socket. */
bool nft_socket_changed(struct nft_socket *s);
/* The ruleset and its entries, sorted. ret is the caller's. Errors: ERR_KERNEL; ERR_BUSY when
 * another transaction interrupted the listing. */
int nft_socket_list(struct nft_socket *s, struct netstate *ret, struct err *e);
/* The tables that the last listing found. */
struct kernel_tables nft_socket_tables(const struct nft_socket *s);
struct nft_change { /* all but `added` may be NULL */
    const struct netstate *added, *deleted;
    const struct map *unused_links; /* names that leave GUEST_LINKS */
    const struct nft_set *flushed;
};

/* Deletes and then adds entries and elements, in one transaction. Returns 0 or an errno. */
int nft_socket_change(struct nft_socket *s, const struct nft_change *c);
/* Adds elements with their counts, in one transaction, to the sets whose names are those of their
 * own sets followed by `suffix`. Returns 0 or an errno. */
int nft_socket_fill(
    struct nft_socket *s, const struct element_count *v, size_t n, const char *suffix);
/* Does nothing if they are those of the last listing or call. Returns 0 or an errno. */
int nft_socket_set_host_links(struct nft_socket *s, const struct host_links *l);
/* Deletes the tables that exist. Returns 0 or an errno. */
int nft_socket_delete_tables(struct nft_socket *s);
/* Grows with each notification that nft_socket_changed has drained. */
uint64_t nft_socket_generation(const struct nft_socket *s);

/* These return 0 or an errno; EAGAIN: another transaction interrupted the listing. */
typedef void (*nft_take_fn)(void *ctx, struct nlmsghdr *h);
int nft_socket_list_chains(struct nft_socket *s, nft_take_fn take, void *ctx);
int nft_socket_list_set(
    struct nft_socket *s, const char *inet_table, const char *set, nft_take_fn take, void *ctx);
int nft_socket_list_counts(
    struct nft_socket *s, const struct nft_set *set, struct element_counts *ret);
/* Appends the counter of one element of a set without intervals. */
int nft_socket_get_count(
    struct nft_socket *s, const struct netelement *row, struct element_counts *ret);
int nft_socket_delete_inet_table(struct nft_socket *s, const char *table);

/* --- firewall_linux.c --- */

struct firewall_counters { /* zero at first */
    struct forward_listing chains;
    uint64_t generation; /* of the rules when they were listed */
    bool listed;
    bool refused; /* the counters could not be installed under these rules */
};

/* The operation `firewall` of kernel.h. s is NULL where the kernel has no nftables. */
int firewall_measure(struct firewall_counters *c, struct nft_socket *s, bool count,
    struct bridge_firewall *ret, struct err *e);
void firewall_counters_remove(struct firewall_counters *c, struct nft_socket *s);

#endif
