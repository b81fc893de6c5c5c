/* boot.c: see guest/core/boot.h. */
#include "guest/core/boot.h"

#include "guest/core/dhcp_options.h"

static bool begins_with(const uint8_t *p, size_t n, const char *text)
{
    return n >= strlen(text) && memcmp(p, text, strlen(text)) == 0;
}

/* IANA's processor architecture types. x86-64 firmware sends 7 or 9, because RFC 4578 had swapped
 * them. */
static bool is_uefi(unsigned type)
{
    static const uint8_t types[] = {2, 6, 7, 8, 9, 10, 11, 25, 27, 29, 37, 39};
    return type <= UINT8_MAX && memchr(types, (int)type, sizeof(types));
}

void boot_client_note(struct boot_client *c, uint8_t code, const uint8_t *p, size_t n)
{
    if (code == OPTION_VENDOR_CLASS) {
        c->pxe = begins_with(p, n, "PXEClient");
        c->http = begins_with(p, n, BOOT_HTTP_CLASS);
    } else if (code == OPTION_ARCHITECTURE && n >= 2) {
        c->uefi = is_uefi((unsigned)p[0] << 8 | p[1]);
    } else if (code == OPTION_USER_CLASS) { /* iPXE omits the length byte of RFC 3004 */
        c->ipxe |= begins_with(p, n, "iPXE") || begins_with(p, n, "\4iPXE");
    } else if (code == OPTION_PARAMETERS) {
        c->asks = memchr(p, OPTION_TFTP_SERVER, n) || memchr(p, OPTION_BOOT_FILE, n);
    }
}

bool boot_client_is_firmware(const struct boot_client *c)
{
    return c->pxe || c->http || c->ipxe;
}

/* HTTP boot has no fallback: that firmware tries PXE separately. */
const char *boot_file_for(const struct guest_boot *boot, const struct boot_client *c)
{
    if (c->ipxe && boot->files[GUEST_BOOT_IPXE][0])
        return boot->files[GUEST_BOOT_IPXE];
    if (c->http)
        return boot->files[GUEST_BOOT_HTTP];
    if (c->uefi && boot->files[GUEST_BOOT_UEFI][0])
        return boot->files[GUEST_BOOT_UEFI];
    return boot->files[GUEST_BOOT_DEFAULT];
}
