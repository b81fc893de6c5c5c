/* server.h: the process kard-guest: the sockets around guest/core.
 *
 *     kard ──► control.c ──► table ◄── restore.c
 *     guests ──► listener.c ──► dhcp, ra, dns ──► relay.c ──► upstream servers
 *                    └──► connection.c (TCP) ──┘  └──► probe.c
 *
 * One thread. main.c waits for the sockets and hands each event to its watch. */
#ifndef KAR_GUEST_SERVER_SERVER_H
#define KAR_GUEST_SERVER_SERVER_H

#include <sys/queue.h>

#include "guest/core/dns.h"
#include "guest/core/limit.h"
#include "guest/sockets_linux.h"

struct server;

struct watch {
    int fd; /* -1: none */
    void (*ready)(struct server *s, struct watch *w);
    void *ctx;
};

struct listener {
    struct segment *segment;
    struct watch sockets[GUEST_SOCKET_COUNT];
    struct probe *probe; /* of its upstream servers; or NULL */
};

struct asker { /* where a DNS reply goes */
    struct listener *listener;
    struct connection *connection; /* NULL: by `fd` to `address` */
    int fd;
    struct sockaddr_storage address;
    socklen_t address_n;
};

struct server {
    struct table table;
    int epoll, spare;
    uid_t controller;
    struct watch control_listener, control;
    bool compatible;                 /* kard's protocol is ours */
    bool takes_events, is_committed; /* kard does; it has sent its whole table */
    struct map waiting;              /* waiting.c */
    LIST_HEAD(, relay) relays;
    LIST_HEAD(, probe) probes;
    LIST_HEAD(, connection) connections;
    struct quota relay_quota, connection_quota;
    time_ms now, timer_at;
};

/* watch.c. `events` are epoll's; watch_start returns false, and closes the socket, if it fails. */
bool watch_start(struct server *s, struct watch *w, uint32_t events);
void watch_change(struct server *s, struct watch *w, uint32_t events);
void watch_close(struct server *s, struct watch *w);
/* The functions *_expire run no later than this. They call it again for what is left. */
void server_wake_at(struct server *s, time_ms at);

/* stream.c: DNS messages over TCP, each behind its length (RFC 1035, 4.2.2). -1: the connection
 * has ended; 0: not yet; 1: `in` has the length and one whole message, or `out` is empty. */
enum { STREAM_HEAD = 2 };
void stream_add(struct buf *out, const struct buf *message);
int stream_read(int fd, struct buf *in, size_t max);
int stream_write(int fd, struct buf *out);

/* restore.c. Needs CAP_NET_RAW and CAP_NET_BIND_SERVICE. */
void server_restore(struct server *s, const char *socket_path);

/* control.c */
void control_on_connection(struct server *s, struct watch *w);
/* Sends the events of leases, as far as kard reads them. */
void control_report(struct server *s);

/* waiting.c: the DHCP requests that wait for kard to grant a lease. */
void waiting_add(
    struct server *s, const struct segment *x, const struct mac *mac, const uint8_t *p, size_t n);
/* After the table has changed. */
void waiting_answer(struct server *s);

/* listener.c */
void listener_serve_dhcp(struct server *s, const struct listener *l, const uint8_t *p, size_t n);
/* The set of sockets that it has; `l` may be NULL. */
unsigned listener_sockets(const struct listener *l);
/* Takes those of the set `which` that the segment lacks. */
void listener_add(struct server *s, struct segment *segment, unsigned which, struct fds *fds);
/* The table's close_sockets. */
void listener_close(void *server, struct segment *segment, const struct guest_segment *next);
/* Sends the advertisements that are due. */
void listeners_expire(struct server *s);

/* connection.c */
void connection_accept(struct server *s, struct listener *l, int listening);
void connection_reply(struct server *s, struct connection *c, const struct buf *reply);
/* Closes those of the listener, or with NULL those that are idle. */
void connections_expire(struct server *s, const struct listener *l);

/* relay.c. Answers a query, now or later. false: it is dropped. */
bool relay_or_answer(struct server *s, const struct asker *asker, const struct client *client,
    const uint8_t *p, size_t n);
/* Drops those of the connection, or with NULL all of the listener. */
void relays_cancel(struct server *s, const struct listener *l, const struct connection *c);
void relays_expire(struct server *s);

/* probe.c. No upstream server has answered a query of this listener. */
void probe_start(struct server *s, struct listener *l);
void probe_cancel(struct server *s, struct listener *l);
void probes_expire(struct server *s);

#endif
