/* dhcp_options.c: see intent/kinds/dhcp_options.h. */
#include "intent/kinds/dhcp_options.h"

#include <ctype.h>
#include <string.h>

const char *const boot_file_fields[BOOT_FILES] = {
    "boot_file", "boot_file_uefi", "boot_file_http", "boot_file_ipxe"};

static bool read_ipv4(const struct value *v, struct ip *ret)
{
    struct ip ip;
    if (!value_is(v, VALUE_TEXT) || ip_parse(v->s, &ip) < 0 || ip.family != 4)
        return false;
    *ret = ip;
    return true;
}

size_t overlay_ntp(const struct object *overlay, struct ip ret[OVERLAY_NTP_MAX])
{
    const struct value *list = value_get(overlay->spec, "ntp");
    size_t n = 0;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && n < OVERLAY_NTP_MAX; i++)
        n += read_ipv4(list->v[i], &ret[n]);
    return n;
}

bool boot_settings_of(const struct object *o, struct boot_settings *ret)
{
    *ret = (struct boot_settings){0};
    bool any = read_ipv4(value_get(o->spec, "boot_server"), &ret->server);
    for (enum boot_file i = 0; i < BOOT_FILES; i++) {
        ret->files[i] = value_get_text(o->spec, boot_file_fields[i]);
        any |= ret->files[i] != NULL;
    }
    return any;
}

bool boot_file_is_url(const char *file)
{
    size_t n = 0;
    while (isalpha((unsigned char)file[n]))
        n++;
    return n > 0 && strncmp(file + n, "://", 3) == 0;
}

enum boot_file boot_first_tftp_file(const struct boot_settings *s)
{
    enum boot_file i = 0;
    while (i < BOOT_FILES && (!s->files[i] || boot_file_is_url(s->files[i])))
        i++;
    return i;
}
