/* cluster_crypto.c: cheaper keys for thousands of lives, wrapped in by the linker.
 *
 * A signature becomes a hash of the public key and the message: it fails for any other key, message
 * or bit, but anybody could make it. X25519 becomes Diffie-Hellman in a small field, which agrees
 * as well and is no secret. Nobody here exploits either. The stories run without this file. */
#include <string.h>

#include "base/crypto.h"

static void sign(
    const struct key_public *pub, const void *msg, size_t n, uint8_t ret[SIGNATURE_BYTES])
{
    const struct crypto_piece pieces[] = {{pub->b, sizeof(pub->b)}, {msg, n}};
    crypto_digest_pieces(ret, SIGNATURE_BYTES, pieces, 2);
}

void __wrap_crypto_sign_message(
    const struct key_secret *sec, const void *msg, size_t n, uint8_t ret[SIGNATURE_BYTES]);
void __wrap_crypto_sign_message(
    const struct key_secret *sec, const void *msg, size_t n, uint8_t ret[SIGNATURE_BYTES])
{
    struct key_public pub;
    crypto_key_public(sec, &pub);
    sign(&pub, msg, n, ret);
}

bool __wrap_crypto_verify(
    const struct key_public *pub, const void *msg, size_t n, const uint8_t sig[SIGNATURE_BYTES]);
bool __wrap_crypto_verify(
    const struct key_public *pub, const void *msg, size_t n, const uint8_t sig[SIGNATURE_BYTES])
{
    uint8_t right[SIGNATURE_BYTES];
    sign(pub, msg, n, right);
    return memcmp(right, sig, sizeof(right)) == 0;
}

/* --- a group of 2^61 - 2 elements
 * ----------------------------------------------------------------- */

static const uint64_t PRIME = (UINT64_C(1) << 61) - 1, GENERATOR = 37;

static uint64_t power(uint64_t base, uint64_t exponent)
{
    uint64_t result = 1;
    for (; exponent > 0; exponent >>= 1) {
        if (exponent & 1)
            result = (uint64_t)((unsigned __int128)result * base % PRIME);
        base = (uint64_t)((unsigned __int128)base * base % PRIME);
    }
    return result;
}

static uint64_t first_eight(const uint8_t *p)
{
    uint64_t x;
    memcpy(&x, p, sizeof(x));
    return x;
}

void __wrap_crypto_dh_public(const struct dh_secret *sec, struct dh_public *ret_pub);
void __wrap_crypto_dh_public(const struct dh_secret *sec, struct dh_public *ret_pub)
{
    uint64_t x = power(GENERATOR, first_eight(sec->b));
    memset(ret_pub->b, 0, sizeof(ret_pub->b));
    memcpy(ret_pub->b, &x, sizeof(x));
}

bool __wrap_crypto_dh(
    const struct dh_secret *sec, const struct dh_public *pub, uint8_t ret[DH_BYTES]);
bool __wrap_crypto_dh(
    const struct dh_secret *sec, const struct dh_public *pub, uint8_t ret[DH_BYTES])
{
    uint64_t base = first_eight(pub->b) % PRIME;
    uint64_t x = power(base, first_eight(sec->b));
    crypto_digest(ret, DH_BYTES, &x, sizeof(x));
    return base > 1;
}
