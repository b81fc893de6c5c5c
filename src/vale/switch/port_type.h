/* port_type.h: how the control thread creates, serves and frees the ports of one type. */
#ifndef KAR_VALE_SWITCH_PORT_TYPE_H
#define KAR_VALE_SWITCH_PORT_TYPE_H

#include "service/fds_unix.h"
#include "vale/switch/port.h"
#include "vale/switch/saved.h"

/* The texts are constants; NULL: none. */
struct port_health {
    bool dirty_logging;  /* the guest is being migrated or saved */
    const char *stuck;   /* why a queue will not move again */
    const char *warning; /* why frames are dropped although the port works */
};

struct port_type {
    /* Of the socket that guests connect to. 0: there is none, kard passes descriptors. */
    int socket_type;
    /* Takes (fds_take) the descriptors that it keeps: kard's, or a guest's connection. */
    int (*open)(const struct vale_switch_config *sw, const struct vale_port_config *config,
        struct fds *fds, struct port **ret, struct err *e);
    /* With a socket: reads and answers one message while the port is stopped. 1: done; 0: none is
     * there; -1: the connection is over, by port_fail if the guest is to blame. */
    int (*serve)(struct port *p);
    /* With a socket: whether the guest has set up enough for the port to run. */
    bool (*is_ready)(const struct port *p);
    void (*close)(struct port *p);
    /* Adds to the map `to` all that another process needs to continue the stopped port, also in the
     * middle of a handshake. Changes nothing. Later versions must be able to read the members. */
    void (*save)(const struct port *p, struct value *to, struct saved_fds *fds);
    /* The saved port, without a message to its guest. `from` is not trusted. If it is unusable, the
     * result is NULL or a port that has failed. */
    struct port *(*restore)(
        const struct vale_port_config *config, const struct value *from, struct saved_fds *fds);
    /* The rest may be NULL. Whether a port that is not ready must run, to discard what it is sent.
     */
    bool (*drains)(const struct port *p);
    /* Also while the port runs. */
    struct port_health (*health)(const struct port *p);
};

extern const struct port_type memif_port_type, vhost_port_type, netdev_port_type;

#endif
