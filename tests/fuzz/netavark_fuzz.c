/* netavark_fuzz.c: the JSON that Podman and netavark send, as the input of each command. */
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "cni/netavark.h"
#include "fuzz.h"

static const char OVERLAY[] =
    "{\"spec\": {\"router\": \"acme\", \"subnet\": [\"10.1.0.0/24\", \"fd00:1::/64\"]}}";

static void check_setup(struct netavark_request *r)
{
    const struct guest g = {.addresses = {{{{4, {10, 1, 0, 5}}, 24}, {4, {10, 1, 0, 1}}}},
        .addresses_n = 1,
        .router = "acme"};
    const struct attachment *a = &r->attachment;
    struct value *overlay = NULL;
    FUZZ_CHECK(value_from_json(OVERLAY, strlen(OVERLAY), &overlay, NULL) == 0);
    netavark_drop_derived_address(r, overlay);
    FUZZ_CHECK(strcmp(value_get_text(a->spec, "switch"), a->overlay) == 0);
    FUZZ_CHECK(ifname_valid(value_get_text(a->spec, "peer")));
    FUZZ_CHECK(a->routes.n <= CONFIGURED_ROUTES_MAX);
    value_free(netavark_status(r, &g));
    value_free(overlay);
}

/* Podman refuses an answer with another name. */
static void check_create(const struct netavark_request *r)
{
    struct value *network = netavark_network(r);
    FUZZ_CHECK(value_equal(value_get(network, "name"), value_get(r->input, "name")));
    value_free(network);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    char source[ATTACHMENT_SOURCE] = "", port[OBJECT_NAME_MAX + 1] = "";
    crypto_init();
    for (enum netavark_command command = 0; command <= NETAVARK_TEARDOWN; command++) {
        struct netavark_request r;
        const struct attachment *a = &r.attachment;
        struct err e = {0};
        int result = netavark_request_parse(
            command, "/run/netns/a", n ? (const char *)p : "", n, &r, &e);
        FUZZ_CHECK(result == 0 || e.what[0]);
        if (result == 0 && command == NETAVARK_CREATE)
            check_create(&r);
        if (result == 0 && command == NETAVARK_SETUP) {
            FUZZ_CHECK(attachment_has_source(a->source, PROTOCOL_NETAVARK, a->network));
            check_setup(&r);
            memcpy(source, a->source, sizeof(source));
            memcpy(port, a->port, sizeof(port));
        }
        if (command == NETAVARK_TEARDOWN && source[0]) /* it finds the port of every setup */
            FUZZ_CHECK(result == 0 && strcmp(source, a->source) == 0 && strcmp(port, a->port) == 0);
        netavark_request_done(&r);
    }
    return 0;
}
