/* service_check_linux.h: the socket of a TCP, HTTP or UDP health check. echo_uv.c polls it. */
#ifndef KAR_KARD_SERVICE_CHECK_LINUX_H
#define KAR_KARD_SERVICE_CHECK_LINUX_H

#include "agent/probe/service_check.h"

struct service_exchange {
    enum check_type type;
    struct buf request; /* the caller frees it */
    bool is_connected;
    size_t received;
    uint8_t head[HTTP_STATUS_BYTES];
};

/* Lets the socket's packets pass the guest's firewall. -1 with errno. */
int service_socket_mark(int fd);
/* Sends the first packet. Returns the socket, or -1 with errno. */
int service_socket_open(const struct service_check *c, struct service_exchange *ret);
/* Advances the check without blocking, and updates the answer. true: the answer is final. */
bool service_socket_step(int fd, struct service_exchange *x, struct echo_answer *answer);

#endif
