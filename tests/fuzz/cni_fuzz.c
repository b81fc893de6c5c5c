/* cni_fuzz.c: a runtime's request: five lines with the variables CNI_…, then the configuration. */
#include <stdlib.h>
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "cni/routing.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    char *text = mem_alloc(n + 1), *rest = text, *lines[5];
    struct guest g = {.addresses = {{{{4, {10, 1, 0, 5}}, 24}, {4, {10, 1, 0, 1}}}},
        .addresses_n = 1,
        .router = "acme"};
    struct cni_request r;
    struct err e = {0};
    crypto_init();
    if (n)
        memcpy(text, p, n);
    for (size_t i = 0; i < ARRAY_LEN(lines); i++)
        lines[i] = strsep(&rest, "\n");
    const struct cni_environment env = {lines[0], lines[1], lines[2], lines[3], lines[4]};
    int code = cni_request_parse(
        &env, rest ? rest : "", rest ? n - (size_t)(rest - text) : 0, &r, &e);
    FUZZ_CHECK(r.version < CNI_VERSIONS && (code == 0 || e.what[0]));
    if (code == 0 && r.command <= CNI_CHECK) {
        FUZZ_CHECK(ifname_valid(r.attachment.port) && strlen(env.ifname) <= IFNAME_MAX);
        FUZZ_CHECK(attachment_has_source(r.attachment.source, PROTOCOL_CNI, r.attachment.network));
    }
    if (code == 0 && r.command == CNI_ADD) {
        FUZZ_CHECK(strcmp(value_get_text(r.attachment.spec, "switch"), r.attachment.overlay) == 0);
        FUZZ_CHECK(r.attachment.routes.n <= CONFIGURED_ROUTES_MAX);
        struct routing_plan plan = {0};
        if (routing_plan(&(struct routing){0}, &r.attachment.routes, &(struct router_networks){0},
                &g, &plan, &e) == 0)
            for (size_t i = 0; i < g.routes.n; i++)
                FUZZ_CHECK(guest_is_neighbor(&g, &g.routes.v[i].via));
        free(plan.missing.v);
        value_free(guest_result(&r, &g));
    }
    if (code == 0 && r.command == CNI_CHECK)
        FUZZ_CHECK(guest_as_added(&r, &g, &e) < 0 || g.addresses_n == 1);
    guest_done(&g);
    cni_request_done(&r);
    free(text);
    return 0;
}
