/* resolv_conf_fuzz.c: the host's resolv.conf. Its options stay within their ranges. */
#include "fuzz.h"
#include "guest/resolv_conf.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct buf text = BUF_INIT;
    buf_add(&text, p, n);
    const struct resolv_conf c = resolv_conf_parse(buf_cstr(&text), RESOLV_CONF_SERVERS_USED);
    FUZZ_CHECK(c.servers.n <= RESOLV_CONF_SERVERS_USED);
    FUZZ_CHECK(c.retry.timeout_s >= 1 && c.retry.timeout_s <= 30);
    FUZZ_CHECK(c.retry.attempts >= 1 && c.retry.attempts <= 5);
    buf_done(&text);
    return 0;
}
