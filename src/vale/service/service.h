/* service.h: the control thread of kard-vale.
 *
 *     kard ──► requests.c ──► switches.c, ports.c ──► workers (switch/worker.h)
 *                  │                         ▲
 *               state.c                    guests
 *
 * takeover.c and handover.c pass all of it on to the next process.
 * main.c waits for their sockets and hands each event to its watch. */
#ifndef KAR_VALE_SERVICE_SERVICE_H
#define KAR_VALE_SERVICE_SERVICE_H

#include <sys/socket.h>

#include "base/map.h"
#include "base/time.h"
#include "service/control_unix.h"
#include "vale/service/parcel.h"
#include "vale/switch/port_type.h"
#include "vale/switch/worker.h"

enum {
    SERVICE_CLIENTS_MAX = 16,
    SERVICE_CHECK_MS = 1000, /* how often sockets are checked, and connections to guests tried */
    HANDOVER_FORMAT = 1,
};

struct service;

struct watch {
    int fd; /* -1: none */
    void (*readable)(struct service *s, void *ctx);
    void *ctx;
    uint64_t device, inode; /* of a listening socket's file */
};

struct service_switch {
    struct forwarder forwarder; /* the first worker's */
    struct switch_worker {
        struct worker *worker;
        struct forwarder *forwarder;
    } workers[VALE_CPUS_MAX];
    unsigned workers_n;
    struct service_port *ports[UINT8_MAX + 1]; /* by number */
    bool paused;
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
    time_ms check_at;      /* SERVICE_CHECK_MS */
    bool unreachable;      /* at the last check */
};

struct client {
    struct watch watch;
    struct ucred who;
    bool wants_event;
};

struct service {
    const char *dir;
    uid_t controller;
    time_ms watchdog_ms; /* how often systemd expects a sign of life; 0: never */
    int lock;            /* of `dir` */
    int predecessor;     /* the connection to the old process during --replace; else -1 */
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
    bool replaced; /* the ports are another process's: this one may only exit */
};

/* watch.c */
void watch_start(struct service *s, struct watch *w);
void watch_stop(struct service *s, struct watch *w);
/* Stops and closes a listening socket, so that connections are refused. */
void watch_close(struct service *s, struct watch *w);
/* Listens on `path`, also again if the file was deleted or replaced. Anybody may connect: who it is
 * decides. Errors: ERR_IO. */
int watch_listen(struct service *s, struct watch *w, const char *path, int type, struct err *e);
/* A connection that control_peer permits. Else -1, with ret_who set if one came. */
int watch_accept(struct service *s, const struct watch *w, uid_t allowed, struct ucred *ret_who);
bool watch_is_socket(int fd, int type);
/* Of a listening socket. One that cannot be restored stays closed. */
struct value *watch_save(const struct watch *w, struct saved_fds *fds);
void watch_restore(
    struct service *s, struct watch *w, int type, const struct value *from, struct saved_fds *fds);

/* guest_server.c */
int guest_server_prepare(struct service *s, const struct vale_port_config *c, struct err *e);
void guest_server_release(struct service *s, const struct vale_port_config *c);
/* A connection to the guest. Else -1, with ret_reason set unless the guest is just not running. */
int guest_server_connect(struct service *s, const struct vale_port_config *c, struct ucred *ret_who,
    const char **ret_reason);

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
/* A paused switch forwards nothing and has delivered all that it took. Its ports and its MAC table
 * are the control thread's, which may start ports but not stop them. */
void switches_pause(struct service_switch *sw);
void switches_resume(struct service_switch *sw);

/* ports.c */
int ports_set(struct service *s, const struct value *config, struct fds *fds, struct err *e);
void ports_delete(struct service *s, struct service_port *p);
/* Every WORKER_WATCH_MS: disconnects what has failed, and keeps the ports reachable. */
void ports_tick(struct service *s);
/* Of a paused switch. After an error the port is missing, or waits for its guest to reconnect. */
struct value *ports_save(struct service *s, const struct service_port *p, struct saved_fds *fds);
int ports_restore(struct service *s, struct service_switch *sw, const struct value *from,
    struct saved_fds *fds, struct service_port **ret, struct err *e);

/* requests.c */
void requests_init(struct service *s);
/* watch_listen for the control socket. */
int requests_listen(struct service *s, struct err *e);
void requests_announce(struct service *s);

/* state.c: problems are logged, since kard tells everything again. */
void state_load(struct service *s);
void state_save(struct service *s);

/* handover.c: a state is its header, and then each switch, in one parcel or several. Saving a
 * switch pauses it; cancelling resumes all that are paused. */
void handover_save_header(struct service *s, struct parcel *to);
void handover_save_switch(struct service *s, struct service_switch *sw, struct parcel *to);
void handover_cancel(struct service *s);
/* Restores as much as it can; `e` has the last problem. `refill`, if any, replaces a parcel that is
 * used up by the next. */
int handover_restore(struct service *s, struct parcel *from,
    void (*refill)(struct service *s, struct parcel *p), struct err *e);

/* takeover.c, in the old process. After success it must exit without touching a port. */
bool takeover_store(struct service *s);
/* Answers the client, unless it fails. */
int takeover_give(
    struct service *s, const struct client *to, const struct value *asked, struct err *e);
/* In the new process: gets the state from systemd, or from the running process. */
void takeover_fetch(struct parcel *ret);
int takeover_ask(struct service *s, struct parcel *ret, struct err *e);
/* Restores that state, which may be empty, and falls back to state_load. Frees `from`. */
void takeover_finish(struct service *s, struct parcel *from);

/* sandbox.c: gives up all capabilities, and all system calls but the few that are needed. */
int vale_sandbox_enter(struct err *e);

#endif
