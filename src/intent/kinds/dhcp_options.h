/* dhcp_options.h: reads the NTP servers and network boot settings of overlays and ports. Pure. */
#ifndef KAR_INTENT_KINDS_DHCP_OPTIONS_H
#define KAR_INTENT_KINDS_DHCP_OPTIONS_H

#include "intent/intent.h"

enum { OVERLAY_NTP_MAX = 4 };

enum boot_file { BOOT_FILE, BOOT_FILE_UEFI, BOOT_FILE_HTTP, BOOT_FILE_IPXE, BOOT_FILES };
extern const char *const boot_file_fields[BOOT_FILES];

struct boot_settings {
    struct ip server;              /* family 0: none */
    const char *files[BOOT_FILES]; /* point into the object; NULL: none */
};

/* The IPv4 addresses of the field `ntp`. Returns their number. */
size_t overlay_ntp(const struct object *overlay, struct ip ret[OVERLAY_NTP_MAX]);
/* Those that an overlay or a port has itself. false: it has none. A port that has any uses none of
 * its overlay's. */
bool boot_settings_of(const struct object *o, struct boot_settings *ret);
/* Whether it begins with SCHEME://. Other files are fetched from the boot server by TFTP. */
bool boot_file_is_url(const char *file);
/* The first that is no URL; BOOT_FILES: none. */
enum boot_file boot_first_tftp_file(const struct boot_settings *s);

#endif
