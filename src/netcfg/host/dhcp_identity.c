/* dhcp_identity.c: reads the state of systemd-networkd, NetworkManager, udhcpc, dhcpcd and
 * dhclient.
 */
#include "netcfg/host/dhcp_identity.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

enum { ID_TYPE_ETHERNET = 1, ID_TYPE_DUID = 255, IAID_BYTES = 4, PATH_BYTES = 64 };

/* --- identifiers ------------------------------------------------------------------------------ */

static bool append(struct dhcp_id *id, const void *p, size_t n)
{
    if (n > (size_t)DHCP_ID_MAX - id->n)
        return false;
    memcpy(id->b + id->n, p, n);
    id->n = (uint8_t)(id->n + n);
    return true;
}

struct dhcp_id dhcp_id_of_mac(const struct mac *mac)
{
    struct dhcp_id id = {.n = 1, .b = {ID_TYPE_ETHERNET}};
    (void)append(&id, mac->b, sizeof(mac->b));
    return id;
}

/* RFC 4361: the DUID follows. Both dhclient and dhcpcd take the IAID from the MAC address. */
static struct dhcp_id duid_head(const struct mac *mac)
{
    struct dhcp_id id = {.n = 1, .b = {ID_TYPE_DUID}};
    (void)append(&id, mac->b + sizeof(mac->b) - IAID_BYTES, IAID_BYTES);
    return id;
}

bool dhcp_id_append_hex(struct dhcp_id *id, const char *text)
{
    struct dhcp_id out = *id;
    while (isxdigit((unsigned char)text[0])) {
        char digits[3] = {text[0], isxdigit((unsigned char)text[1]) ? text[1] : '\0'};
        uint8_t byte = (uint8_t)strtoul(digits, NULL, 16);
        if (!append(&out, &byte, 1))
            return false;
        text += strlen(digits);
        text += *text == ':';
    }
    if (out.n == id->n || (*text != '\0' && *text != ';' && !isspace((unsigned char)*text)))
        return false;
    *id = out;
    return true;
}

/* "text", with the octal escapes that dhclient writes. */
static bool append_quoted(struct dhcp_id *id, const char *text)
{
    struct dhcp_id out = *id;
    if (*text++ != '"')
        return false;
    while (*text != '"') {
        uint8_t byte = (uint8_t)*text++;
        if (byte == '\\' && strspn(text, "01234567") >= 3) {
            byte = (uint8_t)strtoul((char[]){text[0], text[1], text[2], '\0'}, NULL, 8);
            text += 3;
        } else if (byte == '\\' && *text != '\0') {
            byte = (uint8_t)*text++;
        } else if (byte == '\0') {
            return false;
        }
        if (!append(&out, &byte, 1))
            return false;
    }
    *id = out;
    return true;
}

bool dhcp_id_equal(const struct dhcp_id *a, const struct dhcp_id *b)
{
    return a->n == b->n && memcmp(a->b, b->b, a->n) == 0;
}

/* --- texts ------------------------------------------------------------------------------------ */

struct search {
    const struct host_files *files;
    const struct netif *link;
    const struct mac *mac;
    char address[IP_TEXT];
};

/* NULL: there is no such file. */
static const char *file_text(const struct search *s, const char *path)
{
    for (size_t i = 0; i < s->files->n; i++)
        if (strcmp(s->files->v[i].path, path) == 0)
            return s->files->v[i].text;
    return NULL;
}

static const char *skip_blanks(const char *text)
{
    return text + strspn(text, " \t");
}

/* NULL after the last. */
static const char *next_line(const char *line)
{
    const char *end = strchr(line, '\n');
    return end != NULL && end[1] != '\0' ? end + 1 : NULL;
}

/* What follows these whole words at the start of the text; NULL if it starts otherwise. */
static const char *after_words(const char *text, const char *words)
{
    size_t n = strlen(words);
    text = skip_blanks(text);
    if (strncmp(text, words, n) != 0 || (text[n] != '\0' && !strchr(" \t\r\n;=\"", text[n])))
        return NULL;
    return skip_blanks(text + n);
}

/* The value in the last line "KEY VALUE" or "KEY=VALUE"; NULL if there is none. */
static const char *setting(const char *text, const char *key)
{
    const char *found = NULL;
    for (const char *line = text; line != NULL; line = next_line(line)) {
        const char *rest = after_words(line, key);
        if (rest != NULL)
            found = skip_blanks(rest + (*rest == '='));
    }
    return found;
}

static bool is_word(const char *text, const char *word)
{
    return text != NULL && after_words(text + (*text == '"'), word) != NULL;
}

/* The same in a configuration file, without the sections of other interfaces. A section starts with
 * "interface NAME" and, for dhclient, ends with a closing brace. */
static const char *link_setting(const struct search *s, const char *text, const char *key)
{
    const char *common = NULL, *own = NULL, **into = &common, *rest;
    for (const char *line = text; line != NULL; line = next_line(line)) {
        if ((rest = after_words(line, "interface")) != NULL)
            into = is_word(rest, s->link->name) ? &own : NULL;
        else if (*skip_blanks(line) == '}')
            into = &common;
        else if (into != NULL && (rest = after_words(line, key)) != NULL)
            *into = skip_blanks(rest + (*rest == '='));
    }
    return own != NULL ? own : common;
}

/* --- the clients: each returns whether the lease is its own ----------------------------------- */

static bool from_state_file(const struct search *s, const char *text, const char *address_key,
    const char *id_key, struct dhcp_identity *ret)
{
    const char *id = setting(text, id_key);
    if (!is_word(setting(text, address_key), s->address))
        return false;
    ret->is_certain = id != NULL && dhcp_id_append_hex(&ret->id, id);
    return true;
}

static bool from_networkd(const struct search *s, struct dhcp_identity *ret)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), DHCP_FILE_NETWORKD, s->link->index);
    return from_state_file(s, file_text(s, path), "ADDRESS", "CLIENTID", ret);
}

static bool from_networkmanager(const struct search *s, struct dhcp_identity *ret)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), DHCP_FILE_NETWORKMANAGER, s->link->index);
    const char *text = file_text(s, path);
    return from_state_file(s, text, "dhcp4.ip_address", "dhcp4.dhcp_client_identifier", ret);
}

static bool from_udhcpc(const struct search *s, struct dhcp_identity *ret)
{
    static const char *const options[] = {"0x3d:", "0x3D:", "61:", "-x0x3d:", "-x0x3D:", "-x61:"};
    const char *arguments = file_text(s, DHCP_PROCESS_UDHCPC);
    if (arguments == NULL)
        return false;
    bool sends_mac = !setting(arguments, "-C") && !setting(arguments, "--clientid-none");
    for (const char *line = arguments; line != NULL && ret->id.n == 0; line = next_line(line))
        for (size_t i = 0; i < ARRAY_LEN(options); i++)
            if (strncmp(line, options[i], strlen(options[i])) == 0 &&
                !dhcp_id_append_hex(&ret->id, line + strlen(options[i])))
                (void)append_quoted(&ret->id, line + strlen(options[i]));
    ret->is_certain = ret->id.n > 0;
    if (ret->id.n == 0 && sends_mac)
        ret->id = dhcp_id_of_mac(s->mac);
    ret->is_untimed = true; /* as Debian's script for it does */
    return true;
}

static struct dhcp_id dhcpcd_duid_head(const struct search *s, const char *conf)
{
    enum { IAID_OF_VLAN = 0xff };
    const char *text = link_setting(s, conf, "iaid");
    struct dhcp_id id = {.n = 1, .b = {ID_TYPE_DUID}};
    uint32_t n = (uint32_t)IAID_OF_VLAN << 24 | (uint32_t)netif_uint(s->link, NA_VLAN_ID);
    if (text == NULL && s->link->kind != LINK_VLAN)
        return duid_head(s->mac);
    if (text != NULL && text[strspn(text, "0123456789abcdefABCDEF")] == ':' &&
        dhcp_id_append_hex(&id, text))
        return id;
    if (text != NULL)
        n = (uint32_t)strtoul(text, NULL, 0);
    (void)append(&id,
        (uint8_t[]){(uint8_t)(n >> 24), (uint8_t)(n >> 16), (uint8_t)(n >> 8), (uint8_t)n},
        IAID_BYTES);
    return id;
}

static bool from_dhcpcd(const struct search *s, struct dhcp_identity *ret)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), DHCP_FILE_DHCPCD_LEASE, s->link->name);
    if (file_text(s, DHCP_PROCESS_DHCPCD) == NULL || file_text(s, path) == NULL)
        return false;
    const char *conf = file_text(s, DHCP_FILE_DHCPCD_CONF);
    const char *given = link_setting(s, conf, "clientid");
    const char *duid = file_text(s, DHCP_FILE_DHCPCD_DUID);
    size_t n = given != NULL ? strcspn(given, " \t\r\n") : 0;
    if (n > 0 && *given == '"') {
        ret->id.n = 1; /* type 0: no hardware address */
        (void)append_quoted(&ret->id, given);
    } else if (n > 0) {
        if (memchr(given, ':', n) == NULL || !dhcp_id_append_hex(&ret->id, given))
            (void)append(&ret->id, given, n);
    } else if (link_setting(s, conf, "duid") != NULL) {
        ret->id = dhcpcd_duid_head(s, conf);
        ret->lacks_duid = duid == NULL || !dhcp_id_append_hex(&ret->id, duid);
    } else if (given != NULL) {
        ret->id = dhcp_id_of_mac(s->mac);
    }
    return true;
}

static bool has_dhclient_lease(const struct search *s, const char *leases)
{
    for (const char *line = leases; line != NULL; line = next_line(line))
        if (is_word(after_words(line, "fixed-address"), s->address))
            return true;
    return false;
}

/* Its lease file has a DUID if it was started with -i, as ifupdown does. */
static bool from_dhclient(const struct search *s, struct dhcp_identity *ret)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), DHCP_FILE_DHCLIENT_LINK, s->link->name);
    const char *leases = file_text(s, path);
    if (!has_dhclient_lease(s, leases))
        leases = file_text(s, DHCP_FILE_DHCLIENT);
    if (!has_dhclient_lease(s, leases))
        return false;
    const char *given = link_setting(
        s, file_text(s, DHCP_FILE_DHCLIENT_CONF), "send dhcp-client-identifier");
    const char *duid = setting(leases, "default-duid");
    struct dhcp_id with_duid = duid_head(s->mac);
    if (is_word(given, "hardware"))
        ret->id = dhcp_id_of_mac(s->mac);
    else if (given != NULL)
        (void)(append_quoted(&ret->id, given) || dhcp_id_append_hex(&ret->id, given));
    else if (duid != NULL &&
             (append_quoted(&with_duid, duid) || dhcp_id_append_hex(&with_duid, duid)))
        ret->id = with_duid;
    return true;
}

void dhcp_identity_find(const struct host_files *f, const struct netif *link,
    const struct ip *address, struct dhcp_identity *ret)
{
    /* Evidence of a running client comes first: dhclient's files outlive it. */
    static const struct {
        const char *program;
        bool (*find)(const struct search *s, struct dhcp_identity *ret);
    } clients[] = {
        {"systemd-networkd", from_networkd},
        {"NetworkManager", from_networkmanager},
        {"udhcpc", from_udhcpc},
        {"dhcpcd", from_dhcpcd},
        {"dhclient", from_dhclient},
    };
    struct search s = {.files = f, .link = link, .mac = &link->attr[NA_MAC].mac};
    ip_format(address, s.address);
    *ret = (struct dhcp_identity){0};
    for (size_t i = 0; i < ARRAY_LEN(clients) && ret->program == NULL; i++)
        if (clients[i].find(&s, ret))
            ret->program = clients[i].program;
}
