/* guest_service_inner.h: internal state of tenant/guest_service.h.
 *
 *        idle ──► guest_service_table.c ──► unsent ──► guest_service.c ──► kard-guest
 *                        │                                   └──► guest_service_report.c
 *                        └──► guest_service_saved.c ──► the file from which kard-guest starts */
#ifndef KAR_AGENT_TENANT_GUEST_SERVICE_INNER_H
#define KAR_AGENT_TENANT_GUEST_SERVICE_INNER_H

#include "agent/exposition.h"
#include "agent/tenant/guest_service.h"
#include "agent/tenant/guest_service_wire.h"

struct served_router {
    object_id id;
    struct guest_servers announced, upstream;
    bool upstream_is_hosts;
    struct ip refused; /* the first of its `dns` that may not be used; family 0: none */
    uint64_t counters[GUEST_COUNTER_COUNT];
    uint64_t failed_before; /* GUEST_DNS_FAILED when a query was last relayed */
    bool has_dead_upstream;
    uint64_t scan;
};

struct served_segment {
    struct guest_segment is;
    char name[OBJECT_NAME_MAX + 1], link_name[IFNAME_BYTES];
    struct err *error; /* of opening its sockets; NULL: none */
    bool was_closed;   /* by the last message about it */
    uint64_t scan;
};

struct served_port {
    struct guest_port is;
    struct guest_boot *boot; /* owned; NULL: it has none of its own */
    struct ip configured6;
    bool is_lease; /* no object stands for it */
    uint64_t scan;
};

struct saved_table {
    enum { SAVED_UNKNOWN, SAVED_ABSENT, SAVED_WRITTEN } state;
    struct buf changes; /* lines to be appended */
    size_t room;        /* bytes that may be appended before it is rewritten */
    struct err error;   /* code 0: none */
};

enum guest_phase { GUEST_DISCONNECTED, GUEST_CONNECTED, GUEST_BEGUN, GUEST_COMMITTED };

struct guest_service {
    struct map routers, segments, ports; /* by id */
    struct map unsent_segments, unsent_ports;
    struct resolv_conf host_resolver;
    struct changed_objects changed; /* since the last refresh */
    uint64_t scan;                  /* the number of the last scan */
    bool scanned, segments_stale;
    bool has_older_nodes; /* they do not report the addresses that their guests use */
    struct saved_table saved;

    enum guest_phase phase;
    bool was_used;    /* kard-guest may have a table */
    bool polling;     /* an answer is outstanding */
    bool answered;    /* on this connection */
    int64_t revision; /* its GUEST_REVISION */
    time_ms retry_at; /* no connection or message before */
    time_ms connected_at, poll_at, answer_by;
    struct err down; /* code 0: it answers */
};

/* Brings the table up to date. Converge must be idle. */
void guest_table_refresh(struct agent *a);
/* Whether the packet filter has begun or ceased to steer a segment since it was read. */
bool guest_table_steering_differs(const struct agent *a);
void guest_table_refresh_port(struct agent *a, const object_id *id);
/* Only the IPv6 address that its guest uses. */
void guest_table_refresh_address(struct agent *a, const object_id *port);
/* As in guest/config.h, the caller's; a deletion if the table lacks it. */
struct value *guest_table_segment_value(const struct guest_service *g, const object_id *id);
struct value *guest_table_port_value(const struct guest_service *g, const object_id *id);
void guest_table_done(struct guest_service *g);

/* The table's entry has changed or is deleted. */
void saved_note_segment(struct guest_service *g, const object_id *id);
void saved_note_port(struct guest_service *g, const object_id *id);
/* Brings the file up to date, unless the last attempt has failed. */
void saved_flush(struct agent *a);
void saved_retry(struct agent *a);

extern const struct metric *const guest_service_metrics[];
void guest_service_sample(struct agent *a, struct exposition *x);

#endif
