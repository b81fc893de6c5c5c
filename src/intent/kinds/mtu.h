/* mtu.h: the kernel's MTU limits for the interfaces that kar creates. */
#ifndef KAR_INTENT_KINDS_MTU_H
#define KAR_INTENT_KINDS_MTU_H

enum {
    /* A packet of a TAP has its Ethernet header with it (tun_net_initialize); other links take
     * what the schema takes. */
    TAP_MTU_MAX = 65535 - 14
};

#endif
