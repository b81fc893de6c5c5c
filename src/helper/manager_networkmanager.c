/* manager_networkmanager.c: NetworkManager, also where netplan writes its profiles. The file is
 * written wherever it is installed: it would claim a NIC that ifupdown no longer lists. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "helper/manager.h"
#include "helper/system.h"

static const char CONF[] = "/etc/NetworkManager/conf.d/zz-kar.conf";
static const char STATES[] = "/run/NetworkManager/devices";

static bool is_installed(void)
{
    return system_exists("/etc/NetworkManager/conf.d");
}

static bool manages(const char *link)
{
    char *state = system_link_state(STATES, link);
    bool managed = text_after(state, "managed=true") != NULL;
    free(state);
    return managed;
}

static bool manages_any(const struct strings *links)
{
    for (size_t i = 0; i < links->n; i++)
        if (manages(links->v[i]))
            return true;
    return false;
}

/* nmcli prints lines such as "IP4.DNS[1]:192.0.2.53". */
void networkmanager_dns(const char *link, struct strings *ret_servers, struct strings *ret_search)
{
    struct buf out = BUF_INIT;
    if (manages(link))
        system_run(ARGV("nmcli", "--terse", "--escape", "no", "--fields", "IP4,IP6", "device",
                       "show", link),
            NULL, &out, NULL);
    for (const char *p = buf_cstr(&out); *p; p += text_line_bytes(p)) {
        const char *field = p + strcspn(p, ".\n"), *value = p + strcspn(p, ":\n");
        if (*value == ':' && text_starts(field, ".DNS["))
            strings_split(ret_servers, value + 1);
        if (*value == ':' && (text_starts(field, ".DOMAIN[") || text_starts(field, ".SEARCHES[")))
            strings_split(ret_search, value + 1);
    }
    buf_done(&out);
}

/* The services of the link's active profile, which is a key file. */
static void inspect_profile(const char *link, const char *path, struct findings *ret)
{
    static const struct {
        const char *line, *service;
    } services[] = {
        {"method=shared", "DHCP and NAT for other hosts"},
        {"[802-1x]", "802.1X authentication"},
        {"[wifi]", "the Wi-Fi connection"},
        {"[ethtool]", "ethtool settings"},
        {"[sriov]", "SR-IOV settings"},
        {"[tc]", "traffic control"},
        {"zone=", "the firewalld zone"},
    };
    struct strings uuid = {0};
    char *state = system_link_state(STATES, link), *text = system_text(path);
    strings_split(&uuid, text_after(state, "connection-uuid="));
    bool active = uuid.n && text_after(text, what("uuid=%s", uuid.v[0]));
    findings_add_addresses(ret, active ? text : NULL);
    for (size_t i = 0; active && i < ARRAY_LEN(services); i++) {
        const char *rest = text_after(text, services[i].line);
        if (rest &&
            !(services[i].line[0] == '[' && text_starts(rest, "\n\n"))) /* an empty section */
            strings_add(&ret->warnings,
                what("NetworkManager will no longer provide %s on %s", services[i].service, link));
    }
    strings_done(&uuid);
    free(state);
    free(text);
}

static int inspect(const struct strings *links, struct findings *ret, struct err *e)
{
    struct strings profiles = {0};
    (void)e;
    system_glob("/etc/NetworkManager/system-connections/*", &profiles);
    system_glob("/run/NetworkManager/system-connections/netplan-*", &profiles);
    for (size_t i = 0; i < links->n; i++)
        for (size_t k = 0; k < profiles.n && manages(links->v[i]); k++)
            inspect_profile(links->v[i], profiles.v[k], ret);
    strings_done(&profiles);
    if (manages_any(links))
        strings_add(&ret->managers, "NetworkManager");
    if (is_installed())
        strings_add(&ret->files, CONF);
    return 0;
}

static int exclude(const struct strings *links, struct err *e)
{
    struct buf text = BUF_INIT;
    if (links->n == 0 || !is_installed())
        return system_remove(CONF, e);
    buf_add_str(&text, MANAGER_FILE_HEAD "[keyfile]\nunmanaged-devices+=");
    for (size_t i = 0; i < links->n; i++)
        buf_printf(&text, "%sinterface-name:=%s", i ? "," : "", links->v[i]);
    buf_add_byte(&text, '\n');
    int r = system_write(CONF, buf_cstr(&text), e);
    buf_done(&text);
    return r;
}

/* A reload would deactivate a device that becomes unmanaged. A restart leaves it as it is. */
static int detach(const struct strings *links, struct err *e)
{
    (void)links;
    if (!system_exists(STATES))
        return 0;
    return system_run(ARGV("systemctl", "try-restart", "NetworkManager.service"), NULL, NULL, e);
}

/* Activates the first profile that names the link and would be activated at boot. */
static int activate(const char *link, const struct strings *profiles, struct err *e)
{
    for (size_t i = 0; i < profiles->n; i++) {
        struct buf out = BUF_INIT;
        system_run(ARGV("nmcli", "--get-values", "connection.interface-name,connection.autoconnect",
                       "connection", "show", "uuid", profiles->v[i]),
            NULL, &out, NULL);
        bool matches = strcmp(buf_cstr(&out), what("%s\nyes\n", link)) == 0;
        buf_done(&out);
        if (matches)
            return system_run(
                ARGV("nmcli", "--wait", "0", "connection", "up", "uuid", profiles->v[i]), NULL,
                NULL, e);
    }
    return 0;
}

/* It claims a NIC by itself, but only observes a bridge, bond or VLAN that exists already, and
 * removes its addresses. Their profiles have to be activated. */
static int attach(const struct strings *links, struct err *e)
{
    struct strings profiles = {0};
    struct buf out = BUF_INIT;
    if (!system_exists(STATES))
        return 0;
    int r = system_run(
        ARGV("systemctl", "try-reload-or-restart", "NetworkManager.service"), NULL, NULL, e);
    if (r == 0) /* it fails if NetworkManager is stopped */
        system_run(ARGV("nmcli", "--get-values", "UUID", "connection", "show"), NULL, &out, NULL);
    for (const char *p = buf_cstr(&out); *p; p += text_line_bytes(p))
        strings_split(&profiles, p);
    for (size_t i = 0; i < links->n; i++) {
        char *uevent = system_text(what("/sys/class/net/%s/uevent", links->v[i]));
        int failed = text_after(uevent, "DEVTYPE=")
                         ? activate(links->v[i], &profiles, r < 0 ? NULL : e)
                         : 0;
        r = r < 0 ? r : failed;
        free(uevent);
    }
    strings_done(&profiles);
    buf_done(&out);
    return r;
}

const struct manager manager_networkmanager = {inspect, exclude, detach, attach};
