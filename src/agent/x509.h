/* x509.h: the agent's interface to X.509, for the certificates of HTTPS (host/https.h).
 *
 * kard/x509_gnutls.c implements it. Keys and certificates are PEM texts, and may be hostile. A
 * returned text is the caller's; NULL means that an input was invalid. */
#ifndef KAR_AGENT_X509_H
#define KAR_AGENT_X509_H

#include "base/addr.h"
#include "base/time.h"

enum {
    X509_PEM_MAX = 4096,
    X509_NETWORKS_MAX = 16,
    X509_ADDRESSES_MAX = 16,
    X509_FINGERPRINT_TEXT = 96,
};

struct x509_anchor {
    char fingerprint[X509_FINGERPRINT_TEXT];   /* SHA-256, AB:CD:… */
    struct prefix networks[X509_NETWORKS_MAX]; /* its name constraints permit these addresses */
    size_t networks_n;
};

struct x509_leaf {
    char fingerprint[X509_FINGERPRINT_TEXT];
    time_ms from_wall, until_wall;
    struct ip addresses[X509_ADDRESSES_MAX];
    size_t addresses_n;
};

struct x509 {
    char *(*key_new)(void);
    char *(*key_public)(const char *key);
    bool (*key_matches)(const char *key, const char *certificate);

    /* A self-signed CA that never expires, for HTTPS_CLUSTER_NAME and `networks` only. */
    char *(*anchor_new)(const char *key, const char *title, const struct x509_anchor *scope);
    /* false unless the text is exactly one certificate with these constraints. */
    bool (*anchor_read)(const char *anchor, struct x509_anchor *ret);

    /* A server certificate for HTTPS_CLUSTER_NAME, with the times and addresses of `content`. */
    char *(*leaf_new)(const char *anchor, const char *anchor_key, const char *public_key,
        const char *title, const struct x509_leaf *content);
    bool (*leaf_read)(const char *leaf, struct x509_leaf *ret);
    /* Checks the signature and the name constraints, but not the times. */
    bool (*leaf_chains)(const char *leaf, const char *anchor);
};

#endif
