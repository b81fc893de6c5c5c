/* certificate_gnutls.h: the TLS certificate of this node's web server. */
#ifndef KAR_KARD_CERTIFICATE_GNUTLS_H
#define KAR_KARD_CERTIFICATE_GNUTLS_H

#include "base/addr.h"
#include "base/buf.h"
#include "base/err.h"

struct certificate {
    struct buf pem, key_pem;
    struct buf fingerprint; /* SHA-256, AB:CD:… */
};

/* Reads web-cert.pem and web-key.pem of `dir`. Without web-cert.pem it first makes both: ECDSA
 * P-256, self-signed, for host_name, ip and localhost. Errors: those of base/file.h, ERR_IO. */
int certificate_load(const char *dir, const char *host_name, const struct ip *ip,
    struct certificate *ret, struct err *e);
void certificate_done(struct certificate *c);

#endif
