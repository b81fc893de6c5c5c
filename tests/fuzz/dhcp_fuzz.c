/* dhcp_fuzz.c: a DHCP server's options in a client's line, and the files of the host's clients. */
#include <stdlib.h>
#include <string.h>

#include "base/domain.h"
#include "base/mem.h"
#include "fuzz.h"
#include "netcfg/host/dhcp_identity.h"
#include "netcfg/host/lease.h"

/* Accepted options are valid, and the store gives them back unchanged. */
static void try_line(const char *text)
{
    enum lease_event event;
    struct lease l, again = {0};
    struct err e = {0};
    struct buf first = BUF_INIT, second = BUF_INIT;
    if (lease_from_line("eth1", text, &event, &l, &e) < 0 || event != LEASE_BOUND)
        return;
    for (size_t i = 0; i < l.options.domains_n; i++)
        FUZZ_CHECK(domain_valid(l.options.domains[i]) && l.options.domains[i][0] != '~');
    lease_options_format(&l, &first);
    FUZZ_CHECK(lease_options_parse(buf_cstr(&first), &again));
    lease_options_format(&again, &second);
    FUZZ_CHECK(strcmp(buf_cstr(&first), buf_cstr(&second)) == 0);
    buf_done(&first);
    buf_done(&second);
}

static void try_files(const char *text)
{
    static const char *const clients[][5] = {
        {"/run/systemd/netif/leases/2", "/run/NetworkManager/devices/2"},
        {DHCP_PROCESS_UDHCPC},
        {DHCP_PROCESS_DHCPCD, "/var/lib/dhcpcd/eth1.lease", DHCP_FILE_DHCPCD_CONF,
            DHCP_FILE_DHCPCD_DUID},
        {DHCP_FILE_DHCLIENT, DHCP_FILE_DHCLIENT_CONF},
    };
    const struct netif link = {.name = "eth1", .index = 2};
    const struct ip address = {4, {192, 0, 2, 11}};
    for (size_t i = 0; i < ARRAY_LEN(clients); i++) {
        struct host_files files = {0};
        struct dhcp_identity found;
        for (const char *const *path = clients[i]; *path != NULL; path++)
            host_files_add(&files, *path, text);
        dhcp_identity_find(&files, &link, &address, &found);
        FUZZ_CHECK(found.id.n <= DHCP_ID_MAX && (found.program != NULL || found.id.n == 0));
        host_files_done(&files);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    char *text = mem_alloc(n + 1);
    if (n > 0)
        memcpy(text, p, n);
    try_line(text);
    try_files(text);
    free(text);
    return 0;
}
