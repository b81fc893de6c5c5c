/* boot.h: chooses the boot file for a DHCP client, by what its firmware says of itself. */
#ifndef KAR_GUEST_CORE_BOOT_H
#define KAR_GUEST_CORE_BOOT_H

#include "guest/config.h"

#define BOOT_HTTP_CLASS "HTTPClient"

struct boot_client {
    bool pxe, http; /* its vendor class is PXEClient, or HTTPClient */
    bool uefi, ipxe;
    bool asks; /* it lists the TFTP server or the boot file among the parameters that it wants */
};

/* Takes each option of a request, which is untrusted. */
void boot_client_note(struct boot_client *c, uint8_t code, const uint8_t *p, size_t n);
/* Whether it is firmware or a boot loader. */
bool boot_client_is_firmware(const struct boot_client *c);
/* "": there is none for it. */
const char *boot_file_for(const struct guest_boot *boot, const struct boot_client *c);

#endif
