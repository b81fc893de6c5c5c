/* maker.c: every program leaves a trace of its own.
 *
 *   ifupdown, Proxmox VE   a stanza "iface NAME" in /etc/network/interfaces or interfaces.d,
 *                          unless it is a placeholder that nothing starts (base/ifupdown.h)
 *   netplan                /run/systemd/network/10-netplan-NAME.netdev, which only root may read
 *   systemd-networkd       a .netdev file with Name=NAME; what it configures has a state file
 *   NetworkManager         a state file of the interface's index, with nm-owned=true
 *   libvirt                /var/lib/libvirt/dnsmasq/NAME.macs
 *   containers             the names of their bridges
 *
 * The formats are those of Debian 12's packages (ifupdown 0.8.41, ifupdown2 3.0, systemd 252,
 * netplan 0.106, NetworkManager 1.42, libvirt 9.0) and Proxmox VE 8. */
#include "netcfg/host/maker.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

void host_files_add(struct host_files *l, const char *path, const char *text)
{
    struct host_file f = {mem_strdup(path), mem_strdup(text)};
    size_t i = l->n;
    VEC_PUSH(l, f);
    for (; i > 0 && strcmp(l->v[i - 1].path, path) > 0; i--)
        l->v[i] = l->v[i - 1];
    l->v[i] = f;
}

void host_files_done(struct host_files *l)
{
    for (size_t i = 0; i < l->n; i++) {
        free(l->v[i].path);
        free(l->v[i].text);
    }
    free(l->v);
    *l = (struct host_files){0};
}

/* --- reading ---------------------------------------------------------------------------------- */

/* The text of a file, NULL when it is not there. */
static const char *text_of(const struct host_files *f, const char *path)
{
    size_t from = 0, to = f->n;
    while (from < to) {
        size_t middle = from + (to - from) / 2;
        int c = strcmp(f->v[middle].path, path);
        if (c == 0)
            return f->v[middle].text;
        if (c < 0)
            from = middle + 1;
        else
            to = middle;
    }
    return NULL;
}

static bool starts(const char *text, const char *with)
{
    return strncmp(text, with, strlen(with)) == 0;
}

static bool ends(const char *text, const char *with)
{
    size_t n = strlen(text), k = strlen(with);
    return n >= k && strcmp(text + n - k, with) == 0;
}

/* Walks the lines, without the blanks around them; "" at most `n` bytes of each. */
static bool line_next(const char **cursor, char *ret, size_t n)
{
    const char *p = *cursor;
    if (!p || !*p)
        return false;
    size_t len = strcspn(p, "\n");
    *cursor = p + len + (p[len] == '\n');
    for (; len && isspace((unsigned char)*p); len--)
        p++;
    while (len && isspace((unsigned char)p[len - 1]))
        len--;
    snprintf(ret, n, "%.*s", (int)(len < n ? len : n - 1), p);
    return true;
}

enum { LINE_BYTES = 256 };

static bool has_line(const char *text, const char *wanted)
{
    char line[LINE_BYTES];
    while (line_next(&text, line, sizeof(line)))
        if (strcmp(line, wanted) == 0)
            return true;
    return false;
}

/* The value of the first "KEY=VALUE" below [section]; section NULL: anywhere. */
static bool value_in(
    const char *text, const char *section, const char *key, char *ret_value, size_t n)
{
    char line[LINE_BYTES];
    size_t k = strlen(key), s = section ? strlen(section) : 0;
    bool in = !section;
    while (line_next(&text, line, sizeof(line))) {
        if (section && line[0] == '[')
            in = strncmp(line + 1, section, s) == 0 && line[1 + s] == ']';
        if (!in || strncmp(line, key, k) != 0)
            continue;
        const char *p = line + k + strspn(line + k, " \t");
        if (*p != '=')
            continue;
        p++;
        snprintf(ret_value, n, "%s", p + strspn(p, " \t"));
        return true;
    }
    return false;
}

/* --- the programs ----------------------------------------------------------------------------- */

static bool found(struct made *ret, enum maker by, bool only_sets, const char *where)
{
    *ret = (struct made){.by = by, .only_sets = only_sets};
    snprintf(ret->where, sizeof(ret->where), "%.*s", (int)sizeof(ret->where) - 1, where);
    return true;
}

static const char INTERFACES[] = "/etc/network/interfaces";

bool maker_host_is_proxmox(const struct host_files *f)
{
    return text_of(f, "/etc/pve") != NULL;
}

/* Proxmox VE writes ifupdown's main file itself, and its virtual networks into a second one. */
static bool is_proxmox(const struct host_files *f, const char *path)
{
    return maker_host_is_proxmox(f) &&
           (strcmp(path, INTERFACES) == 0 || strcmp(path, "/etc/network/interfaces.d/sdn") == 0);
}

static enum maker manager_of_file(const struct host_files *f, const char *path)
{
    return is_proxmox(f, path) ? MAKER_PROXMOX : MAKER_IFUPDOWN;
}

/* The first file with a stanza of the interface that is, or is not, a placeholder. */
static const char *file_with_stanza(const struct host_files *f, const char *name, bool placeholder)
{
    for (size_t i = 0; i < f->n; i++) {
        const char *text = starts(f->v[i].path, INTERFACES) ? f->v[i].text : "", *stanza;
        while ((stanza = ifupdown_next_stanza(&text, name)))
            if (ifupdown_is_placeholder(stanza) == placeholder)
                return f->v[i].path;
    }
    return NULL;
}

bool maker_stops_forwarding(const struct host_files *f, const char *name)
{
    for (size_t i = 0; i < f->n; i++) {
        const char *text = starts(f->v[i].path, INTERFACES) ? f->v[i].text : "", *stanza;
        while ((stanza = ifupdown_next_stanza(&text, name)))
            if (ifupdown_stanza_stops_forwarding(stanza))
                return true;
    }
    return false;
}

static bool by_started_placeholder(const struct host_files *f, const char *name, struct made *ret)
{
    char starter[IFUPDOWN_STARTER_BYTES];
    const char *path = file_with_stanza(f, name, true);
    for (size_t i = 0; path && i < f->n; i++) {
        if (!starts(f->v[i].path, INTERFACES) || !ifupdown_starts(f->v[i].text, name, starter))
            continue;
        found(ret, manager_of_file(f, path), false, path);
        snprintf(ret->starter, sizeof(ret->starter), "\"%s\" in %.*s", starter, MAKER_WHERE_MAX,
            f->v[i].path);
        return true;
    }
    return false;
}

static bool by_ifupdown(
    const struct host_files *f, const struct netif *l, bool made, struct made *ret)
{
    char state[LINE_BYTES];
    const char *path = file_with_stanza(f, l->name, false);
    if (path)
        return found(ret, manager_of_file(f, path), !made, path);
    if (made && by_started_placeholder(f, l->name, ret))
        return true;
    /* Brought up by it, and taken out of the file since. */
    path = "/run/network/ifstate";
    const char *text = text_of(f, path);
    return text && value_in(text, NULL, l->name, state, sizeof(state)) &&
           found(ret, MAKER_IFUPDOWN, !made, path);
}

static bool by_netdev(const struct host_files *f, const struct netif *l, struct made *ret)
{
    char name[LINE_BYTES], netplan[64];
    snprintf(netplan, sizeof(netplan), "-netplan-%s.netdev", l->name);
    for (size_t i = 0; i < f->n; i++) {
        const char *path = f->v[i].path;
        if (!ends(path, ".netdev"))
            continue;
        if (ends(path, netplan))
            return found(ret, MAKER_NETPLAN, false, path);
        if (value_in(f->v[i].text, "NetDev", "Name", name, sizeof(name)) &&
            strcmp(name, l->name) == 0)
            return found(
                ret, strstr(path, "-netplan-") ? MAKER_NETPLAN : MAKER_NETWORKD, false, path);
    }
    return false;
}

static const char *networkd_state(const struct host_files *f, const struct netif *l)
{
    char path[64];
    snprintf(path, sizeof(path), "/run/systemd/netif/links/%u", l->index);
    return text_of(f, path);
}

bool maker_is_configuring(const struct host_files *f, const struct netif *l)
{
    const char *text = networkd_state(f, l);
    return text && has_line(text, "ADMIN_STATE=configuring");
}

/* What networkd applies to a link that it need not have made. */
static bool by_networkd(const struct host_files *f, const struct netif *l, struct made *ret)
{
    char file[LINE_BYTES];
    const char *text = networkd_state(f, l);
    if (!text || !value_in(text, NULL, "NETWORK_FILE", file, sizeof(file)) || file[0] != '/' ||
        has_line(text, "ADMIN_STATE=unmanaged"))
        return false;
    return found(ret, strstr(file, "-netplan-") ? MAKER_NETPLAN : MAKER_NETWORKD, true, file);
}

static bool by_networkmanager(
    const struct host_files *f, const struct netif *l, bool made, struct made *ret)
{
    char path[64];
    snprintf(path, sizeof(path), "/run/NetworkManager/devices/%u", l->index);
    const char *text = text_of(f, path);
    bool owns = text && has_line(text, "nm-owned=true");
    if (!text || (made ? !owns : !has_line(text, "managed=true")))
        return false;
    return found(ret, MAKER_NETWORKMANAGER, !owns, path);
}

static bool by_libvirt(const struct host_files *f, const struct netif *l, struct made *ret)
{
    static const char *const traces[] = {"macs", "status"};
    char path[96];
    for (size_t i = 0; i < ARRAY_LEN(traces); i++) {
        snprintf(path, sizeof(path), "/var/lib/libvirt/dnsmasq/%s.%s", l->name, traces[i]);
        if (text_of(f, path))
            return found(ret, MAKER_LIBVIRT, false, path);
    }
    return false;
}

/* '#' is one decimal digit or more, '%' twelve hexadecimal ones. */
static bool looks_like(const char *name, const char *pattern)
{
    for (; *pattern; pattern++) {
        size_t n = *pattern == '#'   ? strspn(name, "0123456789")
                   : *pattern == '%' ? strspn(name, "0123456789abcdef")
                                     : *name == *pattern;
        if (n == 0 || (*pattern == '%' && n != 12))
            return false;
        name += n;
    }
    return *name == '\0';
}

static bool by_name(const struct netif *l, struct made *ret)
{
    static const struct {
        const char *pattern;
        enum maker by;
    } rows[] = {
        {"virbr#", MAKER_LIBVIRT}, {"docker#", MAKER_DOCKER}, {"docker_gwbridge", MAKER_DOCKER},
        {"br-%", MAKER_DOCKER}, /* the network's id */
        {"podman#", MAKER_PODMAN}, {"cni-podman#", MAKER_PODMAN}, {"lxcbr#", MAKER_LXC},
        {"lxdbr#", MAKER_INCUS}, {"incusbr#", MAKER_INCUS},
        {"fwbr#i#", MAKER_PROXMOX}, /* the firewall of guest # */
        {"vmbr#v#", MAKER_PROXMOX}, /* a guest's VLAN on a bridge that filters none */
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        if (looks_like(l->name, rows[i].pattern))
            return found(ret, rows[i].by, false, "");
    return false;
}

void maker_find(const struct host_files *f, const struct netif *l, struct made *ret)
{
    bool is_made = l->kind != LINK_OTHER || l->kind_text[0]; /* hardware only gets settings */
    *ret = (struct made){0};
    if (maker_is_taken_over(f, l->name))
        return;
    if (is_made && (by_networkmanager(f, l, true, ret) || by_netdev(f, l, ret) ||
                       by_ifupdown(f, l, true, ret) || by_libvirt(f, l, ret) || by_name(l, ret)))
        return;
    if (!is_made && by_ifupdown(f, l, false, ret))
        return;
    if (!by_networkmanager(f, l, false, ret))
        by_networkd(f, l, ret);
}

bool maker_has_placeholder(const struct host_files *f, const char *ifname)
{
    return file_with_stanza(f, ifname, true) != NULL;
}

bool maker_is_taken_over(const struct host_files *f, const char *ifname)
{
    char line[LINE_BYTES];
    snprintf(line, sizeof(line), "taken %s", ifname);
    return has_line(text_of(f, MAKER_TAKEN_OVER), line);
}

/* --- what keeps them off ---------------------------------------------------------------------- */

const char *maker_text(enum maker m)
{
    static const char *const text[MAKER_COUNT] = {
        [MAKER_UNKNOWN] = "another program",
        [MAKER_PROXMOX] = "Proxmox VE",
        [MAKER_IFUPDOWN] = "ifupdown",
        [MAKER_NETPLAN] = "netplan",
        [MAKER_NETWORKD] = "systemd-networkd",
        [MAKER_NETWORKMANAGER] = "NetworkManager",
        [MAKER_LIBVIRT] = "libvirt",
        [MAKER_DOCKER] = "Docker",
        [MAKER_PODMAN] = "Podman",
        [MAKER_LXC] = "LXC",
        [MAKER_INCUS] = "Incus",
    };
    return text[m];
}

static void unmanaged_devices(const char *const *ours, size_t n, struct buf *ret)
{
    buf_add_str(ret, "/etc/NetworkManager/conf.d/kar.conf: [keyfile] unmanaged-devices+=");
    for (size_t i = 0; i < n; i++)
        buf_printf(ret, "%sinterface-name:%s", i ? ";" : "", ours[i]);
    if (n == 0)
        buf_add_str(ret, "interface-name:NAME");
}

void maker_keep_off(enum maker m, const char *const *ours, size_t ours_n, struct buf *ret)
{
    switch (m) {
    case MAKER_PROXMOX:
    case MAKER_IFUPDOWN:
        buf_add_str(
            ret, "no stanza for them in /etc/network/interfaces, except kar's for Proxmox VE");
        break;
    case MAKER_NETPLAN:
    case MAKER_NETWORKD: /* Name= also means alternative names, and all of kar's have one */
        buf_add_str(ret, "/etc/systemd/network/05-kar.network: [Match] Name=kard-* [Link] "
                         "Unmanaged=yes");
        break;
    case MAKER_NETWORKMANAGER:
        unmanaged_devices(ours, ours_n, ret);
        break;
    default:
        buf_add_str(ret, "no setting is needed, because it configures only its own interfaces");
        break;
    }
}
