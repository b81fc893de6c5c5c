/* frr.h: the verbs that read the state of FRR. */
#ifndef KAR_HELPER_FRR_H
#define KAR_HELPER_FRR_H

#include "helper/request.h"

int verb_bgp(const struct request *q, struct value *result, struct err *e);
int verb_frr_forwarding(const struct request *q, struct value *result, struct err *e);

#endif
