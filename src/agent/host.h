/* host.h: the agent's interface to its host, apart from the kernel's network state.
 *
 * host_linux.c reads /proc and similar sources. The simulation answers from a table, so that
 * hundreds of agents can run in one process. */
#ifndef KAR_AGENT_HOST_H
#define KAR_AGENT_HOST_H

#include <stdbool.h>
#include <stddef.h>

#include "base/addr.h"
#include "base/err.h"
#include "base/time.h"

enum check_result { CHECK_OK, CHECK_WARN, CHECK_FAIL };

enum { CHECK_NAME_MAX = 63 };

struct check {                     /* one row of `karctl doctor` */
    char name[CHECK_NAME_MAX + 1]; /* "clock", "kernel: VXLAN" */
    enum check_result result;
    struct err said; /* what, why, fix; no code */
};
struct checks {
    struct check *v;
    size_t n, cap;
};
/* what("…"), why("…"), fix("…") of err.h; NULL leaves a sentence empty. */
void checks_add(struct checks *l, const char *name, enum check_result result, const char *what_,
    const char *why_, const struct fix *fix_);
/* Keeps all members of `e` except its code. */
void checks_add_err(
    struct checks *l, const char *name, enum check_result result, const struct err *e);
void checks_done(struct checks *l);

enum { HOST_NAME_BYTES = 256 };

enum { DUPLICATES_MAX = 64 }; /* told at once: the others after these are mended */

struct duplicate { /* an address of ours that duplicate address detection found elsewhere */
    char link[IFNAME_BYTES];
    struct ip ip;
};

enum { SSH_SESSIONS_MAX = 64 };

struct ssh_session {
    struct ip local, remote;
};

struct interrupt_load { /* of the CPU that spends the most time in hard and soft interrupts */
    unsigned cpu, percent;
};

struct host_listener { /* a listening TCP socket, or an unconnected UDP socket */
    struct ip ip;      /* all zero: any address of its family */
    uint16_t port;
    bool is_udp;
    uint32_t link; /* the index of the interface to which it is bound; 0: none */
};
typedef void (*host_listener_fn)(void *ctx, const struct host_listener *l);

struct bgp_connections { /* established TCP connections from or to port 179 */
    size_t n;
    uint64_t digest; /* changes with each of them; 0: there is none */
};

enum vhost_net { VHOST_NET_MISSING, VHOST_NET_DENIED, VHOST_NET_USABLE };

struct host_guest {
    const char *name; /* valid until the next lookup; NULL: unknown */
    bool is_process;  /* no hypervisor or container manager has named it: "PROGRAM PID" */
};

struct host_files;
struct netif;

struct host {
    void *ctx;
    /* The host's own name, "" when it has none. */
    void (*hostname)(void *ctx, char ret_name[HOST_NAME_BYTES]);
    /* The interface that holds the default route of best metric. false: there is none. */
    bool (*default_route)(void *ctx, char ret_ifname[IFNAME_BYTES]);
    /* The established TCP connections to port 22 of this host; returns how many. May be NULL. */
    size_t (*ssh_sessions)(void *ctx, struct ssh_session ret[SSH_SESSIONS_MAX]);
    /* Calls `fn` for each listener, and twice for one of both IP families. May be NULL. */
    void (*listeners)(void *ctx, host_listener_fn fn, void *fn_ctx);
    /* false: they cannot be listed. May be NULL. */
    bool (*bgp_connections)(void *ctx, struct bgp_connections *ret);
    /* Whether the kernel may choose one of these ports for a socket. May be NULL. */
    bool (*has_ephemeral_port)(void *ctx, uint16_t first, uint16_t last);
    /* The VM or container behind a port: valid until the next call. NULL: unknown. This, mtu_of and
     * doctor may yield. */
    const char *(*vm_of)(void *ctx, const char *ifname);
    /* The same without asking the kernel, for many guests. `link` is the guest's own interface, or
     * NULL for a port that is a socket. `is_recent` false: the name may be a minute old. May be
     * NULL. */
    struct host_guest (*guest_at)(
        void *ctx, const char *port, const struct netif *link, bool is_recent);
    /* The MTU that the guest behind an interface has or was told; 0: unknown. May be NULL. */
    uint32_t (*mtu_of)(void *ctx, const char *ifname);
    /* Whether the network namespace of this id still exists. May be NULL. */
    bool (*netns_exists)(void *ctx, uint32_t id);
    /* The uid of a user of this host. Errors: ERR_NOT_FOUND. */
    int (*uid_of)(void *ctx, const char *user, uint32_t *ret_uid);
    /* Whether a process of this user can open /dev/vhost-net. May be NULL. */
    enum vhost_net (*vhost_net)(void *ctx, uint32_t uid);
    /* The files by which other programs tell what interfaces are theirs (maker.h); ret is the
     * caller's. NULL: there are no other programs. */
    void (*files)(void *ctx, struct host_files *ret);
    /* The same of its DHCP clients for one interface (dhcp_identity.h). May be NULL. */
    void (*dhcp_files)(void *ctx, const char *link, uint32_t index, struct host_files *ret);
    /* Whether the network manager is known to be applying its configuration. May be NULL. */
    bool (*manager_is_running)(void *ctx);
    /* The wall time at which FRR's files last changed; 0: it has not run. May be NULL. */
    time_ms (*frr_changed)(void *ctx);
    /* Over the last interval of some seconds; false: not known yet. May be NULL. */
    bool (*interrupt_load)(void *ctx, struct interrupt_load *ret);
    /* The entries of the conntrack table, and its size; false: it has none. May be NULL. */
    bool (*conntrack)(void *ctx, uint64_t *ret_entries, uint64_t *ret_max);
    /* Adds what can be seen of the host: limits, clock, disk. */
    void (*doctor)(void *ctx, struct checks *ret);
};

#endif
