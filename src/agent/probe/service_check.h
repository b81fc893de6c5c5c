/* service_check.h: one health check of a guest's service. It is sent like a ping (echo.h). Pure. */
#ifndef KAR_AGENT_PROBE_SERVICE_CHECK_H
#define KAR_AGENT_PROBE_SERVICE_CHECK_H

#include "agent/probe/echo.h"
#include "base/buf.h"
#include "intent/kinds/router_balancer.h"

enum {
    SERVICE_ANSWER_MS = 750,  /* for a handshake, a ping or an ICMP error from a local guest */
    SERVICE_HTTP_MS = 2000,   /* after the handshake, for the status line */
    SERVICE_CHECKS_MAX = 512, /* in flight; each has a socket */
    HTTP_STATUS_BYTES = 13,   /* "HTTP/1.1 200 " */
};

/* In its answer, `heard` is a completed handshake, an echo reply, or a datagram that was not
 * refused; for HTTP it is any response. */
struct service_check {
    struct echo_ask route; /* only link, from and to */
    enum check_type type;
    uint16_t port;
    const char *path;
};

void http_check_request(const struct service_check *c, struct buf *ret);
/* The bytes are untrusted. 0: they do not begin with a status line. */
unsigned http_check_status(const uint8_t *p, size_t n);

#endif
