/* domain.h: search domains of a resolver. */
#ifndef KAR_BASE_DOMAIN_H
#define KAR_BASE_DOMAIN_H

#include <stdbool.h>

enum { DOMAIN_MAX = 253, DOMAIN_LABEL_MAX = 63 }; /* RFC 1035 */

/* Labels of letters, digits, '-' and '_', of which none begins with '-'. A leading '~' makes it a
 * routing domain of systemd-resolved, and "~." is the one that matches all names. */
bool domain_valid(const char *text);
/* One label of letters, digits and inner hyphens (RFC 1123). */
bool host_name_valid(const char *text);

#endif
