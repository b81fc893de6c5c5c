/* dhcpcd.h: the DUID of dhcpcd, whose file only root can read. */
#ifndef KAR_HELPER_DHCPCD_H
#define KAR_HELPER_DHCPCD_H

#include "helper/request.h"

/* Changes nothing. Result: {duid}, in hexadecimal with colons. Errors: ERR_NOT_FOUND. */
int verb_dhcpcd_duid(const struct request *q, struct value *result, struct err *e);

#endif
