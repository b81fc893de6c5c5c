/* frr.h: the verb `bgp`, which reads the state of FRR's bgpd. */
#ifndef KAR_HELPER_FRR_H
#define KAR_HELPER_FRR_H

#include "helper/request.h"

int verb_bgp(const struct request *q, struct value *result, struct err *e);

#endif
