/* ip_step.h: counts through IP addresses. */
#ifndef KAR_BASE_IP_STEP_H
#define KAR_BASE_IP_STEP_H

#include "base/addr.h"

/* To the next or the previous address. It wraps around within its IP family. */
static inline void ip_step(struct ip *ip, bool up)
{
    for (size_t i = ip_bits(ip) / 8; i-- > 0;)
        if (up ? ++ip->b[i] != 0 : ip->b[i]-- != 0)
            return;
}

#endif
