/* guest_service_wire.h: the agent's interface to kard-guest (guest/config.h). No call waits. */
#ifndef KAR_AGENT_TENANT_GUEST_SERVICE_WIRE_H
#define KAR_AGENT_TENANT_GUEST_SERVICE_WIRE_H

#include "guest/resolv_conf.h"

struct guest_service_wire {
    void *ctx;
    /* Whether kard-guest may still have the table of an earlier kard. */
    bool (*was_used)(void *ctx);
    /* Errors are -errno from here on; -EAGAIN: try again later. */
    int (*connect)(void *ctx);
    /* unused: kard-guest serves nothing, or does not run. */
    void (*disconnect)(void *ctx, bool unused);
    int (*send)(void *ctx, const struct value *message);
    /* Opens a segment's sockets, except the set `held`, and sends them. If one cannot be opened it
     * still sends the others, and fills `e`, whose code is ERR_OK otherwise. */
    int (*send_sockets)(
        void *ctx, const struct guest_segment *s, unsigned held, const char *name, struct err *e);
    /* 1: the message is the caller's, and untrusted; 0: there is none. */
    int (*receive)(void *ctx, struct value **ret);
    /* The host's name servers; for the stub of systemd-resolved, the servers behind it. */
    struct resolv_conf (*host_resolver)(void *ctx);
    /* As guest_saved_write (guest/saved_linux.h); without lines it deletes the file. */
    int (*save)(void *ctx, const struct buf *lines, bool appends, struct err *e);
};

#endif
