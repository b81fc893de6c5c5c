/* guest_parse.c: see guest_parse.h. */
#include "helper/guest_parse.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "helper/text.h"

enum { ID_SHOWN = 12 /* as by podman ps and docker ps */, PROXMOX_ID_MAX = 9 };

static struct guest_name name_of(const char *text, size_t n)
{
    struct guest_name name = {{0}};
    memcpy(name.s, text, n < GUEST_NAME_MAX ? n : GUEST_NAME_MAX);
    text_sanitize(name.s);
    return name;
}

/* --- arguments -------------------------------------------------------------------------------- */

static const char *option_value(const char *arguments, size_t n, const char *option)
{
    for (size_t at = 0; at < n;) {
        const char *word = arguments + at;
        at += strlen(word) + 1;
        if (at < n && (strcmp(word, option) == 0 || strcmp(word, "--name") == 0))
            return arguments + at;
    }
    return "";
}

/* In QEMU's options a comma ends a value, and two stand for one. Returns the next option. */
static const char *qemu_value(const char *text, struct guest_name *ret)
{
    size_t n = 0;
    *ret = (struct guest_name){{0}};
    for (; *text && (*text != ',' || *++text == ','); text++)
        if (n < GUEST_NAME_MAX)
            ret->s[n++] = *text;
    text_sanitize(ret->s);
    return text;
}

/* "web1,debug-threads=on" and "process=x,guest=web1" both mean web1. */
struct guest_name guest_parse_qemu(const char *arguments, size_t n)
{
    const char *option = option_value(arguments, n, "-name");
    struct guest_name name = {{0}}, other;
    if (option[strcspn(option, "=,")] != '=')
        option = qemu_value(option, &name);
    while (*option)
        option = text_starts(option, "guest=") ? qemu_value(option + strlen("guest="), &name)
                                               : qemu_value(option, &other);
    return name;
}

struct guest_name guest_parse_conmon(const char *arguments, size_t n)
{
    const char *name = option_value(arguments, n, "-n");
    return name_of(name, strlen(name));
}

uint32_t guest_parse_mtu(const char *arguments, size_t n)
{
    static const char *const keys[] = {"host_mtu=", "\"host_mtu\":"}; /* also as JSON */
    unsigned long least = 0;
    for (const char *p = arguments; p < arguments + n; p += strlen(p) + 1) {
        for (size_t k = 0; k < ARRAY_LEN(keys); k++) {
            const char *at = strstr(p, keys[k]);
            unsigned long mtu = at ? strtoul(at + strlen(keys[k]), NULL, 10) : 0;
            least = mtu && mtu <= UINT16_MAX && (!least || mtu < least) ? mtu : least;
        }
    }
    return (uint32_t)least;
}

/* --- containers ------------------------------------------------------------------------------- */

/* systemd writes characters that a unit's name may not have as \xHH. */
static struct guest_name unescape(const char *text, size_t n)
{
    struct guest_name name = {{0}};
    for (size_t i = 0, at = 0; i < n && at < GUEST_NAME_MAX; i++) {
        char c = text[i];
        if (c == '\\' && i + 3 < n && text[i + 1] == 'x') {
            const char digits[] = {text[i + 2], text[i + 3], '\0'};
            c = (char)strtoul(digits, NULL, 16);
            i += 3;
        }
        name.s[at++] = (char)(c ? c : '?');
    }
    text_sanitize(name.s);
    return name;
}

static bool parse_component(const char *part, size_t n, struct container *ret)
{
    static const struct {
        const char *prefix, *suffix;
        bool has_id;
        struct container container;
    } forms[] = {
        {"machine-", ".scope", false, {.manager = CONTAINER_OTHER}}, /* systemd-machined */
        {"systemd-nspawn@", ".service", false, {.manager = CONTAINER_OTHER}},
        {"lxc.payload.", "", false, {.manager = CONTAINER_OTHER}}, /* LXC and Incus */
        {"cri-containerd-", ".scope", true, {.manager = CONTAINER_OTHER}},
        {"libpod-", ".scope", true, {.manager = CONTAINER_PODMAN}},
        {"docker-", ".scope", true, {.manager = CONTAINER_DOCKER}},
        /* The same without systemd's driver, and in a service of Podman's Quadlet. */
        {"libpod-", "", true, {.manager = CONTAINER_PODMAN}},
        {"", "", true, {.manager = CONTAINER_DOCKER}},
        {"libpod-payload-", "", true, {.manager = CONTAINER_PODMAN}},
    };
    for (size_t i = 0; i < ARRAY_LEN(forms); i++) {
        size_t prefix = strlen(forms[i].prefix), suffix = strlen(forms[i].suffix);
        if (n <= prefix + suffix || !text_starts(part, forms[i].prefix) ||
            !text_starts(part + n - suffix, forms[i].suffix))
            continue;
        const char *name = part + prefix;
        size_t name_n = n - prefix - suffix;
        if (forms[i].has_id &&
            (name_n != CONTAINER_ID_BYTES - 1 || strspn(name, "0123456789abcdef") != name_n))
            continue;
        *ret = forms[i].container;
        ret->name = unescape(name, forms[i].has_id ? ID_SHOWN : name_n);
        memcpy(ret->id, name, forms[i].has_id ? name_n : 0);
        return true;
    }
    return false;
}

/* "0::/lxc/101/ns/init.scope" */
static bool parse_proxmox(const char *line, struct container *ret)
{
    const char *path = line + strcspn(line, "/\n");
    if (!text_starts(path, "/lxc/"))
        return false;
    const char *id = path + strlen("/lxc/");
    size_t n = strspn(id, "0123456789");
    if (n == 0 || n > PROXMOX_ID_MAX || n != strcspn(id, "/\n"))
        return false;
    *ret = (struct container){.manager = CONTAINER_PROXMOX, .name = name_of(id, n)};
    memcpy(ret->id, id, n);
    return true;
}

struct container guest_parse_cgroup(const char *text)
{
    struct container c = {0};
    for (const char *part = text; *part;) {
        size_t n = strcspn(part, "/\n");
        bool starts_line = part == text || part[-1] == '\n';
        if ((starts_line && parse_proxmox(part, &c)) || parse_component(part, n, &c))
            break;
        part += n + (part[n] != '\0');
    }
    return c;
}

struct guest_name guest_parse_docker(const char *json, size_t n)
{
    struct value *config = NULL;
    (void)value_from_json(json, n, &config, NULL);
    const char *text = value_get_text(config, "Name");
    text = text ? text + (text[0] == '/') : "";
    struct guest_name name = name_of(text, strlen(text));
    value_free(config);
    return name;
}

struct guest_name guest_parse_lxc(const char *text)
{
    const char *name = text_after(text, "lxc.uts.name = ");
    return name ? name_of(name, strcspn(name, "\n")) : name_of("", 0);
}

/* --- processes -------------------------------------------------------------------------------- */

/* "PID (NAME) STATE PARENT ...", where NAME may have parentheses. */
struct guest_name guest_parse_stat(const char *text, uint32_t *ret_parent)
{
    const char *open = strchr(text, '('), *close = open ? strrchr(open, ')') : NULL;
    bool valid = close && strlen(close) > strlen(") S ");
    *ret_parent = valid ? (uint32_t)strtoul(close + strlen(") S "), NULL, 10) : 0;
    return valid ? name_of(open + 1, (size_t)(close - open - 1)) : name_of("", 0);
}

bool guest_parse_fdinfo(const char *text, char ret_link[IFNAME_BYTES])
{
    const char *link = text_after(text, "iff:\t");
    size_t n = link ? strcspn(link, "\n") : 0;
    if (n == 0 || n >= IFNAME_BYTES)
        return false;
    snprintf(ret_link, IFNAME_BYTES, "%.*s", (int)n, link);
    return true;
}
