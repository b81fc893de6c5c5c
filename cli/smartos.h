/* smartos.h: reads the mapping of a SmartOS or illumos overlay, overlay_files(5):
 *
 *     {"de:ad:be:ef:00:00": {"ip": "10.88.88.69", "port": 4789, "arp": "10.55.55.2", "ndp":
 * "fe80::3"}}
 */
#ifndef KAR_CLI_SMARTOS_H
#define KAR_CLI_SMARTOS_H

#include "cli/request.h"

enum { SMARTOS_BYTES_MAX = 4 << 20 };

/* The mapping as a value of the overlay field `static`, the caller's. The text is untrusted.
 * Members other than the four above are ignored, as the format reserves them. Errors: ERR_SYNTAX,
 * ERR_LIMIT. */
int smartos_read(const char *text, size_t n, struct value **ret_entries, struct err *e);

/* overlay import NAME FILE */
void build_overlay_import(const struct invocation *in, struct request *r);

#endif
