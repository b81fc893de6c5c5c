/* dhcp_options.c: see rules/kinds/dhcp_options.h. */
#include "rules/kinds/dhcp_options.h"

#include <string.h>
#include <strings.h>

#include "intent/kinds/dhcp_options.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"

static void check_server(struct rules *r, const char *field, const struct value *v)
{
    struct ip ip;
    if (!value_is(v, VALUE_TEXT) || ip_parse(v->s, &ip) < 0)
        return;
    if (ip.family != 4 || ip.b[0] == 0 || ip.b[0] >= 224 || ip_is_loopback(&ip))
        rule_refuse(r, what("/spec/%s", field), ERR_FIELD_RANGE,
            what("%s cannot be a server for the guests of %s", v->s, TITLE_OF(r->o)),
            why("DHCP announces only IPv4 unicast addresses"),
            fix("set %s to the server's IPv4 address", field));
}

static void check_files(struct rules *r, const struct boot_settings *s)
{
    const char *url = s->files[BOOT_FILE_HTTP];
    enum boot_file tftp = boot_first_tftp_file(s);
    if (url && strncasecmp(url, "http://", 7) != 0 && strncasecmp(url, "https://", 8) != 0)
        rule_refuse(r, "/spec/boot_file_http", ERR_FIELD_TYPE,
            what("the HTTP boot file of %s is no HTTP URL", TITLE_OF(r->o)),
            why("firmware that boots by HTTP needs the whole URL"),
            fix("begin it with http:// or https://"));
    else if (tftp < BOOT_FILES && !value_get(r->o->spec, "boot_server"))
        rule_refuse(r, what("/spec/%s", boot_file_fields[tftp]), ERR_FIELD_MISSING,
            what("%s has a boot file but no boot server", TITLE_OF(r->o)),
            why("%s is no URL, so guests fetch it by TFTP, which kar does not serve",
                boot_file_fields[tftp]),
            fix("set boot_server%s to the address of a TFTP server, or use a URL",
                r->o->kind == KIND_OVERLAY ? "" : " of the port itself"));
}

/* The names of iPXE's own builds. One with an embedded script does not loop. */
static bool is_ipxe(const char *file)
{
    static const char *const names[] = {
        "undionly.kpxe", "undionly.kkpxe", "ipxe.pxe", "ipxe.efi", "snponly.efi", "snp.efi"};
    const char *slash = strrchr(file, '/');
    for (size_t i = 0; i < ARRAY_LEN(names); i++)
        if (strcmp(slash ? slash + 1 : file, names[i]) == 0)
            return true;
    return false;
}

static void check_loop(struct rules *r, const struct boot_settings *s)
{
    for (enum boot_file i = 0; i < BOOT_FILES; i++) {
        if (!s->files[i] || !is_ipxe(s->files[i]) ||
            (s->files[BOOT_FILE_IPXE] && i != BOOT_FILE_IPXE))
            continue;
        rule_warn(r, what("/spec/%s", boot_file_fields[i]), ERR_FIELD_MISSING,
            what("the guests of %s may load iPXE endlessly", TITLE_OF(r->o)),
            why("iPXE repeats the DHCP request, and would be told to load iPXE again"),
            fix("set boot_file_ipxe to an iPXE script, unless one is embedded in the file"));
        return;
    }
}

void rule_dhcp_options(struct rules *r)
{
    const struct value *ntp = value_get(r->o->spec, "ntp");
    struct boot_settings s;
    if (ntp && ntp->n > OVERLAY_NTP_MAX)
        rule_refuse(r, "/spec/ntp", ERR_LIMIT, what("%s has too many NTP servers", TITLE_OF(r->o)),
            why("it lists %zu, and the limit is %d", ntp->n, OVERLAY_NTP_MAX),
            fix("remove some of them"));
    for (size_t i = 0; ntp && i < ntp->n && i < OVERLAY_NTP_MAX; i++)
        check_server(r, "ntp", ntp->v[i]);
    check_server(r, "boot_server", value_get(r->o->spec, "boot_server"));
    if (!boot_settings_of(r->o, &s) && !ntp)
        return;
    check_files(r, &s);
    check_loop(r, &s);
    if (!overlay_is_routed(r->o->kind == KIND_OVERLAY ? r->o : port_overlay(r->in, r->o)))
        rule_warn(r, "", ERR_FIELD_CONFLICT,
            what("the DHCP options of %s have no effect", TITLE_OF(r->o)),
            why("kar serves DHCP only in overlays that have a router"),
            fix("use an overlay with a router, or set the options in your own DHCP server"));
}
