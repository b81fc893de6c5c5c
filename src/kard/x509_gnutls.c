/* x509_gnutls.c: creates and reads the cluster's CA and the certificates that it issues.
 *
 * Keys are ECDSA P-256, which every browser accepts. Both kinds of certificate have the extensions
 * that OpenSSL's strict mode requires (RFC 5280 §4.2.1.1 to §4.2.1.3). */
#include "kard/x509_gnutls.h"

#include <gnutls/abstract.h>
#include <gnutls/x509-ext.h>
#include <gnutls/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/crypto.h"
#include "base/https.h"
#include "base/mem.h"

enum {
    ANCHOR_FROM_S = 1577836800, /* 2020-01-01: the anchor must not depend on its creator's clock */
    KEY_ID_MAX = 64,
};

/* --- PEM -------------------------------------------------------------------------------------- */

static gnutls_datum_t datum_of(const char *text)
{
    return (gnutls_datum_t){(uint8_t *)text, text ? (unsigned)strlen(text) : 0};
}

static gnutls_x509_crt_t crt_read(const char *pem)
{
    gnutls_x509_crt_t crt = NULL;
    const gnutls_datum_t d = datum_of(pem);
    if (pem && gnutls_x509_crt_init(&crt) == 0 &&
        gnutls_x509_crt_import(crt, &d, GNUTLS_X509_FMT_PEM) == 0)
        return crt;
    gnutls_x509_crt_deinit(crt);
    return NULL;
}

static char *crt_write(gnutls_x509_crt_t crt)
{
    char pem[X509_PEM_MAX];
    size_t n = sizeof(pem);
    return gnutls_x509_crt_export(crt, GNUTLS_X509_FMT_PEM, pem, &n) == 0 ? mem_strndup(pem, n)
                                                                          : NULL;
}

/* Nothing precedes or follows the certificate, such as a second one. */
static gnutls_x509_crt_t crt_read_exactly(const char *pem)
{
    gnutls_x509_crt_t crt = crt_read(pem);
    char *again = crt ? crt_write(crt) : NULL;
    bool same = again && strcmp(again, pem) == 0;
    free(again);
    if (!same)
        gnutls_x509_crt_deinit(crt);
    return same ? crt : NULL;
}

static gnutls_x509_privkey_t key_read(const char *pem)
{
    gnutls_x509_privkey_t key = NULL;
    const gnutls_datum_t d = datum_of(pem);
    if (pem && gnutls_x509_privkey_init(&key) == 0 &&
        gnutls_x509_privkey_import(key, &d, GNUTLS_X509_FMT_PEM) == 0)
        return key;
    gnutls_x509_privkey_deinit(key);
    return NULL;
}

static bool fingerprint_of(gnutls_x509_crt_t crt, char ret[X509_FINGERPRINT_TEXT])
{
    uint8_t hash[X509_FINGERPRINT_TEXT / 3];
    size_t n = sizeof(hash);
    if (gnutls_x509_crt_get_fingerprint(crt, GNUTLS_DIG_SHA256, hash, &n) < 0)
        return false;
    for (size_t i = 0; i < n; i++)
        snprintf(ret + 3 * i, X509_FINGERPRINT_TEXT - 3 * i, i + 1 < n ? "%02X:" : "%02X", hash[i]);
    return true;
}

/* --- keys ------------------------------------------------------------------------------------- */

static char *key_new(void)
{
    gnutls_x509_privkey_t key = NULL;
    char pem[X509_PEM_MAX];
    size_t n = sizeof(pem);
    bool made = gnutls_x509_privkey_init(&key) == 0 &&
                gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA,
                    GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0) == 0 &&
                gnutls_x509_privkey_export(key, GNUTLS_X509_FMT_PEM, pem, &n) == 0;
    char *text = made ? mem_strndup(pem, n) : NULL;
    crypto_wipe(pem, sizeof(pem));
    gnutls_x509_privkey_deinit(key);
    return text;
}

static char *key_public(const char *key_pem)
{
    const gnutls_datum_t d = datum_of(key_pem);
    gnutls_privkey_t key = NULL;
    gnutls_pubkey_t public = NULL;
    char pem[X509_PEM_MAX];
    size_t n = sizeof(pem);
    bool made = key_pem && gnutls_privkey_init(&key) == 0 && gnutls_pubkey_init(&public) == 0 &&
                gnutls_privkey_import_x509_raw(key, &d, GNUTLS_X509_FMT_PEM, NULL, 0) == 0 &&
                gnutls_pubkey_import_privkey(public, key, 0, 0) == 0 &&
                gnutls_pubkey_export(public, GNUTLS_X509_FMT_PEM, pem, &n) == 0;
    gnutls_pubkey_deinit(public);
    gnutls_privkey_deinit(key);
    return made ? mem_strndup(pem, n) : NULL;
}

static bool key_matches(const char *key_pem, const char *certificate)
{
    gnutls_certificate_credentials_t credentials;
    const gnutls_datum_t crt = datum_of(certificate), key = datum_of(key_pem);
    if (!key_pem || !certificate || gnutls_certificate_allocate_credentials(&credentials) < 0)
        return false;
    int r = gnutls_certificate_set_x509_key_mem(credentials, &crt, &key, GNUTLS_X509_FMT_PEM);
    gnutls_certificate_free_credentials(credentials);
    return r >= 0;
}

/* What both kinds of certificate have. Its key is set. */
static bool describe(gnutls_x509_crt_t crt, const char *name, const char *unit)
{
    uint8_t serial[16], id[KEY_ID_MAX];
    size_t id_n = sizeof(id);
    crypto_random(serial, sizeof(serial));
    serial[0] = 1; /* positive, without leading zeros */
    return gnutls_x509_crt_set_version(crt, 3) == 0 &&
           gnutls_x509_crt_set_serial(crt, serial, sizeof(serial)) == 0 &&
           gnutls_x509_crt_set_dn_by_oid(crt, GNUTLS_OID_X520_ORGANIZATIONAL_UNIT_NAME, 0, unit,
               (unsigned)strlen(unit)) == 0 &&
           gnutls_x509_crt_set_dn_by_oid(
               crt, GNUTLS_OID_X520_COMMON_NAME, 0, name, (unsigned)strlen(name)) == 0 &&
           gnutls_x509_crt_get_key_id(crt, 0, id, &id_n) == 0 &&
           gnutls_x509_crt_set_subject_key_id(crt, id, id_n) == 0 &&
           gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_SERVER, 0) == 0;
}

/* --- the anchor ------------------------------------------------------------------------------- */

/* RFC 5280 §4.2.1.10: the address, then the mask. */
static bool permit_network(gnutls_x509_name_constraints_t constraints, const struct prefix *p)
{
    uint8_t range[2 * sizeof(p->ip.b)] = {0};
    unsigned bytes = ip_bits(&p->ip) / 8;
    memcpy(range, p->ip.b, bytes);
    for (unsigned bit = 0; bit < p->len; bit++)
        range[bytes + bit / 8] |= (uint8_t)(0x80 >> bit % 8);
    return gnutls_x509_name_constraints_add_permitted(
               constraints, GNUTLS_SAN_IPADDRESS, &(gnutls_datum_t){range, 2 * bytes}) == 0;
}

static bool constrain(gnutls_x509_crt_t crt, const struct x509_anchor *scope)
{
    gnutls_x509_name_constraints_t constraints;
    const gnutls_datum_t name = datum_of(HTTPS_CLUSTER_NAME);
    if (gnutls_x509_name_constraints_init(&constraints) < 0)
        return false;
    bool ok = gnutls_x509_name_constraints_add_permitted(constraints, GNUTLS_SAN_DNSNAME, &name) ==
              0;
    for (size_t i = 0; ok && i < scope->networks_n; i++)
        ok = permit_network(constraints, &scope->networks[i]);
    ok = ok && gnutls_x509_crt_set_name_constraints(crt, constraints, 1) == 0;
    gnutls_x509_name_constraints_deinit(constraints);
    return ok;
}

/* Clients find an issuer by its name, so each anchor gets a name of its own. */
static char *anchor_new(const char *key_pem, const char *title, const struct x509_anchor *scope)
{
    gnutls_x509_privkey_t key = key_read(key_pem);
    gnutls_x509_crt_t crt = NULL;
    uint32_t unique;
    crypto_random(&unique, sizeof(unique));
    char *name = mem_printf("kar cluster CA %08x", unique);
    bool made = key && gnutls_x509_crt_init(&crt) == 0 && gnutls_x509_crt_set_key(crt, key) == 0 &&
                describe(crt, name, title) &&
                gnutls_x509_crt_set_activation_time(crt, ANCHOR_FROM_S) == 0 &&
                gnutls_x509_crt_set_expiration_time(crt, (time_t)-1) == 0 &&
                gnutls_x509_crt_set_basic_constraints(crt, 1, 0) == 0 &&
                gnutls_x509_crt_set_key_usage(crt, GNUTLS_KEY_KEY_CERT_SIGN) == 0 &&
                constrain(crt, scope) &&
                gnutls_x509_crt_sign2(crt, crt, key, GNUTLS_DIG_SHA256, 0) == 0;
    char *pem = made ? crt_write(crt) : NULL;
    free(name);
    gnutls_x509_crt_deinit(crt);
    gnutls_x509_privkey_deinit(key);
    return pem;
}

static bool network_read(const gnutls_datum_t *range, struct x509_anchor *to)
{
    unsigned bytes = range->size / 2;
    if ((range->size != 8 && range->size != 32) || to->networks_n == X509_NETWORKS_MAX)
        return false;
    struct prefix *p = &to->networks[to->networks_n++];
    p->ip.family = bytes == 4 ? 4 : 6;
    memcpy(p->ip.b, range->data, bytes);
    for (unsigned i = 0; i < bytes; i++)
        p->len += (uint8_t)__builtin_popcount(range->data[bytes + i]);
    return true;
}

/* A type of name that has no constraint is not restricted at all, so both must be there. */
static bool constraints_read(gnutls_x509_crt_t crt, struct x509_anchor *ret)
{
    gnutls_x509_name_constraints_t constraints;
    gnutls_datum_t name;
    unsigned type, critical = 0, domains = 0;
    if (gnutls_x509_name_constraints_init(&constraints) < 0)
        return false;
    bool ok = gnutls_x509_crt_get_name_constraints(crt, constraints, 0, &critical) == 0 && critical;
    for (unsigned i = 0;
         ok && gnutls_x509_name_constraints_get_permitted(constraints, i, &type, &name) == 0; i++) {
        domains += type == GNUTLS_SAN_DNSNAME;
        ok = type == GNUTLS_SAN_IPADDRESS
                 ? network_read(&name, ret)
                 : type == GNUTLS_SAN_DNSNAME && name.size == strlen(HTTPS_CLUSTER_NAME) &&
                       memcmp(name.data, HTTPS_CLUSTER_NAME, name.size) == 0;
    }
    gnutls_x509_name_constraints_deinit(constraints);
    return ok && domains > 0 && ret->networks_n > 0;
}

static bool anchor_read(const char *pem, struct x509_anchor *ret)
{
    gnutls_x509_crt_t crt = crt_read_exactly(pem);
    struct x509_anchor anchor = {0};
    bool ok = crt && gnutls_x509_crt_get_ca_status(crt, NULL) == 1 &&
              constraints_read(crt, &anchor) && fingerprint_of(crt, anchor.fingerprint);
    gnutls_x509_crt_deinit(crt);
    if (ok)
        *ret = anchor;
    return ok;
}

/* --- the nodes' certificates ------------------------------------------------------------------ */

static bool set_public_key(gnutls_x509_crt_t crt, const char *pem)
{
    const gnutls_datum_t d = datum_of(pem);
    gnutls_pubkey_t key = NULL;
    bool ok = pem && gnutls_pubkey_init(&key) == 0 &&
              gnutls_pubkey_import(key, &d, GNUTLS_X509_FMT_PEM) == 0 &&
              gnutls_x509_crt_set_pubkey(crt, key) == 0;
    gnutls_pubkey_deinit(key);
    return ok;
}

static bool set_names(gnutls_x509_crt_t crt, const struct x509_leaf *content)
{
    bool ok = gnutls_x509_crt_set_subject_alt_name(crt, GNUTLS_SAN_DNSNAME, HTTPS_CLUSTER_NAME,
                  strlen(HTTPS_CLUSTER_NAME), GNUTLS_FSAN_APPEND) == 0;
    for (const struct ip *ip = content->addresses;
         ok && ip < ARRAY_END(content->addresses, content->addresses_n); ip++)
        ok = gnutls_x509_crt_set_subject_alt_name(
                 crt, GNUTLS_SAN_IPADDRESS, ip->b, ip_bits(ip) / 8, GNUTLS_FSAN_APPEND) == 0;
    return ok;
}

static char *leaf_new(const char *anchor, const char *anchor_key, const char *public_key,
    const char *title, const struct x509_leaf *content)
{
    gnutls_x509_crt_t issuer = crt_read(anchor), crt = NULL;
    gnutls_x509_privkey_t key = key_read(anchor_key);
    uint8_t id[KEY_ID_MAX];
    size_t id_n = sizeof(id);
    bool made = issuer && key && gnutls_x509_crt_init(&crt) == 0 &&
                set_public_key(crt, public_key) && describe(crt, HTTPS_CLUSTER_NAME, title) &&
                gnutls_x509_crt_set_activation_time(crt, content->from_wall / 1000) == 0 &&
                gnutls_x509_crt_set_expiration_time(crt, content->until_wall / 1000) == 0 &&
                gnutls_x509_crt_set_basic_constraints(crt, 0, -1) == 0 &&
                gnutls_x509_crt_set_key_usage(crt, GNUTLS_KEY_DIGITAL_SIGNATURE) == 0 &&
                gnutls_x509_crt_get_subject_key_id(issuer, id, &id_n, NULL) == 0 &&
                gnutls_x509_crt_set_authority_key_id(crt, id, id_n) == 0 &&
                set_names(crt, content) &&
                gnutls_x509_crt_sign2(crt, issuer, key, GNUTLS_DIG_SHA256, 0) == 0;
    char *pem = made ? crt_write(crt) : NULL;
    gnutls_x509_crt_deinit(crt);
    gnutls_x509_crt_deinit(issuer);
    gnutls_x509_privkey_deinit(key);
    return pem;
}

static bool leaf_read(const char *pem, struct x509_leaf *ret)
{
    gnutls_x509_crt_t crt = crt_read_exactly(pem);
    struct x509_leaf leaf = {0};
    bool ok = crt && fingerprint_of(crt, leaf.fingerprint);
    for (unsigned i = 0; ok && leaf.addresses_n < X509_ADDRESSES_MAX; i++) {
        uint8_t name[256];
        size_t n = sizeof(name);
        int type = gnutls_x509_crt_get_subject_alt_name(crt, i, name, &n, NULL);
        if (type < 0)
            break;
        if (type == GNUTLS_SAN_IPADDRESS && (n == 4 || n == 16)) {
            leaf.addresses[leaf.addresses_n].family = n == 4 ? 4 : 6;
            memcpy(leaf.addresses[leaf.addresses_n++].b, name, n);
        }
    }
    if (ok) {
        leaf.from_wall = gnutls_x509_crt_get_activation_time(crt) * INT64_C(1000);
        leaf.until_wall = gnutls_x509_crt_get_expiration_time(crt) * INT64_C(1000);
        *ret = leaf;
    }
    gnutls_x509_crt_deinit(crt);
    return ok;
}

static bool leaf_chains(const char *leaf, const char *anchor)
{
    gnutls_x509_crt_t crt = crt_read(leaf), issuer = crt_read(anchor);
    unsigned status = 0;
    bool ok = crt && issuer &&
              gnutls_x509_crt_verify(crt, &issuer, 1, GNUTLS_VERIFY_DISABLE_TIME_CHECKS, &status) ==
                  0 &&
              status == 0;
    gnutls_x509_crt_deinit(crt);
    gnutls_x509_crt_deinit(issuer);
    return ok;
}

const struct x509 x509_gnutls = {
    .key_new = key_new,
    .key_public = key_public,
    .key_matches = key_matches,
    .anchor_new = anchor_new,
    .anchor_read = anchor_read,
    .leaf_new = leaf_new,
    .leaf_read = leaf_read,
    .leaf_chains = leaf_chains,
};
