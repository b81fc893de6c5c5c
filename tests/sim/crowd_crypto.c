/* crowd_crypto.c: null ciphers, wrapped in by the linker. Nothing is secret and nothing resists
 * forgery, but a wrong key or nonce still fails, so sessions behave as they do with real ones. */
#include <string.h>

#include "base/crypto.h"
#include "gossip/session/noise.h"

__typeof__(crypto_sign_message) __wrap_crypto_sign_message;
__typeof__(crypto_verify) __wrap_crypto_verify;
__typeof__(crypto_digest_pieces) __wrap_crypto_digest_pieces, __real_crypto_digest_pieces;
__typeof__(crypto_mac) __wrap_crypto_mac;
__typeof__(crypto_hmac) __wrap_crypto_hmac;
__typeof__(crypto_seal) __wrap_crypto_seal;
__typeof__(crypto_open) __wrap_crypto_open;
__typeof__(crypto_dh_public) __wrap_crypto_dh_public;
__typeof__(crypto_dh) __wrap_crypto_dh;

/* Mixes the first 16 bytes into h. */
static uint64_t mix(uint64_t h, const void *p, size_t n)
{
    uint64_t w[2] = {0};
    if (n >= sizeof(w))
        memcpy(w, p, sizeof(w));
    else if (n > 0)
        memcpy(w, p, n);
    h = ((h ^ w[0]) * UINT64_C(0x9e3779b97f4a7c15) + w[1] + n) * UINT64_C(0xbf58476d1ce4e5b9);
    return h ^ h >> 32;
}

static void fill(void *ret, size_t n, uint64_t h)
{
    memset(ret, 0, n);
    memcpy(ret, &h, sizeof(h));
}

void __wrap_crypto_sign_message(
    const struct key_secret *sec, const void *msg, size_t n, uint8_t ret_sig[SIGNATURE_BYTES])
{
    struct key_public pub;
    crypto_key_public(sec, &pub);
    fill(ret_sig, SIGNATURE_BYTES, mix(mix(0, pub.b, sizeof(pub.b)), msg, n));
}

bool __wrap_crypto_verify(
    const struct key_public *pub, const void *msg, size_t n, const uint8_t sig[SIGNATURE_BYTES])
{
    uint64_t h = mix(mix(0, pub->b, sizeof(pub->b)), msg, n);
    return memcmp(sig, &h, sizeof(h)) == 0;
}

void __wrap_crypto_hmac(
    uint8_t ret[HMAC_BYTES], const void *key, size_t key_n, const struct crypto_piece *v, size_t n)
{
    uint64_t h = mix(0, key, key_n);
    for (size_t i = 0; i < n; i++)
        h = mix(h, v[i].p, v[i].n);
    fill(ret, HMAC_BYTES, h);
}

/* Only the hash of handshakes is null: ids and fingerprints are shorter. */
void __wrap_crypto_digest_pieces(void *ret, size_t out_n, const struct crypto_piece *v, size_t n)
{
    if (out_n == NOISE_HASH)
        __wrap_crypto_hmac(ret, NULL, 0, v, n);
    else
        __real_crypto_digest_pieces(ret, out_n, v, n);
}

void __wrap_crypto_mac(
    void *ret, size_t out_n, const void *key, size_t key_n, const void *p, size_t n)
{
    fill(ret, out_n, mix(mix(0, key, key_n), p, n));
}

static uint64_t tag_of(const uint8_t *key, const uint8_t *nonce, const void *ad, size_t ad_n)
{
    return mix(mix(mix(0, key, AEAD_KEY_BYTES), nonce, AEAD_NONCE_BYTES), ad, ad_n);
}

void __wrap_crypto_seal(uint8_t *ret, const uint8_t key[AEAD_KEY_BYTES],
    const uint8_t nonce[AEAD_NONCE_BYTES], const void *ad, size_t ad_n, const uint8_t *plain,
    size_t n)
{
    if (n > 0)
        memmove(ret, plain, n);
    fill(ret + n, AEAD_TAG_BYTES, tag_of(key, nonce, ad, ad_n));
}

bool __wrap_crypto_open(uint8_t *ret, const uint8_t key[AEAD_KEY_BYTES],
    const uint8_t nonce[AEAD_NONCE_BYTES], const void *ad, size_t ad_n, const uint8_t *sealed,
    size_t n)
{
    uint64_t tag = tag_of(key, nonce, ad, ad_n);
    if (n < AEAD_TAG_BYTES || memcmp(sealed + n - AEAD_TAG_BYTES, &tag, sizeof(tag)) != 0)
        return false;
    if (n > AEAD_TAG_BYTES)
        memmove(ret, sealed, n - AEAD_TAG_BYTES);
    return true;
}

void __wrap_crypto_dh_public(const struct dh_secret *sec, struct dh_public *ret_pub)
{
    memcpy(ret_pub->b, sec->b, DH_BYTES);
}

bool __wrap_crypto_dh(
    const struct dh_secret *sec, const struct dh_public *pub, uint8_t ret[DH_BYTES])
{
    for (size_t i = 0; i < DH_BYTES; i++)
        ret[i] = sec->b[i] ^ pub->b[i];
    return true;
}
