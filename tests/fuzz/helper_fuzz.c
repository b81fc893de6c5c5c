/* helper_fuzz.c: what the root helper parses. An accepted request has only harmless values, an
 * edit of a configuration file can be undone, and a guest's name is short and printable. */
#include <string.h>

#include "base/addr.h"
#include "base/mem.h"
#include "fuzz.h"
#include "helper/frr_parse.h"
#include "helper/guest_parse.h"
#include "helper/interfaces.h"
#include "helper/network_file.h"
#include "helper/request.h"
#include "helper/resolv_conf.h"

static void check_request(const uint8_t *p, size_t n)
{
    struct request q;
    bool accepted = request_parse((const char *)p, n, &q, NULL) == 0;
    for (size_t i = 0; accepted && i < q.n; i++) {
        const char *value = q.v[i].value;
        FUZZ_CHECK(q.verb->keys & 1u << q.v[i].key);
        FUZZ_CHECK(value[0] && value[0] != '-' && value[0] != '.');
        FUZZ_CHECK(!strpbrk(value, "/ \t\n#;*?[]$`'\"\\=,%"));
    }
    FUZZ_CHECK(q.n <= REQUEST_ARGS_MAX);
    request_done(&q);
}

static void check_interfaces(const char *text)
{
    struct strings links = {0}, none = {0};
    struct interfaces_notes notes = {0};
    struct buf edited = BUF_INIT, restored = BUF_INIT;
    strings_split(&links, "eth0 br0");
    interfaces_edit(text, &links, &edited, &notes);
    interfaces_edit(buf_cstr(&edited), &none, &restored, &notes);
    FUZZ_CHECK(strstr(text, "#kar-") || strcmp(text, buf_cstr(&restored)) == 0);
    interfaces_notes_done(&notes);
    strings_done(&links);
    buf_done(&edited);
    buf_done(&restored);
}

static void check_network_file(const char *text)
{
    struct strings losses = {0};
    struct ip ip;
    network_file_losses(text, &losses);
    for (size_t i = 0; i < losses.n; i++)
        FUZZ_CHECK(!strchr(losses.v[i], '\n'));
    for (const char *p = text; ip_scan(&p, &ip);)
        FUZZ_CHECK(ip.family == 4 || ip.family == 6);
    strings_done(&losses);
}

static void check_resolv_conf(const char *text)
{
    struct strings servers = {0}, search = {0}, none = {0};
    struct buf edited = BUF_INIT, restored = BUF_INIT;
    strings_add(&servers, "192.0.2.53");
    strings_add(&search, "example.org");
    resolv_conf_edit(text, &servers, &search, &edited);
    resolv_conf_edit(buf_cstr(&edited), &none, &none, &restored);
    FUZZ_CHECK(strstr(text, "kar") ||
               (text_starts(buf_cstr(&restored), text) && restored.n <= strlen(text) + 1));
    strings_done(&servers);
    strings_done(&search);
    buf_done(&edited);
    buf_done(&restored);
}

static void check_name(struct guest_name name)
{
    FUZZ_CHECK(name.s[GUEST_NAME_MAX] == '\0');
    for (const char *c = name.s; *c; c++)
        FUZZ_CHECK(*c >= ' ' && *c <= '~');
}

static void check_guest(const uint8_t *p, size_t n)
{
    char *text = mem_alloc(n + 1), link[IFNAME_BYTES];
    uint32_t parent;
    if (n)
        memcpy(text, p, n);
    struct container c = guest_parse_cgroup(text);
    check_name(c.name);
    FUZZ_CHECK(c.id[strspn(c.id, "0123456789abcdef")] == '\0'); /* it becomes part of a path */
    check_name(guest_parse_qemu(text, n));
    check_name(guest_parse_conmon(text, n));
    check_name(guest_parse_docker(text, n));
    check_name(guest_parse_lxc(text));
    check_name(guest_parse_stat(text, &parent));
    FUZZ_CHECK(guest_parse_mtu(text, n) <= UINT16_MAX);
    FUZZ_CHECK(!guest_parse_fdinfo(text, link) || link[0]);
    free(text);
}

static void check_frr(const uint8_t *p, size_t n)
{
    struct strings commands = {0};
    struct map prefixes = MAP_INIT;
    (void)frr_parse_summary((const char *)p, n, &commands, NULL);
    for (size_t i = 0; i < commands.n; i++)
        FUZZ_CHECK(strncmp(commands.v[i], "show bgp ", 9) == 0 && !strpbrk(commands.v[i], "\n|;"));
    (void)frr_parse_advertised((const char *)p, n, &prefixes, NULL);
    strings_done(&commands);
    map_done(&prefixes);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    char *text = mem_strndup((const char *)p, n);
    check_request(p, n);
    check_frr(p, n);
    (void)frr_parse_forwards_ipv6(text);
    check_guest(p, n);
    check_interfaces(text);
    check_network_file(text);
    check_resolv_conf(text);
    free(text);
    return 0;
}
