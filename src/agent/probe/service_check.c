/* service_check.c: see probe/service_check.h. */
#include "agent/probe/service_check.h"

#include <string.h>

void http_check_request(const struct service_check *c, struct buf *ret)
{
    buf_printf(ret, "GET ");
    /* The rules refuse such bytes, but a faulty node can store them. */
    for (const unsigned char *p = (const unsigned char *)c->path; *p; p++)
        buf_printf(ret, *p > ' ' && *p <= '~' ? "%c" : "%%%02X", *p);
    buf_printf(ret,
        " HTTP/1.1\r\nHost: %s\r\nUser-Agent: kar-health-check\r\nConnection: close\r\n\r\n",
        ip_port_format(&c->route.to, c->port, 0, (char[IP_PORT_TEXT]){0}));
}

unsigned http_check_status(const uint8_t *p, size_t n)
{
    enum { CODE_AT = 9, CODE_END = 12 };
    unsigned status = 0;
    if (n < HTTP_STATUS_BYTES || memcmp(p, "HTTP/1.", 7) != 0 || p[CODE_AT - 1] != ' ' ||
        (p[CODE_END] != ' ' && p[CODE_END] != '\r' && p[CODE_END] != '\n'))
        return 0;
    for (size_t i = CODE_AT; i < CODE_END; i++) {
        if (p[i] < '0' || p[i] > '9')
            return 0;
        status = status * 10 + (unsigned)(p[i] - '0');
    }
    return status >= 100 && status <= 599 ? status : 0;
}
