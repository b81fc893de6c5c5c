/* x509_gnutls.h: agent/x509.h over GnuTLS. */
#ifndef KAR_KARD_X509_GNUTLS_H
#define KAR_KARD_X509_GNUTLS_H

#include "agent/x509.h"

extern const struct x509 x509_gnutls;

#endif
