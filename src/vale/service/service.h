/* service.h: the control thread of kard-vale.
 *
 *     kard ──► requests.c ──► switches.c, ports.c ──► workers (switch/worker.h)
 *                  │                         ▲
 *               state.c                    guests
 *
 * main.c waits for their sockets and hands each event to its watch. */
#ifndef KAR_VALE_SERVICE_SERVICE_H
#define KAR_VALE_SERVICE_SERVICE_H

#include <sys/socket.h>

#include "base/map.h"
#include "base/time.h"
#include "vale/switch/port_type.h"
#include "vale/switch/worker.h"

enum { SERVICE_CLIENTS_MAX = 16 };

struct service;

struct watch {
    int fd; /* -1: none */
    void (*readable)(struct service *s, void *ctx);
    void *ctx;
};

struct service_switch {
    struct forwarder forwarder;
    struct worker *worker;
    struct service_port *ports[UINT8_MAX + 1]; /* by number */
};

struct service_port {
    struct vale_port_status status;
    struct service_switch *sw;
    const struct port_type *type;
    uint8_t number;
    struct watch listener, guest;
    struct port *port;     /* NULL without a guest */
    unsigned allowance;    /* of messages */
    time_ms barred_until;  /* a disabled port takes no guest before */
    time_ms barred_for_ms; /* the last time */
};

struct client {
    struct watch watch;
    bool wants_event;
};

struct service {
    const char *dir;
    uid_t controller;
    int epoll;
    int spare; /* a descriptor to give up when none is left */
    struct watch listener;
    struct client clients[SERVICE_CLIENTS_MAX];
    struct map switches, ports; /* by name */
    int counters_fd;
    struct vale_counters *counters;
    bool slot_taken[VALE_HOST_PORTS_MAX];
    bool changed; /* a port's state, since clients were told */
    bool unsaved;
};

/* watch.c */
void watch_start(struct service *s, struct watch *w);
void watch_stop(struct service *s, struct watch *w);
/* Sets w->fd and starts. Anybody may connect: who it is decides. Errors: ERR_IO. */
int watch_listen(struct service *s, struct watch *w, const char *path, int type, struct err *e);
/* A connection of root, of our own user or of `allowed`. Else -1, with ret_who set if one came. */
int watch_accept(struct service *s, const struct watch *w, uid_t allowed, struct ucred *ret_who);

/* switches.c */
int switches_set(struct service *s, const struct value *config, struct err *e);
void switches_delete(struct service *s, struct service_switch *sw);
/* The list of their configurations. */
struct value *switches_to_value(const struct service *s);
/* The functions of switch/worker.h, for all workers of a switch. */
void switches_start_port(struct service_switch *sw, struct port *p);
void switches_stop_port(struct service_switch *sw, struct port *p, bool forget_macs);
size_t switches_list_macs(
    struct service_switch *sw, uint32_t *cursor, struct fdb_row *ret, size_t most);
void switches_watch(struct service_switch *sw);

/* ports.c */
int ports_set(struct service *s, const struct value *config, struct fds *fds, struct err *e);
void ports_delete(struct service *s, struct service_port *p);
/* Every WORKER_WATCH_MS: disconnects what has failed, and opens what was barred long enough. */
void ports_tick(struct service *s);

/* requests.c */
int requests_listen(struct service *s, struct err *e);
void requests_announce(struct service *s);

/* state.c: problems are logged, since kard tells everything again. */
void state_load(struct service *s);
void state_save(struct service *s);

/* sandbox.c: gives up all capabilities, and all system calls but the few that are needed. */
int sandbox_enter(struct err *e);

#endif
