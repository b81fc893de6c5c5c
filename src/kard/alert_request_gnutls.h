/* alert_request_gnutls.h: the signed request of the alert webhook, as a configuration for curl. */
#ifndef KAR_KARD_ALERT_REQUEST_GNUTLS_H
#define KAR_KARD_ALERT_REQUEST_GNUTLS_H

#include "base/buf.h"
#include "base/time.h"
#include "kard/config.h"

/* Appends what `curl --config -` reads, so that no argument shows the URL. curl then prints the
 * status code. The secret is read for each request. Errors: those of file_read, ERR_DENIED,
 * ERR_FIELD_RANGE, ERR_INTERNAL. */
int alert_request_write(
    const struct config_alert *c, const char *body, time_ms wall, struct buf *ret, struct err *e);

#endif
