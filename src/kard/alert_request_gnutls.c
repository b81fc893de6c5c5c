/* alert_request_gnutls.c: see kard/alert_request_gnutls.h. */
#include "kard/alert_request_gnutls.h"

#include <ctype.h>
#include <gnutls/crypto.h>
#include <gnutls/gnutls.h>
#include <sys/stat.h>

#include "base/crypto.h"
#include "base/file.h"
#include "base/id.h"
#include "base/version.h"

enum { SECRET_BYTES_MIN = 16, SECRET_BYTES_MAX = 1024, SHA256_BYTES = 32 };

/* The members of kard's group may use the API, which must not give them the secret. */
static int secret_read(const char *path, struct buf *ret, struct err *e)
{
    struct stat s;
    if (stat(path, &s) == 0 && (!S_ISREG(s.st_mode) || s.st_mode & (S_IRWXG | S_IRWXO)))
        return err_set(e, ERR_DENIED, what("%s must be a file that only its owner can read", path),
            NULL, NULL);
    int r = file_read(path, SECRET_BYTES_MAX, ret, e);
    while (r == 0 && ret->n > 0 && isspace(ret->p[ret->n - 1]))
        ret->n--;
    if (r == 0 && ret->n < SECRET_BYTES_MIN)
        r = err_set(e, ERR_FIELD_RANGE,
            what("the secret in %s has fewer than %d characters", path, SECRET_BYTES_MIN), NULL,
            NULL);
    return r;
}

static int sign(const char *path, long long timestamp, const char *body,
    char ret[2 * SHA256_BYTES + 1], struct err *e)
{
    struct buf secret = BUF_INIT, text = BUF_INIT;
    uint8_t mac[SHA256_BYTES];
    int r = secret_read(path, &secret, e);
    buf_printf(&text, "%lld.%s", timestamp, body);
    if (r == 0 && gnutls_hmac_fast(GNUTLS_MAC_SHA256, secret.p, secret.n, text.p, text.n, mac) < 0)
        r = err_set(e, ERR_INTERNAL, what("cannot compute the signature"), NULL, NULL);
    if (r == 0)
        hex_encode(mac, sizeof(mac), ret);
    if (secret.p)
        crypto_wipe(secret.p, secret.n);
    buf_done(&secret);
    buf_done(&text);
    return r;
}

/* No value has a line break: kard.yaml refuses control characters, and JSON escapes them. */
static void add_option(struct buf *b, const char *name, const char *value)
{
    buf_printf(b, "%s = \"", name);
    for (; *value; value++) {
        if (*value == '"' || *value == '\\')
            buf_add_byte(b, '\\');
        buf_add_byte(b, (uint8_t)*value);
    }
    buf_add_str(b, "\"\n");
}

int alert_request_write(
    const struct config_alert *c, const char *body, time_ms wall, struct buf *ret, struct err *e)
{
    char signature[2 * SHA256_BYTES + 1] = "";
    long long timestamp = wall / 1000;
    int r = sign(c->secret_file, timestamp, body, signature, e);
    if (r < 0)
        return r;
    buf_add_str(ret, "silent\nshow-error\ngloboff\n");
    add_option(ret, "proto", "=http,https");
    add_option(ret, "output", "/dev/null");
    add_option(ret, "write-out", "%{http_code}");
    add_option(ret, "user-agent", "kard/" KAR_RELEASE);
    add_option(ret, "header", "Content-Type: application/json");
    add_option(ret, "header", "Expect:");
    add_option(ret, "header", what("Kar-Timestamp: %lld", timestamp));
    add_option(ret, "header", what("Kar-Signature: sha256=%s", signature));
    if (c->ca_file[0])
        add_option(ret, "cacert", c->ca_file);
    add_option(ret, "url", c->webhook);
    add_option(ret, "data-raw", body);
    return 0;
}
